package ediscovery

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"io"
	"os"
	"path/filepath"
)

// alteredFiles returns the files in a directory that do not have their expected SHA-256.
func alteredFiles(dir string, names []string, expected map[string][]byte) (altered []string, err error) {
	for _, name := range names {
		file, err := os.Open(filepath.Join(dir, name))
		if err != nil {
			return nil, err
		}
		hash := sha256.New()
		_, err = io.Copy(hash, file)
		if err := errors.Join(err, file.Close()); err != nil {
			return nil, err
		}
		if !bytes.Equal(hash.Sum(nil), expected[name]) {
			altered = append(altered, name)
		}
	}
	return altered, nil
}
