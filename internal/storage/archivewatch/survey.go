package archivewatch

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"parley/log/event"
)

// survey is the result of comparing all names with the ledger.
type survey struct {
	Findings                        // without what reading has found
	revision  event.Offset          // of the ledger
	at        event.Time            // of the last known event
	undecided bool                  // a file without a receipt may belong to a later event
	outdated  bool                  // a list has been mended since
	unlisted  map[event.Offset]bool // first events of the deliveries whose list of files could not be read
}

func (w *Watch) takeSurvey(ctx context.Context, listings []listing, at event.Time) {
	w.findStored(ctx, listings)
	w.findings = nil
	w.survey = survey{revision: w.ledger.revision, at: at, outdated: ctx.Err() != nil,
		unlisted: map[event.Offset]bool{}}
	s := &w.survey
	for _, f := range w.ledger.files {
		switch {
		case f.present:
			s.Found++
		case f.expected && len(listings) > 0: // a feed without any directory has no place to look at
			f.missed = true
			s.Missing = append(s.Missing, f.fault(Missing, ""))
		}
		if f.isUnreadList() {
			s.unlisted[f.First] = true
		}
	}
	if len(listings) > 0 {
		w.findMissingCopies()
	}
	sortFaults(s.Missing)
	s.Holdings = w.holdings()
	for i := range listings {
		l := &listings[i]
		w.findForeignCopies(l, w.findForeign(ctx, l))
		if l.err != nil && len(s.Missing) > 0 {
			s.Unreadable = fmt.Errorf("an earlier directory cannot be read: %w", l.err)
		}
		if l.err == nil && len(l.names) == 0 {
			s.EmptyDirs = append(s.EmptyDirs, l.dir)
		}
	}
}

func (f *knownFile) isUnreadList() bool {
	return f.First != 0 && !f.listed && !f.expanded && isList(f.name)
}

// findStored brings the list of stored files up to date.
func (w *Watch) findStored(ctx context.Context, listings []listing) {
	before := make(map[string]*storedFile, len(w.stored))
	for _, f := range w.stored {
		before[f.path], f.present = f, false
	}
	w.stored = nil
	var added []*storedFile
	for _, lists := range []bool{true, false} { // lists come first, because they name further files
		for _, l := range listings {
			for _, name := range slices.Concat(l.names, l.copies) {
				known := cmp.Or(w.ledger.files[name], w.ledger.uploads[name])
				if known == nil || isList(name) != lists || ctx.Err() != nil {
					continue
				}
				path := filepath.Join(l.dir, name)
				f := before[path]
				if f == nil {
					f = &storedFile{knownFile: known, dir: l.dir, path: path}
					added = w.admit(ctx, f, added)
				}
				known.present = true
				w.stored = append(w.stored, f)
			}
		}
	}
	for _, f := range w.stored { // only now, or each start would read the files that are in two directories
		f.seen = true
	}
	slices.SortFunc(w.stored, func(a, b *storedFile) int { return strings.Compare(a.path, b.path) })
	w.readNewest(ctx, added)
	w.hasBaseline = w.hasBaseline || ctx.Err() == nil
}

// admit reads a file that was not there before if that cannot wait, and otherwise appends it to unread.
func (w *Watch) admit(ctx context.Context, f *storedFile, unread []*storedFile) []*storedFile {
	w.stat(f)
	_, wasAltered := slices.BinarySearch(w.Place.Altered, f.path)
	isCopy := f.seen || f.missed // it was moved or put back, perhaps only in part
	changedUnwatched := !w.hasBaseline && w.Place.predates(f)
	if !wasAltered && !isCopy && !changedUnwatched && !f.isUnreadList() && f.mode.IsRegular() && w.Thorough == 0 {
		return append(unread, f)
	}
	w.readWhole(ctx, f)
	return unread
}

// findForeign judges the files without a receipt. It returns when other timelines last delivered to the directory.
func (w *Watch) findForeign(ctx context.Context, l *listing) (othersUntil time.Time) {
	s := &w.survey
	for _, name := range l.names {
		if w.ledger.files[name] != nil {
			continue
		}
		events, timeline, ok := parseName(w.ledger.feed, name)
		switch {
		case !ok:
			if w.isStray(ctx, l, name) {
				s.Wrong = append(s.Wrong, Fault{Name: name, What: Foreign, Dir: l.dir})
			}
		case w.isOfOtherTimeline(l, timeline, events.First):
			s.Skipped++
			if changed := w.changedAt(l, name); changed.After(othersUntil) {
				othersUntil = changed
			}
		case events.Last != 0 && events.Last <= w.ledger.retired, s.unlisted[events.First]:
		case events.First > w.ledger.last && (events == w.ledger.cut || w.mayBeOfLaterEvent(l, name)):
		default:
			s.Wrong = append(s.Wrong, Fault{Name: name, What: Foreign, Dir: l.dir})
		}
	}
	return othersUntil
}

// isStray reports whether a name that is not like those of the feed is a foreign file. A subdirectory is none: shares
// have their own, and other feeds can deliver there.
func (w *Watch) isStray(ctx context.Context, l *listing, name string) bool {
	if match := feedInName.FindStringSubmatch(name); match != nil {
		if n := w.neighbourIn(l, match[1]); n != nil && n.accountsFor(ctx, l, name) || w.mayBeOfLaterEvent(l, name) {
			return false
		}
	}
	w.noteProgress()
	info, err := os.Stat(filepath.Join(l.dir, name))
	return err == nil && !info.IsDir()
}

func (w *Watch) findForeignCopies(l *listing, othersUntil time.Time) {
	isUpload := func(name string) bool { return w.ledger.uploads[name] != nil }
	if !w.ledger.copies && !w.exact && !slices.ContainsFunc(l.copies, isUpload) {
		return
	}
	for _, name := range l.copies {
		switch {
		case isUpload(name) || w.mayBeOfLaterEvent(l, name):
		case w.changedAt(l, name).Before(othersUntil.Add(clockSlack)): // its name has no timeline
			w.survey.Skipped++
		default:
			w.survey.Wrong = append(w.survey.Wrong, Fault{Name: name, What: Foreign, Dir: l.dir})
		}
	}
}

// clockSlack allows for the duration of a delivery, and for the clock of a share.
const clockSlack = time.Minute

// isOfOtherTimeline reports whether a file without a receipt belongs to a history that this pool does not have: to
// another known timeline, or to an earlier one after the pool had left it.
func (w *Watch) isOfOtherTimeline(l *listing, timeline uint64, first event.Offset) bool {
	reach, delivered := w.ledger.reach[timeline]
	known := timeline == 0 || delivered || slices.Contains(l.timelines, timeline)
	return known && timeline != w.settings.Timeline && first > reach
}

// mayBeOfLaterEvent reports whether a file may be newer than the last known event. A later survey then decides.
func (w *Watch) mayBeOfLaterEvent(l *listing, name string) bool {
	if w.exact {
		return false
	}
	changed := w.changedAt(l, name)
	recent := changed.IsZero() || changed.Add(clockSlack).After(w.survey.at.UTC())
	w.survey.undecided = w.survey.undecided || recent
	return recent
}

// changedAt returns the modification time of a file, or zero if the file has gone since the listing.
func (w *Watch) changedAt(l *listing, name string) time.Time {
	w.noteProgress()
	info, err := os.Lstat(filepath.Join(l.dir, name))
	if err != nil {
		return time.Time{}
	}
	return info.ModTime()
}
