package invite

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/dirimport"
	"parley/internal/text/addresslist"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/internal/tickets"
)

const (
	maxEntries     = 2000 // people to invite, and bad lines
	maxSkipped     = 100_000
	maxQuotedBytes = 120 // of a line without an address
)

// findEntries fills in the people of the answer. Those without a status are still to be identified. For each entry it
// returns the address of its account, which a table can have apart from the mail address.
func (q *request) findEntries(st *chat.State, in *adminapi.Invite) (accounts []string, err error) {
	switch {
	case in.WithoutPassword && in.List != "":
		return nil, chat.Refuse(chat.CodeInvalid, "give either list or without_password")
	case in.WithoutPassword:
		q.findWithoutPassword(st)
		return make([]string, len(q.out.People)), nil
	}
	list := dirimport.ReadPeople(in.List)
	q.out.BadLines, q.out.Warnings = list.BadLines(), list.Warnings
	skipped := 0
	for _, line := range list.Lines {
		entry := adminapi.Invitee{Line: line.Number, Text: plain.Truncate(line.Text, maxQuotedBytes)}
		switch {
		case line.Err != nil:
			entry.Status, entry.Detail = adminapi.InviteeBad, line.Err.Error()
		case line.Skipped != "":
			entry.Status, entry.Detail = adminapi.InviteeSkipped, line.Skipped
			skipped++
		}
		if len(line.People) == 0 {
			q.out.People, accounts = append(q.out.People, entry), append(accounts, "")
		}
		for _, person := range line.People {
			entry.Text, entry.Address, entry.Name = "", person.Mail, person.Name
			q.out.People, accounts = append(q.out.People, entry), append(accounts, person.Account)
		}
	}
	if count := len(q.out.People); count == 0 || count-skipped > maxEntries || skipped > maxSkipped {
		return nil, chat.Refuse(chat.CodeInvalid,
			"the list has %d entries; give 1 to %d mail addresses", count, maxEntries)
	}
	return accounts, nil
}

// findWithoutPassword lists the enabled accounts that cannot sign in. It names those that it leaves out for a reason
// which an administrator may want to overrule, and counts those that have an invitation.
func (q *request) findWithoutPassword(st *chat.State) {
	q.out.People = []adminapi.Invitee{}
	isImportedGuest, found, invited := importedGuests(st), 0, 0
	for account := range st.Users() {
		user := account.URI
		if !st.Enabled(user) || user.Parked() || account.Info.Bot || canSignIn(st, &account) {
			continue
		}
		person := adminapi.Invitee{
			User: user, Address: cmp.Or(account.Info.Email, user.Address()), Name: account.Info.DisplayName,
			Status: adminapi.InviteeSkipped,
		}
		mailbox, err := addresslist.ParseOne(person.Address)
		switch {
		case q.hasInvitation(st, user):
			invited++
			continue
		case st.IsBot(user) || st.BelongsToProgram(user):
			person.Detail = "a program uses the account"
		case st.AdminRoles(user) != 0:
			person.Detail = "the account has a role; invite it by its address"
		case st.IsGuest(user):
			person.Detail = "the account is a guest's; invite it with --guest"
		case isImportedGuest(user):
			person.Detail = "the account seems to be a guest's, from Slack"
		case err != nil || strings.HasSuffix(mailbox.Address, ".invalid"):
			person.Detail = "the account has no mail address"
		default:
			if found++; found > maxEntries {
				continue
			}
			person.Status = adminapi.InviteeAgain
		}
		q.out.People = append(q.out.People, person)
	}
	switch {
	case found > maxEntries:
		q.out.Warnings = append(q.out.Warnings,
			fmt.Sprintf("%d more people cannot sign in; run the command again", found-maxEntries))
	case found == 0:
		q.out.Warnings = append(q.out.Warnings, "there is nobody to invite")
	}
	if invited > 0 {
		q.out.Warnings = append(q.out.Warnings, "left out, because an invitation is queued or still valid: "+
			plain.Count(invited, "account"))
	}
}

// hasInvitation reports whether an invitation of an account is queued, or has been handed out and still works.
func (q *request) hasInvitation(st *chat.State, user event.Principal) bool {
	if _, isOwed := st.OwedInvitation(user); isOwed {
		return true
	}
	now, record := q.server.Now(), st.MailRecord(user)
	account, _ := st.User(user)
	if q.leadsToProvider(&account.Info) {
		return record.Invitation == event.InvitationSent && now-record.SettledAt < event.Time(tickets.LinkLife)
	}
	// The link of a mail that was never sent is in nobody's hands.
	wasNotSent := record.Invitation != "" && record.Invitation != event.InvitationSent
	for in := range st.SignIns(user) {
		if in.Door == event.DoorLink && !in.Expired(now) {
			return !wasNotSent || in.Since >= record.SettledAt
		}
	}
	return false
}

// importedGuests returns a test for the guests of a Slack import. Their accounts have no mark, but the categories of
// the import tell them apart: those "with guests" name members and guests, and the others only members.
func importedGuests(st *chat.State) func(event.Principal) bool {
	var others []event.CategoryID
	namedWithGuests, namedElsewhere, isFromSlack := map[event.Principal]bool{}, map[event.Principal]bool{}, false
	for category := range st.Categories() {
		name, named := category.Info.Name, namedElsewhere
		isFromSlack = isFromSlack || strings.HasPrefix(name, "Slack")
		if strings.HasPrefix(name, "Slack") && strings.Contains(name, " with guests") {
			named = namedWithGuests
		} else {
			others = append(others, category.ID)
		}
		for _, allowed := range category.Info.Allowed {
			named[allowed] = true
		}
	}
	return func(user event.Principal) bool {
		admits := func(category event.CategoryID) bool { return st.Admits(category, user) }
		return isFromSlack && (namedWithGuests[user] && !namedElsewhere[user] || !slices.ContainsFunc(others, admits))
	}
}
