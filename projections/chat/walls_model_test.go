package chat

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat/internal/state"
)

var wallChanges = flag.Int("walls.changes", 100_000,
	"random changes that take effect, to compare walls with a plain reading of docs/compliance/information-barriers.md")

// plainWalls is docs/compliance/information-barriers.md in the simplest way. It learns from the commands that were
// accepted, never from the events that the rules have added to them.
type plainWalls struct {
	walls     []*plainWall
	crossings map[seat]*plainCrossing
}

type plainWall struct {
	id   event.WallID
	info event.WallInfo
	side map[event.RoomID]event.Side
	read map[event.RoomID]event.Side // who could ever read, without an exception
}

type seat struct {
	room event.RoomID
	user event.Principal
}

type plainCrossing struct {
	walls    []*plainWall
	until    event.Time
	by       event.Principal
	approved bool
}

// plainView has the answers of the naive reference about one state.
type plainView struct {
	in     map[[2]event.Principal]bool
	s      *State
	users  []event.Principal
	rooms  []Room
	inside map[seat]bool
}

func viewOf(s *State) *plainView {
	v := &plainView{s: s, in: map[[2]event.Principal]bool{}, inside: map[seat]bool{}, rooms: slices.Collect(s.Rooms())}
	for u := range s.Users() {
		v.users = append(v.users, u.URI)
	}
	enabled := slices.DeleteFunc(slices.Clone(v.users), func(u event.Principal) bool { return !naiveEnabled(s, u) })
	for _, r := range v.rooms {
		cat, _ := s.Category(r.Info.Category)
		access := slices.Collect(s.Access(r.ID))
		for _, u := range enabled {
			has := func(p event.Principal) bool { return v.contains(p, u) }
			given := func(a event.Access) bool { return a.Role&(event.RoleMember|event.RoleManager) != 0 && has(a.Principal) }
			if slices.ContainsFunc(cat.Info.Allowed, has) && !slices.ContainsFunc(cat.Info.Denied, has) &&
				(r.Info.Privacy == event.PrivacyOpen || slices.ContainsFunc(access, given)) {
				v.inside[seat{r.ID, u}] = true
			}
		}
	}
	return v
}

func (v *plainView) contains(p, user event.Principal) bool {
	if p == user || p == Everyone || p[0] == 's' {
		return p == user || p == Everyone
	}
	is, known := v.in[[2]event.Principal{p, user}]
	if !known {
		is = naiveContains(v.s, p, user)
		v.in[[2]event.Principal{p, user}] = is
	}
	return is
}

func (w *plainWall) sideOf(v *plainView, user event.Principal) (side event.Side) {
	if v.contains(w.info.A, user) {
		side |= event.SideA
	}
	if v.contains(w.info.B, user) {
		side |= event.SideB
	}
	return side
}

// counts returns the side of a person as it counts in a room.
func (m *plainWalls) counts(v *plainView, w *plainWall, at seat) event.Side {
	if x := m.crossings[at]; slices.Contains(w.info.Exempt, at.room) || x != nil && x.approved && slices.Contains(x.walls, w) {
		return 0
	}
	return w.sideOf(v, at.user)
}

func (m *plainWalls) barring(v *plainView, at seat) (walls []*plainWall) {
	for _, w := range m.walls {
		if own := m.counts(v, w, at); own == event.SideBoth || own != 0 && w.side[at.room] != 0 && w.side[at.room] != own {
			walls = append(walls, w)
		}
	}
	return walls
}

func (m *plainWalls) frozen(room event.RoomID) bool {
	return slices.ContainsFunc(m.walls, func(w *plainWall) bool {
		return w.side[room] == event.SideBoth && !slices.Contains(w.info.Exempt, room)
	})
}

// settle is rule W2.
func (m *plainWalls) settle(v *plainView, past map[event.RoomID]event.Side) {
	for _, r := range v.rooms {
		came := make([]event.Side, len(m.walls))
		if past[r.ID] != 0 && !slices.Contains(m.walls[len(came)-1].info.Exempt, r.ID) {
			came[len(came)-1] = past[r.ID]
		}
		for _, u := range v.users {
			if at := (seat{r.ID, u}); v.inside[at] && m.barring(v, at) == nil {
				for i, w := range m.walls {
					came[i] |= m.counts(v, w, at)
				}
			}
		}
		for i, w := range m.walls {
			if w.side[r.ID] == 0 {
				w.side[r.ID] = came[i]
			}
		}
	}
}

