package delegation

import (
	"maps"
	"slices"
	"time"

	"parley/log/event"
)

const (
	// probeWithin limits a probe, and answerWithin the wait for the answers of all nodes.
	probeWithin  = 15 * time.Second
	answerWithin = probeWithin + 5*time.Second

	// The pause between two rounds doubles while no node qualifies, because probes of a bucket are billed.
	firstPause = 2 * time.Second
	lastPause  = time.Minute
)

// status is what a node tells the others about one duty.
type status struct {
	// Only the leader sets these.
	Delegate event.NodeID `json:"delegate,omitempty"` // empty: the leader itself is the performer
	Round    int64        `json:"round,omitempty"`    // each node probes once for each number; 0: no search

	// Only the performer sets these, and Needs only while it is stalled or drained.
	Stalled bool        `json:"stalled,omitempty"`
	Needs   Destination `json:"needs,omitzero"`

	Probed probeResult `json:"probed,omitzero"`
}

// probeResult is a node's answer to a round.
type probeResult struct {
	Round   int64       `json:"round"`
	Reached bool        `json:"reached,omitempty"`
	Found   Destination `json:"found,omitzero"`
}

// peer is a running node that takes part in a duty.
type peer struct {
	status
	drained bool
}

// assignment is the leader's choice of the performer of one duty. With the zero value the leader performs it.
type assignment struct {
	delegate event.NodeID
	search   search
}

// search looks for a better performer, in rounds in which all nodes probe the destination. A node must win two rounds
// in a row. So it has succeeded both before and after a failure of the performer, which rules out that a failure of
// all nodes has just begun or ended.
type search struct {
	round     int64
	needs     Destination // as it was before the round, because the destination advances while the nodes probe
	isOpen    bool
	until     time.Time // when the open round ends at the latest, or the next one begins
	pause     time.Duration
	qualified []event.NodeID // in the last round
}

// advance applies what the nodes have told. nodes includes the leader.
func (a *assignment) advance(leader event.NodeID, nodes map[event.NodeID]peer, now time.Time) {
	performer := leader
	if _, runs := nodes[a.delegate]; runs {
		performer = a.delegate
	} else if a.delegate != "" {
		*a = assignment{}
	}
	s, told := &a.search, nodes[performer]
	switch {
	case !told.Stalled && !told.drained || len(nodes) < 2:
		*s = search{}
	case !s.isOpen && !now.Before(s.until):
		s.round, s.needs, s.isOpen, s.until = now.UnixNano(), told.Needs, true, now.Add(answerWithin)
	case s.isOpen && (s.allHaveAnswered(nodes) || !now.Before(s.until)):
		switch winners := s.closeRound(performer, nodes, now); {
		case slices.Contains(winners, leader):
			*a = assignment{}
		case len(winners) > 0:
			*a = assignment{delegate: winners[0]}
		}
	}
}

func (s *search) allHaveAnswered(nodes map[event.NodeID]peer) bool {
	for _, node := range nodes {
		if node.Probed.Round != s.round {
			return false
		}
	}
	return true
}

// closeRound returns the nodes that have qualified in this round and in the one before.
func (s *search) closeRound(
	performer event.NodeID, nodes map[event.NodeID]peer, now time.Time,
) (winners []event.NodeID) {
	canWork := func(node peer) bool { return !node.drained && node.Probed.Round == s.round && node.Probed.Reached }
	before := s.qualified
	s.qualified = nil
	for _, id := range slices.Sorted(maps.Keys(nodes)) {
		if canWork(nodes[performer]) || !canWork(nodes[id]) || !nodes[id].Probed.Found.covers(s.needs) {
			continue
		}
		s.qualified = append(s.qualified, id)
		if slices.Contains(before, id) {
			winners = append(winners, id)
		}
	}
	s.pause = min(max(firstPause, 2*s.pause), lastPause)
	if len(s.qualified) > 0 {
		s.pause = firstPause
	}
	s.isOpen, s.until = false, now.Add(s.pause)
	return winners
}
