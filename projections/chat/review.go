package chat

import (
	"bytes"
	"fmt"
	"strings"

	"parley/log/event"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/rules/rooms"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/roles"
)

// Review returns what a request would do now, for its approver. If the request has lapsed, it also says why. The
// caller must own s. For a removal the decision has only the event that says what is erased.
func (s *State) Review(a *Approval, plan Plan, configured Credentials, env Env) (would Decision, lapsed string) {
	if lapsed := s.state.ApplicantGone(a); lapsed != "" {
		return Decision{}, lapsed
	}
	d := decider{&rules.Decider{State: &s.state, Env: env, Origin: applicantOf(&s.state, a)}}
	d.Configured = configured
	return d.review(a, plan)
}

// applicantOf returns the origin with which the change of a request is made.
func applicantOf(s *state.State, a *Approval) Origin {
	has := s.Reg.Admin(a.Applicant)
	if has == 0 { // it has a credential in the configuration
		has = administrator
	}
	return Origin{By: a.Applicant}.AsAdministrator(has)
}

// review is Review for the decider of the applicant.
func (d decider) review(a *Approval, plan Plan) (would Decision, lapsed string) {
	var err error
	if plan.Removal() != "" { // its commands have what the history said when they were planned
		would, err = d.erasureOf(plan)
	} else {
		would, err = d.try(plan, d.Origin)
	}
	if err != nil {
		return Decision{}, "it is no longer possible: " + err.Error()
	}
	now := d.reachOf(&would, a.Number)
	added := state.Without(would.Needs, state.Sorted(a.What))
	switch bound := len(state.EffectOf(a)) > 0; {
	case len(added) > 0:
		return would, "it would now " + strings.Join(added, "; ")
	case bound && now.changed != "":
		return would, fmt.Sprintf("%s was changed after the request, which now reaches %s", now.changed, now)
	case bound && now.String() != a.Reach:
		return would, fmt.Sprintf("it now reaches %s, and was asked for %s", now, a.Reach)
	case bound && !bytes.Equal(now.sum(), state.EffectOf(a)), !bound && now.newer:
		if now.candidate != "" {
			const text = "the account, roles or credentials of %s have changed, as by a new password, " +
				"a first single sign-on or a second factor"
			return would, fmt.Sprintf(text, now.candidate)
		}
		return would, "the rooms, people or settings that it reaches have changed"
	}
	return would, ""
}

// erasureOf returns the widest removal of a plan as an event, without asking whether holds allow it.
func (d decider) erasureOf(plan Plan) (Decision, error) {
	room := plan.Removal()
	if d.State.RoomTable.Get(room) == nil {
		return Decision{}, Refuse(CodeNotFound, "its room has been removed")
	}
	removed := &event.MessagesRemoved{}
	for _, c := range plan.Commands {
		switch c := c.(type) {
		case *RemoveRoom:
			return d.One(room, &event.RoomRemoved{}, Result{})
		case *ClearRoom:
			removed.Until = c.Until
		case *RemoveMessages:
			removed.Messages = append(removed.Messages, c.Messages...)
			removed.Replaced = c.Replace
			if c.Replace {
				removed.Text = rooms.Or(c.Text, DefaultReplacement)
			}
		}
	}
	return d.One(room, removed, Result{})
}

// actionOf returns the right that the change of a plan needs.
func actionOf(plan Plan) roles.Action { return RightOf(plan.Commands[0]).Admin }

// rightOf returns Approval.Right for a plan. Only holds and information barriers do not need an administrator.
func rightOf(plan Plan) roles.Action {
	right := actionOf(plan)
	if right == roles.HoldChange || right == roles.WallChange {
		return right
	}
	return roles.AdminChange
}
