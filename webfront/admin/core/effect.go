package core

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/text/plain"
	"parley/internal/views/auditindex"
	"parley/internal/views/erasure/traces"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
)

const (
	maxEffectRows    = 1000      // rooms, and people
	maxEffectLines   = 20        // of each in the summary
	maxEffectReading = 2_000_000 // messages that the preview of one change reads
)

// effectCounter computes the effect of one change to a state, which it owns.
type effectCounter struct {
	api    *Server
	before *chat.State
	now    event.Time
	budget int // messages that it may still read

	hasReplaySlot bool
}

func (a *Server) newEffectCounter(before *chat.State) *effectCounter {
	return &effectCounter{api: a, before: before, now: a.Now(), budget: a.EffectBudget}
}

// roomChange is what a change does in one room.
type roomChange struct {
	room    chat.Room
	listed  int        // messages that it erases by their ids
	until   event.Time // it erases those up to this time; 0: none
	spared  []event.Keep
	was, is roomRules     // set if holds or the retention change
	orders  traces.Orders // they erase the messages that leave their last protection
}

// roomRules is what decides how long the messages of a room stay.
type roomRules struct {
	keeps []event.Keep // of holds, and of minimum retentions
	days  uint64
}

// rulesOf ignores that holds keep more during an upgrade, so that a preview counts all that a change erases in the end.
func rulesOf(s *chat.State, room event.RoomID, now event.Time) roomRules {
	return roomRules{append(s.LastingKeeps(room), s.Shortest(room).Keeps(now)...), s.Retention(room)}
}

func (r *roomRules) expires(m *StoredMessage, now event.Time) bool {
	return r.days != 0 && m.At <= holds.ExpiredUpTo(now, r.days) && !r.protects(m)
}

func (r *roomRules) protects(m *StoredMessage) bool {
	return slices.ContainsFunc(r.keeps, func(k event.Keep) bool { return k.Covers(m.Offset, m.By, m.At) })
}

// releases reports whether a hold keeps a message before the change, and not after it.
func (c *roomChange) releases(m *StoredMessage) bool {
	return slices.ContainsFunc(c.was.keeps, func(old event.Keep) bool {
		still := func(k event.Keep) bool { return k.Hold == old.Hold && k.Covers(m.Offset, m.By, m.At) }
		return old.Hold != "" && old.Covers(m.Offset, m.By, m.At) && !slices.ContainsFunc(c.is.keeps, still)
	})
}

func (c *roomChange) erases(m *StoredMessage, now event.Time) bool {
	spares := func(k event.Keep) bool { return k.Covers(m.Offset, m.By, m.At) }
	cleared := c.until != 0 && m.At <= c.until && !slices.ContainsFunc(c.spared, spares)
	ordered := c.was.protects(m) && !c.is.protects(m) && c.orders.Cover(m.Offset, m.By, m.At)
	return cleared || ordered || c.is.expires(m, now) && !c.was.expires(m, now)
}

// changedHolds returns the legal holds on the room that the change alters or ends, as they are before it.
func (c *roomChange) changedHolds() []event.Keep {
	return slices.DeleteFunc(slices.Clone(c.was.keeps), func(old event.Keep) bool {
		same := func(k event.Keep) bool { return reflect.DeepEqual(k, old) }
		return old.Hold == "" || slices.ContainsFunc(c.is.keeps, same) // a minimum retention stays with old messages
	})
}

func (c *roomChange) expiresSooner() bool {
	return c.is.days != 0 && (c.was.days == 0 || c.is.days < c.was.days)
}

// effectOf counts what some events would do.
func (x *effectCounter) effectOf(ctx context.Context, events []event.Draft, losses []chat.CoverageLoss,
) (*adminapi.Effect, error) {
	if order := orderIn(events); order != nil {
		return x.effectOfOrder(ctx, order)
	}
	out := &adminapi.Effect{Rooms: []adminapi.RoomEffect{}, People: []adminapi.PersonEffect{}}
	released := map[event.Principal]int{}
	for _, loss := range losses {
		for _, p := range loss.People {
			released[p] = 0
		}
	}
	changes, err := x.ruleChanges(ctx, events)
	if err != nil {
		return nil, err
	}
	if removal, text := x.removalIn(events); removal != nil {
		changes, out.Replacement = append(changes, removal), text
	}
	among, err := x.candidates(ctx, changes)
	if err != nil {
		return nil, err
	}
	for _, c := range changes {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		row, complete, err := x.count(ctx, c, among, released)
		if err != nil {
			return nil, err
		}
		if !complete {
			out.UncountedRooms++
		}
		if row.Erased+row.Released > 0 {
			out.Rooms = append(out.Rooms, row)
			out.Erased += row.Erased
			out.Released += row.Released
		}
	}
	fillEffect(out, x.before, released)
	summarizeEffect(out, len(changes) > 0)
	return out, nil
}

