package officer

// The functions here say what the answers of recorded routes can contain. See event.Disclosure.

import (
	"context"
	"errors"
	"net/http"

	"parley/internal/views/auditindex"
	"parley/log/event"
)

// deliveriesScope is the scope of the deliveries of a feed that have some of the events from..to. Deliveries come
// whole, so the scope can be wider than that range. to 0 means the last delivery.
func (a *API) deliveriesScope(ctx context.Context, feed string, from, to event.Offset) (event.Disclosure, error) {
	scope := event.Everything()
	scope.Name = feed
	first, firstAt, err := a.deliveryOf(ctx, feed, from)
	if err != nil || first == nil {
		return scope, err
	}
	scope.First = min(first.First, max(from, 1))
	if to != 0 {
		last, _, err := a.deliveryOf(ctx, feed, to)
		if err != nil {
			return scope, err
		}
		if last != nil {
			scope.Last = last.Last
		}
	}
	scope.Rooms, err = a.roomsOfFeed(ctx, feed, firstAt)
	return scope, err
}

// recordDeliveries is RecordRead for an answer with deliveries of a feed, as in deliveriesScope.
func (a *API) recordDeliveries(r *http.Request, feed string, from, to event.Offset) error {
	scope, err := a.deliveriesScope(r.Context(), feed, from, to)
	if err != nil {
		return err
	}
	return a.RecordRead(r, scope)
}

// deliveryOf returns the receipt of the first delivery of a feed that ends at an event or later, and the offset of
// that receipt. The receipt is nil if there is none.
func (a *API) deliveryOf(ctx context.Context, feed string, of event.Offset) (*event.FeedReceipt, event.Offset, error) {
	var receipt *event.FeedReceipt
	var at event.Offset
	errFound := errors.New("found")
	receipts := a.Index.Find(max(of, 1), a.Pool.Node().Committed,
		auditindex.All{auditindex.Kinds(event.KindFeedReceipt)})
	err := receipts.Each(ctx, a.Log, func(e *event.Envelope) error {
		if v, ok := e.Event.(*event.FeedReceipt); ok && v.Feed == feed && v.Last >= of {
			receipt, at = new(*v), e.Offset
			return errFound
		}
		return nil
	})
	if errors.Is(err, errFound) {
		err = nil
	}
	return receipt, at, err
}

// roomsOfFeed returns the rooms to which all configurations of a feed were limited, or nil for all rooms. The log does
// not say what a feed selected that wrote a receipt before it had a configuration there.
func (a *API) roomsOfFeed(ctx context.Context, feed string, firstReceipt event.Offset) ([]event.RoomID, error) {
	var rooms []event.RoomID
	configured, limited := false, true
	changes := a.Index.Find(1, a.Pool.Node().Committed, auditindex.All{auditindex.Kinds(event.KindFeedSet)})
	err := changes.Each(ctx, a.Log, func(e *event.Envelope) error {
		if v, ok := e.Event.(*event.FeedSet); ok && v.Feed == feed {
			configured = configured || e.Offset < firstReceipt
			limited = limited && len(v.Info.Rooms) > 0 && len(v.Info.Categories) == 0
			rooms = append(rooms, v.Info.Rooms...)
		}
		return nil
	})
	if !configured || !limited {
		return nil, err
	}
	return rooms, err
}
