package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"parley/app/internal/backup"
	"parley/app/internal/cli/frombackup"
	"parley/app/internal/cli/shell"
	"parley/app/internal/cli/verbs"
	"parley/app/internal/datadir/stopped"
	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/internal/text/userinput"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat/roles"
	"parley/webfront/past"
)

func (a *app) backupCmd() *cobra.Command {
	return shell.Group("backup", "Back up a pool, and make a new pool from a backup",
		a.backupNowCmd(), a.backupCreateCmd(), a.backupVerifyCmd(), a.backupRestoreCmd())
}

func (a *app) backupCreateCmd() *cobra.Command {
	var data, recipients []string
	var passphrase, identity, keyFile string
	var fullEvery string
	var o backup.Creating
	cmd := &cobra.Command{
		Use:     "create BACKUP",
		Short:   "Back up a pool into a directory or a bucket; later runs only add what is new",
		Long:    shell.RoleNeeded(roles.BackupRun),
		Example: "  parley backup create --dir pool --passphrase-file secret /backup/parley",
		Args:    cobra.ExactArgs(1),
	}
	f := cmd.Flags()
	f.StringArrayVar(&data, "data", nil, dataHelp)
	f.BoolVar(&o.Full, "full", false, "copy everything again; older files can then be removed")
	f.StringVar(&fullEvery, "full-every", "", "as --full, if the last complete backup is as old as `DURATION`, such as \"7 days\"")
	f.IntVar(&o.Keep, "keep", 0, "then remove all but the last `N` complete backups and the files that they and later ones need; default: remove nothing")
	f.StringVar(&passphrase, "passphrase-file", "",
		"encrypt with the passphrase in the first line of `FILE`; default: backup.secret in --dir")
	f.StringArrayVar(&recipients, "recipient", nil, "encrypt for this public `KEY` (age1…), as printed by age-keygen; repeatable")
	f.StringVar(&identity, "identity", "", "`FILE` with a private key, if the pool has backup.recipients")
	f.StringVar(&keyFile, "signing-key", "", "`FILE` with the pool's signing keys; default: pool.key in --dir")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := checkData(cmd, data); err != nil {
			return err
		}
		if passphrase != "" && len(recipients) > 0 {
			return shell.Usagef("backup create: --passphrase-file and --recipient cannot be used together")
		}
		if identity != "" && len(recipients) == 0 {
			return shell.Usagef("backup create: --identity only opens what the pool sends; also give --recipient")
		}
		if passphrase == "" && len(recipients) == 0 {
			node, err := a.configWithBackupKey(data)
			if err != nil {
				return fmt.Errorf("backup create: %w", err)
			}
			passphrase = a.poolFile(pooldir.PassphraseFile)
			if node != nil {
				passphrase, recipients = node.Backup.PassphraseFile, node.Backup.Recipients
				if keyFile == "" && isPresent(node.SigningKey) {
					keyFile = node.SigningKey
				}
			}
		}
		if fullEvery != "" {
			var err error
			if o.FullEvery, err = userinput.Duration(fullEvery); err != nil {
				return shell.Usagef("backup create: --full-every: %w", err)
			}
		}
		if o.Keep < 0 || o.FullEvery < 0 {
			return shell.Usagef("backup create: --keep and --full-every cannot be negative")
		}
		set, err := backup.OpenAt(cmd.Context(), args[0])
		if err != nil {
			return fmt.Errorf("backup create: %w", err)
		}
		if o.Lock, err = backup.NewLock(passphrase, recipients); err != nil {
			return fmt.Errorf("backup create: %w", err)
		}
		if o.Key, err = backup.NewKey(passphrase, identity); err != nil {
			return fmt.Errorf("backup create: %w", err)
		}
		if o.Lock != nil || keyFile != "" {
			if o.Keys, err = a.signingKeys(keyFile); err != nil {
				return fmt.Errorf("backup create: %w", err)
			}
		}
		p := a.Progress("backup create")
		o.Progress = func(n int64) { p.Count(n+1, 0, "entries") }
		o.SharedProgress = func(n uint64) { p.Count(int64(n), 0, "bytes of files that users share") }
		var out backup.Created
		var lacks string  // the key that signs, if the backup gets keys without it
		var complete bool // the backup has all that could be read; an error says what could not
		if len(data) > 0 {
			err = a.withLog(data, "backup create", func(l *log.Log, x *stopped.Extent) error {
				x.TakeAll()
				var damage error
				o.Copy = func(after backup.Mark, shared event.Offset, w io.Writer) error {
					return backup.CopyStopped(cmd.Context(), l, data, after, shared, w, &damage)
				}
				if out, err = set.CreateFromStopped(cmd.Context(), l, o); err != nil {
					return err
				}
				complete = true
				if o.Keys != nil && damage == nil {
					lacks, err = backup.SignedWith(cmd.Context(), l, x.Last)
				}
				return errors.Join(damage, err)
			})
		} else {
			if out, err = set.CreateFromPool(cmd.Context(), a.Pool(), o); err != nil {
				err = shell.Failed("backup create", err)
			} else if o.Keys != nil {
				lacks, _ = a.Pool().SigningKey(cmd.Context()) // it is only for a hint
			}
		}
		if pki.HasKey(o.Keys, lacks) {
			lacks = ""
		}
		p.Done()
		if err != nil && !complete {
			if out.Name != "" && !errors.Is(err, backup.ErrPrune) {
				return fmt.Errorf("%w; %s has the log, but the files that users share are missing: run the command again", err, out.Name)
			}
			return err
		}
		if err != nil {
			err = fmt.Errorf("%w. The backup has everything that could be read", err)
		}
		return errors.Join(a.showCreated(out, o.Keys != nil, lacks), err)
	}
	return cmd
}

