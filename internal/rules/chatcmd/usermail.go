package chatcmd

import "parley/log/event"

// OweInvitation makes the pool mail an invitation to an account. The fields are those of event.InvitationOwed.
type OweInvitation struct {
	User     event.Principal `wire:"1"`
	Provider bool            `wire:"2"`
	Language string          `wire:"3"`
	To       string          `wire:"4"` // the mail address that the inviter has seen
}

// IssueInvitationLink makes the password link of an invitation, just before its mail is sent.
type IssueInvitationLink struct {
	Link PasswordLink `wire:"1"`
	Owed event.Offset `wire:"2"` // of the event.InvitationOwed
}

// SettleInvitation records what has become of an invitation.
type SettleInvitation struct {
	User    event.Principal         `wire:"1"`
	Owed    event.Offset            `wire:"2"` // of the event.InvitationOwed
	Outcome event.InvitationOutcome `wire:"3"`
}

// NoteMailbox records the mail server's answer to a mail. The fields are those of event.MailboxNoted.
type NoteMailbox struct {
	User    event.Principal `wire:"1"`
	Refusal string          `wire:"2"`
	To      string          `wire:"3"` // the address of the mail
}
