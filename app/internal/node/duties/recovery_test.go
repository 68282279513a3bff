package duties

import (
	"errors"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
)

func TestRecoveryBeforeFormat05ObjectsUntilItIsAPause(t *testing.T) {
	s := chat.NewState()
	fold := func(e event.Event) {
		if err := s.FoldDrafts([]event.Draft{{Event: e}}, 1); err != nil {
			t.Fatal(err)
		}
	}
	var p owedPause
	fold(&event.PoolFormed{Domain: "a.test", Format: event.Format04})
	p.note(s)
	refuse := func(chat.Command) error { return chat.ErrUnavailable }
	if err := p.record(s, refuse); err != nil || p.objection() == nil {
		t.Fatalf("before the upgrade: %v, with the objection %v", err, p.objection())
	}
	fold(&event.FormatRaised{Format: event.Format05})
	if err := p.record(s, refuse); !errors.Is(err, chat.ErrUnavailable) || p.objection() == nil {
		t.Fatalf("without a leader: %v, with the objection %v", err, p.objection())
	}
	if err := p.record(s, func(chat.Command) error { return nil }); err != nil || p.objection() != nil {
		t.Fatalf("with the pause: %v, with the objection %v", err, p.objection())
	}
	if p.note(s); p.objection() != nil {
		t.Error("a recovery in format 0.5 has an objection beside its pause")
	}
}
