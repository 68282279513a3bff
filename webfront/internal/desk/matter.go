package desk

import (
	"cmp"
	"context"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat/holds"
)

// Matter returns the terms, marks and exports of a legal hold. Those of an earlier hold with its name do not count.
func (d *Desk) Matter(ctx context.Context, hold *holds.Hold) (objects.Matter, error) {
	matter := objects.Matter{Hold: hold.Name, Marks: []objects.MarkInMatter{}, Exports: []objects.MatterExport{}}
	marks := markedMessages{}
	kinds := auditindex.Kinds(event.KindHoldTermsSet, event.KindHoldMarksSet, event.KindHoldExported)
	var exports []event.Envelope
	err := d.each(ctx, hold.Since, d.State.Offset(), func(e *event.Envelope) error {
		switch v := e.Event.(type) {
		case *event.HoldTermsSet:
			if v.Hold == hold.Name {
				matter.Terms, matter.TermsErased = v.Terms, e.Erased
			}
		case *event.HoldMarksSet:
			if v.Hold == hold.Name {
				marks.apply(e, v)
			}
		case *event.HoldExported:
			if v.Hold == hold.Name {
				exports = append(exports, *e)
			}
		}
		return nil
	}, auditindex.All{kinds})
	if err != nil {
		return objects.Matter{}, err
	}
	for _, mark := range slices.SortedFunc(maps.Values(marks), compareMarks) {
		room, _ := d.State.Room(mark.Room)
		mark.RoomName = room.Info.Name
		matter.Marks = append(matter.Marks, mark)
	}
	for _, e := range slices.Backward(exports) {
		export, err := d.exportOfMatter(&e)
		if err != nil {
			return objects.Matter{}, err
		}
		matter.Exports = append(matter.Exports, export)
	}
	return matter, nil
}

// WithholdMarked is the parameter with which an export can produce the messages of MarkedToWithhold.
const WithholdMarked = "withhold_marked"

// MarkedToWithhold returns the marks of active legal holds that withhold a message, sorted by room, id and hold.
func (d *Desk) MarkedToWithhold(ctx context.Context) (messages []adminapi.CaseMark, err error) {
	byHold := map[string]markedMessages{}
	err = d.each(ctx, 1, d.State.Offset(), func(e *event.Envelope) error {
		set, ok := e.Event.(*event.HoldMarksSet)
		if !ok {
			return nil
		}
		if hold, exists := d.State.Holds().Hold(set.Hold); exists && !hold.Released && e.Offset >= hold.Since {
			if byHold[hold.Name] == nil {
				byHold[hold.Name] = markedMessages{}
			}
			byHold[hold.Name].apply(e, set)
		}
		return nil
	}, auditindex.All{auditindex.Kinds(event.KindHoldMarksSet)})
	for hold, marks := range byHold {
		for message, mark := range marks {
			if mark.Mark != event.HoldMarkProduce {
				messages = append(messages,
					adminapi.CaseMark{Hold: hold, Room: message.Room, MessageID: message.MessageID})
			}
		}
	}
	slices.SortFunc(messages, func(x, y adminapi.CaseMark) int {
		return cmp.Or(cmp.Compare(x.Room, y.Room), cmp.Compare(x.MessageID, y.MessageID), cmp.Compare(x.Hold, y.Hold))
	})
	return messages, err
}

type markedMessages map[event.Hit]objects.MarkInMatter

func (marks markedMessages) apply(e *event.Envelope, set *event.HoldMarksSet) {
	for _, id := range set.Messages {
		message := event.Hit{Room: set.InRoom, MessageID: id}
		if set.Mark == "" {
			delete(marks, message)
			continue
		}
		marks[message] = objects.MarkInMatter{Room: set.InRoom, MessageID: id, Mark: set.Mark, Reason: set.Reason,
			By: e.By, At: e.At.String()}
	}
}

func compareMarks(x, y objects.MarkInMatter) int {
	return cmp.Or(cmp.Compare(x.Room, y.Room), cmp.Compare(x.MessageID, y.MessageID))
}

// exportOfMatter describes an event.HoldExported. Its texts are in the record of the read, which can be erased.
func (d *Desk) exportOfMatter(e *event.Envelope) (objects.MatterExport, error) {
	exported := e.Event.(*event.HoldExported)
	export := objects.MatterExport{At: e.At.String(), By: e.By, Format: exported.Format, Offset: exported.Read}
	record, err := d.event(exported.Read)
	if err != nil {
		return export, err
	}
	read, ok := record.Event.(*event.AdminRead)
	if !ok {
		return export, nil
	}
	export.Purpose = read.Purpose
	if offset := termsRecordOf(read); offset != 0 {
		record, err = d.event(offset)
		if err != nil {
			return export, err
		}
	}
	if terms, ok := record.Event.(*event.AdminRead); ok {
		export.Terms = terms.Scope().Words
	}
	return export, nil
}

// TermsRecord stands for the terms in the recorded query of an eDiscovery export. Its value is the offset of an earlier
// record that has them, so that a removal can erase the terms and keep the export's purpose and people.
const TermsRecord = "terms_in_event"

// termsRecordOf returns the value of TermsRecord in the record of an export, or 0.
func termsRecordOf(read *event.AdminRead) event.Offset {
	offset, _ := strconv.ParseUint(parametersOf(read).Get(TermsRecord), 10, 64)
	return event.Offset(offset)
}

// parametersOf returns the parameters of a recorded request.
func parametersOf(read *event.AdminRead) url.Values {
	_, rawQuery, _ := strings.Cut(read.Filter, "?")
	query, _ := url.ParseQuery(rawQuery) // the server has encoded it
	return query
}
