package pooldir

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"

	"parley/app/internal/config"
)

// comparisonKey lets secrets be compared within this process. What it yields is never printed or stored.
var comparisonKey = []byte("pooldir")

// carryToAdded gives a new node the pool-wide settings of the first one, and copies the files that they name from that
// node's directory. The node's configuration has the name UnfinishedFile. carryToAdded returns what is left to do.
func (p *Pool) carryToAdded(n Node) (toDo []string, err error) {
	first, err := p.Nodes[0].Load(nil)
	if err != nil {
		return nil, err
	}
	added, err := n.Load(nil)
	if err != nil {
		return nil, err
	}
	keys := config.KeysToCarry(first.PoolWide(comparisonKey), added.PoolWide(comparisonKey))
	keys = slices.DeleteFunc(keys, func(key string) bool { return p.isOnlyForFirst(key, &first, &added) })
	values := first.Values()
	for _, key := range slices.Sorted(maps.Keys(values)) {
		path := values[key]
		scope := config.ScopeOf(key)
		isPath := (scope == config.Presence || scope == config.SecretFile) && filepath.IsAbs(path)
		if !isPath || !slices.Contains(keys, config.Outer(key)) {
			continue
		}
		var copied bool
		if values[key], copied, err = p.carryPath(path, filepath.Dir(n.Config)); err != nil {
			return nil, fmt.Errorf("%s: %w", key, err)
		}
		if !copied && filepath.IsAbs(values[key]) && added.Host != first.Host {
			toDo = append(toDo, fmt.Sprintf("%s: the machine of %s needs %s, which was not copied", key, n.ID, path))
		}
	}
	text, err := os.ReadFile(n.Config)
	if err != nil {
		return nil, err
	}
	if text, err = config.WithSettings(text, values, keys, first.Node); err != nil {
		return nil, err
	}
	return toDo, file{filepath.Base(n.Config), 0o644, text}.write(filepath.Dir(n.Config))
}

// isOnlyForFirst reports whether the first node's value of a key cannot work on an added node.
func (p *Pool) isOnlyForFirst(key string, first, added *config.Config) bool {
	switch key {
	case "sip.kerberos_keytab": // it has the key of one host
		return true
	case "listen.admin":
		return !p.canListen(added, first.Listen.Admin)
	case "tls.acme.http":
		return first.TLS.ACME.HTTP != "" && !p.canListen(added, first.TLS.ACME.HTTP)
	}
	return false
}

// canListen reports whether an address of the first node is free on the machine of an added one.
func (p *Pool) canListen(added *config.Config, addr string) bool {
	host, _, err := net.SplitHostPort(addr)
	onEveryMachine := err == nil && (host == "" || net.ParseIP(host).IsUnspecified() || loopback(host))
	sharesMachine := slices.ContainsFunc(p.Nodes, func(n Node) bool {
		c, err := n.Load(nil)
		return err != nil || c.Host == added.Host
	})
	return onEveryMachine && !sharesMachine && !loopback(added.Host)
}

// carryPath returns how the node in the directory to names a path of the first node. It copies a file that is in the
// first node's own directory.
func (p *Pool) carryPath(path, to string) (name string, copied bool, err error) {
	inPool, err := filepath.Rel(p.Dir, path)
	if err != nil || !filepath.IsLocal(inPool) {
		return path, false, err
	}
	if name, err = filepath.Rel(filepath.Dir(p.Nodes[0].Config), path); err != nil {
		return "", false, err
	}
	info, err := os.Stat(path)
	switch {
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return "", false, err
	case err == nil && info.Mode().IsRegular() && filepath.IsLocal(name):
		data, err := os.ReadFile(path)
		if err != nil {
			return "", false, err
		}
		return name, true, file{name, info.Mode().Perm(), data}.write(to)
	case p.Nodes[0].Config == filepath.Join(p.Dir, ConfigFile): // the added node's directory is one level deeper
		return path, false, nil
	}
	return name, false, nil
}
