package chat

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"parley/log/event"
	"parley/log/wire"
)

// Room is a room with its fields. State.Role and State.Access return its roles.
type Room struct {
	ID           event.RoomID
	access       accessList // derived; kept next to the ID, because both are read together
	standing     *standing  // nil: no wall says anything about it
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
	idFloor      uint64       // State.IDFloor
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
		r.standing = new(standing)
	}
	if r.standing != nil {
		c.Sub(8, r.standing.code)
	}
}

// CreateRoom creates a room. An empty ID gets a new one. Only administrators can limit its files.
type CreateRoom struct {
	ID     event.RoomID   `wire:"1"`
	Info   event.RoomInfo `wire:"2"`
	Access []event.Access `wire:"3"`
}

// ChangeRoom replaces the fields of a room and sets the roles of the listed principals. Empty fields for category,
// type, privacy and invitations keep their values, and so does the limit for files unless an administrator changes the room.
// Revision 0 skips the check for a concurrent change.
type ChangeRoom struct {
	ID       event.RoomID   `wire:"1"`
	Info     event.RoomInfo `wire:"2"`
	Access   []event.Access `wire:"3"`
	Revision event.Offset   `wire:"4"`
}

// RemoveRoom removes a room with its messages.
type RemoveRoom struct {
	ID   event.RoomID `wire:"1"`
	Look Look         `wire:"2"`
}

const roomScheme = "ma-chan://"

// RoomURI returns the URI of a room (docs/protocol.md, Elements).
func RoomURI(domain string, id event.RoomID) string { return roomScheme + domain + "/" + string(id) }

// ParseRoomURI returns the domain and GUID of a room URI, in lower case. Errors are of class ErrInvalid.
func ParseRoomURI(uri string) (domain string, id event.RoomID, err error) {
	if len(uri) >= len(roomScheme) && strings.EqualFold(uri[:len(roomScheme)], roomScheme) {
		d, g, ok := strings.Cut(strings.ToLower(uri[len(roomScheme):]), "/")
		if ok && d != "" && event.IsGUID(g) {
			return d, event.RoomID(g), nil
		}
	}
	return "", "", fmt.Errorf("%q is not the address of a room; use ma-chan://DOMAIN/GUID: %w", uri, ErrInvalid)
}

// roomUser begins the user part of a room's SIP address.
const roomUser = "room-"

// RoomAddress returns the SIP address of a room for ordinary SIP clients.
func RoomAddress(domain string, id event.RoomID) string {
	return "sip:" + roomUser + string(id) + "@" + domain
}

// RoomAt finds a room by its SIP address, which has its GUID or its name.
func (s *State) RoomAt(address event.Principal) (Room, bool) {
	user, domain, _ := strings.Cut(address.Address(), "@")
	name, ok := strings.CutPrefix(user, roomUser)
	if !ok || !strings.EqualFold(domain, s.Domain()) {
		return Room{}, false
	}
	if r, ok := s.Room(event.RoomID(name)); ok {
		return r, true
	}
	return s.RoomByName(name)
}

// checkRoom refuses invalid fields, and trims the name. addIn is the room's present add-in.
func (d *decider) checkRoom(id event.RoomID, info *event.RoomInfo, addIn string) error {
	info.Name = strings.TrimSpace(info.Name)
	if err := checkTitle("room", info.Name, MaxNameCharacters); err != nil {
		return err
	}
	if other, taken := d.s.RoomByName(info.Name); taken && other.ID != id {
		return inRoom(id, CodeConflict, "cannot save room %q: another room has this name", info.Name).Breaks("R12", "")
	}
	if _, taken := d.s.CategoryByName(info.Name); taken {
		return inRoom(id, CodeConflict, "cannot save room %q: a category has this name", info.Name).Breaks("R12", "")
	}
	if err := checkText("the description of the room", info.Description, MaxNameCharacters); err != nil {
		return err
	}
	if err := checkText("the topic of the room", info.Topic, MaxTopicCharacters); err != nil {
		return err
	}
	if info.AddIn != "" && info.AddIn != addIn { // the present add-in may be one from before add-ins were registered
		if _, ok := d.s.reg.AddIn(event.AddInID(info.AddIn)); !ok {
			return inRoom(id, CodeNotFound, "cannot save room %q: there is no add-in %q", info.Name, info.AddIn)
		}
	}
	switch info.Type {
	case event.RoomNormal, event.RoomAuditorium:
	default:
		return inRoom(id, CodeInvalid, "cannot save room %q: the type is %q; use normal or auditorium", info.Name, info.Type)
	}
	switch info.Privacy {
	case event.PrivacyOpen, event.PrivacyClosed, event.PrivacySecret:
	default:
		return inRoom(id, CodeInvalid, "cannot save room %q: the privacy is %q; use open, closed or secret", info.Name, info.Privacy)
	}
	switch info.Invitations {
	case event.InvitationsInherit, event.InvitationsFalse:
	default:
		return inRoom(id, CodeInvalid, "cannot save room %q: the setting for invitations is %q; use %q or %q", info.Name, info.Invitations, event.InvitationsInherit, event.InvitationsFalse).Breaks("R11", "")
	}
	return nil
}

