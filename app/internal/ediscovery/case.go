package ediscovery

import (
	"archive/zip"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"parley/app/internal/apiclient"
	"parley/compliance/proof"
	"parley/internal/admin/adminapi"
)

// WriteCase gets a case from a node and writes its directory, or its zip file. q selects the case, with the query parameters of the
// admin API. earlier names a file with an earlier checkpoint, or is empty. After an error the directory is empty, and there is no file.
func WriteCase(ctx context.Context, c *apiclient.Client, q url.Values, earlier, out string) (w Written, err error) {
	if earlier != "" {
		size, err := SizeOf(earlier)
		if err != nil {
			return w, err
		}
		q.Set("earlier", strconv.FormatInt(size, 10))
	}
	q.Set("version", "7") // a node of 0.7 writes its oldest format otherwise
	if IsZip(out) {
		read := func(z fs.FS) error {
			dir, err := fs.Sub(z, proof.PageDir)
			if err == nil {
				w, err = describe(dir, earlier, out)
			}
			return err
		}
		err := download(ctx, c, apiclient.Get(q, "case", "zip"), out, read)
		return w, err
	}
	if err := vacant(out); err != nil {
		return w, err
	}
	if err := os.MkdirAll(out, 0o750); err != nil {
		return w, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, empty(out))
		}
	}()
	ended := false
	var last adminapi.FeedFile
	err = c.Stream(ctx, apiclient.Get(q, "case"), apiclient.Each(func(x adminapi.FeedFile) error {
		if ended = x.Ended; ended {
			last = x
			return nil
		}
		dir, name := path.Split(x.File) // the contents of shared files have a directory of their own
		if dir == proof.SharedDir+"/" {
			if err := os.MkdirAll(filepath.Join(out, proof.SharedDir), 0o750); err != nil {
				return err
			}
		} else if dir != "" {
			name = ""
		}
		if name == "" || name != filepath.Base(name) || strings.HasPrefix(name, ".") {
			return fmt.Errorf("the node sent a file with the name %q, which is not valid", x.File)
		}
		b, err := base64.StdEncoding.DecodeString(x.Data)
		if err != nil {
			return fmt.Errorf("read the answer of the node: %w", err)
		}
		f, err := os.OpenFile(filepath.Join(out, x.File), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o640)
		if err != nil {
			return err
		}
		_, err = f.Write(b)
		return errors.Join(err, f.Close())
	}))
	if err == nil && !ended {
		err = errors.New("the node ended its answer too early; try again")
	}
	if err != nil {
		return w, err
	}
	w, err = describe(os.DirFS(out), earlier, out)
	w.Later, w.Newer, w.Unshown, w.Vouched = last.Later, last.Newer, last.Unshown, last.Vouched
	return w, err
}

// IsZip reports whether a name asks for a zip file in place of a directory.
func IsZip(out string) bool { return strings.EqualFold(filepath.Ext(out), ".zip") }

// download writes a zip file, and gives it its name only when it is whole and read has accepted it.
func download(ctx context.Context, c *apiclient.Client, r apiclient.Request, out string, read func(fs.FS) error) (err error) {
	if _, err := os.Lstat(out); err == nil {
		return fmt.Errorf("%s exists; use a new name", out)
	}
	if err := os.MkdirAll(filepath.Dir(out), 0o750); err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Dir(out), filepath.Base(out)+".*.part")
	if err != nil {
		return err
	}
	defer func() {
		if err = errors.Join(err, f.Close()); err == nil {
			err = os.Rename(f.Name(), out)
		}
		if err != nil {
			err = errors.Join(err, os.Remove(f.Name()))
		}
	}()
	if err := c.Download(ctx, r, f); err != nil {
		return err
	}
	size, err := f.Seek(0, io.SeekCurrent)
	if err != nil {
		return err
	}
	z, err := zip.NewReader(f, size)
	if err != nil {
		return fmt.Errorf("the node ended its answer too early; try again: %w", err)
	}
	return errors.Join(read(z), f.Chmod(0o640), f.Sync())
}

// describe reads the directory of a case, which the user knows as out.
func describe(dir fs.FS, earlier, out string) (w Written, err error) {
	b, err := fs.ReadFile(dir, proof.FileProof)
	if err != nil {
		return w, err
	}
	p, err := proof.ParseProof(b)
	if err != nil {
		return w, err
	}
	var listing proof.Listing
	if !p.IsSelection() {
		if listing, err = proof.List(dir); err != nil {
			return w, err
		}
	}
	checkpoint, err := fs.ReadFile(dir, proof.FileCheckpoint)
	if err != nil {
		return w, err
	}
	if err := continues(earlier, p, checkpoint); err != nil {
		return w, err
	}
	files, err := fs.Glob(dir, p.Feed+"-*")
	w = Written{Feed: p.Feed, Dir: out, First: uint64(p.First), Last: uint64(p.Last), Files: len(files), Size: p.Size, Rooms: p.Case.Rooms, Unsalted: listing.Unsalted}
	w.Conversations, w.EarlierOwners = p.Case.Conversations, p.Case.EarlierOwners
	w.Withheld, w.FilesElsewhere = p.Case.Withheld, p.Case.FilesElsewhere
	w.Hidden, w.Indexed = len(p.Case.Hidden), p.IsIndexed()
	if p.Case.WithRooms {
		w.RoomsReceived = len(p.Case.Conversations)
	}
	for _, received := range p.Case.Received {
		if _, counted := slices.BinarySearch(p.Case.Conversations, received.Room); !counted {
			w.RoomsReceived++
		}
	}
	if l := p.Case.Later; l != nil {
		w.Later = &adminapi.ImportedLater{Messages: l.Messages, First: l.First.String(), Last: l.Last.String()}
	}
	if l := p.Case.Newer; l != nil {
		w.Newer = &adminapi.CorrectedLater{Messages: l.Messages, First: l.First.String(), Last: l.Last.String()}
	}
	return w, err
}

// vacant returns an error for a directory that has files.
func vacant(dir string) error {
	if entries, err := os.ReadDir(dir); err == nil && len(entries) > 0 {
		return fmt.Errorf("%s is not empty; use a new directory", dir)
	} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
