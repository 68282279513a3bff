package sipfront_test

import (
	"context"
	"testing"

	"parley/sipfront"
)

func TestStopBeforeTheListenersBeginIsNoError(t *testing.T) {
	stopped, cancel := context.WithCancel(t.Context())
	cancel()
	backend := newPool(t)
	listeners := []sipfront.Listener{
		{Network: "tcp", Addr: "127.0.0.1:0", AllowUnchallenged: true},
		{Network: "udp", Addr: "127.0.0.1:0"},
	}
	for range 20 { // the stop races with the listeners
		front, err := sipfront.New(sipfront.Config{Node: node, Listeners: listeners}, backend)
		if err == nil {
			err = front.Serve(stopped)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}
