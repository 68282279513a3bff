package eml

import (
	"context"
	"fmt"
)

// ServerAddress returns the address of the mail server.
func (a *SMTP) ServerAddress() string { return a.cfg.Server.Address }

// ProbeServer checks that the mail server admits this node, and accepts the sender and the recipients of the feed from
// it. It sends no mail.
func (a *SMTP) ProbeServer(ctx context.Context, poolURI string) error {
	c, err := a.connect(ctx)
	if err == nil {
		defer c.quit()
		err = c.envelope(a.envelopeSender(poolURI), a.cfg.To, new(message))
	}
	if err != nil {
		return fmt.Errorf("cannot send to the mail server %s: %w", a.cfg.Server.Address, err)
	}
	return nil
}
