package bundle

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
)

// fieldFilter passes the listed fields of JSON.
type fieldFilter struct {
	names   []string
	phrases *phrases
}

// allow returns the filter for a list of field names, which count at any depth. A field with free text has a ~ before
// its name. The other fields must have numbers, times or identifiers. Keys that are names of nodes always pass.
func (c *collector) allow(names string) fieldFilter {
	return fieldFilter{strings.Fields(names), c.phrases}
}

var identifier = regexp.MustCompile(`^[\w.:+-]{0,64}$`)

func (f fieldFilter) document(text []byte) ([]byte, error) {
	allowed, err := f.decode(text)
	if err != nil {
		return nil, err
	}
	return indented(allowed)
}

func (f fieldFilter) decode(text []byte) (any, error) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber() // timelines have more digits than a float
	var all any
	if err := decoder.Decode(&all); err != nil {
		return nil, err
	}
	return f.pass(all, true), nil
}

func (f fieldFilter) pass(value any, isFreeText bool) any {
	switch v := value.(type) {
	case map[string]any:
		allowed := map[string]any{}
		for name, field := range v {
			freeText := slices.Contains(f.names, "~"+name) || nodeName.MatchString(name)
			if freeText || slices.Contains(f.names, name) {
				allowed[name] = f.pass(field, freeText)
			}
		}
		return allowed
	case []any:
		for i := range v {
			v[i] = f.pass(v[i], isFreeText)
		}
	case string:
		if isFreeText || !identifier.MatchString(v) {
			return f.phrases.keep(v)
		}
	}
	return value
}