// breaches is rule W3, for a change of a room that has led from one view to another without walls.
func (m *plainWalls) breaches(before, after *plainView, room event.RoomID) bool {
	came := make([]event.Side, len(m.walls))
	for _, u := range after.users {
		at := seat{room, u}
		named := after.s.Role(room, u)&^before.s.Role(room, u) != 0
		onBoth := slices.ContainsFunc(m.walls, func(w *plainWall) bool { return m.counts(after, w, at) == event.SideBoth })
		if !after.inside[at] || !named && (before.inside[at] || onBoth) {
			continue
		}
		for i, w := range m.walls {
			came[i] |= m.counts(after, w, at)
		}
		if m.barring(after, at) != nil || slices.Contains(came, event.SideBoth) {
			return true
		}
	}
	return false
}

// learn follows a command that was accepted. v is the view before it.
func (m *plainWalls) learn(v *plainView, o Origin, c Command) (past map[event.RoomID]event.Side) {
	wall := func(id event.WallID) int {
		return slices.IndexFunc(m.walls, func(w *plainWall) bool { return w.id == id })
	}
	switch c := c.(type) {
	case *SetWall:
		if i := wall(c.ID); i >= 0 {
			for _, room := range m.walls[i].info.Exempt {
				if !slices.Contains(c.Info.Exempt, room) {
					m.walls[i].side[room] = event.SideBoth
				}
			}
			m.walls[i].info = c.Info
			return nil
		}
		m.walls = append(m.walls, &plainWall{c.ID, c.Info, map[event.RoomID]event.Side{}, map[event.RoomID]event.Side{}})
		past = map[event.RoomID]event.Side{}
		for _, p := range c.Past {
			past[p.Rooms[0]] |= p.Side
		}
	case *RemoveWall:
		m.walls = slices.Delete(m.walls, wall(c.ID), wall(c.ID)+1)
	case *ChooseSide:
		w := m.walls[wall(c.Wall)]
		w.side[c.Rooms[0]], w.read[c.Rooms[0]] = c.Side, 0
	case *AskCrossing:
		m.crossings[seat{c.Room, c.User}] = &plainCrossing{walls: m.barring(v, seat{c.Room, c.User}), until: c.Until, by: o.By}
	case *ApproveCrossing:
		m.crossings[seat{c.Room, c.User}].approved = true
	case *EndCrossing:
		delete(m.crossings, seat{c.Room, c.User})
	case *ImportMessages:
		for _, w := range m.walls {
			if w.side[c.Room] == 0 && !slices.Contains(w.info.Exempt, c.Room) {
				w.side[c.Room] = w.sideOf(v, c.Messages[0].Author)
			}
		}
	case *RemoveRoom:
		maps.DeleteFunc(m.crossings, func(at seat, _ *plainCrossing) bool { return at.room == c.ID })
		for _, w := range m.walls {
			w.info.Exempt = slices.DeleteFunc(slices.Clone(w.info.Exempt), func(id event.RoomID) bool { return id == c.ID })
			delete(w.side, c.ID)
			delete(w.read, c.ID)
		}
	case *RemoveUser:
		maps.DeleteFunc(m.crossings, func(at seat, _ *plainCrossing) bool { return at.user == c.User })
	case *ChangeUser:
		if c.To != "" {
			m.rename(c.User, c.To)
		}
	}
	return past
}

func (m *plainWalls) rename(from, to event.Principal) {
	for at, x := range maps.Clone(m.crossings) {
		if at.user == from {
			delete(m.crossings, at)
			m.crossings[seat{at.room, to}] = x
		}
	}
	for _, w := range m.walls {
		for _, p := range []*event.Principal{&w.info.A, &w.info.B} {
			if *p == from {
				*p = to
			}
		}
	}
}

// rights is rule W1. TestRightsAgainstNaiveReference has the rights without walls.
func (m *plainWalls) rights(v *plainView, at seat) Rights {
	if m.barring(v, at) != nil {
		return Rights{}
	}
	r := v.s.RightsWithoutWalls(at.room, at.user)
	r.Post = r.Post && !m.frozen(at.room)
	return r
}

