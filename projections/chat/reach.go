package chat

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"parley/internal/rules/effect"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat/holds"
	"parley/projections/chat/internal/coverage"
	"parley/projections/chat/internal/state"
)

// A request for approval is bound to what it reaches: rooms, people, and the revisions of the objects that it changes.
// The request stores a hash of them. If the hash is another one later, the request has lapsed.

// reach collects what a change reaches.
type reach struct {
	s     *state.State
	asked event.Offset // of the request
	words []string     // the main points, for people
	facts []byte       // all points, for the hash
	// changed names an object that has a later revision than the request, "" if none has.
	changed string
	// candidate is who is to get a role, "" if nobody is.
	candidate event.Principal
}

// reachOf returns what some effects reach that a request has asked for.
func reachOf(s *state.State, request event.Offset, effects []effect.Effect) *reach {
	x := &reach{s: s, asked: request}
	x.note("[]") // the stored hashes begin with an empty list
	for _, e := range effects {
		x.addObject(e, effects)
		if whom := vouchedFor(e); whom != "" {
			x.addPrivileged(whom)
		}
		if e.Kind.LowersCoverage() {
			for _, p := range e.People {
				x.addPerson(p)
			}
		}
	}
	return x
}

func (x *reach) String() string { return strings.Join(x.words, "; ") }

func (x *reach) sum() []byte {
	sum := sha256.Sum256(x.facts)
	return sum[:]
}

func (x *reach) note(facts ...any) {
	for _, fact := range facts {
		x.facts = strconv.AppendQuote(x.facts, fmt.Sprint(fact))
	}
}

// say adds words for people.
func (x *reach) say(format string, args ...any) {
	x.words = append(x.words, fmt.Sprintf(format, args...))
}

// bind adds facts, and says them.
func (x *reach) bind(format string, facts ...any) {
	x.say(format, facts...)
	x.note(facts...)
}

// addObject binds the object that an effect changes. all are the effects of the whole change.
func (x *reach) addObject(e effect.Effect, all []effect.Effect) {
	switch key := e.Object.Key; {
	case e.Kind == effect.WeakenPolicy:
		policy, _ := x.s.Oversight.Policy(key)
		x.addRevision("content policy", key, policy.Revision)
	case e.Kind == effect.WeakenSupervision:
		supervision, _ := x.s.Oversight.SupervisionByName(key)
		x.addRevision("supervision", key, supervision.Revision)
	case e.Kind.LowersCoverage(): // if the change edits its object, another effect says so
	case e.Kind == effect.Appoint, e.Kind == effect.ChangeRoles:
		x.addCredentials(e.People[0])
	case e.Object.Type == effect.Room:
		x.addRoom(e)
	case e.Object.Type == effect.Category:
		x.addCategory(e, all)
	case e.Object.Type == effect.Hold:
		x.addHold(key)
	case e.Object.Type == effect.Feed:
		x.addFeed(key)
	case e.Object.Type == effect.Barrier:
		x.addWall(event.WallID(key))
	case e.Object.Type == effect.Directory:
		if old, exists := x.s.Source(key); exists {
			x.addRevision("directory", old.Name, old.Revision)
		}
	}
}

func (x *reach) addRoom(e effect.Effect) {
	r, _ := x.s.Room(event.RoomID(e.Object.Key))
	switch e.Kind {
	case effect.EraseMessages:
		x.bind("room %q", r.Info.Name)
	case effect.ClearRoom:
		x.bind("room %q", r.Info.Name)
		x.note(r.LastImported) // an import adds messages from before the request
	case effect.RemoveRoom:
		x.bind("room %q up to message %d", r.Info.Name, r.LastMessage)
	case effect.Edit:
		x.addRevision("room", r.Info.Name, r.Revision)
		x.note(r.LastImported)
	}
}

func (x *reach) addRevision(kind, name string, revision event.Offset) {
	x.bind(kind+" %q in revision %d", name, revision)
	if revision > x.asked {
		x.changed = fmt.Sprintf("%s %q", kind, name)
	}
}

// addPerson binds the person, and not only the address, which a new account can get.
func (x *reach) addPerson(p event.Principal) { x.note(p, x.s.PeopleTable.ID(p)) }

// addPrivileged binds somebody whom the change appoints, or as whom it lets the applicant act.
func (x *reach) addPrivileged(p event.Principal) {
	x.addPerson(p)
	x.note(x.s.Reg.Admin(p))
}

// addCredentials binds all that decides who can sign in as somebody who is to get a role. While the request waits, the
// account may have no role, and then one administrator can take it over.
func (x *reach) addCredentials(p event.Principal) {
	x.candidate = p
	if u := x.s.Dir.User(p); u != nil {
		x.note(u.Revision)
	}
	for t := range x.s.Reg.Tokens() {
		if t.Admin == p {
			x.note(t.Revision)
		}
	}
	for in := range x.s.SignIns(p) {
		if in.Door == event.DoorLink {
			x.note(in.Offset)
		}
	}
	binding, _ := x.s.Binding(p)
	x.note(binding.Issuer, binding.Subject)
	for _, f := range x.s.Factors(p) {
		x.note(f.Factor)
	}
}

func (x *reach) addCategory(e effect.Effect, all []effect.Effect) {
	g := x.s.CategoryTable.Get(event.CategoryID(e.Object.Key))
	x.addRevision("category", g.Info.Name, g.Revision)
	lowersMinimum := func(other effect.Effect) bool { return other.Kind == effect.LowerMinimum }
	if e.Kind == effect.ShortenRetention || slices.ContainsFunc(all, lowersMinimum) {
		x.addRoomsIn(g.ID)
	}
}

func (x *reach) addHold(name string) {
	h, exists := x.s.HoldTable.Hold(name)
	if !exists {
		return
	}
	x.addRevision("legal hold", name, h.Revision)
	x.addCustodians(&h)
	x.addRoomsIn(h.Info.Categories...)
}

func (x *reach) addCustodians(h *holds.Hold) {
	people := x.s.WithNotes().CustodiansOf(h)
	if len(people) > 0 {
		x.say("its custodians %s", coverage.SomePeople(people))
	}
	for _, p := range people {
		x.addPerson(p)
	}
}

func (x *reach) addFeed(name string) {
	if f, exists := x.s.Feed(name); exists {
		x.addRevision("feed", name, f.Revision)
		x.addRoomsIn(f.Info.Categories...)
	}
}

func (x *reach) addWall(id event.WallID) {
	if w := x.s.WallTable.Get(id); w != nil {
		x.addRevision("information barrier", w.Info.Name, w.Revision)
	}
}

// addRoomsIn binds the rooms of some categories. It skips direct conversations that began there after the request:
// they have only later messages, and in a busy pool every request would lapse within minutes.
func (x *reach) addRoomsIn(categories ...event.CategoryID) {
	if len(categories) == 0 {
		return
	}
	var names []string
	for r := range x.s.Rooms() {
		begunSince := r.Info.Direct != 0 && r.Revision > x.asked && r.UpdatedAt <= r.CreatedAt && r.LastImported == 0
		if slices.Contains(categories, r.Info.Category) && !begunSince {
			names = append(names, r.Info.Name)
			x.note(r.ID, r.Info.Name, r.LastImported)
		}
	}
	if len(names) == 0 {
		x.say("no rooms")
		return
	}
	slices.Sort(names)
	x.say("%s (%s)", plain.Count(len(names), "room"), coverage.SomeOf(names, strconv.Quote))
}
