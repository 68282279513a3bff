package state

import (
	"cmp"
	"fmt"
	"slices"

	"golang.org/x/mod/semver"

	"parley/log/event"
	"parley/projections/chat/internal/refusal"
)

// Outdated reports whether the pool's format is older than event.PreviousFormat. This version folds such a log, but
// decides only what brings the pool to that format.
func (s *State) Outdated() bool { return s.Head.Formed && !s.Uses(event.PreviousFormat) }

// OlderMembers returns the members, and the other nodes that run, that did not last start with this release. A member
// that is down counts with the version that it had, because it may come back with it. A member that has not started
// yet counts too, because nobody knows its version.
func (s *State) OlderMembers(members []event.NodeID) []event.NodeID {
	return slices.DeleteFunc(s.withRunningNodes(members), func(id event.NodeID) bool {
		n := s.NodeTable.Get(id)
		return n != nil && event.Knows(n.Version, event.NewestFormat)
	})
}

// withRunningNodes returns the members in order, and the nodes that have joined since their list was made.
func (s *State) withRunningNodes(members []event.NodeID) []event.NodeID {
	ids := slices.Clone(members)
	for n := range s.Nodes() {
		if n.Alive {
			ids = append(ids, n.ID)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// UpgradeObstacles describes each node that prevents FinishUpgrade. A member that is down prevents it even if it last
// ran this version: it may be on its way back to the previous one.
func (s *State) UpgradeObstacles(members []event.NodeID) []string {
	var obstacles []string
	for _, id := range s.withRunningNodes(members) {
		switch n := s.NodeTable.Get(id); {
		case n == nil:
			obstacles = append(obstacles, fmt.Sprintf("%s has never started", id))
		case !n.Alive:
			obstacles = append(obstacles, fmt.Sprintf("%s is down, and last ran version %s", id, n.Version))
		case !event.Knows(n.Version, event.NewestFormat):
			obstacles = append(obstacles, fmt.Sprintf("%s runs version %s", id, n.Version))
		}
	}
	return obstacles
}

// Uses reports whether the pool writes a format, such as event.Format08, or a later one.
func (s *State) Uses(format string) bool {
	if len(format) == len(event.Format03) && len(s.Head.Format) == len(format) { // folding asks this for each event
		return s.Head.Format >= format
	}
	return s.Head.Format == format || s.Head.Format != "" && semver.Compare(s.Head.Format, format) > 0
}

// InNewestFormat returns a view of the state that answers by the rules of the newest format. It is only for reading.
func (s *State) InNewestFormat() *State {
	view := *s
	view.Head.Format = event.NewestFormat
	return &view
}

// SaltsEvents reports whether new events are salted. Those of a pool of 0.1 or 0.2 are not.
func (s *State) SaltsEvents() bool { return s.Uses(event.Format03) }

// Format returns the format that the pool writes, for people: 0.3.
func (s *State) Format() string { return cmp.Or(s.Head.Format, "v0.2")[1:] }

func (s *State) setFormat(format string, at event.Offset) error {
	if !event.Supported(format) {
		return UnknownKind{}
	}
	s.Head.Format = format
	if s.Uses(event.Format07) && len(s.Head.readingSwitches) == 0 {
		s.switchFileReading(true, at)
	}
	if s.Head.format06At == 0 && s.Uses(event.Format06) {
		s.Head.format06At = at
	}
	if s.Head.format08At == 0 && s.Uses(event.Format08) {
		s.Head.format08At = at
	}
	return nil
}

// CanStore reports whether the pool's format has the kind, fields and values of an event.
func (s *State) CanStore(e event.Event) bool {
	since := event.Since(e)
	return since == "" || s.Uses(since) || e.Kind() == event.KindPoolFormed || e.Kind() == event.KindFormatRaised
}

// CheckFormat refuses an event that is newer than the pool's format, because a node of the previous release would stop
// at the event or lose a part of it. This is the one place for such refusals: Decide checks every event here, and
// event.Since says what is new.
//
// A front calls it before a command with a new field or value, because a leader of the previous release would ignore
// that part of the command.
func (s *State) CheckFormat(e event.Event) error {
	if s.CanStore(e) {
		return nil
	}
	return refusal.Refuse(refusal.CodeUnsupported,
		"this needs format %s; when all nodes have it, run `parley pool upgrade finish`", event.Since(e)[1:])
}
