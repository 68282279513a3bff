package contents

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"parley/log/event"
)

// rsmfMove is a kind of join or leave.
type rsmfMove struct {
	joins, ofMember bool
}

var rsmfMoveTexts = map[rsmfMove]string{
	{joins: true, ofMember: true}:   "was a member at this time",
	{joins: false, ofMember: true}:  "was no longer a member at this time",
	{joins: true, ofMember: false}:  "acts or is mentioned here, and is not listed as a member",
	{joins: false, ofMember: false}: "is not listed as a member",
}

// rsmfAudiences numbers the audiences of a day. Number 0 is empty.
type rsmfAudiences struct {
	differences [][]string       // the ids in which each audience differs from the next
	turns       map[string][]int // by id: the first audience with the person, the next without, and so on

	addresses []event.Principal // of the last one
	changes   int               // Recipients.changes then
}

func (a *rsmfAudiences) has(number int, id string) bool {
	turns, _ := slices.BinarySearch(a.turns[id], number+1)
	return turns%2 == 1
}

func (r *Recipients) participantID(p event.Principal) string {
	return cmp.Or(r.people[p].ID, p.Address())
}

// sameList reports whether two audiences, which are never changed in place, are one.
func sameList(a, b []event.Principal) bool {
	return len(a) == len(b) && (len(a) == 0 || &a[0] == &b[0])
}

// number returns the audience of the present event.
func (a *rsmfAudiences) number(r *Recipients) int {
	last := len(a.differences)
	if sameList(a.addresses, r.Audience) && a.changes == r.changes {
		return last
	}
	a.addresses, a.changes = r.Audience, r.changes
	if a.turns == nil {
		a.turns = map[string][]int{}
	}
	belongs := map[string]bool{}
	for id := range a.turns {
		belongs[id] = false
	}
	for _, p := range r.Audience {
		belongs[r.participantID(p)] = true
	}
	var difference []string
	for id := range belongs {
		if belongs[id] != a.has(last, id) {
			difference, a.turns[id] = append(difference, id), append(a.turns[id], last+1)
		}
	}
	a.differences = append(a.differences, difference)
	return last + 1
}

// rsmfMoment says who is present at an act.
type rsmfMoment struct {
	at       event.Time
	audience int
	others   []string // who is present even without being in the audience
	imported bool     // the others stay for the later imported messages of a file

	event *rsmfEvent // set by momentsOf, unless the act only changes a message
}

// momentOf returns who is present at an act of the present event.
func (d *rsmfDay) momentOf(c *Cut, x *rsmfAct) rsmfMoment {
	m := rsmfMoment{at: x.said(), audience: d.lastAudience, others: []string{x.author.id},
		imported: x.event.Kind() == event.KindMessageImported}
	if Addressed(x.event.Event) {
		m.audience = d.audiences.number(c.Recipients)
		for _, p := range c.Recipients.Line.Mentioned {
			m.others = append(m.others, c.Recipients.participantID(p))
		}
	}
	for _, p := range x.reactors {
		m.others = append(m.others, p.id)
	}
	return m
}

// momentsOf returns the acts of a file by time, from its first event on.
func momentsOf(events []*rsmfEvent) (moments []rsmfMoment) {
	for _, e := range events {
		own := e.moment
		own.event = e
		moments = append(append(moments, own), e.nextMoments...)
	}
	moments = slices.DeleteFunc(moments, func(m rsmfMoment) bool { return m.at < events[0].at })
	slices.SortStableFunc(moments, func(a, b rsmfMoment) int { return cmp.Compare(a.at, b.at) })
	return moments
}

const microsecond, millisecond = event.Time(time.Microsecond), event.Time(time.Millisecond)

func wholeMillis(t event.Time) event.Time { return event.Time(t.UTC().UnixMilli()) * millisecond }

func (e *rsmfEvent) shownAt() event.Time { return wholeMillis(e.at) + e.shift }

func (e *rsmfEvent) timestamp() string {
	if e.shift%millisecond == 0 {
		return millis(e.shownAt())
	}
	return e.shownAt().UTC().Format("2006-01-02T15:04:05.000000") + "Z"
}