// wallWorld is a small pool in which everything changes at random.
type wallWorld struct {
	*testPool
	t      *testing.T
	rng    *rand.Rand
	model  plainWalls
	view   *plainView
	shared []event.Principal
	places []event.CategoryID
	serial int
	counts map[string]int
}

func drawn[T any](rng *rand.Rand, list []T) (one T) {
	if len(list) > 0 {
		one = list[rng.IntN(len(list))]
	}
	return one
}

func newWallWorld(t *testing.T, rng *rand.Rand, counts map[string]int) *wallWorld {
	w := &wallWorld{testPool: newPool(t), t: t, rng: rng, counts: counts,
		model: plainWalls{crossings: map[seat]*plainCrossing{}}}
	w.must(admin, &FormPool{Domain: testDomain, PoolURI: "sip:parley@" + testDomain})
	w.must(Origin{By: "node:n1", Node: "n1", Trusted: true}, &StartNode{Version: NewestFormat()})
	w.shared = []event.Principal{"domain:a.test", "domain:b.test"}
	for i := range 3 {
		w.shared = append(w.shared, event.UnitPrincipal(w.must(admin, &CreateUnit{Info: event.UnitInfo{Name: fmt.Sprint("unit ", i)}}).Result.Unit))
		w.places = append(w.places, w.must(admin, &CreateCategory{Info: event.CategoryInfo{Name: fmt.Sprint("category ", i), Allowed: []event.Principal{Everyone},
			ChatHistory: true, Invitations: true, FileUpload: true, Direct: true}}).Result.Category)
	}
	for range 7 {
		w.must(admin, &CreateUser{User: w.address(), Info: event.UserInfo{Enabled: true, Unit: w.unit()}})
	}
	w.view = viewOf(w.s)
	for range 4 {
		w.shared = append(w.shared, event.GroupPrincipal(w.must(admin, &CreateGroup{Info: event.GroupInfo{Name: w.name()}, Members: some(rng, w.view.users, 4)}).Result.Group))
	}
	w.view = viewOf(w.s)
	return w
}

func (w *wallWorld) name() string { w.serial++; return fmt.Sprint("n", w.serial) }

func (w *wallWorld) oneOf(n int) bool { return w.rng.IntN(n) == 0 }

func (w *wallWorld) address() event.Principal {
	return event.UserPrincipal(w.name() + drawn(w.rng, []string{"@a.test", "@b.test", "@c.test"}))
}

func (w *wallWorld) user() event.Principal { return drawn(w.rng, w.view.users) }

func (w *wallWorld) unit() event.UnitID {
	id, _ := w.shared[2+w.rng.IntN(3)].Unit()
	return drawn(w.rng, []event.UnitID{id, id, ""})
}

func (w *wallWorld) principal() event.Principal {
	return drawn(w.rng, []event.Principal{w.user(), drawn(w.rng, w.shared)})
}

func (w *wallWorld) list(most int) (l []event.Principal) {
	for range w.rng.IntN(most + 1) {
		l = append(l, w.principal())
	}
	return state.Sorted(l)
}

func (w *wallWorld) access() (l []event.Access) {
	for _, p := range w.list(2) {
		l = append(l, event.Access{Principal: p, Role: drawn(w.rng, []event.Role{0, event.RoleMember, event.RoleMember, event.RoleManager})})
	}
	if w.oneOf(12) {
		l = append(l, event.Access{Principal: Everyone, Role: event.Role(w.rng.IntN(2))})
	}
	return l
}

func (w *wallWorld) roomChange() (Origin, Command) {
	r, privacy := drawn(w.rng, w.view.rooms), drawn(w.rng, []event.Privacy{event.PrivacyOpen, event.PrivacyClosed, event.PrivacyClosed, event.PrivacySecret})
	switch n := w.rng.IntN(12); {
	case len(w.view.rooms) > 5:
		return admin, &RemoveRoom{ID: r.ID}
	case n < 3 || r.ID == "":
		return admin, &CreateRoom{Info: event.RoomInfo{Name: w.name(), Category: drawn(w.rng, w.places), Privacy: privacy}, Access: w.access()}
	case n == 3:
		return w.as(w.user()), &OpenDirect{With: []event.Principal{w.user()}}
	case n == 4:
		r.Info.Category = drawn(w.rng, w.places)
	case n == 5:
		r.Info.Privacy = privacy
	case n == 6:
		r.Info.Disabled = w.oneOf(3)
	case n == 7:
		return admin, &ImportMessages{Room: r.ID, Source: "other", Messages: []ImportedMessage{{ID: w.s.state.LastMessage(r.ID) + 1, Author: w.user(), PostedAt: w.now, Text: "old"}}}
	}
	return admin, &ChangeRoom{ID: r.ID, Info: r.Info, Access: w.access()}
}

