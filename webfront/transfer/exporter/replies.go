package exporter

import (
	"context"
	"math"
	"slices"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

// annotator returns a function that gives the row of a message in a room what it answers, its pin and its reactions. id is that of
// the message in this pool.
func (e *exporter) annotator(ctx context.Context, r chat.Room) (func(id uint64, m *history.Message, row *exportformat.Message) error, error) {
	var reactions *reactionReader
	if e.sel.Timeline != nil {
		timeline, err := e.sel.Timeline(ctx)
		if err != nil {
			return nil, err
		}
		reactions = &reactionReader{timeline: timeline, room: r.ID}
	}
	return func(id uint64, m *history.Message, row *exportformat.Message) (err error) {
		if !m.Replaces.Any() { // a correction has some only if its first version is gone
			row.Pinned = e.s.IsPinned(r.ID, id)
			row.Reactions, err = reactions.to(id, func(by history.Reactor) event.Principal {
				return e.reactorAt(by, m.At)
			})
		}
		if err != nil {
			return err
		}
		answered, err := e.answered(ctx, r.ID, m)
		if row.ReplyTo = answered.MessageID; row.ReplyTo != 0 {
			row.ReplyPostedAt = e.date(answered.At)
		}
		return err
	}, nil
}

// reactionReader reads the reactions in a room. It remembers for one page of ids which messages have any.
type reactionReader struct {
	timeline history.Timeline
	room     event.RoomID
	first    uint64                       // of the page
	counts   map[uint64]history.Reactions // nil: no page was read yet
}

// to returns the reactions to a message, with the addresses that address gives. A nil reader knows none.
func (r *reactionReader) to(id uint64, address func(history.Reactor) event.Principal) ([]event.Reaction, error) {
	if r == nil {
		return nil, nil
	}
	first := id - id%PageMessages
	if r.counts == nil || r.first != first {
		counts, err := r.timeline.Reactions(r.room, first, first+PageMessages-1)
		if err != nil {
			return nil, err
		}
		r.first, r.counts = first, counts
	}
	sum := r.counts[id]
	if len(sum.Counts) == 0 {
		return nil, nil
	}
	reactors, err := r.timeline.Reactors(r.room, id, "", math.MaxInt)
	list := make([]event.Reaction, len(sum.Counts))
	for _, reactor := range reactors {
		if i := sum.Find(reactor.Emoji); i >= 0 { // otherwise it has come just now
			list[i].By = append(list[i].By, address(reactor))
			if reactor.Bot {
				list[i].Bots = append(list[i].Bots, address(reactor))
			}
		}
	}
	for i := range list {
		list[i] = event.Reaction{Emoji: sum.Counts[i].Emoji, By: exportformat.Ordered(list[i].By),
			Bots: exportformat.Ordered(list[i].Bots)}
	}
	return slices.DeleteFunc(list, func(one event.Reaction) bool { return len(one.By) == 0 }), err
}

// answered names the message that one answers, as files do. It is zero if that message is gone.
func (e *exporter) answered(ctx context.Context, room event.RoomID, m *history.Message) (event.Answered, error) {
	if m.Answers.MessageID != 0 || m.ReplyTo == 0 {
		return m.Answers, nil
	}
	list, err := e.one(ctx, room, m.ReplyTo)
	if err != nil || len(list) == 0 {
		return event.Answered{}, err
	}
	return event.Answered{MessageID: list[0].IDInFile(), At: list[0].Place().At}, nil
}
