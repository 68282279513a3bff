package event

import (
	"maps"
	"reflect"
	"slices"

	"parley/log/wire"
)

// Kinds returns all kinds, by number.
func Kinds() []Kind { return slices.Sorted(maps.Keys(kinds)) }

// Told returns the fields of a kind that are in the stored bytes of a new event, and so in every proof that has it.
// Each is the path of Go's names to it. A list counts as one field.
func (k Kind) Told() (paths [][]string) {
	e := New(k)
	var visit func(v reflect.Value, path []string)
	visit = func(v reflect.Value, path []string) {
		for i := range v.NumField() {
			f, x := v.Type().Field(i), v.Field(i)
			at := append(slices.Clip(path), f.Name)
			switch {
			case f.Tag.Get("hidden") != "":
				continue
			case f.Anonymous:
				visit(x, path)
				continue
			case x.Kind() == reflect.Struct:
				visit(x, at)
				continue
			case x.Kind() == reflect.Pointer:
				x.Set(reflect.New(x.Type().Elem()))
				visit(x.Elem(), at)
				x.SetZero()
				continue
			case x.Kind() == reflect.Slice:
				x.Set(reflect.MakeSlice(x.Type(), 1, 1))
			case x.Kind() == reflect.String:
				x.SetString("1")
			case x.Kind() == reflect.Bool:
				x.SetBool(true)
			default:
				x.Set(reflect.ValueOf(1).Convert(x.Type()))
			}
			rest := e
			if IsConcealable(e) {
				rest = new(concealment).take(new(Meta), e)
			}
			if n, _ := wire.Size(rest.code); n > 0 { // otherwise it is in the kind's own body, or concealed
				paths = append(paths, at)
			}
			x.SetZero()
		}
	}
	visit(reflect.ValueOf(e).Elem(), nil)
	return paths
}
