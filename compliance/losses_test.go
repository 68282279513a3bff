package compliance_test

import (
	"testing"
	"time"

	"parley/compliance"
	"parley/compliance/csv"
	"parley/internal/export/verdict"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

// An export names a loss exactly if its period overlaps the lost time, wherever the log has the record of it.
func TestExportsNameTheLossesOfTheirPeriod(t *testing.T) {
	for _, cause := range []verdict.GapKind{verdict.Recovery, verdict.Rollback} {
		f := newFirm(t)
		say := func() event.Time {
			posted := f.say("ann", firmDesk, "hello")
			f.Wait(time.Minute)
			return f.Events()[posted-1].At
		}
		early, kept := say(), say()
		for range 3 {
			f.Must(chat.Request{Origin: chat.Origin{By: event.NodePrincipal("n2"), Node: "n2", Trusted: true},
				Command: &chat.StartNode{}})
		}
		if cause == verdict.Rollback {
			say()
			f.Must(trusted(&chatcmd.RecordRollback{Evidence: "a backup is ahead"}))
		} else {
			f.Must(trusted(&chat.RecordRecovery{Recovery: event.PoolRecovered{After: kept, Lost: []event.NodeID{"n3"}}}))
		}
		f.Wait(time.Minute)
		later := say()
		l := saltedLedger(t, f.World, 0, 1)
		l.commitIndex(t)
		for period, lost := range map[event.Period]bool{
			{Until: later}: true, {Until: kept + event.Time(time.Second)}: true, {Until: early}: false,
			{Since: later, Until: later}: false,
		} {
			q := compliance.Asked{People: []string{"ann"}, Since: period.Since, Until: period.Until}
			for _, q.SelectedOnly = range []bool{false, true} {
				dir, key := l.exportPeriod(t, &csv.Kind, q)
				if v := verified(t, dir, key).Verdict(); v.Has(cause) != lost || (v.Result == verdict.Proven) == lost {
					t.Errorf("%s, %+v: %s %v", cause, q, v.Summary, v.Gaps)
				}
			}
		}
	}
}
