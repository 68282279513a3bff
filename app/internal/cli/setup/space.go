package setup

import (
	"fmt"
	"io/fs"
	"path/filepath"

	"parley/app/internal/cli/shell"
	"parley/app/internal/datadir"
	"parley/app/internal/datadir/disk"
)

// warnOfLittleSpace says early if the restored data may not fit beside the old. It cannot be sure, because a backup
// does not tell how large its data will be.
func (r *replacement) warnOfLittleSpace(sh *shell.Shell) {
	const megabyte = 1e6
	var used uint64
	for _, part := range []string{datadir.Log, datadir.Views, datadir.Search, datadir.Files} {
		used += sizeOf(filepath.Join(r.dataDir, part))
	}
	if room, err := disk.Of(r.dataDir); err == nil && room.Free < used {
		sh.Warn(fmt.Sprintf("the disk of %s has %.1f MB free, and the restored data may need %.1f MB, as the old "+
			"data does; enlarge the disk, or the restore may fail", r.dataDir, float64(room.Free)/megabyte,
			float64(used)/megabyte))
	}
}

// sizeOf returns the bytes of the readable files below a directory.
func sizeOf(dir string) (size uint64) {
	_ = filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error { // an estimate needs no more
		if err == nil && info.Mode().IsRegular() {
			size += uint64(max(info.Size(), 0))
		}
		return nil
	})
	return size
}
