package setup

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"

	"parley/app/internal/datadir/aside"
	"parley/internal/base/osuser"
)

// account is the user that the service runs as. A nil account stands for the caller, who then runs the server.
type account struct {
	uid, gid int
	groups   []int
}

func serviceAccount() (*account, error) {
	if os.Geteuid() != 0 {
		return nil, fmt.Errorf("only root can set up the service in %s; use sudo, or give another --dir", serviceDir)
	}
	u, err := osuser.Lookup(serviceUser)
	if err != nil {
		return nil, fmt.Errorf("find the service's user: %w; "+
			"install the package, or run `systemd-sysusers parley.conf`", err)
	}
	return accountOf(u)
}

func accountOf(u *user.User) (*account, error) {
	groups, err := osuser.GroupIDs(u)
	if err != nil {
		return nil, fmt.Errorf("find the groups of the user %s: %w", u.Username, err)
	}
	var ids []int
	for _, text := range append([]string{u.Uid, u.Gid}, groups...) {
		id, err := strconv.Atoi(text)
		if err != nil {
			return nil, fmt.Errorf("read the ids of the user %s: %w", u.Username, err)
		}
		ids = append(ids, id)
	}
	return &account{uid: ids[0], gid: ids[1], groups: ids[2:]}, nil
}

// run calls work with the rights of the account, and then becomes root again. This affects the whole process, so all
// goroutines that work starts must have ended when it returns.
func (a *account) run(work func() error) (err error) {
	if a == nil {
		return work()
	}
	gid := os.Getegid()
	groups, err := os.Getgroups()
	if err != nil {
		return err
	}
	defer func() {
		if back := errors.Join(syscall.Seteuid(0), syscall.Setegid(gid), syscall.Setgroups(groups)); back != nil {
			err = errors.Join(err, fmt.Errorf("become root again: %w", back))
		}
	}()
	if err := errors.Join(syscall.Setgroups(a.groups), syscall.Setegid(a.gid), syscall.Seteuid(a.uid)); err != nil {
		return fmt.Errorf("act as the user with UID %d: %w", a.uid, err)
	}
	return work()
}

// runOrAsRoot is run for work that root may repeat if the account lacks the permission. A share may admit only the
// account, and a local directory only root. If both are refused, the error is that of the account.
func (a *account) runOrAsRoot(work func() error) error {
	refused := a.run(work)
	if a == nil || !errors.Is(refused, fs.ErrPermission) {
		return refused
	}
	if err := work(); !errors.Is(err, fs.ErrPermission) {
		return err
	}
	return refused
}

// takeOwnership gives files, and directories with all their contents, to the account.
func (a *account) takeOwnership(paths ...string) error {
	if a == nil {
		return nil
	}
	for _, path := range paths {
		target, err := filepath.EvalSymlinks(path)
		if err != nil {
			return err
		}
		err = filepath.WalkDir(target, func(name string, entry fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case entry.IsDir() && name != target && aside.Ignored(filepath.Split(name)):
				return fs.SkipDir
			}
			if err := a.unshare(name, entry); err != nil {
				return err
			}
			return os.Lchown(name, a.uid, a.gid)
		})
		if err != nil {
			return fmt.Errorf("give %s to the user %s: %w", path, serviceUser, err)
		}
	}
	return nil
}

// unshare replaces a hard link to a third user's file by a copy. A restore links the files of a preparation, whose
// owner must still be able to read them afterwards. Root always can.
func (a *account) unshare(name string, entry fs.DirEntry) error {
	info, err := entry.Info()
	if err != nil {
		return err
	}
	stat := info.Sys().(*syscall.Stat_t)
	if !info.Mode().IsRegular() || stat.Nlink == 1 || stat.Uid == 0 || int(stat.Uid) == a.uid {
		return nil
	}
	source, err := os.OpenFile(name, os.O_RDONLY|syscall.O_NOFOLLOW, 0)
	if err != nil {
		return err
	}
	defer source.Close()
	target, err := os.CreateTemp(filepath.Dir(name), "copy")
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	if err := errors.Join(err, target.Sync(), target.Close()); err != nil {
		return errors.Join(err, os.Remove(target.Name()))
	}
	return os.Rename(target.Name(), name)
}
