// Package history returns the messages of a room, with their texts, for any range of ids. It is a projection, whose
// rows are sorted by room and message id, so that a range is read in one scan. The package does not check rights.
//
// Ids are in the order of the log. An import may add older messages, so other rows have the order of posting: see Timeline.
//
// The messages of rooms whose history is off (Posted.Unlogged) are not stored. When a message is removed, hidden or purged, its
// row is deleted, or the text in the row is overwritten with the replacement text. A tombstone without a text stays as long as
// the room, so that no import brings the message back.
//
// During a rebuild, the text of a removed message may already be erased from the log. Such a message first gets a row
// without a text. The later removal event then deletes or replaces that row as usual.
package history

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync/atomic"

	"parley/internal/text/asread"
	"parley/log/event"
	"parley/log/wire"
	"parley/projections"
)

// Name is the projection's name in the store.
const Name = "history"

// version of the rows. Increase it when they change.
const version = 10

// Message is a message as it was posted. An imported one has the author and time of its export file.
type Message struct {
	ID     uint64 // in its room; from 1, with gaps where history was off. Only imported messages may be older than the one before
	Offset event.Offset
	At     event.Time
	By     event.Principal
	Text   string // LF line ends; empty when erased
	RTF    string
	Alert  bool
	Erased bool
	Story  bool
	Title  string // of a story
	Links  []event.Link
	event.Traits

	Importer event.Principal // who imported it; empty: the author posted it
	SourceID uint64          // its id in the file that it was imported from, if that is not ID
	Answers  event.Answered  // see event.MessageImported. Messages sets ReplyTo by it

	ByAdmin  bool           // an administrator has replaced the author's text by this one
	Replaces event.Replaced // in a correction or a withdrawal
	Newest   uint64         // id of the message that has replaced this one; 0: this is the newest version. It is in a row of its own

	// Redated is the time of the correction of a clock that had dated the message later than that. The message then
	// has its place at that time, before all that were posted afterwards.
	Redated event.Time

	Bot bool // it was sent with a token

	Hidden bool // from users. The history has no such message: only auditors get it, from the log

	VersionOf uint64 // only with Hidden; see event.MessageImported
}

// AsRead returns what the message has to read.
func (m *Message) AsRead() asread.Message {
	return asread.Message{Title: m.Title, Text: m.Text, RTF: m.RTF, Links: m.Links}
}

// Code reads or writes a row without the id, which is in the key.
func (m *Message) Code(c *wire.Coder) {
	wire.Uint(c, 1, &m.Offset)
	wire.Int(c, 2, &m.At)
	wire.Str(c, 3, &m.By)
	wire.Str(c, 4, &m.Text)
	wire.Str(c, 5, &m.RTF)
	c.Bool(6, &m.Alert)
	c.Bool(7, &m.Erased)
	c.Bool(8, &m.Story)
	wire.Str(c, 9, &m.Title)
	wire.Subs(c, 10, &m.Links, (*event.Link).Code)
	wire.Str(c, 11, &m.Importer)
	c.Sub(12, m.Replaces.Code)
	c.Bool(13, &m.ByAdmin)
	wire.Uint(c, 14, &m.SourceID)
	if m.Answers.MessageID != 0 || c.Raw(15) != nil { // few messages have it, and Sub needs memory
		c.Sub(15, m.Answers.Code)
	}
	m.CodeTraits(c)
	wire.Int(c, 64, &m.Redated)
	c.Bool(65, &m.Bot)
}

// IDInFile returns the id that the message had where it was posted. With the time it identifies the message in every pool.
func (m *Message) IDInFile() uint64 { return cmp.Or(m.SourceID, m.ID) }

// Of returns the message that an event added to a room, as it was before any later event.
func Of(e *event.Envelope) Message {
	p, _ := event.MessageOf(e)
	m := Message{ID: p.ID, Offset: e.Offset, At: p.At, By: p.By, Text: p.Text, RTF: p.RTF, Alert: p.Alert, Erased: e.Erased, Story: p.Story,
		Title: p.Title, Links: p.Links, Traits: p.Traits, Importer: p.Importer, SourceID: p.SourceID, ByAdmin: p.ByAdmin, Replaces: p.Replaces}
	switch v := e.Event.(type) {
	case *event.Posted:
		m.Bot = v.ByBot()
	case *event.MessageImported:
		m.Answers, m.Bot, m.VersionOf = v.Answers, v.Bot, v.VersionOf
	}
	if e.Erased {
		m.DropBody()
	}
	return m
}

