package raftnode

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"parley/log"
	"parley/log/event"
	"parley/raftnode/internal/store"
	"parley/raftnode/suffrage"
)

// failover is a pool of three nodes with one message, which was recovered on n1 while n2 and n3 were off.
type failover struct {
	*bubble
	old map[event.NodeID]*bubbleNode // the stopped n2 and n3
}

func afterFailover(t *testing.T, test func(*testing.T, failover)) {
	t.Helper()
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		must(t, b.post(b.leader(), "one"))
		b.same(b.leader())
		time.Sleep(2 * vouchEvery)
		one := b.halt("n1")
		f := failover{b, map[event.NodeID]*bubbleNode{"n2": b.halt("n2"), "n3": b.halt("n3")}}
		b.recover(one, founders(3))
		b.again("n1", founders(3), one)
		must(t, b.post(b.leader(), "since the recovery"))
		test(t, f)
	})
}

// grow adds a voter with an empty disk to the recovered pool.
func (f failover) grow(id event.NodeID) *bubbleNode {
	f.t.Helper()
	n := f.start(id, nil)
	must(f.t, f.nodes["n1"].AddVoter(f.t.Context(), id, string(id)))
	return n
}

// runOldPool starts n2 and n3 while the link to all other nodes is down, and posts there. Then the link is back.
func (f failover) runOldPool(messages int) {
	f.t.Helper()
	var pool []*bubbleNode
	for _, n := range f.nodes {
		n.port.pull(true)
		pool = append(pool, n)
	}
	f.startAll(f.old, founders(3), nil)
	leader := f.leader(pool...)
	for range messages {
		must(f.t, f.post(leader, "at the old site"))
	}
	time.Sleep(2 * vouchEvery)
	for _, n := range pool {
		n.port.pull(false)
	}
}

// awaitFence waits until a node is fenced, and has counted its messages.
func (f failover) awaitFence(id event.NodeID, messages uint64) {
	f.t.Helper()
	n := f.nodes[id]
	var leftOut *suffrage.LeftOut
	f.until(string(id)+" is fenced", func() bool {
		leftOut, _ = n.LeftOut()
		return leftOut.Differs() && leftOut.Counted && !n.IsLeader()
	})
	if leftOut.Messages != messages || leftOut.Common != 1 || n.HasVote() || n.failed() != nil {
		f.t.Errorf("%s: %+v, votes: %t, ends: %v", id, leftOut, n.HasVote(), n.failed())
	}
	if why := n.Fenced(); !strings.Contains(why, "parley pool rejoin") {
		f.t.Errorf("%s says %q", id, why)
	}
}

// undisturbed checks for some time that a node keeps its leadership, and that the given others have no dispute.
func (f failover) undisturbed(leader *bubbleNode, others ...*bubbleNode) {
	f.t.Helper()
	term := leader.Term()
	for range 10 {
		time.Sleep(vouchEvery)
		for _, n := range append(others, leader) {
			if why, _ := n.Dispute(); why != "" || n.failed() != nil || n.Term() != term {
				f.t.Fatalf("%s: term %d after %d, dispute %q, ends: %v", n.ID(), n.Term(), term, why, n.failed())
			}
		}
	}
	must(f.t, f.post(leader, "people go on"))
}

// changeDisk changes what a stopped node has stored.
func (f failover) changeDisk(n *bubbleNode, change func(*log.Log, *store.StableStore)) {
	f.t.Helper()
	l, err := log.Open("log", log.Options{FS: n.disk, CacheBytes: 1 << 20})
	must(f.t, err)
	change(l, store.NewStableStore(n.rows, time.Minute, func(err error) { f.t.Error(err) }))
	must(f.t, l.Close())
}

