package review

// This file follows the items and their verdicts.

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"parley/compliance/proof/internal/wall"
	"parley/log/event"
)

// reportDueSeconds is how long a reported message may wait for its verdict.
const reportDueSeconds = 7 * 24 * 60 * 60

// Text says who wrote something, where and when.
type Text struct {
	Offset    event.Offset
	At        event.Time
	Author    event.Principal
	Room      event.RoomID
	MessageID uint64 // 0: it is no message, or was blocked

	person wall.Person
}

// Item is a text that needs a verdict.
type Item struct {
	Text
	drawn     bool
	forFile   bool               // it has a file, and the open period queued all such messages
	outcome   event.MatchOutcome // empty: it matched no policy
	match     event.Offset
	file      event.FileID // whose contents matched
	queued    event.Time
	due       event.Time
	verdicts  []*verdict // only the valid ones
	erasedBy  *event.Envelope
	writtenIn string
}

type verdict struct {
	*event.MessageReviewed
	moment
	by      event.Principal
	person  wall.Person
	problem string // why it is not valid
}

// display says which items somebody was shown.
type display struct {
	to    event.Principal
	items []event.ReviewItem
}

func (c *Check) addMessage(e *event.Head, posted *event.Posted) {
	if e.Offset > c.events.Last {
		c.nextPost = cmp.Or(c.nextPost, e.At)
		return
	}
	c.checkMarked(e, posted.Supervisions)
	message := &Text{
		Offset: e.Offset, At: e.At, Author: e.By, Room: e.Room, MessageID: posted.MessageID,
		person: c.directory.PersonOf(e.By),
	}
	c.undrawn = append(c.undrawn, message)
	if period := c.latestPeriod(); posted.FileToReview && period != nil && period.Files {
		c.enqueue(message, e.At).forFile = true
	}
}

// addMatch queues the text of the policy match in an event, if it has one.
func (c *Check) addMatch(e *event.Head) {
	match, offset := event.MatchOf(&e.Envelope)
	if match == nil || !c.events.has(offset) {
		return
	}
	text := &Text{
		Offset: offset, At: e.At, Author: e.By, Room: match.ForRoom, MessageID: match.MessageID,
		person: c.directory.PersonOf(e.By),
	}
	if e.Kind() == event.KindContentMatched { // addMessage checks a post
		c.checkMarked(e, match.Supervisions)
	}
	item := c.enqueue(text, e.At)
	item.outcome, item.match, item.writtenIn = match.Outcome, e.Offset, match.Written
	item.file = match.File
}

func (c *Check) checkMarked(e *event.Head, supervisions []event.SupervisionID) {
	if !slices.Contains(supervisions, c.id) {
		c.fault("The pool did not treat event %d of %s as supervised.", e.Offset, e.By.Address())
	}
}

// enqueue returns the item of a text, which enters the queue unless it is there already.
func (c *Check) enqueue(text *Text, now event.Time) *Item {
	item := c.items[text.Offset]
	if item == nil {
		item = &Item{Text: *text, queued: now, due: after(now, c.latestPeriod().DueSeconds), writtenIn: "message"}
		c.items[text.Offset] = item
	}
	return item
}

func (c *Check) addVerdict(e *event.Head, reviewed *event.MessageReviewed) {
	v := &verdict{MessageReviewed: reviewed, moment: moment{e.Offset, e.At}, by: e.By}
	v.person = c.directory.PersonOf(e.By)
	c.verdicts = append(c.verdicts, v)
	item := c.reports[v.Item.Offset]
	if v.Item.Supervision == c.id {
		item = c.items[v.Item.Offset]
		v.problem = c.problemOf(v, item)
	}
	if v.problem != "" {
		c.fault("The verdict of %s on item %s (event %d) is not valid: %s.",
			e.By.Address(), v.Item, e.Offset, v.problem)
		return
	}
	item.verdicts = append(item.verdicts, v)
}

