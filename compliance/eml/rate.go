package eml

import (
	"context"
	"time"

	"parley/internal/base/wait"
)

// maxRate is the highest value of the option rate.
const maxRate = 100_000

// longPause is a wait for which the connection is closed, because servers end idle and old ones.
const longPause = 5 * time.Second

// pace keeps to a number of mails in any minute.
type pace struct {
	perMinute int         // 0: any number
	sent      []time.Time // the last perMinute mails
}

// pause returns how long the next mail must wait.
func (p *pace) pause(now time.Time) time.Duration {
	if p.perMinute == 0 || len(p.sent) < p.perMinute {
		return 0
	}
	return max(0, p.sent[0].Add(time.Minute).Sub(now))
}

func (p *pace) count(now time.Time) {
	p.sent = append(p.sent, now)
	p.sent = p.sent[max(0, len(p.sent)-p.perMinute):]
}

// transmit sends a message as soon as the rate allows it. That may replace the connection.
func (a *SMTP) transmit(ctx context.Context, c *connection, from string, m *message) error {
	pause := a.pace.pause(time.Now())
	if pause > longPause {
		c.quit()
	}
	if pause > 0 {
		if err := wait.Sleep(ctx, pause); err != nil {
			return err
		}
	}
	if pause > longPause {
		fresh, err := a.connect(ctx)
		if err != nil {
			return notSent{err.Error()}
		}
		*c = *fresh
	}
	defer func() { a.pace.count(time.Now()) }()
	return c.message(ctx, from, a.cfg.To, m)
}

// notSent is a failure to connect. It hides the server's answer, which is not about the message.
type notSent struct{ why string }

func (e notSent) Error() string { return e.why }
