package cli

import (
	"context"
	"fmt"
	"net"
	"path/filepath"

	"github.com/spf13/cobra"

	"parley/app/internal/backup"
	"parley/app/internal/cli/frombackup"
	"parley/app/internal/cli/server"
	"parley/app/internal/cli/shell"
	"parley/app/internal/config"
	"parley/app/internal/pooldir"
)

func (a *app) backupRestoreCmd() *cobra.Command {
	var options frombackup.RestoreOptions
	var prepare preparation
	var hosts []string
	var pool pooldir.Options
	cmd := &cobra.Command{
		Use:     "restore BACKUP --dir DIR",
		Short:   "Make a new pool from a backup, in its latest or an earlier state",
		Example: "  parley backup restore --passphrase-file secret /backup/parley --dir new --host n1=192.0.2.1 --host n2=192.0.2.2 --host n3=192.0.2.3",
		Args:    cobra.ExactArgs(1),
	}
	options.AddTo(cmd)
	prepare.addTo(cmd)
	f := cmd.Flags()
	f.StringArrayVar(&hosts, "host", nil, "`NODE=ADDRESS`: name or IP address at which clients and other nodes reach the machine of NODE; repeat for each node")
	f.IntVar(&pool.Nodes, "nodes", 3, "how many nodes, `N` from 1 to 8")
	f.IntVar(&pool.BasePort, "base-port", 15000, server.BasePortHelp)
	addressFlags(cmd, &pool)
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		if cmd.Flags().Changed("prepare") {
			return a.prepareRestore(cmd, args[0], prepare, options)
		}
		if prepare.metricsFile != "" {
			return shell.Usagef("backup restore: --metrics-file works only with --prepare")
		}
		if a.Dir == "" {
			return shell.Usagef("backup restore: --dir DIR is required: the directory for the new pool")
		}
		if pool.Hosts, err = hostsOf(hosts); err != nil {
			return shell.Usagef("backup restore: %w", err)
		}
		if len(hosts) > 0 && !cmd.Flags().Changed("nodes") {
			pool.Nodes = len(hosts)
		}
		if pool.Names, err = pooldir.ParseNames(pool.Names); err != nil {
			return shell.Usagef("backup restore: --name: %w", err)
		}
		check := pool
		check.Domain = "example.com" // that of the backup is valid
		if err := check.Check(); err != nil {
			return shell.Usagef("backup restore: %w", err)
		}
		o, err := options.Read()
		if err != nil {
			return fmt.Errorf("backup restore: %w", err)
		}
		o.Pool = pool
		if o.Dir, err = filepath.Abs(a.Dir); err != nil {
			return err
		}
		r, err := frombackup.Restore(cmd.Context(), &a.Shell, args[0], o)
		if err != nil {
			return fmt.Errorf("backup restore: %w", err)
		}
		apart := len(hosts) > 0 && !config.IsLoopback(net.JoinHostPort(pool.Hosts[0], "0"))
		return a.showRestored(cmd.Context(), r, apart)
	}
	return cmd
}

// showRestored prints the result of a restore, and the next steps. apart says that the nodes are for other machines.
func (a *app) showRestored(ctx context.Context, r backup.Restored, apart bool) error {
	for _, n := range r.Pool.Nodes {
		if err := a.printNodeConfig(n.ID, n.Config); err != nil {
			return err
		}
	}
	first, err := r.Pool.Nodes[0].Load(nil)
	if err != nil {
		return err
	}
	lost := frombackup.FindLost(ctx, r, first.Data)
	if a.JSON {
		return a.Emit(frombackup.Fields(r, lost))
	}
	a.Say("%s", frombackup.Headline(r))
	a.Say("CA certificate %s, admin credential %s", r.Pool.CA(), r.Pool.Token())
	if n := r.Files - r.Lacking; n > 0 {
		a.Say("The data of each node has %d files that users share", n)
	}
	frombackup.SayNotes(&a.Shell, r)
	for _, step := range frombackup.SettingsToDo(r, "the parley.yaml of each node") {
		a.Say("NOTE: %s", step)
	}
	frombackup.SayChecklist(&a.Shell, r, lost, false)
	if apart && r.Trial { // production goes on
		a.Say("Copy each node's directory to its machine, and start all nodes together: parley serve --config FILE")
		return nil
	}
	if !apart {
		a.Say("Start all nodes together: parley serve --config FILE. Clients need the new CA certificate")
		return nil
	}
	a.Say("Next steps ('parley manual operate/disaster-recovery' has the commands):")
	a.Say("1. Stop the nodes of the old pool, and copy each new node's directory to its machine")
	a.Say("2. Install each node with the machine's old settings, and start it: parley init --node-dir DIR --set-aside")
	if r.Prepared != "" {
		a.Say("   If a machine has its own preparation, leave `data` out of the copy, and give the backup's key " +
			"and --restore BACKUP --prepared DIR too")
	}
	a.Say("3. Give the new CA certificate to the proxies, and to the clients unless they get a public one. When the pool runs, remove the data that you have copied: %s", filepath.Join(r.Pool.Dir, "*", "data"))
	return nil
}
