package adminapi

import "parley/log/event"

// Invite is the body of POST /invitations.
type Invite struct {
	List    string   `json:"list" doc:"mail addresses with optional names, as from a mail program or a spreadsheet"`
	Domains []string `json:"domains,omitempty" doc:"the domains besides the pool's whose people may be invited"`
	NoMail  bool     `json:"no_mail,omitempty" doc:"return the links instead of sending them"`

	WithoutPassword bool `json:"without_password,omitempty" doc:"instead of a list: the people who cannot sign in yet"`

	Guest bool     `json:"guest,omitempty" doc:"the people are guests, who know only their rooms and who is in them"`
	Rooms []string `json:"rooms,omitempty" doc:"for guests: names or GUIDs of rooms in guest categories"`
	Until string   `json:"until,omitempty" doc:"for guests: the time at which their access ends; default: it stays"`
}

// Invitations is the answer to POST /invitations.
type Invitations struct {
	WhatIf   bool            `json:"what_if"`
	Provider string          `json:"provider,omitempty" doc:"the single sign-on provider, if the links lead there"`
	People   []Invitee       `json:"people" doc:"in the order of the list, with its bad lines"`
	Outside  []OutsideDomain `json:"outside" doc:"the domains that the field domains must confirm"`
	Warnings []string        `json:"warnings,omitempty" doc:"for people: new end dates, likely refusals, two accounts"`
	BadLines string          `json:"bad_lines,omitempty" doc:"the bad lines with their header rows, to be corrected"`
}

// The values of Invitee.Status. Only people with the first three are invited.
const (
	InviteeNew       = "new"
	InviteeAgain     = "again"     // has an account, but no way to sign in yet
	InviteeQueued    = "queued"    // new or again, and the mail server has not taken the mail yet
	InviteeSkipped   = "skipped"   // is left out on purpose, such as a row that the list marks as disabled
	InviteeExists    = "exists"    // needs no invitation
	InviteeRepeated  = "repeated"  // is earlier in the list too
	InviteeDisabled  = "disabled"  // has an account that may not chat
	InviteeRenamed   = "renamed"   // an account had the address, which may now be a successor's
	InviteeAmbiguous = "ambiguous" // several accounts fit
	InviteeBad       = "bad"       // the line was not understood
	InviteeFailed    = "failed"
)

// Invitee is a person in a list, or a bad line.
type Invitee struct {
	Line    int    `json:"line" doc:"0: there is no list"`
	Status  string `json:"status" doc:"new, again, queued, skipped, exists, repeated, disabled, renamed, ambiguous, bad or failed"` //nolint:lll // a tag cannot be split
	Text    string `json:"text,omitempty" doc:"the start of a line that has no address"`
	Address string `json:"address,omitempty" doc:"in the list"`
	Name    string `json:"name,omitempty"`
	Detail  string `json:"detail,omitempty" doc:"for people: why there is no invitation"`
	MailTo  string `json:"mail_to,omitempty" doc:"where the invitation is sent"`
	Link    string `json:"link,omitempty" doc:"to pass on, if no mail is sent"`

	User event.Principal `json:"user,omitempty" doc:"the new or existing account"`
}

// IsInvited reports whether the person gets an invitation.
func (i *Invitee) IsInvited() bool {
	return i.Status == InviteeNew || i.Status == InviteeAgain || i.Status == InviteeQueued
}

// InvitationSent is a value of Invitation.Status. The others are InviteeQueued and InviteeFailed.
const InvitationSent = "sent"

// Invitation is an element of the answer to GET /invitations.
type Invitation struct {
	User   event.Principal `json:"user"`
	MailTo string          `json:"mail_to"`
	Status string          `json:"status" doc:"queued, sent or failed"`
	Since  string          `json:"since" doc:"when it got this status"`
	Detail string          `json:"detail,omitempty" doc:"for people: why it has failed"`
}

// OutsideDomain says what the invited people of another domain could read, besides the directory of users.
type OutsideDomain struct {
	Domain   string   `json:"domain"`
	Rooms    int      `json:"rooms" doc:"that at least one of them could enter and read"`
	Examples []string `json:"examples" doc:"the names of some of these rooms"`

	Guests bool `json:"guests,omitempty" doc:"they are guests, who get no directory; only rooms with messages count"`
}

// DuplicateAccount is an element of the answer to GET /duplicate-accounts.
type DuplicateAccount struct {
	User  event.Principal `json:"user"`
	Other event.Principal `json:"other" doc:"an account that may be the same person's"`
	Why   string          `json:"why" doc:"for people"`
}
