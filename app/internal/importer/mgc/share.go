package mgc

import (
	"cmp"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"parley/app/internal/importer/convert"
	"parley/internal/export/exportformat"
	"parley/log/event"
)

// share is the folder of uploaded files. Its layout is not documented, so a file is found by the GUID that its link and its path have
// in common, wherever it is.
type share struct {
	w     *convert.Writer
	dir   string
	nodes map[string]bool      // GUIDs of categories (false) and rooms (true)
	files map[string][]*stored // by GUID

	sought, found int // links
}

type stored struct {
	path   string       // in the share, with slashes
	room   event.RoomID // that the path names, or whose message has linked to it first
	linked bool
}

func readShare(d *dump, t *tree) (*share, error) {
	s := &share{w: d.w, dir: d.share, nodes: map[string]bool{}, files: map[string][]*stored{}}
	if s.dir == "" {
		return s, nil
	}
	for _, n := range t.all {
		s.nodes[n.guid] = !n.isCategory
	}
	err := fs.WalkDir(os.DirFS(s.dir), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return cmp.Or(err, d.ctx.Err())
		}
		if !e.Type().IsRegular() {
			d.w.Found(exportformat.RowFile, 1)
			d.w.LeftOut(exportformat.RowFile, "a link or a device in the share", name)
			return nil
		}
		room, id := s.guids(name)
		s.files[id] = append(s.files[id], &stored{path: name, room: room})
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("read the file share %s: %w", s.dir, err)
	}
	return s, nil
}

var guidForm = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)

// guids returns the room that a path or a link names, and its other GUIDs, of which the first one after the room is the file's. Without
// a room it is the last one.
func (s *share) guids(text string) (room event.RoomID, file string) {
	for _, g := range guidForm.FindAllString(strings.ToLower(text), -1) {
		switch isRoom, isNode := s.nodes[g]; {
		case isRoom && room == "":
			room, file = event.RoomID(g), ""
		case !isNode && (room == "" || file == ""):
			file = g
		}
	}
	return room, file
}

// attach adds the file of a link to a message, if the share has it. The text has the link in any case.
func (s *share) attach(m *exportformat.Message, l event.Link, place string) error {
	s.w.Found(exportformat.RowFile, 1)
	if s.dir == "" {
		s.w.LeftOut(exportformat.RowFile, "the dump has no folder files; the link stays in the text", place)
		return nil
	}
	room, id := s.guids(l.URI)
	name := path.Base(l.URI)
	if plain, err := url.PathUnescape(name); err == nil {
		name = plain
	}
	s.sought++
	f, why := s.choose(id, name)
	if f != nil {
		s.found++
		if cmp.Or(room, m.Room) != m.Room || cmp.Or(f.room, m.Room) != m.Room { // the readers of this room may have no right to it
			f, why = nil, "it belongs to another room"
		}
	}
	if f == nil {
		s.w.LeftOut(exportformat.RowFile, why+"; the link stays in the text", place)
		return nil
	}
	f.room, f.linked = m.Room, true
	if l.Name != "" && l.Name != l.URI {
		name = l.Name
	}
	if ext := path.Ext(f.path); !strings.EqualFold(path.Ext(name), ext) { // a pool judges a file by its name too
		name += ext
	}
	link, err := s.w.File(m.Room, event.FileID(id), name, func() (io.ReadCloser, error) { return os.Open(filepath.Join(s.dir, f.path)) })
	m.Links = append(m.Links, link)
	s.w.Imported(exportformat.RowFile, 1)
	return err
}

// choose returns the file with a GUID. If there are several, such as a picture and its thumbnail, the name decides.
func (s *share) choose(id, name string) (f *stored, whyNot string) {
	all := s.files[id]
	if id == "" || len(all) == 0 {
		return nil, "the share does not have it"
	}
	if len(all) > 1 {
		all = slices.DeleteFunc(slices.Clone(all), func(f *stored) bool {
			return !strings.EqualFold(path.Base(f.path), name) && !strings.EqualFold(path.Base(f.path), id+path.Ext(name))
		})
	}
	if len(all) != 1 {
		return nil, "several files of the share have its GUID"
	}
	return all[0], ""
}

// finish counts the files that no message links to. It fails if links and files have nothing in common.
func (s *share) finish() error {
	const enough = 10 // links whose files are not all gone by chance
	if s.sought >= enough && s.found == 0 {
		return fmt.Errorf("none of %d links to files has the GUID of a file in %s: that is another share, or its layout is not as inferred; without that folder the messages are converted alone", s.sought, s.dir)
	}
	for _, id := range slices.Sorted(maps.Keys(s.files)) {
		for _, f := range s.files[id] {
			if !f.linked {
				s.w.Found(exportformat.RowFile, 1)
				s.w.LeftOut(exportformat.RowFile, "it is in the share, but no converted message links to it", f.path)
			}
		}
	}
	return nil
}
