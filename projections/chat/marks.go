package chat

import (
	"cmp"
	"errors"
	"iter"
	"math"
	"slices"
	"strconv"

	"parley/log/event"
	"parley/projections/chat/table"
)

// Limits of the marks of one user.
const (
	MaxMarks    = 50_000 // above it, those that have not changed for longest are forgotten, unless they are followed
	MaxFollowed = 5000
	MaxSkipped  = 500 // in one room; older ones are forgotten
	MaxSeen     = 500 // likewise
)

// Mark is what one user has of one room. Its fields are those of event.Marked. Another one needs a MarkChange that sets it, and a
// place in empty.
//
//wiregen:method code
type Mark struct {
	User     event.Principal `wire:"1"`
	Room     event.RoomID    `wire:"2"`
	Read     uint64          `wire:"3"`
	Skipped  []uint64        `wire:"4"`  // shared: do not change it
	Seen     []uint64        `wire:"12"` // likewise
	At       event.Time      `wire:"5"`
	Version  uint32          `wire:"6"` // grows with each Marked that changes the read position
	Rewinds  uint32          `wire:"11"`
	Standing event.Standing  `wire:"9"`
	Notify   event.Notify    `wire:"10"`
	Followed bool            `wire:"7"`
	Opened   bool            `wire:"8"`
}

func (m *Mark) empty() bool { return !m.Followed && !m.Opened && m.Notify == "" }

func (m *Mark) readsAs(o *Mark) bool {
	return m.Opened == o.Opened && m.Read == o.Read && slices.Equal(m.Skipped, o.Skipped)
}

// HasSeen reports whether a message was in view or counts as read, and is no mention that was skipped.
func (m *Mark) HasSeen(id uint64) bool {
	if id > m.Read {
		return slices.Contains(m.Seen, id)
	}
	return !slices.Contains(m.Skipped, id)
}

// newestIDs returns the highest limit of those ids for which keep returns true, ascending and each once.
func newestIDs(ids []uint64, limit int, keep func(id uint64) bool) []uint64 {
	kept := slices.DeleteFunc(slices.Clone(ids), func(id uint64) bool { return !keep(id) })
	slices.Sort(kept)
	kept = slices.Compact(kept)
	return append([]uint64(nil), kept[max(0, len(kept)-limit):]...)
}

// see adds messages that were in view. It keeps those after the read position, up to an id.
func (m *Mark) see(ids []uint64, last uint64) {
	m.Seen = newestIDs(slices.Concat(m.Seen, ids), MaxSeen, func(id uint64) bool { return id > m.Read && id <= last })
}

// advance adds what a device has read. Another device may have read more.
func (m *Mark) advance(read uint64, skipped []uint64) {
	m.Opened, m.Read = true, max(m.Read, read)
	isSkipped := func(id uint64) bool { return id <= m.Read && !slices.Contains(m.Seen, id) }
	m.Skipped = newestIDs(slices.Concat(m.Skipped, skipped), MaxSkipped, isSkipped)
	m.see(nil, math.MaxUint64)
}

func (m *Mark) userHint() uint64 { return table.Hint(string(m.User), skipScheme) }
func (m *Mark) roomHint() uint64 { return table.Hint(string(m.Room), 0) }

// The followed rooms of a user come after the others, so they are found without those.
func (m *Mark) parts() []string {
	return []string{string(m.User), strconv.FormatBool(m.Followed), string(m.Room)}
}

func marksByUser(a, b *Mark) bool {
	if a.User == b.User && a.Followed != b.Followed {
		return b.Followed
	}
	return a.User < b.User || a.User == b.User && a.Room < b.Room
}

func marksByRoom(a, b *Mark) bool { return a.Room < b.Room || a.Room == b.Room && a.User < b.User }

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

// ChangeMark changes a mark of By. Give the command that MarkCommand makes of it.
type ChangeMark struct {
	Room    event.RoomID `wire:"1"`
	Change  MarkChange   `wire:"2"`
	Read    uint64       `wire:"3"`
	Skipped []uint64     `wire:"4"`
	Notify  event.Notify `wire:"5"`
	Seen    []uint64     `wire:"6"` // only from format 0.4 on
}

