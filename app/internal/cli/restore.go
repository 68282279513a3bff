package cli

import (
	"fmt"
	"net"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"parley/app/internal/backup"
	"parley/app/internal/cli/server"
	"parley/app/internal/cli/shell"
	"parley/app/internal/config"
	"parley/app/internal/pooldir"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/past"
)

func (a *app) backupRestoreCmd() *cobra.Command {
	var k backupKey
	var at, keyFile string
	var hosts []string
	o := backup.Restoring{}
	cmd := &cobra.Command{
		Use:   "restore BACKUP --dir DIR",
		Short: "Make a new pool from a backup, in its latest or an earlier state",
		Long: "Make a new pool from a backup. Rooms, messages, accounts and passwords are restored as they were at the end of the backup,\n" +
			"or at an earlier time (--at). DIR must be new or empty. The command fills DIR with what `parley pool init` writes:\n" +
			"configurations, certificates, an admin credential, and the data of each node.\n\n" +
			"The new pool has a history and certificates of its own. Old and new nodes never join each other. The new pool's compliance\n" +
			"feeds are paused, because they would write to the same archives as the old pool's feeds.\n\n" + bucketHelp,
		Example: "  parley backup restore --passphrase-file secret /backup/parley --dir new --host n1=192.0.2.1 --host n2=192.0.2.2 --host n3=192.0.2.3",
		Args:    cobra.ExactArgs(1),
	}
	k.add(cmd)
	f := cmd.Flags()
	f.StringVar(&at, "at", "", atHelp)
	f.StringVar(&keyFile, "signing-key", "", "`FILE` with the signing keys of the old pool (pool.key), if the backup does not include them")
	f.BoolVar(&o.NoKeys, "no-passwords", false, "restore without the signing key of the old pool; every account then needs a new password")
	f.StringArrayVar(&hosts, "host", nil, "`NODE=ADDRESS`: name or IP address at which clients and other nodes reach the machine of NODE; repeat for each node")
	f.IntVar(&o.Pool.Nodes, "nodes", 3, "how many nodes, `N` from 1 to 8")
	f.IntVar(&o.Pool.BasePort, "base-port", 15000, server.BasePortHelp)
	oneNameFlags(cmd, &o.Pool)
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		if a.Dir == "" {
			return shell.Usagef("backup restore: --dir DIR is required: the directory for the new pool")
		}
		if o.At, err = backup.ParseMoment(fullMoment(at)); err != nil {
			return shell.Usagef("backup restore: --at %w", err)
		}
		if o.Pool.Hosts, err = hostsOf(hosts); err != nil {
			return shell.Usagef("backup restore: %w", err)
		}
		if len(hosts) > 0 && !cmd.Flags().Changed("nodes") {
			o.Pool.Nodes = len(hosts)
		}
		if o.Pool.Names, err = pooldir.ParseNames(o.Pool.Names); err != nil {
			return shell.Usagef("backup restore: --name: %w", err)
		}
		check := o.Pool
		check.Domain = "example.com" // that of the backup is valid
		if err := check.Check(); err != nil {
			return shell.Usagef("backup restore: %w", err)
		}
		if o.Key, err = k.key(cmd); err != nil {
			return fmt.Errorf("backup restore: %w", err)
		}
		if keyFile != "" {
			if o.Keys, err = a.signingKeys(keyFile); err != nil {
				return fmt.Errorf("backup restore: %w", err)
			}
		}
		if o.Dir, err = filepath.Abs(a.Dir); err != nil {
			return err
		}
		set, err := backup.OpenAt(cmd.Context(), args[0])
		if err != nil {
			return fmt.Errorf("backup restore: %w", err)
		}
		p := a.Progress("backup restore")
		r, err := set.Restore(cmd.Context(), o, time.Now(), p.Set)
		p.Done()
		if err != nil {
			return fmt.Errorf("backup restore: %w", err)
		}
		return a.showRestored(r, len(hosts) > 0 && !config.IsLoopback(net.JoinHostPort(o.Pool.Hosts[0], "0")))
	}
	return cmd
}

