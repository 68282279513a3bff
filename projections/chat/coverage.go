package chat

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/holds"
)

// Coverage is what protects a message: legal holds, archive feeds and retention. A change is judged by comparing the
// coverage in the states before and after it, so it does not matter which command leads there. Its events only narrow
// down where the comparison looks.

// CoverageLoss is one way in which a change leaves messages less protected.
type CoverageLoss struct {
	What   string            // in words that follow "to", such as: release legal hold "Matter 14"
	People []event.Principal // whose messages it concerns, ascending; empty: not particular people

	uncertain bool // it needs an approval, but may be harmless, so it is not worth a warning
}

// CompareCoverage returns the losses between two states. It looks at every room and account, so it is for imports and
// directory syncs; Decide judges single commands. Holds and feeds have their names only if named is true.
func CompareCoverage(before, after *State, now event.Time, named bool) []CoverageLoss {
	scope := coverageScope{holds: true, feeds: true, categories: true, everything: true}
	return newComparison(before, after, now, named).losses(&scope)
}

// MovedToLessCoverage reports whether a room has moved between two states to a category that protects it less.
func MovedToLessCoverage(before, after *State, room event.RoomID) bool {
	c := newComparison(before, after, after.At(), false)
	c.compareRoom(room)
	return len(c.found) > 0
}

// JudgeImport compares the states before and after all commands of an import, each of which may look harmless. It
// refuses a loss where approvals are on, and otherwise returns the warnings.
func JudgeImport(by *Origin, before, after *State, now event.Time) (warnings []string, err error) {
	losses := CompareCoverage(before, after, now, by.seesHolds())
	if _, approvals := before.ApprovalRule(); approvals && len(losses) > 0 && !by.IsPool() {
		return nil, refuseAlone(by.By, losses[0].What)
	}
	return CoverageWarnings(CertainLosses(losses)), nil
}

// CertainLosses returns the words of the losses that are worth a warning.
func CertainLosses(losses []CoverageLoss) (what []string) {
	for _, loss := range losses {
		if !loss.uncertain {
			what = append(what, loss.What)
		}
	}
	return what
}

// CoverageWarnings returns a sentence for the words of each loss.
func CoverageWarnings(losses []string) (warnings []string) {
	for _, what := range losses {
		warnings = append(warnings, "this lowers compliance coverage; its effect is to "+what)
	}
	return warnings
}

// coverageLosses returns the losses that the events of a decision lead to. Most decisions cannot have any, and cost
// only a look at their kinds of events.
func (d *decider) coverageLosses(events []event.Draft) ([]CoverageLoss, error) {
	var scope coverageScope
	for i := range events {
		scope.add(d.s, &events[i])
	}
	if scope.isEmpty() || scope.onlyPeople() && !d.s.coverageDependsOnPeople() {
		return nil, nil
	}
	after := d.s.Clone()
	if err := after.FoldDrafts(events, d.env.At); err != nil {
		return nil, err
	}
	return newComparison(d.s, after, d.env.At, d.seesHolds()).losses(&scope), nil
}

// coverageScope is the part of the state that some events may have changed.
type coverageScope struct {
	holds, feeds, categories bool
	everything               bool              // any room and any account
	rooms                    []event.RoomID    // that have moved, and new, changed or removed direct conversations
	moved                    []event.Principal // accounts, groups and units whose accounts may be placed differently
	arrived                  []event.Principal // addresses that have a new owner
}

func (x *coverageScope) add(s *State, e *event.Draft) {
	switch v := e.Event.(type) {
	case *event.HoldSet, *event.HoldReleased:
		x.holds = true
	case *event.FeedSet, *event.FeedRemoved:
		x.feeds = true
	case *event.CategoryCreated, *event.CategoryChanged, *event.CategoryRemoved:
		x.categories = true
	case *event.RoomCreated:
		if v.Info.Direct != 0 && !s.isFirstDirectPlace(v) {
			x.rooms = append(x.rooms, e.Room)
		}
	case *event.RoomChanged:
		old := s.rooms.Get(e.Room)
		if old != nil && (old.Info.Category != v.Info.Category || old.Info.Direct != 0 && len(v.Access) > 0) {
			x.rooms = append(x.rooms, e.Room)
		}
	case *event.RoomRemoved:
		if old := s.rooms.Get(e.Room); old != nil && old.Info.Direct != 0 {
			x.rooms = append(x.rooms, e.Room)
		}
	case *event.UserCreated:
		if len(s.people.Owners(v.User)) > 0 {
			x.arrived = append(x.arrived, v.User)
		}
	case *event.UserChanged:
		old := s.dir.User(v.User)
		if old != nil && (old.Info.Unit != v.Info.Unit || old.Info.ID != v.Info.ID) {
			x.moved = append(x.moved, v.User)
		}
	case *event.UserRenamed:
		x.moved = append(x.moved, v.User)
		x.arrived = append(x.arrived, v.To)
	case *event.UserRemoved:
		x.moved = append(x.moved, v.User)
	case *event.GroupCreated: // a decision can create a group, and put it into another one
		x.moved = append(x.moved, v.Members...)
	case *event.GroupChanged:
		x.moved = append(append(x.moved, v.Added...), v.Removed...)
	case *event.GroupRemoved:
		x.moved = append(x.moved, event.GroupPrincipal(v.Group))
	case *event.UnitChanged:
		x.moved = append(x.moved, event.UnitPrincipal(v.Unit))
	}
}

