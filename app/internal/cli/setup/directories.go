package setup

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"parley/app/internal/datadir/aside"
	"parley/app/internal/pooldir"
	"parley/internal/base/durable"
	"parley/internal/storage/destination"
)

// lostAndFound is in every new file system, so a directory with nothing else counts as empty.
const lostAndFound = "lost+found"

// probePrefix begins the name of the temporary file of probe. A killed run can leave it, and the next probe removes it.
const probePrefix = ".probe.init"

// destinationMode is the permissions of the directories for the data, the backups and the archive.
const destinationMode = 0o750

// directories are the directories that one run of the command writes to. Each was new or empty, apart from harmless
// entries, so all else that is in them afterwards comes from this run. The exception is the backup that is restored.
type directories struct {
	account *account // of the service; nil: the caller runs the server
	created []string // parents first
	claimed []claimedDirectory
}

type claimedDirectory struct {
	lock   *os.File
	before []string // the harmless entries that it had
	shared bool     // the old pool may still write there, so nothing is removed

	formerOwner *syscall.Stat_t // nil: the owner was not changed
}

// claimDirectories claims all directories of the server.
func (p *plan) claimDirectories(d *directories, left leftovers) error {
	if _, err := os.Stat(p.file(pooldir.ConfigFile)); err == nil {
		return fmt.Errorf("%s is in use: it has the configuration of a server; %s",
			p.dir, p.adviceForOldFiles("move its files away, or give another --dir"))
	}
	if aside.Replacing(p.dir) || aside.Replacing(p.dataDir) {
		return fmt.Errorf("a restore into %s has not finished; run its command again", p.dir)
	}
	harmless := left.files
	target, err := os.Readlink(p.file(dataName))
	linked := err == nil && p.isService() && target == serviceData
	if linked {
		harmless = append(harmless, dataName)
	}
	if err := d.claim(p.dir, 0o755, p.adviceForOldFiles("give a new or empty --dir"), harmless...); err != nil {
		return destination.Explain(p.dir, err)
	}
	if err := p.markUnfinished(); err != nil {
		return destination.Explain(p.dir, err)
	}
	if err := d.claimData(p.dataDir, p.adviceForOldFiles("move the old data away"), left.data...); err != nil {
		return err
	}
	if !p.trial {
		if err := p.claimDestinations(d, left); err != nil {
			return err
		}
	}
	if p.isService() && !linked {
		return os.Symlink(serviceData, p.file(dataName))
	}
	return nil
}

const addSetAside = "add --set-aside to move the old server's keys and data aside, and keep its settings"

// adviceForOldFiles returns the next step if a directory is in use. Only a restore can set old files aside.
func (p *plan) adviceForOldFiles(otherwise string) string {
	if p.source == "" {
		return otherwise
	}
	return addSetAside + "; or " + otherwise
}

// claimDestinations claims the directories for the backups and the archive.
func (p *plan) claimDestinations(d *directories, left leftovers) error {
	restored := p.keptBackup()
	kept := slices.Concat(restored, left.marks)
	if err := d.claimForService(p.backupDir, "give a new or empty --backup-dir", kept...); err != nil {
		return fmt.Errorf("--backup-dir: %w", err)
	}
	d.claimed[len(d.claimed)-1].shared = len(restored) > 0
	if p.archiveDir != "" {
		if err := d.claimForService(p.archiveDir, "give a new or empty --archive-dir", left.marks...); err != nil {
			return fmt.Errorf("--archive-dir: %w", err)
		}
	}
	return nil
}

// keptBackup returns the names in the directory for backups, if the server is restored from there. They stay, because
// the new timeline has other names.
func (p *plan) keptBackup() (names []string) {
	list := func() error {
		source, err := os.Stat(p.source)
		if err != nil {
			return err
		}
		dir, err := os.Stat(p.backupDir)
		if err != nil || !os.SameFile(source, dir) {
			return err
		}
		entries, err := os.ReadDir(p.backupDir)
		for _, entry := range entries {
			names = append(names, entry.Name())
		}
		return err
	}
	_ = p.account.runOrAsRoot(list) // without names the directory must be empty, and claim says what is wrong
	return names
}

// claim creates a directory or checks that it is empty, and locks it against another run of the command.
func (d *directories) claim(dir string, mode os.FileMode, advice string, harmless ...string) error {
	if err := d.create(dir, mode); err != nil {
		return fmt.Errorf("create %s: %w", dir, err)
	}
	lock, err := os.Open(dir)
	if err != nil {
		return err
	}
	// Other errors mean that the file system, such as NFS, cannot lock a directory.
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); errors.Is(err, syscall.EWOULDBLOCK) {
		return errors.Join(fmt.Errorf("%s is in use: another `parley init` is writing to it", dir), lock.Close())
	}
	names, err := lock.Readdirnames(0)
	if err != nil {
		return errors.Join(fmt.Errorf("%w; %s", err, advice), lock.Close())
	}
	slices.Sort(names)
	for _, name := range names {
		isIgnored := aside.Ignored(dir, name) || strings.HasPrefix(name, probePrefix)
		if !isIgnored && !slices.Contains(harmless, name) {
			return errors.Join(fmt.Errorf("%s is in use: it contains %s; %s", dir, name, advice), lock.Close())
		}
	}
	d.claimed = append(d.claimed, claimedDirectory{lock: lock, before: names})
	return nil
}

// create is os.MkdirAll that remembers what it has created, and ignores the umask.
func (d *directories) create(dir string, mode os.FileMode) error {
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := d.create(filepath.Dir(dir), 0o755); err != nil {
		return err
	}
	if err := os.Mkdir(dir, mode); err != nil {
		return err
	}
	d.created = append(d.created, dir)
	if err := os.Chmod(dir, mode); err != nil {
		return err
	}
	return durable.Sync(filepath.Dir(dir))
}

// keep makes undo leave an entry of a claimed directory, and so all directories too.
func (d *directories) keep(dir, name string) {
	d.created = nil
	for i := range d.claimed {
		if c := &d.claimed[i]; c.lock.Name() == dir {
			c.before = append(c.before, name)
		}
	}
}

// leaveContents makes undo remove nothing from the directories that have been claimed so far.
func (d *directories) leaveContents() {
	for i := range d.claimed {
		d.claimed[i].shared = true
	}
}

// undo removes all that was written since the directories were claimed, and the directories that were created.
func (d *directories) undo() error {
	var errs []error
	for _, c := range slices.Backward(d.claimed) {
		errs = append(errs, d.account.runOrAsRoot(c.removeNewEntries))
		if owner := c.formerOwner; owner != nil {
			errs = append(errs, c.lock.Chown(int(owner.Uid), int(owner.Gid)))
		}
	}
	for _, dir := range slices.Backward(d.created) {
		if err := d.account.runOrAsRoot(func() error { return os.Remove(dir) }); !errors.Is(err, fs.ErrNotExist) {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

func (c claimedDirectory) removeNewEntries() error {
	if c.shared {
		return nil
	}
	entries, err := os.ReadDir(c.lock.Name())
	for _, e := range entries {
		if !slices.Contains(c.before, e.Name()) && !aside.Ignored(c.lock.Name(), e.Name()) {
			err = errors.Join(err, os.RemoveAll(filepath.Join(c.lock.Name(), e.Name())))
		}
	}
	return err
}

func (d *directories) unlock() {
	for _, c := range d.claimed {
		_ = c.lock.Close() // nothing was written through it
	}
}