func TestOldPoolIsFencedWhenTheLinkReturns(t *testing.T) {
	for _, messages := range []int{0, 3} {
		afterFailover(t, func(t *testing.T, f failover) {
			n1 := f.nodes["n1"]
			f.runOldPool(messages)
			f.undisturbed(n1)
			f.awaitFence("n2", uint64(messages))
			f.awaitFence("n3", uint64(messages))
			returned := n1.Returned()
			if len(returned) != 2 || !returned[0].Differs() || returned[0].Messages != uint64(messages) {
				t.Errorf("n1 reports %+v", returned)
			}
			old := n1.OldHistories()
			if len(old) != 2 || old[0].Guessed || (old[0].End != 0) != (messages > 0) {
				t.Errorf("after %d messages, n1 has noted %+v", messages, old)
			}
			if err := n1.AddVoter(t.Context(), "n2", "n2"); !errors.Is(err, ErrOtherEvents) {
				t.Errorf("n2 was added with its old disk: %v", err)
			}
			f.halt("n3")
			f.halt("n2")
			f.start("n2", founders(3))
			time.Sleep(vouchEvery)
			must(t, n1.AddVoter(t.Context(), "n2", "n2"))
			f.same(n1)
			f.until("the finding ends", func() bool { return len(n1.Returned()) == 0 })
		})
	}
}

func TestLogThatWasSetAsideWithoutAComparison(t *testing.T) {
	afterFailover(t, func(t *testing.T, f failover) {
		n1 := f.nodes["n1"]
		ofPool, err := GuessTail(n1.log)
		must(t, err)
		if n1.NoteOwnOldHistory(ofPool); len(n1.OldHistories()) > 0 {
			t.Errorf("a log with the recovery counts as left out: %+v", n1.OldHistories())
		}
		f.changeDisk(f.old["n2"], func(l *log.Log, _ *store.StableStore) {
			leftOut, err := GuessTail(l)
			must(t, err)
			n1.NoteOwnOldHistory(leftOut)
			if old := n1.OldHistories(); len(old) != 1 || old[0].End != l.LastTime() || !old[0].Holds {
				t.Errorf("n1 has noted %+v", old)
			}
		})
	})
}

func TestFenceOutlastsARestartWithoutTheLink(t *testing.T) {
	afterFailover(t, func(t *testing.T, f failover) {
		f.runOldPool(1)
		f.awaitFence("n2", 1)
		f.awaitFence("n3", 1)
		f.halt("n1")
		f.startAll(map[event.NodeID]*bubbleNode{"n2": f.halt("n2"), "n3": f.halt("n3")}, founders(3), nil)
		term := f.nodes["n2"].Term()
		time.Sleep(time.Minute)
		f.awaitFence("n2", 1)
		if got := f.nodes["n2"].Term(); got != term {
			t.Errorf("the term has risen from %d to %d", term, got)
		}
	})
}

func TestFencedNodeTellsTheOthers(t *testing.T) {
	afterFailover(t, func(t *testing.T, f failover) {
		f.nodes["n1"].port.pull(true)
		f.startAll(f.old, founders(3), nil)
		must(t, f.post(f.leader(f.nodes["n1"]), "at the old site"))
		time.Sleep(2 * vouchEvery)
		three := f.halt("n3")
		f.nodes["n1"].port.pull(false)
		f.awaitFence("n2", 1)
		f.halt("n1")
		f.again("n3", founders(3), three)
		f.awaitFence("n3", 1)
	})
}

// The old nodes are a majority of their pool, but learn of the recovery before they elect a leader.
func TestLeftOutNodesRejoinWithTheirData(t *testing.T) {
	afterFailover(t, func(t *testing.T, f failover) {
		n1 := f.nodes["n1"]
		f.startAll(f.old, founders(3), nil)
		f.undisturbed(n1)
		n1.port.pull(true)
		time.Sleep(time.Minute)
		n1.port.pull(false)
		f.until("n1 reports both", func() bool {
			returned := n1.Returned()
			return len(returned) == 2 && returned[0].Agrees() && returned[1].Agrees()
		})
		for id := range f.old {
			must(t, n1.AddVoter(t.Context(), id, string(id)))
			f.until("it votes", f.nodes[id].HasVote)
		}
		f.same(n1)
		if leftOut, _ := f.nodes["n2"].LeftOut(); leftOut != nil || len(n1.Returned()) > 0 {
			t.Errorf("n2 knows %+v, and n1 reports %+v", leftOut, n1.Returned())
		}
	})
}