// createRoom creates a room with the defaults of rule R3. A user who creates one becomes its manager (R2).
func (d *decider) createRoom(c *CreateRoom) (Decision, error) {
	info := c.Info
	cat := d.s.categories.Get(info.Category)
	if !d.Trusted {
		u, err := d.actor()
		if err != nil {
			return Decision{}, err
		}
		if cat == nil || !d.s.creates(cat, u) {
			return Decision{}, Refuse(CodeForbidden, "cannot create the room: %s may not create rooms in category %q; an administrator can allow it", d.By, info.Category).Breaks("R2", d.By)
		}
	}
	if cat == nil {
		return Decision{}, Refuse(CodeNotFound, "cannot create the room: there is no category %q", info.Category)
	}
	raw, err := d.freshID("create the room", string(c.ID))
	if err != nil {
		return Decision{}, err
	}
	id := event.RoomID(raw)
	if d.s.rooms.Get(id) != nil {
		return Decision{}, Refuse(CodeConflict, "cannot create the room: there is already one with the id %s", id)
	}
	info.Type = or(info.Type, event.RoomNormal)
	info.Privacy = or(info.Privacy, event.PrivacyClosed)
	info.Invitations = or(info.Invitations, event.InvitationsInherit)
	if err := d.checkDirect(id, nil, &info, c.Access); err != nil {
		return Decision{}, err
	}
	if err := d.checkRoom(id, &info, ""); err != nil {
		return Decision{}, err
	}
	access := c.Access
	if !d.Trusted {
		info.FileQuota = 0
		access = withManager(access, d.By)
	}
	if err := d.checkAccess(id, &info, cat, access); err != nil {
		return Decision{}, err
	}
	created := &event.RoomCreated{Info: info, Access: access}
	created.NewTopic, created.NewDescription = d.retold(&event.RoomInfo{}, &info)
	out, err := d.one(id, created, Result{Room: id})
	out.Events = d.invite(out.Events, id, &info, cat, access)
	return out, err
}

// retold says which texts of a room are new. In format 0.3 an event must say so, because readers may not have the texts before it.
func (d *decider) retold(old, now *event.RoomInfo) (topic, description bool) {
	says := d.s.Uses(event.Format03)
	return says && old.Topic != now.Topic, says && old.Description != now.Description
}

func or[T ~string](v, def T) T {
	if v == "" {
		return def
	}
	return v
}

