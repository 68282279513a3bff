package sipfront

import "parley/log/event"

// joinPoint says when pidgin-sipe has entered a room. That client asks for the history as soon as it reads the reply to
// a join, and ignores message ids. So it would show a post twice that it gets live before the history.
type joinPoint struct {
	offset   event.Offset // later posts are sent live
	replySeq uint32       // CSeq of the INFO with the reply to the join
}

// noteJoins runs on the shard's goroutine, just after the reply to the command was queued.
func (k *call) noteJoins(at event.Offset) {
	d := k.d
	if !d.sipe {
		return
	}
	for _, room := range k.joined {
		if d.awaitsHistory == nil {
			d.awaitsHistory = map[event.RoomID]joinPoint{}
		}
		d.awaitsHistory[room] = joinPoint{offset: at, replySeq: d.client.conn.LastSeq(d.dest)}
	}
}

// liveAfter returns the offset of a join if this request for the history belongs to that join, and otherwise 0.
// A client that has answered a later INFO before it asks is making a request of its own, and gets all messages.
func (k *call) liveAfter(room event.RoomID) event.Offset {
	join := k.d.awaitsHistory[room]
	delete(k.d.awaitsHistory, room)
	if k.lastAnswered > join.replySeq {
		return 0
	}
	return join.offset
}
