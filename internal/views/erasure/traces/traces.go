// Package traces finds what a removal must take besides the messages in the history: messages of rooms without history,
// the words of searches and reads, replacement texts, the emoji of reactions, and the topics and descriptions of removed rooms. Its projection
// knows where these are, so that nobody has to read the whole log. The package also plans and executes the erasure
// of all texts of a person (event.ErasureOrdered).
package traces

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync/atomic"
	"time"

	"parley/internal/views/auditindex"
	"parley/internal/views/mentionnames"
	"parley/internal/views/reviews"
	"parley/log/event"
	"parley/log/wire"
	"parley/projections"
	"parley/projections/chat"
	"parley/projections/files"
	"parley/projections/history"
)

// Name is the projection's name in the store.
const Name = "traces"

// version of the rows. Increase it when they change.
const version = 4

// Rows. Numbers have 8 bytes, big-endian.
const (
	rowUnlogged = 'u' // room, NUL, message id: trace of a message that is in no history
	rowText     = 't' // room, NUL, offset: trace of event.RoomTexts, a replacement, or a reaction to a removed message
	// The texts and pictures of profiles are rows of rowText without a room.
	rowReaction = 'r' // room, NUL, message id, offset: trace of any other reaction
	rowQuestion = 'q' // NUL, offset: question
	rowDeferred = 'd' // NUL, offset: question whose words go when nothing covers them any more
	rowCategory = 'c' // room, NUL, a category that it is or was in
	rowNote     = 'n' // NUL, offset: note
	rowOrder    = 'o' // NUL, offset: trace of an event.ErasureOrdered
	rowRemoval  = 'm' // NUL, offset: trace of an event.RemovalDeferred
	rowWords    = 'w' // NUL, offset: trace of an event.PreferencesSet with erasable words, or an event.SidebarSet
	rowErasure  = 'e' // NUL: offset of the newest event.TextsErased of a room

	rowHits         = 'h' // room, NUL, offset of the event that lists them: returned
	rowSequel       = 's' // NUL, offset of a sequel: offset of its search
	rowLatestSearch = 'l' // administrator: offset of the latest streamedSearch
)

func prefix(kind byte, room event.RoomID) []byte { return append(append([]byte{kind}, room...), 0) }

func key[T ~uint64](kind byte, room event.RoomID, n T) []byte {
	return binary.BigEndian.AppendUint64(prefix(kind, room), uint64(n))
}

// span returns the keys for a scan of the numbers first to last.
func span[T ~uint64](kind byte, room event.RoomID, first, last T) (from, end []byte) {
	return key(kind, room, first), append(key(kind, room, last), 0)
}

func numberOf(k []byte) uint64 { return binary.BigEndian.Uint64(k[len(k)-8:]) }

// trace has what removals and holds need to know of an event.
//
//wiregen:method Code
type trace struct {
	offset      event.Offset    `wire:"1"`
	by          event.Principal `wire:"2"`
	at          event.Time      `wire:"3"`
	replacement bool            `wire:"4"`
	reaction    event.Subject   `wire:"5"` // its message; zero: the event is no reaction
	hidden      bool            `wire:"6"`
	matched     bool            `wire:"7"` // the event is an event.ContentMatched with a text, or stands in for one
	noMatch     bool            `wire:"8"` // it stands in: it is an event.ContentScreened
	deferred    bool            `wire:"9"` // a removal during a pause has selected the matched text
}

// scanner is a projections.Reader or a projections.ReadWriter.
type scanner interface {
	Scan(first, end []byte, visit func(key, value []byte) bool) error
}

// each visits decoded rows. The key is valid only during the visit.
func each[T any, P interface {
	*T
	wire.Message
}](rows scanner, first, end []byte, visit func(k []byte, row *T) error) error {
	var bad error
	err := rows.Scan(first, end, func(k, v []byte) bool {
		var row T
		if bad = wire.Unmarshal(v, P(&row)); bad == nil {
			bad = visit(k, &row)
		}
		return bad == nil
	})
	return errors.Join(err, bad)
}

// Index is the projection.
type Index struct {
	rows atomic.Pointer[projections.Reader]
}

var (
	_ projections.Projection = (*Index)(nil)
	_ projections.Loader     = (*Index)(nil)
	_ projections.Patient    = (*Index)(nil)
)

