package delegation

import (
	"testing"
	"time"

	"parley/log/event"
)

// machine is how a node sees the destination. The true one has the offset 100.
type machine struct {
	offset                     event.Offset
	name                       string
	fails, hangs               bool
	drained, gone, failsAtWork bool // failsAtWork: its work fails although its probes succeed
}

var (
	good = machine{offset: 100}
	lost = machine{fails: true}
)

// phase is the state of n1, n2 and n3 for some time. n1 leads.
type phase struct {
	machines [3]machine
	lasts    time.Duration
}

// performers returns the nodes that have had the duty, in their order.
func performers(phases ...phase) string {
	var a assignment
	var now time.Time
	history, performer := "n1", event.NodeID("n1")
	results := map[event.NodeID]probeResult{}
	for _, p := range phases {
		for end := now.Add(p.lasts); now.Before(end); now = now.Add(time.Second) {
			nodes := map[event.NodeID]peer{}
			for i, id := range []event.NodeID{"n1", "n2", "n3"} {
				m := p.machines[i]
				if results[id].Round != a.search.round && !m.hangs {
					results[id] = probeResult{a.search.round, !m.fails, Destination{m.name, m.offset}}
				}
				stalled := id == performer && (m.fails || m.hangs || m.failsAtWork)
				told := status{Stalled: stalled, Needs: Destination{Offset: 100}, Probed: results[id]}
				if !m.gone {
					nodes[id] = peer{told, m.drained}
				}
			}
			a.advance("n1", nodes, now)
			if next := max(a.delegate, "n1"); next != performer {
				history, performer = history+" "+string(next), next
			}
		}
	}
	return history
}

func TestWhoPerforms(t *testing.T) {
	long := func(n1, n2, n3 machine) phase { return phase{[3]machine{n1, n2, n3}, time.Hour} }
	drained, failsAnyway := machine{offset: 100, drained: true}, machine{offset: 100, failsAtWork: true}
	for name, c := range map[string]struct {
		phases []phase
		want   string
	}{
		"the leader has lost its mount": {[]phase{long(lost, good, good)}, "n1 n2"},
		"its probe hangs":               {[]phase{long(machine{hangs: true}, good, good)}, "n1 n2"},
		"an empty mount point":          {[]phase{long(lost, machine{}, good)}, "n1 n3"},
		"an old copy":                   {[]phase{long(lost, machine{offset: 99}, lost)}, "n1"},
		"another bucket":                {[]phase{long(lost, machine{offset: 100, name: "other"}, lost)}, "n1"},
		"a drained node takes nothing":  {[]phase{long(lost, drained, good)}, "n1 n3"},
		"the leader is drained":         {[]phase{long(drained, good, good)}, "n1 n2"},
		"drained, and nobody qualifies": {[]phase{long(drained, lost, lost)}, "n1"},
		"all nodes fail":                {[]phase{long(lost, lost, lost), long(good, good, good)}, "n1"},
		"the node is not the cause":     {[]phase{long(failsAnyway, good, good)}, "n1"},
		"the leader's mount comes and goes": {
			[]phase{long(lost, good, good), long(good, good, good), long(lost, good, good)}, "n1 n2"},
		"the delegate fails too": {[]phase{long(lost, good, good), long(lost, lost, good)}, "n1 n2 n3"},
		"the leader is repaired": {[]phase{long(lost, good, good), long(good, lost, good)}, "n1 n2 n1"},
		"the delegate is gone":   {[]phase{long(lost, good, good), long(lost, machine{gone: true}, lost)}, "n1 n2 n1"},
		"another node is repaired": {
			[]phase{long(lost, lost, lost), {[3]machine{lost, lost, good}, 2 * time.Minute}}, "n1 n3"},
	} {
		if got := performers(c.phases...); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

// When a failure of all nodes ends, some node always notices that before the performer.
func TestEndOfASharedFailureMovesNothing(t *testing.T) {
	for lasts := time.Second; lasts < 3*time.Minute; lasts += time.Second {
		got := performers(phase{[3]machine{lost, lost, lost}, lasts}, phase{[3]machine{lost, good, good}, firstPause},
			phase{[3]machine{good, good, good}, time.Minute})
		if got != "n1" {
			t.Errorf("after a failure of %v: %s", lasts, got)
		}
	}
}
