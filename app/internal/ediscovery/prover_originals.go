package ediscovery

// This file decides which originals of forwards an export may show.

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"parley/internal/base/wait"
	"parley/internal/export/culling/choose"
	"parley/internal/past/logreplay"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// originals has the messages that an export may show with a version of a forward, by the offset of that version. A
// forward is in the export's scope, or is itself one of the originals.
type originals map[event.Offset][]event.Original

// forwardInScope is a selected or further version of a message that has originals.
type forwardInScope struct {
	room event.RoomID
	event.Posting
}

// findOriginals returns the originals that a selected person could read, at the time of the forward or later. Without
// selected people, the author of the forward stands for the readers of its room.
func (p *Prover) findOriginals(ctx context.Context, scope *caseMessages, last event.Offset) (originals, error) {
	now, err := p.stateWithAllForwards(ctx)
	if err != nil {
		return nil, err
	}
	forwards, err := scope.forwards(ctx, now, last)
	if err != nil || len(forwards) == 0 {
		return nil, err
	}
	walk := &forwardWalk{scope: scope, now: now, readableUntil: map[readerOfRoom]event.Offset{}}
	for {
		found := walk.from(forwards)
		if len(walk.unknown) == 0 {
			return found, nil
		}
		if err := walk.lookUpRights(ctx, p); err != nil { // a further step of the chains may become known
			return nil, err
		}
	}
}

// stateWithAllForwards waits for the job that records forwards, which takes long only once, after the upgrade.
func (p *Prover) stateWithAllForwards(ctx context.Context) (*chat.State, error) {
	const pause, tries = 50 * time.Millisecond, 200
	for range tries {
		if now := p.Views.State(); !now.LacksForwards() {
			return now, nil
		}
		if err := wait.Sleep(ctx, pause); err != nil {
			return nil, err
		}
	}
	return nil, chat.Refuse(chat.CodeUnavailable, "the pool is still looking up which messages are forwards: try again")
}

// forwards returns the messages of the scope up to an event, and the further versions, that have recorded links.
func (m *caseMessages) forwards(ctx context.Context, now *chat.State, last event.Offset) ([]forwardInScope, error) {
	var offsets []event.Offset
	byOthers := m.ByOthers()
	for link := range now.Forwards().Links() {
		at := link.Message.Offset
		mayBeTheirs := len(m.People) == 0 || slices.Contains(m.People, link.Message.By) ||
			byOthers.Has(link.Room, at) || link.Imported && !m.Asked().ByAuthor
		isInRoom := m.isChosen(link.Room) && !slices.Contains(m.Withheld, link.Room)
		if mayBeTheirs && isInRoom && at >= m.Asked().First && at <= last {
			offsets = append(offsets, at)
		}
	}
	slices.Sort(offsets)
	var found []forwardInScope
	inScope := m.scopeTest()
	err := auditindex.Of(slices.Compact(offsets)...).Skim(ctx, m.log, func(e *event.Envelope) error {
		if message, _ := event.MessageOf(e); inScope(e) {
			ref := event.MessageRef{MessageID: message.ID, Offset: e.Offset}
			posting := event.Posting{MessageRef: ref, By: message.By, At: message.At}
			found = append(found, forwardInScope{e.Room, posting})
		}
		return nil
	})
	for _, version := range m.further {
		if len(now.Forwards().LinksOf(version.Room, version.MessageID)) > 0 {
			found = append(found, forwardInScope{version.Room, version.Posting})
		}
	}
	slices.SortFunc(found, func(a, b forwardInScope) int { return cmp.Compare(a.Offset, b.Offset) })
	return found, err
}

// readerOfRoom asks whether somebody could read a room. An empty reader means any of the selected people.
type readerOfRoom struct {
	reader event.Principal
	room   event.RoomID
}

// forwardWalk follows the links from the forwards of a scope.
type forwardWalk struct {
	scope *caseMessages
	now   *chat.State

	readableUntil map[readerOfRoom]event.Offset // the last event at which the answer was yes; 0: never
	unknown       map[readerOfRoom]bool         // what the last walk has asked in vain
}

// from returns the originals that are known to be readable. It follows each original once for a reader, so circles end.
func (w *forwardWalk) from(forwards []forwardInScope) originals {
	type visit struct {
		reader   event.Principal
		original event.Offset
	}
	found, visited := originals{}, map[visit]bool{}
	w.unknown = map[readerOfRoom]bool{}
	for _, forward := range forwards { // the earliest forward asks for the least
		reader := w.readerOf(forward)
		for steps := []forwardInScope{forward}; len(steps) > 0; steps = steps[1:] {
			step := steps[0]
			for _, original := range w.now.Forwards().OriginalsOf(step.room, step.MessageID) {
				if !w.mayShow(original.Room, step.Posting, reader, forward.Offset) {
					continue
				}
				found.add(step.Offset, original)
				key := visit{reader, original.Versions[0].Offset}
				for i := 0; i < len(original.Versions) && !visited[key]; i++ {
					steps = append(steps, forwardInScope{original.Room, original.Versions[i]})
				}
				visited[key] = true
			}
		}
	}
	return found
}

func (w *forwardWalk) readerOf(forward forwardInScope) event.Principal {
	if len(w.scope.People) > 0 {
		return ""
	}
	return forward.By
}

