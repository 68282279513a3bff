package suffrage

import (
	"fmt"
	"maps"
	"slices"

	"parley/log/event"
)

// Heard is the last answer of another node.
type Heard struct {
	Claim   Claim
	Verdict Verdict // on the claim of the node that asked
}

// View is everything that a node uses to decide about its vote.
type View struct {
	Self   Claim
	Voters []event.NodeID         // voters of the newest membership that the node knows
	Heard  map[event.NodeID]Heard // recent answers
	Gone   []event.NodeID         // nodes whose processes ended while this one was running, and that have not returned with their disks
	Waited bool                   // all other nodes were asked and had time to answer
	// Copied says that the disk of this node is a copy, which was complete when it was made. Any other voter may know that the node has
	// started on the original since.
	Copied bool
	// Called says that nodes of a pool that exists had time to call this node, which may have lost its disk and not know them.
	Called bool
}

func (v View) others() []event.NodeID {
	return slices.DeleteFunc(slices.Clone(v.Voters), func(id event.NodeID) bool { return id == v.Self.Node })
}

// Confirmed reports whether the node may use the vote of its disk. Together with this node, the nodes without an
// objection must be a majority. An election needs a majority anyway.
func (v View) Confirmed() bool {
	fine := 0
	others := v.others()
	for _, id := range others {
		h, ok := v.Heard[id]
		switch {
		case ok && !h.Verdict.Fine():
			return false
		case ok:
			fine++
		}
	}
	return v.Self.Earned && fine >= len(v.Voters)/2 && (v.Waited && !v.Copied || fine == len(others))
}

// Formation returns the disks of a new pool, or nil if this node must not form one now. All founders must answer and
// have empty disks: if one is missing, it may have the log of an existing pool. So may nodes that were added to the pool later,
// and have replaced all founders: they call the founders that are still members.
func (v View) Formation() map[event.NodeID]string {
	founders := v.Self.Founders
	if v.Self.Earned || v.Self.Lost {
		return nil
	}
	for _, h := range v.Heard {
		if h.Claim.Formation[v.Self.Node] == v.Self.Disk.ID { // that node has seen all founders, and this disk among them
			return h.Claim.Formation
		}
	}
	if !v.Self.Empty() || !slices.Contains(founders, v.Self.Node) || !v.Called || v.poolExists() {
		return nil
	}
	disks := map[event.NodeID]string{v.Self.Node: v.Self.Disk.ID}
	for _, id := range founders {
		if id == v.Self.Node {
			continue
		}
		h, ok := v.Heard[id]
		if !ok {
			return nil
		}
		if !h.Claim.Empty() || !slices.Equal(h.Claim.Founders, founders) || !h.Verdict.Fine() {
			return nil
		}
		disks[id] = h.Claim.Disk.ID
	}
	return disks
}

// poolExists reports whether any node has a log or remembers one.
func (v View) poolExists() bool {
	for _, h := range v.Heard {
		if !h.Claim.Empty() || h.Claim.Known.Index > 0 {
			return true
		}
	}
	return v.Self.Known.Index > 0
}

// Outsider reports whether this node has an empty disk although a pool exists. Then it does not know the voters.
func (v View) Outsider() bool { return v.Self.Last.Index == 0 && !v.Self.Earned && v.poolExists() }

// Missing returns the founders that a new pool still waits for.
func (v View) Missing() (out []event.NodeID) {
	if !v.Self.Empty() || v.poolExists() {
		return nil
	}
	for _, id := range v.Self.Founders {
		if _, ok := v.Heard[id]; !ok && id != v.Self.Node {
			out = append(out, id)
		}
	}
	return out
}

// Rally is a request for votes by a node that has kept its disk, to nodes that have lost theirs. It is needed if the
// nodes that have kept their disks are no majority. A node that has lost its disk may then vote for the node of the
// rally, and for no other.
type Rally struct {
	Floor     uint64                  `json:"floor"`     // only votes in later terms count
	Processes map[event.NodeID]string `json:"processes"` // the processes that are asked for their votes
	Lost      []event.NodeID          `json:"lost"`      // the nodes that have lost their disks
}

