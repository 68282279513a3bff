// Package show prints answers of the admin API as text: tables, and objects field by field.
package show

import (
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
	d := json.NewDecoder(strings.NewReader(string(b)))
	if _, err := d.Token(); err != nil {
		return err
	}
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	printed := map[string]bool{}
	for d.More() {
		key, err := d.Token()
		if err != nil {
			return err
		}
		var raw json.RawMessage
		if err := d.Decode(&raw); err != nil {
			return err
		}
		name := fmt.Sprint(key)
		if object, isID := strings.CutSuffix(name, "_id"); isID && printed[object] && guidOf(Plain(raw)) != "" {
			continue // such as category_id after category
		}
		printed[name] = true
		var list []string
		text := string(raw)
		if json.Unmarshal(raw, &list) == nil {
			text = plain.List(list)
		} else {
			_ = json.Unmarshal(raw, &text) // a string; numbers and booleans stay as they are
		}
		fmt.Fprintf(w, "%s\t%s\n", name, Line(text))
	}
	return w.Flush()
}

// Line returns a text in one line, without characters that control a terminal.
func Line(text string) string {
	return plain.Line(strings.Join(strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) }), " "))
}

// Cell returns a field as a table shows it.
func Cell(o map[string]json.RawMessage, key string) string {
	key, items := strings.CutSuffix(key, "[]")
	if key == "message_count" && o[key] == nil { // a node before 0.4, whose ids have no gaps from restores
		key = "last_message_id"
	}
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
