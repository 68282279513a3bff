package bench

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"parley/internal/base/wait"
	"parley/sipfront/siptest"
)

const (
	burstOf          = 10
	bodyBytes        = 512   // of the XML in a delivered message
	deliveryRate     = 30000 // deliveries a second; low enough that the server's overload control is not active
	deliveryPatience = 30 * time.Second
)

// room is a room with many clients, on a server in a separate process, and the same number of bare connections to that process.
type room struct {
	o       *options
	proc    *process
	clients []*siptest.Client
	bare    *bare
	got     *deliveries
	refused atomic.Int64 // posts with another answer than 200
	next    int          // the next client to post
	text    string
	wire    []byte // one delivered message, as on the wire
	reply   int    // size of a client's answer to it in bytes
}

// fanoutBench sends posts to a room and divides the server's CPU time by the number of delivered messages, including
// the handling of the answers. The baseline is the same process writing the same bytes to the same number of bare
// connections, with one write for each message and connection, and reading the answers without parsing them. The
// readers on the other side are the same.
func fanoutBench(ctx context.Context, o *options, r *report) (err error) {
	rm := &room{o: o, got: newDeliveries()}
	if rm.proc, err = spawnNode(ctx, childConfig{Dir: filepath.Join(o.dir, "fanout"), Users: o.members + 1, Rooms: 1}, o.log); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, rm.close()) }()
	if err := rm.fill(ctx); err != nil {
		return err
	}
	o.progress("fanout: %d members, messages of %d bytes on the wire", o.members, len(rm.wire))
	single, burst := series{inverse: true}, series{inverse: true}
	var last, allocs series
	for i := range o.rounds {
		for _, k := range []int{1, burstOf} {
			posts := max(o.posts/k, 2) * k
			raw, err := rm.raw(ctx, k, posts/k)
			if err != nil {
				return fmt.Errorf("bare TCP: %w", err)
			}
			sip, err := rm.sip(ctx, k, posts/k)
			if err != nil {
				return err
			}
			o.progress("fanout: round %d of %d, bursts of %d: %s us of server CPU for a message, bare TCP %s us", i+1, o.rounds, k,
				number(sip.cpu), number(raw.cpu))
			if k == burstOf {
				burst.add(sip.cpu, raw.cpu)
				continue
			}
			single.add(sip.cpu, raw.cpu)
			last.add(ms(sip.last), ms(raw.last))
			allocs.add(sip.allocs, 1)
		}
	}
	if n := rm.refused.Load(); n > 0 {
		r.note("fanout: %d posts were refused and are not counted as delivered", n)
	}
	against := "us, bare TCP writes of the same bytes"
	return errors.Join(
		r.add(fmt.Sprintf("single posts, %d members: server CPU", o.members), "us a message", against, single, atLeast("ratio", 0.70), "ratio: bare TCP divided by parley"),
		r.add(fmt.Sprintf("bursts of %d, %d members: server CPU", burstOf, o.members), "us a message", against, burst, atLeast("ratio", 1.30), "ratio: bare TCP divided by parley"),
		r.add("allocations of the whole server", "for each message", "for each message", allocs, atMost("value", 3), ""),
		r.add("single post: last of all members has it", "ms", "ms, bare TCP until its last answer is read", last, nil, ""),
	)
}

// fill signs all clients in and captures a delivered message.
func (rm *room) fill(ctx context.Context) error {
	// Capture a message with a short text first, to find out how long the text must be for a body of the right size.
	probe, err := capture(rm.proc.hello.SIP, userAddress(rm.o.members), roomURI(0), "x")
	if err != nil {
		return fmt.Errorf("capture a message: %w", err)
	}
	rm.text = strings.Repeat("the quick brown fox jumps over ", bodyBytes)[:max(bodyBytes-len(probe.Body)+1, 16)]
	m, err := capture(rm.proc.hello.SIP, userAddress(rm.o.members), roomURI(0), rm.text)
	if err != nil {
		return fmt.Errorf("capture a message: %w", err)
	}
	rm.wire, rm.reply = []byte(m.String()), len(ok(m))
	if rm.clients, err = connect(ctx, rm.proc.hello.SIP, rm.o.members, []string{roomURI(0)}, rm.got.count); err != nil {
		return err
	}
	a, err := rm.proc.do(order{Do: "raw"})
	if err != nil {
		return err
	}
	if rm.bare, err = dialBare(ctx, a.Addr, rm.o.members, (*bare).read); err != nil {
		return err
	}
	return quiet(ctx, rm.proc)
}

func (rm *room) close() error {
	hangUp(rm.clients)
	rm.bare.close()
	return rm.proc.stop()
}

// cost is the result of one round of one side.
type cost struct {
	cpu    float64 // us for each message
	allocs float64
	last   time.Duration // mean time until all clients had a burst
}

func (rm *room) raw(ctx context.Context, burst, times int) (cost, error) {
	return rm.round(ctx, burst, times, func() (time.Duration, error) {
		a, err := rm.proc.do(order{Do: "write", Data: rm.wire, N: burst, Answer: rm.reply})
		return a.Took, err
	})
}

func (rm *room) sip(ctx context.Context, burst, times int) (cost, error) {
	return rm.round(ctx, burst, times, func() (time.Duration, error) {
		start := time.Now()
		want := rm.got.Load() + int64(burst*len(rm.clients))
		poster := rm.clients[rm.next%len(rm.clients)]
		rm.next++
		status := make(chan int, burst)
		for range burst {
			poster.PostAsync(poster.NextEnv(), roomURI(0), rm.text, func(s int) { status <- s })
		}
		for range burst {
			if s := <-status; s != 200 {
				rm.refused.Add(1)
				want -= int64(len(rm.clients))
				if s == 0 {
					return 0, fmt.Errorf("the poster's connection ended: %w", poster.Err())
				}
			}
		}
		err := rm.got.await(ctx, want)
		return time.Since(start), err
	})
}

// round sends bursts. It reads the server's CPU time before the first post and after the last answer. In between the
// server has no other work except its timers.
func (rm *room) round(ctx context.Context, burst, times int, one func() (time.Duration, error)) (cost, error) {
	refused := rm.refused.Load()
	var took time.Duration
	pace := time.Duration(burst*len(rm.clients)) * time.Second / deliveryRate
	used, err := rm.proc.spent(ctx, func() error {
		for range times {
			d, err := one()
			if err != nil {
				return err
			}
			took += d
			if err := wait.Sleep(ctx, max(pace-d, time.Millisecond)); err != nil {
				return err
			}
		}
		return wait.Sleep(ctx, 50*time.Millisecond) // wait for the last answers of clients
	})
	if err != nil {
		return cost{}, err
	}
	n := float64((int64(burst*times) - rm.refused.Load() + refused) * int64(len(rm.clients)))
	if n <= 0 {
		return cost{}, errors.New("every post was refused")
	}
	return cost{cpu: us(used.CPU) / n, allocs: float64(used.Mallocs) / n, last: took / time.Duration(times)}, nil
}
