package disclosure

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"parley/compliance/proof/contents"
	"parley/internal/export/rsmf"
	"parley/internal/views/auditindex"
	"parley/log/event"
)

// findRestored finds the rooms that were removed and created again during the case, if its files link messages by id.
func (w *writing) findRestored(ctx context.Context) error {
	if w.Settings.Adapter != rsmf.Name && !w.WithPage {
		return nil
	}
	removed := map[event.RoomID]event.Offset{}
	removals := w.index.Find(w.Asked().First, w.Last, auditindex.All{auditindex.Kinds(event.KindRoomRemoved)})
	err := removals.Skim(ctx, w.Log, func(e *event.Envelope) error {
		if e.Kind() == event.KindRoomRemoved && removed[e.Room] == 0 {
			removed[e.Room] = e.Offset
		}
		return nil
	})
	if err == nil && len(removed) > 0 {
		w.restored, w.about.Restored = contents.Restorations{}, contents.Restorations{}
		creations := w.index.Find(w.Asked().First, w.Last, auditindex.All{
			auditindex.Kinds(event.KindRoomCreated), auditindex.Rooms(slices.Sorted(maps.Keys(removed))...)})
		err = creations.Skim(ctx, w.Log, func(e *event.Envelope) error {
			if e.Kind() == event.KindRoomCreated && removed[e.Room] != 0 && removed[e.Room] < e.Offset {
				w.restored[e.Room] = append(w.restored[e.Room], e.Offset)
			}
			return nil
		})
	}
	if err != nil {
		return fmt.Errorf("find the rooms that were restored: %w", err)
	}
	return nil
}
