// Package contents checks whether the files of an archive say the same as the events of the log, down to the text of
// each message. It is for auditors, and must find mistakes made by the adapters that wrote the files. So it knows the
// formats of the adapters, but shares no code with them.
//
// The check has three steps. First, the type Cut collects the events of one delivery, and derives from them what the
// files should say, as a list of items. Next, a parser for the archive's format builds the same kind of list from the
// actual files. Finally, the package compares the two lists. The type Scene supplies the names that users and rooms had
// at the time of each event.
package contents

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"parley/log/event"
)

// Cut is one delivery of a feed: the events from First to Last.
type Cut struct {
	Feed        string
	First, Last event.Offset
	Settings    event.FeedInfo // of the feed when the delivery began
	Selection   Selection
	// Timeline is that of the pool during the delivery, and 0 in a case. It must be set before Add.
	Timeline uint64
	// Format is that of the files: event.Format03, or empty for those of earlier versions. It must be set before Add.
	Format string
	Salted bool // the files can have salts
	// New, unless nil, says which of "name", "topic" and "description" each event gives its room. It is for a reader who lacks the events before.
	New     map[event.Offset][]string
	Lacks   Kinds // after Add: what rooms saw, and files of this format and form do not have
	Omitted int   // after Compare: imported messages that the files lack, because earlier versions did not archive them
	// Case says that the files are of a case. Parley itself wrote them, in its newest form, so they are always compared.
	// Otherwise a program, a template or an earlier version may have written them.
	Case bool
	// Recipients must be set if the settings are such that NamesRecipients. It follows each event before Add.
	Recipients *Recipients

	scene *Scene
	mixed talks // with imported messages in the conversations of their rooms
	live  talks // without imported messages
	// imported has only these, a conversation for each room and day on which they were posted.
	imported talks
	count    int // of all acts
	lines    []item
	lost     map[event.Offset]bool

	// In mail and Actiance files that name recipients.
	written  []addressedAct
	activity []*act

	undescribed map[event.RoomID]bool
}

// NewCut returns an empty Cut. The scene is that before First, and follows what is added.
func NewCut(feed string, first, last event.Offset, settings event.FeedInfo, s *Scene) *Cut {
	return &Cut{Feed: feed, First: first, Last: last, Settings: settings, Selection: Selection{Rooms: settings.Rooms, Categories: settings.Categories, Kinds: settings.Kinds},
		scene: s, lost: map[event.Offset]bool{}}
}

// Contents reports whether the archive also has the contents of the files that users shared.
func (c *Cut) Contents() bool { return c.option("files") == "true" }

// Wants reports whether the archive has the next event, and so whether Add needs its text.
// Since format 0.3 a case has no receipts of feeds.
func (c *Cut) Wants(e *event.Head) bool {
	if c.Selection.withholds(c.scene, e) {
		return false
	}
	return c.Selection.has(c.scene, e) && !(c.Case && c.full() && e.Kind() == event.KindFeedReceipt)
}

// Add adds the next event. lost says that its text was erased from the log after the archive got it.
func (c *Cut) Add(e *event.Head, lost bool) {
	if c.Wants(e) && !c.ByDays() {
		e := c.shown(e)
		if lost {
			c.lost[e.Offset] = true
		}
		if c.everyKind() {
			c.lines = append(c.lines, c.line(e, false))
			for _, x := range c.Selection.cutOff(c.scene, e) {
				p := *e
				p.Meta = event.Meta{By: x.user, Room: x.room, Node: x.node}
				p.Event = &event.Parted{Endpoint: x.endpoint, Incarnation: c.scene.sessions[x], Reason: "node_lost"}
				c.lines = append(c.lines, c.line(&p, true))
			}
		} else {
			acts := c.acts(e)
			c.lacking(e, acts)
			hasMore := len(acts) == 0 || acts[0].ofRoom() || acts[0].what == roomText // than its acts show
			if hasMore && c.Case && c.Settings.Adapter == "csv" {
				whole := act{what: other, event: e, room: e.Room, by: c.scene.person(e.By), erased: e.Erased, lost: lost}
				if len(acts) > 0 {
					whole.created = acts[0].created
				}
				acts = append(acts, whole)
			}
			if c.Case && c.Settings.Adapter == "csv" && event.IsFlaggedPost(e.Event) {
				match := &event.Head{Envelope: event.AsMatch(e.Envelope)}
				acts = append(acts, act{what: other, event: match, by: c.scene.person(e.By), erased: e.Erased})
			}
			for _, a := range acts {
				c.converse(a)
			}
		}
	}
	c.scene.Follow(e)
}

