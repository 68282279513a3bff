package desk

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

// Said is a message with all that became of it. Its MessageVersion is the last one; the conversation has it at the time of the first.
type Said struct {
	Actor
	MessageVersion
	InThread
	Earlier []MessageVersion `json:"earlier,omitempty" doc:"the versions before this one, oldest first"`
	Removal *Removal         `json:"removal,omitempty"`

	Pinned    bool             `json:"pinned,omitempty" doc:"now; not told for a moment of the past"`
	Reactions []event.Reaction `json:"reactions,omitempty" doc:"the same"`

	Other

	// Changes of the room's texts since the message before, and after the room's last message.
	changesBefore, changesAfter []Said

	// Of the first version.
	place       history.Place
	posted      event.Time
	firstOffset event.Offset
}

// Removal says who removed or hid a message.
type Removal struct {
	Actor
	At     string `json:"at"`
	How    string `json:"how" doc:"removed; replaced: by the text that it has now; expired: by the retention of its category; hidden: from users only"`
	Days   uint64 `json:"days,omitempty" doc:"of that retention"`
	Reason string `json:"reason,omitempty"`
}

// Window says which part of a conversation is wanted. Without an id it is the end.
type Window struct {
	Around, Before, After uint64     // the id of any version of a message; at most one is set
	Thread                uint64     // only the thread of this message, from its beginning or from After
	At                    event.Time // nothing that was posted or edited later; 0: now
	Size                  int        // messages in one direction
}

// Conversation returns a part of a room in the order of posting.
func (d *Desk) Conversation(ctx context.Context, of chat.Room, w Window) (Part, error) {
	r, err := d.open(ctx, of)
	if err != nil {
		return Part{}, err
	}
	if w.Thread != 0 {
		return r.thread(ctx, w)
	}
	found, err := r.messagesIn(ctx, w)
	if err != nil {
		return Part{}, err
	}
	part, err := r.withChanges(ctx, found.Messages, w)
	part.Earlier, part.Later = found.Earlier, found.Later
	return part, err
}

func (r *room) messagesIn(ctx context.Context, w Window) (Part, error) {
	var err error
	before, after := history.During(0, w.At), history.During(0, w.At)
	id := cmp.Or(w.Around, w.Before, w.After)
	if id != 0 {
		all, err := r.versions(ctx, id)
		if err != nil {
			return Part{}, err
		}
		p := all[0].Place()
		if before.Has(p) {
			before.Last = p.Previous()
		}
		if after.First = p; w.After != 0 {
			after.First = p.Next()
		}
	}
	part := Part{Messages: []Said{}}
	if w.After == 0 {
		if part.Messages, part.Earlier, err = r.page(ctx, before, true, w); err != nil {
			return Part{}, err
		}
		slices.Reverse(part.Messages)
	}
	if w.Around != 0 {
		w.Size = max(w.Size, 1)
	}
	if w.Around != 0 || w.After != 0 {
		var later []Said
		later, part.Later, err = r.page(ctx, after, false, w)
		part.Messages = append(part.Messages, later...)
	}
	return part, err
}

// page returns the first messages of a span, or with back the last ones, and whether the span has more.
func (r *room) page(ctx context.Context, in history.Span, back bool, w Window) (_ []Said, more bool, err error) {
	size := w.Size
	w.Size++
	found, err := r.walk(ctx, []Said{}, in, back, w)
	return found[:min(size, len(found))], len(found) > size, err
}

// errFound ends a walk through the log.
var errFound = errors.New("found")

// Sharing returns the id of the first message of a room that has a file, which somebody uploaded at an offset.
func (d *Desk) Sharing(ctx context.Context, room event.RoomID, file event.FileID, uploaded event.Offset) (id uint64, err error) {
	err = d.each(ctx, uploaded, d.State.Offset(), func(e *event.Envelope) error {
		if m, ok := event.MessageOf(e); ok && e.Room == room && slices.ContainsFunc(m.Links, func(l event.Link) bool {
			linked, _ := chat.ParseFileURI(l.URI)
			return linked == file
		}) {
			id = m.ID
			return errFound
		}
		return nil
	}, auditindex.All{auditindex.Rooms(room), auditindex.Kinds(event.KindPosted, event.KindMessageImported)})
	if id != 0 {
		return id, nil
	}
	return 0, cmp.Or[error](err, chat.Refuse(chat.CodeNotFound, "no message has this file any more"))
}

