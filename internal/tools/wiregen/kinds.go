package main

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// addKinds writes the constants, the methods Kind and the list of the types that declare a kind of event.
func (o *output) addKinds(declared map[string]*declaration) error {
	names := map[uint64]string{}
	for _, name := range slices.Sorted(maps.Keys(declared)) {
		d := declared[name]
		if !d.isEvent() {
			continue
		}
		number, err := strconv.ParseUint(d.directives["kind"], 10, 16)
		if err != nil || number == 0 {
			return fmt.Errorf("%s: %q is not the number of a kind", name, d.directives["kind"])
		}
		if owner := names[number]; owner != "" {
			return fmt.Errorf("%s and %s are both the kind %d", owner, name, number)
		}
		if !d.handwritten["traits"] {
			return fmt.Errorf("%s has no method traits: see KindTraits", name)
		}
		names[number] = name
	}
	if len(names) == 0 {
		return nil
	}
	var constants, rows, methods strings.Builder
	for _, number := range slices.Sorted(maps.Keys(names)) {
		fmt.Fprintf(&constants, "Kind%s Kind = %d\n", names[number], number)
		fmt.Fprintf(&rows, "rowOf[%s](),\n", names[number])
		fmt.Fprintln(&methods, "\n// Kind implements Event.")
		fmt.Fprintf(&methods, "func (*%s) Kind() Kind { return Kind%[1]s }\n", names[number])
	}
	fmt.Fprintf(&o.code, "\n// The kinds.\nconst (\n%s)\n", &constants)
	fmt.Fprintf(&o.code, "\nvar declaredKinds = []row{\n%s}\n%s", &rows, &methods)
	return nil
}