// changed returns a mark after a change, and whether it differs.
func (s *State) changed(old Mark, c *ChangeMark) (m Mark, differs bool) {
	m = old
	room, _ := s.Room(m.Room)
	join := func() { // from where the user was, if the room was in the list by a role
		m.advance(s.ReadUpTo(&room, m.User), nil)
		m.Standing = ""
	}
	switch c.Change {
	case MarkFollow, MarkUnfollow:
		m.Followed = c.Change == MarkFollow
	case MarkRead, MarkVisit:
		switch listed := s.Listed(&room, m.User); {
		case listed && room.Info.Direct != 0: // a new message has brought it back
			m.Standing = ""
		case !listed && !m.Opened && c.Change == MarkVisit && s.Uses(event.Format03):
			m.Standing = event.StandingVisitor
		}
		m.Skipped = slices.DeleteFunc(slices.Clone(m.Skipped), func(id uint64) bool { return id <= c.Read }) // this device has been there
		m.advance(min(c.Read, room.LastMessage), c.Skipped)
		if s.Uses(event.Format04) {
			m.see(c.Seen, room.LastMessage)
		}
	case MarkForget:
		m.Opened, m.Read, m.Skipped, m.Seen, m.Standing = false, 0, nil, nil, ""
	case MarkJoin:
		join()
		m.advance(0, c.Skipped)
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
			m.see(nil, c.Read)
			m.advance(0, nil) // drops what was skipped after it
		}
	case MarkNotify:
		m.Notify = c.Notify
	}
	return m, m.Followed != old.Followed || m.Standing != old.Standing || m.Notify != old.Notify ||
		m.Rewinds != old.Rewinds || !m.readsAs(&old) || !slices.Equal(m.Seen, old.Seen)
}

func (d *decider) changeMark(c *ChangeMark) (Decision, error) {
	if _, err := d.actor(); err != nil {
		return Decision{}, err
	}
	if !d.s.Rights(c.Room, d.By).See {
		return Decision{}, inRoom(c.Room, CodeNotFound, "cannot change the mark: there is no room %s", c.Room)
	}
	if err := checkNotify(c.Notify); err != nil {
		return Decision{}, err
	}
	m, differs := d.s.changed(d.s.Mark(d.By, c.Room), c)
	if !differs {
		return Decision{}, nil
	}
	if c.Change == MarkFollow {
		if err := d.mayFollow(); err != nil {
			return Decision{}, err
		}
	}
	return d.one("", &event.Marked{ForRoom: m.Room, Followed: m.Followed, Opened: m.Opened, Read: m.Read, Skipped: m.Skipped,
		Standing: m.Standing, Notify: m.Notify, Rewinds: m.Rewinds, Seen: m.Seen}, Result{})
}

// MarkAllRead marks at most MaxJoinRooms rooms as read by By, each up to its id in Read, with their mentions. It leaves out rooms that
// By does not see, and puts none into the list.
type MarkAllRead struct {
	Rooms []event.RoomID `wire:"1"`
	Read  []uint64       `wire:"2"`
}

func (d *decider) markAllRead(c *MarkAllRead) (out Decision, err error) {
	if len(c.Rooms) > MaxJoinRooms || len(c.Rooms) != len(c.Read) || len(sorted(c.Rooms)) != len(c.Rooms) {
		return out, Refuse(CodeInvalid, "cannot mark the rooms as read: name at most %d, each once and with a message", MaxJoinRooms)
	}
	for i, id := range c.Rooms {
		one, err := d.changeMark(&ChangeMark{Room: id, Change: MarkVisit, Read: c.Read[i]})
		if err != nil && !errors.Is(err, ErrNotFound) {
			return Decision{}, err
		}
		out.Events = append(out.Events, one.Events...)
	}
	return out, nil
}

func (d *decider) mayFollow() error {
	if n := count(d.s.Followed(d.By)); n >= MaxFollowed {
		return Refuse(CodeTooLarge, "%s follows %d rooms, which is the maximum: stop following one", d.By.Address(), n)
	}
	return nil
}

func (s *State) marked(e *event.Envelope, v *event.Marked, save Saver) error {
	if s.dir.User(e.By) == nil || s.rooms.Get(v.ForRoom) == nil {
		return contradiction("there is no user %s or no room %s", e.By, v.ForRoom)
	}
	old := s.Mark(e.By, v.ForRoom)
	m := old
	m.Followed, m.Opened, m.Read, m.Skipped, m.At = v.Followed, v.Opened, v.Read, v.Skipped, e.At
	m.Standing, m.Notify, m.Rewinds, m.Seen = v.Standing, v.Notify, v.Rewinds, v.Seen
	if !m.readsAs(&old) {
		m.Version = max(m.Version, s.outdateSettings(save, &m)) + 1
	}
	s.putMark(save, &m)
	return nil
}

