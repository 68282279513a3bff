package signin

import (
	"context"
	"net/http"
)

// ownAddress is the key in the context of requests that have come to the address of administrators.
type ownAddress struct{}

// PublicURL returns where a sign-in through the provider begins and ends; empty: at the address of the request. A cookie of the public
// address would not reach that of administrators.
func (s *Service) PublicURL(r *http.Request) string {
	if r.Context().Value(ownAddress{}) != nil {
		return ""
	}
	return s.cfg.PublicURL
}

// AtConsoleAddress marks a request as one that has come to the address of administrators.
func AtConsoleAddress(r *http.Request) *http.Request {
	return r.WithContext(context.WithValue(r.Context(), ownAddress{}, true))
}
