package drift

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"parley/app/internal/config"
	"parley/log/event"
	"parley/projections/chat"
)

// pool is a state, and the commands of its nodes.
type pool struct {
	t     *testing.T
	state *chat.State
}

func newPool(t *testing.T, nodes int) *pool {
	p := &pool{t, chat.NewState()}
	p.fold("n1", &event.PoolFormed{Domain: "a.test", PoolURI: "sip:parley@a.test", Format: event.NewestFormat})
	for i := range nodes {
		p.fold(event.NodeID(fmt.Sprint("n", i+1)), &event.NodeStarted{Incarnation: 1, Version: "test"})
	}
	return p
}

func (p *pool) fold(node event.NodeID, e event.Event) {
	p.t.Helper()
	next := event.Envelope{Offset: p.state.Offset() + 1, Meta: event.Meta{Node: node}, Event: e}
	if err := p.state.Fold(next, nil); err != nil {
		p.t.Fatal(err)
	}
}

func (p *pool) do(node event.NodeID, c chat.Command) error {
	origin := chat.Origin{By: event.NodePrincipal(node), Node: node}.AsPool()
	decided, err := chat.Decide(p.state, chat.Request{Origin: origin, Command: c}, chat.Env{})
	for _, e := range decided.Events {
		p.fold(node, e.Event)
	}
	return err
}

// start returns the watcher of a node that has recorded its settings.
func (p *pool) start(node event.NodeID, own config.Settings, peers ...Peer) *Watcher {
	w := &Watcher{Node: node, State: func() *chat.State { return p.state },
		Read: func() config.Settings { return own }, Tell: func(string) {},
		Peers:  func() []Peer { return peers },
		Submit: func(_ context.Context, c chat.Command) (chat.Outcome, error) { return chat.Outcome{}, p.do(node, c) }}
	w.Refresh()
	w.Record(p.t.Context())
	return w
}

// expect checks that an error has a text, or is nil if the text is empty.
func expect(t *testing.T, what string, err error, text string) {
	t.Helper()
	if (err == nil) != (text == "") || err != nil && !strings.Contains(err.Error(), text) {
		t.Errorf("%s: %v instead of %q", what, err, text)
	}
}

var (
	keepAll  = config.Settings{"backup.keep": "0"}
	keepFour = config.Settings{"backup.keep": "4"}
	scanning = config.Settings{"backup.keep": "4", "files.clamd": "(set)"}
)

func TestComparison(t *testing.T) {
	const differs, unknown = "backup.keep is 4 on n1 but 0 on n2", "n2 are not known yet"
	for name, c := range map[string]struct {
		recorded           config.Settings
		peer               Peer
		problem, objection string
	}{
		"the same":                {keepFour, Peer{Digest: keepFour.Digest()}, "", ""},
		"another":                 {keepAll, Peer{Digest: keepAll.Digest()}, differs, differs},
		"another, and down":       {keepAll, Peer{}, differs, differs},
		"the same, and down":      {keepFour, Peer{}, "", ""},
		"not heard since a start": {keepFour, Peer{Awaited: true}, unknown, unknown},
		"changed, not recorded":   {keepFour, Peer{Digest: keepAll.Digest()}, unknown, unknown},
		"corrected, not recorded": {keepAll, Peer{Digest: keepFour.Digest()}, "", ""},
		"down without a record":   {nil, Peer{}, unknown, unknown},
		"no matter for deletion":  {scanning, Peer{}, "files.clamd is not set on n1 but set on n2", ""},
	} {
		p := newPool(t, 2)
		if c.recorded != nil {
			p.start("n2", c.recorded)
		}
		c.peer.ID = "n2"
		w := p.start("n1", keepFour, c.peer, Peer{ID: "n3"}) // n3 has never started
		expect(t, name, w.Problem(), c.problem)
		expect(t, name+", deletion", w.Objection(), c.objection)
	}
}

// A node reads the passphrase for each backup, so a new one counts without a restart.
func TestSecretFileChangesWhileTheNodeRuns(t *testing.T) {
	old := config.Settings{"backup.passphrase_file": "(secret 01:aa)"}
	changed := config.Settings{"backup.passphrase_file": "(secret 01:bb)"}
	p := newPool(t, 2)
	p.start("n2", old)
	w := p.start("n1", old, Peer{ID: "n2"})
	told := ""
	w.Read = func() config.Settings { return changed }
	w.Tell = func(digest string) { told = digest }
	if err := w.Update(t.Context()); err != nil {
		t.Fatal(err)
	}
	expect(t, "health", w.Problem(), "backup.passphrase_file is one secret on n1 but another secret on n2")
	if recorded := config.Settings(p.state.NodeSettings("n1")); told != changed.Digest() || recorded.Digest() != told {
		t.Errorf("told %q, recorded %v", told, recorded)
	}
}

func TestPeerIsAskedForSettingsThatTheLogLacks(t *testing.T) {
	p := newPool(t, 2)
	w := p.start("n1", keepFour, Peer{ID: "n2", Digest: keepAll.Digest()})
	expect(t, "before n2 has answered", w.Objection(), "n2 are not known yet")
	w.Ask = func(context.Context, event.NodeID) (config.Settings, error) { return keepAll, nil }
	w.ask(t.Context(), "n2")
	expect(t, "after that", w.Objection(), "backup.keep is 4 on n1 but 0 on n2")
}

func TestMissingFeedIsReportedUntilItIsEnded(t *testing.T) {
	p := newPool(t, 1)
	inFile, remove := []config.Feed{{Name: "f"}}, &chat.RemoveFeed{Feed: "f"}
	withFeed := config.Settings{"feeds": "[f]", "feeds[f].name": "f"}
	for range 2 { // it may return to the files
		p.start("n1", withFeed)
		expect(t, "claim", p.do("n1", &chat.ClaimFeed{Feed: "f"}), "")
		expect(t, "in the file", MissingFeeds(p.state, inFile), "")
		expect(t, "removal while it is in the file", p.do("n1", remove), "restart n1")
		p.start("n1", keepFour)
		missing, objection := MissingFeeds(p.state, nil), FeedObjection(p.state, nil)
		expect(t, "missing", missing, "`parley feed rm f`")
		expect(t, "deletion", objection, "a feed is missing")
		if both := fmt.Sprint(missing, objection); strings.Count(both, "feed f ") != 1 {
			t.Errorf("the health checks do not name the feed once: %s", both)
		}
		expect(t, "removal", p.do("n1", remove), "")
		expect(t, "ended", MissingFeeds(p.state, nil), "")
	}
}
