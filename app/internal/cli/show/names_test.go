package show

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"

	"parley/log/event"
)

const (
	knownID = "11111111-1111-4111-8111-111111111111"
	otherID = "22222222-2222-4222-8222-222222222222"
)

var withIDs = strings.NewReplacer("KNOWN", knownID, "OTHER", otherID)

func TestReplace(t *testing.T) {
	names := map[string]string{
		knownID: "Lobby", "ma-chan://contoso.test/" + knownID: "Lobby", "group:" + knownID: "group:A \"B\"\x1b[2J\n",
	}
	namer := Namer{Lookup: func(context.Context, []string) (map[string]string, error) { return names, nil }}
	const unchanged = ""
	for document, want := range map[string]string{
		`{"rooms": ["KNOWN", "OTHER"],"n":1e400}`:           `{"rooms": ["Lobby", "OTHER"],"n":1e400}`,
		`[{"room":"ma-chan://contoso.test/KNOWN"}]`:         `[{"room":"Lobby"}]`,
		`{"access":[{"principal":"group:KNOWN"}]}`:          `{"access":[{"principal":"group:A \"B\"\u001b[2J\n"}]}`,
		`[{"room":"KNOWN","id":"KNOWN"},{"room":"KNOWN"}]`:  `[{"room":"KNOWN","id":"KNOWN"},{"room":"Lobby"}]`,
		`{"body":"KNOWN","reason":"group:KNOWN","KNOWN":1}`: unchanged,
		`{"room":"see KNOWN"}`:                              unchanged,
		`{"room":"KNOWN"`:                                   unchanged,
	} {
		if want == unchanged {
			want = document
		}
		got := namer.Replace(t.Context(), []byte(withIDs.Replace(document)))[0]
		if string(got) != withIDs.Replace(want) {
			t.Errorf("%s becomes %s, want %s", document, got, want)
		}
	}
}

func TestEachIDIsLookedUpOnce(t *testing.T) {
	var asked [][]string
	var refusal error
	namer := Namer{Lookup: func(_ context.Context, ids []string) (map[string]string, error) {
		asked = append(asked, ids)
		return nil, refusal
	}}
	known, other := []byte(`{"room":"`+knownID+`"}`), []byte(`{"room":"`+otherID+`"}`)
	namer.Replace(t.Context(), []byte(`{"room":"Lobby"}`))
	namer.Replace(t.Context(), known, other, known)
	namer.Replace(t.Context(), other)

	namer.Forget()
	refusal = errors.New("no such resource")
	if got := namer.Replace(t.Context(), known)[0]; !slices.Equal(got, known) {
		t.Errorf("without names: %s", got)
	}
	namer.Replace(t.Context(), other) // a node that has refused is not asked again
	if want := [][]string{{knownID, otherID}, {knownID}}; !reflect.DeepEqual(asked, want) {
		t.Errorf("lookups: %q, want %q", asked, want)
	}
}

// A new field of an event that refers to an object must be added to referringFields.
func TestReferringFieldsOfEvents(t *testing.T) {
	ids := []reflect.Type{
		reflect.TypeFor[event.RoomID](), reflect.TypeFor[event.CategoryID](), reflect.TypeFor[event.AddInID](),
		reflect.TypeFor[event.GroupID](), reflect.TypeFor[event.UnitID](), reflect.TypeFor[event.UserID](),
		reflect.TypeFor[event.WallID](),
	}
	var check func(path, name string, typ reflect.Type)
	check = func(path, name string, typ reflect.Type) {
		switch typ.Kind() {
		case reflect.Pointer, reflect.Slice:
			check(path, name, typ.Elem())
		case reflect.Struct:
			for field := range typ.Fields() {
				check(path+"."+field.Name, event.Snake(field.Name), field.Type)
			}
		default:
			if slices.Contains(ids, typ) && name != "id" && !slices.Contains(referringFields, name) {
				t.Errorf("%s: %q is missing in referringFields", path, name)
			}
		}
	}
	for _, kind := range event.Kinds() {
		check(kind.String(), "", reflect.TypeOf(event.New(kind)))
	}
}
