package state

import (
	"cmp"
	"fmt"
	"slices"

	"golang.org/x/mod/semver"

	"parley/log/event"
	"parley/projections/chat/internal/refusal"
)

// NewestFormat is the newest format that this version writes. New pools start in it.
const NewestFormat = event.Format07

// MayRaiseFormat reports whether RaiseFormat would change something. A member that is down counts with the version
// that it had, because it may come back with it. So does one that has not started yet, whose version nobody knows.
func (s *State) MayRaiseFormat(members []event.NodeID) bool {
	return s.Head.Formed && !s.Uses(event.Format03) && len(members) > 0 && s.AllLastRan(members, event.Format03)
}

// AllLastRan reports whether the members, and all other nodes that run, last started with a release or a later one.
func (s *State) AllLastRan(members []event.NodeID, release string) bool {
	for _, id := range members {
		if n := s.NodeTable.Get(id); n == nil || !event.Knows(n.Version, release) {
			return false
		}
	}
	_, old := s.runsBefore(release)
	return !old
}

// UpgradeObstacles describes each node that prevents FinishUpgrade. A member that is down prevents it even if it last
// ran this version: it may be on its way back to the previous one.
func (s *State) UpgradeObstacles(members []event.NodeID) []string {
	ids := slices.Clone(members)
	for n := range s.Nodes() {
		if n.Alive { // it may have joined after the list of members was made
			ids = append(ids, n.ID)
		}
	}
	slices.Sort(ids)
	var obstacles []string
	for _, id := range slices.Compact(ids) {
		switch n := s.NodeTable.Get(id); {
		case n == nil:
			obstacles = append(obstacles, fmt.Sprintf("%s has never started", id))
		case !n.Alive:
			obstacles = append(obstacles, fmt.Sprintf("%s is down, and last ran version %s", id, n.Version))
		case !event.Knows(n.Version, NewestFormat):
			obstacles = append(obstacles, fmt.Sprintf("%s runs version %s", id, n.Version))
		}
	}
	return obstacles
}

// Uses reports whether the pool writes a format, such as event.Format03. Until then it writes only what 0.2 did.
func (s *State) Uses(format string) bool {
	if len(format) == len(event.Format03) && len(s.Head.Format) == len(format) { // folding asks this for each event
		return s.Head.Format >= format
	}
	return s.Head.Format == format || s.Head.Format != "" && semver.Compare(s.Head.Format, format) > 0
}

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
	return nil
}

// runsBefore returns a running node that does not know what exists since a version.
func (s *State) runsBefore(since string) (Node, bool) {
	for n := range s.Nodes() {
		if n.Alive && !event.Knows(n.Version, since) {
			return n, true
		}
	}
	return Node{}, false
}

// CheckFormat refuses an event that is newer than the pool's format or than one of its nodes, which would stop at the
// event or lose a part of it. This is the one place for such refusals: Decide checks every event here, and event.Since
// says what is new.
//
// A front calls it before a command with a new field or value, because a leader of an earlier release would ignore
// that part of the command.
func (s *State) CheckFormat(e event.Event) error {
	since := event.Since(e)
	if since == "" || s.Uses(since) {
		return nil
	}
	version := since[1:]
	if n, old := s.runsBefore(since); old {
		return refusal.Refuse(refusal.CodeUnsupported,
			"all nodes need version %s or later for this, and node %s runs version %s; upgrade it first",
			version, n.ID, n.Version)
	}
	switch kind := e.Kind(); {
	case kind == event.KindPoolFormed || kind == event.KindFormatRaised: // they set the format
		return nil
	case since == event.Format03:
		return refusal.Refuse(refusal.CodeUnsupported,
			"all nodes need version %s or later for this, also those that are down; "+
				"upgrade them, or remove them from the pool", version)
	case semver.Compare(since, event.Format03) > 0:
		return refusal.Refuse(refusal.CodeUnsupported,
			"this needs format %s; when all nodes have it, run `parley pool upgrade finish`", version)
	}
	return nil
}
