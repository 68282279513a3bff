package rooms

import (
	"slices"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// RecordReceipts skips rooms and users that are gone, and receipts that say nothing new.
func (d Decider) RecordReceipts(c *chatcmd.RecordReceipts) (out rules.Decision, err error) {
	for i := range c.Groups {
		group := &c.Groups[i]
		room, exists := d.State.Room(group.Room)
		if !exists || group.Receipt.Next > room.LastMessage+1 { // an import has created the room again
			continue
		}
		if e := d.receivedBy(group); e != nil {
			out.Events = append(out.Events, d.Draft(room.ID, e))
		}
		if group.Answer != 0 {
			out.Events = append(out.Events, d.markAnswered(&room, group)...)
		}
	}
	return out, nil
}

// alwaysListed is the number of users up to which an event names them all.
const alwaysListed = 8

// receivedBy returns the shortest event for a group, or nil if none is needed.
func (d Decider) receivedBy(group *chatcmd.ReceiptGroup) *event.Received {
	users := state.Sorted(group.Users)
	if len(group.Receipt.Shown) == 0 {
		users = slices.DeleteFunc(users, func(user event.Principal) bool {
			position := d.State.Mark(user, group.Room).Position
			return position.After(&group.Receipt) == position
		})
	}
	if len(users) == 0 {
		return nil
	}
	if len(users) > alwaysListed {
		present := d.State.PresentBySIP(group.Room, d.Node)
		absent, except := state.Without(users, present), state.Without(present, users)
		if len(absent)+len(except) < len(users) {
			return &event.Received{Receipt: group.Receipt, Users: absent, Present: true, Except: except}
		}
	}
	return &event.Received{Receipt: group.Receipt, Users: users}
}

// markAnswered moves the read marker of the user who has written a message.
func (d Decider) markAnswered(room *state.Room, group *chatcmd.ReceiptGroup) (events []event.Draft) {
	for _, user := range group.Users {
		if !d.State.Rights(room.ID, user).See {
			continue
		}
		old := d.State.Mark(user, room.ID)
		readBefore := old.Read
		if d.State.Listed(room, user) {
			readBefore = d.State.ReadUpTo(room, user)
		}
		change := &ChangeMark{Room: room.ID, Change: MarkVisit, Skipped: old.Skipped}
		change.Read, change.Seen = old.Position.After(&group.Receipt).ReadByAnswer(readBefore, group.Answer)
		if m, differs := changedMark(d.State, old, change); differs {
			marked := d.Draft("", markedEvent(&m))
			marked.By = user
			events = append(events, marked)
			after, upTo := readBefore, change.Read
			if run := change.Seen[:len(change.Seen)-1]; len(run) > 0 { // after messages that were only counted
				after, upTo = run[0]-1, run[len(run)-1]
			}
			events = append(events, d.readReplies(user, room, after, upTo)...)
		}
	}
	return events
}
