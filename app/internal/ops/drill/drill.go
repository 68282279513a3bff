// Package drill causes failures in a pool, such as a killed leader or a full disk, while simulated clients chat, and
// measures what the clients notice.
//
// A drill runs either on a throw-away pool (the type Sandbox), whose processes it may kill, or on a pool in use, where
// it does only what administrators can do through the API. A drill fails if an accepted message is missing or
// duplicated, if the log of a node does not verify, or if the nodes have different states.
package drill

import (
	"cmp"
	"fmt"
	"slices"

	"parley/internal/text/typos"
)

// Drill is one thing that may happen to a pool.
type Drill struct {
	Name  string
	Does  string // what happens, for people
	InUse bool   // it may run on a pool in use
	// Named: on a pool in use, "all" does not include it. A restart could activate a newly installed version.
	Named bool
	Nodes int // that it needs; 0: three
	// Machines: the nodes need machines of their own, with a network and disks.
	Machines  bool
	listeners bool             // it has Options.Listeners further clients
	prepare   func(*run) error // before people chat
	do        func(*run) error
}

// All returns all drills, in the order in which they should run.
func All() []Drill {
	return []Drill{
		{Name: "hand-over", Does: "an administrator gives the leadership to another node", InUse: true, do: onLeader((*run).handOver)},
		{Name: "drain", Does: "a node hands its clients to the others, and is taken back", InUse: true, do: onLeader((*run).drain)},
		{Name: "kill-leader", Does: "the leader's process is killed, and started again", do: onLeader((*run).crash)},
		{Name: "kill-follower", Does: "the process of another node is killed, and started again", do: onFollower((*run).crash)},
		{Name: "kill-majority", Does: "most voters are killed, so posts are refused until they are started again", do: (*run).killMajority},
		{Name: "freeze-leader", Does: "the leader's process stands still for 8 seconds, and goes on", do: onLeader((*run).freezeLeader)},
		{Name: "rolling-restart", Does: "`parley pool restart` restarts all nodes, one after the other", InUse: true, Named: true, do: (*run).rollingRestart},
		{Name: "stop-all", Does: "all nodes are stopped, and started again", do: (*run).stopAll},
		{Name: "lost-disk", Does: "a node is killed and comes back with an empty data directory", do: onFollower((*run).lostDisk)},
		{Name: "replace-node", Does: "a node is lost for good and removed from the pool, and a new one takes its place", do: onFollower((*run).replaceNode)},
		{Name: "swap-servers", Does: "the active servers and the idle ones swap their roles, and the clients move", do: (*run).swapServers},
		{Name: "lost-site", Does: "the leader and other nodes are killed at once, and come back with empty data directories", Nodes: siteNodes, prepare: (*run).mostVote, do: (*run).lostSite},
		{Name: "change-site", Does: "the votes and the leadership go to nodes that have none, as if they were at another site, and back", Nodes: twoSites, do: (*run).changeSite},
		{Name: "lost-majority", Does: "the site that has all voters is lost, and `parley pool recover` continues with the other one", Nodes: twoSites, prepare: (*run).firstSiteVotes, do: (*run).lostMajority},
		{Name: "full-disk", Does: "the disk of the leader fills up, and is freed", Machines: true, prepare: (*run).smallDisk, do: (*run).fullDisk},
		{Name: "split-leader", Does: "the network between the leader and the other nodes fails for 10 seconds", Machines: true, do: onLeader((*run).splitNode)},
		{Name: "split-follower", Does: "the network between another node and the rest of the pool fails for 10 seconds", Machines: true, do: onFollower((*run).splitNode)},
		{Name: "split-site", Does: "the network between the site of the voters and the site of the standbys fails for 10 seconds", Nodes: twoSites, Machines: true, prepare: (*run).firstSiteVotes, do: (*run).splitSite},
		{
			Name: "site-returns", Nodes: twoSites, Machines: true,
			Does:    "the site that has all voters is lost, returns after `parley pool recover`, and rejoins the pool",
			prepare: (*run).firstSiteVotes, do: (*run).siteReturns,
		},
		{Name: "reconnect-storm", Does: "many clients (--listeners) lose their connections, and all sign in again at once", listeners: true, do: (*run).reconnectStorm},
		{Name: "large-room", Does: "a room with many clients (--listeners) gets a burst of messages, while people chat in another room", listeners: true, do: (*run).largeRoom},
		{Name: "sign-in-down", Does: "the OpenID Connect service through which users sign in fails, and comes back", prepare: (*run).useProvider, do: (*run).signInDown},
		{Name: "new-keys", Does: "all nodes get new certificates, and the pool a new signing key", do: (*run).newKeys},
		{Name: "expired-certificate", Does: "the leader's certificate expires, it restarts, and the certificate is renewed", do: onLeader((*run).expiredCertificate)},
		{Name: "damaged-log", Does: "the stored log of another node is damaged, and the node gets an empty data directory", do: onFollower((*run).damagedLog)},
		{Name: "archive-down", Does: "the archive of a compliance feed cannot be written for 10 seconds", do: (*run).archiveDown},
		{Name: "kill-feed-owner", Does: "a node is killed as soon as it has written a file of an archive", do: (*run).killFeedOwner},
		{Name: "prove-archive", Does: "an archive is verified without the pool, and again after a message in it is altered", do: (*run).proveArchive},
		{Name: "wrong-removal", Does: "a room is cleared by mistake: a legal hold prevents that, and without one a backup has the messages", do: (*run).wrongRemoval},
		{Name: "backup-restore", Does: "a backup is made while people chat, verified, and restored into a new pool", do: (*run).backupRestore},
	}
}