// changeRoom replaces the fields. A manager may change everything but the category (R4); a move also needs the right to
// create rooms in the new one (R10). The sessions of users who lose the right to be in the room end.
func (d *decider) changeRoom(c *ChangeRoom) (Decision, error) {
	r := d.s.rooms.Get(c.ID)
	if r == nil {
		return Decision{}, inRoom(c.ID, CodeNotFound, "cannot change the room: there is no room %s", c.ID)
	}
	info := c.Info
	info.Category = or(info.Category, r.Info.Category)
	info.Type = or(info.Type, r.Info.Type)
	info.Privacy = or(info.Privacy, r.Info.Privacy)
	info.Invitations = or(info.Invitations, r.Info.Invitations)
	moves := info.Category != r.Info.Category
	cat := d.s.categories.Get(info.Category)
	if !d.Trusted {
		u, err := d.actor()
		if err != nil {
			return Decision{}, err
		}
		rights := d.s.rights(r, u)
		if r.access.gate.hides(rights) {
			return Decision{}, inRoom(c.ID, CodeNotFound, "cannot change the room: there is no room %s", c.ID)
		}
		if !rights.Manage {
			return Decision{}, inRoom(c.ID, CodeForbidden, "cannot change room %s: only its managers can, and %s is not one", c.ID, d.By).Breaks("R4", d.By)
		}
		info.FileQuota = r.Info.FileQuota
		if moves && (cat == nil || !d.s.creates(cat, u)) {
			return Decision{}, inRoom(c.ID, CodeForbidden, "cannot move room %s: %s may not create rooms in category %q; an administrator can allow it", c.ID, d.By, info.Category).Breaks("R10", d.By)
		}
	}
	if cat == nil {
		return Decision{}, Refuse(CodeNotFound, "cannot change room %s: there is no category %q", c.ID, info.Category)
	}
	if err := changed("room "+r.Info.Name, "room get", c.Revision, r.Revision); err != nil {
		return Decision{}, err
	}
	if err := d.checkDirect(c.ID, &r.Info, &info, c.Access); err != nil {
		return Decision{}, err
	}
	if err := d.checkRoom(c.ID, &info, r.Info.AddIn); err != nil {
		return Decision{}, err
	}
	if err := d.checkAccess(c.ID, &info, cat, c.Access); err != nil {
		return Decision{}, err
	}
	roles := make(map[event.Principal]event.Role, len(c.Access))
	for _, a := range c.Access {
		roles[a.Principal] = a.Role
	}
	if !d.Trusted && !d.s.keepsManager(r.ID, roles) {
		return Decision{}, inRoom(c.ID, CodeInvalid, "cannot save room %q: it needs a manager; add another one first", info.Name).Breaks(RuleManager, "")
	}
	access := c.Access
	if moves || info.Type != r.Info.Type {
		access = d.fitting(r.ID, &info, cat, access, roles)
	}
	change := &event.RoomChanged{Info: info, Access: access}
	change.NewTopic, change.NewDescription = d.retold(&r.Info, &info)
	out, err := d.one(c.ID, change, Result{Room: c.ID})
	if moves || info.Disabled || info.Privacy != r.Info.Privacy || len(access) > 0 {
		out.Events = d.kick(out.Events, r.ID, &info, cat, roles)
	}
	out.Events = d.invite(out.Events, r.ID, &info, cat, c.Access)
	return out, err
}

// RuleManager is the rule that users cannot leave a room without a manager.
const RuleManager = "R21"

// keepsManager reports whether a room has a manager after these changes of roles.
func (s *State) keepsManager(room event.RoomID, roles map[event.Principal]event.Role) bool {
	for _, role := range roles {
		if role&event.RoleManager != 0 {
			return true
		}
	}
	for a := range s.Access(room) {
		if _, changed := roles[a.Principal]; !changed && a.Role&event.RoleManager != 0 {
			return true
		}
	}
	return false
}

// fitting extends the changes of roles as a move or a change of type requires: principals outside the new category lose
// their roles (R10), and a room that is no auditorium has no presenters.
func (d *decider) fitting(room event.RoomID, info *event.RoomInfo, cat *category, access []event.Access, roles map[event.Principal]event.Role) []event.Access {
	access = append([]event.Access(nil), access...)
	for a := range d.s.Access(room) {
		if _, changed := roles[a.Principal]; changed {
			continue
		}
		role := a.Role
		if info.Type != event.RoomAuditorium {
			role &^= event.RolePresenter
		}
		if !cat.covers(a.Principal, d.s.dir.ReachOf(a.Principal, nil)) {
			role = 0
		}
		if role != a.Role {
			access = append(access, event.Access{Principal: a.Principal, Role: role})
			roles[a.Principal] = role
		}
	}
	return access
}

// removeRoom removes a room; only administrators may (R4). The sessions end before the room does, so that the log still
// says where the users were.
func (d *decider) removeRoom(c *RemoveRoom) (Decision, error) {
	r := d.s.rooms.Get(c.ID)
	if r == nil {
		return Decision{}, inRoom(c.ID, CodeNotFound, "cannot remove the room: there is no room %s", c.ID)
	}
	if err := d.mayRemove(c); err != nil {
		return Decision{}, err
	}
	var out Decision
	for x := range d.s.SessionsIn(c.ID) {
		out.Events = append(out.Events, d.parted(&x, event.PartDisabled))
	}
	if d.s.lastMessage(c.ID) > 0 {
		out.Events = append(out.Events, d.draft(c.ID, &event.MessagesRemoved{Until: d.env.At}))
	}
	out.Events = append(out.Events, d.draft(c.ID, &event.RoomRemoved{Name: r.Info.Name}))
	out.Result.Room = c.ID
	return out, nil
}

