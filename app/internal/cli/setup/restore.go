package setup

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"parley/app/internal/backup"
	"parley/app/internal/cli/frombackup"
	"parley/app/internal/cli/shell"
	"parley/app/internal/lostchanges"
	"parley/app/internal/pooldir"
	"parley/internal/base/durable"
	"parley/internal/storage/destination"
	"parley/projections/chat"
)

// restore creates a server with the data of a backup, and returns the function that prints the result.
func (p *plan) restore(ctx context.Context, sh *shell.Shell, options frombackup.RestoreOptions) (
	report func() error, err error,
) {
	restoring, err := options.Read()
	if err != nil {
		return nil, err
	}
	if err := p.takePassphrase(options.PassphraseFile); err != nil {
		return nil, err
	}
	var restored backup.Restored
	err = p.create(func() (err error) {
		restored, err = p.restoreInto(ctx, sh, restoring, p.dir, p.dataDir)
		return err
	})
	if err != nil {
		return nil, err
	}
	restored.Pool, err = pooldir.Open(p.dir)
	return func() error {
		out := outcome{toDo: p.stepsToDo(restored, options.PassphraseFile == ""), setAside: []string{},
			url: p.pool.Server.PublicURL, backups: p.backupDir + ", encrypted", backupDir: p.backupDir}
		return p.reportRestore(ctx, sh, restored, out)
	}, err
}

// takePassphrase lets the copy of the passphrase that the administrator keeps open the new backups too.
func (p *plan) takePassphrase(file string) (err error) {
	if file != "" {
		p.pool.Server.Passphrase, err = os.ReadFile(file)
	}
	return err
}

// restoreInto writes the files and the data of the restored server into two directories.
func (p *plan) restoreInto(ctx context.Context, sh *shell.Shell, restoring backup.Restoring, files, data string) (
	restored backup.Restored, err error,
) {
	restoring.Pool = p.pool
	restoring.Dir = filepath.Join(data, "restoring") // on the disk that has room for the data
	err = p.asReaderOf(ctx, p.source, func() (err error) {
		restored, err = frombackup.Restore(ctx, sh, p.source, restoring)
		return err
	})
	if err != nil {
		return restored, err
	}
	// A single server has no other machine that would need this file.
	if err := os.RemoveAll(filepath.Join(filepath.Dir(restored.Pool.Nodes[0].Config), backup.StartFile)); err != nil {
		return restored, err
	}
	private, err := restored.Pool.CopyToServer(files)
	if err != nil {
		return restored, err
	}
	if err := p.prepareRestoredBackupDir(ctx, restored.State); err != nil {
		return restored, err
	}
	if err := moveData(restored.Pool, data); err != nil {
		return restored, err
	}
	return restored, p.account.takeOwnership(append(private, data)...)
}

// prepareRestoredBackupDir readies the directory for the backups of a restored server. A trial copy has none.
func (p *plan) prepareRestoredBackupDir(ctx context.Context, s *chat.State) error {
	if p.backupDir == "" {
		return nil
	}
	for _, archive := range lostchanges.ArchiveDirs(s, "") {
		if contains(archive, p.backupDir) || contains(p.backupDir, archive) {
			return fmt.Errorf("%s and the archive %s overlap; give another --backup-dir", p.backupDir, archive)
		}
	}
	return p.markBackupDir(ctx)
}

// asReaderOf calls restore as root, or as the service's user if the backup is on a share that refuses root.
func (p *plan) asReaderOf(ctx context.Context, source string, restore func() error) error {
	if _, err := backup.OpenAt(ctx, source); !errors.Is(err, fs.ErrPermission) {
		return restore() // it reports any other error
	}
	return p.account.run(restore)
}

// moveData moves the data of a restored pool into a directory, and removes the rest of that pool.
func moveData(restored *pooldir.Pool, to string) error {
	c, err := restored.Nodes[0].Load(nil)
	if err != nil {
		return err
	}
	entries, err := os.ReadDir(c.Data)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if err := os.Rename(filepath.Join(c.Data, entry.Name()), filepath.Join(to, entry.Name())); err != nil {
			return err
		}
	}
	if err := os.RemoveAll(restored.Dir); err != nil {
		return err
	}
	return durable.Sync(to)
}

// stepsAfterRestore returns what only a restored server needs before it starts.
func (p *plan) stepsAfterRestore(s *chat.State, newPassphrase bool) (steps []string) {
	if newPassphrase {
		steps = append(steps, "New backups have a NEW passphrase. Your old copy of the passphrase does not open them.")
	}
	for _, dir := range lostchanges.ArchiveDirs(s, "") {
		switch err := p.account.run(func() error { return checkArchive(dir) }); {
		case errors.Is(err, fs.ErrNotExist):
			steps = append(steps, "The archive "+dir+" is missing. Copy it back before you resume its feed.")
		case err != nil:
			steps = append(steps, "Make the archive writable before you resume its feed: "+err.Error())
		}
		steps = append(steps, p.stepsToAllowWriting(dir)...)
	}
	return steps
}

// checkArchive returns why this process cannot continue an archive. An empty directory counts as a missing one.
func checkArchive(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return destination.Explain(dir, err)
	}
	if !slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() != lostAndFound }) {
		return fs.ErrNotExist
	}
	return probe(dir)
}

// stepsToDo returns what remains to do for a restored server that has only the settings of the backup.
func (p *plan) stepsToDo(r backup.Restored, newPassphrase bool) []string {
	toDo := append([]string{}, frombackup.SettingsToDo(r, p.file(pooldir.ConfigFile))...)
	if p.trial { // finding the other steps writes into the archives
		return toDo
	}
	return slices.Concat(toDo, p.stepsAfterRestore(r.State, newPassphrase), p.remainingSteps())
}

// reportRestore prints what was restored, and what remains to do.
func (p *plan) reportRestore(ctx context.Context, sh *shell.Shell, r backup.Restored, out outcome) error {
	configFile, toDo := p.file(pooldir.ConfigFile), out.toDo
	lost := p.findLost(ctx, r)
	if sh.JSON {
		fields := frombackup.Fields(r, lost)
		maps.Copy(fields, map[string]any{"config": configFile, "url": out.url, "set_aside": out.setAside,
			"backup_dir": out.backupDir, "start": p.startCommand(), "to_do": toDo})
		return sh.Emit(fields)
	}
	sh.Say("%s", frombackup.Headline(r))
	frombackup.SayNotes(sh, r)
	sh.Say("\nAddress        %s", out.url)
	sh.Say("Configuration  %s, with a new certificate authority", configFile)
	saySetAside(sh, out.setAside)
	sayRescue(sh, out.setAside, lost)
	if p.trial {
		for _, step := range toDo {
			sh.Say("NOTE: %s", step)
		}
		sh.Say("\nStart the copy:\n  %s\n", p.startCommand())
		frombackup.SayChecklist(sh, r, lost, false)
		return nil
	}
	for _, dir := range lostchanges.ArchiveDirs(r.State, "") {
		sh.Say("Archive        %s", dir)
	}
	if out.backups != "" {
		sh.Say("Backups        %s", out.backups)
	}
	sayNextSteps(sh, toDo, p.startCommand())
	sh.Say("")
	frombackup.SayChecklist(sh, r, lost, out.backups != "")
	return nil
}
