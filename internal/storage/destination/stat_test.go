package destination

import (
	"errors"
	"io/fs"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

// A share that hangs is a failure, holds one call at most, and works again when it answers.
func TestHungShare(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		serverIsBack := make(chan struct{})
		var calls atomic.Int32
		share := fileSystem{stat: func(string) (fs.FileInfo, error) {
			calls.Add(1)
			<-serverIsBack
			return nil, nil
		}}
		for range 3 {
			if err := share.check(t.Context(), MarkName); !errors.Is(err, errNoAnswer) {
				t.Errorf("while the share hangs: %v", err)
			}
		}
		if calls.Load() != 1 {
			t.Errorf("%d calls are blocked, want 1", calls.Load())
		}
		close(serverIsBack)
		synctest.Wait()
		if err := share.check(t.Context(), MarkName); err != nil {
			t.Errorf("when the share answers again: %v", err)
		}
	})
}
