package traces

import (
	"context"
	"errors"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
	"parley/projections/history"
)

// DeferredRemoval is a removal that was ordered while automatic deletion was paused.
type DeferredRemoval struct {
	*event.RemovalDeferred
	Room   event.RoomID
	Offset event.Offset
}

// DeferredRemovals returns the deferred removals of a state from an offset on, also the finished ones.
func (f *Finder) DeferredRemovals(ctx context.Context, s *chat.State, first event.Offset,
) (all []DeferredRemoval, err error) {
	rows, err := f.rows(ctx, s)
	if err != nil || first > s.Offset() {
		return nil, err
	}
	from, end := span(rowRemoval, "", first, s.Offset())
	err = each(rows, from, end, func(_ []byte, t *trace) error {
		e, err := f.event(t.offset)
		if err == nil {
			all = append(all, DeferredRemoval{e.Event.(*event.RemovalDeferred), e.Room, e.Offset})
		}
		return err
	})
	return all, err
}

// eachPart visits the messages that a removal means and its room still has, ascending, in parts for one command each.
// hasOthers says that there were other messages in the range, which is the whole room unless the removal has a list.
func (f *Finder) eachPart(ctx context.Context, s *chat.State, r DeferredRemoval, visit func([]history.Message) error,
) (hasOthers bool, err error) {
	room, exists := s.Room(r.Room)
	if !exists {
		return false, nil
	}
	from, to := uint64(1), room.LastMessage
	if n := len(r.Messages); n > 0 {
		from, to = r.Messages[0].MessageID, min(to, r.Messages[n-1].MessageID)
	}
	removal := &event.MessagesRemoved{Messages: r.Messages, Until: r.Until}
	means := event.RemovalOf(&event.Envelope{Offset: r.Offset, Event: removal})
	var part []history.Message
	for first, last := range room.IDPages(from, to, pageIDs) {
		page, err := f.storedMessages(ctx, s, r.Room, first, last)
		if err != nil {
			return false, err
		}
		for i := range page {
			if m := &page[i]; means(refOf(m), m.By, m.At) {
				part = append(part, *m)
			} else {
				hasOthers = true
			}
		}
		if len(part) >= partSize {
			if err := visit(part); err != nil {
				return false, err
			}
			part = nil
		}
	}
	return hasOthers, visit(part)
}

func refOf(m *history.Message) event.MessageRef {
	return event.MessageRef{MessageID: m.ID, Offset: m.Offset}
}

// Hide takes the messages of a deferred removal away from users. An administrator's replacement text cannot be hidden.
func (x *Executor) Hide(ctx context.Context, r DeferredRemoval) error {
	return repeatHiding(func() error {
		s := x.State()
		_, err := x.Finder.eachPart(ctx, s, r, func(part []history.Message) error {
			hide := &chat.HideMessages{Room: r.Room, Seen: s.Offset()}
			for i := range part {
				if m := &part[i]; !m.Hidden && !m.ByAdmin {
					hide.Messages = append(hide.Messages, event.Posting{MessageRef: refOf(m), By: m.By, At: m.At})
				}
			}
			if len(hide.Messages) == 0 {
				return nil
			}
			return x.Submit(ctx, hide)
		})
		return err
	})
}

// finishRemoval removes the messages that nothing protects, and then the room if the removal means it.
func (x *Executor) finishRemoval(ctx context.Context, r DeferredRemoval) (left pending, err error) {
	s := x.State()
	left = pending{since: s.At(), holds: s.KeepEpoch()}
	keptVersions, err := x.Finder.KeptVersions(ctx, s, r.Room, s.Keeps(r.Room))
	if err != nil {
		return left, err
	}
	keeps, keepsAny := slices.Concat(s.KeepsAt(r.Room, s.At()), keptVersions), false
	hasOthers, err := x.Finder.eachPart(ctx, s, r, func(part []history.Message) error {
		remove := &chat.RemoveMessages{Room: r.Room}
		for i := range part {
			m := &part[i]
			if keep := covering(keeps, &trace{offset: m.Offset, by: m.By, at: m.At}); keep != nil {
				left.awaitEndOf(keep, m.At)
				keepsAny = true
				continue
			}
			remove.Messages = append(remove.Messages, refOf(m))
			remove.Facts = append(remove.Facts, chat.Fact{By: m.By, At: m.At})
		}
		if len(remove.Messages) == 0 {
			return nil
		}
		return x.Submit(ctx, remove)
	})
	switch {
	case err != nil:
	case keepsAny:
		err = x.Hide(ctx, r) // the administrator's node may have ended before it did that
	case r.WithRoom && !hasOthers:
		room, _ := s.Room(r.Room)
		left.daily, err = x.removeEmptyRoom(ctx, r, room.LastMessage)
	}
	return left, err
}

// removeEmptyRoom removes a room that had no message up to an id, unless it was changed or used after the order.
func (x *Executor) removeEmptyRoom(ctx context.Context, r DeferredRemoval, emptyUpTo uint64) (waits bool, err error) {
	s := x.State()
	room, exists := s.Room(r.Room)
	if !exists || room.Revision > r.Offset || room.LastMessage != emptyUpTo {
		return false, nil
	}
	if room.FileBytes > 0 && len(s.LastingKeeps(r.Room)) > 0 { // a hold may keep an upload that was never posted
		return true, nil
	}
	remove := &chat.RemoveRoom{ID: r.Room, Look: chat.Look{To: emptyUpTo, Periods: s.Offset()}, ReadUnlogged: true}
	for _, name := range holds.Names(s.Keeps(r.Room)) {
		hold, _ := s.Holds().Hold(name)
		remove.Look.Holds = append(remove.Look.Holds, chat.Seen{Hold: name, Revision: hold.Revision})
	}
	err = x.Submit(ctx, remove)
	if f, ok := errors.AsType[*chat.Refusal](err); ok && (f.Rule == chat.RuleHold || f.Rule == chat.RuleShortest) {
		return true, nil
	}
	return false, err
}
