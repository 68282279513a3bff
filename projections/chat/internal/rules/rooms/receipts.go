package rooms

import (
	"cmp"
	"slices"

	"parley/internal/rules/chatcmd"
	"parley/internal/rules/received"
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

// alwaysListed is the number of devices up to which an event names them all.
const alwaysListed = 8

// receivedBy returns the shortest event for a group, or nil if none is needed.
func (d Decider) receivedBy(group *chatcmd.ReceiptGroup) *event.Received {
	devices := state.UserDevices(group.Users, group.Devices)
	if len(group.Receipt.Shown) == 0 {
		devices = slices.DeleteFunc(devices, func(device state.UserDevice) bool {
			mark := d.State.Mark(device.User, group.Room)
			return state.AfterReceipt(d.State, &mark, device.Device, &group.Receipt).Equal(state.PositionsOf(&mark))
		})
	}
	if len(devices) == 0 {
		return nil
	}
	slices.SortFunc(devices, compareDevices)
	e := &event.Received{Receipt: group.Receipt}
	if len(devices) > alwaysListed {
		named, except := exceptions(devices, state.PresentBySIP(d.State, group.Room, d.Node))
		if len(named)+len(except) < len(devices) {
			devices, e.Present, e.Except = named, true, except
		}
	}
	for _, device := range devices {
		e.Users = append(e.Users, device.User)
		e.Devices = append(e.Devices, uint64(device.Device))
	}
	return e
}

func compareDevices(a, b state.UserDevice) int {
	return cmp.Or(cmp.Compare(a.User, b.User), cmp.Compare(a.Device, b.Device))
}

// exceptions says how the acknowledging devices differ from the present ones. It returns the devices that an event must
// name, and the users who have a present device that has not acknowledged.
func exceptions(acknowledging, present []state.UserDevice) (named []state.UserDevice, except []event.Principal) {
	isPresent := make([]bool, len(acknowledging))
	for _, device := range present {
		if index, found := slices.BinarySearchFunc(acknowledging, device, compareDevices); found {
			isPresent[index] = true
		} else {
			except = append(except, device.User)
		}
	}
	except = slices.Compact(except)
	for index, device := range acknowledging {
		if _, excepted := slices.BinarySearch(except, device.User); excepted || !isPresent[index] {
			named = append(named, device)
		}
	}
	return named, except
}

// markAnswered moves the read marker of the user who has written a message.
func (d Decider) markAnswered(room *state.Room, group *chatcmd.ReceiptGroup) (events []event.Draft) {
	for _, user := range group.Users {
		if !d.State.Rights(room.ID, user).See {
			continue
		}
		old := d.State.Mark(user, room.ID)
		answer := received.Answer{Message: group.Answer, ReadBefore: old.Read, Displayed: group.Displayed}
		if d.State.Listed(room, user) {
			answer.ReadBefore = d.State.ReadUpTo(room, user)
		}
		answer.NotUnread = notUnread(room, &old, answer.ReadBefore)
		change := &ChangeMark{Room: room.ID, Change: MarkVisit, Skipped: old.Skipped}
		change.Read, change.Seen = answer.Read()
		m, differs := changedMark(d.State, old, change)
		if !differs {
			continue
		}
		marked := d.Draft("", markedEvent(&m))
		marked.By = user
		events = append(events, marked)
		for _, run := range answer.NewlyDisplayed() {
			events = append(events, d.readReplies(user, room, run.First-1, run.Last)...)
		}
	}
	return events
}

// notUnread returns the messages after a read marker that the web client does not count as unread.
func notUnread(room *state.Room, mark *state.Mark, after uint64) (runs []event.MessageRange) {
	for _, run := range slices.Concat(room.Unposted(after), room.Removed(after)) {
		runs = append(runs, event.MessageRange{First: run[0], Last: run[1]})
	}
	for _, id := range slices.Concat(room.Aside(after), mark.Seen) {
		runs = append(runs, event.MessageRange{First: id, Last: id})
	}
	return runs
}