func (w *wallWorld) directoryChange() Command {
	u, _ := w.s.User(w.user())
	at := 5 + w.rng.IntN(4)
	id, _ := w.shared[at].Group()
	g := w.s.state.Dir.Group(id)
	switch n := w.rng.IntN(16); {
	case g == nil:
		return &CreateGroup{ID: id, Info: event.GroupInfo{Name: w.name()}, Members: some(w.rng, w.view.users, 4)}
	case len(w.view.users) < 7:
		return &CreateUser{User: w.address(), Info: event.UserInfo{Enabled: true, Unit: w.unit()}}
	case n == 0:
		return drawn(w.rng, []Command{&RemoveUser{User: u.URI}, &RemoveGroup{ID: id}})
	case n == 1:
		return &ChangeUser{User: u.URI, Info: u.Info, To: w.address()}
	case n < 5:
		u.Info.Unit, u.Info.Enabled = w.unit(), !w.oneOf(5)
		return &ChangeUser{User: u.URI, Info: u.Info}
	case n == 5:
		unit, _ := w.shared[2+w.rng.IntN(3)].Unit()
		return &ChangeUnit{ID: unit, Info: event.UnitInfo{Name: w.name(), Parent: w.unit()}}
	case n == 6:
		if w.oneOf(3) {
			return &SetPolicy{Scope: drawn(w.rng, []event.Scope{"user:x", "user:x", "global"}), Info: event.PolicyInfo{Enabled: !w.oneOf(3)}, Create: w.oneOf(2)}
		}
		if w.oneOf(2) {
			grantee, scope := drawn(w.rng, w.shared), drawn(w.rng, []event.Scope{"user:x", "user:x", ""})
			return &GrantPolicy{GroupsAndUnits: []event.Principal{grantee}, Scope: scope}
		}
		return drawn(w.rng, []Command{&GrantPolicy{Users: []event.Principal{u.URI}, Scope: "user:x"}, &RemovePolicy{Scope: drawn(w.rng, []event.Scope{"user:x", "global"})}})
	case n < 9:
		cat, _ := w.s.Category(drawn(w.rng, w.places))
		cat.Info.Allowed, cat.Info.Denied = drawn(w.rng, [][]event.Principal{{Everyone}, w.list(4)}), w.list(1)
		return &ChangeCategory{ID: cat.ID, Info: cat.Info}
	}
	return &ChangeGroup{ID: id, Info: g.Info, Replace: true, Add: append(some(w.rng, w.view.users, 4), some(w.rng, w.shared[5:], 12)...)}
}

func (w *wallWorld) wallChange() (Origin, Command) {
	r, wall, side := drawn(w.rng, w.view.rooms), drawn(w.rng, w.model.walls), event.Side(1+w.rng.IntN(2))
	x, officer := drawn(w.rng, slices.Collect(w.s.Crossings())), admin
	officer.By = drawn(w.rng, []event.Principal{"admin:root", "admin:other"})
	switch n := w.rng.IntN(24); {
	case wall == nil || n < 4 && len(w.model.walls) < 3:
		c := &SetWall{ID: event.WallID(w.env().NewID()), Info: event.WallInfo{Name: w.name(), A: drawn(w.rng, w.shared), B: w.principal()}}
		if w.oneOf(3) && r.ID != "" {
			c.Past = []event.Claim{{Side: side, Rooms: []event.RoomID{r.ID}}}
		}
		return admin, c
	case n < 2:
		return admin, &RemoveWall{ID: wall.id}
	case n < 6:
		info := wall.info
		info.Exempt = drawn(w.rng, [][]event.RoomID{nil, {r.ID}})
		return admin, &SetWall{ID: wall.id, Info: info}
	case n < 13:
		return admin, &ChooseSide{Wall: wall.id, Side: side, Rooms: []event.RoomID{r.ID}}
	case n < 19 || x.Room == "":
		return officer, &AskCrossing{Room: r.ID, User: w.user(), Until: w.now + 1000*event.Time(1+w.rng.IntN(60)), Reason: "a deal"}
	case n < 23:
		return officer, &ApproveCrossing{Room: x.Room, User: x.User}
	}
	return admin, &EndCrossing{Room: x.Room, User: x.User}
}

