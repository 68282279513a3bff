package textkinds

import (
	"iter"
	"reflect"
	"slices"
	"strings"

	"parley/log/event"
)

// Text is a text in an event.
type Text struct {
	Kind  *Kind
	Field string // such as "Links.Name"
	Value string
}

// Of yields the texts of an event that are not empty or erased, in the order of the table.
func Of(e *event.Envelope) iter.Seq[Text] {
	return func(yield func(Text) bool) {
		for _, f := range fieldsByEvent[e.Kind()] {
			if f.kind.When != nil && !f.kind.When(e.Event) {
				continue
			}
			for _, value := range stringsAt(reflect.ValueOf(e.Event), f.index) {
				if value != "" && !yield(Text{f.kind, f.path, value}) {
					return
				}
			}
		}
	}
}

// RoomOf returns the room in or for which the texts of an event were written, if there is one.
func RoomOf(e *event.Envelope) event.RoomID {
	switch v := e.Event.(type) {
	case *event.ContentMatched:
		return v.ForRoom
	case *event.FileRead:
		return v.ForRoom
	}
	return e.Room
}

// leaf is a field of an event that has strings or bytes.
type leaf struct {
	path  string
	index []int
	typ   reflect.Type
}

// isAt reports whether a path of Fields means the leaf.
func (l leaf) isAt(path string) bool {
	return l.path == path || l.typ == reflect.TypeFor[string]() && strings.HasPrefix(l.path, path+".")
}

// leavesOf returns the leaves of a kind of event.
func leavesOf(stored event.Kind) []leaf { return leaf{typ: reflect.TypeOf(event.New(stored))}.leaves() }

func (l leaf) leaves() (found []leaf) {
	switch kind := l.typ.Kind(); {
	case kind == reflect.String, kind == reflect.Map, kind == reflect.Interface,
		kind == reflect.Slice && l.typ.Elem().Kind() == reflect.Uint8:
		return []leaf{l}
	case kind == reflect.Slice, kind == reflect.Array, kind == reflect.Pointer:
		return leaf{l.path, l.index, l.typ.Elem()}.leaves()
	case kind == reflect.Struct:
		for i := range l.typ.NumField() {
			f := l.typ.Field(i)
			path := strings.TrimPrefix(l.path+"."+f.Name, ".")
			found = append(found, leaf{path, slices.Concat(l.index, f.Index), f.Type}.leaves()...)
		}
	}
	return found
}

// field is a leaf with the kind of its texts.
type field struct {
	leaf
	kind *Kind
}

// declare adds a kind to the table.
func declare(kind Kind) *Kind {
	if kind.Exported != NotExported {
		kind.Exported = exportOf(kind.Fields)
	}
	table = append(table, &kind)
	for stored, paths := range kind.Fields {
		for _, l := range leavesOf(stored) {
			if slices.ContainsFunc(strings.Fields(paths), l.isAt) {
				fieldsByEvent[stored] = append(fieldsByEvent[stored], field{l, &kind})
			}
		}
	}
	return &kind
}

// stringsAt returns the strings of the leaf with an index.
func stringsAt(v reflect.Value, index []int) (found []string) {
	switch v.Kind() {
	case reflect.String:
		return []string{v.String()}
	case reflect.Pointer:
		return stringsAt(v.Elem(), index)
	case reflect.Struct:
		return stringsAt(v.Field(index[0]), index[1:])
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			found = append(found, stringsAt(v.Index(i), index)...)
		}
	}
	return found
}
