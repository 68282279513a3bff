package processes

import (
	"context"
	"crypto/rand"
	"flag"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"parley/app/internal/ops/drill"
	"parley/app/internal/ops/tab"
	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/internal/base/wait"
	"parley/internal/testutil/suite"
	"parley/projections/chat"
)

var drillPosts = flag.Int("drill.posts", 24, "posts a second during the drills; the default is Microsoft's user model")

// `make drill` posts ten times as much. The test logs the rate that the machine has reached.
func TestDrillsOnBusyPool(t *testing.T) {
	suite.Long(t)
	p := startPool(t, 3)
	accepted := p.postSteadily(*drillPosts)
	p.until("the first posts", time.Minute, func() bool { return accepted.Load() > 50 })
	run := func(args ...string) {
		before, began := accepted.Load(), time.Now()
		p.parley(append(args, "--dir", p.dir)...)
		took := time.Since(began).Seconds()
		t.Logf("%v: %.1f s, at %.0f posts a second", args, took, float64(accepted.Load()-before)/took)
	}
	for _, d := range drill.All() {
		if !d.InUse {
			continue
		}
		before := accepted.Load()
		run("drill", "run", d.Name, "--clients", "1")
		if accepted.Load() == before {
			t.Errorf("nobody else has posted during %s", d.Name)
		}
	}
	run("pool", "demote", "n3")
	run("pool", "promote", "n3")
	run("pool", "balance")
}

// postSteadily lets browsers post until the test ends. It returns the counter of their accepted posts.
func (p *drillPool) postSteadily(perSecond int) *atomic.Int64 {
	const browsers = 40
	must := func(err error) {
		if err != nil {
			p.t.Fatal(err)
		}
	}
	dir, err := pooldir.Open(p.dir)
	must(err)
	trust, err := pki.Client(dir.CA())
	must(err)
	_, room, err := chat.ParseRoomURI(p.lobby)
	must(err)
	var addresses []string
	for _, node := range dir.Nodes {
		c, err := node.Load(nil)
		must(err)
		addresses = append(addresses, c.Listen.HTTPS)
	}
	ctx, began := p.t.Context(), time.Now()
	var planned, accepted atomic.Int64
	// The schedule is fixed, so posts that a failover has delayed are made up for.
	awaitTurn := func(ctx context.Context) error {
		due := began.Add(time.Duration(planned.Add(1)) * time.Second / time.Duration(perSecond))
		return wait.Sleep(ctx, time.Until(due))
	}
	var posters sync.WaitGroup
	p.t.Cleanup(posters.Wait)
	users := []string{"alice", "bob", "carol", "dave", "erin"}
	for i := range browsers {
		browser := tab.Tab{Address: users[i%len(users)], Password: "parley", TLS: trust, Within: 10 * time.Second}
		posters.Go(func() {
			for node := i; wait.Sleep(ctx, 100*time.Millisecond) == nil; node++ {
				err := browser.SignIn(ctx, addresses[node%len(addresses)])
				for err == nil && awaitTurn(ctx) == nil {
					if err = browser.Post(room, rand.Text(), "hello"); err == nil {
						accepted.Add(1)
					}
				}
				browser.HangUp()
			}
		})
	}
	return &accepted
}
