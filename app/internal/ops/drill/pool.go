package drill

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"sync"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/ops/rolling"
	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/base/wait"
	"parley/log/event"
	"parley/projections/chat"
)

// Options of a run.
type Options struct {
	Dir       *pooldir.Pool // of the pool
	Server    string        // as in apiclient.Options; for a pool in use whose nodes this machine cannot reach
	Sandbox   *Sandbox      // nil: the pool is in use
	Clients   int           // that chat meanwhile
	Listeners int           // further clients, which only listen, in the drills that need many
	Within    time.Duration // time limit for each thing that a drill waits for
	MaxGap    time.Duration // a run with a longer gap fails; 0: no limit
	Operator  string        // who answers for the drills; empty: the user of this process
	LeftOut   []error       // why drills that were asked for do not run
	Say       func(Step)    // told of each step
}

// DefaultWithin is enough for a node to catch up with a small log on a busy machine.
const DefaultWithin = 2 * time.Minute

// Pool is the pool on which drills run, with a room and accounts for them.
type Pool struct {
	o       Options
	sandbox *Sandbox
	api     *apiclient.Client
	nodes   []event.NodeID
	hosts   []Host // of nodes
	domain  string

	balancer *apiclient.LoadBalancer // through which all requests and clients go; nil: they go to the nodes

	name     string // begins the names of all that is made for drills
	room     string // URI
	users    []string
	password string
	rooms    int // how many were made

	toDo []string
	// categoryWaits is the next step if a room could not be removed yet, with a %s for its category.
	categoryWaits string

	mu   sync.Mutex
	made [][]string // API paths of what was made for drills, oldest first
}

// Open waits until the pool is whole, and makes a room and accounts.
func Open(ctx context.Context, o Options) (*Pool, error) {
	b := make([]byte, 16)
	_, _ = rand.Read(b) // never fails
	p := &Pool{o: o, sandbox: o.Sandbox, name: "drill-" + hex.EncodeToString(b[:3]), password: hex.EncodeToString(b)}
	var err error
	if p.api, err = apiclient.New(apiclient.Options{Dir: o.Dir.Dir, Force: acceptLosses}); err != nil {
		return nil, err
	}
	for _, n := range o.Dir.Nodes {
		p.nodes = append(p.nodes, event.NodeID(n.ID))
	}
	if err := p.chooseLoadBalancer(ctx); err != nil {
		return nil, err
	}
	if o.Sandbox != nil {
		if err := p.whole(ctx); err != nil {
			return nil, err
		}
		if err := p.activate(ctx, p.nodes); err != nil { // a copy has the active servers of its original
			return nil, err
		}
	}
	if err := p.survives(ctx); err != nil {
		return nil, err
	}
	var info adminapi.PoolInfo
	if err := p.api.Do(ctx, apiclient.Get(nil, "pool"), &info); err != nil {
		return nil, err
	}
	p.domain = info.Domain
	if p.hosts, err = p.findHosts(ctx); err != nil {
		return nil, err
	}
	if err := p.furnish(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("cannot make a room and accounts for the drill: %w", err), p.Close(ctx))
	}
	return p, nil
}

// chooseLoadBalancer lets the drill go through Options.Server, unless all nodes answer at their own addresses. Only
// there can it try each node with new clients.
func (p *Pool) chooseLoadBalancer(ctx context.Context) error {
	if p.sandbox != nil || p.o.Server == "" || p.reachesAllNodes(ctx) {
		return nil
	}
	balancer, err := apiclient.FindLoadBalancer(p.o.Dir, p.o.Server)
	if err != nil || balancer == nil {
		return err
	}
	p.balancer = balancer
	p.api, err = apiclient.New(apiclient.Options{Dir: p.o.Dir.Dir, Server: p.o.Server, Force: acceptLosses})
	return err
}

// acceptLosses confirms every loss, because a drill changes only its own objects.
func acceptLosses([]string) error { return nil }

func (p *Pool) reachesAllNodes(ctx context.Context) bool {
	return together(p.nodes, func(id event.NodeID) error {
		c, err := p.node(id)
		if err != nil {
			return err
		}
		return c.Do(ctx, apiclient.Get(nil, "node"), nil)
	}) == nil
}

// survives refuses a pool that could not lose a node now.
func (p *Pool) survives(ctx context.Context) error {
	all, err := p.api.Status(ctx)
	if err != nil {
		return err
	}
	_, err = rolling.Order(all, nil)
	if errors.Is(err, rolling.ErrFewVoters) {
		err = fmt.Errorf("%w: add voters, or use --sandbox", rolling.ErrFewVoters)
	}
	if err != nil {
		return fmt.Errorf("the pool would not survive a drill: %w", err)
	}
	return nil
}

