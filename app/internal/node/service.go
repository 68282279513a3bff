package node

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"parley/app/internal/node/mailforward"
	"parley/app/internal/node/pulse"
	"parley/internal/base/panics"
	"parley/internal/front/usermail"
	"parley/projections/chat"
	"parley/sipfront"
	"parley/webfront/browser"
)

// service are the fronts for clients. They are closed while the node starts, is drained, replaces a wrong room state
// or stops.
type service struct {
	front   atomic.Pointer[sipfront.Front]
	browser atomic.Pointer[browser.Front]
	away    atomic.Pointer[context.Context] // ends when the node is taken back; nil: it is not drained

	suspended atomic.Bool // because of a wrong room state; changed only while serving is locked

	// newestBrowser stays during a drain, because its jobs go on: a drained node may have to lead.
	newestBrowser atomic.Pointer[browser.Front]
	mail          *usermail.Sender       // use mailSender
	mailForwarder *mailforward.Forwarder // set with mail
	mailOnce      sync.Once

	browserMetrics *browser.Metrics
	lastHour       pulse.Hour

	serving  panics.Mutex       // locked while the fronts are opened or closed; guards the fields below
	stopping bool               // the fronts are not opened any more
	takeBack context.CancelFunc // of away
}

// Drain ends the sessions of the node's users and closes their connections. From then on it refuses new ones.
func (n *Node) Drain(ctx context.Context) error {
	n.serving.LockLong()
	defer n.serving.Unlock()
	n.stopping = true
	if n.members != nil {
		n.members.Tell(n.Addresses(), false)
	}
	err := n.closeService(ctx)
	if n.signIns != nil {
		last, cancel := context.WithTimeout(ctx, handOverWithin)
		defer cancel()
		n.signIns.Flush(last)
	}
	if errors.Is(err, context.DeadlineExceeded) {
		// Without a majority this cannot be recorded. The next start of this node ends the sessions.
		n.logger.Warn("not all sessions of this node's users could be ended; the next start of the node ends them", keyError, err)
		return nil
	}
	return err
}

// closeService closes the fronts for clients, if they are open. The caller has locked serving.
func (n *Node) closeService(ctx context.Context) (err error) {
	if f := n.browser.Load(); f != nil {
		err = f.Drain(ctx)
		n.browser.Store(nil)
	}
	if f := n.front.Load(); f != nil {
		err = errors.Join(err, f.Drain(ctx))
		n.front.Store(nil)
		for _, c := range f.Collectors() {
			n.registry.Unregister(c)
		}
	}
	return err
}

// openService opens the fronts for clients.
func (n *Node) openService() error {
	n.serving.LockLong()
	defer n.serving.Unlock()
	if n.suspended.Load() {
		return chat.Refuse(chat.CodeUnavailable, "%v", errWrongState)
	}
	return n.openFronts()
}

// openFronts is openService for a caller that has locked serving.
func (n *Node) openFronts() error {
	if n.stopping {
		return nil
	}
	tickets, err := n.webTickets()
	if err != nil {
		return err
	}
	if err := n.openFront(); err != nil {
		return err
	}
	n.openBrowser(tickets)
	n.members.Drained.Store(false)
	if n.away.Swap(nil) != nil {
		n.takeBack()
	}
	n.members.Tell(n.Addresses(), true)
	return nil
}

// drainWithin limits a drain. Clients are spread over up to 5 s, and each has a second to read the last answers.
const drainWithin = 30 * time.Second

// resignWithin is how long a leader that is to be drained tries to give the leadership away.
const resignWithin = 20 * time.Second

// Drain makes the node give the leadership away and serve no clients until Resume or the next start.
func (p adminPool) Drain(ctx context.Context) error {
	n := p.n
	if _, err := n.checkDrain(ctx); err != nil { // the admin API has shown the warnings
		return err
	}
	hand, stop := context.WithTimeout(ctx, resignWithin)
	defer stop()
	if err := n.raft.Resign(hand); err != nil {
		return chat.Refuse(chat.CodeConflict, "%s cannot be drained: it leads the pool, and no other node takes the leadership: %v", n.id, err)
	}
	n.serving.LockLong()
	defer n.serving.Unlock()
	if n.stopping || n.members.Drained.Swap(true) {
		return nil
	}
	away, back := context.WithCancel(n.run)
	n.takeBack = back
	n.away.Store(&away)
	n.members.Tell(n.Addresses(), false)
	n.logger.Info("this node is drained: its clients go to other nodes")
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), drainWithin) // to the end, also if the caller has gone
	defer cancel()
	if err := n.closeService(ctx); err != nil {
		return chat.Refuse(chat.CodeUnavailable, "%s accepts no clients any more, but some sessions of its clients have not ended yet: %v", n.id, err)
	}
	return nil
}

// checkDrain returns why a drain of this node is refused, or else its warnings.
func (n *Node) checkDrain(ctx context.Context) (warnings []string, err error) {
	if err := n.mayDrain(); err != nil {
		return nil, err
	}
	if err := n.raft.MayResign(ctx); err != nil {
		return nil, chat.Refuse(chat.CodeConflict, "%s cannot be drained: it leads the pool, and %v", n.id, err)
	}
	if n.members.IsLastWithSIP() { // not refused, because the only node with SIP needs maintenance too
		const text = "no SIP client can sign in while %s is drained, because no other node accepts SIP"
		warnings = append(warnings, fmt.Sprintf(text, n.id))
	}
	return warnings, nil
}

// mayDrain refuses the drain of a node whose clients would have no other node.
func (n *Node) mayDrain() error {
	if err := n.starting(string(n.id)); err != nil {
		return err
	}
	return n.members.MaySendAway()
}

// Resume makes a drained node serve clients again.
func (p adminPool) Resume(context.Context) error {
	if !p.n.members.Drained.Load() {
		return nil
	}
	p.n.logger.Info("this node accepts clients again")
	return p.n.openService()
}

// shedFor is how long a node accepts no connections after it has sent clients away, while the other nodes accept them. They connect
// again within seconds.
const shedFor = 10 * time.Second

// Shed sends clients to other nodes.
func (p adminPool) Shed(_ context.Context, clients int) error {
	return p.n.shed(clients, shedFor)
}

// shed closes the connections of some clients, and refuses new ones for a time, unless another node stops accepting.
func (n *Node) shed(clients int, refuseFor time.Duration) error {
	if err := n.mayDrain(); err != nil {
		return err
	}
	if f := n.front.Load(); f != nil {
		others := len(n.members.Serving())
		f.Shed(clients, refuseFor, func() bool { return len(n.members.Serving()) >= others })
	}
	return nil
}
