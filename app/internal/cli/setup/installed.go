package setup

import (
	"os"
	"syscall"
)

// ServiceDir has the configuration of the package's service.
const ServiceDir = serviceDir

// IsServiceData reports whether a directory is the data directory of the package's service, under any name.
func IsServiceData(dir string) bool {
	given, err := os.Stat(dir)
	if err != nil {
		return false
	}
	service, err := os.Stat(serviceData)
	return err == nil && os.SameFile(given, service)
}

// AsOwnerOf lets root write into a data directory with the rights of its owner, so that the node can use the new files.
// If the owner is refused, work is repeated as root.
func AsOwnerOf(dataDir string, work func() error) error {
	info, err := os.Stat(dataDir)
	if err != nil {
		return err
	}
	owner, known := info.Sys().(*syscall.Stat_t)
	if !known || os.Geteuid() != 0 || owner.Uid == 0 {
		return work()
	}
	return (&account{uid: int(owner.Uid), gid: int(owner.Gid)}).runOrAsRoot(work)
}
