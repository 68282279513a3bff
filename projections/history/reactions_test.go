package history_test

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/log/event"
	"parley/projections/history"
	"parley/projections/projectionstest"
)

func posting(id uint64) event.Draft {
	return event.Draft{Meta: event.Meta{By: "sip:a@x", Room: "r"}, Event: &event.Posted{MessageID: id, Text: "x"}}
}

func reacting(id uint64, person int, emoji string, undo bool) event.Draft {
	return event.Draft{Meta: event.Meta{By: event.Principal(fmt.Sprintf("sip:%d@x", person)), Room: "r"},
		Event: &event.Reacted{Subject: event.Subject{MessageID: id}, Emoji: emoji, Undone: undo}}
}

// The counts and the rows equal a plain set, whatever is repeated or removed, and however the events fall into runs.
func TestReactionsEqualASet(t *testing.T) {
	const messages = 20
	rng, l := rand.New(rand.NewPCG(1, 2)), projectionstest.NewLog(t)
	_, live, run := open(t, vfs.NewMem(), l)
	want := map[uint64]map[string]bool{}
	for id := uint64(1); id <= messages; id++ {
		l.Add(posting(id))
		want[id] = map[string]bool{}
	}
	for range 3000 {
		id, person, emoji, undo := 1+rng.Uint64N(messages), rng.IntN(12), []string{"👍", "👍🏽", "🎉"}[rng.IntN(3)], rng.IntN(3) == 0
		switch {
		case want[id] == nil:
		case rng.IntN(400) == 0:
			l.Add(removal("r", event.MessagesRemoved{Messages: []event.MessageRef{{MessageID: id, Offset: event.Offset(id)}}, Replaced: undo, Text: "gone"}))
			want[id] = nil
		default:
			l.Add(reacting(id, person, emoji, undo))
			if one := fmt.Sprintf("%s sip:%d@x", emoji, person); undo {
				delete(want[id], one)
			} else {
				want[id][one] = true
			}
		}
	}
	_, rebuilt, again := open(t, vfs.NewMem(), l)
	projectionstest.Wait(t, run, l.Appended())
	projectionstest.Wait(t, again, l.Appended())
	for _, h := range []*history.History{live, rebuilt} {
		sums, err := h.Timeline().ReactionsTo("r", slices.Collect(maps.Keys(want)))
		if err != nil {
			t.Fatal(err)
		}
		for id, set := range want {
			rows, err := h.Timeline().Reactors("r", id, "", math.MaxInt)
			got, counts := map[string]bool{}, map[string]uint64{}
			for _, r := range rows {
				got[r.Emoji+" "+string(r.By)] = true
				counts[r.Emoji]++
			}
			if err != nil || !maps.Equal(got, set) || len(sums[id].Counts) != len(counts) ||
				slices.ContainsFunc(sums[id].Counts, func(n history.Count) bool { return n.People != counts[n.Emoji] }) {
				t.Errorf("message %d has %v, counted as %v (%v); want %v", id, got, sums[id], err, set)
			}
		}
	}
}

// BenchmarkReactions reads what a page needs of one message: its counts, 50 names, and the reactions of one user.
func BenchmarkReactions(b *testing.B) {
	for _, people := range []int{50, 10_000} {
		l := projectionstest.NewLog(b)
		all := []event.Draft{posting(1)}
		for i := range people {
			all = append(all, reacting(1, i, "🎉", false))
		}
		_, h, run := open(b, vfs.NewMem(), l)
		projectionstest.Wait(b, run, l.Add(all...))
		b.Run(fmt.Sprint(people), func(b *testing.B) {
			for t := h.Timeline(); b.Loop(); {
				sums, _ := t.ReactionsTo("r", []uint64{1})
				names, _ := t.Reactors("r", 1, "", 50)
				own, _ := t.Reactors("r", 1, "sip:7@x", math.MaxInt)
				if sums[1].Counts[0].People != uint64(people) || len(names) != 50 || len(own) != 1 {
					b.Fatal(sums, len(names), own)
				}
			}
		})
	}
}
