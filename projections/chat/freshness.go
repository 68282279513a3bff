package chat

import (
	"time"

	"parley/internal/rules/effect"
	"parley/log/event"
)

// Rules about the age of a browser's sign-in.
const (
	RuleConsoleSession = "I7" // the rule for the length of a console session
	RuleFreshSignIn    = "I8" // the rule for sensitive changes
)

// RefuseStale returns the refusal of something that needs a fresh sign-in. what is a noun, such as "erasing".
func RefuseStale(user event.Principal, what string) error {
	const text = "nothing was changed: %s needs a sign-in of the last %d minutes; sign in again"
	return Refuse(CodeForbidden, text, what, FreshSignIn/time.Minute).Breaks(RuleFreshSignIn, user)
}

// checkFreshness refuses effects that need a fresh sign-in, if the caller's is stale. An approval has the effects of
// the change that it carries out.
//
// Rule I8: In a browser, [sensitive changes](../administer/second-factor.md#console-sessions-and-fresh-sign-ins) need a
// sign-in from the last 5 minutes.
func checkFreshness(caller *Origin, effects []effect.Effect) error {
	for _, e := range effects {
		if caller.Stale && e.NeedsFreshSignIn() {
			return RefuseStale(caller.By, e.Kind.Noun())
		}
	}
	return nil
}
