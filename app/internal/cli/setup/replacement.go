package setup

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/datadir"
	"parley/app/internal/datadir/aside"
	"parley/app/internal/datadir/orders"
	"parley/app/internal/datadir/stopped"
	"parley/app/internal/pooldir"
	"parley/internal/base/durable"
	"parley/internal/storage/destination"
)

// replacement puts a restored node in the place of the old one. The new files and the new data are built in
// subdirectories first, and nothing old moves until they are complete.
//
// Of the server's directory, only the files of the old pool are set aside. All others stay, such as secrets,
// certificates, backups and archives, because settings in parley.yaml and in the audit log name them.
type replacement struct {
	*plan
	old     *oldServer // nil: the machine has no old configuration
	changed changes    // in the old configuration
	claimed directories
	journal journal
}

// build fills the subdirectories, and returns the configuration that the restore has written for the node.
type build func(files, data string) (fresh config.Config, err error)

// dataDirOf returns where the node of a server's directory has its data.
func dataDirOf(dir string, old *oldServer) string {
	usual := filepath.Join(dir, dataName)
	switch target, err := os.Readlink(usual); {
	case old != nil && old.Data != "" && old.Data != usual:
		return old.Data
	case err == nil && filepath.IsAbs(target):
		return target
	case err == nil:
		return filepath.Join(dir, target)
	case dir == serviceDir:
		return serviceData
	}
	return usual
}

// run replaces the node. check runs before the long part, when the directories are locked.
func (r *replacement) run(check func() error, build build) (err error) {
	r.claimed.account = r.account
	defer r.claimed.unlock()
	if err := r.claim(); err != nil {
		return errors.Join(err, r.claimed.undo())
	}
	if err := r.stage(check, build); err != nil {
		return errors.Join(err, r.discard(), r.claimed.undo())
	}
	if err := r.journal.complete(r.dir); err != nil {
		return fmt.Errorf("%w. The restored data is complete; run the same command again to put it in place", err)
	}
	return nil
}

// claim locks the directories, whatever they contain.
func (r *replacement) claim() error {
	if err := refuseRunning(r.dataDir); err != nil {
		return err
	}
	if err := r.refuseOtherDirectory(); err != nil {
		return err
	}
	if err := r.claimed.claim(r.dir, 0o755, "give another --dir", allNamesIn(r.dir)...); err != nil {
		return destination.Explain(r.dir, err)
	}
	r.claimed.leaveContents()
	err := r.claimed.claimData(r.dataDir, "check the data directory", allNamesIn(r.dataDir)...)
	r.claimed.leaveContents()
	return err
}

// refuseOtherDirectory keeps a wrong value of the setting data from emptying a directory, and changing its owner.
func (r *replacement) refuseOtherDirectory() error {
	if r.dataDir == serviceData || r.dataDir == r.file(dataName) || len(allNamesIn(r.dataDir)) == 0 {
		return nil
	}
	if stopped.CheckDataDir(r.dataDir) != nil {
		return fmt.Errorf("%s has other files than a node's data, so nothing was changed; correct the setting data "+
			"in %s, or empty that directory", r.dataDir, r.file(pooldir.ConfigFile))
	}
	return nil
}

func refuseRunning(dataDir string) error {
	if _, running := datadir.Running(dataDir); !running {
		return nil
	}
	how := "stop it"
	if dataDir == serviceData {
		how = "run `systemctl stop parley`"
	}
	return fmt.Errorf("a server is running on %s, so nothing was changed; %s, and repeat the command", dataDir, how)
}

// discard removes what this run, or a killed one, has built.
func (r *replacement) discard() error {
	err := os.Remove(filepath.Join(r.dir, journalFile))
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return errors.Join(err, aside.Discard(r.dataDir), aside.Discard(r.dir))
}

