package contents

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"parley/internal/text/stablequote"
	"parley/log/event"
)

// what is the type of an act.
type what string

const (
	join        what = "join"
	part        what = "part"
	chat        what = "chat"
	read        what = "read"
	search      what = "search"
	removal     what = "removal"
	upload      what = "upload"
	download    what = "download"
	renamed     what = "name"
	topic       what = "topic"
	description what = "description"
	reaction    what = "reaction"
	pin         what = "pin"
	roomText    what = "text"
	other       what = "" // no act in a room: only in a case as csv, under the kind of the event
)

// act is something that happened in the conversation of a room. Users and the room have the names that they had then.
type act struct {
	what     what
	event    *event.Head
	number   int // in the cut, from 1
	room     event.RoomID
	place    place
	by       person
	endpoint event.Endpoint
	id       uint64 // of a message
	alert    bool
	title    string
	text     string // of a message; otherwise what was done, in words
	rtf      string
	otherRTF bool   // it may say something else than the text:
	words    string // this
	replaced bool   // a removal has put a text in the place of the messages
	links    []event.Link
	erased   bool // the archive got the message without its text
	lost     bool // the text was erased since, so the archive has more than the log

	created *event.RoomInfo // if the event creates the room, and the files show it with these names

	// Only for an imported message, whose author is by.
	posted   event.Time
	importer event.Principal
	source   string

	replaces event.Replaced // in a correction or a withdrawal
}

// replacing says which message a correction replaces, or which one its author has withdrawn, after a text that joins it to others.
func (a *act) replacing(before string) string {
	if a.replaces.MessageID == 0 {
		return ""
	}
	verb := "replaces"
	if a.replaces.Withdrawn {
		verb = "withdraws"
	}
	return fmt.Sprintf("%s%s message %d of %s", before, verb, a.replaces.MessageID, a.replaces.At)
}

// at returns when the event was recorded.
func (a *act) at() event.Time { return a.event.At }

// said returns when a message was posted. For an imported message, this is the time at which it was posted in the other
// pool.
func (a *act) said() event.Time {
	if a.importer != "" {
		return a.posted
	}
	return a.event.At
}

// day returns the day on which an imported message was posted.
func (a *act) day() string { return a.posted.UTC().Format("2006-01-02") }

// files returns the links to files.
func (a *act) files() (out []event.Link) {
	for _, l := range a.links {
		if l.Kind == event.LinkFile {
			out = append(out, l)
		}
	}
	return out
}

