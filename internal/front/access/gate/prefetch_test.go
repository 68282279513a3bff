package gate_test

import (
	"context"
	"math"
	"strings"
	"testing"

	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

// countingPool counts how often messages are loaded.
type countingPool struct {
	*pool
	loads int
}

func (p *countingPool) History(ctx context.Context, room event.RoomID, first, last uint64) ([]history.Message, error) {
	p.loads++
	return p.pool.History(ctx, room, first, last)
}

func TestPrefetchIsUsedOnlyWhileItIsCurrent(t *testing.T) {
	post := func(p *pool) { p.Must(p.t, alice, &chat.Post{Room: p.room, Text: "four"}) }
	for name, c := range map[string]struct {
		meanwhile func(*pool)
		fitting   int
		upTo      uint64
		want      string
		loads     int
	}{
		"a post after the range": {post, 3, 3, "two three", 1},
		"a post in the range":    {post, 3, 4, "two three four", 2},
		"what fits":              {post, 2, 2, "two", 1},
		"more than fits":         {post, 2, 3, "two three", 2},
		"a removal": {func(p *pool) {
			p.Must(p.t, root, &chat.ClearRoom{Room: p.room, Until: math.MaxInt64})
		}, 3, 3, "", 2},
	} {
		t.Run(name, func(t *testing.T) {
			p := &countingPool{pool: newPool(t)}
			prefetch := gate.For(p, bob).Prefetch()
			count := func([]history.Message) (int, error) { return c.fitting, nil }
			ranges := []history.Range{{First: 1, Last: 4}}
			omitted, err := prefetch.Fit(t.Context(), p.room, ranges, history.Place.Compare, count)
			if err != nil || (omitted == nil) != (c.fitting == 3) || omitted != nil && omitted.ID != 3 {
				t.Fatalf("the first omitted message is %+v, %v", omitted, err)
			}
			c.meanwhile(p.pool)
			var read gate.Read
			gate.For(p, bob).Read(&chat.ReadHistory{Room: p.room, From: 2, UpTo: c.upTo}, func(r gate.Read, _ error) {
				read = r
			})
			list, err := prefetch.Messages(t.Context(), &read)
			var texts []string
			for _, m := range list {
				texts = append(texts, m.Text)
			}
			if got := strings.Join(texts, " "); got != c.want || err != nil || p.loads != c.loads {
				t.Errorf("%q after %d loads, %v; want %q after %d", got, p.loads, err, c.want, c.loads)
			}
		})
	}
}
