package setup

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"parley/app/internal/backup"
	"parley/app/internal/cli/frombackup"
	"parley/app/internal/cli/shell"
	"parley/app/internal/config"
	"parley/app/internal/datadir"
	"parley/app/internal/pooldir"
)

// outcome is what a restore leaves to know and to do, besides the restored data.
type outcome struct {
	toDo      []string
	setAside  []string // the directories with the old files and the old data
	url       string
	backups   string // where they go, in words; empty: none are scheduled
	backupDir string
}

// inspect gives the service the files that its settings name, and checks the settings as a start does.
func (p *plan) inspect(sh *shell.Shell, j *journal) (c config.Config, out outcome, err error) {
	file := p.file(pooldir.ConfigFile)
	if c, err = config.Load(config.Sources{File: file}); err != nil {
		return c, out, fmt.Errorf("the restored data is in place, but the settings need a correction: %w", err)
	}
	if p.trial, err = datadir.IsTrial(p.dataDir); err != nil {
		return c, out, err
	}
	if err := p.giveNamedFiles(&c); err != nil {
		return c, out, err
	}
	out.toDo = []string{}
	for _, problem := range append(config.Problems(c.Check(time.Now())), UnreadableByService(file, &c)...) {
		out.toDo = append(out.toDo, fmt.Sprintf("The server does NOT start until you correct %v.", problem))
	}
	sh.Warn(c.Warnings(time.Now())...)
	out.toDo, out.url = append(out.toDo, j.ToDo...), c.PageURL()
	switch {
	case p.trial:
	case c.Backup.S3.Endpoint != "":
		out.backups = "in the bucket " + c.Backup.S3.Bucket
	default:
		out.backups, out.backupDir = c.Backup.Dir, c.Backup.Dir
	}
	out.setAside, err = j.setAside(p.dir)
	return c, out, err
}

// giveNamedFiles repairs the owners in a copy of the server's directory, where all files may belong to root.
func (p *plan) giveNamedFiles(c *config.Config) error {
	if p.account == nil {
		return nil
	}
	dir, err := os.OpenRoot(p.dir) // a link to another directory leads to the operator's files
	if err != nil {
		return err
	}
	defer dir.Close()
	for _, path := range c.Paths() {
		name := strings.TrimPrefix(path.Name, p.dir+string(os.PathSeparator))
		info, err := dir.Lstat(name)
		if err != nil || !info.Mode().IsRegular() || name == pooldir.TokenFile {
			continue // the check of the settings reports what the service cannot read
		}
		var forbidden bool
		err = p.account.run(func() error {
			forbidden = isForbidden(path.Name)
			return nil
		})
		if err == nil && forbidden {
			err = dir.Lchown(name, p.account.uid, p.account.gid)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// reportServer prints the result of restoreServer.
func (r *replacement) reportServer(ctx context.Context, sh *shell.Shell, restored backup.Restored) error {
	_, out, err := r.inspect(sh, &r.journal)
	if err != nil {
		return err
	}
	if restored.Pool, err = pooldir.Open(r.dir); err != nil {
		return err
	}
	if r.old != nil {
		restored.Settings.Taken, restored.Unset = r.old.carriedSections(r.changed), nil
	}
	return r.reportRestore(ctx, sh, restored, out)
}

// reportNode prints the result of a replacement from what its journal knows.
func (p *plan) reportNode(ctx context.Context, sh *shell.Shell, j *journal) error {
	c, out, err := p.inspect(sh, j)
	if err != nil {
		return err
	}
	start := p.startCommand()
	if len(c.Peers) > 1 { // the first node is not ready before the others run
		start = strings.Replace(start, " parley", " --no-block parley", 1)
	}
	lost, topics := p.countLost(ctx)
	if sh.JSON {
		return sh.Emit(map[string]any{"node": c.Node, "dir": p.dir, "config": p.file(pooldir.ConfigFile),
			"data": p.dataDir, "set_aside": out.setAside, "start": start, "to_do": out.toDo, "lost": lost})
	}
	sh.Say("%s", j.Headline)
	sh.Say("\nConfiguration  %s", p.file(pooldir.ConfigFile))
	sh.Say("Data           %s", p.dataDir)
	saySetAside(sh, out.setAside)
	sayRescue(sh, out.setAside, lost)
	sh.Say("\n%s", strings.Join(append(frombackup.DescribeLost(lost), topics...), "\n"))
	sayNextSteps(sh, out.toDo, start)
	sh.Say("\nThen finish the restore: 'parley manual operate/disaster-recovery#finish-the-restore'")
	return nil
}

func saySetAside(sh *shell.Shell, dirs []string) {
	if len(dirs) == 0 {
		return
	}
	sh.Say("Set aside      %s", strings.Join(dirs, " and "))
	sh.Say("               Erasures and retention miss these old files. Delete them once nobody misses a message.")
}
