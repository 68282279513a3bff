package desk

import (
	"context"
	"strings"

	"parley/internal/past/recipients"
	"parley/internal/views/auditindex"
	"parley/log/event"
)

// The kinds of what people write beside messages.
const (
	KindRoomChange = "room_change"
	KindUpload     = "upload"
	KindText       = "text" // of a kind of event with only event.ContentRoomText
)

// Other describes an entry of a search or a conversation that is no message. It is empty for a message.
type Other struct {
	Kind    string     `json:"kind,omitempty" doc:"with all_texts, if it is no message: room_change, upload or text"`
	Changed []RoomText `json:"changed,omitempty" doc:"of a room_change; text has the same for people"`
}

// RoomText is a text that somebody gave to a room.
type RoomText struct {
	Field string `json:"field" doc:"name, topic or description"`
	Text  string `json:"text" doc:"empty: it was cleared"`
}

// OtherText is something that somebody wrote and that is no message: a name, topic or description of a room,
// another text in a room, or an upload that was never posted.
type OtherText struct {
	SearchHit
	Author  event.Principal // the address at that time
	Written event.Time
	Texts   []string // what a search looks at

	creates bool // the event created the room
}

// ReceivedIn reports whether the text is among what some people received. As in an export, they do not receive the
// names, topics and descriptions of rooms.
func (t *OtherText) ReceivedIn(byOthers recipients.Received) bool {
	return t.Kind != KindRoomChange && byOthers.Has(t.Room, t.Offset)
}

// RoomTexts returns all versions of the names, topics and descriptions of some rooms, or of all rooms, including
// removed ones, oldest first. An event that changes several of them is one entry. Erased texts are left out.
// It includes the texts of all other kinds with event.ContentRoomText.
func (d *Desk) RoomTexts(ctx context.Context, rooms []event.RoomID) ([]OtherText, error) {
	asked := map[event.RoomID]bool{}
	for _, room := range rooms {
		asked[room] = true
	}
	var out []OtherText
	kinds := event.KindsWith(func(t event.KindTraits) bool { return t.Content.Has(event.ContentRoomText) })
	latest := map[event.RoomID]event.RoomInfo{}
	err := d.each(ctx, 1, d.State.Offset(), func(e *event.Envelope) error {
		if len(rooms) > 0 && !asked[e.Room] {
			return nil
		}
		var before, after event.RoomInfo
		switch v := e.Event.(type) {
		case *event.RoomCreated:
			after = v.Info
			if after.Direct != 0 { // the pool has made up the name
				before.Name = after.Name
			}
		case *event.RoomChanged:
			before, after = latest[e.Room], v.Info
		default:
			if texts := event.RoomTexts(e.Event); len(texts) > 0 {
				out = append(out, d.roomText(e, texts))
			}
			return nil
		}
		if e.Erased {
			after.Topic, after.Description = before.Topic, before.Description
		}
		latest[e.Room] = after
		if changed := changedTexts(&before, &after); len(changed) > 0 {
			out = append(out, d.roomChange(e, changed))
		}
		return nil
	}, auditindex.All{auditindex.Rooms(rooms...), auditindex.Kinds(kinds...)})
	for i := range out {
		_, exists := d.State.Room(out[i].Room)
		out[i].RoomName, out[i].RoomRemoved = latest[out[i].Room].Name, !exists
		if out[i].Room == "" {
			out[i].RoomName, out[i].RoomRemoved = event.ProfilesName, false
		}
	}
	return out, err
}

func changedTexts(before, after *event.RoomInfo) []RoomText {
	var changed []RoomText
	if after.Name != before.Name {
		changed = append(changed, RoomText{"name", after.Name})
	}
	if after.Topic != before.Topic {
		changed = append(changed, RoomText{"topic", after.Topic})
	}
	if after.Description != before.Description {
		changed = append(changed, RoomText{"description", after.Description})
	}
	return changed
}

func (d *Desk) roomText(e *event.Envelope, texts []string) OtherText {
	text := d.otherText(e.Room, e.By, e.At, e.Offset)
	text.Kind, text.Text, text.Texts = KindText, "["+e.Kind().String()+"] "+strings.Join(texts, "; "), texts
	return text
}

func (d *Desk) roomChange(e *event.Envelope, changed []RoomText) OtherText {
	text := d.otherText(e.Room, e.By, e.At, e.Offset)
	text.creates = e.Kind() == event.KindRoomCreated
	text.setChanged(changed)
	return text
}

func (t *OtherText) setChanged(changed []RoomText) {
	var described []string
	t.Texts = nil
	for _, c := range changed {
		t.Texts = append(t.Texts, c.Text)
		if c.Text == "" {
			described = append(described, "[room "+c.Field+" cleared]")
		} else {
			described = append(described, "[room "+c.Field+"] "+c.Text)
		}
	}
	t.Other, t.Text = Other{KindRoomChange, changed}, strings.Join(described, " ")
}

// Upload returns the entry for a file that was uploaded and never posted. The pool knows only its id and extension,
// because the name of a file is a part of the message that shares it.
func (d *Desk) Upload(room event.RoomID, by event.Principal, at event.Time, o event.Offset, f SharedFile) OtherText {
	text := d.otherText(room, by, at, o)
	current, exists := d.State.Room(room)
	text.RoomName, text.RoomRemoved = current.Info.Name, !exists
	text.Kind, text.Text = KindUpload, "[uploaded, never posted] "+f.Name
	text.Files, text.Texts = []SharedFile{f}, []string{f.Name}
	return text
}

func (d *Desk) otherText(room event.RoomID, by event.Principal, at event.Time, o event.Offset) OtherText {
	hit := SearchHit{Room: room, Actor: d.actor(by, at), MessageVersion: MessageVersion{Offset: o, At: at.String()}}
	hit.posted = d.placed(o, at)
	return OtherText{SearchHit: hit, Author: by, Written: at}
}
