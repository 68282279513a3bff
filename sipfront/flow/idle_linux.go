package flow

import (
	"errors"
	"os"
	"syscall"
	"time"

	"parley/internal/base/panics"
)

// idlePoller waits for the input of all idle connections of a server, so that they need no goroutines. Their stacks
// would be a fifth of their memory, and each garbage collection would scan them. The zero value is ready for use.
type idlePoller struct {
	mu     panics.Mutex
	epoll  *os.File // is open, and has a goroutine, while there are conns
	fd     int      // of epoll
	conns  map[int32]*Conn
	lastID int32
}

// watch resumes the reader of a connection once, when a read would not block. The connection must be open and locked.
func (p *idlePoller) watch(r *reader) error {
	operation := syscall.EPOLL_CTL_MOD
	if r.pollID == 0 {
		operation = syscall.EPOLL_CTL_ADD
		if err := p.add(r); err != nil {
			return err
		}
	}
	event := syscall.EpollEvent{Events: syscall.EPOLLIN | syscall.EPOLLONESHOT, Fd: r.pollID}
	return syscall.EpollCtl(p.fd, operation, r.fd, &event)
}

func (p *idlePoller) add(r *reader) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.conns) == 0 {
		if err := p.openLocked(); err != nil {
			return err
		}
	}
	for r.pollID == 0 || p.conns[r.pollID] != nil { // the ids wrap around
		p.lastID++
		r.pollID = p.lastID
	}
	p.conns[r.pollID] = r.conn
	return nil
}

// remove forgets a connection that is closed. The kernel has done that by itself.
func (p *idlePoller) remove(r *reader) {
	if r.pollID == 0 {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.conns, r.pollID)
	if len(p.conns) == 0 {
		_ = p.epoll.Close() // it is closed even after an error
	}
}

// openLocked makes an epoll instance for which Go's own poller waits, so that it needs no thread.
func (p *idlePoller) openLocked() error {
	fd, err := syscall.EpollCreate1(syscall.EPOLL_CLOEXEC)
	if err != nil {
		return err
	}
	if err := syscall.SetNonblock(fd, true); err != nil {
		return errors.Join(err, syscall.Close(fd))
	}
	epoll := os.NewFile(uintptr(fd), "epoll")
	raw, err := epoll.SyscallConn()
	if err == nil {
		err = epoll.SetReadDeadline(time.Time{}) // fails unless Go's poller has accepted the file
	}
	if err != nil {
		return errors.Join(err, epoll.Close())
	}
	p.epoll, p.fd, p.conns = epoll, fd, map[int32]*Conn{}
	go p.run(raw)
	return nil
}

// run ends when epoll is closed.
func (p *idlePoller) run(epoll syscall.RawConn) {
	var events [64]syscall.EpollEvent
	var count int
	poll := func(fd uintptr) (done bool) {
		n, err := syscall.EpollWait(int(fd), events[:], 0)
		count = max(n, 0)
		return count > 0 || errors.Is(err, syscall.EINTR)
	}
	for epoll.Read(poll) == nil {
		p.mu.Lock()
		for _, event := range events[:count] {
			if c := p.conns[event.Fd]; c != nil {
				c.resumeReader()
			}
		}
		p.mu.Unlock()
	}
}
