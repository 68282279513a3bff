package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"parley/app/internal/config"
	"parley/internal/base/panics"
	"parley/internal/front/access/gate"
	"parley/internal/storage/destination"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// Schedule makes the backups of a pool while that is this node's duty. The backup itself says when the last one was
// made, so the next node goes on where this one was. "The leader" in this package includes its delegate.
type Schedule struct {
	Config  config.Backup
	Place   Place
	KeyFile string // with the pool's signing keys; empty: it has none
	Source  Source
	// Performs reports whether this node makes the backups: it is the leader, or the leader's delegate.
	Performs func() bool
	// Inspection returns the gate through which the node reads as Who.
	Inspection func() *gate.Inspection
	Who        chat.Origin
	MayPrune   func() error // as in Creating
	Logger     *slog.Logger
	Guard      *destination.Guard
	History    *History
	Private    bool   // no other node can reach the directory
	Data       string // the node's data directory

	attempting panics.PlainMutex // held during an attempt
	damaged    bool              // the next file must not build on the newest one; only attempts use it
	files      *Set              // at the last look, or nil; attempting guards it

	madeBackup  atomic.Bool // since the job has last reported a success
	watchFailed bool        // the last look of watchDestination; only that job uses it

	mu      panics.Mutex
	last    time.Time // of the last event in the newest whole backup that this node knows of
	err     error     // of the last attempt
	missing error     // why the destination could not be used at the last look
	left    error     // Set.Leftovers after the last attempt
	lacking error     // Shared.awaited of the last backup of this leader
	seen    Seen

	slot        time.Time     // of this leader's last scheduled attempt
	lookedAt    time.Time     // when missing was set
	nextListing time.Time     // zero: this leader has not looked at the files yet
	woken       chan struct{} // see wakeups
}

