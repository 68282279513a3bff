package prepared

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/cespare/xxhash/v2"

	"parley/app/internal/datadir"
	"parley/internal/base/class"
	"parley/internal/base/durable"
	"parley/log"
	"parley/log/event"
)

const (
	manifestFile   = "manifest.json"
	manifestFormat = 1
)

// manifest describes the directory at the end of a run.
type manifest struct {
	Written time.Time       `json:"written"`
	Files   map[string]file `json:"files"`
	Notes   json.RawMessage `json:"notes,omitempty"` // see Finish
}

// file is what the manifest knows of a file. Times are in nanoseconds.
type file struct {
	Size     int64  `json:"size"`
	Modified int64  `json:"modified"`
	Checksum uint64 `json:"xxh64"`
	Read     int64  `json:"read"`              // when the checksum was last computed
	Suspect  bool   `json:"suspect,omitempty"` // the checksum differed, so its size and time prove nothing
}

// envelope is the content of the manifest's file.
type envelope struct {
	Format   int             `json:"parley_preparation"`
	Checksum uint64          `json:"xxh64"`
	Manifest json.RawMessage `json:"manifest"`
}

// Notes returns what the last complete run has passed to Finish, or nil.
func (d *Dir) Notes() []byte { return d.manifest.Notes }

func (d *Dir) readManifest() error {
	d.unfinished = d.has(unfinishedFile)
	content, err := os.ReadFile(filepath.Join(d.Path, manifestFile))
	if errors.Is(err, fs.ErrNotExist) {
		if d.unfinished || !d.has(datadir.Log) { // no run has ended yet
			return nil
		}
		return d.damaged(manifestFile)
	}
	if err != nil {
		return err
	}
	var e envelope
	err = json.Unmarshal(content, &e)
	if e.Format > manifestFormat {
		return class.Errorf(log.ErrVersion, "%s was prepared by a newer version of parley; use that version, %s",
			d.Path, StartAgain)
	}
	if err != nil || xxhash.Sum64(e.Manifest) != e.Checksum || json.Unmarshal(e.Manifest, &d.manifest) != nil {
		return d.damaged(manifestFile)
	}
	return nil
}

func (d *Dir) writeManifest() error {
	content, err := json.Marshal(d.manifest)
	if err != nil {
		return err
	}
	content, err = json.Marshal(envelope{Format: manifestFormat, Checksum: xxhash.Sum64(content), Manifest: content})
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(d.Path, manifestFile), append(content, '\n'))
}

func (d *Dir) damaged(name string) error {
	return class.Errorf(event.ErrCorrupt, "the preparation is damaged: %s is missing or has changed; "+
		"check the disk, and %s", filepath.Join(d.Path, name), StartAgain)
}

// Finish makes the files durable, and writes the manifest. The stores must be closed. notes is JSON.
func (d *Dir) Finish(ctx context.Context, notes []byte, now time.Time) error {
	files := map[string]file{}
	err := walk(ctx, d.Path, func(name string, entry fs.DirEntry) error {
		path := filepath.Join(d.Path, name)
		if entry.IsDir() {
			return durable.Sync(path)
		}
		info, err := os.Stat(path)
		if err != nil {
			return err
		}
		if known, ok := d.manifest.Files[name]; ok && immutable(name) && known.looksLike(info) {
			files[name] = known
			return nil
		}
		sum, err := checksum(path)
		files[name] = file{Size: info.Size(), Modified: info.ModTime().UnixNano(), Checksum: sum, Read: now.UnixNano()}
		return errors.Join(err, durable.Sync(path))
	})
	if err != nil {
		return err
	}
	d.manifest = manifest{Written: now, Files: files, Notes: notes}
	if err := d.writeManifest(); err != nil {
		return err
	}
	if err := os.Remove(filepath.Join(d.Path, unfinishedFile)); err != nil {
		return err
	}
	d.unfinished = false
	return durable.Sync(d.Path)
}

func (f file) looksLike(info fs.FileInfo) bool {
	return f.Size == info.Size() && f.Modified == info.ModTime().UnixNano()
}

func checksum(path string) (uint64, error) {
	f, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	defer f.Close() //nolint:errcheck // it was only read
	sum := xxhash.New()
	_, err = io.Copy(sum, f)
	return sum.Sum64(), err
}