// Name implements Projection.
func (x *Index) Name() string { return Name }

// IgnoresSessions implements projections.Sessionless.
func (x *Index) IgnoresSessions() {}

// Version implements Projection.
func (x *Index) Version() int { return version }

// Linger implements Patient.
func (x *Index) Linger() time.Duration { return time.Second }

// Load implements Loader.
func (x *Index) Load(r projections.Reader, _ event.Offset) error {
	x.rows.Store(&r)
	return nil
}

// Apply implements Projection.
func (x *Index) Apply(w projections.Writer, e event.Envelope) error {
	if err := projections.Known(e); err != nil {
		return err
	}
	if q := questionOf(&e); len(q.words) > 0 || q.text != "" {
		if err := w.Set(key(rowQuestion, "", e.Offset), wire.Marshal(&q)); err != nil {
			return err
		}
	}
	if err := noteSearch(w, &e); err != nil {
		return err
	}
	picture, pictured := event.PictureOf(&e)
	if e.Salted && (len(picture) > 0 || len(event.RoomTexts(e.Event)) > 0) { // otherwise they cannot be erased
		row := wire.Marshal(&trace{offset: e.Offset, by: cmp.Or(pictured, e.By), at: e.At})
		if err := w.Set(key(rowText, e.Room, e.Offset), row); err != nil {
			return err
		}
	}
	switch v := e.Event.(type) {
	case *event.Posted:
		if v.Unlogged {
			return w.Set(key(rowUnlogged, e.Room, v.MessageID), wire.Marshal(&trace{offset: e.Offset, by: e.By, at: e.At}))
		}
	case *event.MessagesHidden:
		for _, m := range v.Messages {
			if err := w.Set(key(rowUnlogged, e.Room, m.MessageID), wire.Marshal(&trace{offset: m.Offset, by: m.By, at: m.At, hidden: true})); err != nil {
				return err
			}
		}
	case *event.Reacted:
		k := binary.BigEndian.AppendUint64(key(rowReaction, e.Room, v.MessageID), uint64(e.Offset))
		return w.Set(k, wire.Marshal(&trace{offset: e.Offset, by: e.By, at: e.At, reaction: v.Subject}))
	case *event.ContentMatched:
		return noteMatch(w, &e, v)
	case *event.ContentScreened:
		return noteNoMatch(w, &e, v)
	case *event.MessageReviewed:
		return storeNote(w, &e, v.Note, note{item: v.Item})
	case *event.ReportNoted:
		return storeNote(w, &e, v.Note, note{byReporter: v.ByReporter})
	case *event.ErasureOrdered:
		return w.Set(key(rowOrder, "", e.Offset), wire.Marshal(&trace{offset: e.Offset}))
	case *event.RemovalDeferred:
		return w.Set(key(rowRemoval, "", e.Offset), wire.Marshal(&trace{offset: e.Offset}))
	case *event.PreferencesSet, *event.SidebarSet:
		if event.HasBody(e.Event, e.Salted) {
			return w.Set(key(rowWords, "", e.Offset), wire.Marshal(&trace{offset: e.Offset}))
		}
	case *event.RoomCreated:
		return noteCategory(w, e.Room, v.Info.Category)
	case *event.RoomChanged:
		return noteCategory(w, e.Room, v.Info.Category)
	case *event.MessagesRemoved:
		if e.Salted && v.Text != "" && v.Text != chat.DefaultReplacement {
			if err := w.Set(key(rowText, e.Room, e.Offset), wire.Marshal(&trace{offset: e.Offset, by: e.By, at: e.At, replacement: true})); err != nil {
				return err
			}
		}
		if n := len(v.Messages); n > 0 {
			return forget(w, &e, v.Messages[0].MessageID, v.Messages[n-1].MessageID)
		}
		return forget(w, &e, 0, math.MaxUint64)
	case *event.MessagesPurged:
		return forget(w, &e, v.First.MessageID, v.Last.MessageID)
	case *event.TextsErased:
		return noteErasure(w, &e, v)
	}
	return nil
}