// DropBody clears all that is erased with the text.
func (m *Message) DropBody() {
	m.Text, m.RTF, m.Title, m.Links, m.BodyTraits = "", "", "", nil, event.BodyTraits{}
}

// Current returns the messages that users may see: those that their authors have not replaced. All have their own place.
func Current(all []Message) []Message {
	return slices.DeleteFunc(all, func(m Message) bool { return m.Newest != 0 })
}

// ErrNotRunning is returned by reads before a Store has loaded the projection.
var ErrNotRunning = errors.New("the history is not loaded yet; try again")

// History is the projection and its reader.
type History struct {
	rows        atomic.Pointer[projections.Reader]
	lastRewrite atomic.Uint64 // see Timeline.LastRewrite
}

var (
	_ projections.Projection = (*History)(nil)
	_ projections.Loader     = (*History)(nil)
)

// New returns a history without rows, for a projections.Store to run.
func New() *History { return new(History) }

// Name implements Projection.
func (h *History) Name() string { return Name }

// IgnoresSessions implements projections.Sessionless.
func (h *History) IgnoresSessions() {}

// Version implements Projection.
func (h *History) Version() int { return version }

// Load implements Loader.
func (h *History) Load(r projections.Reader, at event.Offset) error {
	h.lastRewrite.Store(uint64(at))
	h.rows.Store(&r)
	return nil
}

// Apply implements Projection.
func (h *History) Apply(w projections.Writer, e event.Envelope) error {
	if err := projections.Known(e); err != nil {
		return err
	}
	forUsers := event.ForUsers(&e).Event
	if rewrites(forUsers) {
		h.lastRewrite.Store(uint64(e.Offset))
	}
	switch r := forUsers.(type) {
	case *event.MessagesRemoved:
		return remove(w, e, r)
	case *event.MessagesPurged:
		return purge(w, e, r)
	case *event.RoomRemoved:
		return forget(w, e.Room)
	case *event.ClockCorrected:
		return redate(w, e.At)
	case *event.ErasureOrdered:
		return hideReactions(w, e.Offset, r)
	}
	if err := cmp.Or(react(w, &e), noteAwaited(w, &e)); err != nil {
		return err
	}
	p, ok := event.MessageOf(&e)
	if ok && p.Replaces.Any() { // also if the history is off: what was replaced is not shown when it is on again
		if err := w.Set(newestKey(e.Room, p.Replaces.Original()), binary.BigEndian.AppendUint64(nil, p.ID)); err != nil {
			return err
		}
	}
	if !ok || p.Unlogged {
		return nil
	}
	if p.ID == 0 {
		return fmt.Errorf("internal error: a message in room %s has no id", e.Room)
	}
	m := Of(&e)
	return errors.Join(w.Set(key(e.Room, p.ID), wire.Marshal(&m)), w.Set(placeKey(kept, e.Room, m.Place()), placeRow(&m, Present)))
}

// rewrites reports whether an event may change what Messages returns for earlier ids.
func rewrites(e event.Event) bool {
	switch e := e.(type) {
	case *event.Posted:
		return e.Replaces.Any()
	case *event.MessageImported, *event.MessagesRemoved, *event.MessagesPurged, *event.RoomRemoved,
		*event.ClockCorrected:
		return true
	}
	return false
}

// bury deletes a message, and leaves a tombstone.
func bury(w projections.Writer, room event.RoomID, m *Message, why Fate) error {
	return errors.Join(w.Delete(key(room, m.ID)), w.Delete(placeKey(kept, room, m.Place())),
		w.Set(placeKey(buried, room, m.Place()), placeRow(m, why)), setStood(w, room, m.Place()))
}

// forget deletes what is left of a removed room, whose messages were removed before. Imports of earlier releases
// made rooms with such ids again.
func forget(w projections.Writer, room event.RoomID) error {
	rows, ok := w.(projections.ReadWriter)
	if !ok {
		return errors.New("internal error: a removal needs a projections.ReadWriter")
	}
	var keys [][]byte
	var err error
	for _, kind := range []string{latest, buried, stood, moved, awaited} {
		err = cmp.Or(err, rows.Scan([]byte(kind+string(room)+"\x00"), []byte(kind+string(room)+"\x01"), func(k, _ []byte) bool {
			keys = append(keys, slices.Clone(k))
			return true
		}))
	}
	for _, k := range keys {
		err = cmp.Or(err, w.Delete(k))
	}
	return err
}