func (w *wallWorld) as(user event.Principal) Origin {
	n, _ := w.s.Node("n1")
	return Origin{By: user, Endpoint: "e1", Node: "n1", Incarnation: n.Incarnation}
}

// refuses says whether the walls must refuse a command, if the model has an opinion.
func (w *wallWorld) refuses(o Origin, c Command) (must, sure bool) {
	m := &w.model
	wall := func(id event.WallID) *plainWall {
		return m.walls[slices.IndexFunc(m.walls, func(w *plainWall) bool { return w.id == id })]
	}
	switch c := c.(type) {
	case *CreateRoom, *ChangeRoom, *OpenDirect:
		off := w.s.Clone()
		off.state.Sides = nil
		d, err := Decide(off, Request{Origin: o, Command: c}, Env{At: w.now + 1, NewID: func() string { return "ffffffff-0000-4000-8000-000000000000" }})
		if err != nil || len(d.Events) == 0 || off.FoldDrafts(d.Events, w.now+1) != nil {
			return true, err != nil
		}
		return m.breaches(w.view, viewOf(off), d.Result.Room), true
	case *ImportMessages:
		return slices.ContainsFunc(m.walls, func(wall *plainWall) bool {
			side := wall.side[c.Room]
			return side != 0 && wall.sideOf(w.view, c.Messages[0].Author)&^side != 0 && !slices.Contains(wall.info.Exempt, c.Room)
		}), true
	case *ChooseSide:
		return wall(c.Wall).side[c.Rooms[0]] != event.SideBoth || slices.Contains(wall(c.Wall).info.Exempt, c.Rooms[0]), true
	case *ApproveCrossing:
		return true, m.crossings[seat{c.Room, c.User}].by == o.By
	case *SetWall:
		return true, len(m.walls) == 0 && slices.ContainsFunc(w.view.users, func(u event.Principal) bool { return w.view.contains(c.Info.A, u) && w.view.contains(c.Info.B, u) })
	}
	return false, false
}

// change tries a random command, and reports whether it has changed something.
func (w *wallWorld) change() bool {
	o, c := admin, Command(nil)
	switch w.rng.IntN(7) {
	case 0, 1:
		o, c = w.roomChange()
	case 2, 3:
		c = w.directoryChange()
	default:
		o, c = w.wallChange()
	}
	must, sure := w.refuses(o, c)
	events, _, err := w.do(o, c)
	if sure && must != (err != nil) || err != nil && AsRefusal(err).Code == CodeInternal {
		w.t.Fatalf("%T %+v: the answer is %v, and the model says that it must be refused: %v", c, c, err, must)
	}
	if err != nil {
		w.counts["refused "+AsRefusal(err).Rule]++
	}
	if len(events) == 0 {
		return false
	}
	w.count(events)
	past := w.model.learn(w.view, o, c)
	w.view = viewOf(w.s)
	w.model.settle(w.view, past)
	w.check(c)
	return true
}

func (w *wallWorld) count(events []event.Envelope) {
	for _, e := range events {
		w.counts[e.Kind().String()]++
	}
}

