package exportformat

import (
	"flag"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "write the table of fields in docs/spec/export-format.md")

// TestPage compares docs/spec/export-format.md with the fields of the rows.
func TestPage(t *testing.T) {
	const page = "../../../docs/spec/export-format.md"
	b, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, _ := strings.Cut(string(b), "<!-- fields, written by a test -->\n")
	_, after, ok := strings.Cut(rest, "<!-- end -->")
	if !ok {
		t.Fatalf("%s has no place for the fields", page)
	}
	var table strings.Builder
	table.WriteString("| Row | Fields |\n|---|---|\n")
	for _, kind := range Order {
		row := any(Header{})
		if kind == RowEnd {
			row = End{}
		} else if kind != RowHeader {
			row = reflect.ValueOf(values[kind]()).Elem().Interface()
		}
		fmt.Fprintf(&table, "| `%s` | %s |\n", kind, fields(reflect.TypeOf(row)))
	}
	if want := before + "<!-- fields, written by a test -->\n" + table.String() + "<!-- end -->" + after; want != string(b) {
		if !*update {
			t.Fatalf("%s does not have the fields of the rows; run make update", page)
		}
		if err := os.WriteFile(page, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// fields lists the fields of a row after the first one, which is its kind.
func fields(row reflect.Type) string {
	var out []string
	for _, f := range reflect.VisibleFields(row) {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if name == "row" || f.Anonymous || f.Tag.Get("only") == "result" {
			continue
		}
		var notes []string
		if f.Type.Kind() == reflect.Pointer && f.Type.Elem().Kind() != reflect.Struct {
			notes = append(notes, "optional")
		}
		if doc := f.Tag.Get("doc"); doc != "" {
			notes = append(notes, doc)
		}
		if f.Type.Kind() == reflect.Slice && f.Type.Elem().Kind() == reflect.Struct {
			notes = append(notes, "each with "+fields(f.Type.Elem()))
		}
		if f.Type.Kind() == reflect.Pointer && f.Type.Elem().Kind() == reflect.Struct {
			notes = append(notes, "with "+fields(f.Type.Elem()))
		}
		text := "`" + name + "`"
		if notes != nil {
			text += " (" + strings.Join(notes, "; ") + ")"
		}
		out = append(out, text)
	}
	return strings.Join(out, ", ")
}
