package backup

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"

	"parley/app/internal/config"
	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// LockedSource is the Source of the admin API. If the pool has a backup key, each copy leaves the node encrypted for
// that key, so that no client gets plain text without it.
type LockedSource struct {
	Source Source
	Config config.Backup
}

// Continues implements adminapi.Backups.
func (s LockedSource) Continues(after string) error { return s.Source.Continues(after) }

// Last implements adminapi.BackupHistory.
func (s LockedSource) Last(ctx context.Context, place string) (adminapi.BackupRun, error) {
	run, err := s.Source.Last(ctx, place)
	switch {
	case s.Config.PassphraseFile != "":
		run.Pool.Key = adminapi.KeyPassphrase
	case len(s.Config.Recipients) > 0:
		run.Pool.Key = adminapi.KeyRecipients
	}
	return run, err
}

// Copy implements adminapi.Backups.
func (s LockedSource) Copy(ctx context.Context, after string, shared *event.Offset, w io.Writer) error {
	return lockCopy(&s.Config, w, func(w io.Writer) error { return s.Source.Copy(ctx, after, shared, w) })
}

// lockCopy writes to w what write writes, encrypted if the pool has a backup key.
func lockCopy(c *config.Backup, w io.Writer, write func(io.Writer) error) error {
	lock, err := NewLock(c.PassphraseFile, c.Recipients)
	if err != nil {
		return fmt.Errorf("read the pool's backup key: %w", err)
	}
	if lock == nil {
		return write(w)
	}
	if err := lock.prepare(nil, ""); err != nil {
		return err
	}
	if err := writeItem(w, itemLocked, lock.sealed); err != nil {
		return err
	}
	encrypted, err := lock.encrypt(w)
	if err != nil {
		return err
	}
	err = write(encrypting{encrypted, w})
	if closing := encrypted.Close(); err == nil { // even after an error: the log may be complete without the files
		return closing
	}
	return err
}

// encrypting is a writer for Copy that still tells the writer below the encryption how far the copy goes.
type encrypting struct {
	io.Writer
	below io.Writer
}

func (e encrypting) UpTo(last event.Offset) error { return announce(e.below, last) }

// checkPoolKey refuses to back up a pool that has a backup key, unless the copy can be opened and is encrypted again.
func (o *Creating) checkPoolKey(kind string) error {
	switch {
	case kind == "" || o.Key != nil && o.Lock != nil:
		return nil
	case kind == adminapi.KeyPassphrase:
		return errors.New("the pool encrypts each backup: give its passphrase (backup.passphrase_file) with " +
			"--passphrase-file FILE, or run `parley backup now`, which needs no key")
	}
	return errors.New("the pool encrypts each backup for backup.recipients: run `parley backup now`, and copy its " +
		"files; or give --recipient KEY, and the private key of one of the pool's recipients with --identity FILE")
}

// unlockCopy writes to w the content of the encrypted copy that get writes.
func unlockCopy(key *Key, get func(io.Writer) error, w io.Writer) error {
	in := copying(get)
	err := decryptCopy(key, bufio.NewReader(untilError{in}), w)
	stopped := errors.New("the copy is no longer read")
	in.pipe.CloseWithError(stopped)
	failed := <-in.copied
	in.relay.Resume()
	if failed != nil && !errors.Is(failed, stopped) { // it is why the copy ends early
		return failed
	}
	return err
}

// untilError ends at any error. The decryption would otherwise drop the last chunk of a copy that has failed, which may
// have the end of the log.
type untilError struct{ io.Reader }

func (r untilError) Read(b []byte) (int, error) {
	n, err := r.Reader.Read(b)
	if err != nil {
		return n, io.EOF
	}
	return n, nil
}

func decryptCopy(key *Key, r *bufio.Reader, w io.Writer) error {
	kind, sealed, err := readItem(r, nil)
	if err != nil {
		return unexpected(err)
	}
	if kind != itemLocked {
		return errors.New("the nodes differ in their backup keys, so nothing was written; `parley doctor` names them")
	}
	content, err := key.decrypt("the pool's copy", sealed, r)
	if errors.Is(err, ErrKey) {
		return fmt.Errorf("%w: the pool encrypts each backup with its own key (backup.passphrase_file or "+
			"backup.recipients); give that one", ErrKey)
	}
	if err != nil {
		return err
	}
	_, err = io.Copy(w, content)
	return err
}