// An old leader may have confirmed a message of which this node never learned that it was committed.
func TestUncommittedEntriesOfALeftOutNode(t *testing.T) {
	for _, hasMessage := range []bool{false, true} {
		afterFailover(t, func(t *testing.T, f failover) {
			two := f.old["n2"]
			f.changeDisk(two, func(l *log.Log, _ *store.StableStore) {
				last, err := l.Outline(l.LastIndex())
				must(t, err)
				tail := log.Record{Index: last.Index + 1, Term: last.Term, Type: uint8(raft.LogNoop)}
				if hasMessage {
					tail.Type, tail.Data = uint8(raft.LogCommand), f.next(&bubbleNode{log: l}, "perhaps confirmed").Data
				}
				must(t, l.Append([]log.Record{tail}))
			})
			n1 := f.nodes["n1"]
			must(t, n1.AddStandby(t.Context(), "n2", "n2"))
			f.again("n2", founders(3), two)
			f.undisturbed(n1)
			if hasMessage {
				f.awaitFence("n2", 1)
			} else {
				f.same(n1)
			}
		})
	}
}

func TestHigherTermOfALeftOutNodeDeposesNobody(t *testing.T) {
	afterFailover(t, func(t *testing.T, f failover) {
		n1 := f.nodes["n1"]
		f.changeDisk(f.old["n2"], func(_ *log.Log, rows *store.StableStore) {
			must(t, rows.SetUint64([]byte(store.TermKey), n1.Term()+5))
		})
		must(t, n1.AddStandby(t.Context(), "n2", "n2"))
		n2 := f.again("n2", founders(3), f.old["n2"])
		f.undisturbed(n1)
		if n2.Fenced() == "" {
			t.Error("n2 can never follow n1, and does not say so")
		}
	})
}

// The operator adds the old nodes while they are off. They go on as the old pool, with terms above the pool's.
func TestAddedNodesWithOldDisksAndHigherTerms(t *testing.T) {
	afterFailover(t, func(t *testing.T, f failover) {
		n1 := f.nodes["n1"]
		for id, n := range f.old {
			f.changeDisk(n, func(_ *log.Log, rows *store.StableStore) {
				must(t, rows.SetUint64([]byte(store.TermKey), n1.Term()+5))
			})
			must(t, n1.AddStandby(t.Context(), id, string(id)))
		}
		f.runOldPool(2)
		f.undisturbed(n1)
		f.awaitFence("n2", 2)
		if err := n1.Promote(t.Context(), "n2"); !errors.Is(err, ErrOtherEvents) {
			t.Errorf("n2 gets a vote with its old disk: %v", err)
		}
		if got := f.nodes["n2"].log.Head().Offset; got != 3 {
			t.Errorf("the log of n2 has %d events", got)
		}
	})
}

// The recovered node has lost its disk since, so only the log knows of the recovery.
func TestEveryMemberKnowsTheRecovery(t *testing.T) {
	afterFailover(t, func(t *testing.T, f failover) {
		f.grow("n4")
		f.grow("n5")
		f.halt("n1")
		n1 := f.start("n1", founders(3))
		f.same(f.leader())
		f.until("n1 votes", n1.HasVote)
		n1 = f.again("n1", founders(3), f.halt("n1"))
		f.runOldPool(1)
		f.awaitFence("n2", 1)
		f.awaitFence("n3", 1)
		f.undisturbed(f.leader(), n1, f.nodes["n4"], f.nodes["n5"])
	})
}

func TestSecondRecoveryLeavesOutTheNodesOfBoth(t *testing.T) {
	afterFailover(t, func(t *testing.T, f failover) {
		f.grow("n4")
		f.same(f.nodes["n1"])
		time.Sleep(2 * vouchEvery)
		one, four := f.halt("n1"), f.halt("n4")
		members := []Server{{ID: "n1", Addr: "n1"}, {ID: "n4", Addr: "n4"}}
		f.recover(four, members)
		n4 := f.again("n4", nil, four)
		must(t, f.post(f.leader(), "since the second recovery"))
		must(t, n4.AddStandby(t.Context(), "n2", "n2"))
		f.runOldPool(1)
		f.again("n1", founders(3), one)
		f.undisturbed(n4)
		f.awaitFence("n2", 1)
		f.awaitFence("n3", 1)
		must(t, n4.AddVoter(t.Context(), "n1", "n1"))
	})
}

