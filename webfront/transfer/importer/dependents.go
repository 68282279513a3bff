package importer

import (
	"cmp"
	"fmt"
	"slices"

	"parley/internal/export/exportformat"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
)

// ruleMissing is the rule that an account, group or unit must exist to be referred to.
const ruleMissing = "D3"

// dependents finds the rows of a check that are refused only because they refer to the object of a refused row.
// An object is known by its typed id in the file, such as an event.RoomID.
type dependents struct {
	lines    map[any]uint32   // the row of each object
	needs    map[uint32][]any // the objects that a row refers to
	notFound map[uint32]bool  // the rows that are refused for a missing object
}

func newDependents() dependents {
	return dependents{lines: map[any]uint32{}, needs: map[uint32][]any{}, notFound: map[uint32]bool{}}
}

// addRow records what a row defines and refers to. There are too many messages to keep those that are not refused.
func (d *dependents) addRow(row exportformat.Row) {
	var object any
	var needs []any
	needAll := func(lists ...[]event.Principal) {
		for _, who := range slices.Concat(lists...) {
			needs = append(needs, who)
		}
	}
	switch v := row.Value.(type) {
	case nil:
		object = malformedObject(row)
	case *exportformat.Unit:
		object, needs = event.UnitPrincipal(v.ID), []any{event.UnitPrincipal(v.Parent)}
	case *exportformat.User:
		object, needs = v.User, []any{event.UnitPrincipal(v.Unit)}
	case *exportformat.Group:
		object, needs = event.GroupPrincipal(v.ID), []any{event.UnitPrincipal(v.Unit)}
		needAll(v.Members)
	case *exportformat.Policy:
		object = v.Scope
	case *exportformat.Grant:
		needs = []any{v.User, v.Scope}
	case *exportformat.AddIn:
		object = v.ID
	case *exportformat.Category:
		object = v.ID
		needAll(v.Allowed, v.Denied, v.Creators)
	case *exportformat.Room:
		object, needs = v.ID, []any{v.Category, event.AddInID(v.AddIn)}
		needAll(v.Members, v.Managers, v.Presenters)
	case *exportformat.File:
		d.addContent(row.Line, v.Room)
	case *exportformat.Expected:
		d.addContent(row.Line, v.Room)
	case *exportformat.Message:
		d.addContent(row.Line, v.Room)
	}
	if object != nil {
		d.lines[object] = row.Line
	}
	if needs != nil {
		d.needs[row.Line] = needs
	}
}

// malformedObject returns the object of a row that cannot be decoded, or nil.
func malformedObject(row exportformat.Row) any {
	if row.Key == "" {
		return nil
	}
	switch row.Kind {
	case exportformat.RowUnit:
		return event.UnitPrincipal(event.UnitID(row.Key))
	case exportformat.RowUser:
		return event.Principal(row.Key)
	case exportformat.RowGroup:
		return event.GroupPrincipal(event.GroupID(row.Key))
	case exportformat.RowPolicy:
		return event.Scope(row.Key)
	case exportformat.RowAddIn:
		return event.AddInID(row.Key)
	case exportformat.RowCategory:
		return event.CategoryID(row.Key)
	case exportformat.RowRoom:
		return event.RoomID(row.Key)
	}
	return nil
}

func (d *dependents) addContent(line uint32, room event.RoomID) {
	if d.notFound[line] {
		d.needs[line] = []any{room}
	}
}

// addRefusal records which rows a refusal turns down for a missing object.
func (d *dependents) addRefusal(line uint32, f *chat.Refusal) {
	if len(f.Rows) == 0 && f.Code == chat.CodeNotFound {
		d.notFound[line] = true
	}
	for _, row := range f.Rows {
		if row.Rule == ruleMissing {
			d.notFound[row.Line] = true
		}
	}
}

// split returns the rows that have a fault of their own, and for each of them with dependent rows a summary of those.
// Rows that are listed as one share a summary. bad is sorted by line.
func (d *dependents) split(bad []chat.RowFault, exists func(object any) bool) (own, summaries []chat.RowFault) {
	refused := map[uint32]bool{}
	for _, f := range bad {
		refused[f.Line] = true
	}
	parents := map[uint32]uint32{}
	for _, f := range bad {
		i := slices.IndexFunc(d.needs[f.Line], func(object any) bool {
			return refused[d.lines[object]] && !exists(object)
		})
		if i >= 0 && d.notFound[f.Line] {
			parents[f.Line] = d.lines[d.needs[f.Line][i]]
		}
	}
	own = slices.DeleteFunc(slices.Clone(bad), func(f chat.RowFault) bool { return rootOf(parents, f.Line) != f.Line })
	listedAt := collapsedLines(own)
	byCause := map[uint32][]uint32{}
	for _, f := range bad {
		if cause := rootOf(parents, f.Line); cause != f.Line {
			cause = cmp.Or(listedAt[cause], cause)
			byCause[cause] = append(byCause[cause], f.Line)
		}
	}
	for _, f := range own {
		lines := byCause[f.Line]
		if len(lines) == 0 {
			continue
		}
		cause := fmt.Sprintf("line %d, which is refused", f.Line)
		if listedAt[f.Line] != 0 {
			cause = fmt.Sprintf("line %d and the later lines with the same fault", f.Line)
		}
		text := fmt.Sprintf("%s from here on cannot be checked without %s", plain.Count(len(lines), "row"), cause)
		summaries = append(summaries, chat.RowFault{Line: lines[0], Text: text})
	}
	return own, summaries
}

// rootOf follows a row's parents to the last one. A row that leads into a circle is its own root.
func rootOf(parents map[uint32]uint32, line uint32) uint32 {
	seen := map[uint32]bool{}
	for at := line; !seen[at]; at = parents[at] {
		if parents[at] == 0 {
			return at
		}
		seen[at] = true
	}
	return line
}

// hasObject reports whether the pool has an object of the file. It does if only a change of that object was refused.
func (p *pass) hasObject(object any) (exists bool) {
	s := p.now()
	switch id := object.(type) {
	case event.Principal:
		exists = s.Directory().Exists(p.ids.Principal(id))
	case event.Scope:
		_, exists = s.Policies().Policy(p.scope(s, id))
	case event.AddInID:
		_, exists = s.AddIn(exportformat.Mapped(p.ids.AddIns, id))
	case event.CategoryID:
		_, exists = s.Category(exportformat.Mapped(p.ids.Categories, id))
	case event.RoomID:
		_, exists = s.Room(exportformat.Mapped(p.ids.Rooms, id))
	}
	return exists
}
