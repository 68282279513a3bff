package pooldir

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/pki"
	"parley/internal/text/userinput"
)

// ParseNames returns further names for certificates in the form of config.ParseHost, each once.
func ParseNames(names []string) (out []string, err error) {
	for _, name := range names {
		host, err := config.ParseHost(name)
		if err != nil {
			return nil, err
		}
		if isNode(host) { // a node with that name in its certificate could answer for the other
			return nil, fmt.Errorf("%s is the name of a node", host)
		}
		if !slices.Contains(out, host) {
			out = append(out, host)
		}
	}
	return out, nil
}

func namesText(names []string) []byte { return []byte(strings.Join(names, "\n") + "\n") }

// names returns the further names that all nodes have.
func (p *Pool) names() ([]string, error) { return ReadNames(p.Dir) }

// ReadNames returns the further names that a pool's directory has for the certificates of all nodes.
func ReadNames(dir string) ([]string, error) {
	file := filepath.Join(dir, namesFile)
	text, err := userinput.File(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	names, err := ParseNames(strings.Fields(text))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	return names, nil
}

// AddNames notes further names for all certificates that are made from now on.
func (p *Pool) AddNames(more []string) error {
	if len(more) == 0 {
		return nil
	}
	names, err := p.names()
	if err == nil {
		names, err = ParseNames(append(names, more...))
	}
	if err != nil {
		return err
	}
	return file{namesFile, 0o644, namesText(names)}.write(p.Dir)
}

// certNames returns the names in the certificate of a node besides its own: the domain, the machine, a name in
// the domain for a machine with an IP address, and the further names of the pool.
func certNames(domain, node, host string, further []string) []string {
	names := []string{domain}
	if host != "" {
		names = append(names, host, node+"."+domain)
	}
	return append(names, further...)
}

// newAuthority returns the authority of a new pool, for its names and no others.
func newAuthority(o Options, now time.Time) (*pki.CA, error) {
	return pki.NewCA(o.Domain, now, slices.Concat(o.Hosts, o.Names, nodeNamesFrom(1))...)
}

// nodeNamesFrom returns the names of nodes that the authority permits at once. They last for many replacements,
// because each new ca.pem must be given to all clients.
func nodeNamesFrom(first int) (names []string) {
	for i := range 64 {
		names = append(names, nodeName(first+i))
	}
	return names
}

// authority loads the pool's authority with its key, to issue certificates for names. If that needs a new certificate of the
// authority, it writes that, and notes the names that the old one did not permit.
func (p *Pool) authority(names []string, now time.Time) (*pki.CA, error) {
	old, err := pki.LoadCA(p.CA(), filepath.Join(p.Dir, caKeyFile))
	if err != nil {
		return nil, err
	}
	ca, added, err := old.For(names, now)
	if err != nil || ca == old {
		return ca, err
	}
	if i := slices.IndexFunc(added, isNode); i >= 0 {
		number, err := strconv.Atoi(added[i][1:])
		if err != nil {
			return nil, err
		}
		if ca, _, err = ca.For(nodeNamesFrom(number), now); err != nil {
			return nil, err
		}
	}
	all, err := ca.Replace(p.CA())
	if err != nil {
		return nil, err
	}
	p.Permitted = append(p.Permitted, added...)
	return ca, file{CAFile, 0o644, all}.write(p.Dir)
}
