package proof_test

import (
	"testing"

	"parley/log/event"
)

// This is the story of the two reports that the tests of parley-verify read.
func TestSupervisionSamples(t *testing.T) {
	d, _ := reviewedDesk(t)
	d.define(200_000, 1, event.GroupPrincipal(research))
	d.close()
	for range 30 {
		d.post(ravi, notes)
	}
	d.post(rita, notes)
	d.report(allTime, "^COMPLETE", "Period 4 is open")

	d.close()
	d.close(func(closed *event.ReviewPeriodClosed) { closed.Seed = nil })
	d.review(bea, d.match(event.OutcomeOverridden), event.VerdictNoIssue)
	d.report(allTime, "^INCOMPLETE", "without its seed")
}
