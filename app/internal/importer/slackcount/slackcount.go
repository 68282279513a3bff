// Package slackcount finds the words, code and files of the messages in a Slack export, for the proof of the move
// (docs/administer/migrate-from-slack.md). It shares no code with the converter, so the two can disagree. It walks the
// JSON without a schema, and so also sees words in fields that nobody knows yet.
//
// Memory grows with the names of the export's files, and not with its messages.
package slackcount

import (
	"archive/zip"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"parley/internal/export/wordcheck"
	"parley/internal/text/userinput"
)

// Entry is the content of a message, or of a record of its edit or deletion.
type Entry struct {
	Folder string // of its conversation, below the folder with the export's lists
	ID     uint64 // the time of the message, in microseconds since 1970
	Record bool
	Parts  []wordcheck.Part
}

// Count visits the entries of an export, which is a zip or a folder.
func Count(ctx context.Context, source string, visit func(Entry) error) error {
	all, end, err := list(source)
	if err != nil {
		return err
	}
	defer end() //nolint:errcheck // it was only read
	slices.SortFunc(all, func(a, b *file) int { return strings.Compare(a.name, b.name) })
	top := topOf(all)
	listed, err := listedFolders(ctx, all)
	if err != nil {
		return err
	}
	days, uploads := classify(all, listed)
	for _, day := range days {
		name, inside := strings.CutPrefix(day.name, top)
		if !inside {
			continue
		}
		err := day.each(ctx, func(m object) error {
			e, err := entryOf(m, uploads)
			if err != nil {
				return err
			}
			e.Folder = path.Dir(name)
			return visit(e)
		})
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

// file is a file of the export.
type file struct {
	name string // with slashes
	open func() (io.ReadCloser, error)
	sum  string // empty until it is needed
}

func newFile(name string, open func() (io.ReadCloser, error)) *file {
	return &file{name: path.Clean(norm.NFC.String(strings.ReplaceAll(name, `\`, "/"))), open: open}
}

// list returns the files of an export, which can be read until end is called.
func list(source string) (all []*file, end func() error, err error) {
	info, err := os.Stat(source)
	if err != nil {
		return nil, nil, err
	}
	if info.IsDir() {
		all, err = listFolder(source)
		return all, func() error { return nil }, err
	}
	z, err := zip.OpenReader(source)
	if err != nil && !errors.Is(err, zip.ErrInsecurePath) { // nothing is unpacked
		return nil, nil, err
	}
	for _, f := range z.File {
		if f.Mode().IsRegular() && !strings.HasSuffix(f.Name, `\`) {
			all = append(all, newFile(f.Name, f.Open))
		}
	}
	return all, z.Close, nil
}

func listFolder(dir string) (all []*file, err error) {
	if dir, err = filepath.EvalSymlinks(dir); err != nil {
		return nil, err
	}
	err = filepath.WalkDir(dir, func(name string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		below, err := filepath.Rel(dir, name)
		all = append(all, newFile(below, func() (io.ReadCloser, error) { return os.Open(name) }))
		return err
	})
	return all, err
}

var (
	listName   = regexp.MustCompile(`^(channels|groups|dms|mpims|org_users)\.json$`)
	dayName    = regexp.MustCompile(`^\d{4}-\d\d-\d\d.*\.json$`)
	fileID     = regexp.MustCompile(`^F[A-Z0-9]{7,}$`)
	endsWithID = regexp.MustCompile(`[^A-Za-z0-9]F\d[A-Z0-9]{7,}\)?\.json$`)
	notInID    = regexp.MustCompile(`[^A-Za-z0-9]+`)
)

// topOf returns the outermost folder with a list of conversations, with its slash.
func topOf(all []*file) (top string) {
	found := false
	for _, f := range all {
		dir, base := path.Split(f.name)
		if listName.MatchString(base) && !strings.Contains(dir, "__uploads/") && (!found || len(dir) < len(top)) {
			top, found = dir, true
		}
	}
	return top
}

// isUpload reports whether a file was shared in a message, whatever its name is.
func isUpload(name string) bool {
	return strings.Contains("/"+name, "/__uploads/") || fileID.MatchString(path.Base(path.Dir(name))) ||
		endsWithID.MatchString(name)
}

// listedFolders returns the folders that look like those of a shared file, but that the list beside them names as a
// conversation.
func listedFolders(ctx context.Context, all []*file) (map[string]bool, error) {
	parents := map[string]bool{}
	for _, f := range all {
		if dayName.MatchString(path.Base(f.name)) && isUpload(f.name) {
			parents[path.Dir(path.Dir(f.name))] = true
		}
	}
	listed := map[string]bool{}
	for _, f := range all {
		dir, base := path.Dir(f.name), path.Base(f.name)
		if !parents[dir] || !listName.MatchString(base) || base == "org_users.json" {
			continue
		}
		err := f.each(ctx, func(conversation object) error {
			for _, key := range []string{"id", "name"} {
				if name := strings.TrimSpace(text(conversation, key)); fileID.MatchString(name) {
					listed[path.Join(dir, name)] = true
				}
			}
			return nil
		})
		if err != nil {
			return nil, fmt.Errorf("%s: %w", f.name, err)
		}
	}
	return listed, nil
}

// uploads has the files that are not days, by the ids that their paths may stand for.
type uploads map[string][]*file

// classify tells the files with messages from the others.
func classify(all []*file, listed map[string]bool) (days []*file, byID uploads) {
	byID = uploads{}
	for _, f := range all {
		switch base := path.Base(f.name); {
		case strings.Contains("/"+f.name, "/__MACOSX/"), strings.HasPrefix(base, "._"), base == ".DS_Store":
		case dayName.MatchString(base) && (!isUpload(f.name) || listed[path.Dir(f.name)]):
			days = append(days, f)
		default:
			for _, id := range idsOf(f.name) {
				byID[id] = append(byID[id], f)
			}
		}
	}
	return days, byID
}

// idsOf returns the ids that a path may stand for: the name of its folder, the beginning of its name, and the first
// thing in each of its steps that has the form of a file's id.
func idsOf(name string) []string {
	ids := []string{path.Base(path.Dir(name)), notInID.Split(path.Base(name), 2)[0]}
	for step := range strings.SplitSeq(name, "/") {
		pieces := notInID.Split(step, -1)
		if i := slices.IndexFunc(pieces, fileID.MatchString); i >= 0 && !slices.Contains(ids, pieces[i]) {
			ids = append(ids, pieces[i])
		}
	}
	return ids
}

// sums returns the SHA-256 of each file with an id.
func (u uploads) sums(id string) (sums []string, err error) {
	for _, f := range u[id] {
		if f.sum == "" {
			if f.sum, err = f.hash(); err != nil {
				return nil, fmt.Errorf("%s: %w", f.name, err)
			}
		}
		sums = append(sums, f.sum)
	}
	slices.Sort(sums)
	return slices.Compact(sums), nil
}

func (f *file) hash() (string, error) {
	r, err := f.open()
	if err != nil {
		return "", err
	}
	defer r.Close()
	sum := sha256.New()
	_, err = io.Copy(sum, r)
	return hex.EncodeToString(sum.Sum(nil)), err
}

// maxEntryBytes limits the memory for one entry.
const maxEntryBytes = 16 << 20

// each visits the entries of a day.
func (f *file) each(ctx context.Context, visit func(object) error) error {
	r, err := f.open()
	if err != nil {
		return err
	}
	defer r.Close()
	text, err := userinput.NewReader(r, "")
	if err != nil {
		return err
	}
	limited := &io.LimitedReader{R: text, N: maxEntryBytes}
	d := json.NewDecoder(limited)
	d.UseNumber()
	if first, err := d.Token(); err != nil || first == nil {
		return err
	}
	for ; d.More(); limited.N = maxEntryBytes {
		var entry any // this is decoded without reflection, unlike an object
		if err := errors.Join(ctx.Err(), d.Decode(&entry)); err != nil {
			return err
		}
		m, isObject := entry.(object)
		if !isObject && entry != nil {
			return errors.New("an entry is not an object")
		}
		if err := visit(m); err != nil {
			return err
		}
	}
	_, err = d.Token()
	return err
}
