// Package deletion has the one guard for all that a pool deletes by itself: expired messages, unused files and old
// backups.
//
// Two things hold deletion back. A pause is in the audit log, and lasts until `parley pool resume`. An objection is a
// condition of this node, such as a setting on which the nodes disagree, and ends with that condition.
package deletion

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"parley/internal/base/panics"
	"parley/internal/base/symptom"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/ops"
)

// Guard says whether the pool may delete something by itself.
type Guard struct {
	// Current reports whether State has all that was committed when the node started.
	Current func() bool
	State   func() *chat.State
	// Objections return why nothing may be deleted now, in one line with the next step. One that cannot tell yet
	// returns an ops.Unchecked, which holds deletion back without a warning. They are called often, and must not block.
	Objections []func() error

	mu       panics.Mutex
	objected *Start // when an objection was first seen; nil: there is none
}

// Start is the position in the audit log at which a pause has begun.
type Start struct {
	Offset event.Offset
	At     event.Time
}

// AlsoSeparator precedes each further objection in the error of Check.
const AlsoSeparator = ". Also: "

const errBehind = ops.Unchecked("the node has not caught up with the pool yet")

// Check returns nil if the pool may delete by itself now. Otherwise it says why not, and what to do. The error is an
// ops.Unchecked if the only reason is that something is not known yet.
func (g *Guard) Check() error {
	if !g.Current() {
		return errBehind
	}
	reasons, unknown := g.objections()
	if s := g.State(); len(s.DeletionPauses()) > 0 {
		reasons = append([]error{pausesProblem(s)}, reasons...)
	}
	if len(reasons) == 0 {
		return unknown
	}
	const paused = "automatic deletion is paused: "
	parts := make([]error, len(reasons))
	for i, reason := range reasons {
		parts[i] = fmt.Errorf(paused+"%w", reason)
	}
	return symptom.Summary(paused+strings.Join(texts(reasons), AlsoSeparator), parts...)
}

func texts(errs []error) (out []string) {
	for _, err := range errs {
		out = append(out, err.Error())
	}
	return out
}

// pausesProblem describes the pauses in the log. Those by a clock cannot be ended while the clock is wrong.
func pausesProblem(s *chat.State) error {
	err := errors.New(describePauses(s))
	hasOtherCause := func(p chat.DeletionPause) bool { return p.Cause != event.PausedByClock }
	if slices.ContainsFunc(s.DeletionPauses(), hasOtherCause) {
		return err
	}
	return symptom.Tag(err, symptom.About{Follows: "clock"})
}

// PausedSince reports whether Check fails, and since when. Later removals were made through a node without an
// objection, or by release 0.7, so what belongs to them may still be deleted.
func (g *Guard) PausedSince() (since Start, paused bool) {
	if !g.Current() {
		return Start{math.MaxInt64, math.MaxInt64}, true
	}
	_, _ = g.objections() // it updates g.objected
	g.mu.Lock()
	objected := g.objected
	g.mu.Unlock()
	// The state is read last, because an objection can turn into a pause at any moment.
	if pauses := g.State().DeletionPauses(); len(pauses) > 0 {
		return Start{pauses[0].Offset, pauses[0].Since}, true
	}
	if objected == nil {
		return Start{}, false
	}
	return *objected, true
}

// Objecting returns what holds deletion back on this node, apart from the pauses in the log.
func (g *Guard) Objecting() []string {
	if !g.Current() {
		return []string{string(errBehind)}
	}
	reasons, unknown := g.objections()
	if len(reasons) == 0 && unknown != nil {
		return []string{unknown.Error()}
	}
	return texts(reasons)
}

// Collector returns the guard's metric.
func (g *Guard) Collector() prometheus.Collector {
	options := prometheus.GaugeOpts{Name: "parley_deletion_paused",
		Help: "1 while retention, the removal of unused files and the pruning of backups are paused."}
	return prometheus.NewGaugeFunc(options, func() float64 {
		if err := g.Check(); err == nil || errors.As(err, new(ops.Unchecked)) {
			return 0
		}
		return 1
	})
}

// objections returns the objections, and the first one that cannot tell yet.
func (g *Guard) objections() (reasons []error, unknown error) {
	for _, object := range g.Objections {
		switch err := object(); {
		case err == nil:
		case !errors.As(err, new(ops.Unchecked)):
			reasons = append(reasons, err)
		case unknown == nil:
			unknown = err
		}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if len(reasons) == 0 && unknown == nil {
		g.objected = nil
	} else if g.objected == nil {
		s := g.State()
		g.objected = &Start{s.Offset(), s.At()}
	}
	return reasons, unknown
}

func describePauses(s *chat.State) string {
	var causes []string
	for _, p := range s.DeletionPauses() {
		causes = append(causes, Describe(p))
	}
	text := strings.Join(causes, "; ") + ". Then run `parley pool resume`; --what-if shows what is due"
	if s.Closed() {
		text += ". Until then the pool is closed, and admits only people with a role"
	}
	return text
}

// Describe says what has caused a pause, and what to check before it is ended.
func Describe(p chat.DeletionPause) string {
	const repeat = "repeat the legal holds and other changes that were lost (`parley log lost ARCHIVE`)"
	what, check := string(p.Cause), "find the cause"
	switch p.Cause {
	case event.PausedByRestore:
		what, check = "the pool was restored from a backup", "let `parley pool resume` apply the lost changes"
	case event.PausedByRecovery:
		what, check = "the pool was recovered without a majority of its voters", repeat
	case event.PausedByRollback:
		what, check = "the pool was found on an old copy of its data", repeat
	case event.PausedByClock:
		what, check = "the clock has leapt", "check the clocks of all nodes"
		if _, isGap := Gap(p.Detail); isGap {
			what, check = "the pool has recorded nothing for a long time", "check that the nodes show today's date"
		}
	}
	when := time.Unix(0, int64(p.Since)).UTC().Format(time.RFC3339)
	if p.Detail != "" {
		when += ": " + p.Detail
	}
	return fmt.Sprintf("%s (%s), so %s", what, when, check)
}
