package backup

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"parley/app/internal/apiclient"
	"parley/internal/admin/adminapi"
	"parley/internal/storage/destination"
	"parley/log/event"
)

var errPaused = errors.New("automatic deletion is paused until `parley pool resume`")

// poolMayPrune is Creating.MayPrune for a running pool: a script that rotates backups deletes automatically too.
func poolMayPrune(ctx context.Context, c *apiclient.Client) error {
	var status adminapi.DeletionStatus
	switch err := c.Do(ctx, apiclient.Get(nil, "deletion"), &status); {
	case err != nil:
		return fmt.Errorf("the pool did not say whether automatic deletion is paused: %w", err)
	case len(status.Pauses) > 0:
		return errPaused
	case len(status.Objections) > 0:
		return fmt.Errorf("automatic deletion is paused: %s", strings.Join(status.Objections, "; "))
	}
	return nil
}

// mayPrune is Creating.MayPrune for the log of a stopped node. If that log is damaged, old backups may be the only
// copy of its events.
func (h *History) mayPrune(ctx context.Context) error {
	h.mu.LockLong()
	defer h.mu.Unlock()
	if err := h.follow(ctx); err != nil {
		return err
	}
	if h.paused {
		return errPaused
	}
	return nil
}

// pausedAfter reports whether automatic deletion is paused after an event, as chat.State would.
func pausedAfter(e *event.Envelope, before bool) bool {
	switch v := e.Event.(type) {
	case *event.DeletionPaused:
		return true
	case *event.PoolRecovered:
		return before || v.Timeline != 0 && !v.ExtendsLoss()
	case *event.PoolResumed:
		return before && len(v.Ended) == 0
	}
	return before
}

// Prunable returns the names of the files that the schedule does not keep, if automatic deletion is not paused.
func (s *Schedule) Prunable(ctx context.Context) (names []string, err error) {
	if s.Config.Keep == 0 {
		return nil, nil
	}
	if s.Private && !s.Performs() {
		return nil, errors.New("only the leader can read its backup directory; ask that node with --server")
	}
	if missing := s.destinationProblem(); missing != nil && !destination.IsUnwritable(missing) {
		return nil, missing
	}
	place := Place{Dir: s.Place.Dir, Bucket: s.Place.Bucket} // s.Place belongs to the goroutine of the attempts
	set, err := s.open(ctx, &place)
	if err != nil {
		return nil, err
	}
	for _, p := range set.needless(s.Config.Keep) {
		if !errors.Is(s.continues(p.To), ErrHistory) {
			names = append(names, p.Name)
		}
	}
	return names, nil
}
