package rules

import (
	"fmt"
	"slices"

	"parley/log/event"
	"parley/projections/chat/holds"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/roles"
)

// This file has the part of rule D7 that keeps what legal holds, content policies and supervisions name. They would not
// cover a new object with the same name. The pool itself is exempt, so that a directory sync never waits.

// CheckPrincipalUnprotected refuses an administrator's removal of an account, group or unit that an active legal hold,
// content policy or supervision names. A hold also names the members that it has through its groups.
func (d *Decider) CheckPrincipalUnprotected(what string, p event.Principal) error {
	isAccount := d.State.Dir.User(p) != nil
	return d.checkUnprotected(what, p, d.State.Called(p), subjectTest{
		hold: func(h *holds.Hold) bool {
			if isAccount {
				return len(h.Info.Authors) > 0 && d.State.IsCustodian(h, p)
			}
			return slices.Contains(h.Info.Authors, p)
		},
		policy: func(info *event.ContentPolicyInfo) bool { return slices.Contains(info.Users, p) },
		supervision: func(info *event.SupervisionInfo) bool {
			return slices.Contains(info.Users, p) || slices.Contains(info.Reviewers, p)
		},
	})
}

// CheckCategoryUnprotected is CheckPrincipalUnprotected for a category.
func (d *Decider) CheckCategoryUnprotected(id event.CategoryID, name string) error {
	return d.checkUnprotected("remove the category", "", fmt.Sprintf("category %q", name), subjectTest{
		hold:        func(h *holds.Hold) bool { return slices.Contains(h.Info.Categories, id) },
		policy:      func(info *event.ContentPolicyInfo) bool { return slices.Contains(info.Categories, id) },
		supervision: func(*event.SupervisionInfo) bool { return false },
	})
}

// subjectTest reports for each kind of safeguard whether it names one object.
type subjectTest struct {
	hold        func(*holds.Hold) bool
	policy      func(*event.ContentPolicyInfo) bool
	supervision func(*event.SupervisionInfo) bool
}

func (d *Decider) checkUnprotected(what string, p event.Principal, called string, names subjectTest) error {
	if d.IsPool() {
		return nil
	}
	for hold := range d.State.HoldTable.All() {
		if !hold.Released && names.hold(&hold) {
			cause := fmt.Sprintf("is under legal hold %q; change or release the hold first", hold.Name)
			return d.RefuseInUse(what, p, called, cause, roles.HoldRead)
		}
	}
	for policy := range d.State.Oversight.Policies() {
		if names.policy(&policy.Info) {
			cause := fmt.Sprintf("is named by content policy %q; change the policy first", policy.Name)
			return d.RefuseInUse(what, p, called, cause, roles.SupervisionRead)
		}
	}
	for supervision := range d.State.Oversight.Supervisions() {
		if !supervision.Removed && names.supervision(&supervision.Info) {
			cause := fmt.Sprintf("is named by supervision %q; change the supervision first", supervision.Name)
			return d.RefuseInUse(what, p, called, cause, roles.SupervisionRead)
		}
	}
	return nil
}

// RefuseInUse returns the refusal to remove what a safeguard names. A caller who lacks the right to read the safeguard
// gets the same words whatever the cause.
func (d *Decider) RefuseInUse(what string, p event.Principal, called, cause string, right roles.Action) error {
	if LacksRight(&d.Origin, right) {
		cause = "is in use; ask somebody with the role administrator"
	}
	if d.State.Dir.User(p) != nil {
		cause += ", or disable the account"
	}
	return refusal.Refuse(refusal.CodeConflict, "cannot %s: %s %s", what, called, cause).Breaks("D7", p)
}
