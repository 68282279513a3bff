package accounts

import (
	"slices"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/roles"
)

// NewFactor is a factor in a command.
type NewFactor event.FactorAdded

func (f *NewFactor) code(c *wire.Coder) {
	wire.Str(c, 1, &f.Factor)
	wire.Str(c, 2, &f.Type)
	wire.Str(c, 3, &f.Name)
	c.Sub(4, f.Secret.Code)
}

func (f *NewFactor) check(types ...event.FactorType) error {
	if f.Factor == "" || len(f.Secret.Sealed) == 0 || !slices.Contains(types, f.Type) {
		return refusal.Refuse(refusal.CodeInvalid,
			"internal error: the second factor lacks its id, its type or its secret")
	}
	return rules.CheckLine("the name of the second factor", f.Name, MaxClientBytes)
}

// AddFactor enrols a passkey or an authenticator app for By, who has just shown that it works. The first one also
// stores the recovery codes, and ends the user's other browser sign-ins that had no second factor.
type AddFactor struct {
	SignIn   event.SignInID `wire:"1"` // of the browser that asks
	Factor   NewFactor      `wire:"2"`
	Counter  uint64         `wire:"3"` // as in event.FactorUsed
	Recovery NewFactor      `wire:"4"`
	Link     event.SignInID `wire:"27"` // an enrolment link whose secret the node has checked, or empty
}

// RenewRecoveryCodes replaces the recovery codes of By.
type RenewRecoveryCodes struct {
	SignIn   event.SignInID `wire:"1"` // of the browser that asks
	Recovery NewFactor      `wire:"2"`
}

// RemoveFactor removes a passkey or an authenticator app of By. The recovery codes go with the last one.
type RemoveFactor struct {
	SignIn event.SignInID `wire:"1"` // of the browser that asks
	Factor event.FactorID `wire:"2"`
}

// RecordRefusedFactor records and counts a second factor of By that was wrong or used before. During a pause it is
// refused as a right code is, so guesses that are sent together reveal nothing.
type RecordRefusedFactor event.FactorRefused

// Code implements Command.
func (m *RecordRefusedFactor) Code(c *wire.Coder) {
	wire.Str(c, 1, &m.Door)
	wire.Str(c, 2, &m.Cause)
	wire.Str(c, 3, &m.Address)
}

// ResetFactors removes all second factors of a user, and ends the user's browser sign-ins and device passwords.
type ResetFactors struct {
	User event.Principal `wire:"1"`
}

// SetFactorRule says whether accounts with a role need a second factor to use the console.
// Required leaves a requirement for everybody as it is.
type SetFactorRule struct {
	Required bool `wire:"1"`
}

func refuseWithoutFactor(user event.Principal) error {
	return refusal.Refuse(refusal.CodeForbidden, "%s has a second factor, and must use it", user.Address()).
		Breaks(state.RuleSecondFactor, user)
}

// checkFactor refuses a sign-in that lacks a second factor or repeats one. SIP has no way to show a factor.
//
// Rule I3: A user who has enrolled a [second factor](../administer/second-factor.md) must use a factor to sign in with
// a browser, or to get a token for a bot.
//
// Rule I4: A one-time code, a recovery code and the response of a passkey each work once.
func (d Decider) checkFactor(c *SignIn) error {
	enrolled, proof := d.State.Enrolments.Get(d.By), &c.Factor
	switch {
	case proof.Type == "" && enrolled == nil && c.Door == event.DoorBot && !d.State.PasswordSuffices(d.By):
		const text = "%s needs a second factor to get a token: set one up in the web client, " +
			"or ask an administrator for a bot account"
		return refusal.Refuse(refusal.CodeForbidden, text, d.By.Address()).Breaks(state.RuleFactorNeeded, d.By)
	case proof.Type == "" && (enrolled == nil || c.Door == event.DoorSIP):
		return nil
	case proof.Type == "":
		return refuseWithoutFactor(d.By)
	case proof.Type == event.FactorProvider && c.Door == event.DoorProvider:
		// The service's factor is that of its user, and only the binding says that this is the account's owner.
		if enrolled != nil && d.State.Bindings.Get(d.By) == nil {
			return refuseWithoutFactor(d.By)
		}
		return nil
	case enrolled == nil || enrolled.Find(proof.Factor) == nil:
		return refusal.Refuse(refusal.CodeConflict, "this second factor has just been removed: sign in again")
	}
	factor := enrolled.Find(proof.Factor)
	if factor.Type != event.FactorPasskey { // it cannot be guessed, so wrong codes do not lock its owner out
		if err := enrolled.CheckPause(d.Env.At); err != nil {
			return err
		}
	}
	switch {
	case state.FactorAccepts(factor, proof):
		return nil
	case factor.Type == event.FactorPasskey:
		return refusal.Refuse(refusal.CodeForbidden,
			"this answer of the passkey was used before, or comes from a copy: sign in again").
			Breaks(state.RuleFactorOnce, d.By)
	}
	return refusal.Refuse(refusal.CodeForbidden, "this code was used before: each code works once").
		Breaks(state.RuleFactorOnce, d.By)
}

// ownEnrolment returns the caller's factors, if the caller's sign-in may change them.
func (d Decider) ownEnrolment(id event.SignInID) (state.Enrolment, error) {
	if _, err := d.Actor(); err != nil {
		return state.Enrolment{}, err
	}
	in := d.State.FindSignIn(d.By, id)
	if in == nil || !in.InBrowser() || in.MayRestOnOldPassword(d.State.Dir.User(d.By)) {
		return state.Enrolment{}, refusal.Refuse(refusal.CodeForbidden, "the sign-in has ended: sign in again").
			Breaks(RuleEnded, d.By)
	}
	if d.State.LacksFactor(in) {
		return state.Enrolment{}, refuseWithoutFactor(d.By)
	}
	enrolled, _ := d.State.Enrolments.Value(d.By)
	return enrolled, nil
}

