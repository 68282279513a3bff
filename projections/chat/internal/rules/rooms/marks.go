package rooms

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// MarkChange is what a ChangeMark does.
type MarkChange uint8

// The changes of a mark. Their numbers travel between nodes.
const (
	MarkFollow MarkChange = iota + 1
	MarkUnfollow
	MarkRead   // up to Read, but for Skipped; and Seen
	MarkForget // the read position
	MarkVisit  // as MarkRead, but it does not put the room into the list
	MarkJoin   // puts the room into the list, with nothing unread
	MarkLeave  // takes it out
	MarkUnread // the messages after Read
	MarkNotify
)

// ChangeMark changes a mark of By.
type ChangeMark struct {
	Room    event.RoomID `wire:"1"`
	Change  MarkChange   `wire:"2"`
	Read    uint64       `wire:"3"`
	Skipped []uint64     `wire:"4"`
	Notify  event.Notify `wire:"5"`
	Seen    []uint64     `wire:"6"`
}

// changedMark returns a mark after a change, and whether it differs.
func changedMark(s *state.State, old state.Mark, c *ChangeMark) (m state.Mark, differs bool) {
	m = old
	room, _ := s.Room(m.Room)
	join := func() { // from where the user was, if the room was in the list by a role
		state.AdvanceMark(&m, s.ReadUpTo(&room, m.User), nil)
		m.Standing = ""
	}
	switch c.Change {
	case MarkFollow, MarkUnfollow:
		m.Followed = c.Change == MarkFollow
	case MarkRead, MarkVisit:
		switch listed := s.Listed(&room, m.User); {
		case listed && room.Info.Direct != 0: // a new message has brought it back
			m.Standing = ""
		case listed && !m.Opened: // a look at an old message makes nothing unread
			m.Read = s.Earlier(m.Room, m.User)
		case !listed && !m.Opened && c.Change == MarkVisit:
			m.Standing = event.StandingVisitor
		}
		m.Skipped = slices.DeleteFunc(slices.Clone(m.Skipped), func(id uint64) bool { return id <= c.Read }) // this device has been there
		state.AdvanceMark(&m, min(c.Read, room.LastMessage), c.Skipped)
		state.SeeMark(&m, c.Seen, room.LastMessage)
	case MarkForget:
		m.Opened, m.Read, m.Skipped, m.Seen, m.Standing = false, 0, nil, nil, ""
	case MarkJoin:
		join()
		state.AdvanceMark(&m, 0, c.Skipped)
	case MarkLeave:
		m.Opened, m.Read, m.Skipped, m.Followed, m.Standing = true, room.LastMessage, nil, false, event.StandingVisitor
		m.Seen = nil
		if rights := s.Rights(m.Room, m.User); rights.Member || rights.Manager {
			m.Standing = event.StandingLeft
		}
	case MarkUnread:
		join()
		if c.Read < m.Read || len(m.Seen) > 0 && c.Read < slices.Max(m.Seen) {
			m.Read, m.Rewinds = min(m.Read, c.Read), m.Rewinds+1
			state.SeeMark(&m, nil, c.Read)
			state.AdvanceMark(&m, 0, nil) // drops what was skipped after it
		}
	case MarkNotify:
		m.Notify = c.Notify
	}
	return m, m.Followed != old.Followed || m.Standing != old.Standing || m.Notify != old.Notify ||
		m.Rewinds != old.Rewinds || !state.MarkReadsAs(&m, &old) || !slices.Equal(m.Seen, old.Seen)
}

func (d Decider) ChangeMark(c *ChangeMark) (rules.Decision, error) {
	if _, err := d.Actor(); err != nil {
		return rules.Decision{}, err
	}
	if !d.State.Rights(c.Room, d.By).See {
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeNotFound, "cannot change the mark: there is no room %s", c.Room)
	}
	if err := checkNotify(c.Notify); err != nil {
		return rules.Decision{}, err
	}
	m, differs := changedMark(d.State, d.State.Mark(d.By, c.Room), c)
	if !differs {
		return rules.Decision{}, nil
	}
	if c.Change == MarkFollow {
		if err := d.mayFollow(); err != nil {
			return rules.Decision{}, err
		}
	}
	return d.One("", markedEvent(&m), rules.Result{})
}

func markedEvent(m *state.Mark) *event.Marked {
	return &event.Marked{ForRoom: m.Room, Followed: m.Followed, Opened: m.Opened, Read: m.Read, Skipped: m.Skipped,
		Standing: m.Standing, Notify: m.Notify, Rewinds: m.Rewinds, Seen: m.Seen}
}

func (d Decider) mayFollow() error {
	if n := d.State.MarkTable.CountFollowed(d.By); n >= state.MaxFollowed {
		return refusal.Refuse(refusal.CodeTooLarge, "%s follows %d rooms, which is the maximum: stop following one", d.By.Address(), n)
	}
	return nil
}

// MarkedBy returns the rooms whose marks of e.By an event may have changed. before and after are the states around
// the run of events that has it.
func MarkedBy(e *event.Envelope, before, after *state.State) (rooms []event.RoomID) {
	var category string
	var instance uint64
	switch v := e.Event.(type) {
	case *event.Marked:
		return []event.RoomID{v.ForRoom}
	case *event.ReadMarkersMoved:
		return v.RoomIDs()
	case *event.SettingPublished:
		category, instance = v.Setting.Category, v.Setting.Instance
	case *event.SettingRemoved:
		category, instance = v.Category, v.Instance
	default:
		return nil
	}
	for _, s := range []*state.State{before, after} {
		if p := s.FindSetting(e.By, category, instance); p != nil && p.Room != "" {
			rooms = append(rooms, p.Room)
		}
	}
	return slices.Compact(rooms)
}
