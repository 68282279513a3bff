package ediscovery

import (
	"fmt"
	"time"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// ClockDoubt is part of the description of every export and proof.
type ClockDoubt struct {
	// SureUntil is the time from which the proof covers no period. It is empty if there is no doubt.
	SureUntil string `json:"sure_until,omitempty"`
}

func doubtFrom(sureUntil event.Time) ClockDoubt {
	if sureUntil == 0 {
		return ClockDoubt{}
	}
	return ClockDoubt{SureUntil: sureUntil.UTC().Format(time.RFC3339)}
}

// ClockWarnings tells the sender what the recipient's verifier will refuse.
func (d ClockDoubt) ClockWarnings() []string {
	if d.SureUntil == "" {
		return nil
	}
	return []string{fmt.Sprintf("the recipient's `parley-verify --to` will refuse times from %s on, because the pool "+
		"was stopped for long, or its clock was ahead. If the clock is right, let an administrator run "+
		"`parley pool resume`, and export again. If this warning stays, choose a later end", d.SureUntil)}
}

// expectedDoubt returns the doubt that the export for a query would have about its period.
func (p *Prover) expectedDoubt(q *adminapi.CaseQuery) ClockDoubt {
	head := p.Views.State().Offset()
	_, last, err := p.between(q.Since, q.Until, head)
	if err != nil { // the period has only messages that were imported later
		last = head
	}
	if sure := p.SureUntil(last); q.Until == 0 || q.Until >= sure {
		return doubtFrom(sure)
	}
	return ClockDoubt{}
}