func (s *State) roomCreated(e *event.Envelope, v *event.RoomCreated, save Saver) error {
	if s.rooms.Get(e.Room) != nil {
		return contradiction("room %s exists already", e.Room)
	}
	g := s.categories.Get(v.Info.Category)
	if g == nil {
		return contradiction("there is no category %s", v.Info.Category)
	}
	info := v.Info
	info.Category = g.ID // rows share the string
	s.rooms.Put(save, &Room{ID: e.Room, Info: info, access: accessList{gate: gateOf(&info)}, CreatedBy: e.By, CreatedAt: e.At, UpdatedBy: e.By,
		UpdatedAt: e.At, Revision: e.Offset})
	s.roomNames.Set(event.FoldName(v.Info.Name), e.Room)
	s.setRoles(save, e.Room, v.Access)
	return nil
}

func (s *State) roomChanged(e *event.Envelope, v *event.RoomChanged, save Saver) error {
	old := s.rooms.Get(e.Room)
	if old == nil {
		return contradiction("there is no room %s", e.Room)
	}
	g := s.categories.Get(v.Info.Category)
	if g == nil {
		return contradiction("there is no category %s", v.Info.Category)
	}
	r := *old
	r.Info, r.UpdatedBy, r.UpdatedAt, r.Revision = v.Info, e.By, e.At, e.Offset
	r.Info.Category, r.access.gate = g.ID, gateOf(&v.Info)
	if old.Info.Category != r.Info.Category {
		s.holds.Moved(save, e.Room, old.Info.Category, e.Offset)
		s.foldPeriod(e, e.Room, &s.categories.Get(old.Info.Category).Info, g.Info.KeepDays, save)
	}
	unname(s.roomNames, old.Info.Name, r.ID)
	s.rooms.Put(save, &r)
	s.roomNames.Set(event.FoldName(r.Info.Name), r.ID)
	s.setRoles(save, e.Room, v.Access)
	return nil
}

func (s *State) roomRemoved(e *event.Envelope, save Saver) error {
	r := s.rooms.Get(e.Room)
	if r == nil {
		return contradiction("there is no room %s", e.Room)
	}
	for x := range s.SessionsIn(e.Room) {
		return contradiction("%s is still in room %s", x.User, e.Room)
	}
	var none []event.Access
	for a := range s.Access(e.Room) {
		none = append(none, event.Access{Principal: a.Principal})
	}
	s.setRoles(save, e.Room, none)
	unname(s.roomNames, r.Info.Name, r.ID)
	s.box.DropRoom(e.Room, save)
	s.dropExemptions(save, r)
	s.dropCrossings(save, e.Room)
	s.holds.Dropped(save, e.Room)
	s.foldPeriod(e, e.Room, &s.categories.Get(r.Info.Category).Info, 0, save)
	s.tallies.Remove(save, e.Room)
	s.rooms.Remove(save, e.Room)
	s.dropOrphans(save, e.Room)
	return nil
}

// ForgetTexts empties the topic and description of a room, as a state has them that is folded after the event of the room's
// revision was erased. Only the owner of s may call it.
func (s *State) ForgetTexts(id event.RoomID) {
	if old := s.rooms.Get(id); old != nil {
		r := *old
		r.Info.Topic, r.Info.Description = "", ""
		s.rooms.Put(nil, &r)
	}
}

func (s *State) room(r *Room) Room {
	v := *r
	v.idFloor = s.head.idFloor
	if t := s.tallies.Get(r.ID); t != nil {
		v.gaps = t.gaps
		v.LastNew, v.aside, v.LastImported, v.runs, v.removed = t.lastNew, t.aside, t.imported, t.runs, t.removed
		v.LastMessage, v.Participants, v.Quiet, v.FileBytes = t.lastMessage, t.participants, t.quiet, t.fileBytes
	}
	return v
}

