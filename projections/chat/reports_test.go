package chat

import (
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
)

func TestRemovalAsOfAnEarlierEventThanAReport(t *testing.T) {
	s, room := markPoolIn(t, event.Format05)
	first := []event.MessageRef{{MessageID: 1, Offset: 1}}
	report := &chatcmd.ReportMessage{
		Report: event.Report{Room: room, MessageID: 1, Offset: 1, Reason: event.ReportOther}}
	expectRefusal := func(asOf event.Offset, want bool) {
		t.Helper()
		_, _, err := s.do(admin, &RemoveMessages{Room: room, Messages: first, AsOf: asOf})
		if want != (err != nil) || want && AsRefusal(err).Cause != chatcmd.CauseOutdatedReviews {
			t.Errorf("as of event %d: %v, want a refusal: %t", asOf, err, want)
		}
	}
	before := s.s.Offset()
	s.must(as("alice"), report)
	s.raiseTo(event.PreviousFormat) // format 0.5 keeps nothing of a report, so the rise counts as one
	expectRefusal(before, true)

	before = s.s.Offset()
	expectRefusal(before, false)
	s.must(as("alice"), report)
	expectRefusal(s.s.Offset(), false)
	expectRefusal(before, true)
	expectRefusal(0, false)
}

// Administrators see the hash of the state, and could compare it with guesses.
func TestStateKeepsNothingSecretOfAReport(t *testing.T) {
	s, room := markPool(t)
	hashAfter := func(report event.Report) [32]byte {
		next := s.s.Clone()
		e := event.Envelope{Offset: next.Offset() + 1, At: next.At(), Event: &event.MessageReported{Report: report}}
		if err := next.Fold(e, nil); err != nil {
			t.Fatal(err)
		}
		return next.Hash()
	}
	report := event.Report{Reporter: user("alice"), Room: room, MessageID: 1, Offset: 1}
	if hashAfter(report) != hashAfter(event.Report{}) {
		t.Error("the state depends on the content of a report")
	}
}

func TestReportOfAMessageThatWasJustRemoved(t *testing.T) {
	s, room := markPool(t)
	report := &chatcmd.ReportMessage{
		Report: event.Report{Room: room, MessageID: 1, Offset: 1, Reason: event.ReportOther}, Seen: s.s.Offset()}
	s.must(as("alice"), report)
	s.must(admin, &RemoveMessages{Room: room, Messages: []event.MessageRef{{MessageID: 1, Offset: 1}}})
	if _, _, err := s.do(as("alice"), report); err == nil || AsRefusal(err).Cause != chatcmd.CauseOutdatedMessage {
		t.Errorf("the report must be looked up again: %v", err)
	}
}
