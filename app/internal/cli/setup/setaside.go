package setup

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"parley/app/internal/backup"
	"parley/app/internal/cli/frombackup"
	"parley/app/internal/cli/shell"
	"parley/app/internal/config"
	"parley/app/internal/datadir"
	"parley/app/internal/pooldir"
	"parley/internal/storage/destination"
)

// replace runs the command with --set-aside or --node-dir.
func (o *options) replace(ctx context.Context, sh *shell.Shell) error {
	if err := o.checkReplacing(); err != nil {
		return shell.Usagef("%w", err)
	}
	p, err := o.place()
	if err != nil {
		return err
	}
	if done, err := p.resume(ctx, sh, o.line); done || err != nil {
		return err
	}
	old, err := readOldServer(p.dir)
	if err != nil {
		return err
	}
	p.dataDir = dataDirOf(p.dir, old)
	if old != nil && !p.isService() {
		if u := userOfNode(old.file, &old.Config); u != nil { // root replaces the server of another user
			if p.account, err = accountOf(u); err != nil {
				return err
			}
		}
	}
	r := &replacement{plan: p, old: old, journal: journal{Options: o.line}}
	if o.nodeDir != "" {
		return r.installNode(ctx, sh, o)
	}
	return r.restoreServer(ctx, sh, o)
}

// place returns a plan that has only the server's directory and the account.
func (o *options) place() (p *plan, err error) {
	if o.dir == "" {
		o.dir = serviceDir
	}
	p = &plan{}
	if p.dir, err = filepath.Abs(o.dir); err != nil {
		return nil, err
	}
	if _, err := os.Stat(p.file(filepath.Join("n1", pooldir.ConfigFile))); err == nil {
		return nil, fmt.Errorf("%s is the directory of a whole pool, and not of this machine's server; give --dir %s",
			p.dir, serviceDir)
	}
	if p.isService() {
		p.account, err = serviceAccount()
	}
	return p, err
}

// resume completes a replacement that was interrupted. done says that the command asks for no other.
func (p *plan) resume(ctx context.Context, sh *shell.Shell, options string) (done bool, err error) {
	j, err := interruptedReplacement(p.dir)
	if j == nil {
		return false, err
	}
	var locked directories
	defer locked.unlock()
	if err := locked.claim(p.dir, 0o755, "repeat the command", allNamesIn(p.dir)...); err != nil {
		return false, err
	}
	if err := refuseRunning(j.Data); err != nil {
		return false, err
	}
	if err := j.complete(p.dir); err != nil {
		return false, fmt.Errorf("complete the interrupted restore: %w", err)
	}
	if j.Options != options {
		sh.Hint("NOTE: an interrupted restore with other options was completed first: %s", j.Headline)
		return false, nil
	}
	sh.Hint("NOTE: this command was interrupted before, and has now been completed")
	p.dataDir = j.Data
	return true, p.reportNode(ctx, sh, j)
}

// restoreServer replaces a single server by what a backup has.
func (r *replacement) restoreServer(ctx context.Context, sh *shell.Shell, o *options) error {
	warnings, err := r.planServer(ctx, o)
	if err != nil {
		return err
	}
	var restoring backup.Restoring
	var restored backup.Restored
	check := func() (err error) {
		restoring, err = r.checkServer(ctx, sh, o)
		return err
	}
	err = r.run(check, func(files, data string) (fresh config.Config, err error) {
		if restored, err = r.restoreInto(ctx, sh, restoring, files, data); err != nil {
			return fresh, err
		}
		if err := r.keepOnlyUsedPassphrase(o, files); err != nil {
			return fresh, err
		}
		public, _ := os.ReadFile(r.file(pooldir.VerifyFile)) // without it, the operator has to compare the key
		if strings.TrimSpace(string(public)) == restored.AssumedKey {
			restored.AssumedKey = ""
		}
		r.journal.Headline = frombackup.Headline(restored)
		r.journal.ToDo = append(r.journal.ToDo, r.stepsForServer(o, restored)...)
		file := filepath.Join(files, pooldir.ConfigFile)
		if err := os.Rename(filepath.Join(files, pooldir.UnfinishedFile), file); err != nil {
			return fresh, err
		}
		return config.Load(config.Sources{File: file})
	})
	if err != nil {
		return err
	}
	sh.Warn(warnings...)
	return r.reportServer(ctx, sh, restored)
}

