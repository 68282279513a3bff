package archivewatch

import (
	"cmp"
	"slices"

	"parley/log/event"
)

// Range is a range of events, with both ends.
type Range struct {
	First event.Offset `json:"first"`
	Last  event.Offset `json:"last"`
}

// Holdings tell other nodes which deliveries a node has in its directories. The ranges ascend.
type Holdings struct {
	UpTo  event.Offset `json:"up_to" doc:"the node has looked for the deliveries up to this event; 0: it cannot tell"`
	Named []Range      `json:"named,omitempty" doc:"deliveries of which it has the file that the receipt names"`
	Whole []Range      `json:"whole,omitempty" doc:"deliveries of which it has all files"`
}

func (w *Watch) holdings() Holdings {
	incomplete := map[event.Offset]bool{}
	for _, f := range w.survey.Missing {
		incomplete[f.First] = true
	}
	isWhole := func(f *knownFile) bool {
		return (f.present || f.name == "") && !f.isUnreadList() && !incomplete[f.First] && w.ledger.hasCopies(f)
	}
	isNamed := func(f *knownFile) bool { return f.present }
	return Holdings{UpTo: w.ledger.last, Named: w.ledger.runsOf(isNamed), Whole: w.ledger.runsOf(isWhole)}
}

// runsOf returns the unbroken runs of the deliveries that meet a condition.
func (l *ledger) runsOf(wanted func(*knownFile) bool) (runs []Range) {
	open := false
	for _, f := range l.deliveries {
		switch {
		case !wanted(f):
			open = false
		case open:
			runs[len(runs)-1].Last = f.Last
		default:
			runs, open = append(runs, Range{f.First, f.Last}), true
		}
	}
	return runs
}

func (h *Holdings) has(f *Fault) bool {
	runs := h.Named
	if f.Listed {
		runs = h.Whole
	}
	i, _ := slices.BinarySearchFunc(runs, f.Last, func(r Range, o event.Offset) int { return cmp.Compare(r.Last, o) })
	return i < len(runs) && runs[i].First <= f.First
}

// MissingEverywhere returns those of this node's missing files that no other member has. others has zero Holdings for a
// member that does not answer. A file that such a member has delivered, and that was never here, is only counted.
func MissingEverywhere(here []Fault, others map[event.NodeID]Holdings) (missing []Fault, undecided int) {
	for i := range here {
		f, elsewhere := &here[i], false
		for _, h := range others {
			elsewhere = elsewhere || h.has(f)
		}
		switch deliverer, isMember := others[f.By]; {
		case elsewhere:
		case isMember && deliverer.UpTo < f.Last && !f.Seen:
			undecided++
		default:
			missing = append(missing, *f)
		}
	}
	return missing, undecided
}
