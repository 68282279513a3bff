package drill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"parley/app/internal/apiclient"
	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/sipfront/siptest"
	"parley/webfront/browser/pagestream"
)

// Host says where a node is for clients. An address is empty if the node has no such port.
type Host struct {
	Node    event.NodeID `json:"node"`
	SIP     string       `json:"sip"` // over TLS
	HTTPS   string       `json:"https"`
	Version string       `json:"version"` // before the drills
}

// findHosts returns the nodes of the pool's directory.
func (p *Pool) findHosts(ctx context.Context) (hosts []Host, err error) {
	all, err := p.api.Status(ctx)
	if err != nil {
		return nil, err
	}
	for _, n := range p.o.Dir.Nodes {
		cfg, err := n.Load(nil)
		if err != nil {
			return nil, err
		}
		id := event.NodeID(n.ID)
		hosts = append(hosts, Host{Node: id, SIP: apiclient.Reachable(cfg.Reached(cfg.Listen.SIPS)), HTTPS: apiclient.Reachable(cfg.Reached(cfg.Listen.HTTPS)),
			Version: statusOf(all, id).Version})
	}
	return hosts, nil
}

// clientHosts returns where clients connect: to the nodes, or to the balancer, which has no name.
func (p *Pool) clientHosts() []Host {
	if p.balancer != nil {
		return []Host{{SIP: p.balancer.SIPS, HTTPS: p.balancer.HTTPS}}
	}
	return p.hosts
}

// visited says where visitAll goes.
func (p *Pool) visited() string {
	if p.balancer != nil {
		return "through " + strings.TrimSuffix(p.balancer.HTTPS+" and "+p.balancer.SIPS, " and ") + " only"
	}
	return "on every node"
}

// statusOf returns the status of a node, an empty one if the pool does not have it.
func statusOf(all []adminapi.NodeStatus, id event.NodeID) adminapi.NodeStatus {
	if i := slices.IndexFunc(all, func(n adminapi.NodeStatus) bool { return n.Node == id }); i >= 0 {
		return all[i]
	}
	return adminapi.NodeStatus{}
}

// Visit is the attempt of a new client to sign in on one node, post there, and get the message back.
type Visit struct {
	Node    event.NodeID `json:"node"`   // empty: any node behind Address
	Client  string       `json:"client"` // sip, browser
	Address string       `json:"address"`
	OK      bool         `json:"ok"`
	Error   string       `json:"error,omitempty"`
	Skipped string       `json:"skipped,omitempty"` // why the node is not meant to serve such a client
}

func (v Visit) String() string {
	switch {
	case v.OK:
		return "ok"
	case v.Skipped != "":
		return "not checked: " + v.Skipped
	}
	return "failed: " + v.Error
}

// visitWithin limits the wait for each answer in a visit.
const visitWithin = 10 * time.Second

// visitAll visits every node with both kinds of clients. The crowd would not notice a node that it cannot reach, because its
// clients go to another one. A visit is repeated until it succeeds: a node refuses clients for a while after it has sent some away.
func (r *run) visitAll(when string) (visits []Visit, err error) {
	all, err := r.pool.api.Status(r.ctx)
	if err != nil {
		return nil, err
	}
	for _, h := range r.pool.clientHosts() {
		visits = append(visits, Visit{Node: h.Node, Client: "sip", Address: h.SIP}, Visit{Node: h.Node, Client: "browser", Address: h.HTTPS})
	}
	var work sync.WaitGroup
	for i := range visits {
		work.Go(func() {
			r.visit(&visits[i], r.crowd.users[i%len(r.crowd.users)], statusOf(all, visits[i].Node).Idle, when)
		})
	}
	work.Wait()
	served := 0
	for _, v := range visits {
		if v.OK {
			served++
		} else if v.Skipped == "" {
			err = errors.Join(err, fmt.Errorf("%s the drill, %s is unreachable for a %s client at %s, or does not "+
				"serve it: %s", when, cmp.Or(v.Node, "the pool"), v.Client, v.Address, v.Error))
		} else {
			r.note(v.Node, "was not checked with a %s client: %s", v.Client, v.Skipped)
		}
	}
	r.note("", "%d of %d new clients, one by SIP and one in a browser %s, have signed in, posted and got their message",
		served, len(visits), r.pool.visited())
	return visits, err
}

// visit fills in the outcome of a visit.
func (r *run) visit(v *Visit, user string, idle bool, when string) {
	if v.Address == "" {
		v.Skipped = "the node has no such port with TLS"
		return
	}
	try := r.visitAsBrowser
	if v.Client == "sip" {
		try = r.visitBySIP
	}
	var err error
	late := r.pool.until(r.ctx, "a visit", func() bool {
		if err != nil {
			time.Sleep(visitAgain)
		}
		err = try(v.Address, user, fmt.Sprintf("visit %s %s on %s, %s", when, r.crowd.name, v.Node, newDevice()))
		return err == nil || idle && v.Client == "sip" && busy(err)
	})
	switch {
	case late != nil:
		v.Error = cmp.Or(r.ctx.Err(), err).Error()
	case err != nil:
		v.Skipped = "the node answers, but is idle, and so takes no new SIP clients"
	default:
		v.OK = true
	}
}

// visitAgain is the pause before a visit is repeated.
const visitAgain = 250 * time.Millisecond

func (r *run) visitBySIP(addr, user, text string) error {
	conn := siptest.Dial(siptest.Options{Addr: addr, TLS: r.crowd.tls, User: user, Password: r.crowd.password, UserAgent: userAgent, Epid: newDevice(), Timeout: visitWithin})
	defer conn.Close()
	conn.SignIn().Join(r.crowd.room)
	if status := conn.Post(r.crowd.room, text); status != 200 {
		return cmp.Or(conn.Err(), fmt.Errorf("a post got the SIP status %d", status))
	}
	conn.Expect(r.crowd.room, text)
	conn.SignOut()
	return conn.Err()
}

func (r *run) visitAsBrowser(addr, user, text string) error {
	t := r.crowd.newTab(user, visitWithin)
	defer t.HangUp()
	if err := t.SignIn(r.ctx, addr); err != nil {
		return err
	}
	heard, hear := context.WithTimeout(r.ctx, 3*visitWithin) // for the stream, the post and the message
	defer hear()
	_, err := t.Listen([]event.RoomID{r.crowd.roomID}, func(told *pagestream.Told) {
		if told.Message.Text == text {
			hear()
		}
	}, func() {})
	if err == nil {
		err = t.Post(r.crowd.roomID, "visit", text)
	}
	if err == nil {
		if <-heard.Done(); errors.Is(heard.Err(), context.DeadlineExceeded) {
			err = errors.New("its message was accepted, but did not come back")
		}
	}
	return cmp.Or(r.ctx.Err(), err, t.SignOut())
}
