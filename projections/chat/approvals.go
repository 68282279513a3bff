package chat

import (
	"bytes"
	"slices"
	"strings"

	"parley/internal/rules/effect"
	"parley/log/event"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/rules/accounts"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/roles"
)

// SetApprovals turns approvals on or off. Configured has the administrators in the configuration of the caller's node.
type SetApprovals struct {
	On         bool              `wire:"1"`
	Configured []event.Principal `wire:"2"`
}

// AskApproval asks for a change that was refused by RuleSecond. Result.First is the number of the request.
type AskApproval struct {
	Plan   event.Plan `wire:"1"`
	Reason string     `wire:"2"`
	// Repeats has the waiting requests whose plans this one repeats (Plan.Repeats); the state lacks their plans. It
	// replaces those that have its applicant.
	Repeats []event.Offset `wire:"3"`
}

// Approve carries out a request. Plan is that of its event, in which the caller has planned a removal again.
type Approve struct {
	Approval event.Offset `wire:"1"`
	Plan     event.Plan   `wire:"2"`
}

// DropApproval declines a request, or withdraws the caller's own.
type DropApproval struct {
	Approval event.Offset `wire:"1"`
}

func (d decider) setApprovals(c *SetApprovals) (Decision, error) {
	if _, on := d.State.ApprovalRule(); on == c.On {
		return Decision{}, nil
	}
	if !c.On {
		return d.One("", &event.ApprovalsSet{}, Result{})
	}
	for _, p := range c.Configured {
		if err := accounts.Decider(d).CheckAdmin("turn approvals on", p); err != nil {
			return Decision{}, err
		}
	}
	if all := d.State.Administrators(c.Configured, d.Env.At); len(all) < 2 {
		return Decision{}, Refuse(CodeConflict, "cannot turn approvals on: they need two people with the role administrator and an account or a token, and the pool has %s; `parley admin set` gives the role", onlyThese(all)).Breaks(RuleTwo, d.By)
	}
	return d.One("", &event.ApprovalsSet{On: true, Configured: state.Sorted(c.Configured)}, Result{})
}

func (d decider) askApproval(c *AskApproval) (Decision, error) {
	plan, err := ReadPlan(c.Plan)
	if err != nil {
		return Decision{}, err
	}
	for _, c := range plan.Commands {
		if clear, ok := c.(*ClearRoom); ok { // the second administrator cannot judge what is yet to be posted
			clear.Until = min(clear.Until, d.LogTime())
		}
	}
	origin := Origin{By: d.By, Node: d.Node, Configured: d.Configured}.AsAdministrator(d.Roles)
	would, err := d.try(plan, origin)
	if err == nil {
		err = checkKnownFormat(d.State, would.Events) // a leader of the previous release may get the approval
	}
	switch {
	case err != nil:
	case len(would.Needs) == 0:
		err = Refuse(CodeConflict, "this change needs no approval any more: repeat it")
	case strings.TrimSpace(c.Reason) == "":
		option := "--reason"
		if _, hold := plan.Commands[0].(*SetHold); hold {
			option = "--remark"
		}
		const text = "this needs a reason and a second administrator: %.350s. Repeat it with a reason (%s)"
		err = Refuse(CodeInvalid, text, would.Needs[0], option).Breaks(RuleSecond, d.By).
			Because(CauseNeedsReason, would.Needs[0])
	default:
		err = rules.CheckLine("the reason", c.Reason, MaxDescriptionBytes)
	}
	if err != nil {
		return Decision{}, err
	}
	number := d.State.Offset() + 1
	plan.salt = d.Env.NewID()
	asked := &event.ApprovalAsked{What: would.Needs, Reason: c.Reason, Expires: d.Env.At + ApprovalFor,
		SHA256: plan.sum(number), Plan: plan.Bytes()}
	if err := d.bindRequest(asked, number, plan, would.Effects); err != nil {
		return Decision{}, err
	}
	out := Decision{Events: []event.Draft{d.Draft("", asked)}, Result: Result{First: uint64(number)}}
	waiting := 0
	for a := range d.State.Approvals() {
		switch {
		case a.Expires <= d.Env.At:
			out.Events = d.drop(out.Events, &a, "expired")
		case slices.Contains(c.Repeats, a.Number) && a.Applicant == d.By:
			out.Events = d.drop(out.Events, &a, "replaced")
		default:
			waiting++
		}
	}
	if waiting >= MaxApprovals {
		return Decision{}, Refuse(CodeTooLarge, "cannot ask for approval: %d requests wait already, which is the maximum; approve or decline some first", waiting)
	}
	d.Complete = true
	return out, nil
}