func (x *coverageScope) onlyPeople() bool {
	return !x.holds && !x.feeds && !x.categories && len(x.rooms) == 0
}

func (x *coverageScope) isEmpty() bool { return x.onlyPeople() && len(x.moved)+len(x.arrived) == 0 }

// coverageDependsOnPeople reports whether a change of accounts, groups or units can lower any coverage.
func (s *State) coverageDependsOnPeople() bool {
	for h := range s.holds.All() {
		if !h.Released && len(h.Info.Authors) > 0 {
			return true
		}
	}
	return newCoverages(s).differ()
}

// comparison finds the losses between two states.
type comparison struct {
	before, after *coverages
	now           event.Time
	named         bool
	found         []CoverageLoss
}

func newComparison(before, after *State, now event.Time, named bool) *comparison {
	return &comparison{before: newCoverages(before), after: newCoverages(after), now: now, named: named}
}

func (c *comparison) losses(scope *coverageScope) []CoverageLoss {
	if scope.holds {
		c.compareHolds()
	}
	if scope.feeds {
		c.compareFeeds()
	}
	if scope.categories {
		c.compareCategories()
	}
	rooms := sorted(scope.rooms)
	if scope.everything {
		c.after.rooms.Scan(func(r *Room) bool {
			rooms = append(rooms, r.ID)
			return true
		})
	}
	for _, id := range rooms {
		c.compareRoom(id)
	}
	people := c.peopleIn(scope)
	c.compareCustodians(people)
	c.compareGroups(scope)
	c.compareAddresses(scope, people)
	if c.before.differ() || c.after.differ() {
		c.comparePlaces(scope, people, rooms)
	}
	return c.found
}

// add notes a loss, unless it has no words.
func (c *comparison) add(what string, people ...event.Principal) {
	if what != "" {
		c.found = append(c.found, CoverageLoss{What: what, People: people})
	}
}

func (c *comparison) compareHolds() {
	for i := range c.before.activeHolds {
		old := &c.before.activeHolds[i]
		now, _ := c.after.holds.Hold(old.Name)
		switch {
		case now.Released:
			c.add(fmt.Sprintf("release legal hold %q", old.Name), custodiansOf(c.before.State, old)...)
		case now.Revision != old.Revision:
			c.compareHold(old, &now)
		}
	}
}

// compareHold says in which ways a new definition of a hold keeps less, and who leaves it.
func (c *comparison) compareHold(old, now *holds.Hold) {
	var ways []string
	was, is := &old.Info, &now.Info
	if fewerPlaces(was.Rooms, was.Categories, is.Rooms, is.Categories) {
		ways = append(ways, "fewer rooms")
	}
	leavers := c.leavers(old, now)
	if len(leavers) > 0 || len(was.Authors) == 0 && len(is.Authors) > 0 || len(is.Authors) > 0 && dropsGroup(was, is) {
		ways = append(ways, "fewer people")
	}
	if was.WithConversations && !is.WithConversations && len(is.Authors) > 0 {
		ways = append(ways, "without what others wrote to them directly")
	}
	if is.WithConversations && c.dropsConversation(old, now) {
		ways = append(ways, "fewer direct conversations")
	}
	if is.From > was.From || is.FromOffset > was.FromOffset {
		ways = append(ways, "a later start")
	}
	if sooner(is.To, was.To) {
		ways = append(ways, "an earlier end")
	}
	c.add(because(fmt.Sprintf("let legal hold %q keep less", old.Name), ways))
	switch {
	case len(leavers) > 0:
		c.add(fmt.Sprintf("take %s out of legal hold %q", somePeople(leavers), old.Name), leavers...)
	case len(was.Authors) == 0 && len(is.Authors) > 0:
		staying := somePeople(custodiansOf(c.after.State, now))
		c.add(fmt.Sprintf("take everybody except %s out of legal hold %q", staying, old.Name))
	}
}

