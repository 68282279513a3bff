package view

import (
	"cmp"
	"time"

	"parley/internal/front/access/apart"
	"parley/internal/text/asread"
	"parley/internal/text/excerpt"
	"parley/internal/text/filename"
	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/files"
)

// Message is a message of a room.
type Message struct {
	ID     uint64    `json:"id"`
	At     time.Time `json:"at"`
	By     Person    `json:"by"`
	Title  string    `json:"title,omitempty"` // of a story
	Text   string    `json:"text"`
	Alert  bool      `json:"alert,omitempty"`
	Erased bool      `json:"erased,omitempty"` // the text was removed
	Files  []File    `json:"files,omitempty"`
	event.Traits

	Spans []spans.Span `json:"spans,omitempty"` // the text in parts, if it has markup, links or mentions

	Importer *Person `json:"importer,omitempty"` // who imported it; nil: the author posted it
	ByAdmin  bool    `json:"by_admin,omitempty"` // an administrator has replaced the author's text by this one

	Replaces  uint64 `json:"replaces,omitempty"`  // in a correction or a withdrawal: id of the first version
	Withdrawn bool   `json:"withdrawn,omitempty"` // by its author: there is no text

	// In the history of the page, the newest version is in the place of the first one.
	Edited  *time.Time `json:"edited,omitempty"`  // when it was posted
	Version uint64     `json:"version,omitempty"` // its id
	Hidden  bool       `json:"hidden,omitempty"`  // nothing is shown in this place

	// Only in the history.
	Reactions *Reactions `json:"reactions,omitempty"`
	Pinned    bool       `json:"pinned,omitempty"`
	Replies   *Replies   `json:"replies,omitempty"` // of the thread that begins here

	Thread uint64 `json:"thread,omitempty"` // in a reply: id of the first message of its thread
	// InThread says that the room does not show the reply. Unlike ThreadOnly, it ends with the first message.
	InThread bool `json:"in_thread,omitempty"`

	MyGroups []event.Principal `json:"my_groups,omitempty"` // those of the mentioned groups that contain the reader
}

// Posted returns a message that was just posted.
func Posted(st *chat.State, e *event.Envelope, p *event.Posted) Message {
	return Message{ID: p.MessageID, At: e.At.UTC(), By: SenderOf(st, e.By, e.At, p.ByBot()),
		Title: p.Title, Text: p.Text, Alert: p.Alert, Files: FilesOf(p.Links),
		InThread: p.Folded() && !p.Replaces.Any(),
		Replaces: p.Replaces.Original(), Withdrawn: p.Replaces.Withdrawn, Traits: p.Traits, Spans: NewSpans(st, e.Room, p.Text, e.By, e.Offset, e.At)}
}

// File is a file in a message.
type File struct {
	ID     event.FileID `json:"id"` // empty: the file is not in this pool
	Name   string       `json:"name"`
	Size   uint64       `json:"size"`
	Type   string       `json:"type,omitempty"`
	Width  uint64       `json:"width,omitempty"` // of a picture, in pixels
	Height uint64       `json:"height,omitempty"`
}

// FilesOf returns the files that the links of a message lead to.
func FilesOf(links []event.Link) (out []File) {
	for _, l := range links {
		if l.Kind != event.LinkFile {
			continue
		}
		id, here := chat.ParseFileURI(l.URI)
		name := filename.Clean(cmp.Or(l.Name, l.URI))
		if here { // imported messages, and those of earlier versions, may have any name
			name = files.Fit(name, chat.FileExtension(l.URI))
		}
		out = append(out, File{ID: id, Name: name, Size: l.Size, Type: l.Type, Width: l.Width, Height: l.Height})
	}
	return out
}

// NewSpans returns the spans of a message that was just posted.
func NewSpans(st *chat.State, room event.RoomID, text string, by event.Principal, offset event.Offset, at event.Time) []spans.Span {
	return WithNames(st, room, text, by, offset, at, st.Spans(text, by, offset))
}

// WithNames gives spans today's names and addresses, and finds the rooms in them. All readers get the same, so a room is found only if
// it is not secret, no wall hides it from some of them, and the author may know of it.
func WithNames(st *chat.State, room event.RoomID, text string, by event.Principal, offset event.Offset, at event.Time,
	all []spans.Span,
) []spans.Span {
	all = apart.SpansInRoom(st, room, text, by, offset, at, all)
	for i := range all {
		if s := &all[i]; s.URL != "" {
			resolveImportedLink(st, room, s)
		}
	}
	return spans.WithRooms(text, asread.Spans(st, all, at), func(typed string) (id, name string) {
		r, ok := st.RoomByName(typed)
		if !ok || r.Info.Privacy == event.PrivacySecret || !apart.Linkable(st, room, r.ID) {
			return "", ""
		}
		if author, _ := st.Author(by, at); !st.Rights(r.ID, author).See {
			return "", ""
		}
		return string(r.ID), r.Info.Name
	})
}

// Hit is a message that was found.
type Hit struct {
	Room    event.RoomID `json:"room"`
	Name    string       `json:"name"` // of the room
	Message Message      `json:"message"`
	Offset  event.Offset `json:"offset"` // of the version that was found
	// Excerpts are from its files that have the words, if their contents were searched.
	Excerpts []excerpt.OfFile `json:"excerpts,omitempty"`
}
