//go:build unix

package datadir

import (
	"os"

	"golang.org/x/sys/unix"
)

// writable asks the system whether a file or directory can be written, without writing to it.
func writable(name string) error {
	flags := 0
	if os.Geteuid() != os.Getuid() { // `parley init` acts as the service's user
		flags = unix.AT_EACCESS
	}
	return unix.Faccessat(unix.AT_FDCWD, name, unix.W_OK, flags)
}