// noteErasure deletes the rows of erased texts, and notes the event if the room state may have had one of them.
func noteErasure(w projections.Writer, e *event.Envelope, v *event.TextsErased) error {
	rows, ok := w.(projections.ReadWriter)
	if !ok {
		return errors.New("internal error: an erasure needs a projections.ReadWriter")
	}
	if err := noteDeferred(rows, e.Room, v.Deferred); err != nil || len(v.Events) == 0 {
		return err
	}
	erased, wasInState := v.Events, e.Room != ""
	err := orphanSequels(rows, erased)
	for _, row := range []byte{rowText, rowWords} { // parts of profiles, notification words and side bars
		if wasInState || err != nil {
			break
		}
		from, end := span(row, "", uint64(erased[0]), uint64(erased[len(erased)-1]))
		err = each(rows, from, end, func(_ []byte, t *trace) error {
			_, isErased := slices.BinarySearch(erased, t.offset)
			wasInState = wasInState || isErased
			return nil
		})
	}
	for _, o := range erased {
		err = errors.Join(err, w.Delete(key(rowQuestion, "", o)), w.Delete(key(rowDeferred, "", o)),
			w.Delete(key(rowText, e.Room, o)), w.Delete(key(rowNote, "", o)), w.Delete(key(rowWords, "", o)))
	}
	if err != nil || !wasInState {
		return err
	}
	return w.Set(prefix(rowErasure, ""), binary.BigEndian.AppendUint64(nil, uint64(e.Offset)))
}

// noteCategory notes a category that a room is in.
func noteCategory(w projections.Writer, room event.RoomID, category event.CategoryID) error {
	return w.Set(append(prefix(rowCategory, room), category...), nil)
}

// forget deletes the rows of the messages that an event removes. Their ids are from first to last.
func forget(w projections.Writer, e *event.Envelope, first, last uint64) error {
	rows, ok := w.(projections.ReadWriter)
	if !ok {
		return errors.New("internal error: a removal needs a projections.ReadWriter")
	}
	if first > last {
		return nil
	}
	var gone []uint64
	removed := event.RemovalOf(e)
	from, end := span(rowUnlogged, e.Room, first, last)
	err := each(rows, from, end, func(k []byte, t *trace) error {
		if id := numberOf(k); removed(event.MessageRef{MessageID: id, Offset: t.offset}, t.by, t.at) {
			gone = append(gone, id)
		}
		return nil
	})
	for i := 0; i < len(gone) && err == nil; i++ {
		err = w.Delete(key(rowUnlogged, e.Room, gone[i]))
	}
	return cmp.Or(err, orphan(rows, e.Room, first, last, removed))
}

// orphan makes leftovers of the reactions to the messages that a removal names.
func orphan(rows projections.ReadWriter, room event.RoomID, first, last uint64, removed func(event.MessageRef, event.Principal, event.Time) bool) error {
	var keys [][]byte
	var left []trace
	err := each(rows, key(rowReaction, room, first), append(key(rowReaction, room, last), 0xff), func(k []byte, t *trace) error {
		if t.reaction.RemovedBy(removed) {
			keys, left = append(keys, slices.Clone(k)), append(left, *t)
		}
		return nil
	})
	for i := 0; i < len(keys) && err == nil; i++ {
		err = errors.Join(rows.Delete(keys[i]), rows.Set(key(rowText, room, left[i].offset), wire.Marshal(&left[i])))
	}
	return err
}

// Finder answers from an Index, the log and the history of one node.
type Finder struct {
	Index *Index
	Run   *projections.Runner // of Index
	Log   projections.Source
	// History returns the messages of a room with first <= id <= last, including those of all events in the room state.
	History func(ctx context.Context, room event.RoomID, first, last uint64) ([]history.Message, error)
	// Timeline returns the order of posting, with all events in the room state.
	Timeline func(context.Context) (history.Timeline, error)
	// ReviewedUpTo returns the offset before a room's first text that a review needs. nil: there is no review queue.
	ReviewedUpTo func(context.Context, event.RoomID) (event.Offset, error)
	// Reviews returns the review queue once it has the event at an offset. nil: there is none.
	Reviews func(context.Context, event.Offset) (*reviews.Queue, error)
	// Files returns the list of files once it has the event at an offset. nil: there is none.
	Files func(context.Context, event.Offset) (*files.Files, error)
	// Postings finds the events of a person. nil: the whole log is read.
	Postings *auditindex.Index

	names mentionnames.Cache
}

