package retention

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"parley/internal/base/jobs"
	"parley/internal/views/reviews"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
)

// Attribute keys.
const (
	keyRoom = "room"
)

// Pool is the node, as this package uses it.
type Pool interface {
	Submit(ctx context.Context, c chat.Command) (chat.Outcome, error)
	State() *chat.State
	IsLeader() bool
}

// Config of Job.
type Config struct {
	Pool    Pool
	History History
	// KeptVersions finds the other versions of held messages.
	KeptVersions KeptVersions
	// Slowest returns the offset up to which all feeds have receipts.
	Slowest func() event.Offset
	Now     func() event.Time
	Every   time.Duration // between two passes
	Metrics *Metrics      // nil: none
	Logger  *slog.Logger  // nil: no log
	// Guard returns an error while nothing may be purged. A pass then waits for the end of that. nil: no guard.
	Guard func() error
	// ResolveHolds brings the holds with rooms up to date before a pass, which goes on after an error. It may be nil.
	ResolveHolds func(ctx context.Context, now event.Time) error
	// Unlogged finds the messages that are not in the history; nil: they are purged, but not counted.
	Unlogged Unlogged
	// Reviewed keeps the messages that reviews need. It must know the events of Pool.State. It may be nil.
	Reviewed Reviewed
	// Violations keeps the messages of violations until their release. It may be nil.
	Violations reviews.ViolationsAfter
}

// Job returns the row for a node's table of jobs that purges expired messages while the node leads.
func Job(c Config) jobs.Job {
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.Metrics == nil {
		c.Metrics = NewMetrics(c.Pool.State)
	}
	if c.Guard == nil {
		c.Guard = func() error { return nil }
	}
	if c.Violations == nil {
		c.Violations = func(context.Context, *chat.State, event.RoomID, event.Offset) ([]event.MessageRef, error) {
			return nil, nil
		}
	}
	r := &runner{Config: c}
	return jobs.Job{Name: "retention", Does: "removes expired messages",
		Every: c.Every, Retry: min(c.Every, time.Minute), HangsAfter: jobs.Never, LeaderOnly: true, Deletes: true,
		Confidential: true, Run: r.pass, Reset: r.forget}
}

// expiry has what decides which messages of a room have expired, and which of them are held.
type expiry struct {
	until    event.Time
	epoch    event.Offset // of the holds
	room     event.Offset // revision of the room
	imported uint64
	kept     event.Offset // the sum of the offsets of the violations
}

// looked describes when a room was read last, and what is left in it.
type looked struct {
	expiry
	limit         event.Offset // later messages had to wait for a feed or a review
	held, waiting int
	undelivered   int // those that wait for a feed. Only they are shown: the others would locate a report
}

type runner struct {
	Config
	rooms map[event.RoomID]looked
}

func (r *runner) forget() {
	r.rooms = nil
	r.Metrics.held.Set(0)
	r.Metrics.waiting.Set(0)
}

// pass reads all rooms once. It goes on after a room that fails, and returns the error of the last such room.
func (r *runner) pass(ctx context.Context) error {
	now := r.Now()
	var unresolved, unpurged error
	if r.ResolveHolds != nil {
		if err := r.ResolveHolds(ctx, now); err != nil {
			unresolved = fmt.Errorf("legal holds with rooms keep too much: %w", err)
		}
	}
	s := r.Pool.State()
	rooms := map[event.RoomID]looked{}
	held, waiting := 0, 0
	for room := range s.Rooms() {
		days := s.Retention(room.ID)
		if days == 0 || room.LastMessage == 0 {
			continue
		}
		at, err := r.purgeIfChanged(ctx, s, room, holds.ExpiredUpTo(now, days))
		if ctx.Err() != nil || err != nil && r.Guard() != nil {
			return err
		}
		if err != nil {
			unpurged = fmt.Errorf("room %s: %w", room.ID, err)
			continue
		}
		held, waiting = held+at.held, waiting+at.undelivered
		rooms[room.ID] = at
	}
	r.rooms = rooms
	r.Metrics.held.Set(float64(held))
	r.Metrics.waiting.Set(float64(waiting))
	r.Metrics.passes.Inc()
	return errors.Join(unresolved, unpurged)
}

