package lineage

// This file decides whom a recovery leaves out, from what the nodes claim.

import (
	"fmt"
	"slices"

	"parley/raftnode/suffrage"
)

// shared returns how many recoveries two lineages have in common.
func shared(l, other suffrage.Lineage) (count int) {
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
func Includes(l, other suffrage.Lineage) bool {
	return shared(l, other) == len(other.Recoveries)
}

// LeavesOut returns the first recovery of l that the other log lacks. ok is false if it lacks none, if it has a rival
// recovery, or if it belongs to another pool.
func LeavesOut(l, other suffrage.Lineage) (first suffrage.Recovery, ok bool) {
	if l.Pool != "" && other.Pool != "" && l.Pool != other.Pool || !Includes(l, other) {
		return suffrage.Recovery{}, false
	}
	lacked := l.Recoveries[len(other.Recoveries):]
	if len(lacked) == 0 || slices.ContainsFunc(lacked, func(r suffrage.Recovery) bool { return r.Restore }) {
		return suffrage.Recovery{}, false
	}
	return lacked[0], true
}

// LeavesOutLogEndingAt is LeavesOut for a log of which only the last entry is known. That entry shows which recoveries
// of l the log has, because a recovery skips many terms.
func LeavesOutLogEndingAt(l suffrage.Lineage, last suffrage.Position) bool {
	var theirs suffrage.Lineage
	for _, r := range l.Recoveries {
		if last.Index < r.Index || last.Term < r.Term {
			break
		}
		theirs.Recoveries = append(theirs.Recoveries, r)
	}
	_, lacks := LeavesOut(l, theirs)
	return lacks
}

// Holdings says how many messages only the node has, as the object of "holds".
func Holdings(l suffrage.LeftOut) string {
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
func Learn(l *suffrage.LeftOut, own suffrage.Lineage, c suffrage.Claim) *suffrage.LeftOut {
	told := c.Lineage
	if c.LeftOut != nil {
		told = c.LeftOut.Lineage
	}
	direct := c.LeftOut == nil
	if _, lacks := LeavesOut(told, own); !lacks {
		return l
	}
	if l == nil {
		return &suffrage.LeftOut{Lineage: told, Direct: direct}
	}
	next := *l
	switch isKnown := Includes(l.Lineage, told); {
	case isKnown && direct && !l.Direct && Includes(told, l.Lineage):
		next.Direct = true
	case isKnown:
		return l
	case Includes(told, l.Lineage): // a further recovery; the logs part at the same entry as before
		next.Lineage, next.Direct = told, l.Direct || direct
	case direct:
		next = suffrage.LeftOut{Lineage: told, Direct: true}
	default:
		return l
	}
	return &next
}

// EndsWithRecovery reports whether l can leave any node out.
func EndsWithRecovery(l suffrage.Lineage) bool {
	return len(l.Recoveries) > 0 && !l.Recoveries[len(l.Recoveries)-1].Restore
}

// Assess returns nil unless a recovery of l has left out the node of a claim. Otherwise it returns what is known about
// that node's log. contradicts says that its committed events were found to differ.
func Assess(l suffrage.Lineage, c suffrage.Claim, contradicts bool) *suffrage.LeftOut {
	recovery, lacks := LeavesOut(l, c.Lineage)
	if !lacks {
		return nil
	}
	state := suffrage.LeftOut{Lineage: l}
	switch told := c.LeftOut; {
	case told != nil && shared(told.Lineage, l) > len(c.Lineage.Recoveries): // it has compared the logs
		state = *told
	case c.Last.Index == 0:
		state.Fit = suffrage.FitAgrees
	}
	contradicts = contradicts || c.Mark.Index >= recovery.Index && c.Mark.Term < recovery.Term
	if contradicts && !state.Differs() {
		state.Fit, state.Counted = suffrage.FitDiffers, false
	}
	return &state
}
