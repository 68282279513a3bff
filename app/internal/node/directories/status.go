package directories

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"parley/app/internal/importer/dirsync"
	"parley/internal/admin/adminapi"
	"parley/internal/base/panics"
	"parley/projections/chat"
)

// note remembers and logs the end of a sync. p is nil if it has not got as far as a plan.
func (r *Runner) note(name string, p *planned, err error) {
	before := r.Runs()[name]
	now := before
	now.LastRun, now.LastError, now.Confirm = time.Now().UTC(), "", ""
	now.UnavailableServers = nil
	var out adminapi.DirectoryRun
	if p != nil {
		out = p.Report
		now.Pending = p.Pending
		now.FilterDoubt, now.Uncounted, now.NoAddresses = out.FilterDoubt, out.Uncounted, out.NoAddresses
		now.FilteredEnabled, now.KeptAccess = out.FilteredEnabled, out.KeptAccess
		now.Entries, now.Members = out.Entries, out.Members
		now.Unresolved, now.UnknownState = out.Unresolved, out.UnknownState
		now.UnavailableServers = out.UnavailableServers
	}
	switch {
	case err != nil:
		now.LastError = err.Error()
	case out.Stopped:
		now.LastError, now.Confirm = out.Question(), out.Confirm
	default:
		now.LastGoodRun = now.LastRun
		now.Accounts, now.Groups, now.Units = out.Accounts, out.Groups, out.Units
		now.Odd, now.SetAside = out.Odd, out.SetAside
	}
	r.learn(name, now)
	r.keepIncomplete(name, p, before.LastRun, now.LastRun)
	_ = r.save() // Share repeats it, and reports a failure
	if out.Meanwhile != nil && out.Offset != 0 {
		r.Logger.Info("a directory sync has applied the changes that are not in question", "directory", name,
			"changes", out.Meanwhile.String())
	}
	if out.Offset != 0 && len(out.Walls) > 0 {
		r.Logger.Warn("a directory sync concerns information barriers", "directory", name, "walls", out.Walls)
	}
	if out.Offset != 0 && len(out.Coverage) > 0 {
		r.Logger.Warn("a directory sync has lowered compliance coverage", "directory", name, "coverage", out.Coverage)
	}
	if out.Offset != 0 && len(out.Duplicates) > 0 {
		r.Logger.Warn("a directory sync may have given somebody a second account", "directory", name,
			"duplicates", out.Duplicates)
	}
	if out.Offset != 0 && len(out.Tokens) > 0 {
		r.Logger.Warn("a directory sync shuts out the issuer of tokens", "directory", name, "tokens", out.Tokens)
	}
	switch {
	case now.LastError != "" && now.LastError != before.LastError:
		r.Logger.Warn("a directory sync has failed or stopped", "directory", name, "error", now.LastError)
	case now.LastError == "" && (out.Changed > 0 || out.Odd != before.Odd || before.LastError != ""):
		r.Logger.Info("the pool agrees with a directory", "directory", name, "events", out.Changed, "set_aside", out.Odd)
	}
}

// incompleteGroups are the groups with unknown members that this node has found in a directory.
type incompleteGroups struct {
	groups  []dirsync.IncompleteGroup
	lastRun time.Time // they are outdated once another node has made a later sync
}

// keepIncomplete remembers the incomplete groups of a sync that has ended now. One that has read nothing keeps those
// of the sync before.
func (r *Runner) keepIncomplete(name string, p *planned, before, now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	known, ok := r.incomplete[name]
	if p != nil {
		known.groups = p.Incomplete
	} else if !ok || !known.lastRun.Equal(before) {
		return
	}
	known.lastRun = now
	if r.incomplete == nil {
		r.incomplete = map[string]incompleteGroups{}
	}
	r.incomplete[name] = known
}

// learn keeps the newer of two reports, with the newest good sync and the suspect tokens of both.
func (r *Runner) learn(name string, heard adminapi.LastRuns) {
	r.mu.Lock()
	defer r.mu.Unlock()
	has := r.last[name]
	if cmp.Or(heard.LastRun.Compare(has.LastRun), heard.UnresolvedAt.Compare(has.UnresolvedAt)) > 0 {
		has, heard = heard, has
	}
	if heard.LastGoodRun.After(has.LastGoodRun) {
		has.LastGoodRun = heard.LastGoodRun
	}
	has.SuspectTokens = slices.Concat(has.SuspectTokens, heard.SuspectTokens) // r.remembered() removes duplicates
	if r.last == nil {
		r.last = map[string]adminapi.LastRuns{}
	}
	r.last[name] = has
}

// Runs implements adminapi.Directories. The unresolved members are those that matter now: a category or a barrier may
// have begun or ceased to name a group since the last sync.
func (r *Runner) Runs() map[string]adminapi.LastRuns {
	s := r.Pool.State()
	r.mu.Lock()
	for name, known := range r.incomplete {
		last := r.last[name]
		if !last.LastRun.Equal(known.lastRun) {
			delete(r.incomplete, name)
			continue
		}
		if unresolved := dirsync.Unresolved(s, known.groups); !slices.Equal(unresolved, last.Unresolved) {
			last.Unresolved, last.UnresolvedAt = unresolved, time.Now().UTC()
			r.last[name] = last
		}
	}
	r.mu.Unlock()
	return r.remembered()
}

