// Package pooldir writes and reads the directory that holds a pool's configuration files and keys, for `parley pool
// init` and `parley sandbox`. If the pool is on several machines, the administrator keeps this directory and copies the
// directory of each node, such as DIR/n1, to the node's machine. The configuration files use relative paths, so they
// need no change there.
//
//	DIR/ca.pem, ca.key       certificate of the pool's own authority, and its key
//	DIR/admin.token          credential of the administrator
//	DIR/pool.key, pool.vkey  key that signs checkpoints of the log, and its public half, which auditors get
//	DIR/names                further names in the certificates of all nodes, one a line
//	DIR/same-ports           exists if all nodes have the same ports
//	DIR/n1/parley.yaml       configuration of node n1
//	DIR/n1/ca.pem, cert.pem, key.pem, pool.key
//	                         certificates and keys of node n1
//	DIR/n1/data              data of node n1, made by the node
//	DIR/n5/removed           exists if node n5 has left the pool
//	DIR/compliance           files of the demo feed; on several machines it is DIR/NODE/compliance
package pooldir

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"text/template"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/pki"
	"parley/internal/base/class"
)

// Names of the files.
const (
	CAFile     = "ca.pem"
	caKeyFile  = "ca.key"
	TokenFile  = "admin.token"
	ConfigFile = "parley.yaml"
	SignFile   = "pool.key"
	VerifyFile = "pool.vkey"
	markerFile = "removed"
	namesFile  = "names"
	portsFile  = "same-ports"
	// AdminName is the administrator that Init makes.
	AdminName = "admin"
)

// MaxNodes is the maximum size of a pool: Microsoft's server allows four active and four standby nodes.
const MaxNodes = 8

// maxVoters limits the voters. Each voter makes commits wait for more disks, and five already survive two losses.
const maxVoters = 5

// Options say what Init writes.
type Options struct {
	Nodes      int
	Domain     string
	BasePort   int
	Demo       bool
	DemoAdmins bool
	// Hosts are the machines of the nodes, starting with n1, in the form that config.ParseHost returns. None: all
	// nodes are on this machine and can only be reached from it.
	Hosts []string
	// Names are further names for the certificates of all nodes, in the form that ParseNames returns.
	Names []string
	// SamePorts: all nodes have the ports of n1. Each needs a host of its own.
	SamePorts bool
	// Sites has the site of each node by its name, or of none.
	Sites map[string]string
	// PoolURI is the SIP URI of the pool; empty: sip:parley@ and the domain.
	PoolURI string
	// Exists: the nodes get the data of a pool, and never form a new one.
	Exists bool
}

// host returns the machine of node i, or nothing for this machine.
func (o Options) host(i int) string {
	if i > len(o.Hosts) {
		return ""
	}
	return o.Hosts[i-1]
}

// The port of a service is base + 10 i + one of these offsets, for node i.
const (
	portSIP = iota
	portSIPS
	portHTTPS
	portPeer
	portOps
	portsPerNode = 10
)

// Check returns why the options cannot be used.
func (o Options) Check() error {
	if o.Nodes < 1 || o.Nodes > MaxNodes {
		return fmt.Errorf("a pool cannot begin with %d nodes; use 1 to %d", o.Nodes, MaxNodes)
	}
	if !config.ValidDomain(o.Domain) {
		return fmt.Errorf("%q is not a lower-case domain name", o.Domain)
	}
	if top := o.BasePort + portsPerNode*o.Nodes + portOps; o.BasePort < 1 || top > 65535 {
		return fmt.Errorf("base port %d is out of range; use 1024 to %d", o.BasePort, 65535-portsPerNode*o.Nodes-portOps)
	}
	return cmp.Or(checkHosts(o), checkSites(o))
}