// shown returns a selected event as the files have it: a feed without posts has only the match of a flagged one.
func (c *Cut) shown(e *event.Head) *event.Head {
	if event.IsFlaggedPost(e.Event) && !c.Selection.kind(event.KindPosted) {
		return &event.Head{Envelope: event.AsMatch(e.Envelope)}
	}
	return e
}

// ByDays reports whether the files are for a DayCheck, and not for Compare.
func (c *Cut) ByDays() bool { return c.Case && c.Settings.Adapter == RSMF }

// everyKind reports whether the archive has all kinds of events, and not only conversations.
func (c *Cut) everyKind() bool {
	return c.Settings.Adapter == "jsonl" || c.Settings.Adapter == "external"
}

// Texts reports whether the archive shows the body of an event of some kind. Passwords are in no archive.
func Texts(adapter string, e event.Event) bool {
	if Omits(adapter, e) {
		return false
	}
	switch v := e.(type) {
	case *event.Posted, *event.MessageImported, *event.MessageSearched, *event.Reacted:
		return true
	case *event.RoomCreated:
		if v.NewTopic || v.NewDescription {
			return true
		}
	case *event.RoomChanged:
		if v.NewTopic || v.NewDescription {
			return true
		}
	}
	return isRoomText(e) || !e.Kind().SecretBody() && (adapter == "jsonl" || adapter == "external")
}

// CaseTexts reports whether a case shows the body of an event of some kind.
func CaseTexts(adapter string, e event.Event) bool {
	if adapter == "csv" {
		adapter = "jsonl"
	}
	return Texts(adapter, e)
}

// Shows reports whether the files of a feed or a case show the body of an event. It adds to Texts and CaseTexts what depends on
// how the event is stored: the body of a removal has the replacement only since format 0.3.
func Shows(adapter string, isCase bool, e *event.Envelope) bool {
	if v, ok := e.Event.(*event.MessagesRemoved); ok && v.Replaced && e.Salted {
		return true
	}
	return Texts(adapter, e.Event) || isCase && CaseTexts(adapter, e.Event)
}

// Unshown reports whether a case lacks an event that it selects, because its format has only what happens in rooms. What nodes
// do does not count.
func Unshown(adapter string, e *event.Envelope) bool {
	if adapter == "jsonl" || adapter == "csv" || strings.HasPrefix(string(e.By), "node:") {
		return false
	}
	if e.StoredKind() == event.KindContentScreened { // it is about the text before it
		return false
	}
	if Omits(adapter, e.Event) {
		return e.Kind() != event.KindFileUploaded // the messages have the files
	}
	switch v := e.Event.(type) {
	case *event.Joined, *event.Parted, *event.Posted, *event.MessageImported, *event.HistoryRead, *event.FileUploaded, *event.FileDownloaded,
		*event.MessagesRemoved, *event.MessagesPurged, *event.MessagesHidden, *event.Reacted, *event.Pinned:
		return false
	case *event.MessageSearched:
		return len(v.Rooms) == 0
	}
	return !isRoomText(e.Event)
}

// Kinds counts events, or other things, by their kind.
type Kinds map[string]int

// Add counts an event.
func (k *Kinds) Add(of event.Kind) { k.Count(of.String(), 1) }

