// Package disk reports how much free space the file system of a directory has, and whether an error means that the file
// system is full. The health checks of a node use the package to warn before the disk fills up, and to name a full disk
// as the cause of a failure.
package disk

import (
	"errors"
	"strings"
	"syscall"
)

// Room is the free and total space of a file system.
type Room struct {
	Free  uint64 // bytes that this user may still write
	Total uint64
	// NoInodes says that no file can be created, however many bytes are free.
	NoInodes bool
}

// Full reports whether an error says that a disk is full, or that a quota is used up. Some libraries keep only
// the text of such an error.
func Full(err error) bool {
	if err == nil {
		return false
	}
	for _, full := range []error{syscall.ENOSPC, syscall.EDQUOT} {
		if errors.Is(err, full) || strings.Contains(err.Error(), full.Error()) {
			return true
		}
	}
	return false
}
