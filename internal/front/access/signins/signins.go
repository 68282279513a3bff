// Package signins writes into the log what a node knows of sign-ins and no client waits for: the refused ones, summed up, and
// the connections that have ended. All doors of a node share one Recorder.
package signins

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"time"
	"unicode"

	"github.com/prometheus/client_golang/prometheus"

	"parley/internal/base/jobs"
	"parley/internal/base/panics"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
)

// Pool is the pool as this node sees it.
type Pool interface {
	// Submit gives a command to the leader, in the order of the calls. It calls done once, never from within Submit.
	Submit(r chat.Request, done func(chat.Outcome, error))
	// State returns the newest snapshot of this node.
	State() *chat.State
}

// The first refusal after a quiet time is recorded at once. While refusals go on, the pause between two events grows.
const (
	firstPause = time.Second
	lastPause  = time.Minute
)

// A sum names the address in its first rows, and only the account in the next ones. The rest of chat.MaxAttempts is enough for
// a row of each door and cause.
const (
	rowsWithAddress = 80
	rowsWithUser    = 160
)

// maxWaiting is how many sources that must wait are logged for each sum.
const maxWaiting = 10

// Recorder collects until its jobs record. Its methods never wait for the pool. A nil Recorder records nothing.
type Recorder struct {
	lastRefused atomic.Bool // the pool has refused the last command

	node   event.NodeID
	pool   Pool
	logger *slog.Logger
	metric *prometheus.CounterVec

	mu          panics.Mutex
	refused     map[event.Attempts]uint64 // the keys have no count
	first, last time.Time
	waiting     []string // addresses whose pause was logged since the last sum
	closed      []chat.SignOut
	id          event.CommandID // of the summary that refused will become
	unsent      []summary       // they may not have been committed, and are sent again with the same id
	unsaved     bool            // refused or unsent differs from the file

	file       string // empty: nothing outlasts the process
	saving     panics.PlainMutex
	saveFailed bool // the last time

	busy  chan struct{} // has an element while something is recorded, and guards what follows
	pause time.Duration
	next  time.Time // no sum is made before
}

// New returns a recorder for a node.
func New(node event.NodeID, pool Pool, logger *slog.Logger) *Recorder {
	metric := prometheus.NewCounterVec(prometheus.CounterOpts{Name: "parley_sign_ins_refused_total",
		Help: "Refused sign-ins, by client type (door) and cause."}, []string{"door", "cause"})
	for _, door := range []event.Door{event.DoorPage, event.DoorProvider, event.DoorBot, event.DoorSIP, event.DoorAdmin} {
		metric.WithLabelValues(string(door), string(event.CauseWrong)) // a rate needs the 0 before the first refusal
	}
	return &Recorder{node: node, pool: pool, logger: logger, metric: metric, refused: map[event.Attempts]uint64{}, busy: make(chan struct{}, 1)}
}

// Collectors returns the metrics, to be registered.
func (r *Recorder) Collectors() []prometheus.Collector { return []prometheus.Collector{r.metric} }

// Address returns the IP address in "host:port" or "host", and an empty text if there is none.
func Address(remote string) string {
	if host, _, err := net.SplitHostPort(remote); err == nil {
		remote = host
	}
	ip, err := netip.ParseAddr(remote)
	if err != nil {
		return ""
	}
	return ip.Unmap().WithZone("").String()
}

// Client returns a user agent in the form that chat.SignIn accepts.
func Client(agent string) string {
	agent = plain.Truncate(agent, chat.MaxClientBytes)
	return strings.Clone(strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, agent))
}

// KerberosCommandID returns the id of the command that signs in with a Kerberos token, or zero without a token. The
// pool takes a command once, so it recognises a token that is replayed at another node or after a restart.
func KerberosCommandID(tokenID string) event.CommandID {
	if tokenID == "" {
		return event.CommandID{}
	}
	return chat.HashID("kerberos token", tokenID)
}

// Refused counts a refused sign-in. typed is whom the client claimed to be. It is kept only if it is an account, because people
// type passwords there. remote is as for Address.
func (r *Recorder) Refused(door event.Door, cause event.Cause, typed event.Principal, remote string) {
	if r == nil {
		return
	}
	r.metric.WithLabelValues(string(door), string(cause)).Inc()
	account, _ := r.pool.State().User(typed)
	row := event.Attempts{User: account.URI, Door: door, Cause: cause, Address: Address(remote)}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.last = time.Now(); len(r.refused) == 0 {
		r.first = r.last
		_, _ = rand.Read(r.id[:]) // it never fails
	}
	r.unsaved = true
	if cause == event.CausePaused && len(r.waiting) < maxWaiting && !slices.Contains(r.waiting, row.Address) {
		r.waiting = append(r.waiting, row.Address)
		r.logger.Warn("a source must wait after too many wrong passwords; if it is a proxy, list it in trusted_proxies", slog.String("source", row.Address), slog.String("door", string(door)))
	}
	if r.refused[row] == 0 && len(r.refused) >= rowsWithAddress {
		row.Address = ""
	}
	if r.refused[row] == 0 && len(r.refused) >= rowsWithUser {
		row.User = ""
	}
	r.refused[row]++
}