// UnavailableEffect stands for an effect that could not be counted.
func UnavailableEffect(err error) *adminapi.Effect {
	why := chat.AsRefusal(err).Text
	return &adminapi.Effect{Summary: []string{"not counted: " + why}, Unavailable: why,
		Rooms: []adminapi.RoomEffect{}, People: []adminapi.PersonEffect{}}
}

// removalIn returns the removal of messages among some events, and its replacement text.
func (x *effectCounter) removalIn(events []event.Draft) (removal *roomChange, replacement string) {
	var c roomChange
	for _, e := range events {
		switch v := e.Event.(type) {
		case *event.MessagesRemoved:
			c.listed += len(v.Messages)
			c.until = max(c.until, v.Until)
			replacement = cmp.Or(replacement, v.Text)
		case *event.MessagesPurged:
			c.until, c.spared = max(c.until, v.Until), v.Keeps
		case *event.RoomRemoved:
			c.until, c.spared = x.now, nil
		default:
			continue
		}
		c.room, _ = x.before.Room(e.Room)
		removal = &c
	}
	return removal, replacement
}

// ruleChanges returns the rooms that lose something of a hold, or get a shorter retention.
func (x *effectCounter) ruleChanges(ctx context.Context, events []event.Draft) (changes []*roomChange, err error) {
	if !slices.ContainsFunc(events, changesRoomRules) {
		return nil, nil
	}
	before, head := x.before.Clone(), x.before.Offset()
	if err := x.resolveInScratch(ctx, before, head); err != nil {
		return nil, err
	}
	after := before.Clone()
	if after.FoldDrafts(events, x.now) != nil {
		return nil, chat.Refuse(chat.CodeInternal, "internal error: the events of the change do not fit the state")
	}
	if err := x.resolveInScratch(ctx, after, head); err != nil {
		return nil, err
	}
	var orders traces.Orders
	if x.api.Traces != nil {
		if orders, err = x.api.Traces.Orders(ctx, x.before); err != nil {
			return nil, err
		}
	}
	for room := range x.before.Rooms() {
		c := &roomChange{room: room, orders: orders,
			was: rulesOf(before, room.ID, x.now), is: rulesOf(after, room.ID, x.now)}
		if !c.expiresSooner() && len(c.changedHolds()) == 0 {
			continue
		}
		for _, rules := range []*roomRules{&c.was, &c.is} {
			versions, err := x.api.Traces.KeptVersions(ctx, x.before, room.ID, rules.keeps)
			if err != nil {
				return nil, err
			}
			rules.keeps = append(rules.keeps, versions...)
		}
		changes = append(changes, c)
	}
	return changes, nil
}

func changesRoomRules(e event.Draft) bool {
	switch e.Event.(type) {
	case *event.HoldSet, *event.HoldReleased, *event.CategoryChanged, *event.RoomChanged:
		return true
	}
	return false
}

// authors returns the addresses to whose messages the change is limited, nil if it can concern anybody's.
func (c *roomChange) authors() (addresses []event.Principal) {
	if c.until != 0 || c.expiresSooner() {
		return nil
	}
	for _, k := range c.changedHolds() {
		if len(k.Authors) == 0 {
			return nil
		}
		addresses = append(addresses, k.Authors...)
	}
	return addresses
}

// candidates asks the index for the messages of custodians, so that a hold on a few people does not make the preview
// read all rooms. It returns nil if they are to be read.
func (x *effectCounter) candidates(ctx context.Context, changes []*roomChange) (auditindex.IDs, error) {
	people := map[event.Principal]bool{}
	for _, c := range changes {
		for _, address := range c.authors() {
			people[address] = true
		}
	}
	for address := range maps.Clone(people) { // an address alone means only its present owner
		for _, owner := range x.before.People().Owners(address) {
			people[cmp.Or(x.before.People().Name(owner.ID), address)] = true
		}
	}
	return x.api.Index.Messages(ctx, x.api.Log, x.before, nil, event.Query{Authors: slices.Sorted(maps.Keys(people))})
}

