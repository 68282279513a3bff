package raftnode

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"parley/log/event"
)

// The clock of the leader leaps. What it writes keeps the time of the others from the next moment on, and the leader says so, until its clock is right again.
func TestWrongClockDatesNothing(t *testing.T) {
	for leap, apart := range map[time.Duration]string{
		10 * time.Minute:  "10m0s ahead of",
		-10 * time.Minute: "10m0s behind",
	} {
		inBubble(t, names(3), func(t *testing.T, b *bubble) {
			l := b.leader()
			must(t, b.post(l, "one"))
			time.Sleep(2 * time.Second)
			off := func() time.Duration {
				return time.Duration(l.Now() - event.Time(time.Now().UnixNano())).Round(time.Second / 10)
			}
			l.skew.Store(int64(leap))
			if off() != 0 {
				t.Errorf("after a leap by %v the time of the log is off by %v", leap, off())
			}
			time.Sleep(10 * time.Second)
			want := "the clock of this node is " + apart + " most others"
			if said := l.ClockProblem(); off() != 0 || !strings.HasPrefix(said, want) {
				t.Errorf("off by %v: %q", off(), said)
			}
			for _, other := range b.others(l) {
				if said := other.ClockProblem(); said != "" {
					t.Errorf("%s, whose clock is right: %s", other.ID(), said)
				}
			}
			l.skew.Store(0)
			time.Sleep(2 * time.Second)
			if said := l.ClockProblem(); off() != 0 || said != "" {
				t.Errorf("its clock is right again: off by %v: %q", off(), said)
			}
		})
	}
}

// Of two clocks nobody knows which one is right, so each node keeps its own, and both warn.
func TestClocksOfTwo(t *testing.T) {
	inBubble(t, names(2), func(t *testing.T, b *bubble) {
		l := b.leader()
		other := b.others(l)[0]
		other.skew.Store(int64(time.Minute))
		time.Sleep(3 * time.Second)
		want := fmt.Sprintf("the clock of this node is 1m0s behind that of %s, and", other.ID())
		if got := l.ClockProblem(); !strings.HasPrefix(got, want) || !strings.Contains(other.ClockProblem(), "1m0s ahead of that of "+string(l.ID())) {
			t.Errorf("%s\n%s", got, other.ClockProblem())
		}
		if own := event.Time(time.Now().UnixNano()); l.Now() != own {
			t.Errorf("it uses another time: %v, not %v", l.Now(), own)
		}
	})
}
