// Package wall works out from the events of a log whether a wall held: whether any room could be read by both of its sides. It is
// a second reading of directory, categories, rooms, walls and crossings, and shares no code with the server's rules.
//
// The pool keeps people out by the sides that it has recorded for rooms. The package does not take these for right. It finds out
// who is in each room, and then checks that the record agrees, that it never changes, and that nobody whom it must keep out
// was brought in, had a session, or did anything there.
//
// Memory grows with the directory, the rooms, who has used which, the open sessions and the report, and not with messages.
package wall

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"

	"parley/log/event"
)

// Check follows a log from its first event.
type Check struct {
	id     event.WallID
	period event.Period

	directory
	categories map[event.CategoryID]*category
	rooms      map[event.RoomID]*room
	roomsOf    index[*room]   // in which a principal is member or manager; those of everyone include the open rooms
	sessions   index[session] // by node
	walls      map[event.WallID]*barrier
	crossings  set[*crossing] // that are asked for or in force
	nextEnd    event.Time     // no crossing ends earlier

	wall  *barrier           // nil: it is not set yet
	sided [2]index[*account] // the people of each side, by all that contains them

	// What the decisions since the last look have left to do. The log does not mark where a decision ends. But all its events have
	// one time, and nothing can be read without an event, so it is enough to look when the time changes and before each act.
	moved    set[*account] // people of a side who may have come into rooms
	unsure   set[*room]    // rooms that people of a side may have come into
	claimed  []claim
	unseated set[*room]    // rooms whose sessions may have to end
	shifted  set[*account] // people whose sessions may have to end

	last    event.Offset // the event that is being read
	at      event.Time
	within  bool // the period has begun
	over    bool
	version Version
	exam    *examination // nil in Version1
	past    *past        // nil: the check gets all events

	indirect *indirection // nil before Version3
	stopped  attempts

	// Corrections are those of the clock that are still to come, in order. They must be set before the first event.
	Corrections []event.Correction
	Report
}

// Version is a wording of the report. All versions come to the same verdict.
type Version int

// The versions.
const (
	Version1 Version = 1 // of release 0.3
	Version2 Version = 2 // adds the Findings
	Version3 Version = 3 // adds indirect access and refused attempts
	Version4 Version = 4 // has the same lists, and signed prose around them
)

// New returns the check of a wall in a period.
func New(id event.WallID, period event.Period, version Version) *Check {
	c := &Check{
		version: version, id: id, period: period,
		directory: newDirectory(), categories: map[event.CategoryID]*category{},
		rooms: map[event.RoomID]*room{}, roomsOf: index[*room]{}, sessions: index[session]{},
		walls: map[event.WallID]*barrier{}, crossings: set[*crossing]{}, sided: [2]index[*account]{{}, {}},
		moved: set[*account]{}, unsure: set[*room]{}, unseated: set[*room]{}, shifted: set[*account]{},
		Report: Report{labels: set[event.Offset]{}, reads: map[reader]*reading{}},
	}
	if version >= Version2 {
		c.exam = newExamination()
	}
	if version >= Version3 {
		c.indirect, c.stopped.place = newIndirection(), map[attemptKey]int{}
	}
	return c
}

// Over reports whether the last event was after the period, or removed the wall, so that no more are needed.
func (c *Check) Over() bool { return c.over }

// leading are kinds of events before which all earlier decisions are whole.
var leading = []event.Kind{event.KindJoined, event.KindPosted, event.KindHistoryRead, event.KindMessageSearched, event.KindFileUploaded,
	event.KindFileDownloaded, event.KindReacted, event.KindPinned, event.KindWallSet, event.KindWallRemoved, event.KindCrossingApproved}

// restoring are the kinds that a restore from a backup writes, and those that a leader writes before any command.
// They come from no decision, so no crossings have ended before them.
var restoring = []event.Kind{
	event.KindPoolRecovered, event.KindSigningKeyRotated, event.KindFeedPaused, event.KindFormatRaised,
	event.KindTimeSkipped, event.KindClockCorrected, event.KindDeletionPaused,
}

