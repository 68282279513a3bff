// Package scrub verifies the whole log again and again in the background, so that damage is found while other nodes
// still have a good copy. After a restart verification begins at the first event.
package scrub

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"parley/internal/base/shortage"
	"parley/internal/base/wait"
	"parley/log"
	"parley/log/event"
)

// Attribute keys.
const (
	keyEvents = "events"
	keyTook   = "took"
)

// Log is the part of *log.Log that the scrubber needs.
type Log interface {
	Head() log.Head
	// Scrub verifies the whole log on disk, and calls pause after every log.VerifyRun entries. Damage is of class
	// event.ErrCorrupt.
	Scrub(ctx context.Context, pause func(context.Context) error, progress func(done, total event.Offset)) (log.Verified, error)
}

var _ Log = (*log.Log)(nil)

// Config of Run.
type Config struct {
	Log     Log
	Every   time.Duration // minimum time for a pass over the log; the reading is spread over it
	Metrics *Metrics      // nil: none
	Logger  *slog.Logger  // nil: no log
}

// leastPause is the minimum pause between two reads, even if the scrubber is late.
const leastPause = 10 * time.Millisecond

// Pass checks the log once, which takes c.Every.
func Pass(ctx context.Context, c Config) error {
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.Metrics == nil {
		c.Metrics = NewMetrics()
	}
	err := pass(ctx, c)
	switch {
	case err == nil:
		return nil
	case shortage.Is(err):
		c.Logger.Warn("the check of the log was interrupted, and begins again", "error", err)
	case errors.Is(err, event.ErrCorrupt):
		c.Metrics.damaged.Set(1)
	}
	return fmt.Errorf("the check of the log has failed: %w", err)
}

// pass verifies the log once. It pauses before each part, and spreads the remaining time evenly over what is left to
// read.
func pass(ctx context.Context, c Config) error {
	began := time.Now()
	read := event.Index(0)
	pause := func(ctx context.Context) error {
		parts := time.Duration(1)
		if head := c.Log.Head().Index; head > read {
			parts += time.Duration((head - read + log.VerifyRun - 1) / log.VerifyRun)
		}
		read += log.VerifyRun
		return wait.Sleep(ctx, max((c.Every-time.Since(began))/parts, leastPause))
	}
	if _, err := c.Log.Scrub(ctx, pause, func(done, _ event.Offset) { c.Metrics.offset.Set(float64(done)) }); err != nil {
		return err
	}
	if err := wait.Sleep(ctx, c.Every-time.Since(began)); err != nil {
		return err
	}
	c.Metrics.passes.Inc()
	c.Logger.Info("the log was checked, and is not damaged", keyEvents, c.Log.Head().Offset, keyTook, time.Since(began).Round(time.Second))
	return nil
}

// Metrics has the scrubber's collectors.
type Metrics struct {
	offset, damaged prometheus.Gauge
	passes          prometheus.Counter
}

// NewMetrics makes the collectors.
func NewMetrics() *Metrics {
	return &Metrics{
		offset: prometheus.NewGauge(prometheus.GaugeOpts{Name: "parley_scrub_offset",
			Help: "Last event that this pass has verified."}),
		damaged: prometheus.NewGauge(prometheus.GaugeOpts{Name: "parley_scrub_damaged",
			Help: "1 after damage was found in the log. The node then stops."}),
		passes: prometheus.NewCounter(prometheus.CounterOpts{Name: "parley_scrub_passes_total",
			Help: "Complete checks of the audit log that found no damage."}),
	}
}

// Collectors returns the collectors to register.
func (m *Metrics) Collectors() []prometheus.Collector {
	return []prometheus.Collector{m.offset, m.damaged, m.passes}
}
