package state

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/internal/table"
)

// fillSome gives a fifth of the fields a value. It finds fields that are added later too.
func fillSome(rng *rand.Rand, v reflect.Value) {
	switch {
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			fillSome(rng, v.Field(i))
		}
	case rng.IntN(5) > 0:
	case v.CanInt():
		v.SetInt(int64(rng.Uint64()) >> rng.IntN(64))
	case v.CanUint():
		v.SetUint(rng.Uint64() >> rng.IntN(64))
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1+rng.IntN(3), 3))
	default:
		v.SetString(strings.Repeat("é", rng.IntN(300)))
	}
}

// rowMap is a saver that lends a buffer.
type rowMap struct {
	rows   map[string]string
	buffer table.Buffer
}

func (m *rowMap) Set(key, value []byte)    { m.rows[string(key)] = string(value) }
func (m *rowMap) Delete(key []byte)        { delete(m.rows, string(key)) }
func (m *rowMap) RowBuffer() *table.Buffer { return &m.buffer }

// changeAtRandom puts or drops a sign-in and a mark, in a state and in a model.
func changeAtRandom(t *testing.T, rng *rand.Rand, s *State, saved, model *rowMap) {
	var in SignedIn
	var m Mark
	fillSome(rng, reflect.ValueOf(&in).Elem())
	fillSome(rng, reflect.ValueOf(&m).Elem())
	in.User, in.SignIn = event.Principal(fmt.Sprint("sip:", rng.IntN(12))), SignInIDOf(rng.Uint64N(4))
	m.User, m.Room = in.User, event.RoomID(fmt.Sprint(rng.IntN(12)))

	if rng.IntN(2) == 0 {
		s.signIns.Drop(saved, &in)
		model.Delete(in.key())
	} else {
		s.signIns.Put(saved, &in)
		model.Set(in.key(), table.Encode(&in, (*SignedIn).code))
		if got, _ := s.SignIn(in.User, in.SignIn); !reflect.DeepEqual(got, in) {
			t.Fatalf("got %+v, want %+v", got, in)
		}
	}

	s.putMark(saved, &m)
	model.Delete((&Mark{User: m.User, Room: m.Room}).key())
	model.Delete((&Mark{User: m.User, Room: m.Room, Followed: true}).key())
	if !m.empty() {
		model.Set(m.key(), table.Encode(&m, (*Mark).code))
		if got := s.Mark(m.User, m.Room); !reflect.DeepEqual(got, m) {
			t.Fatalf("got %+v, want %+v", got, m)
		}
	}
}

func TestSignInsAndMarksAreLikeAMap(t *testing.T) {
	rng, s := rand.New(rand.NewPCG(1, 2)), NewState()
	saved, model := &rowMap{rows: map[string]string{}}, &rowMap{rows: map[string]string{}}
	versions := map[*State]map[string]string{}
	for range 100 {
		for range 40 {
			changeAtRandom(t, rng, s, saved, model)
		}
		if !maps.Equal(saved.rows, model.rows) {
			t.Fatal("the saved rows differ from the model")
		}
		versions[s.Clone()] = maps.Clone(model.rows)
	}
	for version, want := range versions {
		var keys []string
		for key, value := range version.ScanRowsToRead() {
			keys = append(keys, string(key))
			if string(value) != want[string(key)] {
				t.Fatalf("row %q of a clone differs from the model", key)
			}
		}
		if wantKeys := slices.Sorted(maps.Keys(want)); !slices.Equal(keys, wantKeys) {
			t.Fatalf("a clone has the rows %q, want %q", keys, wantKeys)
		}
	}
}