// dropsGroup reports whether a hold no longer names a group, so that later members do not come under it.
func dropsGroup(was, is *event.HoldInfo) bool {
	return slices.ContainsFunc(without(was.Authors, is.Authors), func(p event.Principal) bool { return !isUser(p) })
}

// dropsConversation reports whether a hold no longer lists a direct conversation that it keeps only by its list.
func (c *comparison) dropsConversation(old, now *holds.Hold) bool {
	custodians := now.People(&c.after.people)
	return slices.ContainsFunc(without(old.Info.Conversations, now.Info.Conversations), func(id event.RoomID) bool {
		return c.after.rooms.Get(id) != nil && !c.after.holds.KnowsParty(id, custodians)
	})
}

// leavers returns the people of whom a hold keeps less after a change of its custodians.
func (c *comparison) leavers(old, now *holds.Hold) (leavers []event.Principal) {
	if len(now.Info.Authors) == 0 {
		return nil
	}
	kept := map[event.Principal][]event.Tenure{}
	for _, t := range now.People(&c.before.people) {
		kept[t.Address] = append(kept[t.Address], t)
	}
	for _, t := range old.People(&c.before.people) {
		includes := func(k event.Tenure) bool { return k.From <= t.From && !sooner(k.To, t.To) }
		if isUser(t.Address) && !slices.ContainsFunc(kept[t.Address], includes) {
			leavers = append(leavers, c.before.personOf(t))
		}
	}
	return sorted(leavers)
}

// custodiansOf returns the people whom a hold names, directly or through a group.
func custodiansOf(s *State, h *holds.Hold) (people []event.Principal) {
	for _, t := range h.People(&s.people) {
		if isUser(t.Address) {
			people = append(people, s.personOf(t))
		}
	}
	return sorted(people)
}

// personOf returns the address that means the owner of a tenure now.
func (s *State) personOf(t event.Tenure) event.Principal {
	if t.To == 0 {
		return t.Address
	}
	person, _ := s.Author(t.Address, t.To)
	return person
}

func (c *comparison) compareFeeds() {
	for i := range c.before.activeFeeds {
		old := &c.before.activeFeeds[i]
		now, _ := c.after.Feed(old.Name)
		switch {
		case now.Removed:
			what := fmt.Sprintf("remove feed %q", old.Name)
			c.found = append(c.found, CoverageLoss{What: what, uncertain: !old.IsArchive()})
		case now.Revision != old.Revision:
			fewer := narrowedFeed(&old.Info, &now.Info)
			ways := append(divertedFeed(&old.Info, &now.Info), fewer...)
			if !old.IsArchive() {
				ways = append(ways, delayedFeed(&old.Info, &now.Info)...)
			}
			ways = sorted(ways)
			if what := because(fmt.Sprintf("let feed %q deliver less, or in another way", old.Name), ways); what != "" {
				c.found = append(c.found, CoverageLoss{What: what, uncertain: len(fewer) == 0 || !old.IsArchive()})
			}
		}
	}
}

// narrowedFeed returns in which ways a new configuration of a feed selects fewer events.
func narrowedFeed(was, now *event.FeedInfo) (ways []string) {
	if fewerPlaces(was.Rooms, was.Categories, now.Rooms, now.Categories) {
		ways = append(ways, "fewer rooms")
	}
	if len(now.Kinds) > 0 && (len(was.Kinds) == 0 || lacks(now.Kinds, was.Kinds)) {
		ways = append(ways, "fewer kinds of events")
	}
	return ways
}

// delayedFeed returns in which ways it may deliver later. That matters for a SIEM, which must hear of an attack while
// it goes on. Larger deliveries fill later, and smaller ones let a backlog grow.
func delayedFeed(was, now *event.FeedInfo) (ways []string) {
	if now.Every > was.Every {
		const text = "a longer interval (%v instead of %v)"
		ways = append(ways, fmt.Sprintf(text, time.Duration(now.Every), time.Duration(was.Every)))
	}
	if now.MaxEvents != was.MaxEvents {
		ways = append(ways, "another number of events in a delivery")
	}
	return ways
}

