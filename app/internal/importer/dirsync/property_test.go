package dirsync

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/dirimport"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory/bulk"
	"parley/webfront/transfer/importer"
)

// source is a generated directory: a world, odd entries, and times of change.
type source struct {
	world
	stamps map[string]entryStamp // by id
	mark   event.DirectoryMark
}

type entryStamp struct {
	content string
	at      time.Time
}

func (s *source) clone() source {
	c := *s
	c.stamps = maps.Clone(s.stamps)
	for _, things := range []*[]thing{&c.units, &c.groups, &c.people} {
		*things = slices.Clone(*things)
		for i := range *things {
			(*things)[i].in = slices.Clone((*things)[i].in)
		}
	}
	return c
}

// oddEntries get no account. Each is a member of the groups with an even number, as are two names without an entry.
var oddEntries = map[string][]string{
	"CN=pc,DC=test":      {"objectClass", "computer", "entryUUID", id(3, 0)},
	"CN=printer,DC=test": {"objectClass", "printQueue", "entryUUID", id(3, 1)},
	"CN=service,DC=test": {"objectClass", "person", "entryUUID", id(3, 2)},
	"CN=no id,DC=test":   {"objectClass", "person", "mail", "noid@test"},
	"CN=spaces,DC=test":  {"objectClass", "person", "entryUUID", id(3, 3), "mail", "not an address"},
	"CN=pool,DC=test":    {"objectClass", "person", "entryUUID", id(3, 4), "mail", "parley@test"},
	"CN=nobody,DC=test":  {"objectClass", "group", "member", "CN=pc,DC=test"},
}

// read returns the listing, and the totals that its report must have.
func (s *source) read(t testing.TB, now time.Time) (l *dirimport.Listing, entries, members adminapi.DirectoryTotals) {
	l = dirimport.NewListing(dirimport.Options{Base: "DC=test"})
	send := func(dn string, values []string) {
		for i := 0; i < len(values); i += 2 {
			l.Value(values[i], values[i+1])
			if values[i] == "member" {
				members.Total++
			}
		}
		entries.Total++
		if err := l.Entry(dn); err != nil {
			t.Fatal(err)
		}
	}
	for kind, things := range [][]thing{s.units, s.groups, s.people} {
		for i, it := range things {
			if !it.there {
				delete(s.stamps, id(kind, i))
				continue
			}
			dn := s.dn([]string{"OU=u", "CN=g", "CN=p"}[kind], it)
			class := []string{"organizationalUnit", "group", "person"}[kind]
			values := []string{"entryUUID", id(kind, i), "objectClass", class}
			switch class {
			case "group":
				own, importable := s.memberValues(i)
				values, members.Imported = append(values, own...), members.Imported+importable
			case "person":
				values = append(values, "mail", fmt.Sprintf("p%d@test", it.name), "nsAccountLock", fmt.Sprint(it.off))
			}
			if content := fmt.Sprint(dn, values); s.stamps[id(kind, i)].content != content {
				s.stamps[id(kind, i)] = entryStamp{content, now}
			}
			send(dn, append(values, "modifyTimestamp", s.stamps[id(kind, i)].at.Format("20060102150405Z")))
			entries.Imported++
		}
	}
	for _, dn := range slices.Sorted(maps.Keys(oddEntries)) {
		send(dn, oddEntries[dn])
	}
	l.Mark = s.mark
	l.End()
	entries.Skipped, members.Skipped = entries.Total-entries.Imported, members.Total-members.Imported
	return l, entries, members
}

// memberValues returns the members of a group as attributes and values, and how many of them a pool can take.
func (s *source) memberValues(group int) (values []string, importable int) {
	for kind, things := range [][]thing{s.groups, s.people} {
		for i, m := range things {
			if !m.there || !m.in[group] {
				continue
			}
			values = append(values, "member", s.dn([]string{"CN=g", "CN=p"}[kind], m))
			if kind == 1 || i != group {
				importable++
			}
		}
	}
	if group%2 == 0 {
		for _, dn := range append(slices.Sorted(maps.Keys(oddEntries)), "CN=deleted,DC=test", "CN=far,DC=other") {
			values = append(values, "member", dn)
		}
	}
	return values, importable
}

