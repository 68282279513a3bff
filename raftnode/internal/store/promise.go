package store

import (
	"encoding/binary"
	"fmt"

	"parley/log"
	"parley/log/event"
)

// Promise says what a node has stored: its log has an entry of this term at this index, and its events up to the mark
// have this chain value. It is kept outside the log, so that a damaged or replaced log is detected. See log/FORMAT.md
// section 6.
type Promise struct {
	Last event.Index // the last synced entry; 0: none
	Term uint64      // of that entry; 0: not known, an older version wrote the promise
	Mark log.Head    // a committed mark; the log itself may not have synced it yet; zero: not known
}

// Kept compares a log with the promise. ErrShortLog: entries are missing. ErrOtherLog: the log has other entries. If
// the log's mark is lower than the promised one, the promised mark is not checked: call Commit first.
func (p Promise) Kept(l *log.Log) error {
	if last := l.LastIndex(); last < p.Last {
		return BrokenPromise(ErrShortLog, "the log ends at entry %d, but this node had stored all entries up to %d", last, p.Last)
	}
	if p.Last > 0 && p.Term > 0 {
		r, err := l.Record(p.Last)
		if err != nil {
			return fmt.Errorf("read entry %d, the last that this node had stored: %w", p.Last, err)
		}
		if r.Term != p.Term {
			return BrokenPromise(ErrOtherLog, "entry %d of the log has term %d, but this node had stored it with term %d", p.Last, r.Term, p.Term)
		}
	}
	head := l.Head()
	if p.Mark.Offset == 0 || head.Index < p.Mark.Index {
		return nil
	}
	if head.Offset < p.Mark.Offset {
		return BrokenPromise(ErrOtherLog, "the log has only %[2]d events up to entry %[1]d, but this node had committed %[3]d events up to entry %[4]d",
			head.Index, head.Offset, p.Mark.Offset, p.Mark.Index)
	}
	run, err := l.Read(p.Mark.Offset, 1)
	if err != nil {
		return fmt.Errorf("read event %d, the last that this node had committed: %w", p.Mark.Offset, err)
	}
	if len(run) == 0 || run[0].Chain != p.Mark.Chain {
		return BrokenPromise(ErrOtherLog, "the events of the log up to event %d are not those that this node had committed", p.Mark.Offset)
	}
	return nil
}

// BrokenPromise returns an error of a class that says what is damaged, and what the operator should do.
func BrokenPromise(class error, format string, args ...any) error {
	return &PromiseError{Finding: "the data is damaged: " + fmt.Sprintf(format, args...), class: class}
}

// PromiseError says that the log lacks what this node has promised. It is of a class whose text would repeat it.
type PromiseError struct {
	Finding string // what is wrong, without the advice
	class   error
}

// Error returns the finding and the advice.
func (e *PromiseError) Error() string {
	return e.Finding + ". Keep the data directory, and start the node with an empty one if the pool has other nodes. " +
		"Without others, save what the log has with `parley backup create --data`, and restore that"
}

// Unwrap returns ErrShortLog or ErrOtherLog.
func (e *PromiseError) Unwrap() error { return e.class }

// The row of a promise has a version, index, term, and the mark as index, offset, chain and time; integers are
// big-endian. The oldest format has only the index.
const (
	promiseVersion = 2
	promiseLen     = 1 + 8 + 8 + 8 + 8 + 32 + 8
	promiseOldLen  = 8
)

func (p Promise) row() []byte {
	b := make([]byte, 0, promiseLen)
	b = append(b, promiseVersion)
	b = binary.BigEndian.AppendUint64(b, uint64(p.Last))
	b = binary.BigEndian.AppendUint64(b, p.Term)
	b = binary.BigEndian.AppendUint64(b, uint64(p.Mark.Index))
	b = binary.BigEndian.AppendUint64(b, uint64(p.Mark.Offset))
	b = append(b, p.Mark.Chain[:]...)
	return binary.BigEndian.AppendUint64(b, uint64(p.Mark.At))
}

func parsePromise(b []byte) (Promise, error) {
	if len(b) == promiseOldLen {
		return Promise{Last: event.Index(binary.BigEndian.Uint64(b))}, nil
	}
	if len(b) > 0 && b[0] > promiseVersion {
		return Promise{}, fmt.Errorf("read from raft.db how far the log reaches: version %d, this program supports %d: %w", b[0], promiseVersion, log.ErrVersion)
	}
	if len(b) != promiseLen || b[0] != promiseVersion {
		return Promise{}, fmt.Errorf("read from raft.db how far the log reaches: "+
			"%d bytes instead of %d: %w",
			len(b), promiseLen, ErrDamagedDB)
	}
	p := Promise{
		Last: event.Index(binary.BigEndian.Uint64(b[1:])),
		Term: binary.BigEndian.Uint64(b[9:]),
		Mark: log.Head{
			Index:  event.Index(binary.BigEndian.Uint64(b[17:])),
			Offset: event.Offset(binary.BigEndian.Uint64(b[25:])),
			Chain:  event.Chain(b[33:65]),
			At:     event.Time(binary.BigEndian.Uint64(b[65:])),
		},
	}
	if p.Mark.Index > p.Last {
		return Promise{}, fmt.Errorf("read from raft.db how far the log reaches: "+
			"committed up to entry %d, but stored only up to entry %d: %w",
			p.Mark.Index, p.Last, ErrDamagedDB)
	}
	return p, nil
}
