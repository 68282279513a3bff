package auditindex

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"parley/log/event"
)

// FurtherVersion is a version of a message that a selection lacks, although it has another version.
type FurtherVersion struct {
	Room event.RoomID
	event.Posting
	Selected event.MessageRef // the earliest version that the selection has
}

// FurtherVersions returns, ascending, the further versions of the messages whose corrections are the candidates. A
// legal hold covers them with the selected ones. They can be erased.
func (c Candidates) FurtherVersions(ctx context.Context, log Source, isSelected func(*event.Envelope) bool,
) (further []FurtherVersion, err error) {
	firstOf := map[event.Offset]event.Offset{} // by any version
	err = c.Skim(ctx, log, func(e *event.Envelope) error {
		if m, _ := event.MessageOf(e); m.Replaces.Offset != 0 {
			first := cmp.Or(firstOf[m.Replaces.Offset], m.Replaces.Offset)
			firstOf[first], firstOf[e.Offset] = first, first
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	selected := map[event.Offset]event.MessageRef{} // by the first version
	err = Of(slices.Sorted(maps.Keys(firstOf))...).Skim(ctx, log, func(e *event.Envelope) error {
		m, _ := event.MessageOf(e)
		ref, first := event.MessageRef{MessageID: m.ID, Offset: e.Offset}, firstOf[e.Offset]
		if isSelected(e) {
			selected[first] = cmp.Or(selected[first], ref)
			return nil
		}
		posting := event.Posting{MessageRef: ref, By: m.By, At: m.At}
		further = append(further, FurtherVersion{Room: e.Room, Posting: posting})
		return nil
	})
	for i := range further {
		further[i].Selected = selected[firstOf[further[i].Offset]]
	}
	return slices.DeleteFunc(further, func(version FurtherVersion) bool { return version.Selected.Offset == 0 }), err
}

// CorrectionsWithin returns the corrections up to an event that some people made in some rooms, and those that anybody
// made in further rooms. No people or no rooms means all; no further rooms means none.
func (x *Index) CorrectionsWithin(last event.Offset, people []event.Principal, rooms, furtherRooms []event.RoomID,
) Candidates {
	questions := []All{{Corrections(), People(people...), Rooms(rooms...)}}
	if len(furtherRooms) > 0 {
		questions = append(questions, All{Corrections(), Rooms(furtherRooms...)})
	}
	return x.Find(1, last, questions...)
}
