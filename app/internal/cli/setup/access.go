package setup

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"

	"parley/app/internal/config"
	"parley/app/internal/datadir"
	"parley/internal/base/osuser"
)

// UnreadableByService opens a configuration file, and all that it names, as the user that the node runs as. Only root
// can do that; for other callers it finds nothing.
func UnreadableByService(file string, c *config.Config) (problems []*config.Problem) {
	u := userOfNode(file, c)
	if u == nil {
		return nil
	}
	a, err := accountOf(u)
	if err == nil {
		err = a.run(func() error {
			for _, named := range append([]config.Path{{Key: "--config", Name: file}}, c.Paths()...) {
				if isForbidden(named.Name) {
					text := fmt.Sprintf("the service's user %s cannot read %s; run `chown %[1]s: %[2]s`, "+
						"and let that user enter the directories above it", u.Username, named.Name)
					problems = append(problems, &config.Problem{Key: named.Key, Text: text})
				}
			}
			return nil
		})
	}
	if err != nil {
		problems = append(problems, &config.Problem{Key: "data", Text: err.Error()})
	}
	return problems
}

// userOfNode returns the owner of the data directory, or the package's user for a server that has no data yet. It
// returns nil if the caller is not root, or the node has no other user.
func userOfNode(file string, c *config.Config) *user.User {
	if os.Geteuid() != 0 {
		return nil
	}
	if uid, ok := datadir.OwnerID(c.Data); ok && uid != 0 {
		id := strconv.Itoa(uid)
		if u, err := osuser.LookupID(uid); err == nil {
			return u
		}
		return &user.User{Uid: id, Gid: id, Username: id} // as in a container
	}
	if abs, err := filepath.Abs(file); err == nil && filepath.Dir(abs) == serviceDir {
		if u, err := osuser.Lookup(serviceUser); err == nil {
			return u
		}
	}
	return nil
}

// isForbidden reports whether the caller lacks the permission to read a file or directory.
func isForbidden(name string) bool {
	f, err := os.Open(name)
	if err == nil {
		f.Close()
	}
	return errors.Is(err, fs.ErrPermission)
}
