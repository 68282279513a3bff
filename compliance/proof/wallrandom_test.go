package proof_test

import (
	"bytes"
	"compress/flate"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/compliance/proof"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
)

var wallSeeds = flag.Int("wall-seeds", 12, "number of random logs in TestRealRulesHold")

// chance gives random commands to a pool.
type chance struct {
	*pool
	*rand.Rand
	walls []event.WallID // all that were set
}

func pick[T any](c *chance, from ...T) (v T) {
	if len(from) > 0 {
		v = from[c.IntN(len(from))]
	}
	return v
}

func (c *chance) person() event.Principal {
	return event.Principal(fmt.Sprintf("sip:u%d@%s", c.IntN(7), pick(c, "contoso.test", "contoso.test", "fabrikam.test")))
}
func (c *chance) groupID() event.GroupID { return guid[event.GroupID](100 + c.IntN(5)) }
func (c *chance) unitID() event.UnitID   { return guid[event.UnitID](200 + c.IntN(4)) }
func (c *chance) unit() event.UnitID     { return pick(c, "", c.unitID(), c.unitID()) }
func (c *chance) roomID() event.RoomID   { return guid[event.RoomID](c.IntN(8)) }
func (c *chance) name() string           { return fmt.Sprint("name ", c.Uint32()) }

func (c *chance) principal() event.Principal {
	return pick(c, c.person(), c.person(), c.person(), event.GroupPrincipal(c.groupID()), event.GroupPrincipal(c.groupID()), event.UnitPrincipal(c.unitID()),
		pick(c, event.Everyone, "domain:fabrikam.test"))
}

func some[T any](c *chance, most int, one func() T) (all []T) {
	for range c.IntN(most + 1) {
		all = append(all, one())
	}
	return all
}

func (c *chance) member() event.Principal {
	return pick(c, c.person(), c.person(), c.person(), event.GroupPrincipal(c.groupID()))
}

func (c *chance) userInfo() event.UserInfo {
	return event.UserInfo{Enabled: c.IntN(8) > 0, Unit: c.unit(), Origin: event.Origin{Off: c.IntN(8) == 0}}
}

func (c *chance) categoryInfo() event.CategoryInfo {
	return event.CategoryInfo{Name: c.name(), Allowed: append(some(c, 2, c.principal), pick(c, event.Everyone, event.Everyone, c.principal())), Denied: some(c, 1, c.person),
		ChatHistory: true, FileUpload: true, Direct: true, Invitations: true}
}

func (c *chance) roomInfo() event.RoomInfo {
	return event.RoomInfo{Name: c.name(), Category: guid[event.CategoryID](c.IntN(3)), Privacy: pick(c, event.PrivacyOpen, event.PrivacyClosed, event.PrivacyClosed, event.PrivacySecret), Disabled: c.IntN(12) == 0}
}

func (c *chance) access() event.Access {
	return event.Access{Principal: c.principal(), Role: pick(c, 0, event.RoleMember, event.RoleMember, event.RoleManager)}
}

