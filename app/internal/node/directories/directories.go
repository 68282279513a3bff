// Package directories keeps a pool up to date with its LDAP directories. The leader or its delegate makes the runs.
// Nothing depends on that: a run that another one has overtaken is refused by the rules, and begins again.
package directories

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/google/uuid"

	"parley/app/internal/importer/dirsync"
	"parley/app/internal/importer/ldapread"
	"parley/internal/admin/adminapi"
	"parley/internal/base/jobs"
	"parley/internal/base/panics"
	"parley/internal/base/wait"
	"parley/internal/front/access/apart"
	"parley/internal/front/access/issuers"
	"parley/internal/front/admission"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
)

// Pool is what runs need of a node.
type Pool interface {
	Submit(ctx context.Context, r chat.Request) (chat.Outcome, error)
	State() *chat.State
	Scratch() *chat.State
}

// Runner makes runs, and remembers the last ones. It implements adminapi.Directories.
type Runner struct {
	Pool      Pool
	Self      chat.Origin // of scheduled runs
	Vault     *passwords.Vault
	Log       issuers.Log
	Admission *admission.Queue // lets chat go first
	Others    func() []adminapi.Member
	Ask       func(context.Context, adminapi.Member) ([]adminapi.Directory, error)
	Logger    *slog.Logger

	memory *memory // nil: nothing outlasts the process

	mu         panics.Mutex
	last       map[string]adminapi.LastRuns
	incomplete map[string]incompleteGroups
	pictures   map[string]checkedPictures
	running    map[string]chan struct{} // closed when the run ends

	unreachable map[string]bool      // the directories that have not answered this node's last sync
	repeatAt    map[string]time.Time // when this node repeats a sync that has failed before that time
}

// Share learns the results of the syncs that other nodes have made, and stores them.
func (r *Runner) Share(ctx context.Context) error {
	r.Hear(ctx)
	return r.save()
}

// Scheduled returns the directories that are synced on a schedule.
func (r *Runner) Scheduled() (names []string) {
	for x := range r.Pool.State().Sources() {
		if x.Info.Every > 0 {
			names = append(names, x.Name)
		}
	}
	return names
}

// SyncWhenDue returns the job's function for one directory.
func (r *Runner) SyncWhenDue(name string) jobs.Func {
	return func(ctx context.Context) error {
		if slices.Contains(r.due(time.Now()), name) {
			r.Hear(ctx) // another node may just have made the sync
		}
		if !slices.Contains(r.due(time.Now()), name) {
			return jobs.ErrNotDue
		}
		if end, _ := r.begin(name); end != nil {
			defer end()
			_, _ = r.run(ctx, name, r.Self, adminapi.SyncDirectory{}, false, func(string, int) {}) // see LastError
			return nil
		}
		return jobs.ErrNotDue
	}
}

// LastError returns why the last sync of a directory has failed, whoever has started it.
func (r *Runner) LastError(name string) error {
	if text := r.remembered()[name].LastError; text != "" {
		return errors.New(text)
	}
	return nil
}

// due returns the directories that this node is to read now. The first run waits as long as any other, which leaves time for --what-if.
func (r *Runner) due(now time.Time) (names []string) {
	last := r.remembered()
	for x := range r.Pool.State().Sources() {
		runs := last[x.Name]
		repeats := runs.LastError != "" && r.isRepeatDue(x.Name, runs.LastRun, now)
		if x.Info.Every > 0 && (repeats || now.Sub(later(runs.LastRun, x.SetAt, now)) >= every(&x)) {
			names = append(names, x.Name)
		}
	}
	return names
}

func every(x *chat.Source) time.Duration { return time.Duration(x.Info.Every) * time.Second }

// later returns the later of two times. One that is still to come is from a wrong clock, and does not count.
func later(run time.Time, set event.Time, now time.Time) (latest time.Time) {
	for _, t := range []time.Time{run, set.UTC()} {
		if t.After(latest) && t.Sub(now) <= chat.ClockTolerance {
			latest = t
		}
	}
	return latest
}

// begin returns the function that ends a run, or a channel that is closed when the present run has ended.
func (r *Runner) begin(name string) (end func(), busy <-chan struct{}) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if other := r.running[name]; other != nil {
		return nil, other
	}
	if r.running == nil {
		r.running = map[string]chan struct{}{}
	}
	done := make(chan struct{})
	r.running[name] = done
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.running, name)
		close(done)
	}, nil
}

