package admin

import (
	"cmp"
	"context"
	_ "embed" // the API description
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"syscall"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/base/panics"
	"parley/internal/base/shortage"
	"parley/internal/front/access/lockout"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

//go:embed openapi.yaml
var openAPI []byte

func (a *API) poolRoutes() []core.Route {
	return []core.Route{
		{Method: "GET", Path: "/openapi.yaml", Right: core.AnyAdmin, Early: true, Summary: "This description", Handle: a.getOpenAPI},
		{Method: "GET", Path: "/self", Right: core.AnyAdmin, Upgrades: true,
			Summary: "The caller and the allowed actions", Out: adminapi.Self{}, Handle: a.getSelf},
		{Method: "GET", Path: "/node", Right: roles.PoolRead, Early: true, Nodes: true, PerNode: true,
			Out: adminapi.NodeStatus{}, Handle: a.getNode,
			Summary: "Status of the node that answers; other nodes may use it with their certificate",
			Params:  []core.Param{{Name: "applied", Kind: "integer", Doc: "answer when the node has applied the event at this offset, or after 10 s"}}},
		{Method: "GET", Path: "/node/digest", Right: roles.PoolRead, Early: true, Nodes: true, PerNode: true,
			Out: adminapi.Digest{}, Handle: a.getDigest,
			Summary: "Chain value and hash of the state at an offset, on the node that answers; they are equal on all nodes",
			Params:  []core.Param{{Name: "at", Kind: "integer", Doc: "offset; the answer waits up to 5 s for it. If the state is already beyond it, or does not reach it, the answer has no state; in the second case it has an earlier offset"}}},
		{Method: "GET", Path: "/node/guesses", Right: roles.PoolRead, Early: true, Nodes: true, Out: []passwords.Guess{}, Handle: a.getGuesses,
			Summary: "Wrong passwords that the node which answers has counted in the last minutes, so that all nodes slow down guessing"},
		{Method: "GET", Path: "/node/attempts", Right: roles.PoolRead, Nodes: true,
			Out: lockout.History{}, Handle: a.getAttempts,
			Summary: "Wrong passwords of an account that this node has sent to Active Directory, to avoid a lockout",
			Params:  []core.Param{{Name: "id", Kind: "string", Doc: "id of the account"}}},
		{Method: "GET", Path: "/node/machine", Right: roles.PoolRead, Nodes: true, Out: adminapi.Machine{},
			Handle:  a.getMachine,
			Summary: "Clock, disk, certificate and unusual settings of the node that answers"},
		{Method: "GET", Path: "/machines", Right: roles.PoolRead, Out: []adminapi.Machine{}, Handle: a.listMachines,
			Summary: "The same of all nodes; one that does not answer within 5 s has an error"},
		{Method: "GET", Path: "/jobs", Right: roles.PoolRead, Out: []adminapi.JobStatus{}, Handle: a.listJobs,
			Summary: "Background jobs with their last success and error; failing ones come first",
			Params:  []core.Param{{Name: "all_nodes", Kind: "boolean", Doc: "list each job for every node"}}},
		{Method: "GET", Path: "/pool", Right: roles.PoolRead, Upgrades: true,
			Summary: "Domain, address, site and leader of the pool", Out: adminapi.PoolInfo{},
			Params: []core.Param{core.PoolParam}, Handle: core.Show(a.poolInfo)},
		{Method: "PATCH", Path: "/pool", Right: roles.PoolChange, Summary: "Set the site of the pool",
			In:  adminapi.PoolChange{},
			Out: adminapi.PoolInfo{}, Params: []core.Param{core.WhatIf}, Handle: core.WithBody(a.core, a.setPool)},
		{Method: "GET", Path: "/status", Right: roles.PoolRead, Early: true,
			Summary: "Status of all nodes; one that does not answer within 2 s is down", Out: []adminapi.NodeStatus{},
			Handle: a.getStatus},
		{Method: "GET", Path: "/active-servers", Right: roles.PoolRead, Summary: "Nodes that accept new connections",
			Out: adminapi.ActiveServers{}, Params: []core.Param{core.PoolParam}, Handle: core.Show(a.activeServers)},
		{Method: "PATCH", Path: "/active-servers", Right: roles.PoolChange, In: adminapi.ActiveServersChange{},
			Out: adminapi.ActiveServers{}, Params: []core.Param{core.WhatIf},
			Handle:  core.WithBody(a.core, a.setActive),
			Summary: "Set the nodes that accept new connections; the others keep those they have"},
		{Method: "POST", Path: "/members", Right: roles.PoolChange, Only: core.TheLeader, In: adminapi.AddMember{},
			Out: adminapi.MemberChanged{}, Params: []core.Param{core.WhatIf}, Handle: a.addMember,
			Summary: "Add a node as a standby or as a voter; a voter gets its vote after it has caught up"},
		{Method: "DELETE", Path: "/members/{member}", Right: roles.PoolChange, Only: core.TheLeader, Upgrades: true,
			Out: adminapi.MemberChanged{}, Params: []core.Param{core.WhatIf}, Handle: a.removeMember,
			Summary: "Remove a node"},
		{Method: "POST", Path: "/members/{member}/promote", Right: roles.PoolChange, Only: core.TheLeader,
			Out: adminapi.MemberChanged{}, Params: []core.Param{core.WhatIf},
			Handle:  a.toMember("promote", core.Pool.Promote),
			Summary: "Make a standby a voter; waits until it has caught up"},
		{Method: "POST", Path: "/members/{member}/demote", Right: roles.PoolChange, Only: core.TheLeader,
			Out: adminapi.MemberChanged{}, Params: []core.Param{core.WhatIf},
			Handle:  a.toMember("demote", core.Pool.Demote),
			Summary: "Make a voter a standby; refused if the other voters need it"},
		{Method: "POST", Path: "/members/{member}/drain", Right: roles.PoolChange, Only: core.ThatNode,
			Out: adminapi.MemberChanged{}, Params: []core.Param{core.WhatIf}, Handle: a.drainMember,
			Summary: "Make a node hand its clients and the leadership over to the others; " +
				"the answer comes when it has none left. " +
				"Refused if no other node can take the clients or the leadership; what_if checks that too"},
		{Method: "DELETE", Path: "/members/{member}/drain", Right: roles.PoolChange, Only: core.ThatNode,
			Out: adminapi.MemberChanged{}, Params: []core.Param{core.WhatIf}, Handle: a.resumeMember,
			Summary: "Make a drained node accept clients again"},
		{Method: "POST", Path: "/members/{member}/shed", Right: roles.PoolChange, Only: core.ThatNode,
			In: adminapi.Shed{}, Out: adminapi.MemberChanged{}, Params: []core.Param{core.WhatIf},
			Handle:  a.shedClients,
			Summary: "Make a node send some of its SIP clients to the others; it accepts no new ones for 10 s while the others do"},
		{Method: "POST", Path: "/members/{member}/restart", Right: roles.PoolChange, Only: core.ThatNode,
			Out: adminapi.MemberChanged{}, Params: []core.Param{core.WhatIf}, Handle: a.restartMember,
			Summary: "Restart a node; refused if the pool needs it, or if it would not start again, which what_if checks too"},
		{Method: "POST", Path: "/leader", Right: roles.PoolChange, Only: core.TheLeader, Upgrades: true,
			In: adminapi.Transfer{}, Out: adminapi.MemberChanged{}, Params: []core.Param{core.WhatIf},
			Handle: a.transfer, Summary: "Transfer the leadership"},
		{Method: "GET", Path: "/projections", Right: roles.ProjectionRead, Early: true, PerNode: true,
			Summary: "Projections on the node that answers", Out: []adminapi.ProjectionStatus{},
			Handle: core.Show(a.projections)},
		{Method: "POST", Path: "/projections/{projection}/rebuild", Right: roles.ProjectionRebuild, PerNode: true,
			Out: adminapi.ProjectionStatus{}, Handle: a.rebuildProjection,
			Params:  []core.Param{core.KeepAlive},
			Summary: "Make a projection of the node that answers again from the log; the present data is used until the new data is complete"},
	}
}

func (a *API) getOpenAPI(w http.ResponseWriter, _ *http.Request) error {
	w.Header().Set("Content-Type", "application/yaml")
	_, err := w.Write(openAPI)
	return err
}

func (a *API) poolInfo() adminapi.PoolInfo {
	s := a.Pool.State()
	return adminapi.PoolInfo{Domain: s.Domain(), Format: s.Format(), PoolURI: s.PoolURI(), Site: s.Site(),
		Formed: s.Formed(), Leader: leaderOf(a.Pool.Members()).ID, Node: a.Options.Node, Offset: s.Offset(),
		FileQuota: objects.ShowSize(s.Limits().FileQuota), FileBytes: s.FileBytes(), Regulated: a.regulated(s)}
}

func (a *API) setPool(w http.ResponseWriter, r *http.Request, o chat.Origin, c *adminapi.PoolChange) error {
	if c.Site == nil {
		return chat.Refuse(chat.CodeInvalid, "nothing to change; give site")
	}
	return a.core.Submit(w, r, o, &chat.PlacePool{Site: objects.Lower(*c.Site)}, func(chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, a.poolInfo())
	})
}