func (c *chance) ofDirectory() chat.Command {
	scope := pick[event.Scope](c, "global", "pool:contoso.test", "site:london", "user:a", "user:a")
	return pick[chat.Command](c,
		&chat.CreateUser{User: c.person(), Info: c.userInfo()}, &chat.CreateUser{User: c.person(), Info: c.userInfo()}, &chat.ChangeUser{User: c.person(), Info: c.userInfo()},
		&chat.ChangeUser{User: c.person(), Info: c.userInfo(), To: c.person()}, pick[chat.Command](c, &chat.RemoveUser{User: c.person()}, &chat.RemoveGroup{ID: c.groupID()}, &chat.RemoveUnit{ID: c.unitID()}),
		&chat.CreateGroup{ID: c.groupID(), Info: event.GroupInfo{Name: c.name(), Unit: c.unit()}, Members: some(c, 2, c.member)},
		&chat.ChangeGroup{ID: c.groupID(), Info: event.GroupInfo{Name: c.name()}, Add: list(c.member())}, &chat.ChangeGroup{ID: c.groupID(), Info: event.GroupInfo{Name: c.name()}, Remove: list(c.member())},
		&chat.ChangeGroup{ID: c.groupID(), Info: event.GroupInfo{Name: c.name()}, Replace: true, Add: some(c, 2, c.member)},
		&chat.CreateUnit{ID: c.unitID(), Info: event.UnitInfo{Name: c.name()}}, &chat.ChangeUnit{ID: c.unitID(), Info: event.UnitInfo{Name: c.name(), Parent: pick(c, "", c.unit())}},
		&chat.CreateCategory{ID: guid[event.CategoryID](c.IntN(3)), Info: c.categoryInfo()}, &chat.ChangeCategory{ID: guid[event.CategoryID](c.IntN(3)), Info: c.categoryInfo()},
		pick[chat.Command](c, &chat.SetPolicy{Scope: scope, Info: event.PolicyInfo{Enabled: c.IntN(3) > 0}, Create: true}, &chat.RemovePolicy{Scope: scope, Force: true},
			&chat.GrantPolicy{Users: list(c.person()), Scope: pick(c, "", scope)}, &chat.PlacePool{Site: pick(c, "london", "paris")}),
		c.ofGroupPolicies(),
		&chat.ImportFormerAddresses{List: list(event.FormerAddressImported{User: c.person(), Until: 1e18 + 1, ID: c.state.People().ID(c.person())})})
}

// ofGroupPolicies returns a command about two policies of groups and units: one allows chat, one forbids it.
func (c *chance) ofGroupPolicies() chat.Command {
	scope := pick[event.Scope](c, "", "", "user:allows", "user:forbids")
	if _, exists := c.state.Policies().Policy(scope); !exists && scope != "" {
		return &chat.SetPolicy{Scope: scope, Info: event.PolicyInfo{Enabled: scope == "user:allows"}, Create: true}
	}
	grantee := pick(c, event.GroupPrincipal(c.groupID()), event.UnitPrincipal(c.unitID()))
	return &chat.GrantPolicy{GroupsAndUnits: list(grantee), Scope: scope}
}

func (c *chance) ofRooms() chat.Command {
	id := c.roomID()
	r, _ := c.state.Room(id)
	old := history(id, r.LastMessage+1, c.person())
	old.Messages[0].PostedAt = pick(c, 1e18, c.now-hour*event.Time(c.IntN(100)))
	return pick[chat.Command](c, &chat.CreateRoom{ID: id, Info: c.roomInfo(), Access: some(c, 2, c.access)}, &chat.CreateRoom{ID: id, Info: c.roomInfo()},
		&chat.ChangeRoom{ID: id, Info: c.roomInfo()}, c.room(id, nil, c.access()), c.room(id, nil, c.access()), c.room(id, nil, c.access(), c.access()),
		pick[chat.Command](c, &chat.RemoveRoom{ID: id}, &chat.RemoveRoom{ID: id},
			&chat.StartNode{Version: "test"}, old, old), old)
}

