package event

import (
	"fmt"
	"reflect"
)

// Kind is the number of a kind of event. Numbers are stored: they never change and are never reused.
//
// A kind is declared by a struct with the line "//wiregen:kind NUMBER" in its comment, and a method traits. Its
// constant, its method Kind and its codec are generated, in codec_gen.go. docs/develop/extend.md has the steps.
type Kind uint16

// declared is an event of a kind that this version knows.
type declared interface {
	Event
	traits() KindTraits
}

// row is what follows from the declaration of a kind.
type row struct {
	kind   Kind
	name   string
	make   func() Event
	first  string // version; empty: the first release
	traits *KindTraits
}

// rowOf returns the row of the kind that the struct T declares.
func rowOf[T any, P interface {
	*T
	declared
}]() row {
	example := P(new(T))
	traits := example.traits()
	r := row{kind: example.Kind(), name: Snake(reflect.TypeFor[T]().Name()), traits: &traits}
	r.make = func() Event { return P(new(T)) }
	if r.traits.Since != "v0.1" {
		r.first = r.traits.Since
	}
	return r
}

// kinds has the row of each kind.
var kinds = func() map[Kind]row {
	out := map[Kind]row{}
	for _, r := range declaredKinds {
		out[r.kind] = r
	}
	return out
}()

// String returns the name of the kind in lower snake case, as log dump prints it.
func (k Kind) String() string {
	if d, ok := kinds[k]; ok {
		return d.name
	}
	return fmt.Sprintf("kind_%d", uint16(k))
}

// New returns an empty event of a kind, nil if the kind is unknown.
func New(k Kind) Event {
	if d, ok := kinds[k]; ok {
		return d.make()
	}
	return nil
}

// ParseKind finds a kind by its name.
func ParseKind(name string) (Kind, bool) {
	for k, d := range kinds {
		if d.name == name {
			return k, true
		}
	}
	return 0, false
}
