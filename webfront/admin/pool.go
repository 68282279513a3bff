package admin

import (
	"context"
	_ "embed" // the API description
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"

	"parley/internal/access/lockout"
	"parley/internal/answer"
	"parley/internal/base/shortage"
	"parley/internal/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/projections/chat/roles"
	"parley/projections/history"
)

//go:embed openapi.yaml
var openAPI []byte

func (a *API) poolRoutes() []route {
	return []route{
		{method: "GET", path: "/openapi.yaml", right: anyAdmin, early: true, summary: "This description", handle: a.getOpenAPI},
		{method: "GET", path: "/self", right: anyAdmin, summary: "The caller and the allowed actions", out: Self{}, handle: a.getSelf},
		{method: "GET", path: "/node", right: roles.PoolRead, early: true, nodes: true, out: NodeStatus{}, handle: a.getNode,
			summary: "Status of the node that answers; other nodes may use it with their certificate",
			params:  []param{{Name: "applied", Kind: "integer", Doc: "answer when the node has applied the event at this offset, or after 10 s"}}},
		{method: "GET", path: "/node/digest", right: roles.PoolRead, early: true, nodes: true, out: Digest{}, handle: a.getDigest,
			summary: "Chain value and hash of the state at an offset, on the node that answers; they are equal on all nodes",
			params:  []param{{Name: "at", Kind: "integer", Doc: "offset; the answer waits up to 5 s for it. If the state is already beyond it, or does not reach it, the answer has no state; in the second case it has an earlier offset"}}},
		{method: "GET", path: "/node/guesses", right: roles.PoolRead, early: true, nodes: true, out: []passwords.Guess{}, handle: a.getGuesses,
			summary: "Wrong passwords that the node which answers has counted in the last minutes, so that all nodes slow down guessing"},
		{method: "GET", path: "/node/attempts", right: roles.PoolRead, nodes: true,
			out: lockout.History{}, handle: a.getAttempts,
			summary: "Wrong passwords of an account that this node has sent to Active Directory, to avoid a lockout",
			params:  []param{{Name: "id", Kind: "string", Doc: "id of the account"}}},
		{method: "GET", path: "/node/machine", right: roles.PoolRead, nodes: true, out: Machine{}, handle: a.getMachine,
			summary: "Clock, disk, certificate and unusual settings of the node that answers"},
		{method: "GET", path: "/machines", right: roles.PoolRead, out: []Machine{}, handle: a.listMachines, summary: "The same of all nodes; one that does not answer within 5 s has an error"},
		{method: "GET", path: "/pool", right: roles.PoolRead, summary: "Domain, address, site and leader of the pool", out: PoolInfo{}, params: []param{poolParam}, handle: show(a.poolInfo)},
		{method: "PATCH", path: "/pool", right: roles.PoolChange, summary: "Set the site of the pool", in: PoolChange{}, out: PoolInfo{}, params: []param{whatIf}, handle: withBody(a, a.setPool)},
		{method: "GET", path: "/status", right: roles.PoolRead, early: true, summary: "Status of all nodes; one that does not answer within 2 s is down", out: []NodeStatus{}, handle: a.getStatus},
		{method: "GET", path: "/active-servers", right: roles.PoolRead, summary: "Nodes that accept new connections", out: ActiveServers{}, params: []param{poolParam}, handle: show(a.activeServers)},
		{method: "PATCH", path: "/active-servers", right: roles.PoolChange, in: ActiveServersChange{}, out: ActiveServers{}, params: []param{whatIf}, handle: withBody(a, a.setActive),
			summary: "Set the nodes that accept new connections; the others keep those they have"},
		{method: "POST", path: "/members", right: roles.PoolChange, only: theLeader, in: AddMember{}, out: MemberChanged{}, params: []param{whatIf}, handle: a.addMember,
			summary: "Add a node as a standby or as a voter; a voter gets its vote after it has caught up"},
		{method: "DELETE", path: "/members/{member}", right: roles.PoolChange, only: theLeader, out: MemberChanged{}, params: []param{whatIf}, handle: a.removeMember, summary: "Remove a node"},
		{method: "POST", path: "/members/{member}/promote", right: roles.PoolChange, only: theLeader, out: MemberChanged{}, params: []param{whatIf}, handle: a.toMember("promote", Pool.Promote),
			summary: "Make a standby a voter; waits until it has caught up"},
		{method: "POST", path: "/members/{member}/demote", right: roles.PoolChange, only: theLeader, out: MemberChanged{}, params: []param{whatIf}, handle: a.toMember("demote", Pool.Demote),
			summary: "Make a voter a standby; refused if the other voters need it"},
		{method: "POST", path: "/members/{member}/drain", right: roles.PoolChange, only: thatNode, out: MemberChanged{}, params: []param{whatIf}, handle: a.drainMember,
			summary: "Make a node hand its clients and the leadership over to the others; the answer comes when it has none left"},
		{method: "DELETE", path: "/members/{member}/drain", right: roles.PoolChange, only: thatNode, out: MemberChanged{}, params: []param{whatIf}, handle: a.resumeMember,
			summary: "Make a drained node accept clients again"},
		{method: "POST", path: "/members/{member}/shed", right: roles.PoolChange, only: thatNode, in: Shed{}, out: MemberChanged{}, params: []param{whatIf}, handle: a.shedClients,
			summary: "Make a node send some of its SIP clients to the others; it accepts no new ones for 10 s while the others do"},
		{method: "POST", path: "/members/{member}/restart", right: roles.PoolChange, only: thatNode, out: MemberChanged{}, params: []param{whatIf}, handle: a.restartMember,
			summary: "Restart a node; refused if the pool needs it, or if it would not start again, which what_if checks too"},
		{method: "POST", path: "/leader", right: roles.PoolChange, only: theLeader, in: Transfer{}, out: MemberChanged{}, params: []param{whatIf}, handle: a.transfer, summary: "Transfer the leadership"},
		{method: "GET", path: "/projections", right: roles.ProjectionRead, early: true, summary: "Projections on the node that answers", out: []ProjectionStatus{}, handle: show(a.projections)},
		{method: "POST", path: "/projections/{projection}/rebuild", right: roles.ProjectionRebuild, out: ProjectionStatus{}, handle: a.rebuildProjection,
			summary: "Make a projection of the node that answers again from the log; the present data is used until the new data is complete"},
	}
}

