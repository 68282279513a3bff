package destination

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"parley/internal/base/symptom"
)

// shareErrors concern a whole file system, and not just one of its directories.
var shareErrors = []error{errNoAnswer, syscall.EROFS, syscall.ENOSPC, syscall.EDQUOT, syscall.ESTALE, syscall.EIO,
	syscall.ENOTCONN, syscall.ECONNABORTED, syscall.EHOSTDOWN, syscall.ETIMEDOUT}

// Tag adds the place to an error in using it, and the share if that has failed as a whole. Package s3 does the latter
// for buckets.
func (p Place) Tag(err error) error {
	about := symptom.About{Destination: p.String()}
	switch {
	case err == nil || symptom.Of(err).Storage != "":
	case p.Bucket != nil:
		if IsMissing(err) {
			about.Storage = p.String()
		}
	case IsMissing(err):
		about.Storage = absentShare(p.String())
	case slices.ContainsFunc(shareErrors, func(target error) bool { return errors.Is(err, target) }):
		about.Storage = ShareOf(p.Dir)
	}
	return symptom.Tag(err, about)
}

// ShareOf returns the mount point of a directory, or the directory if it is on the root file system. It does not touch
// the directory, which may hang.
func ShareOf(dir string) string {
	dir = filepath.Clean(dir)
	mounts, err := os.ReadFile("/proc/self/mountinfo") // only Linux has it
	for name := dir; err == nil && name != filepath.Dir(name); name = filepath.Dir(name) {
		if isMountPoint(name, string(mounts)) {
			return name
		}
	}
	return dir
}

// absentShare returns where the share of a directory without its mark should be: an empty mount point above it, or
// else the highest directory that is missing, or else the directory itself.
func absentShare(dir string) string {
	missing := dir
	for name := dir; name != filepath.Dir(name); name = filepath.Dir(name) {
		entries, err := os.Open(name)
		if errors.Is(err, fs.ErrNotExist) {
			missing = name
			continue
		}
		if err != nil {
			break
		}
		_, err = entries.Readdirnames(1)
		_ = entries.Close() // read only
		if errors.Is(err, io.EOF) {
			return name
		}
		break
	}
	return missing
}
