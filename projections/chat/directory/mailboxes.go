package directory

import (
	"slices"
	"strings"

	"parley/log/event"
)

// mailbox says that an account has a mail address other than its own address. Most accounts need no such row.
type mailbox struct {
	address string // in the form of Mailbox
	user    event.Principal
}

func mailboxLess(a, b mailbox) bool {
	if a.address != b.address {
		return a.address < b.address
	}
	return a.user < b.user
}

// Mailbox returns the form in which mail addresses are compared.
func Mailbox(address string) string { return event.FoldName(strings.TrimSpace(address)) }

// moveMailbox follows a change of an account's mail address. Either address may be empty.
func (d *Directory) moveMailbox(user event.Principal, from, to string) {
	if from == to {
		return
	}
	if from != "" {
		d.mailboxes.Delete(mailbox{Mailbox(from), user})
	}
	if address := Mailbox(to); address != "" && address != user.Address() {
		d.mailboxes.Set(mailbox{strings.Clone(address), user}) // a part of account.texts would keep all of it
	}
}

// UsersWithMail returns the first accounts, by URI and up to a limit, that have a mail address. It ignores case.
func (d *Directory) UsersWithMail(address string, limit int) (users []event.Principal) {
	address = Mailbox(address)
	if u := d.User(event.Principal("sip:" + address)); u != nil && Mailbox(u.Info.Email) == address {
		users = append(users, u.URI)
	}
	d.mailboxes.Ascend(mailbox{address: address}, func(m mailbox) bool {
		if m.address != address {
			return false
		}
		users = append(users, m.user)
		return len(users) <= limit
	})
	slices.Sort(users)
	return users[:min(len(users), limit)]
}
