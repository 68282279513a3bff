// Package traits lets tests follow each field of event.Traits to the places that show a message, whichever fields it has.
package traits

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"parley/log/event"
)

// Sample returns traits that are all set. The rules must accept them for the second message of a room.
func Sample() (all event.Traits) {
	for _, f := range reflect.VisibleFields(reflect.TypeOf(all)) {
		if v, ok := map[reflect.Kind]any{reflect.Bool: true, reflect.Uint64: uint64(1), reflect.String: "en"}[f.Type.Kind()]; ok {
			reflect.ValueOf(&all).Elem().FieldByIndex(f.Index).Set(reflect.ValueOf(v).Convert(f.Type))
		}
	}
	return all
}

// Expect fails unless the JSON of a message has a text and exactly these traits. place names the code that has made it.
func Expect(t testing.TB, place, message, text string, want event.Traits) {
	t.Helper()
	var got event.Traits
	if err := json.Unmarshal([]byte(message), &got); err != nil || got != want || !strings.Contains(message, text) {
		t.Errorf("%s: want %q with the traits %v, got %s", place, text, want.Listed(), message)
	}
}
