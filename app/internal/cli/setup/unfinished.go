package setup

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"parley/app/internal/datadir"
	"parley/app/internal/datadir/aside"
	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/internal/base/durable"
	"parley/internal/storage/destination"
)

// A run that is killed cannot undo its work, so it leaves two signs for the next run. The server's directory has
// pooldir.UnfinishedFile, which is empty at first, and becomes the configuration in the last step. The data directory
// has unusedMark until the run has ended, or a server starts there.

// unusedMark is not hidden, so that it goes when somebody empties the directory for other data.
const unusedMark = "UNFINISHED"

const unusedText = "`parley init` has not finished here. If you run it again, it replaces this data.\n"

// leftovers are the names that a killed run has left in the directories.
type leftovers struct {
	files []string // in the server's directory; the new run overwrites those that it writes
	data  []string // the new run removes them
	marks []string // in the directories for backups and the archive; they stay
}

// findLeftovers returns nothing unless it is certain that a run was killed, and that no server has used its data.
// The directories must then be empty as usual.
func (p *plan) findLeftovers() leftovers {
	files := namesIn(p.dir)
	config, err := os.Stat(p.file(pooldir.UnfinishedFile))
	if err != nil || slices.Contains(files, pooldir.ConfigFile) {
		return leftovers{}
	}
	switch data := namesIn(p.dataDir); {
	case slices.Contains(data, unusedMark) && !p.hasForeignData():
		return leftovers{files: files, data: data, marks: []string{destination.MarkName}}
	case config.Size() == 0 && !slices.ContainsFunc(files, p.isOtherFile): // the run had only claimed the directories
		return leftovers{files: files}
	}
	return leftovers{}
}

// isOtherFile reports whether a name in the server's directory is a file that claiming the directories does not make.
// It can be a key of a server that has run there since.
func (p *plan) isOtherFile(name string) bool {
	info, err := os.Stat(p.file(name))
	return name != pooldir.UnfinishedFile && name != dataName && (err != nil || !info.IsDir())
}

// namesIn returns the names in a directory, except the ignored ones, which are never leftovers.
func namesIn(dir string) []string {
	return slices.DeleteFunc(allNamesIn(dir), func(name string) bool { return aside.Ignored(dir, name) })
}

// allNamesIn returns the names in a directory, or none if it cannot read them. claim reports that.
func allNamesIn(dir string) (names []string) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	return names
}

// hasForeignData reports whether the data directory may belong to another pool than the server's directory.
func (p *plan) hasForeignData() bool {
	id, err := datadir.Read(p.dataDir)
	if err != nil {
		return !errors.Is(err, fs.ErrNotExist)
	}
	ours, err := pki.Authorities(p.file(pooldir.CAFile))
	return err != nil || !pki.Overlap(id.Authorities, ours)
}

// markUnfinished is the first write into the server's directory.
func (p *plan) markUnfinished() error {
	f, err := os.OpenFile(p.file(pooldir.UnfinishedFile), os.O_WRONLY|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	return errors.Join(f.Close(), durable.Sync(p.dir))
}

// resetData leaves only unusedMark in the claimed data directory.
func (p *plan) resetData(left leftovers) error {
	for _, name := range left.data {
		if name == unusedMark {
			continue
		}
		if err := os.RemoveAll(filepath.Join(p.dataDir, name)); err != nil {
			return fmt.Errorf("remove the data of an unfinished run: %w", err)
		}
	}
	if err := os.WriteFile(filepath.Join(p.dataDir, unusedMark), []byte(unusedText), 0o644); err != nil {
		return err
	}
	return durable.Sync(p.dataDir)
}

// syncData writes the node's data to the disk. Ignored entries may be large, or unreadable for the service.
func (p *plan) syncData() error {
	for _, name := range namesIn(p.dataDir) {
		if err := durable.SyncTree(filepath.Join(p.dataDir, name)); err != nil {
			return err
		}
	}
	return durable.Sync(p.dataDir)
}

// MarkUsed keeps `parley init` from ever replacing a data directory. A server calls it before it starts.
func MarkUsed(dataDir string) error {
	if !slices.Contains(namesIn(dataDir), unusedMark) {
		return nil
	}
	if err := os.Remove(filepath.Join(dataDir, unusedMark)); err != nil {
		return err
	}
	return durable.Sync(dataDir)
}
