package apiclient

import (
	"errors"
	"net/http"
	"path"
	"strings"
	"testing"

	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/projections/chat"
)

// decoding is a proxy that decodes and cleans paths, as nginx does with a slash after proxy_pass. Like some others, it
// takes a backslash for a slash.
func decoding(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.URL.Path, r.URL.RawPath = path.Clean(strings.ReplaceAll(r.URL.Path, `\`, "/")), ""
		next.ServeHTTP(w, r)
	})
}

// before04 refuses the parameter for names, as nodes before version 0.4 do.
func before04(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Has("in_path") {
			const text = `GET /categories/{category} has no parameter "in_path"`
			answer.WriteProblem(w, chat.Refuse(chat.CodeInvalid, text))
			return
		}
		next.ServeHTTP(w, r)
	})
}

func TestNamesThatProxiesRewrite(t *testing.T) {
	s := newSite(t)
	proxied, older := s.client(s.serve(decoding(s.api))), s.client(s.serve(before04(s.api)))
	names := []string{"2026/14", "a//b/", "a/../b", ".", "..", "-", "100%", "%2F", `EMEA\Sales`, "a?b#c;d", "/"}
	for _, name := range names {
		create := Request{Method: "POST", Path: []string{"categories"}, Body: map[string]string{"name": name}}
		if err := proxied.Do(t.Context(), create, nil); err != nil {
			t.Fatalf("%q: %v", name, err)
		}
		clients := []*Client{proxied, older}
		if name == "/" { // no route of an older node matches it
			clients = clients[:1]
		}
		for i, c := range clients {
			var got objects.Category
			if err := c.Do(t.Context(), Get(nil, "categories", name), &got); err != nil || got.Category != name {
				t.Errorf("client %d, %q: %q, %v", i, name, got.Category, err)
			}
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
