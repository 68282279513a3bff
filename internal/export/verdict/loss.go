package verdict

import (
	"fmt"
	"slices"
	"strings"

	"parley/log/event"
)

// Loss is a time of which the audit log may lack confirmed events, because the pool continued from older data.
type Loss struct {
	Event event.Offset `json:"event"` // the PoolRecovered; 0: the loss is only suspected, and has no end
	Cause GapKind      `json:"cause"` // Restore, Rollback or Recovery
	Since event.Time   `json:"since"` // 0: not known
	Until event.Time   `json:"until"`
	// Noticed says that the pool found a rollback by itself. Since is then an estimate, and a clone looks the same.
	Noticed bool `json:"noticed,omitempty"`
}

// Span is the part of the audit log that an archive or an export covers.
type Span struct {
	First, Last event.Offset
	Until       event.Time // 0: an open end
	// WithLaterImports says that Last can be far beyond Until, to reach messages that were imported afterwards.
	WithLaterImports bool
}

// Touches reports whether the loss concerns a span. A loss is recorded afterwards, so its event can be far beyond it.
func (l Loss) Touches(s Span) bool {
	isInside := l.Event <= s.Last && !s.WithLaterImports
	return l.Event >= s.First && (isInside || s.Until == 0 || l.Since <= s.Until)
}

// Gap returns the loss as a gap.
func (l Loss) Gap() Gap {
	kind, cause := Recovery, "was recovered after it had lost data"
	switch l.Cause {
	case Restore:
		kind, cause = Restore, "was restored from a backup"
	case Rollback:
		kind, cause = Rollback, "was rolled back to an older copy of its data"
	default:
	}
	since, exactSince := "an unknown time", "an unknown time"
	if l.Since != 0 {
		since, exactSince = Moment(l.Since), l.Since.String()
	}
	earlier := ""
	if l.Noticed {
		cause += ", or a copy of it ran at the same time"
		if l.Since != 0 {
			earlier = ", and possibly earlier ones"
		}
	}
	return Gap{Kind: kind, Partial: true,
		Text: fmt.Sprintf("The server %s. Messages and other records from %s to %s may be lost%s. "+
			"The proof cannot show how many.", cause, since, Moment(l.Until), earlier),
		Line: fmt.Sprintf("the pool was restored or recovered, and any events from %s to %s are lost",
			exactSince, l.Until)}
}

// IsSuspected reports whether the pool could not rule out a loss of which its audit log says nothing.
func (l Loss) IsSuspected() bool { return l.Event == 0 }

// SuspectedGap returns the gap of a loss that IsSuspected.
func (l Loss) SuspectedGap() Gap {
	if l.Cause == Rollback {
		return Gap{Kind: Rollback, Partial: true,
			Text: "The server could not rule out that it runs on an older copy of its data, so messages and other " +
				"records may be lost. Ask for a new proof once it has compared its data with its archives and backups.",
			Line: "the pool cannot rule out a rollback, so events may be lost"}
	}
	return Gap{Kind: Recovery, Partial: true,
		Text: fmt.Sprintf("The server was recovered without some of its machines, which may have gone on accepting "+
			"messages. Messages and other records from %s on may be missing.", Moment(l.Since)),
		Line: fmt.Sprintf("nodes that a recovery left out may have events from %s on", l.Since)}
}

// EstimateGap returns the gap that a noticed rollback gives a period which ends before its estimated beginning.
func (l Loss) EstimateGap() Gap {
	return Gap{Kind: Rollback, Text: fmt.Sprintf("The server was later rolled back to an older copy of its data. The "+
		"loss probably began at %s, after this period. That is an estimate, so earlier records may be lost too.",
		Moment(l.Since))}
}

// LossFinder finds the losses in events, which it gets in order. It needs the recoveries, the starts of nodes, and
// before each start the last event that IsByPerson.
type LossFinder struct {
	Losses []Loss

	lastAct     event.Time // of a person
	beforeStart event.Time // lastAct before the start that is taken to have been on an old copy
	doubtful    bool       // that start could not rule out an old copy

	nodes     []event.Principal // that have ever started
	restarted []event.Principal // since lastAct
}

// IsByPerson reports whether an event shows that the pool was serving. Nodes write some before they record their start.
// The screening of a file has its uploader's address, although a node writes it.
func IsByPerson(e *event.Envelope) bool {
	return isPerson(e.StoredBy()) && e.StoredKind() != event.KindContentScreened
}

func isPerson(by event.Principal) bool {
	return by != "" && !strings.HasPrefix(string(by), string(event.NodePrincipal("")))
}

// IsNoticedRollback reports whether a pool has noticed by itself that it runs on an old copy. By then it has written
// new events, so the field After is not where the copy ended.
func IsNoticedRollback(e event.Event) bool {
	recovered, ok := e.(*event.PoolRecovered)
	return ok && recovered.RolledBack && len(recovered.Kept) == 0
}

// Follow takes the next event.
func (f *LossFinder) Follow(e *event.Envelope) {
	switch v := e.Event.(type) {
	case *event.NodeStarted:
		f.followStart(e.By, v)
	case *event.PoolRecovered:
		loss := Loss{Event: e.Offset, Cause: Recovery, Since: v.After, Until: e.At}
		if v.RolledBack {
			loss.Cause = Rollback
		} else if v.IsRestore() {
			loss.Cause = Restore
		}
		if IsNoticedRollback(v) {
			loss.Since, loss.Noticed, f.doubtful = f.beforeStart, true, false
		}
		if loss.Since > loss.Until { // the clock was ahead
			loss.Since = 0
		}
		f.Losses = append(f.Losses, loss)
	default:
		if IsByPerson(e) {
			f.lastAct, f.restarted = e.At, nil
		}
	}
}

// followStart looks for a start of the whole pool, which every rollback needs. No later start clears a doubt, because
// a node that joins a running pool records none.
func (f *LossFinder) followStart(node event.Principal, started *event.NodeStarted) {
	if !slices.Contains(f.nodes, node) {
		f.nodes = append(f.nodes, node)
	}
	if !slices.Contains(f.restarted, node) {
		f.restarted = append(f.restarted, node)
	}
	hasDoubt, isMajority := started.IDFloor != 0, 2*len(f.restarted) > len(f.nodes)
	if !f.doubtful && (hasDoubt || isMajority) {
		f.beforeStart, f.doubtful = f.lastAct, hasDoubt
	}
}
