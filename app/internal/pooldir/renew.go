package pooldir

import (
	"cmp"
	"crypto/x509"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/pki"
)

// Renewed is a node with a new certificate.
type Renewed struct {
	Node  string    `json:"node"`
	Host  string    `json:"host,omitempty"` // machine to which the files must be copied; empty: the node runs from this directory
	Files []string  `json:"files"`          // the new files
	Until time.Time `json:"not_after"`
}

// Renew gives every node, or only the named ones, a new key and a series of certificates up to the end of the authority. The authority
// keeps its key, so nodes with old and new files trust each other as long as the old ones are valid.
// If all nodes have moved, their configurations get the new addresses.
func (p *Pool) Renew(now time.Time, nodes ...string) ([]Renewed, error) {
	return p.RenewUntil(now, time.Time{}, nodes...)
}

// RenewUntil is Renew with certificates that end at a time of the caller's choice, for drills.
func (p *Pool) RenewUntil(now, until time.Time, nodes ...string) (out []Renewed, err error) {
	further, err := p.names()
	if err != nil {
		return nil, err
	}
	chosen := slices.DeleteFunc(slices.Clone(p.Nodes), func(n Node) bool { return len(nodes) > 0 && !slices.Contains(nodes, n.ID) })
	configs, names := make([]config.Config, len(chosen)), make([][]string, len(chosen))
	for i, n := range chosen {
		c, err := n.Load(nil)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", n.ID, err)
		}
		configs[i], names[i] = c, append(certNames(c.Domain, c.Node, c.Host, further), namesIn(c.TLS.Cert, c.Node)...)
	}
	before, _ := os.ReadFile(p.CA()) // authority reports an error, with advice
	ca, err := p.authority(slices.Concat(names...), now)
	if err != nil {
		return nil, err
	}
	after, err := os.ReadFile(p.CA())
	if err != nil {
		return nil, err
	}
	moved := false
	if len(nodes) == 0 {
		if moved, err = p.updatePeers(); err != nil {
			return nil, err
		}
	}
	for i, n := range chosen {
		r, err := renewNode(n, &configs[i], ca, names[i], now, cmp.Or(until, ca.NotAfter()))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", n.ID, err)
		}
		if filepath.Dir(n.Config) == p.Dir { // the node of `parley init` runs from this directory
			r.Host = ""
			if string(after) != string(before) { // renewNode has found the new file in place
				r.Files = slices.Insert(r.Files, 0, p.CA())
			}
		}
		if moved {
			r.Files = append(r.Files, n.Config)
		}
		out = append(out, r)
	}
	return out, nil
}

func renewNode(n Node, c *config.Config, ca *pki.CA, names []string, now, until time.Time) (Renewed, error) {
	r := Renewed{Node: n.ID}
	if c.Host != "" && !loopback(c.Host) {
		r.Host = c.Host
	}
	dir := filepath.Dir(n.Config)
	for _, f := range []string{c.TLS.CA, c.TLS.Cert, c.TLS.Key} {
		if rel, err := filepath.Rel(dir, f); err != nil || strings.HasPrefix(rel, "..") {
			return r, fmt.Errorf("%s is outside %s, and this command writes only there; renew this file yourself", f, dir)
		}
	}
	cert, key, err := ca.IssueSeries(c.Node, names, now, until)
	if err != nil {
		return r, err
	}
	roots, err := ca.Replace(c.TLS.CA)
	if err != nil {
		return r, err
	}
	files := []file{{c.TLS.Cert, 0o644, cert}, {c.TLS.Key, 0o600, key}}
	if c.TLS.Cert == c.TLS.Key {
		files = []file{{c.TLS.Key, 0o600, append(cert, key...)}}
	}
	if old, _ := os.ReadFile(c.TLS.CA); string(old) != string(roots) {
		files = append([]file{{c.TLS.CA, 0o644, roots}}, files...)
	}
	for _, f := range files {
		if err := (file{filepath.Base(f.name), f.mode, f.data}).write(filepath.Dir(f.name)); err != nil {
			return r, err
		}
		r.Files = append(r.Files, f.name)
	}
	r.Until = until.UTC().Truncate(time.Second)
	return r, nil
}

// namesIn returns the names in the old certificate of a node, because an operator may have added some. A file that is missing or
// damaged has none: renewing repairs it.
func namesIn(file, node string) (names []string) {
	certs, _ := pki.ReadCertificates(file)
	if i := slices.IndexFunc(certs, func(c *x509.Certificate) bool { return c.Subject.CommonName == node }); i >= 0 {
		names = certs[i].DNSNames
		for _, ip := range certs[i].IPAddresses {
			names = append(names, ip.String())
		}
	}
	return names
}
