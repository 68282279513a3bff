package usermail

import "context"

// Programs for release 0.5 reach these methods through the configuration of a front end.

// Invitation is SendInvitation in English.
func (s *Sender) Invitation(ctx context.Context, to, link string) error {
	return s.SendInvitation(ctx, Recipient{Address: to}, link)
}

// PasswordLink is SendPasswordLink in English.
func (s *Sender) PasswordLink(ctx context.Context, to, account, link string) error {
	return s.SendPasswordLink(ctx, Recipient{Address: to}, account, link)
}

// NoPasswordLink is SendNoPasswordLink in English.
func (s *Sender) NoPasswordLink(ctx context.Context, to, account string) error {
	return s.SendNoPasswordLink(ctx, Recipient{Address: to}, account)
}

// Missed is SendMissed in English.
func (s *Sender) Missed(ctx context.Context, to string, mentions, directMessages int) error {
	return s.SendMissed(ctx, Recipient{Address: to}, mentions, directMessages)
}
