package main

import (
	"fmt"
	"go/ast"
	"go/types"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// The keys of the tags.
const (
	mainKey = "wire"
	bodyKey = "wirebody"
)

// maxNumber is the highest field number that protobuf allows.
const maxNumber = 1<<29 - 1

// field is a stored field of a struct.
type field struct {
	name    string
	expr    ast.Expr // its type
	inline  bool
	numbers []int // one, or all that an inline struct uses, ascending
}

func tagOf(f *ast.Field, key string) string {
	if f.Tag == nil {
		return ""
	}
	return reflect.StructTag(strings.Trim(f.Tag.Value, "`")).Get(key)
}

func (d *declaration) isEvent() bool {
	_, declaresKind := d.directives["kind"]
	return declaresKind
}

// generated reports whether the type gets its methods from here.
func (d *declaration) generated() bool {
	structure, ok := d.spec.Type.(*ast.StructType)
	if !ok {
		return false
	}
	hasTag := func(f *ast.Field) bool { return tagOf(f, mainKey)+tagOf(f, bodyKey) != "" }
	return slices.ContainsFunc(structure.Fields.List, hasTag) || d.isEvent() && !d.handwritten["code"]
}

// method returns the name of the method that stores the type, or "" if it has none.
func (d *declaration) method() string {
	switch generated := d.generated(); {
	case generated && d.directives["method"] != "":
		return d.directives["method"]
	case generated && d.spec.Name.IsExported() && !d.isEvent(), d.handwritten["Code"]:
		return "Code"
	case generated, d.handwritten["code"]:
		return "code"
	}
	return ""
}

// fieldNames returns the names that a line of a struct declares. An embedded field has the name of its type.
func fieldNames(f *ast.Field) (names []string) {
	for _, name := range f.Names {
		names = append(names, name.Name)
	}
	if names == nil {
		written := types.ExprString(f.Type)
		names = []string{written[strings.LastIndexAny(written, ".*")+1:]}
	}
	return names
}

// fields returns the fields of a generated type that have the tag key, in the order of their numbers.
func (m *module) fields(d *declaration, key string) ([]field, error) {
	var fields []field
	owners := map[int]string{}
	for _, line := range d.spec.Type.(*ast.StructType).Fields.List {
		names, tag := fieldNames(line), tagOf(line, key)
		if tagOf(line, mainKey)+tagOf(line, bodyKey) == "" {
			return nil, fmt.Errorf(`%s.%s has no field number: give it a tag such as wire:"1", or wire:"-"`,
				d.spec.Name, names[0])
		}
		if tag == "" || tag == "-" {
			continue
		}
		values := strings.Split(tag, ",")
		if len(values) != len(names) {
			return nil, fmt.Errorf("%s.%s: the tag %q needs one number for each name", d.spec.Name, names[0], tag)
		}
		for i, name := range names {
			numbers, err := m.numbers(values[i], line.Type, d.place)
			if err != nil {
				return nil, fmt.Errorf("%s.%s: %w", d.spec.Name, name, err)
			}
			for _, number := range numbers {
				if owner := owners[number]; owner != "" {
					return nil, fmt.Errorf("%s.%s reuses the field number %d of %s", d.spec.Name, name, number, owner)
				}
				owners[number] = name
			}
			fields = append(fields, field{name, line.Type, values[i] == "inline", numbers})
		}
	}
	slices.SortFunc(fields, func(a, b field) int { return slices.Compare(a.numbers, b.numbers) })
	return fields, nil
}

// numbers returns the field numbers that the value of a tag takes for a field with the type expr.
func (m *module) numbers(value string, expr ast.Expr, at place) ([]int, error) {
	if value != "inline" {
		number, err := strconv.Atoi(value)
		if err != nil || number < 1 || number > maxNumber {
			return nil, fmt.Errorf("%q is not a field number", value)
		}
		return []int{number}, nil
	}
	inner, err := m.resolve(expr, at)
	if err != nil {
		return nil, err
	}
	if inner.named == nil || !inner.named.generated() {
		return nil, fmt.Errorf("%s cannot be inline, because it is not a struct with tags", types.ExprString(expr))
	}
	fields, err := m.fields(inner.named, mainKey)
	var numbers []int
	for _, f := range fields {
		numbers = append(numbers, f.numbers...)
	}
	return numbers, err
}
