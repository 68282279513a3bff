package snapshots

import (
	"errors"
	"syscall"
	"testing"

	"parley/log/event"
)

func TestSnapshotOutlastsShortage(t *testing.T) {
	p := newPast(t, 3, "name")
	var lack error = syscall.EMFILE
	s, err := Open(Options{Dir: t.TempDir(), Version: 1, Chain: func(at event.Offset) (event.Chain, error) {
		return p.at(at).Chain(), lack
	}})
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Take(p.at(2)); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Before(t.Context(), 3); !errors.Is(err, syscall.EMFILE) {
		t.Errorf("during the shortage: %v", err)
	}
	lack = nil
	if state, err := s.Before(t.Context(), 3); err != nil || state == nil {
		t.Errorf("the snapshot is gone: %v", err)
	}
}
