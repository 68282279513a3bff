package traces

import (
	"context"
	"errors"
	"maps"
	"slices"

	"parley/internal/text/textkinds"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

// hidingAttempts limits how often the hiding in a room begins again because messages were removed at the same time.
const hidingAttempts = 20

// Deletes reports whether a command of an Executor has to wait while automatic deletion is paused.
func Deletes(c chat.Command) bool {
	_, hides := c.(*chat.HideMessages)
	return !hides
}

// hideMessages takes all messages that an order covers away from users, and reports whether there were any. It asks
// neither holds nor reviews, so what users still see reveals none of them.
func (x *Executor) hideMessages(ctx context.Context, order Order) (hidAny bool, err error) {
	p := newPlanner(x.Finder, x.State(), order)
	kinds := textkinds.Events(func(k *textkinds.Kind) bool { return k == textkinds.Messages })
	authors := auditindex.People(event.Tenures(order.Addresses).Addresses()...)
	found := p.f.Postings.Find(1, p.s.Offset(), auditindex.All{authors, auditindex.Kinds(kinds...)})
	err = found.Each(ctx, p.f.Log, func(e *event.Envelope) error {
		if m, ok := event.MessageOf(e); ok {
			p.readMessage(e, &m)
		}
		return nil
	})
	if err != nil {
		return false, err
	}
	submit := func(c *chat.HideMessages) error {
		hidAny = true
		return x.Submit(ctx, c)
	}
	for _, room := range slices.Sorted(maps.Keys(p.rooms)) {
		err = repeatHiding(func() error {
			p.s = x.State()
			return p.hideInRoom(ctx, room, submit)
		})
		if err != nil {
			return hidAny, err
		}
	}
	return hidAny, nil
}

// repeatHiding calls hide again as long as it fails because of a concurrent removal.
func repeatHiding(hide func() error) (err error) {
	for range hidingAttempts {
		err = hide()
		if refusal, ok := errors.AsType[*chat.Refusal](err); !ok || refusal.Code != chat.CodeConflict {
			break
		}
	}
	return err
}

func (p *planner) hideInRoom(ctx context.Context, id event.RoomID, submit func(*chat.HideMessages) error) error {
	room, exists := p.s.Room(id)
	if !exists {
		return nil
	}
	var shown []event.Posting
	err := p.eachMessage(ctx, &room, func(m *history.Message) error {
		if !m.Hidden && p.in(id).covered.Contains(originalOf(m)) {
			ref := event.MessageRef{MessageID: m.ID, Offset: m.Offset}
			shown = append(shown, event.Posting{MessageRef: ref, By: m.By, At: m.At})
		}
		return nil
	})
	if err != nil {
		return err
	}
	for part := range slices.Chunk(shown, partSize) {
		if err := submit(&chat.HideMessages{Room: id, Messages: part, Seen: p.s.Offset()}); err != nil {
			return err
		}
	}
	return nil
}
