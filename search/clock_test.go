package search

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/projectionstest"
)

func TestPagesAfterACorrectionOfTheClock(t *testing.T) {
	const hour, leap = event.Time(time.Hour), 100 * 24 * time.Hour
	l := projectionstest.NewLog(t)
	begin, ahead := l.Now(), event.Time(0)
	add := func(e event.Event) {
		l.Add(event.Draft{Meta: event.Meta{By: "sip:a@x", Room: "r", Ahead: ahead}, Event: e})
		l.Pass(time.Hour)
	}
	post := func(ids ...uint64) {
		for _, id := range ids {
			add(&event.Posted{MessageID: id, Text: "word"})
		}
	}
	post(1)
	l.Pass(leap)
	post(2, 3, 4)
	ahead = event.Time(leap)
	add(&event.ClockCorrected{}) // four hours after the beginning
	post(5, 6)
	for i, at := range []event.Time{begin + hour/2, begin + 9*hour/2, begin + 11*hour/2} {
		add(&event.MessageImported{MessageID: uint64(7 + i), Author: "sip:z@old", PostedAt: at, Text: "word"})
	}
	s := start(t, t.TempDir(), l)
	projectionstest.Wait(t, s, l.Head().Offset)

	for _, oldest := range []bool{true, false} {
		for limit := 1; limit <= 4; limit++ {
			var ids []uint64
			for q := (MessageQuery{Text: "word", Oldest: oldest, Limit: limit}); len(ids) < 20; {
				hits, err := s.Messages(t.Context(), q, nil)
				if err != nil {
					t.Fatal(err)
				}
				if len(hits) == 0 {
					break
				}
				for _, h := range hits {
					ids, q.Before, q.After = append(ids, h.MessageID), h.Offset, h.Offset
				}
			}
			if !oldest {
				slices.Reverse(ids)
			}
			if want := "[1 7 2 3 4 8 5 9 6]"; fmt.Sprint(ids) != want {
				t.Errorf("oldest=%t, pages of %d: %v, want %s", oldest, limit, ids, want)
			}
		}
	}
}
