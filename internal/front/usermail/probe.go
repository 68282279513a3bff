package usermail

import (
	"context"
	"time"

	"parley/internal/base/jobs"
)

// ProbeJob returns the job that warns of a failing mail server on the node that calls SendReportsWait. Its schedule
// and its result depend on no mail, so it reveals nothing about reports, and ends no warning about refused mails.
func (s *Sender) ProbeJob() jobs.Job {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.reconnected == nil {
		s.reconnected = make(chan struct{}, 1)
	}
	return jobs.Job{Name: "mail-server", Does: "checks that the mail server admits the node, for mails about reports",
		Every: time.Hour, Retry: 5 * time.Minute, Wake: s.reconnected, LeaderOnly: true, Outside: true, Run: s.probe}
}

func (s *Sender) probe(ctx context.Context) error {
	if s.Check() != nil {
		return jobs.ErrNotDue // the job "mail" shows the objection
	}
	limited, cancel := context.WithTimeout(ctx, SendWithin)
	defer cancel()
	err := s.Probe(limited)
	if ctx.Err() == nil {
		s.noteNoConnection(err)
	}
	return err
}
