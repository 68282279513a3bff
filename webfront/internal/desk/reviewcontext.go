package desk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/views/reviews"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
	"parley/projections/chat/roles"
)

// ItemInContext is a review item with all that a reviewer needs for a verdict.
type ItemInContext struct {
	adminapi.ReviewDetails
	Surroundings

	id      event.ReviewItem
	author  event.Principal // the address at that time
	written event.Period    // from the first version to the last
	file    *flaggedFile    // nil unless the item is about the contents of a stored file
}

// HoldInfo returns a legal hold that keeps all versions of the text: one on all that its author wrote or received on
// these days. It has neither a room nor an exact time, because these would locate a reported message.
func (i *ItemInContext) HoldInfo() event.HoldInfo {
	return event.HoldInfo{
		Reason: "Preservation of records", Authors: []event.Principal{i.author}, WithRooms: true,
		From: i.written.Since / holds.Day * holds.Day, To: (i.written.Until/holds.Day+1)*holds.Day - 1,
	}
}

// ID returns the item's id.
func (i *ItemInContext) ID() event.ReviewItem { return i.id }

// InContext returns an item with some messages on either side.
func (r *Review) InContext(ctx context.Context, id event.ReviewItem, eachSide int) (ItemInContext, error) {
	item, err := r.Item(id)
	if err != nil {
		return ItemInContext{}, err
	}
	out := ItemInContext{id: id}
	if out.ReviewItem, err = r.summary(ctx, item); err != nil {
		return out, err
	}
	if out.file, err = r.fileOf(ctx, item); err != nil {
		return out, err
	}
	if out.Surroundings, err = r.surroundingsOf(ctx, out.file.messageOr(item), eachSide); err != nil {
		return out, err
	}
	if err := r.addOriginals(ctx, &out.Surroundings, item); err != nil {
		return out, err
	}
	if !r.Roles.May(roles.MessageRead) {
		out.dropRemovalReasons()
	}
	if out.Report, err = r.reportOf(ctx, item); err != nil {
		return out, err
	}
	_, roomExists := r.State.Room(item.Room)
	out.RoomRemoved = out.Room != "" && !roomExists
	if err := r.addTexts(&out, item); err != nil {
		return out, err
	}
	err = r.offerActions(&out, out.file.messageOr(item))
	if out.file != nil && !out.Erased { // a hold must keep the upload, its text and its message
		out.File, out.author = &out.file.ReviewFile, out.file.upload.By
		out.written = event.Period{Since: out.file.upload.At, Until: max(out.written.Until, item.WrittenAt)}
	}
	return out, err
}

// UpdateVerdicts adds the verdicts that an item has got since InContext returned it.
func (r *Review) UpdateVerdicts(ctx context.Context, shown *ItemInContext) error {
	item, err := r.Item(shown.id)
	if err != nil || len(item.Verdicts) == len(shown.Verdicts) {
		return err
	}
	shown.ReviewItem, err = r.summary(ctx, item)
	return err
}

// surroundingsOf returns no messages of a removed room, because they are erased with it.
func (r *Review) surroundingsOf(ctx context.Context, item *reviews.Item, eachSide int) (Surroundings, error) {
	none := Surroundings{Conversation: []Said{}, Thread: []Said{}}
	room, exists := r.State.Room(item.Room)
	if !exists {
		return none, nil
	}
	if item.MessageID == 0 {
		return r.AroundMoment(ctx, room, item.WrittenAt, eachSide)
	}
	found, err := r.AroundMessage(ctx, room, item.MessageID, eachSide)
	if errors.Is(err, chat.ErrNotFound) || err == nil && found.versionAt(item.Text) == nil {
		return none, nil // an import has made the removed room again, with other messages
	}
	return found, err
}

// dropRemovalReasons leaves out what administrators wrote for the audit log. That may name a reporter or an inquiry.
func (s *Surroundings) dropRemovalReasons() {
	for _, message := range s.Messages() {
		if message.Removal != nil {
			message.Removal.Reason = ""
		}
	}
}

