package archives

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"parley/internal/base/jobs"
	"parley/internal/base/panics"
	"parley/internal/storage/archivewatch"
	"parley/internal/storage/destination"
	"parley/log/event"
)

const (
	watchEvery   = 5 * time.Second
	watchAtLeast = time.Minute // for the present directory's mark, and for the answers of other nodes
	answerWithin = 3 * time.Second
)

// directoryWatch is the job that checks the directories of one feed.
type directoryWatch struct {
	*Archives
	feed     string
	files    *archivewatch.Watch
	progress *progress
	saved    []byte                        // the stored place of the reading
	mends    map[archivewatch.Range]string // by delivery: how to get its files back

	guardedDir string
	nextGuard  time.Time
	unfit      error // why this node could not deliver to guardedDir

	findings *archivewatch.Findings // that were last reported
	foundAt  time.Time
	nextAsk  time.Time

	nextRecheck time.Time
}

func (a *Archives) watchDirectories(feed string) jobs.Func {
	w := &directoryWatch{Archives: a, feed: feed, files: a.newWatch(feed),
		progress: a.progressOf(feed), mends: map[archivewatch.Range]string{}}
	w.files.ReadEvery = a.Config.Scrub.Every
	w.files.Progress = w.progress.note
	w.loadPlace()
	return w.run
}

func (a *Archives) newWatch(feed string) *archivewatch.Watch {
	w := archivewatch.New(a.Views.Receipts.Rows, feed)
	w.DirOf = func(feed string) string { return a.dirs()[feed] }
	w.Timelines = func(ctx context.Context, dir string) ([]uint64, error) {
		return destination.Place{Dir: dir}.Timelines(ctx)
	}
	return w
}

func (a *Archives) watchSettings(feed, dir string) archivewatch.Settings {
	state := a.Pool.State()
	fd, _ := state.Feed(feed)
	return archivewatch.Settings{Dir: dir, Timeline: state.Timeline(), Retired: fd.Retired}
}

// run fails if the files cannot be checked. What a check finds is no failure of the job.
func (w *directoryWatch) run(ctx context.Context) error {
	dir, unfitBefore := w.dirs()[w.feed], fmt.Sprint(w.unfit)
	found, err := w.lookAtFiles(ctx, dir)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if err != nil {
		report := fileReport{texts: []string{fmt.Sprintf("its files cannot be checked: %v", err)}}
		if destination.IsRefused(err) {
			report = fileReport{count: 1, texts: []string{err.Error()}}
		}
		report.unusable = destination.Place{Dir: dir}.Tag(err)
		w.findings = nil
		w.report(w.feed, func(r *feedReport) { r.directories = &report })
		return err
	}
	isDue := fmt.Sprint(w.unfit) != unfitBefore || len(found.Missing) > 0 && time.Now().After(w.nextAsk)
	if found != w.findings {
		w.findings, w.foundAt = found, time.Now()
		w.reportFindings(ctx, dir)
	} else if isDue {
		w.reportFindings(ctx, dir)
	}
	err = errors.Join(found.Unreadable, w.savePlace(), w.recheck(ctx))
	w.report(w.feed, func(*feedReport) {}) // a proof on any node may have changed the damage
	return err
}

func (w *directoryWatch) lookAtFiles(ctx context.Context, dir string) (*archivewatch.Findings, error) {
	head := w.Log.Head()
	if err := w.Views.Receipts.WaitFor(ctx, head.Offset); err != nil {
		return nil, err
	}
	w.progress.note()
	defer w.progress.rest()
	if err := w.guardDirectory(ctx, dir); err != nil {
		return nil, err
	}
	return w.files.Look(ctx, w.watchSettings(w.feed, dir), min(head.At, w.Now())) // the log time may be ahead
}

// guardDirectory returns an error if the present directory has no mark of this pool. An old copy, or an unwritable
// directory, is only noted, and its files are checked.
func (w *directoryWatch) guardDirectory(ctx context.Context, dir string) error {
	if dir == w.guardedDir && time.Now().Before(w.nextGuard) {
		return nil
	}
	w.unfit = nil
	if dir != "" {
		err := w.lookAtDirectory(ctx, w.feed, dir)
		if err != nil && !destination.IsUnwritable(err) && !errors.As(err, new(*destination.StaleError)) {
			return err
		}
		w.unfit = err
	}
	offDataDisk := ""
	if dir != "" && w.unfit == nil && !(destination.Place{Dir: dir}).SharesDiskWith(w.Config.Data) {
		offDataDisk = dir
	}
	w.report(w.feed, func(r *feedReport) { r.offDataDisk = offDataDisk })
	w.guardedDir, w.nextGuard = dir, time.Now().Add(min(w.files.Rest(), watchAtLeast))
	return nil
}

func (w *directoryWatch) reportFindings(ctx context.Context, dir string) {
	found := *w.findings
	report := fileReport{skipped: found.Skipped, holdings: found.Holdings}
	if here := found.Missing; len(here) > 0 {
		found.Missing, report.undecided = archivewatch.MissingEverywhere(here, w.askOthers(ctx))
		found.Found += len(here) - len(found.Missing)
		// On a share, the other nodes notice a change a moment later. So the next question follows soon.
		w.nextAsk = time.Now().Add(min(time.Since(w.foundAt)/4, watchAtLeast))
	}
	report.count = len(found.Missing) + len(found.Wrong)
	report.texts = w.describe(ctx, &found, filepath.Clean(dir))
	if w.unfit != nil {
		report.texts = append(report.texts, w.unfit.Error())
	}
	if report.count == 0 {
		report.unusable = cmp.Or(w.unfit, destination.Place{Dir: dir}.Tag(found.Unreadable))
	}
	if ctx.Err() == nil {
		w.report(w.feed, func(r *feedReport) { r.directories = &report })
	}
}

// askOthers returns what the other members have of the feed. The holdings of a member that does not answer are zero.
func (w *directoryWatch) askOthers(ctx context.Context) map[event.NodeID]archivewatch.Holdings {
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	members := w.Members()
	answers := make([]archivewatch.Holdings, len(members))
	var asking panics.WaitGroup
	for i, m := range members {
		if m.ID == w.Pool.Node() || m.HTTPS == "" {
			continue
		}
		asking.Go(func() {
			if answer, err := w.Nodes.FeedHoldings(ctx, m, w.feed); err == nil {
				answers[i] = answer
			}
		})
	}
	asking.Wait()
	others := map[event.NodeID]archivewatch.Holdings{}
	for i, m := range members {
		others[m.ID] = answers[i]
	}
	delete(others, w.Pool.Node())
	return others
}

// dirs returns the present directories of the feeds that have files.
func (a *Archives) dirs() map[string]string {
	out := map[string]string{}
	for fd := range a.Pool.State().Feeds() {
		if dir := directoryOf(&fd.Info); fd.Configured() && dir != "" {
			out[fd.Name] = dir
		}
	}
	for _, c := range a.Config.Feeds {
		if c.Dir != "" {
			out[c.Name] = c.Dir
		}
	}
	return out
}

func directoryOf(info *event.FeedInfo) string {
	for _, o := range info.Options {
		if o.Name == "dir" {
			return o.Value
		}
	}
	return ""
}
