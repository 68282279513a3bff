package browser

import (
	"flag"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"parley/internal/text/spans"
	"parley/log/event"
	"parley/webfront/browser/view"
)

var update = flag.Bool("update", false, "write the types of the server's objects into the page's scripts")

// pageTypes are the types of the page for those of this package, in their order in the script.
var pageTypes = []struct {
	of   reflect.Type
	name string
}{
	{reflect.TypeFor[view.Person](), "Person"}, {reflect.TypeFor[view.Preferences](), "Preferences"},
	{reflect.TypeFor[view.Me](), "Me"}, {reflect.TypeFor[view.File](), "Shared"},
	{reflect.TypeFor[view.Room](), "Listed"}, {reflect.TypeFor[spans.Span](), "Span"},
	{reflect.TypeFor[view.Message](), "Message"},
	{reflect.TypeFor[view.Reaction](), "Reaction"}, {reflect.TypeFor[view.Reactions](), "Reactions"},
	{reflect.TypeFor[view.Replies](), "Replies"}, {reflect.TypeFor[view.FollowedThread](), "FollowedThread"},
	{reflect.TypeFor[view.Profile](), "Profile"},
	{reflect.TypeFor[view.TopicFeed](), "TopicFeed"}, {reflect.TypeFor[view.Section](), "Section"},
	{reflect.TypeFor[view.QuietHours](), "QuietHours"}, {reflect.TypeFor[view.SavedMessage](), "SavedMessage"},
	{reflect.TypeFor[view.Reminder](), "Reminder"},
}

// TestTypes compares the types in the page's scripts with the objects that the server sends.
func TestTypes(t *testing.T) {
	const script = "../page/client/server/api.js"
	b, err := os.ReadFile(script)
	if err != nil {
		t.Fatal(err)
	}
	const start, end = "/**\n * Objects of webfront/browser/view, written by make update.\n", " */\n"
	before, rest, _ := strings.Cut(string(b), start)
	_, after, ok := strings.Cut(rest, end)
	if !ok {
		t.Fatalf("%s has no place for the types", script)
	}
	var types strings.Builder
	for _, n := range pageTypes {
		types.WriteString(wrap(" * @typedef {" + fields(n.of) + "} " + n.name))
	}
	if want := before + start + types.String() + end + after; want != string(b) {
		if !*update {
			t.Fatalf("%s has other types than the server; run make update", script)
		}
		if err := os.WriteFile(script, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func fields(of reflect.Type) string {
	var embedded string
	var out []string
	for _, f := range reflect.VisibleFields(of) {
		outer := of.Field(f.Index[0])
		if outer.Anonymous && outer.Type != reflect.TypeFor[event.Traits]() {
			embedded = typeName(outer.Type) + " & "
			continue
		}
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		if f.Anonymous || strings.HasPrefix(name, "format_") { // these are only for tabs of the previous release
			continue
		}
		if options == "omitempty" {
			name += "?"
		}
		out = append(out, name+": "+typeName(f.Type))
	}
	return embedded + "{" + strings.Join(out, ", ") + "}"
}

func typeName(of reflect.Type) string {
	for _, n := range pageTypes {
		if n.of == of {
			return n.name
		}
	}
	switch of.Kind() {
	case reflect.Pointer:
		return typeName(of.Elem())
	case reflect.Slice, reflect.Array:
		return typeName(of.Elem()) + "[]"
	case reflect.String:
		return "string"
	case reflect.Bool:
		return "boolean"
	case reflect.Int, reflect.Uint32, reflect.Uint64:
		return "number"
	}
	if of == reflect.TypeFor[time.Time]() {
		return "string"
	}
	panic("what is a " + of.String() + " in the page?")
}

// wrap breaks a long line after commas.
func wrap(line string) string {
	const most = 150
	if len(line) <= most {
		return line + "\n"
	}
	at := strings.LastIndex(line[:most], ", ") + 1
	return line[:at] + "\n" + wrap(" *  "+line[at:])
}
