package ediscovery

// This file puts the files of a feed beside their proof: as a node reads them from the archive, or from a directory on
// this machine. A missing or added file is no error here, because the verifier names it.

import (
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
	"strconv"
	"strings"

	"parley/app/internal/apiclient"
	"parley/compliance/proof"
	"parley/internal/admin/adminapi"
	"parley/internal/base/class"
	"parley/internal/storage/destination"
	"parley/log/event"
)

// ReadBack is what a node has found in the buckets of a feed.
type ReadBack struct {
	Deliveries  int                    `json:"deliveries"`
	LockedUntil string                 `json:"locked_until"` // the first end of a lock
	Faults      []adminapi.BucketFault `json:"faults"`
}

// fetch writes the files that a node reads for a proof. route is stored, or bucket. With whole, the node also looks for
// foreign objects elsewhere in the feed's folders.
func (w *Written) fetch(ctx context.Context, c *apiclient.Client, route string, whole bool) (err error) {
	q := apiclient.Numbers(map[string]uint64{"from": w.First, "to": w.Last})
	if whole {
		q.Del("from")
		q.Set("whole", "true")
	}
	var file *os.File
	name, ended := "", false
	finish := func() (err error) {
		if file != nil {
			err, file = file.Close(), nil
		}
		return err
	}
	defer func() { err = errors.Join(err, finish()) }()
	err = c.Stream(ctx, apiclient.Get(q, "feeds", w.Feed, route), apiclient.Each(func(l adminapi.BucketLine) error {
		if l.File == "" {
			ended = l.Ended
			w.note(&l)
			return nil
		}
		if l.File != name {
			err := finish()
			if err == nil {
				file, err = w.create(l.File)
			}
			if err != nil {
				return err
			}
			name = l.File
		}
		_, err := file.Write(l.Data)
		return err
	}))
	if err == nil && !ended {
		err = class.Errorf(apiclient.ErrUnavailable, "the node ended its answer too early; try again")
	}
	return err
}

// note adds a line that is no part of a file.
func (w *Written) note(l *adminapi.BucketLine) {
	w.OtherTimelines += l.OtherTimelines
	switch b := w.Bucket; {
	case l.Note != "":
		w.Unchecked = append(w.Unchecked, l.Note)
	case b == nil:
	case l.Fault != nil:
		b.Faults = append(b.Faults, *l.Fault)
	case l.Delivery != nil && l.Delivery.Folder != "":
		b.Deliveries++
		if b.LockedUntil == "" || l.Delivery.LockedUntil < b.LockedUntil {
			b.LockedUntil = l.Delivery.LockedUntil
		}
	}
}

// create makes a file of the archive, or the note for an added one, in the directory of the proof.
func (w *Written) create(name string) (*os.File, error) {
	archived, isAdded := strings.CutPrefix(name, proof.AddedDir+"/")
	if base := strings.TrimPrefix(archived, proof.SharedDir+"/"); !isFileName(base) {
		return nil, fmt.Errorf("the node sent a file with the name %q, which is not valid", name)
	}
	if isAdded {
		w.Foreign = append(w.Foreign, archived)
	} else if path.Dir(name) == "." {
		w.Files++
	}
	name = filepath.Join(w.Dir, name)
	if err := os.MkdirAll(filepath.Dir(name), 0o750); err != nil {
		return nil, err
	}
	return os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o640)
}

func isFileName(name string) bool {
	return name == filepath.Base(name) && !strings.HasPrefix(name, ".")
}

