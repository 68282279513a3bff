package backup

import (
	"context"
	"errors"
	"net/url"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/base/wait"
	"parley/log/event"
)

// request is a backup that an administrator has asked the leader for.
type request struct {
	by      event.Principal
	full    bool
	created Created // set by the attempt
}

// recordFor returns how the audit log records the backup: as a read of the node, with the name of who asked for it.
func (r *request) recordFor(place string) string {
	if r == nil {
		return requestFor(place)
	}
	return requestFor(place) + "&" + url.Values{"requested_by": {string(r.by)}}.Encode()
}

// awaitTurnEvery is how often an attempt looks whether the attempt before it has ended.
const awaitTurnEvery = 100 * time.Millisecond

var errMoved = errors.New("this node no longer makes the backups")

// Now makes a backup like a scheduled one, after any backup that is under way. Its result counts for the node's health.
func (s *Schedule) Now(ctx context.Context, by event.Principal, full bool) (adminapi.BackupResult, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() {
		for range wait.Ticks(ctx, time.Second) {
			if !s.Performs() { // the next node writes to the same destination
				cancel(errMoved)
			}
		}
	}()
	asked := &request{by: by, full: full}
	err := s.attempt(ctx, time.Time{}, asked)
	if err != nil && ctx.Err() != nil {
		return adminapi.BackupResult{}, context.Cause(ctx)
	}
	if errors.Is(err, errTooManyRequested) { // nothing has failed
		return adminapi.BackupResult{}, err
	}
	s.mu.Lock()
	if s.Performs() { // otherwise nothing on this node would clear the error
		s.err = err
	}
	s.mu.Unlock()
	s.wake() // the job repeats a failed backup, and reports a successful one
	if err != nil {
		s.Logger.Warn("a requested backup has failed", "to", s.Place.destination().String(), "error", err)
		return adminapi.BackupResult{}, err
	}
	return asked.created.result(s.Place.destination().String()), nil
}

// takeTurn waits until no other attempt runs. Unless it fails, the caller must unlock s.attempting.
func (s *Schedule) takeTurn(ctx context.Context) error {
	for !s.attempting.TryLock() {
		if err := wait.Sleep(ctx, awaitTurnEvery); err != nil {
			return err
		}
	}
	return nil
}

// result returns the backup as the admin API shows it.
func (c *Created) result(place string) adminapi.BackupResult {
	r := adminapi.BackupResult{To: place, File: c.Name, First: c.From.Event + 1, Last: c.To.Event, Bytes: c.Bytes,
		Encrypted: c.Encrypted, Unerased: c.Unerased.Last != 0 || c.RemovedFiles > 0,
		Removed: c.Removed, Notes: c.Notes}
	if c.Shared != nil {
		r.SharedFile, r.SharedFiles, r.SharedMissing = c.Shared.Name, c.Shared.Shared.Files, c.Shared.Shared.Missing
	}
	return r
}
