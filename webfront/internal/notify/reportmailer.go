package notify

import (
	"context"
	"slices"
	"time"

	"parley/internal/base/jobs"
	"parley/internal/base/mailerr"
	"parley/internal/front/usermail"
	"parley/internal/views/reviews"
	"parley/log/event"
	"parley/projections/chat"
)

const (
	reportMailPause  = 15 * time.Minute // between two mails to one officer
	reportRetryPause = time.Minute
)

// ReportMailer mails compliance officers while reports wait that they have not opened. A record of who was told would
// show who is involved, so it stores nothing: a new leader reads the queue, and may repeat one mail. Set the exported
// fields before its first use.
type ReportMailer struct {
	State   func() *chat.State
	Reviews reviews.Source
	Sender  *usermail.Sender
	Path    string // as for usermail.Sender.SendReportsWait

	last map[event.Principal]reportMail
}

// reportMail is the last mail to an officer.
type reportMail struct {
	address string
	reports []event.Offset // ascending
	next    time.Time      // of another attempt, at the earliest
}

// Job returns the job that makes the rounds. Its state does not depend on who gets a mail.
func (m *ReportMailer) Job() jobs.Job {
	return jobs.Job{Name: "report-mails", Does: "tells compliance officers that reported messages wait",
		Every: 5 * time.Second, HangsAfter: jobs.Never, LeaderOnly: true, Outside: true, Confidential: true,
		Run: func(ctx context.Context) error { return m.Round(ctx, time.Now()) }}
}

// Round sends the mails that are due. Call it from one goroutine.
func (m *ReportMailer) Round(ctx context.Context, now time.Time) error {
	if m.last == nil {
		m.last = map[event.Principal]reportMail{}
	}
	for _, officer := range reviews.Officers(m.State()) {
		st := m.State() // the mail before may have taken long
		account, _ := st.User(officer)
		if account.Info.Email == "" || st.CheckOpen(officer) != nil || now.Before(m.last[officer].next) {
			continue
		}
		queue, err := m.Reviews(ctx)
		if err != nil {
			return jobs.ErrNotDue // the queue is behind, which the health of projections shows
		}
		reports, err := queue.UnopenedReports(st, officer)
		if err != nil {
			return err
		}
		slices.Sort(reports)
		m.tell(ctx, officer, usermail.To(account.Info.Email, st.Preferences(officer), ""), reports, now)
	}
	return nil
}

// tell sends a mail, unless the last one was about all of the reports.
func (m *ReportMailer) tell(
	ctx context.Context, officer event.Principal, to usermail.Recipient, reports []event.Offset, now time.Time,
) {
	last := m.last[officer]
	isNew := func(report event.Offset) bool {
		_, told := slices.BinarySearch(last.reports, report)
		return !told || last.address != to.Address
	}
	if !slices.ContainsFunc(reports, isNew) {
		return
	}
	err := m.Sender.SendReportsWait(ctx, to, m.Path)
	if class := mailerr.ClassOf(err); err == nil || class == mailerr.Permanent || class == mailerr.Unconfirmed {
		last = reportMail{address: to.Address, reports: reports, next: now.Add(reportMailPause)}
	} else {
		last.next = now.Add(reportRetryPause)
	}
	m.last[officer] = last
}
