package sipfront

import (
	"parley/internal/base/panics"
	"parley/log/event"
	"parley/sipfront/blocks"
	"parley/sipfront/internal/catchup"
)

// joinPoint says when pidgin-sipe has entered a room. That client asks for the history as soon as it reads the reply to
// a join, and ignores message ids. So it would show a post twice that it gets live before the history.
type joinPoint struct {
	offset      event.Offset // later posts are sent live
	lastMessage uint64       // at that offset
	replySeq    uint32       // CSeq of the INFO with the reply to the join
	automatic   bool         // see rejoin
	history     catchup.JoinHistory
}

// joinPoints has the rooms whose history pidgin-sipe has yet to get. Only the shard's goroutine changes it.
type joinPoints struct {
	mu    panics.Mutex
	rooms map[event.RoomID]joinPoint
}

func (j *joinPoints) get(room event.RoomID) (join joinPoint, found bool) {
	j.mu.Lock()
	defer j.mu.Unlock()
	join, found = j.rooms[room]
	return join, found
}

func (j *joinPoints) forget(room event.RoomID) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if delete(j.rooms, room); len(j.rooms) == 0 {
		j.rooms = nil
	}
}

// queueNotingJoins queues the reply to a command, and notes the rooms that it has entered before the client can ask
// for their history. It runs on the shard's goroutine.
func (k *call) queueNotingJoins(s *shard, queue func()) {
	d := k.d
	if !d.sipe || len(k.joined) == 0 {
		queue()
		return
	}
	joins := &d.awaitsHistory
	joins.mu.Lock()
	defer joins.mu.Unlock()
	queue()
	if joins.rooms == nil {
		joins.rooms = make(map[event.RoomID]joinPoint, len(k.joined))
	}
	for _, id := range k.joined {
		room, _ := s.state.Room(id)
		join := joinPoint{offset: s.applied, lastMessage: room.LastMessage, replySeq: d.client.conn.LastSeq(d.dest),
			history: catchup.WholeHistory}
		if r := d.rejoins[id]; r != nil {
			join.automatic, join.history = r.automatic, r.ForJoin(r.automatic, r.direct)
		}
		joins.rooms[id] = join
	}
}

// belongsTo reports whether a request for the history belongs to a join. After a user's own join, a client that has
// answered a later INFO before it asks is making a request of its own, and gets all messages.
func (k *call) belongsTo(join joinPoint) bool {
	return join.automatic || k.lastAnswered <= join.replySeq
}

// recent is commands.Call.Recent.
func (k *call) recent(room event.RoomID, asked uint64) (blocks.Recent, bool) {
	join, found := k.d.awaitsHistory.get(room)
	if !found || !k.belongsTo(join) {
		return blocks.Recent{}, false
	}
	h := join.history
	return blocks.Recent{Count: h.Count(asked), First: h.First, Last: h.Last, LiveAfter: join.lastMessage}, true
}

// liveAfter returns the offset of a join if this request for the history belongs to that join, and otherwise 0. It
// matters for a client that asks before it has the reply to its join.
func (k *call) liveAfter(room event.RoomID) event.Offset {
	join, _ := k.d.awaitsHistory.get(room)
	k.d.awaitsHistory.forget(room)
	if !k.belongsTo(join) {
		return 0
	}
	return join.offset
}
