// Package retry repeats HTTP requests to outside services that have failed for a passing reason.
package retry

import (
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"strconv"
	"time"

	"parley/internal/base/wait"
)

const (
	attempts   = 4
	firstPause = 200 * time.Millisecond // at most; it doubles
	mostPause  = 5 * time.Second        // a server that asks for more is not asked again: somebody may be waiting
)

// Transport returns a transport that sends a request up to four times: after the statuses 408, 429, 500, 502, 503 and 504, and after a
// broken connection unless the request is a POST. The pauses double, have a random part, and last as long as Retry-After says. A request
// with a body needs GetBody for that. If next is nil, it is http.DefaultTransport.
func Transport(next http.RoundTripper) http.RoundTripper {
	if next == nil {
		next = http.DefaultTransport
	}
	return transport{next}
}

type transport struct{ next http.RoundTripper }

func (t transport) RoundTrip(r *http.Request) (*http.Response, error) {
	repeatable := r.Body == nil || r.Body == http.NoBody || r.GetBody != nil
	for n, most := 1, firstPause; ; n, most = n+1, 2*most {
		resp, err := t.next.RoundTrip(r)
		if n == attempts || !repeatable || !passing(r, resp, err) {
			return resp, err
		}
		pause := most/2 + rand.N(most/2)
		if resp != nil {
			if pause = max(pause, asked(resp)); pause > mostPause {
				return resp, nil
			}
			_ = resp.Body.Close() // read only
		}
		if wait.Sleep(r.Context(), pause) != nil {
			if resp != nil {
				err = errors.New("the answer is " + resp.Status)
			}
			return nil, errors.Join(err, r.Context().Err())
		}
		if r.GetBody != nil {
			r = r.Clone(r.Context())
			if r.Body, err = r.GetBody(); err != nil {
				return nil, err
			}
		}
	}
}

// passing reports whether another attempt may have another result. A wrong certificate stays wrong.
func passing(r *http.Request, resp *http.Response, err error) bool {
	if err != nil {
		broken := errors.As(err, new(*net.OpError)) || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
		return broken && r.Method != http.MethodPost
	}
	switch resp.StatusCode {
	case http.StatusRequestTimeout, http.StatusTooManyRequests, http.StatusInternalServerError,
		http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return true
	}
	return false
}

// asked returns the pause of Retry-After, which has seconds or a date (RFC 9110 section 10.2.3).
func asked(resp *http.Response) time.Duration {
	text := resp.Header.Get("Retry-After")
	if seconds, err := strconv.ParseUint(text, 10, 32); err == nil {
		return time.Duration(seconds) * time.Second
	}
	if at, err := http.ParseTime(text); err == nil {
		return time.Until(at)
	}
	return 0
}
