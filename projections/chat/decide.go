package chat

import (
	"errors"

	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/rules/accounts"
	"parley/projections/chat/internal/rules/content"
	"parley/projections/chat/internal/rules/rooms"
	"parley/projections/chat/internal/rules/walls"
	"parley/projections/chat/internal/state"
)

// decider has the checks that Decide applies to all commands, and the commands about approvals.
type decider struct{ *rules.Decider }

// Decide turns a request into events or refuses it; every error is a *Refusal. It does not change s, but where
// there are walls it clones s, so the caller must own it. The Result of a refusal may hold details, such as the present version of a setting.
// The Events of a refusal record the attempt, and the caller must commit them too.
//
// Decide first checks whether the command took effect before, then whether the caller has the right, then the arguments. A
// repeated ReadHistory or SearchMessages is checked again, because it shows messages.
func Decide(s *State, r Request, env Env) (Decision, error) {
	out, err := decideInTime(&s.state, r, env)
	if err == nil && !env.Trial {
		if err = checkFreshness(&r.Origin, out.Effects); err != nil {
			out = Decision{}
		}
	}
	if err == nil {
		out, err = content.Decider{Decider: &rules.Decider{State: &s.state, Env: env, Origin: r.Origin}}.Enforce(out)
	}
	if err == nil && len(out.Events) > event.MaxBatchEvents {
		out, err = Decision{}, Refuse(CodeTooLarge, "nothing was changed: the change needs %d events, because it ends many sessions, and the maximum is %d. Divide it into several changes",
			len(out.Events), event.MaxBatchEvents)
	}
	if err == nil {
		if err = checkKnownFormat(&s.state, out.Events); err != nil {
			out = Decision{}
		}
		accounts.MarkSignInChanges(&s.state, out.Events)
		hideCommandIDs(&s.state, &r.Origin, out.Events)
	}
	if f, ok := errors.AsType[*Refusal](err); ok {
		refusal.Complete(f, r.By)
	}
	stopped := limitWallAttempts(&s.state, env, takeWallAttempts(&s.state, &r, &out, err))
	if err != nil {
		out.Events = recordAttempt(&s.state, &r.Origin, env, out.Attempt)
	}
	if len(stopped) > 0 { // first, because the caller gets the offset of the last event
		out.Events = append(stopped, out.Events...)
	}
	if err == nil { // it counts the offsets, so no event may be inserted afterwards
		d := rooms.Decider{Decider: &rules.Decider{State: &s.state, Env: env, Origin: r.Origin}}
		out.Events = d.WithForwards(out.Events, r.Command)
	}
	content.LinkReadings(out.Events, s.Offset())
	if n := len(out.Events); n > 0 && event.FollowsItsText(out.Events[n-1].Event) {
		out.Offset = s.Offset() + event.Offset(n-1)
	}
	return out, err
}

func decide(s *state.State, r Request, env Env) (Decision, error) {
	if err := rules.CheckOrigin(&r.Origin); err != nil {
		return Decision{}, err
	}
	if again, ok, err := recall(s, &r); ok || err != nil {
		return again, err
	}
	if r.Command == nil {
		return Decision{}, Refuse(CodeUnsupported, "internal error: the request has no command")
	}
	if s.Outdated() && !upgradesPool(r.Command) {
		return Decision{}, RefuseOutdated(s.Format())
	}
	if err := r.entitled(); err != nil {
		return Decision{}, err
	}
	if err := stillProven(s, &r); err != nil {
		return Decision{}, err
	}
	if err := checkAdmitted(s, &r); err != nil {
		return Decision{}, err
	}
	if err := checkGuestCommand(s, &r, env.At); err != nil {
		return Decision{}, err
	}
	d := decider{&rules.Decider{State: s, Env: env, Origin: r.Origin}}
	if err := accounts.Decider(d).SparesAdmins(r.Command); err != nil {
		return Decision{}, err
	}
	out, err := rowOf(r.Command).decide(d, r.Command)
	if err != nil {
		return out, err
	}
	if d.Complete {
		return accounts.Decider(d).WithReason(out)
	}
	if out, err = d.guarded(r.Command, out); err != nil {
		return out, err
	}
	return d.deferErasures(r.Command, out)
}

// hideCommandIDs gives the events of a decision their stored command id, and has them salted and concealed if the
// log can have that.
func hideCommandIDs(s *state.State, o *Origin, events []event.Draft) {
	id, salted := rules.StoredID(s, o), s.SaltsEvents() || !s.Head.Formed
	conceals := s.Uses(event.Format08)
	for i := range events {
		events[i].Salted, events[i].Command = salted, id
		events[i].Concealed = conceals && event.IsConcealable(events[i].Event)
	}
}

// decideInTime is decide after the crossings whose time is over have ended, so that none is used a moment too long. The pool ends
// them, not the caller.
func decideInTime(s *state.State, r Request, env Env) (Decision, error) {
	if s.Outdated() || !s.CrossingsDue(env.At) {
		return decide(s, r, env)
	}
	origin := Origin{By: event.Principal(s.Head.PoolURI), Node: r.Node}.AsPool()
	pool := walls.Decider{Decider: &rules.Decider{State: s.Clone(), Env: env, Origin: origin}}
	var ends []event.Draft
	for x := range s.Crossings() {
		if x.Until > env.At {
			continue
		}
		c := &EndCrossing{Room: x.Room, User: x.User}
		end, err := pool.EndCrossing(c)
		if err == nil {
			end, err = pool.WithWalls(end, c)
		}
		if err == nil {
			err = pool.State.FoldDrafts(end.Events, env.At)
		}
		if err != nil {
			return Decision{}, err
		}
		ends = append(ends, end.Events...)
	}
	out, err := decide(pool.State, r, env)
	if err == nil && !out.Result.Duplicate {
		out.Events = append(ends, out.Events...)
	}
	return out, err
}

// stillProven refuses a command of a caller whose access has ended since the credentials were checked.
//
// Rule I1: Requests of an [ended sign-in or token](../administer/sign-in.md#when-credentials-end) are refused, even if
// they were already under way. Only leaving a room still works.
func stillProven(s *state.State, r *Request) error {
	_, leaves := r.Command.(*Part)
	if !leaves && r.Proven != 0 && s.Ended(r.By, r.Proven) && !s.TokenOutlastedBan(r.By, r.Endpoint) {
		return Refuse(CodeForbidden, "the sign-in of %s has ended: sign in again", r.By.Address()).Breaks(RuleEnded, r.By)
	}
	return nil
}

// checkKnownFormat refuses the events of a decision if CheckFormat refuses one of them. A decision that ends by raising
// the format may have the events of the new format.
func checkKnownFormat(s *state.State, events []event.Draft) error {
	if s.Uses(event.NewestFormat) || len(events) > 0 && events[len(events)-1].Event.Kind() == event.KindFormatRaised {
		return nil
	}
	for i := range events {
		if err := s.CheckFormat(events[i].Event); err != nil {
			return err
		}
	}
	return nil
}
