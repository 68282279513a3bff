package bench

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"parley/internal/base/wait"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

const (
	stallers       = 10 // clients that stop reading
	stallBurst     = 10
	stallPace      = 100 * time.Millisecond // time between two bursts: with stallBurst it gives 100 posts a second
	stallSample    = 10                     // bursts between two measurements of the server's memory
	stallTextBytes = 512
	stallPatience  = time.Minute // time limit for a disconnection: the server's own limits are 15 s and 30 s
	stallHistory   = 100         // messages that a returning client requests; they fit into one answer
	stallMemory    = 64          // maximum growth of the server's memory in MiB
)

// stream is a room with readers, and one client that posts.
type stream struct {
	o       *options
	proc    *process
	poster  *siptest.Client
	readers []*siptest.Client
	text    string            // text of each post, after its number
	sent    []atomic.Int64    // send time of each post by number, in ns since began
	took    [][]time.Duration // delivery times of this round for each reader; only the reader's goroutine uses them until all posts have arrived
	got     *deliveries
	began   time.Time
	next    int      // number of the next post
	posted  []string // texts of this round that were accepted
	refused int
}

// stalled is what happened in one round to the clients that stopped reading.
type stalled struct {
	gone   int           // clients that left the room and whose connection was closed
	last   time.Duration // time until the last of them had left the room
	missed int           // posts that the returning client had missed
	asked  int           // messages that it requested
	right  int           // number of these that are correct, counted from the newest
	whole  int           // the same for a request for everything it missed
}

// stallBench posts at a steady pace and measures the time from sending a post to its arrival at each reader. It
// alternates between rounds with and without members that have stopped reading.
func stallBench(ctx context.Context, o *options, r *report) (err error) {
	n := max(stallers/o.scale, 2)
	st := &stream{o: o, got: newDeliveries(), took: make([][]time.Duration, o.readers), began: time.Now(),
		text: strings.Repeat("the quick brown fox jumps over ", stallTextBytes), sent: make([]atomic.Int64, 2*o.rounds*o.stream)}
	if st.proc, err = spawnNode(ctx, childConfig{Dir: filepath.Join(o.dir, "stall"), Users: o.readers + 1 + n, Rooms: 1}, o.log); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, st.close()) }()
	if err := st.fill(ctx); err != nil {
		return err
	}
	var p99, memory, gone, right, whole series
	var last time.Duration
	for i := range o.rounds {
		var with, without side
		var s stalled
		for _, stall := range []bool{i%2 == 1, i%2 == 0} { // the first side alternates, because the log grows
			if stall {
				with, s, err = st.stalledRound(ctx, n)
			} else {
				without, err = st.round(ctx)
			}
			if err != nil {
				return err
			}
		}
		o.progress("stall: round %d of %d: p99 %s ms with %d stalled, %s ms without; %d gone after %s s; memory grew by %s MiB, by %s without", i+1, o.rounds,
			number(with.p99), n, number(without.p99), s.gone, number(s.last.Seconds()), number(with.grown), number(without.grown))
		p99.add(with.p99, without.p99)
		memory.add(with.grown, without.grown)
		gone.add(float64(s.gone), float64(n))
		right.add(float64(s.right), float64(s.asked))
		whole.add(float64(s.whole), float64(s.missed))
		last = max(last, s.last)
	}
	if st.refused > 0 {
		r.note("stall: %d posts were refused and are not counted", st.refused)
	}
	return errors.Join(
		r.add(fmt.Sprintf("%d readers, %d more stalled: p99 from post to arrival", o.readers, n), "ms", "ms, none stalled", p99, atMost("ratio", 2), ""),
		r.add("the same: the server's resident memory grew by", "MiB", "MiB, none stalled", memory, atMost("value", stallMemory), "at its peak; under 1 counts as 1"),
		r.add("stalled clients that were disconnected", "clients", "clients that stalled", gone, atLeast("ratio", 1),
			fmt.Sprintf("the last %s s after the first post", number(last.Seconds()))),
		r.add("one comes back: newest messages in its history", "as posted", "asked for", right, atLeast("ratio", 1), ""),
		r.add("the same, asking for all it missed", "as posted", "missed", whole, nil, "one answer has 500 messages and 120 KiB of text at most"),
	)
}

