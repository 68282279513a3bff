package event

import (
	"reflect"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"parley/log/wire"
)

// A field that is added to one of the two events would be missing in all other shapes of a message.
func TestNewFieldsOfMessagesAreTraits(t *testing.T) {
	const older = " Endpoint MessageID Alert Unlogged Text RTF Story Title Links Replaces Author PostedAt Source ByAdmin Traits "
	// A post cannot have these.
	const ofTheImport = " Former SourceID AuthorName Answers Awaits Pinned Reactions VersionOf "
	// Clients choose traits, and must not choose these.
	const notForClients = " Supervisions OtherSender FileToReview Match Files Bot "
	for _, in := range []reflect.Type{reflect.TypeFor[Posted](), reflect.TypeFor[MessageImported]()} {
		for i := range in.NumField() {
			if name := in.Field(i).Name; !strings.Contains(older+ofTheImport+notForClients, " "+name+" ") {
				t.Errorf("%s.%s: add it to Traits in traits.go instead", in.Name(), name)
			}
		}
	}
}

func TestEachTraitIsDeclaredAndVisited(t *testing.T) {
	taken := map[protowire.Number]string{}
	for _, f := range fieldsOf(reflect.TypeFor[Traits]()) {
		if want := schemaName(f.Name) + ",omitempty"; f.Tag.Get("json") != want || f.Tag.Get("since") == "" || f.Tag.Get("doc") == "" || f.Tag.Get("hidden") != "" {
			t.Errorf("traits.go: %s needs the tags json:%q, since and doc, and no tag hidden", f.Name, want)
		}
		var v Traits
		own, other, where := v.code, v.codeBody, "Traits.code"
		if _, erased := reflect.TypeFor[BodyTraits]().FieldByName(f.Name); erased {
			own, other, where = other, own, "BodyTraits.codeBody"
		} else if f.Type.Kind() == reflect.String {
			t.Errorf("traits.go: every proof would show the text %s: move it to BodyTraits", f.Name)
		}
		if k := f.Type.Kind(); k != reflect.Bool && k != reflect.Uint64 && k != reflect.String {
			t.Fatalf("traits.go: %s must be a bool, a uint64 or a string, which all formats write alike", f.Name)
		}
		fill(reflect.ValueOf(&v).Elem().FieldByIndex(f.Index), f.Name)
		number, _, _ := protowire.ConsumeTag(written(t, own))
		if n, _ := wire.Size(other); n > 0 || number < 16 || number > 63 || taken[number] != "" {
			t.Errorf("traits.go: visit %s in %s only, with a free number from 16 to 63", f.Name, where)
		}
		taken[number] = f.Name
	}
}
