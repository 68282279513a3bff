package chat

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/oldlog"
	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/internal/state"
)

// rowMap is a Saver that keeps the rows, and counts writes without a change.
type rowMap struct {
	rows map[string][]byte
	idle []string // keys written without a change, or deleted although missing
}

func (m *rowMap) Set(k, v []byte) {
	if old, ok := m.rows[string(k)]; ok && bytes.Equal(old, v) {
		m.idle = append(m.idle, fmt.Sprintf("set %x", k))
	}
	m.rows[string(k)] = bytes.Clone(v)
}

func (m *rowMap) Delete(k []byte) {
	if _, ok := m.rows[string(k)]; !ok {
		m.idle = append(m.idle, fmt.Sprintf("delete %x", k))
	}
	delete(m.rows, string(k))
}

func (m *rowMap) all(yield func(k, v []byte) bool) {
	for k, v := range m.rows {
		if !yield([]byte(k), v) {
			return
		}
	}
}

// fataler has the common methods of *testing.T and *rapid.T.
type fataler interface {
	Helper()
	Fatalf(format string, args ...any)
}

// testPool is a State with a clock and a log. Each event passes through the log's codec before it is folded.
type testPool struct {
	t     fataler
	s     *State
	saved rowMap
	now   event.Time
	ids   int
	// standsIn makes do stand in for the earlier release while the pool is outdated: see package oldlog.
	standsIn bool
}

const testDomain = "contoso.test"

var admin = Origin{By: "admin:root", Node: "n1", Trusted: true}

func newPool(t fataler) *testPool {
	return &testPool{t: t, s: NewState(), saved: rowMap{rows: map[string][]byte{}}, now: 1_000}
}

// newPoolIn returns a pool that was formed in a format, and that do continues in it.
func newPoolIn(t fataler, format string) *testPool {
	p := newPool(t)
	p.formIn(format, admin, &FormPool{Domain: testDomain, PoolURI: "sip:parley@" + testDomain})
	p.standsIn = true
	return p
}

// formIn forms the pool as the release of a format did.
func (p *testPool) formIn(format string, o Origin, c *FormPool) []event.Envelope {
	p.t.Helper()
	p.now++
	d, err := Decide(p.s, Request{Origin: o, Command: c}, p.env())
	if err != nil {
		p.t.Fatalf("%v", err)
	}
	return p.commit(oldlog.In(format, d.Events))
}

// goBackTo gives the state an earlier format, which no event can do, and lets do continue in it.
func (p *testPool) goBackTo(format string) {
	p.s.state.Head.Format, p.standsIn = format, true
}

// raiseTo appends the event with which a pool gets a format.
func (p *testPool) raiseTo(format string) {
	p.t.Helper()
	p.now++
	p.commit([]event.Draft{{Meta: event.Meta{By: admin.By}, Event: &event.FormatRaised{Format: format}}})
}

func (p *testPool) decide(r Request) (Decision, error) {
	if !p.standsIn || !p.s.Outdated() {
		return Decide(p.s, r, p.env())
	}
	d, err := Decide(p.s.AsIfUpgraded(), r, p.env())
	d.Events = oldlog.In("v"+p.s.Format(), d.Events)
	return d, err
}

func (p *testPool) env() Env {
	return Env{At: p.now, NewID: func() string {
		p.ids++
		return fmt.Sprintf("00000000-0000-4000-8000-%012x", p.ids)
	}}
}

// do decides, seals, parses and folds.
func (p *testPool) do(o Origin, c Command) ([]event.Envelope, Decision, error) {
	p.t.Helper()
	p.now++
	d, err := p.decide(Request{Origin: o, Command: c})
	if err != nil {
		if _, ok := err.(*Refusal); !ok {
			p.t.Fatalf("%T: error %v is not a refusal", c, err)
		}
		for _, e := range d.Events {
			if e.Event.Kind() != event.KindWallRefused {
				p.t.Fatalf("%T was refused (%v) with the event %s", c, err, e.Event.Kind())
			}
		}
		p.commit(d.Events)
		return nil, d, err
	}
	return p.commit(d.Events), d, nil
}

func (p *testPool) commit(drafts []event.Draft) []event.Envelope {
	p.t.Helper()
	if len(drafts) == 0 {
		return nil
	}
	b := event.Batch{Base: p.s.Offset() + 1, At: p.now, Prev: p.s.Chain(), Events: drafts}
	data, _, err := b.Seal()
	if err != nil {
		p.t.Fatalf("decision cannot be written: %v", err)
	}
	head, bodies, err := event.Split(data)
	if err != nil {
		p.t.Fatalf("%v", err)
	}
	entry, err := event.ParseEntry(head, bodies)
	if err != nil {
		p.t.Fatalf("decision cannot be read: %v", err)
	}
	envelopes, err := entry.Envelopes(p.s.Index() + 1)
	if err != nil {
		p.t.Fatalf("decision cannot be read: %v", err)
	}
	for _, e := range envelopes {
		if err := p.s.Fold(e, &p.saved); err != nil {
			p.t.Fatalf("decision cannot be folded: %v", err)
		}
	}
	return envelopes
}

// must runs a command that must succeed.
func (p *testPool) must(o Origin, c Command) Decision {
	p.t.Helper()
	_, d, err := p.do(o, c)
	if err != nil {
		p.t.Fatalf("%T: %v", c, err)
	}
	return d
}

