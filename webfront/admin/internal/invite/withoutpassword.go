package invite

import (
	"cmp"
	"fmt"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/export/importids"
	"parley/internal/text/addresslist"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/internal/tickets"
)

// findWithoutPassword lists the enabled accounts that cannot sign in. It names those that it leaves out for a reason
// which an administrator may want to overrule, and counts those that have an invitation.
func (q *request) findWithoutPassword(st *chat.State) {
	q.out.People = []adminapi.Invitee{}
	mayBeGuest, found, invited := possibleSlackGuests(st), 0, 0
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
		case st.IsBot(user):
			person.Detail = "a program uses the account"
		case st.AdminRoles(user) != 0:
			person.Detail = "the account has a role; invite it by its address"
		case st.IsGuest(user):
			person.Detail = "the account is a guest's; invite it with --guest"
		case err != nil || strings.HasSuffix(mailbox.Address, ".invalid") || hasOnlyStandIn(st, &account):
			person.Detail = "the account has no mail address"
		case mayBeGuest(&account):
			person.Detail = "it may be a guest from Slack; if it is a colleague, invite them by address or with --file"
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

// possibleSlackGuests returns a test for the accounts that a Slack import may have made for guests. These have no mark,
// so after such an import everybody may be one who is not known to be a colleague. Known are the people of a directory,
// and those whom the import has admitted by name to public channels: it puts no open room into a category with guests.
func possibleSlackGuests(st *chat.State) func(*chat.User) bool {
	hasOpenRoom := map[event.CategoryID]bool{}
	for room := range st.Rooms() {
		if room.Info.Privacy == event.PrivacyOpen {
			hasOpenRoom[room.Info.Category] = true
		}
	}
	hasImport, fullMembers := false, map[event.Principal]bool{}
	for category := range st.Categories() {
		if !importids.IsSlackCategory(category.ID) {
			continue
		}
		hasImport = true
		// The name counts too, because an administrator may have opened a room since.
		if hasOpenRoom[category.ID] && !strings.Contains(category.Info.Name, importids.SlackGuestsEnding) {
			for _, allowed := range category.Info.Allowed {
				fullMembers[allowed] = true
			}
		}
	}
	return func(account *chat.User) bool {
		return hasImport && !fullMembers[account.URI] && !account.Info.ID.FromDirectory()
	}
}

// hasOnlyStandIn reports whether an account has no mail address, and an address that a Slack import has made up. Such
// an address ends with the user's id in Slack.
func hasOnlyStandIn(st *chat.State, account *chat.User) bool {
	name, _, _ := strings.Cut(account.URI.Address(), "@")
	idInSlack := strings.ToUpper(name[strings.LastIndexByte(name, '.')+1:])
	imported, exists := st.UserByID(importids.SlackUser(idInSlack))
	return account.Info.Email == "" && exists && imported.URI == account.URI
}
