package datadir

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"parley/internal/base/durable"
)

// trialFile exists in the data directories of a trial copy.
const trialFile = "TRIAL"

// MarkTrial records that a directory belongs to a trial copy, whichever certificates its node gets later.
func MarkTrial(dir string) error {
	const text = "This data belongs to a trial copy. To go live, restore again without --trial.\n"
	return durable.WriteFile(filepath.Join(dir, trialFile), []byte(text))
}

// IsTrial reports whether a directory belongs to a trial copy.
func IsTrial(dir string) (bool, error) {
	_, err := os.Lstat(filepath.Join(dir, trialFile))
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}