// Add takes the next event, and its label, which may be nil unless it is a policy's. Without a name the report has an id. Without
// the label that says so, an account is not disabled by its directory, which can only add breaches.
func (c *Check) Add(e *event.Head, label []byte) error {
	if !e.Salted {
		c.Unsalted++
	}
	if c.over {
		return nil
	}
	ownTime := e.At
	e, err := c.redate(e)
	if err != nil {
		return err
	}
	if v, ok := e.Event.(*event.PoolRecovered); ok && c.wall != nil && e.At >= c.period.Since { // also if the period has ended in between
		c.Gaps = append(c.Gaps, event.Period{Since: min(cmp.Or(v.After, c.at), c.at), Until: e.At})
	}
	if (e.Kind() != event.KindRoomsSided || c.skipsTo(e.Offset)) && len(c.claimed) > 0 {
		c.reckon()
	}
	c.recallEndsOfDecision(e.Offset, ownTime)
	if e.At != c.at {
		c.pass(e.At)
	}
	if err := c.recallBefore(e); err != nil {
		return err
	}
	if c.over || !slices.Contains(restoring, e.Kind()) {
		c.expire()
	}
	if c.over {
		return nil
	}
	if slices.Contains(leading, e.Kind()) {
		c.settle()
	}
	c.last = e.Offset
	opened, err := c.open(e, label)
	if err != nil {
		return err
	}
	c.watch(e)
	if c.indirect != nil {
		c.watchMover(e)
	}
	c.foldWalls(e, opened)
	c.fold(e, opened)
	c.foldRooms(e, opened)
	if c.exam != nil {
		c.watchAdministrators(e)
	}
	if c.indirect != nil {
		c.watchIndirect(e)
		c.watchAttempts(e)
	}
	if c.within && c.wall != nil {
		c.First, c.Last = cmp.Or(c.First, e.Offset), e.Offset
	}
	return nil
}

// redate returns an event with a time that is not after a later correction of the clock. Otherwise one event from a
// clock that was ahead would end the period, and hide the events that follow.
func (c *Check) redate(e *event.Head) (*event.Head, error) {
	announced := len(c.Corrections) > 0 && c.Corrections[0].Offset <= e.Offset
	happened := e.Kind() == event.KindClockCorrected
	if announced != happened || happened && c.Corrections[0] != (event.Correction{Offset: e.Offset, At: e.At}) {
		return nil, errors.New("the corrections of the clock are not those that the proof lists")
	}
	if happened {
		c.Corrections = c.Corrections[1:]
	}
	if len(c.Corrections) == 0 {
		return e, nil
	}
	redated := *e
	redated.At = event.NotAfterCorrections(e.Offset, e.At, c.Corrections)
	return &redated, nil
}

// open reads the label of an event if it can matter, and then returns the event's offset.
func (c *Check) open(e *event.Head, label []byte) (event.Offset, error) {
	switch e.Event.(type) {
	case *event.PolicySet, *event.PolicyRemoved, *event.PolicyGranted, *event.PoolPlaced:
		if e.LabelHash != nil {
			if c.labels[e.Offset] = true; label == nil {
				return 0, fmt.Errorf("the label of event %d (%s) is missing, which says who may chat", e.Offset, e.Kind())
			}
		}
	case *event.UserCreated, *event.UserChanged, *event.UserRenamed, *event.GroupCreated, *event.GroupChanged, *event.UnitCreated, *event.UnitChanged,
		*event.RoomCreated, *event.RoomChanged, *event.WallSet:
	default:
		return 0, nil
	}
	if label == nil {
		return 0, nil
	}
	return e.Offset, e.OpenLabel(label)
}

// pass lets the time go on to that of the next event.
func (c *Check) pass(at event.Time) {
	c.settle()
	if !c.within && at >= c.period.Since {
		c.begin()
	}
	if c.at = at; c.period.Until != 0 && at > c.period.Until {
		c.over, c.at = true, c.period.Until
	}
}

// begin starts the period. What was wrong after the last event counts, although it began earlier. A crossing that has expired since
// does not, because the pool ends it with its next event.
func (c *Check) begin() {
	c.within, c.at = true, max(c.at, c.period.Since)
	for _, r := range c.rooms {
		r.told = false
		c.review(r)
	}
	for _, a := range slices.SortedFunc(maps.Keys(c.sided[0][event.Everyone]), byAddress) {
		if a.side == event.SideBoth {
			c.move(a, a.side)
		}
	}
	c.settle()
}

