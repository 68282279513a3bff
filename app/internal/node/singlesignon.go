package node

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/base/panics"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser"
	"parley/webfront/ops"
)

// webLeader is browser.Config.Leader.
func (n *Node) webLeader() (browser.Peer, bool) {
	id, _, known := n.raft.Leader()
	if !known || id == n.id {
		return browser.Peer{}, false
	}
	hasToldAddresses := n.members.SettingsOf(id) != ""
	for _, peer := range n.webPeers() {
		if peer.ID == id {
			return peer, true
		}
	}
	leader, _ := n.views.State().Node(id)
	return browser.Peer{ID: id}, hasToldAddresses && leader.Alive
}

func (n *Node) serveSignOn(w http.ResponseWriter, r *http.Request) {
	n.newestBrowser.Load().ServeSignOn(w, r)
}

// checkSignOn is CheckSignOn of the SIP front and the admin API.
func (n *Node) checkSignOn(ctx context.Context, credential *chat.SignedIn) error {
	if f := n.newestBrowser.Load(); f != nil {
		return f.CheckSignOn(ctx, credential)
	}
	if _, bound := n.views.State().Binding(credential.User); bound {
		return n.starting("the node")
	}
	return nil
}

// signOnEnd is SignOnEnd of the SIP front.
func (n *Node) signOnEnd(credential *chat.SignedIn) (ends, warnFrom event.Time) {
	return n.newestBrowser.Load().SignOnEnd(credential)
}

// checkVisitor is admin.Options.CheckVisitor.
func (n *Node) checkVisitor(r *http.Request) error {
	if n.provider == nil || r.Header.Get("Cookie") == "" {
		return nil
	}
	if f := n.newestBrowser.Load(); f != nil {
		return f.CheckVisitor(r)
	}
	return n.starting("the node")
}

// lockouts keeps the effects of oidc.only for a moment, because finding them means going through all accounts.
type lockouts struct {
	mu     panics.Mutex
	found  adminapi.SingleSignOnOnly
	at     time.Time
	offset event.Offset
}

func (l *lockouts) of(st *chat.State) *adminapi.SingleSignOnOnly {
	const keptFor = 10 * time.Second
	l.mu.Lock()
	defer l.mu.Unlock()
	if st.Offset() != l.offset && time.Since(l.at) > keptFor {
		l.found, l.at, l.offset = adminapi.SingleSignOnOnlyOf(st, st.At()), time.Now(), st.Offset()
	}
	return new(l.found)
}

// describeLockouts names some of the accounts that oidc.only concerns.
func (n *Node) describeLockouts() string {
	const names = 3
	return strings.Join(n.lockouts.of(n.views.State()).Sentences(names), "; ")
}

// signOnOnlyProblem warns if oidc.only does not apply. People who have yet to sign in are no fault.
func (n *Node) signOnOnlyProblem(context.Context) error {
	switch st := n.views.State(); {
	case n.starting("the node") != nil:
		return ops.Unchecked("the node has not started yet")
	case !st.SingleSignOnOnly():
		return errors.New("oidc.only does not apply, because the audit log lacks the settings of this node")
	}
	return nil
}

// logLockouts writes whom oidc.only concerns into the server log.
func (n *Node) logLockouts() {
	const names = 100
	if st := n.views.State(); st.SingleSignOnOnly() {
		for _, effect := range new(adminapi.SingleSignOnOnlyOf(st, st.At())).Sentences(names) {
			n.logger.Warn("people get in only through single sign-on", slog.String("effect", effect))
		}
	}
}
