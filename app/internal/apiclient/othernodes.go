package apiclient

import (
	"fmt"
	"maps"
	"slices"

	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
)

// addOtherNodes adds the nodes that the directory knows only from the pool's status. server is as in Options.
func (c *Client) addOtherNodes(p *pooldir.Pool, server string) error {
	others, err := p.OtherNodes()
	if err != nil {
		return err
	}
	for _, node := range slices.Sorted(maps.Keys(others)) {
		c.addNode(node, "https://"+others[node], server)
	}
	if server == "" { // another server may belong to another pool
		c.directory = p
		if len(c.urls) > 1 {
			c.memory.stored, err = p.Timeline()
			c.memory.newest = c.memory.stored
		}
	}
	return err
}

// rememberNodes stores the members of the pool in its directory, so that commands find them while the nodes that the
// directory configures are down.
func (c *Client) rememberNodes(all []adminapi.NodeStatus) {
	members := map[string]string{}
	for _, n := range all {
		members[string(n.Node)] = n.API
	}
	_ = c.directory.RememberNodes(members) // a read-only directory must keep working
}

func noCredential(nodeDir string) error {
	return fmt.Errorf("%s has the files of one node, and no administrator's token. To administer from here, copy %s "+
		"from the machine where `parley init` or `parley pool init` ran to a file that only you can read, and run "+
		"`export PARLEY_CREDENTIALS=FILE`", nodeDir, pooldir.TokenFile)
}