func checkHosts(o Options) error {
	if len(o.Hosts) == 0 {
		if o.SamePorts {
			return errors.New("nodes on one machine cannot have the same ports; give --host once for each node")
		}
		return nil
	}
	if len(o.Hosts) != o.Nodes {
		return fmt.Errorf("there are %d nodes, but addresses for %d; give --host once for each node", o.Nodes, len(o.Hosts))
	}
	for i, h := range o.Hosts {
		if _, err := config.ParseHost(h); err != nil {
			return fmt.Errorf("host of %s: %w", nodeName(i+1), err)
		}
		if first := slices.Index(o.Hosts, h); o.SamePorts && first < i {
			return fmt.Errorf("%s and %s are both on %s, so they cannot have the same ports", nodeName(first+1), nodeName(i+1), h)
		}
		if loopback(h) != loopback(o.Hosts[0]) {
			if !loopback(h) {
				i, h = 0, o.Hosts[0]
			}
			return fmt.Errorf("host of %s: %s is a loopback address; give one that the other machines can reach", nodeName(i+1), h)
		}
	}
	return nil
}

func loopback(host string) bool { return config.IsLoopback(net.JoinHostPort(host, "0")) }

// Voters returns how many of n nodes are voters. Four voters survive one loss, like three, so for an even number
// above two one node is a standby.
func Voters(n int) int {
	if n <= 2 {
		return n
	}
	return min(maxVoters, n-(n+1)%2)
}

// ErrExists says that the directory already has a pool.
var ErrExists = errors.New("the directory already has a pool")

// Init writes the directory of a new pool. It refuses a directory that already has one. ca.pem is written last: after
// a crash it is missing, and the next Init finishes the directory.
func Init(dir string, o Options, now time.Time) (*Pool, error) {
	if err := o.Check(); err != nil {
		return nil, err
	}
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	if _, err := os.Stat(filepath.Join(dir, CAFile)); err == nil {
		return nil, class.Errorf(ErrExists, "%s already has a pool; use another directory", dir)
	} else if !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if err := refuseStrangers(dir); err != nil {
		return nil, err
	}
	ca, err := newAuthority(o, now)
	if err != nil {
		return nil, err
	}
	token, hash := pki.NewToken()
	caKey, err := ca.KeyPEM()
	if err != nil {
		return nil, err
	}
	sign, verify, err := pki.NewSigningKey(o.Domain)
	if err != nil {
		return nil, err
	}
	files := []file{{caKeyFile, 0o600, caKey}, {TokenFile, 0o600, []byte(token + "\n")},
		{SignFile, 0o600, []byte(sign + "\n")}, {VerifyFile, 0o644, []byte(verify + "\n")}}
	if len(o.Names) > 0 {
		files = append(files, file{namesFile, 0o644, namesText(o.Names)})
	}
	if o.SamePorts {
		files = append(files, file{portsFile, 0o644, nil})
	}
	for i := 1; i <= o.Nodes; i++ {
		node := nodeName(i)
		cert, key, err := ca.IssueSeries(node, certNames(o.Domain, node, o.host(i), o.Names), now, ca.NotAfter())
		if err != nil {
			return nil, err
		}
		files = append(files,
			file{filepath.Join(node, CAFile), 0o644, ca.CertPEM()},
			file{filepath.Join(node, "cert.pem"), 0o644, cert},
			file{filepath.Join(node, "key.pem"), 0o600, key},
			file{filepath.Join(node, SignFile), 0o600, []byte(sign + "\n")},
			file{filepath.Join(node, ConfigFile), 0o644, nodeConfig(o, i, hash, true)},
		)
	}
	files = append(files, file{CAFile, 0o644, ca.CertPEM()})
	for _, f := range files {
		if err := f.write(dir); err != nil {
			return nil, err
		}
	}
	p, err := Open(dir)
	if err != nil {
		return nil, err
	}
	for _, n := range p.Nodes {
		c, err := n.Load(nil)
		if err != nil {
			return nil, err
		}
		if err := c.Check(now); err != nil {
			return nil, err
		}
	}
	return p, nil
}

// refuseStrangers returns an error if a directory has files that Init did not write.
func refuseStrangers(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	}
	for _, e := range entries {
		ours := []string{caKeyFile, TokenFile, SignFile, VerifyFile, namesFile, portsFile}
		if !slices.Contains(ours, e.Name()) && !isNode(e.Name()) {
			return fmt.Errorf("%s has other files (%s); use a new or an empty directory", dir, e.Name())
		}
		if exists(filepath.Join(dir, e.Name(), "data")) {
			return fmt.Errorf("%s has no %s, but the data of node %s; put the file back, or use another directory", dir, CAFile, e.Name())
		}
	}
	for _, e := range entries { // of an unfinished Init, which may have had other options
		if isNode(e.Name()) || e.Name() == namesFile || e.Name() == portsFile {
			if err := os.RemoveAll(filepath.Join(dir, e.Name())); err != nil {
				return err
			}
		}
	}
	return nil
}

