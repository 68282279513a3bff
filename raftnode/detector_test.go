package raftnode

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"parley/internal/testutil/suite"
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
			for round := range suite.Size(3, 10) {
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
				for range suite.Size(2, 5) {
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

// During a transfer, a voter that stores the new term knows no leader, and still has the old term.
func TestVoterThatLosesItsLeaderToAnElectionWaits(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		leader := b.settledLeader()
		term := leader.Term()
		leader.port.freeze(true)
		for _, n := range b.others(leader) {
			n.forgetLeader(t.Context(), term)
		}
		time.Sleep(400 * time.Millisecond)
		for _, n := range b.others(leader) {
			if n.Term() != term {
				t.Errorf("%s has begun or joined an election", n.ID())
			}
		}
		leader.port.freeze(false)
	})
}

func TestTransferAmongSlowDisksCausesOneElection(t *testing.T) {
	for _, delay := range []time.Duration{50 * time.Millisecond, 150 * time.Millisecond, 250 * time.Millisecond} {
		inBubble(t, names(5), func(t *testing.T, b *bubble) {
			old := b.settledLeader()
			term, others := old.Term(), b.others(old)
			for _, n := range others[1:] {
				n.disk.slow(delay)
			}
			must(t, old.Transfer(t.Context(), others[0].ID()))
			time.Sleep(5 * time.Second)
			if !others[0].leads(term + 1) {
				t.Errorf("delay %v: %s does not lead after %d elections", delay, others[0].ID(), old.Term()-term)
			}
		})
	}
}

// A candidate has its old term until it has stored the new one. Here it waits at the log line before that.
func TestSlowCandidateStandsOnce(t *testing.T) {
	inBubble(t, names(1), func(t *testing.T, b *bubble) {
		n := b.settledLeader()
		term, stored := n.Term(), make(chan struct{})
		n.lines.block("entering candidate state", stored)
		n.forgetLeader(t.Context(), term)
		b.until("it stands", func() bool { return n.raft.State() == raft.Candidate })
		time.Sleep(3 * time.Second) // much longer than an election takes
		close(stored)
		time.Sleep(5 * time.Second)
		if !n.leads(term + 1) {
			t.Errorf("%d elections, want one", n.Term()-term)
		}
	})
}

// A voter knows no leader until the winner calls. A campaign in that gap would depose the winner.
func TestNoCampaignRightAfterARequestForVotes(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		leader := b.settledLeader()
		b.same(leader)
		term, voter, candidate := leader.Term(), b.others(leader)[0], b.others(leader)[1]
		leader.port.pull(true)
		synctest.Wait()
		voter.forgetLeader(t.Context(), term)
		candidate.forgetLeader(t.Context(), term)

		last := candidate.position(candidate.log.LastIndex())
		request := &raft.RequestVoteRequest{ // as in a transfer of the leadership, no pre-vote comes before it
			RPCHeader: candidate.header(), Term: term + 1, LastLogIndex: uint64(last.Index), LastLogTerm: last.Term,
		}
		var answer raft.RequestVoteResponse
		id := voter.ID()
		must(t, candidate.trans.RequestVote(raft.ServerID(id), raft.ServerAddress(id), request, &answer))
		if !answer.Granted {
			t.Fatal("the candidate did not get the vote")
		}
		timers := voter.cfg.Timers
		if voter.campaign(term+1, timers.Election) {
			t.Fatal("the voter began a campaign right after its vote")
		}
		time.Sleep(timers.beat())
		if !voter.campaign(term+1, timers.Election) {
			t.Error("the voter begins no campaign, although no winner has called")
		}
	})
}
