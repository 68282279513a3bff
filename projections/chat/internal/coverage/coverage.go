package coverage

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"parley/internal/rules/effect"
	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/holds"
	"parley/projections/chat/internal/state"
)

// Coverage is what protects or checks a message. A change is judged by comparing the coverage in the states before and
// after it, so it does not matter which command leads there. Its events only narrow down where the comparison looks.

// LossesOf returns the losses that the events of a decision lead to. Most decisions cannot have any, and cost only a
// look at their kinds of events. Safeguards have their names in the words only if named is true.
func LossesOf(s *state.State, events []event.Draft, now event.Time, named bool) ([]effect.Effect, error) {
	var changed scope
	for i := range events {
		changed.add(s, &events[i])
	}
	if changed.isEmpty() || changed.onlyPeople() && !dependsOnPeople(s) {
		return nil, nil
	}
	after := s.Clone()
	if err := after.FoldDrafts(events, now); err != nil {
		return nil, err
	}
	return newComparison(s, after, now, named).losses(&changed), nil
}

// CompareCoverage returns the losses between two states. It looks at every room and account, so it is for imports and
// directory syncs; Decide judges single commands. Holds and feeds have their names only if named is true.
func CompareCoverage(before, after *state.State, now event.Time, named bool) []effect.Effect {
	all := scope{holds: true, feeds: true, oversight: true, categories: true, everything: true}
	return newComparison(before, after, now, named).losses(&all)
}

// CoverageLoss is an effect that leaves messages less protected.
type CoverageLoss = effect.Effect

