package event

// InvitationOwed says that the pool is to mail an invitation to the present mail address of User. It replaces one that
// is still owed. The link is made when the mail is sent, by a PasswordLinkIssued in the name of Meta.By.
//
//wiregen:kind 154
type InvitationOwed struct {
	User     Principal `wire:"1" siem:"send"`
	Provider bool      `wire:"2" json:",omitempty" siem:"send"`    // the link leads to single sign-on
	Language string    `wire:"3" json:",omitempty" hidden:"label"` // of the mail, unless User has chosen one
}

func (*InvitationOwed) traits() KindTraits {
	return KindTraits{
		Since: "v0.7", CausedBy: ByAdmin, Topics: TopicPeople, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing,
		Sentence: "Invited {{.User.Address}} by mail",
		About:    about(func(e *InvitationOwed) Principal { return e.User }),
	}
}

// InvitationOutcome says what has become of an InvitationOwed.
type InvitationOutcome string

// The outcomes. Except for the first two, the pool has withdrawn the invitation before a mail server took it.
const (
	InvitationSent           InvitationOutcome = "sent"
	InvitationRefused        InvitationOutcome = "refused"  // by the mail server, for good
	InvitationExpired        InvitationOutcome = "expired"  // no mail server has taken it in time
	InvitationReplaced       InvitationOutcome = "replaced" // by another link, a password, a sign-in or a sign-out
	InvitationDisabled       InvitationOutcome = "disabled"
	InvitationMailboxChanged InvitationOutcome = "mailbox_changed"
	InvitationRoleGiven      InvitationOutcome = "role_given"
	InvitationSignInChanged  InvitationOutcome = "sign_in_changed" // the pool no longer offers the link's way in
)

// InvitationSettled says that the invitation of User is no longer owed.
//
//wiregen:kind 155
type InvitationSettled struct {
	User    Principal         `wire:"1"`
	Outcome InvitationOutcome `wire:"2"`
}

func (*InvitationSettled) traits() KindTraits {
	return KindTraits{
		Since: "v0.7", CausedBy: ByOtherEvent, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing,
		Sentence: "Settled the invitation of {{.User.Address}}: {{.Outcome}}",
		About:    about(func(e *InvitationSettled) Principal { return e.User }),
	}
}

// MailboxNoted says that the mail server has refused a mail to the present mail address of User for good, or has
// accepted one again.
//
//wiregen:kind 156
type MailboxNoted struct {
	User    Principal `wire:"1"`
	Refusal string    `wire:"2" json:",omitempty" hidden:"label"` // the server's answer; empty: it has accepted a mail
}

func (*MailboxNoted) traits() KindTraits {
	return KindTraits{
		Since: "v0.7", CausedBy: ByNode, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing,
		Sentence: "Noted that mail to {{.User.Address}} is {{if .Refusal}}refused{{else}}accepted again{{end}}",
		About:    about(func(e *MailboxNoted) Principal { return e.User }),
	}
}
