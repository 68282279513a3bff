// Package setup has the command `parley init`, which prepares a production server on one machine. It checks the
// options and the machine, writes the files, and runs the node once to create the first administrator, the category
// and the archive feed. If a step fails, it removes what it has written.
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
	"parley/internal/adminapi"
)

const help = `Set up a production server on this machine: one node with a certificate, a first administrator,
a category in which everybody can create rooms, share files and send direct messages, an archive feed, and encrypted
daily backups.
The command asks no questions. It prints the command that starts the server, and a link with which the administrator
chooses a password. If it fails, it leaves nothing behind.

With --dir /etc/parley, as root, it sets up the systemd service of the package, on port 443. With any other directory
the server runs as you, and keeps everything in that directory.

Browsers get a certificate from the server's own certificate authority (CA), unless you give --cert or --acme.`

const example = `  parley init --dir /etc/parley --host chat.example.com --domain example.com --admin alice@example.com
  parley init --dir /etc/parley --host chat.example.com --domain example.com --admin alice --acme
  parley init --dir chat --host localhost --domain example.com --admin alice`

// Command returns `parley init`.
func Command(sh *shell.Shell, run RunNode) *cobra.Command {
	var o options
	cmd := &cobra.Command{
		Use:     "init --dir DIR --host NAME --domain DOMAIN --admin ADDRESS",
		Short:   "Set up a production server on this machine",
		Long:    help,
		Example: example,
		Args:    cobra.NoArgs,
	}
	o.addFlags(cmd.Flags())
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		o.dir = sh.Dir
		p, err := o.plan()
		if err != nil {
			return shell.Usagef("init: %w", err)
		}
		warnings, err := p.checkMachine(cmd.Context())
		if err != nil {
			return fmt.Errorf("init: %w", err)
		}
		link, err := p.create(cmd.Context(), run)
		if err != nil {
			return fmt.Errorf("init: %w", err)
		}
		sh.Warn(warnings...)
		return p.report(sh, link)
	}
	return cmd
}

// create makes the server, or nothing. It returns the link with which the administrator sets a password.
func (p *plan) create(ctx context.Context, run RunNode) (link adminapi.PasswordLink, err error) {
	var claimed directories
	defer func() {
		if err != nil {
			err = errors.Join(err, claimed.undo())
		}
		claimed.unlock()
	}()
	if err := p.claimDirectories(&claimed); err != nil {
		return link, err
	}
	if err := checkPorts(p.pool.Listeners()); err != nil { // after the directories, whose own server may have the ports
		return link, err
	}
	private, err := pooldir.InitServer(p.dir, p.pool, time.Now())
	if err != nil {
		return link, err
	}
	unfinished := p.file(pooldir.UnfinishedFile)
	c, err := config.Load(config.Sources{File: unfinished})
	if err != nil {
		return link, err
	}
	if err := c.Check(time.Now()); err != nil {
		return link, err
	}
	if link, err = p.firstRun(ctx, run, c); err != nil {
		return link, err
	}
	if p.account != nil {
		if err := p.account.takeOwnership(append(private, p.dataDir, p.archiveDir, p.backupDir)); err != nil {
			return link, err
		}
	}
	return link, os.Rename(unfinished, p.file(pooldir.ConfigFile))
}

// file returns the path of a file in the server's directory.
func (p *plan) file(name string) string { return filepath.Join(p.dir, name) }
