package chat

import (
	"iter"

	"parley/log/event"
	"parley/projections/chat/internal/state"
)

// State is the state of the pool's rooms, users and configuration at an offset of the log. It is a copy-on-write value:
// Clone takes O(1), and clones share what neither changes. One goroutine owns a State and folds into it. Its clones may
// be read by many goroutines, or be owned by another one.
type State struct {
	state state.State // not embedded: its tables are open to the rules, and to nobody else
}

// NewState returns the state before the first event.
func NewState() *State { return &State{state: *state.NewState()} }

// NewStateToRead returns the state before the first event, for a reader that never decides. It does not remember
// commands, which can take 600 MiB, so Decide would not detect duplicates.
func NewStateToRead() *State { return &State{state: *state.NewStateToRead()} }

// Clone returns an independent copy in O(1). Only the owner of s may call it.
func (s *State) Clone() *State {
	c := new(State)
	s.state.CopyTo(&c.state)
	return c
}

// FoldDrafts is the dry run of a change: it applies events that are not in the log to a scratch state, which the caller
// owns. The events get the next offsets and the time at, or the time of s if that is later. Their commands are not
// remembered, because they have not taken effect.
//
// If an event does not fit, the error is a *Refusal with CodeInternal, and s has the events before it.
func (s *State) FoldDrafts(events []event.Draft, at event.Time) error {
	return s.state.FoldDrafts(events, at)
}

// ErrContradiction is the class of Fold's errors: the event cannot have happened in this state, or its kind is unknown.
// The cause is a bug or another version. The projection must stop: if it skipped the event, nodes would silently
// diverge.
var ErrContradiction = state.ErrContradiction

// Fold applies the next event and passes the changed rows to save, which may be nil. Only the owner of s may call it.
// After an error s is unchanged and nothing was saved.
func (s *State) Fold(e event.Envelope, save Saver) error { return s.state.Fold(e, save) }

// ShareAfter is after how many events a clone that folds for itself should be replaced by a new one. Each event makes the two share
// less, until each has its own half gigabyte.
const ShareAfter = state.ShareAfter

// Offset returns the offset of the last event folded, 0 before the first.
func (s *State) Offset() event.Offset { return s.state.Offset() }

// Chain returns the chain value after the last event folded.
func (s *State) Chain() event.Chain { return s.state.Chain() }

// At returns the time of the last event folded.
func (s *State) At() event.Time { return s.state.At() }

// Index returns the Raft index of the entry that carried the last event folded.
func (s *State) Index() event.Index { return s.state.Index() }

// Formed reports whether the pool exists.
func (s *State) Formed() bool { return s.state.Formed() }

// Domain returns the SIP domain of the pool, the authority of its room URIs.
func (s *State) Domain() string { return s.state.Domain() }

// PoolURI returns the SIP URI of the pool.
func (s *State) PoolURI() string { return s.state.PoolURI() }

// Saver receives the rows that Fold changed. It may store them when it likes, but Load needs all rows of one offset.
type Saver = state.Saver

// Rows returns all rows in key order: those that a Saver has after the same events.
func (s *State) Rows() iter.Seq2[[]byte, []byte] { return s.state.Rows() }

// RowsToRead returns all rows but the remembered commands and their keys, in key order, to load into a state of NewStateToRead.
func (s *State) RowsToRead() iter.Seq2[[]byte, []byte] { return s.state.RowsToRead() }

// ScanRowsToRead is RowsToRead without garbage: the next row may overwrite the key and the value.
func (s *State) ScanRowsToRead() iter.Seq2[[]byte, []byte] { return s.state.ScanRowsToRead() }

// Load fills an empty state with saved rows, in any order. Errors about rows that cannot be decoded or belong to no
// table are of class event.ErrCorrupt.
func (s *State) Load(rows iter.Seq2[[]byte, []byte]) error { return s.state.Load(rows) }

// Hash returns the SHA-256 over all rows in key order, each key and value preceded by its length. It is equal on all
// nodes at the same offset. It reads the whole state.
func (s *State) Hash() [32]byte { return s.state.Hash() }

// HashInSteps is Hash, and calls step before each row.
func (s *State) HashInSteps(step func()) [32]byte { return s.state.HashInSteps(step) }