// upset makes a large change of a kind that needs a confirmation, or none.
func (s *source) upset(backup source) {
	some := s.rng.Perm(len(s.people))[:6+s.rng.IntN(8)]
	switch s.rng.IntN(9) {
	case 0:
		for _, i := range some {
			s.people[i].off = true
		}
	case 1:
		unit := s.rng.IntN(size)
		for _, things := range [][]thing{s.people, s.groups} {
			for i := range things {
				things[i].there = things[i].there && !slices.Contains(s.above(things[i].unit, -1), unit)
			}
		}
		s.units[unit].there = false
	case 2:
		for _, it := range slices.Concat(s.people, s.groups) {
			clear(it.in)
		}
	case 3:
		first := s.people[some[0]].name
		for n, i := range some[1:] {
			s.people[some[n]].name = s.people[i].name
		}
		s.people[some[len(some)-1]].name = first
	case 4:
		for _, it := range s.people {
			it.in[0], it.in[1] = it.in[1], it.in[0]
		}
	case 5:
		mark := s.mark
		*s = backup.clone()
		s.mark = mark
		if s.rng.IntN(2) == 0 {
			s.mark.Invocation += "'"
		}
	}
}

// modelRoom is a room as the naive model sees it: for whom it is, and whom its category allows and denies.
type modelRoom struct {
	id                      event.RoomID
	member, allowed, denied string
}

func (r modelRoom) admits(in []string) bool {
	allowed := r.allowed == "*" || slices.Contains(in, r.allowed)
	return allowed && slices.Contains(in, r.member) && !slices.Contains(in, r.denied)
}

// trial is a pool that follows a source.
type trial struct {
	testing.TB
	source
	state *chat.State
	ids   int
	now   time.Time
	rooms []modelRoom
	sides []string

	limits limits
}

func (x *trial) newID() string {
	x.ids++
	return id(9, x.ids)
}

func (x *trial) do(c chat.Command) {
	x.Helper()
	root := chat.Origin{By: "admin:root", Trusted: true}
	if _, err := importer.Try(x.state, root, c, x.state.At()+1, x.newID); err != nil {
		x.Fatal(err)
	}
}

// compare plans a sync, and checks its totals.
func (x *trial) compare() *Plan {
	list, entries, members := x.read(x, x.now)
	src, _ := x.state.Source("corp")
	p, err := Compare(x.state.Clone(), list, Options{Source: src, Now: x.state.At() + 1, NewID: x.newID,
		ReadAt: event.Time(x.now.UnixNano()), limits: x.limits})
	if err != nil {
		x.Fatal(err)
	}
	for _, totals := range [][2]adminapi.DirectoryTotals{{p.Report.Entries, entries}, {p.Report.Members, members}} {
		got, want, explained := totals[0], totals[1], 0
		for _, reason := range got.Reasons {
			explained += reason.Count
		}
		if got.Total != want.Total || got.Imported != want.Imported ||
			got.Skipped != want.Skipped || explained != want.Skipped {
			x.Fatalf("the totals are %+v, want %+v", got, want)
		}
	}
	return p
}

