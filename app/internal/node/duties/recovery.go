package duties

import (
	"context"
	"errors"
	"sync/atomic"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

// owedPause is the pause for a recovery that the pool has made by itself before format 0.5, when its log could not
// have one.
type owedPause struct{ owed atomic.Bool }

// note is called with the state that has the event of a recovery.
func (p *owedPause) note(s *chat.State) {
	if !s.Uses(event.Format05) {
		p.owed.Store(true)
	}
}

func (p *owedPause) objection() error {
	if !p.owed.Load() {
		return nil
	}
	return errors.New("the pool has recovered by itself after the loss of disks. Run `parley pool upgrade finish`, " +
		"repeat the legal holds that were lost (`parley log lost ARCHIVE`), and run `parley pool resume`")
}

// record brings the pause into the log, if that can have it now.
func (p *owedPause) record(s *chat.State, submit func(chat.Command) error) error {
	if !p.owed.Load() || !s.Uses(event.Format05) {
		return nil
	}
	if err := submit(&chatcmd.PauseDeletion{Cause: event.PausedByRecovery}); err != nil {
		return err
	}
	p.owed.Store(false)
	return nil
}

// RecoveryObjection holds automatic deletion back after a recovery that has no pause in the log.
func (a *Agent) RecoveryObjection() error { return a.recoveryPause.objection() }

// PauseAfterUpgrade turns RecoveryObjection into a pause, if the log can have one now.
func (a *Agent) PauseAfterUpgrade(ctx context.Context) error {
	return a.recoveryPause.record(a.State(), func(c chat.Command) error {
		_, err := a.Submit(ctx, c)
		return err
	})
}