// versionAt returns the version that was posted at an offset, or nil.
func (s *Surroundings) versionAt(offset event.Offset) *MessageVersion {
	for i := range s.Conversation {
		versions := s.Conversation[i].Versions()
		if n := slices.IndexFunc(versions, func(v MessageVersion) bool { return v.Offset == offset }); n >= 0 {
			return &versions[n]
		}
	}
	return nil
}

func (r *Review) reportOf(ctx context.Context, item *reviews.Item) (*adminapi.ReviewReport, error) {
	if !item.IsReport() {
		return nil, nil
	}
	e, reported, err := eventAt[*event.MessageReported](r.Desk, item.ID.Offset)
	if err != nil {
		return nil, err
	}
	note, err := r.noteAfter(ctx, e.Offset)
	if err != nil {
		return nil, err
	}
	reporter := r.actor(item.Reporter, e.At)
	report := &adminapi.ReviewReport{
		Reporter: reporter.By, ReporterName: reporter.Name, At: e.At.String(),
		Reason: reported.Report.Reason, ReviewNote: note,
	}
	report.Note = cmp.Or(reported.Report.Note, note.Note)
	if item.Repeats != 0 {
		report.Repeats = event.ReviewItem{Offset: item.Repeats}.String()
	}
	return report, nil
}

func (r *Review) verdictsOn(ctx context.Context, item *reviews.Item) ([]adminapi.ReviewVerdict, error) {
	verdicts := []adminapi.ReviewVerdict{}
	for _, offset := range item.Verdicts {
		e, reviewed, err := eventAt[*event.MessageReviewed](r.Desk, offset)
		if err != nil {
			return nil, err
		}
		note, err := r.noteOf(ctx, e, reviewed)
		if err != nil {
			return nil, err
		}
		reviewer := r.actor(e.By, e.At)
		verdicts = append(verdicts, adminapi.ReviewVerdict{
			Verdict: reviewed.Verdict, By: reviewer.By, Name: reviewer.Name, At: e.At.String(),
			ReviewNote: note, Bulk: reviewed.Bulk,
		})
	}
	return verdicts, nil
}

// noteOf returns the note of a verdict. That on a report is in the next event, if there is one.
func (r *Review) noteOf(
	ctx context.Context, e *event.Envelope, verdict *event.MessageReviewed,
) (adminapi.ReviewNote, error) {
	if verdict.OfReport {
		return r.noteAfter(ctx, e.Offset)
	}
	return r.unlessErased(ctx, e, verdict.Note)
}

// unlessErased also withholds a removed note that is still on the disk, because a feed has not delivered it.
func (r *Review) unlessErased(ctx context.Context, e *event.Envelope, note string) (adminapi.ReviewNote, error) {
	if note == "" {
		return adminapi.ReviewNote{NoteErased: e.Erased}, nil
	}
	if erasure, err := r.erasureOf(ctx, e.Offset); err != nil || erasure != nil {
		return adminapi.ReviewNote{NoteErased: true}, err
	}
	return adminapi.ReviewNote{Note: note}, nil
}

// noteAfter returns the note of the report, or of the verdict on a report, at an offset.
func (r *Review) noteAfter(ctx context.Context, offset event.Offset) (adminapi.ReviewNote, error) {
	if offset >= r.State.Offset() {
		return adminapi.ReviewNote{}, nil
	}
	next, err := r.event(offset + 1)
	if err != nil {
		return adminapi.ReviewNote{}, err
	}
	if noted, ok := next.Event.(*event.ReportNoted); ok {
		return r.unlessErased(ctx, next, noted.Note)
	}
	return adminapi.ReviewNote{}, nil
}

// eventAt reads an event whose kind is known.
func eventAt[T event.Event](d *Desk, offset event.Offset) (e *event.Envelope, content T, err error) {
	if e, err = d.event(offset); err != nil {
		return nil, content, err
	}
	content, ok := e.Event.(T)
	if !ok {
		return nil, content, fmt.Errorf("event %d is a %s, and not a %T", offset, e.Kind(), content)
	}
	return e, content, nil
}
