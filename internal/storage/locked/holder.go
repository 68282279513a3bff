package locked

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"parley/compliance"
	"parley/internal/rules/chatcmd"
	"parley/internal/text/plain"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// Holder makes the pool's legal holds reach the objects of one feed, also of a paused or removed feed. It runs on all
// nodes, so that each can report the status. Only the leader changes the bucket.
//
// It compares two sets of positions: those that the active holds cover (scope), and those whose objects the pool has
// given a legal hold (ledger). Only the difference causes requests, apart from a slow check of the ledger.
type Holder struct {
	Archive *Archive
	Feed    string
	Pool    compliance.Pool
	// MayRelease returns why the pool must delete nothing by itself now. Then no legal hold is removed either.
	MayRelease func() error
	// Rest is the least time between two passes for the same holds. It gathers deliveries, and paces new attempts.
	Rest time.Duration
	// CheckEvery is the time between two batches whose legal holds are read back. 0: none are.
	CheckEvery time.Duration

	status  atomic.Pointer[reported]
	sweptAt atomic.Pointer[time.Time]

	// Only Sync uses the other fields.
	scope     scope
	ledger    *ledger
	covered   [tracks]spans
	newest    Delivery     // of the feed
	retired   Delivery     // the last retired one. A later hold reaches what is left of them, and misses nothing
	unsealed  []Delivery   // whose proofs may not be stored yet
	hadBucket bool         // in any of its settings so far
	revision  event.Offset // of the feed, when hadBucket was found out
	epoch     event.Offset // of the holds for which covered was found out
	passEpoch event.Offset // of the holds in the last pass
	nextPass  time.Time

	checked    [tracks]event.Offset // the last position that was read back in turn; 0: none yet
	checkEpoch event.Offset         // of the holds in the last pass, even if it had nothing to do
	nextCheck  time.Time
	sweep      sweep

	indexUnchecked bool
}

// SetIndexUnchecked says before a Sync whether the index of the log is an unchecked copy. While it is, no legal hold is
// removed. Afterwards the holder forgets what it has learnt from the copy.
func (h *Holder) SetIndexUnchecked(unchecked bool) {
	if h.indexUnchecked && !unchecked {
		h.scope, h.ledger, h.newest, h.revision, h.sweep = scope{}, nil, Delivery{}, 0, sweep{}
	}
	h.indexUnchecked = unchecked
}

// HoldStatus says how far the legal holds have reached the objects of a feed. It is zero if no hold concerns them.
type HoldStatus struct {
	State   string // one of the constants below
	Files   uint64 // that the held deliveries have, without their proofs
	Missing uint64 // files and proofs that were gone when their legal hold was set or checked
	Problem string // what somebody must know or do
}

// The values of HoldStatus.State.
const (
	HoldsSetting      = "setting"
	HoldsSet          = "set"
	HoldsReleasing    = "releasing"
	HoldsReleaseWaits = "release_waits" // until deletion or the feed is resumed
)

// reported is a status, with the epoch of the holds that it is about.
type reported struct {
	HoldStatus
	epoch event.Offset
}

// Status returns the result of the last Sync. Any goroutine may call it.
func (h *Holder) Status() HoldStatus {
	last := h.status.Load()
	if last == nil {
		return HoldStatus{}
	}
	status := last.HoldStatus
	if status.State == HoldsSet && last.epoch != h.Pool.State().Holds().Epoch() {
		status.State = HoldsSetting // a new hold may cover more
	}
	return status
}

// errInterrupted ends a pass whose reasons are out of date, or whose steps cannot be recorded. The next Sync goes on.
var errInterrupted = errors.New("the pass was interrupted")

