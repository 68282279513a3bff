package admin

import (
	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat/directory"
)

// singleSignOn returns what keeps single sign-on from following people.
func (a *API) singleSignOn() adminapi.SingleSignOn {
	s, now := a.Pool.State(), a.Now()
	out := adminapi.SingleSignOn{
		Doubles: [][]event.Principal{}, WithPassword: []event.Principal{}, WithToken: []event.Principal{},
		WithBotToken: []event.Principal{}, Only: new(adminapi.SingleSignOnOnlyOf(s, now)),
		OnNoSide: s.BoundAccountsOnNoSide(), UncheckedGroups: adminapi.AccountsWithUncheckedGroups(s, now),
		UnmatchedValues: adminapi.UnmatchedValues(s),
	}
	hasToken := map[event.Principal]bool{}
	for token := range s.AdminTokens() {
		hasToken[token.Admin] = hasToken[token.Admin] || token.Expires == 0 || token.Expires > now
	}
	for binding := range s.Bindings() {
		out.Accounts++
		if same := s.AccountsBoundTo(binding.Issuer, binding.Subject); len(same) > 1 && same[0] == binding.User {
			out.Doubles = append(out.Doubles, same)
		}
		account, _ := s.User(binding.User)
		if _, synced := s.Source(account.Info.Origin.Directory); synced || !s.Enabled(account.URI) {
			continue // a directory disables its leavers
		}
		if !directory.NoSecret(&account.Secret) {
			out.WithPassword = append(out.WithPassword, account.URI)
		}
		if hasToken[account.URI] {
			out.WithToken = append(out.WithToken, account.URI)
		}
		for in := range s.SignIns(account.URI) {
			if in.Door == event.DoorBot && !in.Expired(now) {
				out.WithBotToken = append(out.WithBotToken, account.URI)
				break
			}
		}
	}
	for in := range s.SignInsAt(event.DoorProvider) {
		if in.Expired(now) {
			continue
		}
		out.SignIns++
		if in.Sealed == "" {
			out.Unrenewed++
		}
	}
	return out
}