// count reads the messages of a room. It adds those that leave a hold to the numbers of their authors.
func (x *effectCounter) count(ctx context.Context, c *roomChange, among auditindex.IDs,
	released map[event.Principal]int,
) (row adminapi.RoomEffect, complete bool, err error) {
	row = adminapi.RoomEffect{ID: c.room.ID, Room: c.room.Info.Name, Erased: c.listed}
	if c.listed > 0 && c.until == 0 {
		return row, true, nil
	}
	if c.authors() == nil {
		among = nil
	}
	for m, err := range x.api.byID(ctx, x.before, c.room, Selection{Among: among}) {
		if err := cmp.Or(err, ctx.Err()); err != nil || x.budget == 0 {
			return row, false, err
		}
		x.budget--
		if c.erases(&m, x.now) {
			row.Erased++
		}
		if c.releases(&m) {
			row.Released++
			author, _ := x.before.Author(m.By, m.At)
			released[author]++
		}
	}
	return row, true, nil
}

// fillEffect sorts and shortens the lists.
func fillEffect(e *adminapi.Effect, s *chat.State, released map[event.Principal]int) {
	slices.SortFunc(e.Rooms, func(a, b adminapi.RoomEffect) int {
		return cmp.Or(b.Erased-a.Erased, b.Released-a.Released, strings.Compare(a.Room, b.Room))
	})
	e.RoomCount, e.PeopleCount = len(e.Rooms), len(released)
	e.Rooms = e.Rooms[:min(len(e.Rooms), maxEffectRows)]
	for _, user := range slices.Sorted(maps.Keys(released))[:min(len(released), maxEffectRows)] {
		_, name := s.Author(user, s.At()+1)
		e.People = append(e.People, adminapi.PersonEffect{User: user, Name: name, Released: released[user]})
	}
}

// summarizeEffect writes the summary. reachesRooms says that the change could concern messages that exist.
func summarizeEffect(e *adminapi.Effect, reachesRooms bool) {
	e.Summary = []string{}
	say := func(format string, args ...any) { e.Summary = append(e.Summary, fmt.Sprintf(format, args...)) }
	switch {
	case e.UncountedRooms > 0 && e.RoomCount == 0:
		say("not counted: %s had too many messages", plain.Count(e.UncountedRooms, "room"))
	case e.UncountedRooms > 0:
		say("in at least %s: at least %s", plain.Count(e.RoomCount, "room"), describeCounts(e.Erased, e.Released))
		say("there may be many more: %s had too many messages to count", plain.Count(e.UncountedRooms, "room"))
	case reachesRooms && e.RoomCount == 0:
		say("no existing message is erased or released")
	case reachesRooms:
		say("in %s: %s", plain.Count(e.RoomCount, "room"), describeCounts(e.Erased, e.Released))
	}
	for _, r := range e.Rooms[:min(len(e.Rooms), maxEffectLines)] {
		say("room %q: %s", r.Room, describeCounts(r.Erased, r.Released))
	}
	if e.RoomCount > maxEffectLines {
		say("and %s", plain.Count(e.RoomCount-maxEffectLines, "more room"))
	}
	for _, p := range e.People[:min(len(e.People), maxEffectLines)] {
		who := strings.TrimSpace(p.Name + " " + p.User.Address())
		if p.Released > 0 {
			say("%s: %s", who, describeCounts(0, p.Released))
		} else {
			say("%s: later messages have less coverage", who)
		}
	}
	if e.PeopleCount > maxEffectLines {
		say("and %d more people", e.PeopleCount-maxEffectLines)
	}
	if e.Replacement != "" {
		say("the replacement text is %q", e.Replacement)
	}
}

func describeCounts(erased, released int) string {
	switch {
	case released == 0:
		return plain.Count(erased, "message") + " erased"
	case erased == 0:
		return plain.Count(released, "message") + " released from a legal hold"
	}
	return describeCounts(0, released) + ", " + describeCounts(erased, 0)
}
