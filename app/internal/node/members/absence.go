package members

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"parley/internal/base/jobs"
	"parley/log/event"
	"parley/raftnode"
)

// reserve returns how many more voters the pool can lose. It is negative if there is no majority.
func reserve(members []raftnode.Presence) int {
	voters, there := 0, 0
	for _, m := range members {
		if m.Voter {
			voters++
		}
		if m.Votes {
			there++
		}
	}
	return there - (voters/2 + 1)
}

// SpareVoters returns how many more voters the pool can lose now.
func (p *Pool) SpareVoters() int {
	members, _ := p.raft.Presence()
	return reserve(members)
}

var reserveDesc = prometheus.NewDesc("parley_pool_spare_voters", "How many more voters the pool can lose; less than 0 if it has no majority.", nil, nil)

// Describe implements prometheus.Collector.
func (*Pool) Describe(ch chan<- *prometheus.Desc) { ch <- reserveDesc }

// Collect sends the reserve, once this node has heard from the others.
func (p *Pool) Collect(ch chan<- prometheus.Metric) {
	if members, settled := p.raft.Presence(); settled {
		ch <- prometheus.MustNewConstMetric(reserveDesc, prometheus.GaugeValue, float64(reserve(members)))
	}
}

// reserveText says the same for people.
func reserveText(left int) string {
	switch {
	case left < 0:
		return "the pool has no majority, and posts wait"
	case left == 0:
		return "if one more voter fails, posts wait"
	case left == 1:
		return "the pool can lose one more voter"
	}
	return fmt.Sprintf("the pool can lose %d more voters", left)
}

// absence returns an error that names the members that do not answer or cannot vote, and what the pool can still lose. moved says
// that this node is at another address than the pool knows.
func absence(members []raftnode.Presence, moved bool) error {
	var silent, behind []event.NodeID
	var at, out []string
	for _, m := range members {
		switch {
		case m.Differs:
			out = append(out, fmt.Sprintf("%s has committed other events than the pool: keep its data directory, "+
				"which may have the only right history, and see 'parley manual reference/recovery#wrong-disks'", m.ID))
		case !m.Answers && m.Certificate != "":
			out = append(out, fmt.Sprintf("%s runs, but %s: see "+
				"'parley manual operate/certificates#when-nodes-refuse-each-other'", m.ID, m.Certificate))
		case !m.Answers && m.Calls:
			out = append(out, fmt.Sprintf("%s runs, but does not answer at %s. If its machine has a new address, "+
				"see 'parley manual operate/high-availability#change-a-nodes-address'", m.ID, m.At))
		case !m.Answers:
			silent, at = append(silent, m.ID), append(at, m.At)
		case m.Voter && !m.Votes, m.Returns:
			behind = append(behind, m.ID)
		}
	}
	where, left := " at "+list(at), reserve(members)
	alone := len(silent) == len(members)-1
	switch {
	case len(silent) == 0:
	case moved && alone:
		out = append(out, are(silent, "does not answer", "do not answer")+where+", and this node has moved. "+
			"If all nodes have moved, they need their new addresses ('parley manual reference/recovery#a-new-address')")
	case left < 0:
		out = append(out, are(silent, "does not answer"+where+": start it", "do not answer"+where+": start them")+". "+
			"If disks are lost for good, see 'parley manual operate/disaster-recovery#recover-from-a-lost-majority'")
	default:
		out = append(out, are(silent, "does not answer"+where+": start it, or remove it if it is gone for good",
			"do not answer"+where+": start them, or remove those that are gone for good"))
	}
	if len(behind) > 0 && (!alone || len(silent) == 0) { // a node that is alone cannot know whether it is behind
		until := [2]string{"cannot vote until it has caught up", "cannot vote until they have caught up"}
		if left < 0 { // there may be nobody from whom to catch up
			until = [2]string{"cannot vote yet", "cannot vote yet"}
		}
		out = append(out, are(behind, until[0], until[1]))
	}
	if out == nil {
		return nil
	}
	return errors.New(strings.Join(append(out, reserveText(left)), "; "))
}

// are joins names with the verb for one or several.
func are(ids []event.NodeID, one, many string) string {
	if len(ids) == 1 {
		return string(ids[0]) + " " + one
	}
	return event.And(ids) + " " + many
}

// list joins words with commas and "and".
func list(words []string) string {
	last := len(words) - 1
	if last < 1 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:last], ", ") + " and " + words[last]
}

// LogAbsences returns a job's function that logs when a member stops answering, and when it is back. A node that is out
// of the pool hears from nobody, and logs nothing.
func (p *Pool) LogAbsences(logger *slog.Logger, out func() bool) jobs.Func {
	var before, told []event.NodeID // silent at the last look; told of
	return jobs.Infallible(func() {
		members, settled := p.raft.Presence()
		if !settled || out() {
			return
		}
		var silent []event.NodeID
		for _, m := range members {
			switch known := slices.Contains(told, m.ID); {
			case !m.Answers:
				silent = append(silent, m.ID)
				if !known && slices.Contains(before, m.ID) { // twice in a row
					told = append(told, m.ID)
					logger.Warn("a node does not answer", "member", string(m.ID), "consequence", reserveText(reserve(members)))
				}
			case known:
				told = slices.DeleteFunc(told, func(id event.NodeID) bool { return id == m.ID })
				logger.Info("a node answers again", "member", string(m.ID))
			}
		}
		before = silent
		told = slices.DeleteFunc(told, func(id event.NodeID) bool { // it was removed from the pool
			return !slices.ContainsFunc(members, func(m raftnode.Presence) bool { return m.ID == id })
		})
	})
}
