package apart

import (
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

// Pool takes commands to the leader.
type Pool interface {
	Submit(r chat.Request, done func(chat.Outcome, error))
	State() *chat.State
}

// ReportAttempt is for a front that refuses a request for a room without asking the leader. If an information barrier
// keeps the user out, the leader records the attempt. It does not wait, so that no delay reveals that the room exists.
func ReportAttempt(pool Pool, node event.NodeID, user event.Principal, room event.RoomID) {
	if KeptOut(pool.State(), room, user) {
		request := chat.Request{Origin: chat.Origin{By: user, Node: node}, Command: &chatcmd.TryRoom{Room: room}}
		pool.Submit(request, func(chat.Outcome, error) {}) // the answer is the refusal
	}
}
