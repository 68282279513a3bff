package convert

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
)

// objects are the rows before files and messages.
type objects struct {
	units      map[event.UnitID]exportformat.Unit
	users      map[event.Principal]exportformat.User
	former     []exportformat.FormerAddress
	groups     map[event.GroupID]exportformat.Group
	addIns     map[event.AddInID]exportformat.AddIn
	categories map[event.CategoryID]exportformat.Category
	rooms      map[event.RoomID]exportformat.Room
	names      map[[2]string]bool // that are taken: where, and the folded name
}

func newObjects() objects {
	return objects{map[event.UnitID]exportformat.Unit{}, map[event.Principal]exportformat.User{}, nil, map[event.GroupID]exportformat.Group{},
		map[event.AddInID]exportformat.AddIn{}, map[event.CategoryID]exportformat.Category{}, map[event.RoomID]exportformat.Room{}, map[[2]string]bool{}}
}

// The methods for objects make names and texts valid for a pool, and ignore a second row for an object.

// Unit adds an organisational unit. Its parent may come later.
func (w *Writer) Unit(v exportformat.Unit) {
	if _, has := w.units[v.ID]; !has {
		v.Name = w.name("units in "+string(v.Parent), v.Name, string(v.ID), chat.MaxNameBytes, inBytes)
		v.Description = w.fit(v.Description, chat.MaxNameCharacters, inCharacters, v.Name)
		w.units[v.ID] = v
	}
}

// Group adds a group.
func (w *Writer) Group(v exportformat.Group) {
	if _, has := w.groups[v.ID]; !has {
		v.Members = set(v.Members)
		v.Name = w.name("groups", v.Name, string(v.ID), chat.MaxNameBytes, inBytes)
		v.Description = w.fit(v.Description, chat.MaxNameCharacters, inCharacters, v.Name)
		v.Email = w.fit(v.Email, chat.MaxNameBytes, inBytes, v.Name)
		w.groups[v.ID] = v
	}
}

const maxAddInName = 50

// AddIn adds an add-in.
func (w *Writer) AddIn(v exportformat.AddIn) {
	if _, has := w.addIns[v.ID]; !has {
		v.Name = w.name("add-ins", v.Name, string(v.ID), maxAddInName, inCharacters)
		w.addIns[v.ID] = v
	}
}

// Category adds a category.
func (w *Writer) Category(v exportformat.Category) {
	if _, has := w.categories[v.ID]; !has {
		v.Allowed, v.Denied, v.Creators = set(v.Allowed), set(v.Denied), set(v.Creators)
		v.Name = w.name("rooms", v.Name, string(v.ID), chat.MaxNameCharacters, inCharacters) // rule R12
		v.Description = w.fit(v.Description, chat.MaxNameCharacters, inCharacters, v.Name)
		w.categories[v.ID] = v
	}
}

// Room adds a room. Without a privacy it is secret.
func (w *Writer) Room(v exportformat.Room) {
	if _, has := w.rooms[v.ID]; has {
		return
	}
	v.Members, v.Managers, v.Presenters = set(v.Members), set(v.Managers), set(v.Presenters)
	v.Type, v.Privacy, v.Invitations = cmp.Or(v.Type, event.RoomNormal), cmp.Or(v.Privacy, event.PrivacySecret), cmp.Or(v.Invitations, event.InvitationsInherit)
	v.Name = w.name("rooms", v.Name, string(v.ID), chat.MaxNameCharacters, inCharacters)
	v.Description = w.fit(v.Description, chat.MaxNameCharacters, inCharacters, v.Name)
	if v.Topic != nil {
		v.Topic = new(w.fit(*v.Topic, chat.MaxTopicCharacters, inCharacters, v.Name))
	}
	w.rooms[v.ID] = v
}

// set returns a sorted copy without repeats, never nil.
func set(list []event.Principal) []event.Principal {
	out := append([]event.Principal{}, list...)
	slices.Sort(out)
	return slices.Compact(out)
}

// name returns a valid name that no other object in the same place has.
func (w *Writer) name(place, name, id string, limit int, in measure) string {
	name = w.fit(name, limit, in, id)
	for _, mark := range []string{cut(id, 8), id} {
		if name == "" || w.names[[2]string{place, event.FoldName(name)}] {
			w.Changed("name", "empty, or the name of another one too; the id was added", name+" "+id)
			name = strings.TrimSpace(in(name, limit-len(mark)-len(" ()")) + " (" + mark + ")")
		}
	}
	w.names[[2]string{place, event.FoldName(name)}] = true
	return name
}

// fit returns a text as one line within a limit. of names its object.
func (w *Writer) fit(text string, limit int, in measure, of string) string {
	text = strings.TrimSpace(text)
	out := strings.TrimSpace(in(oneLine(text), limit))
	if out != text {
		w.Changed("name or description", "too long, or not one line", of)
	}
	return out
}

// measure cuts a text to a length.
type measure func(text string, limit int) string

var inBytes measure = cut

func inCharacters(text string, limit int) string {
	for i := range text {
		if limit--; limit < 0 {
			return text[:i]
		}
	}
	return text
}

// cut returns the whole characters among the first bytes of a text.
func cut(text string, bytes int) string {
	if len(text) <= bytes {
		return text
	}
	for bytes > 0 && !utf8.RuneStart(text[bytes]) {
		bytes--
	}
	return text[:bytes]
}

// oneLine turns control characters into spaces, and what is not UTF-8 into the replacement character.
func oneLine(text string) string {
	return strings.Map(func(r rune) rune {
		if r < ' ' || r == 0x7f {
			return ' '
		}
		return r
	}, text)
}

func (w *Writer) writeObjects(out *exportformat.Writer) error {
	return cmp.Or(w.writeUnits(out), w.writePeople(out), putAll(out, w.groups),
		putAll(out, w.addIns), putAll(out, w.categories), putAll(out, w.rooms))
}

func putAll[K ~string, V any](out *exportformat.Writer, rows map[K]V) error {
	for _, id := range slices.Sorted(maps.Keys(rows)) {
		if err := out.Put(new(rows[id])); err != nil {
			return err
		}
	}
	return nil
}

// writeUnits writes parents first.
func (w *Writer) writeUnits(out *exportformat.Writer) error {
	below, written := map[event.UnitID][]event.UnitID{}, 0
	for _, id := range slices.Sorted(maps.Keys(w.units)) {
		below[w.units[id].Parent] = append(below[w.units[id].Parent], id)
	}
	for next := below[""]; len(next) > 0; next = append(next[1:], below[next[0]]...) {
		if err := out.Put(new(w.units[next[0]])); err != nil {
			return err
		}
		written++
	}
	if written < len(w.units) {
		return fmt.Errorf("%d units are inside themselves, or in a unit that the source lacks", len(w.units)-written)
	}
	return nil
}
