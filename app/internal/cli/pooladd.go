package cli

import (
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/shell"
	"parley/app/internal/config"
	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
)

// addFlags are the options of `pool add`.
type addFlags struct {
	shell.ChangeFlags
	addr, host, site string
	names            []string
	voter            bool
}

func (a *app) poolAddCmd() *cobra.Command {
	var f addFlags
	cmd := &cobra.Command{
		Use:   "add NODE…",
		Short: "Add a node to the pool, or several nodes that return",
		Args:  cobra.MinimumNArgs(1),
	}
	flags := cmd.Flags()
	flags.StringVar(&f.addr, "addr", "",
		"`HOST:PORT` at which other nodes reach the node (listen.peer in its configuration)")
	flags.StringVar(&f.host, "host", "", "name or IP `ADDRESS` of the machine of the node; needs --dir")
	flags.StringArrayVar(&f.names, "name", nil, nameHelp+"; the other nodes get it at the next renewal; needs --dir")
	flags.StringVar(&f.site, "site", "", "`NAME` of the site of the node; needs --dir")
	flags.BoolVar(&f.voter, "voter", false, "wait up to 5 minutes for the node to catch up, then give it a vote")
	f.Add(cmd)
	cmd.RunE = func(cmd *cobra.Command, nodes []string) error {
		if err := f.check(a.Dir, nodes); err != nil {
			return shell.Usagef("pool add: %w", err)
		}
		p, err := f.poolDir(a.Dir)
		if err != nil {
			return fmt.Errorf("pool add: %w", err)
		}
		for _, node := range nodes {
			if len(nodes) > 1 && p != nil && !p.Has(node) {
				return fmt.Errorf("pool add: nothing was changed: %s has no node %q. "+
					"Add a new node with a command of its own", a.Dir, node)
			}
		}
		for _, node := range nodes {
			if err := a.addNode(cmd, &f, node); err != nil {
				return err
			}
		}
		return nil
	}
	return cmd
}

func (f *addFlags) check(dir string, nodes []string) error {
	if _, err := pooldir.ParseNames(f.names); err != nil {
		return fmt.Errorf("--name: %w", err)
	}
	switch {
	case f.addr == "" && dir == "":
		return errors.New("no address; give --addr HOST:PORT, or --dir DIR to write the node's configuration too")
	case len(nodes) > 1 && f.addr+f.host+f.Key != "":
		return errors.New("--addr, --host and --request-id are for one node; add each node with a command of its own")
	case f.addr != "" && len(f.names) > 0:
		return errors.New("--name is for a new certificate, and a node with --addr already has one")
	case f.addr != "" && f.host+f.site != "":
		return errors.New("use --host and --site with --dir to write a new configuration, " +
			"or --addr for a node that already has one")
	}
	return config.CheckSite(f.site)
}

// poolDir returns the pool's directory. It is nil if the command needs none, because only returning nodes are added
// from the directory of a single node: the pool's directory may have been lost with a site.
func (f *addFlags) poolDir(dir string) (*pooldir.Pool, error) {
	if dir == "" {
		return nil, nil
	}
	if f.host+f.site != "" || len(f.names) > 0 {
		return pooldir.Open(dir)
	}
	p, err := pooldir.OpenForClient(dir)
	if err != nil || p.OneNode {
		return nil, err
	}
	return p, nil
}

func (a *app) addNode(cmd *cobra.Command, f *addFlags, node string) error {
	p, err := f.poolDir(a.Dir) // an earlier node has changed it
	addr := f.addr
	if err == nil && p != nil && addr == "" {
		addr, err = a.prepareNode(p, f, node)
	}
	if err != nil {
		return fmt.Errorf("pool add: %w", err)
	}
	member := adminapi.AddMember{ID: event.NodeID(node), Addr: addr, Standby: !f.voter}
	r := f.Request(http.MethodPost, member, "members")
	if r.Slow = f.voter; f.voter {
		defer a.Waits(catchUp, "pool add", node)()
	}
	err = a.changeMember(cmd, "pool add", r)
	if addr == "" && errors.Is(err, chat.ErrInvalid) {
		return fmt.Errorf("pool add: the pool remembers no node %q. A new node needs the pool's directory, "+
			"and %s is that of a single node; or give --addr", node, a.Dir)
	}
	if err != nil || f.WhatIf || p == nil {
		return err
	}
	return p.MarkAdded(node)
}

// prepareNode writes the files of a new node, and returns the peer address of a new or returning node.
func (a *app) prepareNode(p *pooldir.Pool, f *addFlags, node string) (addr string, err error) {
	if f.WhatIf {
		return p.PeerAddr(node, f.host)
	}
	if err := p.AddNames(f.names); err != nil {
		return "", err
	}
	n, addr, err := p.AddNode(node, f.host, f.site, time.Now())
	a.warnPermitted(p)
	if err != nil && !errors.Is(err, pooldir.ErrExists) {
		return "", err
	}
	if err := a.printNodeConfig(n.ID, n.Config); err != nil {
		return "", err
	}
	a.Warn(append(p.ToDo, p.Lacking(n)...)...)
	return addr, nil
}
