package core

import (
	"bytes"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"parley/internal/admin/objects"
	"parley/internal/text/userinput"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// Removes reports whether a route removes or ends something. Whatever such a request leaves out does not limit it, so
// it must not have empty values: they are what a script sends for a variable that is not set.
func (rt *Route) Removes() bool {
	return rt.Method == http.MethodDelete || strings.HasSuffix(rt.Path, "/end") ||
		rt.Right == roles.MessageRemove || rt.Right == roles.PoolResume
}

// selectsNothing are the parameters and fields that may be empty in a removal.
var selectsNothing = []string{
	Reason.Name, "replace_message", "remove", "hide", "match_clause", "case_sensitive", "retention_days",
}

func refuseEmpty(name string) error {
	return chat.Refuse(chat.CodeInvalid, "%s is empty, so nothing was changed; give it a value", name).InField(name)
}

// checkRemoval refuses a removal with an empty parameter.
func (rt *Route) checkRemoval(q url.Values) error {
	if !rt.Removes() {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(q)) {
		if !slices.Contains(selectsNothing, name) && slices.ContainsFunc(q[name], userinput.NamesNothing) {
			return refuseEmpty(name)
		}
	}
	return nil
}

// Rooms returns the parameter room, which takes a list.
func Rooms(doc string) Param {
	return Param{Name: "room", Doc: doc, Many: true, Exists: objects.FoundBy(objects.FindRoom)}
}

// splitLists replaces the lists in the parameters of a request by their items, where a parameter knows its names.
func (rt *Route) splitLists(r *http.Request, q url.Values, s *chat.State) {
	for _, p := range rt.Params {
		if p.Exists == nil {
			continue
		}
		names := userinput.Regroup(q[p.Name], func(name string) bool { return p.Exists(s, name) })
		if !slices.Equal(names, q[p.Name]) {
			q[p.Name] = names
			split := *r.URL
			split.RawQuery = q.Encode()
			r.URL = &split
		}
	}
}

// checkBody looks for what decoding a body of JSON would lose without a word: the first of two fields with one name,
// and the difference between an empty field and a missing one. It leaves invalid JSON to the handler.
func (rt *Route) checkBody(w http.ResponseWriter, r *http.Request) error {
	if rt.In == nil || rt.MaxBody != 0 { // a larger body has rows of an import
		return nil
	}
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return err
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	if rt.Removes() && string(bytes.TrimSpace(body)) == "null" {
		return chat.Refuse(chat.CodeInvalid, "the body is null, so nothing was changed; send a JSON object")
	}
	fields := fieldsOf(body)
	if err := checkRepeatedFields(fields); err != nil {
		return err
	}
	for _, f := range fields { // no route has deeper objects
		if err := checkRepeatedFields(fieldsOf(f.value)); err != nil {
			return err
		}
	}
	if rt.Removes() {
		return checkEmptyFields(fields)
	}
	return nil
}

// checkRepeatedFields refuses a field that is given twice.
func checkRepeatedFields(fields []field) error {
	seen := map[string]bool{}
	for _, f := range fields {
		if seen[f.key()] {
			return chat.Refuse(chat.CodeInvalid, "the field %q is given twice, so nothing was changed; give it once",
				f.name)
		}
		seen[f.key()] = true
	}
	return nil
}

// checkEmptyFields refuses the body of a removal if an empty field may have widened it.
func checkEmptyFields(fields []field) error {
	mayHaveUnused := namesMessages(fields)
	for _, f := range fields {
		if isEmpty(f.value) && !slices.Contains(selectsNothing, f.key()) && (!mayHaveUnused || !f.looksUnused()) {
			return refuseEmpty(f.name)
		}
	}
	return nil
}

// namesMessages reports whether a removal has the ids of its messages, and so cannot take others.
func namesMessages(fields []field) bool {
	return slices.ContainsFunc(fields, func(f field) bool {
		return (f.key() == "id" || f.key() == "ids") && !isEmpty(f.value)
	})
}

type field struct {
	name  string
	value json.RawMessage
}

// key returns the name as package json compares it.
func (f field) key() string { return strings.ToLower(f.name) }

// looksUnused reports whether a field has what clients send for one that they do not use. An empty list of ids is
// rather the result of a search that has found nothing.
func (f field) looksUnused() bool {
	var list []json.RawMessage
	isEmptyList := json.Unmarshal(f.value, &list) == nil && len(list) == 0
	return string(f.value) == "null" || string(f.value) == `""` || isEmptyList && f.key() != "ids"
}

// fieldsOf returns the fields of a JSON object as they are written, up to its first error. Other values have none.
func fieldsOf(object []byte) (fields []field) {
	d := json.NewDecoder(bytes.NewReader(object))
	if open, err := d.Token(); err != nil || open != json.Delim('{') {
		return nil
	}
	for d.More() {
		key, err := d.Token()
		name, isName := key.(string)
		f := field{name: name}
		if err != nil || !isName || d.Decode(&f.value) != nil {
			break
		}
		fields = append(fields, f)
	}
	return fields
}

// isEmpty reports whether a JSON value is null, a text that names nothing, or a list with no item or such an item.
func isEmpty(value json.RawMessage) bool {
	var list []json.RawMessage
	if json.Unmarshal(value, &list) != nil {
		list = []json.RawMessage{value}
	}
	return len(list) == 0 || slices.ContainsFunc(list, func(item json.RawMessage) bool {
		var text string
		return json.Unmarshal(item, &text) == nil && userinput.NamesNothing(text) // null leaves text empty
	})
}

// maxAlternatives is the maximum number of queries that Alternatives returns. Each may search all objects.
const maxAlternatives = 200

// Alternatives returns a query for each combination of the values of repeated parameters. What the given query selects
// is the union of what these select.
func Alternatives(q url.Values) ([]url.Values, error) {
	all := []url.Values{q}
	for _, name := range slices.Sorted(maps.Keys(q)) { // so that all pages of a list have the same order
		values := q[name]
		if len(values) < 2 {
			continue
		}
		if len(all)*len(values) > maxAlternatives {
			return nil, chat.Refuse(chat.CodeTooLarge,
				"the repeated parameters have more than %d combinations; divide the request", maxAlternatives)
		}
		var next []url.Values
		for _, earlier := range all {
			for _, value := range values {
				one := maps.Clone(earlier)
				one.Set(name, value)
				next = append(next, one)
			}
		}
		all = next
	}
	return all, nil
}