func (c *chance) ofWalls() (event.Principal, chat.Command) {
	w, x := pick(c, slices.Collect(c.state.Walls())...), pick(c, slices.Collect(c.state.Crossings())...)
	w.Info.Exempt = some(c, 1, c.roomID)
	var another chat.Command = &chat.RemoveWall{ID: w.ID}
	if len(slices.Collect(c.state.Walls())) < 3 {
		another = &chat.SetWall{Info: event.WallInfo{Name: c.name(), A: c.principal(), B: c.principal(), Exempt: some(c, 1, c.roomID)},
			Past: some(c, 1, func() event.Claim {
				return event.Claim{Side: pick(c, event.SideA, event.SideB), Rooms: list(c.roomID())}
			})}
	} else if c.IntN(4) > 0 {
		another = &chat.EndCrossings{}
	}
	ask := &chat.AskCrossing{Room: c.roomID(), User: c.person(), Until: c.now + hour*event.Time(1+c.IntN(30)), Reason: "why"}
	cmd := pick[chat.Command](c, another, another, &chat.SetWall{ID: w.ID, Info: w.Info}, &chat.ChooseSide{Wall: w.ID, Side: pick(c, event.SideA, event.SideB), Rooms: list(c.roomID())},
		&chat.ChooseSide{Wall: w.ID, Side: pick(c, event.SideA, event.SideB), Rooms: list(c.roomID())},
		ask, ask, ask, &chat.ApproveCrossing{Room: x.Room, User: x.User}, &chat.ApproveCrossing{Room: x.Room, User: x.User},
		pick[chat.Command](c, &chat.EndCrossing{Room: x.Room, User: x.User}, &chat.RecordRead{What: "log.read"}))
	return pick(c, olivia, olivia, oscar, c.person()), cmd
}

func (c *chance) ofUsers() (event.Principal, chat.Command) {
	who, room := c.person(), c.roomID()
	if x := pick(c, slices.Collect(c.state.Crossings())...); x.User != "" && c.IntN(3) == 0 {
		who, room = x.User, x.Room
	} else if s := pick(c, slices.Collect(c.state.Sessions())...); s.User != "" && c.IntN(4) == 0 {
		who, room = s.User, s.Room
	}
	in := list(room)
	return who, pick[chat.Command](c, &chat.Join{Rooms: append(in, c.roomID(), c.roomID()), Batch: true}, &chat.Join{Rooms: in}, &chat.Post{Room: room, Text: "x"},
		&chat.ReadHistory{Room: room, Last: 1}, &chat.SearchMessages{Rooms: in, Query: event.Query{Text: "x"}, Limit: 1, Shown: list(event.Hit{Room: room, MessageID: 1})},
		&chat.DownloadFile{Room: room, File: guid[event.FileID](1)},
		pick[chat.Command](c, &chat.Part{Rooms: in}, c.openDirect(who)))
}

// openDirect asks for a conversation with somebody, which is the user's notes if chance picks the user.
func (c *chance) openDirect(user event.Principal) *chat.OpenDirect {
	partner := c.person()
	return &chat.OpenDirect{With: list(partner), Notes: partner == user}
}

// step tries a command. Many have the time of the one before, as those of one batch do.
func (c *chance) step() {
	c.now += pick(c, 0, 0, 1, hour/4)
	by, cmd := olivia, chat.Command(nil)
	switch n := c.IntN(10); {
	case n < 3:
		cmd = c.ofDirectory()
	case n < 5:
		cmd = c.ofRooms()
	case n < 7:
		by, cmd = c.ofWalls()
	default:
		by, cmd = c.ofUsers()
	}
	events, err := c.decide(c.state, by, cmd)
	if err != nil && chat.AsRefusal(err).Code == chat.CodeInternal {
		c.t.Fatalf("%T: %v", cmd, err)
	}
	for _, d := range events {
		if v, ok := d.Event.(*event.WallSet); ok && !slices.Contains(c.walls, v.Wall) {
			c.walls = append(c.walls, v.Wall)
		}
	}
	c.commit(events...)
}

