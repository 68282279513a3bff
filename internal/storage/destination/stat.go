package destination

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"sync"
	"time"

	"parley/internal/base/panics"
)

// answerWithin is how long a file system may take to say whether a mark exists.
const answerWithin = 10 * time.Second

var errNoAnswer = fmt.Errorf("it has not answered for %v; check the server of the share", answerWithin)

// fileSystem asks for files without hanging. A share whose server is gone can block a system call for ever, and that
// must become a failure that people see.
type fileSystem struct {
	stat func(name string) (fs.FileInfo, error)
	hung sync.Map // names of the files for which a call has not returned in time, and is still blocked
}

var disk = fileSystem{stat: os.Stat}

// check returns the error of os.Stat, or errNoAnswer.
func (f *fileSystem) check(ctx context.Context, name string) error {
	_, err := unlessHung(ctx, f, name, func() (fs.FileInfo, error) { return f.stat(name) })
	return err
}

// unlessHung returns the result of a call that uses a file, or errNoAnswer. While a call is blocked it starts no other
// one for that file, because each would hold a thread.
func unlessHung[T any](ctx context.Context, f *fileSystem, name string, call func() (T, error)) (none T, _ error) {
	if _, hung := f.hung.Load(name); hung {
		return none, errNoAnswer
	}
	var value T
	var err error
	var relay panics.Relay
	done := make(chan struct{})
	go func() {
		defer close(done)
		relay.Run(func() { value, err = call() })
	}()
	late := time.NewTimer(answerWithin)
	defer late.Stop()
	select {
	case <-done:
		relay.Resume()
		return value, err
	case <-ctx.Done():
		return none, ctx.Err()
	case <-late.C:
		f.hung.Store(name, true)
		go func() {
			<-done
			f.hung.Delete(name)
		}()
		return none, errNoAnswer
	}
}
