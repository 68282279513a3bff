package signin

import (
	"context"
	"crypto/hmac"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/commands"
)

// A provider that never confirms a sign-in cannot tell the user from somebody at the user's unattended browser. An
// administrator's link can.

var (
	errNeedsLink = chat.Refuse(chat.CodeForbidden,
		"your sign-in cannot be confirmed: ask an administrator for a link to set up a second factor")
	errLinkEnded     = chat.Refuse(chat.CodeNotFound, "this link has been used or has expired")
	errLinkOfAnother = chat.Refuse(chat.CodeForbidden, "this link is for another account")
)

// mayEnrol refuses a sign-in that cannot enrol a factor without a link.
func (s *Service) mayEnrol(c *FactorRequest) error {
	if c.SignedIn.FreshButForFactor(s.Now()) { // the provider has just failed to confirm the sign-in
		return errNeedsLink
	}
	if err := s.mayChangeFactors(c); err != nil {
		return err
	}
	return s.cfg.Pool.State().CheckFirstFactor(&c.SignedIn)
}

// checkEnrolmentLink returns the id of a valid link of the request's user.
func (s *Service) checkEnrolmentLink(c *FactorRequest, secret string) (event.SignInID, error) {
	ticket, ok := ParseTicket(secret)
	if !ok {
		return "", errLinkEnded
	}
	if ticket.User != c.SignedIn.User {
		return "", errLinkOfAnother
	}
	behind, cancel := context.WithTimeout(c.Request.Context(), commands.CatchUp)
	defer cancel()
	if err := s.cfg.Pool.Reach(behind, ticket.At); err != nil && !s.elsewhere(c.Request.Context(), &ticket) {
		return "", err
	}
	link, _ := s.cfg.Pool.State().SignIn(ticket.User, ticket.ID())
	if link.Door != event.DoorEnrolment || !hmac.Equal(link.SHA256, ticket.Shared().Sum()) || link.Expired(s.Now()) {
		s.cfg.SignIns.Refused(event.DoorEnrolment, event.CauseWrong, ticket.User, c.Request.RemoteAddr)
		return "", errLinkEnded
	}
	return link.SignIn, nil
}
