package backup

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// asTrial ends the reason with which the audit log records a restore with --trial. It is stored, and must not change.
const asTrial = ", as a trial copy"

// BeginsTrial reports whether an event is the first one of a trial copy.
func BeginsTrial(e event.Event) bool {
	recovered, ok := e.(*event.PoolRecovered)
	return ok && recovered.NewPool() && strings.HasSuffix(recovered.Reason, asTrial)
}

// checkTrial keeps the backup of a trial copy out of production's destinations, which a copied script would name.
func (s *Set) checkTrial(ctx context.Context, pool adminapi.BackupPool) error {
	if !pool.Trial {
		return nil
	}
	place := s.store.place()
	timelines, err := place.Timelines(ctx)
	if err != nil {
		return err
	}
	for _, t := range s.Timelines() {
		timelines = append(timelines, t.Number)
	}
	if slices.ContainsFunc(timelines, func(t uint64) bool { return t != pool.Timeline }) {
		return fmt.Errorf("this pool is a trial copy, and another timeline has written to %s; use a new directory",
			place)
	}
	return nil
}
