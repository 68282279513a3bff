package convert

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"

	"parley/internal/export/exportformat"
	"parley/internal/export/wordcheck"
	"parley/log/event"
	"parley/projections/chat"
)

// ContentReader finds the content of the source's messages without the converter's code, and passes it to add. record:
// the content is that of a recorded edit or deletion of the message. Content of no room of the file has no Room.
type ContentReader func(ctx context.Context, add func(o exportformat.Expected, record bool) error) error

// contentCheck is the state of the comparison with what a ContentReader has found.
type contentCheck struct {
	wait         func() error // for the ContentReader; nil: there is none
	roomless     int          // words; the ContentReader's goroutine writes it
	roomlessAt   string       // the last message with such words
	ledger       *wordcheck.Ledger
	sums         map[event.RoomID]*exportformat.ExpectedSums
	mayLack      map[place]string // messages of which content is left out, and why
	editsMayLack map[place]string // messages whose recorded edits have content that is left out, and why
	missing      []Count

	last   place // of the last row
	edited bool  // it has records
	listed bool  // it has an entry of its own
}

// Reasons for which content is not in the file.
const (
	whyInFuture = "the time of its message is in the future"
	whyCut      = "its message is too long, and its whole text is attached as a file"
	whySameID   = "another message of the room has the same id, and came first"
	whyNoRoom   = "its folder is not that of a room of the file"
)

// CheckContent runs a ContentReader beside the source. The file gets its figures, for the proof of the move.
func (w *Writer) CheckContent(count ContentReader) {
	ctx, cancel := context.WithCancel(w.ctx)
	done := make(chan struct{})
	var err error
	go func() {
		defer close(done)
		err = count(ctx, w.addExpected)
	}()
	w.Defer(func() error {
		cancel()
		<-done
		return nil // an error of the source comes first, and otherwise wait has returned this one
	})
	w.content.wait = func() error {
		<-done
		return err
	}
}

// addExpected is called by the ContentReader's goroutine.
func (w *Writer) addExpected(o exportformat.Expected, record bool) error {
	switch {
	case o.Room == "":
		w.content.roomlessAt = fmt.Sprint("message ", o.MessageID)
		for _, p := range o.Parts {
			w.content.roomless += p.CountWords()
		}
		return nil
	case record:
		return w.messages.add(o.Room, o.MessageID, kindRecord, &o)
	}
	return w.messages.add(o.Room, o.MessageID, kindExpected, &o)
}

// endContentCheck waits for the ContentReader, if there is one.
func (w *Writer) endContentCheck() error {
	if w.content.wait == nil {
		return nil
	}
	if err := w.content.wait(); err != nil {
		return fmt.Errorf("count the words of the source: %w", err)
	}
	w.LeftOutMany(w.content.roomless, wordcheck.Word, whyNoRoom, w.content.roomlessAt)
	return nil
}

// writeExpected writes a row of the ContentReader. Those of a message's records come first, and the message comes last.
func (w *Writer) writeExpected(out *exportformat.Writer, r *record) error {
	var row exportformat.Expected
	if err := json.Unmarshal(r.row, &row); err != nil {
		return err
	}
	o, at := &w.content, place{r.room, r.id}
	if at != o.last {
		o.ledger.Settle()
		o.last, o.edited, o.listed = at, r.kind == kindRecord, false
	}
	reason := o.mayLack[at]
	if r.kind == kindRecord {
		reason = cmp.Or(reason, o.editsMayLack[at])
	}
	if r.kind == kindExpected && o.listed {
		reason = whySameID
	}
	o.listed = r.kind == kindExpected
	if len(row.Parts) == 0 {
		return nil
	}
	row.Edited = o.edited
	for i := range row.Parts {
		row.Parts[i].Reason = cmp.Or(row.Parts[i].Reason, reason)
	}
	o.sumsOf(r.room).Add(&row)
	o.ledger.Expect(wordcheck.Message{Room: string(r.room), ID: r.id}, row.Parts, row.Edited)
	return out.Put(&row)
}

// sumsOf returns the figures of a room, or nil without a ContentReader.
func (o *contentCheck) sumsOf(room event.RoomID) *exportformat.ExpectedSums {
	if o.wait != nil && o.sums[room] == nil {
		o.sums[room] = new(exportformat.ExpectedSums)
	}
	return o.sums[room]
}

// firstID returns the id of the first version of a message.
func firstID(m *exportformat.Message) uint64 {
	if r := m.Replaces; r != nil {
		return cmp.Or(r.First, r.MessageID)
	}
	return m.MessageID
}

// AllowMissing gives a reason for the content that a message will lack. id is that of its first version.
func (w *Writer) AllowMissing(room event.RoomID, id uint64, why string) {
	if w.content.wait != nil {
		w.content.mayLack[place{room, id}] = why
	}
}

// AllowMissingInEdits is AllowMissing for the recorded edits of a message. Its own entry must still be whole.
func (w *Writer) AllowMissingInEdits(room event.RoomID, id uint64, why string) {
	if w.content.wait != nil {
		w.content.editsMayLack[place{room, id}] = why
	}
}

// findExpected compares a message with what is expected, so that the operator knows before the import what is missing.
func (w *Writer) findExpected(m *exportformat.Message) {
	of := wordcheck.Message{Room: string(m.Room), ID: firstID(m)}
	if !w.content.ledger.Expects(of) {
		return
	}
	version := wordcheck.Converted{Text: m.Title + "\n" + m.Text}
	for _, l := range m.Links {
		if id, ok := chat.ParseFileURI(l.URI); ok && isFile(l) && w.files[id] != nil {
			version.Names = append(version.Names, l.Name)
			version.Sums = append(version.Sums, hex.EncodeToString(w.files[id].sum[:]))
		}
	}
	w.content.ledger.Find(of, &version, "")
}

// noteGap counts what is missing for no known reason. The import counts the rest.
func (w *Writer) noteGap(g wordcheck.Gap) {
	if g.Reason != wordcheck.WhyMissing {
		return
	}
	o := &w.content
	i := 0
	for i < len(o.missing) && o.missing[i].What != g.What {
		i++
	}
	if i == len(o.missing) {
		o.missing = append(o.missing, Count{What: g.What, Why: g.Reason})
	}
	sum := &o.missing[i]
	sum.N += g.Count
	if len(sum.Examples) < maxExamples {
		sum.Examples = append(sum.Examples, g.Example(w.rooms[event.RoomID(g.Room)].Name))
	}
}

// contents returns the figures of all rooms, or nil without a ContentReader.
func (o *contentCheck) contents() *wordcheck.Contents {
	if o.wait == nil {
		return nil
	}
	sum := new(wordcheck.Contents)
	for room := range o.sums {
		sum.Add(o.ledger.Room(string(room)))
	}
	return sum
}
