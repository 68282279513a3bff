package invite

import (
	"parley/internal/admin/adminapi"
	"parley/internal/admin/dirimport"
	"parley/internal/text/plain"
	"parley/projections/chat"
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
	q.out.BadLines = list.BadLines()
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
