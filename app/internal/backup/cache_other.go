//go:build !linux

package backup

import "os"

// dropCache does nothing on this system, so a file may be read back from the kernel's copy.
func dropCache(*os.File) {}
