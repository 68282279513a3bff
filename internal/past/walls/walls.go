// Package walls is what officers see of ethical walls: a wall with all that needs their attention, the rooms in which its sides have
// written, and its trial on the past. The rules are in projections/chat, the routes in webfront/admin.
package walls

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"parley/internal/admin/objects"
	"parley/internal/views/subjects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// Wall is a wall in the API.
type Wall struct {
	Wall        string          `json:"wall" doc:"its name"`
	ID          event.WallID    `json:"id"`
	Between     WallSide        `json:"between"`
	And         WallSide        `json:"and"`
	Exempt      []RoomName      `json:"exempt" doc:"rooms that both sides may use"`
	Frozen      []RoomName      `json:"frozen" doc:"rooms that have had both sides, and that neither can use until an administrator chooses one"`
	FrozenCount int             `json:"frozen_count"`
	Both        []PersonName    `json:"both" doc:"people on both sides; they can use only the exempt rooms"`
	BothCount   int             `json:"both_count"`
	Readers     []WallReader    `json:"readers" doc:"people on a side whose role can still read all rooms"`
	Crossings   []Crossing      `json:"crossings"`
	SetBy       event.Principal `json:"set_by"`
	SetAt       string          `json:"set_at"`
	Revision    event.Offset    `json:"revision"`
	Notes       []string        `json:"notes,omitempty" doc:"for people: sides that cover nobody"`

	Review *Review `json:"review,omitempty" doc:"what the barrier did not stop; only when one barrier is read"`
}

// WallSide is one side of a wall.
type WallSide struct {
	Principal event.Principal `json:"principal"`
	Kind      string          `json:"kind" doc:"user, group, unit or domain"`
	Name      string          `json:"name"`
	People    int             `json:"people" doc:"accounts on this side"`
	Rooms     int             `json:"rooms" doc:"that belong to this side"`
}

// RoomName names a room.
type RoomName struct {
	ID   event.RoomID `json:"id"`
	Name string       `json:"name"`
}

// PersonName names a person.
type PersonName struct {
	User event.Principal `json:"user"`
	Name string          `json:"name" doc:"the display name, or else the address"`
}

// String returns the name with the address.
func (p PersonName) String() string {
	if p.Name == p.User.Address() {
		return p.Name
	}
	return p.Name + " (" + p.User.Address() + ")"
}

// WallReader is somebody on a side who is an administrator too.
type WallReader struct {
	PersonName
	Side  string   `json:"side" doc:"its name"`
	Roles []string `json:"roles"`
}

// Crossing is a crossing in the API.
type Crossing struct {
	Room     event.RoomID `json:"room_id"`
	RoomName string       `json:"room_name"`
	PersonName
	Walls      []string        `json:"walls" doc:"names of those that it crosses"`
	State      string          `json:"state" doc:"waiting (for the approval) or approved"`
	Reason     string          `json:"reason"`
	Until      string          `json:"until"`
	AskedBy    event.Principal `json:"asked_by"`
	AskedAt    string          `json:"asked_at"`
	ApprovedBy event.Principal `json:"approved_by"`
	ApprovedAt string          `json:"approved_at"`
	Revision   event.Offset    `json:"revision"`
}

// Waiting is the State of a crossing that nobody has approved yet.
const Waiting = "waiting"

// Lengths of lists.
const (
	All = math.MaxInt
	Few = 10 // that a sentence names
)

// Find finds a wall by name or GUID.
func Find(s *chat.State, identity string) (chat.Wall, error) {
	if w, ok := s.Wall(event.WallID(objects.Lower(identity))); ok {
		return w, nil
	}
	if w, ok := s.WallByName(strings.TrimSpace(identity)); ok {
		return w, nil
	}
	return chat.Wall{}, chat.Refuse(chat.CodeNotFound, "there is no information barrier %q", identity)
}

// nameOf returns what people call a side.
func nameOf(s *chat.State, p event.Principal) string {
	return cmp.Or(objects.WhoIs(s, p).Name, strings.TrimPrefix(p.Address(), "domain:"))
}

