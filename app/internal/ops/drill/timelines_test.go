package drill

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"parley/internal/storage/destination"
)

// rollBackDisks puts all nodes back to copies of their disks, after people have posted more and a feed has archived
// that.
func (s *scene) rollBackDisks() {
	s.archive()
	s.signal(syscall.SIGTERM, s.pool.nodes...)
	copies := s.t.TempDir()
	for _, id := range s.pool.nodes {
		s.must(os.CopyFS(filepath.Join(copies, string(id)), os.DirFS(s.box.data(id))))
	}
	s.start(s.pool.nodes...)
	s.must(s.pool.whole(s.t.Context()))
	mark := filepath.Join(s.archives(), destination.MarkName)
	before := s.read(mark)
	s.talk()
	s.must(s.pool.until(s.t.Context(), "the archive's mark moves on", func() bool { return s.read(mark) != before }))
	s.signal(syscall.SIGKILL, s.pool.nodes...)
	s.clear(s.pool.nodes...)
	for _, id := range s.pool.nodes {
		s.must(os.CopyFS(s.box.data(id), os.DirFS(filepath.Join(copies, string(id)))))
	}
	s.start(s.pool.nodes...)
	s.began = time.Now()
}

// mountForeignShare puts the backup directory of another pool in the place of this pool's. The repair fails if anything
// was written there.
func (s *scene) mountForeignShare() {
	share, foreign := backupShare(s.box.Dir()), destination.Place{Dir: filepath.Join(s.box.Dir(), "foreign")}
	s.must(s.pool.until(s.t.Context(), "the first backup is made", func() bool {
		files, err := filepath.Glob(filepath.Join(share, "*.backup"))
		return err == nil && len(files) > 0
	}))
	s.must(foreign.Mark(s.t.Context(), 0o700))
	s.must(foreign.Record(s.t.Context(), destination.Position{Pool: "another", Domain: "other.test"}, "test"))
	mark := filepath.Join(share, destination.MarkName)
	s.must(errors.Join(os.Rename(share, share+".away"), os.Rename(foreign.Dir, share)))
	before := s.read(mark)
	s.undo = func() error {
		if s.read(mark) != before {
			return errors.New("the mark of the other pool was changed")
		}
		return errors.Join(os.Remove(mark), os.Remove(share), os.Rename(share+".away", share))
	}
}
