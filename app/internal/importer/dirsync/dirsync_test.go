package dirsync

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"parley/internal/admin/dirimport"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/transfer/importer"
)

// world is a small directory in which much collides. Units, groups and people are numbers.
type world struct {
	rng                   *rand.Rand
	units, groups, people []thing
}

type thing struct {
	there, off bool
	name       int    // of a person: also the address
	unit       int    // -1: the top
	in         []bool // by group
}

const size = 6

func id(kind, n int) string { return fmt.Sprintf("%08x-0000-4000-8000-%012x", kind, n) }

// change draws some things anew.
func (w *world) change(share float64) {
	for kind, all := range [][]thing{w.units, w.groups, w.people} {
		for i := range all {
			if w.rng.Float64() >= share {
				continue
			}
			t := thing{there: w.rng.IntN(6) > 0, off: w.rng.IntN(6) == 0, name: all[i].name, unit: w.rng.IntN(size+1) - 1, in: make([]bool, size)}
			for g := range t.in {
				t.in[g] = w.rng.IntN(5) == 0
			}
			other := w.rng.IntN(len(all))
			if all[i] = t; kind == 0 && slices.Contains(w.above(t.unit, i), i) {
				all[i].unit = -1
			}
			if w.rng.IntN(3) == 0 {
				all[i].name, all[other].name = all[other].name, all[i].name
			}
		}
	}
}

// above returns a unit and those that contain it, up to stop.
func (w *world) above(unit, stop int) (out []int) {
	for ; unit >= 0; unit = w.units[unit].unit {
		if out = append(out, unit); unit == stop {
			break
		}
	}
	return out
}

func (w *world) dn(typ string, t thing) string {
	name := fmt.Sprint(typ, t.name)
	for _, u := range w.above(t.unit, -1) {
		if w.units[u].there {
			name += fmt.Sprint(",OU=u", w.units[u].name)
		}
	}
	return name + ",DC=test"
}

func (w *world) listing(t testing.TB) *dirimport.Listing {
	l := dirimport.NewListing(dirimport.Options{})
	for kind, all := range [][]thing{w.units, w.groups, w.people} {
		for _, i := range w.rng.Perm(len(all)) {
			if !all[i].there {
				continue
			}
			l.Value("entryUUID", id(kind, i))
			l.Value("objectClass", []string{"organizationalUnit", "group", "person"}[kind])
			if kind == 2 {
				l.Value("mail", fmt.Sprintf("p%d@test", all[i].name))
				l.Value("displayName", fmt.Sprint("p", i))
				l.Value("nsAccountLock", fmt.Sprint(all[i].off))
			}
			for typ, members := range map[string][]thing{"CN=g": w.groups, "CN=p": w.people} {
				for _, m := range members {
					if kind == 1 && m.there && m.in[i] {
						l.Value("member", w.dn(typ, m))
					}
				}
			}
			if err := l.Entry(w.dn([]string{"OU=u", "CN=g", "CN=p"}[kind], all[i])); err != nil {
				t.Fatal(err)
			}
		}
	}
	l.End()
	return l
}

// reach returns the groups and units that an enabled person is in, by the world alone.
func (w *world) reach(p thing) (out []string) {
	var climb func(thing)
	climb = func(t thing) {
		for g, in := range t.in {
			if name := "group:" + id(1, g); in && w.groups[g].there && !slices.Contains(out, name) {
				out = append(out, name)
				climb(w.groups[g])
			}
		}
	}
	climb(p)
	for _, u := range w.above(p.unit, -1) {
		if w.units[u].there {
			out = append(out, "ou:"+id(0, u))
		}
	}
	slices.Sort(out)
	return out
}

