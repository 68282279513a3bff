package table

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"parley/log/event"
)

type testValue struct{ device, step int }

type testLink struct {
	principal event.Principal
	room      event.RoomID
	testValue
}

// naiveRelation has the links under their keys, in which the step is 0.
type naiveRelation map[testLink]testLink

func principalFirst(a, b testLink) int {
	return cmp.Or(cmp.Compare(a.principal, b.principal), cmp.Compare(a.room, b.room), a.device-b.device)
}

func roomFirst(a, b testLink) int { return cmp.Or(cmp.Compare(a.room, b.room), principalFirst(a, b)) }

// check compares each way to read a relation with the model.
func (model naiveRelation) check(t *testing.T, r Relation[testValue]) {
	t.Helper()
	var got []testLink
	collect := func(p event.Principal, room event.RoomID, v testValue) bool {
		got = append(got, testLink{p, room, v})
		return true
	}
	expect := func(method string, want []testLink) {
		t.Helper()
		if !slices.Equal(got, want) {
			t.Fatalf("%s yields %v, want %v", method, got, want)
		}
		got = nil
	}
	byRoom := slices.SortedFunc(maps.Values(model), roomFirst)
	byPrincipal := slices.SortedFunc(maps.Values(model), principalFirst)
	r.ByRoom(collect)
	expect("ByRoom", byRoom)
	r.ByPrincipal(collect)
	expect("ByPrincipal", byPrincipal)

	of, in := map[event.Principal][]testLink{"nobody": nil}, map[event.RoomID][]testLink{"nowhere": nil}
	for _, link := range byRoom {
		of[link.principal] = append(of[link.principal], link)
		in[link.room] = append(in[link.room], link)
	}
	if r.Len() != len(model) || r.CountPrincipals() != len(of)-1 {
		t.Fatalf("%d links of %d principals, want %d of %d", r.Len(), r.CountPrincipals(), len(model), len(of)-1)
	}
	for p, want := range of {
		r.Of(p, func(room event.RoomID, v testValue) bool { return collect(p, room, v) })
		expect("Of", want)
		r.UnsortedOf(p, func(room event.RoomID, v testValue) bool { return collect(p, room, v) })
		slices.SortFunc(got, roomFirst)
		expect("UnsortedOf", want)
		if r.CountOf(p) != len(want) || len(r.AllOf(p)) != len(want) || len(r.Between(p, "nowhere")) != 0 {
			t.Fatalf("%s has %d links, want %d, and none with an unknown room", p, r.CountOf(p), len(want))
		}
	}
	for room, want := range in {
		r.In(room, func(p event.Principal, v testValue) bool { return collect(p, room, v) })
		expect("In", want)
		r.PrincipalsIn(room, func(p event.Principal) bool {
			for _, link := range r.Between(p, room) {
				collect(p, room, link.Value)
			}
			return len(r.Between(p, room)) > 0
		})
		expect("PrincipalsIn with Between", want)
	}
	for from, more := (Cursor{}), true; more; { // one pair at a time
		more = false
		r.Scan(from, func(at Cursor, p event.Principal, room event.RoomID, v testValue) bool {
			from, more = at, at != from
			return !more && collect(p, room, v)
		})
	}
	slices.SortFunc(got, roomFirst)
	expect("Scan", byRoom)
}

func TestRelationIsLikeAMap(t *testing.T) {
	for name, size := range map[string]struct{ principals, rooms, devices int }{
		"mixed": {60, 60, 2}, "large rooms": {20_000, 2, 1}, "many rooms": {2, 20_000, 1}, "many devices": {2, 2, 2000},
		"bursts of few links": {2, 4, 1}, "bursts that fill a leaf": {2, 28, 2},
	} {
		t.Run(name, func(t *testing.T) {
			rng := rand.New(rand.NewPCG(1, 2))
			r, model := NewRelation(func(a, b testValue) int { return a.device - b.device }), naiveRelation{}
			versions := map[Relation[testValue]]naiveRelation{}
			var keys []testLink
			for step := range 15_000 {
				key := testLink{event.Principal(fmt.Sprint("sip:", rng.IntN(size.principals))),
					event.RoomID(fmt.Sprint(rng.IntN(size.rooms))), testValue{device: rng.IntN(size.devices)}}
				isEmptying := step > 6000 && step < 12_500
				if isEmptying && len(keys) > 0 {
					key, keys = keys[0], keys[1:]
				}
				if _, has := model[key]; isEmptying || rng.IntN(8) == 0 {
					if r.Remove(key.principal, key.room, key.testValue) != has {
						t.Fatalf("step %d: removing %v should report %v", step, key, has)
					}
					delete(model, key)
				} else {
					model[key] = testLink{key.principal, key.room, testValue{key.device, step}}
					r.Set(key.principal, key.room, model[key].testValue)
					keys = append(keys, key)
				}
				if step%37 == 0 && len(model) < 120 {
					versions[Copy(r)] = maps.Clone(model)
				}
				switch step % 4000 { // the original and the copy go on in turns
				case 0:
					versions[Copy(r)] = maps.Clone(model)
				case 2000:
					versions[r] = maps.Clone(model)
					r = Copy(r)
				}
			}
			versions[r] = model
			for version, want := range versions {
				want.check(t, version)
			}
		})
	}
}

func TestKeysWithEqualHashesStayApart(t *testing.T) {
	var first, second string
	for seen := map[uint32]string{}; first == ""; {
		second = fmt.Sprint(len(seen))
		first, seen[hashKey(second)] = seen[hashKey(second)], second
	}
	var keys numbered[int]
	a, b := keys.findOrAdd(first), keys.findOrAdd(second)
	keys.remove(a)
	removed, _ := keys.find(first)
	if kept, _ := keys.find(second); a == b || removed != 0 || kept != b {
		t.Errorf("the numbers %d and %d became %d and %d after the first was removed", a, b, removed, kept)
	}
	if next := keys.findOrAdd("another key"); next != a {
		t.Errorf("a new key has the number %d, although %d is unused", next, a)
	}
}
