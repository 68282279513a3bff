// Package frombackup has the options and the output that the commands which read a backup share.
package frombackup

import (
	"context"
	"os"
	"time"

	"github.com/spf13/cobra"

	"parley/app/internal/backup"
	"parley/app/internal/cli/shell"
	"parley/app/internal/cli/verbs"
	"parley/app/internal/pki"
)

// AtHelp is the help of the option --at.
const AtHelp = "last `OFFSET` to read from the backup, or a time such as 2026-01-31T08:15:00Z " +
	"(a date alone means the start of that day in UTC); default: the end"

// KeyOptions are the options that open an encrypted backup.
type KeyOptions struct{ PassphraseFile, IdentityFile string }

// AddTo adds the options to a command.
func (k *KeyOptions) AddTo(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&k.PassphraseFile, "passphrase-file", "", "`FILE` whose first line is the passphrase of the backup")
	f.StringVar(&k.IdentityFile, "identity", "",
		"`FILE` with the private key (from age-keygen) that decrypts the backup")
}

// Key reads the file that was given. It returns nil if there is none.
func (k *KeyOptions) Key() (*backup.Key, error) {
	if k.PassphraseFile != "" && k.IdentityFile != "" {
		return nil, shell.Usagef("--passphrase-file and --identity cannot be used together")
	}
	return backup.NewKey(k.PassphraseFile, k.IdentityFile)
}

// ReadSigningKeys returns the contents of a pool.key, after checking that it contains keys.
func ReadSigningKeys(file string) ([]byte, error) {
	if _, err := pki.LoadSigningKeys(file); err != nil {
		return nil, err
	}
	return os.ReadFile(file)
}

// RestoreOptions are the options that say how a backup is opened, and how much of it is restored.
type RestoreOptions struct {
	KeyOptions
	at, signingKeyFile string
	noPasswords        bool
	closed             bool
}

// AddTo adds the options to a command.
func (o *RestoreOptions) AddTo(cmd *cobra.Command) {
	o.KeyOptions.AddTo(cmd)
	f := cmd.Flags()
	f.StringVar(&o.at, "at", "", AtHelp)
	f.StringVar(&o.signingKeyFile, "signing-key", "",
		"`FILE` with the signing keys of the old pool (pool.key), if the backup does not include them")
	f.BoolVar(&o.noPasswords, "no-passwords", false,
		"restore without the signing key of the old pool; every account then needs a new password")
	f.BoolVar(&o.closed, "closed", false,
		"admit only administrators until 'parley pool resume', so that lost changes can be repeated first")
}

// Read checks the options and reads the files that they name. The caller adds Dir and Pool to the result.
func (o *RestoreOptions) Read() (r backup.Restoring, err error) {
	r.NoKeys, r.Closed = o.noPasswords, o.closed
	if r.At, err = backup.ParseMoment(verbs.FullMoment(o.at)); err != nil {
		return r, shell.Usagef("--at %w", err)
	}
	if r.Key, err = o.Key(); err != nil {
		return r, err
	}
	if o.signingKeyFile != "" {
		r.Keys, err = ReadSigningKeys(o.signingKeyFile)
	}
	return r, err
}

// Restore makes a new pool from the backup in a directory or a bucket, and shows its progress.
func Restore(ctx context.Context, sh *shell.Shell, source string, o backup.Restoring) (backup.Restored, error) {
	set, err := backup.OpenAt(ctx, source)
	if err != nil {
		return backup.Restored{}, err
	}
	progress := sh.Progress("backup restore")
	defer progress.Done()
	return set.Restore(ctx, o, time.Now(), progress.Set)
}
