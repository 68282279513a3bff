package traces

import (
	"context"
	"maps"
	"slices"

	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/forwards"
	"parley/projections/history"
)

// KeptVersions returns what legal holds keep in a room only because they cover another version of the same message.
// keeps is what they cover. A minimum retention among the keeps is ignored, because it applies to each version alone.
// The state knows no versions, so whoever plans an erasure must ask here. The cost follows the room's edits.
func (f *Finder) KeptVersions(ctx context.Context, s *chat.State, room event.RoomID, keeps []event.Keep,
) ([]event.Keep, error) {
	keeps = slices.DeleteFunc(slices.Clone(keeps), func(k event.Keep) bool { return k.Hold == "" })
	if f == nil || len(keeps) == 0 {
		return nil, nil
	}
	edited, err := f.editedMessages(ctx, s, room)
	if err != nil {
		return nil, err
	}
	kept := map[string][]event.Offset{}
	for _, versions := range edited {
		for hold, covered := range coveredByHold(keeps, versions) {
			for _, version := range versions {
				if !covered[version.offset] {
					kept[hold] = append(kept[hold], version.offset)
				}
			}
		}
	}
	return forwards.KeepsOfOffsets(kept), nil
}

// coveredByHold returns the versions that each hold covers, if it covers any.
func coveredByHold(keeps []event.Keep, versions []storedVersion) map[string]map[event.Offset]bool {
	covered := map[string]map[event.Offset]bool{}
	for i := range keeps {
		for _, version := range versions {
			if keep := &keeps[i]; keep.Covers(version.offset, version.by, version.at) {
				if covered[keep.Hold] == nil {
					covered[keep.Hold] = map[event.Offset]bool{}
				}
				covered[keep.Hold][version.offset] = true
			}
		}
	}
	return covered
}

// storedVersion is a version of a message, with its id.
type storedVersion struct {
	trace
	id uint64
}

// editedMessages returns the versions of the messages that have several, by the id of the first version. It goes by
// ids, because an imported version need not know the offset of another.
func (f *Finder) editedMessages(ctx context.Context, s *chat.State, id event.RoomID,
) (map[uint64][]storedVersion, error) {
	room, exists := s.Room(id)
	if !exists {
		return nil, nil
	}
	edited := map[uint64][]storedVersion{}
	add := func(first uint64, m *history.Message) {
		edited[first] = append(edited[first], storedVersion{trace{offset: m.Offset, by: m.By, at: m.At}, m.ID})
	}
	corrections := f.Postings.Find(1, s.Offset(), auditindex.All{auditindex.Rooms(id), auditindex.Corrections()})
	err := corrections.Skim(ctx, f.Log, func(e *event.Envelope) error {
		if m, _ := event.MessageOf(e); e.Room == id && m.Replaces.Any() && !e.Erased {
			add(m.Replaces.Original(), new(history.Of(e)))
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	for first, last := range room.IDPages(1, room.LastImported, pageIDs) {
		hidden, err := f.Hidden(ctx, s, id, first, last)
		if err != nil {
			return nil, err
		}
		for i := range hidden {
			if hidden[i].VersionOf != 0 {
				add(hidden[i].VersionOf, &hidden[i])
			}
		}
	}
	for _, first := range slices.Sorted(maps.Keys(edited)) {
		stored, err := f.storedMessages(ctx, s, id, first, first)
		if err != nil {
			return nil, err
		}
		for i := range stored {
			add(first, &stored[i])
		}
	}
	return edited, nil
}
