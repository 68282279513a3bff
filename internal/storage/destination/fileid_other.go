//go:build !linux

package destination

import "os"

// identify knows nothing here: clusters run on Linux.
func identify(*os.File) fileID { return fileID{} }
