package node

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"parley/app/internal/config"
	"parley/app/internal/node/drift"
	"parley/app/internal/pki"
	"parley/log/event"
	"parley/webfront/ops"
)

// openSettings prepares the record of this node's pool-wide settings, and their comparison with the other nodes.
func (n *Node) openSettings() error {
	var firstKey []byte
	if n.cfg.SigningKey != "" { // the only secret that all nodes share
		seeds, err := pki.KeyFile(n.cfg.SigningKey).Seeds()
		if err != nil {
			return err
		}
		firstKey = seeds[0]
	}
	read := func() config.Settings {
		if seeds, err := n.lastingSeeds(); err == nil {
			return n.cfg.PoolWide(seeds[0])
		}
		return n.cfg.PoolWide(firstKey)
	}
	n.drift = &drift.Watcher{Node: n.id, Read: read, Tell: n.members.TellSettings, State: n.views.State,
		Peers: n.settingsPeers, Submit: n.agent.Submit, Ask: n.askForSettings}
	n.drift.Refresh()
	return nil
}

func (n *Node) settingsPeers() (peers []drift.Peer) {
	members, settled := n.raft.Presence()
	for _, m := range members {
		if m.ID != n.id {
			peers = append(peers, drift.Peer{ID: m.ID, Digest: n.members.SettingsOf(m.ID), Awaited: !settled})
		}
	}
	return peers
}

func (n *Node) askForSettings(ctx context.Context, id event.NodeID) (config.Settings, error) {
	for _, m := range n.members.Others() {
		if m.ID == id {
			machine, err := n.nodes.Machine(ctx, m)
			return machine.Settings, err
		}
	}
	return nil, fmt.Errorf("%s has no address for HTTPS", id)
}

// settingsProblem compares the settings. Until the node has caught up, the records that it knows may be outdated.
func (n *Node) settingsProblem() error {
	if !n.current.Load() {
		return ops.Unchecked("the node has not caught up with the log yet")
	}
	return n.drift.Problem()
}

// settingsObjection holds deletion back while the nodes disagree on a setting that governs it.
func (n *Node) settingsObjection() error { return n.drift.Objection() }

// missingFeedObjection keeps what a feed has yet to archive, while the feed is missing from the configuration file.
func (n *Node) missingFeedObjection() error { return drift.FeedObjection(n.views.State(), n.cfg.Feeds) }

// restartProblem reports a configuration file that differs from what the node runs with.
func (n *Node) restartProblem() error {
	r := n.restart.Load()
	if r == nil || r.Changed == nil {
		return nil // the process cannot read its configuration again
	}
	switch keys, err := r.Changed(); {
	case err != nil:
		return fmt.Errorf("the node would not start again: %w", err)
	case len(keys) > 0:
		effects := ""
		if !n.cfg.OIDC.Only && slices.Contains(keys, "oidc.only") && n.describeLockouts() != "" {
			effects = ". After that, " + n.describeLockouts()
		}
		return fmt.Errorf("a restart is pending, because the configuration file has changed in %s: "+
			"run `parley pool restart`, or on a single server `systemctl restart parley`%s",
			strings.Join(keys, ", "), effects)
	}
	return nil
}
