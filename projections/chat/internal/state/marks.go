package state

import (
	"cmp"
	"iter"
	"math"
	"slices"

	"parley/internal/rules/received"
	"parley/log/event"
)

// Limits of the marks of one user.
const (
	MaxMarks    = 50_000 // above it, those that have not changed for longest are forgotten, unless they are followed
	MaxFollowed = 5000
	MaxSkipped  = 500 // in one room; older ones are forgotten
	MaxSeen     = 500 // likewise
)

// Mark is what one user has of one room. Its fields are those of event.Marked. Another one needs a MarkChange that sets
// it, and a place in empty and in markLink.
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

	Deliveries []Delivery        `wire:"13"` // from event.Delivered, oldest first; shared too. Only in format 0.5
	Position   received.Position `wire:"14"` // of the user's first SIP device: see PositionsOf

	MorePositions []received.Position `wire:"15"` // of further devices; shared too
}

// PositionsOf returns the positions of all SIP devices in a mark.
func PositionsOf(m *Mark) received.Positions {
	return received.Positions{First: m.Position, More: m.MorePositions}
}

func (m *Mark) empty() bool {
	return !m.Followed && !m.Opened && m.Notify == "" && len(m.Deliveries) == 0 && m.Position == received.Position{}
}

func MarkReadsAs(m *Mark, o *Mark) bool {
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

// SeeMark adds messages that were in view. It keeps those after the read position, up to an id.
func SeeMark(m *Mark, ids []uint64, last uint64) {
	m.Seen = newestIDs(slices.Concat(m.Seen, ids), MaxSeen, func(id uint64) bool { return id > m.Read && id <= last })
}

// AdvanceMark adds what a device has read. Another device may have read more.
func AdvanceMark(m *Mark, read uint64, skipped []uint64) {
	m.Opened, m.Read = true, max(m.Read, read)
	isSkipped := func(id uint64) bool { return id <= m.Read && !slices.Contains(m.Seen, id) }
	m.Skipped = newestIDs(slices.Concat(m.Skipped, skipped), MaxSkipped, isSkipped)
	SeeMark(m, nil, math.MaxUint64)
}

func (s *State) marked(e *event.Envelope, v *event.Marked, save Saver) error {
	if s.Dir.User(e.By) == nil || s.RoomTable.Get(v.ForRoom) == nil {
		return contradiction("there is no user %s or no room %s", e.By, v.ForRoom)
	}
	old := s.Mark(e.By, v.ForRoom)
	m := old
	m.Followed, m.Opened, m.Read, m.Skipped, m.At = v.Followed, v.Opened, v.Read, v.Skipped, e.At
	m.Standing, m.Notify, m.Rewinds, m.Seen = v.Standing, v.Notify, v.Rewinds, v.Seen
	if !MarkReadsAs(&m, &old) {
		m.Version = max(m.Version, s.outdateSettings(save, &m)) + 1
	}
	s.putMark(save, &m)
	return nil
}

func (s *State) readMarkersMoved(e *event.Envelope, v *event.ReadMarkersMoved, save Saver) error {
	for _, to := range v.Rooms {
		if s.RoomTable.Get(to.Room) == nil {
			return contradiction("there is no room %s", to.Room)
		}
	}
	for _, to := range v.Rooms {
		old := s.Mark(e.By, to.Room)
		marked := &event.Marked{ForRoom: to.Room, Opened: true, Read: to.Read, Skipped: to.Skipped, Seen: to.Seen,
			Standing: to.Standing, Followed: old.Followed, Notify: old.Notify, Rewinds: old.Rewinds}
		if v.Back {
			marked.Rewinds++
		}
		if err := s.marked(e, marked, save); err != nil {
			return err
		}
	}
	return nil
}

func (s *State) delivered(e *event.Envelope, v *event.Delivered, save Saver) error {
	if s.Dir.User(e.By) == nil || s.RoomTable.Get(v.ForRoom) == nil {
		return contradiction("there is no user %s or no room %s", e.By, v.ForRoom)
	}
	m := s.Mark(e.By, v.ForRoom)
	m.Deliveries, m.At = withDelivery(m.Deliveries, v, e.At), cmp.Or(m.At, e.At)
	s.putMark(save, &m)
	return nil
}

// putMark stores a mark, or drops an empty one, and drops the settings of what it no longer has.
func (s *State) putMark(save Saver, m *Mark) {
	s.dropSettingsBeyond(save, m)
	old, exists := s.MarkTable.get(m.User, m.Room)
	if exists && (old.Followed != m.Followed || m.empty()) {
		s.MarkTable.drop(save, &old)
	}
	if m.empty() {
		return
	}
	s.userText()(&m.User)
	s.roomText()(&m.Room)
	s.MarkTable.put(save, m)
	if !exists && s.MarkTable.links.CountOf(m.User) > MaxMarks { // many at once, because that takes a look at all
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
	collect := func(user event.Principal, in event.RoomID, _ markLink) bool {
		if s.RoomTable.Get(in) == nil {
			gone = append(gone, Mark{User: user, Room: in})
		}
		return true
	}
	if room == "" {
		s.MarkTable.links.ByRoom(collect)
	} else {
		s.MarkTable.links.In(room, func(user event.Principal, l markLink) bool { return collect(user, room, l) })
	}
	s.dropMarks(save, gone)
}

// linkMarks builds what is derived from the marks and their settings, after the rows are loaded.
func (s *State) linkMarks() {
	s.MarkTable.links.ShareStrings(s.userText(), s.roomText())
	s.SettingTable.Scan(func(p *PublishedSetting) bool {
		if p.Room != "" {
			s.SettingsIn.Set(p)
		}
		return true
	})
}

// Mark returns what a user has of a room. It is empty if there is nothing.
func (s *State) Mark(user event.Principal, room event.RoomID) Mark {
	m, _ := s.MarkTable.get(user, room)
	return m
}

// Marks returns the marks of a user. Until the pool uses format 0.3, some may be of removed rooms.
func (s *State) Marks(user event.Principal) iter.Seq[Mark] {
	return func(yield func(Mark) bool) {
		inKeyOrder(func(visit func(event.Principal, event.RoomID, markLink) bool) bool {
			more := true
			s.MarkTable.links.Of(user, func(room event.RoomID, l markLink) bool {
				more = visit(user, room, l)
				return more
			})
			return more
		}, yield)
	}
}

// Followed returns the rooms of the Marks that a user follows.
func (s *State) Followed(user event.Principal) iter.Seq[event.RoomID] {
	return func(yield func(event.RoomID) bool) {
		var rooms []event.RoomID
		s.MarkTable.links.UnsortedOf(user, func(room event.RoomID, l markLink) bool {
			if l.followed {
				rooms = append(rooms, room)
			}
			return true
		})
		slices.Sort(rooms)
		slices.Values(rooms)(yield)
	}
}
