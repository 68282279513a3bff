package browser

import (
	"sync/atomic"
	"time"

	"parley/internal/base/jobs"
	"parley/webfront/browser/internal/commands"
	"parley/webfront/browser/internal/renewal"
	"parley/webfront/internal/notify"
)

// background is the part of a front that goes on during a drain, and that the next front takes over.
type background struct {
	newest   atomic.Pointer[Front]
	commands *commands.Client
	renewer  *renewal.Renewer // nil: off
	pusher   *notify.Pusher   // nil: off
	mailer   *notify.Mailer   // nil: off

	resetsByClient, resetsByAccount hourlyCounts
}

func newBackground(c *Config) *background {
	b := &background{commands: commands.New(c.Node, c.Pool, c.CutOff)}
	b.renewer, b.pusher, b.mailer = b.newRenewer(c), b.newPusher(c), newMailer(c)
	return b
}

// Jobs keep the lists of rooms current, end the sessions of browsers that are gone, renew single sign-ons, and send Web
// Push and mail. They also serve the fronts that follow this one (Config.Previous), so start them only once.
func (f *Front) Jobs() []jobs.Job {
	b := f.background
	table := []jobs.Job{{
		Name: "web-clients", Does: "updates web clients, and ends the sessions of closed ones", Every: time.Second,
		Run: jobs.Infallible(func() { b.newest.Load().tick(time.Now()) }),
	}}
	if b.renewer != nil {
		table = append(table, b.renewer.Jobs()...)
	}
	if b.pusher != nil {
		table = append(table, b.pusher.Job())
	}
	if b.mailer != nil {
		table = append(table, b.mailer.Job())
	}
	if f.cfg.Mail != nil {
		table = append(table, f.cfg.Mail.Job(), b.newInviter(&f.cfg).Job())
	}
	if f.cfg.Mail != nil && f.cfg.Reviews != nil {
		table = append(table, newReportMailer(&f.cfg).Job())
		if f.cfg.Mail.Probe != nil {
			table = append(table, f.cfg.Mail.ProbeJob())
		}
	}
	return table
}

func (f *Front) tick(now time.Time) {
	f.hub.Tick()
	f.hub.RefreshPresence(now)
	f.memberCounts.dropExpired(now)
	f.endIdle(now)
	f.announceStreams(now)
}