// newTrial makes a pool of 24 people, with a barrier between the first two groups, and rooms in categories that allow
// and deny groups and units.
func newTrial(t testing.TB, seed uint64) *trial {
	x := &trial{TB: t, state: chat.NewState(), now: time.Date(2024, 1, 1, 0, 0, 0, 0, time.UTC)}
	x.rng, x.stamps = rand.New(rand.NewPCG(seed, 2)), map[string]entryStamp{}
	x.mark = event.DirectoryMark{Server: "dc1", Invocation: "first", USN: 1}
	var all []string
	for i := range size {
		x.units = append(x.units, thing{there: true, name: i, unit: x.rng.IntN(i+1) - 1})
		x.groups = append(x.groups, thing{there: true, name: i, unit: x.rng.IntN(size), in: make([]bool, size)})
		all = append(all, "group:"+id(1, i), "ou:"+id(0, i))
	}
	x.groups[2].in[3] = true
	for i := range 4 * size {
		in := []bool{i%3 == 0, i%3 == 1}
		for len(in) < size {
			in = append(in, x.rng.IntN(3) == 0)
		}
		x.people = append(x.people, thing{there: i < 20, name: i, unit: x.rng.IntN(size), in: in})
	}
	x.do(&chat.FormPool{Domain: "test", PoolURI: "sip:parley@test"})
	x.do(&chat.SetDirectory{Directory: "corp", Info: event.DirectoryInfo{URL: "u", BindDN: "b", Base: "DC=test"},
		Secret: event.Secret{Sealed: []byte{1}}})
	x.apply(x.compare())
	denied := []string{all[x.rng.IntN(len(all))], all[x.rng.IntN(len(all))], "domain:other"}
	for i := range 2 * len(all) {
		r := modelRoom{event.RoomID(id(7, i)), all[i/2], all[x.rng.IntN(len(all))], denied[i%3]}
		if i%2 == 0 || r.allowed == r.denied {
			r.allowed = "*"
		}
		category := event.CategoryID(id(8, i))
		x.do(&chat.CreateCategory{ID: category, Info: event.CategoryInfo{Name: fmt.Sprint(i),
			Allowed: []event.Principal{"*"}}})
		x.do(&chat.CreateRoom{ID: r.id, Info: event.RoomInfo{Name: fmt.Sprint("r", i), Category: category},
			Access: []event.Access{{Principal: event.Principal(r.member), Role: event.RoleMember}}})
		x.do(&chat.ChangeCategory{ID: category, Info: event.CategoryInfo{Name: fmt.Sprint(i),
			Allowed: []event.Principal{event.Principal(r.allowed)},
			Denied:  []event.Principal{event.Principal(r.denied)}}})
		x.rooms = append(x.rooms, r)
	}
	if seed%2 == 0 {
		x.sides = []string{all[0], all[2]}
		x.do(&chat.SetWall{Info: event.WallInfo{Name: "deals", A: event.Principal(all[0]), B: event.Principal(all[2])}})
	}
	return x
}

func (x *trial) apply(p *Plan) {
	for _, step := range p.Steps {
		x.do(step)
	}
}

// checkAccess compares the pool with the source. before is the pool before a sync that waits for a confirmation, whose
// access may last; nil after a complete sync.
func (x *trial) checkAccess(before *chat.State) {
	for i, person := range x.people {
		has, enabled := reach(x.state, i)
		if !enabled {
			continue
		}
		var given [][]string
		if person.there && !person.off {
			given = append(given, x.reach(person))
		}
		if before != nil {
			if had, was := reach(before, i); was {
				given = append(given, had)
			}
		}
		keepsSides := func(in []string) bool {
			return !slices.ContainsFunc(x.sides, func(s string) bool {
				return slices.Contains(in, s) && !slices.Contains(has, s)
			})
		}
		if !slices.ContainsFunc(given, keepsSides) {
			x.Fatalf("person %d is enabled, and in %v; the pool and the source give %v", i, has, given)
		}
		u, _ := x.state.UserByID(event.UserID(id(2, i)))
		for _, r := range x.rooms {
			if x.state.Rights(r.id, u.URI).Join && !slices.ContainsFunc(given, r.admits) {
				x.Fatalf("person %d gets into %+v through %v; the pool and the source give %v", i, r, has, given)
			}
		}
	}
}

// checkLeavers wants everybody out whose entry is disabled. Somebody who is missing may stay if a question about
// disabling names them, or if the directory may be an older copy.
func (x *trial) checkLeavers(before *chat.State, questions []question) {
	for i, person := range x.people {
		if _, enabled := reach(x.state, i); !enabled || person.there && !person.off {
			continue
		}
		u, _ := before.UserByID(event.UserID(id(2, i)))
		excused := slices.ContainsFunc(questions, func(q question) bool {
			names := slices.Contains(q.concerns, string(u.URI)) ||
				slices.Contains(q.concerns, fmt.Sprintf("sip:p%d@test", person.name))
			return !person.there && (q.topic == "disabled" && names || q.topic == "older copy")
		})
		if !excused {
			x.Fatalf("leaver %d (%+v) may still chat", i, person)
		}
	}
}

