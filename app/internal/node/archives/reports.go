package archives

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"parley/internal/storage/archivewatch"
	"parley/webfront/ops"
)

// fileReport is the result of checking a feed's directories, or its bucket.
type fileReport struct {
	count     int      // of wrong files
	texts     []string // what is wrong, or why nothing could be checked
	skipped   int      // files of other timelines
	undecided int      // files that only a node may have which has not answered
	holdings  archivewatch.Holdings
	unusable  error // why the directory or bucket cannot be used, if the texts say nothing else
}

// feedReport is what the jobs of a feed have found.
type feedReport struct {
	directories *fileReport // nil: not checked yet
	bucket      fileReport
	progress    progress // of the check of the directories
}

// wrong returns the number of wrong files, and one line about them.
func (r *feedReport) wrong() (count int, text string) {
	count, texts := r.bucket.count, r.bucket.texts
	if r.directories != nil {
		count, texts = count+r.directories.count, slices.Concat(texts, r.directories.texts)
	}
	return count, strings.Join(texts, "; ")
}

// reportOf needs mu.
func (a *Archives) reportOf(feed string) *feedReport {
	if a.reports[feed] == nil {
		a.reports[feed] = new(feedReport)
	}
	return a.reports[feed]
}

func (a *Archives) progressOf(feed string) *progress {
	a.mu.Lock()
	defer a.mu.Unlock()
	return &a.reportOf(feed).progress
}

// report changes what is known of a feed's files, and logs new findings.
func (a *Archives) report(feed string, change func(*feedReport)) {
	a.mu.Lock()
	defer a.mu.Unlock()
	r := a.reportOf(feed)
	_, before := r.wrong()
	change(r)
	count, text := r.wrong()
	a.wrongFiles.WithLabelValues(feed).Set(float64(count))
	switch {
	case text == before:
	case text == "":
		a.Logger.Info("the files of a feed are complete and unaltered again", "feed", feed)
	case count > 0:
		a.Logger.Error("files of a feed are missing, altered or foreign", "feed", feed, "error", text)
	}
}

// wrongIn returns what is wrong with the files of a feed.
func (a *Archives) wrongIn(feed string) string {
	a.mu.Lock()
	defer a.mu.Unlock()
	_, text := a.reportOf(feed).wrong()
	return text
}

// Holdings returns which deliveries of a feed this node has found in its directories. It reads no file.
func (a *Archives) Holdings(feed string) archivewatch.Holdings {
	a.mu.Lock()
	defer a.mu.Unlock()
	if r := a.reports[feed]; r != nil && r.directories != nil && !r.progress.stalled() {
		return r.directories.holdings
	}
	return archivewatch.Holdings{}
}

// SkippedFiles says how many files are left unchecked, or returns "" if there are none.
func (a *Archives) SkippedFiles() string {
	a.mu.Lock()
	defer a.mu.Unlock()
	var skipped, undecided int
	for _, r := range a.reports {
		if r.directories != nil {
			skipped += r.directories.skipped
			undecided += r.directories.undecided
		}
	}
	var notes []string
	if skipped > 0 {
		notes = append(notes, fmt.Sprintf("files of other timelines, which are not checked: %d", skipped))
	}
	if undecided > 0 {
		notes = append(notes, fmt.Sprintf("files that their delivering node has not confirmed: %d", undecided))
	}
	return strings.Join(notes, "; ")
}

// WrongFiles names the files of feeds that are missing, altered or foreign, and the checks that hang.
func (a *Archives) WrongFiles() error {
	return a.wrongFilesOf(a.fileFeeds(), a.dirs())
}

// wrongFilesOf returns an ops.Unchecked if nothing is wrong, but one of the expected feeds has no report.
func (a *Archives) wrongFilesOf(expected []string, dirs map[string]string) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	var problems []error
	for _, feed := range slices.Sorted(maps.Keys(a.reports)) {
		r := a.reports[feed]
		if r.progress.stalled() {
			problems = append(problems, stalledCheck(feed, dirs[feed]))
		}
		problems = slices.Concat(problems, r.bucket.problems(feed), r.directories.problems(feed))
	}
	isUnchecked := func(feed string) bool { return a.reportOf(feed).directories == nil }
	if len(problems) == 0 && slices.ContainsFunc(expected, isUnchecked) {
		return ops.Unchecked("the files were not looked at yet")
	}
	return errors.Join(problems...)
}
