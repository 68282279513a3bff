package table

import (
	"cmp"
	"testing"

	"parley/log/wire"
)

type row struct{ name string }

func (r *row) code(c *wire.Coder)   { wire.Str(c, 1, &r.name) }
func (r *row) key() string          { return r.name }
func (r *row) hint() uint64         { return Hint(r.name, 0) }
func (r *row) parts() []string      { return []string{r.name} }
func (r *row) less(other *row) bool { return r.name < other.name }

// checkCopy adds a name before and after a copy. Only the original may have the second name.
func checkCopy[T interface{ Copy() T }](t *testing.T, original T, add func(T, string), has func(T, string) bool) {
	t.Helper()
	add(original, "before")
	copied := original.Copy()
	add(original, "after")
	if !has(copied, "before") || has(copied, "after") || !has(original, "after") {
		t.Errorf("the copy of a %T is not independent", original)
	}
	_, isTable := any(copied).(Rows)
	_, isBuffered := any(copied).(BufferedRows)
	if isTable && !isBuffered {
		t.Errorf("%T does not implement BufferedRows", copied)
	}
}

func TestCopiesAreIndependent(t *testing.T) {
	checkCopy(t, NewHashed(1, 0, (*row).key, (*row).code),
		func(x Keyed[string, row], name string) { x.Put(nil, &row{name}) },
		func(x Keyed[string, row], name string) bool { return x.Get(name) != nil })
	checkCopy(t, NewUnordered(1, (*row).key, (*row).code),
		func(x Unordered[string, row], name string) { x.Put(nil, &row{name}) },
		func(x Unordered[string, row], name string) bool { return x.Get(name) != nil })
	checkCopy(t, NewTupled(1, (*row).hint, (*row).less, (*row).parts, (*row).code),
		func(x Tupled[row], name string) { x.Put(nil, &row{name}) },
		func(x Tupled[row], name string) bool { return x.Get(&row{name}) != nil })
	checkCopy(t, NewIndex((*row).hint, (*row).less),
		func(x Index[row], name string) { x.Set(&row{name}) },
		func(x Index[row], name string) bool { return x.Get(&row{name}) != nil })
	checkCopy(t, NewTree(cmp.Less[string]),
		func(x Tree[string], name string) { x.Set(name) },
		func(x Tree[string], name string) bool { return found(x.Get(name)) })
	checkCopy(t, NewMap[string, string](),
		func(x Map[string, string], name string) { x.Set(name, name) },
		func(x Map[string, string], name string) bool { return found(x.Get(name)) })
}

func found(_ string, ok bool) bool { return ok }