// putMark stores a mark, or drops an empty one, and drops the settings of what it no longer has.
func (s *State) putMark(save Saver, m *Mark) {
	s.dropSettingsBeyond(save, m)
	n, _ := s.markCounts.Get(m.User)
	if old := s.marksIn.Get(m); old != nil {
		if n--; old.Followed != m.Followed || m.empty() {
			s.marks.Drop(save, old)
			s.marksIn.Remove(old)
		}
	}
	if !m.empty() {
		n++
		s.userText()(&m.User)
		s.roomText()(&m.Room)
		s.marks.Put(save, m)
		s.marksIn.Set(m)
	}
	if s.markCounts.Set(m.User, n); n == 0 {
		s.markCounts.Delete(m.User)
	}
	if n > MaxMarks { // many at once, because that takes a look at all
		all := slices.DeleteFunc(slices.Collect(s.Marks(m.User)), func(m Mark) bool { return m.Followed })
		slices.SortStableFunc(all, func(a, b Mark) int { return cmp.Compare(a.At, b.At) })
		s.dropMarks(save, all[:MaxMarks/100])
	}
}

func (s *State) dropMarks(save Saver, all []Mark) {
	for _, m := range all {
		s.putMark(save, &Mark{User: m.User, Room: m.Room})
	}
}

// dropOrphans drops the marks of a removed room, or with "" those of all removed rooms. They stay until the pool uses format 0.3,
// because nodes of version 0.2 keep their settings.
func (s *State) dropOrphans(save Saver, room event.RoomID) {
	if !s.Uses(event.Format03) {
		return
	}
	var gone []Mark
	s.marksIn.From(&Mark{Room: room}, func(m *Mark) bool {
		if s.rooms.Get(m.Room) == nil {
			gone = append(gone, *m)
		}
		return room == "" || m.Room == room
	})
	s.dropMarks(save, gone)
}

// linkMarks builds what is derived from the marks and their settings, after the rows are loaded.
func (s *State) linkMarks() {
	all, user, room := make([]*Mark, 0, s.marks.Len()), s.userText(), s.roomText()
	s.marks.Scan(func(m *Mark) bool {
		user(&m.User)
		n, _ := s.markCounts.Get(m.User)
		s.markCounts.Set(m.User, n+1)
		all = append(all, m)
		return true
	})
	s.marksIn.Fill(all, func(m *Mark) { room(&m.Room) })
	s.settings.Scan(func(p *PublishedSetting) bool {
		if p.Room != "" {
			s.settingsIn.Set(p)
		}
		return true
	})
}

// Mark returns what a user has of a room. It is empty if there is nothing.
func (s *State) Mark(user event.Principal, room event.RoomID) Mark {
	none := Mark{User: user, Room: room}
	return *cmp.Or(s.marksIn.Get(&none), &none)
}

// Marks returns the marks of a user. Until the pool uses format 0.3, some may be of removed rooms.
func (s *State) Marks(user event.Principal) iter.Seq[Mark] {
	return func(yield func(Mark) bool) {
		s.marks.From(&Mark{User: user}, func(m *Mark) bool { return m.User == user && yield(*m) })
	}
}

// Followed returns the rooms of the Marks that a user follows.
func (s *State) Followed(user event.Principal) iter.Seq[event.RoomID] {
	return func(yield func(event.RoomID) bool) {
		s.marks.From(&Mark{User: user, Followed: true}, func(m *Mark) bool { return m.User == user && yield(m.Room) })
	}
}

// MarkedBy returns the rooms whose marks of e.By an event may have changed. before and after are the states around the run of events
// that has it.
func MarkedBy(e *event.Envelope, before, after *State) (rooms []event.RoomID) {
	var category string
	var instance uint64
	switch v := e.Event.(type) {
	case *event.Marked:
		return []event.RoomID{v.ForRoom}
	case *event.SettingPublished:
		category, instance = v.Setting.Category, v.Setting.Instance
	case *event.SettingRemoved:
		category, instance = v.Category, v.Instance
	default:
		return nil
	}
	for _, s := range []*State{before, after} {
		if p := s.setting(e.By, category, instance); p != nil && p.Room != "" {
			rooms = append(rooms, p.Room)
		}
	}
	return slices.Compact(rooms)
}
