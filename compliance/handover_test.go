package compliance_test

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/internal/base/wait"
	"parley/internal/storage/takeover"
	"parley/log/event"
	"parley/projections/chat"
)

// cluster is three machines that mount one share. n1 leads, and owns the feed f.
type cluster struct {
	*adaptertest.World
	t          *testing.T
	share      *adaptertest.Disk
	n1, n2, n3 *machine
	notices    sync.Map      // by node: the result of takeover.Encode
	server     atomic.Uint32 // not 0: the nodes take the share for a server
}

// machine is a node with its mount of the share.
type machine struct {
	*adaptertest.Disk
	cluster *cluster
	id      event.NodeID
	feeds   *compliance.Feeds
	stop    func()

	reach     atomic.Int32 // what its probe finds if the mount works
	probes    atomic.Int32
	unmounted atomic.Bool
	before    atomic.Pointer[func(call string) error]
}

func newCluster(t *testing.T) *cluster {
	c := startCluster(t, func(*cluster) {})
	time.Sleep(time.Minute)
	c.wantOwner("n1", 1)
	for _, m := range []*machine{c.n1, c.n2, c.n3} {
		m.probes.Store(0)
	}
	return c
}

// startCluster calls prepare before the feed has an owner.
func startCluster(t *testing.T, prepare func(*cluster)) *cluster {
	w, _ := adaptertest.Scene()
	c := &cluster{World: w, t: t, share: adaptertest.NewDisk()}
	c.n1, c.n2, c.n3 = c.join("n1"), c.join("n2"), c.join("n3")
	prepare(c)
	for _, m := range []*machine{c.n1, c.n2, c.n3} {
		m.run()
	}
	return c
}

func (c *cluster) join(id event.NodeID) *machine {
	origin := chat.Origin{By: event.NodePrincipal(id), Node: id, Trusted: true}
	c.Must(chat.Request{Origin: origin, Command: &chat.StartNode{Version: "test"}})
	m := &machine{Disk: c.share, cluster: c, id: id}
	m.reach.Store(int32(takeover.Same))
	m.repair()
	return m
}

func (m *machine) run() {
	c, id := m.cluster, m.id
	feed := compliance.FeedConfig{Name: "f", Adapter: lync(m, adaptertest.Dir, id), Every: time.Second, MaxEvents: 20}
	config := compliance.FeedsConfig{Static: []compliance.FeedConfig{feed}, Takeover: m}
	m.feeds = compliance.NewFeeds(config, c.Node(id), c, nil)
	ctx, cancel := context.WithCancel(c.t.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = m.feeds.Run(ctx) })
	m.stop = func() {
		cancel()
		running.Wait()
	}
	c.t.Cleanup(m.stop)
}

func (c *cluster) lose(m *machine) {
	node, _ := c.State().Node(m.id)
	c.Must(trusted(&chat.LoseNode{Node: m.id, Incarnation: node.Incarnation, Reason: "test"}))
}

func (c *cluster) wantOwner(owner event.NodeID, epoch uint64) {
	c.t.Helper()
	if fd := feedOf(c.World, "f"); fd.Owner != owner || fd.Epoch != epoch {
		c.t.Fatalf("%s owns the feed in epoch %d, want %s in epoch %d", fd.Owner, fd.Epoch, owner, epoch)
	}
}

func (c *cluster) wantDelivered(at event.Offset) {
	c.t.Helper()
	if fd := feedOf(c.World, "f"); fd.Receipt < at {
		c.t.Fatalf("the feed has delivered up to event %d, want %d", fd.Receipt, at)
	}
}

func (c *cluster) postAndWait(d time.Duration) event.Offset {
	at := post(c.World, "hello")
	time.Sleep(d)
	return at
}

// changeAndWait makes an event that needs no session on n1.
func (c *cluster) changeAndWait() event.Offset {
	user, _ := c.State().User(adaptertest.Bob)
	user.Info.DisplayName += "!"
	at := c.Must(trusted(&chat.ChangeUser{User: adaptertest.Bob, Info: user.Info})).Offset
	time.Sleep(5 * time.Second)
	return at
}

func (m *machine) status() compliance.Status           { return m.feeds.List()[0] }
func (m *machine) intercept(f func(call string) error) { m.before.Store(&f) }

func (m *machine) repair() {
	m.unmounted.Store(false)
	m.intercept(func(string) error { return nil })
}

func (m *machine) unmount() {
	m.unmounted.Store(true)
	m.intercept(func(string) error { return fs.ErrInvalid })
}

// answerAfter delays each call, but not beyond the end of the test: a feed that stops does not wait for slow calls.
func (m *machine) answerAfter(delay time.Duration, answer error) {
	m.intercept(func(string) error {
		_ = wait.Sleep(m.cluster.t.Context(), delay)
		return answer
	})
}