// person names somebody by an address that means them now, also if they have left.
func person(s *chat.State, p event.Principal) PersonName {
	name := ""
	if u, ok := s.User(p); ok {
		name = u.Info.DisplayName
	} else if ids := s.People().Meant(p, s.At()); len(ids) > 0 {
		name = s.People().Addresses(ids[0])[0].Name
	}
	return PersonName{p, cmp.Or(name, p.Address())}
}

func roomName(s *chat.State, id event.RoomID) RoomName {
	r, _ := s.Room(id)
	return RoomName{id, r.Info.Name}
}

func byRoomName(a, b RoomName) int {
	return cmp.Or(cmp.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)), cmp.Compare(a.ID, b.ID))
}

// first returns the start of a list, which is never null.
func first[T any](list []T, most int) []T { return append([]T{}, list[:min(len(list), most)]...) }

// sideName returns the name of a side of a wall, or of both.
func sideName(s *chat.State, info *event.WallInfo, side event.Side) string {
	switch side {
	case event.SideA:
		return nameOf(s, info.A)
	case event.SideB:
		return nameOf(s, info.B)
	}
	return nameOf(s, info.A) + " and " + nameOf(s, info.B)
}

// Show returns a wall with at most so many frozen rooms and people on both sides.
func Show(s *chat.State, w *chat.Wall, most int) Wall { return show(s, w, s.Census()[w.ID], most) }

func show(s *chat.State, w *chat.Wall, census *chat.WallCensus, most int) Wall {
	side := func(i int, p event.Principal) WallSide {
		return WallSide{Principal: p, Kind: objects.WhoIs(s, p).Kind, Name: nameOf(s, p), People: census.People[i], Rooms: census.Rooms[i]}
	}
	named := func(ids []event.RoomID) (rooms []RoomName) {
		for _, id := range ids {
			rooms = append(rooms, roomName(s, id))
		}
		slices.SortFunc(rooms, byRoomName)
		return rooms
	}
	out := Wall{Wall: w.Info.Name, ID: w.ID, Between: side(0, w.Info.A), And: side(1, w.Info.B), Exempt: first(named(w.Info.Exempt), All),
		Frozen: first(named(census.Frozen), most), FrozenCount: len(census.Frozen), Both: []PersonName{}, BothCount: len(census.Both), Readers: []WallReader{},
		Crossings: Crossings(s, func(c *chat.Crossing) bool { return slices.Contains(c.Walls, w.ID) }), SetBy: w.SetBy, SetAt: w.SetAt.String(), Revision: w.Revision}
	out.Notes = subjects.OfBarrier(w).Notes(s)
	for _, p := range first(census.Both, most) {
		out.Both = append(out.Both, person(s, p))
	}
	for a := range s.Admins() {
		if side, has := s.SideOf(w.ID, a.Name), s.AdminRoles(a.Name); side != 0 && has.May(roles.MessageRead) {
			out.Readers = append(out.Readers, WallReader{person(s, a.Name), sideName(s, &w.Info, side), has.Names()})
		}
	}
	return out
}

// List returns all walls, by name.
func List(s *chat.State, most int) []Wall {
	out, census := []Wall{}, s.Census()
	for w := range s.Walls() {
		out = append(out, show(s, &w, census[w.ID], most))
	}
	slices.SortFunc(out, func(a, b Wall) int { return cmp.Compare(strings.ToLower(a.Wall), strings.ToLower(b.Wall)) })
	return out
}

// Crossings returns some crossings, the newest first.
func Crossings(s *chat.State, wanted func(*chat.Crossing) bool) []Crossing {
	out := []Crossing{}
	for c := range s.Crossings() {
		if wanted(&c) {
			out = append(out, ShowCrossing(s, &c))
		}
	}
	slices.SortFunc(out, func(a, b Crossing) int { return cmp.Compare(b.Revision, a.Revision) })
	return out
}

