package doctor

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/base/symptom"
	"parley/log/event"
)

// subject says what a problem is about. Problems are related by their subjects, never by their texts.
type subject struct {
	// topic is the name of a health check, or one of the constants below.
	topic string
	// Symptom has what the node has told about a problem of a health check.
	adminapi.Symptom
	// involved are the nodes with a problem of the check nodes, if that was judged from all views. Empty: any.
	involved []event.NodeID
	// onlyHTTPS says that a fault of the network spares the port on which the nodes elect a leader and replicate.
	onlyHTTPS bool
	clockOff  time.Duration
	// brief replaces the text if the problem is a consequence.
	brief string
}

// The topics that are not the name of a health check.
const (
	topicNetwork        = "doctor/network"         // the check nodes, judged from the views of all nodes
	topicUnreached      = "doctor/unreached"       // the node that was asked got no status from this one
	topicUnanswered     = "doctor/unanswered"      // the node that was asked has not answered a query
	topicMachineUnknown = "doctor/machine-unknown" // it got no answer about this node's machine
	topicVotersAway     = "doctor/voters-away"     // the pool has fewer working voters than it should
	topicNodeClock      = "doctor/node-clock"
	topicOwnClock       = "doctor/own-clock"
	topicFeedStatus     = "doctor/feed-status" // the status of a feed has a problem that a health check reports too
	topicFeedOwner      = "doctor/feed-owner"  // the owner of a feed does not answer
	topicNoPool         = "doctor/no-pool"     // the check leader fails because the node lacks a pool or its data
	topicExpired        = "doctor/expired"     // the check certificate fails, and does not just warn
)

// ownTopic returns the topic of a check of doctor. Some have the same name as a health check.
func ownTopic(check string) string { return "doctor/" + check }

// checkName matches the start of a problem that a health check has reported.
var checkName = regexp.MustCompile(`^([a-z0-9-]+): `)

// healthProblem adds a problem from the status of a node, in parts if the node has told them.
func healthProblem(n adminapi.NodeStatus, problem string, out *findings) {
	match := checkName.FindStringSubmatch(problem)
	if match == nil {
		out.badAbout(subject{topic: topicUnreached}, "health", n.Node, "%s", problem)
		return
	}
	check := match[1]
	topic := check
	if check == "certificate" && slices.Contains(n.Failing, check) {
		topic = topicExpired
	}
	hasParts := false
	for _, part := range n.Symptoms {
		if part.Check == check {
			hasParts = true
			switch part.Kind {
			case symptom.NoPool:
				topic = topicNoPool
			case symptom.Unreached:
				topic = topicNetwork
			}
			out.badAbout(subject{topic: topic, Symptom: part}, "health", n.Node, "%s: %s", check, part.Text)
		}
	}
	if !hasParts {
		out.badAbout(subject{topic: topic}, "health", n.Node, "%s", problem)
	}
}

const nodeSeparator = ", "

func joinNodes(ids []event.NodeID) string {
	names := make([]string, len(ids))
	for i, id := range ids {
		names[i] = string(id)
	}
	return strings.Join(names, nodeSeparator)
}

// nodes returns the nodes that a finding is about.
func (x Finding) nodes() (ids []event.NodeID) {
	for name := range strings.SplitSeq(x.Nodes, nodeSeparator) {
		if name != "" {
			ids = append(ids, event.NodeID(name))
		}
	}
	return ids
}

// is reports whether a problem has one of the topics.
func (x Finding) is(topics ...string) bool { return slices.Contains(topics, x.about.topic) }

// onlyOn reports whether a finding is about some of the given nodes, and no others.
func (x Finding) onlyOn(ids []event.NodeID) bool {
	isOther := func(id event.NodeID) bool { return !slices.Contains(ids, id) }
	return x.Nodes != "" && !slices.ContainsFunc(x.nodes(), isOther)
}
