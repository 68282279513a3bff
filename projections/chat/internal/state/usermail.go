package state

import (
	"iter"
	"time"

	"parley/log/event"
	"parley/projections/chat/directory"
)

const (
	// InvitationKeptFor is how long an invitation waits for the mail server.
	InvitationKeptFor = 7 * 24 * time.Hour
	// attemptLasts is how long a node may need from making the link of an invitation to recording the result.
	attemptLasts = time.Minute
)

// OwedInvitation is an invitation that no mail server has taken yet.
//
//wiregen:method code
type OwedInvitation struct {
	User     event.Principal `wire:"1"`
	Offset   event.Offset    `wire:"2"` // of the event.InvitationOwed
	At       event.Time      `wire:"3"`
	By       event.Principal `wire:"4"` // under the address of that time
	To       string          `wire:"5"` // the account's mail address at that time
	Provider bool            `wire:"6"`
	Language string          `wire:"7"`
}

func (v *OwedInvitation) key() event.Principal { return v.User }

// MailRecord is what the pool knows of the mails to an account.
//
//wiregen:method code
type MailRecord struct {
	User event.Principal `wire:"1"`
	To   string          `wire:"2"` // the mail address that the other fields are about

	Invitation event.InvitationOutcome `wire:"3"` // of the last invitation, if there was one
	SettledAt  event.Time              `wire:"4"`

	Refusal   string     `wire:"5"` // the mail server's answer, if it has refused the last mail for good
	RefusedAt event.Time `wire:"6"`
}

func (r *MailRecord) key() event.Principal { return r.User }

// OwedInvitations returns the invitations that wait to be sent, by user.
func (s *State) OwedInvitations() iter.Seq[OwedInvitation] { return s.owedInvitations.All() }

// OwedInvitation returns the invitation of a user that waits to be sent.
func (s *State) OwedInvitation(user event.Principal) (OwedInvitation, bool) {
	return s.owedInvitations.Value(user)
}

// MailRecord returns what is known of the mails to the present mail address of an account.
func (s *State) MailRecord(user event.Principal) MailRecord {
	account, _ := s.User(user)
	if record, exists := s.mailRecords.Value(user); exists && SameMailbox(record.To, account.Info.Email) {
		return record
	}
	return MailRecord{User: user, To: account.Info.Email}
}

// SameMailbox reports whether two mail addresses differ only in their spelling.
func SameMailbox(a, b string) bool { return directory.Mailbox(a) == directory.Mailbox(b) }

// InvitationObstacle returns why an invitation must not be sent any more, or "".
func (s *State) InvitationObstacle(owed *OwedInvitation, now event.Time) event.InvitationOutcome {
	account, _ := s.User(owed.User)
	binding, _ := s.Binding(owed.User)
	switch {
	case !s.Enabled(owed.User) || account.Info.Bot:
		return event.InvitationDisabled
	case !SameMailbox(account.Info.Email, owed.To):
		return event.InvitationMailboxChanged
	case binding.Subject != "" || s.Ended(owed.User, owed.Offset):
		return event.InvitationReplaced
	case now-owed.At > event.Time(InvitationKeptFor):
		return event.InvitationExpired
	case owed.Provider:
		return ""
	case s.Reg.Admin(owed.User) != 0: // its link may need an approval, or another role than the inviter's
		return event.InvitationRoleGiven
	case s.CheckCredential(owed.User, CredentialOwnPassword, event.DoorLink, now) != nil:
		return event.InvitationSignInChanged
	}
	return ""
}

// InvitationUnderWay reports whether a node has just made the link of an invitation. That node may have lost the
// leadership and still be sending, and another link would end the one in its mail.
func (s *State) InvitationUnderWay(owed *OwedInvitation, now event.Time) bool {
	for in := range s.SignIns(owed.User) {
		if in.Door == event.DoorLink && in.Offset > owed.Offset && in.Since <= now {
			return now-in.Since < event.Time(attemptLasts)
		}
	}
	return false
}

// foldUserMail follows an event that has been folded.
func (s *State) foldUserMail(e *event.Envelope, save Saver) {
	switch v := e.Event.(type) {
	case *event.InvitationOwed:
		if account := s.Dir.User(v.User); account != nil {
			s.owedInvitations.Put(save, &OwedInvitation{
				User: account.URI, Offset: e.Offset, At: e.At, By: e.By, To: account.Info.Email,
				Provider: v.Provider, Language: v.Language,
			})
		}
	case *event.InvitationSettled:
		if _, isOwed := s.OwedInvitation(v.User); isOwed {
			s.owedInvitations.Remove(save, v.User)
			record := s.MailRecord(v.User)
			record.Invitation, record.SettledAt = v.Outcome, e.At
			s.mailRecords.Put(save, &record)
		}
	case *event.MailboxNoted:
		if s.Dir.User(v.User) != nil {
			record := s.MailRecord(v.User)
			record.Refusal, record.RefusedAt = v.Refusal, e.At
			s.mailRecords.Put(save, &record)
		}
	case *event.UserRenamed:
		if owed, exists := s.owedInvitations.Value(v.User); exists {
			s.owedInvitations.Remove(save, v.User)
			owed.User = v.To
			s.owedInvitations.Put(save, &owed)
		}
		if record, exists := s.mailRecords.Value(v.User); exists {
			s.mailRecords.Remove(save, v.User)
			record.User = v.To
			s.mailRecords.Put(save, &record)
		}
	case *event.UserRemoved:
		s.owedInvitations.Remove(save, v.User)
		s.mailRecords.Remove(save, v.User)
	}
}