// showCreated prints the result of backup create. keys says whether it had the pool's keys, and lacks is the one that these lack.
func (a *app) showCreated(out backup.Created, keys bool, lacks string) error {
	for _, note := range out.Notes {
		a.Hint("NOTE: %s", note)
	}
	if a.JSON {
		r := map[string]any{"file": out.Name, "events": 0}
		if out.Name != "" {
			r = map[string]any{"file": out.Name, "first": out.From.Event + 1, "last": out.To.Event, "at": out.To.At.String(), "chain": out.To.Chain,
				"events": out.To.Event - out.From.Event, "bytes": out.Bytes, "encrypted": out.Encrypted, "passwords": out.Encrypted && keys}
		}
		if x := out.Shared; x != nil {
			r["shared_file"], r["shared_files"], r["shared_bytes"], r["shared_missing"] = x.Name, x.Shared.Files, x.Shared.Bytes, x.Shared.Missing
		}
		if out.Unerased.Last != 0 {
			r["unerased"] = out.Unerased
		}
		if out.RemovedFiles > 0 {
			r["shared_removed"] = out.RemovedFiles
		}
		if len(out.Removed) > 0 {
			r["removed"] = out.Removed
		}
		if lacks != "" {
			r["signing_key_missing"] = lacks
		}
		return a.Emit(r)
	}
	if lacks != "" {
		a.Say("NOTE: the file with the signing keys lacks %s, which signs checkpoints and encrypts new passwords: "+
			"replace it by the file that a node has as signing_key, and run the command again", lacks)
	}
	if out.Name != "" {
		a.Say("%s: events %d to %d, %d bytes", out.Name, out.From.Event+1, out.To.Event, out.Bytes)
	}
	a.sayShared(out.Shared)
	a.sayRemoved(out)
	if n := len(out.Removed); n > 0 {
		a.Say("%d old files were removed", n)
	}
	switch {
	case out.Name == "":
		if out.Shared == nil || out.Shared.Name == "" {
			a.Say("nothing is new since the last backup")
		}
	case !out.Encrypted:
		a.Say("NOTE: the backup is not encrypted, so it lacks the key that opens the pool's passwords: keep the pool's pool.key too, in another place")
	case !keys:
		a.Say("NOTE: the backup lacks the key that opens the pool's passwords; give the pool's directory with --dir, or the key with --signing-key")
	}
	return nil
}

// sayRemoved says what a backup has got although it was removed, and why.
func (a *app) sayRemoved(out backup.Created) {
	const again = "To get rid of them, run `backup create --full` %s, and remove the older files if it does not print this note"
	if u := out.Unerased; u.Last != 0 {
		events := fmt.Sprint("event ", u.Last)
		if u.First != u.Last {
			events = fmt.Sprintf("events from %d to %d", u.First, u.Last)
		}
		why, when := "the node had not erased them yet", "when it has run for another minute"
		if len(u.Feeds) > 0 {
			why, when = "their erasure waits until these feeds have delivered the removal: "+strings.Join(u.Feeds, ", "), "a minute after that delivery (`parley feed list`)"
		}
		a.Say("NOTE: the backup may have the texts that were removed or purged by %s, because %s. "+again, events, why, when)
		if len(u.Feeds) > 0 {
			a.Say("NOTE: %s", frombackup.RefusedMailStays)
		}
	}
	if out.RemovedFiles > 0 {
		a.Say("NOTE: the backup has %d files of removed messages, because the pool had not removed them yet, "+
			"or a legal hold or a minimum retention keeps a message of another room that links to them. "+again,
			out.RemovedFiles, "later")
	}
}

