package accounts

import (
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// maxDevicePasswords limits the device passwords of one user. Each costs a hash at every SIP sign-in.
const maxDevicePasswords = 20

// DevicePasswords returns those of a user, by id.
func DevicePasswords(st *state.State, user event.Principal) (all []state.SignedIn) {
	for in := range st.SignIns(user) {
		if in.Door == event.DoorDevice {
			all = append(all, in)
		}
	}
	return all
}

func (d Decider) IssueDevicePassword(c *chatcmd.IssueDevicePassword) (rules.Decision, error) {
	if _, err := d.ownEnrolment(c.SignIn); err != nil { // the browser has shown the second factor, if there is one
		return rules.Decision{}, err
	}
	browser := d.State.FindSignIn(d.By, c.SignIn)
	_, validID := signInNumber(c.ID)
	switch {
	case !validID || len(c.Sealed) == 0 || d.State.FindSignIn(d.By, c.ID) != nil:
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid,
			"internal error: the device password lacks a new id or its secret")
	case c.Name == "":
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "the device needs a name")
	case d.State.NeedsFactor(d.By) && !browser.SecondFactor:
		return rules.Decision{}, refusal.Refuse(refusal.CodeForbidden,
			"your account needs a second factor: set one up first").Breaks(state.RuleFactorNeeded, d.By)
	case len(DevicePasswords(d.State, d.By)) >= maxDevicePasswords:
		return rules.Decision{}, refusal.Refuse(refusal.CodeTooLarge,
			"you have %d device passwords, which is the maximum: end one", maxDevicePasswords)
	}
	if err := rules.CheckLine("the name of the device", c.Name, MaxClientBytes); err != nil {
		return rules.Decision{}, err
	}
	return d.One("", &event.DevicePasswordIssued{
		SignIn: c.ID, Name: c.Name, NeedsProvider: browser.Door == event.DoorProvider,
		Secret: event.Secret{Sealed: c.Sealed},
	}, rules.Result{})
}

func (d Decider) SetDeviceRule(c *chatcmd.SetDeviceRule) (rules.Decision, error) {
	if d.State.DevicePasswordsRequired() == c.Required {
		return rules.Decision{}, nil
	}
	return d.One("", &event.DeviceRuleSet{Required: c.Required}, rules.Result{})
}
