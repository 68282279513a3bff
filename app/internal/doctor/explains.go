package doctor

import (
	"slices"
	"time"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
)

// fundamental lists topics, the most fundamental first. All others come after them.
var fundamental = []string{
	"one-history", "one-pool", "member", "data", "log", topicExpired, topicNetwork, "nodes", topicUnreached,
	"checks", "descriptors", "disk", "vote", "leader", "started", topicVotersAway, topicUnanswered,
	topicNodeClock, "clock", "log-time", "drained", "archive-files", "feeds", "backup", "files", "archive",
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
		cause.about.Follows == effect.about.Follows
	isNamed := cause.is(effect.about.Follows) && cause.about.Follows == "" && effect.onlyOn(cause.nodes())
	return isOtherView || isNamed || f.explainsOutage(cause, effect) || f.explainsTime(cause, effect)
}

// explainsOutage has the rules for nodes that do not take part in the pool.
func (f Facts) explainsOutage(cause, effect Finding) bool {
	switch cause.about.topic {
	case "one-history", "one-pool":
		return needsMajority(effect) || f.isOnlyAboutVotes(effect) || effect.is("vote")
	case topicExpired:
		return needsPeers(effect) || f.isOnlyAboutVotes(effect) ||
			(isSilence(effect) || effect.is("nodes", topicNetwork)) && f.onlyExpiredAnswer()
	case topicNetwork:
		involved := cause.about.involved
		return needsPeers(effect) || f.waitsForLeader(effect) ||
			isSilence(effect) && (len(involved) == 0 || effect.onlyOn(involved))
	case "nodes":
		return needsPeers(effect) || f.waitsForLeader(effect) || isSilence(effect) && effect.onlyOn(f.downNodes())
	case topicUnreached:
		if effect.is(topicMachineUnknown, topicFeedOwner) {
			return effect.onlyOn(cause.nodes())
		}
		return effect.is(topicVotersAway) || cause.onlyOn(f.downNodes()) && needsPeers(effect)
	case "vote":
		return f.isOnlyAboutVotes(effect) || needsMajority(effect) || effect.is("vote") && !f.hasLeader()
	case "member", "data", "log", "checks":
		return effect.is(topicVotersAway, topicUnanswered) || f.isOnlyAboutVotes(effect) ||
			effect.is("leader", "started", "vote", topicMachineUnknown, topicFeedOwner) && effect.onlyOn(cause.nodes())
	case "descriptors":
		return effect.is(topicMachineUnknown, topicFeedOwner) && effect.onlyOn(cause.nodes())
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
	return x.is("leader", topicVotersAway, topicUnanswered) || x.about.Follows == "leader"
}

// needsPeers reports whether a problem follows if nodes do not reach each other.
func needsPeers(x Finding) bool {
	return needsMajority(x) || x.is("active-servers") || x.about.Follows == "nodes"
}

// isSilence reports whether a problem is that its nodes have not answered the node that was asked.
func isSilence(x Finding) bool { return x.is(topicUnreached, topicMachineUnknown, topicFeedOwner) }

// waitsForLeader reports whether a problem is that nodes cannot finish their start without a leader.
func (f Facts) waitsForLeader(x Finding) bool {
	leaderless := which(f.Nodes, func(n adminapi.NodeStatus) bool { return n.Reports("leader") })
	return x.is("started", "vote") && x.onlyOn(leaderless)
}

// isOnlyAboutVotes reports whether a problem is one of the check nodes although every node answers.
func (f Facts) isOnlyAboutVotes(x Finding) bool { return x.is("nodes") && len(f.downNodes()) == 0 }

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
