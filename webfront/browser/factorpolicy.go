package browser

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/view"
)

// routesBeforeFactor are all that a sign-in can use while it awaits a second factor: they enrol one, or sign out.
var routesBeforeFactor = []string{
	"GET " + Prefix + "/me/factors", "POST " + Prefix + "/me/factors/begin", "POST " + Prefix + "/me/factors",
	"DELETE " + Prefix + "/session", "DELETE " + Prefix + "/me/sign-ins/{id}", "DELETE " + BotPrefix + "/token",
}

// checkFactorPolicy refuses a request whose sign-in awaits a second factor, unless its route needs none.
func (c *call) checkFactorPolicy() error {
	st := c.front.cfg.Pool.State()
	c.beforeFactor = st.AwaitsFactor(&c.in)
	if !c.beforeFactor || slices.Contains(routesBeforeFactor, c.r.Pattern) {
		return nil
	}
	whom := "everybody"
	if !st.EverybodyNeedsFactor() {
		whom = "guests"
	}
	const text = "this pool requires a second factor of %s: %s must set one up in the web client first"
	return chat.Refuse(chat.CodeForbidden, text, whom, c.in.User.Address()).Breaks(chat.RuleFactorNeeded, c.in.User)
}

// signedInAs describes the user to a browser. Before a required second factor, the browser learns only the name.
func signedInAs(st *chat.State, user event.Principal, mustEnrol bool) view.Me {
	if mustEnrol {
		return view.Me{Person: view.PersonOf(st, user), Domain: st.Domain(), MustEnrol: true}
	}
	me := view.MeOf(st, user)
	me.MustAcceptNotice = st.MustAcceptNotice(user)
	return me
}
