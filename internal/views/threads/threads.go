// Package threads is the projection that groups replies into threads, and knows who follows them. It contains no
// message texts.
//
// A thread is a message, its root, with all replies to it and to those replies. Each reply copies the root from the
// message that it answers, so its cost depends on the followers, and not on the length of the thread.
// All ids are those of first versions.
package threads

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"parley/log/event"
	"parley/projections"
	"parley/projections/history"
)

// Source is implemented by a pool that has an index of threads.
type Source interface {
	// Threads waits briefly until the index has the events of the room state. An index that is known to be behind
	// returns what it has at once.
	Threads(ctx context.Context) *Index
}

// Progress is implemented by a Source whose index can lag.
type Progress interface {
	// ThreadsOffset returns the last event that readers of the index see.
	ThreadsOffset() event.Offset
}

// Index is the projection and its reader.
type Index struct {
	reader atomic.Pointer[projections.Reader]

	whole  *Index // has the rows of an index from ForUsers
	expiry history.Expiry
}

var (
	_ projections.Projection  = (*Index)(nil)
	_ projections.Loader      = (*Index)(nil)
	_ projections.Patient     = (*Index)(nil)
	_ projections.Sessionless = (*Index)(nil)
)

// Name implements projections.Projection.
func (x *Index) Name() string { return "threads" }

// Version implements projections.Projection.
func (x *Index) Version() int { return 6 }

// Linger implements projections.Patient.
func (x *Index) Linger() time.Duration { return time.Second }

// IgnoresSessions implements projections.Sessionless.
func (x *Index) IgnoresSessions() {}

// Load implements projections.Loader.
func (x *Index) Load(r projections.Reader, _ event.Offset) error {
	x.reader.Store(&r)
	return nil
}

func (x *Index) rows() (projections.BackReader, error) {
	if r := cmp.Or(x.whole, x).reader.Load(); r != nil {
		if back, ok := (*r).(projections.BackReader); ok {
			return back, nil
		}
	}
	return nil, errors.New("the threads are not loaded yet; try again")
}

// Apply implements projections.Projection.
func (x *Index) Apply(w projections.Writer, e event.Envelope) error {
	if err := projections.Known(e); err != nil {
		return err
	}
	rows, ok := w.(writableRows)
	if !ok {
		return errors.New("internal error: threads need a writer with Get, Scan and Update")
	}
	room := roomWriter{rows, e.Room, e.Offset}
	switch v := event.ForUsers(&e).Event.(type) {
	case *event.MessagesRemoved:
		return room.remove(v)
	case *event.MessagesPurged:
		return room.removeIf(v.First.MessageID, v.Last.MessageID, func(m message) bool {
			return v.Names(event.MessageRef{MessageID: m.id, Offset: m.offset}, m.by, m.at)
		})
	case *event.RoomRemoved:
		return room.forget()
	case *event.ThreadMarked:
		return roomWriter{rows, v.ForRoom, e.Offset}.mark(e.By, v)
	case *event.ReadMarkersMoved:
		return moveMarkers(rows, &e, v)
	case *event.UserRenamed:
		return moveUser(rows, v.User, v.To, e.Offset)
	case *event.UserRemoved:
		return moveUser(rows, v.User, "", e.Offset)
	}
	posted, isMessage := event.MessageOf(&e)
	if imported, ok := e.Event.(*event.MessageImported); ok {
		return errors.Join(room.post(&posted, imported.Former), room.linkEarlyReplies(imported))
	}
	if isMessage {
		return room.post(&posted, false)
	}
	return nil
}
