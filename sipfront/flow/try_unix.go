//go:build unix

package flow

import (
	"errors"
	"net"
	"sync"
	"syscall"
	"time"
)

// initTry prepares the non-blocking write. The function is created only once, so that a write needs no allocation.
func (c *Conn) initTry(t *net.TCPConn) {
	raw, err := t.SyscallConn()
	if err != nil {
		return // the writer goroutine does all writes
	}
	c.raw = raw
	c.tryFn = func(fd uintptr) bool {
		for {
			c.tryN, c.tryErr = syscall.Write(int(fd), c.tryBuf)
			if c.tryErr != syscall.EINTR {
				return true
			}
		}
	}
}

// tryWrite writes what the kernel accepts at once, possibly nothing.
func (c *Conn) tryWrite(b []byte) (int, error) {
	c.tryBuf = b
	err := c.raw.Write(c.tryFn)
	c.tryBuf = nil
	switch {
	case err != nil:
		return 0, err
	case c.tryErr == syscall.EAGAIN:
		return 0, nil
	case c.tryErr != nil:
		return 0, c.tryErr
	}
	return c.tryN, nil
}

// tune sets the options for a chat connection: a peer that has vanished is detected within 30 s.
func tune(t *net.TCPConn) {
	// A system may lack an option; that is no reason to refuse the connection.
	_ = t.SetKeepAliveConfig(net.KeepAliveConfig{Enable: true, Idle: 15 * time.Second, Interval: 5 * time.Second, Count: 3})
	if raw, err := t.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { setUserTimeout(fd, 30*time.Second) })
	}
}

const canAwaitInput = true

// inputWaiters has the functions of newInputWaiter, so that a wait needs no allocation.
var inputWaiters = sync.Pool{New: func() any { return newInputWaiter() }}

// awaitInput waits until a read of a socket would not block.
func awaitInput(raw syscall.RawConn) {
	wait := inputWaiters.Get().(func(syscall.RawConn))
	wait(raw)
	inputWaiters.Put(wait)
}

func newInputWaiter() func(syscall.RawConn) {
	hasWaited := false
	isReadable := func(fd uintptr) bool {
		if hasWaited {
			return true
		}
		hasWaited = true
		var first [1]byte
		_, _, err := syscall.Recvfrom(int(fd), first[:], syscall.MSG_PEEK)
		return !errors.Is(err, syscall.EAGAIN)
	}
	return func(raw syscall.RawConn) {
		hasWaited = false
		_ = raw.Read(isReadable) // the next read fails too
	}
}
