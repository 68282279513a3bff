package desk

import (
	"context"
	"math"
	"slices"
	"sort"

	"golang.org/x/mod/semver"

	"parley/internal/past/logreplay"
	"parley/internal/rules/received"
	"parley/internal/views/auditindex"
	"parley/log/event"
)

// acknowledgements tells which messages of a room are known to have reached SIP devices.
type acknowledgements struct {
	since    event.Offset // the log has no receipts before this event
	receipts []receipt    // ascending
	sessions map[event.Principal][]sipSession
	removals []removal
}

type receipt struct {
	event.Received
	offset event.Offset
	at     event.Time
	node   event.NodeID
}

type sipSession struct {
	node       event.NodeID
	begin, end event.Offset
}

// sending is the record that some messages were sent to a user.
type sending struct {
	to          event.Principal
	offset      event.Offset
	at          event.Time
	first, last uint64
	node        event.NodeID // that has sent them
}

// findFirstFormat sets since. Format 0.5 has receipts only for direct conversations.
func (a *acknowledgements) findFirstFormat(ctx context.Context, r *room) error {
	needed := event.Format06
	if r.Info.Direct != 0 {
		needed = event.Format05
	}
	a.since = math.MaxUint64
	return r.each(ctx, 1, math.MaxUint64, func(e *event.Envelope) error {
		if semver.Compare(event.OldestRelease(e.Event), needed) >= 0 {
			a.since = min(a.since, e.Offset)
		}
		return nil
	}, auditindex.All{auditindex.Kinds(event.KindPoolFormed, event.KindFormatRaised)})
}

// needed reports whether what an event has sent to an endpoint is certain only with a receipt.
func (a *acknowledgements) needed(endpoint event.Endpoint, sent event.Offset) bool {
	return sent > a.since && received.IsSIP(endpoint)
}

func (a *acknowledgements) add(e *event.Envelope, v *event.Received) {
	a.receipts = append(a.receipts, receipt{Received: *v, offset: e.Offset, at: e.At, node: e.Node})
}

func (a *acknowledgements) addSession(s logreplay.Session, end event.Offset) {
	if a.needed(s.Endpoint, end) {
		a.sessions[s.User] = append(a.sessions[s.User], sipSession{node: s.Node, begin: s.Since, end: end})
	}
}

// addDeliveries adds the receipts of format 0.5 that some users have in a direct conversation.
func (a *acknowledgements) addDeliveries(ctx context.Context, r *room, users []event.Principal) error {
	if r.Info.Direct == 0 || len(users) == 0 {
		return nil
	}
	later := a.receipts
	a.receipts = nil
	err := r.each(ctx, a.since, math.MaxUint64, func(e *event.Envelope) error {
		if v, ok := e.Event.(*event.Delivered); ok && v.ForRoom == r.ID {
			upTo := event.Receipt{Shown: []event.MessageRange{{First: 1, Last: v.UpTo}}}
			a.add(e, &event.Received{Receipt: upTo, Users: []event.Principal{e.By}})
		}
		return nil
	}, auditindex.All{auditindex.People(users...), auditindex.Kinds(event.KindDelivered)})
	a.receipts = append(a.receipts, later...)
	return err
}

// arrived reports whether a device of the user has acknowledged one of the messages soon after they were sent.
func (a *acknowledgements) arrived(s sending) bool {
	i := sort.Search(len(a.receipts), func(i int) bool { return a.receipts[i].offset > s.offset })
	for ; i < len(a.receipts) && a.receipts[i].at <= s.at+event.Time(received.Within); i++ {
		r := &a.receipts[i]
		if r.node == s.node && received.ShowsAny(&r.Receipt, s.first, s.last) && a.isOf(r, s.to) {
			return !a.replacedBefore(r.offset, s)
		}
	}
	return false
}

// replacedBefore reports whether an administrator has replaced the only message of a sending before a receipt. That
// receipt may be for the new text.
func (a *acknowledgements) replacedBefore(receipt event.Offset, s sending) bool {
	isSent := func(m event.MessageRef) bool { return m.MessageID == s.first && m.MessageID == s.last }
	return slices.ContainsFunc(a.removals, func(r removal) bool {
		v, ok := r.Event.(*event.MessagesRemoved)
		return ok && v.Replaced && s.offset < r.Offset && r.Offset < receipt && slices.ContainsFunc(v.Messages, isSent)
	})
}

func (a *acknowledgements) isOf(r *receipt, user event.Principal) bool {
	_, named := slices.BinarySearch(r.Users, user)
	_, excepted := slices.BinarySearch(r.Except, user)
	wasPresent := func(s sipSession) bool { return s.node == r.node && s.begin < r.offset && r.offset < s.end }
	return named || r.Present && !excepted && slices.ContainsFunc(a.sessions[user], wasPresent)
}
