package backup

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"time"

	"parley/app/internal/apiclient"
	"parley/internal/base/class"
	"parley/internal/base/panics"
	"parley/log/event"
)

// Creating says what Create writes.
type Creating struct {
	Full bool // begin at the first event, not after the last file
	// FullEvery sets Full if the newest complete backup is that old, or if a file is missing. 0: never.
	FullEvery time.Duration
	// Keep is how many complete backups stay, with the files that continue them, after a run without an error. 0: all.
	Keep int
	// Requested makes an extra backup. It does not count for Keep, and does not postpone the next regular complete one.
	Requested bool
	// MayPrune returns an error while automatic deletion is paused. Keep then removes nothing. It may be nil.
	MayPrune func() error

	Lock *Lock  // nil: not encrypted
	Key  *Key   // opens the copy of a running pool that has a backup key; it may be nil
	Keys []byte // the pool's signing keys, which open its passwords; they are stored only if there is a Lock
	// Copy writes the entries after a mark, in the form of the function Copy, and then the contents of the files that were shared after
	// the event shared, in the form of CopyShared.
	Copy func(after Mark, shared event.Offset, w io.Writer) error
	// Continues returns ErrHistory if the pool's log does not have the end of a file. Such a file is never removed.
	// It may be nil.
	Continues func(end Mark) error
	// Progress and SharedProgress may be nil.
	Progress       func(entries int64)
	SharedProgress func(bytes uint64)

	marked bool // the mark of the destination says that its files are of this timeline
}

// Created is the result of Create.
type Created struct {
	Part         // without a name: there was nothing new
	Bytes  int64 // of the file
	Shared *Part // the contents of shared files, without a name if none was new; nil: the node does not send them

	Unerased     Unerased // removals whose texts the backup may have
	RemovedFiles int      // files of removed messages that it has got

	Removed []string // old files of the backup
	Spared  int      // old files that stay, because they are not of this pool's history
	Notes   []string // about the destination, for the user
}

// Create adds files to the backup. It continues the newest ones, unless one is truncated. If there is an error after
// the log was copied, the result has the file with the log.
func (s *Set) Create(o Creating) (out Created, err error) {
	if s.unreadable != nil {
		return out, s.unreadable
	}
	rekeyed := !o.Full && o.Lock.replaces(s.Last()) // the new key alone must restore everything
	var truncated error
	if last := s.Last(); last != nil && !o.Full && (o.Lock != nil || !last.Encrypted) { // else prepareLock refuses
		truncated = s.Truncated()
	}
	if truncated != nil && !rekeyed { // a complete backup would take any passphrase, and nobody has asked for one
		if err := o.prepareLock(s.store, s.Last()); errors.Is(err, ErrKey) {
			return out, err
		}
	}
	forced := rekeyed || truncated != nil
	o.Full = o.Full || forced || o.FullEvery > 0 && s.fullIsDue(&o, time.Now())
	if last := s.Last(); last != nil && o.Full && (o.Keep > 0 || o.FullEvery > 0 || forced || o.marked) {
		// A pool that was restored with these settings must not replace the backups of the old one.
		if err := o.Copy(last.To, last.To.Event, io.Discard); err != nil {
			return out, err
		}
	}
	out, err = s.add(o)
	if out.Name != "" {
		out.Notes = notesOnTruncation(truncated)
	}
	if err != nil || o.Keep == 0 || out.Shared == nil {
		return out, err
	}
	if o.MayPrune != nil {
		if paused := o.MayPrune(); paused != nil {
			out.Notes = append(out.Notes, fmt.Sprint("no old backup was removed: ", paused))
			return out, nil // the backup itself has succeeded
		}
	}
	if out.Removed, out.Spared, err = s.prune(&o, out.Shared); err != nil {
		return out, fmt.Errorf("the backup is complete, but %w: %w", ErrPrune, err)
	}
	return out, nil
}

// ErrPrune says that only the removal of old files has failed.
var ErrPrune = errors.New("old files could not be removed")