// Count counts n things that are called what.
func (k *Kinds) Count(what string, n int) {
	if n == 0 {
		return
	}
	if *k == nil {
		*k = Kinds{}
	}
	(*k)[what] += n
}

// String returns the counts for people: "2 admin_read, 1 room_created".
func (k Kinds) String() string {
	var out []string
	for _, name := range slices.Sorted(maps.Keys(k)) {
		out = append(out, fmt.Sprintf("%d %s", k[name], name))
	}
	return strings.Join(out, ", ")
}

// Events describes counts of events: "3 events (by kind in the audit log: 2 admin_read, 1 room_created)".
func (k Kinds) Events() string {
	total, noun := 0, "events"
	for _, n := range k {
		total += n
	}
	if total == 1 {
		noun = "event"
	}
	return fmt.Sprintf("%d %s (by kind in the audit log: %s)", total, noun, k)
}

// option returns an option of the feed.
func (c *Cut) option(name string) string {
	for _, o := range c.Settings.Options {
		if o.Name == name {
			return o.Value
		}
	}
	return ""
}

// file is a file that there should be, or several that its content was split into.
type file struct {
	name  string
	parts []string // nil: it is one file
	read  func([]byte) ([]item, error)
	items []item

	stream func(io.Reader) ([]item, error) // in place of read, for a file that may not fit into memory
}

// errByteOrderMark comes with the items of a file, so that it hides no other difference.
var errByteOrderMark = errors.New("begins with a byte order mark, which parley does not write")

// parse reads a file or one of its parts. unreadable says what is wrong with its content.
func (f *file) parse(dir fs.FS, name string) (items []item, unreadable, err error) {
	in, err := dir.Open(name)
	if err != nil {
		return nil, nil, err
	}
	defer in.Close()
	if f.stream != nil {
		items, unreadable = f.stream(in)
		return items, unreadable, nil
	}
	b, err := io.ReadAll(in)
	if err != nil {
		return nil, nil, err
	}
	b, hasMark := bytes.CutPrefix(b, []byte("\ufeff"))
	if items, unreadable = f.read(b); unreadable == nil && hasMark {
		unreadable = errByteOrderMark
	}
	return items, unreadable, nil
}

// name returns a name with the range of the cut; part may be empty.
func (c *Cut) name(part, ext string) string {
	if part != "" {
		part = "-" + part
	}
	return fmt.Sprintf("%s-%020d-%020d%s%s.%s", c.Feed, c.First, c.Last, event.TimelineTag(c.Timeline), part, ext)
}

// version is a version of what an adapter writes. Files of earlier versions stay as they were.
type version int

const (
	newest version = iota // of the format; that of 0.3 has no other
	second                // eml, smtp and actiance: imported messages in the conversations of their rooms, with the time of the import; csv: fewer formulas are guarded
	first                 // no imported messages in conversations; actiance: see there
	versions
)

// Difference is something in an archive that is not as the log has it.
type Difference struct {
	File, What string
}

// Compare compares the files that were delivered for the cut with its events. names has them without their list. free says
// why they cannot be compared; "": they were.
func (c *Cut) Compare(dir fs.FS, names []string) (out []Difference, free string, err error) {
	if c.Case {
		out, err = c.compare(dir, names, newest)
		return out, "", err
	}
	free, err = c.free(names, func(name string) ([]byte, error) {
		b, err := fs.ReadFile(dir, name)
		if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrInvalid) {
			return nil, nil // the receipts have told
		}
		return b, err
	})
	if err != nil || free != "" {
		return nil, free, err
	}
	out, err = c.differences(dir, names)
	return out, "", err
}

func (c *Cut) differences(dir fs.FS, names []string) (out []Difference, err error) {
	for v := range versions {
		d, err := c.compare(dir, names, v)
		if err != nil {
			return nil, err
		}
		if len(d) == 0 {
			if v == first {
				for _, t := range c.imported.all {
					c.Omitted += len(t.acts)
				}
			}
			return nil, nil
		}
		if c.full() {
			return d, nil
		}
		if v == newest || len(d) < len(out) { // the version that it probably is
			out = d
		}
	}
	return out, nil
}

