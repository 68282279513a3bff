package apiclient

import (
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestUnlimitedRequestOutlastsTheTimeouts(t *testing.T) {
	const timeout = time.Millisecond
	node := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		time.Sleep(100 * timeout)
		fmt.Fprint(w, "{}")
	}))
	defer node.Close()
	dir := t.TempDir()
	token := filepath.Join(dir, "admin.token")
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: node.Certificate().Raw})
	err := errors.Join(os.WriteFile(token, []byte("parley_token"), 0o600),
		os.WriteFile(filepath.Join(dir, "ca.pem"), ca, 0o600))
	if err != nil {
		t.Fatal(err)
	}
	c, err := New(Options{Server: node.URL, Credentials: token})
	if err != nil {
		t.Fatal(err)
	}
	for _, h := range []*http.Client{c.http, c.slow, c.unlimited} {
		if transport := h.Transport.(*http.Transport); transport.ResponseHeaderTimeout > 0 {
			transport.ResponseHeaderTimeout = timeout
		}
	}
	r := Request{Method: http.MethodPost, Path: []string{"projections", "history", "rebuild"}, Unlimited: true}
	if err := c.Do(t.Context(), r, nil); err != nil {
		t.Error(err)
	}
	read := Get(nil, "activity")
	read.Slow = true
	err = errors.Join(c.Do(t.Context(), read, nil), c.Download(t.Context(), Get(nil, "case"), io.Discard))
	if err != nil {
		t.Error(err)
	}
}
