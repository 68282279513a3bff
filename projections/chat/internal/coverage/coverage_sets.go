package coverage

import (
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/holds"
	"parley/projections/chat/internal/state"
)

// coverage is what protects the messages in one place. Its lists are sorted.
type coverage struct {
	holds   []string
	feeds   []string
	minDays uint64 // minimum retention; 0: none
	maxDays uint64 // retention; 0: for ever
	block   postBlock

	policies []string // the content policies that name the category
}

// details returns the values for the fingerprint of an effect.
func (c coverage) details() string {
	return fmt.Sprintf("%q %q %q %d %d %d %q",
		c.holds, c.feeds, c.policies, c.minDays, c.maxDays, c.block.lag, c.block.feeds)
}

// postBlock says when a place refuses posts because an archive is behind. The zero value never does.
type postBlock struct {
	lag   int64
	feeds []string // those of the place's feeds that it watches, sorted
}

// stricter reports whether b refuses posts in a case in which other does not.
func (b postBlock) stricter(other postBlock) bool {
	return Sooner(b.lag, other.lag) || Lacks(other.feeds, b.feeds)
}

// either returns a block that refuses posts whenever one of two does.
func (b postBlock) either(other postBlock) postBlock {
	if Sooner(other.lag, b.lag) {
		b.lag = other.lag
	}
	if Lacks(b.feeds, other.feeds) {
		b.feeds = state.Sorted(slices.Concat(b.feeds, other.feeds))
	}
	return b
}

// both returns a block that refuses posts only when each of two does.
func (b postBlock) both(other postBlock) postBlock {
	if b.lag == 0 || other.lag == 0 {
		return postBlock{}
	}
	return postBlock{lag: max(b.lag, other.lag), feeds: state.Without(b.feeds, state.Without(b.feeds, other.feeds))}
}

// Minus returns the holds, feeds, policies, minimum retention and block that another coverage lacks.
func (c coverage) Minus(other coverage) coverage {
	lost := coverage{holds: state.Without(c.holds, other.holds), feeds: state.Without(c.feeds, other.feeds)}
	lost.policies = state.Without(c.policies, other.policies)
	if other.minDays < c.minDays {
		lost.minDays = c.minDays
	}
	if c.block.stricter(other.block) {
		lost.block = c.block
	}
	return lost
}

// plus returns the holds, feeds, policies, minimum retention and block that either coverage has.
func (c coverage) plus(other coverage) coverage {
	if Lacks(c.holds, other.holds) {
		c.holds = state.Sorted(slices.Concat(c.holds, other.holds))
	}
	if Lacks(c.feeds, other.feeds) {
		c.feeds = state.Sorted(slices.Concat(c.feeds, other.feeds))
	}
	if Lacks(c.policies, other.policies) {
		c.policies = state.Sorted(slices.Concat(c.policies, other.policies))
	}
	return coverage{holds: c.holds, feeds: c.feeds, policies: c.policies, minDays: max(c.minDays, other.minDays),
		block: c.block.either(other.block)}
}

// pastCoverage is all that covers at least one of some places, with the longest of their retentions.
type pastCoverage struct {
	coverage
	exists bool // there is at least one place
}

func (p *pastCoverage) add(c coverage) {
	longest := p.maxDays
	if !p.exists || Sooner(longest, c.maxDays) {
		longest = c.maxDays
	}
	p.coverage = p.plus(c)
	p.maxDays = longest
	p.exists = true
}

// names returns the holds, feeds, policies, minimum retention and block in words.
func (c coverage) names(named bool) (names []string) {
	for _, hold := range c.holds {
		names = append(names, nameOrKind("legal hold", hold, named))
	}
	for _, feed := range c.feeds {
		names = append(names, nameOrKind("feed", feed, named))
	}
	for _, policy := range c.policies {
		names = append(names, nameOrKind("content policy", policy, named))
	}
	if c.minDays > 0 {
		names = append(names, "a minimum retention of "+plain.Count(c.minDays, "day"))
	}
	if c.block.lag > 0 {
		names = append(names, fmt.Sprintf("a block on posts when the archive is %v behind", time.Duration(c.block.lag)))
	}
	return slices.Compact(names)
}

func nameOrKind(kind, name string, named bool) string {
	if named {
		return fmt.Sprintf("%s %q", kind, name)
	}
	return "a " + kind
}

func lowerMinimum(days, was uint64) string {
	if days == 0 {
		return "no minimum retention instead of " + plain.Count(was, "day")
	}
	return fmt.Sprintf("a minimum retention of %s instead of %s", plain.Count(days, "day"), plain.Count(was, "day"))
}

// coverages answers what covers the places of one state.
type coverages struct {
	*state.State
	activeHolds []holds.Hold // by name
	activeFeeds []state.Feed // by name; those of the configuration files deliver everything, and are left out
	byName      []*state.CategoryRow
	known       map[event.CategoryID]coverage
	ofAny       pastCoverage

	policies map[event.CategoryID][]string // the names of the content policies that name each category, sorted
}

func NewCoverages(s *state.State) *coverages {
	x := &coverages{State: s, known: map[event.CategoryID]coverage{}, policies: map[event.CategoryID][]string{}}
	for p := range s.Oversight.Policies() {
		for _, id := range p.Info.Categories {
			x.policies[id] = state.Sorted(append(x.policies[id], p.Name))
		}
	}
	for h := range s.HoldTable.All() {
		if !h.Released {
			x.activeHolds = append(x.activeHolds, h)
		}
	}
	for f := range s.Feeds() {
		if f.Configured() {
			x.activeFeeds = append(x.activeFeeds, f)
		}
	}
	s.CategoryNames.Scan(func(_ string, id event.CategoryID) bool {
		x.byName = append(x.byName, s.CategoryTable.Get(id))
		return true
	})
	return x
}

