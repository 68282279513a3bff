package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"parley/app/internal/backup"
	"parley/app/internal/cli/frombackup"
	"parley/app/internal/cli/shell"
	"parley/app/internal/config"
	"parley/app/internal/datadir"
	"parley/app/internal/datadir/aside"
	"parley/app/internal/datadir/disk"
	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/log/event"
)

// nodeDir is the directory of one node that `parley backup restore` has written.
type nodeDir struct {
	config.Config
	dir string
}

// installNode makes this machine a node of a restored cluster.
func (r *replacement) installNode(ctx context.Context, sh *shell.Shell, o *options) error {
	node, err := readNodeDir(o.nodeDir)
	if err != nil {
		return err
	}
	r.host = node.Host
	if r.trial, err = pki.IsTrialAuthority(node.TLS.CA); err != nil {
		return fmt.Errorf("--node-dir: %w", err)
	}
	if err := r.checkNode(ctx, o, node); err != nil {
		return err
	}
	if r.old != nil {
		// The other nodes know only the port for peers.
		isPeerPort := func(key string) bool { return key == "listen.peer" }
		r.changed = r.old.changesForAddress(node.Host, node.Listeners(), isPeerPort)
		if r.trial {
			r.changed["public_url"] = nil
		}
	}
	r.journal.Headline = fmt.Sprintf("Node %s of the restored pool %s", node.Node, node.PoolURI)
	check := func() error {
		if o.restore.Prepared == "" {
			r.warnOfLittleSpace(sh)
		}
		return r.tryNodePorts(node)
	}
	err = r.run(check, func(files, data string) (config.Config, error) {
		if err := r.copyNodeFiles(node, files); err != nil {
			return node.Config, err
		}
		if err := node.checkKeys(files); err != nil {
			return node.Config, err
		}
		if err := r.makeNodeData(ctx, sh, o, node, files, data); err != nil {
			return node.Config, err
		}
		if err := os.RemoveAll(filepath.Join(files, backup.StartFile)); err != nil {
			return node.Config, err
		}
		if err := node.checkData(data); err != nil {
			return node.Config, err
		}
		r.journal.ToDo = r.stepsForNode(node)
		return node.Config, nil
	})
	if err != nil {
		return err
	}
	return r.reportNode(ctx, sh, &r.journal)
}

func readNodeDir(dir string) (node nodeDir, err error) {
	if node.dir, err = filepath.Abs(dir); err != nil {
		return node, err
	}
	file := filepath.Join(node.dir, pooldir.ConfigFile)
	if _, err := os.Stat(file); errors.Is(err, fs.ErrNotExist) {
		return node, fmt.Errorf("--node-dir: %s has no %s; give the directory of one node that "+
			"`parley backup restore` has written, such as new/n1", dir, pooldir.ConfigFile)
	}
	if node.Config, err = config.Load(config.Sources{File: file}); err != nil {
		return node, fmt.Errorf("--node-dir: %w", err)
	}
	if node.Data != filepath.Join(node.dir, dataName) {
		return node, fmt.Errorf("--node-dir: %s has its data elsewhere; set data back to %q, and put the data there",
			file, dataName)
	}
	return node, nil
}

// checkNode refuses a node that must not be installed here.
func (r *replacement) checkNode(ctx context.Context, o *options, node nodeDir) error {
	if contains(node.dir, r.dir) || contains(r.dataDir, node.dir) ||
		filepath.Dir(node.dir) == r.dir && pooldir.BelongsToPool(filepath.Base(node.dir)) {
		return fmt.Errorf("--node-dir %s is among the files that would be replaced; copy it to another place", node.dir)
	}
	if installed, belongs := hasDataOf(r.dataDir, node.TLS.CA); belongs {
		return fmt.Errorf("%s already has the data of node %s of this restored pool, which may be newer than %s; "+
			"start that node, or restore the whole pool again", r.dataDir, installed, node.dir)
	}
	if err := r.old.checkDomain(node.Domain); err != nil {
		return err
	}
	if r.trial {
		if err := r.refuseRealData(); err != nil {
			return err
		}
	}
	if !o.setAside {
		if err := r.refuseOldFiles(); err != nil {
			return err
		}
	}
	if o.host != "" && !strings.EqualFold(o.host, node.Host) {
		return fmt.Errorf("%s is for the machine %s, and not for %s; give the directory of this machine's node",
			node.dir, cmp.Or(node.Host, "localhost"), o.host)
	}
	if o.host != "" || node.Host == "" || r.old != nil && r.old.Host == node.Host || isThisMachine(ctx, node.Host) {
		return nil
	}
	return fmt.Errorf("%s is for %s, which is not an address of this machine; give the directory of this machine's "+
		"node, or add --host %[2]s if that address is forwarded here", node.dir, node.Host)
}

// refuseOldFiles returns an error if the installation would have to set something aside.
func (r *replacement) refuseOldFiles() error {
	data, err := aside.Contents(r.dataDir)
	if err != nil {
		return err
	}
	files := slices.DeleteFunc(allNamesIn(r.dir), func(name string) bool { return !pooldir.BelongsToPool(name) })
	switch {
	case len(files) > 0:
		return fmt.Errorf("%s is in use: it contains %s; %s", r.dir, files[0], addSetAside)
	case len(data) > 0:
		return fmt.Errorf("%s is in use: it contains %s; %s", r.dataDir, data[0], addSetAside)
	}
	return nil
}

func isThisMachine(ctx context.Context, host string) bool {
	ctx, cancel := context.WithTimeout(ctx, lookupWithin)
	defer cancel()
	found, _ := net.DefaultResolver.LookupNetIP(ctx, "ip", host) // without an address, the other nodes cannot find it
	return slices.ContainsFunc(found, isOwnAddress)
}

