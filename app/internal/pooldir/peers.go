package pooldir

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"parley/app/internal/config"
)

// peers returns all nodes with their present addresses. apart says that no configuration has any of these in its list of peers. Then
// nodes that have all moved do not find each other. A single node that has moved needs no list: the others are where they were.
func (p *Pool) peers() (now []config.Peer, apart bool, err error) {
	var listed []config.Peer
	var sites []string
	for _, n := range p.Nodes {
		c, err := n.Load(nil)
		if err != nil {
			return nil, false, err
		}
		if c.Host == "" { // its address is not in its configuration
			return nil, false, nil
		}
		now = append(now, config.Peer{ID: c.Node, Addr: c.Reached(c.Listen.Peer), Standby: true})
		listed, sites = append(listed, c.Peers...), append(sites, c.Site)
	}
	for _, i := range voters(sites) {
		now[i].Standby = false
	}
	known := slices.ContainsFunc(listed, func(l config.Peer) bool {
		return slices.ContainsFunc(now, func(n config.Peer) bool { return n.ID == l.ID && n.Addr == l.Addr })
	})
	return now, len(now) > 1 && !known, nil
}

// updatePeers writes the present addresses of all nodes into every configuration, if no configuration has any of them.
func (p *Pool) updatePeers() (written bool, err error) {
	now, apart, err := p.peers()
	if err != nil || !apart {
		return false, err
	}
	for _, n := range p.Nodes {
		before, err := os.ReadFile(n.Config)
		if err != nil {
			return false, err
		}
		info, err := os.Stat(n.Config)
		if err != nil {
			return false, err
		}
		write := func(text []byte) error {
			return file{ConfigFile, info.Mode().Perm(), text}.write(filepath.Dir(n.Config))
		}
		if err := write(withPeers(before, now)); err != nil {
			return false, err
		}
		if c, err := n.Load(nil); err != nil || !slices.Equal(c.Peers, now) {
			return false, errors.Join(fmt.Errorf("%s: this command cannot write the new addresses; add them yourself: %s", n.Config, onOneLine(now)), write(before))
		}
	}
	return true, nil
}

// onOneLine is peersText for an error, which is printed as one line.
func onOneLine(peers []config.Peer) string {
	var all []string
	for _, p := range peers {
		one := fmt.Sprintf("{id: %s, addr: %q", p.ID, p.Addr)
		if p.Standby {
			one += ", standby: true"
		}
		all = append(all, one+"}")
	}
	return "peers: [" + strings.Join(all, ", ") + "]"
}

func peersText(peers []config.Peer) string {
	var b bytes.Buffer
	if err := configTmpl.ExecuteTemplate(&b, "peers", peers); err != nil {
		panic(err) // cannot happen: the template and its data are fixed
	}
	return b.String() + "\n"
}

// withPeers replaces the list of peers in a configuration, or adds it.
func withPeers(text []byte, peers []config.Peer) []byte {
	var out strings.Builder
	inside, done := false, false
	for line := range strings.Lines(string(text)) {
		switch {
		case strings.HasPrefix(line, "peers:"):
			inside, done = true, true
			out.WriteString(peersText(peers))
		case inside && strings.ContainsAny(line[:1], " \t-"): // the old list
		default:
			inside = inside && strings.ContainsAny(line[:1], "#\r\n")
			out.WriteString(line)
		}
	}
	if !done {
		if s := out.String(); s != "" && !strings.HasSuffix(s, "\n") {
			out.WriteString("\n")
		}
		out.WriteString(peersText(peers))
	}
	return []byte(out.String())
}
