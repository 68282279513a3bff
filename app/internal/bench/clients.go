package bench

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"parley/internal/base/wait"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

// dialers is how many clients connect at the same time: many, but not too many for the listen queue.
const dialers = 64

// connect signs clients in and makes each join rooms. It calls got for every message that arrives.
func connect(ctx context.Context, addr string, n int, rooms []string, got func(), change ...func(*siptest.Options)) (clients []*siptest.Client, err error) {
	clients = make([]*siptest.Client, n)
	err = parallel(ctx, n, func(i int) error {
		o := siptest.Options{Addr: addr, User: userAddress(i), Timeout: time.Minute, OnPost: func(*xccos.Post) { got() }}
		for _, f := range change {
			f(&o)
		}
		c := siptest.Dial(o)
		clients[i] = c
		c.SignIn()
		if len(rooms) == 1 {
			c.Join(rooms[0])
		} else {
			c.BJoin(rooms...)
		}
		return c.Err()
	})
	if err != nil {
		hangUp(clients)
		return nil, err
	}
	return clients, nil
}

func hangUp(clients []*siptest.Client) {
	for _, c := range clients {
		if c != nil {
			c.Close()
		}
	}
}

// parallel calls f for 0 to n-1, at most dialers at a time, until a call fails.
func parallel(ctx context.Context, n int, f func(i int) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var next atomic.Int64
	var wg sync.WaitGroup
	for range min(dialers, n) {
		wg.Go(func() {
			for ctx.Err() == nil {
				i := int(next.Add(1)) - 1
				if i >= n {
					return
				}
				if err := f(i); err != nil {
					cancel(fmt.Errorf("client %d: %w", i, err))
				}
			}
		})
	}
	wg.Wait()
	return context.Cause(ctx)
}

// deliveries counts the messages that clients have got.
type deliveries struct {
	atomic.Int64
	moved chan struct{} // has an element after the count has grown
}

func newDeliveries() *deliveries { return &deliveries{moved: make(chan struct{}, 1)} }

func (d *deliveries) count() {
	d.Add(1)
	select {
	case d.moved <- struct{}{}:
	default:
	}
}

