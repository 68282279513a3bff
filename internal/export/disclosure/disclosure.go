// Package disclosure decides what the proof of a feed, or a case, gives away of the log, and writes it. The receiver gets the
// labels and bodies of the events that the files show, and the names that the files have for them. Of all other events the
// receiver gets the stored bytes at most. Package compliance/proof has the formats, and demands the same parts.
package disclosure

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"parley/compliance"
	"parley/compliance/proof"
	"parley/compliance/proof/contents"
	"parley/compliance/render"
	"parley/internal/export/omission"
	"parley/internal/export/verdict"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// Log is the log of a node.
type Log interface {
	compliance.Source
	proof.Source
	// Entry returns the entry that has an event, with its bodies.
	Entry(event.Offset) (*event.Entry, error)
}

// stored is an event as the log has it. label and body are nil if there is none.
type stored struct {
	at                 event.Time
	bytes, label, body []byte
}

// reader reads stored events. It is fast for events in order.
type reader struct {
	Log
	entry *event.Entry
}

func (r *reader) stored(o event.Offset) (s stored, err error) {
	if r.entry == nil || o < r.entry.Base || o > r.entry.Last() {
		if r.entry, err = r.Entry(o); err != nil {
			return s, fmt.Errorf("read event %d: %w", o, err)
		}
	}
	i := int(o - r.entry.Base)
	return stored{r.entry.At, r.entry.Stored(i), r.entry.Label(i), r.entry.Body(i)}, nil
}

// Labelled returns a function that reads the stored bytes and the labels of events. It is fast for events in order.
func Labelled(log Log) func(event.Offset) (at event.Time, stored, label []byte, err error) {
	r := &reader{Log: log}
	return func(o event.Offset) (event.Time, []byte, []byte, error) {
		s, err := r.stored(o)
		return s.at, s.bytes, s.label, err
	}
}

// teller follows the selected events of a proof.
type teller struct {
	reader
	index  *auditindex.Index // of the log; it may be nil
	isCase bool
	labels contents.Labels                  // without Settings, which can change in a feed
	text   func(event.Offset, []byte) error // writes to the file texts
	// seal, unless nil, gets the events of the file context and those to be opened, and returns which may be opened.
	seal func(outside, named []event.Offset) ([]event.Offset, error)
	// omission is that of the case, or nil.
	omission *omission.Omission
	// withoutQueries says that a removal comes without the query that found its messages.
	withoutQueries bool

	cut       event.Offset          // the first event of the present one
	begun     map[talk]bool         // conversations in it
	retold    []render.Act          // of the present event: new names, topics and descriptions of its room
	named     map[event.Offset]bool // events whose labels have names in the files
	described map[event.Offset]bool // events whose bodies have descriptions in the files

	recipients   *recipientWriter
	fileRemovals []event.Offset // of files that are not attached for that reason, or that mails had
	losses       []verdict.Loss // that touch the proof
}

// talk is a conversation: that of a room, or that of its imported messages of one day.
type talk struct {
	room event.RoomID
	day  string
}

func newTeller(log Log, isCase bool, text func(event.Offset, []byte) error) *teller {
	return &teller{reader: reader{Log: log}, isCase: isCase, text: text, named: map[event.Offset]bool{}, described: map[event.Offset]bool{}}
}

// parts writes the label and the body of a selected event, as far as the files show them.
func (t *teller) parts(settings *event.FeedInfo, e *event.Envelope) (s stored, withBody bool, err error) {
	if s, err = t.stored(e.Offset); err != nil {
		return s, false, err
	}
	labels := t.labels
	labels.Settings = settings
	if s.label != nil && labels.Has(e) && !t.omission.HasSealed(e.Offset) {
		if err := t.text(e.Offset, s.label); err != nil {
			return s, false, err
		}
	}
	if t.withoutQueries && omission.HasOnlyQuery(e) {
		return s, false, nil
	}
	if e.Erased || !event.HasBody(e.Event, e.Salted) || !contents.Shows(settings.Adapter, t.isCase, e) {
		return s, false, nil
	}
	if s.body == nil {
		return s, false, fmt.Errorf("the text of event %d: %w", e.Offset, compliance.ErrErasedLater)
	}
	return s, true, t.text(e.Offset, s.body)
}

