package admin

import (
	"context"
	"net/http"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/internal/views/erasure/traces"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

// orderFor returns the order that erases what somebody has written so far.
func orderFor(s *chat.State, name string) (*event.ErasureOrdered, error) {
	user, err := objects.Author(s, name)
	if err != nil {
		return nil, err
	}
	order := &event.ErasureOrdered{User: user, Addresses: s.People().Find(user), UpTo: s.Offset()}
	switch people := s.People().Meant(user, s.At()); len(people) {
	case 0: // imported messages can be by anybody
	case 1:
		order.Person, order.User = people[0], s.People().Name(people[0])
	default:
		return nil, chat.Refuse(chat.CodeConflict,
			"several people have had this address; give one of the ids %q", people)
	}
	return order, nil
}

func (a *API) eraseUser(w http.ResponseWriter, r *http.Request, o chat.Origin, _ *struct{}) error {
	ctx := r.Context()
	if err := a.core.ResolveHolds(ctx); err != nil {
		return err
	}
	s := a.Pool.State()
	order, err := orderFor(s, r.PathValue("user"))
	if err != nil {
		return err
	}
	out, plan, err := a.previewErasure(ctx, s, order)
	if err != nil {
		return err
	}
	if order.Person == "" && !plan.HasWritten {
		return chat.Refuse(chat.CodeNotFound, "nobody has had the address %s", order.User.Address())
	}
	command := (*chatcmd.OrderErasure)(order)
	core.WarnOfWideHolds(w, s)
	if core.AsksWhatIf(r) {
		would, err := chat.Decide(a.Pool.Scratch(), chat.Request{Origin: o, Command: command}, a.core.TrialEnv())
		if err != nil {
			return err
		}
		out.WhatIf, out.NeedsApproval = true, would.Needs
		return answer.JSON(w, http.StatusOK, out)
	}
	return a.core.Submit(w, r, o, command, func(ordered chat.Outcome) error {
		a.startErasure(ctx, w, ordered.Offset)
		out.Offset = ordered.Offset
		return answer.JSON(w, http.StatusOK, out)
	})
}

// approveErasure gives the approver the answer that eraseUser gives where no approval is needed.
func (a *API) approveErasure(w http.ResponseWriter, r *http.Request, o chat.Origin, approval *chat.Approve,
	order *event.ErasureOrdered,
) error {
	if err := a.core.ResolveHolds(r.Context()); err != nil {
		return err
	}
	erasure, _, err := a.previewErasure(r.Context(), a.Pool.State(), order)
	if err != nil {
		return err
	}
	return a.core.Submit(w, r, o, approval, func(out chat.Outcome) error {
		a.startErasure(r.Context(), w, out.Offset)
		erasure.Offset = out.Offset
		return answer.JSON(w, http.StatusOK,
			adminapi.ApprovalEnded{Approval: approval.Approval, Offset: out.Offset, Erasure: &erasure,
				Note: a.noteOnCopies(r.Context(), 1)})
	})
}

func (a *API) previewErasure(ctx context.Context, s *chat.State, order *event.ErasureOrdered,
) (adminapi.UserErased, *traces.PersonPlan, error) {
	out, plan, err := a.core.PreviewErasure(ctx, s, order)
	if a.isDeletionPaused() {
		out.Stays = slices.Insert(out.Stays, 0, adminapi.KeptTexts{Kind: "all texts", Cause: "pause",
			Why: "they go when the pause of automatic deletion ends; see `parley pool resume --what-if`"})
	}
	return out, plan, err
}

func (a *API) isDeletionPaused() bool {
	status := a.deletionStatus(a.Pool.State())
	return len(status.Pauses)+len(status.Objections) > 0
}

// startErasure executes the last order up to an offset, so that the caller need not wait for the leader's job.
func (a *API) startErasure(ctx context.Context, w http.ResponseWriter, upTo event.Offset) {
	if err := a.executeOrder(ctx, upTo); err != nil {
		a.Logger.Warn("the erasure of a person is not finished; the leader continues it", core.KeyErr, err)
		w.Header().Add(adminapi.WarningHeader,
			"the erasure is recorded, but not finished. The pool continues it by itself; "+
				"`parley pool jobs` shows the job person-erasure")
	}
	a.core.Confirmed(ctx, w, a.Pool.State().Offset())
}

var errDeletionPaused = chat.Refuse(chat.CodeConflict, "automatic deletion is paused")

func (a *API) executeOrder(ctx context.Context, upTo event.Offset) error {
	orders, err := a.Traces.Orders(ctx, a.Pool.State())
	if err != nil {
		return err
	}
	orders = slices.DeleteFunc(orders, func(o traces.Order) bool { return o.Offset > upTo })
	if len(orders) == 0 {
		return chat.Refuse(chat.CodeUnavailable, "this node does not have the record of the erasure yet")
	}
	executor := traces.Executor{Finder: a.Traces, State: a.Pool.State, Submit: a.deleteAsNode}
	if _, err := executor.Execute(ctx, orders[len(orders)-1]); err != nil {
		return err
	}
	if a.isDeletionPaused() { // also if there was nothing to erase, which can depend on a review
		return errDeletionPaused
	}
	return executor.EraseLeftovers(ctx)
}

func (a *API) deleteAsNode(ctx context.Context, c chat.Command) error {
	if traces.Deletes(c) && a.isDeletionPaused() {
		return errDeletionPaused
	}
	node := chat.Origin{By: event.NodePrincipal(a.Node), Node: a.Node}.AsPool()
	_, err := a.core.Persist(ctx, chat.Request{Origin: node, Command: c})
	return err
}
