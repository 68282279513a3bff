//go:build unix

package flow

import (
	"bufio"
	"crypto/tls"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"
)

// choppedConn writes in pieces, so that the peer's reads end within TLS records and messages.
type choppedConn struct {
	net.Conn
	random *rand.Rand
}

func (c choppedConn) Write(b []byte) (written int, err error) {
	for written < len(b) && err == nil {
		var n int
		n, err = c.Conn.Write(b[written:min(len(b), written+1+c.random.IntN(3000))])
		written += n
		time.Sleep(time.Duration(c.random.IntN(2)) * time.Microsecond)
	}
	return written, err
}

// dialEchoer starts a server, and returns a function that connects to it.
func dialEchoer(t *testing.T, secure bool) (dial func(seed uint64) net.Conn) {
	var conf *tls.Config
	if secure {
		withCertificate := httptest.NewTLSServer(nil)
		withCertificate.Close()
		conf = withCertificate.TLS
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s, served := NewServer(Limits{Handshake: time.Hour}, &echoer{}), make(chan error, 1)
	go func() { served <- s.Serve(l, conf, nil) }()
	t.Cleanup(func() {
		s.StopAccepting()
		if err := <-served; err != nil {
			t.Error(err)
		}
		s.wg.Wait()
	})
	return func(seed uint64) net.Conn {
		plain, err := net.Dial("tcp", l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = plain.Close() })
		chopped := choppedConn{plain, rand.New(rand.NewPCG(82, seed))}
		if secure {
			return tls.Client(chopped, &tls.Config{InsecureSkipVerify: true}) // #nosec G402 -- the test's own server
		}
		return chopped
	}
}

// exchange sends requests with bodies of some sizes in one write, and expects their answers in order.
func exchange(client net.Conn, sizes ...int) error {
	callID := func(i int) string { return fmt.Sprintf("Call-ID: %d@%s\r\n", i, client.LocalAddr()) }
	var requests strings.Builder
	for i, size := range sizes {
		head := strings.NewReplacer("Call-ID: c\r\n", callID(i), "Length: 0", fmt.Sprint("Length: ", size))
		requests.WriteString(head.Replace(options) + strings.Repeat("x", size))
	}
	if _, err := io.WriteString(client, requests.String()); err != nil {
		return err
	}
	answers := bufio.NewReader(client)
	for i := 0; i < len(sizes); {
		switch line, err := answers.ReadString('\n'); {
		case err != nil:
			return err
		case strings.HasPrefix(line, "Call-ID") && line != callID(i):
			return fmt.Errorf("an answer has %q, want %q", line, callID(i))
		case line == "\r\n":
			i++
		}
	}
	return nil
}

func TestConnectionsShareWorkspacesButNoInput(t *testing.T) {
	var clients sync.WaitGroup
	for _, secure := range []bool{false, true} {
		dial := dialEchoer(t, secure)
		for seed := range uint64(8) {
			client, random := dial(seed), rand.New(rand.NewPCG(seed, 82))
			clients.Go(func() {
				for range 20 {
					if err := exchange(client, random.IntN(200), random.IntN(20_000), random.IntN(5000)); err != nil {
						t.Errorf("TLS %t, seed %d: %v", secure, seed, err)
						return
					}
				}
			})
		}
	}
	clients.Wait()
}

func TestIdleConnectionKeepsNoBuffer(t *testing.T) {
	const connections = 100
	liveBytes := func() uint64 {
		runtime.GC()
		runtime.GC() // empties the pools
		var stats runtime.MemStats
		runtime.ReadMemStats(&stats)
		return stats.HeapAlloc
	}
	dial, before := dialEchoer(t, false), liveBytes()
	for seed := range uint64(connections) {
		if err := exchange(dial(seed), 12_000, 0); err != nil {
			t.Fatal(err)
		}
	}
	eventually(t, "the buffers are released", func() bool { return liveBytes() < before+connections*firstBuffer })
}