func (a *API) activeServers() (out adminapi.ActiveServers) {
	active := a.Pool.State().ActiveServers()
	out = adminapi.ActiveServers{ActiveServers: []event.NodeID{}, IdleServers: []event.NodeID{}}
	for _, m := range a.Pool.Members() {
		if len(active) == 0 || slices.Contains(active, m.ID) {
			out.ActiveServers = append(out.ActiveServers, m.ID)
		} else {
			out.IdleServers = append(out.IdleServers, m.ID)
		}
	}
	return out
}

func (a *API) setActive(w http.ResponseWriter, r *http.Request, o chat.Origin, c *adminapi.ActiveServersChange) error {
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
	// A swap makes all members active only after a recovery without the active ones. Those return as idle nodes.
	if len(nodes) == len(a.Pool.Members()) && !c.Swap {
		nodes = nil // all, including nodes that are added later
	}
	return a.core.Submit(w, r, o, &chat.SetActiveServers{Nodes: nodes}, func(chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, a.activeServers())
	})
}

func leaderOf(ms []adminapi.Member) adminapi.Member {
	for _, m := range ms {
		if m.State == adminapi.StateLeader {
			return m
		}
	}
	return adminapi.Member{}
}

// awaitWithin is the maximum time that a request may wait for a node to apply an event.
const awaitWithin = 10 * time.Second

