package convert

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"parley/internal/export/exportformat"
	"parley/log/event"
)

// Count says how many things were left out, or changed, for one reason.
type Count struct {
	What     string   `json:"what"`
	Why      string   `json:"why"`
	N        int      `json:"count"`
	Examples []string `json:"examples"`
}

const (
	maxExamples     = 5
	maxExampleBytes = 300
)

// report accounts for what the source has.
type report struct {
	expected map[event.RoomID]int // messages, by the source's own count
	settled  map[event.RoomID]int // messages that are written or left out
	counts   map[reason]*exportformat.Note
	notes    []string
	statuses []exportformat.Status
	totals   map[string]*exportformat.Total // by kind of things
}

type reason struct {
	room      event.RoomID
	what, why string
	leftOut   bool
}

func newReport() report {
	return report{
		expected: map[event.RoomID]int{},
		settled:  map[event.RoomID]int{},
		counts:   map[reason]*exportformat.Note{},
		notes:    []string{},
		totals:   map[string]*exportformat.Total{},
	}
}

// Expect adds to the number of messages that the source has for a room. The conversion fails unless as many are added or skipped.
func (w *Writer) Expect(room event.RoomID, messages int) {
	w.expected[room] += messages
	w.Found(exportformat.RowMessage, messages)
}

// Skip is LeftOut for a message of a room that the file has.
func (w *Writer) Skip(room event.RoomID, why, example string) {
	w.settled[room]++
	w.count(reason{room, exportformat.RowMessage, why, true}, example)
}

// LeftOut counts one thing that the file will not have. what is a noun in the singular. what and why must be of a fixed set of
// texts; example tells where this one is in the source, and does not quote what people wrote.
func (w *Writer) LeftOut(what, why, example string) { w.count(reason{"", what, why, true}, example) }

// LeftOutMany is LeftOut for n things in one place.
func (w *Writer) LeftOutMany(n int, what, why, example string) {
	if n > 0 {
		w.LeftOut(what, why, example)
		w.counts[reason{"", what, why, true}].Count += n - 1
	}
}

// Changed is LeftOut for a thing that the file has, but not as the source has it.
func (w *Writer) Changed(what, why, example string) { w.count(reason{"", what, why, false}, example) }

// Note adds a sentence for the operator to the result.
func (w *Writer) Note(format string, args ...any) {
	w.notes = append(w.notes, fmt.Sprintf(format, args...))
}

func (r *report) count(of reason, example string) {
	n := r.counts[of]
	if n == nil {
		n = &exportformat.Note{Room: of.room, What: of.what, Reason: of.why, LeftOut: of.leftOut}
		r.counts[of] = n
	}
	n.Count++
	if example != "" && len(n.Examples) < maxExamples {
		n.Examples = append(n.Examples, cut(oneLine(example), maxExampleBytes))
	}
}

// sorted returns the counts of what is left out, or changed, by thing, reason and room.
func (r *report) sorted(leftOut bool) []*exportformat.Note {
	all := slices.SortedFunc(maps.Values(r.counts), func(a, b *exportformat.Note) int {
		return cmp.Or(cmp.Compare(a.What, b.What), cmp.Compare(a.Reason, b.Reason), cmp.Compare(a.Room, b.Room))
	})
	return slices.DeleteFunc(all, func(n *exportformat.Note) bool { return n.LeftOut != leftOut })
}

// FilesOfOtherSize returns how many files have another size than their messages say.
func (r *Result) FilesOfOtherSize() (files int) {
	for _, c := range r.Changed {
		if c.Why == exportformat.WhyOtherSize {
			files += c.N
		}
	}
	return files
}

// summed adds up the counts of all rooms.
func (r *report) summed(leftOut bool) []Count {
	out := []Count{}
	for _, n := range r.sorted(leftOut) {
		if last := len(out) - 1; last < 0 || out[last].What != n.What || out[last].Why != n.Reason {
			out = append(out, Count{What: n.What, Why: n.Reason, Examples: []string{}})
		}
		c := &out[len(out)-1]
		c.N += n.Count
		c.Examples = append(c.Examples, n.Examples[:min(len(n.Examples), maxExamples-len(c.Examples))]...)
	}
	return out
}

func (w *Writer) writeReport(out *exportformat.Writer) error {
	for _, room := range slices.Sorted(maps.Keys(w.rooms)) {
		if n, ok := w.expected[room]; ok && n != w.settled[room] {
			return fmt.Errorf("the source counts %d messages in room %q, but %d were read: it is incomplete, or has parts of different days", n, w.rooms[room].Name, w.settled[room])
		}
		row := exportformat.Source{Room: room, Messages: w.settled[room], Expected: w.content.sumsOf(room)}
		if err := out.Put(&row); err != nil {
			return err
		}
	}
	for _, status := range w.statuses {
		if err := out.Put(&status); err != nil {
			return err
		}
	}
	for _, n := range append(w.sorted(true), w.sorted(false)...) {
		if err := out.Put(n); err != nil {
			return err
		}
	}
	return nil
}
