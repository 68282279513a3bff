package notify

import (
	"maps"
	"net/http"
	"time"

	"parley/internal/base/panics"
)

// reuseTokenFor is how long one VAPID token (RFC 8292) is sent. It is valid for 12 hours, and Apple asks for at most
// one new token an hour.
const reuseTokenFor = 2 * time.Hour

// tokenScope is what a VAPID token is valid for: one push service and one key of the pool.
type tokenScope struct{ origin, publicKey string }

type vapidToken struct {
	authorization string
	signed        time.Time
}

// tokenCache keeps the VAPID tokens that are in use. The zero value is ready.
type tokenCache struct {
	mu     panics.Mutex
	tokens map[tokenScope]vapidToken
}

// reuse returns the Authorization header that is in use for a scope. If there is none, fresh becomes that header.
func (c *tokenCache) reuse(scope tokenScope, fresh string, now time.Time) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	tooOld := func(_ tokenScope, t vapidToken) bool { return now.Sub(t.signed) >= reuseTokenFor }
	if token, ok := c.tokens[scope]; ok && !tooOld(scope, token) {
		return token.authorization
	}
	if c.tokens == nil {
		c.tokens = map[tokenScope]vapidToken{}
	}
	maps.DeleteFunc(c.tokens, tooOld)
	c.tokens[scope] = vapidToken{fresh, now}
	return fresh
}

// serviceClient sends the requests of the Web Push library, which signs a new token for each. It puts the cached
// token in that place, and follows no redirection.
type serviceClient struct {
	transport http.RoundTripper
	tokens    *tokenCache
	publicKey string
}

// Do implements webpush.HTTPClient.
func (c serviceClient) Do(r *http.Request) (*http.Response, error) {
	scope := tokenScope{r.URL.Scheme + "://" + r.URL.Host, c.publicKey}
	r.Header.Set("Authorization", c.tokens.reuse(scope, r.Header.Get("Authorization"), time.Now()))
	client := http.Client{
		Transport:     c.transport,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	return client.Do(r)
}