// use lets time pass, and somebody try a door: the rules must answer as if the crossings had ended on time.
func (w *wallWorld) use() {
	at := seat{drawn(w.rng, w.view.rooms).ID, w.user()}
	for range 5 { // mostly somebody who would be in the room without walls
		if !w.view.inside[at] {
			at = seat{drawn(w.rng, w.view.rooms).ID, w.user()}
		}
	}
	w.now += 900
	var ended []seat
	for x := range w.s.Crossings() {
		if x.Until <= w.now+50 {
			at, w.now = seat{x.Room, x.User}, max(w.now, x.Until-1)
			ended = append(ended, at)
		}
	}
	doors := []Command{&Join{Rooms: []event.RoomID{at.room}}, &Join{Rooms: []event.RoomID{at.room}}, &ReadHistory{Room: at.room}, &SearchMessages{Rooms: []event.RoomID{at.room}},
		&Post{Room: at.room, Text: "a secret"}}
	c, joined := drawn(w.rng, doors), w.s.Participates(at.room, at.user)
	if joined {
		c = drawn(w.rng, doors[2:])
	}
	events, _, err := w.do(w.as(at.user), c)
	if w.count(events); ended != nil {
		events, _, _ = w.do(admin, &EndCrossings{})
		w.count(events)
		for _, at := range ended {
			delete(w.model.crossings, at)
		}
		w.view = viewOf(w.s)
		w.model.settle(w.view, nil)
		w.check(c)
	}
	rights := w.model.rights(w.view, at)
	may := rights.Join
	if _, posts := c.(*Post); posts {
		may = rights.Post && joined
	}
	if may != (err == nil) {
		w.t.Fatalf("%T of %v: the answer is %v, and the model has the rights %+v", c, at, err, rights)
	}
	if r, _ := w.s.Room(at.room); r.Info.Privacy == event.PrivacySecret && !rights.Member && !rights.Manager && w.s.Enabled(at.user) && AsRefusal(err).Code != CodeNotFound {
		w.t.Fatalf("%T of %v reveals a secret room: %v", c, at, err)
	}
}

func (w *wallWorld) check(after Command) {
	v, m := w.view, &w.model
	for _, u := range v.users {
		var readable []event.RoomID
		for _, r := range v.rooms {
			at := seat{r.ID, u}
			got := w.s.Rights(r.ID, u)
			if want := m.rights(v, at); got != want {
				w.t.Fatalf("after %T %+v: %v has the rights %+v, and in the model %+v", after, after, at, got, want)
			}
			if !got.Join && w.s.Participates(r.ID, u) {
				w.t.Fatalf("after %T %+v: %v is still in the room", after, after, at)
			}
			if got.ReadHistory {
				readable = append(readable, r.ID)
			}
			for _, wall := range m.walls {
				if got.ReadHistory || got.Manage {
					wall.read[r.ID] |= m.counts(v, wall, at)
				}
				if wall.read[r.ID] == event.SideBoth {
					w.t.Fatalf("after %T %+v: both sides of wall %s have had room %s", after, after, wall.id, r.ID)
				}
			}
		}
		if got := slices.Collect(w.s.Histories(u)); !slices.Equal(got, readable) {
			w.t.Fatalf("after %T %+v: %s searches %v, but may read %v", after, after, u, got, readable)
		}
	}
	for _, wall := range m.walls {
		for _, r := range v.rooms {
			if got := w.s.RoomSide(wall.id, r.ID); got != wall.side[r.ID] && !slices.Contains(wall.info.Exempt, r.ID) {
				w.t.Fatalf("after %T %+v: room %s has the side %d, and in the model %d", after, after, r.ID, got, wall.side[r.ID])
			}
		}
	}
}

func TestWallsAgainstPlainReading(t *testing.T) {
	const parts, perWorld = 4, 250
	allChanges := suite.Size(10_000, *wallChanges)
	var mu sync.Mutex
	total := map[string]int{}
	t.Run("worlds", func(t *testing.T) {
		for part := range parts {
			t.Run(fmt.Sprint(part), func(t *testing.T) {
				t.Parallel()
				counts := map[string]int{}
				for n := part; n < allChanges/perWorld; n += parts {
					w := newWallWorld(t, rand.New(rand.NewPCG(30, uint64(n))), counts)
					for changes := 0; changes < perWorld; {
						if w.change() {
							changes++
							w.use()
						}
					}
					if w.checkRows(); w.loaded().Hash() != w.s.Hash() {
						t.Fatalf("world %d is another one after loading", n)
					}
					w.s = w.loaded()
					w.check(nil)
				}
				mu.Lock()
				defer mu.Unlock()
				for what, n := range counts {
					total[what] += n
				}
			})
		}
	})
	t.Log(total)
	for _, what := range []string{"wall_set", "wall_removed", "rooms_sided", "crossing_approved", "crossing_ended", "user_renamed", "parted", "posted", "refused W2", "refused W3", "refused W4", "refused W5"} {
		if total[what] < allChanges/200 && !t.Failed() {
			t.Errorf("%q happened only %d times", what, total[what])
		}
	}
}
