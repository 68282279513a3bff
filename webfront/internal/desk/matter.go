package desk

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"parley/internal/admin/objects"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat/holds"
)

// Matter returns the terms, marks and exports of a legal hold. Those of an earlier hold with its name do not count.
func (d *Desk) Matter(ctx context.Context, hold *holds.Hold) (objects.Matter, error) {
	matter := objects.Matter{Hold: hold.Name, Marks: []objects.MarkInMatter{}, Exports: []objects.MatterExport{}}
	marks := markedMessages{}
	kinds := auditindex.Kinds(event.KindHoldTermsSet, event.KindHoldMarksSet, event.KindHoldExported)
	var exports []event.Envelope
	err := d.each(ctx, hold.Since, d.State.Offset(), func(e *event.Envelope) error {
		switch v := e.Event.(type) {
		case *event.HoldTermsSet:
			if v.Hold == hold.Name {
				matter.Terms, matter.TermsErased = v.Terms, e.Erased
			}
		case *event.HoldMarksSet:
			if v.Hold == hold.Name {
				marks.apply(e, v)
			}
		case *event.HoldExported:
			if v.Hold == hold.Name {
				exports = append(exports, *e)
			}
		}
		return nil
	}, auditindex.All{kinds})
	if err != nil {
		return objects.Matter{}, err
	}
	for _, mark := range slices.SortedFunc(maps.Values(marks), compareMarks) {
		room, _ := d.State.Room(mark.Room)
		mark.RoomName = room.Info.Name
		matter.Marks = append(matter.Marks, mark)
	}
	for _, e := range slices.Backward(exports) {
		export, err := d.exportOfMatter(&e)
		if err != nil {
			return objects.Matter{}, err
		}
		matter.Exports = append(matter.Exports, export)
	}
	return matter, nil
}

type markedMessages map[event.Hit]objects.MarkInMatter

func (marks markedMessages) apply(e *event.Envelope, set *event.HoldMarksSet) {
	for _, id := range set.Messages {
		message := event.Hit{Room: set.InRoom, MessageID: id}
		if set.Mark == "" {
			delete(marks, message)
			continue
		}
		marks[message] = objects.MarkInMatter{Room: set.InRoom, MessageID: id, Mark: set.Mark, Reason: set.Reason,
			By: e.By, At: e.At.String()}
	}
}

func compareMarks(x, y objects.MarkInMatter) int {
	return cmp.Or(cmp.Compare(x.Room, y.Room), cmp.Compare(x.MessageID, y.MessageID))
}

// exportOfMatter describes an event.HoldExported. Its texts are in the record of the read, which can be erased.
func (d *Desk) exportOfMatter(e *event.Envelope) (objects.MatterExport, error) {
	exported := e.Event.(*event.HoldExported)
	export := objects.MatterExport{At: e.At.String(), By: e.By, Format: exported.Format, Offset: exported.Read}
	record, err := d.event(exported.Read)
	if err != nil {
		return export, err
	}
	if read, ok := record.Event.(*event.AdminRead); ok {
		export.Purpose, export.Terms = read.Purpose, read.Scope().Words
	}
	return export, nil
}
