package duties

import (
	"context"
	"fmt"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/raftnode/sequencer"
)

var processStart = time.Now()

// uptime is the clock of rate limits. It neither leaps nor stands still.
func uptime() event.Time { return event.Time(time.Since(processStart)) }

// Date implements sequencer.Dater.
func (d *decider) Date(now event.Time, steady time.Duration) sequencer.Dating {
	d.dating = d.state.Date(d.node, chat.Reading{Now: now, Steady: steady, BehindBefore: d.dating.Behind})
	return sequencer.Dating{At: d.dating.At, LogTime: d.dating.LogTime, Events: d.dating.Events}
}

// RecordClockLeaps records leaps of the clock that no command brings into the log.
func (a *Agent) RecordClockLeaps(ctx context.Context) error {
	st, now := a.State(), a.Raft.Now()
	switch {
	case !a.IsLeader() || !st.StandsStill(now):
		a.clockAsked = time.Time{}
	case time.Since(a.clockAsked) > time.Minute || st.ConfirmsClock(now):
		// The leader dates an entry for every command, and this one changes nothing else. A leap ahead needs none:
		// it makes the command key due.
		if _, err := a.Submit(ctx, &chat.EndCrossings{}); err != nil {
			return err
		}
		a.clockAsked = time.Now()
	}
	return nil
}

// ClockObjection holds automatic deletion back for a leap of the clock that is not in the log as a pause. own
// is the clock of this machine.
func (a *Agent) ClockObjection(own event.Time) error {
	return doubtClock(a.State(), own, a.Raft.Now())
}

// doubtClock compares the clock of this machine, by which files and backups expire, with the pool's clock and the log.
func doubtClock(st *chat.State, own, pool event.Time) error {
	const advice = "check the time synchronisation, for example with `timedatectl`"
	if off := time.Duration(own - pool).Abs(); off > chat.LeapBack {
		return fmt.Errorf("the clock of this node is %v off that of the pool: %s", off.Round(time.Minute), advice)
	}
	if gap := time.Duration(pool - st.At()); gap > chat.LeapAhead {
		return fmt.Errorf("the clock is %v ahead of the last event: %s", gap.Round(time.Minute), advice)
	}
	return nil
}

// LogTimeProblem is the health check for an audit log that is ahead of the clock.
func (a *Agent) LogTimeProblem() error { return logTimeProblem(a.State(), a.Raft.Now()) }

func logTimeProblem(st *chat.State, now event.Time) error {
	const manual = "see `parley manual operate/clocks#correct-a-wrong-clock`"
	ahead := time.Duration(st.LogTime() - now).Round(time.Second)
	switch {
	case st.StandsStill(now):
		return fmt.Errorf("the audit log is %v ahead of the clock, so new messages get the time %s. The clock is "+
			"behind now, or it was ahead before. If it is right now, run `parley pool resume --confirm-clock`: %s",
			ahead, st.At().UTC().Format(time.RFC3339), manual)
	case ahead > chat.ClockTolerance && st.ClockCorrected():
		return fmt.Errorf("the audit log is %v ahead of the clock, because the clock was set back. New messages get "+
			"the time of the clock, and earlier ones keep theirs: %s", ahead, manual)
	}
	return nil
}
