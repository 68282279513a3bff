package suffrage

import (
	"fmt"
	"slices"

	"parley/log/event"
)

// Recovery is an entry by which an operator has chosen a log as the history of the pool. The entry is replicated like
// any other, so every member of the recovered pool finds it in its own log.
type Recovery struct {
	Position
	Members string `json:"members,omitempty"` // a hash; rival recoveries can have the same position
	Restore bool   `json:"restore,omitempty"` // a backup was restored: that begins a new pool, and leaves nobody out
	// TermEnds has the last entry of each of the last terms before the recovery, the newest first.
	TermEnds []Position `json:"term_ends,omitempty"`
}

// Lineage has the recoveries of a log, the oldest first.
type Lineage struct {
	Pool       string     `json:"pool,omitempty"` // see Claim
	Recoveries []Recovery `json:"recoveries,omitempty"`
}

// shared returns how many recoveries two lineages have in common.
func (l Lineage) shared(other Lineage) (count int) {
	for count < min(len(l.Recoveries), len(other.Recoveries)) {
		a, b := l.Recoveries[count], other.Recoveries[count]
		if a.Position != b.Position || a.Members != b.Members {
			break
		}
		count++
	}
	return count
}

// Includes reports whether l has all recoveries of other.
func (l Lineage) Includes(other Lineage) bool { return l.shared(other) == len(other.Recoveries) }

// LeavesOut returns the first recovery of l that the other log lacks. ok is false if it lacks none, if it has a rival
// recovery, or if it belongs to another pool.
func (l Lineage) LeavesOut(other Lineage) (first Recovery, ok bool) {
	if l.Pool != "" && other.Pool != "" && l.Pool != other.Pool || !l.Includes(other) {
		return Recovery{}, false
	}
	lacked := l.Recoveries[len(other.Recoveries):]
	if len(lacked) == 0 || slices.ContainsFunc(lacked, func(r Recovery) bool { return r.Restore }) {
		return Recovery{}, false
	}
	return lacked[0], true
}

// Of returns the lineage of the node that made a claim. Release 0.6 does not send it. Then the ends of the node's log
// show which recoveries of l it has, because a recovery skips many terms.
func (l Lineage) Of(c Claim) Lineage {
	if c.Lineage != nil {
		return *c.Lineage
	}
	theirs := Lineage{Pool: c.Pool}
	for _, r := range l.Recoveries {
		if !r.mayBeIn(c.Last) || c.Mark.Index >= r.Index && c.Mark.Term < r.Term {
			break
		}
		theirs.Recoveries = append(theirs.Recoveries, r)
	}
	isOwn := func(r Recovery) bool { return r.Position == c.Recovered }
	if c.Recovered.Index > 0 && !slices.ContainsFunc(l.Recoveries, isOwn) {
		theirs.Recoveries = append(theirs.Recoveries, Recovery{Position: c.Recovered})
	}
	return theirs
}

func (r Recovery) mayBeIn(last Position) bool { return last.Index >= r.Index && last.Term >= r.Term }

// Fit says how the log of a node that a recovery left out relates to the log of the recovered pool.
type Fit string

// The values of Fit.
const (
	FitUnknown Fit = ""        // the node has not compared the logs yet
	FitAgrees  Fit = "agrees"  // the node can rejoin with its data
	FitDiffers Fit = "differs" // the node is fenced until an operator sets its data aside, or recovers the pool on it
)

// LeftOut is what a node knows after it has learned of a recovery that its log lacks.
type LeftOut struct {
	Lineage Lineage `json:"lineage"`          // of the recovered pool
	Direct  bool    `json:"direct,omitempty"` // a node of that pool has told it, and not only another left-out node
	Fit     Fit     `json:"fit,omitempty"`

	// Counted says that Common and Messages are known.
	Counted  bool         `json:"counted,omitempty"`
	Common   event.Offset `json:"common,omitempty"`   // the last event that the node shares with the pool
	Messages uint64       `json:"messages,omitempty"` // after that event, which the pool lacks
}

// Agrees reports whether the node is known to be able to rejoin with its data. l may be nil.
func (l *LeftOut) Agrees() bool { return l != nil && l.Fit == FitAgrees }

// Differs reports whether the node is fenced. l may be nil.
func (l *LeftOut) Differs() bool { return l != nil && l.Fit == FitDiffers }

// Holdings says how many messages only the node has, as the object of "holds".
func (l LeftOut) Holdings() string {
	switch {
	case !l.Counted:
		return "an unknown number of messages that the pool lacks"
	case l.Messages == 0:
		return "no messages that the pool lacks"
	case l.Messages == 1:
		return "1 message that the pool lacks"
	}
	return fmt.Sprintf("%d messages that the pool lacks", l.Messages)
}

// Learn returns what a node with the lineage own knows after the claim of another node. It returns l, which may be nil,
// if the claim has no news. Of two rival recoveries, the one counts whose pool the node has heard last.
func (l *LeftOut) Learn(own Lineage, c Claim) *LeftOut {
	var told Lineage
	switch {
	case c.LeftOut != nil:
		told = c.LeftOut.Lineage
	case c.Lineage != nil:
		told = *c.Lineage
	}
	direct := c.LeftOut == nil
	if _, lacks := told.LeavesOut(own); !lacks {
		return l
	}
	if l == nil {
		return &LeftOut{Lineage: told, Direct: direct}
	}
	next := *l
	switch isKnown := l.Lineage.Includes(told); {
	case isKnown && direct && !l.Direct && told.Includes(l.Lineage):
		next.Direct = true
	case isKnown:
		return l
	case told.Includes(l.Lineage): // a further recovery; the logs part at the same entry as before
		next.Lineage, next.Direct = told, l.Direct || direct
	case direct:
		next = LeftOut{Lineage: told, Direct: true}
	default:
		return l
	}
	return &next
}

// EndsWithRecovery reports whether l can leave any node out.
func (l Lineage) EndsWithRecovery() bool {
	return len(l.Recoveries) > 0 && !l.Recoveries[len(l.Recoveries)-1].Restore
}

// Assess returns nil unless a recovery of l has left out the node of a claim. Otherwise it returns what is known about
// that node's log. contradicts says that its committed events were found to differ.
func (l Lineage) Assess(c Claim, contradicts bool) *LeftOut {
	recovery, lacks := l.LeavesOut(l.Of(c))
	if !lacks {
		return nil
	}
	state := LeftOut{Lineage: l}
	switch told := c.LeftOut; {
	case told != nil && told.Lineage.shared(l) > len(l.Of(c).Recoveries): // it has compared its log with that recovery
		state = *told
	case c.Last.Index == 0, c.Lineage == nil && !c.Leads: // release 0.6 compares nothing itself
		state.Fit = FitAgrees
	}
	contradicts = contradicts || c.Mark.Index >= recovery.Index && c.Mark.Term < recovery.Term
	if contradicts && !state.Differs() {
		state.Fit, state.Counted = FitDiffers, false
	}
	return &state
}