func (d Decider) AddFactor(c *AddFactor) (rules.Decision, error) {
	enrolled, err := d.ownEnrolment(c.SignIn)
	if err != nil {
		return rules.Decision{}, err
	}
	if err := c.Factor.check(event.FactorPasskey, event.FactorTOTP); err != nil {
		return rules.Decision{}, err
	}
	if enrolled.Find(c.Factor.Factor) != nil {
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, "this second factor is enrolled already")
	}
	if enrolled.Devices() >= state.MaxFactors {
		return rules.Decision{}, refusal.Refuse(refusal.CodeTooLarge,
			"you have %d second factors, which is the maximum", state.MaxFactors)
	}
	if err := d.checkMayEnrol(c); err != nil {
		return rules.Decision{}, err
	}
	used := &event.FactorUsed{SignIn: c.SignIn, Factor: c.Factor.Factor, Type: c.Factor.Type, Counter: c.Counter}
	events := []event.Draft{d.Draft("", new(event.FactorAdded(c.Factor))), d.Draft("", used)}
	if enrolled.Devices() > 0 {
		return rules.Decision{Events: events}, nil
	}
	if err := c.Recovery.check(event.FactorRecovery); err != nil {
		return rules.Decision{}, err
	}
	events = append(events, d.Draft("", new(event.FactorAdded(c.Recovery))))
	for in := range d.State.SignIns(d.By) {
		byPasswordAlone := in.InBrowser() && !in.SecondFactor || in.Door == event.DoorDevice
		if byPasswordAlone && in.SignIn != c.SignIn || in.Door == event.DoorEnrolment {
			events = d.endSignIn(events, &in, event.SignOutFactors)
		}
	}
	return rules.Decision{Events: events}, nil
}

func (d Decider) RenewRecoveryCodes(c *RenewRecoveryCodes) (rules.Decision, error) {
	enrolled, err := d.ownEnrolment(c.SignIn)
	if err != nil {
		return rules.Decision{}, err
	}
	if enrolled.Devices() == 0 {
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, "add a passkey or an authenticator app first")
	}
	if err := c.Recovery.check(event.FactorRecovery); err != nil {
		return rules.Decision{}, err
	}
	return d.One("", new(event.FactorAdded(c.Recovery)), rules.Result{})
}

func (d Decider) RemoveFactor(c *RemoveFactor) (rules.Decision, error) {
	enrolled, err := d.ownEnrolment(c.SignIn)
	if err != nil {
		return rules.Decision{}, err
	}
	if factor := enrolled.Find(c.Factor); factor == nil || factor.Type == event.FactorRecovery {
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, "you have no such passkey or authenticator app")
	}
	last := enrolled.Devices() == 1
	if last && d.State.NeedsFactor(d.By) {
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict,
			"your account needs a second factor: add another one first").
			Breaks(state.RuleFactorNeeded, d.By)
	}
	var out rules.Decision
	for _, factor := range enrolled.Factors {
		if last || factor.Factor == c.Factor {
			out.Events = append(out.Events, d.Draft("", &event.FactorRemoved{Factor: factor.Factor, Type: factor.Type}))
		}
	}
	return out, nil
}

func (d Decider) RecordRefusedFactor(c *RecordRefusedFactor) (rules.Decision, error) {
	enrolled := d.State.Enrolments.Get(d.By)
	if enrolled == nil {
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict,
			"%s has no second factor: sign in without one", d.By.Address())
	}
	if err := enrolled.CheckPause(d.Env.At); err != nil {
		return rules.Decision{}, err
	}
	line := string(c.Door) + string(c.Cause) + c.Address
	if err := rules.CheckLine("the refused factor", line, MaxClientBytes); err != nil {
		return rules.Decision{}, err
	}
	return d.One("", new(event.FactorRefused(*c)), rules.Result{})
}

func (d Decider) ResetFactors(c *ResetFactors) (rules.Decision, error) {
	if rules.LacksRight(&d.Origin, roles.AdminChange) && d.State.Reg.Admin(c.User) != 0 {
		return rules.Decision{}, refusal.Refuse(refusal.CodeForbidden,
			"%s may not reset the second factors of %s, who has a role: %s",
			d.By, c.User, roles.Needs(roles.AdminChange)).Breaks(state.RuleRole, c.User)
	}
	if d.State.Enrolments.Get(c.User) == nil {
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound,
			"cannot reset: %s has no account, or no second factor", c.User.Address()).About(c.User)
	}
	events := []event.Draft{d.Draft("", &event.FactorsReset{User: c.User})}
	for in := range d.State.SignIns(c.User) {
		if in.InBrowser() || in.Door == event.DoorDevice { // the lost device may be signed in
			events = d.endSignIn(events, &in, event.SignOutFactors)
		}
	}
	return rules.Decision{Events: events}, nil
}

func (d Decider) SetFactorRule(c *SetFactorRule) (rules.Decision, error) {
	if d.State.FactorRequired() == c.Required {
		return rules.Decision{}, nil
	}
	return d.One("", &event.FactorRuleSet{Required: c.Required}, rules.Result{})
}

func (d Decider) SetFactorScope(c *chatcmd.SetFactorScope) (rules.Decision, error) {
	if d.State.EverybodyNeedsFactor() == c.Everybody {
		return rules.Decision{}, nil
	}
	return d.One("", &event.FactorRuleSet{Required: true, Everybody: c.Everybody}, rules.Result{})
}
