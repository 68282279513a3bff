package admin

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/base/panics"
	"parley/internal/export/handover"
	"parley/internal/front/access/lockout"
	"parley/internal/front/answer"
	"parley/internal/storage/archivewatch"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/webfront/admin/core"
)

// digestWithin is how long a node waits to reach an offset.
const digestWithin = 5 * time.Second

func (a *API) getDigest(w http.ResponseWriter, r *http.Request) error {
	v := core.QueryOf(r)
	at := v.Offset("at")
	if v.Err != nil {
		return v.Err
	}
	if at == 0 {
		return chat.Refuse(chat.CodeInvalid, "parameter at: the offset of an event is required").InField("at")
	}
	ctx, cancel := context.WithTimeout(r.Context(), digestWithin)
	defer cancel()
	d, err := a.Pool.Digest(ctx, at)
	if err != nil {
		return chat.Refuse(chat.CodeConflict, "this node cannot compare its data at event %d: %v", at, err)
	}
	return answer.JSON(w, http.StatusOK, d)
}

// Nodes calls the API of other nodes with this node's certificate. Connections are reused, because each change calls
// all nodes.
type Nodes struct {
	client func(node string) *tls.Config

	mu      panics.Mutex
	clients map[event.NodeID]*http.Client
}

// NewNodes returns a Nodes. client returns the TLS configuration.
func NewNodes(client func(node string) *tls.Config) *Nodes {
	return &Nodes{client: client, clients: map[event.NodeID]*http.Client{}}
}

// Client returns a client that connects to a node with this node's certificate.
func (n *Nodes) Client(id event.NodeID) *http.Client {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.clients[id] == nil {
		n.clients[id] = clientOf(n.client, id)
	}
	return n.clients[id]
}

// clientOf returns a client for another node. It gets the TLS configuration for each connection, because certificates
// may be renewed.
func clientOf(config func(node string) *tls.Config, id event.NodeID) *http.Client {
	return &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 16, IdleConnTimeout: time.Minute,
		DialTLSContext: func(ctx context.Context, network, addr string) (net.Conn, error) {
			d := tls.Dialer{Config: config(string(id))}
			return d.DialContext(ctx, network, addr)
		}}}
}

// Status implements Options.Remote.
func (n *Nodes) Status(ctx context.Context, m adminapi.Member, at event.Offset) (st adminapi.NodeStatus, err error) {
	q := url.Values{}
	if at > 0 {
		q.Set("applied", strconv.FormatUint(uint64(at), 10))
	}
	return st, n.ask(ctx, m, "/node", q, &st)
}

// Digest asks a node for its digest at an offset.
func (n *Nodes) Digest(ctx context.Context, m adminapi.Member, at event.Offset) (d adminapi.Digest, err error) {
	return d, n.ask(ctx, m, "/node/digest", url.Values{"at": {strconv.FormatUint(uint64(at), 10)}}, &d)
}

// Machine asks a node about its machine.
func (n *Nodes) Machine(ctx context.Context, m adminapi.Member) (out adminapi.Machine, err error) {
	return out, n.ask(ctx, m, "/node/machine", nil, &out)
}

// Guesses asks a node for the wrong passwords that it has counted.
func (n *Nodes) Guesses(ctx context.Context, m adminapi.Member) (all []passwords.Guess, err error) {
	return all, n.ask(ctx, m, "/node/guesses", nil, &all)
}

// Attempts asks a node for the passwords that it has sent to Active Directory for an account.
func (n *Nodes) Attempts(ctx context.Context, m adminapi.Member, user event.UserID) (lockout.History, error) {
	var history lockout.History
	err := n.ask(ctx, m, "/node/attempts", url.Values{"id": {string(user)}}, &history)
	return history, err
}

func (a *API) getAttempts(w http.ResponseWriter, r *http.Request) error {
	return answer.JSON(w, http.StatusOK, a.Attempts.History(event.UserID(r.URL.Query().Get("id"))))
}

func (a *API) getGuesses(w http.ResponseWriter, _ *http.Request) error {
	return answer.JSON(w, http.StatusOK, a.Guard.Recent(time.Now()))
}

func (n *Nodes) ask(ctx context.Context, m adminapi.Member, path string, q url.Values, out any) error {
	return n.askUpTo(ctx, m, path, q, 1<<16, out)
}

// askUpTo is ask for an answer of at most some bytes.
func (n *Nodes) askUpTo(ctx context.Context, m adminapi.Member, path string, q url.Values, bytes int64, out any) error {
	u := url.URL{Scheme: "https", Host: m.HTTPS, Path: adminapi.Prefix + path, RawQuery: q.Encode()}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, u.String(), nil)
	if err != nil {
		return err
	}
	resp, err := n.Client(m.ID).Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close() //nolint:errcheck // read only
	if resp.StatusCode != http.StatusOK {
		return &statusError{node: m.ID, code: resp.StatusCode, status: resp.Status}
	}
	return json.NewDecoder(http.MaxBytesReader(nil, resp.Body, bytes)).Decode(out)
}

// statusError is a node's answer with another status than 200.
type statusError struct {
	node   event.NodeID
	code   int
	status string
}

func (e *statusError) Error() string { return fmt.Sprintf("node %s answers %s", e.node, e.status) }

// FeedStock asks a node what it has in a feed's directories, for a proof of some events.
func (n *Nodes) FeedStock(
	ctx context.Context, m adminapi.Member, feed string, events archivewatch.Range,
) (adminapi.ArchiveStock, error) {
	var out adminapi.NodeArchive
	query := url.Values{"from": {fmt.Sprint(events.First)}, "to": {fmt.Sprint(events.Last)}}
	err := n.askUpTo(ctx, m, "/node/feeds/"+feed+"/stock", query, 64<<20, &out)
	return out.Stock, err
}

// FeedChunk asks a node for a part of a file in the directories of its FeedStock.
func (n *Nodes) FeedChunk(
	ctx context.Context, m adminapi.Member, feed, name string, offset int64,
) (adminapi.ArchiveChunk, error) {
	var out adminapi.NodeArchive
	query := url.Values{"file": {name}}
	if offset > 0 {
		query.Set("at", fmt.Sprint(offset))
	}
	err := n.askUpTo(ctx, m, "/node/feeds/"+feed+"/stock", query, 16<<20, &out)
	return out.Chunk, err
}

// FeedHoldings asks a node which deliveries of a feed it has in its directories.
func (n *Nodes) FeedHoldings(
	ctx context.Context, m adminapi.Member, feed string,
) (out archivewatch.Holdings, err error) {
	err = n.askUpTo(ctx, m, "/node/feeds/"+feed+"/files", nil, 16<<20, &out)
	return out, err
}

// Download asks a node for one of its downloads.
func (n *Nodes) Download(ctx context.Context, m adminapi.Member, id string) (out handover.DownloadStatus, err error) {
	err = n.askUpTo(ctx, m, "/downloads/"+id, nil, 16<<20, &out)
	return out, err
}

// PeerFeeds returns a function for FeedOps.Remote. client is as for Peers.
func PeerFeeds(
	client func(node string) *tls.Config,
) func(context.Context, adminapi.Member) ([]adminapi.FeedStatus, error) {
	nodes := NewNodes(client)
	return func(ctx context.Context, m adminapi.Member) (out []adminapi.FeedStatus, err error) {
		return out, nodes.askUpTo(ctx, m, "/node/feeds", nil, 1<<20, &out)
	}
}