// Try implements adminapi.Directories.
func (*Runner) Try(ctx context.Context, info *event.DirectoryInfo, password string) error {
	return ldapread.Try(ctx, info, password)
}

// Sync implements adminapi.Directories. It does not join a run that has begun, which may have read too early.
func (r *Runner) Sync(ctx context.Context, name string, by chat.Origin, how adminapi.SyncDirectory, whatIf bool, progress func(string, int)) (adminapi.DirectoryRun, error) {
	for {
		end, busy := r.begin(name)
		if end != nil {
			defer end()
			return r.run(ctx, name, by, how, whatIf, progress)
		}
		select {
		case <-busy:
		case <-time.After(time.Second):
			progress("wait", 0)
		case <-ctx.Done():
			return adminapi.DirectoryRun{}, ctx.Err()
		}
	}
}

// tries is how often a run begins again, and how often it reads for two reads that agree.
const tries = 4

// run makes a sync, and remembers how it has ended.
func (r *Runner) run(ctx context.Context, name string, by chat.Origin, how adminapi.SyncDirectory, whatIf bool,
	progress func(string, int)) (out adminapi.DirectoryRun, err error) {
	var p *planned
	for try := 1; ; try++ {
		if p, err = r.plan(ctx, name, by, how, whatIf, progress); err == nil && !whatIf {
			p.Report.Offset, err = r.apply(ctx, p.Plan, by, progress)
		}
		overtaken := err != nil && chat.AsRefusal(err).Rule == chat.RuleOvertaken
		if !overtaken || try == tries || wait.Sleep(ctx, time.Duration(try)*time.Second) != nil {
			break
		}
	}
	if p != nil {
		var failed error
		p.Report.SignedOut, failed = r.endOutdatedSignIns(ctx, name, p.passwords, by, whatIf)
		err = cmp.Or(err, failed)
		if !whatIf {
			p.Report.UnavailableServers = unavailableServers(ctx, &p.source)
		}
		if !whatIf && err == nil && p.Failure == "" {
			p.Report.Pictures = r.syncPictures(ctx, &p.source, p.entries, by)
		}
		out = p.Report
	}
	if err == nil && p.Failure != "" {
		err = p.failureError()
		out.Failure = p.Failure
	}
	if !whatIf && ctx.Err() == nil {
		r.note(name, p, err)
	}
	return out, err
}

// planned is what a sync is to do: all that the directory says, or the part that needs no confirmation.
type planned struct {
	*dirsync.Plan
	source    chat.Source
	passwords []passwordChange
	entries   []accountEntry
	refused   *dirsync.RefusedError // not nil if the plan is that of DisableLeavers
}

// failureError returns the error of a plan with a Failure.
func (p *planned) failureError() error {
	if p.refused != nil {
		advice := "Correct this in the directory, then sync again"
		if p.WaitingLeavers > 0 {
			advice += fmt.Sprintf(". That sync will ask for a confirmation. Until then, %d of the leavers "+
				"will stay enabled, unless you run `parley user disable`", p.WaitingLeavers)
		}
		return chat.Refuse(chat.AsRefusal(p.refused).Code, "the sync has failed, and only signs out users with "+
			"changed passwords and disables leavers: %s. %s", p.Failure, advice)
	}
	return chat.Refuse(chat.CodeConflict, "the sync has failed, and applies only what takes access away: %s. "+
		"If that is intended, use `parley directory sync %s --force`", p.Failure, p.source.Name)
}

