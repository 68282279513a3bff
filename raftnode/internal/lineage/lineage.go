// Package lineage finds the recoveries in a log, and compares a log with a recovery that it lacks. It only reads.
package lineage

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"slices"
	"sort"

	"github.com/hashicorp/raft"

	"parley/log"
	"parley/log/event"
	"parley/raftnode/suffrage"
)

// SkippedTerms is added to the term by a recovery or a restore, so that no term of the lost nodes is used again.
const SkippedTerms = 1000

// keptTermEnds limits Recovery.TermEnds. A log that has none of these terms had fallen behind long before the recovery.
const keptTermEnds = 8

// reader reads the outlines of entries, and keeps the first error.
type reader struct {
	log *log.Log
	err error
}

func (r *reader) entry(i event.Index) log.Record {
	if i == 0 || r.err != nil {
		return log.Record{}
	}
	var record log.Record
	record, r.err = r.log.Outline(i)
	return record
}

func (r *reader) position(i event.Index) suffrage.Position {
	return suffrage.Position{Term: r.entry(i).Term, Index: i}
}

// endOfTerm returns the last entry up to limit whose term is not above the given one, or 0.
func (r *reader) endOfTerm(term uint64, limit event.Index) event.Index {
	return event.Index(sort.Search(int(limit), func(i int) bool { return r.entry(event.Index(i+1)).Term > term }))
}

// Recoveries returns the recoveries and restores in a log, the oldest first. Each begins a term after SkippedTerms, and
// not with the empty entry of an elected leader. That holds for all releases.
func Recoveries(l *log.Log) ([]suffrage.Recovery, error) {
	r := &reader{log: l}
	last := l.LastIndex()
	if last == 0 {
		return nil, nil
	}
	found := r.between(r.position(1), r.position(last))
	return found, r.err
}

// between returns the recoveries after one entry, up to another.
func (r *reader) between(from, to suffrage.Position) []suffrage.Recovery {
	if r.err != nil || to.Term < from.Term+SkippedTerms {
		return nil
	}
	if to.Index > from.Index+1 {
		middle := r.position(from.Index + (to.Index-from.Index)/2)
		return slices.Concat(r.between(from, middle), r.between(middle, to))
	}
	switch entry := r.entry(to.Index); raft.LogType(entry.Type) {
	case raft.LogCommand:
		return []suffrage.Recovery{{Position: to, Restore: true}}
	case raft.LogConfiguration:
		sum := sha256.Sum256(entry.Data)
		return []suffrage.Recovery{{Position: to, Members: hex.EncodeToString(sum[:8]), TermEnds: r.termEnds(from)}}
	default:
		return nil
	}
}

func (r *reader) termEnds(last suffrage.Position) (ends []suffrage.Position) {
	for last.Term > 0 && len(ends) < keptTermEnds {
		ends = append(ends, last)
		last = r.position(r.endOfTerm(last.Term-1, last.Index))
	}
	return ends
}

// Cache remembers the result of Recoveries, which changes only with the term of the last entry.
type Cache struct {
	term  uint64
	found []suffrage.Recovery
}

// Recoveries returns the recoveries of a log. While a truncation disturbs the search, it returns the last result.
func (c *Cache) Recoveries(l *log.Log) []suffrage.Recovery {
	r := &reader{log: l}
	term := r.entry(l.LastIndex()).Term
	if r.err != nil && !errors.Is(r.err, log.ErrNotFound) || term == c.term {
		return c.found
	}
	if found, err := Recoveries(l); err == nil {
		c.term, c.found = term, found
	}
	return c.found
}
