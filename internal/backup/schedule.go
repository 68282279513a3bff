package backup

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"parley/internal/base/wait"
	"parley/internal/doors/gate"
	"parley/internal/setup/config"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin"
)

// Schedule makes the backups of a pool while this node leads it. The backup itself says when the last one was made, so
// a new leader goes on where the old one was.
type Schedule struct {
	Config  config.Backup
	Place   Place
	KeyFile string // with the pool's signing keys; empty: it has none
	Source  admin.Backups
	Leads   func() bool
	// Inspection returns the gate through which the node reads as Who.
	Inspection func() *gate.Inspection
	Who        chat.Origin
	Logger     *slog.Logger

	mu   sync.Mutex
	last time.Time // of the last event in the newest whole backup that this node knows of
	err  error     // of the last attempt
}

// Pauses after failures. They double.
const (
	firstPause = 15 * time.Second
	lastPause  = time.Hour
)

// Run works until ctx ends.
func (s *Schedule) Run(ctx context.Context) {
	for range wait.NowAndTicks(ctx, time.Second) {
		if !s.Leads() {
			continue
		}
		term, end := context.WithCancel(ctx)
		var work sync.WaitGroup
		work.Go(func() { s.lead(term) })
		for s.Leads() && wait.Sleep(ctx, time.Second) == nil {
		}
		end()
		work.Wait()
		s.mu.Lock()
		s.err = nil // the next leader tells
		s.mu.Unlock()
	}
}

func (s *Schedule) lead(ctx context.Context) {
	for pause := time.Duration(0); ; {
		slot := s.Config.Slot(time.Now())
		err := s.attempt(ctx, slot)
		if ctx.Err() != nil {
			return
		}
		s.mu.Lock()
		s.err = err
		s.mu.Unlock()
		next := time.Until(slot.Add(s.Config.Every))
		if err == nil {
			pause = 0
		} else {
			pause = min(max(2*pause, firstPause), lastPause, s.Config.Every)
			next = pause
			s.Logger.Warn("a backup has failed; the node tries again", "to", s.Place.String(), "retry_in", pause, "error", err)
		}
		if wait.Sleep(ctx, next) != nil {
			return
		}
	}
}

// attempt makes a backup, unless there is one from slot or later.
func (s *Schedule) attempt(ctx context.Context, slot time.Time) error {
	set, err := s.Place.Open(ctx)
	if err != nil {
		return err
	}
	// After a failure the newest file may lack the files that users share.
	if last := set.Last(); last != nil && set.Gap() == nil && s.Err() == nil {
		if err := s.Source.Continues(last.To.String()); err != nil {
			return err
		}
		if s.note(last.end()); !last.end().Before(slot) {
			return nil
		}
	}
	c := &s.Config
	o := Creating{FullEvery: c.FullEvery, Keep: c.Keep}
	if o.Lock, err = NewLock(c.PassphraseFile, c.Recipients); err != nil {
		return err
	}
	if o.Lock != nil && s.KeyFile != "" {
		if o.Keys, err = os.ReadFile(s.KeyFile); err != nil {
			return err
		}
	}
	read := s.Inspection()
	if err := read.Record(ctx, s.Who, &chat.RecordRead{What: string(roles.BackupRun), Filter: "/backup"}); err != nil {
		return err
	}
	o.Copy = func(after Mark, shared event.Offset, w io.Writer) error {
		from := ""
		if after.Entry > 0 {
			from = after.String()
		}
		return s.Source.Copy(ctx, from, &shared, recorded{w, ctx, read})
	}
	out, err := set.Create(o)
	if out.Name != "" && out.Shared != nil {
		s.note(out.end())
		s.Logger.Info("a backup was made", "file", out.Name, "bytes", out.Bytes, "shared_missing", out.Shared.Shared.Missing, "removed", len(out.Removed))
	}
	return err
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

// Err returns why the last attempt of this leader has failed, or nil.
func (s *Schedule) Err() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.err == nil {
		return nil
	}
	newest := "none is known"
	if !s.last.IsZero() {
		newest = "the newest is of " + s.last.UTC().Format(time.RFC3339)
	}
	return fmt.Errorf("the backup to %s has failed, and %s: %w", &s.Place, newest, s.err)
}

// Collectors returns the metrics. They are 0 if s is nil.
func (s *Schedule) Collectors() []prometheus.Collector {
	if s == nil {
		s = new(Schedule)
	}
	return []prometheus.Collector{
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "parley_backup_last_success_timestamp_seconds",
			Help: "Up to when the scheduled backup has the log, as a Unix time; 0: this node knows of none. Only the leader keeps up."},
			func() float64 { return float64(max(0, s.Last().Unix())) }),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "parley_backup_interval_seconds",
			Help: "Time between two scheduled backups; 0: there are none."}, s.Config.Every.Seconds),
	}
}