// fill signs in the readers and the posting client.
func (st *stream) fill(ctx context.Context) error {
	st.readers = make([]*siptest.Client, st.o.readers)
	err := parallel(ctx, st.o.readers, func(i int) error {
		st.readers[i] = st.join(i, nil, func(p *xccos.Post) { st.arrived(i, p) })
		return st.readers[i].Err()
	})
	if err != nil {
		return err
	}
	st.poster = st.join(st.o.readers, nil, func(*xccos.Post) {})
	return st.poster.Err()
}

// join signs a client in and makes it join the room.
func (st *stream) join(user int, set func(*siptest.Options), got func(*xccos.Post)) *siptest.Client {
	opt := siptest.Options{Addr: st.proc.hello.SIP, User: userAddress(user), Timeout: stallPatience, OnPost: got}
	if set != nil {
		set(&opt)
	}
	c := siptest.Dial(opt)
	c.SignIn().Join(roomURI(0))
	return c
}

func (st *stream) arrived(reader int, p *xccos.Post) {
	now := time.Since(st.began)
	if n, err := strconv.Atoi(p.Text[:min(numberDigits, len(p.Text))]); err == nil && n < len(st.sent) {
		st.took[reader] = append(st.took[reader], now-time.Duration(st.sent[n].Load()))
	} // otherwise it is not a post of this round; missing posts are detected by their number
	st.got.count()
}

const numberDigits = 8

func (st *stream) close() error {
	hangUp(append(st.readers, st.poster))
	return st.proc.stop()
}

// side is the result of one round with or without stalled clients.
type side struct {
	p99   float64 // ms
	grown float64 // peak growth of the resident memory in MiB
}

// round sends o.stream posts and waits until all readers have them.
func (st *stream) round(ctx context.Context) (s side, err error) {
	before, err := st.proc.atRest(ctx)
	if err != nil {
		return s, err
	}
	for i := range st.took {
		st.took[i] = make([]time.Duration, 0, st.o.stream)
	}
	st.posted = st.posted[:0]
	peak := before.RSS
	look := func() error {
		a, err := st.proc.usage()
		peak = max(peak, a.RSS)
		return err
	}
	want := st.got.Load()
	if err := st.post(ctx, look); err != nil {
		return s, err
	}
	want += int64(len(st.posted) * len(st.readers))
	if err := st.got.await(ctx, want); err != nil {
		return s, err
	}
	if err := look(); err != nil {
		return s, err
	}
	all := slices.Concat(st.took...)
	if len(all) == 0 {
		return s, errors.New("every post was refused")
	}
	return side{p99: ms(percentile(all, 99)), grown: max(float64(peak-before.RSS)/(1<<20), 1)}, nil
}

// post sends the posts of a round in bursts, each at its planned time, without waiting for earlier ones. So the
// delays of a slow server are measured completely. It returns when all posts are answered.
func (st *stream) post(ctx context.Context, look func() error) error {
	type outcome struct{ number, status int }
	answers := make(chan outcome, st.o.stream)
	pace := stallPace / time.Duration(min(st.o.scale, 5))
	first, start := st.next, time.Now()
	for i := range st.o.stream {
		if burst := i / stallBurst; i%stallBurst == 0 && burst > 0 {
			if burst%stallSample == 0 {
				if err := look(); err != nil {
					return err
				}
			}
			if err := wait.Sleep(ctx, time.Until(start.Add(time.Duration(burst)*pace))); err != nil {
				return err
			}
		}
		n := st.next
		st.next++
		st.sent[n].Store(int64(time.Since(st.began)))
		st.poster.PostAsync(st.poster.NextEnv(), roomURI(0), st.textOf(n), func(s int) { answers <- outcome{n, s} })
	}
	refused := map[int]bool{}
	for range st.o.stream {
		a := <-answers
		if a.status == 0 {
			return fmt.Errorf("the poster's connection ended: %w", st.poster.Err())
		}
		refused[a.number] = a.status != 200
	}
	for n := first; n < st.next; n++ {
		if refused[n] {
			st.refused++
		} else {
			st.posted = append(st.posted, st.textOf(n))
		}
	}
	return nil
}

