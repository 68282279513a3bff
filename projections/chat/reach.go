package chat

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"
	"strings"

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
	// newer says that something in it has changed after the request. It is for requests that have no hash, because the
	// pool did not use format 0.4 yet.
	newer bool
	// changed names an object that has a later revision than the request, "" if none has.
	changed string
	// candidate is who is to get a role, "" if nobody is.
	candidate event.Principal
}

// reachOf returns what a decision reaches that was asked for with the event at an offset.
func (d decider) reachOf(would *Decision, asked event.Offset) *reach {
	x := &reach{s: d.State, asked: asked}
	x.note(would.Needs)
	for i := range would.Events {
		x.addEvent(&would.Events[i])
		if whom, _ := d.vouches(would.Events[i].Event); whom != "" {
			x.addPrivileged(whom)
		}
	}
	for _, loss := range would.Losses {
		for _, p := range loss.People {
			x.addPerson(p)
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

func (x *reach) say(format string, args ...any) {
	x.words = append(x.words, fmt.Sprintf(format, args...))
	x.note(x.words[len(x.words)-1])
}

func (x *reach) addEvent(e *event.Draft) {
	switch v := e.Event.(type) {
	case *event.MessagesRemoved:
		r, _ := x.s.Room(e.Room)
		x.say("room %q", r.Info.Name)
		if v.Until != 0 { // an import adds messages from before that time
			x.note(r.LastImported)
		}
	case *event.RoomRemoved:
		r, _ := x.s.Room(e.Room)
		x.say("room %q up to message %d", r.Info.Name, r.LastMessage)
	case *event.RoomChanged:
		r, _ := x.s.Room(e.Room)
		x.addRevision("room", r.Info.Name, r.Revision)
		x.note(r.LastImported)
		all := coverage.NewCoverages(x.s)
		x.note(all.OfRoom(&r).Minus(all.Of(r.ID, x.s.CategoryTable.Get(v.Info.Category))))
	case *event.CategoryChanged:
		x.addCategory(v)
	case *event.HoldSet:
		x.addHold(v.Hold)
	case *event.HoldReleased:
		x.addHold(v.Hold)
	case *event.FeedSet:
		x.addFeed(v.Feed)
	case *event.FeedRemoved:
		x.addFeed(v.Feed)
	case *event.WallSet:
		x.addWall(v.Wall)
	case *event.WallRemoved:
		x.addWall(v.Wall)
	case *event.AdminChanged:
		x.addCredentials(v.Admin)
	case *event.DirectorySet:
		if old, exists := x.s.Source(v.Directory); exists {
			x.addRevision("directory", old.Name, old.Revision)
		}
	}
}

func (x *reach) addRevision(kind, name string, revision event.Offset) {
	x.say("%s %q in revision %d", kind, name, revision)
	if revision > x.asked {
		x.newer = true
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
	noteOffset := func(offset event.Offset) {
		x.note(offset)
		x.newer = x.newer || offset > x.asked
	}
	if u := x.s.Dir.User(p); u != nil {
		noteOffset(u.Revision)
	}
	for t := range x.s.Reg.Tokens() {
		if t.Admin == p {
			noteOffset(t.Revision)
		}
	}
	for in := range x.s.SignIns(p) {
		if in.Door == event.DoorLink {
			noteOffset(in.Offset)
		}
	}
	binding, _ := x.s.Binding(p)
	x.note(binding.Issuer, binding.Subject)
	for _, f := range x.s.Factors(p) {
		x.note(f.Factor)
	}
}

func (x *reach) addCategory(v *event.CategoryChanged) {
	g := x.s.CategoryTable.Get(v.Category)
	x.addRevision("category", g.Info.Name, g.Revision)
	if coverage.Sooner(v.Info.RetentionDays, g.Info.RetentionDays) || v.Info.KeepDays < g.Info.KeepDays {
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
	people := coverage.CustodiansOf(x.s, h)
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
			x.newer = x.newer || r.Revision > x.asked
		}
	}
	if len(names) == 0 {
		x.say("no rooms")
		return
	}
	slices.Sort(names)
	x.say("%s (%s)", plain.Count(len(names), "room"), coverage.SomeOf(names, strconv.Quote))
}
