//go:build unix

package datadir

import "syscall"

const forWriting = 2 // W_OK of access(2); package syscall does not name it

// writable asks the system whether a file or directory can be written, without writing to it.
func writable(name string) error { return syscall.Access(name, forWriting) }
