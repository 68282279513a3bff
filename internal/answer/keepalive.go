package answer

import (
	"log/slog"
	"net/http"
	"time"
)

// keepAliveEvery is far below the time after which proxies close an idle request.
const keepAliveEvery = time.Second

// KeptAlive answers with a stream that has an empty line every second while work runs, and then its result. work must
// end with the context of the request.
func KeptAlive[T any](w http.ResponseWriter, r *http.Request, logger *slog.Logger, work func() (T, error)) error {
	var result T
	done := make(chan error, 1)
	go func() {
		var err error
		result, err = work()
		done <- err
	}()
	s := NewStream(w)
	tick := time.NewTicker(keepAliveEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			if s.Line(nil) == nil {
				_ = s.Flush() // if the client has gone, the context of the request ends
			}
		case err := <-done:
			if err == nil {
				err = s.Add(result)
			} else if s.begun { // otherwise the caller answers, and logs
				LogFailure(r, logger, err)
			}
			return s.End(err)
		}
	}
}
