package proof

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"slices"

	"parley/compliance/proof/contents"
	"parley/log/event"
)

// SharedDir is the directory of a proof with the contents of the files that users shared, as a feed with the option files=true
// has archived them. Each is called GUID.EXTENSION.
const SharedDir = "files"

// Shared counts the files that users shared and a feed had to archive.
type Shared struct {
	Files    int // in the proof, with the content that the log names
	Bytes    uint64
	Removed  int // from the pool before the delivery; the archive may lack them
	Missing  int
	Without  int // files whose contents the feed or case does not have, because it has no option files=true
	Filtered int // links to files in a feed with that option whose kinds leave uploads out

	// Messages of a case with that option link to these files, and it lacks their contents.
	Foreign    int // they were not uploaded in the room of the message
	Unselected int // the case is from before format 0.3, and does not select their uploads
}

// withdrawn says when files were removed from the pool.
type withdrawn map[event.FileID]event.Offset

func (w withdrawn) add(e *event.Head) {
	if v, ok := e.Event.(*event.FilesRemoved); ok {
		for _, f := range v.Files {
			w[f.File] = e.Offset
		}
	}
}

// sharing follows the files that users shared.
type sharing struct {
	seen    map[string]bool                 // names in the proof
	done    map[event.FileID]bool           // uploads that are selected
	linked  map[event.FileID][]event.RoomID // by selected messages of a case with contents
	uploads map[event.FileID]upload         // others that such a case tells of

	attached map[event.FileID]bool // files that are inside the files of the feed or case
	uncopied []event.FileID        // selected uploads whose contents are not in SharedDir
	excluded map[event.FileID]bool // selected or linked files whose contents are missing unless they are attached
}

// upload is what a file must be. by says for a finding who uploaded it.
type upload struct {
	*event.FileUploaded
	room event.RoomID // empty: the pool vouches that it is that of the message
	by   string
}

func newSharing() *sharing {
	return &sharing{seen: map[string]bool{}, done: map[event.FileID]bool{}, linked: map[event.FileID][]event.RoomID{},
		uploads: map[event.FileID]upload{}, attached: map[event.FileID]bool{}, excluded: map[event.FileID]bool{}}
}

func uploadOf(e *event.Head, f *event.FileUploaded) upload {
	return upload{f, e.Room, fmt.Sprintf("%s uploaded in room %s (event %d)", e.By.Address(), e.Room, e.Offset)}
}

// other notes an event that is not selected, if it is an upload whose hash is known.
func (s *sharing) other(e *event.Head) {
	if f, ok := e.Event.(*event.FileUploaded); ok && len(f.SHA256) > 0 {
		s.uploads[f.File] = uploadOf(e, f)
	}
}

// share compares the content of the file that a selected event uploads, and notes those that it links to.
func (v *verifier) share(e *event.Head, cut *contents.Cut, d *delivery, s *sharing) error {
	v.noteExcluded(e, cut, s)
	if cut.Case && cut.Contents() {
		for _, id := range contents.Linked(&e.Envelope) {
			if !slices.Contains(s.linked[id], e.Room) {
				s.linked[id] = append(s.linked[id], e.Room)
			}
		}
	}
	if kinds := cut.Selection.Kinds; cut.Contents() && len(kinds) > 0 && !slices.Contains(kinds, event.KindFileUploaded.String()) {
		v.report.Said.Shared.Filtered += len(contents.Linked(&e.Envelope))
	}
	f, ok := e.Event.(*event.FileUploaded)
	if !ok {
		return nil
	}
	if !cut.Contents() {
		s.uncopied = append(s.uncopied, f.File)
		return nil
	}
	s.done[f.File] = true
	return v.content(uploadOf(e, f), d, s.seen)
}

// noteExcluded notes the files of a selected event whose contents the settings leave out.
func (v *verifier) noteExcluded(e *event.Head, cut *contents.Cut, s *sharing) {
	if cut.Contents() {
		return
	}
	attaches := contents.Attaches(&cut.Settings)
	if uploaded, ok := e.Event.(*event.FileUploaded); ok {
		// A feed attaches the file to its message, which can be in a later proof. Removed files have their own count.
		s.excluded[uploaded.File] = !attaches || cut.Case && v.withdrawn[uploaded.File] == 0
	} else if cut.Case && !attaches {
		for _, id := range contents.Linked(&e.Envelope) {
			s.excluded[id] = true
		}
	}
}

// links compares the files that the messages of a case link to, and whose uploads it does not select.
func (v *verifier) links(s *sharing) error {
	if v.vouched != nil {
		for _, f := range v.vouched.Files {
			s.uploads[f.File] = upload{&event.FileUploaded{File: f.File, Extension: f.Extension, SHA256: f.SHA256},
				"", "a message of the export links to"}
		}
	}
	count := &v.report.Said.Shared
	for _, id := range s.uncopied {
		if !s.attached[id] {
			count.Without++
		}
	}
	for id, isExcluded := range s.excluded {
		if isExcluded && !s.attached[id] {
			v.report.Said.excludedFiles++
		}
	}
	for _, id := range slices.Sorted(maps.Keys(s.linked)) {
		d := &v.deliveries[0]
		u, known := s.uploads[id]
		switch {
		case s.done[id]:
		case v.withdrawn[id] != 0:
			count.Removed++
		case d.format != event.Format03:
			count.Unselected++
		case !known || u.room != "" && !slices.Contains(s.linked[id], u.room):
			count.Foreign++
		default:
			if err := v.content(u, d, s.seen); err != nil {
				return err
			}
		}
	}
	return nil
}

// content compares the content of a file with the SHA-256 of its upload.
func (v *verifier) content(f upload, d *delivery, seen map[string]bool) error {
	name := SharedDir + "/" + f.File.Name(f.Extension)
	if !fs.ValidPath(name) {
		v.find(FileEntries, "the file that %s is called %q, which is not a valid file name", f.by, name)
		return nil
	}
	s, removed := &v.report.Said.Shared, v.withdrawn[f.File] != 0 && v.withdrawn[f.File] < d.at
	if v.paging != nil { // the file has a name there, which a later message may give it
		if seen[name] = v.out != nil; removed {
			s.Removed++
		} else {
			v.paging.shared = append(v.paging.shared, f)
		}
		return nil
	}
	seen[name] = true
	if _, err := fs.Stat(v.dir, name); removed && errors.Is(err, fs.ErrNotExist) {
		s.Removed++
		return nil
	}
	return v.sameContent(v.dir, name, f)
}

// sameContent compares a file in a directory with the SHA-256 of its upload.
func (v *verifier) sameContent(dir fs.FS, name string, f upload) error {
	s := &v.report.Said.Shared
	in, err := dir.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		s.Missing++
		v.find(name, "%s. It is the file that %s", v.absence(), f.by)
		return nil
	}
	if err != nil {
		return err
	}
	h := sha256.New()
	n, err := io.Copy(h, in)
	if err := errors.Join(err, in.Close()); err != nil {
		return err
	}
	if string(h.Sum(nil)) != string(f.SHA256) {
		v.find(name, "is not the file that %s", f.by)
		return nil
	}
	s.Files, s.Bytes = s.Files+1, s.Bytes+uint64(n)
	return nil
}

// unshared finds contents that the feed did not have to archive.
func (v *verifier) unshared(seen map[string]bool) error {
	err := fs.WalkDir(v.dir, SharedDir, func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && !seen[name] && !Litter(name) {
			v.find(name, uncovered)
		}
		return err
	})
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("cannot read %s: %w", SharedDir, err)
	}
	return nil
}