// divertedFeed returns in which other ways it may leave the archive without something. The rules know no adapters, so
// each option may be the target.
func divertedFeed(was, now *event.FeedInfo) (ways []string) {
	if was.Template != now.Template {
		ways = append(ways, "another template")
	}
	for _, o := range slices.Concat(was.Options, now.Options) {
		if !slices.Contains(was.Options, o) || !slices.Contains(now.Options, o) {
			const text = "another option %s (%.200q instead of %.200q)"
			ways = append(ways, fmt.Sprintf(text, o.Name, valueOf(now, o.Name), valueOf(was, o.Name)))
		}
	}
	return ways
}

// compareCategories finds a lower minimum retention, and a looser block on posts. Removing a category counts too: one
// without its coverage could take its place.
func (c *comparison) compareCategories() {
	for _, old := range c.before.byName {
		now := c.after.categories.Get(old.ID)
		switch {
		case now == nil:
			lost := c.before.ofCategory(old).minus(coverage{})
			c.add(because(fmt.Sprintf("remove category %q, and with it what covers its people", old.Info.Name),
				lost.names(c.named)))
			continue
		case now.Info.KeepDays < old.Info.KeepDays:
			c.add(fmt.Sprintf("give later messages in category %q %s", now.Info.Name,
				lowerMinimum(now.Info.KeepDays, old.Info.KeepDays)))
		}
		if looser := looserBlock(&old.Info, &now.Info); looser != "" {
			c.add(fmt.Sprintf("let people post in category %q %s", now.Info.Name, looser))
		}
	}
}

// looserBlock says when people can newly post although an archive is behind, "" if they cannot.
func looserBlock(was, is *event.CategoryInfo) string {
	switch {
	case was.ArchiveLag == 0:
	case is.ArchiveLag == 0:
		return "however far the archive is behind"
	case is.ArchiveLag > was.ArchiveLag:
		const text = "until the archive is %v behind instead of %v"
		return fmt.Sprintf(text, time.Duration(is.ArchiveLag), time.Duration(was.ArchiveLag))
	case len(is.ArchiveFeeds) > 0 && (len(was.ArchiveFeeds) == 0 || lacks(is.ArchiveFeeds, was.ArchiveFeeds)):
		return "while a feed is behind that blocks posts now"
	}
	return ""
}

// compareRoom judges the move of a room to another category. Managers of rooms get these words, so holds and feeds
// have no names.
func (c *comparison) compareRoom(id event.RoomID) {
	old, now := c.before.rooms.Get(id), c.after.rooms.Get(id)
	if old == nil || now == nil || old.Info.Category == now.Info.Category {
		return
	}
	was, is := c.before.ofRoom(old), c.after.ofRoom(now)
	lost := was.minus(is)
	var ways []string
	if sooner(is.maxDays, was.maxDays) {
		ways = append(ways, fmt.Sprintf("its messages are kept %s instead of %s", keptFor(is.maxDays),
			keptFor(was.maxDays)))
	}
	if len(lost.holds) > 0 {
		ways = append(ways, "it leaves a legal hold")
	}
	if len(lost.feeds) > 0 {
		ways = append(ways, "it leaves a feed")
	}
	if lost.minDays > 0 {
		ways = append(ways, "its later messages have "+lowerMinimum(is.minDays, was.minDays))
	}
	from, to := c.before.categories.Get(old.Info.Category), c.after.categories.Get(now.Info.Category)
	if looser := looserBlock(&from.Info, &to.Info); looser != "" {
		ways = append(ways, "people can post there "+looser)
	}
	c.add(because(fmt.Sprintf("move room %q to category %q", old.Info.Name, to.Info.Name), ways))
}

// person is an account in both states. after is nil if the account is removed.
type person struct{ before, after *User }

// peopleIn returns the accounts of the earlier state that a change may have moved in the directory, by address.
func (c *comparison) peopleIn(scope *coverageScope) (people []person) {
	principals := sorted(scope.moved)
	if scope.everything {
		principals = []event.Principal{Everyone}
	}
	seen := map[event.Principal]bool{}
	for _, p := range principals {
		for u := range c.before.dir.UsersIn(p) {
			if !seen[u.URI] {
				seen[u.URI] = true
				people = append(people, c.follow(u))
			}
		}
	}
	slices.SortFunc(people, func(a, b person) int {
		return strings.Compare(string(a.before.URI), string(b.before.URI))
	})
	return people
}