// errRemoval says that a removal names a message of this room with the offset of another event.
var errRemoval = errors.New("internal error: the removal names another message")

// remove deletes messages or replaces their text. Missing messages were removed before, or their room had no history.
func remove(w projections.Writer, e event.Envelope, r *event.MessagesRemoved) error {
	rows, ok := w.(projections.ReadWriter)
	if !ok {
		return errors.New("internal error: a removal needs a projections.ReadWriter")
	}
	var gone []Message
	look := func(first, last uint64, means func(*Message) (bool, error)) error {
		return each(rows, e.Room, first, last, func(m Message) (bool, error) {
			named, err := means(&m)
			if named {
				m.DropBody() // the removed texts of a room may not fit into memory
				gone = append(gone, m)
			}
			return true, err
		})
	}
	var err error
	if r.Until != 0 {
		err = look(0, math.MaxUint64, func(m *Message) (bool, error) { return m.At <= r.Until, nil })
	} else if len(r.Messages) > 0 {
		// One scan over the range, because the list ascends and the rows are next to each other.
		offsets := make(map[uint64]event.Offset, len(r.Messages))
		for _, ref := range r.Messages {
			offsets[ref.MessageID] = ref.Offset
		}
		first, last := r.Messages[0].MessageID, r.Messages[0].MessageID
		for id := range offsets {
			first, last = min(first, id), max(last, id)
		}
		err = look(first, last, func(m *Message) (bool, error) {
			o, named := offsets[m.ID]
			if named && o != m.Offset {
				return false, fmt.Errorf("message %d of room %s is event %d, not %d: %w", m.ID, e.Room, m.Offset, o, errRemoval)
			}
			return named, nil
		})
	}
	if err != nil {
		return err
	}
	for i := range gone {
		k, m := key(e.Room, gone[i].ID), &gone[i]
		if !r.Replaced {
			err = bury(w, e.Room, m, Removed)
		} else {
			m.Text, m.ByAdmin, m.Story, m.Erased, m.Replaces.Withdrawn = r.Text, true, false, false, false
			err = w.Set(k, wire.Marshal(m))
		}
		if err != nil {
			return err
		}
	}
	return dropReactions(rows, e.Room, gone)
}

// purge deletes the messages that a purge names. It reads only the range of the purge.
func purge(w projections.Writer, e event.Envelope, p *event.MessagesPurged) error {
	rows, ok := w.(projections.ReadWriter)
	if !ok {
		return errors.New("internal error: a purge needs a projections.ReadWriter")
	}
	if p.First.MessageID > p.Last.MessageID {
		return nil
	}
	var gone []Message
	err := each(rows, e.Room, p.First.MessageID, p.Last.MessageID, func(m Message) (bool, error) {
		if p.Names(event.MessageRef{MessageID: m.ID, Offset: m.Offset}, m.By, m.At) {
			m.DropBody()
			gone = append(gone, m)
		}
		return true, nil
	})
	if err != nil {
		return err
	}
	why := Expired
	if p.Days == 0 {
		why = Removed
	}
	for i := range gone {
		if err := bury(w, e.Room, &gone[i], why); err != nil {
			return err
		}
	}
	return dropReactions(rows, e.Room, gone)
}

// scanner is what a projections.Reader and a projections.ReadWriter have in common.
type scanner interface {
	Scan(first, end []byte, visit func(key, value []byte) bool) error
}

// each visits the messages of a room with first <= id <= last, until visit fails or wants no more.
func each(rows scanner, room event.RoomID, first, last uint64, visit func(Message) (more bool, err error)) (bad error) {
	// The end is the key after that of last. Ids have a fixed length, so an appended zero byte works even for the largest id.
	err := rows.Scan(key(room, first), append(key(room, last), 0), func(k, v []byte) (more bool) {
		var m Message
		if m, bad = decode(k, v); bad == nil {
			more, bad = visit(m)
		}
		return more && bad == nil
	})
	return errors.Join(err, bad)
}

