package desk

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"sort"
	"strings"
	"time"

	"parley/internal/past/logreplay"
	"parley/internal/rules/received"
	"parley/log/event"
	"parley/projections/chat"
)

// unnoticed is how long a session can outlast its connection.
const unnoticed = event.Time(time.Minute)

// ofBot reports whether a session is that of a bot's token, which also has one when it only posts.
func ofBot(endpoint event.Endpoint) bool {
	return strings.HasPrefix(string(endpoint), string(chat.EndpointOf(event.DoorBot, "")))
}

// listened returns up to when the device of a session was surely sent what was posted. end is nil for an open session.
func listened(session logreplay.Session, end *event.Envelope) event.Time {
	if ofBot(session.Endpoint) {
		return 0
	}
	if end == nil {
		return math.MaxInt64
	}
	if p, ok := end.Event.(*event.Parted); ok {
		switch p.Reason {
		case event.PartAsked, event.PartBye, event.PartKicked, event.PartDisabled, event.PartSignedOut:
			return math.MaxInt64
		case event.PartSlow: // nothing says since when it was behind
			return 0
		}
	}
	return end.At - unnoticed
}

// visitor goes through the joins, parts, reads and receipts of a room for a tally.
type visitor struct {
	*tally
	from, to event.Offset                // of the period
	times    map[event.Offset]event.Time // of messages
	ids      map[event.Offset]uint64     // of messages
	failed   error

	// What was sent to SIP devices is counted at the end, when the receipts are known.
	postponed map[event.Principal][]func()
}

// visits notes those who were in the room when the subject was posted, and those who read it in the history.
func (t *tally) visits(ctx context.Context) (err error) {
	v := &visitor{tally: t, times: map[event.Offset]event.Time{}, ids: map[event.Offset]uint64{},
		postponed: map[event.Principal][]func(){}}
	if v.from, v.to, err = t.period(t.During); err != nil {
		return err
	}
	withReceipts := t.During
	if withReceipts.Until != 0 {
		withReceipts.Until = max(t.During.Until, t.During.Until+event.Time(received.Within))
	}
	_, last, err := t.period(withReceipts)
	if err != nil {
		return err
	}
	t.acknowledged = acknowledgements{sessions: map[event.Principal][]sipSession{}, removals: t.removals}
	if err := t.acknowledged.findFirstFormat(ctx, t.room); err != nil {
		return err
	}
	if err := t.Index.Visits(ctx, t.Log, t.ID, last, v.visit); err != nil {
		return err
	}
	for _, session := range t.in.Open() {
		v.countSession(session, nil)
	}
	if err := t.acknowledged.addDeliveries(ctx, t.room, slices.Collect(maps.Keys(v.postponed))); err != nil {
		return err
	}
	for _, user := range slices.Sorted(maps.Keys(v.postponed)) {
		for _, count := range v.postponed[user] {
			count()
		}
	}
	return v.failed
}

func (v *visitor) visit(e *event.Envelope) error {
	switch visit := e.Event.(type) {
	case *event.HistoryRead:
		if !v.concerns(event.MessageRange{First: visit.First, Last: visit.Last}) {
			break
		}
		record, read := *e, *visit
		if read.Endpoint == "" && e.Offset > v.acknowledged.since { // see auditindex.Index.Visits
			whole, err := v.event(e.Offset)
			if err != nil {
				return err
			}
			read = *whole.Event.(*event.HistoryRead)
		}
		v.count(e.By, read.Endpoint, e.Offset, func() {
			v.gotBy(&record, read.Endpoint, History, event.MessageRange{First: read.First, Last: read.Last})
		})
	case *event.Received:
		if slices.ContainsFunc(visit.Receipt.Shown, v.concerns) {
			v.acknowledged.add(e, visit)
		}
	}
	v.in.Follow(e, func(session logreplay.Session) { v.countSession(session, e) })
	return nil
}

// count runs a function at once, or at the end if it needs receipts.
func (v *visitor) count(user event.Principal, endpoint event.Endpoint, sent event.Offset, count func()) {
	if v.acknowledged.needed(endpoint, sent) {
		v.postponed[user] = append(v.postponed[user], count)
		return
	}
	count()
}

// concerns reports whether a range of messages contains a part of the subject.
func (t *tally) concerns(r event.MessageRange) bool {
	inRange := func(v version) bool { return r.First <= v.ID && v.ID <= r.Last }
	return t.wholeRoom() && r.Last != 0 || slices.ContainsFunc(t.versions, inRange)
}

