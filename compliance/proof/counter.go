package proof

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"parley/compliance/proof/contents"
	"parley/log/event"
)

// counter counts what is in the files.
type counter struct {
	report       *Report
	rooms        map[event.RoomID]*Room
	left, people map[string]bool
	elsewhere    map[event.RoomID]int // messages left out because of the category of their room
}

func newCounter(r *Report) *counter {
	r.Said.Compared = true
	return &counter{r, map[event.RoomID]*Room{}, map[string]bool{}, map[string]bool{}, map[event.RoomID]int{}}
}

func (c *counter) event(e *event.Head, wanted bool, by *contents.Selection, s *contents.Scene) {
	m, message := event.MessageOf(&e.Envelope)
	who := e.By
	if message {
		who = m.By
	}
	said := &c.report.Said
	defer c.followAccount(e)
	if !wanted {
		said.LeftOut.Events++
		if message {
			said.LeftOut.Messages++
			c.left[string(e.Room)] = true
			if len(by.Categories) > 0 && (len(by.Kinds) == 0 || slices.Contains(by.Kinds, e.Kind().String())) {
				c.elsewhere[e.Room]++
			}
		}
		return
	}
	if e.Room == "" {
		return
	}
	if c.rooms[e.Room] == nil {
		c.rooms[e.Room] = &Room{ID: e.Room}
	}
	c.rooms[e.Room].Events++
	c.rooms[e.Room].Name = cmp.Or(s.Room(e.Room), c.rooms[e.Room].Name)
	if message {
		if _, imported := e.Event.(*event.MessageImported); imported {
			if said.Imported == nil {
				said.Imported = map[event.Principal]int{}
			}
			said.Imported[e.By]++
		}
		said.Messages++
		c.rooms[e.Room].Posts++
	}
	if strings.HasPrefix(string(who), "sip:") {
		c.people[string(who)] = true
	}
}

// followAccount keeps a renamed person one person, and the owners of one address several.
func (c *counter) followAccount(e *event.Head) {
	var from, to string
	switch v := e.Event.(type) {
	case *event.UserRenamed:
		from, to = string(v.User), string(v.To)
	case *event.UserRemoved:
		from, to = string(v.User), fmt.Sprint("removed in event ", e.Offset)
	}
	if c.people[from] {
		delete(c.people, from)
		c.people[to] = true
	}
}

// done writes the counts into the report, whose rooms are those of the files then.
func (c *counter) done(s *contents.Scene) {
	c.report.Said.People, c.report.Said.LeftOut.Rooms = len(c.people), len(c.left)
	c.report.Rooms = nil
	for _, id := range slices.Sorted(maps.Keys(c.rooms)) {
		c.rooms[id].Name = cmp.Or(s.Room(id), c.rooms[id].Name) // the proof may lack a later name
		if c.rooms[id].Posts > 0 {
			c.report.Said.LeftOut.Moved += c.elsewhere[id]
		}
		c.report.Rooms = append(c.report.Rooms, *c.rooms[id])
	}
}
