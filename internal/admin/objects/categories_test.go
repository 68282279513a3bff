package objects

import (
	"reflect"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
)

// Every switch of a category can be set on and off, and is shown. A new one fails here until apply and showCategory have it.
func TestSwitchesOfCategories(t *testing.T) {
	s := chat.NewState()
	formed := event.Envelope{Offset: 1}
	formed.Event = &event.PoolFormed{Domain: "contoso.test", Format: event.Format07}
	if err := s.Fold(formed, nil); err != nil {
		t.Fatal(err)
	}
	change := reflect.TypeFor[CategoryChange]()
	for i := range change.NumField() {
		f := change.Field(i)
		if f.Type != reflect.TypeFor[*bool]() {
			continue
		}
		var info event.CategoryInfo
		for _, on := range []bool{true, false, true} {
			var c CategoryChange
			var err error
			reflect.ValueOf(&c).Elem().Field(i).Set(reflect.ValueOf(&on))
			if info, err = c.apply(s, info); err != nil {
				t.Fatalf("%s: %v", f.Name, err)
			}
			if got := reflect.ValueOf(showCategory(View{State: s}, chat.Category{Info: info})).FieldByName(f.Name).Bool(); got != on {
				t.Errorf("%s is set to %v and shown as %v", f.Name, on, got)
			}
		}
	}
}

func TestNoArchiveLagWatchesNoFeeds(t *testing.T) {
	before := event.CategoryInfo{ArchiveLag: 60e9, ArchiveFeeds: []string{"vault"}}
	for lag, want := range map[string]int{"0s": 0, "1h": 1} {
		after, err := (&CategoryChange{ArchiveLag: &lag}).apply(chat.NewState(), before)
		if err != nil || len(after.ArchiveFeeds) != want {
			t.Errorf("with the lag %s: %q, %v", lag, after.ArchiveFeeds, err)
		}
	}
}
