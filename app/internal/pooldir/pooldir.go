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
//	DIR/other-nodes          addresses of nodes that the pool has, and this directory lacks
//	DIR/timeline             the newest timeline that a command has seen on the pool's nodes
//	DIR/n1/parley.yaml       configuration of node n1
//	DIR/n1/ca.pem, cert.pem, key.pem, pool.key
//	                         certificates and keys of node n1
//	DIR/n1/data              data of node n1, made by the node
//	DIR/n5/removed           exists if node n5 has left the pool
//	DIR/compliance           files of the demo feed; on several machines it is DIR/NODE/compliance
//
// The directory of `parley init` is the pool's directory and that of node n1 at once, so there is nothing to copy: it
// has DIR/parley.yaml, DIR/cert.pem and DIR/data instead of DIR/n1. Added nodes have their directories in it as above.
package pooldir

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/pki"
	"parley/internal/admin/adminapi"
	"parley/internal/base/class"
	"parley/internal/base/durable"
	"parley/internal/storage/destination"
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

// MaxNodes is the maximum size of a pool. Nodes that have left it do not count.
const MaxNodes = adminapi.MaxNodes

// maxVoters limits the voters. Each voter makes commits wait for more disks, and five already survive two losses.
const maxVoters = 5

// PlainSIPHelp describes the option of the commands that sets Options.PlainSIP.
const PlainSIPHelp = "also accept SIP without TLS from other machines; its messages are not encrypted"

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
	// Trial: the pool is a trial copy, and its certificates say so.
	Trial bool
	// NoSIP: the nodes do not listen for SIP clients.
	NoSIP bool
	// PlainSIP: the nodes accept SIP without TLS even if other machines can reach them.
	PlainSIP bool
	// Server has the further settings of a pool that began with `parley init`.
	Server Server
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
	files, err := poolFiles(o, now)
	if err != nil {
		return nil, err
	}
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
		if err := markArchives(c); err != nil {
			return nil, err
		}
	}
	return p, nil
}

// markArchives marks the directories of the feeds in a new configuration. Only a demo has one.
func markArchives(c config.Config) error {
	for _, feed := range c.Feeds {
		if err := (destination.Place{Dir: feed.Dir}).Mark(context.Background(), 0o750); err != nil {
			return err
		}
	}
	return nil
}

// poolFiles creates the keys of a new pool, and returns its files in the order in which they are written.
func poolFiles(o Options, now time.Time) ([]file, error) {
	ca, err := newAuthority(o, now)
	if err == nil && o.Trial {
		ca, err = ca.AsTrial()
	}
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
		files = append(files, o.Server.filesOf(node)...)
	}
	return append(files, file{CAFile, 0o644, ca.CertPEM()}), nil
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

// write replaces the file all at once, and returns when it is on the disk.
func (f file) write(dir string) error {
	name := filepath.Join(dir, f.name)
	if err := durable.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}
	tmp := name + ".tmp"
	if err := os.Remove(tmp); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err // the old file may have another mode
	}
	if err := os.WriteFile(tmp, f.data, f.mode); err != nil {
		return err
	}
	if err := os.Chmod(tmp, f.mode); err != nil { // a strict umask would shut out a service
		return err
	}
	if err := keepOwner(name, tmp); err != nil {
		return err
	}
	if err := durable.Sync(tmp); err != nil {
		return err
	}
	if err := os.Rename(tmp, name); err != nil {
		return err
	}
	return durable.Sync(filepath.Dir(name))
}

// keepOwner gives a replacement the owner of the old file,
// so that a service can still read a key that root has renewed.
func keepOwner(old, replacement string) error {
	if os.Geteuid() != 0 {
		return nil
	}
	info, err := os.Stat(old)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	owner, ok := info.Sys().(*syscall.Stat_t)
	if !ok || owner.Uid == 0 {
		return nil
	}
	return os.Lchown(replacement, int(owner.Uid), int(owner.Gid))
}

func nodeName(i int) string { return "n" + strconv.Itoa(i) }

func isNode(name string) bool {
	i, err := strconv.Atoi(strings.TrimPrefix(name, "n"))
	return err == nil && i >= 1 && nodeName(i) == name
}
