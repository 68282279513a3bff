package core

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"slices"
	"time"

	"parley/internal/admin/adminapi"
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

// FurtherHits counts the hits that a search would also have among what others wrote in some ranges. If it is not
// complete, there may be more.
type FurtherHits func(ctx context.Context, among recipients.Received) (count int, complete bool, err error)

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

// LeftOut counts the further hits that a search of some people would have with rooms. It gives up rather than make the
// search slow. The count reveals something of the rooms in which it looked, so it adds these to the scope of the
// request's record, and the caller must not send the count before that record.
func (a *Server) LeftOut(r *http.Request, of Audience, scope *event.Disclosure, count FurtherHits,
) adminapi.ReceivedLeftOut {
	if of.People.WithRooms || of.After != 0 || len(of.People.People) == 0 {
		return adminapi.ReceivedLeftOut{}
	}
	ctx, cancel := context.WithTimeout(r.Context(), a.CountWithin)
	defer cancel()
	more, err := a.receivedBeyond(ctx, of)
	if err != nil || len(more) == 0 {
		return adminapi.ReceivedLeftOut{Incomplete: err != nil}
	}
	hits, complete, err := count(ctx, more)
	if err != nil {
		return adminapi.ReceivedLeftOut{Incomplete: true}
	}
	if hits > 0 {
		scope.Conversations = slices.Sorted(slices.Values(slices.Concat(scope.Conversations, more.Rooms())))
	}
	return adminapi.ReceivedLeftOut{Count: hits, Incomplete: !complete}
}

// receivedBeyond returns what with_rooms would add to a search, in the rooms that exist.
func (a *Server) receivedBeyond(ctx context.Context, of Audience) (recipients.Received, error) {
	q, err := a.receivedQuery(of)
	if err != nil {
		return nil, err
	}
	received, err := a.Received.FindQuickly(ctx, a.Recipients(), q)
	if err != nil {
		return nil, err
	}
	conversations, err := a.Recipients().Conversations(ctx, of.State, q.People)
	more := received.WithWholeRooms(Among(conversations, of.Rooms))
	maps.DeleteFunc(more, func(room event.RoomID, _ event.OffsetRanges) bool {
		_, exists := of.State.Room(room)
		_, searched := slices.BinarySearch(of.People.Conversations, room)
		return !exists || searched
	})
	return more, err
}

// WarnOfImportedMessages adds to the first page of a search which imported messages the search may miss.
func (a *Server) WarnOfImportedMessages(w http.ResponseWriter, r *http.Request, of Audience) {
	q := ByPerson{People: of.People.Tenures, Rooms: of.Rooms, Since: of.Since, Reach: of.People.Reach}
	if of.After == 0 {
		AddWarnings(w, a.ImportedMessageWarnings(r.Context(), of.State, q))
	}
}
