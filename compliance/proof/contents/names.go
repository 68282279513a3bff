package contents

import (
	"path"
	"slices"
	"strings"

	"parley/log/event"
)

// Lists reports whether the files of an adapter name everybody who is in a room when its conversation begins.
func Lists(adapter string) bool {
	return adapter == "eml" || adapter == "smtp" || adapter == "actiance"
}

// Describes reports whether the files of a feed or case show the descriptions of rooms.
func Describes(settings *event.FeedInfo) bool {
	c := Cut{Settings: *settings}
	return settings.Adapter == "lyncxml" && c.option("room_details") == "true"
}

// Categorizes reports whether the files of a feed or case show the names of categories.
func Categorizes(settings *event.FeedInfo) bool {
	return settings.Adapter == "csv" || settings.Adapter == "eml" || settings.Adapter == "smtp" || Describes(settings)
}

// EveryKind reports whether the files of a feed or case have all fields of events of every kind.
func EveryKind(adapter string, isCase bool) bool {
	return adapter == "jsonl" || adapter == "external" || isCase && adapter == "csv"
}

// Labels says which labels a proof has.
type Labels struct {
	Settings       *event.FeedInfo
	IsCase         bool
	WithoutMatches bool // of a case
	HasPeople      bool // of a case
}

// Has reports whether a proof has the label of a selected event. All formats need the names of rooms and files.
func (l Labels) Has(e *event.Envelope) bool {
	everyKind := EveryKind(l.Settings.Adapter, l.IsCase)
	if e.Concealed {
		if e.Kind() == event.KindPosted && !l.IsCase && !feedTakesMatches(l.Settings) {
			return false
		}
		hidesAuthor := e.StoredKind() == event.KindContentMatched
		return !l.WithoutMatches && (everyKind || l.Select(e) || l.IsCase && hidesAuthor)
	}
	switch e.Event.(type) {
	case *event.RoomCreated, *event.RoomChanged, *event.RoomRemoved,
		*event.Joined, *event.Parted, *event.Posted, *event.MessageImported, *event.HistoryRead, *event.MessageSearched,
		*event.FileUploaded, *event.FileDownloaded, *event.MessagesRemoved, *event.MessagesPurged:
		return true
	}
	return everyKind
}

func feedTakesMatches(settings *event.FeedInfo) bool {
	selection := Selection{Rooms: settings.Rooms, Categories: settings.Categories, Kinds: settings.Kinds}
	return selection.anywhere() && selection.kind(event.KindContentMatched)
}

// Select reports whether only its label can show that an event is selected: by the author of a blocked text, or by the
// match of another. A verifier takes such an event for selected only if the proof has the label.
func (l Labels) Select(e *event.Envelope) bool {
	if !e.Concealed || l.WithoutMatches {
		return false
	}
	switch kinds := l.Settings.Kinds; e.StoredKind() {
	case event.KindContentMatched:
		return l.HasPeople
	case event.KindPosted, event.KindContentScreened:
		return slices.Contains(kinds, event.KindContentMatched.String()) &&
			!slices.Contains(kinds, e.StoredKind().String())
	}
	return false
}

// Labels returns the rule for the labels of the cut's events.
func (c *Cut) Labels() Labels {
	return Labels{
		Settings: &c.Settings, IsCase: c.Case,
		WithoutMatches: c.Selection.WithoutMatches, HasPeople: len(c.Selection.People) > 0,
	}
}

// Linked returns the files that a message links to. The pool need not have them.
func Linked(e *event.Envelope) (out []event.FileID) {
	m, _ := event.MessageOf(e)
	for _, l := range m.Links {
		if name := path.Base(strings.TrimPrefix(l.URI, "ma-filelink:")); l.Kind == event.LinkFile {
			out = append(out, event.FileID(strings.ToLower(strings.TrimSuffix(name, path.Ext(name)))))
		}
	}
	return out
}

// Names returns the people and rooms whose names the files show for a selected event. Call it before Add.
func (c *Cut) Names(e *event.Head) (people []event.Principal, rooms []event.RoomID) {
	if EveryKind(c.Settings.Adapter, c.Case) {
		people, rooms = append(people, e.By), append(rooms, e.Room)
	}
	if c.everyKind() {
		for _, x := range c.Selection.cutOff(c.scene, e) {
			people, rooms = append(people, x.user), append(rooms, x.room)
		}
		return people, rooms
	}
	for _, a := range c.acts(e) {
		if c.Settings.Adapter == "lyncxml" && !c.inLync(&a) {
			continue
		}
		if people = append(people, a.by.by); c.namesRoom(&a) {
			rooms = append(rooms, a.room)
		}
		if NamesRecipients(&c.Settings) { // the file recipients has their names
			continue
		}
		if Lists(c.Settings.Adapter) && a.importer == "" && c.live.by[string(a.room)] == nil {
			for x := range c.scene.sessions {
				if x.room == a.room {
					people = append(people, x.user)
				}
			}
		}
	}
	return people, rooms
}

// namesRoom reports whether the files show the room as it is at the next act. A conversation has it as it was at its first one.
func (c *Cut) namesRoom(a *act) bool {
	switch {
	case c.Settings.Adapter == "lyncxml":
		talk := c.mixed.by[string(a.room)]
		return talk == nil || !slices.ContainsFunc(talk.acts, c.inLync)
	case !Lists(c.Settings.Adapter):
		return true
	case a.importer != "":
		return c.imported.by[string(a.room)+a.day()] == nil
	}
	return c.live.by[string(a.room)] == nil
}

// Undescribed says that the description which a room has now was erased from the log, so that the files cannot be compared with it.
func (c *Cut) Undescribed(room event.RoomID) {
	if c.undescribed == nil {
		c.undescribed = map[event.RoomID]bool{}
	}
	c.undescribed[room] = true
}
