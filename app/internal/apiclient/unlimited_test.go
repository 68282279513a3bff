package apiclient

import (
	"context"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
)

// clientOfNodes returns a client with a test server for each handler.
func clientOfNodes(t *testing.T, nodes ...http.HandlerFunc) *Client {
	t.Helper()
	var urls []string
	var ca []byte
	for _, handler := range nodes {
		node := httptest.NewTLSServer(handler)
		t.Cleanup(node.Close)
		urls = append(urls, node.URL)
		ca = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: node.Certificate().Raw}) // all have the same
	}
	dir := t.TempDir()
	token := filepath.Join(dir, "admin.token")
	err := errors.Join(os.WriteFile(token, []byte("parley_token"), 0o600),
		os.WriteFile(filepath.Join(dir, "ca.pem"), ca, 0o600))
	if err != nil {
		t.Fatal(err)
	}
	c, err := New(Options{Server: urls[0], Credentials: token})
	if err != nil {
		t.Fatal(err)
	}
	c.urls = urls
	return c
}

func (c *Client) allowSilence(limit time.Duration) { c.unlimited.Transport.(*watchful).limit = limit }

func rebuild() Request {
	return Request{Method: http.MethodPost, Path: []string{"projections", "history", "rebuild"}, Unlimited: true}
}

// longCalls are the ways to send a request without a time limit.
var longCalls = map[string]func(context.Context, *Client) error{
	"unlimited": func(ctx context.Context, c *Client) error { return c.Do(ctx, rebuild(), new(any)) },
	"slow read": func(ctx context.Context, c *Client) error {
		return c.Do(ctx, Request{Method: http.MethodGet, Path: []string{"activity"}, Slow: true}, new(any))
	},
	"stream": func(ctx context.Context, c *Client) error {
		return c.Stream(ctx, Get(nil, "backup"), Each(func(any) error { return nil }))
	},
	"download": func(ctx context.Context, c *Client) error { return c.Download(ctx, Get(nil, "case"), io.Discard) },
}

func TestUnlimitedRequestOutlastsTheTimeouts(t *testing.T) {
	const timeout = time.Millisecond
	c := clientOfNodes(t, func(w http.ResponseWriter, _ *http.Request) {
		time.Sleep(100 * timeout)
		fmt.Fprint(w, "{}")
	})
	for _, h := range []*http.Client{c.http, c.slow} {
		h.Transport.(*http.Transport).ResponseHeaderTimeout = timeout
	}
	for name, call := range longCalls {
		if err := call(t.Context(), c); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// hangsAfter is a node that sends the start of an answer, if there is one, and answers no probe.
func hangsAfter(start string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if start != "" && strings.HasPrefix(r.URL.Path, adminapi.Prefix) {
			fmt.Fprint(w, start)
			w.(http.Flusher).Flush()
		}
		<-r.Context().Done()
	}
}

func TestNodeThatHangsIsUnavailable(t *testing.T) {
	for _, start := range []string{"", `{"half":`} {
		for name, call := range longCalls {
			t.Run(name+start, func(t *testing.T) {
				t.Parallel()
				c := clientOfNodes(t, hangsAfter(start))
				c.allowSilence(300 * time.Millisecond)
				ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
				defer cancel()
				err := call(ctx, c)
				if text := fmt.Sprint(err); !errors.Is(err, ErrUnavailable) ||
					!strings.Contains(text, "no sign of life for 300ms") || !strings.Contains(text, "--server") {
					t.Error(err)
				}
			})
		}
	}
}

func TestNextNodeIsAskedAfterOneThatHangs(t *testing.T) {
	t.Parallel()
	c := clientOfNodes(t, hangsAfter(""), func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "{}") })
	c.allowSilence(3 * time.Second)
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	if err := longCalls["stream"](ctx, c); err != nil {
		t.Error(err)
	}
}

// The node works for longer than the limit, before its headers and within its body. It refuses the probes.
func TestSignsOfLifeKeepARequestGoing(t *testing.T) {
	t.Parallel()
	probes := make(chan struct{}, 100)
	c := clientOfNodes(t, func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.URL.Path, adminapi.Prefix) {
			if r.Header.Get("Authorization") != "" {
				t.Error("a probe has the credential")
			}
			probes <- struct{}{}
			http.NotFound(w, r)
			return
		}
		for _, part := range []string{"{", "}"} {
			for range silentRounds + 1 {
				select {
				case <-probes:
				case <-r.Context().Done():
					return
				}
			}
			fmt.Fprint(w, part)
			w.(http.Flusher).Flush()
		}
	})
	c.allowSilence(3 * time.Second)
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	if err := longCalls["unlimited"](ctx, c); err != nil {
		t.Error(err)
	}
}

func TestKeptAliveRequest(t *testing.T) {
	const status = `{"offset":7}`
	streams := func(lines string) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			if !r.URL.Query().Has(adminapi.KeepAliveParam) {
				w.WriteHeader(http.StatusGatewayTimeout) // as a proxy does with an idle request
			}
			fmt.Fprint(w, lines)
		}
	}
	for name, c := range map[string]struct {
		node http.HandlerFunc
		want string
	}{
		"result":  {streams("\n\n" + status + "\n"), "7 <nil>"},
		"problem": {streams("\n" + `{"problem":{"detail":"the disk is full"}}` + "\n"), "0 the disk is full"},
		"cut off": {streams("\n\n"), "0 the answer ended without a result"},
	} {
		r := rebuild()
		r.KeepAlive = true
		var out adminapi.ProjectionStatus
		err := clientOfNodes(t, c.node).Do(t.Context(), r, &out)
		if got := fmt.Sprintf("%d %v", out.Offset, err); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
