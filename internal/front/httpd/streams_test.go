package httpd

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestStreamsContinueAfterTheirHandlers(t *testing.T) {
	surplus := &limitedConn{limit: NewConnectionLimit(0, slog.New(slog.DiscardHandler))}
	for name, c := range map[string]struct {
		path string
		ctx  context.Context
		want []string
	}{
		"a stream":             {"/events", t.Context(), []string{"returned", "continued"}},
		"another path":         {"/other", t.Context(), []string{"continued", "returned"}},
		"a surplus connection": {"/events", ConnContext(t.Context(), surplus), []string{"continued", "returned"}},
	} {
		var got []string
		stream := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			Continue(r, func() { got = append(got, "continued") })
			got = append(got, "returned")
		})
		h := ShallowStreams("/events", RefuseSurplus(stream, func(*http.Request) bool { return true }))
		h.ServeHTTP(httptest.NewRecorder(), httptest.NewRequestWithContext(c.ctx, http.MethodGet, c.path, nil))
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

func TestWriteTimeoutEndsAStreamThatNobodyReads(t *testing.T) {
	for _, http2 := range []bool{false, true} {
		answered, failed := make(chan struct{}), make(chan struct{})
		server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			defer close(failed)
			timeout, chunk := NewWriteTimeout(w, 20*time.Millisecond), make([]byte, 64<<10)
			err := http.NewResponseController(w).Flush()
			<-answered
			for err == nil {
				timeout.Start()
				_, err = w.Write(chunk)
				timeout.Stop()
			}
		}))
		server.EnableHTTP2 = http2
		server.StartTLS()
		t.Cleanup(server.Close)
		resp, err := server.Client().Get(server.URL)
		close(answered)
		if err != nil {
			t.Fatal(err)
		}
		<-failed
		_ = resp.Body.Close() // the stream is broken
	}
}

type deadlineRecorder struct {
	http.ResponseWriter
	deadlines []time.Time
}

func (r *deadlineRecorder) SetWriteDeadline(at time.Time) error {
	r.deadlines = append(r.deadlines, at)
	return nil
}

func TestTimelyWritesSetNoDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &deadlineRecorder{}
		timeout := NewWriteTimeout(w, time.Minute)
		for range 3 {
			timeout.Start()
			time.Sleep(59 * time.Second)
			timeout.Stop()
			time.Sleep(time.Hour)
		}
		timeout.LimitRest()
		if want := []time.Time{{}, time.Now().Add(time.Minute)}; !slices.EqualFunc(w.deadlines, want, time.Time.Equal) {
			t.Errorf("the deadlines are %v, want %v", w.deadlines, want)
		}
	})
}
