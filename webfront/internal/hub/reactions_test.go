package hub

import (
	"fmt"
	"testing"

	"parley/internal/front/delivery"
	"parley/log/event"
	"parley/projections/chat"
)

// In a large room a listener gets one notice for all reactions of a tick, and its own at once.
func TestReactionsOfACrowdComeTogether(t *testing.T) {
	h := newHouse(t, 0)
	h.post("we have won")
	to := chat.Target{Subject: event.Subject{MessageID: 1, MessageOffset: h.State().Offset(), PostedAt: h.State().At()}, Seen: h.State().Offset()}
	var crowd []chat.Origin
	var last *Listener
	for i := range delivery.Few + 1 {
		in, by := h.signIn(fmt.Sprint("fan", i), h.rooms[0])
		h.settle()
		last, _ = h.hub.Listen(in, "")
		crowd = append(crowd, by)
	}
	for _, by := range crowd {
		h.Must(t, by, &chat.React{Room: h.rooms[0], To: to, Emoji: "🎉"})
	}
	sizes := func(l *Listener) (of []int) {
		h.settle()
		waiting, _ := l.Take()
		for _, n := range waiting {
			if r, ok := n.News.(*Reactions); ok {
				of = append(of, len(r.All), len(r.Messages))
			}
		}
		return of
	}
	if got := fmt.Sprint(sizes(h.alice), sizes(last)); got != "[] [1 1]" {
		t.Errorf("before the tick: %s", got)
	}
	h.hub.Tick()
	if got := fmt.Sprint(sizes(h.alice)); got != fmt.Sprint([]int{len(crowd), 1}) {
		t.Errorf("after it: %s", got)
	}
}
