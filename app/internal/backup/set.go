package backup

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"parley/internal/base/class"
	"parley/log/event"
)

// Extensions of files.
const (
	extension       = ".backup" // with entries of the log
	sharedExtension = ".files"  // with the contents of files that users share
)

// fileName names a file by its first and its last event, and by its timeline.
func fileName(h *Header) string {
	ext := extension
	if h.Shared != nil {
		ext = sharedExtension
	}
	return fmt.Sprintf("%012d-%012d%s%s", h.From.Event+1, h.To.Event, event.TimelineTag(h.Timeline), ext)
}

// Part is a file of a backup.
type Part struct {
	Name string // with its directory
	Header
	Written time.Time // zero in the result of Create

	archived   bool  // it is in an archive storage class, so its header is not known
	unreadable error // why its header is not known otherwise
	stored     int64 // its size in a directory; 0: not known
}

// Set is a backup: the files of one timeline in a directory. Several of them may begin at the first event; each other
// file continues one of those.
type Set struct {
	Dir      string
	Timeline uint64 // see Select
	Parts    []Part // by their ends, the newest last
	Shared   []Part // the files with contents of files that users share, in the same order

	all        []Part // of all timelines, by their ends
	archived   []Part // files that cannot be read until the S3 server has restored them
	unreadable error  // of a file of the timeline
	store      store
	// confirmMark returns an error if the destination has lost its mark. nil: it needs none.
	confirmMark func() error
}

// Open reads which files a backup has. A directory that does not exist yet has none. The newest timeline is
// selected.
func Open(dir string) (*Set, error) { return openIn(directory(dir), dir) }

func openIn(st store, dir string) (*Set, error) {
	all, err := st.list()
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(all, func(a, b Part) int { return cmp.Compare(a.To.Entry, b.To.Entry) })
	newest := uint64(0)
	for _, p := range all {
		newest = max(newest, p.Timeline)
	}
	s := &Set{Dir: dir, store: st, all: all}
	s.Select(newest)
	usable := func(p Part) bool { return p.Timeline != newest && p.unreadable == nil }
	if s.unreadable != nil && !slices.ContainsFunc(all, usable) { // otherwise it depends on the timeline that is used
		return nil, s.unreadable
	}
	return s, nil
}

// Last returns the newest file, or nil.
func (s *Set) Last() *Part {
	if len(s.Parts) == 0 {
		return nil
	}
	return &s.Parts[len(s.Parts)-1]
}

// Moment is a moment of a pool's history: an event, or a time. The zero value is the end of the backup.
type Moment struct {
	Event event.Offset
	Time  event.Time

	corrected event.Offset // see afterCorrections
	lastEntry event.Index  // with Event: the entries without events that follow it count up to this one
}

// ParseMoment reads an offset, or a time in RFC 3339. An empty text is the end.
func ParseMoment(text string) (m Moment, err error) {
	if text == "" {
		return m, nil
	}
	if n, err := strconv.ParseUint(text, 10, 64); err == nil && n > 0 {
		return Moment{Event: event.Offset(n)}, nil
	}
	t, err := time.Parse(time.RFC3339Nano, text)
	if err != nil || t.Year() < 1971 || t.Year() > 2261 {
		return m, fmt.Errorf("%q is neither an event offset nor a time such as 2026-01-31T08:15:00Z", text)
	}
	return Moment{Time: event.Time(t.UnixNano())}, nil
}

// covers reports whether the moment is not later than an event.
func (m Moment) covers(o event.Offset, at event.Time) bool {
	return m == Moment{} || m.Event > 0 && o <= m.Event || m.Time > 0 && (at <= m.Time || o < m.corrected)
}

// endsBefore reports whether a history that has reached an event needs no entry from next on.
func (m Moment) endsBefore(next event.Index, reached event.Offset) bool {
	if m.lastEntry > 0 {
		return next > m.lastEntry
	}
	return m.Event > 0 && reached == m.Event
}

// in reports whether the last event of the moment is in a file, or at the place where the file begins.
func (m Moment) in(h *Header) bool {
	if m.lastEntry > 0 {
		return h.From.Entry < m.lastEntry && m.lastEntry <= h.To.Entry
	}
	if m.Event > 0 {
		return h.From.Event < m.Event && m.Event <= h.To.Event
	}
	return m.covers(h.From.Event, h.From.At) && m.corrected <= h.To.Event && m.Time <= h.To.At
}