// ShowCrossing returns a crossing.
func ShowCrossing(s *chat.State, c *chat.Crossing) Crossing {
	out := Crossing{Room: c.Room, RoomName: roomName(s, c.Room).Name, PersonName: person(s, c.User), Walls: []string{}, State: Waiting, Reason: c.Reason,
		Until: c.Until.String(), AskedBy: c.AskedBy, AskedAt: c.AskedAt.String(), Revision: c.Revision}
	if c.ApprovedBy != "" {
		out.State, out.ApprovedBy, out.ApprovedAt = "approved", c.ApprovedBy, c.ApprovedAt.String()
	}
	for _, id := range c.Walls {
		if w, ok := s.Wall(id); ok {
			out.Walls = append(out.Walls, w.Info.Name)
		}
	}
	return out
}

// Some joins the first few of a list of some length.
func Some[T any](list []T, total int) string {
	var names []string
	for _, v := range first(list, Few) {
		names = append(names, fmt.Sprint(v))
	}
	if total > len(names) {
		return fmt.Sprintf("%s and %d more", strings.Join(names, ", "), total-len(names))
	}
	return strings.Join(names, ", ")
}

// String returns the name in quotes.
func (r RoomName) String() string { return fmt.Sprintf("%q", r.Name) }

// ToDo returns what somebody has to decide about a wall, in words.
func (w *Wall) ToDo() (out []string) {
	if w.FrozenCount > 0 {
		out = append(out,
			fmt.Sprintf("information barrier %q has frozen rooms: %s. Give each to a side with `parley wall "+
				"choose`, or exempt it with `parley wall set`",
				w.Wall, Some(w.Frozen, w.FrozenCount)))
	}
	if w.BothCount > 0 {
		out = append(out,
			fmt.Sprintf("information barrier %q has people on both sides, who can use only its exempt rooms: %s. "+
				"Take each out of %s or %s",
				w.Wall, Some(w.Both, w.BothCount), w.Between.Name, w.And.Name))
	}
	var waiting []string
	for _, c := range w.Crossings {
		if c.State == Waiting {
			waiting = append(waiting, fmt.Sprintf("%s into %q", c.PersonName, c.RoomName))
		}
	}
	if len(waiting) > 0 {
		out = append(out,
			fmt.Sprintf("information barrier %q has crossings that wait for a second administrator: %s. Decide with "+
				"`parley wall approve` or `parley wall end`",
				w.Wall, Some(waiting, len(waiting))))
	}
	return out
}

// Finding is a line of `parley doctor`, or of an explanation.
type Finding struct {
	OK   bool
	Text string
}

// Findings returns what is to do about some walls, or that nothing is. Without walls there is no line.
func Findings(all []Wall) (out []Finding) {
	for i := range all {
		for _, text := range all[i].ToDo() {
			out = append(out, Finding{Text: text})
		}
	}
	hasGap := func(w Wall) bool { return w.Between.People == 0 || w.And.People == 0 } // package subjects has that line
	if len(all) > 0 && len(out) == 0 && !slices.ContainsFunc(all, hasGap) {
		return []Finding{{true,
			"no room is frozen, nobody is on both sides of an information barrier, and no crossing waits"}}
	}
	return out
}

// Warnings names the people whom a change has put on both sides of a wall, and the bots that it has stopped, in ASCII.
func Warnings(before, after *chat.State) (out []string) {
	both := map[event.WallID][]string{}
	for _, c := range after.SideChanges(before) {
		if c.To == event.SideBoth && !c.User.Parked() {
			both[c.Wall.ID] = append(both[c.Wall.ID], fmt.Sprintf("%+q", c.User.Address()))
		}
	}
	for w := range after.Walls() {
		if fresh := both[w.ID]; len(fresh) > 0 {
			out = append(out,
				fmt.Sprintf("on both sides of information barrier %+q, and so shut out of all rooms but its exempt "+
					"ones: %s; take each out of %+q or %+q",
					w.Info.Name, Some(fresh, len(fresh)), nameOf(after, w.Info.A), nameOf(after, w.Info.B)))
		}
	}
	return append(out, SuspendedBots(before, after)...)
}

