package delivery

import (
	"os"
	"runtime"
	"time"
)

// yielder lets a goroutine wait until a processor has nothing else to do, and earlier input from the network is read.
//
// It writes to a pipe and waits for the network poller to report that. Go asks the poller when a processor has no
// goroutine left to run, and otherwise every 10 ms. The simpler ways do not work. After runtime.Gosched there is always
// a goroutine to run, so requests stay unread. A sleep gives the processor to an idle worker of the garbage collector,
// which watches the poller but not the timers. See findRunnable and pollWork in package runtime.
//
// The zero value is ready for use.
type yielder struct {
	reader, writer *os.File
	token          [1]byte
}

func (y *yielder) yield() {
	if y.awaitPoller() != nil { // no file descriptor is free, or the system cannot poll pipes
		runtime.Gosched()
	}
}

func (y *yielder) awaitPoller() (err error) {
	if y.reader == nil {
		if y.reader, y.writer, err = os.Pipe(); err != nil {
			return err
		}
	}
	if err := y.reader.SetReadDeadline(time.Time{}); err != nil { // only files in the poller have deadlines
		return err
	}
	raw, err := y.reader.SyscallConn()
	if err != nil {
		return err
	}
	written := 0
	if err := raw.Read(func(uintptr) (done bool) {
		if written > 0 {
			return true
		}
		written, err = y.writer.Write(y.token[:])
		return err != nil
	}); err != nil {
		return err
	}
	if err == nil {
		_, err = y.reader.Read(y.token[:])
	}
	return err
}

func (y *yielder) close() {
	if y.reader != nil {
		_ = y.reader.Close() // the pipe has no data to lose
		_ = y.writer.Close()
	}
}
