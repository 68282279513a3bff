package ediscovery

import (
	"archive/zip"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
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
	if IsZip(out) {
		read := func(z fs.FS) error {
			dir, err := fs.Sub(z, proof.PageDir)
			if err == nil {
				w, err = describe(dir, earlier, out)
			}
			return err
		}
		err := inNewestFormat(q, func(q url.Values) error {
			return download(ctx, c, apiclient.Get(q, "case", "zip"), out, read)
		})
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
	err = streamCase(ctx, c, q, apiclient.Each(func(x adminapi.FeedFile) error {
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
	w.LacksGuestList = last.LacksGuestList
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
	w.Hidden, w.OmitsKinds = len(p.Case.Hidden), len(p.Case.OmittedKinds) > 0
	w.Indexed, w.VerdictCover = p.IsIndexed(), hasVerdictCover(dir)
	w.needsVerifier05 = w.Indexed || p.Format == proof.FormatCase4 || p.Format == proof.FormatSelection3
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

// NoJoinsWarning is for RSMF files in the form of version 0.5.
const NoJoinsWarning = "these RSMF files have no joins and leaves, so they show a latecomer as present all day"

// EarlierFormWarnings says what an export lacks that was requested in the form of version 0.4.
func (w *Written) EarlierFormWarnings(format string, selectedOnly bool) (warnings []string) {
	if selectedOnly {
		warnings = append(warnings, "with --selected-only, the earlier form does not prove that nothing is missing")
	}
	if strings.EqualFold(format, adminapi.CaseFormatRSMF) {
		warnings = append(warnings, NoJoinsWarning)
	}
	if w.needsVerifier05 && !w.VerdictCover {
		return append(warnings, "despite --earlier-form, this export needs parley-verify 0.5, because 0.4 lacks "+
			"--with-rooms, --withhold-room, the format rsmf and the option participants=recipients")
	}
	return append(warnings,
		"the earlier form does not mark hidden messages or restored rooms, and does not say how many linked files "+
			"are left out because they belong to other rooms. As eml or actiance, it names no recipients who were "+
			"offline")
}

// streamCase asks for the directory of a case.
func streamCase(ctx context.Context, c *apiclient.Client, q url.Values, line func([]byte) error) error {
	return inNewestFormat(q, func(q url.Values) error { return c.Stream(ctx, apiclient.Get(q, "case"), line) })
}

// inNewestFormat asks for a case in the newest format, unless q has a version. Earlier nodes refuse that parameter
// before they send anything, and are then asked without it.
func inNewestFormat(q url.Values, ask func(url.Values) error) error {
	newest := maps.Clone(q)
	if !q.Has("version") {
		newest.Set("version", strconv.Itoa(adminapi.CaseVersion07))
	}
	err := ask(newest)
	if apiclient.IsUnknownParameter(err, "version") {
		newest.Del("version")
		return ask(newest)
	}
	return err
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
