package setup

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"parley/app/internal/config"
	"parley/app/internal/pooldir"
	"parley/internal/text/userinput"
)

// oldServer is the configuration that a restored server replaces.
type oldServer struct {
	config.Config
	file string
	text string
	mode fs.FileMode
}

// readOldServer returns nil if a directory has no configuration. It refuses one that it cannot carry over whole.
func readOldServer(dir string) (*oldServer, error) {
	file := filepath.Join(dir, pooldir.ConfigFile)
	info, err := os.Stat(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	old := &oldServer{file: file, mode: info.Mode().Perm()}
	if old.Config, err = config.Load(config.Sources{File: file}); err == nil {
		old.text, err = userinput.File(file)
	}
	if err == nil {
		_, err = config.Edit(old.text, nil)
	}
	if err != nil {
		return nil, fmt.Errorf("the old settings cannot be carried over: %w. "+
			"Correct %s, or rename it to restore without its settings", err, file)
	}
	return old, nil
}

// checkDomain refuses to give the data of one pool the settings of another, such as its backup directory.
func (old *oldServer) checkDomain(restored string) error {
	if old == nil || old.Domain == restored {
		return nil
	}
	return fmt.Errorf("%s is for the domain %s, but the restored pool has %s; give the backup of this server, "+
		"or rename that file to restore without its settings", old.file, old.Domain, restored)
}

// checkWorksWithoutSIP refuses to take the SIP listeners from a configuration that would not start without them.
func (old *oldServer) checkWorksWithoutSIP() error {
	isProxied := slices.Contains(old.ProxyProtocol, "sip") || slices.Contains(old.ProxyProtocol, "sips")
	if isProxied || len(old.SIP.FrontEnds) > 0 {
		return fmt.Errorf("--no-sip: first remove sip.front_ends from %s, and sip and sips from its proxy_protocol",
			old.file)
	}
	return nil
}

// localBackupDir returns the directory of the scheduled backups, or nothing if there is none.
func (old *oldServer) localBackupDir() string {
	if old.Backup.S3.Endpoint != "" {
		return ""
	}
	return old.Backup.Dir
}

// fillIn gives the options that were not typed the values of the old server.
func (old *oldServer) fillIn(o *options) {
	o.host = cmp.Or(o.host, old.Host)
	if !o.restore.Trial {
		o.backupDir = cmp.Or(o.backupDir, old.localBackupDir())
	}
	oldBase := pooldir.BasePortOf(portOf(old.Listen.Peer))
	if !o.typed["base-port"] && oldBase > 0 {
		o.basePort = oldBase
	}
	followsBase := pooldir.Options{BasePort: oldBase}.HTTPSPort() == strconv.Itoa(portOf(old.Listen.HTTPS))
	if !o.typed["https-port"] && !(followsBase && o.typed["base-port"]) {
		o.httpsPort = portOf(old.Listen.HTTPS)
	}
}

// portOf returns the port of an address, or 0.
func portOf(addr string) int {
	_, text, _ := net.SplitHostPort(addr)
	port, _ := strconv.Atoi(text)
	return port
}

// changes are new values for keys of the old configuration. nil removes a key.
type changes map[string]any

// changesForPool returns the settings that make the old server a node of the restored pool. fresh is that node.
func (old *oldServer) changesForPool(fresh *config.Config) changes {
	var peers, credentials []map[string]any
	for _, peer := range fresh.Peers {
		item := map[string]any{"id": peer.ID, "addr": peer.Addr}
		if peer.Standby {
			item["standby"] = true
		}
		peers = append(peers, item)
	}
	isAdmin := func(c config.Credential) bool { return c.Name == pooldir.AdminName }
	kept := slices.DeleteFunc(slices.Clone(old.Admin.Credentials), isAdmin)
	if i := slices.IndexFunc(fresh.Admin.Credentials, isAdmin); i >= 0 {
		kept = slices.Insert(kept, 0, fresh.Admin.Credentials[i])
	}
	for _, c := range kept {
		item := map[string]any{"name": c.Name, "sha256": c.SHA256}
		if c.SHA256File != "" && !isAdmin(c) {
			item = map[string]any{"name": c.Name, "sha256_file": c.SHA256File}
		}
		credentials = append(credentials, item)
	}
	return changes{
		"node": fresh.Node, "pool_uri": fresh.PoolURI, "peers": peers, "pool_exists": true,
		"tls.ca": pooldir.CAFile, "tls.cert": filepath.Base(fresh.TLS.Cert), "tls.key": filepath.Base(fresh.TLS.Key),
		"signing_key": pooldir.SignFile, "admin.credentials": credentials,
	}
}

// changesForAddress returns the settings that follow from the host and the listeners that the restore has chosen.
// Only the ports of the keys for which isNewPort returns true replace the old ones.
func (old *oldServer) changesForAddress(host string, chosen []config.Listener, isNewPort func(string) bool) changes {
	out, values := changes{}, old.Values()
	moved := host != old.Host
	if moved {
		out["host"] = host
	}
	for _, l := range old.withPlainSIP(chosen) {
		address, port, err := net.SplitHostPort(values[l.Key])
		if err != nil { // the service is switched off
			continue
		}
		newAddress, newPort, _ := net.SplitHostPort(l.Addr)
		if moved && address != "" && l.Key != "listen.ops" {
			address = newAddress
		}
		if isNewPort(l.Key) {
			port = newPort
		}
		if addr := net.JoinHostPort(address, port); addr != values[l.Key] {
			out[l.Key] = addr
		}
	}
	return out
}

// withPlainSIP adds the listener for SIP without TLS that a new server lacks, so that the old server's moves with the
// others. It stays on loopback if it was there.
func (old *oldServer) withPlainSIP(chosen []config.Listener) []config.Listener {
	secure := addrOf(chosen, "listen.sips")
	if secure == "" || addrOf(chosen, "listen.sip") != "" {
		return chosen
	}
	address, _, _ := net.SplitHostPort(secure)
	if !old.ExposesPlainSIP() {
		address = "127.0.0.1"
	}
	plain := config.Listener{Key: "listen.sip", Addr: net.JoinHostPort(address, strconv.Itoa(portOf(secure)-1))}
	return append(slices.Clone(chosen), plain)
}

// addrOf returns the address of the listener with a key, or nothing.
func addrOf(listeners []config.Listener, key string) string {
	for _, l := range listeners {
		if l.Key == key {
			return l.Addr
		}
	}
	return ""
}

// changesForOptions returns the settings of a single server in which the options differ from the old configuration.
func (old *oldServer) changesForOptions(o *options, p *plan) changes {
	out := old.changesForAddress(p.host, p.pool.Listeners(), func(key string) bool {
		return o.typed["base-port"] || key == "listen.https" || key == "listen.peer"
	})
	if p.trial || old.PageURL() == publicURL(old.Host, strconv.Itoa(portOf(old.Listen.HTTPS))) {
		out["public_url"] = p.pool.Server.PublicURL // any other is that of a proxy
	}
	if o.noSIP && old.HasSIP() {
		out["listen.sip"], out["listen.sips"] = nil, nil
	}
	if o.plainSIP && !old.ExposesPlainSIP() {
		out["listen.sip"] = addrOf(p.pool.Listeners(), "listen.sip")
	}
	switch acme := p.pool.Server.ACME; {
	case p.certFile != "":
		out["tls.acme"], out["tls.public_cert"], out["tls.public_key"] = nil, pooldir.PublicCertFile,
			pooldir.PublicKeyFile
	case acme.Directory != "":
		out["tls.public_cert"], out["tls.public_key"] = nil, nil
		out["tls.acme.directory"], out["tls.acme.names"] = acme.Directory, acme.Names
		if acme.Email != "" {
			out["tls.acme.email"] = acme.Email
		}
	case p.host != old.Host && slices.Contains(old.TLS.ACME.Names, old.Host) && !p.trial:
		out["tls.acme.names"] = withNewHost(old.TLS.ACME.Names, old.Host, p.host)
	}
	if p.backupDir != "" && p.backupDir != old.localBackupDir() {
		out["backup.dir"], out["backup.s3"] = p.backupDir, nil
	}
	if old.getsPassphrase(o, p) {
		out["backup.passphrase_file"] = pooldir.PassphraseFile
	}
	return out
}

// getsPassphrase reports whether the new backups use the passphrase of the plan, instead of what the old server did.
func (old *oldServer) getsPassphrase(o *options, p *plan) bool {
	if p.trial || len(old.Backup.Recipients) > 0 {
		return false
	}
	if old.Backup.Scheduled() {
		return o.restore.PassphraseFile != ""
	}
	return p.backupDir != ""
}

// withNewHost returns names that begin with the new host, and lack the old one.
func withNewHost(names []string, oldHost, newHost string) []string {
	isHost := func(name string) bool { return name == oldHost || name == newHost }
	return append([]string{newHost}, slices.DeleteFunc(slices.Clone(names), isHost)...)
}

// listeners returns the addresses on which the server listens after some changes.
func (old *oldServer) listeners(changed changes) []config.Listener {
	all := slices.DeleteFunc(old.Listeners(), func(l config.Listener) bool {
		value, isChanged := changed[l.Key]
		return isChanged && value == nil
	})
	for i := range all {
		if addr, ok := changed[all[i].Key].(string); ok {
			all[i].Addr = addr
		}
	}
	return all
}

// carriedSections returns the top-level keys in which the old server has settings that were carried over.
func (old *oldServer) carriedSections(changed changes) []string {
	defaults := config.Default()
	keys := config.KeysToCarry(old.Values(), defaults.Values())
	return topLevel(slices.DeleteFunc(keys, changed.cover))
}

// cover reports whether a key, or a section above it, is changed.
func (c changes) cover(key string) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(c)), func(changed string) bool {
		return config.Outer(key) == changed || strings.HasPrefix(key, changed+".")
	})
}

// topLevel returns the first words of sorted keys, each once.
func topLevel(keys []string) (words []string) {
	for _, key := range keys {
		word, _, _ := strings.Cut(key, ".")
		words = append(words, word)
	}
	return slices.Compact(words)
}
