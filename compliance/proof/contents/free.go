package contents

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// free returns why the files of the cut cannot be compared; "": they can. Templates and programs may write any form.
func (c *Cut) free(names []string, read func(string) ([]byte, error)) (string, error) {
	if c.Settings.Template != "" {
		return "a template determines their format", nil
	}
	if c.Settings.Adapter != "external" {
		return "", nil
	}
	if len(names) == 0 && len(c.lines) > 0 {
		return "the program reported no file for them", nil
	}
	for _, n := range names {
		if b, err := read(n); err != nil || !c.ours(b) {
			return "the program writes its own format", err
		}
	}
	return "", nil
}

// ours reports whether a program has kept lines that it gets. A file without any has lost them.
func (c *Cut) ours(b []byte) bool {
	for line := range bytes.Lines(b) {
		var v struct{ Offset, Kind, Leaf json.RawMessage }
		if bytes.Contains(line, []byte(`"leaf"`)) && json.Unmarshal(line, &v) == nil && v.Offset != nil && v.Kind != nil && v.Leaf != nil {
			return true
		}
	}
	lines, err := c.readKept(b)
	return err == nil && len(lines) == 0
}

// readKept reads the lines that a program has kept. The first and the last line of its input, which are about the others, can
// be among them.
func (c *Cut) readKept(b []byte) ([]item, error) {
	out, err := readSorted(b)
	if err != nil || len(out) == 0 {
		return out, err
	}
	head := item{name: "line"}
	head.add("cut.feed", c.Feed)
	head.put("cut.first", fmt.Sprint(c.First), number)
	head.put("cut.last", fmt.Sprint(c.Last), number)
	head.add("cut.name", strings.TrimSuffix(c.name("", ""), "."))
	if c.Timeline != 0 {
		head.put("cut.timeline", fmt.Sprint(c.Timeline), number)
	}
	if same(&head, &out[0]) {
		_, b, _ = bytes.Cut(b, []byte("\n"))
		out = out[1:]
	}
	if n := len(out) - 1; n >= 0 {
		lines := b[:1+bytes.LastIndexByte(bytes.TrimSuffix(b, []byte("\n")), '\n')]
		end := item{name: "line"}
		end.put("end.bytes", fmt.Sprint(len(lines)), number)
		end.put("end.events", fmt.Sprint(n), number)
		end.add("end.sha256", fmt.Sprintf("%x", sha256.Sum256(lines)))
		if same(&end, &out[n]) {
			out = out[:n]
		}
	}
	return out, nil
}

// sorted returns items with their fields by name, because the order of attributes of XML and in an object of JSON has no
// meaning.
func sorted(items []item) []item {
	out := slices.Clone(items)
	for k := range out {
		out[k].fields = byName(slices.Clone(out[k].fields))
	}
	return out
}

// byName sorts fields.
func byName(fields []field) []field {
	slices.SortStableFunc(fields, func(a, b field) int { return cmp.Compare(a.name, b.name) })
	return fields
}

// readManifest reads a document of JSON with the fields of each object by name.
func readManifest(b []byte) ([]item, error) {
	out, err := readJSON(b)
	return sorted(out), err
}

// readSorted reads JSON Lines with the fields of each by name.
func readSorted(b []byte) ([]item, error) {
	out, err := readLines(b)
	return sorted(out), err
}
