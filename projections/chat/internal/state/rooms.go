package state

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/internal/barriers"
	"parley/projections/chat/internal/refusal"
)

// Room is a room with its fields. State.Role and State.Access return its roles.
type Room struct {
	ID           event.RoomID
	access       accessList         // derived; kept next to the ID, because both are read together
	standing     *barriers.Standing // nil: no wall says anything about it
	Info         event.RoomInfo
	LastMessage  uint64 // id of the newest message, 0: none
	LastNew      uint64 // id of the newest one that is neither a correction nor a withdrawal; 0: it is LastMessage
	LastImported uint64 // id of the newest imported one. 0: there is none, so ids are in the order of posting
	Participants int    // users (not endpoints) with a session
	Quiet        bool   // over the participant update limit: no rosters, no join and part notices
	FileBytes    uint64 // of all its files
	CreatedBy    event.Principal
	CreatedAt    event.Time
	UpdatedBy    event.Principal
	UpdatedAt    event.Time
	Revision     event.Offset // of the last change of fields or roles
	aside        aside        // of the newest messages
	runs         []uint64     // first and last id of each import; the last one ends at LastImported. Shared: do not change it
	removed      []uint64     // first and last id of each range of Removed. Shared too
	gaps         []uint64     // first and last id of each gap before LastMessage. Shared too
	folded       []uint64     // first and last id of each range of Folded. Shared too
	idFloor      uint64       // State.IDFloor
	formerNames  []string     // FormerNames
}

// maxFormerNames is how many former names a room keeps.
const maxFormerNames = 16

// FormerNames returns the last names that the room had before its present one, oldest first and as event.FoldName
// returns them. Renames before format 0.7 are unknown. The slice is shared: do not change it.
func (r *Room) FormerNames() []string { return r.formerNames }

// formerNamesAfter returns the former names that the room has after it has got a name.
func (r *Room) formerNamesAfter(name string) []string {
	previous, next := event.FoldName(r.Info.Name), event.FoldName(name)
	if previous == next {
		return r.formerNames
	}
	names := slices.DeleteFunc(slices.Clone(r.formerNames), func(former string) bool { return former == next })
	names = append(names, previous)
	return names[max(0, len(names)-maxFormerNames):]
}

// Aside returns which messages after one are not new to anybody: corrections, withdrawals, and messages that were withdrawn or
// removed. It knows those among the last 256.
func (r *Room) Aside(after uint64) (ids []uint64) {
	removed := r.Removed(after)
	for id := max(after, r.LastMessage-min(r.LastMessage, recent)) + 1; id <= r.LastMessage; id++ {
		for len(removed) > 0 && removed[0][1] < id {
			removed = removed[1:]
		}
		if r.aside.has(id) || len(removed) > 0 && removed[0][0] <= id {
			ids = append(ids, id)
		}
	}
	return ids
}

// IsCorrection reports whether a message edits or withdraws another, or was withdrawn. It knows those among the last
// 256, also after their removal.
func (r *Room) IsCorrection(id uint64) bool {
	return id <= r.LastMessage && r.LastMessage-id < recent && r.aside.has(id)
}

// recent is how many messages of a room an aside knows.
const recent = 256

// aside is a set of ids among the newest ones of a room. Each has the bit of its last byte.
type aside [recent / 8]byte

func (a *aside) has(id uint64) bool { return a[id%recent/8]&(1<<(id%8)) != 0 }

func (a *aside) set(id uint64) { a[id%recent/8] |= 1 << (id % 8) }

// forget makes room for the ids after last, up to id.
func (a *aside) forget(last, id uint64) {
	for i := max(last, id-min(id, recent)) + 1; i <= id; i++ {
		a[i%recent/8] &^= 1 << (i % 8)
	}
}

