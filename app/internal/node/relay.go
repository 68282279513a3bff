package node

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/base/wait"
	"parley/internal/front/httpd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/raftnode"
)

// relayPatience is for how many seconds in a row a node may count as silent while it has a request that was passed
// on. The request has no other limit: a directory sync can take minutes.
const relayPatience = 3

var errSilent = errors.New("it has gone silent")

// relay is admin.Options.Relay.
func (n *Node) relay(w http.ResponseWriter, r *http.Request, to adminapi.Member) {
	if c, err := r.Cookie("parley"); err == nil && r.TLS == nil { // the sandbox has another name for it than TLS
		r.Header.Set("Cookie", "__Host-"+c.String())
	}
	ctx, cancel := context.WithCancelCause(r.Context())
	defer cancel(nil)
	go func() {
		if staysSilent(ctx, to.ID, n.raft.Presence) {
			cancel(errSilent)
		}
	}()
	via := adminRelay{to.ID, n.nodes.Client(to.ID).Transport}
	httpd.Relay(n.run, w, r.WithContext(ctx), to.HTTPS, via, n.logger)
}

// staysSilent returns true when a node has not answered this one for relayPatience, and false when ctx ends.
func staysSilent(ctx context.Context, id event.NodeID, presence func() ([]raftnode.Presence, bool)) bool {
	isSilent := func(m raftnode.Presence) bool { return m.ID == id && !m.Answers }
	for seconds := 0; seconds < relayPatience; {
		if wait.Sleep(ctx, time.Second) != nil {
			return false
		}
		seconds++
		if members, settled := presence(); !settled || !slices.ContainsFunc(members, isSilent) {
			seconds = 0
		}
	}
	return true
}

// adminRelay carries requests of administrators to another node, and turns its failures into refusals.
type adminRelay struct {
	to  event.NodeID
	via http.RoundTripper
}

func (a adminRelay) RoundTrip(r *http.Request) (*http.Response, error) {
	resp, err := a.via.RoundTrip(r)
	if err != nil {
		return nil, chat.Refuse(chat.CodeUnavailable, "the request is for %s, which does not answer: %v", a.to, err)
	}
	return resp, nil
}