// stage builds the new node beside the old one, and commits it in its last step.
func (r *replacement) stage(check func() error, build build) error {
	if err := r.discard(); err != nil {
		return err
	}
	if err := check(); err != nil {
		return err
	}
	files, data := aside.Incoming(r.dir), aside.Incoming(r.dataDir)
	if err := errors.Join(os.Mkdir(files, 0o755), os.Chmod(files, 0o755), os.Mkdir(data, 0o700)); err != nil {
		return err
	}
	if err := r.account.takeOwnership(data); err != nil {
		return err
	}
	fresh, err := build(files, data)
	if err != nil {
		return err
	}
	if err := r.carrySettings(files, &fresh); err != nil {
		return err
	}
	if err := r.carryACMEAccount(data); err != nil {
		return err
	}
	if err := r.linkData(files); err != nil {
		return err
	}
	if err := r.account.takeOwnership(data); err != nil {
		return err
	}
	if err := errors.Join(durable.SyncTree(files), durable.SyncTree(data)); err != nil {
		return err
	}
	r.journal.Data, r.journal.Time = r.dataDir, time.Now()
	r.journal.Replaced = r.replacedNames(allNamesIn(files))
	r.journal.ToDo = append(r.journal.ToDo, r.stepsForReplacedFiles()...)
	if err := r.journal.write(r.dir); err != nil {
		return err
	}
	// The node may have been started meanwhile, or be opening its data right now.
	defer orders.Lock(r.dataDir)()
	if err := refuseRunning(r.dataDir); err != nil {
		return err
	}
	return aside.Commit(r.dataDir)
}

// carrySettings overwrites the new configuration by the old one, with the identity of the restored pool.
func (r *replacement) carrySettings(files string, fresh *config.Config) error {
	if r.old == nil {
		return nil
	}
	maps.Copy(r.changed, r.old.changesForPool(fresh))
	if r.old.Data == "" {
		r.changed["data"] = dataName
	}
	text, err := config.Edit(r.old.text, r.changed)
	if err != nil {
		return fmt.Errorf("carry the settings of %s over: %w", r.old.file, err)
	}
	return r.writeFile(filepath.Join(files, pooldir.ConfigFile), text, r.old.mode)
}

// writeFile writes a file that the service must be able to read.
func (r *replacement) writeFile(name string, content []byte, mode fs.FileMode) error {
	if err := errors.Join(os.WriteFile(name, content, 0o600), os.Chmod(name, mode)); err != nil {
		return err
	}
	if mode&0o004 != 0 {
		return nil
	}
	return r.account.takeOwnership(name)
}

// carryACMEAccount spares the server a new order, which the ACME CA may limit or delay.
func (r *replacement) carryACMEAccount(data string) error {
	if r.old == nil || r.old.TLS.ACME.Directory == "" || r.trial {
		return nil
	}
	account, err := readInside(r.dataDir, datadir.ACME)
	if err != nil {
		r.journal.ToDo = append(r.journal.ToDo, "The old ACME account was not found, so the server orders a new "+
			"certificate. Let the ACME CA reach it.")
		return nil //nolint:nilerr // the old disk may be lost or damaged
	}
	return os.WriteFile(filepath.Join(data, datadir.ACME), account, 0o600)
}

// readInside reads a file, but follows no link out of its directory. The service must not get what only root can read.
func readInside(dir, name string) ([]byte, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	return root.ReadFile(name)
}

// linkData gives the service's directory its link to the data, which a copy of the directory may have lost.
func (r *replacement) linkData(files string) error {
	if _, err := os.Readlink(r.file(dataName)); err == nil || !r.isService() || r.dataDir != serviceData {
		return nil
	}
	return os.Symlink(serviceData, filepath.Join(files, dataName))
}

// replacedNames returns the entries of the server's directory that are set aside.
func (r *replacement) replacedNames(incoming []string) []string {
	return slices.DeleteFunc(allNamesIn(r.dir), func(name string) bool {
		return !pooldir.BelongsToPool(name) && !slices.Contains(incoming, name)
	})
}

// stepsForReplacedFiles names the carried settings that use a file of the old pool, such as its CA certificate.
func (r *replacement) stepsForReplacedFiles() (steps []string) {
	if r.old == nil {
		return nil
	}
	for _, path := range r.old.Paths() {
		isReplaced := func(name string) bool { return name != dataName && contains(r.file(name), path.Name) }
		if !r.changed.cover(path.Key) && slices.ContainsFunc(r.journal.Replaced, isReplaced) {
			steps = append(steps, fmt.Sprintf("Check the setting %s. The file that it names was set aside: %s.",
				path.Key, path.Name))
		}
	}
	return steps
}