func TestOldPoolRunsWhileTheRecoveredNodeIsDown(t *testing.T) {
	afterFailover(t, func(t *testing.T, f failover) {
		one := f.halt("n1")
		f.runOldPool(1)
		n1 := f.again("n1", founders(3), one)
		f.awaitFence("n2", 1)
		f.awaitFence("n3", 1)
		f.until("n1 leads", n1.IsLeader)
		f.undisturbed(n1)
	})
}

func TestRecoveryOfAFencedNode(t *testing.T) {
	afterFailover(t, func(t *testing.T, f failover) {
		f.runOldPool(1)
		f.awaitFence("n2", 1)
		f.awaitFence("n3", 1)
		two := f.halt("n2")
		f.recover(two, founders(3))
		f.again("n2", founders(3), two)
		f.undisturbed(f.nodes["n1"])
		f.awaitFence("n2", 1) // the recovered pool is alive, so the plan was dropped

		one := f.halt("n1")
		f.recover(f.halt("n2"), founders(3))
		n2 := f.again("n2", founders(3), two)
		must(t, f.post(f.leader(), "the old site goes on"))
		f.until("n3 agrees with n2", func() bool { r := n2.Returned(); return len(r) == 1 && r[0].Agrees() })
		must(t, n2.AddVoter(t.Context(), "n3", "n3"))
		f.same(n2)

		if n1, err := f.open("n1", founders(3), one.disk, one.rows, f.plug("n1")); err == nil {
			f.nodes["n1"] = n1
		}
		if n1 := f.nodes["n1"]; n1 != nil && n1.Fenced() != "" {
			t.Error("a rival recovery has fenced n1")
		}
	})
}

// Release 0.6 stored a dispute with an old node that is off by now.
func TestUpgradeEndsADisputeWithALeftOutNode(t *testing.T) {
	for _, screened := range []bool{false, true} {
		afterFailover(t, func(t *testing.T, f failover) {
			one := f.halt("n1")
			disk := f.old["n2"].vouch.row.Disk.ID
			f.changeDisk(one, func(_ *log.Log, rows *store.StableStore) {
				row := one.vouch.row
				row.Contradicts = map[event.NodeID]string{"n2": disk}
				row.Dispute = &suffrage.Dispute{Node: "n2", Disk: disk, With: "n1", WithDisk: row.Disk.ID,
					Why: "other events", Outside: true, Screened: screened}
				must(t, rows.WriteRow(standingKey, row))
			})
			n1 := f.again("n1", founders(3), one)
			time.Sleep(2 * vouchEvery)
			if why, _ := n1.Dispute(); (why != "") != screened {
				t.Errorf("a dispute of this release: %t; it is now %q", screened, why)
			}
		})
	}
}

// The leader of an old pool has not learned of the recovery yet, and passes a dispute on.
func TestLeftOutLeaderThatLacksNewsOfTheRecovery(t *testing.T) {
	afterFailover(t, func(t *testing.T, f failover) {
		n1 := f.nodes["n1"]
		must(t, n1.AddStandby(t.Context(), "n2", "n2"))
		mine, _ := n1.vouch.claims()
		end := suffrage.Position{Term: 9, Index: mine.Recovered.Index + 1}
		claim := suffrage.Claim{Node: "n2", Addr: "n2", Process: "old", Disk: f.old["n2"].vouch.row.Disk, Earned: true,
			Term: mine.Term + 1, Last: end, Mark: suffrage.Mark{Position: end, Offset: 2, Chain: "other"}, Leads: true,
			Pool: mine.Pool, Contradicts: map[event.NodeID]string{"n1": mine.Disk.ID},
			Dispute: &suffrage.Dispute{Node: "n1", Disk: mine.Disk.ID, With: "n2", Why: "other events"}}
		answer := n1.vouch.answer(exchange{Claim: claim}, new(*process))
		if answer.Verdict.Differs == "" {
			t.Errorf("the answer does not say that the logs differ: %+v", answer)
		}
		if n1.Admits("n2") || n1.vouch.mayOpenStream("n2", true) || n1.vouch.mayOpenStream("n2", false) {
			t.Error("n1 exchanges entries with n2")
		}
		if returned := n1.Returned(); len(returned) != 1 || !returned[0].Differs() || returned[0].Counted {
			t.Errorf("n1 reports %+v", returned)
		}
		f.undisturbed(n1)
	})
}

