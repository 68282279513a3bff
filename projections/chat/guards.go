package chat

import (
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/rules/accounts"
	"parley/projections/chat/internal/rules/guests"
	"parley/projections/chat/internal/rules/walls"
)

// A guard looks at what a command would do. It adds what must follow from that, or refuses the command.
type guard struct {
	apply  func(d decider, c Command, out Decision) (Decision, error)
	exempt func(Command) bool // nil: no command is
}

// guards apply in this order, and each gets the events that the earlier ones have added.
var guards = []guard{
	{apply: checkTermsOfGuest},
	{apply: checking(accounts.Decider.SetsUsablePasswords)},
	{apply: adding(guests.Decider.WithGuests), exempt: admitsGuest},
	{apply: adding(accounts.Decider.WithGroupGrants)},
	{apply: adding(accounts.Decider.WithEndings)},
	{apply: checking(accounts.Decider.KeepsAnAdministrator)},
	{apply: withWalls},
	{apply: adding(guests.Decider.WithEndedGuests)},

	// The events are complete. What follows judges the difference between the states before and after them.
	{apply: adding(decider.refuseUsersLoss), exempt: signsIn},
	{apply: adding(decider.withEffects), exempt: claimsGroups},
	{apply: withChangedGuestEnd},
	{apply: adding(decider.refuseUnforcedLoss), exempt: namesItsLoss},
	{apply: adding(decider.withSecond), exempt: claimsGroups},
	{apply: adding(accounts.Decider.WithReason), exempt: claimsGroups},
}

// guarded passes the decision of a command through all guards.
func (d decider) guarded(c Command, out Decision) (_ Decision, err error) {
	for _, g := range guards {
		if g.exempt != nil && g.exempt(c) {
			continue
		}
		if out, err = g.apply(d, c, out); err != nil {
			return out, err
		}
	}
	return out, nil
}

// anyDecider is the decider of any package of rules.
type anyDecider interface {
	decider | accounts.Decider | guests.Decider
}

// adding makes a guard of a rule that completes or refuses a decision.
func adding[D anyDecider](rule func(D, Decision) (Decision, error)) func(decider, Command, Decision) (Decision, error) {
	return func(d decider, _ Command, out Decision) (Decision, error) { return rule(D(d), out) }
}

// checking makes a guard of a rule that only refuses events.
func checking[D anyDecider](rule func(D, []event.Draft) error) func(decider, Command, Decision) (Decision, error) {
	return func(d decider, _ Command, out Decision) (Decision, error) {
		if err := rule(D(d), out.Events); err != nil {
			return Decision{}, err
		}
		return out, nil
	}
}

func checkTermsOfGuest(d decider, c Command, out Decision) (Decision, error) {
	if change, ok := c.(*ChangeUser); ok {
		if err := guests.Decider(d).CheckNewTerms(change.User, &change.Info); err != nil {
			return Decision{}, err
		}
	}
	return out, nil
}

func withWalls(d decider, c Command, out Decision) (Decision, error) {
	return walls.Decider(d).WithWalls(out, c)
}

// admitsGuest reports whether a command checks the rules for guests by itself.
func admitsGuest(c Command) bool {
	_, ok := c.(*chatcmd.AdmitGuest)
	return ok
}

// signsIn reports whether a command may carry changes by the provider, which never wait for a confirmation.
func signsIn(c Command) bool {
	_, ok := c.(*SignIn)
	return ok
}

// claimsGroups reports whether a command is a sign-in that leaves waiting by itself what would need an approval.
func claimsGroups(c Command) bool {
	in, ok := c.(*SignIn)
	return ok && in.Groups.Present
}
