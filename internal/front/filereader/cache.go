package filereader

import (
	"os"
	"path/filepath"
	"strings"

	"parley/internal/text/filetext/pdf"
)

const cachePrefix = "pdfium-"

// prepareCache returns the directory below parent for this version of the PDF library, and removes those of others.
func prepareCache(parent string) (string, error) {
	parent, err := filepath.Abs(parent) // the child has another working directory
	if err != nil {
		return "", err
	}
	name := cachePrefix + pdf.LibraryVersions()
	if err := os.MkdirAll(filepath.Join(parent, name), 0o700); err != nil {
		return "", err
	}
	entries, err := os.ReadDir(parent)
	if err != nil {
		return "", err
	}
	for _, entry := range entries {
		if entry.Name() != name && strings.HasPrefix(entry.Name(), cachePrefix) {
			if err := os.RemoveAll(filepath.Join(parent, entry.Name())); err != nil {
				return "", err
			}
		}
	}
	return filepath.Join(parent, name), nil
}
