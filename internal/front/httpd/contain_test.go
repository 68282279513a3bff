package httpd

import (
	"context"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"parley/internal/base/panics"
)

func TestPanicOfAHandler(t *testing.T) {
	recorder := panics.NewRecorder(slog.New(slog.DiscardHandler))
	handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Disposition", "attachment")
		switch r.URL.Path {
		case "/abort":
			panic(http.ErrAbortHandler)
		case "/flushed":
			_, _ = io.WriteString(w, "the first row")
			_ = http.NewResponseController(w).Flush()
		case "/buffered":
			_, _ = io.WriteString(w, "the first row")
		}
		panic("a secret")
	})
	server := httptest.NewUnstartedServer(ContainPanics(ShallowStreams("/stream", handler)))
	server.Config.BaseContext = func(net.Listener) context.Context { return panics.NewContext(t.Context(), recorder) }
	server.Config.SetKeepAlivesEnabled(false) // or the client would repeat an aborted request
	server.Start()
	defer server.Close()
	get := func(path string) (status int, header http.Header, body []byte, err error) {
		response, err := server.Client().Get(server.URL + path)
		if err != nil {
			return 0, nil, nil, err
		}
		defer response.Body.Close()
		body, err = io.ReadAll(response.Body)
		return response.StatusCode, response.Header, body, err
	}

	for _, path := range []string{"/plain", "/stream"} {
		status, header, body, err := get(path)
		if err != nil || status != http.StatusInternalServerError || header.Get("Content-Disposition") != "" ||
			!strings.Contains(string(body), `"code":"internal"`) || strings.Contains(string(body), "secret") {
			t.Errorf("%s: %d %v %s, %v", path, status, header, body, err)
		}
	}
	for _, path := range []string{"/flushed", "/buffered", "/abort"} {
		if _, _, body, err := get(path); err == nil {
			t.Errorf("%s: %q looks complete", path, body)
		}
	}
	if got := recorder.Records()[panics.Place{Kind: panics.Request}].Count; got != 4 {
		t.Errorf("%d panics were counted, want all but the abort", got)
	}
}
