package exporter

import (
	"context"
	"iter"
	"slices"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

// one returns a message, also a hidden one, or nothing.
func (e *exporter) one(ctx context.Context, room event.RoomID, id uint64) ([]history.Message, error) {
	list, err := e.messages(ctx, room, id, id)
	if len(list) == 0 && err == nil && e.sel.Hidden != nil {
		return e.sel.Hidden(ctx, room, id, id)
	}
	return list, err
}

// versionOf names the message of a hidden older version. It is nil for other messages, and if that message is gone.
func (e *exporter) versionOf(ctx context.Context, room event.RoomID, m *history.Message,
) (*exportformat.FirstVersion, error) {
	if m.VersionOf == 0 {
		return nil, nil
	}
	first, err := e.one(ctx, room, m.VersionOf)
	if len(first) == 0 {
		return nil, err
	}
	return &exportformat.FirstVersion{MessageID: first[0].IDInFile(), PostedAt: e.date(first[0].Place().At)}, err
}

// HiddenByID yields the hidden messages of a room in the order of their ids. It reads one page of ids at a time.
func HiddenByID(ctx context.Context, read History, r chat.Room) iter.Seq2[history.Message, error] {
	return func(yield func(history.Message, error) bool) {
		for first, last := range r.IDPages(1, r.LastMessage, PageMessages) {
			page, err := read(ctx, r.ID, first, last)
			if err != nil {
				yield(history.Message{}, err)
				return
			}
			for _, m := range page {
				if !yield(m, nil) {
					return
				}
			}
		}
	}
}

// hiddenByPlace yields the hidden messages of a room in the order of posting. That order differs from the order of
// the ids only after an import. It then sorts their places, and reads each message when its turn has come.
func hiddenByPlace(ctx context.Context, read History, r chat.Room) iter.Seq2[history.Message, error] {
	if r.LastImported == 0 {
		return HiddenByID(ctx, read, r)
	}
	return func(yield func(history.Message, error) bool) {
		var places []history.Place
		for m, err := range HiddenByID(ctx, read, r) {
			if err != nil {
				yield(m, err)
				return
			}
			places = append(places, m.Place())
		}
		slices.SortFunc(places, history.Place.Compare)
		for _, place := range places {
			found, err := read(ctx, r.ID, place.ID, place.ID)
			if err != nil {
				yield(history.Message{}, err)
				return
			}
			if len(found) > 0 && !yield(found[0], nil) {
				return
			}
		}
	}
}

// withHidden puts the hidden messages of a room at their places among the others.
func (e *exporter) withHidden(ctx context.Context, r chat.Room,
	others iter.Seq2[history.Message, error]) iter.Seq2[history.Message, error] {
	if e.sel.Hidden == nil {
		return others
	}
	return func(yield func(history.Message, error) bool) {
		next, stop := iter.Pull2(hiddenByPlace(ctx, e.sel.Hidden, r))
		defer stop()
		hidden, hiddenErr, more := next()
		yieldHiddenBefore := func(place history.Place) bool {
			for more && (hiddenErr != nil || hidden.Place().Compare(place) < 0) {
				if !yield(hidden, hiddenErr) {
					return false
				}
				hidden, hiddenErr, more = next()
			}
			return true
		}
		for m, err := range others {
			if !yieldHiddenBefore(m.Place()) {
				return
			}
			if more && hidden.ID == m.ID { // it was hidden just now
				continue
			}
			if !yield(m, err) {
				return
			}
		}
		yieldHiddenBefore(history.During(0, 0).Last)
	}
}