// attempt makes a backup, unless there is one from slot or later and nobody has asked for another.
func (s *Schedule) attempt(ctx context.Context, slot time.Time, asked *request) error {
	if err := s.takeTurn(ctx); err != nil {
		return err
	}
	defer s.attempting.Unlock()
	use := s.use()
	if err := s.prepare(ctx); err != nil {
		return err
	}
	set, err := s.open(ctx, &s.Place)
	if err != nil {
		return err
	}
	if asked != nil && asked.full && !s.damaged {
		if err := set.mayRequestFull(); err != nil {
			return err
		}
	}
	set.confirmMark = func() error { return use.Confirm(ctx) }
	made, err := s.addTo(ctx, *set, slot, asked)
	if gone := use.Confirm(ctx); gone != nil && (err == nil || destination.IsMissing(gone)) {
		return gone
	}
	if err == nil { // the mark must know of all that the backup has
		err = s.prepare(ctx)
	}
	var left error
	if s.Config.Keep > 0 {
		left = set.Leftovers()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.left, s.seen.OtherTimelines = left, set.otherNumbers()
	if !made.IsZero() {
		s.last = made
	}
	return err
}

// addTo is attempt for a destination that has its mark. It returns up to when the backup is whole, if it knows that.
func (s *Schedule) addTo(ctx context.Context, set Set, slot time.Time, asked *request) (made time.Time, err error) {
	failed := s.lastFailure()
	// After a failure the newest file may lack the files that users share.
	if last := set.Last(); last != nil && set.Gap() == nil && set.Truncated() == nil && failed == nil {
		if err := s.Source.Continues(last.To.String()); err != nil {
			return made, err
		}
		if !last.endsAfter(time.Now()) { // otherwise its age is not known
			made = last.end()
			if s.note(made); !made.Before(slot) && asked == nil {
				// A change of the leader or a restart may have come between the events and the shared files.
				unfinished, err := s.Source.hasShared(ctx, set.settled(), last.To.Event)
				if err != nil || !unfinished {
					return made, err
				}
			}
		}
	}
	c := &s.Config
	o := Creating{FullEvery: c.FullEvery, Keep: c.Keep, Full: s.damaged || asked != nil && asked.full}
	o.MayPrune, o.Requested = s.MayPrune, asked != nil
	if o.Lock, err = NewLock(c.PassphraseFile, c.Recipients); err != nil {
		return made, err
	}
	if o.Lock != nil && s.KeyFile != "" {
		if o.Keys, err = os.ReadFile(s.KeyFile); err != nil {
			return made, err
		}
	}
	read := s.Inspection()
	record := &chat.RecordRead{What: string(roles.BackupRun), Filter: asked.recordFor(s.Place.destination().String())}
	if err := read.Record(ctx, s.Who, record); err != nil {
		return made, err
	}
	o.Copy = func(after Mark, shared event.Offset, w io.Writer) error {
		from := ""
		if after.Entry > 0 {
			from = after.String()
		}
		return s.Source.Copy(ctx, from, &shared, recorded{w, ctx, read})
	}
	o.Continues = s.continues
	out, err := set.Create(o)
	if asked != nil {
		asked.created = out
	}
	if out.Spared > 0 {
		s.Logger.Warn("old files of the backup were kept, because they are not of this pool's history",
			"files", out.Spared)
	}
	for _, note := range out.Notes {
		s.Logger.Warn("a backup has a problem", "error", note)
	}
	s.damaged = errors.Is(err, errUnremoved) || s.damaged && out.Shared == nil
	if out.Name != "" && out.Shared != nil {
		s.mu.Lock()
		s.lacking = out.Shared.Shared.awaited()
		s.mu.Unlock()
		s.madeBackup.Store(true)
		made = out.end()
		if now := time.Now(); out.endsAfter(now) {
			made = now
		}
		s.Logger.Info("a backup was made", "file", out.Name, "bytes", out.Bytes, "shared_missing", out.Shared.Shared.Missing, "removed", len(out.Removed))
	}
	return made, err
}

// recorded is a writer for Copy that records the messages which come after the first record.
type recorded struct {
	io.Writer
	ctx  context.Context
	read *gate.Inspection
}

func (r recorded) UpTo(last event.Offset) error { return r.read.ShowUpTo(r.ctx, last) }

func (s *Schedule) note(last time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.last = last
}

// Last returns the time up to which the pool is backed up, as far as this node knows; zero if it knows of no backup.
func (s *Schedule) Last() time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.last
}

// Warning returns what needs attention although the last attempt of this leader has succeeded.
func (s *Schedule) Warning() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return errors.Join(s.lacking, s.left)
}

// Err returns why this node cannot use the destination, or why its last attempt as the leader has failed, or nil.
func (s *Schedule) Err() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.missing != nil {
		return fmt.Errorf("this node cannot make backups: %w", s.missing)
	}
	if s.err == nil {
		return nil
	}
	newest := ""
	if !s.last.IsZero() {
		newest = ", and the newest is of " + s.last.UTC().Format(time.RFC3339)
	}
	return fmt.Errorf("the backup to %s has failed%s: %w", &s.Place, newest, s.err)
}

// Collectors returns the metrics. They are 0 if s is nil.
func (s *Schedule) Collectors() []prometheus.Collector {
	if s == nil {
		s = new(Schedule)
	}
	return []prometheus.Collector{
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "parley_backup_last_success_timestamp_seconds",
			Help: "Unix time up to which the scheduled backup contains the log; 0: this node knows of none. " +
				"Current only on the node that makes the backups."},
			func() float64 { return float64(max(0, s.Last().Unix())) }),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "parley_backup_failing",
			Help: "1 if this node cannot use the destination of scheduled backups, or its last attempt has failed."},
			func() float64 {
				if s.Err() != nil {
					return 1
				}
				return 0
			}),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "parley_backup_interval_seconds",
			Help: "Time between two scheduled backups; 0: there are none."}, s.Config.Every.Seconds),
	}
}
