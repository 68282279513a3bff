package chat

import (
	"slices"

	"parley/internal/rules/effect"
	"parley/log/event"
	"parley/projections/chat/holds"
	"parley/projections/chat/internal/coverage"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/roles"
)

// This file says who can approve a request (rule A3).

// NoApproverAdvice says what to do about a request that nobody can approve.
const NoApproverAdvice = "appoint an uninvolved administrator, or add one to a node's configuration " +
	"(see `parley manual compliance/four-eyes`)"

// MayApprove returns why somebody cannot approve a request now, apart from their roles. It goes by the people whom the
// request named when it was made; the approval itself also checks whom it names by then.
func (s *State) MayApprove(a *Approval, by event.Principal, now event.Time) error {
	return mayApprove(&s.state, a, by, now)
}

func mayApprove(s *state.State, a *Approval, by event.Principal, now event.Time) error {
	switch gone := s.ApplicantGone(a); {
	case a.Expires <= now:
		const text = "cannot approve request %d: it has expired at %s; let %s ask again"
		return Refuse(CodeConflict, text, a.Number, refusal.ToSecond(a.Expires), a.Applicant).
			Breaks(RuleSecond, a.Applicant)
	case s.Wrote(by, a.Applicant, a.At):
		const text = "%s cannot approve request %d, because it is their own: another administrator must"
		return Refuse(CodeForbidden, text, by, a.Number).Breaks(RuleAnother, by)
	case !s.AnotherPerson(a.Applicant, a.At, by, now):
		const text = "%s cannot approve request %d of %s: one of them got the role or a credential on the request " +
			"of the other, or both on that of a third, so for %d days they count as one person"
		return Refuse(CodeForbidden, text, by, a.Number, a.Applicant, ApprovalFor/holds.Day).Breaks(RuleAnother, by)
	case gone != "":
		return RefuseLapsed(a, gone)
	}
	var named []event.Principal
	for _, address := range state.NamedBy(a) {
		present, _ := s.Author(address, a.At)
		named = append(named, present)
	}
	return checkUnnamed(s, a, state.Sorted(named), by, now)
}

// checkUnnamed refuses an approver who is among some sorted principals, or who counts as somebody who is.
func checkUnnamed(s *state.State, a *Approval, named []event.Principal, by event.Principal, now event.Time) error {
	for _, person := range s.PeopleBehind(by, now) {
		if !coverage.Includes(s, named, person) {
			continue
		}
		whom := "them, directly or through a group"
		if person != by {
			whom = string(person) + ", on whose request they have lately got their role or a credential"
		}
		const text = "%s cannot approve request %d, because it names %s. `parley approval list` shows who can. " +
			"If nobody can, %s"
		return Refuse(CodeForbidden, text, by, a.Number, whom, NoApproverAdvice).Breaks(RuleAnother, by)
	}
	return nil
}

// namedIn returns whom the effects that need an approval name, ascending.
func namedIn(effects []effect.Effect) (named []event.Principal) {
	for _, e := range selectEffects(effects, effect.Effect.NeedsApproval) {
		named = append(named, e.Named...)
	}
	return state.Sorted(named)
}

// namedWithRole returns the people with a role whom some effects name. A request stores them, so that leaving a group
// makes nobody its approver.
func (d decider) namedWithRole(effects []effect.Effect) []event.Principal {
	people := d.configuredAdministrators()
	for admin := range d.State.Reg.Admins() {
		people = append(people, admin.Name)
	}
	named := namedIn(effects)
	return slices.DeleteFunc(state.Sorted(people), func(p event.Principal) bool {
		return !coverage.Includes(d.State, named, p)
	})
}

// Approvers returns the people with the right role whom MayApprove accepts, by name. configured are the administrators
// in the configuration.
func (s *State) Approvers(a *Approval, configured []event.Principal, now event.Time) []event.Principal {
	return slices.DeleteFunc(s.state.UsersOfRight(a.Right(), configured, now), func(p event.Principal) bool {
		return s.MayApprove(a, p, now) != nil
	})
}

// ApproversOfReviewed is Approvers without the people whom the request names now. would is the result of Review.
func (s *State) ApproversOfReviewed(a *Approval, would *Decision, configured []event.Principal, now event.Time,
) []event.Principal {
	named := namedIn(would.Effects)
	return slices.DeleteFunc(s.Approvers(a, configured, now), func(p event.Principal) bool {
		return checkUnnamed(&s.state, a, named, p, now) != nil
	})
}

// ToBeTold returns who is notified of a request: its approvers, and the compliance officers except the applicant. It
// returns nobody if the request has ended.
func (s *State) ToBeTold(request event.Offset) []event.Principal {
	a, err := s.Approval(request)
	if err != nil {
		return nil
	}
	told := s.Approvers(&a, nil, s.At())
	for _, p := range s.state.UsersOfRight(roles.ApprovalDecide, nil, s.At()) {
		if s.state.Reg.Admin(p).Has(roles.ComplianceOfficer) && !s.state.Wrote(p, a.Applicant, a.At) {
			told = append(told, p)
		}
	}
	return state.Sorted(told)
}