func (a *API) getOpenAPI(w http.ResponseWriter, _ *http.Request) error {
	w.Header().Set("Content-Type", "application/yaml")
	_, err := w.Write(openAPI)
	return err
}

func (a *API) poolInfo() PoolInfo {
	s := a.Pool.State()
	return PoolInfo{Domain: s.Domain(), Format: s.Format(), PoolURI: s.PoolURI(), Site: s.Site(), Formed: s.Formed(),
		Leader: leaderOf(a.Pool.Members()).ID, Node: a.Options.Node, Offset: s.Offset(), FileQuota: objects.ShowSize(s.Limits().FileQuota), FileBytes: s.FileBytes()}
}

func (a *API) setPool(w http.ResponseWriter, r *http.Request, o chat.Origin, c *PoolChange) error {
	if c.Site == nil {
		return chat.Refuse(chat.CodeInvalid, "nothing to change; give site")
	}
	return a.submit(w, r, o, &chat.PlacePool{Site: objects.Lower(*c.Site)}, func(chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, a.poolInfo())
	})
}

func (a *API) activeServers() (out ActiveServers) {
	active := a.Pool.State().ActiveServers()
	out = ActiveServers{ActiveServers: []event.NodeID{}, IdleServers: []event.NodeID{}}
	for _, m := range a.Pool.Members() {
		if len(active) == 0 || slices.Contains(active, m.ID) {
			out.ActiveServers = append(out.ActiveServers, m.ID)
		} else {
			out.IdleServers = append(out.IdleServers, m.ID)
		}
	}
	return out
}

