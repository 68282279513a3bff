// Package lostchanges lists the changes that a jsonl archive has and a pool lacks, after a restore, a recovery or a
// rollback. For a restore, it also plans the requests that apply the lost protections again: see Restored.
//
// Timelines use the same offsets for different events. So an event counts as lost if the pool has no event with its
// chain value, which depends on the whole history before it.
package lostchanges

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"parley/log/event"
)

// Pool is the pool that may lack events.
type Pool interface {
	// Events passes the events of some kinds (nil: all) to each, as `parley log dump --json` prints them. to is 0 for
	// the end of the log.
	Events(ctx context.Context, from, to event.Offset, kinds []string, each func(line []byte) error) error
}

// Report is the result of Find.
type Report struct {
	Changes   []Change   `json:"changes"`   // oldest first
	Messages  int        `json:"messages"`  // lost posts, including edits
	Timelines []Timeline `json:"timelines"` // of the archive, apart from the pool's present one
	Gaps      []Gap      `json:"gaps"`
	Files     int        `json:"files"`      // that were read
	Skipped   []string   `json:"skipped"`    // files that are not named like those of a jsonl archive
	Damaged   []Damage   `json:"unreadable"` // files with lines that are no events
	Matched   bool       `json:"matched"`    // the archive and the pool share an event
	Complete  bool       `json:"complete"`   // there are no known or possible gaps, and nothing is unreadable
	// EndsEarly says that the pool has left a timeline, and the archive has none of its lost events.
	EndsEarly bool `json:"ends_early"`

	readsFrom event.Offset // files that end before it are not read
}

// Change is a lost event.
type Change struct {
	Timeline uint64          `json:"timeline"`
	Offset   event.Offset    `json:"offset"`
	At       string          `json:"at"`
	Topic    string          `json:"topic"`
	Kind     string          `json:"kind"`
	By       string          `json:"by"`
	Event    json.RawMessage `json:"event"` // the line of the archive
}

// Timeline says how far the archive has a timeline that the pool has left, or never had.
type Timeline struct {
	Timeline uint64       `json:"timeline"`
	LostFrom event.Offset `json:"lost_from"` // the first event that the pool lacks
	Last     event.Offset `json:"last"`      // the last event in the archive; less than LostFrom: it has no lost one
	LastAt   string       `json:"last_at"`
}

// Gap is a range of lost events that the archive lacks too.
type Gap struct {
	Timeline uint64       `json:"timeline"`
	First    event.Offset `json:"first"`
	Last     event.Offset `json:"last"`
}

// ErrOtherPool says that an archive has another history than the pool, before anything was lost.
var ErrOtherPool = errors.New("the archive is that of another pool")

// Find compares the jsonl files in some directories, or named one by one, with a pool.
func Find(ctx context.Context, pool Pool, paths []string) (*Report, error) {
	history, err := readHistory(ctx, pool)
	if err != nil {
		return nil, err
	}
	c := &comparison{history: history, branches: map[uint64]*branch{}, candidates: map[string]Change{},
		requestEnds: map[position]bool{}}
	report := &Report{Changes: []Change{}, Timelines: []Timeline{}, Gaps: []Gap{}}
	if err := report.readArchive(ctx, paths, c.add); err != nil {
		return nil, err
	}
	if report.Matched, err = c.match(ctx, pool); err != nil {
		return nil, err
	}
	if err := c.dropKept(ctx, pool); err != nil {
		return nil, err
	}
	for _, b := range c.branches {
		if err := b.findFork(ctx, pool); err != nil {
			return nil, err
		}
	}
	report.Changes = slices.AppendSeq(report.Changes, maps.Values(c.candidates))
	report.Changes = slices.DeleteFunc(report.Changes, c.erasesRequest)
	slices.SortFunc(report.Changes, func(a, b Change) int {
		return cmp.Or(cmp.Compare(a.Timeline, b.Timeline), cmp.Compare(a.Offset, b.Offset), cmp.Compare(a.At, b.At))
	})
	c.summarize(report)
	beginsAfterFork := c.oldest != nil && !report.Matched && c.rolledBack[c.oldest.Timeline]
	report.Complete = len(report.Gaps) == 0 && len(report.Damaged) == 0 && !beginsAfterFork
	hasLostEvents := slices.ContainsFunc(report.Timelines, func(t Timeline) bool { return t.Last >= t.LostFrom })
	report.EndsEarly = len(history.left) > 0 && !hasLostEvents && len(report.Changes) == 0
	return report, nil
}

// history is the path of a pool through its timelines.
type history struct {
	present uint64
	// left has the first offset of each earlier timeline that the pool lacks. Restores before format 0.5 stayed on
	// timeline 0, so the pool can have left its present timeline too.
	left map[uint64]event.Offset
	// rolledBack has the timelines that ended with a rollback. The pool notices one only after it has used offsets of
	// lost events again, so events before the offset in left may be lost too.
	rolledBack map[uint64]bool
}

func readHistory(ctx context.Context, pool Pool) (history, error) {
	h := history{left: map[uint64]event.Offset{}, rolledBack: map[uint64]bool{}}
	err := pool.Events(ctx, 0, 0, []string{event.KindPoolRecovered.String()}, func(raw []byte) error {
		e, err := parseLine(raw)
		if err != nil || !e.beginsTimeline() {
			return err
		}
		if _, again := h.left[h.present]; !again {
			h.left[h.present] = e.Offset
		}
		h.rolledBack[h.present] = e.RolledBack
		h.present = e.Timeline
		return nil
	})
	return h, err
}

