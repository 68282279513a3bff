package chat

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"parley/log/event"
)

// arrival is a pool in which alice writes in a room, and bob has no role yet.
type arrival struct {
	*scene
	hall                     event.RoomID
	category                 event.CategoryID
	bob                      event.Principal // his present address
	team, staff, desk, floor event.Principal // two groups and two units, all empty and not nested
}

func newArrival(t *testing.T) *arrival {
	pool, category := demoPool(t, "alice", "bob")
	a := &arrival{scene: &scene{pool, t, category}, category: category, bob: user("bob")}
	a.hall = a.make(event.RoomInfo{Name: "Hall"}, give(user("alice"), member))
	group := func(name string) event.Principal {
		return event.GroupPrincipal(a.must(admin, &CreateGroup{Info: event.GroupInfo{Name: name}}).Result.Group)
	}
	unit := func(name string) event.Principal {
		return event.UnitPrincipal(a.must(admin, &CreateUnit{Info: event.UnitInfo{Name: name}}).Result.Unit)
	}
	a.team, a.staff, a.desk, a.floor = group("Team"), group("Staff"), unit("Desk"), unit("Floor")
	return a
}

// step returns the command for a word of a test. bob is its subject unless it names another.
func (a *arrival) step(word string) Command {
	bob, _ := a.s.User(a.bob)
	account := &ChangeUser{User: a.bob, Info: bob.Info}
	category, _ := a.s.Category(a.category)
	rules := &ChangeCategory{ID: a.category, Info: category.Info}
	hall, _ := a.s.Room(a.hall)
	room := &ChangeRoom{ID: a.hall, Info: hall.Info}
	verb, name, _ := strings.Cut(word, ":")
	p := map[string]event.Principal{"bob": a.bob, "*": Everyone, "domain": event.DomainPrincipal("branch.test"),
		"team": a.team, "staff": a.staff, "desk": a.desk, "floor": a.floor}[name]
	if c := a.policyStep(verb, p); c != nil {
		return c
	}
	unit, _ := p.Unit()
	group := func(add, remove []event.Principal) Command {
		id, _ := p.Group()
		return &ChangeGroup{ID: id, Info: a.s.Directory().Group(id).Info, Add: add, Remove: remove}
	}
	switch verb {
	case "grant":
		room.Access = []event.Access{give(p, member)}
		return room
	case "revoke":
		room.Access = []event.Access{give(p, 0)}
		return room
	case "open":
		room.Info.Privacy = event.PrivacyOpen
		return room
	case "recategorize":
		info := event.CategoryInfo{Name: "Other", Allowed: []event.Principal{Everyone}, ChatHistory: true}
		room.Info.Category = a.must(admin, &CreateCategory{Info: info}).Result.Category
		return room
	case "allow":
		rules.Info.Allowed = []event.Principal{user("alice"), p}
		return rules
	case "deny":
		rules.Info.Denied = []event.Principal{p}
		return rules
	case "undeny":
		rules.Info.Denied = nil
		return rules
	case "join":
		return group([]event.Principal{a.bob}, nil)
	case "alice-joins":
		return group([]event.Principal{user("alice")}, nil)
	case "barrier":
		return &SetWall{Info: event.WallInfo{Name: "Barrier", A: a.team, B: a.staff}}
	case "leave":
		return group(nil, []event.Principal{a.bob})
	case "team-joins":
		return group([]event.Principal{a.team}, nil)
	case "team-leaves":
		return group(nil, []event.Principal{a.team})
	case "dissolve":
		id, _ := p.Group()
		return &RemoveGroup{ID: id}
	case "desk-moves":
		desk, _ := a.desk.Unit()
		return &ChangeUnit{ID: desk, Info: event.UnitInfo{Name: "Desk", Parent: unit}}
	case "remove":
		return &RemoveUser{User: a.bob}
	case "create":
		return &CreateUser{User: a.bob, Info: event.UserInfo{Enabled: true}}
	case "move":
		account.Info.Unit = unit
	case "enable", "disable":
		account.Info.Enabled = verb == "enable"
	case "rename":
		a.bob = event.UserPrincipal(name)
		account.To = a.bob
	default:
		a.t.Fatalf("unknown step %q", word)
	}
	return account
}

