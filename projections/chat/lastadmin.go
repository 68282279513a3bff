package chat

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory"
)

// RuleLastAdministrator is the rule that no command of an administrator leaves the pool without one.
const RuleLastAdministrator = "A5"

// keepsAnAdministrator refuses a decision after which nobody can use the role administrator. It compares the states
// before and after, so the command does not matter. A directory sync is exempt: a leaver must lose access.
func (d *decider) keepsAnAdministrator(events []event.Draft) error {
	if !d.Trusted || d.IsPool() || !slices.ContainsFunc(events, mayEndAdministrator) {
		return nil
	}
	configured := d.Configured.administrators()
	if d.Proven == 0 && d.s.dir.User(d.By) == nil {
		configured = append(configured, d.By) // in case its node has release 0.3, which sends no list
	}
	before := d.s.Administrators(configured, d.env.At)
	if len(before) == 0 {
		return nil
	}
	next := d.s.Clone()
	if err := next.FoldDrafts(events, d.env.At); err != nil {
		return err
	}
	if len(next.Administrators(configured, d.env.At)) > 0 {
		return nil
	}
	const text = "nothing was changed: %s is the last administrator, and nobody could administer the pool " +
		"afterwards. Make another one first, with `parley admin set ADDRESS --roles-add administrator`"
	return Refuse(CodeConflict, text, before[0]).Breaks(RuleLastAdministrator, before[0])
}

// mayEndAdministrator reports whether an event can take away a role, a token, or the right of an account to sign in.
func mayEndAdministrator(draft event.Draft) bool {
	switch draft.Event.(type) {
	case *event.AdminChanged, *event.TokenRevoked, *event.PolicySet, *event.PolicyRemoved, *event.PolicyGranted,
		*event.PoolPlaced:
		return true
	case *event.UserCreated, *event.GroupCreated, *event.UnitCreated:
		return false
	}
	return directory.Folds(draft.Event)
}
