//go:build !linux

package datadir

import (
	"errors"
	"io/fs"
	"os"
)

func allocate(*os.File, int64) error { return errors.ErrUnsupported }

func allocated(info fs.FileInfo) int64 { return info.Size() }
