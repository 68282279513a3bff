package drill

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"parley/internal/base/wait"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

const (
	// smallRoom is how many listeners share a room in a storm.
	smallRoom = 30
	// gently is how many listeners sign in side by side before a drill.
	gently = 500
	// roomsAtOnce is how many of their rooms are made side by side.
	roomsAtOnce = 16
	// burst is how many messages a large room gets at once.
	burst = 20
	// spareFiles is how many open files this process needs besides the connections of listeners.
	spareFiles = 700
)

// listener is a client with an account of its own that only receives messages.
type listener struct {
	user, device, room string
	at                 int // index of its node
	conn               *siptest.Client
	heard              atomic.Int64 // messages of a burst
	wrong              atomic.Bool  // one of them came twice or out of order
}

// withListeners calls do while listeners are in new rooms of a size.
func (r *run) withListeners(roomSize int, do func([]*listener) error) error {
	n := r.pool.o.Listeners
	r.note("", "%d accounts are made, and their clients sign in", n)
	accounts := r.pool.accounts()
	if err := r.pool.needAccounts(r.ctx, accounts+n); err != nil {
		return err
	}
	all := make([]*listener, n)
	for i, user := range r.pool.users[accounts : accounts+n] {
		all[i] = &listener{user: user, device: newDevice(), at: i % len(r.crowd.addrs)}
	}
	defer disconnect(all)
	for rooms := range slices.Chunk(slices.Collect(slices.Chunk(all, roomSize)), roomsAtOnce) {
		if err := together(rooms, func(people []*listener) error {
			room, err := r.pool.newRoom(r.ctx)
			for _, l := range people {
				l.room = room
			}
			return err
		}); err != nil {
			return err
		}
	}
	for few := range slices.Chunk(all, gently) { // this is not yet the event of the drill
		if _, err := r.signIn(few); err != nil {
			return err
		}
	}
	if err := do(all); err != nil {
		return err
	}
	return r.flows(time.Now())
}

// refusesListeners returns why this process cannot have n listeners, or nil.
func refusesListeners(n int) error {
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err == nil && uint64(limit.Cur) < uint64(n+spareFiles) {
		return fmt.Errorf("%d listeners need %d open files, and this process may have %d: lower --listeners, or raise the limit with ulimit -n", n, n+spareFiles, limit.Cur)
	}
	return nil
}

func disconnect(all []*listener) {
	for _, l := range all {
		if l.conn != nil {
			l.conn.Close()
		}
	}
}

// signIn connects all listeners as fast as this process can, and returns how long each took, shortest first.
func (r *run) signIn(all []*listener) ([]time.Duration, error) {
	ctx, cancel := context.WithTimeout(r.ctx, r.pool.o.Within)
	defer cancel()
	began, took, errs := time.Now(), make([]time.Duration, len(all)), make([]error, len(all))
	var work sync.WaitGroup
	for i, l := range all {
		work.Go(func() {
			errs[i] = l.connect(ctx, r.crowd)
			took[i] = time.Since(began)
		})
		if i%atOnce == atOnce-1 { // or this process would be too slow for the handshakes that it has begun
			queueUp()
		}
	}
	work.Wait()
	if errs = slices.DeleteFunc(errs, func(err error) bool { return err == nil }); len(errs) > 0 {
		return nil, fmt.Errorf("%d of %d clients could not sign in within %v (--timeout): %w",
			len(errs), len(all), r.pool.o.Within, errs[0])
	}
	slices.Sort(took)
	return took, nil
}

// connect signs in. After a failure it tries another node, after the pause that Retry-After asks for or else after 1 to 5 seconds.
func (l *listener) connect(ctx context.Context, c *crowd) (err error) {
	o := siptest.Options{User: l.user, Epid: l.device, Timeout: sipTimeout, Wrap: newCourteous, NoNotices: true, OnPost: func(p *xccos.Post) {
		if p.Text != burstText(l.heard.Load()) {
			l.wrong.Store(true)
		}
		l.heard.Add(1)
	}}
	var asked atomic.Int64 // seconds
	o.OnBusy = func(retryAfter string) {
		n, _ := strconv.Atoi(retryAfter) // 0: it names no time
		asked.Store(int64(n))
	}
	for {
		if l.conn, err = c.connect(l.at, l.room, o); err == nil {
			return nil
		}
		if wait.Sleep(ctx, cmp.Or(time.Duration(asked.Swap(0))*time.Second, time.Second+rand.N(4*time.Second))) != nil {
			return err
		}
		l.at = c.another(l.at)
	}
}

func burstText(i int64) string { return fmt.Sprint("burst ", i+1) }

func (r *run) reconnectStorm() error {
	return r.withListeners(smallRoom, func(all []*listener) error {
		r.note("", "%d clients lose their connections, and sign in again at once", len(all))
		disconnect(all)
		took, err := r.signIn(all)
		if err != nil {
			return err
		}
		r.note("", "all are back in their rooms after %.1f s, half of them after %.1f s", percentile(took, 100).Seconds(), percentile(took, 50).Seconds())
		return nil
	})
}

func (r *run) largeRoom() error {
	return r.withListeners(r.pool.o.Listeners, func(all []*listener) error {
		r.note("", "a room with %d clients gets %d messages", len(all), burst)
		began := time.Now()
		for i := range int64(burst) {
			if err := r.post(all[0].conn, all[0].room, burstText(i)); err != nil {
				return err
			}
		}
		if err := r.pool.until(r.ctx, "every client has all messages", func() bool {
			return !slices.ContainsFunc(all, func(l *listener) bool { return l.heard.Load() < burst })
		}); err != nil {
			return err
		}
		took := time.Since(began)
		if err := r.flows(time.Now()); err != nil { // a duplicate may still come
			return err
		}
		if i := slices.IndexFunc(all, func(l *listener) bool { return l.wrong.Load() }); i >= 0 {
			return fmt.Errorf("%s got a message twice or out of order", all[i].user)
		}
		r.note("", "every client has all of them, in order, after %.1f s", took.Seconds())
		return nil
	})
}
