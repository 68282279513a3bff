// Package destination keeps writers away from the wrong place. A destination is a directory, or a folder in a
// bucket, that receives backups, the files of a feed, or the files that users share.
//
// A destination gets a mark when a command orders it, and nothing is written where that mark is missing. Without the
// mark, a share that is not mounted would look like a new directory, and the node would write to its own disk.
//
// The mark also says which pool writes there, and how far its audit log has come. A destination is outside the pool's
// disks, so it reveals when these were put back to an old copy.
package destination

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"

	"parley/internal/base/durable"
	"parley/internal/storage/s3"
)

// MarkName is the name of the mark. It begins with a dot, like the temporary files that readers of archives skip.
const MarkName = ".parley-destination"

const markText = "parley writes here only while this file exists. Keep it, and copy it with the other files.\n"

const markMode = 0o644

// Place is a destination.
type Place struct {
	Dir    string
	Bucket *s3.Bucket // nil: Dir is in the file system
}

// String returns the directory, or s3://BUCKET/DIR.
func (p Place) String() string {
	if p.Bucket == nil {
		return filepath.Clean(p.Dir)
	}
	return "s3://" + p.Bucket.Name() + path.Join("/", p.Dir)
}

// SharesDiskWith reports whether the destination is on the same file system as a directory, such as that of the data.
// It is false if either does not exist, and blocks if a share hangs.
func (p Place) SharesDiskWith(dir string) bool {
	if p.Bucket != nil {
		return false
	}
	own, exists := statOf(p.Dir)
	other, otherExists := statOf(dir)
	return exists && otherExists && own.Dev == other.Dev
}

func (p Place) markObject() string { return strings.TrimPrefix(path.Join("/", p.Dir, MarkName), "/") }

// Marked reports whether the destination has its mark.
func (p Place) Marked(ctx context.Context) (bool, error) {
	if p.Bucket != nil {
		// A list needs no other right than the backups and files need, and also shows an object in an archive class.
		found := false
		err := p.Bucket.Each(ctx, p.markObject(), func(name string, _ time.Time) error {
			found = found || name == p.markObject()
			return nil
		})
		return found, err
	}
	err := disk.check(ctx, filepath.Join(p.Dir, MarkName))
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("cannot look into the directory %s: %w", p, Explain(p.Dir, err))
	}
	return true, nil
}

// Mark gives the destination its mark. A missing directory is created with the permissions perm.
func (p Place) Mark(ctx context.Context, perm fs.FileMode) error {
	var err error
	if p.Bucket == nil {
		err = Explain(p.Dir, markDirectory(p.Dir, perm))
	} else {
		content := strings.NewReader(markText)
		err = p.Bucket.Put(ctx, p.markObject(), content, content.Size(), sha256.Sum256([]byte(markText)))
	}
	if err != nil {
		return fmt.Errorf("cannot write into %s: %w", p, err)
	}
	return nil
}

func markDirectory(dir string, perm fs.FileMode) error {
	if err := durable.MkdirAll(dir, perm); err != nil {
		return err
	}
	f, err := os.OpenFile(filepath.Join(dir, MarkName), os.O_WRONLY|os.O_CREATE|os.O_EXCL, markMode)
	if errors.Is(err, fs.ErrExist) { // another node was faster
		return nil
	}
	if err != nil {
		return err
	}
	_ = f.Chmod(markMode) // despite the umask, because the service must read a mark of root; SMB has no modes
	_, err = f.WriteString(markText)
	return errors.Join(err, f.Sync(), f.Close(), durable.Sync(dir))
}

// Confirm returns an error if the mark is gone. Writers call it before they report success: the share may have been
// unmounted while they wrote.
func (p Place) Confirm(ctx context.Context) error {
	marked, err := p.Marked(ctx)
	if err != nil || marked {
		return err
	}
	return &MissingError{Place: p}
}

// MissingError says that a destination has no mark.
type MissingError struct {
	Place Place
	// IsArchive says that a feed delivers there. Unlike a backup, it does not write its earlier files again.
	IsArchive bool
}

// SplitsArchive says what follows from marking a feed's directory that is not its share.
const SplitsArchive = "If a share has the earlier files, the archive is then in two places"

func (e *MissingError) Error() string {
	question, where := "Is it mounted?", " on this machine, as the user who writes there"
	if e.Place.Bucket != nil {
		question, where = "Are the endpoint and the bucket right?", ""
	}
	if e.IsArchive {
		where += ". " + SplitsArchive
	}
	return fmt.Sprintf("%s has no mark %s in it, so nothing is written there. %s "+
		"If it is the right place, and is new or was emptied on purpose, run `parley destination mark %[1]s`%[4]s",
		e.Place, MarkName, question, where)
}

// IsMissing reports whether an error is a MissingError.
func IsMissing(err error) bool {
	var missing *MissingError
	return errors.As(err, &missing)
}
