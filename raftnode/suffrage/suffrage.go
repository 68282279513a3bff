// Package suffrage decides whether a node may use its vote in Raft: whether the vote is earned.
//
// Raft requires that a voter never forgets what it has stored and whom it has voted for. A node forgets if it gets a
// new disk or an older copy of its data directory, or if a second process runs on a copy of the directory. So the nodes
// exchange claims, at each start and then every second. In a claim, a node states which disk it runs on, how many times
// it has started on that disk, and how far its log reaches. Each node durably stores what the others claim. A node uses
// its vote only after other nodes have confirmed that, as far as they know, it has forgotten nothing.
//
// A node that has forgotten something is treated like a new member: it catches up, and the leader takes away its vote
// and then makes it a voter again. docs/develop/decisions/0009 gives the reasons.
//
// The package does no input or output. Package raftnode sends the claims and acts on the decisions.
package suffrage

import (
	"fmt"
	"maps"
	"slices"

	"parley/log/event"
)

// Position is the term and index of an entry. Raft compares the ends of two logs by them.
type Position struct {
	Term  uint64      `json:"term,omitempty"`
	Index event.Index `json:"index,omitempty"`
}

// Before reports whether a log that ends at p is shorter than one that ends at q, as Raft compares them.
func (p Position) Before(q Position) bool {
	return p.Term < q.Term || p.Term == q.Term && p.Index < q.Index
}

func later(p, q Position) Position {
	if p.Before(q) {
		return q
	}
	return p
}

// String returns the position as text for users.
func (p Position) String() string { return fmt.Sprintf("entry %d of term %d", p.Index, p.Term) }

// Disk identifies the data directory that a node runs on.
type Disk struct {
	ID         string `json:"id"`
	Generation uint64 `json:"generation"` // rises with each new disk of the node
	Starts     uint64 `json:"starts"`     // how often the node has started on this disk
}

// Mark is the committed end of a log.
type Mark struct {
	Position
	Written event.Time   `json:"written,omitempty"` // when a leader wrote the entry; 0: not known
	Offset  event.Offset `json:"offset,omitempty"`  // of the last event
	Chain   string       `json:"chain,omitempty"`   // after that event
}

// Claim is what a node says about itself.
type Claim struct {
	Node    event.NodeID `json:"node"`
	Addr    string       `json:"addr"`
	Site    string       `json:"site,omitempty"`
	Process string       `json:"process"` // random, new at each start
	Disk    Disk         `json:"disk"`

	Earned bool        `json:"earned,omitempty"` // the disk has everything that the node promised
	Lost   bool        `json:"lost,omitempty"`   // the node has, or had, a vote that was earned by a lost disk
	Out    event.Index `json:"out,omitempty"`    // the pool has taken the vote of earlier disks, at this entry or before

	// Idle says that the disk was found to lack something, and that it has given no vote since.
	Idle bool `json:"idle,omitempty"`

	Term uint64   `json:"term"`
	Last Position `json:"last"`
	Cut  Position `json:"cut"` // the furthest end of the log that a leader has replaced on this disk
	Mark Mark     `json:"mark"`
	// Written says when a leader wrote the entry at Last; 0: not known.
	Written event.Time `json:"written,omitempty"`

	Known Position   `json:"known"`          // the furthest end of any node's log that this node remembers
	Pool  string     `json:"pool,omitempty"` // the chain after the first event
	Born  event.Time `json:"born,omitempty"` // time of that event

	// Order describes a recovery that the operator has ordered on the node, while it waits for the other survivors.
	Order string `json:"order,omitempty"`
	// Recovers says that the operator wants the node to continue the pool without others, and that it asks them first.
	Recovers bool `json:"recovers,omitempty"`
	// Recovered is the entry by which the node has continued the pool without others.
	Recovered Position `json:"recovered,omitzero"`

	Lineage Lineage  `json:"lineage"`            // of the node's log
	LeftOut *LeftOut `json:"left_out,omitempty"` // nil: the node knows of no recovery that its log lacks

	Votes     bool                    `json:"votes,omitempty"` // others have confirmed the vote of the node
	Leads     bool                    `json:"leads,omitempty"`
	Founders  []event.NodeID          `json:"founders,omitempty"`  // founders of the pool in this node's configuration
	Formation map[event.NodeID]string `json:"formation,omitempty"` // the disks on which the pool was formed
	Rally     *Rally                  `json:"rally,omitempty"`
	Dispute   *Dispute                `json:"dispute,omitempty"`
	// Contradicts has the nodes that have committed other events than this one, with their disks.
	Contradicts map[event.NodeID]string `json:"contradicts,omitempty"`
	// Doubted says that one of these nodes remembers a later disk of this one, so this one may have a wrong disk.
	Doubted bool `json:"doubted,omitempty"`
}

