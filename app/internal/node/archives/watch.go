package archives

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"parley/compliance"
	"parley/internal/admin/adminapi"
	"parley/internal/base/wait"
	"parley/internal/storage/destination"
	"parley/log/event"
)

const (
	// The files of feeds are compared with the receipts this often, and less often if there are so many that it takes long.
	watchEvery   = 5 * time.Second
	watchAtLeast = time.Minute
	// watchRest is how many times longer the node rests than a comparison takes.
	watchRest = 50
)

// maxFaults is the number of wrong files that are named, and whose cut is replayed to see if that would mend them.
const maxFaults = 3

// Watch compares the files in the directories of the feeds with the receipts, until ctx ends.
func (a *Archives) Watch(ctx context.Context) {
	type place struct{ feed, dir string }
	watches, places, before := map[place]*compliance.Watch{}, compliance.NewPlaces(a.Views.Receipts.Rows, a.Pool.Node()), map[string]bool{}
	mends := map[compliance.Fault]string{}
	var members []event.NodeID
	left := func(id event.NodeID) bool { return len(members) > 0 && !slices.Contains(members, id) }
	places.Left = left
	for rest := watchEvery; wait.Sleep(ctx, rest) == nil; {
		head := a.Log.Head()
		behind := a.Views.Receipts.WaitFor(ctx, head.Offset)
		began := time.Now()
		members = a.Members()
		present, buckets, feeds := a.dirs(), a.bucketFaults(), map[string]bool{}
		skipped := 0
		earlier, err := places.Dirs()
		if err != nil && behind == nil {
			behind = err
		}
		for _, feed := range slices.Concat(slices.Collect(maps.Keys(present)), slices.Collect(maps.Keys(earlier)), slices.Collect(maps.Keys(buckets))) {
			a.progress.note(feed)
			dirs := directories(present[feed], earlier[feed])
			bucket, inBucket := buckets[feed]
			if feeds[feed] || len(dirs) == 0 && !inBucket {
				continue
			}
			feeds[feed] = true
			count, wrong := bucket.count, slices.Clone(bucket.texts)
			var unchecked error
			for _, dir := range dirs {
				at := place{feed, dir}
				if watches[at] == nil {
					watches[at] = compliance.NewWatch(a.Views.Receipts.Rows, feed, dir, a.Pool.Node())
					watches[at].Left = left
					watches[at].Progress = func() { a.progress.note(feed) }
				}
				watches[at].Timeline = a.Pool.State().Timeline()
				faults, err := []compliance.Fault(nil), behind
				if err == nil && dir == present[feed] {
					err = a.lookAtDirectory(ctx, feed, dir)
				}
				if err == nil {
					watches[at].MarkedTimelines, err = destination.Place{Dir: dir}.Timelines(ctx)
				}
				if err == nil {
					faults, err = watches[at].Look(ctx, min(head.At, a.Now())) // the log time may be ahead
					skipped += watches[at].Skipped()
				}
				if ctx.Err() != nil {
					return
				}
				text := ""
				switch {
				case destination.IsRefused(err):
					text = err.Error()
					count++
				case err != nil:
					text = fmt.Sprintf("its files cannot be checked: %v", err)
					unchecked = errors.Join(unchecked, err)
				case len(faults) > 0 && dir != present[feed] && isEmpty(dir):
					text = "it is empty. Is it mounted? If its files were moved on purpose, remove the directory"
				case watches[at].MostlyMissing():
					text = dir + " lacks most of the delivered files. Is it mounted? If it is: " +
						a.describe(ctx, feed, faults, mends)
				default:
					text = a.describe(ctx, feed, faults, mends)
				}
				if text != "" && dir != present[feed] {
					text = "in its earlier directory " + dir + ": " + text
				}
				if count += len(faults); text != "" {
					wrong = append(wrong, text)
				}
			}
			a.wrongFiles.WithLabelValues(feed).Set(float64(count))
			if count > 0 {
				unchecked = nil // what was found matters more
			}
			a.set(feed, strings.Join(wrong, "; "), unchecked)
		}
		for feed := range before {
			if !feeds[feed] {
				a.wrongFiles.DeleteLabelValues(feed)
				a.set(feed, "", nil)
			}
		}
		before = feeds
		a.mu.Lock()
		a.skipped = skipped
		a.mu.Unlock()
		a.progress.rest()
		a.watched.Store(true)
		rest = min(max(watchEvery, watchRest*time.Since(began)), watchAtLeast)
	}
}

