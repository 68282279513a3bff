package pooldir

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"parley/app/internal/config"
	"parley/internal/base/class"
	"parley/internal/base/durable"
)

// Pool is an open pool directory.
type Pool struct {
	Dir   string // absolute
	Nodes []Node // in the order of their numbers
	// Permitted are the names for which AddNode or Renew has written a new ca.pem, because the old one did not permit them.
	Permitted []string
	// OneNode says that Dir is only the directory of a node. Only OpenForClient returns such a Pool.
	OneNode bool
	// ToDo is what the settings that AddNode has carried over still need.
	ToDo []string
}

// Node is the part of the directory for one node.
type Node struct {
	ID     string
	Config string // path of its configuration
}

// Load reads the node's configuration with these environment variables.
func (n Node) Load(environ []string) (config.Config, error) {
	return config.Load(config.Sources{File: n.Config, Environ: environ})
}

// ErrNoPool says that a directory has no pool.
var ErrNoPool = errors.New("the directory has no pool")

func noPool(dir string) error {
	if isNodeDir(dir) {
		return onlyOneNode(dir)
	}
	return class.Errorf(ErrNoPool, "%s has no pool; use the directory that `parley pool init` or `parley sandbox` has written", dir)
}

// Open finds the nodes of a directory.
func Open(dir string) (*Pool, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	if _, err := os.Stat(filepath.Join(dir, CAFile)); err != nil {
		if errors.Is(err, fs.ErrNotExist) {
			return nil, noPool(dir)
		}
		return nil, err
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	p := &Pool{Dir: dir}
	if p.isAlsoFirstNodeDir() && !exists(filepath.Join(dir, firstNode, markerFile)) {
		p.Nodes = append(p.Nodes, p.node(firstNode))
	}
	for _, e := range entries {
		name := filepath.Join(dir, e.Name(), ConfigFile)
		if _, err := os.Stat(name); isNode(e.Name()) && err == nil && !exists(filepath.Join(dir, e.Name(), markerFile)) {
			p.Nodes = append(p.Nodes, Node{ID: e.Name(), Config: name})
		}
	}
	if len(p.Nodes) == 0 {
		return nil, noPool(dir)
	}
	slices.SortFunc(p.Nodes, func(a, b Node) int {
		x, _ := strconv.Atoi(a.ID[1:])
		y, _ := strconv.Atoi(b.ID[1:])
		return x - y
	})
	return p, nil
}

func exists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}

// Has reports whether the directory has a node, also one that was removed.
func (p *Pool) Has(id string) bool { return isNode(id) && exists(p.node(id).Config) }

// MarkRemoved records that a node has left the pool, so that Open does not return it any more. Its files stay. If the
// directory does not have the node, nothing happens.
func (p *Pool) MarkRemoved(id string) error {
	if !p.Has(id) {
		return nil
	}
	return file{filepath.Join(id, markerFile), 0o644, nil}.write(p.Dir)
}

// MarkAdded undoes MarkRemoved.
func (p *Pool) MarkAdded(id string) error {
	if name := filepath.Join(p.Dir, id, markerFile); p.Has(id) && exists(name) {
		return errors.Join(os.Remove(name), durable.Sync(filepath.Dir(name)))
	}
	return nil
}

// CA returns the path of the certificate of the pool's authority.
func (p *Pool) CA() string { return filepath.Join(p.Dir, CAFile) }

// Token returns the path of the administrator's credential.
func (p *Pool) Token() string { return filepath.Join(p.Dir, TokenFile) }

// BasePort returns the base port of Init.
func (p *Pool) BasePort() (int, error) {
	c, err := p.Nodes[0].Load(nil)
	if err != nil {
		return 0, err
	}
	key, addr, service := "listen.sip", c.Listen.SIP, portSIP
	if addr == "" {
		key, addr, service = "listen.peer", c.Listen.Peer, portPeer
	}
	_, port, err := net.SplitHostPort(addr)
	if err != nil {
		return 0, fmt.Errorf("%s: %s: %w", p.Nodes[0].Config, key, err)
	}
	n, err := strconv.Atoi(port)
	if err != nil {
		return 0, fmt.Errorf("%s: %s: %w", p.Nodes[0].Config, key, err)
	}
	number, err := strconv.Atoi(p.Nodes[0].ID[1:])
	if p.samePorts() {
		number = 1
	}
	return n - portsPerNode*number - service, err
}

func (p *Pool) samePorts() bool { return exists(filepath.Join(p.Dir, portsFile)) }

// options returns the options of Init that an additional node needs.
func (p *Pool) options() (o Options, hash string, err error) {
	c, err := p.Nodes[0].Load(nil)
	if err != nil {
		return o, "", err
	}
	o = Options{Nodes: len(p.Nodes), Domain: c.Domain, PoolURI: c.PoolURI, Demo: c.Demo, SamePorts: p.samePorts()}
	o.NoSIP, o.PlainSIP = !c.HasSIP(), c.ExposesPlainSIP()
	if o.Names, err = p.names(); err != nil {
		return o, "", err
	}
	if o.BasePort, err = p.BasePort(); err != nil {
		return o, "", err
	}
	for _, cr := range c.Admin.Credentials {
		if cr.Name == AdminName {
			hash = cr.SHA256
		}
	}
	if hash == "" {
		return o, "", fmt.Errorf("%s has no admin credential with the name %s, which a new node gets too; add it", p.Nodes[0].Config, AdminName)
	}
	return o, hash, nil
}