// Dispute says that a node has committed events that its pool does not have. The pool accepts no commands until it is settled.
type Dispute struct {
	Node event.NodeID `json:"node"`
	Disk string       `json:"disk"` // of that node
	Why  string       `json:"why"`
	// With is the node that noticed it, and has the other events. Disputes that early releases stored lack it.
	With     event.NodeID `json:"with,omitempty"`
	WithDisk string       `json:"with_disk,omitempty"`
	// Outside says that the node was not a member, so removing it from the pool does not decide which log is right.
	Outside bool `json:"outside,omitempty"`
	// Screened says that no recovery had left out one of the two nodes. Disputes stored before release 0.7 lack it.
	Screened bool `json:"screened,omitempty"`
}

// Settles reports whether a node runs on another disk than in the dispute, so that its log is no longer the one that was disputed.
func (d *Dispute) Settles(c Claim) bool {
	return d.Node == c.Node && d.Disk != c.Disk.ID || d.With == c.Node && d.WithDisk != c.Disk.ID
}

// contradictions returns for each node with which others it has committed different events. claims has the last claim of each node.
func contradictions(claims map[event.NodeID]Claim) map[event.NodeID]map[event.NodeID]bool {
	by := map[event.NodeID]map[event.NodeID]bool{}
	note := func(a, b event.NodeID) {
		if by[a] == nil {
			by[a] = map[event.NodeID]bool{}
		}
		by[a][b] = true
	}
	for id, c := range claims {
		for other, disk := range c.Contradicts {
			if o, ok := claims[other]; !ok || o.Disk.ID == disk {
				note(id, other)
				note(other, id)
			}
		}
	}
	return by
}

// Sides divides the nodes that have committed different events into those that agree with each other. The smaller side is the first. ok
// is false if they have more than two histories, or if not all of them have compared their logs yet.
func Sides(claims map[event.NodeID]Claim) (few, many []event.NodeID, ok bool) {
	by := contradictions(claims)
	ids := slices.Sorted(maps.Keys(by))
	if len(ids) == 0 {
		return nil, nil, false
	}
	for _, id := range ids {
		if by[ids[0]][id] {
			many = append(many, id)
		} else {
			few = append(few, id)
		}
	}
	for _, a := range few {
		for _, b := range many {
			ok = len(by[a]) == len(many) && len(by[b]) == len(few) && by[a][b]
			if !ok {
				return nil, nil, false
			}
		}
	}
	if len(many) < len(few) {
		few, many = many, few
	}
	return few, many, true
}

// Astray returns the nodes whose committed events the pool cannot use, because most voters have committed others, or else because
// the leader has. It is empty if only people can decide, or if the other voters could not go on: they may run on wrong disks. claims has the
// last claim of each node.
func Astray(claims map[event.NodeID]Claim, voters []event.NodeID) (out []event.NodeID) {
	by := contradictions(claims)
	for _, wrong := range []func(id event.NodeID) bool{
		func(id event.NodeID) bool {
			votes := 0
			for _, o := range voters {
				if by[id][o] {
					votes++
				}
			}
			return votes > len(voters)/2
		},
		func(id event.NodeID) bool {
			for o := range by[id] {
				if claims[o].Leads {
					return true
				}
			}
			return false
		},
	} {
		for id := range by {
			if wrong(id) {
				out = append(out, id)
			}
		}
		if len(out) > 0 {
			break
		}
	}
	rest := 0
	for _, id := range voters {
		if c := claims[id]; c.Earned && !c.Doubted && !slices.Contains(out, id) {
			rest++
		}
	}
	if rest <= len(voters)/2 {
		return nil
	}
	slices.Sort(out)
	return out
}