// CertainLosses returns the words of the losses that are worth a warning.
func CertainLosses(losses []CoverageLoss) (what []string) {
	for _, loss := range losses {
		if loss.Kind != effect.AlterFeed { // which needs an approval, but may be harmless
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

// scope is the part of the state that some events may have changed.
type scope struct {
	holds, feeds, categories bool
	oversight                bool              // content policies and supervisions
	reviewers                bool              // may be on other sides of barriers, although no account has moved
	everything               bool              // any room and any account
	rooms                    []event.RoomID    // that have moved, and new, changed or removed direct conversations
	moved                    []event.Principal // accounts, groups and units whose accounts may be placed differently
	arrived                  []event.Principal // addresses that have a new owner
	imported                 []event.Principal // addresses that have another earlier owner
}

func (x *scope) add(s *state.State, e *event.Draft) {
	switch v := e.Event.(type) {
	case *event.HoldSet, *event.HoldReleased:
		x.holds = true
	case *event.FeedSet, *event.FeedRemoved:
		x.feeds = true
	case *event.CategoryCreated, *event.CategoryChanged, *event.CategoryRemoved:
		x.categories = true
	case *event.ConfigurationSet, *event.ConfigurationRemoved:
		x.categories = x.categories || s.Book.DefaultKeepDays() > 0
	case *event.ContentPolicySet, *event.ContentPolicyRemoved, *event.SupervisionSet, *event.SupervisionRemoved,
		*event.FileReadingSet:
		x.oversight = true
	case *event.WallSet:
		x.reviewers = hasSupervision(s)
	case *event.FormerAddressImported:
		x.imported = append(x.imported, v.User)
	case *event.RoomCreated:
		if v.Info.Direct != 0 && !isFirstDirectPlace(s, v) {
			x.rooms = append(x.rooms, e.Room)
		}
	case *event.RoomChanged:
		old := s.RoomTable.Get(e.Room)
		if old != nil && (old.Info.Category != v.Info.Category || old.Info.Direct != 0 && len(v.Access) > 0) {
			x.rooms = append(x.rooms, e.Room)
		}
	case *event.RoomRemoved:
		if old := s.RoomTable.Get(e.Room); old != nil && old.Info.Direct != 0 {
			x.rooms = append(x.rooms, e.Room)
		}
	case *event.UserCreated:
		if len(s.PeopleTable.Owners(v.User)) > 0 {
			x.arrived = append(x.arrived, v.User)
		}
		if s.AdminRoles(v.User) != 0 {
			x.reviewers = hasSupervision(s)
		}
	case *event.UserChanged:
		old := s.Dir.User(v.User)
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

func (x *scope) onlyPeople() bool {
	return !x.holds && !x.feeds && !x.categories && !x.oversight && len(x.rooms) == 0
}

func (x *scope) isEmpty() bool {
	return x.onlyPeople() && !x.reviewers && len(x.moved)+len(x.arrived)+len(x.imported) == 0
}

// dependsOnPeople reports whether a change of accounts, groups or units can lower any coverage.
func dependsOnPeople(s *state.State) bool {
	for h := range s.HoldTable.All() {
		if !h.Released && len(h.Info.Authors) > 0 {
			return true
		}
	}
	return hasRosters(s) || NewCoverages(s).differ()
}

// comparison finds the losses between two states.
type comparison struct {
	before, after *coverages
	now           event.Time
	named         bool
	found         []effect.Effect
}

func newComparison(before, after *state.State, now event.Time, named bool) *comparison {
	return &comparison{before: NewCoverages(before), after: NewCoverages(after), now: now, named: named}
}

func (c *comparison) losses(scope *scope) []effect.Effect {
	if scope.holds {
		c.compareHolds()
	}
	if scope.feeds {
		c.compareFeeds()
	}
	if scope.categories {
		c.compareCategories()
		c.compareWithDefaultMinimum()
	}
	if scope.oversight {
		c.comparePolicies()
		c.compareSupervisions()
	}
	rooms := state.Sorted(scope.rooms)
	if scope.everything {
		c.after.RoomTable.Scan(func(r *state.Room) bool {
			rooms = append(rooms, r.ID)
			return true
		})
	}
	for _, id := range rooms {
		c.compareRoom(id)
	}
	people, groups := c.peopleIn(scope), c.groupsIn(scope)
	c.compareCustodians(people)
	c.compareGroups(groups)
	arrived := c.addressesWithNewOwners(scope)
	c.compareAddresses(arrived, people)
	if c.before.differ() || c.after.differ() {
		c.comparePlaces(scope, people, rooms)
	}
	c.compareAuthors(scope)
	c.compareRosters(people, groups, arrived)
	c.compareReviewers(people)
	return c.found
}

func (c *comparison) add(loss effect.Effect) { c.found = append(c.found, loss) }

// addFor notes a loss that concerns some people, and names them.
func (c *comparison) addFor(people []event.Principal, loss effect.Effect) {
	loss.People = people
	loss.Named = slices.Concat(loss.Named, people)
	c.add(loss)
}

// addBecause notes a loss with the ways in which it comes about, if there are any.
func (c *comparison) addBecause(loss effect.Effect, ways []string) {
	if len(ways) > 0 {
		loss.What = Because(loss.What, ways)
		c.add(loss)
	}
}

func (c *comparison) compareHolds() {
	for i := range c.before.activeHolds {
		old := &c.before.activeHolds[i]
		now, _ := c.after.HoldTable.Hold(old.Name)
		switch {
		case now.Released:
			loss := effect.On(effect.ReleaseHold, effect.Hold, old.Name)
			loss.People, loss.Named = c.before.WithNotes().CustodiansOf(old), c.namedBy(&loss)
			c.add(loss.Described("release legal hold %q", old.Name))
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
	if was.WithRooms && !is.WithRooms && len(is.Authors) > 0 {
		ways = append(ways, "without what they received in rooms")
	}
	if was.KeepsConversations() && !is.KeepsConversations() && len(is.Authors) > 0 {
		ways = append(ways, "without what others wrote to them directly")
	}
	fewerConversations := is.KeepsConversations() && c.dropsConversation(old, now)
	if fewerConversations {
		ways = append(ways, "fewer direct conversations")
	}
	if is.From > was.From || is.FromOffset > was.FromOffset {
		ways = append(ways, "a later start")
	}
	if Sooner(is.To, was.To) {
		ways = append(ways, "an earlier end")
	}
	if len(ways) == 0 {
		return
	}
	loss := effect.On(effect.NarrowHold, effect.Hold, old.Name, fewerConversations)
	loss.Named = c.namedBy(&loss)
	c.addBecause(loss.Described("let legal hold %q keep less", old.Name), ways)
	switch {
	case len(leavers) > 0:
		loss.People = leavers
		c.add(loss.Described("take %s out of legal hold %q", SomePeople(leavers), old.Name))
	case len(was.Authors) == 0 && len(is.Authors) > 0:
		staying := c.after.WithNotes().CustodiansOf(now)
		c.add(effect.On(effect.NarrowHold, effect.Hold, old.Name, staying).
			Described("take everybody except %s out of legal hold %q", SomePeople(staying), old.Name))
	}
}

// dropsGroup reports whether a hold no longer names a group, so that later members do not come under it.
func dropsGroup(was, is *event.HoldInfo) bool {
	return slices.ContainsFunc(state.Without(was.Authors, is.Authors), func(p event.Principal) bool {
		return !state.IsUser(p)
	})
}

// dropsConversation reports whether a hold no longer lists a direct conversation that it keeps only by its list.
func (c *comparison) dropsConversation(old, now *holds.Hold) bool {
	custodians := now.People(&c.after.PeopleTable)
	dropped := state.Without(old.Info.Conversations, now.Info.Conversations)
	return slices.ContainsFunc(dropped, func(id event.RoomID) bool {
		return c.after.RoomTable.Get(id) != nil && !c.after.HoldTable.KnowsParty(id, custodians)
	})
}

// leavers returns the people of whom a hold keeps less after a change of its custodians.
func (c *comparison) leavers(old, now *holds.Hold) (leavers []event.Principal) {
	if len(now.Info.Authors) == 0 {
		return nil
	}
	kept := map[event.Principal][]event.Tenure{}
	for _, t := range now.People(&c.before.PeopleTable) {
		kept[t.Address] = append(kept[t.Address], t)
	}
	for _, t := range old.People(&c.before.PeopleTable) {
		includes := func(k event.Tenure) bool { return k.From <= t.From && !Sooner(k.To, t.To) }
		if state.IsUser(t.Address) && !slices.ContainsFunc(kept[t.Address], includes) {
			leavers = append(leavers, c.before.WithNotes().PersonOf(t))
		}
	}
	return state.Sorted(leavers)
}

func (c *comparison) compareFeeds() {
	for i := range c.before.activeFeeds {
		old := &c.before.activeFeeds[i]
		now, _ := c.after.Feed(old.Name)
		switch {
		case now.Removed:
			c.add(feedLoss(old, true).Described("remove feed %q", old.Name))
		case now.Revision != old.Revision:
			fewer := narrowedFeed(&old.Info, &now.Info)
			ways := append(divertedFeed(&old.Info, &now.Info), fewer...)
			if !old.IsArchive() {
				ways = append(ways, delayedFeed(&old.Info, &now.Info)...)
			}
			loss := feedLoss(old, len(fewer) > 0).Described("let feed %q deliver less, or in another way", old.Name)
			c.addBecause(loss, state.Sorted(ways))
		}
	}
}

func feedLoss(feed *state.Feed, selectsLess bool) effect.Effect {
	if selectsLess && feed.IsArchive() {
		return effect.On(effect.NarrowArchive, effect.Feed, feed.Name)
	}
	return effect.On(effect.AlterFeed, effect.Feed, feed.Name)
}

// narrowedFeed returns in which ways a new configuration of a feed selects fewer events.
func narrowedFeed(was, now *event.FeedInfo) (ways []string) {
	if fewerPlaces(was.Rooms, was.Categories, now.Rooms, now.Categories) {
		ways = append(ways, "fewer rooms")
	}
	if len(now.Kinds) > 0 && (len(was.Kinds) == 0 || Lacks(now.Kinds, was.Kinds)) {
		ways = append(ways, "fewer kinds of events")
	}
	if valueOf(was, "files") == "true" && valueOf(now, "files") != "true" {
		ways = append(ways, "no shared files")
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
		now := c.after.CategoryTable.Get(old.ID)
		switch {
		case now == nil:
			lost := c.before.ofCategory(old).Minus(coverage{})
			loss := effect.On(effect.RemoveCategory, effect.Category, old.ID, old.Info.Name, lost.details()).
				Described("remove category %q, and with it what covers its people", old.Info.Name)
			c.addBecause(loss, lost.names(c.named))
			continue
		case now.Info.KeepDays < old.Info.KeepDays:
			c.add(effect.On(effect.LowerMinimum, effect.Category, old.ID).
				Described("give later messages in category %q %s", now.Info.Name,
					lowerMinimum(now.Info.KeepDays, old.Info.KeepDays)))
		}
		if looser := looserBlock(&old.Info, &now.Info); looser != "" {
			c.add(effect.On(effect.LoosenPostBlock, effect.Category, old.ID).
				Described("let people post in category %q %s", now.Info.Name, looser))
		}
	}
}

// compareWithDefaultMinimum finds a lower default minimum retention, and new categories that have less than the
// default. The effects do not contain a new category's id, which differs between a request and its approval.
func (c *comparison) compareWithDefaultMinimum() {
	was, is := c.before.Book.DefaultKeepDays(), c.after.Book.DefaultKeepDays()
	if is < was {
		c.add(effect.OnPool(effect.LowerMinimum, is, was).
			Described("give new and imported categories %s", lowerMinimum(is, was)))
	}
	for _, g := range c.after.byName {
		if g.Info.KeepDays < was && c.before.CategoryTable.Get(g.ID) == nil {
			c.add(effect.OnPool(effect.LowerMinimum, g.Info.Name, g.Info.KeepDays, was).
				Described("give the new category %q %s", g.Info.Name, lowerMinimum(g.Info.KeepDays, was)))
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
	case len(is.ArchiveFeeds) > 0 && (len(was.ArchiveFeeds) == 0 || Lacks(is.ArchiveFeeds, was.ArchiveFeeds)):
		return "while a feed is behind that blocks posts now"
	}
	return ""
}

// compareRoom judges the move of a room to another category. Holds and feeds have no names in its words.
func (c *comparison) compareRoom(id event.RoomID) {
	old, now := c.before.RoomTable.Get(id), c.after.RoomTable.Get(id)
	if old == nil || now == nil || old.Info.Category == now.Info.Category {
		return
	}
	was, is := c.before.OfRoom(old), c.after.OfRoom(now)
	lost := was.Minus(is)
	var ways []string
	kind := effect.MoveRoom
	if Sooner(is.maxDays, was.maxDays) {
		kind = effect.MoveRoomToExpire
		ways = append(ways, fmt.Sprintf("its messages are kept %s instead of %s", KeptFor(is.maxDays),
			KeptFor(was.maxDays)))
	}
	if len(lost.holds) > 0 {
		ways = append(ways, "it leaves a legal hold")
	}
	if len(lost.feeds) > 0 {
		ways = append(ways, "it leaves a feed")
	}
	if len(lost.policies) > 0 {
		ways = append(ways, "it leaves a content policy")
	}
	if lost.minDays > 0 {
		ways = append(ways, "its later messages have "+lowerMinimum(is.minDays, was.minDays))
	}
	from, to := c.before.CategoryTable.Get(old.Info.Category), c.after.CategoryTable.Get(now.Info.Category)
	if looser := looserBlock(&from.Info, &to.Info); looser != "" {
		ways = append(ways, "people can post there "+looser)
	}
	loss := effect.On(kind, effect.Room, id, to.Info.Name, lost.details(), was.maxDays, is.maxDays, is.minDays,
		to.Info.ArchiveLag, to.Info.ArchiveFeeds)
	c.addBecause(loss.Described("move room %q to category %q", old.Info.Name, to.Info.Name), ways)
}

// person is an account in both states. after is nil if the account is removed.
type person struct{ before, after *state.User }

// peopleIn returns the accounts of the earlier state that a change may have moved in the directory, by address.
func (c *comparison) peopleIn(scope *scope) (people []person) {
	principals := state.Sorted(scope.moved)
	if scope.everything {
		principals = []event.Principal{state.Everyone}
	}
	seen := map[event.Principal]bool{}
	for _, p := range principals {
		for u := range c.before.Dir.UsersIn(p) {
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
func (c *comparison) follow(u *state.User) person {
	if same := c.after.Dir.User(u.URI); same != nil && same.Number() == u.Number() {
		return person{u, same}
	}
	return person{u, c.after.Dir.User(c.after.PeopleTable.Account(c.before.PeopleTable.ID(u.URI)))}
}

// keepsFuture reports whether a hold can keep messages that are yet to be written.
func (c *comparison) keepsFuture(h *holds.Hold) bool { return h.Info.To == 0 || h.Info.To > c.now }

// compareCustodians finds the people whom a change of the directory takes out of a hold.
func (c *comparison) compareCustodians(people []person) {
	var leaving peopleBy[string]
	for _, p := range people {
		address := p.before.URI
		if p.after != nil && p.after.URI == address &&
			c.after.PeopleTable.ID(address) == c.before.PeopleTable.ID(address) {
			continue // whoever leaves a group that a hold names stays a custodian
		}
		for _, h := range c.before.HoldsOf(p.before.URI) {
			if c.keepsFuture(&h) && (p.after == nil || !isCustodian(c.after.State, h.Name, p.after.URI)) {
				leaving.add(c.holdKey(h.Name), p.before.URI)
			}
		}
	}
	for hold, people := range leaving.all() {
		c.addFor(people, effect.On(effect.LeaveHold, effect.Hold, hold).
			Described("take later messages of %s out of %s, which does not cover a new account",
				SomePeople(people), c.holdName(hold)))
	}
}

// groupsIn returns the groups that a change may have moved or removed, ascending.
func (c *comparison) groupsIn(scope *scope) []event.Principal {
	groups := slices.DeleteFunc(slices.Clone(scope.moved), func(p event.Principal) bool {
		return !directory.IsGroup(p)
	})
	if scope.everything {
		for g := range c.before.Dir.Groups() {
			groups = append(groups, event.GroupPrincipal(g.ID))
		}
	}
	return state.Sorted(groups)
}

// compareGroups finds the groups whose later members no longer come under a hold: they are removed, or taken out of a
// group that the hold names.
func (c *comparison) compareGroups(groups []event.Principal) {
	for _, group := range groups {
		for i := range c.before.activeHolds {
			h := &c.before.activeHolds[i]
			if c.keepsFuture(h) && holdsGroup(c.before.State, h, group) && !holdsGroup(c.after.State, h, group) {
				id, _ := group.Group()
				name := c.before.Dir.Group(id).Info.Name
				loss := effect.On(effect.LeaveHold, effect.Hold, h.Name, group, name)
				loss.Named = UnlessWholePool(c.before.State, []event.Principal{group})
				c.add(loss.Described("no longer put people who join group %q under %s", name, c.holdName(h.Name)))
			}
		}
	}
}

// holdsGroup reports whether whoever joins a group comes under a hold.
func holdsGroup(s *state.State, h *holds.Hold, group event.Principal) bool {
	for named := range h.Groups() {
		if s.Dir.Exists(group) && s.Dir.Contains(named, group) {
			return true
		}
	}
	return false
}

func isCustodian(s *state.State, hold string, user event.Principal) bool {
	return s.HoldTable.HasCustodian(hold, user, s.At()+1)
}

func (c *comparison) addressesWithNewOwners(scope *scope) []event.Principal {
	arrived := scope.arrived
	if scope.everything {
		for owner := range c.after.PeopleTable.Former() {
			arrived = append(arrived, owner.Address)
		}
	}
	return slices.DeleteFunc(state.Sorted(arrived), func(address event.Principal) bool {
		now, old := c.after.Dir.User(address), c.before.Dir.User(address)
		return now == nil || address.Parked() || old != nil && old.Number() == now.Number()
	})
}

// compareAddresses finds the addresses of custodians that go to an account outside their hold. The pool cannot tell a
// new employee from a custodian whose account is made again.
func (c *comparison) compareAddresses(arrived []event.Principal, people []person) {
	if len(arrived) == 0 {
		return
	}
	var escaping peopleBy[string]
	for i := range c.after.activeHolds {
		h := &c.after.activeHolds[i]
		for _, t := range h.People(&c.after.PeopleTable) {
			_, isNew := slices.BinarySearch(arrived, t.Address)
			if isNew && c.keepsFuture(h) && !isCustodian(c.after.State, h.Name, t.Address) {
				escaping.add(c.holdKey(h.Name), t.Address)
			}
		}
	}
	for hold, addresses := range escaping.all() {
		owners := c.earlierAddresses(addresses)
		loss := effect.On(effect.LeaveHold, effect.Hold, hold, owners)
		loss.Named = owners
		c.addFor(addresses, loss.Described(
			"give the address of a custodian (%s) to an account that is not under %s: %s",
			SomePeople(addresses), c.holdName(hold), c.newOwners(addresses, people)))
	}
}

// newOwners names the accounts that get some addresses, by the addresses that they had before.
func (c *comparison) newOwners(addresses []event.Principal, people []person) string {
	return SomeOf(addresses, func(address event.Principal) string {
		owner := c.after.Dir.User(address)
		for _, p := range people {
			if p.after != nil && p.after.URI == address || owner != nil && owner.Number() == p.before.Number() {
				return "that of " + p.before.URI.Address()
			}
		}
		return "a new one"
	})
}

func (c *comparison) holdName(name string) string { return nameOrKind("legal hold", name, c.named) }

// holdKey returns the key under which the people of a hold are collected. For a caller who may not see holds, all holds
// are one.
func (c *comparison) holdKey(name string) string {
	if c.named {
		return name
	}
	return ""
}
