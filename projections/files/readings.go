package files

import (
	"bytes"
	"encoding/binary"
	"errors"
	"math"

	"parley/log/event"
)

// TextEvents returns the events that have text of the file's contents, ascending.
func (f *File) TextEvents() (offsets []event.Offset) {
	for _, o := range []event.Offset{min(f.Read, f.Matched), max(f.Read, f.Matched)} {
		if o != 0 {
			offsets = append(offsets, o)
		}
	}
	return offsets
}

func outcomeKey(f *File) []byte { return key(rowOutcome, []byte(f.Room), []byte{0}, []byte(f.Outcome)) }

// track adds a file to the count of its outcome and to the unread files, with change 1, or takes it away, with -1.
func (t table) track(f *File, change int64) error {
	if f == nil || f.Removed != 0 {
		return nil
	}
	k, count := outcomeKey(f), change
	err := t.Scan(k, append(k, 0), func(_, v []byte) bool {
		count += int64(binary.BigEndian.Uint64(v))
		return false
	})
	if count == 0 {
		err = errors.Join(err, t.Delete(k))
	} else {
		err = errors.Join(err, t.Set(k, number(count)))
	}
	switch unread := key(rowUnread, number(math.MaxUint64-f.Offset)); {
	case f.Read != 0:
		return err
	case change > 0:
		return errors.Join(err, t.Set(unread, []byte(f.ID)))
	default:
		return errors.Join(err, t.Delete(unread))
	}
}

func (t table) revise(e *event.Envelope) error { return t.Set(key(rowRevision), number(e.Offset)) }

func (t table) read(e *event.Envelope, v *event.FileRead) error {
	err := t.change(v.ForRoom, v.File, func(f *File) {
		if f.Offset == v.Upload && f.Read == 0 {
			f.Read, f.Outcome = e.Offset, v.Outcome
		}
	})
	return errors.Join(err, t.revise(e))
}

// screened notes the record of the content policies about a file, so that it is erased with the file. id may be empty.
func (t table) screened(room event.RoomID, id event.FileID, record event.Offset) error {
	if id == "" {
		return nil
	}
	return t.change(room, id, func(f *File) { f.Matched = record })
}

// Revision returns the offset of the last event that has read or removed a file, or raised the format. A command that
// relies on what the list says of a file carries the revision from before that look, so that the leader can refuse it
// if it is outdated.
func (f *Files) Revision() (event.Offset, error) {
	r, err := f.reader()
	if err != nil {
		return 0, err
	}
	v, ok, err := r.Get(key(rowRevision))
	if err != nil || !ok {
		return 0, err
	}
	return event.Offset(binary.BigEndian.Uint64(v)), nil
}

// NewestUnread returns the newest file without an event.FileRead that was uploaded after one event, up to another.
func (f *Files) NewestUnread(after, upTo event.Offset) (file File, found bool, err error) {
	r, err := f.reader()
	if err != nil || upTo <= after {
		return file, false, err
	}
	var id event.FileID
	first, end := key(rowUnread, number(math.MaxUint64-upTo)), key(rowUnread, number(math.MaxUint64-after))
	err = r.Scan(first, end, func(_, v []byte) bool {
		id = event.FileID(v)
		return false
	})
	if err != nil || id == "" {
		return file, false, err
	}
	file, _, err = get(r, id) // it may have been read or removed this moment
	return file, err == nil, err
}

// CountByOutcome counts the files that exist in the rooms that in accepts; nil: in all rooms.
func (f *Files) CountByOutcome(in func(event.RoomID) bool) (map[event.FileOutcome]int, error) {
	r, err := f.reader()
	if err != nil {
		return nil, err
	}
	counts := map[event.FileOutcome]int{}
	err = r.Scan(key(rowOutcome), key(rowOutcome+1), func(k, v []byte) bool {
		room, outcome, _ := bytes.Cut(k[1:], []byte{0})
		if in == nil || in(event.RoomID(room)) {
			counts[event.FileOutcome(outcome)] += int(binary.BigEndian.Uint64(v))
		}
		return true
	})
	return counts, err
}
