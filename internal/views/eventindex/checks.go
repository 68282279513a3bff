package eventindex

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"

	"parley/internal/base/class"
	"parley/log/event"
)

// Commit is an IndexCommitted. The zero value is none.
type Commit struct {
	Offset event.Offset
	Marker event.Offset
	At     event.Time
	Node   event.NodeID
}

// Checks is the result of comparing the committed roots with the computed ones.
type Checks struct {
	Roots     uint64 // that were compared
	Wrong     uint64 // those of them that differ
	Last      Commit
	LastWrong Commit

	Marker event.Offset // the last one
	Root   Hash         // that the projection has computed there
}

// note compares a committed root. computed is nil if the event names no marker.
func (c *Checks) note(e *event.Envelope, committed *event.IndexCommitted, computed []byte) {
	c.Roots++
	c.Last = Commit{Offset: e.Offset, Marker: committed.Marker, At: e.At, Node: e.Node}
	if computed == nil || committed.Version != Version || !bytes.Equal(committed.Root, computed) {
		c.Wrong++
		c.LastWrong = c.Last
	}
}

// Disputed reports whether the last committed root differs from the computed one.
func (c Checks) Disputed() bool { return c.Wrong > 0 && c.Last == c.LastWrong }

func (c *Checks) encode() []byte {
	b := binary.AppendUvarint(binary.AppendUvarint(nil, c.Roots), c.Wrong)
	for _, commit := range []Commit{c.Last, c.LastWrong} {
		b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(commit.Offset)), uint64(commit.Marker))
		b = binary.AppendVarint(b, int64(commit.At))
		b = append(binary.AppendUvarint(b, uint64(len(commit.Node))), commit.Node...)
	}
	return append(binary.AppendUvarint(b, uint64(c.Marker)), c.Root[:]...)
}

func (c *Checks) decode(row []byte) error {
	d := decoder{rest: row}
	c.Roots, c.Wrong = d.uvarint(), d.uvarint()
	for _, commit := range []*Commit{&c.Last, &c.LastWrong} {
		commit.Offset, commit.Marker = event.Offset(d.uvarint()), event.Offset(d.uvarint())
		commit.At = event.Time(d.varint())
		commit.Node = event.NodeID(d.bytes(d.uvarint()))
	}
	c.Marker = event.Offset(d.uvarint())
	copy(c.Root[:], d.bytes(uint64(len(c.Root))))
	return d.finish("the committed roots")
}

// ErrWrongRoot is the class of the error about a committed root that does not follow from the events. The chain value
// of a review period counts as one: both are hashes of the log that the reader of a proof must take on trust.
var ErrWrongRoot = fmt.Errorf("a root of the verifiable index is wrong: %w", event.ErrCorrupt)

// Verify computes the index from the events 1..last of a log, without the projection, and compares each committed root.
// It returns their number. A root that differs, or the wrong chain value of a review period, is
// an error of class ErrWrongRoot.
// progress gets the number of events that were read. Memory grows with the subjects, not with the events.
func Verify(ctx context.Context, log Log, last event.Offset, progress func(event.Offset)) (uint64, error) {
	rows := &memoryRows{heads: map[string][]byte{}}
	roots := map[event.Offset][]byte{}
	var pending block
	var checks Checks
	err := eachEvent(ctx, log, 1, last, func(e *event.Envelope) error {
		if e.Offset%eventsPerRead == 0 || e.Offset == last {
			progress(e.Offset)
		}
		pending.add(e)
		switch v := e.Event.(type) {
		case *event.IndexMarked:
			if err := pending.flush(rows); err != nil {
				return err
			}
			s, err := takeSnapshot(rows, e)
			if err != nil {
				return err
			}
			roots[e.Offset] = s.Committed().Root
		case *event.IndexCommitted:
			checks.note(e, v, roots[v.Marker])
		case *event.ReviewPeriodClosed:
			if err := verifyPeriodChain(log, e.Offset, v); err != nil {
				return err
			}
		}
		if pending.events < Block {
			return nil
		}
		return pending.flush(rows)
	})
	if wrong := checks.LastWrong; err == nil && checks.Wrong > 0 {
		err = class.Errorf(ErrWrongRoot, "%d of %d roots of the verifiable index do not follow from the events, "+
			"and %s recorded the last wrong one in event %d "+
			"('parley manual operate/troubleshooting#a-wrong-root-of-the-index')",
			checks.Wrong, checks.Roots, wrong.Node, wrong.Offset)
	}
	return checks.Roots, err
}

// verifyPeriodChain compares the chain value from which the sample of a period is drawn with the log.
func verifyPeriodChain(log Log, at event.Offset, closed *event.ReviewPeriodClosed) error {
	if closed.Last > 0 && closed.Last < at {
		last, err := readEvents(log, closed.Last, 1)
		if err != nil || bytes.Equal(last[0].Chain[:], closed.LastChain) {
			return err
		}
	}
	return class.Errorf(ErrWrongRoot, "event %d closes period %d of supervision %d with another chain value than "+
		"that of event %d, so its sample may have been steered", at, closed.Period, closed.Supervision, closed.Last)
}
