// Package page draws the page of a case, for people who have only a browser: index.html, and the conversations in the directory pages.
//
// A verifier compares the pages byte for byte with what this package draws from the proven events. So for the same
// events they must never change: another look, word or limit needs a feature of the proof. For the same reason the
// package uses neither html/template nor other code that is free to improve. Only cover.go is free to change.
package page

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"parley/compliance/proof/contents"
	"parley/internal/export/forwarded"
	"parley/internal/export/mentioned"
	"parley/internal/export/versions"
	"parley/log/event"
)

// Format names the form of the page.
const Format = "parley-page/1"

// Weights are about the bytes that an entry has on a page.
const (
	entryWeight   = 300
	pictureWeight = 8000
	pageWeight    = 400_000    // a page ends when it has this much
	heldWeight    = 20_000_000 // of the unfinished pages of all rooms; beyond it the fuller ones end early
)

// Book is the page of a case while it is drawn. It needs the selected events twice: first Learn for each, then Share for each file
// whose content the case has, Begin, Add for each event, and End. It keeps the entries of unfinished pages, and some words about each
// room, person, file and correction.
type Book struct {
	// Restored separates the rooms that have had one id. Set it before Learn.
	Restored contents.Restorations
	// Hidden has the messages to mark as hidden from users, ascending.
	Hidden []event.Offset
	// Mentioned has the names to show below the messages that mention people. It may be nil.
	Mentioned *mentioned.Names
	// HasSignedCover is set for every export since release 0.8. Its cover has today's words.
	HasSignedCover bool

	rooms    map[roomKey]*room
	order    []*room // by name; what happened in no room is last
	people   map[event.Principal]*author
	messages int
	erased   int
	imported int
	names    map[event.FileID]string // that the first link to a file gives it
	files    map[event.FileID]*file
	shared   []*file
	taken    namesakes
	held     int
	omitted  map[roomKey]*omissions
	forwards *forwarded.Index // may be nil
	versions *versions.Index  // may be nil

	format     string
	authors    []event.Tenures           // of Format2
	authorsAt  map[event.Principal][]int // indexes in authors
	entryNames map[event.RoomID]string   // of Format2: the last name that a room had after an entry

	nameOf func(event.RoomID) string
	put    func(name string, b []byte) error
}

type roomKey struct {
	id           event.RoomID
	restorations int
}

// room is a conversation.
type room struct {
	roomKey
	name     string
	number   int
	left     int // entries to come
	messages int
	newer    map[uint64]version // by the id of the message that it replaces
	places   map[uint64]int     // pages of the messages that others refer to; 0: not met
	pages    []span
	entries  []entry // of the unfinished page
	weight   int
	omitted  *omissions // nil: it has no listed or withheld message
}

// version is a correction or a withdrawal.
type version struct {
	id        uint64
	withdrawn bool
}

// span has the times of the first and the last entry of a page.
type span struct{ from, to event.Time }

type author struct {
	name      string
	messages  int
	addresses event.Tenures // nil: the author is one address
}

type entry struct {
	contents.Entry
	offset  event.Offset
	message *event.ChatMessage // nil: it is none
	files   []event.FileID     // that the message links to, or the one that is uploaded or downloaded
	source  string             // of an imported message
	removal *event.Head        // that erased its text, if that is known
	hidden  bool

	omission *omission // not nil: it stands for messages that the case does not produce
}

// New returns a book without events.
func New() *Book {
	return &Book{format: Format, rooms: map[roomKey]*room{}, people: map[event.Principal]*author{},
		names: map[event.FileID]string{}, files: map[event.FileID]*file{}, taken: namesakes{},
		entryNames: map[event.RoomID]string{}}
}

// shown reports whether the page has an entry. What nodes do outside of rooms is only in the records.
func shown(x *contents.Entry) bool {
	return x.Room != "" || x.By != "" && !strings.HasPrefix(string(x.By), "node:")
}

// answered returns the id of the message that a note says is answered, or 0.
func answered(n contents.Note) uint64 {
	if text, ok := strings.CutPrefix(n.Text, "reply_to="); ok && n.Name == "Trait" {
		id, _ := strconv.ParseUint(text, 10, 64)
		return id
	}
	return 0
}

// Learn notes what earlier pages must know of a selected event with its entries.
func (b *Book) Learn(e *event.Head, entries []contents.Entry) {
	for _, x := range entries {
		if !shown(&x) {
			continue
		}
		key := roomKey{x.Room, b.Restored.Count(x.Room, e.Offset)}
		r := b.rooms[key]
		if r == nil {
			r = &room{roomKey: key, newer: map[uint64]version{}, places: map[uint64]int{}}
			b.rooms[key] = r
		}
		if r.left++; x.About != 0 {
			r.places[x.About] = 0
		}
		if m, ok := event.MessageOf(&e.Envelope); ok && x.What == "chat" {
			b.learnMessage(r, &x, &m, contents.Linked(&e.Envelope))
		}
	}
}

func (b *Book) learnMessage(r *room, x *contents.Entry, m *event.ChatMessage, files []event.FileID) {
	b.endListing(r)
	by := b.authorOf(x.By, m.At)
	by.name = x.Name
	by.messages++
	r.messages++
	b.messages++
	if x.Erased && !m.Replaces.Withdrawn {
		b.erased++
	}
	if m.Importer != "" {
		b.imported++
	}
	if old := m.Replaces; old.Any() {
		r.newer[old.MessageID], r.places[old.MessageID], r.places[m.ID] = version{m.ID, old.Withdrawn}, 0, 0
	}
	for _, n := range x.Notes {
		if id := answered(n); id != 0 {
			r.places[id] = 0
		}
	}
	for _, l := range m.Links {
		if l.Kind == event.LinkFile {
			b.names[files[0]], files = cmp.Or(b.names[files[0]], l.Name), files[1:]
		}
	}
}

