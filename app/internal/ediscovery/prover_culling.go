package ediscovery

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/export/culling"
	"parley/internal/export/culling/choose"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/named"
)

// cull chooses which of the messages up to the event last an export produces, lists and withholds, and which originals
// it shows with them. Its refusals and warnings reveal what messages say, so the request must be recorded even if it
// fails.
func (p *Prover) cull(
	ctx context.Context, messages *caseMessages, q *adminapi.CaseQuery, last event.Offset,
) (chosen choose.Result, err error) {
	if q.Hold != nil {
		if messages.further, err = messages.findFurtherVersions(ctx, last); err != nil {
			return chosen, err
		}
	}
	if messages.originals, err = p.findOriginals(ctx, messages, last); err != nil {
		return chosen, err
	}
	q.SetLimits(messages.originals.widen(messages.Limits()))
	warnOfNeedlessWithholding(messages, q)
	if !q.Culls() && len(q.Marked) == 0 {
		return chosen, nil
	}
	chosen, err = p.plan(ctx, messages, q, last)
	if err != nil {
		return chosen, err
	}
	warnOfMarks(p.Views.State(), q, &chosen)
	if chosen.Plan == nil {
		log := &cullingLog{ctx: ctx, prover: p, messages: messages, last: last}
		chosen.Plan, err = planForMarkedFiles(log, q)
	}
	return chosen, err
}

// warnOfNeedlessWithholding counts the withheld rooms that the export would not have anyway.
func warnOfNeedlessWithholding(messages *caseMessages, q *adminapi.CaseQuery) {
	if outside := slices.DeleteFunc(slices.Clone(messages.Withheld), messages.isChosen); len(outside) > 0 {
		q.Tell(fmt.Sprintf("withheld rooms that are not among the chosen rooms: %d. The export still names their "+
			"GUIDs as withheld; to avoid that, do not withhold them", len(outside)))
	}
}

// plan is cull for an export with terms or withheld messages.
func (p *Prover) plan(
	ctx context.Context, messages *caseMessages, q *adminapi.CaseQuery, last event.Offset,
) (choose.Result, error) {
	request := choose.Request{Terms: q.Filter, Around: q.Around, AsRead: q.AsRead, Last: last}
	required, err := p.addNamedMessages(ctx, &request, q, messages.head)
	if err != nil {
		return choose.Result{}, err
	}
	state := p.Views.State()
	log := &cullingLog{ctx: ctx, prover: p, messages: messages, last: last}
	if q.Options["files"] == "true" {
		request.HasFile = func(room event.RoomID, id event.FileID) (bool, error) {
			f, exists, err := p.storedFile(ctx, id)
			return exists && f.Room == room, err
		}
	}
	forwards := newForwardHits(log, q.Terms, request.Withhold)
	if q.Filter != "" {
		request.IsHit, request.Unread = forwards.isHit, unreadFilesOf(q.Terms)
		request.Further = messages.furtherBySelected()
		request.Replacements, err = log.replacements()
		if err != nil {
			return choose.Result{}, err
		}
	}
	chosen, err := choose.Plan(log, request)
	if err = cmp.Or(err, forwards.err); err != nil {
		return chosen, err
	}
	isOriginal := messages.originals.refs()
	chosen.Outside = slices.DeleteFunc(chosen.Outside, func(ref choose.Ref) bool {
		return isOriginal[ref] && forwards.withheld[ref] // the export would have shown it
	})
	if err := p.withholdUnselected(ctx, messages, last, &chosen); err != nil {
		return chosen, err
	}
	var unreadFiles string
	if q.Filter != "" {
		if err := cmp.Or(forwards.addUnread(chosen.Plan), q.Terms.Err()); err != nil {
			return chosen, err
		}
		unreadFiles = describeUnread(chosen.Plan.Unread)
	}
	isOptional := func(ref choose.Ref) bool { return !required[ref] }
	if outside := slices.DeleteFunc(slices.Clone(chosen.Outside), isOptional); len(outside) > 0 {
		return chosen, chat.Refuse(chat.CodeNotFound, "the people, rooms and period of this export have no message "+
			"%s. Check the id with `parley message find`", nameMessages(state, outside))
	}
	warnings := cullingWarnings(state, q, &chosen)
	missedForwards, err := forwards.describeMissed(state)
	if err != nil {
		return chosen, err
	}
	if q.Filter != "" && !chosen.Produces {
		advice := "Check their spelling"
		if missedForwards != "" {
			advice = "Note that " + missedForwards
		}
		return chosen, chat.Refuse(chat.CodeNotFound, "the terms %s find no message and no file among the people, "+
			"rooms and period of this export. Uploads that were never posted do not count. %s",
			firstOf([]string{q.Filter}), strings.TrimSuffix(advice+"; "+unreadFiles, "; "))
	}
	if unreadFiles != "" {
		q.Tell(unreadFiles + ", and so does " + culling.FileUnsearched + " in the export")
	}
	for _, warning := range warnings {
		q.Tell(warning)
	}
	if missedForwards != "" {
		q.Tell(missedForwards)
	}
	return chosen, nil
}

