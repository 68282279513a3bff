package raftnode

import (
	"context"
	"testing"
	"time"
)

// settledLeader returns the leader of a pool in which every node may be elected.
func (b *bubble) settledLeader() *bubbleNode {
	b.t.Helper()
	b.leader()
	time.Sleep(5 * time.Second)
	leader := b.leader()
	must(b.t, b.post(leader, "before"))
	return leader
}

// The time of these tests is virtual. They are repeated, because the nodes wait for random times.
func TestLeaderIsReplaced(t *testing.T) {
	for name, c := range map[string]struct {
		fault        func(*bubblePort)
		least, limit time.Duration
	}{
		"killed": {(*bubblePort).kill, 0, 400 * time.Millisecond},
		"silent": {func(p *bubblePort) { p.freeze(true) }, 1800 * time.Millisecond, 3500 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			for round := range 10 {
				inBubble(t, names(3+round%3), func(t *testing.T, b *bubble) {
					old := b.settledLeader()
					began, term := time.Now(), old.Term()
					c.fault(old.port)
					b.until("another node leads", func() bool {
						leader, _, known := b.others(old)[0].Leader()
						return known && leader != old.ID()
					})
					if took := time.Since(began); took < c.least || took > c.limit {
						t.Errorf("another node leads after %v, want %v to %v", took, c.least, c.limit)
					}
					if now := b.leader(old).Term(); now != term+1 {
						t.Errorf("%d elections, want one", now-term)
					}
					b.until("the old leader gives up", func() bool { return !old.IsLeader() })
				})
			}
		})
	}
}

func TestLeaderStays(t *testing.T) {
	for name, fault := range map[string]func(leader, follower *bubblePort){
		"it pauses": func(leader, _ *bubblePort) {
			leader.freeze(true)
			time.Sleep(1500 * time.Millisecond)
			leader.freeze(false)
		},
		"its connections break": func(leader, _ *bubblePort) {
			leader.pull(true)
			leader.pull(false)
		},
		"one follower takes it for dead": func(_, follower *bubblePort) {
			follower.pull(true)
			time.Sleep(time.Minute)
			follower.pull(false)
		},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, names(3), func(t *testing.T, b *bubble) {
				leader := b.settledLeader()
				term := leader.Term()
				for range 5 {
					fault(leader.port, b.others(leader)[0].port)
					time.Sleep(5 * time.Second)
					must(t, b.post(leader, "after"))
				}
				if !leader.leads(term) {
					t.Errorf("the leader of term %d was replaced", term)
				}
			})
		})
	}
}

func TestLatePoolKeepsItsLeader(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		leader := b.settledLeader()
		term := leader.Term()
		for _, n := range b.nodes { // virtual time is never late
			n.lateness.mu.Lock()
			n.lateness.lastRun = time.Now().Add(-3 * time.Second)
			n.lateness.mu.Unlock()
		}
		leader.port.freeze(true)
		time.Sleep(4 * time.Second)
		leader.port.freeze(false)
		must(t, b.post(leader, "after"))
		if !leader.leads(term) {
			t.Errorf("the leader of term %d was replaced", term)
		}
	})
}

func TestLeaderWithoutMajorityStopsInTime(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		leader := b.settledLeader()
		leader.port.pull(true)
		b.propose(leader, "never committed")
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		must(t, leader.Shutdown(ctx))
	})
}

func TestLateNodeIsPatient(t *testing.T) {
	const beat = 100 * time.Millisecond
	l := lateness{beat: beat, longest: 6 * time.Second}
	now := time.Now()
	run := func(gap time.Duration, times int) (grace time.Duration) {
		for range times {
			now = now.Add(gap)
			grace = l.note(now)
		}
		return grace
	}
	if grace := run(beat, 10); grace != 0 {
		t.Errorf("a node that runs on time has a grace of %v", grace)
	}
	if grace := run(2500*time.Millisecond, 1); grace < 2500*time.Millisecond {
		t.Errorf("after a pause of 2.5 s the grace is only %v", grace)
	}
	if grace := run(5*beat, 100); grace != l.longest {
		t.Errorf("a node that is always late has a grace of %v, want %v", grace, l.longest)
	}
	if grace := run(beat, 120); grace != 0 {
		t.Errorf("12 s after the last delay the grace is still %v", grace)
	}
}

// While a voter stores the new term, it knows no leader, and still has the old term.
func TestTransferCausesOneElection(t *testing.T) {
	for round := range 20 {
		inBubble(t, names(5), func(t *testing.T, b *bubble) {
			old := b.settledLeader()
			term, others := old.Term(), b.others(old)
			for _, n := range others[1:] {
				n.disk.slow(time.Duration(50+10*round) * time.Millisecond)
			}
			must(t, old.Transfer(t.Context(), others[0].ID()))
			time.Sleep(5 * time.Second)
			if !others[0].leads(term + 1) {
				t.Errorf("round %d: %s does not lead after %d elections", round, others[0].ID(), old.Term()-term)
			}
		})
	}
}