func (c *Cut) compare(dir fs.FS, names []string, v version) (out []Difference, err error) {
	files, err := c.files(dir, v, names)
	if err != nil {
		return nil, err
	}
	there, known := set(names), map[string]bool{}
	for _, f := range files {
		if f.parts == nil && !there[f.name] {
			out = append(out, Difference{f.name, fmt.Sprintf("is missing in the archive, although the log has events for it, the first is event %d", f.first())})
			continue
		}
		all := f.parts
		if all == nil {
			all = []string{f.name}
		}
		var heads, got []item
		whole := true
		for _, name := range all {
			known[name] = true
			items, unreadable, err := f.parse(dir, name)
			if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrInvalid) {
				whole = false // the receipts have told
				continue
			} else if err != nil {
				return nil, err
			}
			if errors.Is(unreadable, errByteOrderMark) {
				out = append(out, Difference{name, unreadable.Error()})
			} else if unreadable != nil {
				whole = false
				out = append(out, Difference{name, "cannot be read: " + unreadable.Error()})
				continue
			}
			if c.Salted {
				items = withoutSalts(items)
			}
			if f.parts != nil && len(items) > 0 {
				heads, items = append(heads, items[0]), items[1:]
			}
			got = append(got, items...)
		}
		if !whole {
			continue
		}
		for _, d := range differences(f.items, append(heads, got...)) {
			out = append(out, Difference{all[0], d})
		}
	}
	for _, n := range names {
		if !known[n] {
			out = append(out, Difference{n, fmt.Sprintf("should not exist: the log has nothing for it in the events %d to %d", c.First, c.Last)})
		}
	}
	return out, nil
}

func set(names []string) map[string]bool {
	out := make(map[string]bool, len(names))
	for _, n := range names {
		out[n] = true
	}
	return out
}

func (f *file) first() event.Offset {
	for _, i := range f.items {
		if i.e != nil {
			return i.e.Offset
		}
	}
	return 0
}

// files returns the files that there should be. Only a program chooses their names.
func (c *Cut) files(dir fs.FS, v version, names []string) ([]file, error) {
	switch {
	case len(c.written)+len(c.activity) == 0:
	case c.Settings.Adapter == "actiance":
		return []file{c.addressedActiance(dir)}, nil
	default:
		return c.addressedMails(names), nil
	}
	talks := c.mixed.all
	switch adapter := c.Settings.Adapter; {
	case v == first:
		talks = c.live.all
	case v == newest && (adapter == "eml" || adapter == "smtp" || adapter == "actiance"):
		talks = c.apart()
	}
	if len(talks) == 0 && len(c.lines) == 0 && (c.Settings.Adapter != "external" || len(names) == 0) {
		return nil, nil
	}
	switch c.Settings.Adapter {
	case "jsonl":
		return []file{{name: c.name("", "jsonl"), read: readSorted, items: sorted(c.lines)}}, nil
	case "external":
		if len(names) != 1 {
			return nil, fmt.Errorf("the receipt of feed %s names %d files, but a program makes one file for each delivery", c.Feed, len(names))
		}
		return []file{{name: names[0], read: c.readKept, items: sorted(c.lines)}}, nil
	case "csv":
		return []file{{name: c.name("", "csv"), read: c.readTable, items: c.table(talks, v)}}, nil
	case "lyncxml":
		return c.lync(talks), nil
	case "actiance":
		return []file{{name: c.name("", "xml"), read: readXML, items: c.actiance(talks, v)}}, nil
	case "eml", "smtp":
		var out []file
		there := set(names)
		for _, t := range talks {
			f := c.mailFile(t.id(), there)
			f.read, f.items = readMail, c.mail(t, len(f.parts))
			out = append(out, f)
		}
		return out, nil
	}
	return nil, fmt.Errorf("this version does not know the adapter %q", c.Settings.Adapter)
}