// The verifier accepts whatever the real rules write, agrees with them on sides, and finds a read by anybody whom they keep out.
func TestRealRulesHold(t *testing.T) {
	kinds, planted := map[event.Kind]int{}, 0
	logs := suite.Size(4, *wallSeeds)
	for seed := range uint64(logs) {
		c := &chance{pool: newPool(t, event.NewestFormat), Rand: rand.New(rand.NewPCG(seed, 0))}
		c.free = nil
		start := c.now
		for range 2500 {
			c.step()
		}
		for _, id := range c.walls {
			since := start + event.Time(c.Int64N(int64(c.now-start)))
			for _, period := range []event.Period{{}, {Since: since, Until: since + 20*hour}} {
				dir, err := c.write(id, period, 0)
				if err != nil && period.Since != 0 {
					continue // the wall did not stand then
				}
				c.check(err)
				r := c.verify(dir)
				if len(r.Findings) > 0 || strings.Contains(r.WallReport, "Breaches") {
					t.Fatalf("seed %d, %v: %v\n%s", seed, period, r.Findings, r.WallReport)
				}
				if _, stands := c.state.Wall(id); stands && period.Since == 0 {
					c.agree(id, r.WallReport)
				}
			}
		}
		for _, e := range c.log {
			kinds[e.kind]++
		}
		planted += c.trespass()
	}
	for _, k := range []event.Kind{event.KindWallRemoved, event.KindRoomsSided, event.KindCrossingApproved, event.KindCrossingEnded, event.KindUserRenamed, event.KindUnitChanged,
		event.KindGroupRemoved, event.KindPolicyGranted, event.KindMessageImported, event.KindFormerAddressImported, event.KindPosted, event.KindMessageSearched, event.KindRoomRemoved} {
		if kinds[k] < logs/3 {
			t.Errorf("the logs have only %d events %s", kinds[k], k)
		}
	}
	if planted < logs/2 {
		t.Errorf("only %d reads were planted", planted)
	}
}

// agree compares the numbers of a report with the state.
func (c *chance) agree(id event.WallID, report string) {
	for i, side := range list(event.SideA, event.SideB) {
		accounts, rooms := 0, 0
		for u := range c.state.Users() {
			if c.state.SideOf(id, u.URI)&side != 0 {
				accounts++
			}
		}
		for r := range c.state.Rooms() {
			if c.state.RoomSide(id, r.ID) == side {
				rooms++
			}
		}
		_, line, _ := strings.Cut(report, fmt.Sprintf("\nSide %c: ", 'A'+i))
		if line, _, _ = strings.Cut(line, "\n"); !strings.HasSuffix(line, fmt.Sprintf("accounts: %d, rooms: %d", accounts, rooms)) {
			c.t.Errorf("side %c has %d accounts and %d rooms:\n%s", 'A'+i, accounts, rooms, report)
		}
	}
}

// trespass appends reads by people whom a wall keeps out, and returns how many the verifier had to find.
func (c *chance) trespass() (all int) {
	want := map[event.WallID]int{}
	for range 20 {
		who, room := c.person(), c.roomID()
		barring := c.state.Barring(room, who)
		if len(barring) == 0 || slices.ContainsFunc(c.walls, func(w event.WallID) bool { return c.state.SideOf(w, who) != 0 && c.state.RoomSide(w, room) == 0 }) {
			continue // in a room without a side, whether a read is a breach depends on the other planted ones
		}
		for _, w := range barring {
			want[w.ID]++
		}
		c.now = c.state.At()
		c.append(draft(who, room, &event.HistoryRead{}))
	}
	for id, n := range want {
		if all += n; !strings.Contains(c.verify(c.prove(id, event.Period{})).WallReport, fmt.Sprintf("Breaches: %d\n", n)) {
			c.t.Errorf("want %d breaches:\n%s", n, c.verify(c.prove(id, event.Period{})).WallReport)
		}
	}
	return all
}