// bindRequest adds to a request its effects, and what they reach.
func (d decider) bindRequest(asked *event.ApprovalAsked, number event.Offset, plan Plan, effects []effect.Effect,
) error {
	asked.Action, asked.Named = string(actionOf(plan)), d.namedWithRole(effects)
	for _, e := range selectEffects(effects, effect.Effect.NeedsApproval) {
		asked.Effects = append(asked.Effects, e.Fingerprint())
	}
	if plan.Removal() != "" {
		widest, err := d.erasureOf(plan)
		if err != nil {
			return err
		}
		effects = widest.Effects
	}
	reached := reachOf(d.State, number, effects)
	asked.Reach, asked.Effect, asked.Right = reached.String(), reached.sum(), string(rightOf(plan))
	return nil
}

// drop adds the events that end a request without its change.
func (d decider) drop(events []event.Draft, a *Approval, outcome string) []event.Draft {
	return append(events, d.Draft("", &event.ApprovalDropped{Approval: a.Number, Applicant: a.Applicant, What: a.What, Outcome: outcome}),
		d.Draft("", &event.TextsErased{Events: []event.Offset{a.Number}}))
}

func (d decider) dropApproval(c *DropApproval) (Decision, error) {
	a, err := d.State.Approval(c.Approval)
	if err == nil && !d.IsPool() && !a.MayDecline(d.Roles) {
		err = a.CheckRoles(d.By, d.Roles)
	}
	if err != nil {
		return Decision{}, err
	}
	outcome := "declined"
	if d.State.Wrote(d.By, a.Applicant, a.At) {
		outcome = "withdrawn"
	}
	d.Complete = true
	return Decision{Events: d.drop(nil, &a, outcome)}, nil
}

func (d decider) approve(c *Approve) (Decision, error) {
	a, err := d.State.Approval(c.Approval)
	if err == nil && !d.IsPool() {
		err = a.CheckRoles(d.By, d.Roles)
	}
	if err == nil {
		err = mayApprove(d.State, &a, d.By, d.Env.At)
	}
	if err != nil {
		return Decision{}, err
	}
	plan, err := ReadPlan(c.Plan)
	if err != nil {
		return Decision{}, err
	}
	for _, c := range plan.Commands {
		if err := (&Request{Origin: d.Origin, Command: c}).entitled(); err != nil {
			return Decision{}, err
		}
	}
	if !bytes.Equal(plan.sum(a.Number), state.SumOf(&a)) {
		return Decision{}, RefuseLapsed(&a, "its commands are no longer those that were asked for")
	}
	applicant := decider{&rules.Decider{State: d.State, Env: d.Env, Origin: applicantOf(d.State, &a)}}
	applicant.Node, applicant.Configured = d.Node, d.Configured
	out, lapsed := applicant.review(&a, plan)
	if lapsed != "" {
		return Decision{}, RefuseLapsed(&a, lapsed)
	}
	if plan.Removal() != "" { // the review has not asked the holds
		if out, err = d.try(plan, applicant.Origin); err != nil {
			return Decision{}, err
		}
		if lapsed := beyondRequest(&a, selectEffects(out.Effects, lowersCoverage)); lapsed != "" {
			return Decision{}, RefuseLapsed(&a, lapsed)
		}
	}
	if err := checkUnnamed(d.State, &a, namedIn(out.Effects), d.By, d.Env.At); err != nil {
		return Decision{}, err
	}
	given := &event.ApprovalGiven{Approval: a.Number, Applicant: a.Applicant, What: a.What, Reason: a.Reason}
	events := []event.Draft{d.Draft("", given), d.Draft("", &event.TextsErased{Events: []event.Offset{a.Number}})}
	for _, e := range out.Effects {
		if whom := vouchedFor(e); whom != "" {
			given.Vouched = state.Sorted(append(given.Vouched, whom))
		}
		if e.Kind == effect.EndApprovals {
			for other := range d.State.Approvals() {
				if other.Number != a.Number {
					events = d.drop(events, &other, "needless")
				}
			}
		}
	}
	applicant.Reason, applicant.Paused = a.Reason, d.Paused
	if out, err = applicant.deferErasures(plan.Commands[0], out); err != nil {
		return Decision{}, err
	}
	if out, err = accounts.Decider(applicant).WithReason(out); err != nil {
		return Decision{}, err
	}
	d.Complete = true
	events = append(events, out.Events...)
	return Decision{Events: events, Result: out.Result, Effects: out.Effects, Losses: out.Losses}, nil
}

// administrator is the set with that role, which may do all that needs an approval.
var administrator, _ = roles.Of(string(roles.Administrator))
