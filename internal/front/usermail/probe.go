package usermail

import (
	"context"
	"time"

	"parley/internal/base/jobs"
)

// ProbeJob returns the job that warns of a failing mail server on the node that calls SendReportsWait. Its schedule
// and its result depend on no mail, so it reveals nothing about reports, and ends no warning about refused mails.
func (s *Sender) ProbeJob() jobs.Job {
	return jobs.Job{Name: "mail-server", Does: "checks that the mail server admits the node, for mails about reports",
		Every: time.Hour, Retry: 5 * time.Minute, LeaderOnly: true, Outside: true, Run: s.probe}
}

func (s *Sender) probe(ctx context.Context) error {
	if s.Check() != nil {
		return jobs.ErrNotDue // the job "mail" shows the objection
	}
	ctx, cancel := context.WithTimeout(ctx, sendWithin)
	defer cancel()
	return s.Probe(ctx)
}