func TestUnreadBeginsWithAccess(t *testing.T) {
	// A message follows each step, except between steps that + joins. ! marks the step that gives access.
	for name, steps := range map[string]string{
		"by name":               "!grant:bob",
		"everybody":             "!grant:*",
		"new account":           "remove grant:* !create",
		"enabled later":         "remove create+disable grant:* !enable disable enable",
		"policy of a group":     "pool-off remove create grant:* on:team !join:team",
		"policy granted later":  "pool-off remove create grant:* move:desk !on:desk",
		"disabled for a while":  "!grant:* disable enable",
		"changed sides":         "alice-joins:staff barrier grant:* join:team !leave:team+join:staff",
		"changed sides, open":   "alice-joins:staff barrier open join:team !leave:team+join:staff",
		"left the room's side":  "alice-joins:staff join:staff barrier !grant:* leave:staff",
		"left before a barrier": "alice-joins:staff join:team !grant:team grant:bob leave:team barrier",
		"domain":                "grant:domain !rename:bob@branch.test",
		"unit":                  "grant:desk !move:desk",
		"unit that moves":       "move:desk grant:floor !desk-moves:floor",
		"group":                 "grant:team !join:team",
		"group granted later":   "join:team !grant:team",
		"nested group":          "team-joins:staff grant:staff !join:team",
		"group nested later":    "join:team grant:staff !team-joins:staff",
		"group joined again":    "join:team grant:team leave:team !join:team",
		"allowed by name":       "grant:* allow:team !allow:bob rename:rob@branch.test",
		"allowed group":         "grant:* allow:team !join:team allow:* leave:team",
		"no longer denied":      "grant:* deny:bob rename:rob@branch.test !undeny",
		"left a denied group":   "grant:* deny:team join:team !leave:team",
		"another category":      "grant:* allow:team !recategorize",
		"opened room":           "!open",
		"open room, newcomer":   "remove open !create",
		"renamed":               "grant:team !join:team rename:rob@branch.test",
		"second grant":          "grant:team !join:team grant:bob grant:* leave:team",
		"group replaces name":   "!grant:bob join:team grant:team revoke:bob",
		"name replaces group":   "grant:team !join:team grant:bob dissolve:team",
		"group replaces group":  "grant:team grant:staff !join:team leave:team+join:staff",
		"move within a unit":    "desk-moves:floor grant:floor !move:desk move:floor",
	} {
		t.Run(name, func(t *testing.T) {
			a := newArrival(t)
			a.say("alice", a.hall, 2)
			var want uint64
			for words := range strings.FieldsSeq(steps) {
				words, givesAccess := strings.CutPrefix(words, "!")
				if givesAccess {
					want = a.s.state.LastMessage(a.hall)
				}
				for word := range strings.SplitSeq(words, "+") {
					a.must(admin, a.step(word))
				}
				a.say("alice", a.hall, 1)
			}
			bob := as("bob")
			bob.By = a.bob
			for _, change := range []MarkChange{MarkFollow, MarkRead} {
				a.must(bob, &ChangeMark{Room: a.hall, Change: change, Read: 1})
				st := a.loaded()
				hall, _ := st.Room(a.hall)
				got := []uint64{st.ReadUpTo(&hall, a.bob), st.Earlier(a.hall, a.bob), BeforeAccess(st, a.hall, a.bob)}
				if !slices.Equal(got, []uint64{want, want, want}) {
					t.Errorf("messages, mentions of all and mentions by name begin after %v, want %d", got, want)
				}
			}
			a.checkRows()
		})
	}
}

func TestEarlierIsTheNewestMessageWithoutRights(t *testing.T) {
	words := strings.Fields(`grant:bob revoke:bob grant:* revoke:* grant:team revoke:team grant:staff revoke:staff
		grant:floor revoke:floor grant:domain join:team leave:team join:staff leave:staff team-joins:staff
		team-leaves:staff move:desk move:floor move desk-moves:floor desk-moves allow:* allow:* allow:staff allow:bob
		deny:desk deny:bob undeny undeny rename:rob@branch.test rename:bob@` + testDomain)
	for seed := range uint64(60) {
		random, a := rand.New(rand.NewPCG(seed, 0)), newArrival(t)
		var want uint64
		var done []string
		for range 80 {
			word, address := words[random.IntN(len(words))], a.bob
			if _, _, err := a.do(admin, a.step(word)); err != nil {
				a.bob = address
				continue
			}
			done = append(done, word)
			reads := a.s.Rights(a.hall, a.bob).ReadHistory
			if got := a.s.Earlier(a.hall, a.bob); reads && got != want {
				t.Fatalf("seed %d: got %d, want %d after %v", seed, got, want, done)
			}
			if random.IntN(3) > 0 {
				id := a.say("alice", a.hall, 1)[0].MessageID
				done = append(done, fmt.Sprint(id))
				if !reads {
					want = id
				}
			}
		}
	}
}

func TestManyArrivalsHideNoUnreadMessage(t *testing.T) {
	const arrivals = 600
	a := newArrival(t)
	a.must(admin, a.step("grant:*"))
	for i := range arrivals {
		a.must(admin, &CreateUser{User: user(fmt.Sprint("u", i)), Info: event.UserInfo{Enabled: true}})
		a.say("alice", a.hall, 1)
	}
	for i := range uint64(arrivals) {
		if got := a.s.Earlier(a.hall, user(fmt.Sprint("u", i))); got > i || i-got > (arrivals-i)/20 {
			t.Fatalf("whoever came after message %d begins after %d", i, got)
		}
	}
}
