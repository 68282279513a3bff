package core

import (
	"context"
	"errors"
	"net/http"
	"time"

	"parley/internal/past/recipients"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/internal/custodians"
)

// Audience is the people of a search with its limits, to find what others wrote to them.
type Audience struct {
	State  *chat.State
	People custodians.Selection
	Rooms  []event.RoomID // empty: all
	Since  event.Time
	After  event.Offset // the last hit of the previous page; 0: this is the first page
}

// replaySlotWait is how long a search waits for other requests that read the whole log.
const replaySlotWait = 30 * time.Second

// ByOthers returns where a search also selects what others wrote: in the direct conversations of its people, and in
// what they received or read, as far as its reach includes these.
func (a *Server) ByOthers(r *http.Request, of Audience) (recipients.Received, error) {
	conversations := Among(of.People.Conversations, of.Rooms)
	if !of.People.WithRooms {
		return recipients.Received{}.WithWholeRooms(conversations), nil
	}
	q, err := a.receivedQuery(of)
	if err != nil {
		return nil, a.NameNodeIn(err)
	}
	received, err := a.Received.FindQuickly(r.Context(), a.Recipients(), q)
	if errors.Is(err, recipients.ErrTooCostly) {
		received, err = a.replayReceived(r.Context(), q)
	}
	return received.WithWholeRooms(conversations), err
}

func (a *Server) replayReceived(ctx context.Context, q recipients.Query) (recipients.Received, error) {
	waiting, cancel := context.WithTimeout(ctx, replaySlotWait)
	defer cancel()
	done, err := a.AwaitReplaySlot(waiting)
	if err != nil {
		return nil, chat.Refuse(chat.CodeUnavailable, "this node is answering %d other requests that read the whole "+
			"log, which is the maximum: try again, use another node, or search with with_rooms=false", MaxRebuilds)
	}
	defer done()
	return a.Received.Find(ctx, a.Recipients(), q)
}

func (a *Server) receivedQuery(of Audience) (recipients.Query, error) {
	q := recipients.Query{People: of.People.Tenures, Rooms: of.Rooms, Last: of.State.Offset()}
	if of.Since == 0 || len(event.CorrectionsOf(a.Log)) > 0 { // a wrong clock can have dated earlier events
		return q, nil
	}
	before, err := a.Log.At(of.Since - 1)
	q.First = min(before+1, q.Last)
	return q, err
}

// WarnOfImportedMessages adds to the first page of a search which imported messages the search may miss.
func (a *Server) WarnOfImportedMessages(w http.ResponseWriter, r *http.Request, of Audience) {
	q := ByPerson{People: of.People.Tenures, Rooms: of.Rooms, Since: of.Since, Reach: of.People.Reach}
	if of.After == 0 {
		AddWarnings(w, a.ImportWarnings(r.Context(), of.State, q))
	}
}
