package mentions

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections"
)

// sortedKeys are rows without values.
type sortedKeys struct {
	projections.Reader
	keys  [][]byte
	reads int
}

func (s *sortedKeys) Scan(first, end []byte, visit func(key, value []byte) bool) error {
	for _, key := range s.keys {
		if bytes.Compare(key, first) < 0 || bytes.Compare(key, end) >= 0 {
			continue
		}
		s.reads++
		if !visit(key, nil) {
			break
		}
	}
	return nil
}

func TestCallsAreLoadedFromOneRowEach(t *testing.T) {
	random, rows := rand.New(rand.NewPCG(1, 2)), new(sortedKeys)
	groups, rooms := map[event.Principal]bool{}, map[event.RoomID]bool{}
	for id := range uint64(300) {
		name, room := event.UserPrincipal("here@a.test"), event.RoomID(fmt.Sprint(random.IntN(120)))
		switch random.IntN(3) {
		case 0:
			name, rooms[room] = spans.Here, true
		case 1:
			name = event.GroupPrincipal(event.GroupID(fmt.Sprint(random.IntN(120))))
			groups[name] = true
		}
		rows.keys = append(rows.keys, nameKey(name, room, id))
	}
	slices.SortFunc(rows.keys, bytes.Compare)
	loaded := newCalls()
	if err := loaded.load(rows); err != nil {
		t.Fatal(err)
	}
	if !maps.Equal(loaded.groups, groups) || !maps.Equal(loaded.rooms, rooms) || rows.reads != len(groups)+len(rooms) {
		t.Errorf("%d reads gave %v and %v; want %v and %v", rows.reads, loaded.groups, loaded.rooms, groups, rooms)
	}
}

func TestListingCandidatesDoesNotHoldUpMentions(t *testing.T) {
	c := newCalls()
	c.note(spans.Here, "b")
	found := called(c, c.rooms, func() []event.RoomID {
		if !c.mu.TryLock() {
			t.Fatal("a new mention would have to wait")
		}
		defer c.mu.Unlock()
		return []event.RoomID{"b", "a", "b"}
	})
	if !slices.Equal(found, []event.RoomID{"b"}) {
		t.Errorf("found %v", found)
	}
}
