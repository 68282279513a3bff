package pooldir

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"parley/app/internal/config"
)

// plan returns the options for an additional node. host is its machine; it is empty in a pool on one machine.
func (p *Pool) plan(id, host string) (o Options, index int, hash string, err error) {
	if o, hash, err = p.options(); err != nil {
		return o, 0, "", err
	}
	index, err = strconv.Atoi(strings.TrimPrefix(id, "n"))
	if err != nil || !isNode(id) || index > o.highestNumber() {
		return o, 0, "", fmt.Errorf("%q is not a possible name of a node; use n1 to n%d", id, o.highestNumber())
	}
	o.Nodes = 0 // the new node is not a founder of the pool
	first, err := p.Nodes[0].Load(nil)
	if err != nil {
		return o, 0, "", err
	}
	wide := !config.IsLoopback(first.Listen.Peer)
	switch {
	case host == "" && (wide || o.SamePorts):
		return o, 0, "", fmt.Errorf("the nodes of this pool are on several machines; give the address of the machine of %s with --host ADDRESS", id)
	case host != "" && loopback(host) == wide:
		return o, 0, "", fmt.Errorf("%s and %s, the address of node %s, cannot reach each other, because one of them is a loopback address; give another --host", host, first.Reached(first.Listen.Peer), first.Node)
	}
	if host != "" {
		if host, err = config.ParseHost(host); err != nil {
			return o, 0, "", err
		}
		o.Hosts = make([]string, index)
		o.Hosts[index-1] = host
	}
	for _, n := range p.Nodes {
		if c, err := n.Load(nil); err == nil && o.SamePorts && c.Host == host && n.ID != id {
			return o, 0, "", fmt.Errorf("all nodes of this pool have the same ports, and %s is on %s already; give another --host", n.ID, host)
		}
	}
	return o, index, hash, nil
}

// highestNumber returns the highest number in the name of a node. The node's ports follow from that number.
func (o Options) highestNumber() int {
	const highest = 999
	if o.SamePorts {
		return highest
	}
	return min(highest, (math.MaxUint16-o.BasePort-portOps)/portsPerNode)
}

// PeerAddr returns the peer address that AddNode would give to a node.
func (p *Pool) PeerAddr(id, host string) (string, error) {
	if len(p.Nodes) >= MaxNodes && !slices.ContainsFunc(p.Nodes, func(n Node) bool { return n.ID == id }) {
		return "", fmt.Errorf("the pool has %d nodes, which is the maximum; first remove one with `parley pool remove`",
			MaxNodes)
	}
	if n := p.node(id); exists(n.Config) && host == "" {
		c, err := n.Load(nil)
		return c.Reached(c.Listen.Peer), err
	}
	o, i, _, err := p.plan(id, host)
	if err != nil {
		return "", err
	}
	return address(o, i, portPeer), nil
}

func (p *Pool) node(id string) Node {
	if id == firstNode && p.isAlsoFirstNodeDir() {
		return Node{ID: id, Config: filepath.Join(p.Dir, ConfigFile)}
	}
	return Node{ID: id, Config: filepath.Join(p.Dir, filepath.Base(id), ConfigFile)}
}

