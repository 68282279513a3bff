package proof

import (
	"slices"

	"parley/log/event"
)

// removals are the events that removed messages, by room, and those that erased other bodies, by the events that they list.
type removals struct {
	rooms  map[event.RoomID][]*event.Head
	listed map[event.Offset][]*event.Head
}

func newRemovals() removals {
	return removals{map[event.RoomID][]*event.Head{}, map[event.Offset][]*event.Head{}}
}

func (r removals) add(e *event.Head) {
	switch v := e.Event.(type) {
	case *event.MessagesRemoved, *event.MessagesPurged:
		x := *e
		r.rooms[e.Room] = append(r.rooms[e.Room], &x)
	case *event.TextsErased:
		x := *e
		for _, o := range v.Events {
			r.listed[o] = append(r.listed[o], &x)
		}
	}
}

// of returns the events before an offset that removed the body of an event.
func (r removals) of(e *event.Head, before event.Offset) (out []*event.Head) {
	m, message := event.MessageOf(&e.Envelope)
	ref, all := event.MessageRef{MessageID: m.ID, Offset: e.Offset}, r.listed[e.Offset]
	if message {
		all = r.rooms[e.Room]
	}
	for _, x := range all {
		if x.Offset <= e.Offset || x.Offset >= before {
			continue
		}
		covers := false
		switch v := x.Event.(type) {
		case *event.MessagesRemoved:
			covers = v.Until != 0 && m.At <= v.Until || slices.Contains(v.Messages, ref)
		case *event.MessagesPurged:
			covers = v.Names(ref, m.By, m.At)
		case *event.TextsErased:
			covers = v.Names(e.Offset, e.Kind())
		}
		if covers {
			out = append(out, x)
		}
	}
	return out
}
