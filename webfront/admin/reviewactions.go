package admin

// This file hides and holds the text of a review item. The routes take no reason and no name, and their events are the
// same for every source of items. The officer's preceding read can still link an action to a report, hence the warning.

import (
	"net/http"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/internal/views/reviews"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
	"parley/webfront/internal/desk"
)

func (a *API) reviewActionRoutes() []core.Route {
	return []core.Route{
		{Method: "POST", Path: "/review/items/{item}/hide", Right: roles.MessageHide, Out: adminapi.MessagesRemoved{},
			Summary: "Hide the message of a review item from users, with all its versions and files",
			Params:  []core.Param{core.WhatIf}, Handle: a.onItem(a.hideItem)},
		{Method: "POST", Path: "/review/items/{item}/hold", Right: roles.HoldChange, Out: objects.Hold{},
			Summary: "Set a legal hold on what the author of a review item wrote or received on that day",
			Params:  []core.Param{core.WhatIf}, Handle: a.onItem(a.holdItem)},
	}
}

// onItem returns the handler for an action on an item that the caller may review, and whose text exists.
func (a *API) onItem(
	act func(http.ResponseWriter, *http.Request, chat.Origin, *desk.ItemInContext) error,
) core.Handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		id, err := reviews.ParseID(r.PathValue("item"))
		if err != nil {
			return err
		}
		review, err := a.core.ReviewFor(r)
		if err != nil {
			return err
		}
		item, err := review.InContext(r.Context(), id, 0)
		if err != nil {
			return err
		}
		if item.Erased {
			return chat.Refuse(chat.CodeConflict, "the text of item %s no longer exists", id)
		}
		origin, err := a.core.Origin(r, nil)
		if err != nil {
			return err
		}
		if item.ActionWarning != "" {
			w.Header().Add(adminapi.WarningHeader, item.ActionWarning)
		}
		return act(w, r, origin, &item)
	}
}

func (a *API) hideItem(w http.ResponseWriter, r *http.Request, o chat.Origin, item *desk.ItemInContext) error {
	state := a.Pool.State()
	room, exists := state.Room(item.RoomID)
	if !exists || item.MessageID == 0 {
		return chat.Refuse(chat.CodeConflict, "item %s is no posted message, so there is nothing to hide", item.Item)
	}
	review, err := a.core.ReviewFor(r)
	if err != nil {
		return err
	}
	ids, err := review.MessagesToHide(r.Context(), item)
	if err != nil {
		return err
	}
	return a.hideMessages(w, r, a.newRemoval(state, room, o), core.Selection{IDs: ids})
}

func (a *API) holdItem(w http.ResponseWriter, r *http.Request, o chat.Origin, item *desk.ItemInContext) error {
	command := core.ItemHoldCommand(a.Pool.State(), item.HoldInfo())
	if command.Create && core.HoldsLeftForReviews(a.Pool.State()) == 0 {
		return chat.Refuse(chat.CodeConflict, "cannot hold item %s: the rest of the pool's %d legal holds is "+
			"kept for legal cases; release some, or add the author to a hold with `parley hold set`",
			item.Item, chat.MaxHolds)
	}
	return a.core.Submit(w, r, o, command, func(chat.Outcome) error {
		state := a.Pool.State()
		hold, _ := state.Holds().Hold(command.Hold)
		return answer.JSON(w, http.StatusOK, objects.ShowHoldIn(state, hold))
	})
}
