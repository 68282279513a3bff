package contents

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"parley/log/event"
)

// item is a piece of a file: a row, a line, an element, a header. Both what a file should say and what it says are lists of
// items, so one function compares archives of all forms.
type item struct {
	name   string
	fields []field
	of     *act // what it is about; nil: something around the acts, or not known
	e      *event.Head

	// For a message whose text the log no longer has: text names the fields that have it, and many stands for any number of
	// items that do.
	text func(field string) bool
	many func(*item) bool
	// begins says that the log has only the start of the item's one value.
	begins bool
	// subject names the item in findings, if it is about no event.
	subject string
	// line is where the item begins in its file, from 1. It is 0 in files whose text is encoded.
	line int
}

// field is a value with its name. Documents that programs read in different ways must not give the same fields.
type field struct {
	name, value string
	form        form
}

// form says what a value is in its document. Cells, attributes, lines and strings of JSON are plain.
type form string

const (
	plain   form = "text"
	number  form = "number"
	boolean form = "truth value"
	null    form = "null"
	list    form = "empty list"
	object  form = "empty object"
)

func (i *item) add(name, value string) { i.put(name, value, plain) }

func (i *item) put(name, value string, as form) { i.fields = append(i.fields, field{name, value, as}) }

// some adds a field if it has a value.
func (i *item) some(name, value string) {
	if value != "" {
		i.add(name, value)
	}
}

func (i *item) get(name string) string {
	for _, f := range i.fields {
		if f.name == name {
			return f.value
		}
	}
	return ""
}

// comparable returns the fields that can be compared with those of the other side.
func (i *item) comparable(hidden func(string) bool) []field {
	if hidden == nil {
		return i.fields
	}
	return slices.DeleteFunc(slices.Clone(i.fields), func(f field) bool { return hidden(f.name) })
}

// lacks returns a test for the names of the fields that an item does not have now.
func (i *item) lacks() func(string) bool {
	has := i.fields
	return func(name string) bool { return !slices.ContainsFunc(has, func(f field) bool { return f.name == name }) }
}

// same reports whether a piece of a file is what it should be.
func same(want, got *item) bool {
	if want.begins {
		return want.name == got.name && len(got.fields) == 1 && strings.HasPrefix(got.fields[0].value, want.fields[0].value)
	}
	return want.name == got.name && slices.Equal(want.comparable(want.text), got.comparable(want.text))
}

// maxDifferences is how many differences of a file are told.
const maxDifferences = 20

// window is how far two lists are searched for the place where they agree again.
const window = 400

// differences compares what a file says with what it should say. Each difference names the event.
func differences(want, got []item) (out []string) {
	var last *event.Head
	tell := func(i *item, format string, args ...any) {
		if i.e == nil || i.e != last { // an event may have several items
			out = append(out, i.about()+fmt.Sprintf(format, args...))
		}
		last = i.e
	}
	for len(want) > 0 || len(got) > 0 {
		if len(want) > 0 && len(got) > 0 && same(&want[0], &got[0]) {
			want, got = want[1:], got[1:]
			continue
		}
		if len(want) > 0 && want[0].many != nil {
			for len(got) > 0 && want[0].many(&got[0]) {
				got = got[1:]
			}
			want = want[1:]
			continue
		}
		if len(out) >= maxDifferences {
			return append(out, "and more differs")
		}
		w, g := again(want, got)
		for k := range max(w, g) {
			switch {
			case k < w && want[k].many != nil:
			case k < w && k < g && akin(&want[k], &got[k]):
				tell(&want[k], "%s%s", differ(&want[k], &got[k]), got[k].place())
			case k < w && k < g:
				tell(&want[k], "is missing, and the archive has %s in its place%s", got[k].brief(), got[k].place())
			case k < w:
				tell(&want[k], "is missing%s", placeBefore(got[g:]))
			default:
				out = append(out, "the log does not have "+got[k].brief()+got[k].place())
			}
			if len(out) >= maxDifferences {
				break
			}
		}
		want, got = want[w:], got[g:]
	}
	return out
}

// again returns how many items of both lists come before the nearest place where they agree again.
func again(want, got []item) (w, g int) {
	for sum := 1; sum <= 2*window; sum++ {
		for w := max(0, sum-window); w <= min(sum, window); w++ {
			if g := sum - w; w < len(want) && g < len(got) && same(&want[w], &got[g]) {
				return w, g
			}
		}
	}
	return len(want), len(got)
}

// akin reports whether two items are about the same thing, so that their difference says more than both of them.
func akin(want, got *item) bool {
	equal := 0
	for _, f := range want.fields {
		if slices.Contains(got.fields, f) {
			equal++
		}
	}
	return want.name == got.name && (2*equal >= len(want.fields) || len(want.fields) == 1)
}

// differ says what is different in two items.
func differ(want, got *item) string {
	w, g := want.comparable(want.text), got.comparable(want.text)
	for k := range max(len(w), len(g)) {
		switch {
		case k >= len(g) || k < len(w) && w[k].name != g[k].name && got.get(w[k].name) == "":
			return fmt.Sprintf("%s is missing: the log has %s", w[k].name, short(w[k].value))
		case k >= len(w) || w[k].name != g[k].name:
			return fmt.Sprintf("%s is %s, and the log has none", g[k].name, short(g[k].value))
		case w[k].form != g[k].form:
			return fmt.Sprintf("%s is %s as %s, and the log has %s as %s", w[k].name, short(g[k].value), g[k].form, short(w[k].value), w[k].form)
		case w[k].value != g[k].value:
			return fmt.Sprintf("%s is %s, and the log has %s", w[k].name, apart(g[k].value, w[k].value), apart(w[k].value, g[k].value))
		}
	}
	return "differs"
}

// about names the event of an item.
func (i *item) about() string {
	switch {
	case i.of != nil && i.of.what == chat:
		return fmt.Sprintf("event %d, message %d by %s in room %s: ", i.of.event.Offset, i.of.id, i.of.by.by.Address(), i.of.room)
	case i.of != nil:
		return fmt.Sprintf("event %d, %s by %s in room %s: ", i.of.event.Offset, i.of.what, i.of.by.by.Address(), i.of.room)
	case i.e != nil:
		return fmt.Sprintf("event %d (%s): ", i.e.Offset, i.e.Kind())
	}
	return cmp.Or(i.subject, i.name) + ": "
}

// place says where an item of a file is, if that is known.
func (i *item) place() string {
	if i.line == 0 {
		return ""
	}
	return fmt.Sprintf(" (line %d)", i.line)
}

// placeBefore says where an item is missing that should precede the rest of a file.
func placeBefore(rest []item) string {
	if len(rest) == 0 || rest[0].line == 0 {
		return ""
	}
	return fmt.Sprintf(" (before line %d)", rest[0].line)
}

// brief describes an item that should not be there.
func (i *item) brief() string {
	var parts []string
	for _, f := range i.fields {
		if len(parts) < 8 && f.value != "" {
			parts = append(parts, f.name+" "+short(f.value))
		}
	}
	return strings.TrimSpace(i.name + " " + strings.Join(parts, ", "))
}

const shown = 60 // characters of a value in a finding

func short(s string) string {
	if r := []rune(s); len(r) > shown {
		s = string(r[:shown]) + "…"
	}
	return fmt.Sprintf("%q", s)
}

// apart returns the part of a value around the first difference from another.
func apart(s, other string) string {
	a, b, n := []rune(s), []rune(other), 0
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	if n <= shown/2 {
		return short(s)
	}
	return "…" + short(string(a[n-shown/4:]))
}
