package admin

// This file finds out whom a required second factor locks out.

import (
	"fmt"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/webfront/admin/core"
)

// maxNamedInWarning keeps the warnings, which are headers, small enough for proxies.
const maxNamedInWarning = 20

// factorRule lists the people without a role only on request, or if the rule applies to them.
func (a *API) factorRule(listEverybody bool) adminapi.FactorRule {
	s, keyState := a.Pool.State(), a.Vault.KeyStates()
	rule := adminapi.FactorRule{
		Required: s.FactorRequired(), Everybody: s.EverybodyNeedsFactor(),
		Enrolled: []event.Principal{}, NotEnrolled: []event.Principal{},
	}
	for account := range s.Users() {
		user := account.URI
		hasRole, isListed := s.AdminRoles(user) != 0, (listEverybody || rule.Everybody) && s.Enabled(user)
		switch {
		case !hasRole && !isListed:
			continue
		case hasRole && len(s.Factors(user)) > 0:
			rule.Enrolled = append(rule.Enrolled, user)
		case hasRole:
			rule.NotEnrolled = append(rule.NotEnrolled, user)
		}
		if isListed && !s.IsDeclaredBot(user) {
			a.listLosses(&rule, s, user)
		}
		if why := a.whyLockedOut(s, user, keyState); why != "" {
			rule.LockedOut = append(rule.LockedOut, user.Address()+": "+why)
		}
	}
	return rule
}

// listLosses adds an account to the lists that say what a second factor for everybody takes from it.
func (a *API) listLosses(rule *adminapi.FactorRule, s *chat.State, user event.Principal) {
	if !s.HasFactor(user) {
		rule.MustEnrol = append(rule.MustEnrol, user)
	}
	signIns := slices.Collect(s.SignIns(user))
	losesSIP := func(in chat.SignedIn) bool {
		if in.Door == event.DoorSIP {
			return !in.ByDevicePassword() && !in.ByFrontEnd()
		}
		return in.Door == event.DoorDevice && !s.MeetsFactorPolicy(&in)
	}
	if slices.ContainsFunc(signIns, losesSIP) {
		rule.LoseSIP = append(rule.LoseSIP, user)
	}
	losesToken := func(in chat.SignedIn) bool {
		return in.Door == event.DoorBot && !in.Expired(a.Now()) && !s.MeetsFactorPolicy(&in)
	}
	if slices.ContainsFunc(signIns, losesToken) || a.losesAdminToken(s, user) {
		rule.LoseTokens = append(rule.LoseTokens, user)
	}
}

func (a *API) losesAdminToken(s *chat.State, user event.Principal) bool {
	for token := range s.AdminTokens() {
		if token.Admin == user && (token.Expires == 0 || a.Now() < token.Expires) && core.RestsOnPassword(s, token) {
			return true
		}
	}
	return false
}

// whyLockedOut says why an account could neither show nor enrol a second factor, or returns "".
func (a *API) whyLockedOut(s *chat.State, user event.Principal, keyState func([]byte) passwords.KeyState) string {
	if factors := s.Factors(user); len(factors) > 0 {
		for _, factor := range factors {
			if keyState(factor.Secret.Sealed) != passwords.KeyMissing {
				return ""
			}
		}
		return "the key of the second factors is missing; run `parley second-factor reset`"
	}
	binding, bound := s.Binding(user)
	if !bound {
		return ""
	}
	if a.SingleSignOn == nil || a.SingleSignOn.Issuer() != binding.Issuer {
		return "cannot enrol, because the account is bound to a provider that the pool does not use; " +
			"run `parley user unbind`"
	}
	if a.SingleSignOn.WithholdsAuthTime() && !s.HasFactor(user) {
		return "cannot enrol, because the provider does not send the claim auth_time that it announces; " +
			"add that claim to the ID token, or run `parley second-factor link`"
	}
	return ""
}

// mayNeedLink returns those of some people who use single sign-on, unless a sign-in shows that fresh ones work.
func (a *API) mayNeedLink(s *chat.State, people []event.Principal) []event.Principal {
	for in := range s.SignInsAt(event.DoorProvider) {
		if in.Scheme == chat.SchemeFresh && !in.Expired(a.Now()) {
			return nil
		}
	}
	keyState := a.Vault.KeyStates()
	return slices.DeleteFunc(slices.Clone(people), func(user event.Principal) bool {
		_, bound := s.Binding(user)
		return !bound || a.whyLockedOut(s, user, keyState) != ""
	})
}

// roleLockoutWarnings names whom the rule for roles locks out of the console, and whom it may.
func (a *API) roleLockoutWarnings(s *chat.State) (warnings []string) {
	if s.EverybodyNeedsFactor() {
		return []string{"everybody still needs a second factor; to require it only for roles, " +
			"run `parley second-factor optional --keep-roles`"}
	}
	rule := a.factorRule(false)
	for _, why := range rule.LockedOut {
		warnings = append(warnings, "this locks somebody out of the console: "+why)
	}
	for _, user := range a.mayNeedLink(s, rule.NotEnrolled) {
		warnings = append(warnings, "this may lock "+user.Address()+" out of the console: enrolling needs a fresh "+
			"single sign-on, and nobody has one that shows that it works. Let them enrol first, "+
			"if need be with `parley second-factor link`")
	}
	return warnings
}

// everybodyLockoutWarnings names whom the rule for everybody locks out, of what, and the way back in.
func (a *API) everybodyLockoutWarnings(s *chat.State) (warnings []string) {
	rule := a.factorRule(true)
	warn := func(format string, people []event.Principal) {
		if len(people) > 0 {
			names := adminapi.FirstNames(people, maxNamedInWarning, len(people))
			warnings = append(warnings, fmt.Sprintf(format, names))
		}
	}
	warn("these people are locked out until they enrol a second factor in the web client, "+
		"or their provider reports one: %s", rule.MustEnrol)
	warn("these people need `parley second-factor link` if their provider cannot confirm a sign-in: %s",
		a.mayNeedLink(s, rule.MustEnrol))
	warn("the SIP devices of these people need new device passwords: %s", rule.LoseSIP)
	warn("the bot tokens, webhooks and self-issued admin tokens of these people stop until they enrol: %s. "+
		"Declare a program's account with `parley user set ADDRESS --bot`", rule.LoseTokens)
	if len(rule.LockedOut) > 0 {
		warnings = append(warnings, fmt.Sprintf("some people cannot get back in by themselves (%d), such as %s",
			len(rule.LockedOut), rule.LockedOut[0]))
	}
	if len(warnings) > 0 {
		warnings = append(warnings, "`parley second-factor status --everybody` has the full lists. To let everybody "+
			"back in, run `parley second-factor optional` with a credential from the configuration file")
	}
	return warnings
}
