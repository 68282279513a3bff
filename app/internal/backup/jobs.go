package backup

import (
	"context"
	"errors"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/base/jobs"
)

const (
	// healthCheck reports the jobs of a Schedule.
	healthCheck = "backup"
	// firstPause follows a failed backup.
	firstPause = 15 * time.Second
	// longestBackup is when a backup counts as hanging, although its destination answers.
	longestBackup = 12 * time.Hour
)

// Jobs returns the jobs of the schedule, or none if s is nil. They are separate, so that a backup that hangs in a share
// does not stop the job that reports the share.
func (s *Schedule) Jobs() []jobs.Job {
	if s == nil {
		return nil
	}
	backUp := jobs.Job{
		Name: adminapi.JobBackup, Does: "makes the scheduled backups", Check: healthCheck,
		Every: s.Config.Every, Retry: min(firstPause, s.Config.Every), Wake: s.wakeups(), HangsAfter: longestBackup,
		LeaderOnly: true, Assigned: s.Performs, Outside: true, Deletes: true, RunsWhilePaused: true,
		Run: s.backUpIfDue, Problem: s.lastFailure, Reset: s.forgetLeadership,
	}
	watch := jobs.Job{
		Name: "backup-destination", Does: "checks that backups can be written", Check: healthCheck,
		Every: lookAtDirectory, Retry: lookAtDirectory / 10, // so failures never make the pause longer than Every
		Outside: true, Run: s.watchDestination, Problem: s.destinationProblem,
	}
	list := jobs.Job{
		Name: "backup-files", Does: "checks that the last backup is still there", Check: healthCheck,
		Every: listDirectory, Rest: listRest, HangsAfter: 2 * time.Minute,
		LeaderOnly: true, Assigned: s.Performs, Outside: true, Run: s.watchFiles,
	}
	if s.Place.Bucket != nil {
		watch.LeaderOnly, watch.Assigned, watch.Reset = true, s.Performs, func() { s.setMissing(nil) }
		list.HangsAfter = jobs.DefaultHangsAfter
	}
	return []jobs.Job{backUp, watch, list}
}

// backUpIfDue makes the backup of the present slot, or repeats one that has failed or is lost.
func (s *Schedule) backUpIfDue(ctx context.Context) error {
	if slot := s.Config.Slot(time.Now()); s.beginSlot(slot) {
		err := s.attempt(ctx, slot, nil)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		s.mu.Lock()
		s.err = err
		s.mu.Unlock()
		if err != nil {
			return err
		}
		// If backups take longer than their interval, watchFiles never gets a turn.
		if err := s.takeTurn(ctx); err != nil {
			return err
		}
		defer s.attempting.Unlock()
		s.files = nil
		if err := s.lookAtFiles(ctx); err != nil && !errors.Is(err, jobs.ErrNotDue) {
			return err
		}
	}
	if !s.madeBackup.Swap(false) {
		return jobs.ErrNotDue
	}
	return nil
}

// beginSlot reports whether a slot needs an attempt, and notes that it gets one.
func (s *Schedule) beginSlot(slot time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	due := s.err != nil || !slot.Equal(s.slot) || s.nextListing.IsZero()
	s.slot = slot
	return due
}

// wakeAtNewSlot starts a backup at its time of day. The runner knows only intervals.
func (s *Schedule) wakeAtNewSlot() {
	s.mu.Lock()
	last := s.slot
	s.mu.Unlock()
	if !last.IsZero() && !last.Equal(s.Config.Slot(time.Now())) {
		s.wake()
	}
}

// wake ends the pause of the job that makes backups.
func (s *Schedule) wake() {
	select {
	case s.wakeups() <- struct{}{}:
	default:
	}
}

func (s *Schedule) wakeups() chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.woken == nil {
		s.woken = make(chan struct{}, 1)
	}
	return s.woken
}

// lastFailure returns why the last attempt has failed, or nil.
func (s *Schedule) lastFailure() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.err
}

// forgetLeadership drops what only the leader reports.
func (s *Schedule) forgetLeadership() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.err, s.left, s.lacking = nil, nil, nil
	s.slot, s.nextListing = time.Time{}, time.Time{}
}

// Jobs returns the job that keeps Known up to date. It must not start before the node has caught up with the pool.
func (h *History) Jobs() []jobs.Job {
	return []jobs.Job{{
		Name: "backup-history", Does: "finds the last backup in the audit log",
		Every: time.Second, HangsAfter: jobs.Never, Run: h.refreshKnown,
	}}
}
