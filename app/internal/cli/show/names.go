package show

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"parley/internal/text/plain"
	"parley/log/event"
)

// referringFields are the fields of answers and events that refer to other objects. No other field is changed, so a
// message that consists of a GUID is shown as it was written.
var referringFields = []string{
	"room", "rooms", "for_room", "only_room", "exempt", "conversations", "category", "categories", "add_in",
	"group", "unit", "parent", "principal", "members", "member_of", "managers", "presenters", "added", "removed",
	"allowed", "allowed_members", "denied", "denied_members", "creators", "authors", "user_uri", "person",
	"users", "groups", "units", "groups_and_units", "imported_id", "in_room",
	"wall", "walls", "a", "b", // a and b are the sides of a wall
}

// Lookup returns the names of objects by their ids. An id without a name is missing from the result.
type Lookup func(ctx context.Context, ids []string) (map[string]string, error)

// Namer replaces the ids in JSON by names, before the JSON is printed for people. It looks each id up once.
type Namer struct {
	Lookup Lookup

	names  map[string]string // empty: the id has no name
	failed bool              // a lookup has failed, so further ones would only delay the output
}

// Forget makes the Namer look all ids up again.
func (n *Namer) Forget() { n.names, n.failed = nil, false }

// Replace returns the documents with names in the place of ids, after at most one lookup. An id stays if it has no
// name, if the lookup fails, or if it is the "id" of the object that contains it.
func (n *Namer) Replace(ctx context.Context, documents ...[]byte) [][]byte {
	references := make([][]reference, len(documents))
	for i, document := range documents {
		references[i] = findReferences(document)
	}
	n.learn(ctx, slices.Concat(references...))
	named := make([][]byte, len(documents))
	for i, document := range documents {
		copied := 0
		for _, r := range references[i] {
			if name := n.names[r.id]; name != "" {
				named[i] = append(append(named[i], document[copied:r.start]...), plain.Quote(name)...)
				copied = r.end
			}
		}
		named[i] = append(named[i], document[copied:]...)
	}
	return named
}

// learn looks up the ids that are new.
func (n *Namer) learn(ctx context.Context, references []reference) {
	if n.failed {
		return
	}
	if n.names == nil {
		n.names = map[string]string{}
	}
	var ids []string
	for _, r := range references {
		if _, known := n.names[r.id]; !known {
			n.names[r.id] = ""
			ids = append(ids, r.id)
		}
	}
	if len(ids) == 0 {
		return
	}
	found, err := n.Lookup(ctx, ids)
	n.failed = err != nil // the command itself has succeeded, and its output is right with ids too
	for id, name := range found {
		n.names[id] = name
	}
}

// reference is a string in a JSON document that has the id of an object.
type reference struct {
	id         string
	start, end int // of the string with its quotes
}

// guidOf returns the GUID in a reference, or "" if the text is none.
func guidOf(text string) string {
	guid := text[strings.LastIndexAny(text, ":/")+1:]
	prefix := strings.TrimSuffix(text, guid)
	known := prefix == "" || prefix == "group:" || prefix == "ou:" || strings.HasPrefix(prefix, "ma-chan://")
	if !known || !event.IsGUID(guid) {
		return ""
	}
	return guid
}

// findReferences returns the references of a document in their order, or none if it is not JSON.
func findReferences(document []byte) []reference {
	s := scanner{document: document, decoder: json.NewDecoder(bytes.NewReader(document))}
	s.decoder.UseNumber()
	if _, err := s.value(""); err != nil {
		return nil
	}
	return s.found
}

// scanner collects the references of a document.
type scanner struct {
	document []byte
	decoder  *json.Decoder
	found    []reference
}

// value reads the value of a field, and returns it if it is a string.
func (s *scanner) value(field string) (string, error) {
	token, err := s.decoder.Token()
	if err != nil {
		return "", err
	}
	switch token {
	case json.Delim('{'):
		return "", s.object()
	case json.Delim('['):
		return "", s.list(field)
	}
	text, _ := token.(string)
	if guidOf(text) != "" && slices.Contains(referringFields, field) {
		end := int(s.decoder.InputOffset())
		if quoted := `"` + text + `"`; bytes.HasSuffix(s.document[:end], []byte(quoted)) {
			s.found = append(s.found, reference{text, end - len(quoted), end})
		}
	}
	return text, nil
}

func (s *scanner) list(field string) error {
	for s.decoder.More() {
		if _, err := s.value(field); err != nil {
			return err
		}
	}
	_, err := s.decoder.Token()
	return err
}

func (s *scanner) object() error {
	first, ownID := len(s.found), ""
	for s.decoder.More() {
		key, err := s.decoder.Token()
		if err != nil {
			return err
		}
		field, _ := key.(string)
		text, err := s.value(field)
		if err != nil {
			return err
		}
		if field == "id" {
			ownID = text
		}
	}
	others := slices.DeleteFunc(s.found[first:], func(r reference) bool { return guidOf(r.id) == ownID })
	s.found = s.found[:first+len(others)]
	_, err := s.decoder.Token()
	return err
}