// purgeIfChanged skips a room in which nothing can have become due since the last pass. A review can keep messages
// waiting for months.
func (r *runner) purgeIfChanged(ctx context.Context, s *chat.State, room chat.Room, until event.Time) (looked, error) {
	before := r.rooms[room.ID]
	violations, err := r.Violations(ctx, s, room.ID, 0)
	if err != nil {
		return looked{}, err
	}
	present := expiry{until: until, epoch: s.Holds().Epoch(), room: room.Revision,
		imported: s.Holds().Trail(room.ID).Imported}
	for _, violation := range violations {
		present.kept += violation.Offset
	}
	if present == before.expiry && before.waiting == 0 {
		return before, nil
	}
	receipts := r.Slowest()
	limit, err := r.Reviewed.Limit(ctx, room.ID, receipts)
	if err != nil {
		return looked{}, err
	}
	if present == before.expiry && limit == before.limit && (before.undelivered == 0 || limit == receipts) {
		return before, nil
	}
	p, err := r.purge(ctx, s, room, until, limit)
	if errors.Is(err, errNewReview) {
		return r.purgeIfChanged(ctx, s, room, until)
	}
	if IsOutdated(ctx, err) {
		return r.purgeIfChanged(ctx, r.Pool.State(), room, until)
	}
	found := looked{expiry: present, limit: limit, held: p.Held, waiting: p.Waiting}
	if err == nil && p.Waiting > 0 && limit < receipts {
		p, err = r.plan(ctx, s, room, until, receipts)
	}
	found.undelivered = p.Waiting
	return found, err
}

func (r *runner) plan(
	ctx context.Context, s *chat.State, room chat.Room, until event.Time, limit event.Offset,
) (Plan, error) {
	violations, err := r.Violations(ctx, s, room.ID, 0) // after the limit, which has the items that are being closed
	if err != nil {
		return Plan{}, err
	}
	p, err := LookAt(ctx, s, room, r.Now(), until, limit, r.History, r.KeptVersions, violations...)
	if err == nil && r.Unlogged != nil {
		err = p.CountUnlogged(ctx, s, room.ID, limit, r.Unlogged)
	}
	return p, err
}

// errNewReview says that a plan includes a message which a review needs by now. It must not be logged.
var errNewReview = errors.New("the purge must be planned again")

// purge purges the expired messages of a room up to an offset.
func (r *runner) purge(
	ctx context.Context, s *chat.State, room chat.Room, until event.Time, limit event.Offset,
) (Plan, error) {
	p, err := r.plan(ctx, s, room, until, limit)
	if err != nil {
		return p, err
	}
	for _, c := range p.Commands {
		if err := r.submit(ctx, c, s.Offset()); err != nil {
			return p, err
		}
	}
	if p.Due > 0 {
		r.Metrics.purged.Add(float64(p.Due))
		r.Logger.Info("expired messages were removed", keyRoom, string(room.ID)) // a count could locate a report
	}
	return p, nil
}

// submit asks the guard and the reviews again, because a pass can take minutes.
func (r *runner) submit(ctx context.Context, c *chat.PurgeMessages, planned event.Offset) error {
	if err := r.Guard(); err != nil {
		return err
	}
	guard := reviews.Guard{State: r.Pool.State, ReviewedUpTo: r.Reviewed, Violations: r.Violations}
	isNeeded, err := guard.SubmitPurge(ctx, c, planned, func() error {
		_, err := r.Pool.Submit(ctx, c)
		return err
	})
	if isNeeded {
		return errNewReview
	}
	return err
}

// Metrics has the collectors of a node.
type Metrics struct {
	purged, passes prometheus.Counter
	held, waiting  prometheus.Gauge
	holds          prometheus.Collector
}

// NewMetrics makes the collectors. state returns the state with the holds.
func NewMetrics(state func() *chat.State) *Metrics {
	counter := func(name, help string) prometheus.Counter {
		return prometheus.NewCounter(prometheus.CounterOpts{Name: "parley_retention_" + name, Help: help})
	}
	gauge := func(name, help string) prometheus.Gauge {
		return prometheus.NewGauge(prometheus.GaugeOpts{Name: "parley_retention_" + name, Help: help})
	}
	return &Metrics{
		purged: counter("purged_messages_total", "Expired messages that this node has purged as the leader."),
		passes: counter("passes_total", "Passes over all rooms by this node as the leader."),
		held: gauge("held_messages", "Expired messages kept by legal holds or an earlier minimum retention, "+
			"as of the leader's last pass; 0 on other nodes."),
		waiting: gauge("waiting_messages", "Expired messages that wait for a feed, "+
			"as of the leader's last pass; 0 on other nodes."),
		holds: prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "parley_retention_holds", Help: "Active legal holds."}, func() float64 {
			n := 0
			for h := range state().Holds().All() {
				if !h.Released {
					n++
				}
			}
			return float64(n)
		}),
	}
}

// Collectors returns the collectors to register.
func (m *Metrics) Collectors() []prometheus.Collector {
	return []prometheus.Collector{m.purged, m.passes, m.held, m.waiting, m.holds}
}
