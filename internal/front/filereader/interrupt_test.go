package filereader

import (
	"context"
	"testing"
	"testing/synctest"

	"parley/internal/text/filetext"
)

//suite:cost race=110

func TestUrgentCallersInterruptOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var q queue
		finish := make(chan struct{})
		attempts, urgentReads := 0, 0
		go func() {
			result, err := q.run(t.Context(), false, func(ctx context.Context) (filetext.Result, error) {
				attempts++
				select {
				case <-finish:
					return filetext.Result{Outcome: filetext.Complete}, nil
				case <-ctx.Done():
					return filetext.Result{}, ctx.Err()
				}
			})
			if err != nil || result.Outcome != filetext.Complete {
				t.Errorf("the interrupted reading ends with %v, %v", result, err)
			}
		}()
		for range maxInterruptions + 1 {
			synctest.Wait()
			go func() {
				_, _ = q.run(t.Context(), true, func(context.Context) (filetext.Result, error) {
					urgentReads++
					return filetext.Result{}, nil
				})
			}()
		}
		synctest.Wait()
		if attempts != maxInterruptions+1 || urgentReads != maxInterruptions {
			t.Errorf("%d attempts and %d urgent readings before the end of the slow one", attempts, urgentReads)
		}
		close(finish)
		synctest.Wait()
		if urgentReads != maxInterruptions+1 {
			t.Errorf("%d urgent readings in the end", urgentReads)
		}
	})
}
