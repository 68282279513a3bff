package catchup

import (
	"sort"

	"parley/internal/rules/received"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/notices"
)

// Window says which messages of a room a device may still show.
type Window struct {
	st           *chat.State
	device       chat.Origin
	room         event.RoomID
	own, unnamed received.Position
}

// WindowOf returns the window of a device.
func WindowOf(st *chat.State, user event.Principal, endpoint event.Endpoint, node event.NodeID,
	id event.RoomID) Window {
	device, mark := chat.Origin{By: user, Endpoint: endpoint, Node: node}, st.Mark(user, id)
	return Window{st: st, device: device, room: id, own: chat.ViewOf(st, device, &mark).Position,
		unnamed: chat.PositionsOf(&mark).Of(received.AnyDevice)}
}

// MayShow reports whether the device may have been sent a message since its last sign-off.
func (w Window) MayShow(message event.MessageRef) bool { return w.inRange(message) || w.heard(message) }

func (w Window) inRange(message event.MessageRef) bool {
	return w.own.MayShow(message.MessageID) || w.unnamed.MayShow(message.MessageID)
}

// heard reports whether a message was posted during the device's open session.
func (w Window) heard(message event.MessageRef) bool {
	return w.st.Heard(w.room, w.device.By, w.device.Endpoint, w.device.Node, message.Offset)
}

// mayShowUpTo is MayShow for all messages up to an id.
func (w Window) mayShowUpTo(last uint64) bool {
	inRange := func(p received.Position) bool { return p.MayShowAny() && p.Before < last }
	awaitsReceipt := last >= max(w.own.Next, 1) && w.st.Joined(w.room, w.device.By, w.device.Endpoint, w.device.Node)
	return awaitsReceipt || inRange(w.own) || inRange(w.unnamed)
}

// CountRemoved returns how many of the messages that an administrator has removed or replaced the window may show. A
// cleared history has no list, and counts as one. Recent edits do not count beside other messages, because the list has
// each version of a message.
func (w Window) CountRemoved(news notices.News) (count int) {
	switch news := news.(type) {
	case *notices.HistoryCleared:
		if w.mayShowUpTo(news.UpTo) {
			count = 1
		}
	case *notices.MessagesRemoved:
		room, _ := w.st.Room(w.room)
		list := news.Messages // ascending, and too long to look up the session for each
		firstHeard := sort.Search(len(list), func(i int) bool { return w.heard(list[i]) })
		showsAny := false
		for i, message := range list {
			if i < firstHeard && !w.inRange(message) {
				continue
			}
			showsAny = true
			if !room.IsCorrection(message.MessageID) {
				count++
			}
		}
		if showsAny {
			count = max(count, 1)
		}
	}
	return count
}