func (r *Room) code(c *wire.Coder) {
	wire.Str(c, 1, &r.ID)
	c.Sub(2, r.Info.Code)
	wire.Str(c, 3, &r.CreatedBy)
	wire.Int(c, 4, &r.CreatedAt)
	wire.Str(c, 5, &r.UpdatedBy)
	wire.Int(c, 6, &r.UpdatedAt)
	wire.Uint(c, 7, &r.Revision)
	if c.Reading() && c.Raw(8) != nil {
		r.standing = new(barriers.Standing)
	}
	if r.standing != nil {
		c.Sub(8, r.standing.Code)
	}
	wire.Strs(c, 9, &r.formerNames)
}

const roomScheme = "ma-chan://"

// RoomURI returns the URI of a room (docs/spec/protocol.md, Elements).
func RoomURI(domain string, id event.RoomID) string { return roomScheme + domain + "/" + string(id) }

// ParseRoomURI returns the domain and GUID of a room URI, in lower case. Errors are of class ErrInvalid.
func ParseRoomURI(uri string) (domain string, id event.RoomID, err error) {
	if len(uri) >= len(roomScheme) && strings.EqualFold(uri[:len(roomScheme)], roomScheme) {
		d, g, ok := strings.Cut(strings.ToLower(uri[len(roomScheme):]), "/")
		if ok && d != "" && event.IsGUID(g) {
			return d, event.RoomID(g), nil
		}
	}
	return "", "", fmt.Errorf("%q is not the address of a room; use ma-chan://DOMAIN/GUID: %w", uri, refusal.ErrInvalid)
}

// RoomUser begins the user part of a room's SIP address.
const RoomUser = "room-"

// RoomNameIn returns the name or the GUID in the SIP address of a room. The name may still have escapes.
func (s *State) RoomNameIn(address event.Principal) (name string, ok bool) {
	user, host, _ := strings.Cut(address.Address(), "@")
	domain, _, _ := strings.Cut(host, ":")
	name, ok = strings.CutPrefix(user, RoomUser)
	if !ok || !strings.EqualFold(domain, s.Domain()) {
		return "", false
	}
	return name, true
}

func (s *State) roomCreated(e *event.Envelope, v *event.RoomCreated, save Saver) error {
	if s.RoomTable.Get(e.Room) != nil {
		return contradiction("room %s exists already", e.Room)
	}
	g := s.CategoryTable.Get(v.Info.Category)
	if g == nil {
		return contradiction("there is no category %s", v.Info.Category)
	}
	info := v.Info
	info.Category = g.ID // rows share the string
	s.RoomTable.Put(save, &Room{ID: e.Room, Info: info, access: accessList{Gate: GateOf(&info)}, CreatedBy: e.By, CreatedAt: e.At, UpdatedBy: e.By,
		UpdatedAt: e.At, Revision: e.Offset})
	s.indexRoom(e.Room, &info)
	s.setRoles(save, e.Room, v.Access)
	return nil
}

func (s *State) roomChanged(e *event.Envelope, v *event.RoomChanged, save Saver) error {
	old := s.RoomTable.Get(e.Room)
	if old == nil {
		return contradiction("there is no room %s", e.Room)
	}
	g := s.CategoryTable.Get(v.Info.Category)
	if g == nil {
		return contradiction("there is no category %s", v.Info.Category)
	}
	r := *old
	r.Info, r.UpdatedBy, r.UpdatedAt, r.Revision = v.Info, e.By, e.At, e.Offset
	r.Info.Category, r.access.Gate = g.ID, GateOf(&v.Info)
	if s.Uses(event.Format07) {
		r.formerNames = old.formerNamesAfter(v.Info.Name)
	}
	if old.Info.Category != r.Info.Category {
		s.HoldTable.Moved(save, e.Room, old.Info.Category, e.Offset)
		s.foldRetentions(e, e.Room, &s.CategoryTable.Get(old.Info.Category).Info, &g.Info, save)
	}
	s.unindexRoom(r.ID, &old.Info)
	s.RoomTable.Put(save, &r)
	s.indexRoom(r.ID, &r.Info)
	s.setRoles(save, e.Room, v.Access)
	return nil
}

