package config

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/go-viper/mapstructure/v2"
	"go.yaml.in/yaml/v3"
)

// document is a configuration file. Its values are kept as text, because their meaning depends on the key and not on
// the types that YAML finds in them.
type document struct {
	values map[string]any
	at     map[string]string // for each key: the place of its value in the file, or the variable or flag that has set it

	names map[string][]*yaml.Node // for each section: the names of its keys
}

func readDocument(text string) (*document, error) {
	d := &document{values: map[string]any{}, at: map[string]string{}, names: map[string][]*yaml.Node{}}
	text = strings.ReplaceAll(text, ":\u00a0", ": ") // the no-break space comes from text that was copied from a web page
	var whole map[string]any                         // finds invalid YAML, duplicate keys and endless aliases
	if err := yaml.Unmarshal([]byte(text), &whole); err != nil {
		if odd := oddBlank(text); odd != nil {
			err = odd // it says what to do
		}
		return nil, err
	}
	var n yaml.Node
	if err := yaml.Unmarshal([]byte(text), &n); err != nil {
		return nil, err
	}
	if len(n.Content) > 0 {
		if m, ok := d.value(n.Content[0], "").(map[string]any); ok {
			d.values = m
		}
	}
	return d, nil
}

// oddBlank finds an indentation or a space that looks right but is invalid in YAML.
func oddBlank(text string) error {
	n := 0
	for line := range strings.Lines(text) {
		n++
		switch indent := line[:len(line)-len(strings.TrimLeft(line, " \t"))]; {
		case strings.Contains(indent, "\t"):
			return fmt.Errorf("line %d begins with a tab; indent with spaces", n)
		case strings.Contains(line, "\u00a0"):
			return fmt.Errorf("line %d has a no-break space; replace it with a normal space", n)
		}
	}
	return nil
}

// Read implements koanf.Provider.
func (d *document) Read() (map[string]any, error) { return d.values, nil }

// ReadBytes implements koanf.Provider.
func (d *document) ReadBytes() ([]byte, error) { return nil, errors.New("a document has values only") }

// value returns a node as maps, lists and texts. It stores the places of its parts in d.at.
func (d *document) value(n *yaml.Node, key string) any {
	if _, ok := d.at[key]; !ok {
		d.at[key] = fmt.Sprintf("line %d, column %d", n.Line, n.Column)
	}
	switch n.Kind {
	case yaml.AliasNode:
		return d.value(n.Alias, key)
	case yaml.SequenceNode:
		out := make([]any, 0, len(n.Content))
		for i, c := range n.Content {
			out = append(out, d.value(c, key+"["+strconv.Itoa(i)+"]"))
		}
		return out
	case yaml.MappingNode:
		return d.mapping(n, key)
	}
	if n.ShortTag() == "!!null" {
		return nil
	}
	return n.Value
}

func (d *document) mapping(n *yaml.Node, key string) map[string]any {
	out, merged := map[string]any{}, map[string]any{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		name, v := n.Content[i], n.Content[i+1]
		if name.ShortTag() != "!!merge" {
			d.names[key] = append(d.names[key], name)
			out[name.Value] = d.value(v, strings.TrimPrefix(key+"."+name.Value, "."))
			continue
		}
		more := []any{d.value(v, key)}
		if list, ok := more[0].([]any); ok {
			more = list
		}
		for _, m := range slices.Backward(more) { // the first of a list wins
			if m, ok := m.(map[string]any); ok {
				maps.Copy(merged, m)
			}
		}
	}
	if key == "" {
		return overlay(merged, out)
	}
	maps.Copy(merged, out)
	return merged
}

// overlay returns the keys of two sections, at any depth. Those of top win. YAML would let a section of the file
// replace the whole section in the block of WithSettings, and so drop keys that the file does not mention.
func overlay(base, top map[string]any) map[string]any {
	out := maps.Clone(base)
	for key, value := range top {
		below, isSection := base[key].(map[string]any)
		if above, ok := value.(map[string]any); ok && isSection {
			value = overlay(below, above)
		}
		out[key] = value
	}
	return out
}

// place adds the lines of the file to an error about its values, and returns it as one line.
func (d *document) place(err error) string {
	var one *mapstructure.DecodeError
	if many, ok := err.(interface{ Unwrap() []error }); ok {
		var out []string
		for _, e := range many.Unwrap() {
			out = append(out, d.place(e))
		}
		return strings.Join(out, "; ")
	}
	if !errors.As(err, &one) {
		return oneLine(err)
	}
	if _, nested := one.Unwrap().(interface{ Unwrap() []error }); nested {
		return d.place(one.Unwrap())
	}
	key, text := keyOf(one), oneLine(one.Unwrap())
	at := d.at[key]
	if unknown := d.unknownNames(key); unknown != nil {
		at = fmt.Sprintf("line %d, column %d", unknown[0].Line, unknown[0].Column)
	}
	if list, _, _ := strings.Cut(key, "["); strings.HasPrefix(d.at[list], EnvPrefix) { // it replaces the file's list
		at = d.at[list]
	}
	switch {
	case key == "":
		return text
	case at == "--"+flagName(key):
		return at + ": " + text
	case at == "":
		return key + ": " + text
	default:
		return at + ": " + key + ": " + text
	}
}

// keyOf returns the key that an error is about, or "" for the whole file, which the library names by its Go type.
func keyOf(err *mapstructure.DecodeError) string {
	return strings.TrimPrefix(err.Name(), reflect.TypeFor[Config]().String())
}

// unknownNames returns the unknown keys of a section, in the order of the file.
func (d *document) unknownNames(section string) (names []*yaml.Node) {
	for _, name := range d.names[section] {
		key := strings.TrimPrefix(section+"."+name.Value, ".")
		if strings.Contains(name.Value, ".") || declarationOf(strings.ToLower(key)).typ == nil {
			names = append(names, name)
		}
	}
	return names
}