// acts returns the acts that an event causes in the conversations of rooms. Many events cause none, and some cause several.
func (c *Cut) acts(e *event.Head) []act {
	if Omits(c.Settings.Adapter, e.Event) {
		return nil
	}
	a := act{event: e, room: e.Room, by: c.scene.person(e.By)}
	switch v := e.Event.(type) {
	case *event.Joined:
		a.what, a.endpoint = join, v.Endpoint
	case *event.Parted:
		a.what, a.endpoint = part, v.Endpoint
	case *event.Posted:
		a.what, a.endpoint, a.id, a.alert = chat, v.Endpoint, v.MessageID, v.Alert
		a.says(v.Title, v.Text, v.RTF, v.Links)
		a.replaces = v.Replaces
		a.erased, a.lost = e.Erased, c.lost[e.Offset]
	case *event.MessageImported:
		a.what, a.by, a.id, a.alert = chat, c.scene.author(v), v.MessageID, v.Alert
		a.says(v.Title, v.Text, v.RTF, v.Links)
		a.replaces = v.Replaces
		a.erased, a.lost = e.Erased, c.lost[e.Offset]
		a.posted, a.importer, a.source = v.PostedAt, e.By, v.Source
	case *event.HistoryRead:
		a.what, a.endpoint, a.text = read, v.Endpoint, fmt.Sprintf("last %d messages: %d to %d", v.Asked, v.First, v.Last)
		if v.First == 0 && v.Last == 0 {
			a.text = fmt.Sprintf("last %d messages: none", v.Asked)
		}
	case *event.MessageSearched:
		a.what, a.endpoint, a.text = search, v.Endpoint, searched(v, e.Erased)
		a.erased, a.lost = e.Erased, c.lost[e.Offset]
		var out []act
		for _, r := range v.Rooms {
			if a.room = r; c.Selection.shows(c.scene, r) {
				out = append(out, a)
			}
		}
		return out
	case *event.Reacted:
		verb, emoji := map[bool]string{false: "reacted with", true: "took back the reaction"}[v.Undone], v.Emoji
		if a.erased, a.lost = e.Erased, c.lost[e.Offset]; a.erased {
			emoji = "(erased)"
		}
		a.what, a.endpoint, a.id, a.text = reaction, v.Endpoint, v.MessageID, fmt.Sprintf("%s %s to message %d of %s", verb, emoji, v.MessageID, v.PostedAt)
	case *event.Pinned:
		verb := map[bool]string{false: "pinned", true: "unpinned"}[v.Undone]
		a.what, a.endpoint, a.id, a.text = pin, v.Endpoint, v.MessageID, fmt.Sprintf("%s message %d of %s", verb, v.MessageID, v.PostedAt)
	case *event.FileUploaded:
		a.what, a.endpoint, a.text = upload, v.Endpoint, stored(v.File, v.Extension)
	case *event.FileDownloaded:
		a.what, a.endpoint, a.text = download, v.Endpoint, stored(v.File, v.Extension)
	case *event.MessagesRemoved:
		a.what, a.text, a.replaced = removal, removed(v), v.Replaced
		a.lost = c.lost[e.Offset] && v.Replaced && v.Text == ""
	case *event.MessagesHidden:
		a.what, a.text = removal, v.Text()
	case *event.MessagesPurged:
		a.what, a.text = removal, "messages "+v.Text()+" removed"
	case *event.NodeLost, *event.NodeStarted:
		var out []act
		for _, x := range c.Selection.cutOff(c.scene, e) {
			out = append(out, act{what: part, event: e, room: x.room, by: c.scene.person(x.user), endpoint: x.endpoint})
		}
		return out
	default:
		if isRoomText(e.Event) {
			text := strings.Join(event.RoomTexts(e.Event), "; ")
			if e.Erased {
				text = "(erased)"
			}
			a.what, a.text = roomText, fmt.Sprintf("%s: %s", e.Kind(), text)
			a.erased, a.lost = e.Erased, c.lost[e.Offset]
			break
		}
		if c.full() {
			return c.retold(e)
		}
		return nil
	}
	return []act{a}
}

// isRoomText reports whether the act of an event is only a text that somebody wrote in its room.
func isRoomText(e event.Event) bool { return e.Kind().Traits().Content == event.ContentRoomText }

// stored returns the name of an uploaded file in the pool's store.
func stored(id event.FileID, extension string) string {
	return strings.TrimSuffix(string(id)+"."+extension, ".")
}

func searched(v *event.MessageSearched, erased bool) string {
	var b strings.Builder
	fmt.Fprintf(&b, "search for %s (%s)", textOf(v.Query.Text, erased), v.Query.Match)
	if v.Query.From != 0 {
		fmt.Fprintf(&b, " from %s", v.Query.From)
	}
	if v.Query.To != 0 {
		fmt.Fprintf(&b, " to %s", v.Query.To)
	}
	for i, p := range v.Query.Authors {
		if i == 0 {
			b.WriteString(" by")
		}
		b.WriteString(" " + p.Address())
	}
	if v.Important {
		b.WriteString(" of high importance")
	}
	if v.HasFile {
		b.WriteString(" with a file")
	}
	where := fmt.Sprint(len(v.Rooms))
	if v.Everywhere {
		where = "all readable"
	}
	fmt.Fprintf(&b, ": %d found in %s rooms", v.Found, where)
	return b.String()
}

func textOf(s string, erased bool) string {
	if erased {
		return "(erased)"
	}
	return stablequote.Quote(s)
}

func removed(v *event.MessagesRemoved) string {
	which := "all messages up to " + v.Until.String()
	if v.Until == 0 {
		var ids []string
		for _, m := range v.Messages {
			ids = append(ids, fmt.Sprint(m.MessageID))
		}
		which = strings.TrimSuffix("messages "+strings.Join(ids, ", "), " ")
	}
	if v.Replaced {
		return which + " replaced by " + textOf(v.Text, v.Text == "")
	}
	return which + " removed"
}

