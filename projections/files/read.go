package files

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"slices"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections"
)

// ErrNotRunning is returned by reads before a Store has loaded the projection.
var ErrNotRunning = errors.New("the list of files is not loaded yet; try again")

func (f *Files) reader() (projections.Reader, error) {
	if r := f.rows.Load(); r != nil {
		return *r, nil
	}
	return nil, ErrNotRunning
}

// Pool returns an id of the pool. A pool that was restored from a backup has another one than the pool of the backup.
func (f *Files) Pool() (string, error) {
	r, err := f.reader()
	if err != nil {
		return "", err
	}
	chain, ok, err := r.Get(key(rowPool))
	if err == nil && !ok {
		err = errors.New("the pool has not formed yet")
	}
	return hex.EncodeToString(chain), err
}

// Get returns a file that exists.
func (f *Files) Get(id event.FileID) (out File, ok bool, err error) {
	r, err := f.reader()
	if err != nil {
		return out, false, err
	}
	return get(r, id)
}

func get(r projections.Reader, id event.FileID) (out File, ok bool, err error) {
	v, ok, err := r.Get(key(rowFile, []byte(id)))
	if err != nil || !ok {
		return out, false, err
	}
	out.ID = id
	if err := wire.Unmarshal(v, &out); err != nil {
		return out, false, fmt.Errorf("file %s: %w", id, err)
	}
	return out, out.Removed == 0, nil
}

// After returns up to limit files that exist and were uploaded after an event, in the order of their events. last is
// where to continue; it is after itself if there are no more.
func (f *Files) After(after event.Offset, limit int) (out []File, last event.Offset, err error) {
	return f.uploads(after, key(rowOffset+1), limit, nil)
}

// existed reports whether a file existed after an event.
func (f *File) existed(at event.Offset) bool {
	return f.Offset <= at && (f.Removed == 0 || f.Removed > at)
}

// Between returns up to limit files that were uploaded after an event and exist at the event until, in the order of their events.
// last is where to continue; it is after itself if there are no more.
func (f *Files) Between(after, until event.Offset, limit int) (out []File, last event.Offset, err error) {
	return f.uploads(after, key(rowOffset, number(until+1)), limit, func(one *File) bool { return one.existed(until) })
}

// uploads reads up to limit uploads between an event and a key. keep is as for load.
func (f *Files) uploads(after event.Offset, end []byte, limit int, keep func(*File) bool) (out []File, last event.Offset, err error) {
	r, err := f.reader()
	if err != nil {
		return nil, after, err
	}
	var ids []event.FileID
	last = after
	err = r.Scan(key(rowOffset, number(after+1)), end, func(k, v []byte) bool {
		ids, last = append(ids, event.FileID(v)), event.Offset(binary.BigEndian.Uint64(k[1:]))
		return len(ids) < limit
	})
	if err == nil {
		out, err = load(r, ids, keep)
	}
	return out, last, err
}

// Due returns up to limit files that are to be removed at a time, the oldest first.
func (f *Files) Due(at event.Time, limit int) ([]File, error) { return f.DueUnlessHeld(at, limit, nil) }

// DueUnlessHeld is Due without the files to which a message of another room links that is kept, and without those that were
// never posted and are kept as a message of their uploader would be. keeps returns what is kept in a room; nil:
// nothing.
func (f *Files) DueUnlessHeld(at event.Time, limit int, keeps func(event.RoomID) []event.Keep) ([]File, error) {
	r, err := f.reader()
	if err != nil {
		return nil, err
	}
	var ids []event.FileID
	var bad error
	err = r.Scan(key(rowDue), key(rowDue, number(at+1)), func(k, _ []byte) bool {
		id, kept := event.FileID(k[9:]), false
		if keeps != nil {
			kept, bad = held(r, id, keeps)
		}
		if !kept {
			ids = append(ids, id)
		}
		return len(ids) < limit && bad == nil
	})
	if err := errors.Join(err, bad); err != nil {
		return nil, err
	}
	return load(r, ids, nil)
}

func held(r projections.Reader, id event.FileID, keeps func(event.RoomID) []event.Keep) (kept bool, err error) {
	f, _, err := get(r, id)
	coversUpload := func(k event.Keep) bool { return k.Covers(f.Offset, f.By, f.At) }
	if err != nil || f.NeverPosted() && slices.ContainsFunc(keeps(f.Room), coversUpload) {
		return true, err
	}
	first := key(rowLink, []byte(id), []byte{rowMessage})
	scan := r.Scan(first, key(rowLink, []byte(id), []byte{rowMessage + 1}), func(k, v []byte) bool {
		var m message
		if err = wire.Unmarshal(v, &m); err == nil {
			kept = slices.ContainsFunc(keeps(event.RoomID(k[len(first):len(k)-9])), func(k event.Keep) bool { return k.Covers(m.offset, m.by, m.at) })
		}
		return err == nil && !kept
	})
	return kept, errors.Join(scan, err)
}