// problemOf returns the rule that a verdict breaks, or nothing. item may be nil.
func (c *Check) problemOf(v *verdict, item *Item) string {
	shown := c.displays[v.Shown]
	switch {
	case item == nil:
		return "the item was neither drawn nor flagged"
	case !v.Verdict.Closes() && v.Verdict != event.VerdictEscalated:
		return "there is no such verdict"
	case v.AsOfficer && !c.isOfficer(v):
		return "they were no compliance officer"
	case !v.AsOfficer && !slices.Contains(c.reviewers, v.person):
		return "they were no reviewer of the supervision"
	case v.person.Is(item.person):
		return "they wrote the text"
	case slices.ContainsFunc(c.direct[item.Room], v.person.Is):
		return "it is their own direct conversation"
	case shown.to != v.by || !slices.Contains(shown.items, v.Item):
		return "the item was not shown to them"
	case v.Bulk && item.outcome == event.OutcomeBlocked:
		return "a blocked text was closed in bulk"
	case v.Verdict.Closes() && item.status() == statusEscalated && v.person.Is(item.latest().person):
		return "they closed their own escalation"
	}
	return ""
}

func (c *Check) isOfficer(v *verdict) bool {
	roles := c.roles[v.person]
	if len(roles) == 0 { // a credential in the configuration makes an administrator without any event
		return strings.HasPrefix(string(v.by), "admin:")
	}
	return slices.Contains(roles, "compliance-officer") || slices.Contains(roles, "administrator")
}

// The statuses of an item.
const (
	statusOpen      = "open"
	statusEscalated = "escalated"
	statusClosed    = "closed"
	statusErased    = "erased before review"
)

func (i *Item) status() string {
	switch latest := i.latest(); {
	case i.erasedBy != nil:
		return statusErased
	case latest == nil:
		return statusOpen
	case latest.Verdict.Closes():
		return statusClosed
	}
	return statusEscalated
}

func (i *Item) isWaiting() bool { return i.status() == statusOpen || i.status() == statusEscalated }

// latest returns the verdict that counts, or nil.
func (i *Item) latest() *verdict {
	if len(i.verdicts) == 0 {
		return nil
	}
	return i.verdicts[len(i.verdicts)-1]
}

// sinceFirstClosed returns the first verdict that closed the item and all later ones, which correct it.
func (i *Item) sinceFirstClosed() []*verdict {
	first := slices.IndexFunc(i.verdicts, func(v *verdict) bool { return v.Verdict.Closes() })
	if first < 0 {
		return nil
	}
	return i.verdicts[first:]
}

func (i *Item) isCorrected() bool { return len(i.sinceFirstClosed()) > 1 }

func (i *Item) isForFile() bool { return i.forFile }

func (i *Item) isViolation() bool {
	return i.latest() != nil && i.latest().Verdict == event.VerdictViolation
}

// isOverturned reports whether the item was a violation, and is none by its latest verdict.
func (i *Item) isOverturned() bool {
	isViolation := func(v *verdict) bool { return v.Verdict == event.VerdictViolation }
	return slices.ContainsFunc(i.verdicts, isViolation) && !isViolation(i.latest())
}

// isLate reports whether an item waits after its due time, or was first closed after it.
func (i *Item) isLate(now event.Time) bool {
	if i.isWaiting() {
		return now > i.due
	}
	closing := i.sinceFirstClosed()
	return len(closing) > 0 && closing[0].at > i.due
}

// wasClosedAt reports whether the last verdict before an event closed the item.
func (i *Item) wasClosedAt(o event.Offset) bool {
	for _, v := range slices.Backward(i.verdicts) {
		if v.offset < o {
			return v.Verdict.Closes()
		}
	}
	return false
}

func sortedItems(items map[event.Offset]*Item) []*Item {
	return slices.SortedFunc(maps.Values(items), func(a, b *Item) int { return cmp.Compare(a.Offset, b.Offset) })
}
