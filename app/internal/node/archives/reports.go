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
	damage      fileReport // that the audit log has recorded
	progress    progress   // of the check of the directories

	offDataDisk string // the directory that was last found on another file system than the node's data
}

// parts returns the reports that have something to say. Recorded damage mostly repeats the findings of the regular
// checks, which have the better advice.
func (r *feedReport) parts() []*fileReport {
	parts := []*fileReport{&r.bucket}
	if r.directories != nil {
		parts = append(parts, r.directories)
	}
	if !slices.ContainsFunc(parts, func(part *fileReport) bool { return part.count >= r.damage.count }) {
		parts = append(parts, &r.damage)
	}
	return parts
}

// wrong returns the number of wrong files, and one line about them.
func (r *feedReport) wrong() (count int, text string) {
	var texts []string
	for _, part := range r.parts() {
		if part != &r.damage {
			count += part.count
		}
		texts = append(texts, part.texts...)
	}
	return max(count, r.damage.count), strings.Join(texts, "; ")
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
	fd, _ := a.Pool.State().Feed(feed)
	a.mu.Lock()
	defer a.mu.Unlock()
	r := a.reportOf(feed)
	_, before := r.wrong()
	change(r)
	r.damage = damageReport(&fd)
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

// wrongIn returns the number of a feed's wrong files, and what is wrong. A directory that this node cannot use is a
// fault of the node, and not of the archive.
func (a *Archives) wrongIn(feed string) (count int, text string) {
	if fd, _ := a.Pool.State().Feed(feed); fd.Damage.Files > 0 || a.hasDamage(feed) {
		a.report(feed, func(*feedReport) {}) // the jobs would follow only after some seconds
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	r := a.reportOf(feed)
	count, text = r.wrong()
	if r.directories != nil && r.directories.unusable != nil {
		count = max(r.bucket.count, r.damage.count)
	}
	return count, text
}

// isOffDataDisk reports whether a feed is known to deliver to another disk or machine. dir is empty if it has none.
func (a *Archives) isOffDataDisk(feed, dir string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return dir == "" || dir == a.reportOf(feed).offDataDisk
}

func (a *Archives) hasDamage(feed string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.reportOf(feed).damage.count > 0
}

func (a *Archives) hasDirectoryFindings(feed string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	directories := a.reportOf(feed).directories
	return directories == nil || directories.count > 0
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
		for _, part := range r.parts() {
			problems = append(problems, part.problems(feed)...)
		}
	}
	isUnchecked := func(feed string) bool { return a.reportOf(feed).directories == nil }
	if len(problems) == 0 && slices.ContainsFunc(expected, isUnchecked) {
		return ops.Unchecked("the files were not looked at yet")
	}
	return errors.Join(problems...)
}
