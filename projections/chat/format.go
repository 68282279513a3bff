package chat

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/mod/semver"

	"parley/log/event"
)

// newestFormat is the newest format that this version writes. New pools start in it.
const newestFormat = event.Format04

// NewestFormat returns the newest format that this version writes, in the form of State.Format: 0.4.
func NewestFormat() string { return newestFormat[1:] }

// RaiseFormat makes a pool of 0.1 or 0.2 use format 0.3, if each of its members last ran a version that knows it.
// Otherwise it changes nothing. The state does not know the members, so the command has them. Later formats need
// FinishUpgrade.
type RaiseFormat struct {
	Members []event.NodeID `wire:"1"`
}

func (d *decider) raiseFormat(c *RaiseFormat) (Decision, error) {
	if !d.s.MayRaiseFormat(c.Members) {
		return Decision{}, nil
	}
	raised := &event.FormatRaised{Format: event.Format03}
	unnumbered := func(id event.NodeID) bool { return !semver.IsValid("v" + d.s.nodes.Get(id).Version) }
	if d.s.allLastRan(c.Members, event.Format04) && !slices.ContainsFunc(c.Members, unnumbered) {
		// The pool has skipped release 0.3. Release 0.2 must refuse its data, and 0.3 then does so too.
		raised.Oldest = event.Format04
	}
	return d.one("", raised, Result{})
}

// MayRaiseFormat reports whether RaiseFormat would change something. A member that is down counts with the version
// that it had, because it may come back with it. So does one that has not started yet, whose version nobody knows.
func (s *State) MayRaiseFormat(members []event.NodeID) bool {
	return s.head.formed && !s.Uses(event.Format03) && len(members) > 0 && s.allLastRan(members, event.Format03)
}

// allLastRan reports whether the members, and all other nodes that run, last started with a release or a later one.
func (s *State) allLastRan(members []event.NodeID, release string) bool {
	for _, id := range members {
		if n := s.nodes.Get(id); n == nil || !event.Knows(n.Version, release) {
			return false
		}
	}
	_, old := s.runsBefore(release)
	return !old
}

// FinishUpgrade makes the pool use a newer format. Afterwards no node can go back to an earlier release. The command
// changes nothing if the pool uses the format already.
type FinishUpgrade struct {
	Members []event.NodeID `wire:"1"` // all nodes of the pool
	Format  string         `wire:"2"` // in the form of State.Format
}

func (d *decider) finishUpgrade(c *FinishUpgrade) (Decision, error) {
	format := "v" + c.Format
	if format != newestFormat {
		return Decision{}, Refuse(CodeUnsupported,
			"cannot finish the upgrade to format %q: the leader's version writes format %s; "+
				"install one version on all nodes",
			c.Format, NewestFormat())
	}
	if d.s.Uses(format) {
		return Decision{}, nil
	}
	if len(c.Members) == 0 {
		return Decision{}, Refuse(CodeInvalid, "cannot finish the upgrade: the nodes of the pool are not known")
	}
	if obstacles := d.s.UpgradeObstacles(c.Members); len(obstacles) > 0 {
		return Decision{}, RefuseUpgrade(obstacles)
	}
	return d.one("", &event.FormatRaised{Format: format}, Result{})
}

// RefuseUpgrade returns the refusal of FinishUpgrade for a list of UpgradeObstacles.
func RefuseUpgrade(obstacles []string) error {
	return Refuse(CodeConflict,
		"cannot finish the upgrade: %s. Run version %s on every node, "+
			"or remove a node that is gone with `parley pool remove`",
		strings.Join(obstacles, "; "), NewestFormat())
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
		switch n := s.nodes.Get(id); {
		case n == nil:
			obstacles = append(obstacles, fmt.Sprintf("%s has never started", id))
		case !n.Alive:
			obstacles = append(obstacles, fmt.Sprintf("%s is down, and last ran version %s", id, n.Version))
		case !event.Knows(n.Version, newestFormat):
			obstacles = append(obstacles, fmt.Sprintf("%s runs version %s", id, n.Version))
		}
	}
	return obstacles
}

// Uses reports whether the pool writes a format, such as event.Format03. Until then it writes only what 0.2 did.
func (s *State) Uses(format string) bool {
	return s.head.format == format || s.head.format != "" && semver.Compare(s.head.format, format) > 0
}

// Format returns the format that the pool writes, for people: 0.3.
func (s *State) Format() string { return cmp.Or(s.head.format, "v0.2")[1:] }

func (s *State) setFormat(format string) error {
	if !event.Supported(format) {
		return unknownKind{}
	}
	s.head.format = format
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

// known refuses the events of a decision if CheckFormat refuses one of them.
func (s *State) known(events []event.Draft) error {
	if s.Uses(newestFormat) {
		return nil
	}
	for i := range events {
		if err := s.CheckFormat(events[i].Event); err != nil {
			return err
		}
	}
	return nil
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
		return Refuse(CodeUnsupported,
			"all nodes need version %s or later for this, and node %s runs version %s; upgrade it first",
			version, n.ID, n.Version)
	}
	switch kind := e.Kind(); {
	case kind == event.KindPoolFormed || kind == event.KindFormatRaised: // they set the format
		return nil
	case since == event.Format03:
		return Refuse(CodeUnsupported, "all nodes need version %s or later for this, also those that are down; "+
			"upgrade them, or remove them from the pool", version)
	case semver.Compare(since, event.Format03) > 0:
		return Refuse(CodeUnsupported,
			"this needs format %s; when all nodes have it, run `parley pool upgrade finish`", version)
	}
	return nil
}