// Place is where drills shall run.
type Place struct {
	Sandbox   bool
	Nodes     int          // of the sandbox; 0: as many as the drills need
	Listeners int          // as in Options
	Refuses   func() error // why nodes cannot have machines of their own there, or nil
}

// refuses returns why a drill cannot run in a place, or nil.
func (p Place) refuses(d Drill) error {
	switch {
	case !d.InUse && !p.Sandbox:
		return fmt.Errorf("%s would harm a pool in use: try it on a throw-away pool with --sandbox", d.Name)
	case p.Sandbox && p.Nodes > 0 && p.Nodes < d.Nodes:
		return fmt.Errorf("%s needs at least %d nodes: use --nodes %[2]d", d.Name, d.Nodes)
	case d.listeners:
		if err := refusesListeners(p.Listeners); err != nil {
			return fmt.Errorf("%s cannot run here: %w", d.Name, err)
		}
	case d.Machines:
		if err := p.Refuses(); err != nil {
			return fmt.Errorf("%s cannot run here: %w", d.Name, err)
		}
	}
	return nil
}

// defaultNodes is the size of a sandbox for drills that need no larger one.
const defaultNodes = 3

func unknownDrill(name string) error {
	var names []string
	for _, d := range All() {
		names = append(names, d.Name)
	}
	hint := typos.DidYouMean(typos.Closest(name, names))
	return fmt.Errorf("there is no drill %q%s", name, cmp.Or(hint, "; `parley drill list` shows them"))
}

// Find returns the drills of these names, and the number of nodes that a sandbox needs for them. The name "all" means
// all drills that can run in a place; out has the reasons why the others cannot run in a sandbox.
func Find(names []string, in Place) (drills []Drill, nodes int, out []error, err error) {
	nodes = max(in.Nodes, defaultNodes)
	for _, name := range names {
		i := slices.IndexFunc(All(), func(d Drill) bool { return d.Name == name })
		switch {
		case name == "all":
			every := in
			every.Nodes = nodes
			for _, d := range All() {
				if err := every.refuses(d); err == nil && (in.Sandbox || !d.Named) {
					drills = append(drills, d)
				} else if in.Sandbox {
					out = append(out, err)
				}
			}
		case i < 0:
			return nil, 0, nil, unknownDrill(name)
		default:
			d := All()[i]
			if err := in.refuses(d); err != nil {
				return nil, 0, nil, err
			}
			drills, nodes = append(drills, d), max(nodes, d.Nodes)
		}
	}
	return drills, nodes, out, nil
}
