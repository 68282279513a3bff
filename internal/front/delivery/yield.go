package delivery

import (
	"os"
	"runtime"
	"syscall"
	"time"
)

// yielder lets a goroutine wait until a processor has nothing else to do, and earlier input from the network is read.
//
// It writes to a pipe and waits for the network poller to report that. Go asks the poller when a processor has no
// goroutine left to run, and otherwise every 10 ms. The simpler ways do not work. After runtime.Gosched there is always
// a goroutine to run, so requests stay unread. A sleep gives the processor to an idle worker of the garbage collector,
// which watches the poller but not the timers. See findRunnable and pollWork in package runtime.
type yielder struct {
	reader, writer *os.File
	raw            syscall.RawConn    // of reader
	callback       func(uintptr) bool // writeOnce; it is made once, so that a wait needs no allocation
	token          [1]byte
	written        bool
	err            error // no file descriptor was free, or the system cannot poll pipes
}

func newYielder() *yielder {
	y := new(yielder)
	y.callback = y.writeOnce
	y.reader, y.writer, y.err = os.Pipe()
	if y.err == nil {
		y.err = y.reader.SetReadDeadline(time.Time{}) // only files in the poller have deadlines
	}
	if y.err == nil {
		y.raw, y.err = y.reader.SyscallConn()
	}
	return y
}

func (y *yielder) yield() {
	if y.err != nil {
		runtime.Gosched()
		return
	}
	y.written = false
	if err := y.raw.Read(y.callback); err != nil {
		y.err = err
	}
	if y.err == nil {
		_, y.err = y.reader.Read(y.token[:])
	}
}

// writeOnce is called before the wait for the poller, and again after it.
func (y *yielder) writeOnce(uintptr) (done bool) {
	if y.written {
		return true
	}
	y.written = true
	_, y.err = y.writer.Write(y.token[:])
	return y.err != nil
}

func (y *yielder) close() {
	if y.reader != nil {
		_ = y.reader.Close() // the pipe has no data to lose
		_ = y.writer.Close()
	}
}