// End returns the report. The last event was Over, or the last one of the log.
func (c *Check) End() (*Report, error) {
	if !c.over && len(c.Corrections) > 0 {
		return nil, errors.New("the proof lists a correction of the clock that its events do not have")
	}
	if !c.over {
		c.settle()
	}
	c.From, c.To = max(c.period.Since, c.set.at), c.at
	if c.set.at == 0 || !c.within || c.From > c.To {
		return nil, errors.New("the barrier was not in force in this period")
	}
	if c.exam != nil {
		c.Findings = c.findings()
	}
	c.write()
	return &c.Report, nil
}

// review notes that something has changed about who is in a room, or who may be.
func (c *Check) review(r *room) {
	if c.wall != nil {
		c.unsure[r], c.unseated[r] = true, true
	}
}

func byAddress(a, b *account) int { return cmp.Compare(a.address, b.address) }

// byID orders rooms. A new room can have the id of a removed one, which then comes first.
func byID(a, b *room) int { return cmp.Or(cmp.Compare(a.id, b.id), cmp.Compare(a.created, b.created)) }

// compareRooms is byID for the rooms of findings, where the zero Room means any room.
func compareRooms(a, b Room) int {
	if a.room == nil || b.room == nil {
		return cmp.Compare(a.ID, b.ID)
	}
	return byID(a.room, b.room)
}

// drain empties a set, and returns what it had in an order, so that each run gives the same report.
func drain[T comparable](s *set[T], order func(a, b T) int) []T {
	if len(*s) == 0 {
		return nil
	}
	all := slices.SortedFunc(maps.Keys(*s), order)
	*s = set[T]{}
	return all
}

// sides are the two, in the order of Check.sided.
var sides = [2]event.Side{event.SideA, event.SideB}

// refresh finds the sides of the accounts that were touched.
func (c *Check) refresh() {
	for _, a := range drain(&c.touched, byAddress) {
		c.list(a, false)
		was, in := a.side, c.above(a)
		if a.side, a.in = c.wall.sideOf(in), nil; a.side != 0 {
			a.in, c.moved[a], c.shifted[a] = in, true, true
			if c.list(a, true); a.off != 0 {
				c.labels[a.off] = true
			}
		}
		if c.within && a.side != was && (c.set.at != 0 || a.side == event.SideBoth) { // nobody comes by the wall going up
			c.move(a, was)
		}
		if a.side != was {
			c.turn(string(a.address))
			c.noteSides(a, was)
			c.noteMove(a, was)
		}
	}
}

func (c *Check) list(a *account, there bool) {
	for i, side := range sides {
		if a.side&side != 0 {
			for p := range a.in {
				c.sided[i].put(p, a, there)
			}
		}
	}
}

// people yields those of a side who are in some principals, perhaps more than once.
func (c *Check) people(side int, in iter.Seq[event.Principal]) iter.Seq[*account] {
	return func(yield func(*account) bool) {
		for p := range in {
			for a := range c.sided[side][p] {
				if !yield(a) {
					return
				}
			}
		}
	}
}

// excused reports whether the wall does not apply to somebody in a room.
func (c *Check) excused(w *barrier, a *account, r *room) bool {
	x := r.crossings[a]
	return w.exempt[r.id] || x != nil && x.inForce() && slices.Contains(x.walls, w.id)
}

// takes reports whether somebody makes a room one of their side: they are in it, and no wall keeps them out.
func (c *Check) takes(a *account, r *room) bool {
	if a.side == 0 || a.side == event.SideBoth || !r.admits(a) || !c.chats(a) || c.excused(c.wall, a, r) {
		return false
	}
	return !c.keptOutByOthers(a, a.in, r)
}

// keptOutByOthers reports whether another wall keeps somebody out of a room. in has all that contains them.
func (c *Check) keptOutByOthers(a *account, in set[event.Principal], r *room) bool {
	for _, w := range c.walls {
		side, has := w.sideOf(in), r.claims[w.id]
		if w != c.wall && side != 0 && (side == event.SideBoth || has != 0 && has != side) && !c.excused(w, a, r) {
			return true
		}
	}
	return false
}

