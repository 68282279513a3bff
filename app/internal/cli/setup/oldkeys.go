package setup

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"parley/app/internal/backup"
	"parley/app/internal/cli/frombackup"
	"parley/app/internal/datadir/aside"
	"parley/app/internal/pooldir"
)

// readBackupOptions returns the options for reading the backup, with the old server's keys if none were given.
func (r *replacement) readBackupOptions(ctx context.Context, o *options) (restoring backup.Restoring, err error) {
	if restoring, err = o.restore.Read(); err != nil {
		return restoring, err
	}
	var set *backup.Set
	err = r.asReaderOf(ctx, o.source, func() (err error) {
		if set, err = backup.OpenAt(ctx, o.source); err != nil {
			return err
		}
		return set.Choose(restoring.From, restoring.At)
	})
	if err != nil || set.Last() == nil { // the restore says that there is no backup
		return restoring, err
	}
	if r.old == nil {
		return restoring, nil
	}
	if err := r.old.checkDomain(set.Last().Domain); err != nil {
		return restoring, err
	}
	hasParts := func(encrypted bool) bool {
		return slices.ContainsFunc(set.Parts, func(p backup.Part) bool { return p.Encrypted == encrypted })
	}
	if hasParts(true) && restoring.Key == nil {
		if restoring.Key, err = r.oldPassphrase(); err != nil {
			return restoring, err
		}
	}
	if !set.Last().Encrypted && restoring.Keys == nil && !restoring.NoKeys && r.old.SigningKey != "" {
		if restoring.Keys, err = r.oldSigningKeys(); err != nil {
			return restoring, fmt.Errorf("the old server's signing key: %w; give --signing-key", err)
		}
	}
	return restoring, nil
}

// oldPassphrase returns the key of the old server's backups, or nil if they had no passphrase.
func (r *replacement) oldPassphrase() (*backup.Key, error) {
	if r.old == nil {
		return nil, nil
	}
	key, err := backup.NewKey(r.old.Backup.PassphraseFile, "")
	if err != nil {
		return nil, fmt.Errorf("the old server's passphrase: %w; give --passphrase-file", err)
	}
	return key, nil
}

// oldSigningKeys returns the keys of the old server. A log that names no key was signed with the first one of its
// file, but each restore puts a new key in front. So after earlier restores, the order of the oldest file counts.
func (r *replacement) oldSigningKeys() ([]byte, error) {
	file, err := frombackup.ReadSigningKeys(r.old.SigningKey)
	if err != nil {
		return nil, err
	}
	copies, err := aside.Copies(r.dir)
	if err != nil {
		return nil, err
	}
	keys := strings.Fields(string(file))
	for _, dir := range copies {
		earlier, err := os.ReadFile(filepath.Join(dir, pooldir.SignFile))
		if err != nil {
			continue // the restore prints which key it has assumed
		}
		first, _, _ := strings.Cut(strings.TrimSpace(string(earlier)), "\n")
		if at := slices.Index(keys, strings.TrimSpace(first)); at >= 0 {
			return []byte(strings.Join(slices.Concat(keys[at:], keys[:at]), "\n") + "\n"), nil
		}
	}
	return file, nil
}
