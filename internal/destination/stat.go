package destination

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"sync"
	"time"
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

// check returns the error of os.Stat, or errNoAnswer. While a call is blocked it starts no other one for that file,
// because each would hold a thread.
func (f *fileSystem) check(ctx context.Context, name string) error {
	if _, hung := f.hung.Load(name); hung {
		return errNoAnswer
	}
	answer := make(chan error, 1)
	go func() {
		_, err := f.stat(name)
		answer <- err
	}()
	late := time.NewTimer(answerWithin)
	defer late.Stop()
	select {
	case err := <-answer:
		return err
	case <-ctx.Done():
		return ctx.Err()
	case <-late.C:
		f.hung.Store(name, true)
		go func() {
			<-answer //nolint:errcheck // only the end of the call matters; the next check asks again
			f.hung.Delete(name)
		}()
		return errNoAnswer
	}
}
