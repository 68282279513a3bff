// Package setup has the command `parley init`, which prepares a production server on one machine. It checks the
// options and the machine, writes the files, and runs the node once to create the first administrator, the category
// and the archive feed. With --restore it takes the data from a backup instead. If a step fails, it removes what it has
// written. If it is killed, the next run replaces what it has left.
//
// With --set-aside or --node-dir, a restored node takes the place of an old one: see replacement.
package setup

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/shell"
	"parley/app/internal/config"
	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
	"parley/internal/base/durable"
)

const example = `  parley init --dir /etc/parley --host chat.example.com --domain example.com --admin alice@example.com
  parley init --dir /etc/parley --host chat.example.com --domain example.com --admin alice --acme
  parley init --dir /etc/parley --host chat.example.com --domain example.com --admin alice --regulated --keep 7y
  parley init --dir chat --host localhost --domain example.com --admin alice
  parley init --dir /etc/parley --host chat.example.com --restore /mnt/old-backup --passphrase-file backup.secret
  parley init --restore /srv/parley/backup --set-aside
  parley init --node-dir new/n2 --set-aside`

// Command returns `parley init`.
func Command(sh *shell.Shell, run RunNode) *cobra.Command {
	var o options
	cmd := &cobra.Command{
		Use:     "init --dir DIR --host NAME --domain DOMAIN --admin ADDRESS",
		Short:   "Set up a production server on this machine",
		Example: example,
		Args:    cobra.NoArgs,
	}
	o.addTo(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		o.dir = sh.Dir
		if o.setAside || o.nodeDir != "" {
			o.noteTyped(cmd)
			if err := o.replace(cmd.Context(), sh); err != nil {
				return fmt.Errorf("init: %w", err)
			}
			return nil
		}
		if err := o.checkForgottenSetAside(); err != nil {
			return shell.Usagef("init: %w", err)
		}
		p, err := o.plan()
		if err != nil {
			return shell.Usagef("init: %w", err)
		}
		warnings, err := p.checkMachine(cmd.Context())
		if err != nil {
			return fmt.Errorf("init: %w", err)
		}
		var report func() error
		if o.source != "" {
			report, err = p.restore(cmd.Context(), sh, o.restore)
		} else {
			report, err = p.begin(cmd.Context(), sh, run)
		}
		if err != nil {
			return fmt.Errorf("init: %w", err)
		}
		sh.Warn(warnings...)
		return report()
	}
	return cmd
}

// begin creates a server without history, and returns the function that prints the result.
func (p *plan) begin(ctx context.Context, sh *shell.Shell, run RunNode) (report func() error, err error) {
	var link adminapi.PasswordLink
	err = p.create(func() error {
		private, err := pooldir.InitServer(p.dir, p.pool, time.Now())
		if err != nil {
			return err
		}
		c, err := config.Load(config.Sources{File: p.file(pooldir.UnfinishedFile)})
		if err != nil {
			return err
		}
		if err := p.account.takeOwnership(private...); err != nil {
			return err
		}
		if err := p.account.run(func() error { return c.Check(time.Now()) }); err != nil {
			return err
		}
		if err := p.markBackupDir(ctx); err != nil {
			return err
		}
		link, err = p.firstRun(ctx, run, c)
		return err
	})
	return func() error { return p.report(sh, link) }, err
}

// create makes the server, or nothing. write fills the server's empty directories, and gives the service's user the
// files that the node needs.
func (p *plan) create(write func() error) (err error) {
	claimed, left := directories{account: p.account}, p.findLeftovers()
	defer func() {
		if err != nil {
			err = errors.Join(err, claimed.undo())
		}
		claimed.unlock()
	}()
	if err := p.claimDirectories(&claimed, left); err != nil {
		return err
	}
	// After the directories, whose own server may have the ports.
	if err := pooldir.TryPorts(p.pool.Listeners(), portError); err != nil {
		return err
	}
	if err := p.account.runOrAsRoot(func() error { return p.resetData(left) }); err != nil {
		return err
	}
	if left.files != nil { // undo cannot bring back what this run overwrites, so the next run must find leftovers
		claimed.keep(p.dataDir, unusedMark)
	}
	if err := write(); err != nil {
		return err
	}
	// The data must be on the disk before the configuration gets the name under which the server starts.
	if err := p.account.run(p.syncData); err != nil {
		return err
	}
	if err := os.Rename(p.file(pooldir.UnfinishedFile), p.file(pooldir.ConfigFile)); err != nil {
		return err
	}
	if err := durable.Sync(p.dir); err != nil {
		return err
	}
	return p.account.runOrAsRoot(func() error { return MarkUsed(p.dataDir) })
}

// file returns the path of a file in the server's directory.
func (p *plan) file(name string) string { return filepath.Join(p.dir, name) }