// remembered returns the last syncs of the directories that the pool still has, and updates their suspect tokens.
// It runs every second, and before a sync records newer password changes.
func (r *Runner) remembered() map[string]adminapi.LastRuns {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.Pool.State()
	maps.DeleteFunc(r.last, func(name string, _ adminapi.LastRuns) bool { _, ok := s.Source(name); return !ok })
	for name, last := range r.last {
		last.SuspectTokens = suspectTokens(s, name, last.SuspectTokens)
		r.last[name] = last
	}
	return maps.Clone(r.last)
}

// hearWithin is how long another node may take to answer.
const hearWithin = 2 * time.Second

// Hear implements adminapi.Directories.
func (r *Runner) Hear(ctx context.Context) {
	for range r.Pool.State().Sources() { // without directories nobody is asked
		ctx, cancel := context.WithTimeout(ctx, hearWithin)
		defer cancel()
		var asked panics.WaitGroup
		for _, m := range r.Others() {
			if m.State == adminapi.StateDown {
				continue
			}
			asked.Go(func() {
				all, _ := r.Ask(ctx, m) // what is known stays
				for _, d := range all {
					r.learn(d.Directory, d.LastRuns)
				}
			})
		}
		asked.Wait()
		return
	}
}

// age says when the last good sync was.
func age(name string, last adminapi.LastRuns) string {
	if last.LastGoodRun.IsZero() {
		return fmt.Sprintf("no good sync of directory %s is known", name)
	}
	ago := max(0, time.Since(last.LastGoodRun)).Round(time.Second)
	return fmt.Sprintf("the last good sync of directory %s was %v ago", name, ago)
}

// Ages says when the last good sync of each directory was.
func (r *Runner) Ages() string {
	var all []string
	last := r.Runs()
	for x := range r.Pool.State().Sources() {
		all = append(all, age(x.Name, last[x.Name]))
	}
	return strings.Join(all, "; ")
}

// overdue reports whether a scheduled run should have ended long ago.
func overdue(x *chat.Source, last adminapi.LastRuns, now time.Time) bool {
	const longRun = 10 * time.Minute
	return x.Info.Every > 0 && now.Sub(later(last.LastGoodRun, x.SetAt, now)) > 2*every(x)+longRun
}

// Problem is the health of the directories.
func (r *Runner) Problem() error {
	var all []error
	runs := r.Runs()
	for x := range r.Pool.State().Sources() {
		last := runs[x.Name]
		switch {
		case last.Confirm != "":
			all = append(all, fmt.Errorf("%s: %s", age(x.Name, last), last.LastError))
		case last.LastError != "":
			all = append(all, fmt.Errorf("%s, so leavers may still chat: %s", age(x.Name, last), last.LastError))
		case overdue(&x, last, time.Now()):
			all = append(all, fmt.Errorf("%s, although it is to be read every %v; try `parley directory sync %s`", age(x.Name, last), every(&x), x.Name))
		}
		if len(last.Unresolved) > 0 {
			first, more := last.Unresolved[0], ""
			if len(last.Unresolved) > 1 {
				more = fmt.Sprintf(". `parley directory get %s` names more such members", x.Name)
			}
			all = append(all, fmt.Errorf("directory %s, group %s: %s%s", x.Name, first.DN, first.Why, more))
		}
		for _, cause := range last.UnavailableServers {
			all = append(all, fmt.Errorf("directory %s has a server that cannot be used: %s", x.Name, cause))
		}
		for _, unknown := range last.UnknownState {
			all = append(all, fmt.Errorf("directory %s: %s", x.Name, unknown.AsUnknownState()))
		}
		if last.NoAddresses != "" {
			all = append(all, fmt.Errorf("directory %s: %s", x.Name, last.NoAddresses))
		}
		if last.FilteredEnabled != "" {
			all = append(all, fmt.Errorf("directory %s: %s", x.Name, last.FilteredEnabled))
		}
		for _, warning := range last.KeptAccess {
			all = append(all, fmt.Errorf("directory %s: %s", x.Name, warning))
		}
		if last.FilterDoubt != "" {
			all = append(all, fmt.Errorf("directory %s creates and enables no account: %s", x.Name, last.FilterDoubt))
		}
		all = append(all, checkBotTokens(r.Pool.State(), &x))
		all = append(all, checkAdminTokens(r.Pool.State(), x.Name, last.SuspectTokens))
	}
	return errors.Join(all...)
}

func gauge(name, help string) *prometheus.Desc {
	return prometheus.NewDesc(name, help, []string{"directory"}, nil)
}

var (
	lastGood = gauge("parley_directory_last_success_timestamp_seconds", "When the pool last agreed with the directory, as a Unix time; 0: no running node knows.")
	interval = gauge("parley_directory_interval_seconds", "Time between two syncs; 0: only when asked.")
	failing  = gauge("parley_directory_failing", "1 if the last sync has failed, or waits for a confirmation.")
	setAside = gauge("parley_directory_odd_entries", "Entries that the last good sync could not take as they are.")
)

// Describe implements prometheus.Collector.
func (*Runner) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{lastGood, interval, failing, setAside} {
		ch <- d
	}
}

// Collect implements prometheus.Collector.
func (r *Runner) Collect(ch chan<- prometheus.Metric) {
	runs := r.Runs()
	for x := range r.Pool.State().Sources() {
		last := runs[x.Name]
		for d, v := range map[*prometheus.Desc]int64{lastGood: max(0, last.LastGoodRun.Unix()), interval: int64(x.Info.Every),
			failing: int64(min(1, len(last.LastError))), setAside: int64(last.Odd)} {
			ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, float64(v), x.Name)
		}
	}
}
