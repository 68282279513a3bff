package contents

import (
	"bytes"
	"fmt"
	"slices"

	"parley/log/event"
)

// Crosscheck compares the file recipients with what the events prove by themselves: whoever has a session in a room is
// a recipient, so are the members of a direct conversation, and a file is what was uploaded. It needs all events of
// the proof's range, so it is not for a selection.
type Crosscheck struct {
	scene     *Scene
	sessions  map[event.RoomID]map[event.Principal][]session // that were opened; the scene knows which still are
	unchecked map[event.RoomID][]event.Principal             // who has joined since the last message
	direct    map[event.RoomID][]event.Principal             // the members, while no event can have kept one out
	uploads   map[event.FileID]event.Envelope
}

// NewCrosscheck returns a Crosscheck for the events that a scene follows.
func NewCrosscheck(s *Scene) *Crosscheck {
	return &Crosscheck{scene: s, sessions: map[event.RoomID]map[event.Principal][]session{},
		unchecked: map[event.RoomID][]event.Principal{}, direct: map[event.RoomID][]event.Principal{},
		uploads: map[event.FileID]event.Envelope{}}
}

// Follow takes the next event. gapless says that the proof has all events from this one on.
func (c *Crosscheck) Follow(e *event.Head, gapless bool) {
	if e.Kind().Traits().ChangesAccess == event.Yes {
		if e.Room == "" {
			clear(c.direct)
		}
		delete(c.direct, e.Room)
	}
	switch v := e.Event.(type) {
	case *event.Joined:
		if c.sessions[e.Room] == nil {
			c.sessions[e.Room] = map[event.Principal][]session{}
		}
		open := slices.DeleteFunc(c.sessions[e.Room][e.By], func(s session) bool { return !c.isOpen(s) })
		c.sessions[e.Room][e.By] = append(open, session{e.Room, e.By, v.Endpoint, e.Node})
		c.unchecked[e.Room] = append(c.unchecked[e.Room], e.By)
	case *event.RoomCreated:
		var members []event.Principal
		for _, grant := range v.Access {
			members = append(members, grant.Principal)
		}
		if v.Info.Direct != 0 && gapless && slices.Contains(members, e.By) { // an import may have disabled members
			c.direct[e.Room] = members
		}
	case *event.FileUploaded:
		c.uploads[v.File] = e.Envelope
	}
}

func (c *Crosscheck) isOpen(s session) bool {
	_, open := c.scene.sessions[s]
	return open
}

// Recipients checks the recipients of the event that r has followed last. fewer says that it is in a direct
// conversation, and that only the pool says why a member is no recipient.
func (c *Crosscheck) Recipients(e *event.Head, r *Recipients) (fewer bool, err error) {
	members := c.scene.rooms[e.Room].Direct
	if members != 0 && uint64(len(r.Audience)+len(r.Line.Mentioned)) > members {
		return false, fmt.Errorf("event %d has more recipients than its direct conversation has members", e.Offset)
	}
	if e.Kind() == event.KindMessageImported {
		return false, nil
	}
	for _, p := range slices.Concat(c.unchecked[e.Room], r.Line.Removed) {
		if !listed(r.Audience, p) && slices.ContainsFunc(c.sessions[e.Room][p], c.isOpen) {
			return false, fmt.Errorf("%s is no recipient of event %d, but was in its room", p.Address(), e.Offset)
		}
	}
	delete(c.unchecked, e.Room)
	for _, p := range c.direct[e.Room] {
		if !listed(r.Audience, p) {
			return false, fmt.Errorf("%s is no recipient of event %d, but a member of its direct conversation",
				p.Address(), e.Offset)
		}
	}
	return uint64(len(r.Audience)) < members, nil
}

// File checks what the file recipients says about a file that a message links to. removed says whether the proof has
// an event that removed the file.
func (c *Crosscheck) File(e *event.Head, id event.FileID, f *LinkedFile, removed bool) error {
	upload, known := c.uploads[id]
	fits := true
	switch u, _ := upload.Event.(*event.FileUploaded); f.State {
	case FileRemoved:
		fits = removed
	case FileForeign:
		fits = !known || upload.Room != e.Room || removed // the file may have been imported again
	case FileMissing:
	case FileAttached:
		fits = !known && e.Kind() == event.KindMessageImported || // an import may bring the file later
			known && upload.Room == e.Room && bytes.Equal(u.SHA256, f.SHA256) && u.Size == f.Size &&
				u.Type == f.Type && u.Extension == f.Extension
	}
	if !fits {
		return fmt.Errorf("what it says about the %s file %s of event %d is not what the events say",
			f.State, id, e.Offset)
	}
	return nil
}
