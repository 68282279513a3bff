package realbrowser

import (
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"parley/internal/testutil/suite"
)

var (
	killFor = flag.Duration("killed.for", 15*time.Second, "how long TestKilledNodes kills nodes")
	seed    = flag.Uint64("killed.seed", 1, "seed of TestKilledNodes")
)

// nodes are three processes of one pool.
type nodes struct {
	*place
	t   *testing.T
	cmd [3]*exec.Cmd
}

func (n *nodes) config(i int) string {
	return filepath.Join(n.dir, fmt.Sprintf("n%d", i+1), "parley.yaml")
}
func (n *nodes) https(i int) string { return fmt.Sprintf("127.0.0.1:%d", n.base+10*(i+1)+2) }

func (n *nodes) start(i int) {
	n.t.Helper()
	n.cmd[i] = exec.Command(n.parley, "serve", "--config", n.config(i))
	if err := n.cmd[i].Start(); err != nil {
		n.t.Fatal(err)
	}
}

func (n *nodes) kill(i int) {
	_ = n.cmd[i].Process.Kill()
	_ = n.cmd[i].Wait() // it was killed
}

// startPool starts the nodes, and waits until they are ready. They run until the test ends. settings are lines for the
// configuration of each.
func (p *place) startPool(t *testing.T, settings ...string) *nodes {
	t.Helper()
	if out, err := exec.Command(p.parley, "pool", "init", "--dir", p.dir, "--nodes", "3", "--base-port", fmt.Sprint(p.base), "--demo").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	n := &nodes{place: p, t: t}
	for i := range n.cmd {
		if err := os.WriteFile(n.config(i), []byte(n.read(n.config(i))+strings.Join(settings, "\n")), 0o600); err != nil {
			t.Fatal(err)
		}
		n.start(i)
	}
	t.Cleanup(func() {
		for i := range n.cmd {
			n.kill(i)
		}
	})
	n.allReady()
	return n
}

// front accepts connections under one address, as a load balancer does, and passes them to a node that runs.
func (n *nodes) front() (address string) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(func() { _ = ln.Close() })
	go func() {
		for {
			down, err := ln.Accept()
			if err != nil {
				return
			}
			go n.pass(down)
		}
	}()
	return "https://" + ln.Addr().String() + "/"
}

func (n *nodes) pass(down net.Conn) {
	defer down.Close()
	for _, i := range rand.Perm(len(n.cmd)) {
		up, err := net.Dial("tcp", n.https(i))
		if err != nil {
			continue
		}
		var both sync.WaitGroup
		for _, pair := range [][2]net.Conn{{up, down}, {down, up}} {
			both.Go(func() {
				_, _ = io.Copy(pair[0], pair[1]) // either side may end first
				_ = pair[0].Close()
			})
		}
		both.Wait()
		return
	}
}

// Two users write while nodes are killed and networks are away. In the end both pages show what the log has, in its order:
// nothing is missing and nothing doubled.
func TestKilledNodes(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	n := p.startPool(t)
	page := n.front()
	users := []*browser{openLate(t, p, page), openLate(t, p, page)}
	for i, name := range []string{"Alice", "Bob"} {
		users[i].quiet = true // the browser reports each lost connection
		users[i].click(`//button[.="` + name + `"]`)
		users[i].click(lobby)
		users[i].find(`//h1[.="Lobby"]`)
	}
	rng := rand.New(rand.NewPCG(*seed, 0))
	t.Logf("seed %d", *seed)
	sent, kills := 0, 0
	for end := time.Now().Add(*killFor); time.Now().Before(end); {
		i := rng.IntN(len(n.cmd))
		n.kill(i)
		kills++
		away := users[rng.IntN(len(users))]
		away.offline(true)
		for until := time.Now().Add(time.Duration(1+rng.IntN(3)) * time.Second); time.Now().Before(until); time.Sleep(100 * time.Millisecond) {
			users[sent%len(users)].enter(box, fmt.Sprintf("k %d", sent)+enterKey)
			sent++
		}
		away.offline(false)
		n.start(i)
		time.Sleep(time.Duration(1+rng.IntN(3)) * time.Second)
	}
	var last string
	for i, b := range users {
		b.wait("everything to be sent", func() bool {
			if all := p.posted(t, "k ").Now(); len(all) == sent {
				last = all[sent-1]
			}
			var waiting int
			b.run(&waiting, `return document.querySelectorAll("article[aria-busy=true]").length`)
			return waiting == 0 && slices.Contains(shown(b, "k "), last)
		})
		want := p.posted(t, "k ").Await(sent)
		if len(want) != sent {
			t.Errorf("%d messages were written, the log has %d", sent, len(want))
		}
		if got := b.all("k "); !slices.Equal(got, want) {
			t.Errorf("page %d shows %d messages, the log has %d, or their order differs:\n%s\n%s", i, len(got), len(want), strings.Join(got, ","), strings.Join(want, ","))
		}
	}
	t.Logf("%d kills, %d messages", kills, sent)
}

// openLate opens the page of a pool that is just starting.
func openLate(t *testing.T, p *place, page string) *browser {
	t.Helper()
	for end := time.Now().Add(patience); ; time.Sleep(200 * time.Millisecond) {
		if out, err := exec.Command(p.parley, "pool", "status", "--dir", p.dir).CombinedOutput(); err == nil {
			break
		} else if time.Now().After(end) {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	return open(t, p.driver, page, "en")
}
