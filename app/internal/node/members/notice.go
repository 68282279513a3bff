package members

import (
	"encoding/json"
	"net"
	"reflect"
	"slices"

	"parley/app/internal/config"
	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// Addresses are the addresses at which others reach a node. An address is empty if the node does not have the service.
type Addresses struct {
	SIP   string `json:"sip,omitempty"`
	SIPS  string `json:"sips,omitempty"`
	HTTPS string `json:"https,omitempty"`
	Peer  string `json:"peer,omitempty"`
	Ops   string `json:"ops,omitempty"`
	// Metrics is for monitoring systems on other machines.
	Metrics string `json:"metrics,omitempty"`
	// Admin is the address of the admin API, if that is not HTTPS.
	Admin string `json:"admin,omitempty"`
}

// notice is what a node tells the others about itself.
type notice struct {
	Addresses
	Drained bool `json:"drained,omitempty"`
	Closed  bool `json:"closed,omitempty"` // it accepts no clients: it starts, stops or is drained
	NoSIP   bool `json:"no_sip,omitempty"` // it has no SIP listener
	// OutOfDescriptors travels on connections that are open already. The node cannot accept a request for its status.
	OutOfDescriptors bool `json:"out_of_descriptors,omitempty"`
	// Settings is the digest of the node's pool-wide settings.
	Settings string `json:"settings,omitempty"`
	// Network is the summary of the node's view of the other nodes.
	Network *adminapi.NetworkView `json:"network,omitempty"`
	// Feeds is about the archive feeds that need another owner; see package takeover.
	Feeds string `json:"feeds,omitempty"`
	// Duties is the notice of package delegation.
	Duties json.RawMessage `json:"duties,omitempty"`
}

// Tell sends the addresses of this node to the other nodes, which have no other source for them, and whether it accepts clients.
func (p *Pool) Tell(a Addresses, open bool) {
	a.HTTPS = Reached(p.cfg, a.HTTPS, p.cfg.Self().HTTPS)
	p.changeNotice(func(n *notice) {
		n.Addresses, n.NoSIP = a, p.lacksSIP(p.id)
		n.Drained, n.Closed = p.Drained.Load(), !open
	})
}

// TellOutOfDescriptors tells the other nodes whether this one has run out of file descriptors.
func (p *Pool) TellOutOfDescriptors(out bool) {
	p.changeNotice(func(n *notice) { n.OutOfDescriptors = out })
}

// TellSettings tells the other nodes the digest of this node's pool-wide settings. Until Tell, it accepts no clients.
func (p *Pool) TellSettings(digest string) {
	p.changeNotice(func(n *notice) { n.Settings, n.Closed = digest, true })
}

// SettingsOf returns the digest that another node has told; empty: none since this node started.
func (p *Pool) SettingsOf(id event.NodeID) string { return p.noticeOf(id).Settings }

// TellFeeds tells the other nodes about the archive feeds that need another owner.
func (p *Pool) TellFeeds(notices string) { p.changeNotice(func(n *notice) { n.Feeds = notices }) }

// FeedsOf returns what another node has passed to TellFeeds.
func (p *Pool) FeedsOf(id event.NodeID) string { return p.noticeOf(id).Feeds }

// changeNotice changes the notice of this node, and sends it if it is new.
func (p *Pool) changeNotice(change func(*notice)) {
	p.noticeMu.Lock()
	defer p.noticeMu.Unlock()
	before := p.notice
	change(&p.notice)
	if !reflect.DeepEqual(p.notice, before) {
		p.raft.Tell(p.notice.encode())
	}
}

// maxNotice is the limit of raftnode.Node.Tell. Other nodes ignore a longer notice, with its addresses and its drain.
const maxNotice = 4 << 10

// encode returns the notice as JSON. It omits Network if there is no room for it, because that grows with the pool, and
// only improves the wording of a health check.
func (n notice) encode() json.RawMessage {
	encoded, _ := json.Marshal(n) // it has only plain data
	if len(encoded) > maxNotice && n.Network != nil {
		n.Network = nil
		return n.encode()
	}
	return encoded
}

// noticeOf returns what another node has said about itself.
func (p *Pool) noticeOf(id event.NodeID) (told notice) {
	if b := p.raft.Told(id); b == nil || json.Unmarshal(b, &told) != nil {
		return notice{}
	}
	return told
}

// IsDrained reports whether this node is drained, or another one has said that it is.
func (p *Pool) IsDrained(id event.NodeID) bool {
	if id == p.id {
		return p.Drained.Load()
	}
	return p.noticeOf(id).Drained
}

// lacksSIP reports whether this node has no SIP listener, or another one has said that it has none.
func (p *Pool) lacksSIP(id event.NodeID) bool {
	if id == p.id {
		return !p.cfg.HasSIP()
	}
	return p.noticeOf(id).NoSIP
}

// IsLastWithSIP reports whether this node has a SIP listener, and no other node serves SIP clients.
func (p *Pool) IsLastWithSIP() bool {
	return !p.lacksSIP(p.id) && len(slices.DeleteFunc(p.Serving(), p.lacksSIP)) == 0
}

// AllLackSIP reports whether every node of the pool is known to have no SIP listener.
func (p *Pool) AllLackSIP() bool {
	mayHaveSIP := func(m adminapi.Member) bool { return !p.lacksSIP(m.ID) }
	return p.lacksSIP(p.id) && !slices.ContainsFunc(p.Members(), mayHaveSIP)
}

// Reached returns the address at which others reach a listener of a node. told is the address in peers. It is used
// if it has the port of the listener, because a node may be behind an address on which it cannot listen.
func Reached(cfg *config.Config, bound, told string) string {
	_, port, err := net.SplitHostPort(told)
	if _, mine, _ := net.SplitHostPort(bound); cfg.Host == "" && err == nil && port == mine {
		return told
	}
	return cfg.Reached(bound)
}

// httpsOf returns the address of a member's API: the one that the member has sent, otherwise the one in the configuration.
func (p *Pool) httpsOf(id event.NodeID, peer string) string {
	if a := p.noticeOf(id); a.HTTPS != "" {
		return onHostOf(peer, a.HTTPS)
	}
	for _, known := range p.cfg.Peers {
		if known.ID == string(id) {
			return known.HTTPS
		}
	}
	return ""
}

// onHostOf completes the address of a listener for all addresses of its machine with the host of the node's peer address.
func onHostOf(peer, listener string) string {
	host, port, err := net.SplitHostPort(listener)
	if ip := net.ParseIP(host); err == nil && (host == "" || ip != nil && ip.IsUnspecified()) {
		if host, _, err = net.SplitHostPort(peer); err == nil {
			return net.JoinHostPort(host, port)
		}
	}
	return listener
}
