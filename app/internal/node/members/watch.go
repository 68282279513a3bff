package members

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"parley/app/internal/network"
	"parley/app/internal/node/probes"
	"parley/internal/base/jobs"
	"parley/internal/base/panics"
	"parley/log/event"
	"parley/raftnode"
)

// steadyAfter is how long a member must answer, or be silent, before all other nodes are sure to have noticed it too.
const steadyAfter = 4 * time.Second

// watch remembers since when each member answers or is silent, and when leaders had to be replaced.
type watch struct {
	mu        panics.Mutex
	contacts  map[event.NodeID]contact
	elections network.Incidents
	counted   uint64 // elections of raftnode.Node.Elections that are among them
}

type contact struct {
	answers, calls bool
	since          time.Time
}

func (c contact) describes(m raftnode.Presence) bool {
	return c.answers == m.Answers && c.calls == m.Calls
}

// update notes the present state of the members, and the number of elections since the start of the node.
func (w *watch) update(members []raftnode.Presence, elections uint64, now time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	contacts := map[event.NodeID]contact{}
	for _, m := range members {
		last, known := w.contacts[m.ID]
		if !known || !last.describes(m) {
			last = contact{answers: m.Answers, calls: m.Calls, since: now}
		}
		contacts[m.ID] = last
	}
	w.contacts = contacts
	for ; w.counted < elections; w.counted++ {
		w.elections.Add(now)
	}
}

func (w *watch) isSteady(m raftnode.Presence, now time.Time) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	last, known := w.contacts[m.ID]
	return known && last.describes(m) && now.Sub(last.since) >= steadyAfter
}

func (w *watch) countElections(now time.Time) (lastHour, repeated int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.elections.Within(now, time.Hour), w.elections.Repeated(now)
}

// Watch returns the function of a job that runs each second. It probes the other nodes, tells them what it finds, and
// logs what changes. A node that is out of the pool hears from nobody, and logs nothing.
func (p *Pool) Watch(logger *slog.Logger, out func() bool) jobs.Func {
	absences, faults := &absenceLog{logger: logger}, &faultLog{logger: logger}
	return func(ctx context.Context) error {
		members, settled := p.raft.Presence()
		p.watch.update(members, p.raft.Elections(), time.Now())
		if !settled || out() {
			return nil
		}
		p.prober.Probe(jobs.BeyondLeadership(ctx), p.probeTargets(members)) // the probes outlast this run
		views := p.views()
		if len(views) == 0 {
			return nil
		}
		summary := network.Summary(views[0].NetworkView)
		p.changeNotice(func(n *notice) { n.Network = &summary })
		absences.update(members)
		faults.update(network.Diagnose(views))
		return nil
	}
}

// probeTargets returns the ports of the other members. An HTTPS port counts once its node has said that it is open.
func (p *Pool) probeTargets(members []raftnode.Presence) map[probes.Endpoint]probes.Target {
	targets := map[probes.Endpoint]probes.Target{}
	for _, m := range members {
		if m.ID == p.id {
			continue
		}
		targets[probes.Endpoint{Node: m.ID, Port: probes.PeerPort}] = probes.Target{Address: m.Addr, Silent: !m.Answers}
		if https := p.noticeOf(m.ID).HTTPS; https != "" {
			target := probes.Target{Address: onHostOf(m.Addr, https), Silent: !m.Answers}
			targets[probes.Endpoint{Node: m.ID, Port: probes.HTTPSPort}] = target
		}
	}
	return targets
}

// absenceLog logs when a member stops answering, and when it is back.
type absenceLog struct {
	logger *slog.Logger
	silent []event.NodeID // at the last update
	logged []event.NodeID
}

func (l *absenceLog) update(members []raftnode.Presence) {
	var silent, logged []event.NodeID
	for _, m := range members {
		wasLogged := slices.Contains(l.logged, m.ID)
		switch {
		case m.Answers && wasLogged:
			l.logger.Info("a node answers again", "member", string(m.ID))
		case m.Answers:
		case wasLogged:
			logged = append(logged, m.ID)
		case slices.Contains(l.silent, m.ID): // twice in a row
			logged = append(logged, m.ID)
			l.logger.Warn("a node does not answer", "member", string(m.ID),
				"consequence", network.SpareVotersText(spareVoters(members)))
		default:
			silent = append(silent, m.ID)
		}
	}
	l.silent, l.logged = silent, logged
}

// faultLog logs each kind of fault of the network once, and when all have ended.
type faultLog struct {
	logger *slog.Logger
	logged []network.Kind
}

func (l *faultLog) update(causes []network.Cause) {
	causes = slices.DeleteFunc(causes, func(c network.Cause) bool {
		return !c.Kind.OfLink() && c.Kind != network.Elections
	})
	for _, cause := range causes {
		if !slices.Contains(l.logged, cause.Kind) {
			l.logged = append(l.logged, cause.Kind)
			l.logger.Warn("the network between the nodes has a fault", "finding", cause.Text)
		}
	}
	if len(causes) == 0 && len(l.logged) > 0 {
		l.logged = nil
		l.logger.Info("this node finds no fault of the network any more")
	}
}