// directories returns the directories of a feed to look at: the present one, unless it is "", and earlier ones that still exist.
func directories(present string, earlier []string) (out []string) {
	if present != "" {
		out = append(out, present)
	}
	for _, dir := range earlier {
		if present != "" && dir == filepath.Clean(present) {
			continue
		}
		if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) {
			out = append(out, dir)
		}
	}
	return out
}

// isEmpty reports whether a directory looks like the mount point of a share that is not mounted.
func isEmpty(dir string) bool {
	entries, err := os.ReadDir(dir)
	return err == nil && len(entries) == 0
}

// dirs returns the present directories of the feeds that have files.
func (a *Archives) dirs() map[string]string {
	out := map[string]string{}
	for fd := range a.Pool.State().Feeds() {
		if !fd.Configured() {
			continue
		}
		for _, o := range fd.Info.Options {
			if o.Name == "dir" {
				out[fd.Name] = o.Value
			}
		}
	}
	for _, c := range a.Config.Feeds {
		if c.Dir != "" {
			out[c.Name] = c.Dir
		}
	}
	return out
}

// describe says what is wrong and how to mend it. mends has the earlier results of replays.
func (a *Archives) describe(ctx context.Context, feed string, faults []compliance.Fault, mends map[compliance.Fault]string) string {
	var out []string
	for i, f := range faults {
		if i == maxFaults {
			out = append(out, fmt.Sprintf("and %d more", len(faults)-i))
			break
		}
		text := f.Name + " is " + f.What + ": "
		if f.First == 0 && f.What == "altered" {
			out = append(out, text+"replace it with its copy from a backup")
			continue
		}
		if f.First == 0 {
			out = append(out, text+foreign(feed, f.Name, a.Log.Head().Offset))
			continue
		}
		how, known := mends[f]
		if !known {
			err := a.Replay(ctx, feed, f.First, f.Last, func(adminapi.ReplayedCut) error { return nil })
			if how = fmt.Sprintf("`parley feed replay %s --from %d --to %d --out DIR` writes it again", feed, f.First, f.Last); err != nil {
				how = fmt.Sprintf("take it from a backup, because `parley feed replay` cannot write it again (%v)", err)
			}
			if ctx.Err() == nil {
				mends[f] = how
			}
		}
		out = append(out, text+how)
	}
	return strings.Join(out, "; ")
}

// foreign says what to do with a file that has no receipt. After all nodes were put back to an older copy, the files of lost
// events have none either.
func foreign(feed, name string, head event.Offset) string {
	var first, last event.Offset
	if _, err := fmt.Sscanf(strings.TrimPrefix(name, feed+"-"), "%d-%d", &first, &last); err == nil && last > head {
		return "its name has events after the end of the log, so the pool may have been put back to an older copy; keep this file, which may have the only record of lost events"
	}
	return "the feed never delivered it; move it away, but keep it if the pool was ever put back to an older copy"
}

// set notes what is wrong with the files of a feed, "" if nothing is, and logs a change. unchecked is not nil
// if all that is wrong is that the files could not be checked.
func (a *Archives) set(feed, wrong string, unchecked error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.wrong[feed] == wrong {
		return
	}
	if a.wrong[feed] = wrong; wrong == "" {
		delete(a.wrong, feed)
		a.Logger.Info("the files of a feed are complete and unaltered again", "feed", feed)
		return
	}
	if unchecked != nil {
		a.Logger.Warn("the files of a feed cannot be checked", "feed", feed, "error", unchecked)
		return
	}
	a.Logger.Error("files of a feed are missing, altered or foreign", "feed", feed, "error", wrong)
}

// wrongIn returns what is wrong with the files of a feed.
func (a *Archives) wrongIn(feed string) string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.wrong[feed]
}

// Watched reports whether Watch has looked at the files.
func (a *Archives) Watched() bool { return a.watched.Load() }

// SkippedFiles says how many files Watch leaves unchecked, or returns "" if there are none.
func (a *Archives) SkippedFiles() string {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.skipped == 0 {
		return ""
	}
	return fmt.Sprintf("files of other timelines, which are not checked: %d", a.skipped)
}

// WrongFiles names the files of feeds that are missing, altered or foreign.
func (a *Archives) WrongFiles() error {
	a.mu.Lock()
	defer a.mu.Unlock()
	errs := []error{a.progress.stalled()}
	for _, feed := range slices.Sorted(maps.Keys(a.wrong)) {
		errs = append(errs, fmt.Errorf("feed %s: %s", feed, a.wrong[feed]))
	}
	return errors.Join(errs...)
}
