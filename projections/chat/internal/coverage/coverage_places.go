package coverage

import (
	"cmp"
	"fmt"
	"slices"

	"parley/internal/rules/effect"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/internal/state"
)

// Where people can write decides what covers their future messages. A category that admits somebody counts as a place
// where they write, even before it has a room. So rooms and their members need no comparison of their own.

// destination is a category in which people can newly write: in its rooms, or in direct conversations.
type destination struct {
	category event.CategoryID
	direct   bool
}

// shortfall is the coverage that a destination lacks.
type shortfall struct {
	destination
	lost coverage
	// anyAuthor says that whole conversations go there, so a hold or policy is lost even if it names only the other
	// person.
	anyAuthor bool
}

// placeComparison collects who can write under less coverage than before, and where.
type placeComparison struct {
	*comparison
	changed []event.CategoryID     // created, removed, or changed in whom they admit to what
	known   map[string][]shortfall // by the categories that admit a person before and after
	people  peopleBy[destination]
	lost    map[destination]coverage
}

func (c *comparison) comparePlaces(scope *scope, moved []person, rooms []event.RoomID) {
	x := placeComparison{comparison: c, known: map[string][]shortfall{}, lost: map[destination]coverage{}}
	reorders := false
	if scope.categories {
		x.changed, reorders = c.changedCategories()
	}
	if len(x.changed) > 0 && !scope.everything {
		for u := range c.before.Dir.UsersIn(state.Everyone) {
			x.comparePerson(c.follow(u))
		}
	} else {
		for _, p := range moved {
			x.comparePerson(p)
		}
	}
	if reorders && !scope.everything {
		c.before.RoomTable.Scan(func(r *state.Room) bool {
			rooms = append(rooms, r.ID)
			return true
		})
	} else if !scope.everything {
		for _, p := range moved {
			rooms = append(rooms, roomsGivenTo(c.before.State, p.before.URI)...)
		}
	}
	for _, id := range state.Sorted(rooms) {
		x.compareConversation(id)
	}
	x.report()
}

// changedCategories returns the categories that are new, gone, or open to other people or uses, by id. direct says
// that some of them allow or allowed direct conversations.
func (c *comparison) changedCategories() (changed []event.CategoryID, direct bool) {
	for _, g := range slices.Concat(c.before.byName, c.after.byName) {
		old, now := c.before.CategoryTable.Get(g.ID), c.after.CategoryTable.Get(g.ID)
		if old == nil || now == nil || !admitsAlike(&old.Info, &now.Info) {
			changed = append(changed, g.ID)
			direct = direct || g.Info.Direct
		}
	}
	return state.Sorted(changed), direct
}

func admitsAlike(a, b *event.CategoryInfo) bool {
	sameTurn := !a.Direct || a.Name == b.Name // new conversations go to the first category by name
	return a.Direct == b.Direct && sameTurn && slices.Equal(a.Allowed, b.Allowed) && slices.Equal(a.Denied, b.Denied)
}

func (x *placeComparison) comparePerson(p person) {
	if p.after == nil || p.after.URI.Parked() {
		return
	}
	var wasBuf, isBuf [state.ReachHint]directory.Ref
	wasIn, isIn := x.before.Dir.Reach(p.before, wasBuf[:0]), x.after.Dir.Reach(p.after, isBuf[:0])
	admits := func(id event.CategoryID) bool {
		old, now := x.before.CategoryTable.Get(id), x.after.CategoryTable.Get(id)
		return old != nil && old.Covers(p.before.URI, wasIn) || now != nil && now.Covers(p.after.URI, isIn)
	}
	if p.before.URI == p.after.URI && slices.Equal(wasIn, isIn) && !slices.ContainsFunc(x.changed, admits) {
		return
	}
	was, key := x.before.admitting(p.before, wasIn, nil)
	is, key := x.after.admitting(p.after, isIn, key)
	shortfalls, known := x.known[string(key)]
	if !known {
		shortfalls = append(x.inRooms(was, is), x.inConversations(onlyDirect(was), onlyDirect(is))...)
		x.known[string(key)] = shortfalls
	}
	for _, s := range slices.Concat(shortfalls, x.sinceShutOut(p, was, is)) {
		x.note(s, p.after.URI)
	}
	if len(was) == 0 {
		x.compareWithPast(p, is, false, true)
	}
	wasDirect := onlyDirect(was)
	gained := slices.DeleteFunc(onlyDirect(is),
		func(g *state.CategoryRow) bool { return placeOf(wasDirect, g.ID) >= 0 })
	x.compareWithPast(p, gained, true, len(wasDirect) == 0)
}