// hang blocks some calls until the result is called.
func (m *machine) hang(calls ...string) (wake func()) {
	woken := make(chan struct{})
	m.intercept(func(call string) error {
		if slices.Contains(calls, call) {
			<-woken
		}
		return nil
	})
	wake = sync.OnceFunc(func() { close(woken) })
	m.cluster.t.Cleanup(wake)
	return wake
}

func (m *machine) Create(name string) (compliance.File, error) {
	if err := (*m.before.Load())("create"); err != nil {
		return nil, err
	}
	return m.Disk.Create(name)
}

// Names finds an empty mount point while the share is not mounted.
func (m *machine) Names(dir string) ([]string, error) {
	if m.unmounted.Load() {
		return nil, nil
	}
	return m.Disk.Names(dir)
}

func (m *machine) Link(old, name string) error {
	if err := (*m.before.Load())("link"); err != nil {
		return err
	}
	return m.Disk.Link(old, name)
}

func (m *machine) Probe(context.Context, string) (takeover.Reach, error) {
	m.probes.Add(1)
	if err := (*m.before.Load())("probe"); err != nil {
		return takeover.Unreachable, err
	}
	if reach := takeover.Reach(m.reach.Load()); reach != takeover.Different {
		return reach, nil
	}
	return takeover.Different, errors.New("it is a copy")
}

func (m *machine) Server(string) uint32          { return m.cluster.server.Load() }
func (m *machine) CatchUp(context.Context) error { return nil }

func (m *machine) Tell(feed string, notice takeover.Notice) {
	notices := map[string]takeover.Notice{feed: notice, "other": {Epoch: 9}}
	m.cluster.notices.Store(string(m.id), takeover.Encode(notices))
}

func (m *machine) Told(node, feed string) takeover.Notice {
	text, _ := m.cluster.notices.LoadOrStore(node, "")
	return takeover.Decode(text.(string), feed)
}

func (m *machine) IsDrained(node string) bool {
	_, drained := m.cluster.notices.Load(node + " is drained")
	return drained
}

func (m *machine) drain() { m.cluster.notices.Store(string(m.id)+" is drained", "") }

func inCluster(t *testing.T, name string, test func(*testing.T, *cluster)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) { test(t, newCluster(t)) })
	})
}

func TestStatusOfAServerThatNoNodeReaches(t *testing.T) {
	inCluster(t, "outage", func(t *testing.T, c *cluster) {
		c.server.Store(1)
		for _, m := range []*machine{c.n1, c.n2, c.n3} {
			m.unmount()
		}
		c.postAndWait(5 * time.Minute)
		if why := c.n1.status().LastError; !strings.Contains(why, "n2 cannot reach it either") {
			t.Errorf("the owner says %q", why)
		}
	})
}

func TestFirstOwner(t *testing.T) {
	const blank, mounted, marked = takeover.Different, takeover.Chosen, takeover.Same
	for name, test := range map[string]struct {
		reach [3]takeover.Reach
		want  event.NodeID
	}{
		"has the mark":                      {[3]takeover.Reach{blank, mounted, marked}, "n3"},
		"has a newly marked directory":      {[3]takeover.Reach{takeover.Unreachable, mounted, blank}, "n2"},
		"is the leader if nothing is known": {[3]takeover.Reach{blank, blank, blank}, "n1"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := startCluster(t, func(c *cluster) {
					for i, m := range []*machine{c.n1, c.n2, c.n3} {
						m.reach.Store(int32(test.reach[i]))
					}
				})
				c.wantDelivered(c.postAndWait(3 * time.Second))
				c.wantOwner(test.want, 1)
			})
		})
	}
}

func TestFeedWithoutADeliveryMovesToAShareThatIsMountedLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startCluster(t, func(c *cluster) {
			c.n1.unmount()
			c.n2.reach.Store(int32(takeover.Different))
			c.n3.unmount()
		})
		at := c.postAndWait(time.Minute)
		c.wantOwner("n1", 1)
		if why := c.n1.status().LastError; !strings.Contains(why, "n2 has another destination") {
			t.Errorf("the owner says %q", why)
		}
		c.n2.reach.Store(int32(takeover.Chosen))
		time.Sleep(40 * time.Second)
		c.wantOwner("n2", 2)
		c.wantDelivered(at)
	})
}