// checkRows compares the saved rows with the state.
func (p *testPool) checkRows() {
	p.t.Helper()
	if len(p.saved.idle) > 0 {
		p.t.Fatalf("rows written without a change: %s", p.saved.idle)
	}
	all := map[string][]byte{}
	last := []byte{}
	for k, v := range p.s.state.Rows() {
		if bytes.Compare(last, k) >= 0 {
			p.t.Fatalf("row %q comes after %q", k, last)
		}
		last = k
		all[string(k)] = v
	}
	if !maps.EqualFunc(all, p.saved.rows, bytes.Equal) {
		p.t.Fatalf("the rows saved are not the content of the state:\n%q\n%q", p.saved.rows, all)
	}
}

// derived prints what is neither saved nor hashed.
func derived(s *State) string {
	var b strings.Builder
	s.state.RoomNames.Scan(func(k string, v event.RoomID) bool { fmt.Fprintln(&b, k, v); return true })
	s.state.CategoryNames.Scan(func(k string, v event.CategoryID) bool { fmt.Fprintln(&b, k, v); return true })
	numbers := map[directory.Number]event.Principal{}
	for u := range s.state.Dir.Users() {
		numbers[u.Number()] = u.URI
	}
	s.state.RoomTable.Scan(func(r *Room) bool {
		var names []string // numbers differ
		for _, g := range state.AccessOf(r).Shared.List {
			names = append(names, fmt.Sprint(s.state.Dir.Principal(g.To), g.Role))
		}
		for _, g := range state.AccessOf(r).Own.Slots {
			if g == 0 {
				continue
			}
			names = append(names, fmt.Sprint(numbers[g.Number()], g.Role()))
		}
		slices.Sort(names)
		fmt.Fprintln(&b, r.ID, names)
		return true
	})
	for u := range s.state.Dir.Users() {
		fmt.Fprintln(&b, u.URI, s.state.Dir.Containing(u.URI), s.state.Dir.MemberOf(u.URI), s.state.Dir.EntryByName(u.Info.Unit, u.Info.Name))
	}
	for g := range s.state.Dir.Groups() {
		p := event.GroupPrincipal(g.ID)
		fmt.Fprintln(&b, p, s.state.Dir.Containing(p), slices.Collect(s.state.Dir.Members(p)), s.state.Dir.MemberOf(p), s.state.Dir.GroupByName(g.Info.Name).ID,
			s.state.Dir.EntryByName(g.Info.Unit, g.Info.Name))
	}
	for u := range s.state.Dir.Units() {
		p := event.UnitPrincipal(u.ID)
		fmt.Fprintln(&b, p, s.state.Dir.Containing(p), slices.Collect(s.state.Dir.Members(p)), s.state.Dir.UnitByName(u.Info.Parent, u.Info.Name).ID)
	}
	fmt.Fprintln(&b, s.state.Memory.Len(), s.state.Memory.Oldest())
	for room := range s.Rooms() {
		for user := range s.state.Markers(room.ID) {
			fmt.Fprintln(&b, s.Mark(user, room.ID))
		}
	}
	s.state.SettingsIn.Scan(func(p *PublishedSetting) bool { fmt.Fprintln(&b, *p); return true })
	for u := range s.Users() {
		fmt.Fprintln(&b, slices.Collect(s.state.Grants.Of(u.URI)), slices.Collect(s.SessionsOf(u.URI)))
	}
	fmt.Fprintln(&b, s.state.SessionIndex.Len(), s.PeoplePresent(), slices.Collect(s.Sessions()))
	for node := range s.Nodes() {
		fmt.Fprintln(&b, node.ID, s.CountSessionsOn(node.ID))
	}
	return b.String()
}

// loaded returns a state made from the rows saved so far.
func (p *testPool) loaded() *State {
	p.t.Helper()
	s := NewState()
	if err := s.Load(p.saved.all); err != nil {
		p.t.Fatalf("load: %v", err)
	}
	if a, b := derived(p.s), derived(s); a != b {
		p.t.Fatalf("folding derived\n%s\nloading derived\n%s", a, b)
	}
	return s
}

func user(name string) event.Principal { return event.UserPrincipal(name + "@" + testDomain) }

func as(name string) Origin {
	return Origin{By: user(name), Endpoint: "e1", Node: "n1", Incarnation: 1}
}

func commandID(name string) event.CommandID {
	sum := sha256.Sum256([]byte(name))
	return event.CommandID(sum[:16])
}

// demoPool returns a pool with users, one node and a category for everyone.
func demoPool(t fataler, users ...string) (*testPool, event.CategoryID) {
	p := newPool(t)
	p.must(admin, &FormPool{Domain: testDomain, PoolURI: "sip:parley@" + testDomain})
	p.must(admin, &StartNode{Version: "1"})
	for _, u := range users {
		p.must(admin, &CreateUser{User: user(u), Info: event.UserInfo{Enabled: true}})
	}
	d := p.must(admin, &CreateCategory{Info: event.CategoryInfo{Name: "General", Allowed: []event.Principal{Everyone}, ChatHistory: true}})
	return p, d.Result.Category
}

func (p *testPool) room(g event.CategoryID, name string, privacy event.Privacy, access ...event.Access) event.RoomID {
	p.t.Helper()
	return p.must(admin, &CreateRoom{Info: event.RoomInfo{Name: name, Category: g, Privacy: privacy}, Access: access}).Result.Room
}

func wantCode(t *testing.T, err error, code Code) {
	t.Helper()
	if err == nil {
		t.Fatalf("succeeded, want %s", code)
	}
	if got := AsRefusal(err).Code; got != code {
		t.Fatalf("refused with %s (%v), want %s", got, err, code)
	}
}