// shown returns the people and rooms whose names the files show for the present event of a cut.
func (t *teller) shown(
	settings *event.FeedInfo, cut compliance.Cut, e *event.Envelope,
) (people []event.Principal, rooms []event.RoomID, err error) {
	adapter := settings.Adapter
	if t.retold = nil; t.cut != cut.First {
		t.cut, t.begun = cut.First, map[talk]bool{}
	}
	if contents.Omits(adapter, e.Event) {
		return nil, nil, nil
	}
	if contents.EveryKind(adapter, t.isCase) {
		people, rooms = append(people, e.By), append(rooms, e.Room)
	}
	if contents.EveryKind(adapter, false) { // a line for each event, and no conversations
		for _, p := range cut.Parts(*e) {
			people, rooms = append(people, p.By), append(rooms, p.Room)
		}
		return people, rooms, nil
	}
	err = render.Acts(cut, *e, func(a render.Act) {
		if adapter == "lyncxml" && a.What == render.Removal && (!a.Replaced || !cut.Full()) {
			return
		}
		if people = append(people, a.By); a.OfRoom() {
			t.retold = append(t.retold, a)
		}
		if contents.Lists(adapter) && contents.NamesRecipients(settings) { // these are in the file recipients
			rooms = append(rooms, a.Room)
			return
		}
		in := talk{room: a.Room}
		if a.Imported() && contents.Lists(adapter) {
			in.day = a.PostedAt.UTC().Format(time.DateOnly)
		}
		// A conversation has its room as it was at the first act.
		if t.begun[in] && adapter != "csv" && adapter != contents.RSMF {
			return
		}
		t.begun[in], rooms = true, append(rooms, a.Room)
		if contents.Lists(adapter) && !a.Imported() {
			for s := range cut.Present(a.Room) {
				people = append(people, s.User)
			}
		}
	})
	return people, rooms, err
}

// event discloses the present event of a cut, and notes the events that gave the names which the files show for it.
func (t *teller) event(settings *event.FeedInfo, cut compliance.Cut, e *event.Envelope) error {
	if _, _, err := t.parts(settings, e); err != nil {
		return err
	}
	people, rooms, err := t.shown(settings, cut, e)
	now := cut.State()
	for _, p := range people {
		if u, ok := now.User(p); ok {
			t.named[u.Revision] = true
		}
	}
	switch v := e.Event.(type) {
	case *event.RoomCreated:
		if g, ok := now.Category(v.Info.Category); ok && len(t.retold) > 0 && contents.Categorizes(settings) {
			t.named[g.Revision] = true
		}
	case *event.RoomChanged:
		if r, ok := now.Room(e.Room); ok && cut.Full() { // the reader needs the name before it, to see whether it is new
			t.named[r.Revision] = true
		}
	}
	for _, id := range rooms {
		r, ok := now.Room(id)
		if !ok {
			continue
		}
		if t.named[r.Revision] = true; contents.Describes(settings) {
			t.described[r.Revision] = true
		}
		if g, ok := now.Category(r.Info.Category); ok && contents.Categorizes(settings) {
			t.named[g.Revision] = true
		}
	}
	return err
}

// Range has the fields of proof.json with the same names.
type Range struct {
	First, Last, End event.Offset
	Size             int64
}

