package core

import (
	"cmp"
	"net/http"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/front/access/whois"
	"parley/projections/chat"
)

// warnOfDoubles says if a command gives an account an address by which another one is known. s is the state before.
func warnOfDoubles(w http.ResponseWriter, s *chat.State, c chat.Command) {
	var doubles []whois.Double
	switch c := c.(type) {
	case *chat.CreateUser:
		doubles = whois.DoublesOf(s, c.User, &c.Info)
	case *chat.ChangeUser:
		if before, _ := s.User(c.User); c.To != "" || before.Info.Email != c.Info.Email {
			doubles = whois.DoublesOf(s, cmp.Or(c.To, c.User), &c.Info)
			doubles = slices.DeleteFunc(doubles, func(d whois.Double) bool { return d.Other.User == c.User })
		}
	}
	AddWarnings(w, whois.Warnings(doubles))
}

// DoubleAccounts returns the accounts that probably belong to one person.
func (a *Server) DoubleAccounts() []adminapi.DoubleAccount {
	out := []adminapi.DoubleAccount{}
	for _, d := range whois.Doubles(a.Pool.State()) {
		out = append(out, adminapi.DoubleAccount{User: d.User, Other: d.Other.User, Why: d.Why()})
	}
	return out
}