func (a *API) getNode(w http.ResponseWriter, r *http.Request) error {
	v := core.QueryOf(r)
	at := v.Offset("applied")
	if v.Err != nil {
		return v.Err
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
func (a *API) node(ctx context.Context) adminapi.NodeStatus {
	if a.Look != nil {
		a.Look(ctx)
	}
	return a.Pool.Node()
}

func (a *API) getStatus(w http.ResponseWriter, r *http.Request) error {
	all := a.statuses(r.Context())
	if !slices.ContainsFunc(all, func(n adminapi.NodeStatus) bool { return n.Node == a.Options.Node }) {
		self := a.node(r.Context())
		self.Node, self.State = a.Options.Node, adminapi.StateOutside
		all = append(all, self)
	}
	return answer.JSON(w, http.StatusOK, all)
}

// statuses asks all nodes for their status, because only a node knows how far it is.
func (a *API) statuses(ctx context.Context) []adminapi.NodeStatus {
	ctx, cancel := context.WithTimeout(ctx, core.RemoteTimeout)
	defer cancel()
	members := a.Pool.Members()
	out := make([]adminapi.NodeStatus, len(members))
	var wg panics.WaitGroup
	for i, m := range members {
		wg.Go(func() {
			ctx, cancel := a.core.ShortenIfSilent(ctx, m.ID)
			defer cancel()
			out[i] = a.statusOf(ctx, m)
			out[i].Node, out[i].Site, out[i].Vote = m.ID, m.Site, m.Vote
			out[i].API = cmp.Or(m.Admin, m.HTTPS)
		})
	}
	wg.Wait()
	var head event.Offset
	for _, st := range out {
		head = max(head, st.Committed)
	}
	for i := range out {
		if out[i].State != adminapi.StateDown {
			out[i].Lag = head - min(head, out[i].Applied)
		}
	}
	return out
}

// statusOf asks a member for its status. It is down if it answers neither there nor on its port for nodes.
func (a *API) statusOf(ctx context.Context, m adminapi.Member) (st adminapi.NodeStatus) {
	switch {
	case m.ID == a.Options.Node:
		st = a.node(ctx)
	case m.HTTPS == "" && a.Silent != nil && a.Silent(m.ID): // without a leader, m.State does not say so
		return adminapi.NodeStatus{State: adminapi.StateDown, Problems: []string{
			fmt.Sprintf("does not answer %s: start it if it is down, or check the network", a.Options.Node)}}
	case a.Remote == nil || m.HTTPS == "":
	default:
		var err error
		st, err = a.Remote(ctx, m, 0)
		err = networkCause(err)
		switch {
		case err == nil:
		case m.OutOfDescriptors: // so it accepts no connection, and cannot say that itself
			return adminapi.NodeStatus{State: m.State, Failing: []string{"descriptors"}, Problems: []string{
				"descriptors: " + shortage.NoDescriptors + "; that was its last report, and now it does not answer"}}
		case a.Runs != nil && a.Runs(m.ID):
			st = adminapi.NodeStatus{Problems: []string{fmt.Sprintf(
				"runs, but its HTTPS port %s does not answer %s (%v): nodes need it too, so check the network",
				m.HTTPS, a.Options.Node, err)}}
		default:
			return adminapi.NodeStatus{State: adminapi.StateDown, Problems: []string{fmt.Sprintf(
				"does not answer %s (%v): start it if it is down, or check the network", a.Options.Node, err)}}
		}
		if m.State == adminapi.StateDown { // it has just answered
			m.State = adminapi.StateVoter
			if m.Vote == adminapi.VoteNo || m.Vote == adminapi.VoteLent {
				m.State = adminapi.StateStandby
			}
		}
	}
	st.State = m.State
	return st
}

// networkCause returns why a request has failed, without its addresses and system calls.
func networkCause(err error) error {
	if failure, ok := errors.AsType[net.Error](err); ok && failure.Timeout() {
		return errors.New("timed out")
	}
	if cause, ok := errors.AsType[syscall.Errno](err); ok {
		return cause
	}
	if request, ok := errors.AsType[*url.Error](err); ok {
		return request.Err
	}
	return err
}

// addressBook is a Pool that remembers the peer addresses of earlier members.
type addressBook interface {
	LastAddress(id event.NodeID) string
}

func (a *API) addMember(w http.ResponseWriter, r *http.Request) error {
	var b adminapi.AddMember
	if err := answer.Read(r, &b); err != nil {
		return err
	}
	if book, ok := a.Pool.(addressBook); ok && b.Addr == "" {
		b.Addr = book.LastAddress(b.ID)
	}
	if b.ID == "" || b.Addr == "" {
		return chat.Refuse(chat.CodeInvalid, "a new node needs id and addr, and the pool remembers no node %q", b.ID)
	}
	if host, port, err := net.SplitHostPort(b.Addr); err != nil || host == "" || port == "" {
		return chat.Refuse(chat.CodeInvalid, "cannot add node %s: its address %q is not HOST:PORT, such as 192.0.2.4:15043", b.ID, b.Addr)
	}
	out := adminapi.MemberChanged{Action: "add", Node: b.ID}
	for _, m := range a.Pool.Members() {
		switch {
		case m.ID == b.ID:
			out.Addr, out.Was = b.Addr, m.Addr
			out.Unchanged = m.Addr == b.Addr &&
				(b.Standby || m.State == adminapi.StateLeader || m.State == adminapi.StateVoter)
		case m.Addr == b.Addr:
			return chat.Refuse(chat.CodeConflict, "cannot add node %s: %s is the address of node %s", b.ID, b.Addr, m.ID)
		}
	}
	return a.changeMember(w, r, out, func(ctx context.Context) error { return a.Pool.Add(ctx, b.ID, b.Addr, b.Standby) })
}

// removeLeftOut removes a node that is no member any more, because a recovery left it out.
func (a *API) removeLeftOut(w http.ResponseWriter, r *http.Request) error {
	out := adminapi.MemberChanged{Action: "remove", Node: event.NodeID(r.PathValue("member"))}
	out.WhatIf = core.AsksWhatIf(r)
	if err := a.GiveUpNode(r.Context(), core.CallerOf(r).Who, out.Node, out.WhatIf); err != nil {
		return err
	}
	return answer.JSON(w, http.StatusOK, out)
}

func (a *API) removeMember(w http.ResponseWriter, r *http.Request) error {
	id, err := a.member(r)
	if err != nil && a.GiveUpNode != nil {
		return a.removeLeftOut(w, r)
	}
	if err != nil {
		return err
	}
	if err := a.Pool.MayRemove(id); err != nil {
		return a.leaveToLeader(w, r, err)
	}
	return a.change(w, r, "remove", id, func(ctx context.Context) error { return a.Pool.Remove(ctx, id) })
}

// toMember returns the handler that lets the leader do something to the node in the path.
func (a *API) toMember(action string, do func(core.Pool, context.Context, event.NodeID) error) core.Handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		id, err := a.member(r)
		if err != nil {
			return err
		}
		return a.change(w, r, action, id, func(ctx context.Context) error { return do(a.Pool, ctx, id) })
	}
}

