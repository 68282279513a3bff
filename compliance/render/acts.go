// Package render turns events into what compliance adapters write. An adapter can choose from three forms: a list of
// acts in rooms, such as joins and posts; lines of JSON; or the output of a template that an administrator has written.
package render

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"parley/compliance"
	"parley/internal/text/stablequote"
	"parley/log/event"
)

// What is the type of an act.
type What int

// The types of acts.
const (
	Join What = iota + 1
	Part
	Chat
	Read   // history was read
	Search // messages were searched
	Removal
	Upload   // of a file
	Download // of a file
	// The room has got another one. Only if the cut is Full.
	Name
	Topic
	Description
	Reaction // to a message, or one that is taken back
	Pin      // or the end of one
	RoomText // of a kind of event with only event.ContentRoomText
)

// Act is something that happened in the conversation of a room.
type Act struct {
	What      What
	At        event.Time
	Offset    event.Offset
	Room      event.RoomID
	By        event.Principal
	Endpoint  event.Endpoint
	MessageID uint64 // of a message, or of the one that has got a reaction or a pin
	Title     string // of a story
	Text      string // of a message; the name of a file in the pool's store; the new text of a room; otherwise a description of the act for people
	RTF       string
	Alert     bool
	Erased    bool // the text was erased before it was delivered
	Links     []event.Link
	Salt      event.BodySalt // of the body from which the act has a text; see compliance.Salt
	// For an imported message By is the author, and At is the time of the import.
	PostedAt event.Time      // according to the export file
	Importer event.Principal // who imported it; empty: the message was posted here
	Source   string          // the pool that it comes from

	Replaces event.Replaced // in a correction or a withdrawal
	Notes    []Note         // of a message, if the cut is Full
	Replaced bool           // a removal has put a text in the place of the messages

	created *event.RoomInfo // if the event creates the room

	former     bool   // By is no longer the author's address
	authorName string // see event.MessageImported
}

// Actor returns who did it. The act must be of the present event of the cut.
func (a *Act) Actor(cut compliance.Cut) compliance.Person {
	who := cut.Person(a.By)
	if a.former {
		who = cut.Stranger(a.By)
	}
	if a.authorName != "" {
		who.DisplayName = a.authorName
	}
	return who
}

// Replacing says for people which message a correction replaces, or which one its author has withdrawn; "" for other messages.
func (a *Act) Replacing() string {
	switch r := &a.Replaces; {
	case r.Withdrawn:
		return fmt.Sprintf("withdraws message %d of %s", r.MessageID, r.At)
	case r.Any():
		return fmt.Sprintf("replaces message %d of %s", r.MessageID, r.At)
	}
	return ""
}

// Imported reports whether the act is an imported message.
func (a *Act) Imported() bool { return a.Importer != "" }

