package core

import (
	"cmp"
	"net/http"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/front/access/whois"
	"parley/projections/chat"
	"parley/projections/chat/directory"
)

// warnOfDuplicates says if a command gives an account an address by which another is known. s is the state before.
func warnOfDuplicates(w http.ResponseWriter, s *chat.State, c chat.Command) {
	var duplicates []whois.Duplicate
	switch c := c.(type) {
	case *chat.CreateUser:
		info := c.Info
		info.Bot = info.Bot && directory.NoSecret(&c.Secret) // the state does not have the password yet
		duplicates = whois.DuplicatesOf(s, c.User, &info)
	case *chat.ChangeUser:
		if before, _ := s.User(c.User); c.To != "" || before.Info.Email != c.Info.Email {
			duplicates = whois.DuplicatesOf(s, cmp.Or(c.To, c.User), &c.Info)
			duplicates = slices.DeleteFunc(duplicates, func(d whois.Duplicate) bool { return d.Other.User == c.User })
		}
	}
	AddWarnings(w, whois.Warnings(duplicates))
}

// DuplicateAccounts returns the accounts that probably belong to one person.
func (a *Server) DuplicateAccounts() []adminapi.DuplicateAccount {
	out := []adminapi.DuplicateAccount{}
	for _, d := range whois.Duplicates(a.Pool.State()) {
		out = append(out, adminapi.DuplicateAccount{User: d.User, Other: d.Other.User, Why: d.Why()})
	}
	return out
}