func (st *stream) textOf(n int) string {
	return fmt.Sprintf("%0*d %s", numberDigits, n, st.text)[:stallTextBytes]
}

// stalledRound runs a round with n additional members that stop reading before it. Then it checks what happened to them.
func (st *stream) stalledRound(ctx context.Context, n int) (s side, out stalled, err error) {
	clients := make([]*siptest.Client, n)
	defer func() { hangUp(clients) }()
	had := make([]atomic.Int64, n) // posts that they received
	err = parallel(ctx, n, func(i int) error {
		clients[i] = st.join(st.o.readers+1+i, func(o *siptest.Options) { o.Control = lanSegments }, func(*xccos.Post) { had[i].Add(1) })
		return clients[i].Err()
	})
	if err != nil {
		return s, out, err
	}
	st.poster.Join(roomURI(0)) // the reply comes after the notices that are still being collected
	st.poster.Notices()        // discard the notices about their arrival and from earlier rounds
	for _, c := range clients {
		c.StopReading()
	}
	start := time.Now()
	type left struct {
		all  []*siptest.Client
		last time.Duration
		err  error
	}
	watched := make(chan left, 1)
	go func() { // the poster gets notices about members that leave
		var l left
		for _, c := range clients {
			if st.poster.ExpectNotice("ntc:part", c.User()); st.poster.Err() != nil {
				if l.err = st.poster.Err(); errors.Is(l.err, siptest.ErrTimeout) { // this is a result, not an error
					l.err = nil
					st.poster.ClearErr()
				}
				break
			}
			l.all, l.last = append(l.all, c), time.Since(start)
		}
		watched <- l
	}()
	s, err = st.round(ctx)
	if err != nil {
		st.poster.Close() // ends the watch
		<-watched
		return s, out, err
	}
	l := <-watched
	if l.err != nil {
		return s, out, l.err
	}
	out.last = l.last
	for _, c := range l.all {
		c.ReadOn()
		if c.ExpectClosed(); c.Err() == nil {
			out.gone++
		}
	}
	if out.gone == 0 {
		return s, out, errors.New("no stalled client was disconnected")
	}
	err = st.comeBack(l.all[0].User(), &out, len(st.posted)-int(had[0].Load()))
	return s, out, err
}

// comeBack signs a disconnected client in again, and compares its history with the posts.
func (st *stream) comeBack(user string, out *stalled, missed int) error {
	c := siptest.Dial(siptest.Options{Addr: st.proc.hello.SIP, User: user, Timeout: stallPatience})
	defer c.Close()
	c.SignIn().Join(roomURI(0))
	out.missed, out.asked = missed, min(missed, stallHistory)
	if c.Err() == nil && out.asked <= 0 {
		return errors.New("the stalled client has missed no message, so there is nothing to measure")
	}
	out.right = st.alike(c.History(roomURI(0), out.asked))
	out.whole = st.alike(c.History(roomURI(0), out.missed))
	return c.Err()
}

// alike returns how many messages equal the posts, counted from the newest.
func (st *stream) alike(got []xccos.Post) int {
	n := 0
	for n < min(len(got), len(st.posted)) && got[len(got)-1-n].Text == st.posted[len(st.posted)-1-n] {
		n++
	}
	return n
}