// Closed ends a SIP sign-in whose connection or registration has ended, as soon as the pool can. Call it after the command
// chat.SignIn was submitted, whatever its outcome.
func (r *Recorder) Closed(user event.Principal, id event.SignInID) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.closed = append(r.closed, chat.SignOut{User: user, ID: string(id)})
}

// Jobs returns the recorder's rows for a node's table of jobs. There are two, because recording may wait for a leader.
func (r *Recorder) Jobs() []jobs.Job {
	record := func(ctx context.Context) error {
		r.record(ctx, time.Now(), false)
		return nil
	}
	return []jobs.Job{
		{Name: "sign-in-records", Does: "records refused and ended sign-ins", Every: firstPause / 4,
			Run: record, Problem: r.problem},
		{Name: "sign-in-file", Does: "keeps refused sign-ins on disk until they are recorded", Every: firstPause / 4,
			Run: func(context.Context) error { return r.save() }},
	}
}

func (r *Recorder) problem() error {
	if r.lastRefused.Load() {
		return errors.New("the pool has refused the last record; the server log of the node has the cause")
	}
	return nil
}

// Flush records what was collected without a pause, for a node that stops.
func (r *Recorder) Flush(ctx context.Context) {
	r.record(ctx, time.Now(), true)
	if err := r.save(); err != nil {
		r.logger.Warn("refused sign-ins that are not recorded yet are lost", "file", r.file, "error", err)
	}
}

func (r *Recorder) record(ctx context.Context, now time.Time, atOnce bool) {
	select {
	case r.busy <- struct{}{}:
		defer func() { <-r.busy }()
	case <-ctx.Done():
		return
	}
	for r.recordClosed(ctx) {
	}
	if !r.sendSummaries(ctx) || now.Before(r.next) && !atOnce || !r.endSummary() {
		return
	}
	if now.Sub(r.next) >= lastPause {
		r.pause = 0
	}
	r.pause = min(max(4*r.pause, firstPause), lastPause)
	r.next = now.Add(r.pause)
	r.sendSummaries(ctx)
}

// sendSummaries reports whether the pool has answered all summaries.
func (r *Recorder) sendSummaries(ctx context.Context) bool {
	if st := r.pool.State(); st.Offset() == 0 || st.Outdated() { // a refusal would lose those that the file had
		return false
	}
	r.mu.Lock()
	unsent := r.unsent
	r.mu.Unlock()
	for _, sum := range unsent {
		request := r.request(&sum.Refusals)
		request.ID = sum.ID
		if !r.submit(ctx, request) {
			return false
		}
		r.mu.Lock()
		r.unsent, r.unsaved = r.unsent[1:], true
		r.mu.Unlock()
	}
	return true
}

// recordClosed ends as many closed sign-ins as one command can, and reports whether it should be called again.
func (r *Recorder) recordClosed(ctx context.Context) bool {
	r.mu.Lock()
	some := slices.Clone(r.closed[:min(len(r.closed), chat.MaxClosed)])
	r.mu.Unlock()
	if len(some) == 0 || !r.submit(ctx, r.request(&chat.CloseSignIns{SignIns: some})) {
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed = r.closed[len(some):]; len(r.closed) == 0 {
		r.closed = nil
	}
	return len(some) == chat.MaxClosed
}

// endSummary adds the refusals that were counted to the unsent summaries, and reports whether there were any.
func (r *Recorder) endSummary() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.refused) == 0 {
		return false
	}
	r.unsent, r.waiting = append(r.unsent, r.summarise()), nil
	clear(r.refused)
	return true
}

// summarise returns the refusals that were counted. The caller holds mu.
func (r *Recorder) summarise() summary {
	rows := slices.SortedFunc(maps.Keys(r.refused), func(a, b event.Attempts) int {
		return cmp.Or(cmp.Compare(a.User, b.User), cmp.Compare(a.Door, b.Door), cmp.Compare(a.Cause, b.Cause), cmp.Compare(a.Address, b.Address))
	})
	for i, row := range rows {
		rows[i].Count = r.refused[row]
	}
	first, last := event.Time(r.first.UnixNano()), event.Time(r.last.UnixNano())
	return summary{r.id, chat.RecordRefusedSignIns{First: first, Last: last, Attempts: rows}}
}

func (r *Recorder) request(c chat.Command) chat.Request {
	return chat.Request{Origin: chat.Origin{By: event.NodePrincipal(r.node), Node: r.node}.AsPool(), Command: c}
}

// submit gives a command to the pool. It returns false if the command should be given again later.
func (r *Recorder) submit(ctx context.Context, req chat.Request) bool {
	done := make(chan error, 1)
	r.pool.Submit(req, func(_ chat.Outcome, err error) { done <- err })
	select {
	case <-ctx.Done():
		return false
	case err := <-done:
		if errors.Is(err, chat.ErrUnavailable) {
			return false
		}
		if err != nil {
			r.logger.Error("sign-ins could not be recorded", slog.String("error", err.Error()))
		}
		r.lastRefused.Store(err != nil)
		return true
	}
}
