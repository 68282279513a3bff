package traces

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"parley/internal/text/textkinds"
	"parley/internal/views/reviews"
	"parley/log/event"
	"parley/log/wire"
	"parley/projections"
	"parley/projections/chat"
	"parley/projections/chat/match"
	"parley/projections/history"
)

// note is the note of a verdict or of a report. Its erasure names no room, because that would locate a report.
//
//wiregen:method Code
type note struct {
	written    trace            `wire:"1"`
	words      []string         `wire:"2"` // as match.FoldedWords returns them
	item       event.ReviewItem `wire:"3"` // zero for a note of a report, whose event does not say
	byReporter bool             `wire:"4"`
	deferred   bool             `wire:"5"` // it goes when nothing covers it any more
}

func (n *note) isOfReport() bool { return n.item.Offset == 0 }

func (n *note) kind() *textkinds.Kind {
	switch {
	case n.byReporter:
		return textkinds.Reports
	case n.isOfReport():
		return textkinds.ReportNotes
	}
	return textkinds.Notes
}

func storeNote(w projections.Writer, e *event.Envelope, text string, n note) error {
	if text == "" {
		return nil
	}
	n.written = trace{offset: e.Offset, by: e.By, at: e.At}
	for _, reading := range readings(text) {
		n.words = append(n.words, match.FoldedWords(reading)...)
	}
	return w.Set(key(rowNote, "", e.Offset), wire.Marshal(&n))
}

// deferNote marks the note at an offset, if there is one.
func deferNote(rows projections.ReadWriter, offset event.Offset) error {
	var found *note
	from, end := span(rowNote, "", offset, offset)
	err := each(rows, from, end, func(_ []byte, n *note) error {
		found = n
		return nil
	})
	if err != nil || found == nil {
		return err
	}
	found.deferred = true
	return rows.Set(from, wire.Marshal(found))
}

// eachNote visits the notes that meet a condition, with their items.
func (f *Finder) eachNote(
	ctx context.Context, holds *holdings, wanted func(*note) bool, visit func(*note, *reviews.Item) error,
) error {
	if f.Reviews == nil {
		return nil
	}
	from, end := span(rowNote, "", 0, holds.s.Offset())
	return each(holds.rows, from, end, func(_ []byte, n *note) error {
		if !wanted(n) {
			return ctx.Err()
		}
		item, err := f.itemOf(ctx, n)
		if err != nil {
			return err
		}
		return visit(n, &item)
	})
}

func (f *Finder) itemOf(ctx context.Context, n *note) (reviews.Item, error) {
	id := n.item
	if n.isOfReport() {
		before, err := f.event(n.written.offset - 1)
		if err != nil {
			return reviews.Item{}, err
		}
		id = event.ReviewItem{Offset: before.Offset}
		if verdict, ok := before.Event.(*event.MessageReviewed); ok {
			id = verdict.Item
		}
	}
	queue, err := f.Reviews(ctx, n.written.offset)
	if err != nil {
		return reviews.Item{}, err
	}
	item, exists, err := queue.Item(id)
	if err == nil && !exists {
		err = fmt.Errorf("the review queue lacks the item of event %d", n.written.offset)
	}
	return item, err
}

// keepsNote reports whether a note must stay for now. What covers its item's text or its report also covers it.
func (h *holdings) keepsNote(n *note, item *reviews.Item) (bool, error) {
	if item.IsOpen() {
		return true, nil
	}
	related := []trace{n.written, {offset: item.Text, by: item.Author, at: item.WrittenAt}}
	if item.IsReport() {
		related = append(related, trace{offset: item.ID.Offset, by: item.Reporter, at: item.QueuedAt})
	}
	keep, err := h.coverAny(item.Room, related...)
	return keep != nil && n.kind().Held, err
}

// releasedNotes returns the commands that erase the deferred notes which nothing covers any more.
func (f *Finder) releasedNotes(ctx context.Context, holds *holdings) (out []*chat.EraseTexts, err error) {
	isDeferred := func(n *note) bool { return n.deferred }
	err = f.eachNote(ctx, holds, isDeferred, func(n *note, item *reviews.Item) error {
		kept, err := holds.keepsNote(n, item)
		if err == nil && !kept {
			out = add(out, holds.s, "", n.written.offset)
		}
		return err
	})
	return out, err
}

// compareNotes finds the notes that quote their own item's text in a pile. Other notes stay, whatever they share with
// the pile, because they are the evidence of what was done.
func (q *Quotes) compareNotes(ctx context.Context, p *pile, holds *holdings, wholeRoom bool) error {
	texts := map[event.Offset][]byte{}
	for i, m := range p.messages {
		texts[m.offset] = p.textOf(i)
	}
	occasion := q.occasion
	if wholeRoom {
		occasion = textkinds.WithRoom
	}
	mayGo := func(n *note) bool {
		return n.kind().Erased.Has(occasion) && (wholeRoom || n.isOfReport() || texts[n.item.Offset] != nil)
	}
	return q.f.eachNote(ctx, holds, mayGo, func(n *note, item *reviews.Item) (err error) {
		if wholeRoom && item.Room == q.room || n.quotes(string(texts[item.Text])) {
			q.notes[n.written.offset], err = holds.keepsNote(n, item)
		}
		return err
	})
}

// quotes reports whether the note repeats a number, a long phrase or the whole of a text of a pile.
func (n *note) quotes(text string) bool {
	occurs := func(phrase string) bool { return strings.Contains(text, phrase) }
	return sharesPhrase(n.words, occurs, func(phrase string) bool {
		isCode := !strings.Contains(phrase, " ") && isNumber(phrase, quotedNumber)
		isLong := utf8.RuneCountInString(phrase) >= quotedPhrase || countDigits(phrase) >= quotedNumber
		return isCode || isLong || occurs("\n"+phrase+"\n")
	})
}

// sharesPhrase reports whether some consecutive words occur in a text, and are distinctive.
func sharesPhrase(words []string, occurs, distinctive func(phrase string) bool) bool {
	const mostWords = 12 // enough for each kind of quotation
	for first := range words {
		for last := first; last < min(len(words), first+mostWords); last++ {
			phrase := strings.Join(words[first:last+1], " ")
			if !occurs(phrase) {
				break
			}
			if distinctive(phrase) {
				return true
			}
		}
	}
	return false
}

func countDigits(text string) (n int) {
	for _, r := range text {
		if unicode.IsDigit(r) {
			n++
		}
	}
	return n
}

// AddMatched is Add for the texts that content policies have recorded in some events, such as blocked messages.
func (q *Quotes) AddMatched(ctx context.Context, events []event.Offset) error {
	for _, offset := range events {
		e, err := q.f.event(offset)
		if err != nil {
			return err
		}
		if v, item := event.MatchOf(e); v != nil {
			m := history.Message{Offset: item, By: e.By, At: e.At, Text: v.Text}
			if err := q.Add(ctx, &m); err != nil {
				return err
			}
		}
	}
	return nil
}

// Notes returns the commands that erase or defer the notes of verdicts and reports. Call it after Commands. No preview
// or answer may show or count them, because they reveal a report.
func (q *Quotes) Notes() (out []*chat.EraseTexts) {
	for part := range slices.Chunk(slices.Sorted(maps.Keys(q.notes)), chat.MaxRemoved) {
		c := &chat.EraseTexts{Holds: q.s.KeepEpoch()}
		for _, offset := range part {
			if q.notes[offset] {
				c.Deferred = append(c.Deferred, offset)
			} else {
				c.Events = append(c.Events, offset)
			}
		}
		out = append(out, c)
	}
	return out
}
