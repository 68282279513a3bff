package doctor

import (
	"slices"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/storage/destination"
	"parley/log/event"
)

// TrialNotice is what commands say about a trial copy.
const TrialNotice = "This pool is a trial copy: it makes no backups, archives nothing, and sends no mail or " +
	"notifications. To go live, restore again without --trial"

// IsTrial reports whether all nodes that answer belong to a trial copy.
func IsTrial(nodes []adminapi.NodeStatus) bool {
	isTrial := func(n adminapi.NodeStatus) bool { return n.Trial }
	isReal := func(n adminapi.NodeStatus) bool { return !n.Trial && n.Applied != 0 } // 0: it has not answered
	return slices.ContainsFunc(nodes, isTrial) && !slices.ContainsFunc(nodes, isReal)
}

// withTrial puts the notice of a trial copy first, and drops the findings on what such a copy must not do. In any other
// pool, it names the nodes that run as a trial copy.
func withTrial(nodes []adminapi.NodeStatus, all findings) findings {
	if !IsTrial(nodes) {
		for _, n := range nodes {
			if n.Trial {
				all.bad("trial", n.Node, "the node runs as a trial copy, but other nodes do not. It makes no backups "+
					"and archives nothing. If this pool is production, remove the file TRIAL from the node's data "+
					"directory, check that tls.cert is not from a trial copy, and restart the node")
			}
		}
		return all
	}
	all = slices.DeleteFunc(all, func(x Finding) bool { return x.Check == "backup" || x.Check == "feeds" })
	return slices.Insert(all, 0, Finding{Check: "trial", OK: true, Advice: true, Text: TrialNotice})
}

// otherTimelines names the other timelines that write to the pool's destinations, or that a restore would prefer.
func otherTimelines(f Facts, out *findings) {
	const stopOne = "Only one pool may write there: stop the one that is not production " +
		"(`parley pool status --json` shows a pool's timeline), and rehearse with --trial"
	type writer struct {
		place    string
		timeline uint64
	}
	named := map[writer]bool{}
	for _, m := range f.known() {
		if m.Backup == nil {
			continue
		}
		if later := m.Backup.LaterTimeline; later != 0 {
			named[writer{m.Backup.To, later}] = true
			out.bad("timelines", "", "a restored or cloned pool has written backups of the later timeline %d to %s, "+
				"so `backup verify` and `backup restore` need --timeline. %s. If this pool is production, then "+
				"move the files with %s in their names away", later, m.Backup.To, stopOne, event.TimelineTag(later))
		}
	}
	for _, m := range f.known() {
		for _, w := range m.OtherWriters {
			if key := (writer{w.To, w.Timeline}); !named[key] {
				named[key] = true
				out.bad("timelines", "", "another pool with timeline %d is writing to %s, last seen at %s. %s. "+
					"This warning ends %.0f hours after the last write", w.Timeline, w.To,
					time.Unix(w.Seen, 0).UTC().Format(time.RFC3339), stopOne, destination.WriterStopsAfter.Hours())
			}
		}
	}
}