// planServer makes the plan from the options and the old settings.
func (r *replacement) planServer(ctx context.Context, o *options) (warnings []string, err error) {
	if o.restore.Trial && r.old != nil && o.host == "" {
		return nil, shell.Usagef("give --host NAME with the name of the trial's machine, so that nobody takes the " +
			"copy for the real server")
	}
	o.dataDir, o.carriesSettings = r.dataDir, r.old != nil
	if r.old != nil {
		r.old.fillIn(o)
	}
	if r.old != nil && o.noSIP {
		if err := r.old.checkWorksWithoutSIP(); err != nil {
			return nil, shell.Usagef("%w", err)
		}
	}
	p, err := o.plan()
	if err != nil {
		return nil, shell.Usagef("%w", err)
	}
	p.account, r.plan = r.account, p
	if warnings, err = r.checkMachine(ctx); err != nil || r.old == nil {
		return warnings, err
	}
	if !r.trial {
		names, err := pooldir.ReadNames(r.dir)
		if err != nil {
			return nil, err
		}
		r.pool.Names = withNewHost(names, r.old.Host, r.host)
	}
	r.changed = r.old.changesForOptions(o, r.plan)
	return warnings, nil
}

// checkServer finds what would make the restore fail before it takes its time, and returns the options for it.
func (r *replacement) checkServer(ctx context.Context, sh *shell.Shell, o *options) (backup.Restoring, error) {
	if r.trial {
		if err := r.refuseRealData(); err != nil {
			return backup.Restoring{}, err
		}
	}
	restoring, err := r.readBackupOptions(ctx, o)
	if err != nil {
		return restoring, err
	}
	restoring.WithSettings = r.old == nil
	if err := r.takePassphrase(o.restore.PassphraseFile); err != nil {
		return restoring, err
	}
	listeners := r.pool.Listeners()
	if r.old != nil {
		listeners = r.old.listeners(r.changed)
	}
	if err := pooldir.TryPorts(listeners, portError); err != nil {
		return restoring, err
	}
	if err := r.claimBackupDir(); err != nil {
		return restoring, err
	}
	if restoring.Prepared == "" { // otherwise the restore may only link files
		r.warnOfLittleSpace(sh)
	}
	return restoring, nil
}

// refuseRealData keeps a rehearsal from taking the place of a real server.
func (r *replacement) refuseRealData() error {
	isTrial, err := datadir.IsTrial(r.dataDir)
	if err != nil || isTrial || !slices.Contains(allNamesIn(r.dataDir), datadir.Log) {
		return err
	}
	return fmt.Errorf("a trial copy would replace the real server, whose data is in %s; "+
		"rehearse on another machine, or with `parley backup restore --trial`", r.dataDir)
}

// claimBackupDir lets the old server's backups stay in their directory, because the new timeline has other names.
func (r *replacement) claimBackupDir() error {
	switch {
	case r.backupDir == "":
		return nil
	case r.old == nil || r.backupDir != r.old.localBackupDir():
		return r.claimDestinations(&r.claimed, leftovers{marks: []string{destination.MarkName}})
	}
	var names []string
	_ = r.account.runOrAsRoot(func() error { // claim says what is wrong
		entries, err := os.ReadDir(r.backupDir)
		for _, entry := range entries {
			names = append(names, entry.Name())
		}
		return err
	})
	err := r.claimed.claimForService(r.backupDir, "stop the program that writes there", names...)
	r.claimed.leaveContents()
	if err != nil {
		return fmt.Errorf("the old server's backup directory: %w; or give another --backup-dir", err)
	}
	return nil
}

// keepOnlyUsedPassphrase leaves the passphrase of the plan among the new files only if the settings will name it.
func (r *replacement) keepOnlyUsedPassphrase(o *options, files string) error {
	file := filepath.Join(files, pooldir.PassphraseFile)
	switch {
	case r.old == nil:
		return nil
	case r.old.getsPassphrase(o, r.plan):
		return r.writeFile(file, r.pool.Server.Passphrase, 0o600)
	}
	return os.RemoveAll(file)
}

// stepsForServer returns what the operator must do about the restored server before it starts.
func (r *replacement) stepsForServer(o *options, restored backup.Restored) (steps []string) {
	if r.old == nil {
		return r.stepsToDo(restored, o.restore.PassphraseFile == "")
	}
	if r.trial {
		return nil
	}
	var nodes []string
	for n := range restored.State.Nodes() {
		if n.Alive && string(n.ID) != r.old.Node {
			nodes = append(nodes, string(n.ID))
		}
	}
	if len(nodes) > 0 {
		steps = append(steps, "Stop and disable the other nodes of the old pool: "+strings.Join(nodes, ", ")+".")
	}
	newPassphrase := r.old.getsPassphrase(o, r.plan) && o.restore.PassphraseFile == ""
	steps = append(steps, r.stepsAfterRestore(restored.State, newPassphrase)...)
	if r.backupDir != "" && r.backupDir != r.old.localBackupDir() {
		steps = append(steps, r.stepsToAllowWriting(r.backupDir)...)
	}
	return append(steps,
		fmt.Sprintf("Give the new %s to proxies and monitoring, and to clients unless they get a public certificate.",
			r.file(pooldir.CAFile)),
		fmt.Sprintf("Copy %s to a safe place on another machine again, because its keys are new.", r.dir))
}
