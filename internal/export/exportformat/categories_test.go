package exportformat

import (
	"reflect"
	"testing"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat"
)

// An export has each property of a category, and an import sets or clears it. A new property fails here
// until Category, CategoryRow and CategoryInfo have it.
func TestPropertiesOfCategories(t *testing.T) {
	var all, none event.CategoryInfo
	for i := range reflect.TypeOf(all).NumField() {
		name := reflect.TypeOf(all).Field(i).Name
		if name == "ArchiveLag" || name == "ArchiveFeeds" { // they are about the feeds of one pool
			continue
		}
		switch f := reflect.ValueOf(&all).Elem().Field(i); f.Kind() {
		case reflect.String:
			f.SetString("a text")
		case reflect.Bool:
			f.SetBool(true)
		case reflect.Uint64:
			f.SetUint(7)
		case reflect.Slice:
			f.Set(reflect.ValueOf([]event.Principal{"sip:alice@contoso.test"}))
		default:
			t.Fatalf("%s: set a value here", name)
		}
	}
	for _, c := range []struct{ file, pool event.CategoryInfo }{{all, none}, {none, all}} {
		row := CategoryRow(chat.Category{Info: c.file})
		ids := NewIDs()
		want := c.file
		want.Guests = true // a guest category stays one
		if got := CategoryInfo(&row, c.pool, &ids); string(wire.Marshal(&got)) != string(wire.Marshal(&want)) {
			t.Errorf("%+v is exported and imported as %+v", c.file, got)
		}
	}
}
