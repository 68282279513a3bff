package raftnode

import (
	"maps"
	"slices"
	"time"

	"parley/log/event"
)

// Each node reports in every exchange which nodes call it, and passes on the reports that it has received directly. So
// the leader also learns of a node that it cannot reach. One hop is enough, because only a voter that reaches both
// nodes can help.

// reportFresh is how long a report counts. It is shorter than vouchFresh, so the report of a node that has ended
// expires before other nodes miss its calls, and its links never look broken.
const reportFresh = vouchFresh - vouchEvery

// report is what a node has last said about who calls it.
type report struct {
	callers []event.NodeID
	at      time.Time
}

// directReport is a report that came from the node itself.
type directReport struct {
	report
	process       string
	since         time.Time // of the first report of this process
	reachesLeader *bool     // nil: it does not say
}

// counts reports whether the report is fresh, and all other nodes have had the time to call its process.
func (r directReport) counts() bool {
	return time.Since(r.at) < reportFresh && r.at.Sub(r.since) >= callPatience
}

// relayedReport is a report as another node passes it on. It has an age, because the clocks of the nodes may differ.
type relayedReport struct {
	Callers []event.NodeID `json:"callers,omitempty"`
	AgeMS   uint16         `json:"age_ms"`
}

// addReports completes a message to another node with what this node knows about the links. The caller has locked mu.
func (v *vouching) addReports(x exchange, to event.NodeID) exchange {
	x.Seen = v.seen()
	x.ReachesLeader = v.node.reportReachesLeader()
	x.Reports = map[event.NodeID]relayedReport{}
	for id, r := range v.reports {
		if id != to && r.counts() {
			x.Reports[id] = relayedReport{Callers: r.callers, AgeMS: uint16(time.Since(r.at).Milliseconds())}
		}
	}
	return x
}

// storeReports stores the reports in a message of another node. The caller has locked mu.
func (v *vouching) storeReports(from event.NodeID, x exchange) {
	now := time.Now()
	direct := v.reports[from]
	if direct.process != x.Claim.Process {
		direct.process, direct.since = x.Claim.Process, now
	}
	direct.report = report{callers: slices.Collect(maps.Keys(x.Seen)), at: now}
	direct.reachesLeader = x.ReachesLeader
	v.reports[from] = direct
	if v.node.ready.Load() == nil || v.node.member(from) == nil {
		return
	}
	for id, r := range x.Reports {
		at := now.Add(-time.Duration(r.AgeMS) * time.Millisecond)
		if v.node.member(id) != nil && at.After(v.relayed[id].at) {
			v.relayed[id] = report{callers: r.Callers, at: at}
		}
	}
}

// whoCalls returns the newest report of each node that runs. It is empty in the first seconds of this process.
func (v *vouching) whoCalls() calls {
	v.mu.Lock()
	defer v.mu.Unlock()
	out := calls{}
	if time.Since(v.started) < callPatience {
		return out
	}
	for id, r := range v.relayed {
		if time.Since(r.at) < reportFresh {
			out[id] = r.callers
		}
	}
	for id, r := range v.reports {
		if r.counts() && !r.at.Before(v.relayed[id].at) {
			out[id] = r.callers
		}
	}
	out[v.node.cfg.ID] = slices.Collect(maps.Keys(v.seen()))
	return out
}

// calls has, for each node that is known to run, the nodes that call it.
type calls map[event.NodeID][]event.NodeID

func (c calls) reach(from, to event.NodeID) bool { return from == to || slices.Contains(c[to], from) }

// linked reports whether two nodes call each other. A follower serves clients only if it is linked with the leader.
func (c calls) linked(a, b event.NodeID) bool { return c.reach(a, b) && c.reach(b, a) }

// broken reports whether two nodes run and are not linked.
func (c calls) broken(a, b event.NodeID) bool {
	_, aRuns := c[a]
	_, bRuns := c[b]
	return aRuns && bRuns && !c.linked(a, b)
}

// served counts the members that could serve clients under a leader.
func (c calls) served(members []Member, leader event.NodeID) (count int) {
	for _, m := range members {
		if c.linked(leader, m.ID) {
			count++
		}
	}
	return count
}

// mostVoters reports whether a majority of the voters passes a test.
func mostVoters(members []Member, test func(event.NodeID) bool) bool {
	margin := 0
	for _, m := range members {
		if m.Voter && test(m.ID) {
			margin++
		} else if m.Voter {
			margin--
		}
	}
	return margin > 0
}

// better returns the candidate under which most members could serve clients, if these are more than toBeat. It must be
// able to win an election. Of equal candidates the first one wins.
func (c calls) better(members []Member, candidates []event.NodeID, toBeat int) (best event.NodeID) {
	for _, id := range candidates {
		elected := mostVoters(members, func(voter event.NodeID) bool { return c.reach(id, voter) })
		if served := c.served(members, id); served > toBeat && elected {
			best, toBeat = id, served
		}
	}
	return best
}
