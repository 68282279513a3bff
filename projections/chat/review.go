package chat

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"parley/internal/rules/effect"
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
	if len(state.FingerprintsOf(a)) == 0 {
		return would, "it was stored in a format before 0.5, which did not record what a request would do"
	}
	if plan.Removal() == "" { // the hash of its plan says what a removal erases
		lapsed = beyondRequest(a, would.Effects)
	}
	now := reachOf(d.State, a.Number, would.Effects)
	if lapsed == "" || len(now.words) > 0 { // the objects explain more than the effects, which may read as before
		lapsed = cmp.Or(changedReach(a, now), lapsed)
	}
	return would, lapsed
}

// beyondRequest says which of some effects need an approval that a request has not asked for, or returns "".
func beyondRequest(a *Approval, effects []effect.Effect) string {
	effects = selectEffects(effects, effect.Effect.NeedsApproval)
	asked := state.FingerprintsOf(a)
	added := slices.DeleteFunc(effects, func(e effect.Effect) bool {
		sum := e.Fingerprint().SHA256
		return slices.ContainsFunc(asked, func(f event.EffectFingerprint) bool { return bytes.Equal(f.SHA256, sum) })
	})
	if len(added) == 0 {
		return ""
	}
	return "it would now " + strings.Join(wordsOf(added), "; ")
}

// changedReach says what has changed in the things that a request reaches, or returns "". The hash decides, and the
// words only choose the explanation.
func changedReach(a *Approval, now *reach) string {
	switch {
	case bytes.Equal(now.sum(), state.EffectOf(a)):
		return ""
	case now.changed != "":
		return fmt.Sprintf("%s was changed after the request, which now reaches %s", now.changed, now)
	case now.String() != a.Reach:
		return fmt.Sprintf("it now reaches %s, and was asked for %s", now, a.Reach)
	case now.candidate != "":
		const text = "the account, roles or credentials of %s have changed, as by a new password, " +
			"a first single sign-on or a second factor"
		return fmt.Sprintf(text, now.candidate)
	}
	return "the rooms, people or settings that it reaches have changed"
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
			return d.onlyEvent(room, &event.RoomRemoved{}), nil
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
	return d.onlyEvent(room, removed), nil
}

// onlyEvent returns a decision of one event with its effect.
func (d decider) onlyEvent(room event.RoomID, e event.Event) Decision {
	draft := d.Draft(room, e)
	return Decision{Events: []event.Draft{draft}, Effects: []effect.Effect{d.effectOf(&draft)}}
}

// actionOf returns the right that the change of a plan needs.
func actionOf(plan Plan) roles.Action { return RightOf(plan.Commands[0]).Admin }

// rightOf returns Approval.Right for a plan. Only what compliance officers manage does not need an administrator.
func rightOf(plan Plan) roles.Action {
	right := actionOf(plan)
	if right == roles.HoldChange || right == roles.WallChange || right == roles.SupervisionChange {
		return right
	}
	return roles.AdminChange
}
