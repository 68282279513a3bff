package admin

import (
	"cmp"
	"context"
	"errors"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"parley/internal/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

func (a *API) approvalRoutes() []route {
	const rule, one = "/approval-rule", "/approvals/{approval}"
	return []route{
		{method: "GET", path: rule, right: roles.AdminRead, summary: "Whether erasing needs a second administrator",
			out: ApprovalRule{}, handle: a.getApprovalRule},
		{method: "POST", path: rule, right: roles.AdminChange, in: struct{}{}, out: ApprovalRule{}, params: []param{whatIf}, handle: a.setApprovals,
			summary: "Turn approvals on: what erases, or ends what keeps or archives messages, is then answered with the problem waits_for_approval"},
		{method: "DELETE", path: rule, right: roles.AdminChange, out: ApprovalRule{}, params: []param{whatIf}, handle: a.setApprovals, summary: "Ask to turn approvals off"},
		{method: "GET", path: "/approvals", right: roles.AdminRead, summary: "Requests that wait for a second administrator, oldest first", out: []Approval{},
			params: []param{resultSize}, handle: a.listApprovals},
		{method: "POST", path: one + "/approve", right: roles.ApprovalDecide, in: struct{}{}, out: ApprovalEnded{},
			params: []param{whatIf}, handle: withBody(a, a.approve),
			summary: "Approve the request of another administrator; the change is made at once"},
		{method: "DELETE", path: one, right: roles.ApprovalDecide, out: ApprovalEnded{}, params: []param{whatIf},
			handle: a.dropApproval, summary: "Decline a request, or withdraw your own"},
	}
}

// configured returns the administrators in the configuration of this node.
func (a *API) configured() (out []event.Principal) {
	for _, c := range a.Credentials {
		out = append(out, event.Principal("admin:"+c.Name))
	}
	return out
}

// waiting returns the requests that have not expired, and that the caller may see.
func (a *API) waiting(s *chat.State, r *http.Request) []chat.Approval {
	now, has := a.Now(), callerOf(r).roles
	return slices.DeleteFunc(slices.Collect(s.Approvals()), func(x chat.Approval) bool {
		return x.Expires <= now || !x.VisibleTo(has)
	})
}

func (a *API) getApprovalRule(w http.ResponseWriter, r *http.Request) error {
	s := a.Pool.State()
	rule, on := s.ApprovalRule()
	out := ApprovalRule{On: on, By: rule.By, Waiting: a.countOpen(r),
		Administrators: append([]event.Principal{}, s.Administrators(a.configured(), a.Now())...)}
	if on {
		out.Since = rule.Since.String()
	}
	return answer.JSON(w, http.StatusOK, out)
}

func (a *API) setApprovals(w http.ResponseWriter, r *http.Request) error {
	o, err := a.origin(r, nil)
	if err != nil {
		return err
	}
	return a.submit(w, r, o, &chat.SetApprovals{On: r.Method == http.MethodPost, Configured: a.configured()}, func(chat.Outcome) error {
		return a.getApprovalRule(w, r)
	})
}

// review returns what a request would do now, and why it has lapsed, if it has. The caller must own s.
func (a *API) review(s *chat.State, x *chat.Approval, plan chat.Plan) (would chat.Decision, lapsed string) {
	return s.Review(x, plan, chat.CredentialsOf(a.configured()), chat.Env{At: a.Now(), NewID: a.NewID})
}

// showApproval returns a request, with an error if its effect is unknown. The caller must own s.
func (a *API) showApproval(ctx context.Context, s *chat.State, x *chat.Approval) (Approval, error) {
	out := Approval{Approval: x.Number, Applicant: x.Applicant, AskedAt: x.At.String(), Expires: x.Expires.String(),
		What: strings.Join(x.What, "; "), Reason: x.Reason, Reach: x.Reach, State: "waiting",
		Approvers: []event.Principal{}}
	plan, err := a.planOf(x.Number)
	if err != nil {
		return out, err
	}
	var would chat.Decision
	if would, out.Lapsed = a.review(s, x, plan); out.Lapsed != "" {
		out.State = "lapsed"
	} else {
		out.Approvers = append(out.Approvers, s.Approvers(x, a.configured(), a.Now())...)
		out.Effect, err = a.listedEffect(ctx, s, &would)
	}
	out.Room = plan.Removal()
	if len(plan.Commands) == 1 {
		if c, ok := plan.Commands[0].(*chat.RemoveMessages); ok {
			for _, m := range c.Messages[:min(len(c.Messages), 100)] {
				out.Messages = append(out.Messages, m.MessageID)
			}
		}
	}
	return out, err
}

// slotWithin is how long the list of requests waits for its turn to count the effect of one.
const slotWithin = time.Second

// maxListCounting is how long the list of requests counts effects. The remaining requests are listed without.
const maxListCounting = 10 * time.Second

// listedEffect counts the effect of a request for the list. If that reads rooms, it can cost as much as building a past
// state, so it takes one of the same places.
func (a *API) listedEffect(ctx context.Context, s *chat.State, would *chat.Decision) (*Effect, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	counter := a.newEffectCounter(s)
	removal, _ := counter.removalIn(would.Events)
	if removal == nil && !slices.ContainsFunc(would.Events, changesRoomRules) {
		return counter.effectOf(ctx, would.Events, would.Losses)
	}
	select {
	case a.rebuilds <- struct{}{}:
		defer func() { <-a.rebuilds }()
		return counter.effectOf(ctx, would.Events, would.Losses)
	case <-time.After(slotWithin):
		return nil, chat.Refuse(chat.CodeUnavailable, "this node is busy with other long reads: try again")
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// countOpen returns the number of requests that the caller may see, and that have neither expired nor lapsed.
func (a *API) countOpen(r *http.Request) int {
	requests := a.waiting(a.Pool.State(), r)
	return len(requests) - a.countLapsed(requests)
}

// maxReviewedForMetric limits the work of a scrape: a review can cost as much as the change itself.
const maxReviewedForMetric = 20

// OpenApprovals returns the number of requests that have neither expired nor lapsed, for monitoring. It looks for
// lapsed ones only among the oldest.
func (a *API) OpenApprovals() int {
	now := a.Now()
	expired := func(x chat.Approval) bool { return x.Expires <= now }
	requests := slices.DeleteFunc(slices.Collect(a.Pool.State().Approvals()), expired)
	return len(requests) - a.countLapsed(requests[:min(len(requests), maxReviewedForMetric)])
}

// countLapsed returns how many of some requests have lapsed. Those that it has no time for count as waiting.
func (a *API) countLapsed(requests []chat.Approval) (count int) {
	if len(requests) == 0 {
		return 0
	}
	const within = 2 * time.Second
	s, began := a.Pool.Scratch(), time.Now()
	for _, request := range requests {
		if time.Since(began) > within {
			break
		}
		plan, err := a.planOf(request.Number)
		if err != nil { // the list has it as waiting
			continue
		}
		if _, lapsed := a.review(s, &request, plan); lapsed != "" {
			count++
		}
	}
	return count
}

// planOf reads the commands of a request in the log.
func (a *API) planOf(number event.Offset) (chat.Plan, error) {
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

func (a *API) listApprovals(w http.ResponseWriter, r *http.Request) error {
	s, out := a.Pool.Scratch(), []Approval{}
	all := a.waiting(s, r)
	from, to, err := pageOf(w, r, len(all))
	if err != nil {
		return err
	}
	counting, stop := context.WithTimeout(r.Context(), a.listCounting)
	defer stop()
	for _, x := range all[from:to] {
		shown, err := a.showApproval(counting, s, &x)
		if ended := r.Context().Err(); ended != nil {
			return ended
		}
		if err != nil && counting.Err() != nil {
			const text = "the list has run out of time; `parley approval approve %d --what-if` counts this request"
			err = chat.Refuse(chat.CodeUnavailable, text, x.Number)
		}
		if err != nil { // the request can still be declined, and the others approved
			shown.Effect = unavailableEffect(err)
		}
		out = append(out, shown)
	}
	return answer.JSON(w, http.StatusOK, out)
}

// approvalIn returns the request that a path names. It has the number also if it has ended.
func approvalIn(s *chat.State, r *http.Request) (chat.Approval, error) {
	n, err := strconv.ParseUint(r.PathValue("approval"), 10, 64)
	if err != nil {
		return chat.Approval{}, chat.Refuse(chat.CodeNotFound, "%q is not the number of a request; `parley approval list` shows them", r.PathValue("approval"))
	}
	x, err := s.Approval(event.Offset(n))
	x.Number = event.Offset(n)
	return x, err
}

func (a *API) dropApproval(w http.ResponseWriter, r *http.Request) error {
	o, err := a.origin(r, nil)
	if err != nil {
		return err
	}
	x, err := approvalIn(a.Pool.State(), r)
	if x.Number == 0 { // otherwise the rules answer: the request may be a repeated one
		return err
	}
	return a.submit(w, r, o, &chat.DropApproval{Approval: x.Number}, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, ApprovalEnded{Approval: x.Number, Offset: out.Offset})
	})
}

func (a *API) approve(w http.ResponseWriter, r *http.Request, o chat.Origin, _ *struct{}) error {
	s := a.Pool.State()
	asked, err := approvalIn(s, r)
	done := func(at event.Offset, note string) error {
		return answer.JSON(w, http.StatusOK, ApprovalEnded{Approval: asked.Number, Offset: at, Note: note})
	}
	if err != nil {
		e, err := a.repeated(r, o, err)
		if err != nil {
			return err
		}
		return done(e.Offset, "")
	}
	// The rules check all this again, but a removal first reads its room.
	if err := cmp.Or(asked.CheckRoles(o.By, o.Roles), s.MayApprove(&asked, o.By, a.Now())); err != nil {
		return err
	}
	plan, err := a.planOf(asked.Number)
	if err != nil {
		return err
	}
	if plan.Removal() != "" {
		if _, lapsed := a.review(a.Pool.Scratch(), &asked, plan); lapsed != "" {
			return chat.RefuseLapsed(&asked, lapsed)
		}
	}
	room, removes := s.Room(plan.Removal())
	if !removes {
		return a.submit(w, r, o, &chat.Approve{Approval: asked.Number, Plan: plan.Bytes()}, func(out chat.Outcome) error { return done(out.Offset, "") })
	}
	// What holds keep, which versions the messages have and which searches quote them has to be looked up again.
	x, sel := a.newRemoval(s, room, o), selection{}
	switch c := plan.Commands[len(plan.Commands)-1].(type) {
	case *chat.RemoveRoom:
		x.whole, x.until = &chat.RemoveRoom{ID: room.ID}, math.MaxInt64
	case *chat.ClearRoom:
		x.whole, x.until, sel.query.To = &chat.ClearRoom{Room: room.ID, Until: c.Until}, c.Until, c.Until
	case *chat.RemoveMessages:
		x.only = c.Messages
		x.template.Replace, x.template.Text, x.template.Query = c.Replace, c.Text, c.Query
	}
	x.approval = func(reqs []chat.Request) chat.Request {
		plan.Commands = commandsOf(reqs)
		return chat.Request{Origin: o, Command: &chat.Approve{Approval: asked.Number, Plan: plan.Bytes()}}
	}
	return x.run(w, r, sel, func() error { return done(x.offset, copiesStay) })
}

func commandsOf(reqs []chat.Request) (out []chat.Command) {
	for _, req := range reqs {
		out = append(out, req.Command)
	}
	return out
}

// needsSecond reports whether the rules have refused a change because one administrator cannot make it alone.
func needsSecond(err error) bool {
	f, ok := errors.AsType[*chat.Refusal](err)
	return ok && f.Rule == chat.RuleSecond && f.Code == chat.CodeForbidden
}

// withReason returns a command as it is asked for, and the reason for the request: that of the caller, or the command's
// own.
func (a *API) withReason(o chat.Origin, c chat.Command) (chat.Command, string) {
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
func (a *API) repeatedBy(applicant event.Principal, plan chat.Plan) (requests []event.Offset) {
	s := a.Pool.State()
	if !s.Uses(event.Format04) { // the leader may run release 0.3
		return nil
	}
	for request := range s.Approvals() {
		if request.Applicant != applicant {
			continue
		}
		if earlier, err := a.planOf(request.Number); err == nil && plan.Repeats(earlier) {
			requests = append(requests, request.Number)
		}
	}
	return requests
}

// ask files a request for approval. It always returns an error, because the change is not made, and no script may think so.
func (a *API) ask(ctx context.Context, w http.ResponseWriter, o chat.Origin, commands ...chat.Command) error {
	cmd := &chat.AskApproval{}
	commands[0], cmd.Reason = a.withReason(o, commands[0])
	plan := chat.Plan{Commands: commands}
	cmd.Plan, cmd.Repeats = plan.Bytes(), a.repeatedBy(o.By, plan)
	o.Reason = ""
	res, err := a.Pool.Submit(ctx, chat.Request{Origin: part(o, "ask"), Command: cmd})
	if err != nil {
		return err
	}
	a.confirmed(ctx, w, res.Offset)
	s := a.Pool.State()
	x, err := s.Approval(event.Offset(res.Result.First))
	if err != nil { // the request is a repeated one
		return chat.Refuse(chat.CodeConflict, "this was asked for before, and request %d has ended; `parley admin activity --about approvals` shows how", res.Result.First)
	}
	a.Logger.Warn("a request waits for a second administrator; `parley approval list` shows it",
		"request", uint64(x.Number), keyAdmin, string(x.Applicant))
	who := "nobody can approve it at present"
	if all := s.Approvers(&x, a.configured(), a.Now()); len(all) > 0 {
		var names []string
		for _, p := range all[:min(len(all), 3)] {
			names = append(names, strings.TrimPrefix(string(p), "sip:"))
		}
		who = "ask " + strings.Join(names, " or ")
	}
	return chat.Refuse(answer.CodeWaits, "nothing is changed yet: request %d waits for a second administrator; %s. It takes effect with `parley approval approve %[1]d`, or under Approvals in the console, and expires on %[3]s",
		x.Number, who, x.Expires.UTC().Format("2 January 2006, 15:04 UTC"))
}