// Of returns the coverage of a room in a category. Holds count whomever they name.
func (x *coverages) Of(room event.RoomID, g *state.CategoryRow) coverage {
	c := coverage{minDays: g.Info.KeepDays, maxDays: g.Info.RetentionDays, policies: x.policies[g.ID]}
	for i := range x.activeHolds {
		h := &x.activeHolds[i].Info
		if len(h.Rooms)+len(h.Categories) == 0 || slices.Contains(h.Rooms, room) ||
			slices.Contains(h.Categories, g.ID) {
			c.holds = append(c.holds, x.activeHolds[i].Name)
		}
	}
	for i := range x.activeFeeds {
		if x.activeFeeds[i].Archives(room, g.ID) {
			c.feeds = append(c.feeds, x.activeFeeds[i].Name)
		}
	}
	if g.Info.ArchiveLag > 0 {
		c.block = postBlock{lag: g.Info.ArchiveLag, feeds: c.feeds}
		if len(g.Info.ArchiveFeeds) > 0 {
			c.block.feeds = state.Without(c.feeds, state.Without(c.feeds, state.Sorted(g.Info.ArchiveFeeds)))
		}
	}
	return c
}

func (x *coverages) OfRoom(r *state.Room) coverage {
	return x.Of(r.ID, x.CategoryTable.Get(r.Info.Category))
}

// ofCategory returns the coverage of a new room in a category.
func (x *coverages) ofCategory(g *state.CategoryRow) coverage {
	c, known := x.known[g.ID]
	if !known {
		c = x.Of("", g)
		x.known[g.ID] = c
	}
	return c
}

// ofAnyCategory returns all that covers at least one category, with the longest retention.
func (x *coverages) ofAnyCategory() coverage {
	if !x.ofAny.exists {
		for _, g := range x.byName {
			x.ofAny.add(x.ofCategory(g))
		}
	}
	return x.ofAny.coverage
}

// commonTo returns what covers each of some categories. There must be at least one.
func (x *coverages) commonTo(list []*state.CategoryRow) coverage {
	common := x.ofCategory(list[0])
	for _, g := range list[1:] {
		other := x.ofCategory(g)
		lost := common.Minus(other)
		common = coverage{holds: state.Without(common.holds, lost.holds),
			feeds:    state.Without(common.feeds, lost.feeds),
			policies: state.Without(common.policies, lost.policies),
			minDays:  min(common.minDays, other.minDays), block: common.block.both(other.block)}
	}
	return common
}

// differ reports whether it can matter where somebody writes.
func (x *coverages) differ() bool {
	namesPlaces := func(rooms []event.RoomID, categories []event.CategoryID) bool {
		return len(rooms)+len(categories) > 0
	}
	hasOwnRules := func(g *state.CategoryRow) bool {
		return g.Info.KeepDays > 0 || g.Info.ArchiveLag > 0 || g.Info.Direct && g.Info.RetentionDays > 0
	}
	return len(x.policies) > 0 || slices.ContainsFunc(x.byName, hasOwnRules) ||
		slices.ContainsFunc(x.activeHolds, func(h holds.Hold) bool {
			return namesPlaces(h.Info.Rooms, h.Info.Categories)
		}) ||
		slices.ContainsFunc(x.activeFeeds, func(f state.Feed) bool {
			return namesPlaces(f.Info.Rooms, f.Info.Categories)
		})
}

// admitting returns the categories that admit an account, by name. It appends to key one byte for each category.
func (x *coverages) admitting(u *state.User, in []directory.Ref, key []byte) ([]*state.CategoryRow, []byte) {
	var list []*state.CategoryRow
	for _, g := range x.byName {
		if g.Covers(u.URI, in) {
			list = append(list, g)
			key = append(key, 1)
		} else {
			key = append(key, 0)
		}
	}
	return list, key
}

// peopleBy collects people under keys, which keep the order of their first use.
type peopleBy[K comparable] struct {
	keys  []K
	lists map[K][]event.Principal
}

func (m *peopleBy[K]) add(key K, p event.Principal) {
	if m.lists == nil {
		m.lists = map[K][]event.Principal{}
	}
	if m.lists[key] == nil {
		m.keys = append(m.keys, key)
	}
	m.lists[key] = append(m.lists[key], p)
}

// all yields each key with its people, ascending.
func (m *peopleBy[K]) all() iter.Seq2[K, []event.Principal] {
	return func(yield func(K, []event.Principal) bool) {
		for _, key := range m.keys {
			if !yield(key, state.Sorted(m.lists[key])) {
				return
			}
		}
	}
}

// SomePeople names the first few of some people, and counts the others.
func SomePeople(people []event.Principal) string {
	return SomeOf(people, func(p event.Principal) string { return strings.TrimPrefix(string(p), "sip:") })
}

func SomeOf[T any](list []T, name func(T) string) string {
	const most = 5
	if len(list) == 0 {
		return "nobody"
	}
	var names []string
	for _, item := range list[:min(len(list), most)] {
		names = append(names, name(item))
	}
	if len(list) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(names, ", "), len(list)-most)
	}
	return strings.Join(names, ", ")
}
