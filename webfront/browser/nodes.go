package browser

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"syscall"
	"time"

	"parley/internal/base/panics"
	"parley/internal/front/admission"
	"parley/internal/front/answer"
	"parley/internal/front/httpd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/commands"
	"parley/webfront/browser/internal/signin"
)

// Behind a load balancer any request may come to any node. Two things stay with one: a stream, with the sessions that it hears, and
// the pieces of an upload. A node finds them by sending the request, without its body, to the others.

// Peer is another node that serves browsers.
type Peer struct {
	ID    event.NodeID
	HTTPS string            // HOST:PORT
	Via   http.RoundTripper // with the certificate of this node
}

// fromNode is the header of a request that another node has sent for its client, with one of these values.
const (
	fromNode = "Parley-From-Node"
	question = "question" // answer with a holding
	handed   = "handed"   // serve it, and ask no other node
)

// holding is what a node has for a request.
type holding struct {
	Listens  bool         `json:"listens,omitempty"`  // it has a stream of the browser
	Done     event.Offset `json:"done,omitempty"`     // where the room was entered or left for that stream; 0: it has failed
	Received uint64       `json:"received,omitempty"` // bytes of the upload

	peer   Peer
	unsure bool // it may be running, but has not answered
}

// sentAs returns how another node has sent the request, "" if a client has.
func (c *call) sentAs() string {
	if c.r.TLS == nil || len(c.r.TLS.VerifiedChains) == 0 {
		return ""
	}
	return c.r.Header.Get(fromNode)
}

// peers returns the other nodes that may hold something.
func (f *Front) peers(st *chat.State) []Peer {
	if f.cfg.Peers == nil {
		return nil
	}
	return slices.DeleteFunc(f.cfg.Peers(), func(p Peer) bool {
		n, _ := st.Node(p.ID)
		return !n.Alive
	})
}

// forNode marks a request as sent by this node. The cookie is made anew, because over plain HTTP it has another name.
func (c *call) forNode(r *http.Request, as string) {
	r.Header.Set(fromNode, as)
	r.Header.Set("Cookie", signin.SecurePrefix+"parley="+c.ticket.String())
}

// ask returns what nodes hold for the request. One that is down or refuses holds nothing.
func (c *call) ask(peers []Peer) []holding {
	ctx, cancel := context.WithTimeout(c.r.Context(), commands.CatchUp)
	defer cancel()
	all := make([]holding, len(peers))
	var asked panics.WaitGroup
	for i, p := range peers {
		asked.Go(func() {
			h := &all[i]
			r, err := http.NewRequestWithContext(ctx, c.r.Method, "https://"+p.HTTPS+c.r.URL.RequestURI(), nil)
			if err != nil {
				return
			}
			c.forNode(r, question)
			r.Header["Idempotency-Key"] = nil // it is sent again if a kept connection turns out to be closed
			resp, err := p.Via.RoundTrip(r)
			if err == nil {
				defer resp.Body.Close() //nolint:errcheck // read only
				if resp.StatusCode == http.StatusOK {
					err = json.NewDecoder(resp.Body).Decode(h)
				}
			}
			h.peer, h.unsure = p, err != nil && !errors.Is(err, syscall.ECONNREFUSED)
		})
	}
	asked.Wait()
	return all
}

// atStreams changes the browser's session in the room of the request on each node where it has a stream, or on this one if it has
// none. Then it answers with show.
func (c *call) atStreams(change, show func(event.RoomID) error) error {
	f, listens := c.front, c.front.listens(c.device)
	if c.sentAs() == question {
		h := holding{Listens: listens}
		if listens {
			if room, err := c.room(); err == nil && change(room.ID) == nil {
				h.Done = f.cfg.Pool.State().Offset()
			}
		}
		return answer.JSON(c.w, http.StatusOK, h)
	}
	room, err := c.room()
	if err != nil {
		return err
	}
	var done event.Offset
	var failed, unsure bool
	for _, h := range c.ask(c.mayListen(listens)) {
		done, failed, unsure = max(done, h.Done), failed || h.Listens && h.Done == 0, unsure || h.unsure
	}
	if listens || done == 0 {
		if err := change(room.ID); err != nil { // also finds why it has failed elsewhere, if it is a refusal
			return err
		}
	}
	if failed || unsure && !listens && done == 0 {
		return chat.Refuse(chat.CodeUnavailable, "the server that this browser listens to did not answer: try again")
	}
	ctx, cancel := context.WithTimeout(c.r.Context(), commands.AnswerWithin)
	defer cancel()
	if err := f.commands.Reach(ctx, done); err != nil {
		return err
	}
	return show(room.ID)
}

