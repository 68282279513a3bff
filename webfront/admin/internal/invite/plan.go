package invite

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/front/access/logins"
	"parley/internal/front/access/whois"
	"parley/internal/rules/chatcmd"
	"parley/internal/rules/effect"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
	"parley/webfront/internal/tickets"
)

var errNeedsApproval = errors.New("a link for this account needs four-eyes approval: use `parley user password-link`")

// invitation is what is to be done for one person.
type invitation struct {
	*adminapi.Invitee
	mailbox    string // of the account, even if no mail is sent
	toProvider bool   // the link leads to single sign-on, and sets no password
	commands   []chat.Command
	endChange  string // the words of the effect on a guest's end date, if there is one
	// isOwed says that the audit log has the invitation, or will after the commands. The leader then makes the link.
	isOwed bool
	ticket *tickets.Ticket // of a password link that the last command issues

	committed event.Offset
	// ownMail is the end of a mail that is not owed, but waits only in this node's queue.
	ownMail atomic.Pointer[mailEnd]
}

// plan decides what happens to each entry of a list, and changes nothing.
func (q *request) plan(ctx context.Context, in *adminapi.Invite) (err error) {
	scratch := q.server.Pool.Scratch()
	accounts, err := q.findEntries(scratch, in)
	if err != nil {
		return err
	}
	continues := q.byMail && q.guests == nil && continuesQueuedList(scratch, q.out.People, accounts)
	lineOf := map[event.Principal]int{}
	for i := range q.out.People {
		person := &q.out.People[i]
		if err := ctx.Err(); err != nil {
			return err
		}
		if person.Status == "" {
			identify(scratch, person, accounts[i])
			q.separateGuests(scratch, person)
		}
		if !person.IsInvited() {
			continue
		}
		if continues && q.wasJustSent(scratch, person.User) {
			person.Status, person.Detail = adminapi.InviteeSkipped, "an earlier run has sent the invitation"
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
		if breaks(err, chat.RuleLoss) {
			q.unforced = append(q.unforced, chat.AsRefusal(err).Effects...)
		}
		if err != nil {
			planned.fail(err)
			continue
		}
		scratch, lineOf[person.User] = after, person.Line
		q.invitations = append(q.invitations, planned)
	}
	if len(q.unforced) > 0 {
		return chat.RefuseUnforced(q.origin.By, q.unforced)
	}
	q.out.Warnings = slices.Concat(q.out.Warnings, q.endWarnings(), q.providerWarnings(), q.duplicateWarnings(scratch))
	q.out.Outside, err = q.outsideDomains(ctx, scratch)
	return err
}

// continuesQueuedList reports whether some people of a list still wait for their invitation. Whoever runs such a list
// again does not want to end the links of the others, and to put them at the end of the queue.
func continuesQueuedList(st *chat.State, people []adminapi.Invitee, accounts []string) bool {
	for i, person := range people {
		if person.Status != "" {
			continue
		}
		identify(st, &person, accounts[i])
		if _, isOwed := st.OwedInvitation(person.User); isOwed {
			return true
		}
	}
	return false
}

func (q *request) wasJustSent(st *chat.State, user event.Principal) bool {
	_, isOwed := st.OwedInvitation(user)
	record := st.MailRecord(user)
	isRecent := q.server.Now()-record.SettledAt < event.Time(24*time.Hour)
	return !isOwed && record.Invitation == event.InvitationSent && isRecent && q.hasInvitation(st, user)
}

func breaks(err error, rule string) bool {
	refusal, refused := errors.AsType[*chat.Refusal](err)
	return refused && refusal.Rule == rule
}

// canSignIn reports whether an account has a way in that works.
func canSignIn(st *chat.State, account *chat.User) bool {
	_, bound := st.Binding(account.URI)
	hasPassword := logins.Keeps(st, account.URI) || !directory.NoSecret(&account.Secret)
	return bound || hasPassword && !st.SingleSignOnOnly()
}

// identify sets the account and the status of a person. address is the one that the list gives the account.
func identify(st *chat.State, person *adminapi.Invitee, address string) {
	matches := whois.Find(st, whois.Clues{Addresses: []string{address, person.Address}})
	if len(matches) == 0 {
		person.User, person.Status = event.UserPrincipal(address), adminapi.InviteeNew
		return
	}
	best := matches[0]
	account, _ := st.User(best.User)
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
	case account.Info.Bot || canSignIn(st, &account):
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
	case q.guests != nil:
		v.commands = append(v.commands, q.guests.admission(person, info.GuestUntil))
	case !exists:
		localPart, _, _ := strings.Cut(person.User.Address(), "@")
		info.DisplayName, info.Enabled = cmp.Or(person.Name, localPart), true
		v.commands = append(v.commands, &chat.CreateUser{User: person.User, Info: info})
	case account.Info.Email == "" || info.DisplayName != person.Name:
		info.DisplayName = person.Name
		v.commands = append(v.commands, &chat.ChangeUser{User: person.User, Info: info, Revision: account.Revision})
	}
	if q.byMail {
		person.MailTo = info.Email
	}
	v.toProvider = q.guests == nil && q.leadsToProvider(&info)
	for in := range st.SignIns(person.User) {
		if v.toProvider && in.Door == event.DoorLink { // an earlier invitation, which would be a way round the provider
			v.commands = append(v.commands, &chat.SignOut{User: person.User, ID: string(in.SignIn)})
		}
	}
	// The password link of an account with a role is made now, while its safeguards can look at the caller.
	v.isOwed = q.byMail && (v.toProvider || st.AdminRoles(person.User) == 0)
	switch {
	case v.isOwed && !q.isQueuedAlready(st, v):
		v.commands = append(v.commands, &chatcmd.OweInvitation{
			User: person.User, To: info.Email, Provider: v.toProvider, Language: string(q.language),
		})
	case !v.isOwed && !v.toProvider:
		v.ticket = new(tickets.NewLink(person.User, info.Email))
		v.commands = append(v.commands, v.ticket.Issue(q.server.Now()))
	}
	return v
}

// leadsToProvider reports whether the invitation of an account leads to single sign-on instead of setting a password.
func (q *request) leadsToProvider(account *event.UserInfo) bool {
	return q.server.SingleSignOn != nil && account.GuestUntil == 0
}

// isQueuedAlready reports whether the same invitation is owed. It then keeps its place in the queue.
func (q *request) isQueuedAlready(st *chat.State, v *invitation) bool {
	owed, exists := st.OwedInvitation(v.User)
	return exists && owed.Provider == v.toProvider && st.InvitationObstacle(&owed, q.server.Now()) == ""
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
		if _, owes := command.(*chatcmd.OweInvitation); owes && !st.Enabled(v.User) {
			break
		}
		if err != nil {
			return nil, err
		}
		for _, e := range decision.Effects {
			if e.Kind == effect.ChangeGuestEnd {
				v.endChange = e.What
			}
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
