// Package review works out the report of a supervision from events: who was supervised, which messages were drawn or
// flagged, and whether each item has a valid verdict. It follows docs/spec/supervision-format.md, and shares no
// code with the server's rules or its review queue.
//
// Memory grows with the directory and with the supervised messages of the report.
package review

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"slices"

	"parley/compliance/proof/internal/wall"
	"parley/log/event"
)

// DirectoryKinds are the changes of access that a report must have, from the first event on.
var DirectoryKinds = []event.Kind{
	event.KindClockCorrected, event.KindSigningKeyRotated,
	event.KindUserCreated, event.KindUserChanged, event.KindUserRenamed, event.KindUserRemoved,
	event.KindGroupCreated, event.KindGroupChanged, event.KindGroupRemoved,
	event.KindUnitCreated, event.KindUnitChanged, event.KindUnitRemoved,
}

// SettingKinds are the kinds that define a supervision and its periods.
var SettingKinds = []event.Kind{
	event.KindSupervisionSet, event.KindSupervisionRemoved, event.KindReviewPeriodOpened, event.KindReviewPeriodClosed,
}

// SupplementKinds are the kinds that a report proves by their paths in the signed tree, and not by the index.
var SupplementKinds = []event.Kind{
	event.KindMessagesShown, event.KindRoomCreated, event.KindAdminChanged, event.KindPoolRecovered,
	event.KindMessagesRemoved, event.KindMessagesPurged, event.KindTextsErased,
	event.KindIndexMarked, event.KindIndexCommitted,
}

// Range says which events the periods of a report have. Their population is among the events First to Last. End has
// closed the last period. If that is still open, Last and End are the marker of the index.
type Range struct{ First, Last, End event.Offset }

func (r Range) has(o event.Offset) bool { return r.First <= o && o <= r.Last }

// Check follows the events of a report.
type Check struct {
	id     event.SupervisionID
	asked  event.Period
	events Range

	directory   *wall.Membership
	roles       map[wall.Person][]string
	direct      map[event.RoomID][]wall.Person // with whom each direct conversation began
	corrections []event.Correction

	name       string
	definition event.SupervisionInfo // the latest one
	removed    bool
	reviewers  []wall.Person
	users      []event.Principal // that the open period covers
	supervised map[event.Principal]event.OffsetRanges
	periods    []*period

	undrawn   []*Text    // the messages since the last draw
	nextPost  event.Time // of the first supervised message after the population; 0: none is known
	items     map[event.Offset]*Item
	reports   map[event.Offset]*Item
	verdicts  []*verdict
	displays  map[event.Offset]display
	erasures  map[event.Offset]*event.Envelope
	changes   []*event.Envelope // of the supervision and of content policies
	restores  []event.Period
	marker    event.Offset
	asOf      event.Time // of the marker
	unsalted  int
	faults    []string
	labelsFor []event.Offset

	assignmentsFor []event.Offset // the concealed events that are not the report's own
	hasConcealed   bool           // the index lists blocked texts under event.ConcealedAuthor
}

// New returns the check of a supervision for a time. With the zero Range it needs only the events of DirectoryKinds and
// SettingKinds and the marker, and serves to find the Scope.
func New(id event.SupervisionID, asked event.Period, events Range) *Check {
	return &Check{
		id: id, asked: asked, events: events, directory: wall.NewMembership(),
		roles: map[wall.Person][]string{}, direct: map[event.RoomID][]wall.Person{},
		supervised: map[event.Principal]event.OffsetRanges{},
		items:      map[event.Offset]*Item{}, reports: map[event.Offset]*Item{},
		displays: map[event.Offset]display{}, erasures: map[event.Offset]*event.Envelope{},
	}
}

// Add takes the next event, which it may keep, and its label, which is nil if the report does not have it. The
// assignment of a concealed event can take the place of its label. The last event is the marker of the index.
func (c *Check) Add(e *event.Head, label []byte) error {
	if c.marker != 0 {
		return fmt.Errorf("event %d is after the marker of the index", e.Offset)
	}
	if !e.Salted {
		c.unsalted++
	}
	if isOwn, err := c.open(e, label); err != nil || !isOwn {
		return err
	}
	switch v := e.Event.(type) {
	case *event.SupervisionSet:
		c.define(e, v)
	case *event.SupervisionRemoved:
		c.removed = true
		c.changes = append(c.changes, &e.Envelope)
	case *event.ContentPolicySet, *event.ContentPolicyRemoved:
		c.changes = append(c.changes, &e.Envelope)
	case *event.ReviewPeriodOpened:
		return c.openPeriod(e, v)
	case *event.ReviewPeriodClosed:
		return c.closePeriod(e, v)
	case *event.Posted:
		c.addMessage(e, v)
		c.addMatch(e)
	case *event.ContentMatched:
		c.addMatch(e)
	case *event.ContentScreened: // its label has no match
	case *event.MessageReported:
		c.reports[e.Offset] = &Item{Text: Text{Offset: e.Offset}, due: after(e.At, reportDueSeconds)}
	case *event.MessageReviewed:
		c.addVerdict(e, v)
	case *event.ClockCorrected:
		c.corrections = append(c.corrections, event.Correction{Offset: e.Offset, At: e.At})
	default:
		if slices.Contains(DirectoryKinds, e.Kind()) {
			c.followDirectory(e)
			return nil
		}
		return c.addSupplement(e)
	}
	return nil
}