// reach returns the same of a pool, and whether the person may chat.
func reach(s *chat.State, person int) (out []string, on bool) {
	u, ok := s.UserByID(event.UserID(id(2, person)))
	if !ok || !s.Enabled(u.URI) {
		return nil, false
	}
	for _, p := range s.Directory().Containing(u.URI) {
		if strings.HasPrefix(string(p), "group:") || strings.HasPrefix(string(p), "ou:") {
			out = append(out, string(p))
		}
	}
	return out, true
}

// check changes a world several times. Each run must make the pool agree with it, also after one that was cut short, and no step may
// leave anybody between the old and the new rights.
func check(t testing.TB, seed uint64) {
	w := &world{rng: rand.New(rand.NewPCG(seed, 1)), units: make([]thing, size), groups: make([]thing, size), people: make([]thing, 2*size)}
	for _, all := range [][]thing{w.units, w.groups, w.people} {
		for i := range all {
			all[i] = thing{name: i, unit: -1}
		}
	}
	s, ids := chat.NewState(), 0
	newID := func() string { ids++; return id(9, ids) }
	do := func(c chat.Command) {
		if _, err := importer.Try(s, chat.Origin{By: "admin:root", Trusted: true}, c, s.At()+1, newID); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
	compare := func() *Plan {
		src, _ := s.Source("corp")
		small := []limits{{1, 1}, {2 * rowWeight, 5 * rowWeight}, {3 * rowWeight, usual.tied}, usual}[seed%4]
		p, err := Compare(s.Clone(), w.listing(t), Options{Source: src, Now: s.At() + 1, NewID: newID, limits: small})
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		return p
	}
	do(&chat.FormPool{Domain: "test", PoolURI: "sip:parley@test"})
	do(&chat.SetDirectory{Directory: "corp", Info: event.DirectoryInfo{URL: "u", BindDN: "b", Base: "DC=test"}, Secret: event.Secret{Sealed: []byte{1}}})
	var denied []event.Principal
	for round := range 8 {
		w.change([]float64{1, .1, .4}[round%3])
		before, planned := s.Clone(), compare()
		steps := planned.Steps
		asksToPause := strings.Contains(fmt.Sprint(planned.Report.Questions), "too large for one step")
		cut := len(steps) > 0 && w.rng.IntN(4) == 0
		if cut {
			steps = steps[:w.rng.IntN(len(steps))]
		}
		for n, step := range steps {
			do(step)
			for i, p := range w.people {
				has, on := reach(s, i)
				had, wasOn := reach(before, i)
				want, wantOn := w.reach(p), p.there && !p.off
				if wasOn && wantOn && !on && !asksToPause {
					t.Fatalf("seed %d, round %d, step %d: person %d is disabled", seed, round, n, i)
				}
				_, known := before.UserByID(event.UserID(id(2, i)))
				if !known { // a newcomer is in what is denied at once, and in the other groups later
					want = slices.DeleteFunc(want, func(g string) bool { return !slices.Contains(has, g) && !slices.Contains(denied, event.Principal(g)) })
				}
				if on && !(wasOn && slices.Equal(has, had)) && !(wantOn && slices.Equal(has, want)) {
					t.Fatalf("seed %d, round %d, step %d: person %d is in %v; before %v (%v), after %v (%v)", seed, round, n, i, has, had, wasOn, want, wantOn)
				}
			}
		}
		if cut {
			continue
		}
		if events := int(s.Offset() - before.Offset()); events != planned.Report.Changed {
			t.Fatalf("seed %d, round %d: %d events, and the report says %d", seed, round, events, planned.Report.Changed)
		}
		for i, p := range w.people {
			u, _ := s.UserByID(event.UserID(id(2, i)))
			if has, on := reach(s, i); on != (p.there && !p.off) || on && (!slices.Equal(has, w.reach(p)) || u.URI.Address() != fmt.Sprintf("p%d@test", p.name)) {
				t.Fatalf("seed %d, round %d: person %d is %s (%v) in %v; want %+v in %v", seed, round, i, u.URI, on, has, p, w.reach(p))
			}
		}
		if again := compare(); len(again.Steps) > 0 {
			t.Fatalf("seed %d, round %d: the next run has changes: %q", seed, round, again.Report.Changes)
		}
		if g := event.GroupID(id(1, round%size)); s.Directory().Group(g) != nil && len(denied) < 2 {
			denied = append(denied, event.GroupPrincipal(g))
			do(&chat.CreateCategory{Info: event.CategoryInfo{Name: fmt.Sprint(round), Denied: denied}})
		}
	}
}

func TestRuns(t *testing.T) {
	for seed := range uint64(40) {
		check(t, seed)
	}
}

// office is a pool with the directory of a world that has one unit, one group and two people.
type office struct {
	*world
	t *testing.T
	s *chat.State
}

func newOffice(t *testing.T) office {
	one := func(name int) thing { return thing{there: true, name: name, unit: -1, in: make([]bool, size)} }
	o := office{&world{rng: rand.New(rand.NewPCG(1, 1)), units: []thing{one(0)}, groups: []thing{one(0)}, people: []thing{one(0), one(1)}}, t, chat.NewState()}
	o.do(&chat.FormPool{Domain: "test", PoolURI: "sip:p9@test"})
	o.do(&chat.SetDirectory{Directory: "corp", Info: event.DirectoryInfo{URL: "u", BindDN: "b", Base: "DC=test"}, Secret: event.Secret{Sealed: []byte{1}}})
	return o
}

func (o office) newID() string { return id(9, int(o.s.Offset())) }

func (o office) do(c chat.Command) {
	o.t.Helper()
	if _, err := importer.Try(o.s, chat.Origin{By: "admin:root", Trusted: true}, c, o.s.At()+1, o.newID); err != nil {
		o.t.Fatal(err)
	}
}

// run confirms all questions.
func (o office) run() *Plan {
	o.t.Helper()
	src, _ := o.s.Source("corp")
	p, err := Compare(o.s.Clone(), o.listing(o.t), Options{Source: src, Now: o.s.At() + 1, NewID: o.newID})
	if err != nil {
		o.t.Fatal(err)
	}
	for _, step := range p.Steps {
		o.do(step)
	}
	return p
}

// Who gets out of what is denied while disabled causes the question when enabled again, and not before.
func TestOutOfDeniedWhileDisabled(t *testing.T) {
	for _, denied := range []string{"group:" + id(1, 0), "ou:" + id(0, 0)} {
		for _, deleted := range []bool{false, true} {
			o := newOffice(t)
			p := &o.people[0]
			p.unit, p.in[0] = 0, true
			o.run()
			o.do(&chat.CreateCategory{Info: event.CategoryInfo{Name: "Markets", Denied: []event.Principal{event.Principal(denied)}}})
			p.there, p.off, p.unit, p.in[0] = !deleted, true, -1, false
			if first, second := o.run(), o.run(); len(first.Report.Questions) > 0 || first.Report.Disabled != 1 || len(second.Steps) > 0 {
				t.Errorf("%s: %+v, then %+v", denied, first.Report, second.Report)
			}
			p.there, p.off = true, false
			if q := o.run().Report.Questions; len(q) != 1 || !strings.HasSuffix(q[0], "no longer be in it: sip:p0@test") {
				t.Errorf("%s, deleted %t: %q", denied, deleted, q)
			}
		}
	}
}

func TestThousandsMoveWithTheirUnitInOneStep(t *testing.T) {
	suite.Long(t)
	o := newOffice(t)
	o.units = append(o.units, thing{there: true, name: 1, unit: -1})
	o.people = make([]thing, 8000)
	in := make([]bool, size)
	for i := range o.people {
		o.people[i] = thing{there: true, name: 10 + i, in: in}
	}
	o.run()
	o.units[0].unit = 1
	in[0] = true
	if p := o.run(); len(p.Steps) != 1 || len(p.Report.Questions) > 0 || p.Report.Joined != len(o.people) {
		t.Errorf("%d steps, %d joins, questions %q", len(p.Steps), p.Report.Joined, p.Report.Questions)
	}
}

func TestImportedAccountWithAnotherName(t *testing.T) {
	for name, questions := range map[string]int{"Somebody Else": 1, "P0": 0} {
		o := newOffice(t)
		o.do(&chat.CreateUser{User: "sip:p0@test", Info: event.UserInfo{ID: event.MakeUserID("U1"), DisplayName: name}})
		if q := o.run().Report.Questions; len(q) != questions {
			t.Errorf("%s: %q", name, q)
		}
	}
}

func TestThePoolsAddressIsOdd(t *testing.T) {
	o := newOffice(t)
	o.people[1].name = 9
	if r := o.run().Report; r.Odd != 1 || r.Accounts != 1 {
		t.Errorf("%+v", r)
	}
}

func FuzzRuns(f *testing.F) {
	f.Add(uint64(1000))
	f.Fuzz(func(t *testing.T, seed uint64) { check(t, seed) })
}

// No text in an entry ends a run.
func FuzzEntries(f *testing.F) {
	f.Add("CN=a\\0A+b=c,OU= ,DC=x,O=y", "sip:A b@test", "\xff\x00\u200b", "cn=S-1-5#'1'B")
	f.Add("", "a@b", "", "")
	f.Add("OU=x,OU=x,OU=X", "a@b", " ", "CN=g,OU=x,OU=x,OU=X")
	f.Fuzz(func(t *testing.T, name, address, text, member string) {
		l := dirimport.NewListing(dirimport.Options{})
		for kind, class := range []string{"organizationalUnit", "group", "person"} {
			for _, a := range [][2]string{{"objectClass", class}, {"entryUUID", id(kind, 0)}, {"mail", address}, {"description", text}, {"sn", text}, {"uniqueMember", member}, {"modifyTimestamp", text}} {
				l.Value(a[0], a[1])
			}
			if err := l.Entry([]string{"", "CN=g,", "CN=" + text + ","}[kind] + name); err != nil {
				return // the same name twice
			}
		}
		l.End()
		s, ids := chat.NewState(), 0
		newID := func() string { ids++; return id(9, ids) }
		for _, c := range []chat.Command{&chat.FormPool{Domain: "test", PoolURI: "sip:parley@test"},
			&chat.SetDirectory{Directory: "corp", Info: event.DirectoryInfo{URL: "u", BindDN: "b", Base: "DC=test"}, Secret: event.Secret{Sealed: []byte{1}}}} {
			if _, err := importer.Try(s, chat.Origin{By: "admin:root", Trusted: true}, c, 1, newID); err != nil {
				t.Fatal(err)
			}
		}
		for run := range 2 {
			src, _ := s.Source("corp")
			if p, err := Compare(s, l, Options{Source: src, Now: 1, NewID: newID}); err != nil || run > 0 && len(p.Steps) > 0 {
				t.Fatalf("run %d: %v, %+v", run, err, p)
			}
		}
	})
}

func TestNoEntryGetsTheAccountOfAGuest(t *testing.T) {
	const guest = "sip:p0@test"
	o := newOffice(t)
	o.do(&chat.CreateUser{User: guest, Info: event.UserInfo{DisplayName: "P0", GuestUntil: 1 << 62}})
	before, _ := o.s.User(guest)
	o.people[0].in[0] = true
	report := o.run().Report
	after, _ := o.s.User(guest)
	if after.Info != before.Info || report.Accounts != 1 || !strings.Contains(fmt.Sprint(report.SetAside), "guest") {
		t.Errorf("the guest is now %+v: %+v", after.Info, report)
	}
	if !o.s.Directory().Contains(chat.AllGuests, guest) {
		t.Error("the guest has left the group of guests")
	}
}