// afterCorrections returns the moment with the last correction of the clock that is not later. Otherwise the first
// event that a clock has dated too late would end a restore.
func (s *Set) afterCorrections(m Moment) Moment {
	for i := range s.Parts {
		if c := s.Parts[i].To.Corrected; m.Time > 0 && c.At <= m.Time {
			m.corrected = max(m.corrected, c.Offset)
		}
	}
	return m
}

func (m Moment) String() string {
	if m.Event > 0 {
		return fmt.Sprintf("event %d", m.Event)
	}
	return m.Time.String()
}

// path returns the files that lead from the first event to a moment.
func (s *Set) path(m Moment) ([]Part, error) {
	if s.unreadable != nil {
		return nil, s.unreadable
	}
	m = s.afterCorrections(m)
	path, err := s.readablePath(m)
	if archived := s.archivedError(m, path); archived != nil {
		return nil, archived
	}
	return path, err
}

// readablePath is path without regard to files in an archive storage class.
func (s *Set) readablePath(m Moment) ([]Part, error) {
	last := s.Last()
	if last == nil {
		return nil, fmt.Errorf("%s has no backup; use the directory that `parley backup create` wrote. "+
			"If this is that directory, is it mounted?", s.Dir)
	}
	var broken, truncated []Part
	for _, end := range slices.Backward(s.Parts) {
		if m == (Moment{}) && !end.To.same(last.To) || m != (Moment{}) && !m.in(&end.Header) {
			continue
		}
		path := s.back(end)
		complete := path[0].From.Entry == 0
		switch {
		case complete && !slices.ContainsFunc(path, Part.truncated):
			return path, nil
		case complete && truncated == nil:
			truncated = path
		case !complete && broken == nil:
			broken = path
		}
	}
	if truncated != nil { // the moment may be before the damage
		return truncated, nil
	}
	if broken == nil {
		return nil, fmt.Errorf("%s is not in the backup, which ends with event %d at %s; "+
			"leave out --at to use the whole backup", m, last.To.Event, last.To.At)
	}
	return nil, s.incomplete(broken[0])
}

// Gap returns an error if a file is missing between the first event and the newest file.
func (s *Set) Gap() error {
	if s.Last() == nil {
		return s.unreadable
	}
	_, err := s.path(Moment{})
	return err
}

// back returns the files that lead to the end of a file. If one is missing, the first one does not begin at the first
// event.
func (s *Set) back(end Part) []Part {
	path := backThrough(s.Parts, end)
	if path[0].From.Entry == 0 {
		return path
	}
	// Two files have the same end if two backups ran at once. The predecessor of the one that came late may be removed.
	if other := backThrough(s.restorable(), end); other[0].From.Entry == 0 {
		return other
	}
	return path
}

// backThrough is back with some of the files. Of those that have the same end it takes the first.
func backThrough(parts []Part, end Part) []Part {
	path := []Part{end}
	for path[0].From.Entry > 0 {
		i := slices.IndexFunc(parts, func(p Part) bool { return p.To.same(path[0].From) && p.From.Entry < p.To.Entry })
		if i < 0 {
			break
		}
		path = append([]Part{parts[i]}, path...)
	}
	return path
}

// restorable returns the files before which none is missing.
func (s *Set) restorable() (parts []Part) {
	ends := map[string]bool{}
	for _, p := range s.Parts {
		if p.From.Entry == 0 || ends[p.From.String()] {
			parts = append(parts, p)
			ends[p.To.String()] = true
		}
	}
	return parts
}

// incomplete returns the error for a file whose predecessor is missing.
func (s *Set) incomplete(first Part) error {
	instead := "make a new backup with `parley backup create --full`"
	for _, p := range slices.Backward(s.Parts) {
		if p.To.Entry < first.From.Entry && s.back(p)[0].From.Entry == 0 {
			instead = fmt.Sprintf("%s. A restore can still use the events before the gap, with --at %d", instead, p.To.Event)
			break
		}
	}
	return class.Errorf(event.ErrCorrupt, "the backup is incomplete: %s continues after event %d, but the file that ends there is missing. Copy it back, or %s",
		first.Name, first.From.Event, instead)
}
