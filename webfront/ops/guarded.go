package ops

import (
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// staleAfter is how old the last run of the checks may be. A run takes up to checkTimeout.
const staleAfter = 5 * (lookEvery + checkTimeout)

// Guarded serves /metrics, /livez and /readyz to those who send a token, as Handler does. hash is the SHA-256 of the token.
// Others are only told whether the node is alive and ready, from the last run of the monitor, so that they cannot make the
// node work.
func Guarded(metrics prometheus.Gatherer, m *Monitor, hash [sha256.Size]byte) http.Handler {
	full, brief := http.NewServeMux(), http.NewServeMux()
	addPages(full, metrics, m.checks)
	brief.Handle("GET /livez", answer(m.alive))
	brief.Handle("GET /readyz", m.Ready())
	brief.HandleFunc("GET /metrics", refuse)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " "); {
		case scheme == "":
			brief.ServeHTTP(w, r)
		case strings.EqualFold(scheme, "Bearer") && strings.TrimSpace(token) != "" && has(strings.TrimSpace(token), hash):
			full.ServeHTTP(w, r)
		default: // a monitoring system with an old token has to notice
			refuse(w, r)
		}
	})
}

// Ready returns a page that says only whether the node was ready at the last run of the checks, other than those named.
func (m *Monitor) Ready(without ...string) http.Handler {
	return answer(func(context.Context) bool { return m.ready(time.Now(), without...) })
}

// has reports whether a token has a hash. The hash may be that of a file or a line with the token, which has a line end.
func has(token string, hash [sha256.Size]byte) bool {
	found := 0
	for _, end := range []string{"", "\n", "\r\n"} {
		sum := sha256.Sum256([]byte(token + end))
		found |= subtle.ConstantTimeCompare(sum[:], hash[:])
	}
	return found == 1
}

func refuse(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("WWW-Authenticate", `Bearer realm="metrics"`)
	http.Error(w, "send the token of this page (metrics.token_sha256 in the configuration has its hash): Authorization: Bearer TOKEN", http.StatusUnauthorized)
}

// answer is a page that says yes or no.
func answer(yes func(context.Context) bool) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		w.Header().Set("X-Content-Type-Options", "nosniff")
		w.Header().Set("Cache-Control", "no-store")
		text := "ok"
		if !yes(r.Context()) {
			w.WriteHeader(http.StatusServiceUnavailable)
			text = "failed"
		}
		_, _ = io.WriteString(w, text) // who has gone needs no answer
	})
}
