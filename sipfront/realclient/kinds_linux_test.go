package realclient

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"parley/log/event"
)

// withoutRow has the names in the code that are nothing that a person sends, by reason.
var withoutRow = map[string]string{
	"it says which message is meant, or where it came from": "Posted.Endpoint Posted.MessageID Reacted.Endpoint " +
		"Posted.OtherSender Reacted.Under Reacted.Ordinal Pinned.Endpoint " +
		"Replaced.MessageID Replaced.Offset Replaced.At Replaced.First",
	"it follows from a setting of the room":      "Posted.Unlogged",
	"only Microsoft's clients write and show it": "Posted.RTF",
	"no client gets it":                          "Posted.Supervisions Posted.FileToReview Posted.Match Posted.Files",
	"an import adds it to the history":           "event.MessageImported",
	"it belongs to no conversation":              "event.ProfileSet",
	"it says who is in the room":                 "notices.Joined notices.Left",
	"the server reports what a manager or an administrator has changed": "notices.Expelled notices.RoomChanged " +
		"notices.Frozen notices.RightsChanged notices.MessagesRemoved notices.HistoryCleared",
}

// Whatever the code can put before a reader has a row in the table of client types, or a reason why it needs none.
func TestEveryKindOfMessageHasARow(t *testing.T) {
	listed := strings.Fields(strings.Join(slices.Collect(maps.Values(withoutRow)), " "))
	for _, r := range table {
		listed = append(listed, strings.Fields(r.covers)...)
	}
	inCode := slices.Concat(writtenKinds(), messageFields(), newsTypes(t))
	for _, name := range inCode {
		if !slices.Contains(listed, name) {
			t.Errorf("%s has no row in table_linux_test.go; add one that says what each client shows of it", name)
		}
	}
	for _, name := range listed {
		if !slices.Contains(inCode, name) {
			t.Errorf("%s is no longer in the code; remove it from the table or from withoutRow", name)
		}
	}
}

// writtenKinds returns the kinds of event that put something before the readers of a room.
func writtenKinds() (names []string) {
	for _, kind := range event.KindsWith(func(k event.KindTraits) bool { return k.Writes == event.Yes }) {
		names = append(names, reflect.TypeOf(event.New(kind)).Elem().String())
	}
	return names
}

// messageFields returns the fields of messages, reactions and pins. Those of a message include its traits.
func messageFields() (names []string) {
	for _, shape := range []any{event.Posted{}, event.Replaced{}, event.Reacted{}, event.Pinned{}} {
		of := reflect.TypeOf(shape)
		for _, field := range reflect.VisibleFields(of) {
			ofSubject := of.Field(field.Index[0]).Type == reflect.TypeFor[event.Subject]() // names the message
			if !field.Anonymous && !ofSubject {
				names = append(names, of.Name()+"."+field.Name)
			}
		}
	}
	return names
}

// newsTypes returns the types of notices.News. That is an empty interface, so only the source has the list.
func newsTypes(t *testing.T) (names []string) {
	notNews := []string{"Session", "Notice", "News"}
	files, err := filepath.Glob("../../projections/notices/*.go")
	check(t, err)
	for _, file := range files {
		source, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
		check(t, err)
		ast.Inspect(source, func(n ast.Node) bool {
			spec, isType := n.(*ast.TypeSpec)
			if isType && spec.Name.IsExported() && !slices.Contains(notNews, spec.Name.Name) {
				names = append(names, "notices."+spec.Name.Name)
			}
			return true
		})
	}
	return names
}
