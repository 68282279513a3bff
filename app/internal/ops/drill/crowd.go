package drill

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"parley/log/event"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

const (
	// patience is how long a client waits for an answer before it tries another node.
	patience = 2 * time.Second
	// between is the pause of a client between two messages, and before it connects again.
	between = 40 * time.Millisecond
	// browserEvery says which clients are browsers. The others use SIP.
	browserEvery = 4

	userAgent = "parley drill"
)

// crowd are the clients that talk during a drill. Each sends one message after the other. If a message is not accepted, the client
// sends the same one again, on a connection to another node if it has lost its own.
type crowd struct {
	addrs    []string // of the nodes, for SIP
	pages    []string // and for browsers
	tls      *tls.Config
	users    []string
	password string
	room     string // URI
	roomID   event.RoomID
	size     int
	name     string // makes the texts of this crowd unique

	stop, abandon atomic.Bool // clients end after their present message; at once
	work          sync.WaitGroup
	unlisted      sync.Map // has the indexes in addrs of the nodes to which clients do not connect

	mu        sync.Mutex
	posts     []post // accepted
	failed    int    // attempts that were not accepted
	refusal   error  // of the last such attempt
	abandoned int    // messages that were never accepted
}

// post is an accepted message.
type post struct {
	text     string
	sent, ok time.Time // first attempt, and when it was accepted
}

func (c *crowd) start() {
	for i := range c.size {
		c.work.Go(func() { c.talk(i) })
	}
}

// end stops the clients. They try their last messages for a minute, or until ctx ends.
func (c *crowd) end(ctx context.Context) {
	c.stop.Store(true)
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	context.AfterFunc(ctx, func() { c.abandon.Store(true) })
	c.work.Wait()
}

// lastRefusal returns why the last failed attempt to post has failed, or nil.
func (c *crowd) lastRefusal() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.refusal == nil {
		return nil
	}
	return fmt.Errorf("last error of a client: %w", c.refusal)
}

// sentSince returns the accepted messages that were sent at a moment or later.
func (c *crowd) sentSince(since time.Time) []post {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(c.posts), func(p post) bool { return p.sent.Before(since) })
}

// accepted returns how many messages were accepted so far, and when the last one was sent.
func (c *crowd) accepted() (n int, last time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.posts) > 0 {
		last = c.posts[len(c.posts)-1].sent
	}
	return len(c.posts), last
}

// deviceOf returns the device of the i-th client. In a pool without SIP over TLS, all clients are browsers.
func (c *crowd) deviceOf(i int) device {
	user := c.users[i%len(c.users)]
	switch {
	case len(c.addrs) == 0:
		return &window{crowd: c, at: i % len(c.pages), tab: c.newTab(user, patience)}
	case (i+1)%browserEvery == 0 && len(c.pages) > 0:
		return &window{crowd: c, at: i / browserEvery % len(c.pages), tab: c.newTab(user, patience)}
	}
	return &phone{crowd: c, at: i % len(c.addrs), options: siptest.Options{User: user, Epid: newDevice()}}
}

// talk is one client.
func (c *crowd) talk(i int) {
	d := c.deviceOf(i)
	defer d.leave()
	for n := uint64(1); !c.stop.Load(); n++ {
		p := post{text: fmt.Sprintf("drill %s, client %d, message %d", c.name, i+1, n), sent: time.Now()}
		for err := d.post(n, p.text); err != nil; err = d.post(n, p.text) {
			if !c.retries(err) {
				return
			}
			time.Sleep(between)
		}
		c.mu.Lock()
		p.ok = time.Now()
		c.posts = append(c.posts, p)
		c.mu.Unlock()
		time.Sleep(between)
	}
}

// retries counts a failed attempt, and reports whether the client shall try again.
func (c *crowd) retries(err error) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.failed, c.refusal = c.failed+1, err
	if c.abandon.Load() {
		c.abandoned++
		return false
	}
	return true
}

// another chooses another node, as a client does that knows all of them from DNS.
func (c *crowd) another(at int) int {
	return (at + 1 + rand.IntN(max(1, len(c.addrs)-1))) % len(c.addrs)
}

// unlist keeps new connections of the crowd away from some nodes, as if DNS did not name them, until relist.
func (c *crowd) unlist(nodes []event.NodeID) {
	for _, id := range nodes {
		c.unlisted.Store(number(id)-1, true)
	}
}

func (c *crowd) relist() { c.unlisted.Clear() }

// resolve fails for a node that is unlisted.
func (c *crowd) resolve(at int) error {
	if _, unlisted := c.unlisted.Load(at); unlisted {
		return fmt.Errorf("DNS does not name %s", c.addrs[at])
	}
	return nil
}

func newDevice() string { return fmt.Sprintf("%012x", rand.Uint64()>>16) }

// connect signs the user of o in on a node, and joins a room. By default the client discards the messages of the room.
func (c *crowd) connect(at int, room string, o siptest.Options) (*siptest.Client, error) {
	o.Addr, o.TLS, o.Password, o.UserAgent, o.Timeout = c.addrs[at], c.tls, c.password, userAgent, cmp.Or(o.Timeout, patience)
	if o.OnPost == nil {
		o.OnPost = func(*xccos.Post) {}
	}
	conn := siptest.Dial(o).SignIn()
	conn.Join(room)
	if err := conn.Err(); err != nil {
		conn.Close()
		return nil, err
	}
	return conn, nil
}

// felt returns how long the accepted messages took, shortest first, and the longest time in which one waited and none was accepted.
// So that is never more than the longest wait. posts are in the order in which they were accepted.
func felt(posts []post) (waits []time.Duration, silence time.Duration) {
	var oldest time.Time // first attempt of a message that is not accepted yet
	for i, p := range slices.Backward(posts) {
		waits = append(waits, p.ok.Sub(p.sent))
		if oldest.IsZero() || p.sent.Before(oldest) {
			oldest = p.sent
		}
		quiet := p.ok.Sub(oldest)
		if i > 0 {
			quiet = min(quiet, p.ok.Sub(posts[i-1].ok))
		}
		silence = max(silence, quiet)
	}
	slices.Sort(waits)
	return waits, silence
}

// percentile returns the p-th percentile of sorted values.
func percentile(sorted []time.Duration, p float64) time.Duration {
	if len(sorted) == 0 {
		return 0
	}
	i := int(p/100*float64(len(sorted)) + 0.999999)
	return sorted[min(max(i, 1), len(sorted))-1]
}

// count compares what was accepted with what the log has, by text.
func count(posts []post, logged map[string]int) (lost, doubled []string) {
	for _, p := range posts {
		if logged[p.text] == 0 {
			lost = append(lost, p.text)
		}
	}
	for text, n := range logged {
		if n > 1 {
			doubled = append(doubled, text)
		}
	}
	slices.Sort(doubled)
	return lost, doubled
}

// without returns the texts that others does not have.
func without(texts, others []string) []string {
	return slices.DeleteFunc(slices.Clone(texts), func(t string) bool { return slices.Contains(others, t) })
}
