package admin

import (
	"cmp"
	"context"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/front/answer"
	"parley/internal/past/walls"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

func (a *API) approvalRoutes() []core.Route {
	const rule, one = "/approval-rule", "/approvals/{approval}"
	return []core.Route{
		{Method: "GET", Path: rule, Right: roles.AdminRead, Summary: "Whether erasing needs a second administrator",
			Out: adminapi.ApprovalRule{}, Handle: a.getApprovalRule},
		{Method: "POST", Path: rule, Right: roles.AdminChange, In: struct{}{}, Out: adminapi.ApprovalRule{},
			Params: []core.Param{core.WhatIf}, Handle: a.setApprovals,
			Summary: "Turn approvals on: what erases, or ends what keeps or archives messages, is then answered with the problem waits_for_approval"},
		{Method: "DELETE", Path: rule, Right: roles.AdminChange, Out: adminapi.ApprovalRule{},
			Params: []core.Param{core.WhatIf}, Handle: a.setApprovals, Summary: "Ask to turn approvals off"},
		{Method: "GET", Path: "/approvals", Right: roles.AdminRead,
			Summary: "Requests that wait for a second administrator, oldest first", Out: []adminapi.Approval{},
			Params: []core.Param{core.ResultSize}, Handle: a.listApprovals},
		{Method: "POST", Path: one + "/approve", Right: roles.ApprovalDecide, In: struct{}{},
			Out:    adminapi.ApprovalEnded{},
			Params: []core.Param{core.WhatIf}, Handle: core.WithBody(a.core, a.approve),
			Summary: "Approve the request of another administrator; the change is made at once"},
		{Method: "DELETE", Path: one, Right: roles.ApprovalDecide, Out: adminapi.ApprovalEnded{},
			Params: []core.Param{core.WhatIf},
			Handle: a.dropApproval, Summary: "Decline a request, or withdraw your own"},
	}
}

func (a *API) getApprovalRule(w http.ResponseWriter, r *http.Request) error {
	s := a.Pool.State()
	rule, on := s.ApprovalRule()
	out := adminapi.ApprovalRule{On: on, By: rule.By, Waiting: a.core.CountOpen(r),
		Administrators: append([]event.Principal{}, s.Administrators(a.core.Configured(), a.Now())...)}
	if on {
		out.Since = rule.Since.String()
	}
	return answer.JSON(w, http.StatusOK, out)
}

func (a *API) setApprovals(w http.ResponseWriter, r *http.Request) error {
	o, err := a.core.Origin(r, nil)
	if err != nil {
		return err
	}
	return a.core.Submit(w, r, o, &chat.SetApprovals{On: r.Method == http.MethodPost, Configured: a.core.Configured()}, func(chat.Outcome) error {
		return a.getApprovalRule(w, r)
	})
}

// showApproval returns a request, with an error if its effect is unknown. The caller must own s.
func (a *API) showApproval(ctx context.Context, s *chat.State, x *chat.Approval) (adminapi.Approval, error) {
	out := adminapi.Approval{Approval: x.Number, Applicant: x.Applicant, AskedAt: x.At.String(),
		Expires: x.Expires.String(),
		What:    strings.Join(x.What, "; "), Reason: x.Reason, Reach: x.Reach, State: "waiting",
		Approvers: []event.Principal{}}
	plan, err := a.core.PlanOf(x.Number)
	if err != nil {
		return out, err
	}
	var would chat.Decision
	if would, out.Lapsed = a.core.Review(s, x, plan); out.Lapsed != "" {
		out.State = "lapsed"
	} else {
		out.Approvers = append(out.Approvers, s.ApproversOfReviewed(x, &would, a.core.Configured(), a.Now())...)
		out.Effect, err = a.core.ListedEffect(ctx, s, &would)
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

// maxListCounting is how long the list of requests counts effects. The remaining requests are listed without.
const maxListCounting = 10 * time.Second

// maxOpenReviewed limits the work of a scrape: a review can cost as much as the change itself.
const maxOpenReviewed = 20

// OpenApprovals returns the number of requests that have neither expired nor lapsed, for monitoring. Above
// maxOpenReviewed, the number may include lapsed ones.
func (a *API) OpenApprovals() int {
	now := a.Now()
	expired := func(x chat.Approval) bool { return x.Expires <= now }
	requests := slices.DeleteFunc(slices.Collect(a.Pool.State().Approvals()), expired)
	return len(requests) - a.core.CountLapsed(requests, maxOpenReviewed)
}

func (a *API) listApprovals(w http.ResponseWriter, r *http.Request) error {
	s, out := a.Pool.Scratch(), []adminapi.Approval{}
	all := a.core.Waiting(s, r)
	from, to, err := core.PageOf(w, r, len(all))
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
			shown.Effect = core.UnavailableEffect(err)
		}
		shown.MayDecline = x.MayDecline(core.CallerOf(r).Roles)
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
	o, err := a.core.Origin(r, nil)
	if err != nil {
		return err
	}
	x, err := approvalIn(a.Pool.State(), r)
	if x.Number == 0 { // otherwise the rules answer: the request may be a repeated one
		return err
	}
	return a.core.Submit(w, r, o, &chat.DropApproval{Approval: x.Number}, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, adminapi.ApprovalEnded{Approval: x.Number, Offset: out.Offset})
	})
}

