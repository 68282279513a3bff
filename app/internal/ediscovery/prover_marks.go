package ediscovery

// This file has what an export does with the messages that legal holds mark to withhold. Only the exporter learns which
// hold that is.

import (
	"fmt"
	"maps"
	"slices"

	"parley/compliance/proof/contents"
	"parley/internal/admin/adminapi"
	"parley/internal/export/culling"
	"parley/internal/export/culling/choose"
	"parley/log/event"
	"parley/projections/chat"
)

// maxListedMarks limits each list of a count.
const maxListedMarks = 1000

func refOf(mark adminapi.CaseMark) choose.Ref { return choose.Ref{Room: mark.Room, ID: mark.MessageID} }

// marksInScope returns the marks whose messages the export would have.
func marksInScope(q *adminapi.CaseQuery, chosen *choose.Result) []adminapi.CaseMark {
	outside := map[choose.Ref]bool{}
	for _, ref := range chosen.Outside {
		outside[ref] = true
	}
	return slices.DeleteFunc(slices.Clone(q.Marked), func(mark adminapi.CaseMark) bool { return outside[refOf(mark)] })
}

// warnOfMarks names the marks of the exported hold that have no effect, and those of other holds that have one.
func warnOfMarks(state *chat.State, q *adminapi.CaseQuery, chosen *choose.Result) {
	isAsked := map[choose.Ref]bool{}
	for _, message := range slices.Concat(q.ProduceMessages, q.WithholdMessages) {
		isAsked[choose.Ref{Room: event.RoomID(message.Room), ID: message.ID}] = true
	}
	var outside []choose.Ref
	isListed := map[choose.Ref]bool{}
	for _, ref := range chosen.Outside {
		if isAsked[ref] && !isListed[ref] {
			outside, isListed[ref] = append(outside, ref), true
		}
	}
	if len(outside) > 0 {
		q.Tell("these marked messages are outside the people, rooms or period of the export: " +
			nameMessages(state, outside))
	}
	for _, message := range q.ProduceMessages { // another hold's mark wins, and the exporter must know
		delete(isAsked, choose.Ref{Room: event.RoomID(message.Room), ID: message.ID})
	}
	byHold := map[string][]choose.Ref{}
	for _, mark := range marksInScope(q, chosen) {
		if !isAsked[refOf(mark)] {
			byHold[mark.Hold] = append(byHold[mark.Hold], refOf(mark))
		}
	}
	for _, hold := range slices.Sorted(maps.Keys(byHold)) {
		q.Tell(fmt.Sprintf("these messages are withheld, because legal hold %q marks them: %s. "+
			"To produce them, add --withhold-marked=false", hold, nameMessages(state, byHold[hold])))
	}
}

// listWithheld returns the lists of a count.
func listWithheld(state *chat.State, q *adminapi.CaseQuery, chosen *choose.Result,
) (marked, quotations []adminapi.CaseMark) {
	for _, ref := range chosen.Quoting {
		quotations = append(quotations, adminapi.CaseMark{Room: ref.Room, MessageID: ref.ID})
	}
	named := func(all []adminapi.CaseMark) []adminapi.CaseMark {
		all = all[:min(len(all), maxListedMarks)]
		for i := range all {
			room, _ := state.Room(all[i].Room)
			all[i].RoomName = room.Info.Name
		}
		return all
	}
	return named(marksInScope(q, chosen)), named(quotations)
}

// planForMarkedFiles is for an export that withholds none of its messages. It can still have the upload of a marked
// message's file, as when the message follows the end of the period. Any plan leaves out such uploads. Without one of
// them, the result is nil.
func planForMarkedFiles(log *cullingLog, q *adminapi.CaseQuery) (plan *culling.Plan, err error) {
	messageOf := map[string]event.Offset{} // by the hash of a file
	for _, mark := range q.Marked {
		message, err := log.Message(refOf(mark))
		if err != nil {
			return nil, err
		}
		if message == nil {
			continue
		}
		for _, file := range contents.Linked(message) {
			hash, err := log.FileHash(file)
			if err != nil {
				return nil, err
			}
			messageOf[hash] = message.Offset
		}
	}
	if len(messageOf) == 0 {
		return nil, nil
	}
	err = log.messages.each(log.ctx, log.last, func(e *event.Envelope) error {
		upload, isUpload := e.Event.(*event.FileUploaded)
		if !isUpload || plan != nil || slices.Contains(log.messages.Withheld, e.Room) {
			return nil
		}
		hash, err := log.FileHash(upload.File)
		if message := messageOf[hash]; hash != "" && message != 0 {
			plan = &culling.Plan{Withheld: []culling.Withheld{{Offset: message, Reason: adminapi.NeutralReason}}}
			q.Tell("an upload is withheld, because it is the file of a message that a legal hold marks. " +
				"To produce it, add --withhold-marked=false")
		}
		return err
	})
	return plan, err
}
