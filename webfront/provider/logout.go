package provider

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
)

// logoutTokenLife limits the age of a logout token, whatever its own expiry. The pool recognises a replay for longer.
const logoutTokenLife = time.Hour

// Logout is a back-channel logout (OpenID Connect Back-Channel Logout 1.0). It has a subject, a session, or both.
type Logout struct {
	ID      string // of the token
	Subject string
	Session string // as in Person
}

// ErrUnchecked says that a logout token may be valid.
var ErrUnchecked = errors.New("the provider's keys cannot be read")

// CheckLogout returns the content of a logout token that the provider has made for this pool.
func (p *Provider) CheckLogout(ctx context.Context, token string) (Logout, error) {
	ctx, cancel := context.WithTimeout(oidc.ClientContext(ctx, p.cfg.Client), 2*within)
	defer cancel()
	found, err := p.discover(ctx)
	if err != nil {
		return Logout{}, fmt.Errorf("%w: %w", ErrUnchecked, shortened{err})
	}
	checked, err := verify(ctx, p, found, token, (*oidc.IDTokenVerifier).VerifyLogout)
	if err != nil && strings.HasPrefix(err.Error(), "failed to verify signature: fetching keys") { // it has no type
		return Logout{}, fmt.Errorf("%w: %w", ErrUnchecked, shortened{err})
	}
	if err != nil {
		return Logout{}, shortened{err} // the library quotes parts of the token
	}
	if time.Since(checked.IssuedAt).Abs() > logoutTokenLife {
		return Logout{}, fmt.Errorf("the logout token was issued at %s", checked.IssuedAt.UTC().Format(time.RFC3339))
	}
	return Logout{ID: checked.TokenID, Subject: checked.Subject, Session: sessionHash(checked.SessionID)}, nil
}

// sessionHash stands for the id of a session at the provider, which some providers treat as a secret.
func sessionHash(id string) string {
	if id == "" {
		return ""
	}
	sum := sha256.Sum256([]byte(id))
	return hex.EncodeToString(sum[:12])
}
