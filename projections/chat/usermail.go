package chat

import (
	"iter"

	"parley/log/event"
	"parley/projections/chat/internal/state"
)

// OwedInvitation is an invitation that no mail server has taken yet.
type OwedInvitation = state.OwedInvitation

// MailRecord is what the pool knows of the mails to an account.
type MailRecord = state.MailRecord

// OwedInvitations returns the invitations that wait to be sent, by user.
func (s *State) OwedInvitations() iter.Seq[OwedInvitation] { return s.state.OwedInvitations() }

// OwedInvitation returns the invitation of a user that waits to be sent.
func (s *State) OwedInvitation(user event.Principal) (OwedInvitation, bool) {
	return s.state.OwedInvitation(user)
}

// InvitationObstacle returns why an invitation must not be sent any more, or "".
func (s *State) InvitationObstacle(owed *OwedInvitation, now event.Time) event.InvitationOutcome {
	return s.state.InvitationObstacle(owed, now)
}

// InvitationUnderWay reports whether a node has just made the link of an invitation, and may still be sending it.
func (s *State) InvitationUnderWay(owed *OwedInvitation, now event.Time) bool {
	return s.state.InvitationUnderWay(owed, now)
}

// MailRecord returns what is known of the mails to the present mail address of an account.
func (s *State) MailRecord(user event.Principal) MailRecord { return s.state.MailRecord(user) }