// Begin ends the learning. nameOf returns the last name of a room, or "". put gets each page when it is complete.
func (b *Book) Begin(nameOf func(event.RoomID) string, put func(name string, b []byte) error) {
	b.nameOf, b.put = nameOf, put
	for _, r := range b.rooms {
		r.name, r.omitted = b.roomName(r.id), b.omitted[r.roomKey]
		if r.restorations > 0 {
			r.name += fmt.Sprintf(" (restored by event %d)", b.Restored[r.id][r.restorations-1])
		}
	}
	b.order = slices.SortedFunc(maps.Values(b.rooms), func(x, y *room) int {
		if x.id == "" || y.id == "" {
			return cmp.Compare(y.id, x.id)
		}
		return cmp.Or(cmp.Compare(fold(x.name), fold(y.name)), cmp.Compare(x.id, y.id))
	})
	for i, r := range b.order {
		r.number = i + 1
	}
}

func (b *Book) roomName(id event.RoomID) string {
	if id == "" {
		return "Outside of rooms"
	}
	return cmp.Or(b.nameOf(id), b.entryNames[id], string(id))
}

// Add draws a selected event with its entries. removal is the event that erased its text, or nil.
func (b *Book) Add(e *event.Head, entries []contents.Entry, removal *event.Head) error {
	for _, one := range entries {
		r := b.rooms[roomKey{one.Room, b.Restored.Count(one.Room, e.Offset)}]
		if !shown(&one) || r == nil {
			continue
		}
		x := entry{Entry: one, offset: e.Offset, removal: removal}
		_, x.hidden = slices.BinarySearch(b.Hidden, e.Offset)
		switch v := e.Event.(type) {
		case *event.FileUploaded:
			x.files = []event.FileID{v.File}
		case *event.FileDownloaded:
			x.files = []event.FileID{v.File}
		case *event.MessageImported:
			x.source = v.Source
		}
		if m, ok := event.MessageOf(&e.Envelope); ok && x.What == "chat" {
			m.RTF = "" // its words are a note
			x.message, x.files = &m, contents.Linked(&e.Envelope)
			if _, referred := r.places[m.ID]; referred {
				r.places[m.ID] = len(r.pages) + 1
			}
		}
		weight := b.weigh(&x)
		r.entries, r.left, r.weight, b.held = append(r.entries, x), r.left-1, r.weight+weight, b.held+weight
		if r.left == 0 || r.weight >= pageWeight {
			if err := b.finish(r); err != nil {
				return err
			}
		}
	}
	if b.held > heldWeight {
		return b.relieve()
	}
	return nil
}

func (b *Book) weigh(x *entry) int {
	n := entryWeight + len(x.Text)
	for _, note := range x.Notes {
		n += len(note.Name) + len(note.Text)
	}
	if m := x.message; m != nil {
		n += len(m.Title)
		for _, l := range m.Links {
			n += len(l.Name) + len(l.URI)
		}
		for _, id := range x.files {
			if f := b.files[id]; f != nil && f.picture() {
				n += pictureWeight
			}
		}
	}
	return n
}

// relieve ends the pages that have at least half of the mean weight, and so at least half of all weight.
func (b *Book) relieve() error {
	open := slices.DeleteFunc(slices.Clone(b.order), func(r *room) bool { return r.weight == 0 })
	least := b.held / len(open) / 2
	for _, r := range open {
		if r.weight >= least {
			if err := b.finish(r); err != nil {
				return err
			}
		}
	}
	return nil
}

// finish ends the present page of a room. Imported messages stand at the time of their posting in it.
func (b *Book) finish(r *room) error {
	b.addOmissions(r)
	slices.SortStableFunc(r.entries, func(x, y entry) int {
		return cmp.Or(cmp.Compare(x.At, y.At), cmp.Compare(x.offset, y.offset))
	})
	r.pages = append(r.pages, span{r.entries[0].At, r.entries[len(r.entries)-1].At})
	drawn := b.conversation(r)
	r.entries, r.weight, b.held = nil, 0, b.held-r.weight
	return b.put(pagesDir+r.file(len(r.pages)), drawn)
}

// End draws CoverFile, and the lists that are too long for it.
func (b *Book) End(f *Facts) error {
	if b.HasSignedCover {
		return b.drawCover(f)
	}
	return b.drawOldCover(f)
}

// noun returns what the pages call the export.
func (b *Book) noun() string {
	if b.HasSignedCover {
		return "export"
	}
	return "case"
}

func (b *Book) navigationLabel() string { return strings.ToUpper(b.noun()[:1]) + b.noun()[1:] }

func (b *Book) overviewLink() html {
	return markup(`<a href="../index.html">Overview of the %s</a>`, b.noun())
}

// CoverFile is the name of the cover.
const CoverFile = "index.html"

const pagesDir = "pages/"

// file returns the name of a page of the room in pagesDir.
func (r *room) file(page int) string { return fmt.Sprintf("room-%d-%d.html", r.number, page) }
