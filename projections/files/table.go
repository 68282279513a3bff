package files

import (
	"encoding/binary"
	"errors"
	"math"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections"
	"parley/projections/chat"
)

// table writes the rows.
type table struct{ projections.ReadWriter }

// get returns a file, nil if there is none.
func (t table) get(id event.FileID) (f *File, err error) {
	k := key(rowFile, []byte(id))
	scan := t.Scan(k, append(k, 0), func(_, v []byte) bool {
		f = &File{ID: id}
		err = wire.Unmarshal(v, f)
		return false
	})
	return f, errors.Join(scan, err)
}

// put writes a file and the rows that find it.
func (t table) put(old, f *File) error {
	err := t.Set(key(rowFile, []byte(f.ID)), wire.Marshal(f))
	if old == nil || old.Read != f.Read || old.Removed != f.Removed {
		err = errors.Join(err, t.track(old, -1), t.track(f, 1))
	}
	if old != nil && old.Due != 0 {
		err = errors.Join(err, t.Delete(key(rowDue, number(old.Due), []byte(f.ID))))
	}
	if f.Due != 0 && f.Removed == 0 {
		err = errors.Join(err, t.Set(key(rowDue, number(f.Due), []byte(f.ID)), nil))
	}
	return errors.Join(err, t.Set(key(rowContent, f.SHA256, []byte(f.ID)), number(f.Removed)))
}

func (t table) uploaded(e *event.Envelope, v *event.FileUploaded) error {
	old, err := t.get(v.File)
	if err != nil || old != nil && old.Removed == 0 { // two imports at the same time
		return err
	}
	if old != nil { // it was removed with its room, and is imported again
		if err := t.Delete(key(rowOffset, number(old.Offset))); err != nil {
			return err
		}
	}
	f := &File{ID: v.File, Room: e.Room, By: e.By, At: e.At, Offset: e.Offset, Size: v.Size, SHA256: v.SHA256, Type: v.Type, Extension: v.Extension,
		Width: v.Width, Height: v.Height, Due: e.At + event.Time(Unposted),
		Imported: v.Endpoint == "", Outcome: event.FileWaiting}
	if err := t.adopt(f); err != nil {
		return err
	}
	return errors.Join(t.put(old, f), t.Set(key(rowOffset, number(e.Offset)), []byte(v.File)))
}

// adopt counts the messages that were imported before their file.
func (t table) adopt(f *File) error {
	var ids []uint64
	link := func(id uint64) []byte { return key(rowLink, []byte(f.ID), messageKey(f.Room, id)) }
	err := t.Scan(link(0), append(link(math.MaxUint64), 0), func(k, _ []byte) bool {
		ids = append(ids, binary.BigEndian.Uint64(k[len(k)-8:]))
		return true
	})
	for i := 0; i < len(ids) && err == nil; i++ {
		var m *message
		if m, err = t.message(f.Room, ids[i]); m == nil {
			continue
		}
		for _, id := range m.files {
			if id == f.ID {
				if f.Messages, f.Due = f.Messages+1, 0; m.replaced {
					f.Replaced++
				}
			}
		}
	}
	return err
}

// message returns the row of a message, nil if it has no files.
func (t table) message(room event.RoomID, id uint64) (m *message, err error) {
	k := messageKey(room, id)
	scan := t.Scan(k, append(k, 0), func(_, v []byte) bool {
		m = new(message)
		err = wire.Unmarshal(v, m)
		return false
	})
	return m, errors.Join(scan, err)
}

// change changes a file that exists in a room.
func (t table) change(room event.RoomID, id event.FileID, by func(*File)) error {
	old, err := t.get(id)
	if err != nil || old == nil || old.Removed != 0 || old.Room != room {
		return err
	}
	f := *old
	by(&f)
	return t.put(old, &f)
}

// redate makes the files due that lost their last message while the clock was ahead of now.
func (t table) redate(now event.Time) error {
	var ids []event.FileID
	err := t.Scan(key(rowDue, number(now+1)), key(rowDue+1), func(k, _ []byte) bool {
		ids = append(ids, event.FileID(k[9:]))
		return true
	})
	for i := 0; i < len(ids) && err == nil; i++ {
		var f *File
		if f, err = t.get(ids[i]); err == nil && f != nil && f.Dropped {
			err = t.change(f.Room, f.ID, func(f *File) { f.Due = now })
		}
	}
	return err
}

