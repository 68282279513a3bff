package suffrage

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"parley/log/event"
)

func at(term uint64, index event.Index) Position { return Position{Term: term, Index: index} }

func TestJudge(t *testing.T) {
	known := Record{Process: "p1", Disk: Disk{ID: "d", Generation: 2, Starts: 3}, Last: at(5, 100)}
	claim := func(change func(*Claim)) Claim {
		c := Claim{Node: "n1", Process: "p2", Disk: Disk{ID: "d", Generation: 2, Starts: 4}, Earned: true, Last: at(5, 100)}
		change(&c)
		return c
	}
	for name, c := range map[string]struct {
		claim      Claim
		behind     string // part of the reason; empty: fine
		generation uint64
	}{
		"the next start":        {claim: claim(func(c *Claim) {})},
		"the same process":      {claim: claim(func(c *Claim) { c.Process, c.Disk.Starts = "p1", 3 })},
		"missed starts":         {claim: claim(func(c *Claim) { c.Disk.Starts = 9 })},
		"more entries":          {claim: claim(func(c *Claim) { c.Last = at(6, 90) })},
		"an older copy":         {claim(func(c *Claim) { c.Disk.Starts = 2 }), "older copy", 3},
		"a copy of this start":  {claim(func(c *Claim) { c.Disk.Starts = 3 }), "older copy", 3},
		"fewer entries":         {claim(func(c *Claim) { c.Last = at(5, 99) }), "entry 100 of term 5", 3},
		"fewer, a leader's cut": {claim: claim(func(c *Claim) { c.Last, c.Cut = at(4, 80), at(5, 100) })},
		"fewer, an older cut":   {claim(func(c *Claim) { c.Last, c.Cut = at(4, 80), at(5, 99) }), "entry 100", 3},
		"an older disk":         {claim(func(c *Claim) { c.Disk = Disk{ID: "c", Generation: 1, Starts: 9} }), "newer disk", 3},
		"a newer disk":          {claim: claim(func(c *Claim) { c.Disk = Disk{ID: "e", Generation: 3, Starts: 1} })},
		"an empty disk": {claim(func(c *Claim) {
			c.Disk, c.Earned, c.Last = Disk{ID: "e", Generation: 1, Starts: 1}, false, Position{}
		}), "", 3},
		"without a vote": {claim: claim(func(c *Claim) { c.Earned, c.Last = false, Position{} })},
	} {
		v := known.Judge(c.claim)
		if (v.Behind == "") != (c.behind == "") || !strings.Contains(v.Behind, c.behind) || v.Generation != c.generation {
			t.Errorf("%s: %+v, want %q, generation %d", name, v, c.behind, c.generation)
		}
	}
	empty := claim(func(c *Claim) {
		c.Disk, c.Earned, c.Last, c.Addr = Disk{ID: "e", Generation: 3, Starts: 1}, false, Position{}, "b:1"
	})
	if w := known.Learn(empty); w.Disk != known.Disk || w.Last != known.Last || w.Addr != "b:1" {
		t.Errorf("an empty disk replaces the one before: %+v", w)
	}
	empty.Last = at(5, 1)
	if w := known.Learn(empty); w.Disk != empty.Disk {
		t.Errorf("a new disk that has stored something is not remembered: %+v", w)
	}
	wrong := claim(func(c *Claim) {
		c.Disk, c.Earned, c.Lost, c.Idle, c.Last = Disk{ID: "e", Generation: 3, Starts: 1}, false, true, true, at(4, 60)
	})
	if w := known.Learn(wrong); w.Disk != known.Disk || w.Last != known.Last {
		t.Errorf("a wrong disk that has done nothing replaces the right one: %+v", w)
	}
	for what, change := range map[string]func(*Claim){"voted": func(c *Claim) { c.Idle = false }, "stored more": func(c *Claim) { c.Last = at(6, 61) }, "more entries": func(c *Claim) { c.Last = at(4, 101) }} {
		used := wrong
		change(&used)
		if w := known.Learn(used); w.Disk != used.Disk {
			t.Errorf("a wrong disk has %s, and is not remembered: %+v", what, w)
		}
	}
	if v := (Record{}).Judge(claim(func(*Claim) {})); !v.Fine() || v.Generation != 0 {
		t.Errorf("nothing is known of the node: %+v", v)
	}
}