// sinceShutOut compares the categories of a person who had none with the last ones that they had, as if they had moved
// in one step.
func (x *placeComparison) sinceShutOut(p person, was, is []*state.CategoryRow) (shortfalls []shortfall) {
	notes := x.before.ApprovalNotes.Account(p.before.URI)
	existing := func(ids []event.CategoryID) []*state.CategoryRow {
		return slices.DeleteFunc(slices.Clone(x.before.byName),
			func(g *state.CategoryRow) bool { return !slices.Contains(ids, g.ID) })
	}
	if len(notes.LastCategories) > 0 && len(was) == 0 {
		shortfalls = x.inRooms(existing(notes.LastCategories), is)
	}
	if len(notes.LastDirect) > 0 && len(onlyDirect(was)) == 0 {
		shortfalls = append(shortfalls, x.inConversations(existing(notes.LastDirect), onlyDirect(is))...)
	}
	return shortfalls
}

func onlyDirect(list []*state.CategoryRow) []*state.CategoryRow {
	return slices.DeleteFunc(slices.Clone(list), func(g *state.CategoryRow) bool { return !g.Info.Direct })
}

// placeOf returns the position of a category in a list, -1 if it is missing.
func placeOf(list []*state.CategoryRow, id event.CategoryID) int {
	return slices.IndexFunc(list, func(g *state.CategoryRow) bool { return g.ID == id })
}

// inRooms compares the categories that newly admit a person with what all of the earlier ones had.
func (x *placeComparison) inRooms(was, is []*state.CategoryRow) (shortfalls []shortfall) {
	for _, g := range is {
		if len(was) > 0 && placeOf(was, g.ID) < 0 {
			lost := x.before.commonTo(was).Minus(x.after.ofCategory(g))
			shortfalls = append(shortfalls, shortfall{destination: destination{g.ID, false}, lost: lost})
		}
	}
	return shortfalls
}

// inConversations does the same for the categories with direct conversations, which come by name. A new conversation
// goes to the first one that admits all its people, so it also finds each category that can take the turn of another.
func (x *placeComparison) inConversations(was, is []*state.CategoryRow) (shortfalls []shortfall) {
	for _, s := range x.inRooms(was, is) {
		s.direct = true
		shortfalls = append(shortfalls, s)
	}
	for turnBefore, from := range was {
		for turnAfter, to := range is {
			fromAfter, toBefore := placeOf(is, from.ID), placeOf(was, to.ID)
			if (fromAfter < 0 || fromAfter > turnAfter) && (toBefore < 0 || toBefore > turnBefore) {
				shortfalls = append(shortfalls, x.diverted(x.before.ofCategory(from), to))
			}
		}
	}
	return shortfalls
}

// diverted returns the shortfall of conversations that continue in another category.
func (x *placeComparison) diverted(was coverage, to *state.CategoryRow) shortfall {
	is := x.after.ofCategory(to)
	lost := was.Minus(is)
	if Sooner(is.maxDays, was.maxDays) {
		lost.maxDays = is.maxDays
	}
	return shortfall{destination: destination{to.ID, true}, lost: lost, anyAuthor: true}
}

// compareWithPast compares new places with the rooms that a person has used. Taking access away is never a loss, so
// giving it back elsewhere must not pass for a gain. first says that the person had no such place at all. If the
// category itself opens then, it is compared with all categories.
func (x *placeComparison) compareWithPast(p person, is []*state.CategoryRow, direct, first bool) {
	if len(is) == 0 {
		return
	}
	var used pastCoverage
	rooms := roomsGivenTo(x.before.State, p.before.URI)
	for mark := range x.before.Marks(p.before.URI) {
		rooms = append(rooms, mark.Room)
	}
	for _, id := range rooms {
		switch r := x.before.RoomTable.Get(id); {
		case r == nil:
		case direct && r.Info.Direct != 0: // a hold or feed may name the conversation itself
			used.add(x.before.OfRoom(r))
		case first:
			used.add(x.before.ofCategory(x.before.CategoryTable.Get(r.Info.Category)))
		}
	}
	_, approvals := x.before.ApprovalRule()
	for _, g := range is {
		was, now := used, x.after.ofCategory(g)
		if first && slices.Contains(x.changed, g.ID) && (direct || approvals) && len(x.before.byName) > 0 {
			was.add(x.before.ofAnyCategory())
		}
		lost := was.Minus(now)
		if direct && was.exists && Sooner(now.maxDays, was.maxDays) {
			lost.maxDays = now.maxDays
		}
		x.note(shortfall{destination: destination{g.ID, direct}, lost: lost}, p.after.URI)
	}
}

// compareConversation judges an existing direct conversation that its people can no longer continue, or newly can.
func (x *placeComparison) compareConversation(id event.RoomID) {
	old, now := x.before.RoomTable.Get(id), x.after.RoomTable.Get(id)
	wasOpen, isOpen := continues(x.before.State, old), continues(x.after.State, now)
	if wasOpen == isOpen {
		return
	}
	var s shortfall
	people := membersOf(x.after.State, id)
	if wasOpen {
		people = x.followAll(membersOf(x.before.State, id))
		places := x.after.DirectPlaces(people...)
		if len(people) < int(old.Info.Direct) || len(places) == 0 {
			return
		}
		s = x.diverted(x.before.OfRoom(old), places[0])
	} else {
		places := x.before.DirectPlaces(people...)
		if len(places) == 0 {
			return
		}
		s = x.diverted(x.before.ofCategory(places[0]), x.after.CategoryTable.Get(now.Info.Category))
	}
	for _, p := range people {
		x.note(s, p)
	}
}

