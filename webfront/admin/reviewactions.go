package admin

// This file hides and holds the text of a review item. The routes take no reason and no name, and their events are the
// same for every source of items. The officer's preceding read can still link an action to a report, hence the warning.

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/internal/views/reviews"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
	"parley/webfront/internal/desk"
)

// holdsLeftForCases is how many of the pool's legal holds a review cannot take, so that litigation never has to wait.
const holdsLeftForCases = 100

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
	command := holdCommand(a.Pool.State(), item.HoldInfo())
	if active := activeHolds(a.Pool.State()); command.Create && active >= chat.MaxHolds-holdsLeftForCases {
		return chat.Refuse(chat.CodeConflict, "cannot hold item %s: %d of %d legal holds are in use, and the rest is "+
			"kept for legal cases; release some, or add the author to a hold with `parley hold set`",
			item.Item, active, chat.MaxHolds)
	}
	return a.core.Submit(w, r, o, command, func(chat.Outcome) error {
		state := a.Pool.State()
		hold, _ := state.Holds().Hold(command.Hold)
		return answer.JSON(w, http.StatusOK, objects.ShowHoldIn(state, hold))
	})
}

func activeHolds(state *chat.State) (count int) {
	for hold := range state.Holds().All() {
		if !hold.Released {
			count++
		}
	}
	return count
}

// holdCommand names a hold after its author and day. If that hold exists, the command changes nothing. A hold that has
// this name and keeps something else stays as it is.
func holdCommand(state *chat.State, info event.HoldInfo) *chat.SetHold {
	base := fmt.Sprintf("%.200s %s", info.Authors[0].Address(), info.From.UTC().Format(time.DateOnly))
	name := base
	for number := 2; ; number++ {
		hold, exists := state.Holds().Hold(name)
		if !exists || hold.Released {
			return &chat.SetHold{Hold: name, Info: info, Create: true}
		}
		has := &hold.Info
		isNarrowed := len(has.Rooms)+len(has.Categories) > 0 || has.FromOffset != 0 || has.AsOf != 0 || !has.WithRooms
		if !isNarrowed && has.From == info.From && has.To == info.To && slices.Equal(has.Authors, info.Authors) {
			return &chat.SetHold{Hold: name, Info: hold.Info, Revision: hold.Revision}
		}
		name = fmt.Sprintf("%s (%d)", base, number)
	}
}