// Room returns a room.
func (s *State) Room(id event.RoomID) (Room, bool) {
	if r := s.rooms.Get(id); r != nil {
		return s.room(r), true
	}
	return Room{}, false
}

// RoomByName finds a room by name, ignoring case.
func (s *State) RoomByName(name string) (Room, bool) {
	id, ok := s.roomNames.Get(event.FoldName(name))
	if !ok {
		return Room{}, false
	}
	return s.Room(id)
}

// Rooms returns all rooms, by id.
func (s *State) Rooms() iter.Seq[Room] {
	return func(yield func(Room) bool) {
		s.rooms.Scan(func(r *Room) bool { return yield(s.room(r)) })
	}
}

// RoomsOf returns the rooms that a user sees and has one of these roles in, directly or through groups, by id.
func (s *State) RoomsOf(by event.Principal, role event.Role) iter.Seq[Room] {
	return func(yield func(Room) bool) {
		var ids []event.RoomID
		for _, p := range s.dir.Containing(by) {
			s.grantsOf.From(&grant{principal: p}, func(g *grant) bool {
				if g.principal != p {
					return false
				}
				if g.role&role != 0 {
					ids = append(ids, g.room)
				}
				return true
			})
		}
		slices.Sort(ids)
		for _, id := range slices.Compact(ids) {
			r := s.rooms.Get(id)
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
	lastMessage  uint64       `wire:"2"`
	participants int          `wire:"3"`
	quiet        bool         `wire:"4"`
	fileBytes    uint64       `wire:"5"`
	imported     uint64       `wire:"6"`  // id of the newest message that was imported
	lastNew      uint64       `wire:"7"`  // as in Room
	revised      event.Offset `wire:"8"`  // of the newest event that replaced or removed messages
	aside        aside        `wire:"9"`  // as in Room
	runs         []uint64     `wire:"10"` // as in Room
	removed      []uint64     `wire:"11"` // as in Room
	gaps         []uint64     `wire:"12"` // as in Room
	sessions     occupancy    `wire:"-"`  // not in the row: they have rows of their own
}

// came counts a message.
func (t *tally) came(at event.Offset, id uint64, replaces event.Replaced) {
	switch {
	case !replaces.Any():
		t.lastNew = 0
	case t.lastNew == 0:
		t.lastNew = t.lastMessage
	}
	t.aside.forget(t.lastMessage, id)
	if t.lastMessage = id; !replaces.Any() {
		return
	}
	t.revised = at
	t.aside.set(id)
	if first := replaces.Original(); replaces.Withdrawn && id-first < recent {
		t.aside.set(first)
	}
}

// tally returns a copy to be changed and saved.
func (s *State) tally(id event.RoomID) *tally {
	if t := s.tallies.Get(id); t != nil {
		c := *t
		return &c
	}
	return &tally{room: id}
}

// lastMessage returns the id of the newest message of a room, 0 if there is none.
func (s *State) lastMessage(id event.RoomID) uint64 {
	if t := s.tallies.Get(id); t != nil {
		return t.lastMessage
	}
	return 0
}

// count changes the number of participants. A room above the limit is quiet until fewer than 80 % of the limit are left
// (docs/rules.md, Presence in rooms).
func (t *tally) count(by, limit int) {
	t.participants += by
	switch {
	case t.participants > limit:
		t.quiet = true
	case t.participants == 0 || t.participants*10 < limit*8:
		t.quiet = false
	}
}

// requiet updates which rooms are quiet after the limit has changed.
func (s *State) requiet(save Saver) {
	var changed []*tally
	s.tallies.Visit(func(t *tally) {
		c := *t
		if c.count(0, s.quietAbove()); c.quiet != t.quiet {
			changed = append(changed, &c)
		}
	})
	for _, t := range changed {
		s.tallies.Put(save, t)
	}
}

// quietAbove returns the number of participants above which a room is quiet.
func (s *State) quietAbove() int { return int(s.book.Limits().ParticipantUpdateLimit) }

// roomText returns a function that replaces a room id by the equal string of the state, to save memory. It is fast if
// rows of one room follow each other.
func (s *State) roomText() func(*event.RoomID) {
	var last event.RoomID
	return func(p *event.RoomID) {
		if *p != last {
			last = *p
			if r := s.rooms.Get(last); r != nil {
				last = r.ID
			}
		}
		*p = last
	}
}
