package lockout

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"
)

var start = time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC)

func TestWait(t *testing.T) {
	ago := func(minutes int) time.Time { return start.Add(-time.Duration(minutes) * time.Minute) }
	sent := func(controller string, minutes ...int) History {
		var h History
		for _, m := range minutes {
			h.Attempts = append(h.Attempts, Attempt{At: ago(m), Controller: controller})
		}
		return h
	}
	counted := func(wrong, minutes int) Count {
		return Count{Controller: "dc1", Known: true, Wrong: wrong, Last: ago(minutes)}
	}
	hidden := Count{Controller: "dc1"}
	pending := History{Attempts: []Attempt{{Pending: true}}}
	const full = 29*time.Minute + clockMargin // the rest of a window that began a minute ago
	for name, c := range map[string]struct {
		policy    Policy
		count     Count
		histories []History
		want      time.Duration
	}{
		"no lockout":              {Policy{}, counted(40, 1), nil, 0},
		"two are left":            {Strictest, counted(3, 1), nil, 0},
		"the last one":            {Strictest, counted(4, 1), nil, full},
		"the window has passed":   {Strictest, counted(4, 31), nil, 0},
		"reset in the directory":  {Strictest, counted(0, 1), []History{sent("dc1", 1, 2, 3, 4)}, 0},
		"at another controller":   {Strictest, counted(0, 1), []History{sent("dc2", 1, 2, 3, 4)}, full},
		"hidden count, two nodes": {Strictest, hidden, []History{sent("dc1", 1, 41), sent("dc1", 21, 61)}, full},
		"hidden count, a gap":     {Strictest, hidden, []History{sent("dc1", 1, 2, 3, 40)}, 0},
		"accepted by another":     {Strictest, hidden, []History{sent("dc1", 2, 3, 4, 5), {Accepted: ago(1)}}, 0},
		"another node is sending": {Strictest, counted(3, 1), []History{pending}, Moment},
		"a threshold of 1":        {Policy{Threshold: 1, Window: time.Hour}, counted(0, 1), nil, 0},
	} {
		if got := c.policy.Wait(c.count, c.histories, start); got != c.want {
			t.Errorf("%s: wait %v, want %v", name, got, c.want)
		}
	}
}

// counter counts wrong passwords as a controller does.
type counter struct {
	wrong int
	last  time.Time
}

func (c *counter) note(right bool, now time.Time, window time.Duration) {
	if right || now.Sub(c.last) > window {
		c.wrong = 0
	}
	if !right {
		c.wrong++
		c.last = now
	}
}

// simulatedNode goes through the steps of a sign-in one at a time, so that the steps of several nodes interleave.
type simulatedNode struct {
	ledger     Ledger
	step       int
	controller int
	histories  []History
	outcome    Outcome
}

// Four nodes send passwords to two controllers, in any order of their steps. The domain's count, which is that of all
// controllers together, never reaches the threshold.
func TestAccountIsNeverLocked(t *testing.T) {
	const user = "ann"
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 1))
		policy := Policy{Threshold: 2 + random.IntN(9), Window: 15 * time.Minute}
		countIsShown := seed%2 == 0
		var nodes [4]simulatedNode
		var controllers [2]counter
		var domain counter
		now, sent := start, 0
		for range 3000 {
			now = now.Add(time.Duration(1+random.IntN(5000)) * time.Millisecond)
			n := &nodes[random.IntN(len(nodes))]
			name := fmt.Sprint("dc", n.controller)
			switch n.step {
			case 0:
				n.controller = random.IntN(len(controllers))
				n.histories = []History{n.ledger.Begin(user)}
			case 1:
				for i := range nodes {
					if other := &nodes[i]; other != n {
						n.histories = append(n.histories, other.ledger.History(user))
					}
				}
			case 2:
				own := controllers[n.controller]
				count := Count{Controller: name, Known: countIsShown, Wrong: own.wrong, Last: own.last}
				n.outcome = NotCounted
				if policy.Wait(count, n.histories, now) == 0 {
					n.outcome = Refused
				}
			case 3:
				if n.outcome == Refused {
					sent++
					right := random.IntN(20) == 0
					if right {
						n.outcome = Accepted
					}
					controllers[n.controller].note(right, now, policy.Window)
					domain.note(right, now, policy.Window)
				}
				n.ledger.End(user, name, n.outcome, now)
			}
			n.step = (n.step + 1) % 4
			if domain.wrong >= policy.Threshold {
				t.Fatalf("seed %d: the account is locked after %d passwords", seed, sent)
			}
		}
		if sent < policy.Threshold {
			t.Fatalf("seed %d: only %d passwords were checked in %v", seed, sent, now.Sub(start))
		}
	}
}
