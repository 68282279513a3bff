package convert

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory/plan"
)

// maxText is the longest text that a pool imports, in bytes.
const maxText = 64_000

// Message adds a message, changed as far as a pool needs it. Of several with one id in a room, the first is written. An invalid id,
// author or time is an error.
//
// If Replaces has no time, it is completed from the replaced message.
func (w *Writer) Message(m exportformat.Message) error {
	if err := w.ctx.Err(); err != nil {
		return err
	}
	at, err := time.Parse(time.RFC3339Nano, m.PostedAt)
	switch {
	case m.MessageID == 0 || m.MessageID >= 1<<62:
		return fmt.Errorf("%s: its id is out of range", w.describe(m.Room, m.MessageID))
	case !plan.IsUser(m.Author):
		return fmt.Errorf("%s: its author %q is not an address", w.describe(m.Room, m.MessageID), m.Author)
	case err != nil || at.Year() < 1970:
		return fmt.Errorf("%s: its time %q is not valid", w.describe(m.Room, m.MessageID), m.PostedAt)
	}
	if at.After(w.began) { // a pool would refuse the whole file
		w.AllowMissing(m.Room, firstID(&m), whyInFuture)
		w.Skip(m.Room, "its time is in the future", w.describe(m.Room, m.MessageID))
		return nil
	}
	if err := w.fitMessage(&m); err != nil {
		return err
	}
	if m.Text == "" && !slices.ContainsFunc(m.Links, isFile) && (m.Replaces == nil || !m.Replaces.Withdrawn) {
		w.Skip(m.Room, "no text and no file", w.describe(m.Room, m.MessageID))
		return nil
	}
	if r := m.Replaces; r != nil && r.PostedAt == "" {
		w.replaced[place{m.Room, r.MessageID}] = nil
	}
	w.acted(&m, at)
	return w.messages.add(m.Room, m.MessageID, kindMessage, &m)
}

func isFile(l exportformat.Link) bool { return l.Kind == event.LinkFile }

// describe names a message for the operator.
func (w *Writer) describe(room event.RoomID, id uint64) string {
	if r, ok := w.rooms[room]; ok {
		return fmt.Sprintf("message %d of room %q", id, r.Name)
	}
	return fmt.Sprintf("message %d of room %s", id, room)
}

// fitMessage changes what a pool would refuse.
func (w *Writer) fitMessage(m *exportformat.Message) error {
	changed := func(why string) { w.Changed(exportformat.RowMessage, why, w.describe(m.Room, m.MessageID)) }
	if !utf8.ValidString(m.Text) || !utf8.ValidString(m.RTF) {
		changed("bytes that are not UTF-8 were replaced")
		m.Text, m.RTF = strings.ToValidUTF8(m.Text, "\ufffd"), strings.ToValidUTF8(m.RTF, "\ufffd")
	}
	if title := cut(oneLine(m.Title), chat.MaxNameBytes); title != m.Title {
		changed("the title is too long, or not one line; the text begins with all of it")
		m.Title, m.Text = title, strings.ToValidUTF8(m.Title, "\ufffd")+"\n"+m.Text
	}
	if m.Story = m.Title != ""; m.Story && m.Text == "" {
		changed("a story has only a title, which became its text too")
		m.Text = m.Title
	}
	if len(m.RTF) > chat.MaxRTFBytes {
		changed("the RTF form is too long and was dropped; the text is whole")
		m.RTF = ""
	}
	m.Links = slices.Clone(m.Links)
	if len(m.Text) > maxText {
		changed("the text is too long; it was cut, and is attached whole")
		w.AllowMissing(m.Room, firstID(m), whyCut)
		whole, err := w.attachText(m)
		if err != nil {
			return err
		}
		m.Text, m.RTF, m.Links = cut(m.Text, maxText), "", slices.Insert(m.Links, 0, whole)
	}
	if len(m.Links) > chat.MaxLinks {
		changed("it has too many links; the last ones are only text")
		files := slices.DeleteFunc(slices.Clone(m.Links), func(l exportformat.Link) bool { return !isFile(l) })
		m.Links = append(files, slices.DeleteFunc(m.Links, isFile)...)[:chat.MaxLinks]
	}
	for i := range m.Links {
		l := &m.Links[i]
		l.URI, l.Name = cut(oneLine(l.URI), maxText), cut(oneLine(l.Name), maxText)
	}
	return nil
}

// attachText makes a file of the text of a message.
func (w *Writer) attachText(m *exportformat.Message) (exportformat.Link, error) {
	text, err := w.messages.keep([]byte(m.Text))
	if err != nil {
		return exportformat.Link{}, err
	}
	id := event.FileID(ID("text", string(m.Room), strconv.FormatUint(m.MessageID, 10)))
	return w.File(m.Room, id, "message.txt", func() (io.ReadCloser, error) { return io.NopCloser(io.NewSectionReader(text, 0, text.Size())), nil })
}

func (w *Writer) writeMessages(out *exportformat.Writer) error {
	var last record
	var done int64
	return w.messages.each(func(r *record) error {
		if r.kind != kindMessage {
			return w.writeExpected(out, r)
		}
		if done++; done%1024 == 0 {
			w.progress("messages written", done, w.messages.count)
			if err := w.ctx.Err(); err != nil {
				return err
			}
		}
		switch {
		case r.room != last.room || r.id != last.id:
			last.room, last.id, last.row = r.room, r.id, append(last.row[:0], r.row...)
			return w.writeMessage(out, r.row)
		case bytes.Equal(r.row, last.row):
			w.Skip(r.room, "a copy of one that is in the file", w.describe(r.room, r.id))
		default:
			w.Skip(r.room, whySameID, w.describe(r.room, r.id))
		}
		return nil
	})
}

// place identifies a message.
type place struct {
	room event.RoomID
	id   uint64
}

// version is what a correction says of the message that it replaces.
type version struct {
	postedAt string
	first    uint64
}

func (w *Writer) writeMessage(out *exportformat.Writer, row []byte) error {
	var m exportformat.Message
	if err := json.Unmarshal(row, &m); err != nil {
		return err
	}
	if r := m.Replaces; r != nil && r.PostedAt == "" {
		switch earlier := w.replaced[place{m.Room, r.MessageID}]; {
		case earlier != nil:
			r.PostedAt, r.First = earlier.postedAt, earlier.first
		case r.Withdrawn:
			w.Skip(m.Room, "withdraws a message that the source lacks", w.describe(m.Room, m.MessageID))
			return nil
		default:
			w.Changed(exportformat.RowMessage, "corrects a message that the source lacks, and stands alone", w.describe(m.Room, m.MessageID))
			m.Replaces = nil
		}
	}
	if _, wanted := w.replaced[place{m.Room, m.MessageID}]; wanted {
		v := &version{postedAt: m.PostedAt}
		if r := m.Replaces; r != nil {
			v.first = cmp.Or(r.First, r.MessageID)
		}
		w.replaced[place{m.Room, m.MessageID}] = v
	}
	w.findExpected(&m)
	w.settled[m.Room]++
	w.Imported(exportformat.RowMessage, 1)
	return out.Put(&m)
}