// open reads as much of an event as the report needs, and reports whether the event concerns the report.
func (c *Check) open(e *event.Head, part []byte) (isOwn bool, err error) {
	if e.AssignmentHash == nil {
		if c.ignores(e) {
			return false, nil
		}
		return true, c.openLabel(e, part)
	}
	sum := sha256.Sum256(part)
	isLabel := bytes.Equal(sum[:], e.LabelHash)
	switch {
	case isLabel:
		err = e.OpenLabel(part)
	case part != nil:
		err = e.OpenAssignment(part)
	default:
		err = missingLabel(e)
	}
	if err != nil {
		return false, err
	}
	match, isMatch := e.Event.(*event.ContentMatched)
	isOwn = !c.ignores(e)
	switch isAssigned := isOwn || isMatch && slices.Contains(match.Supervisions, c.id); {
	case !isAssigned:
		c.assignmentsFor = append(c.assignmentsFor, e.Offset)
	case isLabel:
		c.labelsFor = append(c.labelsFor, e.Offset)
	default:
		return false, missingLabel(e)
	}
	return isOwn, nil
}

func missingLabel(e *event.Head) error {
	return fmt.Errorf("the label of event %d (%s) is missing", e.Offset, e.Kind())
}

// ignores reports whether an event is about another supervision, another time, or somebody who is not supervised.
func (c *Check) ignores(e *event.Head) bool {
	switch v := e.Event.(type) {
	case *event.SupervisionSet:
		return v.Supervision != c.id
	case *event.SupervisionRemoved:
		return v.Supervision != c.id
	case *event.ReviewPeriodOpened:
		return v.Supervision != c.id
	case *event.ReviewPeriodClosed:
		return v.Supervision != c.id
	case *event.Posted:
		return v.Replaces.Withdrawn || e.Offset < c.events.First || !c.supervised[e.By].Has(e.Offset)
	case *event.ContentMatched, *event.ContentScreened:
		return !c.supervised[e.By].Has(e.Offset)
	case *event.MessageReported:
		return !c.events.has(e.Offset)
	case *event.MessageReviewed:
		if v.Item.Supervision == event.OfficersQueue {
			return c.reports[v.Item.Offset] == nil
		}
		return v.Item.Supervision != c.id || !c.events.has(v.Item.Offset)
	}
	return false
}

// openLabel reads the label of an event if the report depends on it.
func (c *Check) openLabel(e *event.Head, label []byte) error {
	switch e.Event.(type) {
	case *event.GroupCreated, *event.GroupChanged, *event.UnitCreated, *event.UnitChanged:
		if label != nil { // without it, the report has the id
			return e.OpenLabel(label)
		}
		return nil
	case *event.SupervisionSet, *event.ReviewPeriodOpened, *event.ReviewPeriodClosed, *event.ContentPolicySet,
		*event.ContentPolicyRemoved, *event.ContentMatched, *event.MessageReviewed:
	case *event.Posted:
		if !e.Concealed || e.Offset > c.events.Last {
			return nil
		}
	default:
		if !e.Concealed {
			return nil
		}
	}
	if label == nil {
		return missingLabel(e)
	}
	c.labelsFor = append(c.labelsFor, e.Offset)
	return e.OpenLabel(label)
}

func (c *Check) addSupplement(e *event.Head) error {
	switch v := e.Event.(type) {
	case *event.MessagesShown:
		c.displays[e.Offset] = display{e.By, v.Items}
	case *event.RoomCreated:
		if v.Info.Direct == 0 {
			return fmt.Errorf("event %d creates no direct conversation", e.Offset)
		}
		for _, access := range v.Access {
			c.direct[e.Room] = append(c.direct[e.Room], c.directory.PersonOf(access.Principal))
		}
	case *event.AdminChanged:
		c.roles[c.directory.PersonOf(v.Admin)] = v.Roles
	case *event.PoolRecovered:
		c.restores = append(c.restores, event.Period{Since: v.After, Until: e.At})
	case *event.MessagesRemoved, *event.MessagesPurged, *event.TextsErased:
		c.erasures[e.Offset] = &e.Envelope
	case *event.IndexMarked:
		c.marker, c.asOf, c.hasConcealed = e.Offset, e.At, e.By == event.ConcealedAuthor
	default:
		return fmt.Errorf("event %d (%s) does not belong to the report", e.Offset, e.Kind())
	}
	return nil
}

// fault notes that the pool has broken a rule.
func (c *Check) fault(format string, args ...any) {
	c.faults = append(c.faults, fmt.Sprintf(format, args...))
}