type file struct {
	name string
	mode os.FileMode
	data []byte
}

func (f file) write(dir string) error {
	name := filepath.Join(dir, f.name)
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}
	tmp := name + ".tmp"
	if err := os.Remove(tmp); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err // the old file may have another mode
	}
	if err := os.WriteFile(tmp, f.data, f.mode); err != nil {
		return err
	}
	return os.Rename(tmp, name)
}

func nodeName(i int) string { return "n" + strconv.Itoa(i) }

func isNode(name string) bool {
	i, err := strconv.Atoi(strings.TrimPrefix(name, "n"))
	return err == nil && i >= 1 && nodeName(i) == name
}

var configTmpl = template.Must(template.New("").Parse(`# Configuration of node {{.Node}}. Every key: parley config reference. Check it: parley config check --config FILE.
# Paths are relative to this file.
node: {{.Node}}
data: data
domain: "{{.Domain}}"
pool_uri: "{{.URI}}"
{{- if .Demo}}
demo: true # adds users alice, bob, carol, dave and erin with the password "parley" when the pool forms
{{- if eq .Domain "contoso.test"}}
organisation: Contoso
{{- end}}
{{- end}}
{{- if .DemoAdmins}}
demo_admins: true # and olivia, an administrator, audrey, an auditor, and connie, a compliance officer
{{- end}}
{{- if .Host}}
host: "{{.Host}}" # where clients and the other nodes reach this machine
{{- end}}
{{- with index .Sites .Node}}
site: "{{.}}"
{{- end}}
listen:{{if .Wide}} # on every address of this machine; put one before the port to listen there only{{end}}
  sip: {{.Addr 0}} # TCP and UDP
  sips: {{.Addr 1}}
  https: {{.Addr 2}}
  peer: {{.Addr 3}}
  ops: {{.Addr 4}}
tls:
  ca: ca.pem
  cert: cert.pem
  key: key.pem
{{- if .Signs}}
signing_key: pool.key # signs checkpoints of the log; the auditor gets pool.vkey
{{- end}}
{{- if .Exists}}
pool_exists: true # the node never forms a new pool, so it does not start without data unless another node has it
{{- end}}
{{- if .Peers}}
{{template "peers" .Peers}}
{{- end}}
sip:
  loopback_without_challenge: {{and .Demo (not .Wide)}}
admin:
  credentials:
    - name: {{.Admin}}
      sha256: {{.Hash}}
{{- if .Demo}}
feeds:
  - {name: lyncxml, adapter: lyncxml, dir: {{if .Wide}}compliance{{else}}../compliance{{end}}, every: 5s}
{{- end}}
{{- define "peers"}}peers: # who forms the pool, and where to look for the nodes if all of them have moved (parley pool renew writes that)
{{- range .}}
  - {id: {{.ID}}, addr: "{{.Addr}}"{{if .Standby}}, standby: true{{end}}}
{{- end}}
{{- end}}
`))

type configData struct {
	Options
	Node, Admin, Hash string
	Signs             bool
	Peers             []config.Peer
	index             int
}

// URI returns the SIP URI of the pool.
func (d configData) URI() string { return cmp.Or(d.PoolURI, "sip:parley@"+d.Domain) }

// Host returns the machine of the node, or nothing if other machines cannot reach it.
func (d configData) Host() string { return d.host(d.index) }

// Wide reports whether the node can be reached from other machines.
func (d configData) Wide() bool { return d.Host() != "" && !loopback(d.Host()) }

// Addr returns the address on which a service of the node listens.
func (d configData) Addr(service int) string {
	if d.Wide() && service != portOps {
		return fmt.Sprintf("%q", ":"+port(d.Options, d.index, service))
	}
	if service == portOps && (d.Wide() || !d.SamePorts) { // on one machine, only their addresses tell the same ports apart
		return net.JoinHostPort("127.0.0.1", port(d.Options, d.index, service))
	}
	return address(d.Options, d.index, service)
}

