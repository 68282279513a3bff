package wall

// This file follows what administrators, auditors and compliance officers read and write through the admin API, where
// no barrier limits them.

import (
	"cmp"
	"slices"
	"strings"

	"parley/log/event"
)

// adminAct is a kind of act of one administrator in one room.
type adminAct struct {
	by      event.Principal
	side    event.Side
	hadLeft bool // they are on no side, and count for the one that they left
	what    string
	writes  bool
	room    *room // nil: the read was not limited to rooms
	perhaps bool

	roomSide event.Side // once the decision is settled
}

// pendingAct is an act whose decision may still give its room a side.
type pendingAct struct {
	adminAct
	who *account // nil: an administrator without an account
	at  event.Time

	hasContent bool
}

// AdminAct sums up what an administrator on a side did in a room of the other side or a frozen one, or what an
// administrator on no side read or wrote in a room of any side.
type AdminAct struct {
	By          event.Principal
	Side        event.Side
	HadLeft     bool // they had left Side, and were on none
	What        string
	Room        Room // zero: the read was not limited to rooms
	RoomSide    event.Side
	Perhaps     bool // the record is from before format 0.4, and does not say what was read
	First, Last event.Time
	Times       int
}

// watchAdministrators notes an event if it is a read or a write through the admin API. It sees the event after the
// rooms have.
func (c *Check) watchAdministrators(e *event.Head) {
	switch v := e.Event.(type) {
	case *event.AdminRead:
		c.noteRead(e, v)
	case *event.MessagesShown:
		c.noteShown(e, "got messages", withHits(nil, v.Shown))
		c.noteShown(e, "got excerpts of files", withExcerpts(nil, v.Excerpts))
	case *event.RoomCreated:
		c.noteRoomTexts(e, v.NewTopic, v.NewDescription, "created the room")
	case *event.RoomChanged:
		c.noteRoomTexts(e, v.NewTopic, v.NewDescription, "changed the name, settings or members")
	case *event.MessagesRemoved:
		if v.Replaced {
			c.noteChange(e, "replaced messages with a text", true)
		} else {
			c.noteChange(e, "removed messages", false)
		}
	case *event.MessagesHidden:
		c.noteChange(e, "hid messages", false)
	case *event.MessageImported:
		c.noteChange(e, "imported messages", true)
	case *event.FileUploaded:
		if v.Endpoint == "" {
			c.noteChange(e, "imported files", true)
		}
	case *event.RoomRemoved:
		c.noteChange(e, "removed the room", false)
	}
}

// noteShown notes what an administrator certainly got from some rooms.
func (c *Check) noteShown(e *event.Head, what string, rooms []event.RoomID) {
	for _, id := range rooms {
		if r := c.roomEver(id); r != nil {
			c.noteKnowledge(e, r)
			c.noteAdmin(e, adminAct{what: what, room: r}, true)
		}
	}
}

// roomEver returns a room that may have been removed, or nil.
func (c *Check) roomEver(id event.RoomID) *room { return cmp.Or(c.rooms[id], c.exam.removedRooms[id]) }

// noteRead notes a recorded read by the scope that its event has.
func (c *Check) noteRead(e *event.Head, read *event.AdminRead) {
	scope := read.Scope()
	if !scope.HasTexts() {
		return
	}
	act := adminAct{what: "could read " + contentOf(&scope), perhaps: read.Disclosed == nil}
	act.what += " through " + cmp.Or(scope.Route, read.What)
	hasContent := passesContent(&scope)
	if len(scope.Rooms) == 0 {
		c.noteAdmin(e, act, hasContent)
	}
	for _, id := range scope.Rooms {
		act.room = c.roomEver(id)
		if act.room == nil {
			continue
		}
		if hasContent {
			c.noteKnowledge(e, act.room)
		}
		c.noteAdmin(e, act, hasContent)
	}
}

func passesContent(scope *event.Disclosure) bool {
	return scope.Messages || scope.Files || scope.SearchWords
}

