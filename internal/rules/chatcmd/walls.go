package chatcmd

import (
	"parley/log/event"
)

// TryRoom tells the leader of a user's request for a room that a front has refused by itself. The leader refuses it
// too, and so records the attempt if an information barrier keeps the user out.
type TryRoom struct {
	Room event.RoomID `wire:"1"`
}
