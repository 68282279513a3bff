package pool

import (
	"fmt"
	"strings"
	"time"

	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// NewestFormat returns the newest format that this version writes, in the form of State.Format: 0.8.
func NewestFormat() string { return event.NewestFormat[1:] }

// RaiseFormat brings an outdated pool to event.PreviousFormat, if each of its members last ran this release. Otherwise
// it changes nothing. The state does not know the members, so the command has them. The newest format needs
// FinishUpgrade.
type RaiseFormat struct {
	Members []event.NodeID `wire:"1"`
}

func (d Decider) RaiseFormat(c *RaiseFormat) (rules.Decision, error) {
	if !d.State.Outdated() || len(c.Members) == 0 || len(d.State.OlderMembers(c.Members)) > 0 {
		return rules.Decision{}, nil
	}
	var events []event.Draft
	if pause := d.unrecordedLeap(); pause != nil {
		events = append(events, d.Draft("", pause))
	}
	return rules.Decision{Events: append(events, d.Draft("", &event.FormatRaised{Format: event.PreviousFormat}))}, nil
}

// unrecordedLeap returns the pause for a leap of the clock that the pool's format could not record, or nil. A pool that
// serves renews its command key every day, and an outdated one does not, so the key's age shows the leap.
func (d Decider) unrecordedLeap() *event.DeletionPaused {
	key, pause := d.State.CommandKeys.Present, &event.DeletionPaused{Cause: event.PausedByClock}
	if d.State.CanStore(pause) || key.Offset == 0 || d.Env.At-key.At <= state.LargeSkip {
		return nil
	}
	pause.Detail = fmt.Sprintf("the pool was stopped after %s, or the clock has leapt since",
		key.At.UTC().Format(time.RFC3339))
	return pause
}

// FinishUpgrade makes the pool use a newer format, and widens its legal holds on people. Afterwards no node can go back
// to an earlier release. The command changes nothing if the pool uses the format already.
type FinishUpgrade struct {
	Members []event.NodeID `wire:"1"` // all nodes of the pool
	Format  string         `wire:"2"` // in the form of State.Format
}

func (d Decider) FinishUpgrade(c *FinishUpgrade) (rules.Decision, error) {
	format := "v" + c.Format
	if format != event.NewestFormat {
		return rules.Decision{}, refusal.Refuse(refusal.CodeUnsupported,
			"cannot finish the upgrade to format %q: the leader's version writes format %s; "+
				"install one version on all nodes",
			c.Format, NewestFormat())
	}
	if d.State.Uses(format) {
		return rules.Decision{}, nil
	}
	if len(c.Members) == 0 {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid,
			"cannot finish the upgrade: the nodes of the pool are not known")
	}
	if obstacles := d.State.UpgradeObstacles(c.Members); len(obstacles) > 0 {
		return rules.Decision{}, RefuseUpgrade(obstacles)
	}
	var events []event.Draft
	for _, widening := range d.State.HoldWidenings() {
		events = append(events, d.Draft("", widening))
	}
	return rules.Decision{Events: append(events, d.Draft("", &event.FormatRaised{Format: format}))}, nil
}

// RefuseUpgrade returns the refusal of FinishUpgrade for a list of UpgradeObstacles.
func RefuseUpgrade(obstacles []string) error {
	return refusal.Refuse(refusal.CodeConflict,
		"cannot finish the upgrade: %s. Run version %s on every node, "+
			"or remove a node that is gone with `parley pool remove`",
		strings.Join(obstacles, "; "), NewestFormat())
}
