package backup

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"parley/log"
	"parley/log/event"
)

// Each timeline of a pool has a backup of its own, which begins with a complete copy. The backups share a directory,
// and a Set works on one of them.

// Timeline is what a directory has of one timeline.
type Timeline struct {
	Number uint64
	End    Mark   // zero if no file with events can be read
	Fork   string // the chain value before its first event; "": not known
}

func (t Timeline) String() string {
	if t.End.Event == 0 {
		return fmt.Sprint(t.Number)
	}
	return fmt.Sprintf("%d (up to event %d at %s)", t.Number, t.End.Event, t.End.At.UTC().Format(time.RFC3339))
}

// ListTimelines names timelines for people.
func ListTimelines(timelines []Timeline) string {
	var texts []string
	for _, t := range timelines {
		texts = append(texts, t.String())
	}
	return strings.Join(texts, ", ")
}

// RemovalAdvice follows a sentence that names the backups of other timelines.
const RemovalAdvice = "They keep erased messages. Once no pool needs a timeline, delete its .backup and .files " +
	"files: their names have .tNUMBER, or no number for timeline 0 (/help/operate/backup#timelines)"

// timelineInName returns the timeline of a file whose header cannot be read.
func timelineInName(name string) uint64 {
	return event.TimelineOfTag(path.Ext(strings.TrimSuffix(name, path.Ext(name))))
}

// setUnreadable notes why the header of a file cannot be read. That stops only the backup of the file's own timeline:
// a trial restore may have written it as another user, or with a newer release.
func (p *Part) setUnreadable(err error) {
	p.Header, p.unreadable = Header{Timeline: timelineInName(p.Name)}, err
}

// Select makes the set work on the files of one timeline, of which the directory may have none yet.
func (s *Set) Select(timeline uint64) {
	s.Timeline, s.Parts, s.Shared, s.archived, s.unreadable = timeline, nil, nil, nil, nil
	for _, p := range s.all {
		switch {
		case p.Timeline != timeline:
		case p.unreadable != nil:
			s.unreadable = cmp.Or(s.unreadable, p.unreadable)
		case p.archived:
			s.archived = append(s.archived, p)
		case path.Ext(p.Name) == extension:
			s.Parts = append(s.Parts, p)
		default:
			s.Shared = append(s.Shared, p)
		}
	}
}

// Timelines returns the timelines that the directory has, the oldest first.
func (s *Set) Timelines() (timelines []Timeline) {
	for _, p := range s.all {
		i, known := slices.BinarySearchFunc(timelines, p.Timeline, func(t Timeline, number uint64) int {
			return cmp.Compare(t.Number, number)
		})
		if !known {
			timelines = slices.Insert(timelines, i, Timeline{Number: p.Timeline})
		}
		if !p.archived && p.unreadable == nil && path.Ext(p.Name) == extension {
			timelines[i].End, timelines[i].Fork = p.To, cmp.Or(p.Fork, timelines[i].Fork)
		}
	}
	return timelines
}

// OtherTimelines is Timelines without the selected one.
func (s *Set) OtherTimelines() []Timeline {
	return slices.DeleteFunc(s.Timelines(), func(t Timeline) bool { return t.Number == s.Timeline })
}

// otherNumbers returns the numbers of OtherTimelines.
func (s *Set) otherNumbers() (numbers []uint64) {
	for _, t := range s.OtherTimelines() {
		numbers = append(numbers, t.Number)
	}
	return numbers
}

// Choose selects the timeline from which to read a moment. If wanted is nil, it takes the one that the pool was on at
// that moment, and refuses to guess if that is not clear.
func (s *Set) Choose(wanted *uint64, m Moment) error {
	all := s.Timelines()
	if len(all) == 0 {
		return nil // reading says that there is no backup
	}
	if wanted != nil {
		if !slices.ContainsFunc(all, func(t Timeline) bool { return t.Number == *wanted }) {
			return fmt.Errorf("%s has no backup of timeline %d; give --timeline with one of these: %s",
				s.Dir, *wanted, ListTimelines(all))
		}
		s.Select(*wanted)
		return nil
	}
	timeline, clear := timelineAt(all, m)
	if !clear {
		return fmt.Errorf("%s has backups of several timelines, and more than one could be meant; "+
			"give --timeline with one of these: %s", s.Dir, ListTimelines(all))
	}
	s.Select(timeline)
	return nil
}

// timelineAt returns the timeline that a moment is on. all is not empty.
func timelineAt(all []Timeline, m Moment) (timeline uint64, clear bool) {
	reaching := slices.DeleteFunc(slices.Clone(all), func(t Timeline) bool {
		return t.End.Event < m.Event || t.End.At < m.Time
	})
	if len(reaching) == 0 { // reading says where the backup ends
		return all[len(all)-1].Number, true
	}
	if m.Event > 0 { // timelines use the same offsets
		return reaching[0].Number, len(reaching) == 1
	}
	for m.Time > 0 && len(reaching) > 1 && event.TimelineStart(reaching[len(reaching)-1].Number) > m.Time {
		reaching = reaching[:len(reaching)-1]
	}
	newest, earlier := reaching[len(reaching)-1].Number, reaching[:len(reaching)-1]
	// If an earlier timeline went on, the newest one may be a trial restore beside the real pool.
	began := event.TimelineStart(newest) + event.Time(time.Second)
	wentOn := func(t Timeline) bool { return t.End.At > began && !continued(t, all) }
	return newest, !slices.ContainsFunc(earlier, wentOn)
}

// continued reports whether another timeline begins right after the last event of t, which then has nothing of its own.
func continued(t Timeline, all []Timeline) bool {
	return slices.ContainsFunc(all, func(next Timeline) bool { return next.Fork != "" && next.Fork == t.End.Chain })
}

// chainBefore returns the chain value of the event before an offset, or "" if there is none.
func chainBefore(l *log.Log, offset event.Offset) (string, error) {
	if offset <= 1 {
		return "", nil
	}
	events, err := l.Read(offset-1, 1)
	if err != nil || len(events) == 0 {
		return "", err
	}
	return events[0].Chain.String(), nil
}