// conversation has the acts of a cut in one room, or the messages of one day that were imported into it.
type conversation struct {
	name  string // in place of the room and the day; see id
	day   string // on which the messages were posted in the other pool; empty: they were not imported, or are with the others
	where place  // the room as it was at the first act
	// present has the number of devices of each user who was there before the first act.
	present map[event.Principal]int
	people  map[event.Principal]person // everybody in it, with the names of their last act
	acts    []*act
}

// id names the conversation among those of the cut.
func (c *conversation) id() string {
	if c.name != "" {
		return c.name
	}
	if c.day != "" {
		return string(c.where.id) + "-" + c.day
	}
	return string(c.where.id)
}

// at returns the time of an act. Imported messages that have a conversation of their own were said when they were posted.
func (c *conversation) at(a *act) event.Time {
	if c.day != "" {
		return a.posted
	}
	return a.at()
}

// start returns the earliest time of an act. That is the first act, unless the clock was corrected.
func (c *conversation) start() event.Time { return c.at(slices.MinFunc(c.acts, c.byTime)) }

func (c *conversation) end() event.Time { return c.at(slices.MaxFunc(c.acts, c.byTime)) }

func (c *conversation) byTime(a, b *act) int { return cmp.Compare(c.at(a), c.at(b)) }

// talks groups acts to conversations, in the order of their first acts.
type talks struct {
	by  map[string]*conversation
	all []*conversation
}

// add adds an act to the conversation of its room, or of its room and a day. It is called before the scene follows the event.
func (t *talks) add(s *Scene, a *act, day string) {
	if t.by == nil {
		t.by = map[string]*conversation{}
	}
	talk := t.by[string(a.room)+day]
	if talk == nil {
		talk = &conversation{day: day, where: a.place, present: map[event.Principal]int{}, people: map[event.Principal]person{}}
		for x := range s.sessions {
			if x.room == a.room && day == "" {
				talk.present[x.user]++
				talk.people[x.user] = s.person(x.user)
			}
		}
		t.by[string(a.room)+day] = talk
		t.all = append(t.all, talk)
	}
	talk.people[a.by.by] = a.by
	talk.acts = append(talk.acts, a)
}

// converse adds an act to the conversations of each version that has it.
func (c *Cut) converse(a act) {
	c.count++
	a.number, a.place = c.count, c.scene.place(a.room)
	if _, known := c.scene.rooms[a.room]; a.created != nil && !known {
		a.place = c.scene.placeWith(a.room, *a.created)
	}
	if Lists(c.Settings.Adapter) && NamesRecipients(&c.Settings) {
		c.address(&a)
		return
	}
	c.mixed.add(c.scene, &a, "")
	if a.importer == "" {
		c.live.add(c.scene, &a, "")
	} else {
		c.imported.add(c.scene, &a, a.day())
	}
}

// apart returns the conversations in which imported messages are apart from the others: by day and room, and by the time of
// the post.
func (c *Cut) apart() []*conversation {
	days := slices.Clone(c.imported.all)
	for _, t := range days {
		slices.SortStableFunc(t.acts, func(a, b *act) int { return cmp.Compare(a.posted, b.posted) })
	}
	slices.SortFunc(days, func(a, b *conversation) int {
		return cmp.Or(cmp.Compare(a.day, b.day), cmp.Compare(a.where.id, b.where.id))
	})
	return append(slices.Clone(c.live.all), days...)
}

// only returns the conversations with some of their acts, in the order of the first ones.
func only(talks []*conversation, keep func(*act) bool) (out []*conversation) {
	for _, t := range talks {
		x := *t
		if x.acts = slices.DeleteFunc(slices.Clone(t.acts), func(a *act) bool { return !keep(a) }); len(x.acts) > 0 {
			x.where = x.acts[0].place
			out = append(out, &x)
		}
	}
	slices.SortFunc(out, func(a, b *conversation) int { return a.acts[0].number - b.acts[0].number })
	return out
}