func (r *replacement) tryNodePorts(node nodeDir) error {
	listeners := node.Listeners()
	if r.old != nil {
		listeners = r.old.listeners(r.changed)
	}
	return pooldir.TryPorts(listeners, func(l config.Listener, err error) error {
		return fmt.Errorf("%s: %w; stop the program that uses the port, or correct the setting", l.Key, err)
	})
}

// copyNodeFiles copies all but the data. It sets the modes itself, because a copy may have lost them.
func (r *replacement) copyNodeFiles(node nodeDir, to string) error {
	return fs.WalkDir(os.DirFS(node.dir), ".", func(name string, entry fs.DirEntry, err error) error {
		target := filepath.Join(to, name)
		switch {
		case err != nil || name == ".":
			return err
		case name == dataName && entry.IsDir():
			return fs.SkipDir
		case name == dataName:
			return nil
		case entry.IsDir():
			return errors.Join(os.Mkdir(target, 0o755), os.Chmod(target, 0o755))
		}
		source := filepath.Join(node.dir, name)
		content, err := os.ReadFile(source)
		if err != nil {
			return err
		}
		if name == pooldir.ConfigFile || source == node.TLS.CA || source == node.TLS.Cert {
			return r.writeFile(target, content, 0o644)
		}
		return r.writeFile(target, content, 0o600)
	})
}

// checkKeys checks the copies of the node's certificate and keys in a directory.
func (n nodeDir) checkKeys(dir string) error {
	copyOf := func(path string) string { return filepath.Join(dir, filepath.Base(path)) }
	_, err := pki.ReadOwn(n.Node, copyOf(n.TLS.CA), copyOf(n.TLS.Cert), copyOf(n.TLS.Key), time.Now())
	if err == nil {
		_, err = pki.LoadSigningKeys(copyOf(n.SigningKey))
	}
	if err != nil {
		return fmt.Errorf("the certificate or a key in %s cannot be used, so nothing was changed: %w", n.dir, err)
	}
	return nil
}

// makeNodeData fills the directory to with the data of the node. files has the copies of the node's other files.
func (r *replacement) makeNodeData(ctx context.Context, sh *shell.Shell, o *options, node nodeDir, files, to string,
) error {
	if o.source == "" {
		return r.copyNodeData(node, to)
	}
	key, err := o.restore.Key()
	if err == nil && key == nil {
		key, err = r.oldPassphrase()
	}
	if err != nil {
		return err
	}
	restoring := backup.NodeRestoring{Start: filepath.Join(files, backup.StartFile), Config: node.Config, Key: key,
		Prepared: o.restore.Prepared}
	restoring.Config.Data, restoring.Config.TLS.CA = to, filepath.Join(files, filepath.Base(node.TLS.CA))
	return r.asReaderOf(ctx, o.source, func() error {
		advanced, err := frombackup.RestoreNode(ctx, sh, o.source, restoring)
		if err == nil && !sh.JSON {
			frombackup.SayLacking(sh, advanced.Contents)
		}
		return err
	})
}

func (r *replacement) copyNodeData(node nodeDir, to string) error {
	if !slices.Contains(allNamesIn(node.Data), datadir.Log) {
		return fmt.Errorf("%s has no restored data; copy the whole directory of the node to this machine, "+
			"or add --restore BACKUP", node.Data)
	}
	if err := refuseRunning(node.Data); err != nil {
		return err
	}
	err := os.CopyFS(to, os.DirFS(node.Data))
	if disk.Full(err) {
		return fmt.Errorf("the disk of %s is full, so nothing was changed; it needs space for the old data and the "+
			"restored data", r.dataDir)
	}
	return err
}

// checkData checks the data as the start of the node does.
func (n nodeDir) checkData(dataDir string) error {
	authorities, err := pki.Authorities(n.TLS.CA)
	if err != nil {
		return err
	}
	owner := datadir.Owner{Node: event.NodeID(n.Node), PoolURI: n.PoolURI, Authorities: authorities}
	if _, err = datadir.Read(dataDir); err == nil {
		_, err = datadir.Claim(dataDir, owner)
	}
	if err == nil {
		_, err = restoredUpTo(dataDir)
	}
	if err != nil {
		return fmt.Errorf("%s is incomplete, or is not the data of node %s, so nothing was changed; "+
			"copy the directory of the node again. The reason: %w", n.Data, n.Node, err)
	}
	return nil
}

// stepsForNode returns what the operator must do about the settings of the node.
func (r *replacement) stepsForNode(node nodeDir) (steps []string) {
	file := r.file(pooldir.ConfigFile)
	if r.old == nil {
		return []string{fmt.Sprintf("This machine had no settings to carry over. Complete %s if the restore has "+
			"named settings that it left out.", file)}
	}
	defaults := config.Default()
	restored, old, unset := node.PoolWide(nil), r.old.PoolWide(nil), defaults.PoolWide(nil)
	overridden := slices.DeleteFunc(config.KeysToCarry(restored, old), func(key string) bool {
		return restored[key] == unset[key]
	})
	if len(overridden) > 0 {
		steps = append(steps, fmt.Sprintf("Check these settings, in which this machine's old values have replaced "+
			"those of %s: %s.", node.dir, strings.Join(overridden, ", ")))
	}
	return append(steps, fmt.Sprintf("Copy %s, and the files that it names, back to %s in the pool's directory. "+
		"Commands read the node's ports and settings there.", file, node.Node))
}