// followAll returns the later addresses of those accounts that are not removed.
func (c *comparison) followAll(addresses []event.Principal) (later []event.Principal) {
	for _, address := range addresses {
		if u := c.before.Dir.User(address); u != nil && c.follow(u).after != nil {
			later = append(later, c.follow(u).after.URI)
		}
	}
	return later
}

// continues reports whether a room is a direct conversation that its people get when they open one. r may be nil.
func continues(s *state.State, r *state.Room) bool {
	if r == nil || r.Info.Direct == 0 {
		return false
	}
	g, people := s.CategoryTable.Get(r.Info.Category), membersOf(s, r.ID)
	outside := func(p event.Principal) bool { return !s.Covers(g.ID, p) }
	return g.Info.Direct && len(people) == int(r.Info.Direct) && !slices.ContainsFunc(people, outside)
}

// isFirstDirectPlace reports whether a new direct conversation is where its people would get one by themselves.
func isFirstDirectPlace(s *state.State, created *event.RoomCreated) bool {
	var people []event.Principal
	for _, a := range created.Access {
		people = append(people, a.Principal)
	}
	places := s.DirectPlaces(people...)
	return len(places) > 0 && places[0].ID == created.Info.Category
}

func membersOf(s *state.State, room event.RoomID) (people []event.Principal) {
	for a := range s.Access(room) {
		people = append(people, a.Principal)
	}
	return people
}

// roomsGivenTo returns the rooms in which an account has a role of its own, even if their category keeps it out.
func roomsGivenTo(s *state.State, user event.Principal) (rooms []event.RoomID) {
	for g := range s.Grants.Of(user) {
		rooms = append(rooms, g.Room)
	}
	return rooms
}

// note counts a person for a destination, if something that is lost there would have covered their messages.
func (x *placeComparison) note(s shortfall, user event.Principal) {
	lost := s.lost
	lost.holds = slices.DeleteFunc(slices.Clone(lost.holds), func(name string) bool {
		h, _ := x.after.HoldTable.Hold(name)
		concerned := s.anyAuthor || len(h.Info.Authors) == 0 || isCustodian(x.after.State, name, user)
		return !x.keepsFuture(&h) || !concerned
	})
	lost.policies = slices.DeleteFunc(slices.Clone(lost.policies), func(name string) bool {
		policy, _ := x.after.Oversight.Policy(name)
		return !s.anyAuthor && !Includes(x.after.State, usersOf(&policy), user)
	})
	if len(lost.holds)+len(lost.feeds)+len(lost.policies) == 0 &&
		lost.minDays == 0 && lost.maxDays == 0 && lost.block.lag == 0 {
		return
	}
	x.people.add(s.destination, user)
	all := x.lost[s.destination].plus(lost)
	all.maxDays = cmp.Or(x.lost[s.destination].maxDays, lost.maxDays)
	x.lost[s.destination] = all
}

func (x *placeComparison) report() {
	destinations := slices.Clone(x.people.keys)
	slices.SortFunc(destinations, func(a, b destination) int { // accounts are visited in no particular order
		return cmp.Or(cmp.Compare(a.category, b.category), cmp.Compare(a.use(), b.use()))
	})
	for _, o := range destinations {
		lost, people := x.lost[o], state.Sorted(x.people.lists[o])
		category := x.after.CategoryTable.Get(o.category).Info.Name // a new one has another id in each trial
		what := fmt.Sprintf("let %s %s category %q", SomePeople(people), o.use(), category)
		if names := lost.names(x.named); len(names) > 0 {
			what = Because(what+", which lacks", names)
		}
		if lost.maxDays != 0 {
			what += ", where messages are erased after " + plain.Count(lost.maxDays, "day")
		}
		loss := effect.On(effect.WriteElsewhere, effect.Category, category, o.direct, lost.details())
		loss.What, loss.People = what, people
		if !x.opensToWholePool(o.category, people) {
			loss.Named = x.earlierAddresses(people)
		}
		x.add(loss)
	}
}

// opensToWholePool reports whether the people who can newly write in a category stand for everybody.
func (x *placeComparison) opensToWholePool(id event.CategoryID, people []event.Principal) bool {
	info := &x.after.CategoryTable.Get(id).Info
	if x.before.CategoryTable.Get(id) == nil && len(info.Denied) == 0 {
		return isWholePool(x.after.State, state.Sorted(info.Allowed))
	}
	return isWholePool(x.after.State, people)
}

func (o destination) use() string {
	if o.direct {
		return "have direct conversations in"
	}
	return "write in the rooms of"
}