// appendMoment adds the joins and leaves of a moment, and its event. The former share their timestamp with no others.
func appendMoment(all, moves []*rsmfEvent, m rsmfMoment) []*rsmfEvent {
	for _, move := range moves {
		move.shift = max(-millisecond, all[len(all)-1].nextAt()+microsecond-wholeMillis(m.at))
	}
	all = append(all, moves...)
	if m.event == nil {
		return all
	}
	shifted := *m.event
	if len(all) > 0 {
		shifted.shift = max(0, all[len(all)-1].nextAt()-wholeMillis(m.at))
	}
	return append(all, &shifted)
}

// nextAt returns the earliest timestamp of a message after an event.
func (e *rsmfEvent) nextAt() event.Time {
	if e.move != nil {
		return e.shownAt() + microsecond
	}
	return e.shownAt()
}

// withMoves returns who of some people is present at the first event of a file, and its events with joins and leaves.
func (d *rsmfDay) withMoves(
	events []*rsmfEvent, people map[string]*rsmfPerson,
) (first map[string]bool, all []*rsmfEvent) {
	present, ofImports := map[string]bool{}, map[string]bool{}
	var before rsmfMoment
	for _, now := range momentsOf(events) {
		from, to := min(before.audience, now.audience), max(before.audience, now.audience)
		ids := slices.Concat(slices.Concat(d.audiences.differences[from:to]...), before.others, now.others)
		if now.imported != before.imported {
			ids = slices.AppendSeq(ids, maps.Keys(ofImports))
		}
		others := set(now.others)
		if now.imported {
			maps.Copy(ofImports, others)
			others = ofImports
		}
		slices.Sort(ids)
		var moves []*rsmfEvent
		for _, id := range ids {
			isMember := d.audiences.has(now.audience, id)
			isPresent := people[id] != nil && (isMember || others[id])
			if first != nil && isPresent != present[id] {
				move := rsmfMove{joins: isPresent, ofMember: isMember || d.audiences.has(before.audience, id)}
				moves = append(moves, &rsmfEvent{move: &move, at: now.at, body: rsmfMoveTexts[move],
					people: []rsmfPerson{*people[id]}})
			}
			present[id] = isPresent
		}
		if first == nil {
			first = maps.Clone(present)
		}
		all, before = appendMoment(all, moves, now), now
	}
	return first, all
}

// rsmfConversation is the conversation of one file.
type rsmfConversation struct {
	direct bool
	listed map[string]bool // by id
	events []*rsmfEvent
}

// conversation returns what a file with some events and participants must have.
func (d *rsmfDay) conversation(events []*rsmfEvent, people map[string]*rsmfPerson) rsmfConversation {
	c := rsmfConversation{d.room.Direct != 0 || d.importedDirect, set(slices.Collect(maps.Keys(people))), events}
	if !d.joins {
		return c
	}
	first, all := d.withMoves(events, people)
	if !c.direct || slices.ContainsFunc(all, func(e *rsmfEvent) bool { return e.move != nil && e.move.ofMember }) {
		c = rsmfConversation{listed: first, events: all}
	} else {
		c.listed = first
		for _, e := range all {
			c.listed[e.author()] = true
		}
	}
	present, left := maps.Clone(c.listed), map[string][]event.Time{}
	for _, e := range c.events {
		if e.move != nil && !e.move.joins {
			left[e.author()] = append(left[e.author()], e.shownAt())
		}
	}
	for i, e := range c.events {
		if e.move != nil {
			present[e.author()] = e.move.joins
		} else {
			c.events[i] = e.among(present, left)
		}
	}
	return c
}

// among returns an event as a file shows it if only some people are present. left has the times of the file's leaves.
func (e *rsmfEvent) among(present map[string]bool, left map[string][]event.Time) *rsmfEvent {
	shown := *e
	shown.edits, shown.notes = nil, slices.Clone(e.notes)
	for _, p := range e.people {
		if !present[p.id] {
			shown.absent = append(shown.absent, p.id)
		}
	}
	for _, edit := range e.edits {
		posted, edited, leaves := e.shownAt(), wholeMillis(edit.at), left[edit.by]
		next, _ := slices.BinarySearch(leaves, posted)
		if !present[edit.by] || edited < posted || next < len(leaves) && leaves[next] <= edited {
			shown.note("Text before the edit of "+millis(edited), edit.before)
		} else {
			shown.edits = append(shown.edits, edit)
		}
	}
	return &shown
}