// rows returns the rows once they have the events of a state.
func (f *Finder) rows(ctx context.Context, s *chat.State) (projections.Reader, error) {
	if err := f.Run.WaitFor(ctx, s.Offset()); err != nil {
		return nil, err
	}
	return *f.Index.rows.Load(), nil
}

func (f *Finder) event(o event.Offset) (*event.Envelope, error) {
	run, err := f.Log.Read(o, 1)
	if err != nil {
		return nil, err
	}
	if len(run) == 0 {
		return nil, fmt.Errorf("this node does not have event %d yet", o)
	}
	return &run[0], nil
}

// LastPurge returns the newest purge of a room by its retention, with its offset. It is empty if there is none.
func (f *Finder) LastPurge(ctx context.Context, s *chat.State, room event.RoomID,
) (event.MessagesPurged, event.Offset, error) {
	offsets, err := f.Postings.InRoom(ctx, f.Log, room, s.Offset(), event.KindMessagesPurged)
	for i := len(offsets) - 1; i >= 0 && err == nil; i-- {
		e, err := f.event(offsets[i])
		if err != nil {
			return event.MessagesPurged{}, 0, err
		}
		if purge, ok := e.Event.(*event.MessagesPurged); ok && e.Room == room && purge.Days > 0 {
			return *purge, e.Offset, nil
		}
	}
	return event.MessagesPurged{}, 0, err
}

// LastErasure returns the offset of the newest event.TextsErased of a room that the index has, 0 if there is none.
func (f *Finder) LastErasure() (event.Offset, error) {
	v, ok, err := (*f.Index.rows.Load()).Get(prefix(rowErasure, ""))
	if !ok {
		return 0, err
	}
	return event.Offset(numberOf(v)), err
}

// Unlogged returns the messages of a room with first <= id <= last that only the log has, because the history was off or they are hidden.
func (f *Finder) Unlogged(ctx context.Context, s *chat.State, room event.RoomID, first, last uint64) ([]history.Message, error) {
	return f.inLog(ctx, s, room, first, last, false)
}

// VisitUnlogged calls visit for all messages of a room that Unlogged returns. It does not read the log.
func (f *Finder) VisitUnlogged(
	ctx context.Context, s *chat.State, room event.RoomID, visit func(event.Offset, event.Principal, event.Time),
) error {
	rows, err := f.rows(ctx, s)
	if err != nil {
		return err
	}
	trail := s.Holds().Trail(room)
	from, end := span(rowUnlogged, room, trail.First.MessageID, trail.Last.MessageID)
	return each(rows, from, end, func(_ []byte, t *trace) error {
		visit(t.offset, t.by, t.at)
		return ctx.Err()
	})
}

// Hidden is Unlogged for the messages that were in the history until they were hidden.
func (f *Finder) Hidden(ctx context.Context, s *chat.State, room event.RoomID, first, last uint64) ([]history.Message, error) {
	return f.inLog(ctx, s, room, first, last, true)
}

func (f *Finder) inLog(ctx context.Context, s *chat.State, room event.RoomID, first, last uint64, onlyHidden bool) (out []history.Message, err error) {
	t := s.Holds().Trail(room)
	if first, last = max(first, t.First.MessageID, 1), min(last, t.Last.MessageID); first > last {
		return nil, nil
	}
	rows, err := f.rows(ctx, s)
	if err != nil {
		return nil, err
	}
	from, end := span(rowUnlogged, room, first, last)
	err = each(rows, from, end, func(_ []byte, t *trace) error {
		if onlyHidden && !t.hidden {
			return nil
		}
		e, err := f.event(t.offset)
		if err != nil {
			return err
		}
		if p, _ := event.MessageOf(e); onlyHidden && p.Unlogged {
			return nil
		}
		m := history.Of(e)
		if m.Hidden = t.hidden; m.Hidden {
			m.Newest, err = f.newest(ctx, room, &m)
		}
		out = append(out, m)
		return err
	})
	return out, err
}

// newest returns the Newest of a message that has left the history.
func (f *Finder) newest(ctx context.Context, room event.RoomID, m *history.Message) (uint64, error) {
	t, err := f.Timeline(ctx)
	if err != nil {
		return 0, err
	}
	id, err := t.Newest(room, cmp.Or(m.Replaces.Original(), m.ID))
	if id == m.ID {
		id = 0
	}
	return id, err
}
