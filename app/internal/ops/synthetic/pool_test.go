package synthetic

import (
	"net"
	"slices"
	"testing"
)

func TestFirstListeners(t *testing.T) {
	var addrs []string
	var listeners []net.Listener
	for range 5 {
		ln, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = ln.Close() }) // some are closed already
		addrs, listeners = append(addrs, ln.Addr().String()), append(listeners, ln)
	}
	for _, down := range []int{0, 2} {
		if err := listeners[down].Close(); err != nil {
			t.Fatal(err)
		}
	}
	found, failed := firstListeners(t.Context(), addrs, 2)
	if !slices.Equal(found, []string{addrs[1], addrs[3]}) || len(failed) != 2 {
		t.Errorf("of %v: found %v, failed %v", addrs, found, failed)
	}
}