// torn reports whether somebody is on both sides of any wall that applies to them in a room.
func (c *Check) torn(a *account, r *room) bool {
	for _, w := range c.walls {
		if w.sideOf(a.in) == event.SideBoth && !c.excused(w, a, r) {
			return true
		}
	}
	return false
}

// reckon finds the sides that are in the rooms without one, and compares what the pool has recorded with that.
func (c *Check) reckon() {
	if c.wall == nil {
		return
	}
	c.refresh()
	for r := range c.unsure {
		for i, side := range sides {
			if r.claims[c.id] != 0 || r.had&side != 0 || r.exempt != nil {
				continue
			}
			for a := range c.people(i, r.ways()) {
				if c.takes(a, r) {
					r.had |= side
					break
				}
			}
		}
	}
	for _, a := range drain(&c.moved, byAddress) {
		for p := range a.in {
			for r := range c.roomsOf[p] {
				if r.claims[c.id] == 0 && r.had&a.side == 0 && c.takes(a, r) {
					r.had, c.unsure[r] = r.had|a.side, true
				}
			}
		}
	}
	for _, x := range c.claimed {
		c.record(x)
	}
	c.claimed = nil
	for _, r := range drain(&c.unsure, byID) {
		switch {
		case r.had != event.SideBoth || r.exempt != nil:
		case r.opened:
			c.mixed(r, "a change of the room gave it both sides")
		case r.claims[c.id] != event.SideBoth:
			c.mixed(r, "both sides are or were in it, and it is not frozen")
		}
		r.opened = false
	}
}

// mixed reports once that a room has both sides.
func (c *Check) mixed(r *room, format string, args ...any) {
	if r.had = event.SideBoth; !r.told {
		r.told = true
		c.breach(r, format, args...)
	}
}

// settle checks the state after whole decisions.
func (c *Check) settle() {
	c.reckon()
	c.settleAdminActs()
	if len(c.unseated)+len(c.shifted) == 0 {
		return
	}
	all := set[session]{}
	for _, r := range drain(&c.unseated, byID) {
		maps.Copy(all, r.sessions)
	}
	for _, a := range drain(&c.shifted, byAddress) {
		maps.Copy(all, a.sessions)
	}
	maps.DeleteFunc(all, func(s session, _ bool) bool { return s.who.side == 0 })
	var told session
	for _, s := range drain(&all, func(a, b session) int { return cmp.Or(byID(a.room, b.room), byAddress(a.who, b.who)) }) {
		if (s.room != told.room || s.who != told.who) && !c.lets(s.who, s.room) {
			c.breach(s.room, "%s still has a session, and %s", who(s.who), whose(s.room, c.id))
		}
		told = s
	}
}

// lets reports whether the wall lets somebody use a room. If the room has no side yet, it has theirs from now on.
func (c *Check) lets(a *account, r *room) bool {
	if a.side == 0 || c.excused(c.wall, a, r) {
		return true
	}
	if a.side == event.SideBoth {
		return false
	}
	if r.claims[c.id] == 0 && r.had == 0 {
		r.had = a.side
	}
	return cmp.Or(r.claims[c.id], r.had) == a.side
}

// widened checks whom a change of a room has brought in. These are in one of the ways.
func (c *Check) widened(r *room, was door, ways iter.Seq[event.Principal]) {
	if c.review(r); c.wall == nil || r.exempt != nil {
		return
	}
	c.refresh()
	has, out := r.claims[c.id], set[*account]{}
	for i, side := range sides {
		if has == side {
			continue
		}
		for a := range c.people(i, ways) {
			switch {
			case !r.admits(a) || was.admits(a) || !c.chats(a) || c.excused(c.wall, a, r):
			case (!r.roles[a.address] || was.roles[a.address]) && c.torn(a, r): // in a group, whose other members may come
			case has != 0:
				out[a] = true
			case c.takes(a, r):
				r.opened = true
			}
		}
	}
	if all := drain(&out, byAddress); len(all) > 0 {
		c.breach(r, "a change of the room brought in %s%s, and %s", who(all[0]), others(len(all)-1), whose(r, c.id))
	}
}