func port(o Options, node, service int) string {
	if o.SamePorts {
		node = 1
	}
	return strconv.Itoa(o.BasePort + portsPerNode*node + service)
}

// address returns the address at which others reach a service.
func address(o Options, node, service int) string {
	return net.JoinHostPort(cmp.Or(o.host(node), "127.0.0.1"), port(o, node, service))
}

// nodeConfig returns the configuration of node i. A node that is not a founder lists no peers: it waits to be added.
func nodeConfig(o Options, i int, hash string, signs bool) []byte {
	d := configData{Options: o, Node: nodeName(i), Admin: AdminName, Hash: hash, Signs: signs, index: i}
	for p := 1; p <= o.Nodes && i <= o.Nodes; p++ {
		d.Peers = append(d.Peers, config.Peer{ID: nodeName(p), Addr: address(o, p, portPeer), Standby: !o.votes(p)})
	}
	var b bytes.Buffer
	if err := configTmpl.Execute(&b, d); err != nil {
		panic(err) // cannot happen: the template and its data are fixed
	}
	return b.Bytes()
}

// Pool is an open pool directory.
type Pool struct {
	Dir   string // absolute
	Nodes []Node // in the order of their numbers
	// Permitted are the names for which AddNode or Renew has written a new ca.pem, because the old one did not permit them.
	Permitted []string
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
func (p *Pool) Has(id string) bool { return isNode(id) && exists(filepath.Join(p.Dir, id, ConfigFile)) }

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
		return os.Remove(name)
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
	_, port, err := net.SplitHostPort(c.Listen.SIP)
	if err != nil {
		return 0, fmt.Errorf("%s: listen.sip: %w", p.Nodes[0].Config, err)
	}
	n, err := strconv.Atoi(port)
	if err != nil {
		return 0, fmt.Errorf("%s: listen.sip: %w", p.Nodes[0].Config, err)
	}
	number, err := strconv.Atoi(p.Nodes[0].ID[1:])
	if p.samePorts() {
		number = 1
	}
	return n - portsPerNode*number - portSIP, err
}

func (p *Pool) samePorts() bool { return exists(filepath.Join(p.Dir, portsFile)) }

// options returns the options of Init that an additional node needs.
func (p *Pool) options() (o Options, hash string, err error) {
	c, err := p.Nodes[0].Load(nil)
	if err != nil {
		return o, "", err
	}
	o = Options{Nodes: len(p.Nodes), Domain: c.Domain, PoolURI: c.PoolURI, Demo: c.Demo, SamePorts: p.samePorts()}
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

// NewSigningKey creates another key that can sign checkpoints. It appends the key to the directory's key file and to
// that of every node; the key is used after `parley pool key rotate`. It returns the public half and its file. After
// a crash only some nodes may have the key. The next call creates another key, and pool key list shows both.
func (p *Pool) NewSigningKey() (public, vkeyFile string, err error) {
	c, err := p.Nodes[0].Load(nil)
	if err != nil {
		return "", "", err
	}
	key, public, err := pki.NewSigningKey(c.Domain)
	if err != nil {
		return "", "", err
	}
	_, hash, _ := strings.Cut(public, "+")
	hash, _, _ = strings.Cut(hash, "+")
	vkey := file{"pool-" + hash + ".vkey", 0o644, []byte(public + "\n")}
	if err := vkey.write(p.Dir); err != nil {
		return "", "", err
	}
	return public, filepath.Join(p.Dir, vkey.name), p.AddSigningKey(key)
}

// AddSigningKey appends a private key to the directory's key file and to that of every node.
func (p *Pool) AddSigningKey(key string) error {
	names := []string{SignFile}
	for _, n := range p.Nodes {
		names = append(names, filepath.Join(n.ID, SignFile))
	}
	for _, name := range names {
		if err := AddSigningKey(filepath.Join(p.Dir, name), key); err != nil {
			return err
		}
	}
	return nil
}

// AddSigningKey appends a private key to a file, atomically.
func AddSigningKey(name, key string) error {
	b, err := os.ReadFile(name)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if len(b) > 0 && b[len(b)-1] != '\n' {
		b = append(b, '\n')
	}
	return file{filepath.Base(name), 0o600, append(b, key+"\n"...)}.write(filepath.Dir(name))
}