// sayShared says which contents of shared files a backup got.
func (a *app) sayShared(x *backup.Part) {
	if x == nil { // the run has failed before it got to them
		return
	}
	if x.Name != "" {
		a.Say("%s: %d files that users share, %d bytes", x.Name, x.Shared.Files, x.Shared.Bytes)
	}
	if n := x.Shared.Missing; n > 0 {
		a.Say("NOTE: the contents of %d files that users share are missing, because no node that can be reached has them", n)
	}
	if x.Shared.Awaited > 0 {
		a.Say("A node did not answer, so the next run asks for them again")
	} else if x.Name != "" && x.Shared.Missing > 0 {
		a.Say("Once the nodes have them, remove %s and run the command again", x.Name)
	}
}

// signingKeys reads the keys that open the pool's passwords. It returns nil if no file is named and the pool's
// directory has none.
func (a *app) signingKeys(file string) ([]byte, error) {
	file = cmp.Or(file, a.poolFile(pooldir.SignFile))
	if file == "" {
		return nil, nil
	}
	return frombackup.ReadSigningKeys(file)
}

// poolFile returns the path of a file in the pool's directory, or "" if there is no such file.
func (a *app) poolFile(name string) string {
	file := filepath.Join(a.Dir, name)
	if _, err := os.Stat(file); a.Dir == "" || errors.Is(err, fs.ErrNotExist) {
		return ""
	}
	return file
}

func (a *app) backupVerifyCmd() *cobra.Command {
	var k frombackup.KeyOptions
	var at, keyFile string
	var timeline *uint64
	cmd := &cobra.Command{
		Use:   "verify BACKUP",
		Short: "Check a backup, and print what a restore would bring back",
		Args:  cobra.ExactArgs(1),
	}
	k.AddTo(cmd)
	cmd.Flags().StringVar(&at, "at", "", frombackup.AtHelp)
	frombackup.AddTimeline(cmd, &timeline)
	cmd.Flags().StringVar(&keyFile, "signing-key", "",
		"fail unless a restore accepts this `FILE` (pool.key); default: check the keys in the backup, and only warn")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		m, err := backup.ParseMoment(verbs.FullMoment(at))
		if err != nil {
			return shell.Usagef("backup verify: --at %w", err)
		}
		key, err := k.Key()
		var signingKeys []byte
		if err == nil && cmd.Flags().Changed("signing-key") {
			signingKeys, err = frombackup.ReadSigningKeys(keyFile)
		}
		if err != nil {
			return fmt.Errorf("backup verify: %w", err)
		}
		set, err := frombackup.Open(cmd.Context(), &a.Shell, args[0], timeline, m)
		if err != nil {
			return fmt.Errorf("backup verify: %w", err)
		}
		p := a.Progress("backup verify")
		r, err := set.Apply(cmd.Context(), m, key, nil, p.Set)
		var shared backup.Contents
		if err == nil {
			shared, err = set.Contents(cmd.Context(), r, key, nil)
		}
		if err == nil && shared.Lacking > 0 && m == (backup.Moment{}) {
			err = set.SharedGap(r)
		}
		p.Done()
		if err != nil {
			return fmt.Errorf("backup verify: %w", err)
		}
		refusal := r.CheckKeys(signingKeys)
		if refusal != nil && signingKeys != nil {
			return fmt.Errorf("backup verify: a restore would fail: %w", refusal)
		}
		if others := set.OtherTimelines(); len(others) > 0 && others[0].Number < set.Timeline {
			a.Hint("NOTE: parley never removes the backups of earlier timelines. %s", backup.RemovalAdvice)
		}
		if a.JSON {
			return a.Emit(map[string]any{"ok": true, "files": len(r.Parts), "last": r.Event, "at": r.At.String(), "chain": r.Chain,
				"timeline": set.Timeline, "state": past.Summary(r.State).State, "passwords": r.Keys != nil,
				"shared_files": shared.Files, "shared_missing": shared.Lacking, "restorable": refusal == nil})
		}
		s := past.Summary(r.State)
		a.Say("%d files are complete and as they were written: events 1 to %d, until %s", len(r.Parts), r.Event, r.At)
		a.Say("pool %s: %d users, %d rooms; chain %s, state %s", s.PoolURI, s.Users, s.Rooms, s.Chain, s.State)
		if shared.Files > 0 {
			a.Say("files that users share: %d of %d", shared.Files-shared.Lacking, shared.Files)
		}
		frombackup.SayLacking(&a.Shell, shared)
		if refusal != nil { // not on stderr, which cron would mail for every unencrypted backup
			a.Say("NOTE: a restore needs more than this backup: %v", refusal)
		}
		return nil
	}
	return cmd
}
