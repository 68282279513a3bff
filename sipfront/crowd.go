package sipfront

import (
	"slices"
	"time"

	"parley/internal/base/panics"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/flow"
)

// crowd has the clients of a shared flow: one on which a proxy has shown itself, or a second user or device. Each device
// of each user has a client, which signs in and leaves independently of the others.
type crowd struct {
	mu      panics.RWMutex // only the reader goroutine writes
	clients map[event.Principal][]*client
	count   int   // number of clients
	room    int   // number of clients at which unused ones are removed next
	most    int   // maximum number of clients
	link    *link // nil: the flow is no front end's
}

const (
	maxCrowd   = 10_000           // maximum number of devices of one flow; a front end may have as many as the node may have connections
	maxDevices = 256              // of these, the maximum for one user
	guestTime  = 30 * time.Second // time that a new device has to sign in
	crowdSweep = 64               // minimum number of clients at which unused ones are removed
)

// shared reports whether the flow is known to carry more than this client.
func (c *client) shared() bool { return c.crowd.Load() != nil }

// blind reports whether the client would not notice that its flow is closed.
func (c *client) blind() bool { return c.shared() || c.overUDP() }

// after runs the work for a request, which may block, once the answers so far are on their way. On a shared flow the reader
// does not wait for it: each device has its own queue.
func (c *client) after(fn func()) {
	if !c.shared() {
		c.conn.After(fn)
		return
	}
	if c.work == nil {
		c.work = &readers{max: 1}
	}
	c.conn.After(func() {
		c.front.wg.Add(1)
		c.work.run(func() { defer c.front.wg.Done(); fn() })
	})
}

// whose returns the client that a message claims to be from, or nil if the flow has too many. It proves nothing. c is
// the first client of the flow.
func (c *client) whose(m *flow.Message) *client {
	theirs, ours := flow.From, flow.To
	if !m.Request() {
		theirs, ours = ours, theirs
	}
	w := c.crowd.Load()
	if w != nil && w.link != nil {
		m.PassedBy(w.link.Servers)
	}
	within := !m.Request() || ofDialog(m)
	if w == nil && (within || m.Is("NEGOTIATE")) { // that is about the connection, and its From is no user
		return c
	}
	who := principalOf(m.Get(theirs))
	if !within {
		who = c.claimed(m)
	}
	if within {
		for _, each := range w.clients[who] {
			if each.dialogOf(m, ours) != nil || each.device().Awaits(m) {
				return each
			}
		}
	}
	if who == "" || len(who) > chat.MaxPrincipalBytes || !m.Request() {
		return c
	}
	k := markOf(m)
	if w == nil && c.name == "" {
		c.name, c.mark = who, k
	}
	if w == nil {
		if who == c.name && c.likeness(m, &k) > 0 && !m.Proxied() {
			return c
		}
		w = &crowd{clients: map[event.Principal][]*client{c.name: {c}}, count: 1, room: crowdSweep, most: maxCrowd}
		c.crowd.Store(w)
		c.conn.Carry(w.count + 1)
	}
	var best *client
	most := 0
	for _, each := range w.clients[who] {
		if n := each.likeness(m, &k); n > 0 && (n > most || n == most && (each.in != nil || best.in == nil)) {
			best, most = each, n
		}
	}
	if best == nil {
		best = w.add(c, who, &k)
	}
	return best
}

// ofDialog reports whether a request belongs to the dialog of an INVITE.
func ofDialog(m *flow.Message) bool {
	return (m.Is("INFO") || m.Is("ACK") || m.Is("UPDATE") || m.Is("BYE") || m.Is("INVITE")) && flow.Param(m.Get(flow.To), "tag") != nil
}

// add creates the client of a new device, or returns nil if there are too many.
func (w *crowd) add(first *client, who event.Principal, k *mark) *client {
	w.mu.Lock()
	defer w.mu.Unlock()
	unused := func(c *client) bool { return c != first && !c.signedIn() }
	if w.count >= w.room {
		full := w.count >= w.most // claims without a proof must not keep anybody out
		w.count = 0
		for name, all := range w.clients {
			all = slices.DeleteFunc(all, func(c *client) bool { return unused(c) && (full || time.Since(c.born) > guestTime) })
			if w.clients[name], w.count = all, w.count+len(all); len(all) == 0 {
				delete(w.clients, name)
			}
		}
		w.room = min(max(crowdSweep, 2*w.count), w.most)
	}
	if all := w.clients[who]; len(all) >= maxDevices { // claims without a proof must not keep the user out
		i := slices.IndexFunc(all, unused)
		if i < 0 {
			return nil
		}
		w.clients[who] = slices.Delete(all, i, i+1)
		w.count--
	}
	if w.count >= w.most {
		return nil
	}
	c := first.front.newClient(first.conn, first.listener)
	c.shard, c.name, c.mark = first.shard, who, *k
	if others := w.clients[who]; len(others) > 0 { // the rate is the user's
		c.share = others[0].share
	}
	c.crowd.Store(w)
	w.clients[who] = append(w.clients[who], c)
	w.count++
	first.conn.Carry(w.count + 1) // the others have room while one has used up its own
	return c
}

// all returns all clients of a flow; c is the first one.
func (c *client) all() []*client {
	w := c.crowd.Load()
	if w == nil {
		return []*client{c}
	}
	w.mu.RLock()
	defer w.mu.RUnlock()
	all := make([]*client, 0, w.count)
	for _, devices := range w.clients {
		all = append(all, devices...)
	}
	return all
}