// Acts calls f for each act of an event, in order. Many events have none. Call it while e is the present event of the
// run. An event of an unknown kind is an error: a late archive is better than an incomplete one.
func Acts(cut compliance.Cut, e event.Envelope, f func(Act)) error {
	a := Act{At: e.At, Offset: e.Offset, Room: e.Room, By: e.By}
	switch v := e.Event.(type) {
	case *event.Joined:
		a.What, a.Endpoint = Join, v.Endpoint
	case *event.Parted:
		a.What, a.Endpoint = Part, v.Endpoint
	case *event.Posted:
		a.What, a.Endpoint, a.MessageID, a.Erased = Chat, v.Endpoint, v.MessageID, e.Erased
		a.Title, a.Text, a.RTF, a.Alert, a.Links, a.Replaces = v.Title, v.Text, v.RTF, v.Alert, v.Links, v.Replaces
	case *event.MessageImported:
		if cut.Early() {
			return nil
		}
		a.What, a.By, a.MessageID, a.Erased = Chat, v.Author, v.MessageID, e.Erased
		a.PostedAt, a.Importer, a.Source, a.former, a.authorName = v.PostedAt, e.By, v.Source, v.Former, v.AuthorName
		a.Title, a.Text, a.RTF, a.Alert, a.Links, a.Replaces = v.Title, v.Text, v.RTF, v.Alert, v.Links, v.Replaces
	case *event.HistoryRead:
		a.What, a.Endpoint, a.Text = Read, v.Endpoint, asked(v)
	case *event.MessageSearched:
		a.What, a.Endpoint, a.Erased, a.Text = Search, v.Endpoint, e.Erased, searched(v, e.Erased)
		a.Salt = compliance.ShownSalt(&e)
		for _, room := range v.Rooms {
			if a.Room = room; cut.Covers(room) {
				f(a)
			}
		}
		return nil
	case *event.Reacted:
		a.What, a.Endpoint, a.MessageID, a.Erased, a.Text = Reaction, v.Endpoint, v.MessageID, e.Erased, reacted(v, e.Erased)
	case *event.Pinned:
		a.What, a.Endpoint, a.MessageID, a.Text = Pin, v.Endpoint, v.MessageID, pinned(v)
	case *event.FileUploaded:
		a.What, a.Endpoint, a.Text = Upload, v.Endpoint, v.File.Name(v.Extension)
	case *event.FileDownloaded:
		a.What, a.Endpoint, a.Text = Download, v.Endpoint, v.File.Name(v.Extension)
	case *event.MessagesRemoved:
		a.What, a.Text, a.Replaced = Removal, removed(v), v.Replaced
	case *event.MessagesHidden:
		a.What, a.Text = Removal, v.Text()
	case *event.MessagesPurged:
		a.What, a.Text = Removal, "messages "+v.Text()+" removed"
	case *event.RoomCreated:
		retold(cut, &e, &v.Info, v.NewTopic, v.NewDescription, f)
		return nil
	case *event.RoomChanged:
		retold(cut, &e, &v.Info, v.NewTopic, v.NewDescription, f)
		return nil
	case *event.NodeLost, *event.NodeStarted:
		for _, p := range cut.Parts(e) {
			a.What, a.Room, a.By, a.Endpoint = Part, p.Room, p.By, p.Event.(*event.Parted).Endpoint
			f(a)
		}
		return nil
	case *event.Unknown:
		return Unknown(e)
	default:
		if e.Kind().Traits().Content != event.ContentRoomText {
			return nil
		}
		a.What, a.Erased, a.Text = RoomText, e.Erased, roomText(&e)
	}
	if a.What == Chat || a.What == Reaction || a.What == RoomText || a.Replaced {
		a.Salt = compliance.ShownSalt(&e)
	}
	if a.What == Chat && cut.Full() {
		m, _ := event.MessageOf(&e)
		a.Notes = notes(&m, e.Event)
	}
	f(a)
	return nil
}

// Unknown returns the error for an event of a kind that this version cannot archive, nil for others.
func Unknown(e event.Envelope) error {
	if v, ok := e.Event.(*event.Unknown); ok {
		return fmt.Errorf("event %d has the unknown kind %d: this version cannot archive it; install the version of the other nodes", e.Offset, v.Type)
	}
	return nil
}

// asked describes a history read for people.
func asked(v *event.HistoryRead) string {
	if v.First == 0 && v.Last == 0 {
		return fmt.Sprintf("last %d messages: none", v.Asked)
	}
	return fmt.Sprintf("last %d messages: %d to %d", v.Asked, v.First, v.Last)
}

func searched(v *event.MessageSearched, erased bool) string {
	text := stablequote.Quote(v.Query.Text)
	if erased {
		text = "(erased)"
	}
	out := fmt.Sprintf("search for %s (%s)", text, v.Query.Match)
	if v.Query.From != 0 {
		out += " from " + v.Query.From.String()
	}
	if v.Query.To != 0 {
		out += " to " + v.Query.To.String()
	}
	for i, p := range v.Query.Authors {
		if i == 0 {
			out += " by"
		}
		out += " " + p.Address()
	}
	if v.Important {
		out += " of high importance"
	}
	if v.HasFile {
		out += " with a file"
	}
	if v.Everywhere {
		return fmt.Sprintf("%s: %d found in all readable rooms", out, v.Found)
	}
	return fmt.Sprintf("%s: %d found in %d rooms", out, v.Found, len(v.Rooms))
}

func reacted(v *event.Reacted, erased bool) string {
	what, emoji := "reacted with", v.Emoji
	if v.Undone {
		what = "took back the reaction"
	}
	if erased {
		emoji = "(erased)"
	}
	return fmt.Sprintf("%s %s to message %d of %s", what, emoji, v.MessageID, v.PostedAt)
}

func roomText(e *event.Envelope) string {
	if e.Erased {
		return e.Kind().String() + ": (erased)"
	}
	return e.Kind().String() + ": " + strings.Join(event.RoomTexts(e.Event), "; ")
}

func pinned(v *event.Pinned) string {
	what := "pinned"
	if v.Undone {
		what = "unpinned"
	}
	return fmt.Sprintf("%s message %d of %s", what, v.MessageID, v.PostedAt)
}