// BenchmarkWall makes and checks the proof of a wall between two units of 15,000 people each, in a pool of 150,000 accounts and
// 33,000 rooms with 500,000 events. The baseline only hashes the events into the signed tree.
func BenchmarkWall(b *testing.B) {
	const units = 10
	accounts, rooms, events := suite.Size(1500, 150_000), suite.Size(330, 33_000), suite.Size(5000, 500_000)
	p := newPool(b, event.NewestFormat)
	p.free = nil
	person := func(room, i int) event.Principal { return user(fmt.Sprint("u", (room+i*units*997)%accounts)) } // all of one unit
	p.must(olivia, &chat.CreateCategory{ID: general, Info: event.CategoryInfo{Name: "General", Allowed: list(event.Everyone), ChatHistory: true}})
	for i := range units {
		p.must(olivia, &chat.CreateUnit{ID: guid[event.UnitID](i), Info: event.UnitInfo{Name: fmt.Sprint("Unit ", i)}})
	}
	for i := range accounts {
		p.commit(draft(olivia, "", &event.UserCreated{User: person(i, 0), Info: event.UserInfo{DisplayName: "A name", Enabled: true, Unit: guid[event.UnitID](i % units)}}))
	}
	for i := range rooms {
		var who []event.Principal
		for j := range 10 {
			who = append(who, person(i, j))
		}
		p.commit(draft(olivia, guid[event.RoomID](i), &event.RoomCreated{Info: event.RoomInfo{Name: fmt.Sprint("Room ", i), Category: general, Type: event.RoomNormal, Privacy: event.PrivacyClosed}, Access: members(who...)}),
			draft(who[0], guid[event.RoomID](i), &event.Joined{Endpoint: "pc", Incarnation: 1}))
	}
	p.must(olivia, &chat.SetWall{ID: deals, Info: event.WallInfo{Name: "Deals", A: event.UnitPrincipal(guid[event.UnitID](0)), B: event.UnitPrincipal(guid[event.UnitID](1))}})
	for i := 0; len(p.log) < events; i++ {
		p.now++
		post := draft(person(i%rooms, 0), guid[event.RoomID](i%rooms), &event.Posted{Endpoint: "pc", MessageID: uint64(i/rooms + 1), Text: "x"})
		_, _ = p.salts.Read(post.Command[:])
		p.append(post)
	}
	p.state = nil
	for b.Loop() {
		start := time.Now()
		dir := p.prove(deals, event.Period{})
		made := time.Now()
		checking := time.Now()
		r := p.verify(dir)
		checked := time.Now()
		statement, err := proof.ParseProof(dir[proof.FileProof].Data)
		p.check(err)
		p.check(statement.Under(r.Checkpoint, bytes.NewReader(dir[proof.FileEntries].Data)))
		b.ReportMetric(time.Since(checked).Seconds(), "baseline-s")
		if len(r.Findings) > 0 {
			b.Fatal(r.Findings, r.WallReport)
		}
		var packed bytes.Buffer
		z, _ := flate.NewWriter(&packed, flate.BestSpeed)
		_, _ = z.Write(dir[proof.FileEntries].Data)
		p.check(z.Close())
		b.ReportMetric(float64(p.memory(dir))/(1<<20), "live-MiB")
		b.ReportMetric(made.Sub(start).Seconds(), "make-s")
		b.ReportMetric(checked.Sub(checking).Seconds(), "verify-s")
		b.ReportMetric(float64(len(dir[proof.FileEntries].Data))/1e6, "entries-MB")
		b.ReportMetric(float64(packed.Len())/1e6, "zip-MB")
	}
}

// A node gives the examiner the events of its cache, which its archive feeds and its room state also use.
func TestExaminerChangesNoEvent(t *testing.T) {
	b := newBank(t)
	b.must(olivia, wallOfDeals())
	b.cross(rita, deal)
	b.must(olivia, &chat.RemoveWall{ID: deals})
	later := wallOfDeals()
	later.ID = guid[event.WallID](2)
	b.must(olivia, later)

	before, err := json.Marshal(b.decoded)
	b.check(err)
	examiner := proof.NewWallExaminer(later.ID)
	for i := range b.decoded {
		b.check(examiner.Add(&b.decoded[i]))
	}
	after, err := json.Marshal(b.decoded)
	b.check(err)
	if !bytes.Equal(before, after) {
		t.Errorf("the events were\n%s\nand are\n%s", before, after)
	}
}
