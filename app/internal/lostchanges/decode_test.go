package lostchanges

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"parley/compliance/render"
	"parley/log/event"
)

// fill sets all that an archive has of a value.
func fill(v reflect.Value) {
	switch {
	case v.Type() == reflect.TypeFor[event.Secret](), v.Type() == reflect.TypeFor[[]byte]():
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			fill(v.Field(i))
		}
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0))
	case v.Kind() == reflect.String:
		v.SetString("x")
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.CanInt():
		v.SetInt(7)
	case v.CanUint():
		v.SetUint(7)
	}
}

func TestArchivedEventsAreDecodedWhole(t *testing.T) {
	for kind, eventType := range guardedKinds {
		filled := reflect.New(eventType)
		fill(filled.Elem())
		want := filled.Interface().(event.Event)
		raw := fmt.Appendf(nil, `{"offset":3,"kind":%q%s,"chain":"ab"}`, kind, render.AppendFields(nil, want))
		parsed, err := parseLine(raw)
		if err != nil {
			t.Fatal(kind, err)
		}
		if got, err := decodeLine(parsed, raw); err != nil || !reflect.DeepEqual(got.Event, want) {
			t.Errorf("%s: %v\n got %+v\nwant %+v", kind, err, got.Event, want)
		}
	}
}

func TestOnlyTheEndOfAnArchiveIsRead(t *testing.T) {
	name := func(first, last int) string { return fmt.Sprintf("a/feed-%020d-%020d.jsonl", first, last) }
	all := []string{name(1, 4), name(5, 9), name(10, 12), name(13, 20), "a/renamed.jsonl"}
	for from, skipped := range map[event.Offset]int{0: 0, 9: 0, 10: 1, 13: 2, 99: 3} {
		if got := reaching(slices.Clone(all), from); !slices.Equal(got, all[skipped:]) {
			t.Errorf("from %d: %v", from, got)
		}
	}
}

func TestAnArchiveWithoutLostEventsEndsEarly(t *testing.T) {
	for name, c := range map[string]struct {
		archived []string
		want     bool
	}{
		"only the backup's":   {backedUp, true},
		"and the new pool's":  {slices.Concat(backedUp, restored), true},
		"and some lost event": {slices.Concat(backedUp, lost[:1]), false},
	} {
		file := filepath.Join(t.TempDir(), "feed.jsonl")
		if err := os.WriteFile(file, []byte(strings.Join(c.archived, "")), 0o600); err != nil {
			t.Fatal(err)
		}
		if r, err := Find(t.Context(), pool, []string{file}); err != nil || r.EndsEarly != c.want {
			t.Errorf("%s: %+v, %v", name, r, err)
		}
	}
}