func (a *API) setActive(w http.ResponseWriter, r *http.Request, o chat.Origin, c *ActiveServersChange) error {
	if c.Swap == (c.ActiveServers != nil) {
		return chat.Refuse(chat.CodeInvalid, "give either active_servers or swap")
	}
	now := a.activeServers()
	nodes := now.IdleServers
	if !c.Swap {
		var err error
		nodes, err = objects.ApplyTo(c.ActiveServers, now.ActiveServers, func(name string) (event.NodeID, error) {
			id := event.NodeID(objects.Lower(name))
			if !a.known(id) {
				return "", chat.Refuse(chat.CodeNotFound, "there is no node %q in the pool", name)
			}
			return id, nil
		})
		if err != nil {
			return err
		}
	}
	if len(nodes) == 0 {
		return chat.Refuse(chat.CodeConflict, "no node would accept new connections; leave at least one active")
	}
	if len(nodes) == len(a.Pool.Members()) {
		nodes = nil // all, including nodes that are added later
	}
	return a.submit(w, r, o, &chat.SetActiveServers{Nodes: nodes}, func(chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, a.activeServers())
	})
}

func leaderOf(ms []Member) Member {
	for _, m := range ms {
		if m.State == StateLeader {
			return m
		}
	}
	return Member{}
}

// awaitWithin is the maximum time that a request may wait for a node to apply an event.
const awaitWithin = 10 * time.Second

func (a *API) getNode(w http.ResponseWriter, r *http.Request) error {
	v := queryOf(r)
	at := v.offset("applied")
	if v.err != nil {
		return v.err
	}
	if at > 0 {
		ctx, cancel := context.WithTimeout(r.Context(), awaitWithin)
		defer cancel()
		if err := a.Pool.Await(ctx, at); err != nil && ctx.Err() == nil {
			return err
		}
		return answer.JSON(w, http.StatusOK, a.Pool.Node())
	}
	return answer.JSON(w, http.StatusOK, a.node(r.Context()))
}

// node returns the status of this node as it is now.
func (a *API) node(ctx context.Context) NodeStatus {
	if a.Look != nil {
		a.Look(ctx)
	}
	return a.Pool.Node()
}

// remoteTimeout is how long to wait for the status of another node.
const remoteTimeout = 2 * time.Second

func (a *API) getStatus(w http.ResponseWriter, r *http.Request) error {
	all := a.statuses(r.Context())
	if !slices.ContainsFunc(all, func(n NodeStatus) bool { return n.Node == a.Options.Node }) {
		self := a.node(r.Context())
		self.Node, self.State = a.Options.Node, StateOutside
		all = append(all, self)
	}
	return answer.JSON(w, http.StatusOK, all)
}

// statuses asks all nodes for their status, because only a node knows how far it is.
func (a *API) statuses(ctx context.Context) []NodeStatus {
	ctx, cancel := context.WithTimeout(ctx, remoteTimeout)
	defer cancel()
	members := a.Pool.Members()
	out := make([]NodeStatus, len(members))
	var wg sync.WaitGroup
	for i, m := range members {
		wg.Go(func() {
			out[i] = a.statusOf(ctx, m)
			out[i].Node, out[i].Site, out[i].Vote = m.ID, m.Site, m.Vote
		})
	}
	wg.Wait()
	var head event.Offset
	for _, st := range out {
		head = max(head, st.Committed)
	}
	for i := range out {
		if out[i].State != StateDown {
			out[i].Lag = head - min(head, out[i].Applied)
		}
	}
	return out
}

// statusOf asks a member for its status. It is down if it answers neither there nor on its port for nodes.
func (a *API) statusOf(ctx context.Context, m Member) (st NodeStatus) {
	switch {
	case m.ID == a.Options.Node:
		st = a.node(ctx)
	case m.HTTPS == "" && a.Silent != nil && a.Silent(m.ID): // without a leader, m.State does not say so
		return NodeStatus{State: StateDown, Problems: []string{
			fmt.Sprintf("does not answer %s: start it if it is down, or check the network", a.Options.Node)}}
	case a.Remote == nil || m.HTTPS == "":
	default:
		var err error
		st, err = a.Remote(ctx, m, 0)
		if ue := (*url.Error)(nil); errors.As(err, &ue) {
			err = ue.Err // without the address of the request
		}
		switch {
		case err == nil:
		case m.OutOfDescriptors: // so it accepts no connection, and cannot say that itself
			return NodeStatus{State: m.State, Failing: []string{"descriptors"}, Problems: []string{
				"descriptors: " + shortage.NoDescriptors + "; that was its last report, and now it does not answer"}}
		case a.Runs != nil && a.Runs(m.ID):
			st = NodeStatus{Problems: []string{fmt.Sprintf("runs, but its HTTPS port %s does not answer %s (%v): nodes need it too, so check the network", m.HTTPS, a.Options.Node, err)}}
		default:
			return NodeStatus{State: StateDown, Problems: []string{fmt.Sprintf("does not answer %s (%v): start it if it is down, or check the network", a.Options.Node, err)}}
		}
		if m.State == StateDown { // it has just answered
			m.State = StateVoter
			if m.Vote == VoteNo || m.Vote == VoteLent {
				m.State = StateStandby
			}
		}
	}
	st.State = m.State
	return st
}

