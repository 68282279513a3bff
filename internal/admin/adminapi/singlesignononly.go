package adminapi

import (
	"parley/log/event"
	"parley/projections/chat"
)

// SingleSignOnOnly says whom oidc.only locks out or lets through, or would if it were on.
type SingleSignOnOnly struct {
	On bool `json:"on" doc:"a running node has the key"`

	Unbound   []event.Principal `json:"unbound" doc:"enabled people who have never used single sign-on"`
	Suspended []event.Principal `json:"suspended" doc:"people with a token or device password, but no single sign-on"`
	OverSIP   []event.Principal `json:"over_sip" doc:"people with a SIP client that has no device password"`
	NoAccount []event.Principal `json:"no_account" doc:"administrators who have a token, but no account"`
}

// SingleSignOnOnlyOf goes through all accounts.
func SingleSignOnOnlyOf(s *chat.State, now event.Time) SingleSignOnOnly {
	none := []event.Principal{}
	out := SingleSignOnOnly{
		On: s.SingleSignOnOnly(), Unbound: none, Suspended: none, OverSIP: none, NoAccount: none,
	}
	hasToken := map[event.Principal]bool{}
	for token := range s.AdminTokens() {
		if hasToken[token.Admin] || token.Expires != 0 && token.Expires <= now {
			continue
		}
		hasToken[token.Admin] = true
		if _, exists := s.User(token.Admin); !exists {
			out.NoAccount = append(out.NoAccount, token.Admin)
		}
	}
	for account := range s.Users() {
		if user := account.URI; s.Enabled(user) && !s.IsDeclaredBot(user) {
			out.addPerson(s, user, hasToken[user], now)
		}
	}
	return out
}

func (o *SingleSignOnOnly) addPerson(s *chat.State, user event.Principal, hasCredential bool, now event.Time) {
	if _, bound := s.Binding(user); !bound {
		o.Unbound = append(o.Unbound, user)
	}
	overSIP := false
	for in := range s.SignIns(user) {
		lasts := in.ByDevicePassword() || in.ByFrontEnd()
		hasCredential = hasCredential || lasts || in.Door == event.DoorBot || in.Door == event.DoorDevice
		overSIP = overSIP || in.Door == event.DoorSIP && !lasts
	}
	if _, signedIn := s.LatestSingleSignOn(user, now); hasCredential && !signedIn {
		o.Suspended = append(o.Suspended, user)
	}
	if overSIP {
		o.OverSIP = append(o.OverSIP, user)
	}
}

// Sentences describes each list that is not empty, with at most some names.
func (o *SingleSignOnOnly) Sentences(most int) (all []string) {
	add := func(effect string, accounts []event.Principal) {
		if len(accounts) > 0 {
			all = append(all, "oidc.only "+effect+": "+FirstNames(accounts, most, len(accounts)))
		}
	}
	add("locks out these people, who have never used single sign-on, unless the provider knows them", o.Unbound)
	add("suspends the tokens and SIP devices of these people until their next single sign-on "+
		"(declare a program's account with `parley user set ADDRESS --bot`)", o.Suspended)
	add("signs out the SIP clients of these people, which need device passwords", o.OverSIP)
	add("does not apply to the tokens of these administrators, who have no account", o.NoAccount)
	return all
}
