package received

import (
	"fmt"
	"testing"

	"parley/log/event"
)

func TestMergeJoinsOnlyAdjacentMessages(t *testing.T) {
	a, b := Shown(4, 1, 2), Shown(5, 9)
	a.Next, b.Next = 6, 3
	merged := Merge(&a, &b)
	if got := fmt.Sprint(merged.Shown, merged.Next, a.Shown); got != "[{1 2} {4 5} {9 9}] 6 [{1 2} {4 4}]" {
		t.Error(got)
	}
}

func TestPositionAfterAReceipt(t *testing.T) {
	start := Position{Next: 11, Counted: 5}
	for name, c := range map[string]struct {
		receipt event.Receipt
		want    Position
	}{
		"of a slower device":        {event.Receipt{Next: 9, Counted: 8}, start},
		"for a notice":              {event.Receipt{Next: 21, Counted: 15}, Position{Next: 21, Counted: 15}},
		"for the counted messages":  {Shown(3, 4, 5, 6), Position{Next: 11, Counted: 2}},
		"for the next messages":     {Shown(11, 12, 14), Position{Next: 13, Counted: 5}},
		"for a message after a gap": {Shown(30), start},
	} {
		if got := start.After(&c.receipt); got != c.want {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}

func TestReadByAnswer(t *testing.T) {
	const readBefore, answer = 2, 8
	for position, want := range map[Position]string{
		{Next: 8}:             "8 [8]",
		{Next: 20}:            "8 [8]",
		{Next: 5}:             "4 [8]",
		{}:                    "2 [8]",
		{Next: 8, Counted: 2}: "8 [8]",
		{Next: 7, Counted: 4}: "2 [5 6 8]",
	} {
		if got := fmt.Sprint(position.ReadByAnswer(readBefore, answer)); got != want {
			t.Errorf("%+v: %s, want %s", position, got, want)
		}
	}
}
