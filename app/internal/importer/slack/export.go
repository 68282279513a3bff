package slack

import (
	"archive/zip"
	"context"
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
)

// export has the files of an export, whether it is a zip or a folder. Their names have slashes, and begin where channels.json is.
type export struct {
	all     []*entry            // sorted; also those beside the export's folder, whose names begin with ../
	files   map[string]*entry   // by name
	days    map[string][]*entry // the files with messages, oldest first, by folder
	uploads map[string][]*entry // by Slack's id of the file
	others  map[string][]*entry // that have no messages, by the last part of the name
}

type entry struct {
	name string
	size int64
	open func() (io.ReadCloser, error)
	used bool
}

var dayName = regexp.MustCompile(`^\d{4}-\d\d-\d\d.*\.json$`)

// openExport lists the files of an export. They can be read until the function that it passes to later is called.
func openExport(ctx context.Context, source string, later func(end func() error)) (*export, error) {
	info, err := os.Stat(source)
	if err != nil {
		return nil, err
	}
	var all []*entry
	switch {
	case info.IsDir():
		all, err = listFolder(ctx, source, later)
	case info.Mode().IsRegular():
		all, err = listZip(source, info.Size(), later)
	default:
		err = errors.New("a zip cannot be read from a pipe; save it as a file")
	}
	if err != nil {
		return nil, err
	}
	all = slices.DeleteFunc(all, litter)
	slices.SortFunc(all, func(a, b *entry) int { return strings.Compare(a.name, b.name) })
	top, err := topOf(all)
	if err != nil {
		return nil, err
	}
	e := &export{all: all, files: map[string]*entry{}, days: map[string][]*entry{}, uploads: map[string][]*entry{},
		others: map[string][]*entry{}}
	for _, f := range all {
		if err := e.add(f, top); err != nil {
			return nil, err
		}
	}
	return e, nil
}

// add names a file from the folder top, and notes what it is.
func (e *export) add(f *entry, top string) error {
	name, inside := strings.CutPrefix(f.name, top)
	if !inside {
		name = strings.Repeat("../", strings.Count(top, "/")) + name
	} else if e.files[name] != nil && uploadID(name) == "" { // slack-advanced-exporter adds a file for each message
		return fmt.Errorf("it has two files with the name %q", name)
	} else {
		e.files[name] = f
	}
	f.name = name
	id, base := uploadID(name), path.Base(name)
	if id != "" {
		e.uploads[id] = append(e.uploads[id], f)
	}
	// A conversation's name may look like the id of a file, also in a workspace's folder.
	mayBeDay := id == "" || id == path.Base(path.Dir(name)) && !strings.Contains("/"+name, "/__uploads/")
	if inside && mayBeDay && dayName.MatchString(base) {
		e.days[path.Dir(name)] = append(e.days[path.Dir(name)], f)
	} else if inside {
		e.others[base] = append(e.others[base], f)
	}
	return nil
}

// usual returns the name of a file without what differs between systems: Windows writes backslashes, a Mac decomposes letters.
func usual(name string) string {
	return path.Clean(norm.NFC.String(strings.ReplaceAll(name, `\`, "/")))
}

// litter reports whether a file is one that Finder or Explorer adds, or that a conversion is writing.
func litter(f *entry) bool {
	base := path.Base(f.name)
	if strings.Contains("/"+f.name, "/__MACOSX/") || strings.HasPrefix(base, "._") || base == ".DS_Store" {
		return true
	}
	return (temporaryName.MatchString(base) || base == "Thumbs.db" || base == "desktop.ini") && uploadID(f.name) == ""
}

var temporaryName = regexp.MustCompile(`^\..+-\d+$`)

// isList reports whether a name is that of a list that is at the top of an export.
func isList(name string) bool {
	return name == "org_users.json" || slices.ContainsFunc(lists, func(l list) bool { return l.file == name })
}

// topOf returns the folder in which the export begins, with its slash.
func topOf(all []*entry) (string, error) {
	var tops []string
	inner := ""
	for _, f := range all {
		dir, base := path.Split(f.name)
		if strings.Contains("/"+dir, "/__uploads/") {
			continue
		}
		if isList(base) {
			tops = append(tops, dir)
		} else if path.Ext(base) == ".zip" {
			inner = fmt.Sprintf("; if %q in it is the export, convert that", f.name)
		}
	}
	if len(tops) == 0 {
		return "", fmt.Errorf("this is not an export of Slack in the format JSON: it has no channels.json%s", inner)
	}
	slices.Sort(tops)
	if i := slices.IndexFunc(tops, func(dir string) bool { return !strings.HasPrefix(dir, tops[0]) }); i >= 0 {
		return "", fmt.Errorf("it has several exports, in %q and %q; convert one at a time", tops[0], tops[i])
	}
	return tops[0], nil
}

func listFolder(ctx context.Context, dir string, later func(func() error)) (all []*entry, err error) {
	if dir, err = filepath.EvalSymlinks(dir); err != nil {
		return nil, err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	later(root.Close)
	err = filepath.WalkDir(dir, func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		if name, err = filepath.Rel(dir, name); err != nil {
			return err
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		if !info.Mode().IsRegular() {
			return notOrdinary(name)
		}
		all = append(all, &entry{name: usual(name), size: info.Size(), open: func() (io.ReadCloser, error) { return root.Open(name) }})
		return ctx.Err()
	})
	return all, err
}

func notOrdinary(name string) error {
	return fmt.Errorf("%q is a link or another special file, which could lead out of the export; put the file itself there", name)
}

// A zip may unpack to maxRatio times its size, or to anySize. Messages shrink to about a tenth.
const (
	maxRatio = 200
	anySize  = 64 << 20
)

func listZip(name string, size int64, later func(func() error)) (all []*entry, err error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	later(file.Close)
	z, err := zip.NewReader(file, size)
	if err != nil && !errors.Is(err, zip.ErrInsecurePath) { // names are checked below
		head := make([]byte, 2)
		if n, _ := file.ReadAt(head, 0); n == len(head) && string(head) != "PK" { // a file that cannot be read gets the error of the zip
			return nil, errors.New("this is not a zip; name the zip that Slack has made, or the folder into which it was unpacked")
		}
		return nil, fmt.Errorf("the zip is truncated or damaged: its %d bytes do not end with the list of its files; download or copy it again", size)
	}
	left := max(anySize, maxRatio*uint64(size)) // the reader refuses a file that is longer than the list says
	for _, f := range z.File {
		name := usual(f.Name)
		switch {
		case !filepath.IsLocal(name) || strings.Index(name, ":/") == 1:
			return nil, fmt.Errorf("the zip has a file outside of its folder, %q; no export has that", f.Name)
		case f.Mode().IsDir() || strings.HasSuffix(f.Name, `\`):
			continue
		case !f.Mode().IsRegular():
			return nil, notOrdinary(f.Name)
		case f.Flags&1 != 0:
			return nil, errors.New("the zip has a password; unpack it, and convert the folder")
		case f.Method != zip.Store && f.Method != zip.Deflate:
			return nil, fmt.Errorf("the zip is compressed with method %d, not with Deflate; unpack it, and convert the folder", f.Method)
		case f.UncompressedSize64 > left:
			return nil, fmt.Errorf("the zip would unpack to more than %d times its size, as a zip bomb does; if you trust it, unpack it, and convert the folder", maxRatio)
		}
		left -= f.UncompressedSize64
		all = append(all, &entry{name: name, size: int64(f.UncompressedSize64), open: f.Open})
	}
	return all, nil
}
