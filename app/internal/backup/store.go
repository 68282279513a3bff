package backup

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"parley/internal/base/durable"
	"parley/internal/storage/destination"
)

// store is where the files of a backup are. Their names are whole paths or addresses.
type store interface {
	list() ([]Part, error)
	open(name string) (io.ReadCloser, error)
	// create begins a file that continues at a mark.
	create(from Mark, extension string) (draft, error)
	remove(name string) error
	place() destination.Place
}

// draft is a file that nobody sees before commit. Its header can be written last.
type draft interface {
	io.Writer
	io.WriterAt
	commit(h *Header) (name string, err error)
	Abort()
}

// ours reports whether the name of a file, without its directory, is that of a part of a backup.
func ours(base string) bool {
	ext := filepath.Ext(base)
	return (ext == extension || ext == sharedExtension) && !strings.HasPrefix(base, ".")
}

// directory is a store on a disk. One that does not exist yet has no files.
type directory string

func (d directory) list() (parts []Part, err error) {
	entries, err := os.ReadDir(string(d))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, destination.Explain(string(d), err)
	}
	for _, e := range entries {
		if !ours(e.Name()) {
			continue
		}
		p := Part{Name: filepath.Join(string(d), e.Name())}
		if p.Header, err = readHeader(d, p.Name); err != nil {
			p.setUnreadable(err)
		}
		info, err := os.Stat(p.Name)
		if err != nil {
			return nil, err
		}
		p.Written, p.stored = info.ModTime(), info.Size()
		parts = append(parts, p)
	}
	return parts, nil
}

func (d directory) open(name string) (io.ReadCloser, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, destination.Explain(string(d), err)
	}
	return f, nil
}

func (directory) remove(name string) error { return os.Remove(name) }

// place has the absolute path, because the log records it.
func (d directory) place() destination.Place {
	dir, err := filepath.Abs(string(d))
	if err != nil { // there is no working directory, and writing fails too
		dir = string(d)
	}
	return destination.Place{Dir: dir}
}

func (d directory) create(Mark, string) (draft, error) {
	if err := os.MkdirAll(string(d), dirMode); err != nil {
		return nil, destination.Explain(string(d), err)
	}
	if err := removeUnfinished(string(d)); err != nil {
		return nil, err
	}
	f, err := os.CreateTemp(string(d), ".unfinished-*")
	if err != nil {
		return nil, destination.Explain(string(d), err)
	}
	if err := d.keepOwner(f); err != nil {
		temporary{f}.Abort()
		return nil, err
	}
	return temporary{f}, nil
}

// keepOwner gives a new file of root to the user who owns both the directory and an earlier file of the backup. That
// user is the server, whose scheduled backups would fail on a file that it cannot read. Owning only the directory is
// not enough, because the file has all messages.
func (d directory) keepOwner(f *os.File) error {
	if os.Geteuid() != 0 {
		return nil
	}
	dir, err := os.Stat(string(d))
	if err != nil {
		return err
	}
	entries, err := os.ReadDir(string(d))
	if err != nil {
		return err
	}
	for _, entry := range entries {
		earlier, err := entry.Info()
		if err == nil && ours(entry.Name()) && owner(earlier).Uid == owner(dir).Uid && owner(dir).Uid != 0 {
			return f.Chown(int(owner(earlier).Uid), int(owner(earlier).Gid))
		}
	}
	return nil
}

func owner(info fs.FileInfo) *syscall.Stat_t {
	if stat, ok := info.Sys().(*syscall.Stat_t); ok {
		return stat
	}
	return &syscall.Stat_t{}
}

// abandoned is how long a file must not have grown to be one of an interrupted run. Another run may be under way.
const abandoned = time.Hour

// removeUnfinished removes what interrupted runs have left.
func removeUnfinished(dir string) error {
	names, err := filepath.Glob(filepath.Join(dir, ".unfinished-*"))
	for _, n := range names {
		if info, missing := os.Stat(n); missing == nil && time.Since(info.ModTime()) > abandoned {
			err = errors.Join(err, os.Remove(n))
		}
	}
	return err
}

// temporary is the draft of a directory.
type temporary struct{ *os.File }

func (f temporary) commit(h *Header) (string, error) {
	if err := errors.Join(f.Sync(), f.Close()); err != nil {
		return "", err
	}
	dir := filepath.Dir(f.Name())
	name := filepath.Join(dir, fileName(h))
	if err := os.Rename(f.Name(), name); err != nil {
		return "", err
	}
	return name, durable.Sync(dir)
}

func (f temporary) Abort() {
	_ = f.Close() // it may be closed already
	_ = os.Remove(f.Name())
}

// createAtMark begins a file, unless its share was unmounted since the backup began. If that happens later, the commit
// fails, because it does not find the draft.
func (s *Set) createAtMark(from Mark, extension string) (draft, error) {
	if s.confirmMark == nil || s.store.place().Bucket != nil {
		return createChecked(s.store, from, extension)
	}
	if err := s.confirmMark(); err != nil { // or else the directory would be made below the mount point
		return nil, err
	}
	file, err := createChecked(s.store, from, extension)
	if err != nil {
		return nil, err
	}
	if err := s.confirmMark(); err != nil {
		file.Abort()
		return nil, err
	}
	return file, nil
}