// follow finds an account in the later state, where it may have another address or another id.
func (c *comparison) follow(u *User) person {
	if same := c.after.dir.User(u.URI); same != nil && same.Number() == u.Number() {
		return person{u, same}
	}
	return person{u, c.after.dir.User(c.after.people.Account(c.before.people.ID(u.URI)))}
}

// keepsFuture reports whether a hold can keep messages that are yet to be written.
func (c *comparison) keepsFuture(h *holds.Hold) bool { return h.Info.To == 0 || h.Info.To > c.now }

// compareCustodians finds the people whom a change of the directory takes out of a hold.
func (c *comparison) compareCustodians(people []person) {
	var leaving peopleBy[string]
	for _, p := range people {
		address := p.before.URI
		if p.after != nil && p.after.URI == address && c.after.people.ID(address) == c.before.people.ID(address) {
			continue // whoever leaves a group that a hold names stays a custodian
		}
		for _, h := range c.before.HoldsOf(p.before.URI) {
			if c.keepsFuture(&h) && (p.after == nil || !c.after.isCustodian(h.Name, p.after.URI)) {
				leaving.add(c.holdName(h.Name), p.before.URI)
			}
		}
	}
	for hold, people := range leaving.all() {
		c.add(fmt.Sprintf("take later messages of %s out of %s, which does not cover a new account",
			somePeople(people), hold), people...)
	}
}

// compareGroups finds the groups whose later members no longer come under a hold: they are removed, or taken out of a
// group that the hold names.
func (c *comparison) compareGroups(scope *coverageScope) {
	groups := slices.DeleteFunc(slices.Clone(scope.moved), func(p event.Principal) bool {
		return !directory.IsGroup(p)
	})
	if scope.everything {
		for g := range c.before.dir.Groups() {
			groups = append(groups, event.GroupPrincipal(g.ID))
		}
	}
	for _, group := range sorted(groups) {
		for i := range c.before.activeHolds {
			h := &c.before.activeHolds[i]
			if c.keepsFuture(h) && c.before.holdsGroup(h, group) && !c.after.holdsGroup(h, group) {
				id, _ := group.Group()
				name := c.before.dir.Group(id).Info.Name
				c.add(fmt.Sprintf("no longer put people who join group %q under %s", name, c.holdName(h.Name)))
			}
		}
	}
}

// holdsGroup reports whether whoever joins a group comes under a hold.
func (s *State) holdsGroup(h *holds.Hold, group event.Principal) bool {
	for named := range h.Groups() {
		if s.dir.Exists(group) && s.dir.Contains(named, group) {
			return true
		}
	}
	return false
}

func (s *State) isCustodian(hold string, user event.Principal) bool {
	return s.holds.HasCustodian(hold, user, s.At()+1)
}

// compareAddresses finds the addresses of custodians that go to an account outside their hold. The pool cannot tell a
// new employee from a custodian whose account is made again.
func (c *comparison) compareAddresses(scope *coverageScope, people []person) {
	arrived := scope.arrived
	if scope.everything {
		for owner := range c.after.people.Former() {
			arrived = append(arrived, owner.Address)
		}
	}
	arrived = slices.DeleteFunc(sorted(arrived), func(address event.Principal) bool {
		now, old := c.after.dir.User(address), c.before.dir.User(address)
		return now == nil || address.Parked() || old != nil && old.Number() == now.Number()
	})
	if len(arrived) == 0 {
		return
	}
	var escaping peopleBy[string]
	for i := range c.after.activeHolds {
		h := &c.after.activeHolds[i]
		for _, t := range h.People(&c.after.people) {
			_, isNew := slices.BinarySearch(arrived, t.Address)
			if isNew && c.keepsFuture(h) && !c.after.isCustodian(h.Name, t.Address) {
				escaping.add(c.holdName(h.Name), t.Address)
			}
		}
	}
	for hold, addresses := range escaping.all() {
		c.add(fmt.Sprintf("give the address of a custodian (%s) to an account that is not under %s: %s",
			somePeople(addresses), hold, c.newOwners(addresses, people)), addresses...)
	}
}

// newOwners names the accounts that get some addresses, by the addresses that they had before.
func (c *comparison) newOwners(addresses []event.Principal, people []person) string {
	return someOf(addresses, func(address event.Principal) string {
		owner := c.after.dir.User(address)
		for _, p := range people {
			if p.after != nil && p.after.URI == address || owner != nil && owner.Number() == p.before.Number() {
				return "that of " + p.before.URI.Address()
			}
		}
		return "a new one"
	})
}

func (c *comparison) holdName(name string) string { return nameOrKind("legal hold", name, c.named) }