func contentOf(scope *event.Disclosure) string {
	var kinds []string
	for _, kind := range []struct {
		disclosed bool
		words     string
	}{
		{scope.Messages, "messages"}, {scope.Files, "files"},
		{scope.Details, "room details"}, {scope.SearchWords, "search words"},
	} {
		if kind.disclosed {
			kinds = append(kinds, kind.words)
		}
	}
	return strings.Join(kinds, ", ")
}

// noteKnowledge notes that the reader may know what a room says, in case they change sides.
func (c *Check) noteKnowledge(e *event.Head, r *room) {
	if a := c.accounts[e.By]; a != nil {
		a.use(r)
	}
}

// noteRoomTexts notes the creation or a change of a room. Users on no side manage rooms too: for those who are in the
// room, a new topic is an ordinary use.
func (c *Check) noteRoomTexts(e *event.Head, topic, description bool, otherwise string) {
	r, a := c.rooms[e.Room], c.accounts[e.By]
	if !c.examining() || r == nil {
		return
	}
	if !topic && !description {
		c.noteChange(e, otherwise, false)
		return
	}
	c.refresh()
	isInside := a != nil && r.admits(&account{in: c.above(a)})
	if a != nil {
		c.noteUse(a, r, true)
	}
	if topic {
		c.noteChange(e, "set the topic", !isInside)
	}
	if description {
		c.noteChange(e, "set the description", !isInside)
	}
}

func (c *Check) noteChange(e *event.Head, what string, hasContent bool) {
	if r := c.roomEver(e.Room); r != nil {
		c.noteAdmin(e, adminAct{what: what, writes: true, room: r}, hasContent)
	}
}

// noteAdmin notes an act. Of administrators who are on no side and have left none, it notes only those that pass on
// content.
func (c *Check) noteAdmin(e *event.Head, act adminAct, hasContent bool) {
	if !c.examining() {
		return
	}
	a := c.accounts[e.By]
	act.by = e.By
	if a != nil {
		c.refresh()
		act.side = cmp.Or(a.side, c.sidesLeft(a))
		act.hadLeft = act.side != a.side
		if hasContent {
			c.noteLeaverUse(a, act.room, manner{wrote: act.writes})
			c.noteAccountUse(a, act.room)
		}
	}
	if c.within && (act.side != 0 || hasContent) {
		c.exam.pending = append(c.exam.pending, pendingAct{act, a, e.At, hasContent})
	}
}

// settleAdminActs keeps those acts of whole decisions that were across the barrier.
func (c *Check) settleAdminActs() {
	if c.exam == nil {
		return
	}
	for _, act := range c.exam.pending {
		if r := act.room; r != nil {
			side := c.sideOf(r)
			isOwn := side == act.side && side != event.SideBoth
			// A room of the side that somebody has left is not across the barrier for them. But they are on no side
			// now, and the report lists what such people read or write in a room of either side.
			if isOwn && act.hadLeft && act.hasContent {
				act.side, act.hadLeft, isOwn = 0, false, false
			}
			if side == 0 || isOwn || act.who != nil && c.excused(c.wall, act.who, r) {
				continue
			}
			act.roomSide = side
		}
		count(c.exam.adminActs, act.adminAct, act.at)
	}
	c.exam.pending = c.exam.pending[:0]
}

func (c *Check) adminActs() (all []AdminAct) {
	for act, t := range c.exam.adminActs {
		out := AdminAct{By: act.by, Side: act.side, HadLeft: act.hadLeft, What: act.what, Perhaps: act.perhaps}
		out.First, out.Last, out.Times = t.first, t.last, t.times
		if act.room != nil {
			out.Room, out.RoomSide = act.room.public(), act.roomSide
		}
		all = append(all, out)
	}
	slices.SortFunc(all, func(a, b AdminAct) int {
		return cmp.Or(cmp.Compare(a.First, b.First), cmp.Compare(a.By, b.By), compareRooms(a.Room, b.Room),
			cmp.Compare(a.What, b.What), cmp.Compare(a.Side, b.Side), cmp.Compare(a.RoomSide, b.RoomSide),
			falseFirst(a.HadLeft, b.HadLeft), falseFirst(a.Perhaps, b.Perhaps))
	})
	return all
}

func falseFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	}
	return 1
}
