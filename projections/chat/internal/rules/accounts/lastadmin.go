package accounts

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// RuleLastAdministrator is the rule for the last administrator.
const RuleLastAdministrator = "A5"

// KeepsAnAdministrator refuses a decision after which nobody can use the role administrator. It compares the states
// before and after, so the command does not matter.
//
// Rule A5: An administrator's command or a [groups
// claim](../administer/single-sign-on.md#take-groups-from-the-provider) cannot lock out the last administrator. At
// least one administrator must keep an enabled account, a valid token, or a credential in the configuration file. A
// directory sync can still disable a leaver.
func (d Decider) KeepsAnAdministrator(events []event.Draft) error {
	if !d.Trusted || d.IsPool() || !slices.ContainsFunc(events, mayEndAdministrator) {
		return nil
	}
	configured := rules.AdministratorsIn(d.Configured)
	if d.Proven == 0 && d.State.Dir.User(d.By) == nil {
		configured = append(configured, d.By) // such a caller can only have a credential in the configuration
	}
	before := d.State.Administrators(configured, d.Env.At)
	if len(before) == 0 {
		return nil
	}
	next := d.State.Clone()
	if err := next.FoldDrafts(events, d.Env.At); err != nil {
		return err
	}
	if left := next.Administrators(configured, d.Env.At); len(left) > 0 {
		return d.upgradeKeepsAWayIn(next, left, configured)
	}
	const text = "nothing was changed: %s is the last administrator, and nobody could administer the pool " +
		"afterwards. Make another one first, with `parley admin set ADDRESS --roles-add administrator`"
	return refusal.Refuse(refusal.CodeConflict, text, before[0]).Breaks(RuleLastAdministrator, before[0])
}

// upgradeKeepsAWayIn refuses to finish the upgrade to format 0.8 if all administrators would then need a single
// sign-on, and none has one that shows that the provider admits them.
func (d Decider) upgradeKeepsAWayIn(after *state.State, administrators, configured []event.Principal) error {
	if d.State.Uses(event.Format08) || !after.Uses(event.Format08) {
		return nil
	}
	hasWayIn := func(administrator event.Principal) bool {
		return slices.Contains(configured, administrator) ||
			after.CheckCredential(administrator, state.CredentialAdminToken, event.DoorAdmin, d.Env.At) == nil
	}
	if slices.ContainsFunc(administrators, hasWayIn) {
		return nil
	}
	const text = "cannot finish the upgrade: every administrator would then need a single sign-on, and none has one. " +
		"Let %s sign in to the web client that way first, or run `parley user unbind %[1]s`"
	return refusal.Refuse(refusal.CodeConflict, text, administrators[0].Address()).
		Breaks(RuleLastAdministrator, administrators[0])
}

// claimKeepsAnAdministrator refuses a groups claim by which a policy forbids chat to the last administrator. Leaving
// such a group waits for an administrator, so the provider could not undo it. Credentials in configuration files do not
// count, because a sign-in does not know them.
func (d Decider) claimKeepsAnAdministrator(before, after *state.State, user event.Principal) error {
	losesChat := before.Enabled(user) && !after.Enabled(user)
	if !losesChat || !slices.Equal(before.Administrators(nil, d.Env.At), []event.Principal{user}) {
		return nil
	}
	const text = "%s is the last administrator, and the groups from the sign-in service would forbid chat to them: " +
		"correct the groups there, or make another administrator first"
	return refusal.Refuse(refusal.CodeConflict, text, user.Address()).Breaks(RuleLastAdministrator, user)
}

// mayEndAdministrator reports whether an event can take away a role, a token, or the right of an account to sign in.
func mayEndAdministrator(draft event.Draft) bool {
	switch draft.Event.(type) {
	case *event.AdminChanged, *event.TokenRevoked, *event.PolicySet, *event.PolicyRemoved, *event.PolicyGranted,
		*event.PoolPlaced, *event.FormatRaised:
		return true
	case *event.UserCreated, *event.GroupCreated, *event.UnitCreated:
		return false
	}
	return directory.Folds(draft.Event)
}
