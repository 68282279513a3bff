package invite

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/front/access/logins"
	"parley/internal/front/access/whois"
	"parley/internal/text/addresslist"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
	"parley/webfront/internal/tickets"
)

const (
	maxEntries     = 2000 // people and bad lines
	maxQuotedBytes = 120  // of a bad line
)

var errNeedsApproval = errors.New("a link for this account needs four-eyes approval: use `parley user password-link`")

// invitation is what is to be done for one person.
type invitation struct {
	*adminapi.Invitee
	mailbox  string // of the account, even if no mail is sent
	commands []chat.Command
	ticket   *tickets.Ticket // of the password link, which the last command issues; nil with single sign-on
}

func entriesOf(lines []addresslist.Line) (people []adminapi.Invitee, err error) {
	for _, line := range lines {
		if line.Err != nil {
			people = append(people, adminapi.Invitee{
				Line: line.Number, Status: adminapi.InviteeBad, Text: plain.Truncate(line.Text, maxQuotedBytes),
				Detail: line.Err.Error(),
			})
		}
		for _, person := range line.People {
			people = append(people, adminapi.Invitee{Line: line.Number, Address: person.Address, Name: person.Name})
		}
	}
	if len(people) == 0 || len(people) > maxEntries {
		return nil, chat.Refuse(chat.CodeInvalid,
			"the list has %d entries; give 1 to %d mail addresses", len(people), maxEntries)
	}
	return people, nil
}

// plan decides what happens to each entry of a list, and changes nothing.
func (q *request) plan(ctx context.Context, list string) (err error) {
	lines := addresslist.Parse(list)
	q.out.BadLines = addresslist.BadLines(lines)
	if q.out.People, err = entriesOf(lines); err != nil {
		return err
	}
	scratch := q.server.Pool.Scratch()
	lineOf := map[event.Principal]int{}
	for i := range q.out.People {
		person := &q.out.People[i]
		if err := ctx.Err(); err != nil {
			return err
		}
		if person.Status == adminapi.InviteeBad {
			continue
		}
		if identify(scratch, person); !person.IsInvited() {
			continue
		}
		if line, repeated := lineOf[person.User]; repeated {
			person.Status, person.Detail = adminapi.InviteeRepeated, fmt.Sprintf("the same person as in line %d", line)
			continue
		}
		planned := q.prepare(scratch, person)
		after, err := q.try(scratch, planned)
		if breaks(err, chat.RuleFreshSignIn) {
			return err
		}
		if err != nil {
			planned.fail(err)
			continue
		}
		scratch, lineOf[person.User] = after, person.Line
		q.invitations = append(q.invitations, planned)
	}
	q.out.Warnings = append(q.providerWarnings(), q.duplicateWarnings(scratch)...)
	q.out.Outside, err = q.outsideDomains(ctx, scratch)
	return err
}

func breaks(err error, rule string) bool {
	refusal, refused := errors.AsType[*chat.Refusal](err)
	return refused && refusal.Rule == rule
}

// identify sets the account and the status of a person.
func identify(st *chat.State, person *adminapi.Invitee) {
	matches := whois.Find(st, whois.Clues{Addresses: []string{person.Address}})
	if len(matches) == 0 {
		person.User, person.Status = event.UserPrincipal(person.Address), adminapi.InviteeNew
		return
	}
	best := matches[0]
	account, _ := st.User(best.User)
	_, bound := st.Binding(best.User)
	hasPassword := logins.Keeps(st, best.User) || !directory.NoSecret(&account.Secret)
	person.User, person.Detail = best.User, best.String()
	switch {
	case matches.Ambiguous():
		person.User, person.Status = "", adminapi.InviteeAmbiguous
		person.Detail += fmt.Sprintf(", and %s; see `parley user duplicates`", matches[1])
	case best.By == whois.ByFormerAddress:
		person.Status = adminapi.InviteeRenamed
		person.Detail += "; if this is another person, create the account with `parley user new`, and invite again"
	case !st.Enabled(best.User):
		person.Status = adminapi.InviteeDisabled
		person.Detail += ", and is disabled or may not chat"
	case bound || account.Info.Bot || hasPassword && !st.SingleSignOnOnly():
		person.Status = adminapi.InviteeExists
		person.Detail += ", and needs no invitation"
	default:
		person.Status, person.Detail = adminapi.InviteeAgain, ""
		if person.Name == "" || errors.Is(chat.CheckNameless(st, best.User), chat.ErrForbidden) {
			person.Name = account.Info.DisplayName
		}
	}
}

// prepare returns the commands for a person. It fills in the mail address and the name that an account lacks.
func (q *request) prepare(st *chat.State, person *adminapi.Invitee) *invitation {
	v := &invitation{Invitee: person}
	account, exists := st.User(person.User)
	info := account.Info
	info.Email = cmp.Or(info.Email, person.Address)
	v.mailbox = directory.Mailbox(info.Email)
	switch {
	case !exists:
		localPart, _, _ := strings.Cut(person.Address, "@")
		info.DisplayName, info.Enabled = cmp.Or(person.Name, localPart), true
		v.commands = append(v.commands, &chat.CreateUser{User: person.User, Info: info})
	case account.Info.Email == "" || info.DisplayName != person.Name:
		info.DisplayName = person.Name
		v.commands = append(v.commands, &chat.ChangeUser{User: person.User, Info: info, Revision: account.Revision})
	}
	if q.byMail {
		person.MailTo = info.Email
	}
	if q.server.SingleSignOn == nil {
		v.ticket = new(tickets.NewLink(person.User, info.Email))
		v.commands = append(v.commands, v.ticket.Issue(q.server.Now()))
		return v
	}
	for in := range st.SignIns(person.User) {
		if in.Door == event.DoorLink { // an earlier invitation, which would be a way round the provider
			v.commands = append(v.commands, &chat.SignOut{User: person.User, ID: string(in.SignIn)})
		}
	}
	return v
}

// try returns the state after an invitation, so that no account is made for one that the rules would refuse.
func (q *request) try(before *chat.State, v *invitation) (*chat.State, error) {
	if string(v.User) == before.PoolURI() {
		return nil, errors.New("this is the address of the chat service")
	}
	st, origin := before.Clone(), q.origin
	origin.ID = event.CommandID{} // the commands are no repetitions of each other
	env := chat.Env{At: max(q.server.Now(), st.At()), NewID: q.server.NewID, Trial: q.out.WhatIf}
	for _, command := range v.commands {
		decision, err := chat.Decide(st, chat.Request{Origin: origin, Command: command}, env)
		if len(decision.Needs) > 0 || breaks(err, chat.RuleSecond) {
			return nil, errNeedsApproval
		}
		if err != nil {
			return nil, err
		}
		if err := st.FoldDrafts(decision.Events, env.At); err != nil {
			return nil, err
		}
	}
	if !st.Enabled(v.User) {
		return nil, errors.New("a policy forbids new accounts to chat: create the account, and grant it a policy first")
	}
	return st, nil
}

func (v *invitation) fail(why error) {
	v.Status, v.Detail, v.MailTo = adminapi.InviteeFailed, why.Error(), ""
}
