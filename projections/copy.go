package projections

import (
	"bufio"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"

	"parley/log/event"
	"parley/log/wire"
)

// A copy of a projection is a sequence of pairs, and then the SHA-256 of all pairs. A pair is the lengths of its two
// parts (4 bytes each, big-endian), and the parts. The first pair is copyMagic with the projection's name, and its
// checkpoint. Then follow the rows in the order of their keys, and a pair of the lengths endOfRows and 0.
const (
	copyMagic  = "parley-rows/1 "
	endOfRows  = 1<<32 - 1
	maxRowPart = 64 << 20
)

// incomplete is the version in the checkpoint of rows that are still arriving, so that the next start deletes them.
const incomplete = -1

var errNotInStore = errors.New("only the projections of a Store can be copied in this way")

// DiskUsage returns roughly how many bytes the rows of a projection of a Store take on the disk, without the newest
// ones. It returns 0 if that is not known.
func (r *Runner) DiskUsage() uint64 {
	own, ok := r.sink.(*rows)
	if !ok || own.s.enter() != nil {
		return 0
	}
	defer own.s.leave()
	own.mu.RLock()
	prefix := genKey(regionData, own.name, own.gen)
	own.mu.RUnlock()
	size, _ := dbOf(own.s).EstimateDiskUsage(prefix, successor(prefix)) // 0 after an error
	return size
}

// Send writes a copy of a projection of a Store as it is now, for Receive. Deleted rows are not in it. The runner does
// not wait for w, but Store.Purge and Store.Close do.
func (r *Runner) Send(w io.Writer) error {
	own, ok := r.sink.(*rows)
	if !ok {
		return errNotInStore
	}
	if err := errors.Join(r.Err(), own.s.failure()); err != nil {
		return err
	}
	if err := own.s.enter(); err != nil {
		return err
	}
	defer own.s.leave()
	r.lockBetweenRuns(&own.writing) // so that the checkpoint is that of the rows which the iterator sees
	cp, unsaved := own.cp, own.saveLocked()
	it, prefix, err := iterateRows(own, nil, nil)
	own.writing.Unlock()
	if err != nil {
		return err
	}
	if unsaved != nil {
		return errors.Join(unsaved, it.Close())
	}
	sum := sha256.New()
	out := bufio.NewWriterSize(io.MultiWriter(w, sum), 1<<16) // it keeps its first error for Flush
	write := func(key, value []byte) bool {
		lengths := binary.BigEndian.AppendUint64(out.AvailableBuffer(), uint64(len(key))<<32|uint64(len(value)))
		_, err := out.Write(append(append(lengths, key...), value...))
		return err == nil
	}
	write([]byte(copyMagic+own.name), wire.Marshal(&cp))
	if err := drain(it, func(key, value []byte) bool { return write(key[prefix:], value) }); err != nil {
		return err
	}
	_, err = out.Write(binary.BigEndian.AppendUint64(nil, endOfRows<<32))
	if err = errors.Join(err, out.Flush()); err != nil {
		return err
	}
	_, err = w.Write(sum.Sum(nil))
	return err
}

// Receive replaces the rows of a projection of a Store by a copy from Send, which saves applying the log up to there.
// The copy is used only if it is complete and intact, has this version, and was made from this log. The log may still
// be arriving: Receive waits for as long as it grows. Until then, after an error and after a crash, the present rows
// stay. from must end with ctx.
//
// An Observer is not told of the events that are skipped. The copy may have texts that later events remove, so call
// Store.Purge when the projection has caught up, even after an error.
func (r *Runner) Receive(ctx context.Context, from io.Reader) error {
	return r.Adopt(ctx, func(ctx context.Context, beside Sink) error {
		copied, ok := beside.(*rows)
		if !ok {
			return errNotInStore
		}
		in := newCopyReader(from)
		cp, err := in.checkpoint(copied.name, copied.cp.Version)
		if err != nil {
			return err
		}
		if err := errors.Join(copied.ingest(in.rows), in.err); err != nil {
			return err
		}
		if err := r.awaitGrowingLog(ctx, cp.Offset); err != nil {
			return err
		}
		if same, err := r.has(cp); err != nil || !same {
			return errors.Join(err, fmt.Errorf("it was made from a log with another event %d", cp.Offset))
		}
		return copied.complete(cp)
	})
}

// awaitGrowingLog waits until the log has an event. It gives up if the log stands still for adoptWait.
func (r *Runner) awaitGrowingLog(ctx context.Context, goal event.Offset) error {
	for {
		before := r.src.Head().Offset
		soon, cancel := context.WithTimeout(ctx, adoptWait)
		err := r.src.WaitFor(soon, goal)
		cancel()
		if !errors.Is(err, context.DeadlineExceeded) || ctx.Err() != nil {
			return err
		}
		if r.src.Head().Offset == before {
			return fmt.Errorf("it was made from a log with %d events, but this log stays at %d", goal, before)
		}
	}
}