// Sync updates the status and, on the leader, the bucket. Failures of the bucket go into the log and the status.
func (h *Holder) Sync(ctx context.Context) error {
	s := h.Pool.State()
	fd, _ := s.Feed(h.Feed)
	if err := h.plan(ctx, s, &fd); err != nil {
		status := h.Status()
		status.Problem = fmt.Sprintf("the legal holds in its bucket cannot be checked: %v", err)
		h.status.Store(&reported{status, h.epoch})
		return err
	}
	if !h.hadBucket {
		return nil
	}
	if !h.Pool.IsLeader() {
		h.sweep = sweep{}
	}
	h.report()
	resting := h.epoch == h.passEpoch && h.Archive.Now().Before(h.nextPass)
	if resting || !h.Pool.IsLeader() || obstacle(s, &fd) != "" {
		return nil
	}
	before := h.ledger.last
	failed, err := h.pass(ctx)
	if failed || h.ledger.last != before || len(h.unheld(deliveredTrack)) > 0 {
		h.passEpoch, h.nextPass = h.epoch, h.Archive.Now().Add(h.Rest)
	}
	return err
}

// plan brings both sets of positions up to date. It reads only what is new.
func (h *Holder) plan(ctx context.Context, s *chat.State, fd *chat.Feed) error {
	if !h.hadBucket && fd.Revision > h.revision {
		err := each(ctx, h.Archive, h.revision+1, fd.Revision, func(_ *event.Envelope, set *event.FeedSet) error {
			h.hadBucket = h.hadBucket || set.Feed == h.Feed && Read(compliance.OptionsOf(&set.Info)).Bucket != ""
			return nil
		})
		if err != nil {
			return err
		}
		h.revision = fd.Revision
	}
	if !h.hadBucket {
		return nil
	}
	if h.ledger == nil || h.ledger.timeline != s.TimelineOffset() {
		h.ledger = newLedger(s.TimelineOffset())
	}
	if err := h.ledger.read(ctx, h.Archive, h.Feed, fd.HoldStep); err != nil || fd.At == 0 {
		return err
	}
	h.scope.findOriginals(s, h.Archive.Now(), h.Rest)
	covered, err := h.scope.covered(ctx, h.Archive, s, fd)
	if err != nil {
		return err
	}
	if len(covered[deliveredTrack]) > 0 && (h.newest.FeedReceipt == nil || h.newest.Last != fd.Receipt) {
		newest, err := h.Archive.deliveryOf(ctx, h.Feed, fd.Receipt)
		if err != nil {
			return err
		}
		if h.unsealed, err = h.mayLackProof(ctx, newest); err != nil {
			return err
		}
		h.newest = newest
	}
	if fd.Retired != 0 && (h.retired.FeedReceipt == nil || h.retired.Last != fd.Retired) {
		if h.retired, err = h.Archive.deliveryOf(ctx, h.Feed, fd.Retired); err != nil {
			return err
		}
	}
	h.covered, h.epoch = covered, s.Holds().Epoch()
	return nil
}

// unheld returns the positions that lack their legal hold, and uncovered those that need theirs no longer.
func (h *Holder) unheld(t track) spans    { return h.covered[t].minus(h.ledger.tracks[t].held...) }
func (h *Holder) uncovered(t track) spans { return h.ledger.tracks[t].claimed.minus(h.covered[t]...) }

// mayLackProof returns the deliveries whose proofs may not be stored yet. No cut begins before the proofs that are due,
// but a pause or a removal between the last two receipts makes one due for the previous delivery too.
func (h *Holder) mayLackProof(ctx context.Context, newest Delivery) ([]Delivery, error) {
	if newest.FeedReceipt == nil {
		return nil, nil
	}
	deliveries := []Delivery{newest}
	previous, err := h.Archive.deliveryOf(ctx, h.Feed, newest.First-1)
	if err != nil || previous.FeedReceipt == nil {
		return deliveries, err
	}
	kinds := auditindex.Kinds(event.KindFeedPaused, event.KindFeedRemoved)
	stops := h.Archive.Index.Find(previous.Offset, newest.Offset, auditindex.All{kinds})
	err = stops.Each(ctx, h.Archive.Log, func(e *event.Envelope) error {
		if stopsFeed(e, h.Feed) {
			deliveries = []Delivery{previous, newest}
		}
		return nil
	})
	return deliveries, err
}

func proofSpan(d Delivery) span { return span{proofPosition(d), proofPosition(d)} }