func (a *API) approve(w http.ResponseWriter, r *http.Request, o chat.Origin, _ *struct{}) error {
	s := a.Pool.State()
	asked, err := approvalIn(s, r)
	if err != nil {
		e, err := a.core.Repeated(r, o, err)
		if err != nil {
			return err
		}
		return answer.JSON(w, http.StatusOK, adminapi.ApprovalEnded{Approval: asked.Number, Offset: e.Offset})
	}
	// The rules check all this again, but a removal first reads its room.
	if err := cmp.Or(asked.CheckRoles(o.By, o.Roles), s.MayApprove(&asked, o.By, a.Now())); err != nil {
		return err
	}
	plan, err := a.core.PlanOf(asked.Number)
	if err != nil {
		return err
	}
	if plan.Removal() != "" {
		if _, lapsed := a.core.Review(a.Pool.Scratch(), &asked, plan); lapsed != "" {
			return chat.RefuseLapsed(&asked, lapsed)
		}
	}
	if barrier, ok := plan.Commands[0].(*chat.SetWall); ok && barrier.ID == "" { // its sides have written since
		pool := walls.Pool{State: s, Log: a.Log, Index: a.Index}
		if barrier.Past, err = pool.Written(r.Context(), &barrier.Info); err != nil {
			return a.core.NameNodeIn(err)
		}
	}
	if erase, ok := plan.Commands[0].(*chat.EraseTexts); ok && erase.Room == "" { // a hold may reach more by now
		if err := a.checkErasableSearches(r.Context(), s, erase.Events); err != nil {
			return err
		}
	}
	if err := a.core.CheckRetirement(plan.Commands[0]); err != nil {
		return err
	}
	room, removes := s.Room(plan.Removal())
	if !removes {
		approval := &chat.Approve{Approval: asked.Number, Plan: plan.Bytes()}
		if err := a.eraseNotesOnBlockedTexts(r, chat.Request{Origin: o, Command: approval}, plan); err != nil {
			return err
		}
		if order, erases := plan.Commands[0].(*chatcmd.OrderErasure); erases && !core.AsksWhatIf(r) {
			return a.approveErasure(w, r, o, approval, (*event.ErasureOrdered)(order))
		}
		return a.core.Submit(w, r, o, approval, func(out chat.Outcome) (err error) {
			ended := adminapi.ApprovalEnded{Approval: asked.Number, Offset: out.Offset}
			if chat.ErasesOnRequest(plan.Commands[0]) {
				if ended.Deferred, ended.Note, err = a.noteOnTexts(out.Offset); err != nil {
					return err
				}
			}
			return answer.JSON(w, http.StatusOK, ended)
		})
	}
	// What holds keep, which versions the messages have and which searches quote them has to be looked up again.
	x, sel := a.newRemoval(s, room, o), core.Selection{}
	switch c := plan.Commands[len(plan.Commands)-1].(type) {
	case *chat.RemoveRoom:
		x.whole, x.until = &chat.RemoveRoom{ID: room.ID}, math.MaxInt64
	case *chat.ClearRoom:
		x.whole, x.until, sel.Query.To = &chat.ClearRoom{Room: room.ID, Until: c.Until}, c.Until, c.Until
	case *chat.RemoveMessages:
		x.only = c.Messages
		x.template.Replace, x.template.Text, x.template.Query = c.Replace, c.Text, c.Query
	}
	x.onlyTexts = textsErasedBy(plan)
	x.approval = func(reqs []chat.Request) chat.Request {
		plan.Commands = commandsOf(reqs)
		return chat.Request{Origin: o, Command: &chat.Approve{Approval: asked.Number, Plan: plan.Bytes()}}
	}
	return x.run(w, r, sel, func() error {
		return answer.JSON(w, http.StatusOK, adminapi.ApprovalEnded{Approval: asked.Number, Offset: x.offset,
			Note: x.note(r.Context()), Deferred: x.deferred})
	})
}

func commandsOf(reqs []chat.Request) (out []chat.Command) {
	for _, req := range reqs {
		out = append(out, req.Command)
	}
	return out
}