func (a *API) addMember(w http.ResponseWriter, r *http.Request) error {
	var b AddMember
	if err := answer.Read(r, &b); err != nil {
		return err
	}
	if b.ID == "" || b.Addr == "" {
		return chat.Refuse(chat.CodeInvalid, "a new node needs id and addr")
	}
	if host, port, err := net.SplitHostPort(b.Addr); err != nil || host == "" || port == "" {
		return chat.Refuse(chat.CodeInvalid, "cannot add node %s: its address %q is not HOST:PORT, such as 192.0.2.4:15043", b.ID, b.Addr)
	}
	out := MemberChanged{Action: "add", Node: b.ID}
	for _, m := range a.Pool.Members() {
		switch {
		case m.ID == b.ID:
			out.Addr, out.Was = b.Addr, m.Addr
			out.Unchanged = m.Addr == b.Addr && (b.Standby || m.State == StateLeader || m.State == StateVoter)
		case m.Addr == b.Addr:
			return chat.Refuse(chat.CodeConflict, "cannot add node %s: %s is the address of node %s", b.ID, b.Addr, m.ID)
		}
	}
	return a.changeMember(w, r, out, func(ctx context.Context) error { return a.Pool.Add(ctx, b.ID, b.Addr, b.Standby) })
}

func (a *API) removeMember(w http.ResponseWriter, r *http.Request) error {
	id, err := a.member(r)
	if err != nil {
		return err
	}
	if err := a.Pool.MayRemove(id); err != nil {
		return err
	}
	return a.change(w, r, "remove", id, func(ctx context.Context) error { return a.Pool.Remove(ctx, id) })
}

// toMember returns the handler that lets the leader do something to the node in the path.
func (a *API) toMember(action string, do func(Pool, context.Context, event.NodeID) error) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		id, err := a.member(r)
		if err != nil {
			return err
		}
		return a.change(w, r, action, id, func(ctx context.Context) error { return do(a.Pool, ctx, id) })
	}
}

func (a *API) transfer(w http.ResponseWriter, r *http.Request) error {
	var b Transfer
	if err := answer.Read(r, &b); err != nil {
		return err
	}
	if b.To != "" && !a.known(b.To) {
		return chat.Refuse(chat.CodeNotFound, "there is no node %q in the pool", b.To)
	}
	for _, m := range a.Pool.Members() {
		if m.ID == b.To && m.State == StateStandby {
			return chat.Refuse(chat.CodeConflict, "node %s is a standby: it has no vote and cannot lead; promote it first", b.To)
		}
	}
	return a.change(w, r, "transfer", b.To, func(ctx context.Context) error { return a.Pool.Transfer(ctx, b.To) })
}

// member returns the node in the path.
func (a *API) member(r *http.Request) (event.NodeID, error) {
	id := event.NodeID(r.PathValue("member"))
	if !a.known(id) {
		return "", chat.Refuse(chat.CodeNotFound, "there is no node %q in the pool", id)
	}
	return id, nil
}

func (a *API) known(id event.NodeID) bool {
	return slices.ContainsFunc(a.Pool.Members(), func(m Member) bool { return m.ID == id })
}

// change changes the membership. Only the leader can; other nodes pass the request on.
func (a *API) change(w http.ResponseWriter, r *http.Request, action string, id event.NodeID, do func(context.Context) error) error {
	return a.changeMember(w, r, MemberChanged{Action: action, Node: id}, do)
}

