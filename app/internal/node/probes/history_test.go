package probes

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
)

// outcomes has a letter for each kind of sample.
var outcomes = map[rune]sample{
	'.': {},
	'r': {retransmitted: true},
	'U': {failure: adminapi.LinkUnreachable},
	'N': {failure: adminapi.LinkUnresolved},
	'R': {failure: adminapi.LinkRefused},
	'L': {failure: adminapi.LinkLargePackets},
	'S': {failure: adminapi.LinkStalled},
}

// replay returns the history of probes that were made a second apart, and the time of the next one.
func replay(letters string) (*history, time.Time) {
	h, now := &history{}, time.Unix(0, 0)
	for _, letter := range letters {
		s := outcomes[letter]
		s.at, now = now, now.Add(time.Second)
		h.add(s)
	}
	return h, now
}

func TestFaults(t *testing.T) {
	times := strings.Repeat
	for _, c := range []struct {
		name, probes string
		silent       bool
		want         adminapi.LinkFault
	}{
		{"no probe yet", "", true, ""},
		{"a few lost packets", times("r.......", 6), false, ""},
		{"heavy loss", times("r.rU.r", 4), false, adminapi.LinkLoss},
		{"heavy loss, and failures by chance", times("r.r", 5) + "ULU", true, adminapi.LinkLoss},
		{"the loss has ended", times("r.r", 10) + times(".", 22), false, ""},
		{"a lossy link breaks", times("r.r", 5) + times("U", 6), true, adminapi.LinkUnreachable},
		{"a port closes as its node stops", "...RRRRR", false, ""},
		{"a closed port", "..." + times("R", 10), false, adminapi.LinkRefused},
		{"a node that has stopped", "...R", true, adminapi.LinkRefused},
		{"a link breaks during a handshake", "...L", true, ""},
		{"large packets", "...LL", true, adminapi.LinkLargePackets},
		{"two outages", times("....UUr", 2), false, ""},
		{"three outages", times("....UUr", 3), false, adminapi.LinkFlapping},
		{"the outages have ended", times("....UUr", 3) + times(".", 90), false, ""},
		{"a name server drops some queries", times("....N..", 3), false, ""},
		{"a name is gone", "..." + times("N", 10), false, adminapi.LinkUnresolved},
		{"three restarts", times("....RR.", 3), false, ""},
		{"a busy process", times("....S.", 5), false, ""},
	} {
		h, now := replay(c.probes)
		if got := h.fault(now, c.silent); got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

// When a node is back, the failures from before do not make its ports count as closed.
func TestFailuresOfASilentNodeAreForgotten(t *testing.T) {
	h, now := replay("..." + strings.Repeat("R", 20))
	h.forgetFailures(now)
	if fault := h.fault(now, false); fault != "" {
		t.Error(fault)
	}
}

// An hour with a share of probes that lose a packet, each made when it is due.
func TestSharesOfLoss(t *testing.T) {
	for _, c := range []struct {
		share                 float64
		leastNamed, mostNamed int // seconds
		mostProbes            int
	}{{0, 0, 0, 361}, {0.01, 0, 0, 500}, {0.58, 3500, 3600, 3600}} {
		random := rand.New(rand.NewPCG(1, 2))
		var h history
		named, probes := 0, 0
		for second := range 3600 {
			now := time.Unix(int64(second), 0)
			if h.due(now, false) {
				h.add(sample{at: now, retransmitted: random.Float64() < c.share})
				probes++
			}
			if h.fault(now, false) != "" {
				named++
			}
		}
		if named < c.leastNamed || named > c.mostNamed || probes > c.mostProbes {
			t.Errorf("%v: a fault for %d s, and %d probes", c.share, named, probes)
		}
	}
}
