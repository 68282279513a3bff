package store

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"parley/log"
	"parley/log/event"
)

// reachFile is a file next to raft.db.
const reachFile = "reach"

// Reach is a second copy of the promise, in a file that is written at every append and commit but not synced. After a
// kill of the process it is as new as the last acknowledged command, while the promise in raft.db may be a second
// old. After a power loss the file may be older or unreadable, and then proves less. What it says is always true.
type Reach struct {
	mu   sync.Mutex
	file *os.File
	term uint64 // the node's current term
	p    Promise
}

// The row has a version, the current term, the promise and a checksum.
const (
	reachVersion = 1
	reachLen     = 1 + 8 + promiseLen + 4
)

func (r *Reach) row() []byte {
	b := make([]byte, 0, reachLen)
	b = append(b, reachVersion)
	b = binary.BigEndian.AppendUint64(b, r.term)
	b = append(b, r.p.row()...)
	return binary.BigEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))
}

// ReadReach returns the promise in the file, if the file is readable and of the current term. If its term is older, a
// version that does not know the file has run since and may have replaced entries.
func ReadReach(dir string, term uint64) (Promise, error) {
	f, err := os.Open(filepath.Join(dir, reachFile))
	if errors.Is(err, fs.ErrNotExist) {
		return Promise{}, nil
	}
	if err != nil {
		return Promise{}, err
	}
	defer f.Close() //nolint:errcheck // nothing was written
	b := make([]byte, reachLen)
	if _, err := io.ReadFull(f, b); errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return Promise{}, nil
	} else if err != nil {
		return Promise{}, fmt.Errorf("read %s: %w", f.Name(), err)
	}
	body := b[:reachLen-4]
	if b[0] != reachVersion || binary.BigEndian.Uint32(b[reachLen-4:]) != crc32.Checksum(body, castagnoli) || binary.BigEndian.Uint64(b[1:]) != term {
		return Promise{}, nil
	}
	return parsePromise(body[9:])
}

// openReach starts the file again, with what the log has at this start.
func openReach(dir string, term uint64, p Promise) (*Reach, error) {
	f, err := os.OpenFile(filepath.Join(dir, reachFile), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	r := &Reach{file: f, term: term, p: p}
	return r, r.write(true)
}

func (r *Reach) write(sync bool) error {
	_, err := r.file.WriteAt(r.row(), 0)
	if err == nil && sync {
		err = r.file.Sync()
	}
	if err != nil {
		return fmt.Errorf("write %s, which says how far the log reaches: %w", r.file.Name(), err)
	}
	return nil
}

// change updates the promise and writes it. On a nil reach it does nothing.
func (r *Reach) change(sync bool, alter func(*Reach)) error {
	if r == nil {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	alter(r)
	return r.write(sync)
}

// Appended stores the last entry that is synced in the log.
func (r *Reach) Appended(last event.Index, term uint64) error {
	return r.change(false, func(r *Reach) { r.p.Last, r.p.Term = last, term })
}

// Committed stores the committed mark.
func (r *Reach) Committed(mark log.Head) error {
	return r.change(false, func(r *Reach) {
		if mark.Index > r.p.Mark.Index && mark.Index <= r.p.Last {
			r.p.Mark = mark
		}
	})
}

// voted stores the current term.
func (r *Reach) voted(term uint64) error {
	return r.change(false, func(r *Reach) { r.term = term })
}

// lower is called before a truncation. It syncs, because an older promise that came back after a crash would include
// removed entries.
func (r *Reach) lower(last event.Index, term uint64) error {
	if r == nil || last >= r.p.Last { // safe without the lock: raft appends and truncates on one goroutine
		return nil
	}
	return r.change(true, func(r *Reach) { r.p.Last, r.p.Term = last, term })
}

func (r *Reach) close() error {
	if r == nil {
		return nil
	}
	return r.file.Close()
}
