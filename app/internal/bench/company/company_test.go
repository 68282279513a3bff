package company

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/projections/chat"
)

// The full model has the sums of Microsoft's table.
func TestSums(t *testing.T) {
	m := New(100, 1)
	var rooms, seats, open [3]int
	for _, r := range m.Rooms {
		rooms[r.Size]++
		seats[r.Size] += len(slices.Compact(slices.Sorted(slices.Values(r.People()))))
		if r.Open {
			open[r.Size]++
		}
	}
	if rooms != [3]int{32_000, 1_067, 10} || seats != [3]int{960_000, 160_000, 160_000} || open != [3]int{960, 32, 5} {
		t.Errorf("rooms %v, seats %v, open rooms %v", rooms, seats, open)
	}
	for p := range 80_000 {
		if n := len(m.RoomsOf(p)); n != 16 {
			t.Fatalf("person %d has %d rooms", p, n)
		}
	}
	users, entries := 0, 0
	for _, c := range m.Commands() {
		switch c := c.(type) {
		case *chat.CreateUser:
			users++
		case *chat.CreateRoom:
			entries += len(c.Access)
		}
	}
	// The table's 731,088 count a manager who is named as a member twice.
	if users != 150_000 || m.Connected != 76_000 || entries < 620_000 || entries > 731_088 {
		t.Errorf("%d accounts, %d connected, %d access entries", users, m.Connected, entries)
	}
	var acts [3]int
	for _, a := range m.Day(100*time.Second, 1) {
		acts[a.Kind]++
	}
	if acts[Post]/100 != 24 || acts[Return] != 1000 {
		t.Errorf("acts in 100 s: %v", acts)
	}
}

func TestSeeded(t *testing.T) {
	day := func(seed uint64) []Act { return New(1, seed).Day(time.Minute, 1) }
	if !reflect.DeepEqual(day(1), day(1)) || reflect.DeepEqual(day(1), day(2)) {
		t.Error("the day does not follow from the seed")
	}
}

// The check passes right deliveries, and finds each kind of wrong one, also if a single reader has it.
func TestCheck(t *testing.T) {
	m := New(1, 1)
	day := []Act{{Text: "a 0"}, {Text: "b 1"}, {Text: "c 2"}}
	a, b, c := message{0, 1, "a 0"}, message{0, 2, "b 1"}, message{0, 3, "c 2"}
	for name, test := range map[string]struct {
		read, live []message
		want       string
	}{
		"right":            {nil, []message{a, b, c}, ""},
		"after a return":   {[]message{a, b}, []message{b, c}, ""},
		"last one lost":    {nil, []message{a, b}, "post 2 in room 0 reached"},
		"first one lost":   {nil, []message{b, c}, "message 1 was missing"},
		"delivered twice":  {nil, []message{a, b, b, c}, "2 was delivered after message 2"},
		"sent again":       {nil, []message{a, b, a, c}, ""},
		"sent again later": {[]message{a, b}, []message{a, c}, ""},
		"out of order":     {nil, []message{a, c, b}, "3 was delivered after message 1"},
		"posted twice":     {nil, []message{a, b, c, {0, 4, "c 2"}}, "post 2 is doubled"},
		"another sequence": {nil, []message{a, {0, 2, "c 2"}, {0, 3, "b 1"}}, "post 1 is doubled"},
		"changed text":     {nil, []message{a, b, {0, 3, "x 2"}}, "nobody has posted"},
	} {
		var parts []*Tally
		for i, person := range m.readers(0) {
			read, live := test.read, test.live
			if i > 0 {
				read, live = nil, []message{a, b, c}
			}
			part, s := newTally(day), &seat{repeated: a.text}
			for j, msg := range slices.Concat(read, live) {
				part.count(day, person, s, msg, j >= len(read), 0)
			}
			parts = append(parts, part)
		}
		if _, err := m.Sum(day, parts); (err == nil) != (test.want == "") || err != nil && !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: %v, want %q", name, err, test.want)
		}
	}
}