func removed(v *event.MessagesRemoved) string {
	out := ""
	if v.Until != 0 {
		out = "all messages up to " + v.Until.String()
	} else {
		out = "messages"
		for i, m := range v.Messages {
			if i > 0 {
				out += ","
			}
			out += fmt.Sprintf(" %d", m.MessageID)
		}
	}
	if v.Replaced && v.Text == "" {
		return out + " replaced by (erased)"
	}
	if v.Replaced {
		return out + " replaced by " + stablequote.Quote(v.Text)
	}
	return out + " removed"
}

// Conversation has the acts in one room within a cut. Imported messages are not in the conversation of their room,
// because they were posted at another time: those of one room and one day have a Conversation of their own.
type Conversation struct {
	Place   compliance.Place                       // as it was at the first act
	Day     string                                 // of imported messages: when they were posted (UTC), such as 2026-01-31; empty: nothing in it was imported
	Present map[event.Principal]int                // number of sessions of each user before the first act; nil for imported messages
	People  map[event.Principal]*compliance.Person // everybody in it, with the data at their last act
	Acts    []Done                                 // in the order of the log; imported messages by time
}

// AddSalts adds the salts of the acts.
func (c *Conversation) AddSalts(to *compliance.Salt) {
	for i := range c.Acts {
		to.Add(c.Acts[i].Salt)
	}
}

// Done is an act with who did it, with the data at that time.
type Done struct {
	Act
	Person     *compliance.Person
	ImportedAt event.Time // of a message in a conversation of imported ones, where At is the time of the post; otherwise 0
}

// ID names the conversation within its cut: the GUID of the room, with the day for imported messages.
func (c *Conversation) ID() string {
	if c.Day == "" {
		return string(c.Place.ID)
	}
	return string(c.Place.ID) + "-" + c.Day
}

// Start returns the earliest time of an act. That is the first act, unless the clock was corrected.
func (c *Conversation) Start() event.Time {
	start := c.Acts[0].At
	for i := range c.Acts {
		start = min(start, c.Acts[i].At)
	}
	return start
}

// End returns the latest time of an act.
func (c *Conversation) End() event.Time {
	end := c.Acts[0].At
	for i := range c.Acts {
		end = max(end, c.Acts[i].At)
	}
	return end
}

// Converse returns the conversations of a cut: those of the rooms in the order of their first acts, then those of imported
// messages by day and room. It keeps them in memory; the feed bounds a cut.
func Converse(ctx context.Context, cut compliance.Cut, run iter.Seq2[event.Envelope, error]) ([]*Conversation, error) {
	all := conversations{cut: cut, by: map[talk]*Conversation{}}
	for e, err := range run {
		if err != nil {
			return nil, err
		}
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if err := Acts(cut, e, all.add); err != nil {
			return nil, err
		}
	}
	for _, c := range all.imported {
		slices.SortStableFunc(c.Acts, func(a, b Done) int { return cmp.Compare(a.At, b.At) })
	}
	slices.SortFunc(all.imported, func(a, b *Conversation) int {
		return cmp.Or(cmp.Compare(a.Day, b.Day), cmp.Compare(a.Place.ID, b.Place.ID))
	})
	return append(all.live, all.imported...), nil
}

type conversations struct {
	cut            compliance.Cut
	by             map[talk]*Conversation
	live, imported []*Conversation
}

// talk is what the acts of a conversation have in common.
type talk struct {
	room event.RoomID
	day  string
}

func (c *conversations) add(a Act) {
	act, key := Done{Act: a}, talk{room: a.Room}
	if a.Imported() && !c.cut.Mixed() {
		key.day = a.PostedAt.UTC().Format(time.DateOnly)
		act.At, act.ImportedAt = a.PostedAt, a.At
	}
	conv := c.by[key]
	if conv == nil {
		conv = &Conversation{Place: a.Place(c.cut), Day: key.day, People: map[event.Principal]*compliance.Person{}}
		if c.by[key] = conv; key.day != "" {
			c.imported = append(c.imported, conv)
		} else {
			c.live = append(c.live, conv)
			conv.enter(c.cut)
		}
	}
	p := a.Actor(c.cut)
	if old := conv.People[a.By]; old == nil || *old != p { // most people have not changed since their last act
		conv.People[a.By] = &p
	}
	act.Person = conv.People[a.By]
	conv.Acts = append(conv.Acts, act)
}

// enter adds those who are in the room.
func (c *Conversation) enter(cut compliance.Cut) {
	c.Present = map[event.Principal]int{}
	for s := range cut.Present(c.Place.ID) {
		if c.Present[s.User]++; c.Present[s.User] == 1 {
			p := cut.Person(s.User)
			c.People[s.User] = &p
		}
	}
}
