package search

import (
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/blevesearch/bleve/v2/index/scorch"

	"parley/internal/base/panics"
	"parley/internal/base/shortage"
)

// Bleve writes and merges segments in the background, and repeats what fails. It reports failures only to a function
// in a global table, with the directory of the index.
const failureCallback = "parley"

var backgroundFailures = struct {
	panics.Mutex
	byDir map[string]error
}{byDir: map[string]error{}}

func init() { scorch.RegistryAsyncErrorCallbacks[failureCallback] = noteBackgroundFailure }

// noteBackgroundFailure keeps a failure for takeBackgroundFailure. A shortage does not replace another failure.
func noteBackgroundFailure(err error, storeDir string) {
	dir := filepath.Dir(storeDir)
	backgroundFailures.Lock()
	if earlier := backgroundFailures.byDir[dir]; earlier == nil || shortage.Is(earlier) {
		backgroundFailures.byDir[dir] = err
	}
	backgroundFailures.Unlock()
	time.Sleep(retryAfter / 2) // Bleve tries again at once
}

// takeBackgroundFailure returns why the background work of the index in dir has failed since the last call, or nil.
func takeBackgroundFailure(dir string) error {
	backgroundFailures.Lock()
	defer backgroundFailures.Unlock()
	err := backgroundFailures.byDir[dir]
	delete(backgroundFailures.byDir, dir)
	return err
}

// spareDescriptors are for the other files of an index, and for what other goroutines open meanwhile.
const spareDescriptors = 16

// checkDescriptors returns an error if there are too few free file descriptors to open the index in dir. Bleve would
// not report that: if it cannot open a segment, it begins with an empty index and deletes the files.
func checkDescriptors(dir string) (err error) {
	names, err := segments(filepath.Join(dir, "store"))
	if shortage.Is(err) {
		return err
	}
	for range len(names) + spareDescriptors {
		file, openErr := os.Open(os.DevNull)
		if shortage.Is(openErr) {
			return openErr
		}
		if openErr != nil {
			break
		}
		defer func() { err = errors.Join(err, file.Close()) }()
	}
	return nil
}