func (s *State) roomRemoved(e *event.Envelope, save Saver) error {
	r := s.RoomTable.Get(e.Room)
	if r == nil {
		return contradiction("there is no room %s", e.Room)
	}
	for x := range s.SessionsIn(e.Room) {
		return contradiction("%s is still in room %s", x.User, x.Room)
	}
	var none []event.Access
	for a := range s.Access(e.Room) {
		none = append(none, event.Access{Principal: a.Principal})
	}
	s.setRoles(save, e.Room, none)
	s.unindexRoom(r.ID, &r.Info)
	s.Box.DropRoom(e.Room, save)
	s.dropExemptions(save, r)
	s.dropCrossings(save, e.Room)
	if s.Uses(event.Format05) {
		s.HoldTable.KeepParties(save, e.Room)
	}
	s.HoldTable.Dropped(save, e.Room)
	s.foldPeriod(e, e.Room, &s.CategoryTable.Get(r.Info.Category).Info, 0, save)
	if _, has := s.lastingExpiries.Value(e.Room); has {
		s.lastingExpiries.Remove(save, e.Room)
	}
	s.Tallies.Remove(save, e.Room)
	s.RoomTable.Remove(save, e.Room)
	s.dropOrphans(save, e.Room)
	return nil
}

// ForgetTexts empties the topic and description of a room, as a state has them that is folded after the event of the
// room's revision was erased. Only the owner of s may call it.
func (s *State) ForgetTexts(id event.RoomID) {
	if old := s.RoomTable.Get(id); old != nil {
		r := *old
		r.Info.Topic, r.Info.Description = "", ""
		s.RoomTable.Put(nil, &r)
	}
}

func (s *State) room(r *Room) Room {
	v := *r
	v.idFloor = s.IDFloor()
	if t := s.Tallies.Get(r.ID); t != nil {
		v.gaps, v.folded = t.gaps, t.folded
		v.LastNew, v.aside, v.LastImported, v.runs, v.removed = t.lastNew, t.aside, t.Imported, t.runs, t.removed
		v.LastMessage, v.Participants, v.Quiet, v.FileBytes = t.LastMessage, t.Participants, t.quiet, t.FileBytes
	}
	return v
}

// Room returns a room.
func (s *State) Room(id event.RoomID) (Room, bool) {
	if r := s.RoomTable.Get(id); r != nil {
		return s.room(r), true
	}
	return Room{}, false
}

// RoomByName finds a room by name, ignoring case.
func (s *State) RoomByName(name string) (Room, bool) {
	id, ok := s.RoomNames.Get(event.FoldName(name))
	if !ok {
		return Room{}, false
	}
	return s.Room(id)
}

// FilledRoom returns the room that an import has filled with the messages of a room in a converted file, or "".
func (s *State) FilledRoom(importedID event.RoomID) event.RoomID {
	id, _ := s.filledRooms.Get(importedID)
	return id
}

func (s *State) indexRoom(id event.RoomID, info *event.RoomInfo) {
	s.RoomNames.Set(event.FoldName(info.Name), id)
	if info.ImportedID != "" {
		s.filledRooms.Set(info.ImportedID, id)
	}
}

func (s *State) unindexRoom(id event.RoomID, info *event.RoomInfo) {
	unname(s.RoomNames, info.Name, id)
	if s.FilledRoom(info.ImportedID) == id {
		s.filledRooms.Delete(info.ImportedID)
	}
}

// Rooms returns all rooms, by id.
func (s *State) Rooms() iter.Seq[Room] {
	return func(yield func(Room) bool) {
		s.RoomTable.Scan(func(r *Room) bool { return yield(s.room(r)) })
	}
}

