package supervision

import (
	"slices"
	"strings"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/roles"
)

// MaxBulkItems is how many items one ReviewItems can close.
const MaxBulkItems = 50

func hasNote(c *chatcmd.ReviewItems) bool { return strings.TrimSpace(c.Note) != "" }

// Review decides a ReviewItems. It refuses all items if it refuses one.
func (d Decider) Review(c *chatcmd.ReviewItems) (rules.Decision, error) {
	if err := checkVerdict(c); err != nil {
		return rules.Decision{}, err
	}
	var decision rules.Decision
	for i := range c.Items {
		item := &c.Items[i]
		if err := d.checkItem(c, item); err != nil {
			return rules.Decision{}, err
		}
		reviewed := &event.MessageReviewed{
			Item: item.Facts.ID, Verdict: c.Verdict, Bulk: len(c.Items) > 1, Shown: item.Shown,
			AsOfficer: !isReviewerOf(d.State, d.By, item.Facts.ID.Supervision), OfReport: item.Facts.IsReport(),
		}
		if !reviewed.OfReport {
			reviewed.Note = c.Note
		}
		decision.Events = append(decision.Events, d.Draft("", reviewed))
		if reviewed.OfReport && c.Note != "" {
			decision.Events = append(decision.Events, d.Draft("", &event.ReportNoted{Note: c.Note}))
		}
	}
	return decision, nil
}

// ReleaseViolation decides the release of the text that a violation keeps.
func (d Decider) ReleaseViolation(c *chatcmd.ReleaseViolation) (rules.Decision, error) {
	switch {
	case !MayReview(d.State, d.By, d.presentRoles(), &c.Facts):
		return rules.Decision{}, RefuseItem(c.Facts.ID)
	case d.State.Oversight.RecentVerdict(c.Facts.ID).Offset > c.AsOf:
		return refuse(refusal.CodeUnavailable, "a verdict was recorded just now; try again")
	case c.Verdict == 0:
		return refuse(refusal.CodeConflict,
			"item %s keeps no text: it was never closed as a violation, or is released already", c.Facts.ID)
	}
	return d.One("", &event.ViolationReleased{Verdict: c.Verdict}, rules.Result{})
}

func checkVerdict(c *chatcmd.ReviewItems) error {
	escalates := c.Verdict == event.VerdictEscalated
	switch {
	case !escalates && !c.Verdict.Closes():
		return refusal.Refuse(refusal.CodeInvalid,
			"%q is no verdict; use no-issue, false-positive or violation", c.Verdict)
	case len(c.Items) == 0:
		return refusal.Refuse(refusal.CodeInvalid, "name at least one item")
	case len(c.Items) > MaxBulkItems:
		return refusal.Refuse(refusal.CodeTooLarge, "at most %d items can be closed together", MaxBulkItems)
	case escalates && len(c.Items) > 1:
		return refusal.Refuse(refusal.CodeInvalid, "escalate one item at a time")
	case escalates && !hasNote(c):
		return refusal.Refuse(refusal.CodeInvalid, "an escalation needs a note that says why")
	case c.Verdict == event.VerdictViolation && !hasNote(c):
		return refusal.Refuse(refusal.CodeInvalid, "a violation needs a note of the action taken")
	}
	return checkNote(c.Note)
}

func (d Decider) checkItem(c *chatcmd.ReviewItems, item *chatcmd.ReviewedItem) error {
	facts := &item.Facts
	recent := d.State.Oversight.RecentVerdict(facts.ID)
	switch {
	case !MayReview(d.State, d.By, d.presentRoles(), facts):
		return RefuseItem(facts.ID)
	case item.Shown == 0:
		return refusal.Refuse(refusal.CodeConflict,
			"item %s has not been shown to you; read it first, with `parley review get %[1]s`", facts.ID)
	case recent.Offset > c.AsOf && recent.Item == facts.ID:
		return refusal.Refuse(refusal.CodeConflict,
			"item %s was decided just now; open it again to see that verdict", facts.ID)
	case recent.Offset > c.AsOf: // it may have taken the slot from a verdict on this item
		return refusal.Refuse(refusal.CodeUnavailable, "another verdict was recorded just now; try again")
	case len(c.Items) > 1 && facts.NeedsOwnVerdict():
		return refusal.Refuse(refusal.CodeInvalid, "close item %s by itself: bulk closing is not for reports, "+
			"blocked texts, escalations and items that are closed already", facts.ID)
	case c.Verdict == event.VerdictEscalated && facts.Verdict == event.VerdictEscalated:
		return refusal.Refuse(refusal.CodeConflict, "item %s is escalated already", facts.ID)
	case c.Verdict.Closes() && HasEscalated(d.State, d.By, facts):
		return refusal.Refuse(refusal.CodeForbidden,
			"you have escalated item %s, so another person must close it", facts.ID)
	case facts.WasClosed && !hasNote(c):
		return refusal.Refuse(refusal.CodeInvalid,
			"item %s was closed before: a correction needs a note that says why", facts.ID)
	}
	return nil
}

var administrator, _ = roles.Of(string(roles.Administrator))

// presentRoles leaves out the roles that the caller has lost since the node checked them, because the verifier would
// reject such a verdict. A credential in the configuration makes an administrator while it has no recorded roles.
func (d Decider) presentRoles() roles.Set {
	present := d.State.AdminRoles(d.By)
	if present == 0 && slices.Contains(rules.AdministratorsIn(d.Configured), d.By) {
		present = administrator
	}
	return d.Roles & present
}
