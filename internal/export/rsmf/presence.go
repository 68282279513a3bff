package rsmf

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"parley/compliance"
	"parley/internal/past/recipients"
	"parley/log/event"
)

// The texts of joins and leaves. They say "at this time", because an export has the recipients of each message, but
// not the events that changed them.
const (
	memberJoins  = "was a member at this time"
	memberLeaves = "was no longer a member at this time"
	guestJoins   = "acts or is mentioned here, and is not listed as a member"
	guestLeaves  = "is not listed as a member"
)

// idSet has ids of participants.
type idSet map[string]bool

func (s idSet) flip(id string) {
	if s[id] {
		delete(s, id)
	} else {
		s[id] = true
	}
}

// audiences keeps the audiences of a day as their differences, because a room can have thousands of members and as
// many changes. An audience is a position in changes.
type audiences struct {
	changes []string // the ids of those who came or went

	latest    []event.Principal
	latestIDs idSet
	accounts  int // see people
}

// position returns the audience of the present event of a cut.
func (a *audiences) position(cut compliance.Cut, e *event.Envelope, roster *Roster) int {
	audience, accounts := cut.Recipients(e).Audience, len(cut.ChangedAccounts())
	if recipients.Same(a.latest, audience) && a.accounts == accounts {
		return len(a.changes)
	}
	ids := idSet{}
	for _, address := range audience {
		ids[roster.ID(address, e.At)] = true
	}
	changed := maps.Clone(ids)
	for id := range a.latestIDs {
		changed.flip(id)
	}
	a.changes = slices.AppendSeq(a.changes, maps.Keys(changed))
	a.latest, a.latestIDs, a.accounts = audience, ids, accounts
	return len(a.changes)
}

// presence says who is there at an act.
type presence struct {
	time     event.Time
	audience int      // see audiences
	involved []string // the author, mentioned people and imported reactors, who are guests unless in the audience
	imported bool
}

// presenceAt returns who is there at the present event, for a day that shows it. An act without recipients gets the
// audience of the act before it.
func (x *export) presenceAt(d *day, r *record) presence {
	p := presence{time: r.time, audience: d.lastAudience, involved: []string{r.by.ID}, imported: r.Imported()}
	if !isAddressed(r.Act) {
		return p
	}
	p.audience = d.audiences.position(x.cut, r.event, x.Roster)
	for _, address := range x.cut.Recipients(r.event).Mentioned {
		p.involved = append(p.involved, x.Roster.ID(address, r.event.At))
	}
	for _, reactor := range r.reactors {
		p.involved = append(p.involved, reactor.ID)
	}
	return p
}

// attendance follows who is present through the acts of a file.
type attendance struct {
	changes []string // of the day's audiences
	listed  map[string]*person

	last     presence
	members  idSet
	present  idSet
	imported idSet // who was involved in imported messages so far. An import does not say when they left
}

// moveTo goes to an act, and returns the joins and leaves before it, by participant.
func (a *attendance) moveTo(next presence) (moves []*entry) {
	changed := idSet{}
	for _, id := range a.changes[min(a.last.audience, next.audience):max(a.last.audience, next.audience)] {
		a.members.flip(id)
		changed.flip(id)
	}
	candidates := slices.AppendSeq(slices.Concat(a.last.involved, next.involved), maps.Keys(changed))
	if next.imported != a.last.imported {
		candidates = slices.AppendSeq(candidates, maps.Keys(a.imported))
	}
	guests := a.imported
	if !next.imported {
		guests = idSet{}
	}
	for _, id := range next.involved {
		guests[id] = true
	}
	a.last = next
	slices.Sort(candidates)
	for _, id := range candidates {
		if a.listed[id] == nil || a.present[id] == (a.members[id] || guests[id]) {
			continue
		}
		a.present.flip(id)
		move := &entry{Participant: id, time: next.time}
		switch {
		case a.members[id]:
			move.Type, move.Body = typeJoin, memberJoins
		case guests[id]:
			move.Type, move.Body = typeJoin, guestJoins
		case changed[id]:
			move.Type, move.Body = typeLeave, memberLeaves
		default:
			move.Type, move.Body = typeLeave, guestLeaves
		}
		moves = append(moves, move)
	}
	return moves
}

// step is an act of a file.
type step struct {
	presence
	entry *entry // nil if the act only amends a message
}

// stepsOf returns the acts of a file by time, from its first event on.
func stepsOf(events []*entry) (steps []step) {
	for _, e := range events {
		steps = append(steps, step{e.presence, e})
		for _, later := range e.followedBy {
			if later.time >= events[0].time {
				steps = append(steps, step{presence: later})
			}
		}
	}
	slices.SortStableFunc(steps, func(a, b step) int { return cmp.Compare(a.time, b.time) })
	return steps
}

// addJoins leaves only those in a conversation's list who are present at its first event, and adds joins and leaves.
// The format allows none in a direct conversation, which lists its guests instead, or is a channel if its members
// change.
func (d *day) addJoins(m *manifest, talk *conversation, listed map[string]*person) {
	a := attendance{changes: d.audiences.changes, listed: listed, members: idSet{}, present: idSet{}, imported: idSet{}}
	steps := stepsOf(m.Events)
	a.moveTo(steps[0].presence)
	first := slices.Sorted(maps.Keys(a.present))
	var line timeline
	for _, s := range steps {
		line.addMoves(a.moveTo(s.presence))
		if s.entry != nil {
			line.add(*s.entry, 0)
		}
	}
	changesMembers := func(e *entry) bool { return e.isMove() && (e.Body == memberJoins || e.Body == memberLeaves) }
	if !d.direct || slices.ContainsFunc(line.events, changesMembers) {
		talk.Type, talk.Participants, m.Events = typeChannel, first, line.events
	} else {
		for _, e := range line.events {
			first = append(first, e.Participant)
		}
		slices.Sort(first)
		talk.Participants = slices.Compact(first)
	}
	moveAbsentToNotes(m.Events, talk.Participants)
}

// moveAbsentToNotes replaces each message with a copy that Relativity's validator accepts. It demands that whoever
// reacts or edits was present at the message, and that an edit follows the message before its author leaves.
func moveAbsentToNotes(events []*entry, first []string) {
	present, leaves := idSet{}, map[string][]time.Time{}
	for _, id := range first {
		present[id] = true
	}
	for _, e := range events {
		if e.Type == typeLeave {
			leaves[e.Participant] = append(leaves[e.Participant], e.shownTime())
		}
	}
	isAbsent := func(id string) bool { return !present[id] }
	for i, e := range events {
		if e.isMove() {
			present.flip(e.Participant)
			continue
		}
		shown := *e
		shown.Edits, shown.Reactions, shown.Custom = nil, nil, slices.Clip(e.Custom)
		for _, r := range e.Reactions { // the count stays, and the properties name everybody
			r.Participants = slices.DeleteFunc(slices.Clone(r.Participants), isAbsent)
			shown.Reactions = append(shown.Reactions, r)
		}
		for _, change := range e.Edits {
			posted, edited := e.shownTime(), inMillis(change.time)
			hasLeft := slices.ContainsFunc(leaves[change.Participant], func(at time.Time) bool {
				return at.After(posted) && !at.After(edited)
			})
			if present[change.Participant] && !hasLeft && !edited.Before(posted) {
				shown.Edits = append(shown.Edits, change)
			} else {
				shown.note("Text before the edit of "+change.Timestamp, change.Previous)
			}
		}
		events[i] = &shown
	}
}
