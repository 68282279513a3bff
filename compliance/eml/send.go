package eml

import (
	"context"

	"parley/compliance"
)

// Send sends one complete message through a mail server, apart from any feed.
func Send(ctx context.Context, server compliance.MailServer, from, to string, data []byte) error {
	c, err := NewSMTP(SMTPConfig{Server: server}).connect(ctx)
	if err != nil {
		return err
	}
	defer c.quit()
	return c.message(ctx, from, []string{to}, &message{data: data})
}
