//go:build !race

// The race detector adds allocations: it makes sync.Pool drop what it is given.

package sipfront_test

import (
	"bytes"
	"fmt"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"

	"parley/sipfront"
)

// A delivered message needs fewer than three allocations from the commit to the network.
func TestGarbage(t *testing.T) {
	const members, posts = 400, 20 // each post also costs the test's pool about 600 allocations
	s := serve(t, func(c *sipfront.Config) { c.DeliveriesPerSec = 1e6 })
	var all []*wire
	for i := range members {
		w := s.wire()
		as := func(r string) string { return strings.ReplaceAll(r, "epid=e1", fmt.Sprint("epid=m", i)) }
		w.send("%s", as(request("INVITE", poolURI, 1, "")))
		to := w.want(200).Header("To")
		w.send("%s", as(inDialog(to, "INFO", 2, joinBody(1, lobby))))
		if env := w.info(); env.Items[0].Code != 200 {
			t.Fatalf("%+v", env.Items[0])
		}
		all = append(all, w)
	}
	a := s.client("bob")
	a.Join(lobby)
	check(t, a)
	var readers sync.WaitGroup
	last := []byte("<chat>" + strconv.Itoa(posts) + "</chat>")
	for _, w := range all { // they allocate nothing while they read, so that only allocations of the server are counted
		b := make([]byte, 64<<10)
		readers.Go(func() {
			for have := 0; !bytes.Contains(b[:have], last); {
				have = copy(b, b[max(have-len(last), 0):have])
				n, err := w.conn.Read(b[have:])
				if err != nil {
					return
				}
				have += n
			}
		})
	}
	eventually(t, "all are told that bob has come", func() bool { return metric(t, s.front, "parley_sip_deliveries_total") == members })
	deliveries := metric(t, s.front, "parley_sip_deliveries_total")
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for i := range posts {
		if st := a.Post(lobby, strconv.Itoa(i+1)); st != 200 {
			t.Fatalf("%d", st)
		}
	}
	readers.Wait()
	runtime.ReadMemStats(&after) // before the metrics are polled, which allocates
	eventually(t, "all are delivered", func() bool {
		return metric(t, s.front, "parley_sip_deliveries_total")-deliveries == posts*(members+1)
	})
	each := float64(after.Mallocs-before.Mallocs) / (posts * members)
	t.Logf("%.2f allocations for each delivery", each)
	if each > 2.8 { // about 2 are usual, so one more allocation for each delivery fails
		t.Errorf("%.2f allocations for each delivery", each)
	}
}
