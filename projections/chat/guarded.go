package chat

import (
	"slices"

	"parley/internal/rules/effect"
	"parley/log/event"
	"parley/projections/chat/roles"
)

func (d decider) hasApprovals() bool { return d.State.ApprovalRuleTable.Len() > 0 }

// withSecond refuses a decision that needs a second administrator. What the pool does by itself needs no approval.
//
// Rule A2: If [four-eyes approval](../compliance/four-eyes.md) is on, [sensitive changes](../compliance/four-eyes.md)
// need a reason, and a second person must approve exactly that request. The request can
// [lapse](../compliance/four-eyes.md#when-a-request-lapses).
func (d decider) withSecond(out Decision) (Decision, error) {
	if d.IsPool() || !d.hasApprovals() {
		return out, nil
	}
	if err := d.leavesTwo(out.Events); err != nil {
		return Decision{}, err
	}
	guarded := selectEffects(out.Effects, effect.Effect.NeedsApproval)
	out.Needs = wordsOf(guarded)
	if len(out.Needs) > 0 && !d.Env.Trial {
		return Decision{}, refuseAlone(d.By, guarded[0])
	}
	return out, nil
}

// refuseAlone returns the refusal of a change that needs an approval.
func refuseAlone(by event.Principal, e effect.Effect) *Refusal {
	remedy := "an administrator must ask for this by itself, and a second one approve it"
	if e.Kind == effect.ChangeHeldAuthors { // it has no command of its own
		remedy = "run the import with --reason and without --what-if, to ask a second administrator to approve this"
	}
	return Refuse(CodeForbidden, "nothing was changed: %s: %s", remedy, e.What).Breaks(RuleSecond, by)
}

// leavesTwo refuses to take the role or the account from one of the last two administrators: nobody could approve anything then.
// Access can always be ended in other ways.
//
// Rule A4: Four-eyes approval needs at least two administrators.
func (d decider) leavesTwo(events []event.Draft) error {
	var going []event.Principal
	for i := range events {
		switch v := events[i].Event.(type) {
		case *event.AdminChanged:
			if !slices.Contains(v.Roles, string(roles.Administrator)) {
				going = append(going, v.Admin)
			}
		case *event.UserRemoved:
			going = append(going, v.User)
		}
	}
	if len(going) == 0 {
		return nil
	}
	rule, _ := d.State.ApprovalRule()
	all := d.State.Administrators(rule.Configured, d.Env.At)
	if left := slices.DeleteFunc(slices.Clone(all), func(p event.Principal) bool { return slices.Contains(going, p) }); len(left) < min(2, len(all)) {
		return Refuse(CodeConflict, "nothing was changed: approvals need two administrators, and %s would be left; make another one first, or turn approvals off", onlyThese(left)).Breaks(RuleTwo, going[0])
	}
	return nil
}

// onlyThese names fewer than two administrators.
func onlyThese(list []event.Principal) string {
	if len(list) == 0 {
		return "none"
	}
	return "only " + string(list[0])
}