// SuspendedBots warns, in ASCII, of the bots whose tokens a change has suspended. It returns at most one warning.
func SuspendedBots(before, after *chat.State) []string {
	var bots []string
	for token := range after.BotTokens() {
		if after.CheckTokenIssuer(&token) != nil && before.CheckTokenIssuer(&token) == nil {
			bots = append(bots, fmt.Sprintf("%+q", token.User.Address()))
		}
	}
	if len(bots) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("this suspends the tokens of bots, because their issuers are then on a side of an "+
		"information barrier: %s; an administrator on no side can replace each with `parley bot token`, "+
		"or set a new password", Some(bots, len(bots)))}
}

// Opens warns, in ASCII, of what a choice of a side lets it read, or an exemption both sides. It is empty if none of the rooms has had
// the other side.
func Opens(s *chat.State, w *chat.Wall, to event.Side, rooms []event.RoomID) string {
	var names []string
	for _, id := range rooms {
		if has := s.RoomSide(w.ID, id); has == event.SideBoth || has != 0 && to == event.SideBoth {
			names = append(names, fmt.Sprintf("%+q", roomName(s, id).Name))
		}
	}
	if slices.Sort(names); names == nil {
		return ""
	}
	readers := fmt.Sprintf("%+q", sideName(s, &w.Info, to))
	if to == event.SideBoth {
		readers = fmt.Sprintf("%+q and %+q", nameOf(s, w.Info.A), nameOf(s, w.Info.B))
	}
	return fmt.Sprintf("this opens the whole history of %s to %s, with all that the other side has written there",
		Some(names, len(names)), readers)
}

// Frees warns, in ASCII, of the rooms that the removal of a wall opens. It is empty if the wall has none.
func Frees(s *chat.State, w *chat.Wall) string {
	x := Show(s, w, Few)
	if x.Between.Rooms+x.And.Rooms+x.FrozenCount == 0 {
		return ""
	}
	text := fmt.Sprintf("unless another information barrier keeps them, this opens rooms to the other side: %d of "+
		"%+q, %d of %+q, and %d frozen", x.Between.Rooms, x.Between.Name, x.And.Rooms, x.And.Name, x.FrozenCount)
	var names []string
	for _, r := range x.Frozen {
		names = append(names, fmt.Sprintf("%+q", r.Name))
	}
	if names != nil {
		text += ": " + Some(names, x.FrozenCount)
	}
	return text
}

// Explain says what each wall that has a user on a side means for a room. who is the user's name.
func Explain(s *chat.State, room event.RoomID, user event.Principal, who string) (out []Finding) {
	barring := s.Barring(room, user)
	crossing, _ := s.Crossing(room, user)
	for w := range s.Walls() {
		side, has := s.SideOf(w.ID, user), s.RoomSide(w.ID, room)
		if side == 0 {
			continue
		}
		barred, crosses := slices.ContainsFunc(barring, func(x chat.Wall) bool { return x.ID == w.ID }), slices.Contains(crossing.Walls, w.ID)
		text := "belongs to " + sideName(s, &w.Info, has)
		switch {
		case slices.Contains(w.Info.Exempt, room):
			text = "is exempt"
		case has == event.SideBoth:
			text = "is frozen"
		case has == 0:
			text = "belongs to no side yet"
		}
		switch {
		case crosses && barred:
			text += "; a crossing waits for its approval"
		case crosses:
			text += "; a crossing is approved until " + crossing.Until.UTC().Format("2 Jan 2006, 15:04 UTC")
		}
		out = append(out, Finding{!barred,
			fmt.Sprintf("The information barrier %q has %s on the side of %s, and the room %s", w.Info.Name, who,
				sideName(s, &w.Info, side), text)})
	}
	slices.SortFunc(out, func(a, b Finding) int { return cmp.Compare(a.Text, b.Text) })
	return out
}
