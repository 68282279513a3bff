package sipfront

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/notices"
	"parley/sipfront/blocks"
	"parley/sipfront/xccos"
)

// A dialog is not told of each user who comes or goes. The changes are collected, and sent as one update that leaves
// out whoever has come and gone, or gone and come back. All functions here run on the goroutine of the shard.

const (
	movesPerNotice = 300  // so that it fits an INFO
	mostCollected  = 1024 // notices for one dialog; then it gets its update, whatever the time
)

// rosterChange says that a user has come into a room, or that users have left it. While a large company signs in,
// nearly a million changes wait for the turns of their dialogs. So a change is small, and all shards share it.
type rosterChange struct {
	room event.RoomID
	user event.Principal // who has come or left, and is not told; empty if several have left
	left *notices.Left   // nil: the user has come
}

// rosterChangeOf returns the change of a notice about presence.
func rosterChangeOf(n *notices.Notice, st *chat.State) *rosterChange {
	m := &rosterChange{room: lastingID(st, n.Room), user: n.Except}
	m.left, _ = n.News.(*notices.Left)
	return m
}

// collect notes a change for the dialogs in its room, and adds those to due that get it at once. They do if the pool is
// quiet, unless the user has only lost the connection and may be back in a moment.
func (s *shard) collect(due []*dialog, m *rosterChange, quiet func() bool) []*dialog {
	lost := m.left != nil && m.left.Lost
	for _, d := range s.rooms[m.room] {
		if d.plain || d.user == m.user {
			continue
		}
		d.collected = append(d.collected, m)
		switch {
		case quiet() && !lost, len(d.collected) == mostCollected:
			due = append(due, d)
		case len(d.collected) == 1:
			s.presence.Add(d)
		}
	}
	return due
}

// updateRoster sends a dialog the changes that were collected for it. So a message can arrive before the notice that
// its author has joined.
//
// Rule "Merged updates": The audit log contains every join and departure, but a busy node [tells clients
// later](../develop/inside-a-node.md#merged-updates-of-participants). With thousands of clients, the delay can be a
// minute or more.
func (s *shard) updateRoster(d *dialog) {
	if len(d.collected) == 0 {
		return
	}
	came, left := s.moves.net(d.collected)
	d.collected = nil
	send := func(id string, data *xccos.Data) {
		s.post(d, s.payload(xccos.AppendNotice(s.scratch, s.nextEnv(), id, data)))
		s.front.metrics.deliveries.Inc()
	}
	for part := range slices.Chunk(left, movesPerNotice) {
		send(xccos.NtcPart, blocks.Departures(s.state, part))
	}
	for part := range slices.Chunk(came, movesPerNotice) {
		data, id := blocks.Arrivals(s.state, part, d.sipe), xccos.NtcJoin
		if len(data.Users) < len(part) {
			id = xccos.NtcBJoin
		}
		send(id, data)
	}
}

// dropCollected forgets the changes of a room that the dialog has left.
func (d *dialog) dropCollected(room event.RoomID) {
	d.collected = slices.DeleteFunc(d.collected, func(m *rosterChange) bool { return m.room == room })
}

// moveMerger keeps its memory from one update to the next. The zero value is ready for use.
type moveMerger struct {
	order []blocks.Move
	ends  map[blocks.Move]moveEnds
}

type moveEnds struct{ firstCame, lastCame bool }

// net returns who is in a room after some notices and was not before, and the opposite. The result is valid until the
// next call.
func (g *moveMerger) net(collected []*rosterChange) (came, left []blocks.Move) {
	if g.ends == nil || len(g.order) > mostCollected { // the loss of a node can make one update much larger
		*g = moveMerger{ends: map[blocks.Move]moveEnds{}}
	}
	clear(g.ends)
	order, moves := g.order[:0], g.ends
	note := func(m blocks.Move, came bool) {
		e, known := moves[m]
		if !known {
			order, e.firstCame = append(order, m), came
		}
		e.lastCame = came
		moves[m] = e
	}
	for _, m := range collected {
		if m.left == nil {
			note(blocks.Move{Room: m.room, User: m.user}, true)
			continue
		}
		for _, user := range m.left.Users {
			note(blocks.Move{Room: m.room, User: user}, false)
		}
	}
	g.order, came = order, order[:0]
	for _, m := range order {
		switch e := moves[m]; {
		case e.firstCame != e.lastCame:
		case e.lastCame:
			came = append(came, m)
		default:
			left = append(left, m)
		}
	}
	return came, left
}

// listsUsers reports whether a reply may say who is in a room. Earlier changes must not arrive after it.
func listsUsers(data *xccos.Data) bool {
	hasUsers := func(room xccos.ChanIB) bool { return len(room.Users) > 0 }
	return data != nil && (len(data.Users) > 0 || slices.ContainsFunc(data.Chans, hasUsers))
}
