// Package show prints answers of the admin API as text: tables, and objects field by field.
package show

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"
	"text/tabwriter"
	"unicode"

	"parley/internal/text/plain"
)

// Table prints rows with a header.
func Table(out io.Writer, head string, rows func(row func(cells ...any))) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, strings.ReplaceAll(head, " ", "\t"))
	rows(func(cells ...any) {
		for i, c := range cells {
			if i > 0 {
				fmt.Fprint(w, "\t")
			}
			if s := fmt.Sprint(c); s == "" {
				fmt.Fprint(w, "-")
			} else {
				fmt.Fprint(w, Line(s))
			}
		}
		fmt.Fprintln(w)
	})
	return w.Flush()
}

// Fields prints one object, a field per line.
func Fields(out io.Writer, v any) error {
	b, err := json.Marshal(v)
	if err != nil {
		return err
	}
	fields, err := fieldsOf(b)
	if err != nil {
		return err
	}
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	printed := map[string]bool{}
	for _, f := range fields {
		if object, isID := strings.CutSuffix(f.name, "_id"); isID && printed[object] && guidOf(Plain(f.value)) != "" {
			continue // such as category_id after category
		}
		printed[f.name] = true
		for _, line := range valueLines(f.value) {
			fmt.Fprintf(w, "%s\t%s\n", f.name, Line(line))
		}
	}
	return w.Flush()
}

type field struct {
	name  string
	value json.RawMessage
}

// fieldsOf returns the fields of a JSON object in their order.
func fieldsOf(object []byte) (fields []field, err error) {
	d := json.NewDecoder(bytes.NewReader(object))
	if _, err := d.Token(); err != nil {
		return nil, err
	}
	for d.More() {
		key, err := d.Token()
		if err != nil {
			return nil, err
		}
		f := field{name: fmt.Sprint(key)}
		if err := d.Decode(&f.value); err != nil {
			return nil, err
		}
		fields = append(fields, f)
	}
	return fields, nil
}

// valueLines returns the value of a field as text: a line for each item of a list of objects, and otherwise one line.
func valueLines(value json.RawMessage) (lines []string) {
	var texts []string
	if json.Unmarshal(value, &texts) == nil {
		return []string{plain.List(texts)}
	}
	var objects []json.RawMessage
	if !bytes.HasPrefix(value, []byte("[{")) || json.Unmarshal(value, &objects) != nil {
		return []string{Plain(value)}
	}
	for _, object := range objects {
		fields, err := fieldsOf(object)
		if err != nil {
			return []string{string(value)}
		}
		var parts []string
		for _, f := range fields {
			text := strings.Join(valueLines(f.value), " | ")
			if strings.Contains(text, ";") { // a name must not pass for further fields
				text = plain.Quote(text)
			}
			if text != "" {
				parts = append(parts, f.name+": "+text)
			}
		}
		lines = append(lines, strings.Join(parts, "; "))
	}
	return lines
}

// Line returns a text in one line, without characters that control a terminal.
func Line(text string) string {
	return plain.Line(strings.Join(strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) }), " "))
}

// Cell returns a field as a table shows it.
func Cell(o map[string]json.RawMessage, key string) string {
	key, items := strings.CutSuffix(key, "[]")
	var list []json.RawMessage
	if json.Unmarshal(o[key], &list) != nil {
		return Plain(o[key])
	}
	if !items {
		return strconv.Itoa(len(list))
	}
	var out []string
	for _, v := range list {
		out = append(out, Plain(v))
	}
	return strings.Join(out, " ")
}

// Plain returns a string without its quotes, and any other value as JSON.
func Plain(raw json.RawMessage) string {
	var s string
	if json.Unmarshal(raw, &s) == nil {
		return s
	}
	return string(raw)
}

var placeholder = regexp.MustCompile(`\{(\w+)\}`)

// Fill replaces placeholders in a text by fields of an answer. It names no event if none was recorded.
func Fill(text string, raw json.RawMessage) string {
	var o map[string]json.RawMessage
	if json.Unmarshal(raw, &o) != nil {
		return text
	}
	if offset := string(o["offset"]); offset == "" || offset == "0" {
		text = strings.ReplaceAll(text, " (event {offset})", "")
	}
	return placeholder.ReplaceAllStringFunc(text, func(p string) string { return plain.Line(Plain(o[p[1:len(p)-1]])) })
}
