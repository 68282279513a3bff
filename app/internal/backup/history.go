package backup

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"parley/internal/admin/adminapi"
	"parley/internal/base/panics"
	"parley/internal/views/auditindex"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat/roles"
)

// History finds the backups of a pool in its log, which records each one as a read when it begins.
type History struct {
	Log   *log.Log
	Index *auditindex.Index // of Log; it may be nil

	known atomic.Pointer[adminapi.BackupRun] // last, for those who cannot wait

	lastScheduled atomic.Pointer[scheduledRun] // since the pool was formed or restored

	mu      panics.Mutex
	read    event.Offset                  // the log up to here
	last    adminapi.BackupRun            // since the pool was formed or restored
	byPlace map[string]adminapi.BackupRun // also of the pool from whose backup this one was made

	timeline, restore, idFloor uint64 // as in destination.Position
	paused                     bool   // automatic deletion is paused
	trial                      bool   // the pool is a trial copy
}

// scheduledRun is the record of a backup that a node has begun.
type scheduledRun struct {
	by     event.Principal
	offset event.Offset
}

// requestFor returns how the log records a scheduled backup: like the request of `backup create`.
func requestFor(place string) string { return "/backup?" + url.Values{"to": {place}}.Encode() }

// Last returns the last backup to a destination, or with "" the last one of this pool. It is zero if there was none.
func (h *History) Last(ctx context.Context, place string) (adminapi.BackupRun, error) {
	h.mu.LockLong()
	defer h.mu.Unlock()
	err := h.follow(ctx)
	if place == "" {
		return h.last, err
	}
	return h.byPlace[place], err
}

// LastOfPool returns the last backup of this pool. timelineBegan is the first event of the present timeline, or 0.
// If that is a restore, it does not read the earlier events, which takes long while their index is being built.
func (h *History) LastOfPool(ctx context.Context, timelineBegan event.Offset) (adminapi.BackupRun, error) {
	first, err := h.Log.Read(timelineBegan, 1)
	if err != nil || len(first) == 0 {
		return adminapi.BackupRun{}, err
	}
	if recovered, ok := first[0].Event.(*event.PoolRecovered); ok && recovered.NewPool() {
		return (&History{Log: h.Log, Index: h.Index, read: timelineBegan}).Last(ctx, "")
	}
	return h.Last(ctx, "")
}

// Pool returns which pool has the log, and on which timeline it is. After an error the result is that for the events
// before the error.
func (h *History) Pool(ctx context.Context) (adminapi.BackupPool, error) {
	h.mu.LockLong()
	defer h.mu.Unlock()
	unread := h.follow(ctx)
	pool := adminapi.BackupPool{Timeline: h.timeline, Restore: h.restore, IDFloor: h.idFloor, Trial: h.trial}
	var err error
	pool.ID, pool.Domain, err = PoolID(h.Log)
	return pool, errors.Join(unread, err)
}

// PoolID returns what tells a pool from all others, except those that were restored from its backups, and its domain.
// Both are empty while the log is empty.
func PoolID(l *log.Log) (id, domain string, err error) {
	first, err := l.Read(1, 1)
	if err != nil || len(first) == 0 {
		return "", "", err
	}
	if formed, ok := first[0].Event.(*event.PoolFormed); ok {
		domain = formed.Domain
	}
	return first[0].Chain.String(), domain, nil
}

func (h *History) refreshKnown(ctx context.Context) error {
	run, err := h.Last(ctx, "")
	if err != nil {
		h.known.Store(nil)
		return err
	}
	h.known.Store(&run)
	return nil
}

// Known returns the last backup of this pool without waiting, or nil while the log has not been read.
func (h *History) Known() *adminapi.BackupRun { return h.known.Load() }

var lastStarted = prometheus.NewDesc("parley_backup_last_started_timestamp_seconds",
	"When the last backup of this pool began, on a schedule or by hand, as a Unix time; 0: the log records none.",
	nil, nil)

// Describe implements prometheus.Collector.
func (h *History) Describe(out chan<- *prometheus.Desc) { out <- lastStarted }

// Collect implements prometheus.Collector.
func (h *History) Collect(out chan<- prometheus.Metric) {
	if run := h.Known(); run != nil {
		out <- prometheus.MustNewConstMetric(lastStarted, prometheus.GaugeValue, float64(run.At))
	}
}

func (h *History) follow(ctx context.Context) error {
	if h.byPlace == nil {
		h.byPlace = map[string]adminapi.BackupRun{}
	}
	head := h.Log.Head().Offset
	if head <= h.read {
		return nil
	}
	kinds := auditindex.Kinds(event.KindAdminRead, event.KindPoolRecovered, event.KindDeletionPaused,
		event.KindPoolResumed)
	events := h.Index.Find(h.read+1, head, auditindex.All{kinds})
	err := events.Each(ctx, h.Log, func(e *event.Envelope) error {
		h.add(e)
		h.read = e.Offset
		return nil
	})
	if err != nil {
		return fmt.Errorf("cannot find the earlier backups in the log: %w", err)
	}
	h.read = max(h.read, head)
	return nil
}

func (h *History) add(e *event.Envelope) {
	h.paused = pausedAfter(e, h.paused)
	if recovered, ok := e.Event.(*event.PoolRecovered); ok {
		h.addRecovery(recovered)
	}
	read, ok := e.Event.(*event.AdminRead)
	if !ok || read.What != string(roles.BackupRun) {
		return
	}
	_, query, _ := strings.Cut(read.Filter, "?")
	params, _ := url.ParseQuery(query) // what cannot be read names no destination
	h.last = adminapi.BackupRun{At: e.At.UTC().Unix(), By: e.By, To: params.Get("to"), Anchor: params.Get("anchor")}
	if h.last.To != "" {
		h.byPlace[h.last.To] = h.last
	}
	if strings.HasPrefix(string(e.By), string(event.NodePrincipal(""))) {
		h.lastScheduled.Store(&scheduledRun{by: e.By, offset: e.Offset})
	}
}

func (h *History) addRecovery(recovered *event.PoolRecovered) {
	if recovered.NewPool() {
		h.last = adminapi.BackupRun{}
		h.trial = BeginsTrial(recovered)
		h.lastScheduled.Store(nil)
	}
	h.timeline, h.idFloor = max(h.timeline, recovered.Timeline), max(h.idFloor, recovered.IDFloor)
	if recovered.IsRestore() {
		h.restore = max(h.restore, recovered.Timeline)
	}
}