// showRestored prints the result of a restore, and the next steps. apart says that the nodes are for other machines.
func (a *app) showRestored(r backup.Restored, apart bool) error {
	for _, n := range r.Pool.Nodes {
		if err := a.printNodeConfig(n.ID, n.Config); err != nil {
			return err
		}
	}
	if a.JSON {
		return a.Emit(map[string]any{"dir": r.Pool.Dir, "ca": r.Pool.CA(), "credentials": r.Pool.Token(), "last": r.Event, "at": r.At.String(),
			"chain": r.Chain, "state": past.Summary(r.State).State, "paused_feeds": append([]string{}, r.Feeds...), "unset_feeds": append([]string{}, r.Unset...), "shared_files": r.Files, "shared_missing": r.Lacking,
			"new_signing_key": r.NewKey, "erasure_waits_for": append([]string{}, r.Waiting...),
			"id_floor": r.IDFloor, "archive_lag_categories": categoriesWithArchiveLag(r.State)})
	}
	a.Say("The pool %s as it was after event %d, at %s", r.State.PoolURI(), r.Event, r.At)
	a.Say("CA certificate %s, admin credential %s", r.Pool.CA(), r.Pool.Token())
	if r.AssumedKey != "" {
		a.Say("NOTE: check that the old pool.vkey is %s. If it is not, restore again with the right --signing-key: auditors would refuse the proofs of this pool", r.AssumedKey)
	}
	if len(r.Waiting) > 0 {
		a.Say("NOTE: the log may have texts that were removed, until these feeds have delivered the removal or are removed: %s", strings.Join(r.Waiting, ", "))
		a.Say("NOTE: %s", refusedMailStays)
	}
	if n := r.Files - r.Lacking; n > 0 {
		a.Say("The data of node %s has %d files that users share; the other nodes fetch them from it", r.SharedOn, n)
	}
	a.sayLacking(r.Contents)
	if r.NewKey {
		a.Say("NOTE: the key that signed checkpoints is missing, so no signature of it leads to the new one: give auditors %s", filepath.Join(r.Pool.Dir, pooldir.VerifyFile))
	}
	a.sayRestoreChecklist(r)
	if !apart {
		a.Say("Start all nodes together: parley serve --config FILE. Clients need the new CA certificate")
		return nil
	}
	a.Say("Next steps ('parley manual operate/disaster-recovery' has the commands):")
	a.Say("1. Stop the nodes of the old pool on these machines, and move their data away. Keep it")
	a.Say("2. Copy each node's directory to its machine, and start all nodes together")
	a.Say("3. Give the new CA certificate to the proxies, and to the clients unless they get a public one. When the pool runs, remove the data that you have copied: %s", filepath.Join(r.Pool.Dir, "*", "data"))
	return nil
}

// credentialAdvice says how to end the credentials that a restore or a recovery has brought back.
const credentialAdvice = `  End the sign-ins and tokens of all users and bots:  parley user sign-out-all
  Revoke a token of an administrator:                 parley admin token get, parley admin token rm TOKEN
  Replace a password:                                 parley user set ADDRESS --password-file FILE`

// laterFilesAdvice says what to do with the archive files of lost events, whose offsets the pool uses again.
func laterFilesAdvice(lastKept event.Offset) string {
	return fmt.Sprintf("move the archive files that end after event %d (the second number in FEED-FIRST-LAST) to "+
		"another place, and keep them: they have the lost messages, and new files can get the same names", lastKept)
}

// sayRestoreChecklist names what a restore leaves for the operator to do.
func (a *app) sayRestoreChecklist(r backup.Restored) {
	a.Say("Needs your attention once the pool runs (add --dir %s to each command):", r.Pool.Dir)
	if len(r.Feeds) > 0 {
		a.Say("* Paused compliance feeds: %s. Nothing is archived until you check where they write, and run: "+
			"parley feed resume FEED", strings.Join(r.Feeds, ", "))
		a.Say("  Before you resume a feed, %s. If the old pool still runs, give the feed a new directory instead",
			laterFilesAdvice(r.Event))
	}
	if len(r.Unset) > 0 {
		a.Say("  NOTE: these feeds were set in the old nodes' configuration files, under feeds: %s. Before you resume "+
			"them, copy their settings to the files of all new nodes, and restart these", strings.Join(r.Unset, ", "))
	}
	if names := categoriesWithArchiveLag(r.State); len(names) > 0 {
		a.Say("* These categories refuse posts while their feeds are behind (--archive-lag), so resume the feeds "+
			"first: %s", strings.Join(names, ", "))
	}
	a.Say("* No backup is scheduled. Add a `backup` section with a new directory to the parley.yaml of each node")
	a.Say("* Passwords, sign-ins and tokens are back as of %s, even those that were changed or ended later.\n%s",
		r.At, credentialAdvice)
	a.Say("* Repeat later changes that still matter: disabled accounts, rights, legal holds, information barriers, " +
		"and removals of messages")
	a.Say("New messages get ids above %d, so clients and archives cannot mistake them for lost ones", r.IDFloor)
}

// categoriesWithArchiveLag returns the names of the categories in which a paused feed blocks posts.
func categoriesWithArchiveLag(s *chat.State) []string {
	names := []string{}
	for category := range s.Categories() {
		if category.Info.ArchiveLag != 0 {
			names = append(names, category.Info.Name)
		}
	}
	return names
}