func (s *Set) add(o Creating) (out Created, err error) {
	last := s.Last()
	var from Mark
	var shared event.Offset
	if err := o.prepareLock(s.store, last); err != nil {
		return out, err
	}
	if last != nil && !o.Full {
		if err := s.Gap(); err != nil {
			return out, err
		}
		from, shared = last.To, s.settled()
	}
	in := copying(func(w io.Writer) error { return o.Copy(from, shared, w) })
	defer func() { err = in.end(err) }()
	w, err := s.create(from, extension, o.Lock, o.Keys)
	if err != nil {
		return out, err
	}
	e, err := w.receive(in.Reader, o.Progress)
	if err == nil && last != nil && o.Full && last.Domain != e.Domain {
		err = fmt.Errorf("%s has a backup of the pool %s, and this is the pool %s; use another directory", s.Dir, last.Domain, e.Domain)
	}
	if err == nil && e.Timeline != s.Timeline && (e.Timeline != 0 || from.Entry == 0) {
		err = fmt.Errorf("the pool has begun timeline %d meanwhile; run the backup again", e.Timeline)
	}
	if err != nil {
		w.Abort()
		return out, err
	}
	w.h.Fork, w.h.Requested = e.Fork, o.Requested
	h := Header{Fork: e.Fork, Format: w.h.Format, Domain: e.Domain, From: from, To: e.Mark, Timeline: s.Timeline,
		Encrypted: o.Lock != nil}
	if e.Event == from.Event {
		w.Abort()
		h.To = from // an entry without events may follow
	} else {
		name, err := w.finish(e.Domain, e.Mark, nil)
		if err != nil {
			return out, err
		}
		out.Part, out.Bytes, out.Unerased = Part{Name: name, Header: h}, w.size, e.Unerased
	}
	h.From = Mark{Event: shared}
	err = s.receiveShared(in.Reader, &o, h, &out)
	return out, err
}

// incoming is what a node sends.
type incoming struct {
	*bufio.Reader
	pipe   *io.PipeReader
	copied chan error
	relay  panics.Relay
}

func copying(from func(io.Writer) error) *incoming {
	r, w := io.Pipe()
	in := &incoming{Reader: bufio.NewReaderSize(r, 1<<16), pipe: r, copied: make(chan error, 1)}
	go func() {
		err := io.ErrClosedPipe // after a panic
		in.relay.Run(func() { err = from(w) })
		w.CloseWithError(err) //nolint:errcheck // it returns none
		in.copied <- err
	}()
	return in
}

// end stops the copy, and returns the cause of an error.
func (in *incoming) end(err error) error {
	in.pipe.CloseWithError(err) //nolint:errcheck // it returns none
	failed := <-in.copied
	in.relay.Resume()
	if !errors.Is(err, io.ErrUnexpectedEOF) {
		return err
	}
	if failed != nil {
		return failed
	}
	return class.Errorf(apiclient.ErrUnavailable, "the node ended its answer before the copy was complete; try again")
}

// prepareLock refuses to continue an encrypted backup without encryption, or with a passphrase that does not open it.
func (o *Creating) prepareLock(st store, last *Part) error {
	continued := ""
	if last != nil && last.Encrypted && !o.Full {
		continued = last.Name
	}
	switch {
	case o.Lock != nil:
		return o.Lock.prepare(st, continued)
	case continued != "":
		return fmt.Errorf("%s is encrypted, so the next file must be encrypted too: give the same passphrase or recipient, or make a new complete backup with --full", continued)
	}
	return nil
}

// receive writes the entries that arrive into the file.
func (w *Writer) receive(r *bufio.Reader, progress func(int64)) (e end, err error) {
	var buf []byte
	for n := int64(0); ; n++ {
		kind, b, err := readItem(r, buf)
		if err != nil {
			return e, unexpected(err)
		}
		buf = b
		if err := writeItem(w.out, kind, b); err != nil {
			return e, err
		}
		switch kind {
		case itemEntry:
			if progress != nil {
				progress(n)
			}
		case itemEnd:
			return w.receiveEnd(b)
		default:
			return e, unknownKind(kind)
		}
	}
}

func unknownKind(kind byte) error {
	return class.Errorf(event.ErrCorrupt, "the node sent data of a kind that this program does not know (%q); use the version that the node runs", kind)
}