// decode reads a row.
func decode(k, v []byte) (m Message, err error) {
	if len(k) < 8 {
		return m, fmt.Errorf("the key of a message has a wrong length, %d bytes: %w", len(k), event.ErrCorrupt)
	}
	m.ID = binary.BigEndian.Uint64(k[len(k)-8:])
	if err := wire.Unmarshal(v, &m); err != nil {
		return m, fmt.Errorf("message %d: %w", m.ID, err)
	}
	return m, nil
}

// key is room, NUL, message id big-endian. The rows of a room are in the order of ids.
func key(room event.RoomID, id uint64) []byte {
	k := make([]byte, 0, len(room)+9)
	return binary.BigEndian.AppendUint64(append(append(k, room...), 0), id)
}

// The first bytes of the keys of other rows. No room begins with them.
const (
	latest = "\x01" // see newestKey
	kept   = "\x02" // a message in the order of posting; see placeKey
	buried = "\x03" // the same for a message that is gone
	stood  = "\x04" // the time of that message, by its id: a client may go on from there
	moved  = "\x05" // see misdatedSpan

	counted = "\x10" // the Reactions to a message
	reacted = "\x11" // see reactorKey
	awaited = "\x12" // see noteAwaited

	reactedBy = "\x13" // see addressKey
)

// newestKey is the key of the id of a message's newest version. id is that of the first version.
func newestKey(room event.RoomID, id uint64) []byte { return key(latest+room, id) }

// setNewest sets the newest version of each message in a list.
func setNewest(rows projections.Reader, room event.RoomID, list []Message) error {
	if len(list) == 0 {
		return nil
	}
	found := map[uint64]uint64{} // by the id of the first version
	err := rows.Scan(newestKey(room, list[0].ID), append(newestKey(room, list[len(list)-1].ID), 0), func(k, v []byte) bool {
		found[binary.BigEndian.Uint64(k[len(k)-8:])] = binary.BigEndian.Uint64(v)
		return true
	})
	for i := range list {
		m := &list[i]
		first := m.Replaces.Original()
		if first == 0 {
			m.Newest = found[m.ID]
			continue
		}
		if _, ok := found[first]; !ok && err == nil {
			var v []byte
			if v, ok, err = rows.Get(newestKey(room, first)); ok {
				found[first] = binary.BigEndian.Uint64(v)
			}
		}
		if m.Newest = found[first]; m.Newest == m.ID {
			m.Newest = 0
		}
	}
	return err
}

// Messages returns the messages of a room with first <= id <= last, oldest first. The caller must bound the range,
// because all of it is in memory.
func (h *History) Messages(room event.RoomID, first, last uint64) ([]Message, error) {
	if first > last {
		return nil, nil
	}
	rows := h.rows.Load()
	if rows == nil {
		return nil, ErrNotRunning
	}
	var out []Message
	err := each(*rows, room, first, last, func(m Message) (bool, error) { out = append(out, m); return true, nil })
	if err == nil {
		err = cmp.Or(setNewest(*rows, room, out), h.Timeline().setReplies(room, out))
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read the history of room %s: %w", room, err)
	}
	return out, nil
}

// From returns the first message of a room with an id of at least id. Its ID is 0 if there is none.
func (h *History) From(room event.RoomID, id uint64) (m Message, err error) {
	rows := h.rows.Load()
	if rows == nil {
		return m, ErrNotRunning
	}
	err = each(*rows, room, id, math.MaxUint64, func(first Message) (bool, error) { m = first; return false, nil })
	if err != nil {
		return m, fmt.Errorf("cannot read the history of room %s: %w", room, err)
	}
	return m, nil
}

// UpTo returns the last message of a room with an id of at most id. Its ID is 0 if there is none.
func (h *History) UpTo(room event.RoomID, id uint64) (m Message, bad error) {
	rows, err := h.Timeline().rows()
	if err != nil {
		return m, err
	}
	err = rows.ScanBack(key(room, 0), append(key(room, id), 0), func(k, v []byte) bool {
		m, bad = decode(k, v)
		return false
	})
	if err := errors.Join(err, bad); err != nil {
		return m, fmt.Errorf("cannot read the history of room %s: %w", room, err)
	}
	return m, nil
}
