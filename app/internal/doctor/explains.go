package doctor

import (
	"slices"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/base/symptom"
	"parley/log/event"
	"parley/projections/chat"
)

// fundamental lists topics, the most fundamental first. All others come after them.
var fundamental = []string{
	"one-history", "one-pool", "member", "data", "log", topicExpired, topicNetwork, topicNoPool, "nodes",
	topicUnreached, "checks", "descriptors", "disk", "vote", "leader", "started", topicVotersAway, topicUnanswered,
	topicNodeClock, "clock", "log-time", "drained", "archive-files", "feeds", "backup", "files",
	topicFeedStatus, topicFeedOwner, "archive",
}

func rank(x Finding) int {
	if i := slices.Index(fundamental, x.about.topic); i >= 0 {
		return i
	}
	return len(fundamental)
}

// poolWide are the topics under which each node describes the same fault in its own words.
var poolWide = []string{
	"one-history", "one-pool", "nodes", "leader", "clock", "log-time", "settings", "nodes-agree", topicExpired,
}

// explains reports whether a problem is a consequence of another. In doubt it is not: one line too many costs less
// than a fault that nobody repairs.
func (f Facts) explains(cause, effect Finding) bool {
	isOtherView := cause.is(poolWide...) && effect.is(cause.about.topic) && cause.Nodes != effect.Nodes &&
		cause.about.Follows == effect.about.Follows && len(effect.about.involved) == 0
	isNamed := cause.is(effect.about.Follows) && effect.onlyOn(f.reporting(cause.about.topic)) &&
		slices.ContainsFunc(effect.nodes(), func(id event.NodeID) bool { return slices.Contains(cause.nodes(), id) })
	return isOtherView || isNamed || f.explainsOutage(cause, effect) || f.explainsTime(cause, effect) ||
		explainsStorage(cause, effect)
}

// explainsOutage has the rules for nodes that do not take part in the pool.
func (f Facts) explainsOutage(cause, effect Finding) bool {
	switch cause.about.topic {
	case "one-history", "one-pool":
		return needsMajority(effect) || effect.is("vote") || effect.is("nodes") && len(f.downNodes()) == 0
	case topicExpired:
		return needsPeers(effect) || f.missesOnly(effect, cause.nodes()) ||
			(isSilence(effect) || effect.is("nodes", topicNetwork)) && f.onlyExpiredAnswer()
	case topicNetwork, "nodes":
		if cause.about.onlyHTTPS && effect.is("leader", topicNoPool, "started", "vote", "active-servers") {
			return false
		}
		silent := cause.about.involved
		if len(silent) == 0 {
			silent = f.downNodes()
		}
		missesRunningNode := cause.about.Kind == symptom.Unreached && f.missesOnly(effect, nil)
		return needsPeers(effect) || f.waitsForLeader(effect) || isSilence(effect) && effect.onlyOn(silent) ||
			f.waitsForOwner(effect, silent) || missesRunningNode || effect.about.Kind == symptom.Unreached
	case topicNoPool:
		return needsPeers(effect) || f.waitsForLeader(effect) || isSilence(effect) || effect.is("nodes")
	case topicUnreached:
		if effect.is(topicMachineUnknown, topicFeedOwner) {
			return effect.onlyOn(cause.nodes())
		}
		isDown := cause.onlyOn(f.downNodes())
		// The nodes need some seconds to miss all that have stopped.
		missesSome := effect.is(topicNetwork) && f.missesOnly(effect, cause.nodes()) &&
			!cause.onlyOn(effect.about.involved)
		return effect.is(topicVotersAway) || isDown && (needsPeers(effect) || f.waitsForLeader(effect) || missesSome)
	case "vote":
		return needsMajority(effect) || effect.is("vote") && !f.hasLeader() ||
			effect.is("nodes") && f.missesOnly(effect, f.reporting("vote"))
	case "member", "data", "log", "checks":
		isOutside := func(n adminapi.NodeStatus) bool { return n.State == adminapi.StateOutside }
		isLocal := effect.is("leader", topicNoPool, "started", "vote", topicMachineUnknown, topicFeedOwner)
		return effect.is(topicVotersAway, topicUnanswered) || f.missesOnly(effect, cause.nodes()) ||
			isLocal && effect.onlyOn(cause.nodes()) ||
			isSilence(effect) && cause.onlyOn(which(f.Nodes, isOutside)) // the members refuse its questions
	case "descriptors":
		return effect.is(topicMachineUnknown, topicFeedOwner) && effect.onlyOn(cause.nodes()) ||
			effect.is(topicNetwork) && cause.onlyOn(effect.about.involved) && f.failsOn(cause)
	case "disk":
		return effect.is(ownTopic("disks")) && effect.onlyOn(cause.nodes())
	case "leader":
		return needsMajority(effect) || effect.is("started") && f.waitsForLeader(effect)
	case "started":
		return effect.is(topicUnanswered) ||
			effect.is(topicMachineUnknown, topicFeedOwner) && effect.onlyOn(cause.nodes())
	case topicVotersAway:
		return effect.is(topicVotersAway)
	case topicUnanswered:
		return effect.is(topicUnanswered)
	case "drained":
		return effect.is("active-servers")
	}
	return false
}

// needsMajority reports whether a problem follows if too few voters work together.
func needsMajority(x Finding) bool {
	return x.is("leader", topicNoPool, topicVotersAway, topicUnanswered)
}

// needsPeers reports whether a problem follows if nodes do not reach each other.
func needsPeers(x Finding) bool {
	return needsMajority(x) || x.is("active-servers") || x.about.Follows == "nodes"
}

// isSilence reports whether a problem is that its nodes have not answered the node that was asked.
func isSilence(x Finding) bool { return x.is(topicUnreached, topicMachineUnknown, topicFeedOwner) }