// pool returns the view of n1 in a pool of voters n1, n2 … that have kept their disks.
func pool(voters int) View {
	v := View{Heard: map[event.NodeID]Heard{}, Waited: true}
	for i := range voters {
		id := event.NodeID([]string{"n1", "n2", "n3", "n4", "n5"}[i])
		c := Claim{Node: id, Process: "p" + string(id), Disk: Disk{ID: "d" + string(id), Generation: 1, Starts: 1}, Earned: true, Term: 4, Last: at(4, 50)}
		v.Voters = append(v.Voters, id)
		if i == 0 {
			v.Self = c
		} else {
			v.Heard[id] = Heard{Claim: c}
		}
	}
	return v
}

func TestConfirmed(t *testing.T) {
	for name, c := range map[string]struct {
		voters int
		change func(*View)
		want   bool
	}{
		"all answer":                   {3, func(*View) {}, true},
		"alone":                        {1, func(*View) {}, true},
		"a majority, the rest is down": {3, func(v *View) { delete(v.Heard, "n2") }, true},
		"a majority, too early":        {3, func(v *View) { delete(v.Heard, "n2"); v.Waited = false }, false},
		"too few":                      {5, func(v *View) { delete(v.Heard, "n2"); delete(v.Heard, "n3"); delete(v.Heard, "n4") }, false},
		"nobody":                       {3, func(v *View) { clear(v.Heard) }, false},
		"four need two others":         {4, func(v *View) { delete(v.Heard, "n2"); delete(v.Heard, "n3") }, false},
		"not earned":                   {3, func(v *View) { v.Self.Earned = false }, false},
		"one objects": {3, func(v *View) {
			h := v.Heard["n3"]
			h.Verdict.Behind = "it lacks entries"
			v.Heard["n3"] = h
		}, false},
		"a twin": {3, func(v *View) { v.Heard["n3"] = Heard{Verdict: Verdict{Twin: "a:1"}} }, false},
	} {
		v := pool(c.voters)
		c.change(&v)
		if got := v.Confirmed(); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

// founders returns the view of n1 before the pool exists.
func founders() View {
	v := pool(3)
	empty := func(c Claim) Claim {
		c.Earned, c.Last, c.Term, c.Founders = false, Position{}, 0, []event.NodeID{"n1", "n2", "n3"}
		return c
	}
	v.Called = true
	v.Self = empty(v.Self)
	for id, h := range v.Heard {
		v.Heard[id] = Heard{Claim: empty(h.Claim)}
	}
	return v
}

func TestFormation(t *testing.T) {
	all := map[event.NodeID]string{"n1": "dn1", "n2": "dn2", "n3": "dn3"}
	change := func(v *View, id event.NodeID, f func(*Claim)) {
		h := v.Heard[id]
		f(&h.Claim)
		v.Heard[id] = h
	}
	for name, c := range map[string]struct {
		change func(*View)
		want   map[event.NodeID]string
	}{
		"all there":   {func(*View) {}, all},
		"one missing": {func(v *View) { delete(v.Heard, "n3") }, nil},
		"one has a log": {func(v *View) {
			change(v, "n3", func(c *Claim) { c.Earned, c.Last = true, at(2, 9) })
		}, nil},
		"others have formed it": {func(v *View) {
			delete(v.Heard, "n3")
			change(v, "n2", func(c *Claim) { c.Earned, c.Last, c.Formation = true, at(2, 9), all })
		}, all},
		"formed on another disk of this node": {func(v *View) {
			old := maps.Clone(all)
			old["n1"] = "lost"
			change(v, "n2", func(c *Claim) { c.Earned, c.Last, c.Formation = true, at(2, 9), old })
		}, nil},
		"another list of founders": {func(v *View) {
			change(v, "n2", func(c *Claim) { c.Founders = []event.NodeID{"n1", "n2"} })
		}, nil},
		"a node that is no founder has a log": {func(v *View) { v.Heard["n4"] = Heard{Claim: Claim{Node: "n4", Earned: true, Last: at(2, 9)}} }, nil},
		"a founder remembers a log":           {func(v *View) { change(v, "n3", func(c *Claim) { c.Known = at(2, 9) }) }, nil},
		"this node remembers a log":           {func(v *View) { v.Self.Known = at(2, 9) }, nil},
		"nobody had time to call":             {func(v *View) { v.Called = false }, nil},
		"this node had a log":                 {func(v *View) { v.Self.Lost = true }, nil},
		"this node is no founder":             {func(v *View) { v.Self.Founders = nil }, nil},
	} {
		v := founders()
		c.change(&v)
		if got := v.Formation(); !maps.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
	v := founders()
	delete(v.Heard, "n2")
	if got := v.Missing(); !slices.Equal(got, []event.NodeID{"n2"}) {
		t.Errorf("missing %v", got)
	}
}

func TestRally(t *testing.T) {
	bare := func(v *View, ids ...event.NodeID) {
		for _, id := range ids {
			h := v.Heard[id]
			h.Claim.Earned, h.Claim.Last, h.Claim.Term = false, Position{}, 7
			v.Heard[id] = h
		}
	}
	for name, c := range map[string]struct {
		voters int
		change func(*View)
		lost   int // 0: no call
	}{
		"two of three are new":  {3, func(v *View) { bare(v, "n2", "n3") }, 0}, // the two may have had more
		"they ended before":     {3, func(v *View) { bare(v, "n2", "n3"); v.Gone = []event.NodeID{"n2", "n3"} }, 2},
		"one ended before":      {3, func(v *View) { bare(v, "n2", "n3"); v.Gone = []event.NodeID{"n3"} }, 0},
		"two of four":           {4, func(v *View) { bare(v, "n2", "n3") }, 2},
		"three of four":         {4, func(v *View) { bare(v, "n2", "n3", "n4") }, 0},
		"one of two":            {2, func(v *View) { bare(v, "n2") }, 1},
		"one of three: no need": {3, func(v *View) { bare(v, "n2") }, 0},
		"somebody is missing":   {3, func(v *View) { bare(v, "n2", "n3"); delete(v.Heard, "n3") }, 0},
		"this node is new too":  {3, func(v *View) { bare(v, "n2", "n3"); v.Self.Earned = false }, 0},
		"the pool is just formed": {2, func(v *View) {
			bare(v, "n2")
			v.Self.Formation = map[event.NodeID]string{"n1": "dn1", "n2": "dn2"}
		}, 0},
		"more was promised": {2, func(v *View) { bare(v, "n2"); v.Self.Known = at(4, 51) }, 0},
		"somebody remembers more": {4, func(v *View) {
			bare(v, "n2", "n3")
			h := v.Heard["n4"]
			h.Claim.Known = at(5, 1)
			v.Heard["n4"] = h
		}, 0},
		"an older copy has more": {4, func(v *View) {
			bare(v, "n2", "n3")
			h := v.Heard["n2"]
			h.Claim.Last = at(4, 60)
			v.Heard["n2"] = h
		}, 0},
	} {
		v := pool(c.voters)
		c.change(&v)
		r := v.Rally()
		if c.lost == 0 {
			if r != nil {
				t.Errorf("%s: %+v", name, r)
			}
			continue
		}
		if r == nil || len(r.Lost) != c.lost || r.Floor != 7 {
			t.Fatalf("%s: %+v", name, r)
		}
		called := v.Heard["n2"].Claim
		if r.Follows(called, 7) || !r.Follows(called, 8) {
			t.Errorf("%s: votes must count in terms after 7 only", name)
		}
		called.Process = "a later start"
		if r.Follows(called, 8) {
			t.Errorf("%s: a process votes although the rally does not name it", name)
		}
	}
}

// When a node that the operator wants to continue the pool must not do so.
func TestRevived(t *testing.T) {
	change := func(v *View, id event.NodeID, f func(*Claim)) {
		h := v.Heard[id]
		f(&h.Claim)
		v.Heard[id] = h
	}
	for name, c := range map[string]struct {
		change func(*View)
		why    string // part of it; empty: it continues the pool
		wait   bool
	}{
		"nobody answers":                 {func(v *View) { clear(v.Heard) }, "", false},
		"the others lost their disks":    {func(*View) {}, "", false},
		"one leads":                      {func(v *View) { change(v, "n3", func(c *Claim) { c.Leads = true }) }, "n3 leads it", false},
		"one votes, with this one":       {func(v *View) { change(v, "n3", func(c *Claim) { c.Votes = true }) }, "now that n3 can vote", false},
		"one votes, and this one cannot": {func(v *View) { v.Self.Votes = false; change(v, "n3", func(c *Claim) { c.Votes = true }) }, "", false},
		"a standby does not count":       {func(v *View) { v.Heard["n4"] = Heard{Claim: Claim{Node: "n4", Votes: true}} }, "", false},
		"one was recovered before":       {func(v *View) { change(v, "n3", func(c *Claim) { c.Recovered = at(1004, 51) }) }, "n3 was recovered too", false},
		"a recovery that this log has":   {func(v *View) { change(v, "n3", func(c *Claim) { c.Recovered = at(2, 9) }) }, "", false},
		"one with the same log asks too": {func(v *View) { change(v, "n3", func(c *Claim) { c.Recovers = true }) }, "", true},
		"one with a longer log asks too": {func(v *View) { change(v, "n3", func(c *Claim) { c.Recovers, c.Last = true, at(4, 51) }) }, "n3 was recovered too", false},
		"the first of two equal ones": {func(v *View) {
			v.Self.Node, v.Heard = "n2", map[event.NodeID]Heard{"n1": {Claim: Claim{Node: "n1", Recovers: true, Last: v.Self.Last}}}
		}, "n1 was recovered too", false},
		"one of another pool": {func(v *View) { v.Self.Pool = "a"; change(v, "n3", func(c *Claim) { c.Leads, c.Pool = true, "b" }) }, "", false},
	} {
		v := pool(3)
		v.Self.Votes = true
		c.change(&v)
		why, wait := v.Revived(func(p Position) bool { return p == at(2, 9) })
		if (why == "") != (c.why == "") || !strings.Contains(why, c.why) || wait != c.wait {
			t.Errorf("%s: %q, wait %t", name, why, wait)
		}
	}
}

func TestStranded(t *testing.T) {
	lose := func(v *View, ids ...event.NodeID) {
		for _, id := range ids {
			h := v.Heard[id]
			h.Claim.Earned, h.Claim.Last = false, Position{}
			v.Heard[id] = h
		}
	}
	for name, c := range map[string]struct {
		voters int
		change func(*View)
		want   []event.NodeID
	}{
		"nothing is lost":       {3, func(*View) {}, nil},
		"one of three":          {3, func(v *View) { lose(v, "n2") }, nil},
		"two of three":          {3, func(v *View) { lose(v, "n2", "n3") }, []event.NodeID{"n2", "n3"}},
		"two of four, all here": {4, func(v *View) { lose(v, "n2", "n3") }, nil},
		"two of four, one away": {4, func(v *View) { lose(v, "n2", "n3"); delete(v.Heard, "n4") }, []event.NodeID{"n2", "n3"}},
		"copies everywhere": {3, func(v *View) {
			lose(v, "n2", "n3")
			v.Self.Earned, v.Self.Lost = false, true
		}, []event.NodeID{"n1", "n2", "n3"}},
		"a new pool": {3, func(v *View) { lose(v, "n2", "n3"); v.Self.Earned = false }, nil},
		"a pool that is just formed": {3, func(v *View) {
			lose(v, "n2", "n3")
			v.Self.Formation = map[event.NodeID]string{"n1": "dn1", "n2": "dn2", "n3": "dn3"}
		}, nil},
	} {
		v := pool(c.voters)
		c.change(&v)
		if got := v.Stranded(); !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

func TestReadmit(t *testing.T) {
	type input struct {
		claim                  Claim
		voter, current, spared bool
	}
	for name, c := range map[string]struct {
		in   input
		want Step
	}{
		"it has its vote":           {input{Claim{Earned: true}, true, true, true}, Wait},
		"it catches up":             {input{Claim{Lost: true}, true, false, true}, Wait},
		"the pool needs the vote":   {input{Claim{Lost: true}, true, true, false}, Wait},
		"the old vote goes":         {input{Claim{Lost: true}, true, true, true}, Demote},
		"it is told":                {input{Claim{Lost: true}, false, true, true}, Tell},
		"it gets the vote back":     {input{Claim{Lost: true, Out: 9}, false, true, true}, Promote},
		"a standby stays one":       {input{Claim{Out: 9}, false, true, true}, Wait},
		"it has not noticed yet":    {input{Claim{Lost: true, Out: 9}, true, true, true}, Wait},
		"it does not know its loss": {input{Claim{}, true, true, true}, Wait},
	} {
		if got := Readmit(c.in.claim, c.in.voter, c.in.current, c.in.spared); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

// Which nodes agree with each other.
func TestSides(t *testing.T) {
	for pairs, want := range map[string]string{
		"12":                "[1] [2]",
		"12 13":             "[1] [2 3]",
		"31 32":             "[3] [1 2]",
		"14 15 24 25":       "[1 2] [4 5]",
		"14 15 24 25 34 35": "[4 5] [1 2 3]",
		"12 13 23":          "",
		"":                  "",
	} {
		claims := map[event.NodeID]Claim{}
		for _, id := range []event.NodeID{"1", "2", "3", "4", "5"} {
			claims[id] = Claim{Node: id, Disk: Disk{ID: "disk " + string(id)}, Contradicts: map[event.NodeID]string{}}
		}
		for _, pair := range strings.Fields(pairs) {
			claims[event.NodeID(pair[:1])].Contradicts[event.NodeID(pair[1:])] = "disk " + pair[1:]
		}
		got := ""
		if few, many, ok := Sides(claims); ok {
			got = fmt.Sprint(few, " ", many)
		}
		if got != want {
			t.Errorf("%q: %s, want %s", pairs, got, want)
		}
	}
}

// Whose events a pool with two histories cannot use.
func TestAstray(t *testing.T) {
	for name, c := range map[string]struct {
		contradictions string // pairs of nodes
		leader         event.NodeID
		lost           string // nodes that have lost their votes
		want           []event.NodeID
		doubted        string // nodes that may have wrong disks
	}{
		"one of five":                        {"15 25 35 45", "", "", []event.NodeID{"5"}, ""},
		"two of five":                        {"14 15 24 25 34 35", "", "", []event.NodeID{"4", "5"}, ""},
		"one against one":                    {"15", "", "", nil, ""},
		"one against the leader":             {"15", "1", "", []event.NodeID{"5"}, ""},
		"one against one, and a third leads": {"15", "2", "", nil, ""},
		"one against four, and two can vote": {"15 25 35 45", "", "12", nil, ""},
		"one against four who may be wrong":  {"15 25 35 45", "", "", nil, "1234"},
	} {
		claims, voters := map[event.NodeID]Claim{}, []event.NodeID{"1", "2", "3", "4", "5"}
		for _, id := range voters {
			claims[id] = Claim{Node: id, Disk: Disk{ID: "disk " + string(id)}, Leads: id == c.leader, Earned: !strings.Contains(c.lost, string(id)), Doubted: strings.Contains(c.doubted, string(id)), Contradicts: map[event.NodeID]string{"2": "an earlier disk"}}
		}
		for _, pair := range strings.Fields(c.contradictions) {
			claims[event.NodeID(pair[:1])].Contradicts[event.NodeID(pair[1:])] = "disk " + pair[1:]
		}
		if got := Astray(claims, voters); !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
