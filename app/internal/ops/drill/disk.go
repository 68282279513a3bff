package drill

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/datadir/disk"
	"parley/internal/admin/adminapi"
	"parley/internal/base/wait"
	"parley/log/event"
)

const (
	// diskSize is the size of the disk that fills up, in bytes. So the drill needs less than 400 MB of data.
	diskSize = 512 << 20
	// diskLeft is what is left when the disk is nearly full: less than a tenth, and more than the next writes need.
	diskLeft = 36 << 20
	// fullFor is how long the disk stays full.
	fullFor = 10 * time.Second
)

// smallDisk gives a node a small disk and the leadership.
func (r *run) smallDisk() error {
	box := r.pool.sandbox
	if box.small == "" {
		leader, err := r.pool.leader(r.ctx)
		if err != nil {
			return err
		}
		id := r.others(leader)[0]
		if err := box.move(id, diskSize); err != nil {
			return fmt.Errorf("give %s a small disk: %w", id, err)
		}
		box.small = id
	}
	if err := r.pool.whole(r.ctx); err != nil {
		return err
	}
	return r.pool.api.Do(r.ctx, apiclient.Request{Method: http.MethodPost, Path: []string{"leader"}, Body: adminapi.Transfer{To: box.small}, Slow: true}, nil)
}

// move moves the data of a node to a new disk, as the runbook says.
func (s *Sandbox) move(id event.NodeID, size int) error {
	if err := s.signal(id, syscall.SIGTERM); err != nil {
		return err
	}
	data, old := s.data(id), s.data(id)+".old"
	if err := os.Rename(data, old); err != nil {
		return err
	}
	if err := os.Mkdir(data, 0o700); err != nil {
		return err
	}
	if err := mount(data, size); err != nil {
		return err
	}
	s.mounts = append(s.mounts, data)
	if err := os.CopyFS(data, os.DirFS(old)); err != nil {
		return err
	}
	return errors.Join(os.RemoveAll(old), s.start(id))
}

func (r *run) fullDisk() (err error) {
	box := r.pool.sandbox
	id := box.small
	stop := box.manage(id)
	defer func() { err = errors.Join(err, stop()) }()
	data, witness := box.data(id), r.others(id)[0]
	r.note(id, "has %d MiB left on its disk", diskLeft>>20)
	free, err := fill(data, diskLeft)
	if err != nil {
		return err
	}
	err = r.told(witness, id, "nearly full")
	if err = errors.Join(err, free()); err != nil {
		return err
	}
	r.note(id, "has no room left on its disk")
	began, running := time.Now(), box.process(id)
	if free, err = fill(data, 0); err != nil {
		return err
	}
	err = errors.Join(r.told(witness, id, "is full|does not answer"), r.exhaust(id, running, witness), r.flows(time.Now()), wait.Sleep(r.ctx, fullFor-time.Since(began)))
	r.note(id, "has room again")
	if err := errors.Join(err, free()); err != nil {
		return err
	}
	if err := r.back(id); err != nil {
		return err
	}
	return r.flows(time.Now())
}

// exhaust posts long messages until the process of a node with a full disk has ended. Its log reserves space in advance, so the few short
// messages of the crowd would not make it fail.
func (r *run) exhaust(full event.NodeID, p *process, via event.NodeID) error {
	room, err := r.pool.newRoom(r.ctx)
	if err != nil {
		return err
	}
	conn, err := r.client(via, room)
	if err != nil {
		return err
	}
	defer conn.Close()
	noise := make([]byte, 3000) // random, so that it cannot be compressed
	if err := r.pool.until(r.ctx, "the log of "+string(full)+" runs out of space", func() bool {
		for range 20 {
			_, _ = rand.Read(noise) // never fails
			if conn.Post(room, hex.EncodeToString(noise)) != 200 {
				break
			}
		}
		select {
		case <-p.ended:
			return true
		default:
			return false
		}
	}); err != nil {
		return err
	}
	r.note(full, "cannot write any more, and has ended")
	return nil
}

// fill fills the small disk of a directory but for some bytes, and keeps it so until the function that it returns is called.
func fill(dir string, leave uint64) (free func() error, err error) {
	f, err := os.Create(filepath.Join(dir, "ballast")) //nolint:gosec // of a throw-away pool
	if err != nil {
		return nil, err
	}
	drop := func() error { return errors.Join(f.Close(), os.Remove(f.Name())) }
	more := func() error {
		for block := uint64(1 << 20); block > 0; {
			room, err := disk.Of(dir)
			if err != nil {
				return err
			}
			if room.Total > diskSize {
				return fmt.Errorf("the drill fills no disk: %s is on a disk of %d MB, not on the small one that the drill has made", dir, room.Total>>20)
			}
			if room.Free < leave+block {
				block /= 2
			} else if _, err := f.Write(make([]byte, block)); disk.Full(err) {
				block /= 2
			} else if err != nil {
				return err
			}
		}
		return nil
	}
	if err := more(); err != nil {
		return nil, errors.Join(err, drop())
	}
	stop, ended := make(chan struct{}), make(chan error)
	go func() {
		var err error
		for {
			select {
			case <-stop:
				ended <- errors.Join(err, drop())
				return
			case <-time.After(50 * time.Millisecond): // the node may have removed something
				if err == nil {
					err = more()
				}
			}
		}
	}()
	return func() error { close(stop); return <-ended }, nil
}
