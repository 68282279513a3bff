package locked

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
)

// A cancelled request could reach the server after those of the next pass, and undo them.
func TestFailureCancelsNoRequestThatHasBegun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		refused, begun := errors.New("refused"), make(chan struct{})
		err := inParallel(t.Context(), []bool{false, true}, func(ctx context.Context, fails bool) error {
			if fails {
				<-begun
				return refused
			}
			close(begun)
			synctest.Wait() // until the other call has failed
			if ctx.Err() != nil {
				t.Error("a request was cancelled")
			}
			return nil
		})
		if !errors.Is(err, refused) {
			t.Errorf("the error is %v", err)
		}
	})
}