// obstacle returns why the pool must not change the legal holds of a feed's objects at all, or "".
func obstacle(s *chat.State, fd *chat.Feed) string {
	restored := placeOf(&fd.Last).timeline(fd.Name) < s.RestoreTimeline()
	if fd.Last.Lock.Bucket == "" { // the feed has left its bucket, so no folder names the timeline of its last delivery
		restored = s.RestoreTimeline() != 0 && fd.Receipt < s.TimelineOffset()
	}
	switch {
	case restored && fd.Paused: // the pool from whose backup this one was made may still run
		return fmt.Sprintf("the feed is paused since a restore; run `parley feed resume %s`", fd.Name)
	case restored && fd.Removed:
		return fmt.Sprintf("the feed has not delivered since a restore; create it again with `parley feed set %s`",
			fd.Name)
	}
	return ""
}

// report publishes the status.
func (h *Holder) report() {
	s := h.Pool.State()
	fd, _ := s.Feed(h.Feed)
	status := HoldStatus{Files: h.ledger.files, Missing: h.ledger.missing(proofPosition(h.retired))}
	stopped := obstacle(s, &fd)
	releasing := len(h.uncovered(deliveredTrack))+len(h.uncovered(sharedTrack)) > 0
	var problems []string
	switch {
	case h.isBehind(stopped == "" && h.ledger.failure.Failure == ""):
		status.State = HoldsSetting
		if stopped != "" {
			problems = append(problems, "legal holds do not reach the files in its bucket, because "+stopped)
		}
	case releasing && (stopped != "" || h.MayRelease() != nil):
		status.State = HoldsReleaseWaits
	case releasing:
		status.State = HoldsReleasing
	case len(h.covered[deliveredTrack]) > 0:
		status.State = HoldsSet
	}
	if f := &h.ledger.failure; f.Failure != "" && stopped == "" {
		problems = append(problems, fmt.Sprintf("the legal hold of %s in its bucket cannot be changed, "+
			"and the pool keeps trying: %s", plain.Count(f.Files, "file"), f.Failure))
	}
	if l := h.ledger; l.loss != "" && h.Archive.Now().Sub(l.lostAt.UTC()) < recently {
		problems = append(problems, l.loss+". The pool sets such holds again; find out who has removed them")
	}
	if since := h.sweep.unfinishedSince; !since.IsZero() && h.Archive.Now().Sub(since) > sweepOverdue {
		problems = append(problems, "the check of the S3 legal holds of files whose lock has ended began at "+
			since.UTC().Format(time.RFC3339)+", and has not finished")
	}
	if status.Missing > 0 {
		problems = append(problems, fmt.Sprintf("a legal hold covers %s, which its bucket no longer has; "+
			"`parley feed prove --feed %s --out DIR` names what is missing",
			plain.Count(status.Missing, "file"), h.Feed))
	}
	status.Problem = strings.Join(problems, ". Also: ")
	h.status.Store(&reported{status, h.epoch})
}

// restsPerDelivery is for how many rests a new delivery may wait for its legal hold, before the status shows it.
const restsPerDelivery = 3

// isBehind reports whether covered objects lack their legal hold. New deliveries that only wait for the next pass do
// not count, or a busy feed would never be done.
func (h *Holder) isBehind(working bool) bool {
	unheld := h.unheld(deliveredTrack).plus(h.unheld(sharedTrack)...)
	for _, d := range h.unsealed {
		unheld = unheld.minus(proofSpan(d))
	}
	if len(unheld) == 0 {
		return false
	}
	if !working || unheld[0].first <= h.epoch {
		return true
	}
	since, err := h.Archive.timeOf(unheld[0].first)
	return err != nil || h.Archive.Now().Sub(since.UTC()) >= restsPerDelivery*h.Rest
}

// record commits a step, and applies it to the ledger.
func (h *Holder) record(ctx context.Context, step event.FeedHoldChanged) error {
	step.Feed = h.Feed
	out, err := h.Pool.Submit(ctx, &chatcmd.ChangeFeedHold{Change: step, After: h.ledger.last, HoldEpoch: h.epoch})
	if err == nil {
		err = h.Archive.Log.WaitFor(ctx, out.Offset)
	}
	if err == nil {
		err = h.ledger.read(ctx, h.Archive, h.Feed, out.Offset)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", errInterrupted, err)
	}
	h.report()
	return nil
}
