package compliance_test

import (
	"context"
	"iter"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/internal/base/wait"
	"parley/log/event"
	"parley/projections/chat"
)

// crowdedNode is a node for which people always wait, and whose events have the time of synctest's clock.
type crowdedNode struct {
	compliance.Pool
	world *adaptertest.World
	mu    sync.Mutex
}

func (*crowdedNode) Busy() bool { return true }

func (n *crowdedNode) Submit(ctx context.Context, c chat.Command) (out chat.Outcome, err error) {
	n.now(func() { out, err = n.Pool.Submit(ctx, c) })
	return out, err
}

// now gives one command to the world, which would otherwise take a second for it.
func (n *crowdedNode) now(command func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.world.Wait(time.Since(n.world.State().At().UTC()) - time.Second)
	command()
}

// costlyLog returns one event at a time, and takes time for it.
type costlyLog struct {
	*adaptertest.World
	perEvent time.Duration
	posts    atomic.Int32 // that were read
}

func (l *costlyLog) Read(from event.Offset, _ int) ([]event.Envelope, error) {
	run, err := l.World.Read(from, 1)
	if len(run) > 0 && run[0].Kind() == event.KindPosted {
		l.posts.Add(1)
		time.Sleep(l.perEvent)
	}
	return run, err
}

func TestFeedYieldsWithinItsBoundAndTheArchiveLag(t *testing.T) {
	for name, c := range map[string]struct{ archiveLag, least, most time.Duration }{
		"no archive lag": {0, wait.LongestYield, wait.LongestYield + 4*time.Second},
		"a long one":     {time.Hour, wait.LongestYield, wait.LongestYield + 4*time.Second},
		"a short one":    {8 * time.Second, 2 * time.Second, 4 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			w, _ := adaptertest.Scene()
			post(w, "joins the room")
			time.Sleep(time.Until(w.State().At().UTC()))
			config := compliance.FeedConfig{Name: "f", Adapter: &script{}, Every: time.Second, MaxEvents: 5}
			log := &costlyLog{World: w, perEvent: 100 * time.Millisecond}
			node := &crowdedNode{Pool: w.Node("n1"), world: w}
			start(t, compliance.NewFeed(config, node, log, nil))
			time.Sleep(time.Minute)
			category, _ := w.State().Category(adaptertest.General)
			category.Info.ArchiveLag, category.Info.Description = int64(c.archiveLag), "changed"
			node.now(func() { w.Must(trusted(&chat.ChangeCategory{ID: category.ID, Info: category.Info})) })
			var longest time.Duration
			for range 400 {
				time.Sleep(300 * time.Millisecond)
				node.now(func() { post(w, "it panics if the category blocks posts") })
				events := w.Events()
				longest = max(longest, time.Since(events[feedOf(w, "f").Receipt].At.UTC()))
			}
			if longest < c.least || longest > c.most {
				t.Errorf("%s: the feed was up to %v behind, want %v to %v", name, longest, c.least, c.most)
			}
		})
	}
}

func TestFeedThatIsBehindReadsEachEventOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, _ := adaptertest.Scene()
		log := &costlyLog{World: w}
		config := compliance.FeedConfig{Name: "f", Adapter: &script{}, Every: time.Second, MaxEvents: 1}
		start(t, compliance.NewFeed(config, w.Node("n1"), log, nil))
		time.Sleep(time.Minute)
		log.posts.Store(0)
		const posts = 10
		for range posts {
			post(w, "x")
		}
		time.Sleep(time.Minute)
		if got := log.posts.Load(); got != posts {
			t.Errorf("%d reads for %d posts", got, posts)
		}
	})
}

// nameReader is a script that notes the name of Bob at the end of each delivery.
type nameReader struct {
	script
	name atomic.Value
}

func (r *nameReader) Deliver(ctx context.Context, cut compliance.Cut, run iter.Seq2[event.Envelope, error],
) (compliance.Receipt, error) {
	receipt, err := r.script.Deliver(ctx, cut, run)
	r.name.Store(cut.Person(adaptertest.Bob).DisplayName)
	return receipt, err
}

// A feed that goes on from a copy of the node's state delivers each event once, on the state before it.
func TestFeedContinuesWithTheStateOfItsNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, _ := adaptertest.Scene()
		markedCopy := func() *chat.State {
			s := chat.NewState()
			for _, e := range w.Events() {
				if created, ok := e.Event.(*event.UserCreated); ok {
					marked := *created
					marked.Info.DisplayName, e.Event = "copied", &marked
				}
				if err := s.Fold(e, nil); err != nil {
					t.Error(err)
				}
			}
			return s
		}
		adapter := new(nameReader)
		config := compliance.FeedConfig{Name: "f", Adapter: adapter, MaxEvents: 7, Newest: markedCopy}
		start(t, compliance.NewFeed(config, w.Node("n1"), w, nil))
		time.Sleep(time.Hour)
		last := post(w, "after the copy")
		time.Sleep(time.Hour)
		gapless(t, adapter.got())
		if name, receipt := adapter.name.Load(), feedOf(w, "f").Receipt; name != "copied" || receipt < last {
			t.Errorf("the feed's state has the name %q, and it has delivered %d of %d events", name, receipt, last)
		}
	})
}
