package setup

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
)

// What the package's systemd unit, sysusers.conf and tmpfiles.conf in cmd/packaging say.
const (
	serviceDir  = "/etc/parley"
	serviceData = "/var/lib/parley"
	serviceUser = "parley"
	// serviceFiles is the default place of the archive and the backups. The unit lets the service write there.
	serviceFiles = "/srv/parley"
	// dataName is the data directory in the server's directory. For the service it is a link to serviceData.
	dataName = "data"
)

// isService reports whether the server is the package's systemd service.
func (p *plan) isService() bool { return p.dir == serviceDir }

// serviceMayWrite reports whether the unit's ReadWritePaths include a directory.
func serviceMayWrite(dir string) bool { return contains("/srv", dir) || contains("/mnt", dir) }

// hiddenFromService reports whether the unit's ProtectHome or PrivateTmp hide a directory.
func hiddenFromService(dir string) bool {
	hidden := []string{"/home", "/root", "/run/user", "/tmp", "/var/tmp"}
	return slices.ContainsFunc(hidden, func(parent string) bool { return contains(parent, dir) })
}

// account is the user that the service runs as.
type account struct{ uid, gid int }

func serviceAccount() (*account, error) {
	if os.Geteuid() != 0 {
		return nil, fmt.Errorf("only root can set up the service in %s; use sudo, or give another --dir", serviceDir)
	}
	u, err := user.Lookup(serviceUser)
	if err != nil {
		return nil, fmt.Errorf("find the service's user: %w; "+
			"install the package, or run `systemd-sysusers parley.conf`", err)
	}
	uid, uidErr := strconv.Atoi(u.Uid)
	gid, gidErr := strconv.Atoi(u.Gid)
	return &account{uid, gid}, errors.Join(uidErr, gidErr)
}

// takeOwnership gives files, and directories with all their contents, to the account.
func (a *account) takeOwnership(paths []string) error {
	for _, path := range paths {
		target, err := filepath.EvalSymlinks(path)
		if err != nil {
			return err
		}
		err = filepath.WalkDir(target, func(name string, entry fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case entry.IsDir() && entry.Name() == lostAndFound:
				return fs.SkipDir
			}
			return os.Lchown(name, a.uid, a.gid)
		})
		if err != nil {
			return fmt.Errorf("give %s to the user %s: %w", path, serviceUser, err)
		}
	}
	return nil
}