// branch is what the archive has of a timeline that is not the pool's present one.
type branch struct {
	Timeline
	began  bool                  // LostFrom is certain
	posted map[event.Offset]bool // the lost events, and whether each is a post

	doubtful []doubtfulEvent // of a timeline that ended with a rollback, from before the pool noticed that
}

// comparison collects the lines of an archive, in any order and with any repetitions.
type comparison struct {
	history
	branches   map[uint64]*branch
	candidates map[string]Change // by chain value
	oldest     *line             // of the events that the pool should have

	requestEnds map[position]bool // the events that end a request for approval
}

// position says where an event is.
type position struct {
	timeline uint64
	offset   event.Offset
}

// erasesRequest reports whether a change only erases the commands of a request for approval that has just ended.
func (c *comparison) erasesRequest(change Change) bool {
	return change.Kind == event.KindTextsErased.String() && c.requestEnds[position{change.Timeline, change.Offset - 1}]
}

func endsRequest(kind string) bool {
	return kind == event.KindApprovalGiven.String() || kind == event.KindApprovalDropped.String()
}

func (c *comparison) add(e *line, raw []byte) {
	if endsRequest(e.Kind) {
		c.requestEnds[position{e.Timeline, e.Offset}] = true
	}
	lostFrom, left := c.left[e.Timeline]
	shared := left && e.Offset < lostFrom
	if (shared || !left && e.Timeline == c.present) && (c.oldest == nil || e.Offset < c.oldest.Offset) {
		c.oldest = e
	}
	if left || e.Timeline != c.present {
		c.addToBranch(e, shared)
	}
	if topic := topicOf(e); topic != "" && (!shared || c.rolledBack[e.Timeline]) {
		c.candidates[e.Chain] = Change{Timeline: e.Timeline, Offset: e.Offset, At: e.At, Topic: topic, Kind: e.Kind,
			By: e.By, Event: slices.Clone(raw)}
	}
}

func (c *comparison) addToBranch(e *line, shared bool) {
	b := c.branches[e.Timeline]
	if b == nil {
		b = &branch{Timeline: Timeline{Timeline: e.Timeline}, posted: map[event.Offset]bool{}}
		b.LostFrom, b.began = c.left[e.Timeline]
		c.branches[e.Timeline] = b
	}
	// If the pool was never on this timeline, its first delivery may also have events from before its start.
	if begins := e.beginsTimeline(); !b.began && (begins || b.LostFrom == 0 || e.Offset < b.LostFrom) {
		b.LostFrom, b.began = e.Offset, begins
	}
	if e.Offset >= b.Last {
		b.Last, b.LastAt = e.Offset, e.At
	}
	isPost := e.Kind == event.KindPosted.String() && e.Timeline != c.present
	if !shared {
		b.posted[e.Offset] = isPost
	} else if c.rolledBack[e.Timeline] {
		b.doubtful = append(b.doubtful, doubtfulEvent{e.Offset, chainSum(e), isPost})
	}
}

// match reports whether the archive has an event that the pool should have too. It is an error if the two differ,
// unless a rollback explains that: the archive may begin with a lost event whose offset the pool has used again.
// So the archive of another pool is noticed only if it begins before the lost events.
func (c *comparison) match(ctx context.Context, pool Pool) (matched bool, err error) {
	if c.oldest == nil {
		return false, nil
	}
	err = pool.Events(ctx, c.oldest.Offset, c.oldest.Offset, nil, func(raw []byte) error {
		e, err := parseLine(raw)
		if err != nil {
			return err
		}
		matched = e.Chain == c.oldest.Chain
		if !matched && !c.rolledBack[c.oldest.Timeline] {
			return fmt.Errorf("%w: its event %d differs from the pool's; give the archive of the pool that was "+
				"backed up, and check --dir", ErrOtherPool, e.Offset)
		}
		return nil
	})
	return matched, err
}

// dropKept removes the candidates that the pool has.
func (c *comparison) dropKept(ctx context.Context, pool Pool) error {
	var from event.Offset
	kinds := map[string]bool{}
	for _, change := range c.candidates {
		if _, known := event.ParseKind(change.Kind); known {
			from, kinds[change.Kind] = min(cmp.Or(from, change.Offset), change.Offset), true
		}
	}
	if len(kinds) == 0 {
		return nil
	}
	return pool.Events(ctx, from, 0, slices.Sorted(maps.Keys(kinds)), func(raw []byte) error {
		e, err := parseLine(raw)
		delete(c.candidates, e.Chain)
		return err
	})
}

// summarize adds the timelines, their gaps and the number of lost messages to a report.
func (c *comparison) summarize(r *Report) {
	for _, number := range slices.Sorted(maps.Keys(c.branches)) {
		b := c.branches[number]
		r.Timelines = append(r.Timelines, b.Timeline)
		next := b.LostFrom
		if !b.began && next > 1 { // nothing says where the timeline has begun
			r.Gaps = append(r.Gaps, Gap{number, 1, next - 1})
		}
		for _, offset := range slices.Sorted(maps.Keys(b.posted)) {
			if offset < b.LostFrom {
				continue
			}
			if offset > next {
				r.Gaps = append(r.Gaps, Gap{number, next, offset - 1})
			}
			if b.posted[offset] {
				r.Messages++
			}
			next = offset + 1
		}
	}
}