// collect takes the files that the proof still lacks from directories on this machine.
func (w *Written) collect(
	ctx context.Context, dirs []string, listing *proof.Listing, shared []string, link bool,
) error {
	known := map[string]bool{}
	for names := slices.Clone(listing.Files); len(names) > 0; names = names[1:] {
		name := names[0]
		if known[name] {
			continue
		}
		known[name] = true
		if !filepath.IsLocal(name) {
			return fmt.Errorf("a receipt or a list names the file %q, which is not a valid name", name)
		}
		placed, err := w.place(dirs, name, link)
		if err != nil {
			return err
		}
		if placed {
			w.Files++
		}
		if proof.IsList(name) {
			names = append(names, listedIn(filepath.Join(w.Dir, name))...)
		}
	}
	for _, name := range shared {
		if !isFileName(name) {
			return fmt.Errorf("the node sent a file with the name %q, which is not valid", name)
		}
		if _, err := w.place(dirs, filepath.Join(proof.SharedDir, name), link); err != nil {
			return err
		}
	}
	if w.Files == 0 && len(listing.Files) > 0 {
		return fmt.Errorf("%s has none of the feed's files; is the archive mounted on this machine?", dirs[0])
	}
	for _, dir := range dirs {
		if err := w.noteAdded(ctx, dir, known, listing.Reach); err != nil {
			return err
		}
	}
	return nil
}

// listedIn returns the names in a list. The verifier reports one that cannot be read.
func listedIn(list string) (names []string) {
	content, _ := os.ReadFile(list)
	files, _ := proof.ParseList(content)
	for _, f := range files {
		names = append(names, f.Name)
	}
	return names
}

// place copies or links a file from the first directory that has it, unless it has come from a bucket.
func (w *Written) place(dirs []string, name string, link bool) (placed bool, err error) {
	to := filepath.Join(w.Dir, name)
	at := slices.IndexFunc(dirs, func(dir string) bool { return exists(filepath.Join(dir, name)) })
	if at < 0 || exists(to) {
		return false, nil
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o750); err != nil {
		return false, err
	}
	if link {
		return true, os.Link(filepath.Join(dirs[at], name), to)
	}
	from, err := os.Open(filepath.Join(dirs[at], name))
	if err != nil {
		return false, err
	}
	defer from.Close()
	copied, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o640)
	if err != nil {
		return false, err
	}
	_, err = io.Copy(copied, from)
	return true, errors.Join(err, copied.Close())
}

// exists also reports a file that cannot be looked at, so that reading it gives the reason.
func exists(name string) bool {
	_, err := os.Stat(name)
	return !errors.Is(err, fs.ErrNotExist)
}

// noteAdded finds the files in a directory that are named like those of the proof, and are not known. It counts those
// of a known timeline whose history the pool does not have. The others are foreign. reach is proof.Listing.Reach.
func (w *Written) noteAdded(
	ctx context.Context, dir string, known map[string]bool, reach map[uint64]event.Offset,
) error {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil // the feed creates it with its first file
	}
	if err != nil {
		return err
	}
	marked, err := destination.Place{Dir: dir}.Timelines(ctx)
	if err != nil {
		return err
	}
	like := regexp.MustCompile(`^` + regexp.QuoteMeta(w.Feed) + `-(\d{20})-(\d{20})(?:[-.]|$)`)
	for _, e := range entries {
		m := like.FindStringSubmatch(e.Name())
		if m == nil || known[e.Name()] || strings.HasSuffix(e.Name(), proof.ProofSuffix) { // as in a copy of a bucket
			continue
		}
		from, err1 := strconv.ParseUint(m[1], 10, 64)
		to, err2 := strconv.ParseUint(m[2], 10, 64)
		timeline := event.TimelineOfTag(e.Name()[len(w.Feed+"-"+m[1]+"-"+m[2]):])
		end, delivered := reach[timeline]
		isKnown := timeline == 0 || delivered || slices.Contains(marked, timeline)
		switch valid := err1 == nil && err2 == nil; {
		case valid && (from > w.Last || to < w.First):
		case valid && isKnown && from > uint64(end):
			w.OtherTimelines++
		default:
			known[e.Name()] = true
			if err := w.writeAdded(e.Name()); err != nil {
				return err
			}
		}
	}
	return nil
}

func (w *Written) writeAdded(name string) error {
	note, err := w.create(proof.AddedName(name))
	if err != nil {
		return err
	}
	_, err = note.WriteString(proof.AddedNote)
	return errors.Join(err, note.Close())
}
