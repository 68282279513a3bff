package archives

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/storage/archivewatch"
	"parley/log/event"
)

// maxFaults is the number of wrong files that are named, and whose cut is replayed to see if that would mend them.
const maxFaults = 3

// describe says what is wrong and how to mend it. present is the feed's present directory.
func (w *directoryWatch) describe(ctx context.Context, found *archivewatch.Findings, present string) (texts []string) {
	faults := slices.Concat(found.Wrong, found.Missing)
	for _, f := range faults[:min(maxFaults, len(faults))] {
		text := f.Name + " is " + f.What + ": " + w.advise(ctx, &f)
		if f.Dir != "" && f.Dir != present {
			text = "in its earlier directory " + f.Dir + ": " + text
		}
		texts = append(texts, text)
	}
	if len(faults) > maxFaults {
		texts = append(texts, fmt.Sprintf("and %d more", len(faults)-maxFaults))
	}
	if len(found.Missing) > 0 {
		texts[0] = mountQuestion(found, present) + texts[0]
	}
	if slices.ContainsFunc(found.Missing, func(f archivewatch.Fault) bool { return !f.IsCopy() }) {
		texts = append(texts, "if old files were deleted on purpose, `parley feed retire` records that")
	}
	if found.Unreadable != nil {
		texts = append(texts, found.Unreadable.Error())
	}
	return texts
}

// mountQuestion asks about a directory that may be the mount point of a share that is not mounted, or returns "".
func mountQuestion(found *archivewatch.Findings, present string) string {
	dir := found.Missing[0].To
	switch {
	case dir != "" && dir != present && slices.Contains(found.EmptyDirs, dir):
		return "its earlier directory " + dir + " is empty. Is it mounted? If it is: "
	case len(found.Missing) > max(1, found.Found):
		return "the archive lacks most of the delivered files. Is it mounted? If it is: "
	}
	return ""
}

func (w *directoryWatch) advise(ctx context.Context, f *archivewatch.Fault) string {
	switch {
	case f.What == archivewatch.Foreign:
		return foreign(w.feed, f.Name, w.Log.Head().Offset)
	case f.IsCopy() && f.What == archivewatch.Missing:
		return "take it from a backup"
	case f.IsCopy():
		return "replace it with its copy from a backup"
	}
	delivery := archivewatch.Range{First: f.First, Last: f.Last}
	if w.mends[delivery] == "" {
		how := fmt.Sprintf("`parley feed replay %s --from %d --to %d --out DIR` writes it again",
			w.feed, f.First, f.Last)
		if err := w.Replay(ctx, w.feed, f.First, f.Last, func(adminapi.ReplayedCut) error { return nil }); err != nil {
			how = fmt.Sprintf("take it from a backup, because `parley feed replay` cannot write it again (%v)", err)
		}
		w.mends[delivery] = how
	}
	return w.mends[delivery]
}

// MoveWarning says which deliveries a feed's new directory lacks. It returns "" if the directory stays or has them all.
func (a *Archives) MoveWarning(ctx context.Context, feed string, info *event.FeedInfo) string {
	fd, _ := a.Pool.State().Feed(feed)
	was, dir := directoryOf(&fd.Info), directoryOf(info)
	if dir == "" || fd.At == 0 || filepath.Clean(dir) == filepath.Clean(was) {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	var lacking []archivewatch.Delivery
	err := a.Views.Receipts.WaitFor(ctx, a.Log.Head().Offset)
	if err == nil {
		lacking, err = archivewatch.Lacking(a.Views.Receipts.Rows, feed, dir, fd.Retired)
	}
	moves := fmt.Sprintf("this moves the existing feed %s, which continues with event %d", feed, fd.Receipt+1)
	if err != nil {
		return fmt.Sprintf("%s. %s may lack its earlier deliveries: %v", moves, dir, err)
	}
	if len(lacking) == 0 {
		return ""
	}
	last := lacking[len(lacking)-1]
	return fmt.Sprintf("%s. %s lacks %d of its earlier deliveries, between the events %d and %d. "+
		"Copy their files from %s, or keep that directory. For a second archive, create a feed with another name",
		moves, dir, len(lacking), lacking[0].First, last.Last, last.To)
}

// foreign says what to do with a file that has no receipt. After all nodes were put back to an older copy, the
// files of lost events have none either.
func foreign(feed, name string, head event.Offset) string {
	var first, last event.Offset
	if _, err := fmt.Sscanf(strings.TrimPrefix(name, feed+"-"), "%d-%d", &first, &last); err == nil && last > head {
		return "its name has events after the end of the log, so the pool may have been put back to an older copy; " +
			"keep this file, which may have the only record of lost events"
	}
	return "the feed never delivered it; move it away, but keep it if the pool was ever put back to an older copy"
}
