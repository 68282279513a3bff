package admin

import (
	"context"
	"errors"

	"parley/internal/past/recipients"
	"parley/webfront/admin/core"
	"parley/webfront/internal/desk"
)

// maxReadToCount is how many messages a search reads to count further hits, if the search index cannot.
const maxReadToCount = 20_000

// furtherHits returns the core.FurtherHits of a search whose words were given as typed.
func (a *API) furtherHits(l *listing, typed string) core.FurtherHits {
	return func(ctx context.Context, among recipients.Received) (int, bool, error) {
		if l.own.Typed == nil || a.Search == nil {
			return a.readFurtherHits(ctx, l, among)
		}
		d, q := a.core.Desk(), desk.Question{Query: l.own.Query, InFiles: l.own.InFiles}
		d.State, q.Text = l.state, typed
		return d.FurtherHits(ctx, q, among)
	}
}

func (a *API) readFurtherHits(ctx context.Context, l *listing, among recipients.Received,
) (hits int, complete bool, err error) {
	errEnough := errors.New("enough messages were read")
	read := 0
	for _, id := range among.Rooms() {
		room, _ := l.state.Room(id)
		candidates := func(yield func(core.StoredMessage, error) bool) {
			for m, err := range a.core.Messages(ctx, l.state, id, 1, room.LastMessage) {
				if read++; read > maxReadToCount {
					err = errEnough
				}
				isFurther := among.Has(id, m.Offset) && !l.people.Has(m.By, m.At)
				if (err != nil || isFurther) && !yield(m, err) {
					return
				}
			}
		}
		for _, err := range l.anybody.Of(l.state, candidates) {
			if errors.Is(err, errEnough) {
				return hits, false, nil
			}
			if err != nil {
				return 0, false, err
			}
			hits++
		}
	}
	return hits, true, nil
}
