package admin

// This file adds to a search within a legal hold the further versions of its messages.

import (
	"iter"
	"net/http"

	"parley/log/event"
	"parley/webfront/admin/core"
	"parley/webfront/internal/desk"
)

// findFurtherVersions sets those of a listing that have its words, and records that they are read.
func (a *API) findFurtherVersions(r *http.Request, l *listing) error {
	d := a.core.Desk()
	d.State = l.state
	asked := desk.Question{Query: l.own.Query, Rooms: l.roomIDs(), Hold: l.hold}
	versions, err := d.FurtherVersions(r.Context(), asked, l.byOthers)
	if err != nil {
		return err
	}
	ids, isFurther := map[event.RoomID][]uint64{}, map[event.Offset]bool{}
	for _, version := range versions {
		ids[version.Room] = append(ids[version.Room], version.MessageID)
		isFurther[version.Offset] = true
	}
	var shown []event.Hit
	l.further = map[event.RoomID][]core.StoredMessage{}
	for id := range ids {
		room, exists := l.state.Room(id)
		if !exists {
			continue
		}
		sel := l.anybody
		sel.IDs, sel.Query.From, sel.Query.To = ids[id], 0, 0
		for m, err := range sel.Of(l.state, a.core.ByTime(r.Context(), l.state, room, sel)) {
			if err != nil {
				return err
			}
			if isFurther[m.Offset] { // a restored room repeats ids
				l.further[id] = append(l.further[id], m)
				shown = append(shown, event.Hit{Room: id, MessageID: m.ID})
			}
		}
	}
	return a.core.RecordOriginals(r, shown)
}

// mergeByTime returns the messages of two sources that are in the order of posting, each message once.
func mergeByTime(selected iter.Seq2[core.StoredMessage, error], further []core.StoredMessage,
) iter.Seq2[core.StoredMessage, error] {
	return func(yield func(core.StoredMessage, error) bool) {
		rest := further
		for m, err := range selected {
			for ; err == nil && len(rest) > 0 && rest[0].Place().Compare(m.Place()) <= 0; rest = rest[1:] {
				if rest[0].Offset != m.Offset && !yield(rest[0], nil) {
					return
				}
			}
			if !yield(m, err) {
				return
			}
		}
		for _, m := range rest {
			if !yield(m, nil) {
				return
			}
		}
	}
}
