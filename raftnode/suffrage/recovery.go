package suffrage

import "parley/log/event"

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
	Tail     Tail         `json:"tail,omitzero"`
}

// Tail describes the events that only a left-out node has.
type Tail struct {
	Recovery Position   `json:"recovery"`        // that has left the node out
	End      event.Time `json:"end,omitempty"`   // of the last act of a person; 0: there is only housekeeping
	Holds    bool       `json:"holds,omitempty"` // a legal hold may have been placed or changed
	// Shared replaces Recovery if the node has never compared its log. It is the number of recoveries in that log.
	Shared int `json:"shared,omitempty"`
}

// Agrees reports whether the node is known to be able to rejoin with its data. l may be nil.
func (l *LeftOut) Agrees() bool { return l != nil && l.Fit == FitAgrees }

// Differs reports whether the node is fenced. l may be nil.
func (l *LeftOut) Differs() bool { return l != nil && l.Fit == FitDiffers }
