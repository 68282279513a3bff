package supervision

import (
	"slices"
	"strings"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

const maxNoteCharacters = 2000

var reasons = []event.ReportReason{
	event.ReportMisconduct, event.ReportConfidential, event.ReportHarassment, event.ReportOther,
}

// ReportMessage decides a report. Its event names neither the reporter nor the reporter's node.
func (d Decider) ReportMessage(c *chatcmd.ReportMessage) (rules.Decision, error) {
	report := c.Report
	report.Reporter = d.By
	_, rights, err := d.Admit("report the message", report.Room)
	if err != nil {
		return rules.Decision{}, err
	}
	switch {
	case !rights.Join:
		return refuse(refusal.CodeForbidden, "cannot report the message: %s may not read the room", d.By.Address())
	case report.MessageID == 0 || report.MessageID > d.State.LastMessage(report.Room) || report.Offset == 0:
		return refuse(refusal.CodeNotFound, "cannot report message %d: the room has no such message", report.MessageID)
	case !slices.Contains(reasons, report.Reason):
		return refuse(refusal.CodeInvalid, "the reason of a report must be one of %q", reasons)
	case c.Seen != 0 && c.Seen < d.State.Tally(report.Room).Revised:
		const text = "cannot report the message: messages of the room were changed at the same time; try again"
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, text).Because(chatcmd.CauseOutdatedMessage, "")
	}
	if err := checkNote(report.Note); err != nil {
		return rules.Decision{}, err
	}
	pool := event.Meta{By: event.Principal(d.State.PoolURI())}
	reported := &event.MessageReported{Report: report}
	events := []event.Draft{{Meta: pool, Event: reported}}
	if report.Note != "" {
		reported.Report.Note = ""
		events = append(events, event.Draft{Meta: pool, Event: &event.ReportNoted{Note: report.Note, ByReporter: true}})
	}
	return rules.Decision{Events: events}, nil
}

var lineEndsToBlanks = strings.NewReplacer("\n", " ", "\r", " ", "\t", " ")

func checkNote(note string) error {
	return rules.CheckText("the note", lineEndsToBlanks.Replace(note), maxNoteCharacters)
}
