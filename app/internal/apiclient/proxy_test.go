package apiclient

import (
	"errors"
	"net/http"
	"path"
	"strings"
	"testing"

	"parley/internal/admin/objects"
)

// decoding is a proxy that decodes and cleans paths, as nginx does with a slash after proxy_pass. Like some others, it
// takes a backslash for a slash.
func decoding(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.URL.Path, r.URL.RawPath = path.Clean(strings.ReplaceAll(r.URL.Path, `\`, "/")), ""
		next.ServeHTTP(w, r)
	})
}

func TestNamesThatProxiesRewrite(t *testing.T) {
	s := newSite(t)
	proxied := s.client(s.serve(decoding(s.api)))
	names := []string{"2026/14", "a//b/", "a/../b", ".", "..", "-", "100%", "%2F", `EMEA\Sales`, "a?b#c;d", "/"}
	for _, name := range names {
		create := Request{Method: "POST", Path: []string{"categories"}, Body: map[string]string{"name": name}}
		if err := proxied.Do(t.Context(), create, nil); err != nil {
			t.Fatalf("%q: %v", name, err)
		}
		var got objects.Category
		if err := proxied.Do(t.Context(), Get(nil, "categories", name), &got); err != nil || got.Category != name {
			t.Errorf("%q: %q, %v", name, got.Category, err)
		}
	}
}

func TestProxyWithoutNodeIsUnavailable(t *testing.T) {
	s := newSite(t)
	for _, status := range []int{502, 503, 504} {
		proxy := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "<html>", status) })
		err := s.client(s.serve(proxy)).Do(t.Context(), getPool, nil)
		if !errors.Is(err, errNotNow) || !strings.Contains(err.Error(), "proxy") {
			t.Errorf("%d: %v", status, err)
		}
	}
}
