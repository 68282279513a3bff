package pooldir

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"parley/internal/base/class"
)

// otherNodesFile has a line "NODE HOST:PORT" for each node of the pool whose configuration the directory lacks.
const otherNodesFile = "other-nodes"

const timelineFile = "timeline"

// OpenForClient is Open for a caller that needs only the CA and the addresses of nodes. It also accepts the directory
// of one node, such as /etc/parley on a node's machine.
func OpenForClient(dir string) (*Pool, error) {
	p, err := Open(dir)
	if errors.Is(err, ErrNoPool) && isNodeDir(dir) {
		return openNodeDir(dir)
	}
	if err == nil && len(p.Nodes) == 1 && p.isAlsoFirstNodeDir() {
		// With a copy of the administrator's token, the directory of any node looks like that of the first.
		if own, err := openNodeDir(dir); err == nil && own.Nodes[0].ID != firstNode {
			return own, nil
		}
	}
	return p, err
}

func openNodeDir(dir string) (*Pool, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	node := Node{Config: filepath.Join(dir, ConfigFile)}
	c, err := node.Load(nil)
	if err != nil {
		return nil, err
	}
	node.ID = c.Node
	return &Pool{Dir: dir, Nodes: []Node{node}, OneNode: true}, nil
}

func isNodeDir(dir string) bool {
	return exists(filepath.Join(dir, ConfigFile)) && exists(filepath.Join(dir, CAFile)) &&
		!exists(filepath.Join(dir, TokenFile))
}

func onlyOneNode(dir string) error {
	return class.Errorf(ErrNoPool, "%s has the files of one node, and this command needs those of the whole pool; "+
		"run it on the machine where `parley init` or `parley pool init` ran, with the directory written there", dir)
}

// OtherNodes returns the addresses that RememberNodes has stored, by node.
func (p *Pool) OtherNodes() (map[string]string, error) {
	text, err := os.ReadFile(filepath.Join(p.Dir, otherNodesFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	addresses := map[string]string{}
	for line := range strings.Lines(string(text)) {
		if fields := strings.Fields(line); len(fields) == 2 && !p.configures(fields[0]) {
			addresses[fields[0]] = fields[1]
		}
	}
	return addresses, nil
}

// RememberNodes stores the admin API addresses of the nodes whose configuration the directory lacks, as a copy does
// that was made before the pool grew. members has all nodes of the pool; an empty address keeps the stored one.
func (p *Pool) RememberNodes(members map[string]string) error {
	stored, err := p.OtherNodes()
	if err != nil {
		return err
	}
	others := map[string]string{}
	for node, address := range members {
		if address == "" {
			address = stored[node]
		}
		if address != "" && !p.configures(node) {
			others[node] = address
		}
	}
	if maps.Equal(others, stored) {
		return nil
	}
	var text strings.Builder
	for _, node := range slices.Sorted(maps.Keys(others)) {
		text.WriteString(node + " " + others[node] + "\n")
	}
	return file{otherNodesFile, 0o644, []byte(text.String())}.write(p.Dir)
}

// TimelineFile returns the file with the newest timeline that a command has seen on the pool's nodes.
func (p *Pool) TimelineFile() string { return filepath.Join(p.Dir, timelineFile) }

// Timeline returns what RememberTimeline has stored, or 0.
func (p *Pool) Timeline() (uint64, error) {
	text, err := os.ReadFile(p.TimelineFile())
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	timeline, err := strconv.ParseUint(strings.TrimSpace(string(text)), 10, 64)
	if err != nil {
		return 0, fmt.Errorf("%s does not contain the number of a timeline; delete the file", p.TimelineFile())
	}
	return timeline, nil
}

// RememberTimeline stores the pool's timeline, so that commands avoid the nodes that a recovery left out even while
// only those answer.
func (p *Pool) RememberTimeline(timeline uint64) error {
	return file{timelineFile, 0o644, fmt.Appendln(nil, timeline)}.write(p.Dir)
}

// configures reports whether the directory has the configuration of a node, even of a removed one.
func (p *Pool) configures(id string) bool {
	return p.Has(id) || slices.ContainsFunc(p.Nodes, func(n Node) bool { return n.ID == id })
}