// mayShow reports whether a reader could read the room that a message links to, at an event or later.
func (w *forwardWalk) mayShow(room event.RoomID, linking event.Posting, reader event.Principal, from event.Offset,
) bool {
	scope := w.scope
	isSelected := slices.Contains(scope.People, linking.By) && scope.During.Allows(linking.By, linking.At)
	switch {
	case slices.Contains(scope.Withheld, room):
		return false
	case len(scope.People)+len(scope.Rooms) == 0:
		return true
	case isSelected || linking.By == reader: // a link is recorded only if its author could read the original
		return true
	}
	question := readerOfRoom{reader, room}
	if _, isKnown := w.readableUntil[question]; !isKnown && w.canRead(w.now, question, w.now.At()) {
		w.readableUntil[question] = w.now.Offset()
	}
	until, isKnown := w.readableUntil[question]
	if !isKnown {
		w.unknown[question] = true
	}
	return until >= from
}

func (w *forwardWalk) canRead(s *chat.State, question readerOfRoom, at event.Time) bool {
	if question.reader != "" {
		return s.ShowsMessages(question.room, question.reader)
	}
	return slices.ContainsFunc(w.scope.People, func(person event.Principal) bool {
		return w.scope.During.Allows(person, at) && s.ShowsMessages(question.room, person)
	})
}

// lookUpRights replays the changes of access, and answers the unknown questions.
func (w *forwardWalk) lookUpRights(ctx context.Context, p *Prover) error {
	rooms, byRoom := map[event.RoomID]bool{}, map[event.RoomID][]readerOfRoom{}
	for question := range w.unknown {
		rooms[question.room], w.readableUntil[question] = true, 0
		byRoom[question.room] = append(byRoom[question.room], question)
	}
	all := slices.Collect(maps.Keys(w.unknown))
	replay, then := logreplay.ForRights(rooms), chat.NewStateToRead()
	return replay.EachStructural(ctx, p.Index, p.Log, w.now.Offset(), func(e *event.Envelope) error {
		mayEnd := all
		if e.Room != "" {
			mayEnd = byRoom[e.Room]
		}
		for i := 0; i < len(mayEnd) && e.Offset > w.scope.Asked().First; i++ {
			if w.canRead(then, mayEnd[i], then.At()) {
				w.readableUntil[mayEnd[i]] = e.Offset - 1
			}
		}
		return replay.Apply(ctx, then, e)
	})
}

func (o originals) add(forward event.Offset, original event.Original) {
	isSame := func(other event.Original) bool {
		return other.Room == original.Room && other.MessageID == original.MessageID
	}
	if !slices.ContainsFunc(o[forward], isSame) {
		o[forward] = append(o[forward], original)
	}
}

// each visits the versions that an export shows with a forward, also through further forwards. It skips those in
// visited, and adds the others.
func (o originals) each(log auditindex.Source, forward event.Offset, visited map[event.Offset]bool,
	visit func(*event.Envelope) error,
) error {
	for next := slices.Clone(o[forward]); len(next) > 0; next = next[1:] {
		for _, version := range next[0].Versions {
			if visited[version.Offset] {
				continue
			}
			visited[version.Offset], next = true, append(next, o[version.Offset]...)
			run, err := log.Read(version.Offset, 1)
			if err != nil {
				return err
			}
			if err := visit(&run[0]); err != nil {
				return err
			}
		}
	}
	return nil
}

// refs returns all versions of the originals.
func (o originals) refs() map[choose.Ref]bool {
	all := map[choose.Ref]bool{}
	for _, list := range o {
		for _, original := range list {
			for _, version := range original.Versions {
				all[choose.Ref{Room: original.Room, ID: version.MessageID}] = true
			}
		}
	}
	return all
}

// leaveOutWithheld drops the originals of which the export withholds a version, or would if it were in its scope. It
// returns the reason for each of their versions.
func (o originals) leaveOutWithheld(log auditindex.Source, whyWithheld func(*event.Envelope) (string, error),
) (reasons map[event.Offset]string, err error) {
	reasons = map[event.Offset]string{}
	isRead := map[event.Offset]bool{} // by the first version
	isWithheld := func(original event.Original) bool {
		first := original.Versions[0].Offset
		for i := 0; i < len(original.Versions) && !isRead[first] && reasons[first] == "" && err == nil; i++ {
			var run []event.Envelope
			if run, err = log.Read(original.Versions[i].Offset, 1); err == nil {
				reasons[first], err = whyWithheld(&run[0])
			}
		}
		isRead[first] = true
		for _, version := range original.Versions {
			reasons[version.Offset] = reasons[first]
		}
		return reasons[first] != ""
	}
	for forward, list := range o {
		o[forward] = slices.DeleteFunc(list, isWithheld)
	}
	maps.DeleteFunc(reasons, func(_ event.Offset, reason string) bool { return reason == "" })
	return reasons, err
}

// widen makes the record of an export cover its originals.
func (o originals) widen(limits event.Disclosure) event.Disclosure {
	for _, forward := range slices.Sorted(maps.Keys(o)) {
		for _, original := range o[forward] {
			if !limits.Covers(original.Room) {
				limits.Rooms = append(slices.Clip(limits.Rooms), original.Room)
			}
			for _, version := range original.Versions {
				isOfOthers := !limits.People.Allows(version.By, version.At)
				if isOfOthers && !slices.Contains(limits.Conversations, original.Room) {
					limits.Conversations = append(slices.Clip(limits.Conversations), original.Room)
				}
				limits = withPeriodOf(version, limits)
			}
		}
	}
	return limits
}
