package cli

import (
	"fmt"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/server"
	"parley/app/internal/cli/shell"
	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
	"parley/log/event"
)

func (a *app) poolInitCmd() *cobra.Command {
	var o pooldir.Options
	var hosts []string
	cmd := &cobra.Command{
		Use:     "init --dir DIR",
		Short:   "Write configurations, certificates and an admin credential for a new pool",
		Example: "  parley pool init --dir pool --domain example.com --host n1=192.0.2.1 --host n2=192.0.2.2 --host n3=chat3.example.com",
		Args:    cobra.NoArgs,
	}
	cmd.Flags().StringArrayVar(&hosts, "host", nil, "`NODE=ADDRESS`: name or IP address at which clients and other nodes reach the node's machine; give this option once for each node")
	cmd.Flags().StringToStringVar(&o.Sites, "site", nil,
		"`NODE=NAME`: the site of the node; give this option once for each node. "+
			"Of two sites the larger one gets the votes, or else that of n1")
	cmd.Flags().IntVar(&o.Nodes, "nodes", 3, "how many nodes, `N` from 1 to 8")
	cmd.Flags().StringVar(&o.Domain, "domain", "contoso.test", "SIP `DOMAIN` of the pool")
	cmd.Flags().IntVar(&o.BasePort, "base-port", 15000, server.BasePortHelp)
	addressFlags(cmd, &o)
	cmd.Flags().BoolVar(&o.Demo, "demo", false, "add demo users and rooms, and let clients on this machine sign in without a password")
	cmd.RunE = func(cmd *cobra.Command, _ []string) (err error) {
		if a.Dir == "" {
			return shell.Usagef("pool init: --dir DIR is required: the directory for the new pool")
		}
		if o.Hosts, err = hostsOf(hosts); err != nil {
			return shell.Usagef("pool init: %w", err)
		}
		if o.Names, err = pooldir.ParseNames(o.Names); err != nil {
			return shell.Usagef("pool init: --name: %w", err)
		}
		if named := max(len(hosts), len(o.Sites)); named > 0 && !cmd.Flags().Changed("nodes") {
			o.Nodes = named
		}
		if err := o.Check(); err != nil {
			return shell.Usagef("pool init: %w", err)
		}
		p, err := pooldir.Init(a.Dir, o, time.Now())
		if err != nil {
			return fmt.Errorf("pool init: %w", err)
		}
		records, err := p.DNS()
		if err != nil {
			return fmt.Errorf("pool init: %w", err)
		}
		a.Warn(pooldir.Unresolved(cmd.Context(), o.Hosts)...)
		for _, n := range p.Nodes {
			if err := a.printNodeConfig(n.ID, n.Config); err != nil {
				return err
			}
		}
		if a.JSON {
			line := map[string]any{"dir": p.Dir, "ca": p.CA(), "credentials": p.Token(), "demo": o.Demo}
			if len(records) > 0 {
				line["dns"] = records
			}
			return a.Emit(line)
		}
		a.Say("CA certificate %s, admin credential %s", p.CA(), p.Token())
		if len(records) == 0 {
			if o.Demo {
				a.Say("NOTE: --demo lets clients at 127.0.0.0/8 and ::1 sign in without a password: use it for trials only")
			}
			a.Say("Start all nodes together: parley serve --config FILE")
			return nil
		}
		if o.Demo {
			a.Say("NOTE: everybody knows the password of the demo users: use them for trials only")
		}
		if !cmd.Flags().Changed("domain") {
			a.Say("NOTE: the addresses of users are NAME@%s, which cannot be changed later; --domain DOMAIN sets your own domain", o.Domain)
		}
		a.Say("Copy each node's directory to its host and start it there, in any order: parley serve --config NODE/%s", pooldir.ConfigFile)
		a.printDNS(records)
		return nil
	}
	return cmd
}

func (a *app) printNodeConfig(node, file string) error {
	if a.JSON {
		return a.Emit(map[string]string{"node": node, "config": file})
	}
	a.Say("%s  %s", node, file)
	return nil
}

// memberChange is the answer to a change of the membership.
type memberChange struct {
	Action string       `json:"action"`
	Node   event.NodeID `json:"node"`
	WhatIf bool         `json:"what_if"`
	Voters int          `json:"voters,omitempty"`

	Addr      string `json:"addr,omitempty"`
	Was       string `json:"was,omitempty"`
	Unchanged bool   `json:"unchanged,omitempty"`
}

// text says what the change does, or would do.
func (c *memberChange) text() string {
	switch {
	case c.Unchanged:
		return fmt.Sprintf("%s is in the pool already, at %s: nothing to change", c.Node, c.Addr)
	case c.Was != c.Addr:
		return fmt.Sprintf("%s %s: it is in the pool already; its address %s is replaced by %s", c.Action, c.Node, c.Was, c.Addr)
	}
	return fmt.Sprintf("%s %s", c.Action, c.Node)
}

func (a *app) showChange(c memberChange) {
	if text := c.text(); c.Unchanged || c.Was != c.Addr {
		a.Say("%s", text)
	} else {
		a.Say("%s: done", text)
	}
	if c.Voters == 1 || c.Voters == 2 {
		a.Say("NOTE: %d voters run, so posts wait if one more fails. Give another node a vote with `parley pool promote`", c.Voters)
	}
}

func (a *app) changeMember(cmd *cobra.Command, what string, r apiclient.Request) error {
	if r.Query.Get("what_if") == "true" && !a.JSON {
		c := a.Pool()
		var v memberChange
		if err := c.Do(cmd.Context(), r, &v); err != nil {
			return shell.Failed(what, err)
		}
		a.Say("what if: %s", v.text())
		return nil
	}
	r.Patience = apiclient.ElectWithin
	return call(a, cmd.Context(), what, r, a.showChange)
}

// catchUp says why it takes long to give a node a vote.
const catchUp = "%s: waiting until %s runs and has the whole log"

// poolVoteCmd returns `pool promote` or `pool demote`.
func (a *app) poolVoteCmd(verb, short string) *cobra.Command {
	var f shell.ChangeFlags
	cmd := &cobra.Command{Use: verb + " NODE", Short: short, Args: cobra.ExactArgs(1)}
	f.Add(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		r := f.Request(http.MethodPost, nil, "members", args[0], verb)
		r.Slow = true
		if verb == "promote" {
			defer a.Waits(catchUp, "pool promote", args[0])()
		}
		return a.changeMember(cmd, "pool "+verb, r)
	}
	return cmd
}

func (a *app) poolTransferCmd() *cobra.Command {
	var f shell.ChangeFlags
	cmd := &cobra.Command{Use: "transfer [NODE]", Short: "Make NODE the leader; without NODE, the voter with the longest log", Args: cobra.MaximumNArgs(1)}
	f.Add(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		var b adminapi.Transfer
		if len(args) == 1 {
			b.To = event.NodeID(args[0])
		}
		return a.changeMember(cmd, "pool transfer", f.Request(http.MethodPost, b, "leader"))
	}
	return cmd
}
