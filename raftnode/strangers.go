package raftnode

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"parley/log/event"
)

// Admits reports whether a node with a certificate of the pool's authority counts as a member. The membership of this node alone
// cannot tell: after an absence it may lack the node that leads now, and only that one can bring it up to date.
func (n *Node) Admits(id event.NodeID) bool {
	if admits, decided := n.vouch.admitsAcrossRecovery(id); decided {
		return admits
	}
	if n.ready.Load() != nil && n.member(id) != nil {
		return true
	}
	v := n.vouch
	v.mu.Lock()
	defer v.mu.Unlock()
	members, known := v.members(), v.elsewhere()
	if _, ok := known[id]; ok || id == n.cfg.ID || len(members)+len(known) == 0 { // in the last case this node waits to be added
		return true
	}
	for other := range known {
		if h := v.heard[other]; time.Since(h.at) < vouchFresh && slices.Contains(v.lists[other], id) {
			return true
		}
	}
	voters, deny := 0, 0 // a majority of them knows of every later membership that was committed
	for _, s := range members {
		if s.Suffrage != raft.Voter {
			continue
		}
		voters++
		other := event.NodeID(s.ID)
		if h := v.heard[other]; other == n.cfg.ID && v.row.Earned || time.Since(h.at) < vouchFresh && h.Claim.Earned && v.lists[other] != nil {
			deny++
		}
	}
	if deny > voters/2 {
		return false
	}
	// Nobody can tell: the pool may have replaced all nodes that this one knows. Only a longer log can have a newer membership.
	caller, mine := v.live[id], v.claim()
	return caller != nil && time.Since(caller.at) < vouchFresh && samePool(mine, caller.claim) && mine.Last.Before(caller.claim.Last)
}

// members returns the newest membership of this node, which is empty while it starts.
func (v *vouching) members() []raft.Server {
	if r := v.node.ready.Load(); r != nil {
		return r.GetConfiguration().Configuration().Servers
	}
	return nil
}

// list returns the names in the membership, for exchange.Members.
func (v *vouching) list() (out []event.NodeID) {
	for _, s := range v.members() {
		out = append(out, event.NodeID(s.ID))
	}
	return out
}

// admits is Node.Admits for a stream of raft, with a line in the log.
func (l *streamLayer) admits(from event.NodeID) bool {
	if !l.node.vouch.mayOpenStream(from, true) {
		return false // the health check nodes tells of it
	}
	ok := l.node.Admits(from)
	if !ok {
		l.node.logger.Warn("refused a Raft stream of another node", keyPeer, from, keyError, errNotMember)
	}
	return ok
}

// dropStrangers closes the streams that nodes had opened before they were removed.
func (l *streamLayer) dropStrangers() {
	for _, c := range l.tracked() {
		if c.incoming && !l.node.Admits(c.peer) {
			c.Close()
		}
	}
}

// noteCertificate stores whether a certificate was the reason why a call to a node has failed with err.
func (v *vouching) noteCertificate(to event.NodeID, err error) {
	why := ""
	var theirs *tls.CertificateVerificationError
	var alert *net.OpError // with TLS 1.3 it comes at the first read
	switch {
	case errors.As(err, &theirs):
		why = "this node refuses its certificate (" + certificateFault(theirs.Err) + ")"
	case errors.As(err, &alert) && alert.Op == "remote error" && strings.Contains(alert.Err.Error(), "certificate"):
		why = "it refuses the certificate of this node (" + strings.TrimPrefix(alert.Err.Error(), "tls: ") + ")"
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.untrusted[to] = why
}

// certificateFault says what is wrong with a certificate, in words that do not change with the time.
func certificateFault(err error) string {
	var invalid x509.CertificateInvalidError
	if errors.As(err, &invalid) && invalid.Reason == x509.Expired {
		return "it has expired, or a clock is wrong"
	}
	return strings.TrimPrefix(err.Error(), "x509: ")
}
