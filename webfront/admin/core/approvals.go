package core

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
)

// Configured returns the administrators in the configuration of this node.
func (a *Server) Configured() (out []event.Principal) {
	for _, c := range a.Credentials {
		out = append(out, event.Principal("admin:"+c.Name))
	}
	return out
}

// Waiting returns the requests that have not expired, and that the caller may see.
func (a *Server) Waiting(s *chat.State, r *http.Request) []chat.Approval {
	now, has := a.Now(), CallerOf(r).Roles
	return slices.DeleteFunc(slices.Collect(s.Approvals()), func(x chat.Approval) bool {
		return x.Expires <= now || !x.VisibleTo(has)
	})
}

// Review returns what a request would do now, and why it has lapsed, if it has. The caller must own s.
func (a *Server) Review(s *chat.State, x *chat.Approval, plan chat.Plan) (would chat.Decision, lapsed string) {
	env := chat.Env{At: a.Now(), NewID: a.NewID, Lexicons: a.Policies.BlockingLexicons()}
	return s.Review(x, plan, chat.CredentialsOf(a.Configured()), env)
}

// slotWithin is how long the list of requests waits for its turn to count the effect of one.
const slotWithin = time.Second

// ListedEffect counts the effect of a request for the list. If that reads rooms, it can cost as much as building a past
// state, so it takes one of the same places.
func (a *Server) ListedEffect(ctx context.Context, s *chat.State, would *chat.Decision) (*adminapi.Effect, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	counter := a.newEffectCounter(s)
	removal, _ := counter.removalIn(would.Events)
	if removal == nil && orderIn(would.Events) == nil && !slices.ContainsFunc(would.Events, changesRoomRules) {
		return counter.effectOf(ctx, would.Events, would.Losses)
	}
	select {
	case a.Rebuilds <- struct{}{}:
		defer func() { <-a.Rebuilds }()
		counter.hasReplaySlot = true
		return counter.effectOf(ctx, would.Events, would.Losses)
	case <-time.After(slotWithin):
		return nil, chat.Refuse(chat.CodeUnavailable, "this node is busy with other long reads: try again")
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// CountOpen returns the number of requests that the caller may see, and that have neither expired nor lapsed.
func (a *Server) CountOpen(r *http.Request) int {
	requests := a.Waiting(a.Pool.State(), r)
	return len(requests) - a.CountLapsed(requests, len(requests))
}

// CountLapsed returns how many of some requests have lapsed. It stops when it has found enough that have not, or has no
// more time. The rest counts as waiting.
func (a *Server) CountLapsed(requests []chat.Approval, enough int) (count int) {
	if len(requests) == 0 {
		return 0
	}
	const within = 2 * time.Second
	s, began := a.Pool.Scratch(), time.Now()
	for i, request := range requests {
		if i-count == enough || time.Since(began) > within {
			break
		}
		plan, err := a.PlanOf(request.Number)
		if err != nil { // the list has it as waiting
			continue
		}
		if _, lapsed := a.Review(s, &request, plan); lapsed != "" {
			count++
		}
	}
	return count
}

// PlanOf reads the commands of a request in the log.
func (a *Server) PlanOf(number event.Offset) (chat.Plan, error) {
	run, err := a.Log.Read(number, 1)
	if err != nil {
		return chat.Plan{}, err
	}
	for _, e := range run {
		if v, ok := e.Event.(*event.ApprovalAsked); ok {
			return chat.ReadPlan(v.Plan)
		}
	}
	return chat.Plan{}, chat.Refuse(chat.CodeUnavailable, "this node does not have request %d yet: try again", number)
}

// needsSecond reports whether the rules have refused a change because one administrator cannot make it alone.
func needsSecond(err error) bool {
	f, ok := errors.AsType[*chat.Refusal](err)
	return ok && f.Rule == chat.RuleSecond && f.Code == chat.CodeForbidden
}

// withReason returns a command as it is asked for, and the reason for the request: that of the caller, or the command's
// own.
func (a *Server) withReason(o chat.Origin, c chat.Command) (chat.Command, string) {
	switch c := c.(type) {
	case *chat.ReleaseHold:
		return c, c.Reason
	case *chat.ReleaseFeed:
		return c, c.Reason
	case *chat.SetHold:
		// Without a remark, a new reason says why the hold is to keep less. It must not replace the hold's matter.
		if h, _ := a.Pool.State().Holds().Hold(c.Hold); o.Reason == "" && h.Info.Reason != c.Info.Reason {
			asked := *c
			asked.Info.Reason = h.Info.Reason
			return &asked, c.Info.Reason
		}
	}
	return c, o.Reason
}

// repeatedBy returns the requests of an applicant that a new plan repeats. One whose plan cannot be read is not among
// them, and so keeps waiting.
func (a *Server) repeatedBy(applicant event.Principal, plan chat.Plan) (requests []event.Offset) {
	for request := range a.Pool.State().Approvals() {
		if request.Applicant != applicant {
			continue
		}
		if earlier, err := a.PlanOf(request.Number); err == nil && plan.Repeats(earlier) {
			requests = append(requests, request.Number)
		}
	}
	return requests
}

// Ask files a request for approval. It always returns an error, because the change is not made, and no script may think so.
func (a *Server) Ask(ctx context.Context, w http.ResponseWriter, o chat.Origin, commands ...chat.Command) error {
	cmd := &chat.AskApproval{}
	commands[0], cmd.Reason = a.withReason(o, commands[0])
	plan := chat.Plan{Commands: commands}
	cmd.Plan, cmd.Repeats = plan.Bytes(), a.repeatedBy(o.By, plan)
	o.Reason = ""
	res, err := a.Pool.Submit(ctx, chat.Request{Origin: PartOrigin(o, "ask"), Command: cmd})
	if err != nil {
		return err
	}
	a.Confirmed(ctx, w, res.Offset)
	s := a.Pool.State()
	x, err := s.Approval(event.Offset(res.Result.First))
	if err != nil { // the request is a repeated one
		return chat.Refuse(chat.CodeConflict, "this was asked for before, and request %d has ended; `parley admin activity --about approvals` shows how", res.Result.First)
	}
	a.Logger.Warn("a request waits for a second administrator; `parley approval list` shows it",
		"request", uint64(x.Number), KeyAdmin, string(x.Applicant))
	who := "nobody can approve it at present, so " + chat.NoApproverAdvice
	would, _ := a.Review(a.Pool.Scratch(), &x, plan)
	if all := s.ApproversOfReviewed(&x, &would, a.Configured(), a.Now()); len(all) > 0 {
		var names []string
		for _, p := range all[:min(len(all), 3)] {
			names = append(names, strings.TrimPrefix(string(p), "sip:"))
		}
		who = "ask " + strings.Join(names, " or ")
	}
	return chat.Refuse(answer.CodeWaits, "nothing is changed yet: request %d waits for a second administrator; %s. It takes effect with `parley approval approve %[1]d`, or under Approvals in the console, and expires on %[3]s",
		x.Number, who, x.Expires.UTC().Format("2 January 2006, 15:04 UTC"))
}