// plan reads and compares. A paged read is no snapshot: whoever moves meanwhile can be missing from it, or from
// groups. So a plan that takes something away counts only if the next read takes the same.
func (r *Runner) plan(ctx context.Context, name string, by chat.Origin, how adminapi.SyncDirectory, whatIf bool,
	progress func(string, int)) (*planned, error) {
	src, ok := r.Pool.State().Source(name)
	if !ok {
		return nil, chat.NoSource(name)
	}
	password, err := r.Vault.Reveal(src.Info.Account(), &src.Secret)
	if err != nil {
		return nil, unchanged(err)
	}
	hasAnswered := false
	paged := func(entries int) error {
		hasAnswered = true
		progress("read", entries)
		return r.Admission.Wait(ctx, admission.Import, 1, admission.Forever)
	}
	takes := ""
	for range tries {
		readAt := event.Time(time.Now().UnixNano())
		list, err := ldapread.Read(ctx, &src.Info, password, paged)
		if ctx.Err() == nil {
			r.noteRead(name, err, hasAnswered)
		}
		if err != nil {
			return nil, unchanged(err)
		}
		homes := r.readHomeForests(ctx, name, list, paged)
		homes.applyTo(list, r.Pool.State(), readAt)
		options := dirsync.Options{Source: src, Now: event.Time(time.Now().UnixNano()), NewID: uuid.NewString,
			ReadAt: readAt, Pending: r.remembered()[name].Pending, Viewer: apart.ViewerOf(by.By, by.Roles), Log: r.Log}
		p, err := dirsync.Compare(r.Pool.Scratch(), list, options)
		refused, isRefused := errors.AsType[*dirsync.RefusedError](err)
		if isRefused {
			p, err = refused.DisableLeavers()
		} else if err == nil {
			p, err = permitted(p, how)
		}
		if err != nil {
			return nil, err
		}
		p.Report.WhatIf = whatIf
		if whatIf || p.Takes == "" || p.Takes == takes {
			p.Release()
			passwords := passwordChanges(list, len(src.Info.URLs()) > 1)
			p.Report.NoPasswordTimes = len(list.Accounts) > 0 && len(passwords) == 0
			p.Report.KeptAccess = keptAccess(r.Pool.State(), name, list, homes, p.Report.NoPasswordTimes)
			return &planned{p, src, passwords, accountEntries(list), refused}, nil
		}
		takes = p.Takes
	}
	return nil, unchanged(fmt.Errorf("no two of %d reads agree, because people are being moved or disabled just now; try again later", tries))
}

// permitted returns a complete plan if it may be applied, and otherwise its part that needs no confirmation.
func permitted(complete *dirsync.Plan, how adminapi.SyncDirectory) (*dirsync.Plan, error) {
	if how.Force {
		complete.Failure = ""
		return complete, nil
	}
	confirms := func(p *dirsync.Plan) bool {
		return p.Failure == "" && (p.Report.Confirm == "" || p.Report.Confirm == how.Confirm)
	}
	if confirms(complete) {
		return complete, nil
	}
	part, err := complete.HoldBack()
	if err != nil {
		return nil, err
	}
	if confirms(part) { // the code that --what-if has shown
		return complete, nil
	}
	part.Report.Stopped = part.Failure == ""
	return part, nil
}

// unchanged is the error of a run that has not got as far as changes. It is not of the class that means a pool without a leader.
func unchanged(err error) error {
	return chat.Refuse(chat.CodeConflict, "nothing was changed: %v", err)
}

// leaderWithin is how long a step waits for a leader.
const leaderWithin = time.Minute

// apply submits the steps, each in its turn. They are the directory's doing, so the roles of who asked for the run do not limit them.
func (r *Runner) apply(ctx context.Context, p *dirsync.Plan, by chat.Origin, progress func(string, int)) (at event.Offset, _ error) {
	rows := 0
	for i, step := range p.Steps {
		step.Confirmed = p.Report.Confirm != "" && !p.Report.Stopped && p.Failure == ""
		req := chat.Request{Origin: chat.Origin{By: by.By, Node: by.Node}.AsPool(), Command: step}
		_, _ = rand.Read(req.ID[:]) // it never fails
		err := r.Admission.Wait(ctx, admission.Import, 1, admission.Forever)
		for end := time.Now().Add(leaderWithin); err == nil; err = wait.Moment(ctx) {
			var out chat.Outcome
			if out, err = r.Pool.Submit(ctx, req); !errors.Is(err, chat.ErrUnavailable) || time.Now().After(end) {
				at = max(at, out.Offset)
				break
			}
		}
		if err != nil {
			return at, fmt.Errorf("the sync has ended after %d of %d steps, and the next one completes it: %w",
				i, len(p.Steps), err)
		}
		rows += len(step.Rows)
		progress("import", rows)
	}
	return at, nil
}
