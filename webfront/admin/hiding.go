package admin

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/webfront/admin/core"
)

// hiddenStay is part of the answer when messages are hidden.
const hiddenStay = "Nothing is erased: auditors, cases, exports and feeds still get the messages. Clients keep what they have stored."

// hides returns the requests that hide the versions of the chosen messages in a range of ids. It leaves those that are hidden already,
// and replacement texts, which only the history has in the place of their messages.
func (x *removal) hides(ctx context.Context, s *chat.State, from, to uint64) (reqs []chat.Request, err error) {
	var all []event.Posting
	for m, err := range x.a.core.Messages(ctx, s, x.room.ID, from, to) {
		switch {
		case err != nil:
			return nil, err
		case !x.firsts[firstVersion(&m)] || m.Hidden:
		case m.ByAdmin:
			x.replaced++
		default:
			all = append(all, event.Posting{MessageRef: event.MessageRef{MessageID: m.ID, Offset: m.Offset}, By: m.By, At: m.At})
		}
	}
	x.messages += len(all)
	for list := range slices.Chunk(all, chat.MaxRemoved) {
		o := core.PartOrigin(x.o, fmt.Sprintf("hide %d to %d", list[0].Offset, list[len(list)-1].Offset))
		reqs = append(reqs, chat.Request{Origin: o, Command: &chat.HideMessages{Room: x.room.ID, Messages: list, Seen: s.Offset()}})
	}
	return reqs, nil
}

// hideMessages takes what a selection means away from users.
func (a *API) hideMessages(w http.ResponseWriter, r *http.Request, x *removal, sel core.Selection) error {
	x.hide, x.quotes = true, nil
	return x.run(w, r, sel, func() error {
		return answer.JSON(w, http.StatusOK,
			adminapi.MessagesRemoved{Room: x.room.Info.Name, Messages: x.messages, Offset: x.offset, Note: hiddenStay})
	})
}

// hidden returns a reader of the hidden messages of rooms.
func (a *API) hidden(s *chat.State) func(context.Context, event.RoomID, uint64, uint64) ([]history.Message, error) {
	if a.Traces == nil {
		return nil
	}
	return func(ctx context.Context, room event.RoomID, first, last uint64) ([]history.Message, error) {
		return a.Traces.Hidden(ctx, s, room, first, last)
	}
}
