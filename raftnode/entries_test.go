package raftnode

import (
	"math/rand/v2"
	"testing"
)

// noise returns text that cannot be compressed.
func noise(size int) string {
	r := rand.New(rand.NewPCG(1, 2))
	b := make([]byte, size)
	for i := range b {
		b[i] = byte('!' + r.IntN(90))
	}
	return string(b)
}

// A call that takes longer than Timers.RPC continues as long as bytes are moving. Otherwise it would start again with
// the same entries and never finish.
func TestStandbyOnASlowLineCatchesUp(t *testing.T) {
	inBubble(t, names(1), func(t *testing.T, b *bubble) {
		l := b.leader()
		text := noise(250 << 10)
		for range 20 {
			must(t, b.post(l, text))
		}
		l.port.limit(200 << 10)
		n2 := b.start("n2", nil)
		must(t, l.AddStandby(t.Context(), "n2", "n2"))
		b.until("the standby has the log", func() bool { return n2.log.Head().Offset == l.log.Head().Offset })
		b.same(l)
	})
}