// changeMember is change with the beginning of the answer.
func (a *API) changeMember(w http.ResponseWriter, r *http.Request, out MemberChanged, do func(context.Context) error) error {
	action, id := out.Action, out.Node
	if asksWhatIf(r) {
		out.WhatIf = true
		return answer.JSON(w, http.StatusOK, out)
	}
	err := do(r.Context())
	if errors.Is(err, ErrNotLeader) {
		l := leaderOf(a.Pool.Members())
		if l.ID != "" && l.ID != a.Options.Node && l.HTTPS != "" {
			a.passOn(w, r, l)
			return nil
		}
	}
	if err != nil {
		return err
	}
	a.Logger.Info("membership changed", keyAction, action, keyNode, id, keyAdmin, callerOf(r).who)
	for _, m := range a.Pool.Members() {
		if (action == "remove" || action == "demote") && m.ID != id && (m.State == StateLeader || m.State == StateVoter) {
			out.Voters++
		}
	}
	return answer.JSON(w, http.StatusOK, out)
}

// onMember does something on the node in the path. Other nodes pass the request on.
func (a *API) onMember(w http.ResponseWriter, r *http.Request, action string, do func(context.Context) error) error {
	id, err := a.member(r)
	if err != nil {
		return err
	}
	if id == a.Options.Node {
		return a.change(w, r, action, id, do)
	}
	for _, m := range a.Pool.Members() {
		switch {
		case m.ID != id:
		case m.State == StateDown:
			return chat.Refuse(chat.CodeConflict, "node %s is down; start it first", id)
		case m.HTTPS == "":
			return chat.Refuse(chat.CodeUnavailable, "%s has not contacted %s yet; send the request to %[1]s itself", id, a.Options.Node)
		default:
			a.passOn(w, r, m)
		}
	}
	return nil
}

func (a *API) drainMember(w http.ResponseWriter, r *http.Request) error {
	return a.onMember(w, r, "drain", a.Pool.Drain)
}

func (a *API) resumeMember(w http.ResponseWriter, r *http.Request) error {
	return a.onMember(w, r, "resume", a.Pool.Resume)
}

func (a *API) shedClients(w http.ResponseWriter, r *http.Request) error {
	if r.PathValue("member") != string(a.Options.Node) { // the body is for that node
		return a.onMember(w, r, "shed", nil)
	}
	var b Shed
	if err := answer.Read(r, &b); err != nil {
		return err
	}
	if b.Clients < 1 {
		return chat.Refuse(chat.CodeInvalid, "clients must be at least 1")
	}
	return a.onMember(w, r, "shed", func(ctx context.Context) error { return a.Pool.Shed(ctx, b.Clients) })
}

func (a *API) restartMember(w http.ResponseWriter, r *http.Request) error {
	if id, err := a.member(r); err == nil && id == a.Options.Node && a.MayStart != nil { // also for what_if
		if err := a.MayStart(r.Context()); err != nil {
			return err
		}
	}
	var begin func()
	err := a.onMember(w, r, "restart", func(context.Context) (err error) {
		begin, err = a.Pool.Restart()
		return err
	})
	if err == nil && begin != nil {
		_ = http.NewResponseController(w).Flush() // the client may have gone; the node closes its connections soon
		begin()
	}
	return err
}

func (a *API) rebuildProjection(w http.ResponseWriter, r *http.Request) error {
	name := r.PathValue("projection")
	if name == history.OrderName { // a projection of its own in 0.2
		name = history.Name
	}
	find := func() int {
		return slices.IndexFunc(a.Pool.Projections(), func(p ProjectionStatus) bool { return p.Projection == name })
	}
	if find() < 0 {
		return chat.Refuse(chat.CodeNotFound, "there is no projection %q; `parley projection list` shows them", name)
	}
	if err := a.Pool.Rebuild(r.Context(), name); err != nil {
		return err
	}
	return answer.JSON(w, http.StatusOK, a.Pool.Projections()[find()])
}

func (a *API) projections() []ProjectionStatus {
	return append([]ProjectionStatus{}, a.Pool.Projections()...)
}
