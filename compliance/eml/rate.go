package eml

import (
	"context"
	"strconv"
	"time"

	"parley/compliance"
	"parley/internal/base/wait"
	"parley/internal/storage/takeover"
	"parley/log/event"
)

// maxRate is the highest value of the option rate.
const maxRate = 100_000

// longPause is a wait for which the connection is closed, because servers end idle and old ones.
const longPause = 5 * time.Second

// pace keeps to a number of mails in any minute.
type pace struct {
	perMinute int         // 0: any number
	sent      []time.Time // the last perMinute mails
	// settings is compliance.Cut.CurrentSettings of the delivery under way, which a low rate can stretch over hours.
	settings func() (*event.FeedInfo, error)
}

// next is pause for the present moment and the present rate of the feed. It fails instead of asking a delivery to wait
// that should end.
func (p *pace) next() (time.Duration, error) {
	if p.settings == nil {
		return p.pause(time.Now()), nil
	}
	settings, ended := p.settings()
	if settings != nil {
		p.perMinute, _ = strconv.Atoi(compliance.OptionsOf(settings).Text("rate", "0")) // feed set has checked it
	}
	if pause := p.pause(time.Now()); pause > 0 {
		return pause, ended
	}
	return 0, nil
}

// await returns when the next mail may be sent.
func (p *pace) await(ctx context.Context) error {
	for {
		pause, err := p.next()
		if pause == 0 || err != nil {
			return err
		}
		takeover.Advance(ctx) // the wait is not the server's
		if err := wait.Sleep(ctx, min(pause, time.Second)); err != nil {
			return err
		}
	}
}

// pause returns how long the next mail must wait.
func (p *pace) pause(now time.Time) time.Duration {
	if p.perMinute == 0 || len(p.sent) < p.perMinute {
		return 0
	}
	return max(0, p.sent[len(p.sent)-p.perMinute].Add(time.Minute).Sub(now))
}

func (p *pace) count(now time.Time) {
	p.sent = append(p.sent, now)
	p.sent = p.sent[max(0, len(p.sent)-p.perMinute):]
}

// transmit sends a message as soon as the rate allows it. That may replace the connection.
func (a *SMTP) transmit(ctx context.Context, c *connection, from string, m *message) error {
	pause, err := a.pace.next()
	if err != nil {
		return err
	}
	reconnect := pause > longPause || c.fileRefused
	if reconnect {
		c.quit()
	}
	if pause > 0 {
		if err := a.pace.await(ctx); err != nil {
			return err
		}
	}
	if reconnect {
		fresh, err := a.connect(ctx)
		if err != nil {
			return notSent{err.Error()}
		}
		*c = *fresh
	}
	defer func() { a.pace.count(time.Now()) }()
	err = c.message(ctx, from, a.cfg.To, m)
	c.fileRefused = err != nil && m.role == sharedFile
	return err
}

// notSent is a failure to connect. It hides the server's answer, which is not about the message.
type notSent struct{ why string }

func (e notSent) Error() string { return e.why }
