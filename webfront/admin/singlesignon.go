package admin

import (
	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// singleSignOn returns what keeps single sign-on from following people.
func (a *API) singleSignOn() adminapi.SingleSignOn {
	s, now := a.Pool.State(), a.Now()
	out := adminapi.SingleSignOn{
		Doubles: [][]event.Principal{}, Only: new(adminapi.SingleSignOnOnlyOf(s, now)),
		OnNoSide: s.BoundAccountsOnNoSide(), UnmatchedValues: adminapi.UnmatchedValues(s),
	}
	for binding := range s.Bindings() {
		out.Accounts++
		if same := s.AccountsBoundTo(binding.Issuer, binding.Subject); len(same) > 1 && same[0] == binding.User {
			out.Doubles = append(out.Doubles, same)
		}
		hasProvider := a.SingleSignOn != nil && a.SingleSignOn.Issuer() == binding.Issuer
		if !hasProvider && s.Enabled(binding.User) && s.DependsOnProvider(binding.User) {
			out.LockedOut = append(out.LockedOut, binding.User)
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
