package adminapi

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"parley/internal/admin/upgrade"
	"parley/log/event"
)

// Upgrade says how far the upgrade of a pool is.
type Upgrade struct {
	Format        string `json:"format" doc:"format of the data that the pool writes, such as 0.8"`
	NewestFormat  string `json:"newest_format" doc:"format that the version of the answering node can write"`
	Finished      bool   `json:"finished" doc:"the pool writes the newest format"`
	OldestRelease string `json:"oldest_release" doc:"oldest release that a node can still be started with"`

	Obstacles []string `json:"obstacles" doc:"the nodes that prevent finishing the upgrade, each with the reason"`

	WidenedCount int               `json:"widened_count" doc:"number of accounts whose access the upgrade has widened"`
	Widened      []upgrade.Account `json:"widened" doc:"these accounts; empty without the right admin.read"`

	HoldsToWiden []string `json:"holds_to_widen" doc:"legal holds that finishing widens; needs the right hold.read"`

	LostWaysIn []LostWayIn `json:"lost_ways_in,omitempty" doc:"what finishing closes; needs the right user.read"`
}

// UpgradeObstacles describes each node whose status prevents finishing the upgrade to this version.
func UpgradeObstacles(nodes []NodeStatus) []string {
	obstacles := []string{}
	for _, n := range nodes {
		switch {
		case n.State == StateOutside:
		case n.State == StateDown:
			obstacles = append(obstacles, fmt.Sprintf("%s is down", n.Node))
		case n.Version == "":
			obstacles = append(obstacles, fmt.Sprintf("%s does not report its version", n.Node))
		case !event.Knows(n.Version, event.NewestFormat):
			obstacles = append(obstacles, fmt.Sprintf("%s runs version %s", n.Node, n.Version))
		}
	}
	return obstacles
}

// AwaitsUpgrade returns why the nodes of an outdated pool still wait, for example for a member that is down. It returns
// "" while a node runs an earlier release, because that release may still offer a way without downtime.
func AwaitsUpgrade(nodes []NodeStatus) string {
	isEarlier := func(n NodeStatus) bool { return n.Version != "" && !event.Knows(n.Version, event.NewestFormat) }
	if slices.ContainsFunc(nodes, isEarlier) {
		return ""
	}
	for _, n := range nodes {
		if why := n.WhyNotReady(); why != "" && n.Version != "" {
			return fmt.Sprintf("%s has the new version, and waits: %s", n.Node, why)
		}
	}
	return ""
}

// Findings returns what `parley doctor` and the console say about the upgrade.
func (u Upgrade) Findings() []Finding {
	found := []Finding{{Check: "upgrade", OK: u.Finished, Text: u.Summary()}}
	if len(u.HoldsToWiden) > 0 {
		found = append(found, Finding{Check: "upgrade", Text: "finishing the upgrade " + u.Widening()})
	}
	for _, lost := range u.LostWaysIn {
		const names = 20
		found = append(found, Finding{Check: "upgrade", Text: "finishing the upgrade " + lost.Describe(names)})
	}
	for _, account := range u.Widened {
		found = append(found, Finding{Check: "access", Text: account.Advice()})
	}
	if u.WidenedCount > len(u.Widened) {
		found = append(found, Finding{Check: "access", Text: fmt.Sprintf("the upgrade from 0.2 has opened the console "+
			"to accounts that have a role and no valid token (%d); an administrator or auditor gets their names with "+
			"`parley pool upgrade status`", u.WidenedCount)})
	}
	return found
}

// Widening says what finishing the upgrade does to HoldsToWiden, as a sentence without its subject.
func (u Upgrade) Widening() string {
	var quoted []string
	for _, name := range u.HoldsToWiden {
		quoted = append(quoted, strconv.Quote(name))
	}
	return "widens these legal holds to what their custodians received, or to the former members of their groups: " +
		strings.Join(quoted, ", ")
}

// Summary says how far the upgrade is, and what to do next.
func (u Upgrade) Summary() string {
	if u.Finished {
		return fmt.Sprintf("the pool writes the newest format, %s; earlier releases cannot open its data", u.Format)
	}
	back := fmt.Sprintf("nodes can still go back to release %s", u.OldestRelease)
	if u.OldestRelease == u.NewestFormat {
		back = "earlier releases cannot open its data any more"
	}
	next := "When you want to keep this version"
	if len(u.Obstacles) > 0 {
		next = "Not all nodes are ready for the last step: " + strings.Join(u.Obstacles, "; ") + ". When they are"
	}
	return fmt.Sprintf("the upgrade to %s is not finished: the pool writes format %s, and %s. "+
		"%s, run `parley pool upgrade finish`", u.NewestFormat, u.Format, back, next)
}
