package retry

import (
	"io"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

type server func(*http.Request) (*http.Response, error)

func (s server) RoundTrip(r *http.Request) (*http.Response, error) { return s(r) }

func TestTransport(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		method, answers string // STATUS, STATUS/RETRY-AFTER, or 0 for a broken connection; all are asked for
		least, most     time.Duration
	}{
		{"PUT", "200", 0, 0},
		{"PUT", "403", 0, 0},
		{"PUT", "501", 0, 0},
		{"PUT", "503 0 200", 300 * ms, 600 * ms},
		{"PUT", "500 502 504 503", 700 * ms, 1400 * ms},
		{"POST", "429/3 200", 3000 * ms, 3000 * ms},
		{"POST", "429/60", 0, 0},
		{"POST", "0", 0, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			left, last, began := strings.Fields(c.answers), 0, time.Now()
			r, _ := http.NewRequest(c.method, "http://service.test", strings.NewReader("body"))
			resp, err := Transport(server(func(r *http.Request) (*http.Response, error) {
				if b, _ := io.ReadAll(r.Body); string(b) != "body" || len(left) == 0 {
					t.Fatalf("%+v: the body %q, with %d answers left", c, b, len(left))
				}
				status, after, _ := strings.Cut(left[0], "/")
				left = left[1:]
				if last, _ = strconv.Atoi(status); last == 0 {
					return nil, io.ErrUnexpectedEOF
				}
				return &http.Response{StatusCode: last, Header: http.Header{"Retry-After": {after}}, Body: http.NoBody}, nil
			})).RoundTrip(r)
			if took := time.Since(began); len(left) > 0 || took < c.least || took > c.most || (err != nil) != (last == 0) || err == nil && resp.StatusCode != last {
				t.Errorf("%+v: %v, %v after %v, with %v left", c, resp, err, took, left)
			}
		})
	}
}
