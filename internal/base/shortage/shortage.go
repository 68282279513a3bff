// Package shortage recognises errors that mean that the machine lacks something for the moment: file descriptors, disk
// space or memory. Such an error says nothing about the data that was being read or written, so nothing may be
// discarded because of it, and messages must name the shortage as the cause.
package shortage

import (
	"errors"
	"strings"
	"syscall"
)

// Messages about the shortages: the cause, and the next step.
const (
	NoDescriptors = "this node is out of file descriptors: raise its limit (LimitNOFILE, ulimit -n), " +
		"or lower https.max_connections and sip.max_connections"
	noSystemDescriptors = "this machine is out of file descriptors: raise fs.file-max, or stop what uses them"
	noSpace             = "a disk is full: free space on it"
	noQuota             = "a disk is full for this user: raise the disk quota, or free space"
	noLargerFiles       = "a file has reached the maximum size: raise the limit (LimitFSIZE, ulimit -f)"
	noMemory            = "this node is out of memory or memory mappings: add memory, or raise vm.max_map_count"
)

// ErrNoDescriptors is the finding of the health check that counts file descriptors.
var ErrNoDescriptors = errors.New(NoDescriptors)

// DataDiskFull begins the finding of the health check that measures the data disk.
const DataDiskFull = "the data disk is full"

var causes = []struct {
	errno   syscall.Errno
	message string
}{
	{syscall.ENFILE, noSystemDescriptors}, // before EMFILE, whose text is the beginning of this one's
	{syscall.EMFILE, NoDescriptors},
	{syscall.ENOSPC, noSpace},
	{syscall.EDQUOT, noQuota},
	{syscall.EFBIG, noLargerFiles},
	{syscall.ENOMEM, noMemory},
}

// Cause returns the message about the shortage that caused an error, or "" if the error has another cause.
func Cause(err error) string {
	if err == nil {
		return ""
	}
	for _, cause := range causes {
		if errors.Is(err, cause.errno) {
			return cause.message
		}
	}
	return causeInText(err.Error()) // some libraries keep only the text of an error
}

func causeInText(text string) string {
	for _, cause := range causes {
		if strings.Contains(text, ": "+cause.errno.Error()) {
			return cause.message
		}
	}
	return ""
}

// Is reports whether a shortage caused an error.
func Is(err error) bool { return Cause(err) != "" }

// OfDescriptors reports whether the lack of file descriptors caused an error.
func OfDescriptors(err error) bool {
	cause := Cause(err)
	return cause == NoDescriptors || cause == noSystemDescriptors
}
