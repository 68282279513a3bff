package accounts

import (
	"parley/internal/rules/chatcmd"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

const (
	maxLanguageBytes    = 35 // RFC 5646, section 4.4.1
	maxMailRefusalBytes = 300
)

// OweInvitation refuses a password link for an account with a role. The safeguards of such a link concern the
// administrator who gets it, and only IssuePasswordLink has them.
func (d Decider) OweInvitation(c *chatcmd.OweInvitation) (rules.Decision, error) {
	if d.State.Dir.User(c.User) == nil {
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, "cannot invite: there is no user %q", c.User)
	}
	if err := rules.CheckLine("language of the invitation", c.Language, maxLanguageBytes); err != nil {
		return rules.Decision{}, err
	}
	if c.To == "" {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "%s has no mail address", c.User.Address())
	}
	owed := state.OwedInvitation{
		User: c.User, Offset: d.State.Offset(), At: d.Env.At, To: c.To, Provider: c.Provider,
	}
	if obstacle := d.State.InvitationObstacle(&owed, d.Env.At); obstacle != "" {
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict,
			"cannot invite %s, because the account has just changed (%s)", c.User.Address(), obstacle)
	}
	return d.One("", &event.InvitationOwed{User: c.User, Provider: c.Provider, Language: c.Language}, rules.Result{})
}

// stillOwed returns the invitation of an event, unless it has been settled or replaced.
func (d Decider) stillOwed(user event.Principal, at event.Offset) (*state.OwedInvitation, error) {
	if owed, exists := d.State.OwedInvitation(user); exists && owed.Offset == at {
		return &owed, nil
	}
	return nil, refusal.Refuse(refusal.CodeNotFound, "the invitation of %s is no longer owed", user.Address())
}

// IssueInvitationLink records the link in the name of the inviter, who has chosen the mailbox that gets it. So reports
// on information barriers name the inviter as somebody who could have used the account.
func (d Decider) IssueInvitationLink(c *chatcmd.IssueInvitationLink) (rules.Decision, error) {
	owed, err := d.stillOwed(c.Link.User, c.Owed)
	if err != nil {
		return rules.Decision{}, err
	}
	if owed.Provider || d.State.InvitationObstacle(owed, d.Env.At) != "" || d.State.InvitationUnderWay(owed, d.Env.At) {
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict,
			"the invitation of %s gets no link now", owed.User.Address())
	}
	link := (*IssuePasswordLink)(&c.Link)
	if err := d.checkPasswordLink(link); err != nil {
		return rules.Decision{}, err
	}
	issued := d.Draft("", new(event.PasswordLinkIssued(*link)))
	issued.By, _ = d.State.Author(owed.By, owed.At)
	return rules.Decision{Events: []event.Draft{issued}}, nil
}

func (d Decider) SettleInvitation(c *chatcmd.SettleInvitation) (rules.Decision, error) {
	if _, err := d.stillOwed(c.User, c.Owed); err != nil {
		return rules.Decision{}, err
	}
	return d.One("", &event.InvitationSettled{User: c.User, Outcome: c.Outcome}, rules.Result{})
}

// endOwedInvitation returns the event that withdraws the invitation of a user who gets another link, if one is owed.
// Its own link would end the other one.
func (d Decider) endOwedInvitation(user event.Principal) []event.Draft {
	if _, isOwed := d.State.OwedInvitation(user); !isOwed {
		return nil
	}
	return []event.Draft{d.Draft("", &event.InvitationSettled{User: user, Outcome: event.InvitationReplaced})}
}

func (d Decider) NoteMailbox(c *chatcmd.NoteMailbox) (rules.Decision, error) {
	if account := d.State.Dir.User(c.User); account == nil || !state.SameMailbox(account.Info.Email, c.To) {
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound,
			"%s no longer has this mail address", c.User.Address())
	}
	answer := plain.Truncate(plain.Line(c.Refusal), maxMailRefusalBytes)
	return d.One("", &event.MailboxNoted{User: c.User, Refusal: answer}, rules.Result{})
}
