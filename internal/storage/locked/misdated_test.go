package locked

import (
	"testing"

	"parley/compliance/jsonl"
)

func TestPeriodOfAHoldReachesMisdatedEvents(t *testing.T) {
	p := newPool(t, &jsonl.Kind)
	_, hold := p.deliverPeriod()
	p.deliver()
	period := holdPeriod{to: hold.To, misdated: p.world.Head()}
	p.deliver()
	if last, err := p.lastEventOf(t.Context(), period, span{1, p.world.Head()}); err != nil || last != period.misdated {
		t.Errorf("the period ends with event %d, want %d; %v", last, period.misdated, err)
	}
}
