package accounts

import (
	"crypto/sha256"
	"time"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/directory"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// IssuePasswordLink lets whoever has a secret set the password of a user, once. The link is kept among the user's
// sign-ins, so a new password ends it, as does all else that ends them.
type IssuePasswordLink event.PasswordLinkIssued

func (m *IssuePasswordLink) Code(c *wire.Coder) {
	wire.Str(c, 1, &m.User)
	wire.Str(c, 2, &m.SignIn)
	c.Bytes(3, &m.SHA256)
	wire.Int(c, 4, &m.Expires)
}

func (d Decider) IssuePasswordLink(c *IssuePasswordLink) (rules.Decision, error) {
	if err := d.checkPasswordLink(c); err != nil {
		return rules.Decision{}, err
	}
	issued := d.Draft("", new(event.PasswordLinkIssued(*c)))
	return rules.Decision{Events: append(d.endOwedInvitation(c.User), issued)}, nil
}

func (d Decider) checkPasswordLink(c *IssuePasswordLink) error {
	if err := d.State.CheckCredential(c.User, state.CredentialOwnPassword, event.DoorLink, d.Env.At); err != nil {
		return err
	}
	u := d.State.Dir.User(c.User)
	switch _, valid := signInNumber(c.SignIn); {
	case u == nil:
		return refusal.Refuse(refusal.CodeNotFound, "cannot make a link: there is no user %q", c.User).About(c.User)
	case u.Info.Bot:
		return refusal.Refuse(refusal.CodeConflict,
			"cannot make a link: %s belongs to a bot", c.User.Address()).About(c.User)
	case !d.State.IsEnabled(u):
		return refusal.Refuse(refusal.CodeConflict, "cannot make a link: %s may not use persistent chat; "+
			"enable the account, or grant a policy that allows it", c.User).Breaks("R15", c.User)
	case !valid || len(c.SHA256) != sha256.Size || c.Expires == 0 || d.State.FindSignIn(c.User, c.SignIn) != nil:
		return refusal.Refuse(refusal.CodeInvalid, "internal error: the link lacks a new id, its hash or its end")
	}
	return nil
}

// resetPause is how long a user waits for another password link by mail.
const resetPause = event.Time(5 * time.Minute)

// MayResetPassword reports whether a link by mail is enough to set the password of an account.
//
// It is not for somebody with a role, because one administrator could send the mail elsewhere without an approval. Nor
// is it for somebody with a second factor, while an unfinished upgrade lets the password alone in over SIP. The link
// never stands for the factor: the sign-in that follows asks for it.
func MayResetPassword(s *state.State, u *state.User) bool {
	_, singleSignOn := s.Binding(u.URI)
	isLocal := !directory.NoSecret(&u.Secret) && u.Info.Origin.Directory == "" && !singleSignOn
	skipsFactor := s.Enrolments.Get(u.URI) != nil && !s.NeedsDevicePassword(u.URI)
	return isLocal && !u.Info.Bot && s.Reg.Admin(u.URI) == 0 && !skipsFactor
}

func (d Decider) ResetPassword(c *chatcmd.ResetPassword) (rules.Decision, error) {
	u := d.State.Dir.User(c.Link.User)
	if u == nil || c.To == "" || u.Info.Email != c.To || !MayResetPassword(d.State, u) {
		return rules.Decision{}, refusal.Refuse(refusal.CodeForbidden, "this account gets no password link by mail")
	}
	for in := range d.State.SignIns(u.URI) {
		if in.Door == event.DoorLink && d.Env.At-in.Since < resetPause {
			return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, "this account has just got a password link")
		}
	}
	return d.IssuePasswordLink((*IssuePasswordLink)(&c.Link))
}

// The reasons for which a password link ends early.
const (
	signOutMailboxChanged event.SignOutReason = "mailbox_changed"
	signOutProviderUsed   event.SignOutReason = "provider_used"
)

// withEndedLinks ends the password links that the events of a decision outdate. A link in a former mailbox may be in a
// stranger's hands, and one that outlasts a single sign-on would readmit somebody whom the provider has disabled.
//
// The ends come first, because the last event of a decision stands for its command.
func (d Decider) withEndedLinks(events []event.Draft) []event.Draft {
	var ends []event.Draft
	for i := range events {
		switch v := events[i].Event.(type) {
		case *event.UserChanged:
			u := d.State.Dir.User(v.User)
			if u != nil && u.Info.Email != "" && directory.Mailbox(u.Info.Email) != directory.Mailbox(v.Info.Email) {
				ends = append(ends, d.endLink(v.User, signOutMailboxChanged)...)
			}
		case *event.SignedIn:
			if v.Door == event.DoorProvider {
				ends = append(ends, d.endLink(events[i].By, signOutProviderUsed)...)
			}
		}
	}
	if len(ends) == 0 {
		return events
	}
	return append(ends, events...)
}

// endLink returns the event that ends the password link of a user, who has at most one.
func (d Decider) endLink(user event.Principal, why event.SignOutReason) []event.Draft {
	for in := range d.State.SignIns(user) {
		if in.Door == event.DoorLink && !in.Expired(d.Env.At) {
			return []event.Draft{d.Draft("", &event.SignedOut{User: user, SignIn: in.SignIn, Reason: why})}
		}
	}
	return nil
}
