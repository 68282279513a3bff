package rooms

import (
	"slices"

	"parley/internal/rules/chatcmd"
	"parley/internal/text/roomxml"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// MoveReadMarkers leads to at most one event. It skips the rooms that By does not see.
func (d Decider) MoveReadMarkers(c *chatcmd.MoveReadMarkers) (rules.Decision, error) {
	if _, err := d.Actor(); err != nil {
		return rules.Decision{}, err
	}
	if max(len(c.Rooms), len(c.Threads)) > chatcmd.MaxReadMarkers {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid,
			"cannot move the read markers: name at most %d rooms, and as many threads", chatcmd.MaxReadMarkers)
	}
	moved := &event.ReadMarkersMoved{Back: c.Back}
	for _, wanted := range c.Rooms {
		if !d.State.Rights(wanted.Room, d.By).See {
			continue
		}
		if m, differs := d.movedMark(wanted, c.Back); differs {
			moved.Rooms = append(moved.Rooms,
				event.RoomMarker{Room: m.Room, Read: m.Read, Skipped: m.Skipped, Seen: m.Seen, Standing: m.Standing})
		}
	}
	for _, thread := range c.Threads {
		last := d.State.LastMessage(thread.Room)
		if d.State.Rights(thread.Room, d.By).ReadHistory && thread.Root > 0 && thread.Root <= last {
			moved.Threads = append(moved.Threads,
				event.ThreadMarker{Room: thread.Room, Root: thread.Root, Read: min(thread.Read, last)})
		}
	}
	if len(moved.Rooms)+len(moved.Threads) == 0 {
		return rules.Decision{}, nil
	}
	return d.One("", moved, rules.Result{})
}

// movedMark returns a mark of By after a move, and whether it differs.
func (d Decider) movedMark(to event.RoomMarker, back bool) (m state.Mark, differs bool) {
	old := d.State.Mark(d.By, to.Room)
	if !back {
		return changedMark(d.State, old, &ChangeMark{Change: MarkVisit, Read: to.Read, Skipped: to.Skipped})
	}
	m = old
	m.Read = min(old.Read, to.Read)
	state.SeeMark(&m, to.Seen, d.State.LastMessage(to.Room))
	state.AdvanceMark(&m, 0, to.Skipped)
	return m, old.Opened && !state.MarkReadsAs(&m, &old)
}

// readRepliesByMarker is readReplies for the read marker that a SIP client publishes.
func (d Decider) readRepliesByMarker(marker *state.PublishedSetting, content roomxml.List) []event.Draft {
	if marker.Category != roomxml.Read || marker.Room == "" {
		return nil
	}
	room, _ := d.State.Room(marker.Room)
	read, _, _ := content.Mark()
	return d.readReplies(d.By, &room, d.State.Mark(d.By, room.ID).Read, read)
}

// readReplies marks the folded replies among the messages that a user has read on a SIP device, because such a device
// shows them in the room. It returns no event if there are none.
func (d Decider) readReplies(user event.Principal, room *state.Room, after, upTo uint64) []event.Draft {
	isRead := func(folded [2]uint64) bool { return folded[0] <= upTo }
	if upTo <= after || !slices.ContainsFunc(room.Folded(after), isRead) {
		return nil
	}
	marker := event.ThreadMarker{Room: room.ID, Read: upTo, After: after}
	moved := d.Draft("", &event.ReadMarkersMoved{Threads: []event.ThreadMarker{marker}})
	moved.By = user
	return []event.Draft{moved}
}
