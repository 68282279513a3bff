package raftnode

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"parley/internal/base/wait"
	"parley/log/event"
)

// The autopilot keeps the pool able to survive the next loss. A silent voter still counts for the quorum: if one of
// three voters is lost, the next loss stops the pool, however many standbys there are. So the leader lends its vote to
// a standby of the same site, the stand-in, and gives it back when the node has returned and has the log.
//
// Each move is two entries, a promotion and then a demotion, and the leader may fail between them. The site then has
// more voters than were chosen, which tells a later leader to finish the work. Neither change can lose an acknowledged
// event: each is committed by a majority of the old voters and takes effect for a majority of the new ones.

// autopilotEvery is how often the leader checks the members.
const autopilotEvery = 500 * time.Millisecond

// leastVoters is the number of voters that the autopilot always leaves. With fewer a pool survives no loss.
const leastVoters = 3

// seat is a member as the autopilot sees it.
type seat struct {
	Member
	chosen  bool // operators want it to vote
	idle    bool // see Choice
	gone    bool // silent for too long, and not only because of a broken link
	hub     bool // it leads, and more nodes would be stranded under any other voter
	current bool // it answers, has the log, and can use a vote
}

// step is one change of the membership.
type step struct {
	promote, demote event.NodeID // one of them, or none
	back            bool         // a vote returns to its node
}

// plan returns the next step.
func plan(all []seat) step {
	var voters, lost []seat
	surplus := map[string]int{} // by site: voters beyond the chosen number
	for _, s := range all {
		if s.chosen {
			surplus[s.Site]--
		}
		if s.Voter {
			voters = append(voters, s)
			surplus[s.Site]++
			if s.gone {
				lost = append(lost, s)
			}
		}
	}
	if len(voters) > leastVoters {
		if s, ok := first(lost, func(s seat) bool { return surplus[s.Site] > 0 }); ok {
			return step{demote: s.ID}
		}
		spare := func(s seat) bool {
			return !s.chosen && !s.hub && surplus[s.Site] > 0 && majorityWithout(voters, s.ID)
		}
		if s, ok := first(voters, func(s seat) bool { return spare(s) && s.idle }, spare); ok {
			return step{demote: s.ID, back: true}
		}
	}
	if s, ok := first(all, func(s seat) bool { return s.chosen && !s.Voter && s.current }); ok {
		return step{promote: s.ID, back: true}
	}
	if len(lost) > 0 && len(voters) > leastVoters && len(voters)%2 == 0 { // always right, because the quorum becomes smaller too
		return step{demote: lost[0].ID}
	}
	for _, l := range lost {
		fits := func(s seat) bool { return !s.Voter && s.current && s.Site == l.Site }
		if s, ok := first(all, func(s seat) bool { return fits(s) && s.idle == l.idle }, fits); ok && len(voters) >= leastVoters {
			return step{promote: s.ID}
		}
	}
	if len(lost) > 1 && len(voters) > leastVoters {
		return step{demote: lost[0].ID}
	}
	return step{}
}

// first returns the first seat that passes the first test, or else the next one.
func first(all []seat, tests ...func(seat) bool) (seat, bool) {
	for _, test := range tests {
		if i := slices.IndexFunc(all, test); i >= 0 {
			return all[i], true
		}
	}
	return seat{}, false
}

// majorityWithout reports whether most of the voters except one are current.
func majorityWithout(voters []seat, id event.NodeID) bool {
	there := 0
	for _, s := range voters {
		if s.ID != id && s.current {
			there++
		}
	}
	return there > (len(voters)-1)/2
}

// seats returns the members as this leader sees them. A current one has the log up to the entry commit. If no choice is
// recorded, the voters are the chosen ones.
func (n *Node) seats(chosen []event.NodeID, commit event.Index) (out []seat) {
	for _, m := range n.Status() {
		s := seat{Member: m, chosen: slices.Contains(chosen, m.ID), idle: n.cfg.Choice.Idle(m.ID), current: true}
		claim, known := n.vouch.claimOf(m.ID)
		if len(chosen) == 0 { // a voter that has lost its disk is a standby for a moment
			s.chosen = m.Voter || known && claim.Lost && !claim.Earned
		}
		if m.ID == n.cfg.ID {
			s.hub = n.isOnlyHub()
		} else {
			s.gone = n.cfg.ReplaceAfter > 0 && m.LastContact > n.cfg.ReplaceAfter && !n.onlyMissesLeader(m.ID)
			s.current = m.Index >= commit && m.LastContact < n.cfg.Timers.recent() &&
				(n.vouch.mayLead(m.ID) || !m.Voter && n.vouch.ready(m.ID))
		}
		out = append(out, s)
	}
	return out
}

// autopilot takes one step at a time while this node leads.
func (n *Node) autopilot() {
	var before step
	var commit event.Index // at the last check: in a busy pool no member has what is committed now
	for range wait.Ticks(n.ctx, autopilotEvery) {
		was := commit
		commit = event.Index(n.raft.CommitIndex())
		if !n.IsLeader() || !n.mayChange() {
			before = step{}
			continue
		}
		// After an error the loop plans again, because the membership or the leader may have changed.
		ctx, cancel := context.WithTimeout(n.ctx, n.cfg.StoreDeadline)
		chosen, err := n.cfg.Choice.Voters(ctx)
		seats := n.seats(chosen, was)
		switch s := plan(seats); {
		case err != nil:
		case s != before: // wait for the same result twice: after a pause of this process all members seem to be gone
			before = s
		case s != step{} || len(chosen) > 0 && asChosen(seats):
			if err := n.steer(ctx, s, was); err != nil && n.ctx.Err() == nil && !errors.Is(err, ErrNotLeader) {
				n.logger.Warn("a vote could not be moved; trying again", keyError, err)
			}
		}
		cancel()
	}
}

// asChosen reports whether the chosen nodes are the voters.
func asChosen(seats []seat) bool {
	return !slices.ContainsFunc(seats, func(s seat) bool { return s.chosen != s.Voter })
}

// steer takes a step if it is still the next one. It records the choice before the first step, and forgets it after the last.
func (n *Node) steer(ctx context.Context, s step, commit event.Index) error {
	if r, err := n.Recovery(); r != nil || err != nil { // its event ends the choice of the pool before it
		return err
	}
	return n.withChoice(ctx, func(chosen []event.NodeID) (err error) {
		seats := n.seats(chosen, commit)
		switch {
		case plan(seats) != s, s == step{} && !asChosen(seats):
			return nil
		case s == step{}:
			return n.cfg.Choice.SetVoters(ctx, nil)
		case len(chosen) == 0:
			for _, s := range seats {
				if s.chosen {
					chosen = append(chosen, s.ID)
				}
			}
			if err := n.cfg.Choice.SetVoters(ctx, chosen); err != nil {
				return fmt.Errorf("record who the voters are: %w", err)
			}
		}
		what, id, do := "promote", s.promote, n.promote
		if id == "" {
			what, id, do = "demote", s.demote, n.demote
		}
		if err := do(ctx, id); err != nil {
			return err
		}
		n.metrics.autopilot.WithLabelValues(what).Inc()
		if s.back {
			n.logger.Info("a voter is back, so its vote returns to it", keyStep, what, keyPeer, id)
		} else {
			n.logger.Warn("a voter does not answer, so it gives up its vote until it is back", keyStep, what, keyPeer, id)
		}
		return nil
	})
}