// walk appends the first messages of a span, or with back the last ones.
func (r *room) walk(ctx context.Context, out []Said, in history.Span, back bool, w Window) ([]Said, error) {
	for end := len(out) + w.Size; len(out) < end; {
		places, err := r.places(in, back, end-len(out))
		if err = cmp.Or(err, ctx.Err()); err != nil || len(places) == 0 {
			return out, err
		}
		for _, p := range places {
			if back {
				in.Last = p.Previous()
			} else {
				in.First = p.Next()
			}
			if p.ID > r.LastMessage {
				continue
			}
			all, err := r.versions(ctx, p.ID)
			if err != nil {
				return nil, err
			}
			if all[0].ID != p.ID {
				continue
			}
			m, err := r.said(all, w.At)
			if err != nil {
				return nil, err
			}
			out = append(out, m)
		}
	}
	return out, nil
}

// said returns a message as it was at a time, 0 for now. A text that was removed is not shown for any time.
func (r *room) said(all []version, at event.Time) (out Said, err error) {
	out.Actor = r.actor(all[0].By, all[0].At)
	out.place, out.posted, out.firstOffset = all[0].Place(), all[0].At, all[0].Offset
	for i, v := range all {
		if at != 0 && v.At > at && i > 0 {
			break
		}
		if v.removed != nil {
			v.DropBody()
			if out.Removal, err = r.removal(v.removed); err != nil {
				return out, err
			}
			if x, ok := v.last.Event.(*event.MessagesRemoved); ok && x.Replaced && !v.Hidden {
				v.Text, v.ByAdmin = x.Text, true
			} else if out.Removal.How == "replaced" {
				out.Removal.How = "removed"
			}
			v.Hidden = false
		} else if v.Hidden = v.Hidden && (at == 0 || v.hid.At <= at); v.Hidden {
			if out.Removal, err = r.removal(v.hid); err != nil {
				return out, err
			}
		}
		if i > 0 {
			out.Earlier = append(out.Earlier, out.MessageVersion)
		}
		out.MessageVersion = r.readVersionOf(&v.Message, v.unlogged)
	}
	if out.InThread, err = r.inThread(r.ID, all[0].ID); err != nil {
		return out, err
	}
	if at != 0 {
		out.Replies = 0
	}
	if at == 0 && out.Removal == nil {
		out.Pinned = r.State.IsPinned(r.ID, all[0].ID)
		out.Reactions, err = r.timeline.AllReactions(r.ID, all[0].ID)
	}
	return out, err
}

func (d *Desk) removal(e *event.Envelope) (*Removal, error) {
	reason, err := d.reasonOf(e)
	out := &Removal{Actor: d.actor(e.By, e.At), At: e.At.String(), How: howRemoved(e), Reason: reason}
	if v, ok := e.Event.(*event.MessagesPurged); ok {
		out.Days = v.Days
	}
	return out, err
}

// howRemoved returns Removal.How for an event.
func howRemoved(e *event.Envelope) string {
	if v, ok := e.Event.(*event.MessagesPurged); ok && v.Days > 0 {
		return "expired"
	}
	if v, ok := e.Event.(*event.MessagesRemoved); ok && v.Replaced {
		return "replaced"
	}
	if e.Kind() == event.KindMessagesHidden {
		return "hidden"
	}
	return "removed"
}

// Shown lists the versions whose authors' texts are in a conversation.
func Shown(room event.RoomID, list []Said) []event.Hit {
	out := []event.Hit{}
	for i := range list {
		for _, v := range list[i].Versions() {
			if !v.Withdrawn && (v.Text != "" || len(v.Files) > 0) {
				out = append(out, event.Hit{Room: room, MessageID: v.ID})
			}
		}
	}
	return out
}
