package desk

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"parley/internal/past/recipients"
	"parley/internal/text/textkinds"
	"parley/internal/views/auditindex"
	"parley/log/event"
)

// The kinds of what people write beside messages.
const (
	KindRoomChange = "room_change"
	KindUpload     = "upload"
	KindText       = "text" // any other text that is declared as searched
	KindBlocked    = "blocked"
)

// Other describes an entry of a search or a conversation that is no message. It is empty for a message.
type Other struct {
	Kind    string     `json:"kind,omitempty" doc:"if it is no message: room_change, upload, blocked or text"`
	Changed []RoomText `json:"changed,omitempty" doc:"of a room_change; text has the same for people"`
}

// RoomText is a text that somebody gave to a room.
type RoomText struct {
	Field string `json:"field" doc:"name, topic or description"`
	Text  string `json:"text" doc:"empty: it was cleared"`
}

// OtherText is something that somebody wrote and that is no message: a name, topic or description of a room,
// a blocked or other text, or an upload that was never posted.
type OtherText struct {
	SearchHit
	Author  event.Principal // the address at that time
	Written event.Time
	Texts   []string // what a search looks at

	creates bool // the event created the room
}

// ReceivedIn reports whether the text is among what some people received. As in an export, they do not receive the
// names, topics and descriptions of rooms. Nobody receives a blocked text.
func (t *OtherText) ReceivedIn(byOthers recipients.Received) bool {
	return t.Kind != KindRoomChange && t.Kind != KindBlocked && byOthers.Has(t.Room, t.Offset)
}

func isSearched(k *textkinds.Kind) bool { return k.Searched == textkinds.AsOtherText }

var searchedEvents = textkinds.Events(isSearched)

// SearchedTexts returns all versions of the texts that are declared as textkinds.AsOtherText, oldest first. They are
// those of some rooms, or with no rooms all, including those of removed rooms. Each event is one entry.
func (d *Desk) SearchedTexts(ctx context.Context, rooms []event.RoomID) ([]OtherText, error) {
	return d.textsOf(ctx, rooms, searchedEvents...)
}

// textsOf is SearchedTexts for some kinds of events.
func (d *Desk) textsOf(ctx context.Context, rooms []event.RoomID, kinds ...event.Kind) ([]OtherText, error) {
	asked := map[event.RoomID]bool{}
	for _, room := range rooms {
		asked[room] = room != ""
	}
	var out []OtherText
	candidates := []auditindex.All{{auditindex.Rooms(rooms...), auditindex.Kinds(kinds...)}}
	if slices.Contains(kinds, event.KindContentMatched) { // the index has no room for a match
		candidates = append(candidates, auditindex.All{auditindex.Kinds(event.KindContentMatched)})
	}
	latest := map[event.RoomID]roomTexts{}
	err := d.each(ctx, 1, d.State.Offset(), func(e *event.Envelope) error {
		if !slices.Contains(kinds, e.Kind()) || len(rooms) > 0 && !asked[textkinds.RoomOf(e)] {
			return nil
		}
		switch e.Event.(type) {
		case *event.RoomCreated, *event.RoomChanged:
			room := latest[e.Room]
			room.apply(e, func(written *event.Envelope, text RoomText) { out = d.addRoomText(out, written, text) })
			latest[e.Room] = room
		case *event.RoomRemoved: // it only repeats the name
		default:
			if text := d.declaredText(e); len(text.Texts) > 0 {
				out = append(out, text)
			}
		}
		return nil
	}, candidates...)
	for i := range out {
		if room := out[i].Room; room != "" {
			_, exists := d.State.Room(room)
			out[i].RoomName, out[i].RoomRemoved = latest[room].name, !exists
		}
	}
	return out, err
}

// roomTexts follows the name, the topic and the description of a room through its events.
type roomTexts struct {
	name  string
	texts [2]string // the topic and the description
	// erasedIn has the erased event in which each of them was written. A later event can repeat the text.
	erasedIn [2]*event.Envelope
}

// apply passes each text that an event is the first to show to found, with the event in which it was written.
func (r *roomTexts) apply(e *event.Envelope, found func(written *event.Envelope, text RoomText)) {
	var info event.RoomInfo
	var isNew [2]bool
	switch v := e.Event.(type) {
	case *event.RoomCreated:
		*r, info, isNew = roomTexts{}, v.Info, [2]bool{v.NewTopic, v.NewDescription}
		if info.Direct != 0 { // the pool has made up the name
			r.name = info.Name
		}
	case *event.RoomChanged:
		info, isNew = v.Info, [2]bool{v.NewTopic, v.NewDescription}
	}
	if info.Name != r.name {
		r.name = info.Name
		found(e, RoomText{"name", info.Name})
	}
	for i, text := range []RoomText{{"topic", info.Topic}, {"description", info.Description}} {
		if e.Erased {
			if isNew[i] {
				r.erasedIn[i] = new(*e)
			}
			continue
		}
		if !isNew[i] && r.erasedIn[i] != nil {
			found(r.erasedIn[i], text)
		} else if isNew[i] || text.Text != r.texts[i] { // events before format 0.3 do not say what is new
			found(e, text)
		}
		r.texts[i], r.erasedIn[i] = text.Text, nil
	}
}

// addRoomText adds a text to the entry of an event, in a list that is sorted by offset.
func (d *Desk) addRoomText(list []OtherText, e *event.Envelope, text RoomText) []OtherText {
	byOffset := func(t OtherText, offset event.Offset) int { return cmp.Compare(t.Offset, offset) }
	i, exists := slices.BinarySearchFunc(list, e.Offset, byOffset)
	if !exists {
		return slices.Insert(list, i, d.roomChange(e, []RoomText{text}))
	}
	list[i].setChanged(append(list[i].Changed, text))
	return list
}

// declaredText returns the entry for an event. It is empty if the event has no text that is searched.
func (d *Desk) declaredText(e *event.Envelope) OtherText {
	var texts []string
	var kind *textkinds.Kind
	for text := range textkinds.Of(e) {
		if isSearched(text.Kind) {
			texts, kind = append(texts, text.Value), text.Kind
		}
	}
	if kind == nil {
		return OtherText{}
	}
	entry, label := d.otherText(textkinds.RoomOf(e), e.By, e.At, e.Offset), e.Kind().String()
	entry.Kind = KindText
	switch kind {
	case textkinds.BlockedTexts:
		entry.Kind, label = KindBlocked, "blocked, never posted"
	case textkinds.Profiles:
		entry.RoomName = event.ProfilesName
	}
	entry.Text, entry.Texts = "["+label+"] "+strings.Join(texts, "; "), texts
	return entry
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