// mayListen returns the other nodes on which the browser may have a stream. All its streams are in the same rooms. So if one here has
// a session, the others have one too, and a browser that stays with one node causes no questions.
func (c *call) mayListen(here bool) []Peer {
	st := c.front.cfg.Pool.State()
	has := map[event.NodeID]bool{}
	for s := range c.device.sessions(st) {
		has[s.Node] = true
	}
	if !here || !has[c.front.cfg.Node] {
		return c.front.peers(st)
	}
	if len(has) == 1 {
		return nil
	}
	return slices.DeleteFunc(c.front.peers(st), func(p Peer) bool { return !has[p.ID] })
}

// attendRoom gives the request a session in a room, for a post or an upload. If the browser has one on another node and no stream here,
// the request uses that: the log does not get a join and a part for each post.
func (c *call) attendRoom(room event.RoomID) error {
	f, d := c.front, c.device
	if st := f.cfg.Pool.State(); !st.Joined(room, d.user, d.endpoint, f.cfg.Node) && !f.listens(d) {
		for s := range d.sessions(st) {
			if s.Room == room {
				c.joined, c.borrowed = []event.RoomID{room}, &s
				return nil
			}
		}
	}
	return c.join([]event.RoomID{room}, false)
}

// handPiece passes a piece of an upload to the node that has most of the file, and reports whether that is another one.
func (c *call) handPiece(here uint64) bool {
	most := holding{Received: here}
	for _, h := range c.ask(c.front.peers(c.front.cfg.Pool.State())) {
		if h.Received > most.Received {
			most = h
		}
	}
	if most.Received == here {
		return false
	}
	r := c.r.Clone(c.r.Context())
	c.forNode(r, handed)
	clear(c.w.Header()) // the other node's answer has the same ones
	httpd.Relay(r.Context(), c.w, r, most.peer.HTTPS, most.peer.Via, c.front.cfg.Logger)
	return true
}

// learn waits until this node has all that the pool has committed. Call it before saying that something does not exist: the client
// may have it from a node that is ahead.
func (c *call) learn() error {
	ctx, cancel := context.WithTimeout(c.r.Context(), commands.AnswerWithin)
	defer cancel()
	end, err := c.front.commands.QueryLeader(ctx, c.front.origin(&device{key: key{user: c.ticket.User}, in: c.in}))
	if err != nil && chat.AsRefusal(err).Code == chat.CodeTooFast {
		return err
	}
	if end == 0 {
		return commands.ErrNoAnswer
	}
	return c.front.commands.Reach(ctx, end)
}

// learnWithin is learn for every search and list. It takes nothing from the user's budget of reads.
func (c *call) learnWithin(patience time.Duration) error {
	ctx, cancel := context.WithTimeout(c.r.Context(), patience)
	defer cancel()
	end := c.front.commands.LogEnd(ctx, c.ticket.User)
	if end == 0 {
		return commands.ErrNoAnswer
	}
	return c.front.commands.Reach(ctx, end)
}

// asSearch returns a handler that waits for its turn, and then for all that was posted through other nodes.
func asSearch(h func(*call) error) func(*call) error {
	return inTurn(admission.Search, func(c *call) error {
		if err := c.learnWithin(commands.AnswerWithin); err != nil {
			return err
		}
		return h(c)
	})
}

// asRoomList is asSearch for a list of rooms, which is also served without a leader.
func asRoomList(h func(*call) error) func(*call) error {
	return inTurn(admission.Search, func(c *call) error {
		if c.r.URL.Query().Get("suggest") != "true" { // browsers ask for suggestions whenever they reconnect
			_ = c.learnWithin(commands.CatchUp) // after a failure, the list has what this node knows
		}
		return h(c)
	})
}