// gotBy notes that a read or a search has sent some messages to a user's device.
func (t *tally) gotBy(e *event.Envelope, endpoint event.Endpoint, way Way, sent ...event.MessageRange) {
	arrived := func(r event.MessageRange) bool {
		record := sending{to: e.By, node: e.Node, offset: e.Offset, at: e.At, first: r.First, last: r.Last}
		return !t.acknowledged.needed(endpoint, e.Offset) || t.acknowledged.arrived(record)
	}
	if t.wholeRoom() && len(sent) > 0 {
		t.add(e.By, e.At, how{way: way, perhaps: !slices.ContainsFunc(sent, arrived)})
	}
	wasSent := func(v *version) bool { return received.ShowsAny(&event.Receipt{Shown: sent}, v.ID, v.ID) }
	for _, i := range t.had(e, true, wasSent) { // at most one, because users get only the newest version
		id := t.versions[i].ID
		t.add(e.By, e.At, how{way: way, perhaps: !arrived(event.MessageRange{First: id, Last: id})}, i)
	}
}

// countSession notes what was posted during a session. ended is nil if the session is open.
func (v *visitor) countSession(session logreplay.Session, ended *event.Envelope) {
	end, sure := event.Offset(math.MaxUint64), listened(session, ended)
	if ended != nil {
		end = ended.Offset
	}
	v.acknowledged.addSession(session, end)
	if v.joins {
		v.add(session.User, session.At, how{way: Entered})
	}
	if v.wholeRoom() {
		i, _ := slices.BinarySearch(v.posted, max(session.Since, v.from))
		j, _ := slices.BinarySearch(v.posted, min(end, v.to+1))
		if i < j {
			posts := v.posted[i:j]
			v.count(session.User, session.Endpoint, v.posted[j-1], func() { v.countPosts(session, posts, sure) })
		}
	}
	for i := range v.versions {
		m := &v.versions[i]
		present := session.Since < m.Offset && m.Offset < end
		if present && m.Importer == "" && !m.Replaces.Withdrawn && session.User != m.By {
			v.count(session.User, session.Endpoint, m.Offset, func() {
				v.add(session.User, m.At, how{way: Live, perhaps: !v.arrivedLive(session, m.Offset, sure)}, i)
			})
		}
	}
}

// countPosts notes that a session was sent some messages. sure is the result of listened.
func (v *visitor) countPosts(session logreplay.Session, posts []event.Offset, sure event.Time) {
	add := func(posts []event.Offset, perhaps bool) {
		if n := len(posts); n > 0 {
			v.addMany(session.User, v.postedAt(posts[0]), v.postedAt(posts[n-1]), n, how{way: Live, perhaps: perhaps})
		}
	}
	// In a room, a SIP device that does not accept a message soon loses its session. So one receipt proves the much
	// earlier messages too. A refused instant message ends no session.
	n, provenUntil := len(posts), event.Time(0)
	for ; n > 0 && v.acknowledged.needed(session.Endpoint, posts[n-1]); n-- {
		at := v.postedAt(posts[n-1])
		if at <= provenUntil {
			sure = provenUntil
			break
		}
		arrived := v.arrivedLive(session, posts[n-1], sure)
		add(posts[n-1:n], !arrived)
		if arrived && v.Info.Direct == 0 {
			provenUntil = max(provenUntil, at-unnoticed)
		}
	}
	certain := n
	if n > 0 && v.postedAt(posts[n-1]) > sure {
		certain = sort.Search(n, func(k int) bool { return sure < session.At || v.postedAt(posts[k]) > sure })
	}
	add(posts[:certain], false)
	add(posts[certain:n], true)
}

// arrivedLive reports whether a post has certainly reached a session. sure is the result of listened.
func (v *visitor) arrivedLive(session logreplay.Session, post event.Offset, sure event.Time) bool {
	at := v.postedAt(post)
	if !v.acknowledged.needed(session.Endpoint, post) {
		return at <= sure
	}
	id := v.idOf(post)
	record := sending{to: session.User, node: session.Node, offset: post, at: at, first: id, last: id}
	return v.acknowledged.arrived(record)
}

func (v *visitor) idOf(message event.Offset) uint64 {
	index, listed := slices.BinarySearch(v.all, message)
	if !listed { // it is newer than the state
		return v.readID(message)
	}
	return deriveID(index, len(v.all), func(i int) uint64 { return v.readID(v.all[i]) })
}

func (v *visitor) readID(message event.Offset) uint64 {
	if _, known := v.ids[message]; !known {
		place, err := v.placeAt(message)
		v.ids[message], v.failed = place.ID, cmp.Or(v.failed, err)
	}
	return v.ids[message]
}

// deriveID returns the id of one of count messages, whose ids ascend. Reading a message is slow, and only imports and
// restores leave gaps between ids. So it reads just the ends of a stretch without gaps, and counts from there.
func deriveID(index, count int, readID func(index int) uint64) uint64 {
	first, last := 0, count-1
	for readID(last)-readID(first) != uint64(last-first) {
		middle := (first + last) / 2
		if index <= middle {
			last = middle
		} else {
			first = middle + 1
		}
	}
	return readID(first) + uint64(index-first)
}

func (v *visitor) postedAt(message event.Offset) event.Time {
	if _, known := v.times[message]; !known && v.failed == nil {
		v.times[message], v.failed = v.timeOf(message)
	}
	return v.times[message]
}
