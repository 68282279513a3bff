package signin

import (
	"fmt"
	"net/http"
	"net/url"
	"path"

	"parley/projections/chat"
)

const busyPage = `<!doctype html>
<html lang="en">
<meta name="viewport" content="width=device-width">
<meta name="color-scheme" content="light dark">
<title>The server is busy</title>
<p role="status">The server is busy. Trying again in %d s…</p>
</html>
`

func isOverload(refusal *chat.Refusal) bool {
	return refusal.Code == chat.CodeUnavailable && refusal.RetryAfter > 0
}

// retryLater answers a step of a single sign-on with a page that begins it again after the pause of a refusal.
func (s *Service) retryLater(w http.ResponseWriter, a *attempt, refusal *chat.Refusal) {
	query := url.Values{"to": {OwnPage(a.To)}}
	if a.Fresh {
		query.Set("fresh", "1")
	}
	start := path.Dir(s.cfg.CallbackPath) + "?" + query.Encode()
	header := w.Header()
	header.Set("Content-Type", "text/html; charset=utf-8")
	header.Set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'")
	header.Set("Referrer-Policy", "no-referrer")
	header.Set("Retry-After", fmt.Sprint(refusal.RetryAfter))
	header.Set("Refresh", fmt.Sprintf("%d; url=%s", refusal.RetryAfter, start))
	w.WriteHeader(http.StatusServiceUnavailable)
	_, _ = fmt.Fprintf(w, busyPage, refusal.RetryAfter) // the client may have gone
}