// Empty reports whether the node runs on a new disk and has promised nothing on it. It may know terms.
func (c Claim) Empty() bool { return c.Last.Index == 0 && !c.Earned && !c.Lost }

// Verdict is the answer to the claim of another node.
type Verdict struct {
	Behind     string      `json:"behind,omitempty"`     // what the disk lacks of what the node promised; empty: nothing that is known
	Twin       string      `json:"twin,omitempty"`       // address of another process with the same node name
	Generation uint64      `json:"generation,omitempty"` // the lowest generation that a new disk of the node may have
	Out        event.Index `json:"out,omitempty"`        // see Claim; only set by a leader
	Voter      bool        `json:"voter,omitempty"`      // set by a leader: the node has a vote that its disk has not earned
	Differs    string      `json:"differs,omitempty"`    // how the committed logs of the two contradict each other
	Same       bool        `json:"same,omitempty"`       // the node that answers has the whole log of the other one
	Foreign    string      `json:"foreign,omitempty"`    // why the directory belongs to another pool; empty: it does not
	Removed    bool        `json:"removed,omitempty"`    // set by a leader: the node is not a member any more
	Unjudged   bool        `json:"unjudged,omitempty"`   // a recovery has left out one of the two nodes
}

// Fine reports whether there is no objection to the node's vote.
func (v Verdict) Fine() bool {
	return v.Behind == "" && v.Twin == "" && v.Differs == "" && v.Foreign == "" && !v.Removed
}

// Record is what a node has stored on its own disk about another node, from that node's claims.
type Record struct {
	Addr    string   `json:"addr"`
	Site    string   `json:"site,omitempty"`
	Process string   `json:"process"`
	Disk    Disk     `json:"disk"`
	Last    Position `json:"last"` // the end of its log in the last claim
}

// Judge compares a claim with what is known about the node.
func (r Record) Judge(c Claim) Verdict {
	switch {
	case r.Disk.ID == "":
		return Verdict{}
	case c.Disk.ID != r.Disk.ID && c.Disk.Generation <= r.Disk.Generation:
		v := Verdict{Generation: r.Disk.Generation + 1}
		if c.Earned {
			v.Behind = "the pool knows a newer disk of this node"
		}
		return v
	case !c.Earned || c.Disk.ID != r.Disk.ID:
		return Verdict{}
	case c.Disk.Starts < r.Disk.Starts || c.Disk.Starts == r.Disk.Starts && c.Process != r.Process:
		return Verdict{Behind: fmt.Sprintf("the data directory is an older copy: the node has started %d times on this disk, but the directory has recorded only %d starts",
			r.Disk.Starts, c.Disk.Starts-1), Generation: r.Disk.Generation + 1}
	case c.Last.Before(r.Last) && c.Cut.Before(r.Last):
		return Verdict{Behind: fmt.Sprintf("the log ends at %s, but the node had stored %s", c.Last, r.Last), Generation: r.Disk.Generation + 1}
	}
	return Verdict{}
}

// Learn returns what to store after a claim without an objection. If the other node runs on an empty disk, or on a
// wrong one that has promised nothing beyond the disk before it, only its place is stored: the earlier disk may come
// back, and its promises still count.
func (r Record) Learn(c Claim) Record {
	if c.Empty() || !c.Earned && c.Idle && c.Last.Index <= r.Last.Index && !r.Last.Before(c.Last) {
		r.Addr, r.Site = c.Addr, c.Site
		return r
	}
	return Record{Addr: c.Addr, Site: c.Site, Process: c.Process, Disk: c.Disk, Last: c.Last}
}
