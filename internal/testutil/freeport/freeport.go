// Package freeport finds free ports for the nodes that tests start.
package freeport

import (
	"fmt"
	"net"
	"os"
	"sync"
	"testing"
)

// Range is a range of ports for the tests of one package. Packages are tested at the same time in different
// processes, and a killed node must get its port again while other tests look for ports. So the ranges do not overlap
// with each other, with those of parley-bench and the tests of the real client, or with the ports that the kernel
// gives to connections. No port is given twice before the whole range was used.
type Range struct {
	from, to int
	mu       sync.Mutex
	next     int // offset from the start of the range; it wraps around

	reserved sync.Map // the ports of running tests, whose nodes may be down at the moment
}

// The ranges.
var (
	Program   = &Range{from: 26000, to: 30000, next: os.Getpid() * 40} // app/internal/cli
	Processes = &Range{from: 30000, to: 32000, next: os.Getpid() * 40} // app/e2e/processes
	Setup     = &Range{from: 32000, to: 32100, next: os.Getpid() * 40} // app/internal/cli/setup
	Node      = &Range{from: 32100, to: 32700, next: os.Getpid() * 40} // app/internal/node
	Packaging = &Range{from: 25500, to: 25860, next: os.Getpid() * 40} // cmd/packaging
	Verifier  = &Range{from: 25860, to: 25900, next: os.Getpid() * 40} // cmd/parley-verify/pagetest
	OwnBuild  = &Range{from: 25900, to: 26000, next: os.Getpid() * 40} // app/e2e/ownbuild
	Browser   = &Range{from: 10000, to: 12000, next: os.Getpid() * 40} // webfront/realbrowser
	Whole     = &Range{from: 12000, to: 15000, next: os.Getpid() * 50} // app/e2e/whole, in blocks of 50
)

// Ports returns the first of n consecutive free ports, which are reserved until the test ends.
func (r *Range) Ports(t testing.TB, n int) int {
	t.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	size := r.to - r.from
	for range size / n {
		r.next %= size
		if r.next+n > size {
			r.next = 0
		}
		base := r.from + r.next
		r.next += n
		if r.free(base, n) {
			for port := base; port < base+n; port++ {
				r.reserved.Store(port, true)
				t.Cleanup(func() { r.reserved.Delete(port) })
			}
			return base
		}
	}
	t.Fatal("no free ports")
	return 0
}

func (r *Range) free(base, n int) bool {
	for port := base; port < base+n; port++ {
		if _, taken := r.reserved.Load(port); taken {
			return false
		}
		l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
		if err != nil {
			return false
		}
		if l.Close() != nil {
			return false
		}
	}
	return true
}