// Seed gives a projection that is not running, and has no rows yet, those that it would have after the event at an
// offset, which has this chain value. all yields them in the order of their keys.
func (s *Store) Seed(p Projection, at event.Offset, chain event.Chain, all iter.Seq2[[]byte, []byte]) error {
	if err := s.enter(); err != nil {
		return err
	}
	defer s.leave()
	empty, err := openRows(s, nil, p) // it applies no events
	if err != nil {
		return err
	}
	if empty.cp.Offset != 0 {
		return fmt.Errorf("internal error: the projection %s has rows already", p.Name())
	}
	if err := empty.ingest(all); err != nil {
		return err
	}
	return empty.complete(Checkpoint{Offset: at, Chain: chain, Version: p.Version()})
}

// complete gives ingested rows their checkpoint, if the projection can load them.
func (r *rows) complete(cp Checkpoint) error {
	r.cp = cp
	if err := r.load(); err != nil {
		return err
	}
	return r.syncCheckpoint(cp)
}

func (r *rows) syncCheckpoint(cp Checkpoint) error {
	b := dbOf(r.s).NewBatch()
	defer func() { _ = b.Close() }() // never committed twice, so there is no error
	if err := b.Set(genKey(regionCheckpoint, r.name, r.gen), wire.Marshal(&cp), nil); err != nil {
		return err
	}
	if err := commitBatch(r.s, b); err != nil {
		return err
	}
	return errors.Join(r.s.sync(), r.s.failure())
}

// copyReader reads a copy. It keeps its first error.
type copyReader struct {
	raw    *bufio.Reader
	hashed io.Reader
	sum    func([]byte) []byte
	buffer []byte
	err    error
}

func newCopyReader(from io.Reader) *copyReader {
	raw, sum := bufio.NewReaderSize(from, 1<<16), sha256.New()
	return &copyReader{raw: raw, hashed: io.TeeReader(raw, sum), sum: sum.Sum}
}

// take returns the next bytes. They are valid until the next call.
func (c *copyReader) take(from io.Reader, n int) ([]byte, bool) {
	c.buffer = slices.Grow(c.buffer[:0], n)[:n]
	if _, err := io.ReadFull(from, c.buffer); err != nil {
		c.err = fmt.Errorf("the copy is incomplete: %w", err)
	}
	return c.buffer, c.err == nil
}

// pair returns the next pair. ok is false after the last row, and after an error.
func (c *copyReader) pair() (key, value []byte, ok bool) {
	lengths, ok := c.take(c.hashed, 8)
	if !ok {
		return nil, nil, false
	}
	keyLength, valueLength := binary.BigEndian.Uint32(lengths), binary.BigEndian.Uint32(lengths[4:])
	if keyLength == endOfRows {
		return nil, nil, false
	}
	if max(keyLength, valueLength) > maxRowPart {
		c.err = fmt.Errorf("the copy is damaged: a row has a key of %d bytes and a value of %d", keyLength, valueLength)
		return nil, nil, false
	}
	both, ok := c.take(c.hashed, int(keyLength+valueLength))
	return both[:keyLength], both[keyLength:], ok
}

// checkpoint reads the first pair.
func (c *copyReader) checkpoint(name string, version int) (cp Checkpoint, err error) {
	title, value, _ := c.pair()
	if c.err != nil {
		return cp, c.err
	}
	if string(title) != copyMagic+name {
		return cp, fmt.Errorf("it is no copy of this projection: it begins with %.40q", title)
	}
	if err := wire.Unmarshal(value, &cp); err != nil {
		return cp, fmt.Errorf("the copy is damaged: %w", err)
	}
	if cp.Version != version {
		return cp, fmt.Errorf("the copy has version %d, and this program needs version %d", cp.Version, version)
	}
	return cp, nil
}

// rows yields the rows, and then checks the hash.
func (c *copyReader) rows(yield func(key, value []byte) bool) {
	for key, value, ok := c.pair(); ok; key, value, ok = c.pair() {
		if !yield(key, value) {
			return
		}
	}
	if c.err != nil {
		return
	}
	if sum, ok := c.take(c.raw, sha256.Size); ok && !bytes.Equal(sum, c.sum(nil)) {
		c.err = errors.New("the copy is damaged: its checksum is wrong")
	}
	if c.err != nil {
		return
	}
	if _, err := c.raw.ReadByte(); err == nil {
		c.err = errors.New("the copy is damaged: it has data after its end")
	} else if !errors.Is(err, io.EOF) {
		c.err = fmt.Errorf("the copy is incomplete: %w", err)
	}
}