func (a *API) transfer(w http.ResponseWriter, r *http.Request) error {
	var b adminapi.Transfer
	if err := answer.Read(r, &b); err != nil {
		return err
	}
	if b.To != "" && !a.known(b.To) {
		return chat.Refuse(chat.CodeNotFound, "there is no node %q in the pool", b.To)
	}
	for _, m := range a.Pool.Members() {
		if m.ID == b.To && m.State == adminapi.StateStandby {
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
	return slices.ContainsFunc(a.Pool.Members(), func(m adminapi.Member) bool { return m.ID == id })
}

// change changes the membership. Only the leader can; other nodes pass the request on.
func (a *API) change(w http.ResponseWriter, r *http.Request, action string, id event.NodeID, do func(context.Context) error) error {
	return a.changeMember(w, r, adminapi.MemberChanged{Action: action, Node: id}, do)
}

// changeMember is change with the beginning of the answer.
func (a *API) changeMember(
	w http.ResponseWriter, r *http.Request, out adminapi.MemberChanged, do func(context.Context) error,
) error {
	action, id := out.Action, out.Node
	if core.AsksWhatIf(r) {
		out.WhatIf = true
		return answer.JSON(w, http.StatusOK, out)
	}
	if err := do(r.Context()); err != nil {
		return a.leaveToLeader(w, r, err)
	}
	a.Logger.Info("membership changed", core.KeyAction, action, core.KeyNode, id, core.KeyAdmin, core.CallerOf(r).Who)
	for _, m := range a.Pool.Members() {
		if (action == "remove" || action == "demote") && m.ID != id &&
			(m.State == adminapi.StateLeader || m.State == adminapi.StateVoter) {
			out.Voters++
		}
	}
	return answer.JSON(w, http.StatusOK, out)
}

// leaveToLeader passes a request on if it has failed because another node leads. It returns any other error.
func (a *API) leaveToLeader(w http.ResponseWriter, r *http.Request, err error) error {
	l := leaderOf(a.Pool.Members())
	if !errors.Is(err, ErrNotLeader) || l.ID == "" || l.ID == a.Options.Node || l.HTTPS == "" {
		return err
	}
	a.core.PassOn(w, r, l)
	return nil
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
	return a.core.PassToNode(w, r, id)
}

func (a *API) drainMember(w http.ResponseWriter, r *http.Request) error {
	if id, err := a.member(r); err == nil && id == a.Options.Node && a.CheckDrain != nil { // also for what_if
		warnings, err := a.CheckDrain(r.Context())
		if err != nil {
			return err
		}
		core.AddWarnings(w, warnings)
	}
	return a.onMember(w, r, "drain", a.Pool.Drain)
}

func (a *API) resumeMember(w http.ResponseWriter, r *http.Request) error {
	return a.onMember(w, r, "resume", a.Pool.Resume)
}

func (a *API) shedClients(w http.ResponseWriter, r *http.Request) error {
	if r.PathValue("member") != string(a.Options.Node) { // the body is for that node
		return a.onMember(w, r, "shed", nil)
	}
	var b adminapi.Shed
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
	find := func() int {
		named := func(p adminapi.ProjectionStatus) bool { return p.Projection == name }
		return slices.IndexFunc(a.Pool.Projections(), named)
	}
	if find() < 0 {
		return chat.Refuse(chat.CodeNotFound, "there is no projection %q; `parley projection list` shows them", name)
	}
	rebuild := func() (adminapi.ProjectionStatus, error) {
		err := a.Pool.Rebuild(r.Context(), name)
		return a.Pool.Projections()[find()], err
	}
	if r.URL.Query().Get(adminapi.KeepAliveParam) == "true" {
		return answer.KeptAlive(w, r, a.Logger, rebuild)
	}
	status, err := rebuild()
	if err != nil {
		return err
	}
	return answer.JSON(w, http.StatusOK, status)
}

func (a *API) projections() []adminapi.ProjectionStatus {
	return append([]adminapi.ProjectionStatus{}, a.Pool.Projections()...)
}