// unlinked replaces what this node has seen of the last messages of files, so that all nodes agree.
func (t table) unlinked(v *event.FilesUnlinked) error {
	for _, u := range v.Files {
		err := t.change(v.ForRoom, u.File, func(f *File) {
			f.LastMessage, f.LastRemoval = u.LastMessage, u.LastRemoval
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (t table) gone(e *event.Envelope, v *event.FilesRemoved) error {
	for _, r := range v.Files {
		if err := t.change(e.Room, r.File, func(f *File) { f.Removed = e.Offset }); err != nil {
			return err
		}
	}
	return nil
}

// link counts a message for the files of its room that it links to, also if the history is off. Since format 0.3 a link does
// not bring back a file that was withdrawn or removed. A link to the file of another room is noted for legal holds only.
func (t table) link(e *event.Envelope, m *event.ChatMessage) error {
	row := message{offset: e.Offset, by: m.By, at: m.At}
	linked := chat.UploadsIn(m.Links)
	if posted, ok := e.Event.(*event.Posted); ok && len(posted.Files) > 0 { // they outlast an erasure
		linked = posted.Files
	}
	for _, id := range linked {
		note := func() error {
			row.noted = append(row.noted, id)
			return t.Set(key(rowLink, []byte(id), messageKey(e.Room, m.ID)), wire.Marshal(&message{offset: e.Offset, by: m.By, at: m.At}))
		}
		f, err := t.get(id)
		switch {
		case err != nil:
		case f == nil && m.Importer != "": // a later import may bring the file
			row.files, err = append(row.files, id), note()
		case f == nil:
		case f.Room == e.Room && e.Salted && !f.Shown() && !(f.Dropped && m.Importer != ""): // an import restores a removed room
		case f.Room == e.Room:
			row.files = append(row.files, id)
			err = t.change(e.Room, id, func(f *File) { f.Messages, f.Due, f.Dropped = f.Messages+1, 0, false })
		default: // in a rebuild, the message that shared it in its own room may be erased
			err = errors.Join(note(), t.change(f.Room, id, func(f *File) { f.Dropped = f.Messages == 0 }))
		}
		if err != nil {
			return err
		}
	}
	if len(row.files)+len(row.noted) == 0 {
		return nil
	}
	for _, id := range row.files {
		if err := t.Set(shownKey(id, messageKey(e.Room, m.ID)), number(m.At)); err != nil {
			return err
		}
	}
	return t.Set(messageKey(e.Room, m.ID), wire.Marshal(&row))
}

// replace notes that users do not see a message any more.
func (t table) replace(room event.RoomID, id uint64) error {
	m, err := t.message(room, id)
	if err != nil || m == nil || m.replaced {
		return err
	}
	for _, file := range m.files {
		err := t.change(room, file, func(f *File) { f.Replaced++ })
		if err := errors.Join(err, t.Delete(shownKey(file, messageKey(room, id)))); err != nil {
			return err
		}
	}
	m.replaced = true
	return t.Set(messageKey(room, id), wire.Marshal(m))
}

// unlink forgets the removed messages of a room.
func (t table) unlink(e *event.Envelope, removed func(event.MessageRef, event.Principal, event.Time) bool) error {
	var keys [][]byte
	var files, replaced []event.FileID
	lastMessages := map[event.FileID]event.Offset{}
	var bad error
	err := t.Scan(messageKey(e.Room, 0), append(messageKey(e.Room, math.MaxUint64), 0), func(k, v []byte) bool {
		var m message
		if bad = wire.Unmarshal(v, &m); bad == nil && removed(event.MessageRef{MessageID: binary.BigEndian.Uint64(k[len(k)-8:]), Offset: m.offset}, m.by, m.at) {
			keys, files = append(keys, append([]byte(nil), k...)), append(files, m.files...)
			for _, id := range m.files {
				lastMessages[id] = m.offset
				keys = append(keys, shownKey(id, k))
			}
			for _, id := range m.noted {
				keys = append(keys, key(rowLink, []byte(id), k))
			}
			if m.replaced {
				replaced = append(replaced, m.files...)
			}
		}
		return bad == nil
	})
	if err = errors.Join(err, bad); err != nil {
		return err
	}
	for _, k := range keys {
		if err := t.Delete(k); err != nil {
			return err
		}
	}
	for _, id := range replaced {
		if err := t.change(e.Room, id, func(f *File) { f.Replaced-- }); err != nil {
			return err
		}
	}
	for _, id := range files {
		err := t.change(e.Room, id, func(f *File) {
			if f.Messages--; f.Messages == 0 {
				f.Due, f.Dropped = e.At, true
				f.LastMessage, f.LastRemoval = lastMessages[id], e.Offset
			}
		})
		if err != nil {
			return err
		}
	}
	return nil
}