// checkWaiting changes a directory several times, and confirms only some of the syncs. It counts the topics of the
// questions.
func checkWaiting(t testing.TB, seed uint64, topics map[string]int) {
	x := newTrial(t, seed)
	backup := x.clone()
	for round := range 6 {
		t.Log("seed", seed, "round", round)
		x.now = x.now.Add(time.Hour)
		x.upset(backup)
		x.change(0.08)
		complete := x.compare()
		if questions := complete.comparison.questions; len(questions) > 0 {
			for _, q := range questions {
				topics[strings.Fields(q.topic)[0]]++
			}
			complete = x.wait(complete)
			if x.rng.IntN(2) == 0 {
				continue
			}
		}
		x.apply(complete)
		x.checkAccess(nil)
		if again := x.compare(); len(again.Steps) > 0 {
			t.Fatalf("the next sync has changes: %q", again.Report.Changes)
		}
	}
}

// wait makes syncs that nobody confirms, and returns the complete plan that is left.
func (x *trial) wait(complete *Plan) *Plan {
	first := x.state.Clone()
	for range 2 {
		questions := complete.comparison.questions
		part, err := complete.HoldBack()
		if err != nil {
			x.Fatal(err)
		}
		x.Log(complete.Report.Questions, part.Report.Meanwhile)
		x.apply(part)
		x.checkAccess(first)
		x.checkLeavers(first, questions)
		complete = x.compare()
		// Deleted people stay in a denied unit that was deleted with them. Then only the unit's end is left.
		isOtherChange := func(it *item) bool { return it.changes() && (it.kind != bulk.KindUnit || it.entry != nil) }
		if len(complete.Steps) == 0 || !slices.ContainsFunc(complete.comparison.all(), isOtherChange) {
			break // only what takes access away had been left
		}
		if complete.Report.Confirm != part.Report.Confirm {
			x.Fatalf("%q has become %q without an answer", part.Report.Questions, complete.Report.Questions)
		}
	}
	return complete
}

func TestSyncsThatWaitNeverWidenAccess(t *testing.T) {
	topics := map[string]int{}
	for seed := range uint64(30) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { checkWaiting(t, seed, topics) })
	}
	for _, topic := range []string{"older", "disabled", "emptied", "renamed", "denied", "lose", "no"} {
		if topics[topic] == 0 {
			t.Errorf("no sync has asked about %q: %v", topic, topics)
		}
	}
}

func TestOversizedMoveWaitsButLeaversDoNot(t *testing.T) {
	x := newTrial(t, 1)
	x.limits = limits{step: rowWeight, tied: 2 * rowWeight}
	x.groups[0].in[4] = true
	for _, person := range x.people {
		person.in[5] = true
	}
	x.people[0].off = true
	before := x.state.Clone()
	part, err := x.compare().HoldBack()
	if err != nil || !strings.Contains(fmt.Sprint(part.Report.Questions), "too large for one step") {
		t.Fatalf("%v: %+v", err, part)
	}
	for _, step := range part.Steps {
		x.do(step)
		x.checkAccess(before)
		for i, person := range x.people {
			if _, enabled := reach(x.state, i); !enabled && person.there && !person.off {
				t.Fatalf("person %d is disabled without a confirmation", i)
			}
		}
	}
	x.checkLeavers(before, nil)
	rest := x.compare()
	if rest.Report.Confirm != part.Report.Confirm {
		t.Fatalf("%q has become %q without an answer", part.Report.Questions, rest.Report.Questions)
	}
	x.apply(rest)
	x.checkAccess(nil)
}

func FuzzWaiting(f *testing.F) {
	f.Add(uint64(1000))
	f.Fuzz(func(t *testing.T, seed uint64) { checkWaiting(t, seed, map[string]int{}) })
}
