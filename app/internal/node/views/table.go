package views

import (
	"parley/internal/views/auditindex"
	"parley/internal/views/erasure/traces"
	"parley/internal/views/eventindex"
	"parley/internal/views/reviews"
	"parley/internal/views/threads"
	"parley/projections"
	"parley/projections/files"
	"parley/projections/history"
	"parley/projections/mentions"
	"parley/projections/merkle"
	"parley/projections/receipts"
	"parley/projections/state"
)

// Table has the projections of a node, for those who read them.
type Table struct {
	Rooms    *View[*state.Rooms]
	Messages *View[*history.History]
	Tree     *View[*merkle.Tree]
	Files    *View[*files.Files]
	Mentions *View[*mentions.Mentions]
	Receipts *View[*receipts.Receipts]
	Traces   *View[*traces.Index]
	Postings *View[*auditindex.Index]
	Replies  *View[*threads.Index]
	Reviews  *View[*reviews.Queue]

	ProofIndex *View[*eventindex.Index]

	rows []row
}

// newTable enters each projection. From its line follow its start, its health check and metrics, its row in `parley projection
// list`, its rebuild, and the end of the node if it stops.
func newTable(log auditindex.Source) (t Table) {
	t.Rooms = enter(&t, state.New(), awaited|texts|copyable)
	t.Messages = enter(&t, history.New(), awaited|texts|copyable)
	t.Tree = enter(&t, merkle.New(), later|copyable)
	t.Files = enter(&t, files.New(), copyable)
	t.Mentions = enter(&t, mentions.New(), texts|copyable)
	t.Receipts = enter(&t, receipts.New(), copyable)
	t.Traces = enter(&t, new(traces.Index), texts|copyable)
	t.Postings = enter(&t, auditindex.New(log, auditindex.Block), copyable)
	t.Replies = enter(&t, new(threads.Index), copyable)
	t.Reviews = enter(&t, new(reviews.Queue), copyable)
	// It is never copied, because nodes check each other by it.
	t.ProofIndex = enter(&t, eventindex.New(log, eventindex.Block), later)
	return t
}

// traits say how a node treats a projection.
type traits uint8

const (
	awaited traits = 1 << iota // people need it to chat, so the node is not ready before it is current
	texts                      // its rows have what people wrote, so an erasure waits until it has deleted them
	later                      // it is expensive and only proofs need it, so it catches up after the others
	// copyable lets a new node take the rows of another one. It is not for a projection by which nodes check each
	// other, unless the node checks the copy too, as it does for the room state.
	copyable
)

// View is a projection with the runner that feeds it.
type View[P projections.Projection] struct {
	Rows P
	*projections.Runner
}

type row struct {
	projection projections.Projection
	runner     **projections.Runner // set by Open
	traits     traits
}

func enter[P projections.Projection](t *Table, p P, is traits) *View[P] {
	v := &View[P]{Rows: p}
	t.rows = append(t.rows, row{p, &v.Runner, is})
	return v
}

// with returns the runners of the projections that have all the given traits.
func (t *Table) with(all traits) (out []*projections.Runner) {
	for _, r := range t.rows {
		if r.traits&all == all {
			out = append(out, *r.runner)
		}
	}
	return out
}
