// Package frombackup has the options and the output that the commands which read a backup share.
package frombackup

import (
	"context"
	"errors"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"parley/app/internal/backup"
	"parley/app/internal/cli/shell"
	"parley/app/internal/cli/verbs"
	"parley/app/internal/heap"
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

// AddTimeline adds the option that chooses among the timelines of a backup. Its value stays nil unless it is given.
func AddTimeline(cmd *cobra.Command, timeline **uint64) {
	cmd.Flags().Var(timelineValue{timeline}, "timeline", "`NUMBER` of the timeline to read, if the backup has "+
		"several; 0 is the first; default: the one that the pool was on, if that is clear")
}

// timelineValue is the value of --timeline.
type timelineValue struct{ number **uint64 }

func (timelineValue) Type() string { return "number" }

func (v timelineValue) String() string {
	if *v.number == nil {
		return ""
	}
	return strconv.FormatUint(**v.number, 10)
}

func (v timelineValue) Set(text string) error {
	number, err := strconv.ParseUint(strings.TrimPrefix(text, "t"), 10, 64)
	if err != nil {
		return errors.New("give the number after .t in the names of the files, or 0 for the files without one")
	}
	*v.number = &number
	return nil
}

// Open opens the timeline of a backup that has a moment, or the wanted one, and names the others.
func Open(ctx context.Context, sh *shell.Shell, source string, wanted *uint64, at backup.Moment) (*backup.Set, error) {
	set, err := backup.OpenAt(ctx, source)
	if err != nil {
		return nil, err
	}
	if err := set.Choose(wanted, at); err != nil {
		return nil, err
	}
	if others := set.OtherTimelines(); len(others) > 0 && wanted == nil {
		sh.Hint("NOTE: this is the backup of timeline %d; --timeline chooses another: %s",
			set.Timeline, backup.ListTimelines(others))
	}
	return set, nil
}

// RestoreOptions are the options that say how a backup is opened, and how much of it is restored.
type RestoreOptions struct {
	KeyOptions
	at, signingKeyFile string
	timeline           *uint64
	noPasswords        bool
	open               bool
	Trial              bool
	Prepared           string // the directory of --prepared
}

// AddTo adds the options to a command.
func (o *RestoreOptions) AddTo(cmd *cobra.Command) {
	o.KeyOptions.AddTo(cmd)
	f := cmd.Flags()
	f.StringVar(&o.at, "at", "", AtHelp)
	AddTimeline(cmd, &o.timeline)
	f.StringVar(&o.signingKeyFile, "signing-key", "",
		"`FILE` with the signing keys of the old pool (pool.key), if the backup does not include them")
	f.BoolVar(&o.noPasswords, "no-passwords", false,
		"restore without the signing key of the old pool; passwords and second factors must then be replaced")
	closed := f.VarPF(negatedBool{&o.open}, "closed", "",
		"admit only people with a role until 'parley pool resume' has applied the lost changes again")
	closed.NoOptDefVal = "true"
	f.BoolVar(&o.Trial, "trial", false,
		"make a copy for a rehearsal, which never writes outside its directory and cannot go live")
	f.StringVar(&o.Prepared, "prepared", "",
		"begin with the `DIR` that 'parley backup restore --prepare' keeps, and apply only the rest; DIR stays usable")
}

// negatedBool is a boolean option that is true by default, so that the zero value of its variable is the default.
type negatedBool struct{ isOff *bool }

func (negatedBool) Type() string { return "bool" }

func (v negatedBool) String() string { return strconv.FormatBool(!*v.isOff) }

func (v negatedBool) Set(text string) error {
	isOn, err := strconv.ParseBool(text)
	*v.isOff = !isOn
	return err
}

// Read checks the options and reads the files that they name. The caller adds Dir and Pool to the result.
func (o *RestoreOptions) Read() (r backup.Restoring, err error) {
	r.NoKeys, r.Closed, r.Trial = o.noPasswords, !o.open, o.Trial
	r.From, r.WithSettings = o.timeline, true
	r.Prepared = o.Prepared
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
	set, err := Open(ctx, sh, source, o.From, o.At)
	if err != nil {
		return backup.Restored{}, err
	}
	heap.Tune()
	progress := sh.Progress("backup restore")
	defer progress.Done()
	o.Notify = notes(sh)
	return set.Restore(ctx, o, time.Now(), progress.Set)
}

// RestoreNode makes the data of one node of a restored pool from the backup, and shows its progress.
func RestoreNode(ctx context.Context, sh *shell.Shell, source string, o backup.NodeRestoring) (backup.Advanced, error) {
	set, err := backup.OpenAt(ctx, source)
	if err != nil {
		return backup.Advanced{}, err
	}
	heap.Tune()
	progress := sh.Progress("backup restore")
	defer progress.Done()
	o.Notify = notes(sh)
	return set.RestoreNode(ctx, o, progress.Set)
}

// Prepare brings the preparation in a directory up to date, and shows its progress. Of o it uses At, From and Key.
func Prepare(ctx context.Context, sh *shell.Shell, source, dir string, o backup.Restoring) (backup.Advanced, error) {
	set, err := Open(ctx, sh, source, o.From, o.At)
	if err != nil {
		return backup.Advanced{}, err
	}
	heap.Tune()
	progress := sh.Progress("backup restore")
	defer progress.Done()
	preparing := backup.Preparing{Dir: dir, At: o.At, Key: o.Key, Notify: notes(sh)}
	return set.Prepare(ctx, preparing, time.Now(), progress.Set)
}

func notes(sh *shell.Shell) backup.Notify {
	return func(note string) { sh.Hint("NOTE: %s", note) }
}