// Rally returns the rally of this node, or nil. All voters must answer, so that no node with a longer log can return
// later. The log of this node must be at least as long as every log that a node has or remembers. And no acknowledged
// event may have been only on the lost disks. That is certain in two cases: half of the voters have kept their disks,
// so every majority included one of them; or this node was running until all the others had ended. In all other cases
// only the operator can know whether the pool had more events.
func (v View) Rally() *Rally {
	if !v.Self.Earned || !slices.Contains(v.Voters, v.Self.Node) {
		return nil
	}
	r := &Rally{Floor: v.Self.Term, Processes: map[event.NodeID]string{}}
	furthest, earned := v.Self.Known, 1
	for _, id := range v.others() {
		h, ok := v.Heard[id]
		if !ok || h.Claim.Leads || !h.Verdict.Fine() {
			return nil
		}
		r.Floor = max(r.Floor, h.Claim.Term)
		r.Processes[id] = h.Claim.Process
		furthest = later(later(furthest, h.Claim.Last), h.Claim.Known)
		switch {
		case h.Claim.Earned:
			earned++
		case v.Self.Formation[id] == h.Claim.Disk.ID: // the pool is so new that the node does not know yet that its vote is earned
			return nil
		default:
			r.Lost = append(r.Lost, id)
		}
	}
	outlived := !slices.ContainsFunc(r.Lost, func(id event.NodeID) bool { return !slices.Contains(v.Gone, id) })
	if earned > len(v.Voters)/2 || 2*earned < len(v.Voters) && !outlived || v.Self.Last.Before(furthest) {
		return nil
	}
	return r
}

// Stranded returns the voters that have lost what they promised, if without them there is no majority and the pool
// cannot continue by itself.
func (v View) Stranded() (lost []event.NodeID) {
	claims := map[event.NodeID]Claim{v.Self.Node: v.Self}
	for id, h := range v.Heard {
		claims[id] = h.Claim
	}
	rally := v.Rally() != nil
	pool := false // a pool exists: a node has its log or had it
	for _, id := range v.Voters {
		c, ok := claims[id]
		pool, rally = pool || c.Earned || c.Lost, rally || c.Rally != nil
		founder := slices.ContainsFunc(slices.Collect(maps.Values(claims)), func(o Claim) bool { return o.Formation[id] == c.Disk.ID })
		if ok && !c.Earned && !founder {
			lost = append(lost, id)
		}
	}
	if !pool || rally || 2*len(lost) < len(v.Voters) {
		return nil
	}
	return lost
}

// Revived returns why this node must not continue the pool alone, although the operator has ordered it: the pool goes on, or can do so,
// or another node was recovered too. Of two nodes that ask, the one with the longer log continues the pool, and wait says that the other
// one has not given way yet. has reports whether the log of this node has an entry.
func (v View) Revived(has func(Position) bool) (why string, wait bool) {
	var able []event.NodeID
	for _, id := range slices.Sorted(maps.Keys(v.Heard)) {
		c := v.Heard[id].Claim
		if v.Self.Pool != "" && c.Pool != "" && c.Pool != v.Self.Pool {
			continue
		}
		switch {
		case c.Recovered.Index > 0 && !has(c.Recovered):
			return fmt.Sprintf("%s was recovered too, and continues the pool. Add this node with 'parley pool add %s --voter'", id, v.Self.Node), false
		case c.Leads:
			return fmt.Sprintf("the pool is alive, and %s leads it. This node joins it with its own data", id), false
		case c.Recovers && (v.Self.Last.Before(c.Last) || c.Last == v.Self.Last && id < v.Self.Node):
			return fmt.Sprintf("%s was recovered too, and continues the pool, because its log is not shorter. Add this node with 'parley pool add %s --voter'", id, v.Self.Node), false
		}
		wait = wait || c.Recovers
		if c.Votes && slices.Contains(v.Voters, id) {
			able = append(able, id)
		}
	}
	votes := len(able)
	if v.Self.Votes && slices.Contains(v.Voters, v.Self.Node) {
		votes++
	}
	if len(able) > 0 && votes > len(v.Voters)/2 {
		return fmt.Sprintf("a majority of the voters runs now that %s can vote, so the pool goes on by itself", event.And(able)), false
	}
	return "", wait
}

// Follows reports whether a node without an earned vote may vote for the node of the rally in a term.
func (r *Rally) Follows(self Claim, term uint64) bool {
	return r != nil && term > r.Floor && r.Processes[self.Node] == self.Process && self.Process != ""
}

// Step is the next thing that the leader does for a member without an earned vote.
type Step int

// The steps, in their order.
const (
	Wait    Step = iota // the member is catching up, or too few other voters answer
	Demote              // take the vote of an earlier disk
	Tell                // tell the member that this disk has no vote yet
	Promote             // give the vote back
)

// Readmit returns the next step for a member. It gives a vote only after the entry that took the old vote is
// committed. From then on no earlier majority can depend on what the lost disk had promised.
func Readmit(member Claim, voter, current, spared bool) Step {
	switch {
	case member.Earned || !current:
		return Wait
	case voter && member.Lost && member.Out == 0 && spared:
		return Demote
	case voter:
		return Wait
	case member.Out == 0:
		return Tell
	case member.Lost:
		return Promote
	}
	return Wait
}
