package freeport

import (
	"fmt"
	"net"
	"testing"
)

// If a node of a pool is stopped for a moment, another pool must not get its port.
func TestNotTwice(t *testing.T) {
	r := &Range{from: 25000, to: 25400, next: 7800} // the first offset comes from the process id
	seen := map[int]bool{}
	for _, n := range []int{10, 40, 20, 30, 10, 40, 10, 30, 20, 40, 10, 30} {
		base := r.Ports(t, n)
		for p := base; p < base+n; p++ {
			if seen[p] {
				t.Fatalf("port %d given twice", p)
			}
			seen[p] = true
		}
	}
}

func TestTaken(t *testing.T) {
	r := &Range{from: 25400, to: 25480}
	l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", 25403))
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if base := r.Ports(t, 10); base != 25410 {
		t.Fatal(base)
	}
}
