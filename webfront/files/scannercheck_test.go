package files

import (
	"context"
	"errors"
	"io"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"parley/internal/base/jobs"
)

func TestScannerCheckFollowsClamd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var answer atomic.Value
		var probes atomic.Int32
		check := &ScannerCheck{Scan: func(context.Context, io.Reader) (string, error) {
			probes.Add(1)
			return verdict(answer.Load().(string))
		}}
		if check.Probed() {
			t.Error("the check has a result before its first probe")
		}
		answer.Store("stream: OK")
		go new(jobs.Runner).Run(t.Context(), check.Job())
		for i, step := range []struct {
			answer string
			after  time.Duration
			want   error
		}{
			{"stream: OK", 0, errSkipsSilently},
			{"stream: Can't allocate memory ERROR", probeAgainAfterFailure, errRefused},
			{"stream: Heuristics.Limits.Exceeded.MaxRecursion FOUND", probeAgainAfterFailure, nil},
			{"stream: OK", probeAgainAfterSuccess, errSkipsSilently},
		} {
			answer.Store(step.answer)
			time.Sleep(step.after)
			synctest.Wait()
			if err := check.Problem(); !errors.Is(err, step.want) || !check.Probed() || int(probes.Load()) != i+1 {
				t.Errorf("%q: %v after %d probes, want %v after %d", step.answer, err, probes.Load(), step.want, i+1)
			}
		}
	})
}