// ShownAfter reports whether users see a message with a file that was posted in the file's room after a time.
func (f *Files) ShownAfter(file *File, t event.Time) (shown bool, err error) {
	r, err := f.reader()
	if err != nil {
		return false, err
	}
	first, last := shownKey(file.ID, messageKey(file.Room, 0)), shownKey(file.ID, messageKey(file.Room, math.MaxUint64))
	err = r.Scan(first, append(last, 0), func(_, at []byte) bool {
		shown = len(at) == 8 && event.Time(binary.BigEndian.Uint64(at)) > t
		return !shown
	})
	return shown, err
}

// MessagesWith returns the messages of a room that link to one of some files, including hidden and replaced ones.
func (f *Files) MessagesWith(room event.RoomID, ids []event.FileID) (found []event.MessageRef, err error) {
	r, err := f.reader()
	if err != nil {
		return nil, err
	}
	var damage error
	isWanted := func(id event.FileID) bool { return slices.Contains(ids, id) }
	err = r.Scan(messageKey(room, 0), append(messageKey(room, math.MaxUint64), 0), func(k, row []byte) bool {
		var m message
		if damage = wire.Unmarshal(row, &m); slices.ContainsFunc(m.files, isWanted) {
			found = append(found, event.MessageRef{MessageID: binary.BigEndian.Uint64(k[len(k)-8:]), Offset: m.offset})
		}
		return damage == nil
	})
	return found, errors.Join(err, damage)
}

// LinkedFrom returns the other rooms in which a message links to a file, ascending.
func (f *Files) LinkedFrom(file *File) (rooms []event.RoomID, err error) {
	r, err := f.reader()
	if err != nil {
		return nil, err
	}
	first := key(rowLink, []byte(file.ID), []byte{rowMessage})
	err = r.Scan(first, key(rowLink, []byte(file.ID), []byte{rowMessage + 1}), func(k, _ []byte) bool {
		if room := event.RoomID(k[len(first) : len(k)-9]); room != file.Room {
			rooms = append(rooms, room)
		}
		return true
	})
	return slices.Compact(rooms), err
}

// load returns those of some files that keep accepts; nil: those that exist.
func load(r projections.Reader, ids []event.FileID, keep func(*File) bool) (out []File, err error) {
	for _, id := range ids {
		one, exists, err := get(r, id)
		if err != nil {
			return out, err
		}
		if keep == nil && exists || keep != nil && keep(&one) {
			out = append(out, one)
		}
	}
	return out, nil
}

// Needed reports whether a content is needed by a file that exists, or by one that was removed after an event. known is
// false if no event has the content.
func (f *Files) Needed(sum []byte, after event.Offset) (needed, known bool, err error) {
	r, err := f.reader()
	if err != nil {
		return false, false, err
	}
	end := append(key(rowContent, sum), 0xff) // ids are ASCII
	err = r.Scan(key(rowContent, sum), end, func(_, v []byte) bool {
		removed := event.Offset(binary.BigEndian.Uint64(v))
		known, needed = true, removed == 0 || removed > after
		return !needed
	})
	return needed, known, err
}

// HasContent reports whether a file, which may have been removed, has the content with a SHA-256.
func (f *Files) HasContent(id event.FileID, sum []byte) (bool, error) {
	r, err := f.reader()
	if err != nil {
		return false, err
	}
	_, has, err := r.Get(key(rowContent, sum, []byte(id)))
	return has, err
}

// RemovedBetween returns the SHA-256 of the files that were removed after an event, up to another one.
func (f *Files) RemovedBetween(after, until event.Offset) (sums [][sha256.Size]byte, err error) {
	r, err := f.reader()
	if err != nil || until <= after {
		return nil, err
	}
	err = r.Scan(key(rowContent), key(rowContent+1), func(k, v []byte) bool {
		if removed := event.Offset(binary.BigEndian.Uint64(v)); after < removed && removed <= until {
			sums = append(sums, [sha256.Size]byte(k[1:]))
		}
		return true
	})
	return sums, err
}
