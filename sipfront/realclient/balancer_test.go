package realclient

import (
	"io"
	"net"
	"strings"
	"sync"
	"testing"
)

// balancer passes each connection to the first backend that accepts it.
type balancer struct {
	address string
	clients sync.Map // the keys are the connections
}

func balance(t *testing.T, backends ...string) *balancer {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	b := &balancer{address: l.Addr().String()}
	pipe := func(to, from net.Conn) {
		_, _ = io.Copy(to, from) // until one side ends
		to.Close()
	}
	pass := func(client net.Conn) {
		b.clients.Store(client, nil)
		defer b.clients.Delete(client)
		for _, address := range backends {
			if backend, err := net.Dial("tcp", strings.TrimPrefix(address, "https://")); err == nil {
				go pipe(backend, client)
				pipe(client, backend)
				return
			}
		}
		client.Close()
	}
	go func() {
		for client, err := l.Accept(); err == nil; client, err = l.Accept() {
			go pass(client)
		}
	}()
	return b
}

// cut closes all connections, so that no client can sign off.
func (b *balancer) cut() {
	for client := range b.clients.Range {
		client.(net.Conn).Close()
	}
}