func TestFeedLeavesAFailingOwner(t *testing.T) {
	for _, reach := range []takeover.Reach{takeover.Different, takeover.Chosen, takeover.Unprovable} {
		inCluster(t, "only for the same destination", func(t *testing.T, c *cluster) {
			c.n2.reach.Store(int32(reach))
			c.n3.unmount()
			c.n1.unmount()
			at := c.postAndWait(5 * time.Minute)
			c.wantOwner("n1", 1)
			if why := c.n1.status().LastError; !strings.Contains(why, "n3 cannot write there either") {
				t.Errorf("the owner says %q", why)
			}
			c.n3.repair()
			time.Sleep(40 * time.Second)
			c.wantOwner("n3", 2)
			c.wantDelivered(at)
			if status := c.n1.status(); status.LastError != "" || status.State != compliance.StateStandby {
				t.Errorf("the former owner says %+v", status)
			}
			c.n1.repair()
			c.wantDelivered(c.postAndWait(time.Hour))
			c.wantOwner("n3", 2)
			adaptertest.Audit(t, c.World, c.share, "f", lync)
		})
	}
	inCluster(t, "whose attempts run into a time limit", func(_ *testing.T, c *cluster) {
		c.n1.answerAfter(15*time.Second, context.DeadlineExceeded)
		c.wantDelivered(c.postAndWait(35 * time.Second))
	})
	inCluster(t, "for a drained node only if no other can deliver", func(_ *testing.T, c *cluster) {
		c.n2.drain()
		c.n1.unmount()
		c.wantDelivered(c.postAndWait(20 * time.Second))
		c.wantOwner("n3", 2)
		c.n3.unmount()
		c.wantDelivered(c.postAndWait(30 * time.Second))
		c.wantOwner("n2", 3)
	})
}

func TestFeedStays(t *testing.T) {
	inCluster(t, "in a healthy pool, without a probe", func(t *testing.T, c *cluster) {
		c.wantDelivered(c.postAndWait(time.Hour))
		if probes := c.n1.probes.Load() + c.n2.probes.Load() + c.n3.probes.Load(); probes != 0 {
			t.Errorf("%d probes", probes)
		}
	})
	inCluster(t, "through outages of the share", func(_ *testing.T, c *cluster) {
		for outage := 5 * time.Second; outage < 3*time.Minute; outage += 3300 * time.Millisecond {
			c.n1.unmount()
			c.n2.unmount()
			c.n3.unmount()
			at := c.postAndWait(outage)
			c.n1.repair()
			c.n2.repair()
			c.n3.repair()
			time.Sleep(time.Minute)
			c.wantDelivered(at)
			c.wantOwner("n1", 1)
		}
	})
	inCluster(t, "if the destination refuses what is delivered", func(_ *testing.T, c *cluster) {
		c.n1.intercept(func(call string) error {
			if call == "link" {
				return compliance.ErrDiffers
			}
			return nil
		})
		c.postAndWait(time.Hour)
		c.wantOwner("n1", 1)
	})
	inCluster(t, "with a slow owner that advances", func(_ *testing.T, c *cluster) {
		c.n1.answerAfter(15*time.Second, nil)
		c.wantDelivered(c.postAndWait(5 * time.Minute))
		c.wantOwner("n1", 1)
	})
}

// The former owner continues after the new one has delivered its batch and later ones, and a collector has taken them.
func TestLateWriteOfAHungOwner(t *testing.T) {
	leaves := map[string]func(c *cluster){
		"it gives the feed away": func(*cluster) {},
		"its successor lacks the share for a moment": func(c *cluster) {
			c.Faults(func(_ event.NodeID, command chat.Command) (before, after error) {
				if _, claims := command.(*chat.ClaimFeed); claims {
					c.n2.unmount()
					time.AfterFunc(2*time.Second, c.n2.repair)
				}
				return nil, nil
			})
		},
		"it is cut off": func(c *cluster) {
			time.Sleep(3 * time.Second)
			c.Freeze("n1")
			c.lose(c.n1)
		},
	}
	for how, leave := range leaves {
		for _, call := range []string{"create", "link"} {
			inCluster(t, how+" in "+call, func(t *testing.T, c *cluster) {
				wake := c.n1.hang(call, "probe")
				c.n3.reach.Store(int32(takeover.Different))
				at := post(c.World, "hello")
				leave(c)
				time.Sleep(30 * time.Second)
				c.wantOwner("n2", 2)
				c.wantDelivered(at)
				c.wantDelivered(c.changeAndWait())
				for name := range c.share.Files(adaptertest.Dir) {
					if strings.HasPrefix(name, ".") {
						continue
					}
					if err := c.share.Remove(filepath.Join(adaptertest.Dir, name)); err != nil {
						t.Fatal(err)
					}
				}
				wake()
				time.Sleep(time.Minute)
				if late := c.share.Files(adaptertest.Dir); len(late) > 0 {
					t.Errorf("the former owner has added %v", slices.Sorted(maps.Keys(late)))
				}
			})
		}
	}
}

