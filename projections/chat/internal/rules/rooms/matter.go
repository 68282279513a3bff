package rooms

import (
	"cmp"
	"slices"
	"strings"

	"parley/internal/rules/chatcmd"
	"parley/internal/text/compliancequery"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

// maxHoldTerms07 is the length in bytes of the one line of terms that release 0.7 can apply.
const maxHoldTerms07 = 4_096

// checkActiveHold refuses a hold that does not exist or is released. what follows "cannot".
func (d Decider) checkActiveHold(what, name string) error {
	switch hold, exists := d.State.HoldTable.Hold(name); {
	case !exists:
		return refusal.Refuse(refusal.CodeNotFound, "cannot %s: there is no legal hold %q", what, name)
	case hold.Released:
		return refusal.Refuse(refusal.CodeConflict, "cannot %s: legal hold %q is released", what, name)
	}
	return nil
}

func (d Decider) SetHoldTerms(c *chatcmd.SetHoldTerms) (rules.Decision, error) {
	if err := cmp.Or(d.checkActiveHold("set the terms", c.Hold), d.checkHoldTerms(c.Terms)); err != nil {
		return rules.Decision{}, err
	}
	return d.One("", &event.HoldTermsSet{Hold: c.Hold, Terms: c.Terms}, rules.Result{})
}

// checkHoldTerms refuses a list while release 0.7 may still run, which would demand all its lines in one message.
func (d Decider) checkHoldTerms(terms string) error {
	if !d.State.Uses(event.Format08) && (strings.Contains(terms, "\n") || len(terms) > maxHoldTerms07) {
		return refusal.Refuse(refusal.CodeUnsupported, "a hold can have a list of terms only after `parley pool "+
			"upgrade finish`. Until then, write one line with OR between the terms, or give the list to the export")
	}
	return rules.CheckLine("the list of terms", strings.ReplaceAll(terms, "\n", " "), compliancequery.MaxListBytes)
}

func (d Decider) SetHoldMarks(c *chatcmd.SetHoldMarks) (rules.Decision, error) {
	ids := slices.Compact(slices.Sorted(slices.Values(c.Messages)))
	err := cmp.Or(d.checkActiveHold("mark messages", c.Hold), checkHoldMark(c), d.checkMarkedMessages(c, ids))
	if err != nil {
		return rules.Decision{}, err
	}
	marked := &event.HoldMarksSet{Hold: c.Hold, InRoom: c.Room, Messages: ids, Mark: c.Mark, Reason: c.Reason}
	return d.One("", marked, rules.Result{})
}

func checkHoldMark(c *chatcmd.SetHoldMarks) error {
	switch {
	case !slices.Contains([]event.HoldMark{"", event.HoldMarkProduce, event.HoldMarkWithhold}, c.Mark):
		return refusal.Refuse(refusal.CodeInvalid, "%q is not a mark; use produce or withhold", c.Mark).InField("mark")
	case c.Mark == event.HoldMarkWithhold && strings.TrimSpace(c.Reason) == "":
		return refusal.Refuse(refusal.CodeInvalid,
			"a withheld message needs a reason for the privilege log").InField("reason")
	}
	return rules.CheckLine("the reason", c.Reason, rules.MaxDescriptionBytes)
}

// checkMarkedMessages refuses ascending ids that a room never had. Those of a removed room can only be unmarked.
func (d Decider) checkMarkedMessages(c *chatcmd.SetHoldMarks, ids []uint64) error {
	exists := d.State.RoomTable.Get(c.Room) != nil
	switch {
	case len(ids) == 0 || len(ids) > chatcmd.MaxMarked:
		return refusal.Refuse(refusal.CodeInvalid,
			"cannot mark %d messages at once; give 1 to %d ids", len(ids), chatcmd.MaxMarked)
	case !exists && (c.Mark != "" || !event.IsGUID(string(c.Room))):
		return refusal.Refuse(refusal.CodeNotFound, "cannot mark messages: there is no room %q", c.Room)
	case ids[0] == 0:
		return refusal.InRoom(c.Room, refusal.CodeInvalid, "cannot mark message 0: ids begin at 1")
	case exists && ids[len(ids)-1] > d.State.LastMessage(c.Room):
		return refusal.InRoom(c.Room, refusal.CodeNotFound, "room %s has no message %d", c.Room, ids[len(ids)-1])
	}
	return nil
}

func (d Decider) RecordHoldExport(c *chatcmd.RecordHoldExport) (rules.Decision, error) {
	err := cmp.Or(d.checkActiveHold("export the hold", c.Hold), rules.CheckName("format", c.Format))
	if err != nil {
		return rules.Decision{}, err
	}
	if !d.ascendInLog([]event.Offset{c.Read}) {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "the audit log has no event %d", c.Read)
	}
	return d.One("", &event.HoldExported{Hold: c.Hold, Read: c.Read, Format: c.Format}, rules.Result{})
}
