package config

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Outer returns the key of the list that has an item's key, and any other key as it is.
func Outer(key string) string {
	outer, _, _ := strings.Cut(key, "[")
	return outer
}

// KeysToCarry returns the keys in which two results of PoolWide differ. A list of sections counts as one key.
func KeysToCarry(from, to Settings) (keys []string) {
	for _, key := range differingKeys([]Settings{from, to}) {
		keys = append(keys, Outer(key))
	}
	return slices.Compact(keys)
}

// Withholds reports whether a result of PoolWide lacks a path or a secret of a key, or of the items of a list.
func (s Settings) Withholds(key string) bool {
	for k, value := range s {
		if Outer(k) == key && isWithheld(value) {
			return true
		}
	}
	return false
}

// Items returns the words of a list, or the names of its sections.
func (s Settings) Items(key string) (items []string) {
	var doc yaml.Node
	if yaml.Unmarshal([]byte(s[key]), &doc) != nil || len(doc.Content) == 0 {
		return nil // spell writes only valid lists
	}
	for _, item := range doc.Content[0].Content {
		items = append(items, item.Value)
	}
	return items
}

// WithSettings returns a configuration file in which some keys have the values of s. Sections that the file lacks are
// appended under YAML's merge key, so that a script may still append a section of the same name. origin says where
// the values come from.
func WithSettings(file []byte, s Settings, keys []string, origin string) ([]byte, error) {
	var doc yaml.Node
	if err := yaml.Unmarshal(file, &doc); err != nil {
		return nil, err
	}
	if len(doc.Content) == 0 || doc.Content[0].Kind != yaml.MappingNode {
		return nil, errors.New("the configuration has no keys")
	}
	root, block, edited := doc.Content[0], newSection(), false
	for _, key := range keys {
		path := strings.Split(key, ".")
		if indexIn(root, path[0]) < 0 {
			put(block, path, s.node(key))
			continue
		}
		put(root, path, s.node(key))
		edited = true
	}
	var err error
	if edited {
		if file, err = encode(&doc); err != nil {
			return nil, err
		}
	}
	if len(block.Content) == 0 {
		return file, nil
	}
	text, err := encode(block)
	const head = "%s<<: # the pool-wide settings of %s; a key elsewhere in this file overrides them\n%s"
	return fmt.Appendf(nil, head, file, origin, prefixLines(text, "  ")), err
}

// AsComment returns some keys as lines of a configuration file that are commented out.
func (s Settings) AsComment(keys []string) ([]byte, error) {
	shown := maps.Clone(s)
	for key, value := range s {
		if isWithheld(value) {
			shown[key] = "…"
		}
	}
	block := newSection()
	for _, key := range keys {
		put(block, strings.Split(key, "."), shown.node(key))
	}
	text, err := encode(block)
	return prefixLines(text, "# "), err
}

// node returns the value of a key as YAML, or nil if the key is not set.
func (s Settings) node(key string) *yaml.Node {
	value, typ := s[key], declarationOf(key).typ
	switch {
	case value == "" || typ == nil:
		return nil
	case value == emptyText:
		return textNode("")
	case isSectionList(typ):
		list := &yaml.Node{Kind: yaml.SequenceNode}
		for _, name := range s.Items(key) {
			item, prefix := newSection(), key+"["+name+"]."
			walk(typ.Elem(), "", func(inner string, f reflect.StructField) {
				if declare(f).scope != Local {
					put(item, strings.Split(inner, "."), s.node(prefix+inner))
				}
			})
			list.Content = append(list.Content, item)
		}
		return list
	case typ.Kind() == reflect.Slice && strings.HasPrefix(value, "["):
		list := &yaml.Node{Kind: yaml.SequenceNode, Style: yaml.FlowStyle}
		for _, word := range s.Items(key) {
			list.Content = append(list.Content, textNode(word))
		}
		return list
	case typ.Kind() == reflect.String:
		return textNode(value)
	}
	return &yaml.Node{Kind: yaml.ScalarNode, Value: value}
}

func newSection() *yaml.Node { return &yaml.Node{Kind: yaml.MappingNode} }

func textNode(text string) *yaml.Node {
	return &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: text}
}

// indexIn returns where a section has the name of a key, or -1. The value follows the name.
func indexIn(section *yaml.Node, name string) int {
	for i := 0; i < len(section.Content); i += 2 {
		if section.Content[i].Value == name {
			return i
		}
	}
	return -1
}

// put sets a key in a section, or removes the key if the value is nil.
func put(section *yaml.Node, path []string, value *yaml.Node) {
	i := indexIn(section, path[0])
	if i < 0 {
		if value == nil {
			return
		}
		i = len(section.Content)
		section.Content = append(section.Content, textNode(path[0]), newSection())
	}
	switch {
	case len(path) > 1:
		put(section.Content[i+1], path[1:], value)
	case value == nil:
		section.Content = slices.Delete(section.Content, i, i+2)
	default:
		section.Content[i+1] = value
	}
}

func encode(n *yaml.Node) ([]byte, error) {
	var out bytes.Buffer
	encoder := yaml.NewEncoder(&out)
	encoder.SetIndent(2)
	if err := errors.Join(encoder.Encode(n), encoder.Close()); err != nil {
		return nil, err
	}
	return out.Bytes(), nil
}

func prefixLines(text []byte, prefix string) (out []byte) {
	for line := range bytes.Lines(text) {
		out = append(append(out, prefix...), line...)
	}
	return out
}