// context writes the file context. withheld, unless nil, says which of the events in need.Opened must stay sealed.
func (t *teller) context(ctx context.Context, w io.Writer, r Range, need *compliance.Needed, withheld func(*event.Envelope) bool) error {
	for _, o := range need.Opened {
		run, err := t.Read(o, 1)
		if err != nil {
			return fmt.Errorf("read event %d: %w", o, err)
		}
		if len(run) > 0 && proof.Opens(run[0].Event) && (withheld == nil || !withheld(&run[0])) {
			t.named[o] = true
		}
	}
	erasures, err := compliance.Erasures(ctx, t.Log, t.index, slices.Collect(maps.Keys(t.described)), event.Offset(r.Size))
	if err != nil {
		return err
	}
	ofLosses, err := t.laterLossEvents(ctx, r.End)
	if err != nil {
		return err
	}
	named := slices.Sorted(maps.Keys(t.named))
	outside := slices.AppendSeq(slices.Concat(need.Context, named, t.fileRemovals, ofLosses), maps.Values(erasures))
	slices.Sort(outside)
	outside = slices.DeleteFunc(slices.Compact(outside), func(o event.Offset) bool {
		return o == 0 || o >= r.First && o <= r.End
	})
	if t.seal != nil {
		if named, err = t.seal(outside, named); err != nil {
			return err
		}
	}
	if err := proof.WriteContext(ctx, w, t.Log, outside, r.Size, func(_ context.Context, o event.Offset) (event.Time, []byte, error) {
		s, err := t.stored(o)
		return s.at, s.bytes, err
	}); err != nil {
		return err
	}
	for _, o := range named {
		s, err := t.stored(o)
		if err == nil && s.label != nil {
			err = proof.WriteText(w, o, s.label)
		}
		if err == nil && s.body != nil && t.described[o] && erasures[o] == 0 {
			err = proof.WriteText(w, o, s.body)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Feed is the proof of a feed.
type Feed struct {
	Range
	Name    string
	Adapter string                                                   // of a feed in the configuration of the nodes
	Base    func(context.Context, event.Offset) (*chat.State, error) // as in compliance.FeedConfig; it may be nil
	Text    func(event.Offset, []byte) error                         // gets the records of the file texts
	Shared  func(*event.FileUploaded) error                          // gets the files whose contents the feed has archived
	Context io.Writer                                                // gets the file context
	Index   *auditindex.Index                                        // of the log; it may be nil

	Recipients io.Writer // gets the file recipients
	Files      compliance.SharedFiles
	Retirement event.Offset // of the feed's last event.FeedRetired; 0: none
}

// Write writes what is needed to compare the files of the feed with the events.
func (f *Feed) Write(ctx context.Context, log Log) error {
	t := newTeller(log, false, f.Text)
	t.index, t.recipients = f.Index, newRecipientWriter(f.Recipients, f.Files)
	need, err := compliance.Trace(ctx, log, f.Name, f.First, f.Last, f.End, event.Offset(f.Size), f.Base,
		func(info *event.FeedInfo, cut compliance.Cut, e event.Envelope, _ bool) error {
			if v, ok := e.Event.(*event.FileUploaded); ok && compliance.HasContents(info) {
				if err := f.Shared(v); err != nil {
					return err
				}
			}
			settings := *info
			settings.Adapter = cmp.Or(info.Adapter, f.Adapter)
			if err := t.address(ctx, &settings, cut, &e); err != nil {
				return err
			}
			return t.event(&settings, cut, &e)
		})
	if err != nil {
		return err
	}
	if o := f.Retirement; o != 0 && o <= event.Offset(f.Size) && (o < f.First || o > f.End) {
		if i, has := slices.BinarySearch(need.Context, o); !has {
			need.Context = slices.Insert(need.Context, i, o)
		}
	}
	t.fileRemovals = slices.DeleteFunc(t.fileRemovals, func(o event.Offset) bool { return o > event.Offset(f.Size) })
	if err := t.findFeedLosses(ctx, f.Range); err != nil {
		return err
	}
	return t.context(ctx, f.Context, f.Range, need, nil)
}
