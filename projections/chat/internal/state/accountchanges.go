package state

import "parley/log/event"

// maxAccountChanges is the length at which the list of changed accounts begins again.
const maxAccountChanges = 4096

// accountChange is an element of that list. Clones of a state share it, so it never changes.
type accountChange struct {
	account    event.Principal
	previous   *accountChange // nil: it is forgotten
	previousAt event.Offset
	length     int // of the list that ends here
}

func (s *State) listChangedAccounts(e *event.Envelope) {
	switch v := e.Event.(type) {
	case *event.UserCreated:
		s.listChangedAccount(v.User, e.Offset)
	case *event.UserChanged:
		s.listChangedAccount(v.User, e.Offset)
	case *event.UserRemoved:
		s.listChangedAccount(v.User, e.Offset)
	case *event.UserRenamed:
		s.listChangedAccount(v.User, e.Offset)
		s.listChangedAccount(v.To, e.Offset)
	}
}

func (s *State) listChangedAccount(account event.Principal, at event.Offset) {
	change := &accountChange{account: account, previousAt: s.AccountsChanged, length: 1}
	if last := s.lastAccountChange; last != nil && last.length < maxAccountChanges {
		change.previous, change.length = last, last.length+1
	}
	s.AccountsChanged, s.lastAccountChange = at, change
}

// AccountsChangedAfter is described in package chat.
func (s *State) AccountsChangedAfter(offset event.Offset) (accounts []event.Principal, known bool) {
	at := s.AccountsChanged
	for change := s.lastAccountChange; at > offset; change = change.previous {
		if change == nil {
			return nil, false
		}
		accounts = append(accounts, change.account)
		at = change.previousAt
	}
	return accounts, true
}