// activate makes some nodes the active servers.
func (p *Pool) activate(ctx context.Context, nodes []event.NodeID) error {
	list := names(nodes)
	return p.api.Do(ctx, apiclient.Request{Method: http.MethodPatch, Path: []string{"active-servers"},
		Body: adminapi.ActiveServersChange{ActiveServers: &objects.ListChange{Set: &list}}, Patience: apiclient.ElectWithin}, nil)
}

func names(nodes []event.NodeID) (out []string) {
	for _, id := range nodes {
		out = append(out, string(id))
	}
	return out
}

// crowd returns the clients for a drill.
func (p *Pool) crowd(name string) (*crowd, error) {
	c := &crowd{users: p.users[:p.accounts()], password: p.password, room: p.room, size: p.o.Clients, name: name}
	for _, h := range p.clientHosts() {
		if h.SIP != "" {
			c.addrs = append(c.addrs, h.SIP)
		}
		if h.HTTPS != "" {
			c.pages = append(c.pages, h.HTTPS)
		}
	}
	var err error
	if _, c.roomID, err = chat.ParseRoomURI(p.room); err != nil {
		return nil, err
	}
	if len(c.addrs)+len(c.pages) == 0 {
		return nil, errors.New("no node of the pool accepts clients over TLS; set listen.https or listen.sips")
	}
	trust, err := pki.Client(p.o.Dir.CA())
	c.tls = trust
	return c, err
}

// post sends a command to the admin API.
func (p *Pool) post(ctx context.Context, path ...string) error {
	r := apiclient.Request{Method: http.MethodPost, Path: path, Slow: true}
	if path[0] == "leader" {
		r.Body = adminapi.Transfer{}
	}
	return p.api.Do(ctx, r, nil)
}

// leader waits for a leader and returns it.
func (p *Pool) leader(ctx context.Context) (id event.NodeID, err error) {
	err = p.until(ctx, "somebody leads the pool", func() bool {
		var info adminapi.PoolInfo
		return p.api.Do(ctx, apiclient.Get(nil, "pool"), &info) == nil && func() bool { id = info.Leader; return id != "" }()
	})
	return id, err
}

// whole waits until all nodes are ready.
func (p *Pool) whole(ctx context.Context) error {
	return p.until(ctx, "all nodes are ready", func() bool {
		all, err := p.api.Status(ctx)
		return err == nil && len(all) == len(p.nodes) && !slices.ContainsFunc(all, func(n adminapi.NodeStatus) bool { return n.State == adminapi.StateDown || !n.Ready })
	})
}

func (p *Pool) until(ctx context.Context, what string, ok func() bool) error {
	for late := time.Now().Add(p.o.Within); !ok(); {
		if time.Now().After(late) {
			return fmt.Errorf("this did not happen within %v (--timeout): %s", p.o.Within, what)
		}
		if err := wait.Sleep(ctx, 50*time.Millisecond); err != nil {
			return err
		}
	}
	return nil
}

// node returns a client for one node.
func (p *Pool) node(id event.NodeID) (*apiclient.Client, error) {
	if p.balancer != nil {
		return p.api.OfNode(id), nil
	}
	return apiclient.New(apiclient.Options{Dir: p.o.Dir.Dir, Server: string(id)})
}

// logged returns how often each text was posted in a room since an event.
func (p *Pool) logged(ctx context.Context, room string, from event.Offset) (map[string]int, error) {
	out := map[string]int{}
	err := p.api.Stream(ctx, apiclient.Request{Method: http.MethodGet, Path: []string{"log", "events"},
		Query: url.Values{"room": {room}, "kind": {"posted"}, "from": {strconv.FormatUint(uint64(from), 10)}}}, func(line []byte) error {
		var e struct{ Body string }
		if err := json.Unmarshal(line, &e); err != nil {
			return err
		}
		out[e.Body]++
		return nil
	})
	return out, err
}

// verify verifies a part of the log on one node.
func (p *Pool) verify(ctx context.Context, id event.NodeID, from, to event.Offset) error {
	c, err := p.node(id)
	if err != nil {
		return err
	}
	var last adminapi.VerifyResult
	err = c.Stream(ctx, apiclient.Request{Method: http.MethodGet, Path: []string{"log", "verify"},
		Query: url.Values{"from": {strconv.FormatUint(uint64(from), 10)}, "to": {strconv.FormatUint(uint64(to), 10)}}}, func(line []byte) error {
		return json.Unmarshal(line, &last)
	})
	if err == nil && !last.OK {
		err = errors.New("the node ended its answer without a result")
	}
	if err != nil {
		return fmt.Errorf("verify the log of %s: %w", id, err)
	}
	return nil
}
