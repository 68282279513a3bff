package cli

// This file finds the backup key for `backup create --data`, where no running node can demand it.

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"parley/app/internal/cli/setup"
	"parley/app/internal/config"
	"parley/app/internal/pooldir"
)

// configWithBackupKey returns the configuration of a node that has a backup key and one of some data directories.
// It returns nil if this machine has none, as for data that was copied from elsewhere.
func (a *app) configWithBackupKey(dataDirs []string) (*config.Config, error) {
	for _, dir := range dataDirs {
		dir, err := filepath.Abs(dir)
		if err != nil {
			return nil, err
		}
		parent := filepath.Dir(dir) // is the data directory if dir was set aside
		for _, file := range a.configFilesNear(parent) {
			c, err := config.Load(config.Sources{File: file, Environ: a.Environ})
			if err != nil {
				return nil, fmt.Errorf("cannot tell whether the pool has a backup key, so give --passphrase-file "+
					"or --recipient: %w", err)
			}
			hasKey := c.Backup.PassphraseFile != "" || len(c.Backup.Recipients) > 0
			if hasKey && (file == a.ConfigFile || isSameDir(c.Data, dir) || isSameDir(c.Data, parent)) {
				return &c, nil
			}
		}
	}
	return nil, nil
}

// configFilesNear returns the configuration files that may belong to data in a subdirectory of dir.
func (a *app) configFilesNear(dir string) (files []string) {
	for _, place := range []string{a.Dir, dir, filepath.Dir(dir), setup.ServiceDir} {
		if file := filepath.Join(place, pooldir.ConfigFile); place != "" && isPresent(file) {
			files = append(files, file)
		}
	}
	if a.ConfigFile != "" {
		return slices.Insert(files, 0, a.ConfigFile)
	}
	return files
}

func isSameDir(a, b string) bool {
	first, err := os.Stat(a)
	if err != nil {
		return false
	}
	second, err := os.Stat(b)
	return err == nil && os.SameFile(first, second)
}