// AddNode writes the certificate and the configuration of an additional node and returns its peer address. host is
// its machine; it is empty in a pool on one machine. If the node already has a directory, AddNode returns it with
// ErrExists.
func (p *Pool) AddNode(id, host, site string, now time.Time) (Node, string, error) {
	addr, err := p.PeerAddr(id, host)
	if err != nil {
		return Node{}, "", err
	}
	n := p.node(id)
	if exists(n.Config) { // the node may have been removed, and returns
		if host != "" {
			return n, "", fmt.Errorf("the node already has a configuration, %s; if the node has moved, change host in it and run `parley pool renew`", n.Config)
		}
		if c, err := n.Load(nil); err == nil && site != "" && c.Site != site {
			return n, "", fmt.Errorf("the node already has a configuration, %s; change site in it", n.Config)
		}
		if err := p.MarkAdded(id); err != nil {
			return n, "", err
		}
		return n, addr, fmt.Errorf("%s: %w", n.Config, ErrExists)
	}
	o, i, hash, err := p.plan(id, host)
	if err != nil {
		return n, "", err
	}
	if first, err := p.Nodes[0].Load(nil); err == nil && first.Site != "" && site == "" {
		return n, "", fmt.Errorf("the nodes of this pool name their sites; give that of %s with --site NAME", id)
	}
	o.Sites = map[string]string{id: site}
	names := certNames(o.Domain, id, o.host(i), o.Names)
	ca, err := p.authority(append(names, id), now)
	if err != nil {
		return n, "", err
	}
	cert, key, err := ca.IssueSeries(id, names, now, ca.NotAfter())
	if err != nil {
		return n, "", err
	}
	files := []file{
		{filepath.Join(id, CAFile), 0o644, ca.CertPEM()},
		{filepath.Join(id, "cert.pem"), 0o644, cert},
		{filepath.Join(id, "key.pem"), 0o600, key},
	}
	sign, err := os.ReadFile(filepath.Join(p.Dir, SignFile))
	if err == nil {
		files = append(files, file{filepath.Join(id, SignFile), 0o600, sign})
	} else if !errors.Is(err, fs.ErrNotExist) { // the pool may be older than the key
		return n, "", err
	}
	if o.Server, err = p.serverSettings(); err != nil {
		return n, "", err
	}
	files = append(files, o.Server.filesOf(id)...)
	files = append(files, file{filepath.Join(id, UnfinishedFile), 0o644, nodeConfig(o, i, hash, sign != nil)})
	for _, f := range files {
		if err := f.write(p.Dir); err != nil {
			return n, "", err
		}
	}
	return n, addr, p.finishAdded(n, now)
}

// finishAdded completes the configuration of an added node. It gets its name last, because a directory with a
// configuration counts as a node.
func (p *Pool) finishAdded(n Node, now time.Time) error {
	draft := Node{ID: n.ID, Config: filepath.Join(filepath.Dir(n.Config), UnfinishedFile)}
	c, err := draft.Load(nil)
	if err != nil {
		return err
	}
	if err := c.Check(now); err != nil {
		return err
	}
	if err := markArchives(c); err != nil { // before the operator's feeds are carried over
		return err
	}
	if p.ToDo, err = p.carryToAdded(draft); err != nil {
		return err
	}
	if c, err = draft.Load(nil); err != nil {
		return err
	}
	for _, problem := range config.Problems(c.Check(now)) { // no error: what it lacks may be on the node's machine
		p.ToDo = append(p.ToDo, fmt.Sprintf("%s: %v", n.Config, problem))
	}
	return os.Rename(draft.Config, n.Config)
}

// Lacking returns a warning if the first node has settings that an added one has not: local ones, and those whose
// values cannot work on another node.
func (p *Pool) Lacking(n Node) []string {
	first, firstErr := p.Nodes[0].Load(nil)
	added, addedErr := n.Load(nil)
	if firstErr != nil || addedErr != nil {
		return nil // `config check` tells of files that cannot be read
	}
	defaults := config.Default()
	wanted, has, unset := first.Values(), added.Values(), defaults.Values()
	var keys []string
	for _, key := range slices.Sorted(maps.Keys(wanted)) {
		isNeedless := slices.Contains(needless, config.Outer(key)) || strings.HasSuffix(key, "sha256_file")
		if !isNeedless && wanted[key] != unset[key] && has[key] == unset[key] {
			keys = append(keys, key)
		}
	}
	if len(keys) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s lacks settings that %s has: %s; add those that the node needs, with values and "+
		"files of its own, before you start it", n.Config, p.Nodes[0].ID, strings.Join(keys, ", "))}
}

// needless are the keys that only the founders of a pool use.
var needless = []string{"peers", "pool_exists", "demo", "demo_admins"}
