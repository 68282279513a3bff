package destination

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"parley/internal/base/osuser"
)

// explained is an error of the file system, with its cause and the next step.
type explained struct {
	error
	advice string
}

func (e explained) Error() string { return e.error.Error() + "; " + e.advice }
func (e explained) Unwrap() error { return e.error }

// Explain adds the cause and the next step to an error with which the file system has refused this process access to
// the directory dir, or to a file in it. It returns other errors unchanged.
func Explain(dir string, err error) error {
	switch {
	case errors.As(err, new(explained)):
		return err
	case errors.Is(err, syscall.EROFS) && (strings.HasPrefix(dir+"/", "/srv/") || strings.HasPrefix(dir+"/", "/mnt/")):
		return explained{err, "mount a writable share or volume at " + dir} // the systemd unit allows these places
	case errors.Is(err, syscall.EROFS):
		return explained{err, fmt.Sprintf("mount a writable volume or share there. If it is writable: "+
			"the systemd service can write only below /srv and /mnt. For another place, "+
			"create the directory for the user parley, run `systemctl edit parley`, add ReadWritePaths=%s under "+
			"[Service], and restart the node", dir)}
	case !errors.Is(err, syscall.EACCES) && !errors.Is(err, syscall.EPERM):
		return err
	}
	path := dir
	// An os.Root names its files relative to itself.
	if refused, ok := errors.AsType[*fs.PathError](err); ok && filepath.IsAbs(refused.Path) {
		path = refused.Path
	}
	obstacle, found := nearestVisible(path)
	if !found {
		return err
	}
	return explained{err, obstacle.advice(dir, accountOf(os.Geteuid()))}
}

// explain is Explain for a destination that may be a bucket.
func (p Place) explain(err error) error {
	if p.Bucket != nil {
		return err
	}
	return Explain(p.Dir, err)
}

// serviceUser runs the systemd service of the packages.
const serviceUser = "parley"

// account is a user of this machine.
type account struct {
	uid  int
	name string // empty: the machine has no user with this UID
}

func accountOf(uid int) account {
	u, err := osuser.LookupID(uid)
	if err != nil {
		return account{uid: uid}
	}
	return account{uid, u.Username}
}

func (a account) String() string {
	if a.name == "" {
		return fmt.Sprintf("UID %d", a.uid)
	}
	return fmt.Sprintf("%s (UID %d)", a.name, a.uid)
}

// obstacle is the file or directory whose permissions have refused an access.
type obstacle struct {
	path  string
	owner account
	mode  fs.FileMode
}

// nearestVisible returns path, or the nearest of its parents that this process can look at.
func nearestVisible(path string) (obstacle, bool) {
	for {
		if info, err := os.Stat(path); err == nil {
			stat, ok := info.Sys().(*syscall.Stat_t)
			if !ok {
				return obstacle{}, false
			}
			return obstacle{path, accountOf(int(stat.Uid)), info.Mode().Perm()}, true
		}
		if path == filepath.Dir(path) {
			return obstacle{}, false
		}
		path = filepath.Dir(path)
	}
}

// advice says why the obstacle keeps the writer from using dir, and what to do.
func (o obstacle) advice(dir string, writer account) string {
	facts := fmt.Sprintf("%s belongs to %s with mode %04o, and parley runs as %s", o.path, o.owner, o.mode, writer)
	switch {
	case writer.uid == 0:
		return facts + ". A share may refuse root (root_squash): run the command as the owner, with `sudo -u`"
	case o.owner.uid == writer.uid:
		return facts + ". Correct that mode, or the options of the share"
	case o.owner.name == serviceUser: // another owner would stop the service's backups and feeds
		return facts + ". Run the command as the owner, with `sudo -u " + serviceUser + "`"
	case o.owner.uid == 0 && o.mode == 0: // as ProtectHome leaves it
		return fmt.Sprintf("the systemd service cannot reach %s. Use a directory below /srv or /mnt", o.path)
	case o.owner.uid == 0:
		return fmt.Sprintf("%s. Give %s to that user: `install -d -m 750 -o %d %[2]s`, or the same on the file server",
			facts, dir, writer.uid)
	}
	return fmt.Sprintf("%s. If other machines write there, the user needs the same UID on all of them "+
		"('parley manual start/requirements#shares'). Otherwise give %s and its files to UID %d",
		facts, dir, writer.uid)
}