func TestHungCalls(t *testing.T) {
	inCluster(t, "are not repeated, and do not delay a stop", func(t *testing.T, c *cluster) {
		for _, m := range []*machine{c.n1, c.n2, c.n3} {
			m.hang("create", "probe")
		}
		c.postAndWait(time.Hour)
		c.wantOwner("n1", 1)
		if why := c.n1.status().LastError; !strings.Contains(why, "the delivery hangs") {
			t.Errorf("the owner says %q", why)
		}
		for _, m := range []*machine{c.n1, c.n2, c.n3} {
			if m.stop(); m.probes.Load() != 1 {
				t.Errorf("%s has %d probes under way", m.id, m.probes.Load())
			}
		}
	})
	inCluster(t, "that the probe does not show move a batch once", func(t *testing.T, c *cluster) {
		for _, m := range []*machine{c.n1, c.n2, c.n3} {
			m.hang("link")
		}
		c.postAndWait(time.Hour)
		if epoch := feedOf(c.World, "f").Epoch; epoch != 2 {
			t.Errorf("the feed has had %d owners", epoch)
		}
	})
}

func TestDrainedOwner(t *testing.T) {
	inCluster(t, "finishes its batch, and not its backlog", func(t *testing.T, c *cluster) {
		c.n1.answerAfter(4*time.Second, nil)
		for range 200 {
			post(c.World, "backlog")
		}
		time.Sleep(2 * time.Second)
		batch := feedOf(c.World, "f").CutLast
		c.n3.unmount()
		c.n1.drain()
		c.wantDelivered(c.postAndWait(30 * time.Second))
		c.wantOwner("n2", 2)
		for _, e := range c.Events() {
			if r, ok := e.Event.(*event.FeedReceipt); ok && (r.Epoch == 1) != (r.Last <= batch) {
				t.Errorf("the batch of the drain ends with event %d, and a receipt is %+v", batch, r)
			}
		}
		adaptertest.Audit(t, c.World, c.share, "f", lync)
	})
	inCluster(t, "keeps the feed if no node qualifies", func(t *testing.T, c *cluster) {
		c.n2.drain()
		c.n3.reach.Store(int32(takeover.Different))
		c.n1.drain()
		time.Sleep(time.Minute)
		c.wantDelivered(c.postAndWait(5 * time.Second))
		if c.wantOwner("n1", 1); c.n1.status().LastError != "" {
			t.Errorf("it says %+v", c.n1.status())
		}
	})
	inCluster(t, "goes on if its successor cannot claim the feed", func(_ *testing.T, c *cluster) {
		c.Faults(func(node event.NodeID, _ chat.Command) (before, after error) {
			if node == "n2" {
				return chat.ErrUnavailable, nil
			}
			return nil, nil
		})
		c.n3.unmount()
		c.n1.drain()
		time.Sleep(5 * time.Second)
		c.n3.repair()
		c.wantDelivered(c.postAndWait(20 * time.Second))
		c.wantOwner("n1", 1)
		time.Sleep(30 * time.Second)
		c.wantOwner("n3", 2)
	})
}

func TestLostOwner(t *testing.T) {
	for _, leader := range []takeover.Reach{takeover.Different, takeover.Chosen} {
		inCluster(t, "is followed by the best node, not by the leader", func(_ *testing.T, c *cluster) {
			c.n2.reach.Store(int32(leader))
			c.n1.stop()
			at := post(c.World, "hello")
			c.Lead("n2")
			c.lose(c.n1)
			time.Sleep(10 * time.Second)
			c.wantOwner("n3", 2)
			c.wantDelivered(at)
		})
	}
	inCluster(t, "is followed by nobody, until an operator vouches", func(t *testing.T, c *cluster) {
		c.n2.reach.Store(int32(takeover.Different))
		c.n3.unmount()
		c.n1.stop()
		c.Lead("n2")
		c.lose(c.n1)
		time.Sleep(time.Hour)
		c.wantOwner("n1", 1)
		const advice = "repair this on one of the other nodes: it is a copy"
		status := c.n2.status()
		if status.State != compliance.StateFailing || !strings.Contains(status.LastError, advice) {
			t.Errorf("the leader says %+v", status)
		}
		c.n2.reach.Store(int32(takeover.Chosen))
		time.Sleep(40 * time.Second)
		if c.wantOwner("n2", 2); c.n2.status().LastError != "" || c.n3.status().LastError != "" {
			t.Errorf("the nodes say %+v and %+v", c.n2.status(), c.n3.status())
		}
	})
}
