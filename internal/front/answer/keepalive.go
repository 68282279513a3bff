package answer

import (
	"log/slog"
	"net/http"
	"time"

	"parley/internal/base/panics"
)

// keepAliveEvery is far below the time after which proxies close an idle request.
const keepAliveEvery = time.Second

// KeptAlive answers with a stream that has an empty line every second while work runs, and then its result. work must
// end with the context of the request.
func KeptAlive[T any](w http.ResponseWriter, r *http.Request, logger *slog.Logger, work func() (T, error)) error {
	s := NewStream(w)
	result, err := whileSendingEmptyLines(s, work)
	if err == nil {
		err = s.Add(result)
	} else if s.begun { // otherwise the caller answers, and logs
		LogFailure(r, logger, err)
	}
	return s.End(err)
}

// whileSendingEmptyLines runs work on the caller's goroutine, so that the HTTP server recovers from its panic.
func whileSendingEmptyLines[T any](s *Stream, work func() (T, error)) (T, error) {
	done := make(chan struct{})
	var sender panics.WaitGroup
	defer sender.Wait()
	defer close(done)
	sender.Go(func() {
		for tick := time.Tick(keepAliveEvery); ; {
			select {
			case <-done:
				return
			case <-tick:
			}
			if s.Line(nil) == nil {
				_ = s.Flush() // if the client has gone, the context of the request ends
			}
		}
	})
	return work()
}
