package pki

import (
	"crypto/tls"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"time"

	"parley/internal/base/panics"
)

const (
	// reloadEvery is the minimum time between two checks of the files.
	reloadEvery = time.Second
	// rereadEvery is how often files are read that have not changed: the next certificate of a series may be due.
	rereadEvery = time.Hour
)

// watched is what was read from files. They are read again when they change. While the new files cannot be used, the old value stays.
type watched[T any] struct {
	files []string
	read  func(now time.Time) (T, error)
	now   func() time.Time

	mu           panics.Mutex
	looked, took time.Time
	stamps       []stamp
	current      T
	err          error // of the last attempt to read the files
}

type stamp struct {
	mod  time.Time
	size int64
	mode fs.FileMode
}

func watch[T any](read func(time.Time) (T, error), files ...string) (*watched[T], error) {
	w := &watched[T]{files: files, read: read, now: time.Now}
	_, err := w.get()
	return w, err
}

// get returns the value in use, and why the files are not its source.
func (w *watched[T]) get() (T, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	now := w.now()
	if now.Sub(w.looked) < reloadEvery {
		return w.current, w.err
	}
	w.looked = now
	stamps := make([]stamp, len(w.files))
	for i, f := range w.files {
		if st, err := os.Stat(f); err == nil {
			stamps[i] = stamp{st.ModTime(), st.Size(), st.Mode()}
		}
	}
	if w.err == nil && slices.Equal(stamps, w.stamps) && now.Sub(w.took) < rereadEvery {
		return w.current, nil
	}
	v, err := w.read(now)
	if w.err = err; err == nil { // otherwise try again next time: the files may just be being replaced
		w.current, w.stamps, w.took = v, stamps, now
	}
	return w.current, w.err
}

// Public returns the certificate for browsers and SIP clients, nil while there is none, and why a newer one is missing.
type Public func() (*tls.Certificate, error)

// LoadPublic follows the files of a certificate for browsers and SIP clients. host is that of public_url, or empty.
func LoadPublic(certFile, keyFile, host string) (Public, error) {
	var old *tls.Certificate
	w, err := watch(func(now time.Time) (*tls.Certificate, error) {
		next, err := ReadPublic(certFile, keyFile, now)
		if err == nil && old != nil {
			err = replaces(next, old, host)
		}
		if err == nil {
			old = next
		}
		return next, err
	}, certFile, keyFile)
	return func() (*tls.Certificate, error) {
		c, err := w.get()
		if err != nil {
			err = fmt.Errorf("the new files cannot be used, and this node continues with the old ones: %w", err)
		}
		return c, err
	}, err
}
