package config

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Edit returns a configuration file in which some keys have new values. The value nil removes a key. All other
// settings and the comments stay, but aliases and merge keys are written out.
func Edit(file string, changes map[string]any) ([]byte, error) {
	var doc yaml.Node
	if err := yaml.Unmarshal([]byte(strings.ReplaceAll(file, ":\u00a0", ": ")), &doc); err != nil {
		return nil, err
	}
	if len(doc.Content) == 0 || doc.Content[0].Kind != yaml.MappingNode {
		return nil, errors.New("the configuration has no keys")
	}
	root := writtenOut(doc.Content[0], true)
	for _, key := range slices.Sorted(maps.Keys(changes)) {
		var value *yaml.Node
		if changes[key] != nil {
			value = new(yaml.Node)
			if err := value.Encode(changes[key]); err != nil {
				return nil, err
			}
		}
		path := strings.Split(key, ".")
		dropEmptySections(root, path)
		put(root, path, value)
	}
	doc.Content[0] = root
	return encode(&doc)
}

// writtenOut returns a copy of a node without aliases and merge keys. It merges as document.mapping does.
func writtenOut(n *yaml.Node, isRoot bool) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		return writtenOut(n.Alias, isRoot)
	}
	out := *n
	out.Anchor, out.Content = "", nil
	if n.Kind != yaml.MappingNode {
		for _, item := range n.Content {
			out.Content = append(out.Content, writtenOut(item, false))
		}
		return &out
	}
	merged := newSection()
	for i := 0; i+1 < len(n.Content); i += 2 {
		name, value := writtenOut(n.Content[i], false), writtenOut(n.Content[i+1], false)
		switch {
		case name.ShortTag() != "!!merge":
			name.Value = strings.ToLower(name.Value) // Load accepts any case
			out.Content = append(out.Content, name, value)
		case value.Kind == yaml.SequenceNode:
			for _, section := range value.Content {
				addMissing(merged, section, false)
			}
		default:
			addMissing(merged, value, false)
		}
	}
	addMissing(&out, merged, isRoot)
	return &out
}

// addMissing gives a section the keys of another that it lacks. deep does the same for the sections that both have.
func addMissing(to, from *yaml.Node, deep bool) {
	for i := 0; i+1 < len(from.Content); i += 2 {
		name, value := from.Content[i], from.Content[i+1]
		switch at := indexIn(to, name.Value); {
		case at < 0:
			to.Content = append(to.Content, name, value)
		case deep && value.Kind == yaml.MappingNode && to.Content[at+1].Kind == yaml.MappingNode:
			addMissing(to.Content[at+1], value, true)
		}
	}
}

// dropEmptySections removes a section on the path to a key if it is only a name, such as "backup:".
func dropEmptySections(section *yaml.Node, path []string) {
	at := indexIn(section, path[0])
	switch {
	case at < 0 || len(path) == 1:
	case section.Content[at+1].Kind != yaml.MappingNode:
		put(section, path[:1], nil)
	default:
		dropEmptySections(section.Content[at+1], path[1:])
	}
}