// The only voter of a pool needs nobody's pre-vote. If each of its timeouts began a term, it would overtake the
// recovered pool within hours, and could never follow its leader.
func TestLeftOutOnlyVoterKeepsItsTerm(t *testing.T) {
	inBubble(t, names(1), func(t *testing.T, b *bubble) {
		n1 := b.leader()
		b.start("n2", nil)
		must(t, n1.AddStandby(t.Context(), "n2", "n2"))
		must(t, b.post(n1, "one"))
		b.same(n1)
		time.Sleep(2 * vouchEvery)
		one, two := b.halt("n1"), b.halt("n2")
		b.recover(two, []Server{{ID: "n1", Addr: "n1"}, {ID: "n2", Addr: "n2", Standby: true}})
		n2 := b.again("n2", nil, two)
		must(t, b.post(b.leader(), "since the recovery"))

		n1 = b.again("n1", founders(1), one)
		b.until("n1 agrees", func() bool { leftOut, _ := n1.LeftOut(); return leftOut.Agrees() })
		n2.port.pull(true)
		n1 = b.again("n1", founders(1), b.halt("n1"))
		term := n1.Term()
		time.Sleep(2 * time.Minute)
		if n1.Term() != term || n1.IsLeader() {
			t.Errorf("the term of n1 has gone from %d to %d; it leads: %t", term, n1.Term(), n1.IsLeader())
		}
		n2.port.pull(false)
		must(t, n2.AddVoter(t.Context(), "n1", "n1"))
		b.same(n2)
	})
}

func TestAgreeingMajorityElectsNobodyAfterARestartWithoutTheLink(t *testing.T) {
	afterFailover(t, func(t *testing.T, f failover) {
		f.startAll(f.old, founders(3), nil)
		f.until("n1 reports both", func() bool {
			returned := f.nodes["n1"].Returned()
			return len(returned) == 2 && returned[0].Agrees() && returned[1].Agrees()
		})
		f.halt("n1")
		f.startAll(map[event.NodeID]*bubbleNode{"n2": f.halt("n2"), "n3": f.halt("n3")}, founders(3), nil)
		term := f.nodes["n2"].Term()
		time.Sleep(time.Minute)
		for id, n := range f.nodes {
			if leftOut, _ := n.LeftOut(); !leftOut.Agrees() || n.IsLeader() || n.Term() > term {
				t.Errorf("%s knows %+v, has term %d after %d, and leads: %t", id, leftOut, n.Term(), term, n.IsLeader())
			}
		}
	})
}

// Empty disks lack the recovery too. That neither fences their nodes, nor keeps them from electing the last voter.
func TestRecoveredPoolOutlivesTheLossOfMostDisks(t *testing.T) {
	afterFailover(t, func(t *testing.T, f failover) {
		f.grow("n4")
		f.grow("n5")
		n1 := f.nodes["n1"]
		f.same(n1)
		time.Sleep(2 * vouchEvery)
		for _, id := range []event.NodeID{"n4", "n5"} {
			f.nodes[id].port.kill()
			f.halt(id)
		}
		time.Sleep(10 * vouchEvery)
		n4, n5 := f.start("n4", nil), f.start("n5", nil)
		f.until("both vote again", func() bool { return n4.HasVote() && n5.HasVote() })
		must(t, f.post(f.leader(), "after the loss"))
		if n1.Recoveries() != 1 {
			t.Errorf("the log has %d recoveries", n1.Recoveries())
		}
	})
}
