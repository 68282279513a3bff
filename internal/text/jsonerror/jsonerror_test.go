package jsonerror

import (
	"encoding/json"
	"testing"
)

func TestRewordNamesTheFieldWithoutPositions(t *testing.T) {
	type Named struct {
		Name string `json:"name"`
	}
	var target struct {
		Named
		Rooms   []Named           `json:"rooms"`
		Options map[string]string `json:"options"`
	}
	for text, want := range map[string]string{
		`[]`:                           "the value: expected an object, found array",
		`{"Name": 1}`:                  "the field name: expected a string, found number",
		`{"rooms": [{}, {"name": 1}]}`: "the field rooms.name: expected a string, found number",
		`{"options": {"a\nb": true}}`:  `the field options.a\nb: expected a string, found bool`,
	} {
		if got := Reword(json.Unmarshal([]byte(text), &target)); got == nil || got.Error() != want {
			t.Errorf("%s: got %v, want %s", text, got, want)
		}
	}
}
