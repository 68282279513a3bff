//go:build unix

package realbrowser

import (
	"bufio"
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// TestRealProxiesWithHungNode stops each node in turn with SIGSTOP, so every listener is hit, and the leader too.
// Without help from the proxy, a browser would wait for longer than this test does, and a bot for ever.
func TestRealProxiesWithHungNode(t *testing.T) {
	forEachRecipe(t, func(t *testing.T, r recipe) {
		n := r.startPool(t)
		carol := newBot(n, n.client(), n.proxyURL())
		users := []*browser{n.inLobby("alice"), n.inLobby("bob")}
		for i := range n.cmd {
			n.allReady()
			text := fmt.Sprintf("k n%d hangs", i+1)
			direct := &bot{nodes: n, client: carol.client, page: "https://" + n.https((i+1)%3), token: carol.token}
			direct.post(text + " soon")
			allHear := func(text string) {
				n.until("the bot to hear "+text, func() bool { return slices.Contains(carol.heard(), text) })
				for _, b := range users {
					b.wait(text, func() bool { return slices.Contains(shown(b, "k "), text) })
				}
			}
			allHear(text + " soon")
			n.signal(i, syscall.SIGSTOP)
			began := time.Now()
			direct.post(text)
			allHear(text)
			t.Logf("n%d hangs: all have heard after %.1f s", i+1, time.Since(began).Seconds())
			n.signal(i, syscall.SIGCONT)
		}
	})
}

// TestRealProxiesWithHungSIPNode shows that HAProxy closes the SIP connections of a hung node, and only those.
func TestRealProxiesWithHungSIPNode(t *testing.T) {
	needProxies(t)
	n := haproxyRecipe.startPool(t)
	var closed atomic.Int32
	for range n.cmd { // they go to the nodes in turn
		c, err := tls.DialWithDialer(outside, "tcp", n.local(proxySIPS), n.trust())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Close() })
		go func() {
			_, _ = io.Copy(io.Discard, c) // until it ends, in whatever way
			closed.Add(1)
		}()
	}
	n.signal(0, syscall.SIGSTOP)
	began := time.Now()
	n.until("the end of a SIP connection", func() bool { return closed.Load() > 0 })
	t.Logf("closed after %.1f s", time.Since(began).Seconds())
	time.Sleep(time.Second)
	if got := closed.Load(); got != 1 {
		t.Errorf("%d of 3 connections were closed", got)
	}
}

// TestRealProxiesWithoutLeader shows that a stream outlasts a time in which no node is ready.
func TestRealProxiesWithoutLeader(t *testing.T) {
	t.Setenv("PARLEY_SIP_LEADER_WAIT", "30s") // for so long a node keeps its streams without a leader
	forEachRecipe(t, func(t *testing.T, r recipe) {
		n := r.startPool(t)
		direct := newBot(n, n.client(), "https://"+n.https(0))
		proxied := &bot{nodes: n, client: direct.client, page: n.proxyURL(), token: direct.token}
		var opened atomic.Int32
		var heard atomic.Bool
		for i := range n.cmd { // they go to the nodes in turn, and do not reconnect
			go proxied.call(t.Context(), "GET", "/messages", "", func(stream io.Reader) error {
				opened.Add(1)
				for lines := bufio.NewScanner(stream); lines.Scan(); {
					heard.CompareAndSwap(false, strings.Contains(lines.Text(), "elected"))
				}
				return nil
			})
			n.until("a stream", func() bool { return int(opened.Load()) > i })
		}
		n.kill(1)
		n.kill(2)
		n.until("n1 not to be ready", func() bool { return n.status("https://"+n.https(0)+"/readyz") != http.StatusOK })
		time.Sleep(7 * time.Second) // longer than the checks and timeouts of the recipes
		if got := n.status(n.proxyURL()); got != http.StatusOK {
			t.Errorf("while no node is ready, the web client gets %d", got)
		}
		n.start(1)
		direct.post("elected")
		n.until("the stream of n1 to go on", heard.Load)
	})
}

func (n *nodes) signal(i int, s syscall.Signal) {
	n.t.Helper()
	if err := n.cmd[i].Process.Signal(s); err != nil {
		n.t.Fatal(err)
	}
}