// addNamedMessages adds the messages that a query names to a request, and returns those that must be in the scope.
func (p *Prover) addNamedMessages(
	ctx context.Context, request *choose.Request, q *adminapi.CaseQuery, head event.Offset,
) (required map[choose.Ref]bool, err error) {
	for _, mark := range q.Marked { // they come first, because the last reason counts
		marked := choose.Withholding{Ref: refOf(mark), Reason: adminapi.NeutralReason}
		request.Withhold = append(request.Withhold, marked)
	}
	all := slices.Concat(q.ProduceMessages, q.WithholdMessages)
	if len(all) == 0 {
		return nil, nil
	}
	var typed []string
	for _, m := range all {
		typed = append(typed, m.Room)
	}
	slices.Sort(typed)
	names, err := p.Index.Names(ctx, p.Log, head, slices.Compact(typed)...)
	if err != nil {
		return nil, err
	}
	required = map[choose.Ref]bool{}
	for i, m := range all {
		rooms, err := names.Rooms(m.Room)
		if len(rooms) > 1 {
			err = fmt.Errorf("%d rooms have or had the name %q: %q: %w", len(rooms), m.Room, rooms, named.ErrMany)
		}
		if err != nil {
			return nil, fmt.Errorf("message %d: %w", m.ID, err)
		}
		ref := choose.Ref{Room: rooms[0], ID: m.ID}
		required[ref] = required[ref] || !m.Optional
		if i < len(q.ProduceMessages) {
			request.Produce = append(request.Produce, ref)
		} else {
			request.Withhold = append(request.Withhold, choose.Withholding{Ref: ref, Reason: m.Reason})
		}
	}
	return required, nil
}

func cullingWarnings(state *chat.State, q *adminapi.CaseQuery, chosen *choose.Result) (warnings []string) {
	switch {
	case q.Filter == "":
	case chosen.Hits == 0:
		warnings = append(warnings, "the terms find no message, so the export has only the marked ones")
	case len(q.Terms.Unused()) > 0:
		warnings = append(warnings, "no hit has these terms, because they are misspelled or the rest of the filter "+
			"rules out their messages: "+firstOf(q.Terms.Unused()))
	}
	if len(chosen.Quoting) > 0 {
		warnings = append(warnings, "these messages are withheld too, because they have words or a file of a "+
			"withheld message: "+nameMessages(state, chosen.Quoting))
	}
	return warnings
}

// nameMessages returns messages as ROOM/ID.
func nameMessages(state *chat.State, refs []choose.Ref) string {
	var names []string
	for _, ref := range refs {
		name := string(ref.Room)
		if room, exists := state.Room(ref.Room); exists && room.Info.Name != "" {
			name = room.Info.Name
		}
		names = append(names, fmt.Sprintf("%s/%d", name, ref.ID))
	}
	return firstOf(names)
}

// firstOf quotes the first texts of a list, and counts the others, because a warning must fit into a header.
func firstOf(texts []string) string {
	const most, mostBytes = 20, 300
	var quoted []string
	for _, text := range texts[:min(most, len(texts))] {
		if shorter := plain.Truncate(text, mostBytes); shorter != text {
			text = shorter + "…"
		}
		quoted = append(quoted, plain.Quote(text))
	}
	if len(texts) > most {
		quoted = append(quoted, fmt.Sprintf("and %d more", len(texts)-most))
	}
	return strings.Join(quoted, ", ")
}
