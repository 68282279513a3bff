package wall

import (
	"cmp"
	"slices"

	"parley/log/event"
)

// watch notes and checks what somebody did in rooms. Before the wall nobody has a side.
func (c *Check) watch(e *event.Head) {
	switch v := e.Event.(type) {
	case *event.Joined:
		c.act(e, "joined", e.Room)
	case *event.Posted:
		c.act(e, "posted", e.Room)
	case *event.HistoryRead:
		c.act(e, "read the history", e.Room)
	case *event.FileUploaded:
		if v.Endpoint != "" { // otherwise an administrator has imported it
			c.act(e, "uploaded a file", e.Room)
		}
	case *event.FileDownloaded:
		c.act(e, "downloaded a file", e.Room)
	case *event.Reacted:
		c.act(e, "reacted to a message", e.Room)
	case *event.Pinned:
		c.act(e, "pinned or unpinned a message", e.Room)
	case *event.MessageSearched:
		c.act(e, "searched the messages", withHits(v.Rooms, v.Shown)...)
	case *event.MessageImported:
		c.imported(c.rooms[e.Room], c.author(v))
	case *event.AdminRead:
		if c.exam == nil && !withoutMessages(v) {
			c.adminRead(e, v.What, v.OnlyRoom)
		}
	case *event.MessagesShown:
		if c.exam == nil {
			c.adminShown(e, v)
		}
	default:
		if e.Kind().Traits().Content == event.ContentRoomText && e.Room != "" {
			c.act(e, "wrote a text", e.Room)
		}
	}
}

// withHits returns some rooms and those of some hits, each once.
func withHits(rooms []event.RoomID, hits []event.Hit) []event.RoomID {
	rooms = slices.Clone(rooms)
	for _, hit := range hits {
		rooms = append(rooms, hit.Room)
	}
	slices.Sort(rooms)
	return slices.Compact(rooms)
}

// withExcerpts returns some rooms and those of some files, each once.
func withExcerpts(rooms []event.RoomID, files []event.FileHit) []event.RoomID {
	rooms = slices.Clone(rooms)
	for _, file := range files {
		rooms = append(rooms, file.Room)
	}
	return withHits(rooms, nil)
}

func (c *Check) act(e *event.Head, what string, rooms ...event.RoomID) {
	a := c.accounts[e.By]
	if a == nil {
		return
	}
	if c.within && a.side != 0 {
		c.acts++
	}
	for _, id := range rooms {
		r := c.rooms[id]
		c.noteUse(a, r, e.Kind() == event.KindPosted || e.Kind() == event.KindFileUploaded)
		if r != nil {
			c.noteAccountUse(a, r)
		}
		if a.use(r); r != nil && !c.lets(a, r) {
			c.breach(r, "%s %s, and %s", who(a), what, whose(r, c.id))
		}
	}
}

// imported checks a message from elsewhere, which brings what its author knows into a room.
func (c *Check) imported(r *room, author *account) {
	if c.refresh(); r == nil || author == nil || author.side == 0 || author.side == event.SideBoth || c.excused(c.wall, author, r) {
		return
	}
	switch has := r.claims[c.id]; has {
	case 0:
		r.had, c.unsure[r] = r.had|author.side, true
	case event.SideBoth, author.side:
	default:
		c.mixed(r, "a message of %s was imported, and %s", who(author), whose(r, c.id))
	}
}

// The rest of this file is for reports of Version1, which must not change.

// reader is an administrator on a side, with a kind of read.
type reader struct {
	by   event.Principal
	side event.Side
	what string
	room *room // nil: the read was not about one room
}

// reading sums up the reads of a reader.
type reading struct {
	first, last event.Time
	times       int
	order       int
}

// withoutMessages reports whether the head of a recorded read shows that it was about people and not about messages: the proof or
// trial of a wall, or a table from the log, such as an insider list.
func withoutMessages(v *event.AdminRead) bool {
	return v.What == "wall.read" || v.What == "wall.change" || v.What == "log.read" && v.Listed
}

// adminRead notes a recorded read. Administrators read by their roles, which no wall limits.
func (c *Check) adminRead(e *event.Head, what string, room event.RoomID) {
	c.refresh()
	a := c.accounts[e.By]
	if a == nil {
		return
	}
	if a.use(c.rooms[room]); a.side == 0 || !c.within {
		return
	}
	k := reader{e.By, a.side, what, c.rooms[room]}
	x := cmp.Or(c.reads[k], &reading{first: e.At, order: len(c.reads)})
	x.last, x.times, c.reads[k] = e.At, x.times+1, x
}

// adminShown notes the rooms of which an administrator on a side got messages, although the wall would not let them in.
// It keeps the order of the hits, because stored reports have their lines in that order.
func (c *Check) adminShown(e *event.Head, shown *event.MessagesShown) {
	a, seen := c.accounts[e.By], set[*room]{nil: true}
	if a == nil {
		return
	}
	var rooms []event.RoomID
	for _, hit := range shown.Shown {
		rooms = append(rooms, hit.Room)
	}
	for _, id := range append(rooms, withExcerpts(nil, shown.Excerpts)...) {
		r := c.rooms[id]
		if a.use(r); !seen[r] && r.had&^a.side != 0 && !c.excused(c.wall, a, r) {
			seen[r] = true
			c.adminRead(e, "got messages from across the wall", r.id)
		}
	}
}
