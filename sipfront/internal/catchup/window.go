package catchup

import (
	"parley/internal/rules/received"
	"parley/log/event"
	"parley/projections/chat"
)

// Window says which messages of a room a device may still show.
type Window struct {
	st           *chat.State
	device       chat.Origin
	room         event.RoomID
	own, unnamed received.Position
}

// WindowOf returns the window of a device.
func WindowOf(st *chat.State, user event.Principal, endpoint event.Endpoint, node event.NodeID, id event.RoomID) Window {
	device, mark := chat.Origin{By: user, Endpoint: endpoint, Node: node}, st.Mark(user, id)
	return Window{st: st, device: device, room: id, own: chat.ViewOf(st, device, &mark).Position,
		unnamed: chat.PositionsOf(&mark).Of(received.AnyDevice)}
}

// MayShow reports whether the device may have been sent a message since its last sign-off.
func (w Window) MayShow(message event.MessageRef) bool {
	return w.own.MayShow(message.MessageID) || w.unnamed.MayShow(message.MessageID) ||
		w.st.Heard(w.room, w.device.By, w.device.Endpoint, w.device.Node, message.Offset)
}

// MayShowAny is MayShow for all messages of the room.
func (w Window) MayShowAny() bool {
	room, _ := w.st.Room(w.room)
	awaitsReceipt := room.LastMessage >= max(w.own.Next, 1) &&
		w.st.Joined(w.room, w.device.By, w.device.Endpoint, w.device.Node)
	return awaitsReceipt || w.own.MayShowAny() || w.unnamed.MayShowAny()
}
