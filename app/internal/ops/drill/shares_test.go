package drill

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"parley/log/event"
)

const (
	// movesWithin is longer than a feed stays on an owner that cannot deliver, if another node can.
	movesWithin = 45 * time.Second
	// hangsFor is longer than any check waits for a share.
	hangsFor = 90 * time.Second
)

// shareFaults continue the table of faults with an archive share that each node mounts for itself.
var shareFaults = onOwnMounts([]fault{
	{name: "the mount of the feed's owner is stale",
		set: (*scene).staleMountBesideEmptyDirectories, then: (*scene).feedHasMoved,
		mend: func(s *scene) { s.remount(s.feedOwner) },
		says: "transport endpoint is not connected"},
	{name: "the share hangs on the feed's owner, whose write ends late", lasts: hangsFor,
		set: (*scene).hangInWrite, then: (*scene).feedHasMoved,
		mend: func(s *scene) { s.signalShares(syscall.SIGCONT, s.feedOwner) },
		says: "check the server of the share"},
	{name: "the share hangs on all nodes", lasts: hangsFor,
		set: (*scene).hangEverywhere, mend: (*scene).back,
		says: "check the server of the share"},
})

// onOwnMounts fills in what the faults of shares have in common.
func onOwnMounts(list []fault) []fault {
	for i := range list {
		f := &list[i]
		f.partial, f.machines, f.tools = true, true, []string{"bindfs", "unshare"}
		f.pool, f.check = (*scene).openWithShares, "archive-files"
		f.at = func(s *scene) event.NodeID { return s.feedOwner }
	}
	return list
}

// share is a node's mount of the archive directory. The test itself sees the directory as the file server would.
// A process serves the mount with FUSE: the mount hangs while that is stopped, and is stale once it is killed.
type share struct{ server *exec.Cmd }

func (sh *share) kill() {
	_ = sh.server.Process.Kill() // it may have been killed before
	_ = sh.server.Wait()
}

// openWithShares opens a pool whose nodes have mounts of their own, and mounts the archive on each.
func (s *scene) openWithShares() {
	fuse, err := os.OpenFile("/dev/fuse", os.O_RDWR, 0)
	if err != nil {
		s.t.Skipf("it needs FUSE: %v", err)
	}
	s.must(fuse.Close())
	program := filepath.Join(s.t.TempDir(), "parley")
	s.must(os.WriteFile(program, fmt.Appendf(nil, "#!/bin/sh\nexec unshare --mount %q \"$@\"\n", s.program), 0o700))
	s.open(SandboxOptions{Program: program, Enclosed: true}, backupSetting)
	s.must(os.Mkdir(s.archives(), 0o700))
	s.shares = map[event.NodeID]*share{}
	for _, id := range s.pool.nodes {
		s.mountShare(id)
	}
}

// onMachine calls do where it sees the mounts of a node.
func (s *scene) onMachine(id event.NodeID, do func() error) error {
	return withMountsOf(s.box.process(id).Process.Pid, do)
}

func (s *scene) mountShare(id event.NodeID) {
	dir := s.archives()
	local, err := os.Stat(dir)
	s.must(err)
	sh := &share{exec.Command("bindfs", "-f", "--no-allow-other", dir, dir)}
	sh.server.Stderr = os.Stderr
	s.must(s.onMachine(id, sh.server.Start))
	s.t.Cleanup(sh.kill) // before the nodes are killed, which cannot end while they wait for it
	s.shares[id] = sh
	s.await(string(id)+" has mounted the share", func() (mounted bool) {
		s.must(s.onMachine(id, func() error {
			seen, err := os.Stat(dir)
			mounted = err == nil && !os.SameFile(seen, local)
			return err
		}))
		return mounted
	})
}

func (s *scene) remount(id event.NodeID) {
	s.must(s.onMachine(id, func() error { return unmount(s.archives()) }))
	s.mountShare(id)
}

func (s *scene) signalShares(sig syscall.Signal, nodes ...event.NodeID) {
	for _, id := range nodes {
		s.must(s.shares[id].server.Process.Signal(sig))
	}
}

// hideShare leaves a node an empty local directory in the place of the share. Nothing may be written there.
func (s *scene) hideShare(id event.NodeID) (show func()) {
	dir := s.archives()
	s.must(s.onMachine(id, func() error { return mount(dir, diskSize) }))
	return func() {
		s.must(s.onMachine(id, func() error {
			written, err := os.ReadDir(dir)
			if len(written) > 0 {
				s.t.Errorf("%s has written to its empty mount point: %v", id, written)
			}
			return errors.Join(err, unmount(dir))
		}))
	}
}

// staleMountBesideEmptyDirectories makes the owner's mount stale while the other nodes have empty mount points. They
// get the share back one after the other, and the feed must wait for the first.
func (s *scene) staleMountBesideEmptyDirectories() {
	others, before := s.others(s.feedOwner), s.feed().Epoch
	showFirst, showSecond := s.hideShare(others[0]), s.hideShare(others[1])
	s.shares[s.feedOwner].kill()
	time.Sleep(movesWithin)
	s.feedHasStayed(before)
	showSecond()
	s.await("the feed moves to the only node with the share", func() bool { return owner(s) == others[1] })
	s.awaitArchive()
	showFirst()
	s.began = time.Now()
}

// hangInWrite stops the owner's share between the creation of a temporary file and its publication.
func (s *scene) hangInWrite() {
	unpublished := func() bool {
		files, err := filepath.Glob(filepath.Join(s.archives(), ".archive-*."+string(s.feedOwner)+".tmp"))
		s.must(err)
		return slices.ContainsFunc(files, func(file string) bool {
			info, err := os.Stat(file)
			return err == nil && info.Sys().(*syscall.Stat_t).Nlink == 1
		})
	}
	s.await("the owner hangs in a write", func() bool {
		s.signalShares(syscall.SIGSTOP, s.feedOwner)
		time.Sleep(20 * time.Millisecond) // for the signal to arrive
		if unpublished() {
			return true
		}
		s.signalShares(syscall.SIGCONT, s.feedOwner)
		return false
	})
}

func (s *scene) hangEverywhere() {
	before := s.feed().Epoch
	s.signalShares(syscall.SIGSTOP, s.pool.nodes...)
	s.undo = func() error {
		s.feedHasStayed(before)
		s.signalShares(syscall.SIGCONT, s.pool.nodes...)
		return nil
	}
}

// feedHasMoved waits until another node has delivered all messages so far.
func (s *scene) feedHasMoved() {
	s.await("the feed leaves its owner", func() bool { return owner(s) != s.feedOwner })
	s.awaitArchive()
}

func (s *scene) feedHasStayed(epoch uint64) {
	s.t.Helper()
	if f := s.feed(); f.Owner != s.feedOwner || f.Epoch != epoch {
		s.t.Errorf("the feed has moved from %s in epoch %d to %s in epoch %d", s.feedOwner, epoch, f.Owner, f.Epoch)
	}
}
