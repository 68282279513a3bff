package importer

import (
	"slices"

	"parley/internal/export/exportformat"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
)

// Limits of notes, so that a result has a limit too.
const (
	maxReasons  = 500
	maxExamples = 10
	maxNames    = 1000 // see name
)

// notes adds up what was left out or changed, by the converter or by the import.
type notes struct {
	all   []exportformat.Note // of no single room
	rooms map[event.RoomID][]exportformat.Note
}

func (n *notes) add(x exportformat.Note) { n.addUpTo(x, maxExamples) }

// addUpTo is add for a sum of all rooms that has up to so many examples.
func (n *notes) addUpTo(x exportformat.Note, most int) {
	if x.Count == 0 {
		return
	}
	room := x.Room
	x.Row, x.Room = "", ""
	if n.all = added(n.all, x, most); room == "" {
		return
	}
	if n.rooms == nil {
		n.rooms = map[event.RoomID][]exportformat.Note{}
	}
	n.rooms[room] = added(n.rooms[room], x, maxExamples)
}

// name counts something that the operator should look at, so the note has more examples than others.
func (n *notes) name(what, reason, name string) {
	n.all = added(n.all, exportformat.Note{What: what, Reason: reason, Count: 1, Examples: []string{name}}, maxNames)
}

func added(list []exportformat.Note, x exportformat.Note, most int) []exportformat.Note {
	i := slices.IndexFunc(list, func(y exportformat.Note) bool {
		return x.What == y.What && x.Reason == y.Reason && x.LeftOut == y.LeftOut
	})
	if i < 0 {
		i, list = len(list), append(list,
			exportformat.Note{What: x.What, Reason: x.Reason, LeftOut: x.LeftOut, Missing: x.Missing})
	}
	sum := &list[i]
	sum.Count += x.Count
	for _, e := range x.Examples[:min(len(x.Examples), max(most-len(sum.Examples), 0))] {
		sum.Examples = append(sum.Examples, plain.Truncate(e, exportformat.MaxNoteBytes))
	}
	return list
}

// note takes a converter's note.
func (p *pass) note(line uint32, v *exportformat.Note) error {
	switch {
	case v.What == "" || v.Reason == "" || v.Count < 0 || v.Count > 1<<40:
		return p.fault(line, chat.Refuse(chat.CodeInvalid, "a note needs what, a reason, and a count that is not negative"))
	case len(p.notes.all) >= maxReasons && p.dry:
		return p.fault(line, chat.Refuse(chat.CodeTooLarge, "the notes have more than %d different reasons; put what differs into their examples", maxReasons))
	}
	v.Room = exportformat.Mapped(p.ids.Rooms, v.Room)
	v.What = plain.Truncate(v.What, exportformat.MaxNoteBytes)
	v.Reason = plain.Truncate(v.Reason, exportformat.MaxNoteBytes)
	v.Missing = false
	p.notes.add(*v)
	if v.LeftOut {
		p.sources.skipped[v.What] += v.Count
	}
	if v.LeftOut && v.What == exportformat.RowMessage {
		p.sources.leftOut[v.Room] += v.Count
	}
	return nil
}

// sources has the messages of each room, as a converter has counted them and as the file has them.
type sources struct {
	rows, leftOut map[event.RoomID]int
	counted       []exportformat.Row // of the kind RowSource

	skipped map[string]int // by the converter, of each kind of things
	totals  []exportformat.Total
}

// addUp refuses a file that lacks messages of its source without saying why.
func (p *pass) addUp() error {
	for _, row := range p.sources.counted {
		v := row.Value.(*exportformat.Source)
		room := exportformat.Mapped(p.ids.Rooms, v.Room)
		if len(p.bad) > 0 && p.dependents.lines[v.Room] != 0 && !p.hasObject(v.Room) {
			continue // the rows of a refused room are not counted
		}
		if rows, left := p.sources.rows[room], p.sources.leftOut[room]; rows+left != v.Messages {
			f := chat.Refuse(chat.CodeInvalid, "the source has %d messages in room %.60s, but the file has %d, and notes of %d that were left out; convert it again", v.Messages, v.Room, rows, left)
			if err := p.fault(row.Line, f); err != nil {
				return err
			}
		}
		if got := p.content.expected[room]; v.Expected != nil && *v.Expected != got {
			f := chat.Refuse(chat.CodeInvalid, "the source has %d words, %d pieces of code and %d files "+
				"in room %.60s, but the file names %d, %d and %d; convert it again",
				v.Expected.Words, v.Expected.Code, v.Expected.Files, v.Room, got.Words, got.Code, got.Files)
			if err := p.fault(row.Line, f); err != nil {
				return err
			}
		}
	}
	return nil
}