// await waits until the count has reached want.
func (d *deliveries) await(ctx context.Context, want int64) error {
	for late := time.After(deliveryPatience); d.Load() < want; {
		select {
		case <-d.moved:
		case <-late:
			return fmt.Errorf("%d messages were not delivered", want-d.Load())
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// bare are plain connections for comparison.
type bare struct {
	conns []net.Conn
	wg    sync.WaitGroup
}

// dialBare opens n connections to a bare server, and calls begin for each.
func dialBare(ctx context.Context, addr string, n int, begin func(*bare, net.Conn) error) (*bare, error) {
	b := &bare{conns: make([]net.Conn, n)}
	err := parallel(ctx, n, func(i int) (err error) {
		if b.conns[i], err = net.Dial("tcp", addr); err != nil {
			return err
		}
		return begin(b, b.conns[i])
	})
	if err != nil {
		b.close()
		return nil, err
	}
	return b, nil
}

// read starts to read SIP with the same code as our clients.
func (b *bare) read(conn net.Conn) error {
	b.wg.Go(func() { readSIP(conn) })
	return nil
}

// echo makes as many round trips as a returning client needs.
func (*bare) echo(conn net.Conn) error {
	b := make([]byte, echoBytes)
	for range stormTrips {
		if _, err := conn.Write(b); err != nil {
			return err
		}
		if _, err := io.ReadFull(conn, b); err != nil {
			return err
		}
	}
	return nil
}

// close closes all connections. b may be nil.
func (b *bare) close() {
	if b == nil {
		return
	}
	for _, c := range b.conns {
		if c != nil {
			_ = c.Close() // ends its reader
		}
	}
	b.wg.Wait()
}

// readSIP reads, decodes and answers messages until the connection ends.
func readSIP(conn net.Conn) {
	r, w := bufio.NewReaderSize(conn, 4096), bufio.NewWriterSize(conn, 4096)
	for {
		m, err := siptest.ReadMessage(r, nil)
		if err != nil {
			return
		}
		_, err = w.Write(ok(m))
		if err == nil && r.Buffered() == 0 {
			err = w.Flush()
		}
		if err != nil {
			return
		}
		if _, err := xccos.DecodeServer(m.Body); err != nil {
			return
		}
	}
}

// ok returns a client's 200 response to a request.
func ok(m *siptest.Message) []byte {
	var b bytes.Buffer
	b.WriteString("SIP/2.0 200 OK\r\n")
	for _, l := range m.Lines {
		name, _, _ := strings.Cut(l, ":")
		switch strings.ToLower(strings.TrimSpace(name)) {
		case "via", "from", "to", "call-id", "cseq":
			b.WriteString(l + "\r\n")
		}
	}
	b.WriteString("User-Agent: siptest\r\nContent-Length: 0\r\n\r\n")
	return b.Bytes()
}

// capture returns one delivered message as it is on the wire. For that a client connects through a relay that stores
// what the server sends.
func capture(addr, user, room, text string) (*siptest.Message, error) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	defer ln.Close() //nolint:errcheck // not needed any more
	var mu sync.Mutex
	var kept bytes.Buffer
	go func() {
		down, err := ln.Accept()
		if err != nil {
			return
		}
		up, err := net.Dial("tcp", addr)
		if err != nil {
			_ = down.Close()
			return
		}
		go func() {
			_, _ = io.Copy(up, down) // either side may close first
			_ = up.Close()
		}()
		_, _ = io.Copy(io.MultiWriter(down, writerFunc(func(p []byte) { mu.Lock(); kept.Write(p); mu.Unlock() })), up)
		_ = down.Close()
	}()
	c := siptest.Dial(siptest.Options{Addr: ln.Addr().String(), User: user, Timeout: 10 * time.Second})
	defer c.Close()
	c.SignIn().Join(room)
	c.Post(room, text)
	c.WaitPosts(1)
	if err := c.Err(); err != nil {
		return nil, err
	}
	mu.Lock()
	defer mu.Unlock()
	r := bufio.NewReader(bytes.NewReader(kept.Bytes()))
	var found *siptest.Message
	for {
		m, err := siptest.ReadMessage(r, nil)
		if err != nil {
			break // the end of the stored bytes
		}
		if m.Method() == "INFO" && m.Status() == 0 && bytes.Contains(m.Body, []byte("grpchat")) {
			found = m
		}
	}
	if found == nil {
		return nil, errors.New("the server's message was not captured")
	}
	return found, nil
}

type writerFunc func([]byte)

func (f writerFunc) Write(p []byte) (int, error) { f(p); return len(p), nil }

// quiet waits until the child has no more work: it uses almost no CPU for 100 ms.
func quiet(ctx context.Context, p *process) error {
	const pause, still = 100 * time.Millisecond, 20 * time.Millisecond
	last, err := p.usage()
	for err == nil {
		if err = wait.Sleep(ctx, pause); err != nil {
			break
		}
		var now answer
		if now, err = p.usage(); err == nil && now.CPU-last.CPU < still {
			return nil
		}
		last = now
	}
	return err
}

// spent waits until the child has no more work, and returns the CPU time and the allocations that it then uses during do.
func (p *process) spent(ctx context.Context, do func() error) (answer, error) {
	if err := quiet(ctx, p); err != nil {
		return answer{}, err
	}
	before, err := p.usage()
	if err != nil {
		return answer{}, err
	}
	if err := do(); err != nil {
		return answer{}, err
	}
	after, err := p.usage()
	return answer{CPU: after.CPU - before.CPU, Mallocs: after.Mallocs - before.Mallocs}, err
}

// atRest returns what the child uses once it has no more work and has collected its garbage.
func (p *process) atRest(ctx context.Context) (answer, error) {
	if err := quiet(ctx, p); err != nil {
		return answer{}, err
	}
	return p.do(order{Do: "collect"})
}