// waitsForLeader reports whether a problem is that nodes cannot finish their start without a leader.
func (f Facts) waitsForLeader(x Finding) bool {
	return x.is("started", "vote") && x.onlyOn(f.reporting("leader"))
}

// waitsForOwner reports whether a problem is that no node can take over a feed whose owner is down, and among ids.
func (f Facts) waitsForOwner(x Finding, ids []event.NodeID) bool {
	return x.about.Kind == symptom.Delivery && slices.ContainsFunc(f.Feeds, func(feed adminapi.FeedStatus) bool {
		return feed.Feed == x.about.Feed && slices.Contains(ids, feed.Owner) && down(f, feed.Owner)
	})
}

// reporting returns the nodes on which a health check fails or warns.
func (f Facts) reporting(check string) []event.NodeID {
	return which(f.Nodes, func(n adminapi.NodeStatus) bool { return n.Reports(check) })
}

// missesOnly reports whether a problem is one of the check nodes, and concerns only the given nodes. The text of a
// single node does not say whom it misses, so it counts if all nodes answer.
func (f Facts) missesOnly(x Finding, ids []event.NodeID) bool {
	if len(x.about.involved) == 0 {
		return x.is("nodes") && len(f.downNodes()) == 0
	}
	return !slices.ContainsFunc(x.about.involved, func(id event.NodeID) bool { return !slices.Contains(ids, id) })
}

// failsOn reports whether the health check of a problem fails on its nodes, and does not just warn.
func (f Facts) failsOn(x Finding) bool {
	fails := func(n adminapi.NodeStatus) bool { return slices.Contains(n.Failing, x.about.topic) }
	return x.onlyOn(which(f.Nodes, fails))
}

// onlyExpiredAnswer reports whether only nodes with an expired certificate have told their status. They reach nobody.
func (f Facts) onlyExpiredAnswer() bool {
	return !slices.ContainsFunc(f.Nodes, func(n adminapi.NodeStatus) bool {
		return n.Version != "" && !slices.Contains(n.Failing, "certificate")
	})
}

func (f Facts) downNodes() []event.NodeID {
	return which(f.Nodes, func(n adminapi.NodeStatus) bool { return n.State == adminapi.StateDown })
}

func (f Facts) hasLeader() bool {
	return slices.ContainsFunc(f.Nodes, func(n adminapi.NodeStatus) bool { return n.State == adminapi.StateLeader })
}

// explainsTime has the rules for wrong clocks.
func (f Facts) explainsTime(cause, effect Finding) bool {
	if !cause.is(topicNodeClock) {
		return false
	}
	off := cause.about.clockOff
	switch {
	case effect.is("clock"):
		return true
	case effect.is(topicOwnClock): // this is the machine of that node
		return (effect.about.clockOff - off).Abs() <= clockOff+f.Within
	case effect.is(topicExpired):
		return effect.onlyOn(cause.nodes()) && f.expiredByOwnClock(effect, off)
	}
	return off.Abs() > chat.ClockTolerance && (effect.is("log-time") || effect.about.Follows == "clock")
}

// expiredByOwnClock reports whether the certificate of a node has expired only by its own clock, which is ahead.
func (f Facts) expiredByOwnClock(x Finding, ahead time.Duration) bool {
	return slices.ContainsFunc(f.known(), func(m adminapi.Machine) bool {
		left := time.Unix(m.Certificate, 0).Sub(time.UnixMilli(m.ClockMS))
		return slices.Contains(x.nodes(), m.Node) && left < 0 && left+ahead > 0
	})
}

// explainsStorage has the rules for archives, backups and shared files.
func explainsStorage(cause, effect Finding) bool {
	c, e := cause.about, effect.about
	switch {
	case cause.is(topicFeedStatus) && e.Kind != symptom.Waiting:
		return false
	case effect.is(topicFeedStatus):
		return isSourceOfStatus(cause, effect)
	case c.Storage != "" && e.Storage != "":
		return c.Storage == e.Storage
	case !isSame(c.Feed, e.Feed) && !isSame(c.Destination, e.Destination):
		return false
	}
	stopsFeed := c.Kind == symptom.Destination || c.Kind == symptom.Delivery
	switch e.Kind {
	case symptom.Waiting:
		return stopsFeed || c.Kind == symptom.Paused || cause.is(topicFeedOwner) ||
			c.Kind == symptom.Waiting && cause.is(e.topic)
	case symptom.Delivery:
		isSameFailure := isSame(c.Destination, e.Destination) && c.Storage == e.Storage
		return c.Kind == symptom.Destination && (effect.onlyOn(cause.nodes()) || isSameFailure)
	case symptom.Holds:
		return stopsFeed && c.Storage != "" || c.Kind == symptom.Holds
	case symptom.Destination:
		return c.Kind == symptom.Destination && e.Storage == "" && (c.Storage == "" || effect.onlyOn(cause.nodes()))
	case symptom.Files:
		return c.Kind == symptom.Files && cause.Nodes != effect.Nodes
	}
	return false
}

func isSame(a, b string) bool { return a != "" && a == b }

// isSourceOfStatus reports whether a health check has the problem that the status of a feed repeats.
func isSourceOfStatus(health, status Finding) bool {
	h, s := health.about, status.about
	check := "feeds"
	if s.Kind == symptom.Files {
		check = "archive-files"
	}
	if !health.is(check) {
		return false
	}
	if h.Feed == "" { // the problem of a feed that is missing names no feed
		return status.onlyOn(health.nodes())
	}
	return h.Feed == s.Feed && (h.Kind == s.Kind || s.Kind == symptom.Files)
}