// RoomsOf returns the rooms that a user sees and has one of these roles in, directly or through groups, by id.
func (s *State) RoomsOf(by event.Principal, role event.Role) iter.Seq[Room] {
	return func(yield func(Room) bool) {
		var ids []event.RoomID
		collect := func(room event.RoomID, l grantLink) bool {
			if l.role&role != 0 {
				ids = append(ids, room)
			}
			return true
		}
		for _, p := range s.Dir.Containing(by) {
			s.Grants.links.UnsortedOf(p, collect)
		}
		slices.Sort(ids)
		for _, id := range slices.Compact(ids) {
			r := s.RoomTable.Get(id)
			if rights := s.Rights(id, by); rights.See && rights.roles()&role != 0 && !yield(s.room(r)) {
				return
			}
		}
	}
}

// tally is the part of a room that changes with each message and session. It has its own row, so that a post saves few
// bytes.
type tally struct {
	room         event.RoomID `wire:"1"`
	LastMessage  uint64       `wire:"2"`
	Participants int          `wire:"3"`
	quiet        bool         `wire:"4"`
	FileBytes    uint64       `wire:"5"`
	Imported     uint64       `wire:"6"`  // id of the newest message that was imported
	lastNew      uint64       `wire:"7"`  // as in Room
	Revised      event.Offset `wire:"8"`  // of the newest event that replaced or removed messages
	aside        aside        `wire:"9"`  // as in Room
	runs         []uint64     `wire:"10"` // as in Room
	removed      []uint64     `wire:"11"` // as in Room
	gaps         []uint64     `wire:"12"` // as in Room
	folded       []uint64     `wire:"13"` // as in Room
	madeIn       *generation  `wire:"-"`  // see countParticipant
}

// came counts a message.
func (t *tally) came(at event.Offset, id uint64, replaces event.Replaced) {
	switch {
	case !replaces.Any():
		t.lastNew = 0
	case t.lastNew == 0:
		t.lastNew = t.LastMessage
	}
	t.aside.forget(t.LastMessage, id)
	if t.LastMessage = id; !replaces.Any() {
		return
	}
	t.Revised = at
	t.aside.set(id)
	if first := replaces.Original(); replaces.Withdrawn && id-first < recent {
		t.aside.set(first)
	}
}

// Tally returns a copy to be changed and saved.
func (s *State) Tally(id event.RoomID) *tally {
	if t := s.Tallies.Get(id); t != nil {
		c := *t
		return &c
	}
	return &tally{room: id}
}

// LastMessage returns the id of the newest message of a room, 0 if there is none.
func (s *State) LastMessage(id event.RoomID) uint64 {
	if t := s.Tallies.Get(id); t != nil {
		return t.LastMessage
	}
	return 0
}

// count changes the number of participants.
//
// Rule "Quiet rooms": A room with more participants than the [limit](#limits) `--participant-update-limit` is *quiet*:
// its users get the number of participants, but are not told who is there, joins or leaves. The room stays quiet until
// the number of participants falls below 80 % of the limit.
// Source: Set-CsPersistentChatConfiguration; SDK ChatRoomSession.Participants.
func (t *tally) count(by, limit int) {
	t.Participants += by
	switch {
	case t.Participants > limit:
		t.quiet = true
	case t.Participants == 0 || t.Participants*10 < limit*8:
		t.quiet = false
	}
}

// requiet updates which rooms are quiet after the limit has changed.
func (s *State) requiet(save Saver) {
	var changed []*tally
	s.Tallies.Visit(func(t *tally) {
		c := *t
		if c.count(0, s.quietAbove()); c.quiet != t.quiet {
			changed = append(changed, &c)
		}
	})
	for _, t := range changed {
		s.Tallies.Put(save, t)
	}
}

// quietAbove returns the number of participants above which a room is quiet.
func (s *State) quietAbove() int { return int(s.Book.Limits().ParticipantUpdateLimit) }

// roomText returns a function that replaces a room id by the equal string of the state, to save memory. It is fast if
// rows of one room follow each other.
func (s *State) roomText() func(*event.RoomID) {
	var last event.RoomID
	return func(p *event.RoomID) {
		if *p != last {
			last = *p
			if r := s.RoomTable.Get(last); r != nil {
				last = r.ID
			}
		}
		*p = last
	}
}
