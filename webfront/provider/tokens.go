package provider

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

// Lifetimes say how long a sign-in relies on the provider's word. A zero field has its value of DefaultLifetimes.
type Lifetimes struct {
	RenewEvery     time.Duration
	OutageGrace    time.Duration // for which a sign-in outlasts failed renewals
	WithoutRenewal time.Duration // of a sign-in for which the provider gives no refresh token
}

// DefaultLifetimes end a leaver's sign-in within the hour, or without refresh tokens within a day.
var DefaultLifetimes = Lifetimes{
	RenewEvery: 45 * time.Minute, OutageGrace: 12 * time.Hour, WithoutRenewal: 24 * time.Hour,
}

// Lease returns how long a sign-in lasts after the provider has confirmed it. That is half a grace period longer than
// needed, so that most renewals need not extend it.
func (l Lifetimes) Lease() time.Duration { return l.RenewEvery + l.OutageGrace + l.OutageGrace/2 }

// NeedsExtension reports whether a sign-in with some time left would end too early in an outage that begins before its
// next renewal.
func (l Lifetimes) NeedsExtension(left time.Duration) bool { return left < l.RenewEvery+l.OutageGrace }

// Lifetimes returns those of the provider's sign-ins.
func (p *Provider) Lifetimes() Lifetimes {
	return Lifetimes{
		RenewEvery:     cmp.Or(p.cfg.Lifetimes.RenewEvery, DefaultLifetimes.RenewEvery),
		OutageGrace:    cmp.Or(p.cfg.Lifetimes.OutageGrace, DefaultLifetimes.OutageGrace),
		WithoutRenewal: cmp.Or(p.cfg.Lifetimes.WithoutRenewal, DefaultLifetimes.WithoutRenewal),
	}
}

// RefreshToken lets the pool ask whether a user may still sign in.
type RefreshToken struct {
	Value   string // empty: the provider has given none
	Seconds uint64 // until it expires; 0: the provider does not say
}

func refreshTokenOf(token *oauth2.Token) RefreshToken {
	seconds, _ := token.Extra("refresh_expires_in").(float64) // Keycloak's, which ends an idle session after this time
	if seconds == 0 {
		seconds, _ = token.Extra("refresh_token_expires_in").(float64) // that of AD FS
	}
	return RefreshToken{Value: token.RefreshToken, Seconds: uint64(max(seconds, 0))}
}

// ErrRefused says that the provider no longer accepts a code or a refresh token.
var ErrRefused = errors.New("the provider refuses the token")

// errClient says that the provider does not accept the pool itself, so its answer says nothing about the user.
var errClient = errors.New("the provider refuses the pool's client id or secret")

func (p *Provider) refresh(ctx context.Context, token string) (*oauth2.Token, error) {
	ctx, cancel := context.WithTimeout(oidc.ClientContext(ctx, p.cfg.Client), 3*within)
	defer cancel()
	if err := p.pauseErr(); err != nil {
		return nil, err
	}
	answer, err := p.askForToken(ctx, "", func(c *oauth2.Config) (*oauth2.Token, error) {
		return c.TokenSource(ctx, &oauth2.Token{RefreshToken: token}).Token()
	})
	p.mu.Lock()
	p.renewalErr, p.renewedAt = err, time.Now()
	p.mu.Unlock()
	return answer, err
}

// entraHosts are those of Entra ID. Its refresh tokens stay valid after their use (Microsoft, "Refresh tokens in the
// Microsoft identity platform").
var entraHosts = []string{"login.microsoftonline.com", "login.microsoftonline.us"}

// KeepsUsedTokens reports whether a refresh token is known to stay valid when the provider has answered with a new one.
func (p *Provider) KeepsUsedTokens() bool {
	issuer, err := url.Parse(p.cfg.Issuer)
	return err == nil && slices.Contains(entraHosts, issuer.Host)
}

// askForToken sends a request to the token endpoint. Providers want the client's secret either in a header or in the
// form. The library's own detection would report the error of the wrong way, which hides that of the right one.
func (p *Provider) askForToken(
	ctx context.Context, callback string, request func(*oauth2.Config) (*oauth2.Token, error),
) (*oauth2.Token, error) {
	found, err := p.discover(ctx)
	if err != nil {
		return nil, err
	}
	secret, err := p.cfg.Secret()
	if err != nil {
		p.noteCredentials(err)
		return nil, fmt.Errorf("%w: %w", errClient, err)
	}
	styles := []oauth2.AuthStyle{oauth2.AuthStyleInHeader, oauth2.AuthStyleInParams}
	accepted := oauth2.AuthStyle(p.acceptedStyle.Load())
	if accepted == oauth2.AuthStyleInParams {
		slices.Reverse(styles)
	}
	var failure error
	for _, style := range styles {
		client := p.client(found, callback, secret)
		client.Endpoint.AuthStyle = style
		token, err := request(client)
		switch code := errorCode(err); {
		case err == nil || slices.Contains(refusalsOfUsers, code): // the provider has accepted the client
			p.acceptedStyle.Store(int64(style))
			p.noteCredentials(nil)
			return token, classify(err)
		case code == "" && accepted == oauth2.AuthStyleAutoDetect && isClientError(err) && failure == nil:
			failure = classify(err) // some providers refuse the wrong way without an error code
		case code == "", style == accepted && !errors.Is(classify(err), errClient):
			return nil, classify(err)
		case !errors.Is(failure, errClient):
			failure = classify(err)
		}
	}
	if errors.Is(failure, errClient) {
		p.noteCredentials(failure)
	}
	return nil, failure
}

// isClientError reports whether the token endpoint has answered with a status from 400 to 403.
func isClientError(err error) bool {
	answer, answered := errors.AsType[*oauth2.RetrieveError](err)
	return answered && answer.Response.StatusCode >= http.StatusBadRequest &&
		answer.Response.StatusCode <= http.StatusForbidden
}

// refusalsOfUsers and refusalsOfClients are the error codes that are about a user's token, and about the pool itself.
var (
	refusalsOfUsers   = []string{"invalid_grant", "access_denied", "interaction_required", "login_required"}
	refusalsOfClients = []string{"invalid_client", "unauthorized_client", "unsupported_grant_type"}
)

// errorCode returns the code with which the provider has refused a request (RFC 6749 section 5.2). It is empty if the
// provider has failed instead.
func errorCode(err error) string {
	answer, answered := errors.AsType[*oauth2.RetrieveError](err)
	switch {
	case !answered || answer.Response.StatusCode >= http.StatusInternalServerError,
		answer.Response.StatusCode == http.StatusTooManyRequests,
		answer.ErrorCode == "temporarily_unavailable", answer.ErrorCode == "server_error":
		return ""
	case answer.Response.StatusCode == http.StatusUnauthorized && answer.ErrorCode != "invalid_grant":
		return "invalid_client" // Auth0 calls it access_denied
	case answer.Response.StatusCode == http.StatusBadRequest,
		slices.Contains(refusalsOfUsers, answer.ErrorCode), slices.Contains(refusalsOfClients, answer.ErrorCode):
		return answer.ErrorCode
	}
	return "" // such as that of a gateway in front of the provider
}

// classify adds errClient or ErrRefused to an error of the token endpoint. A code that it does not know is a refusal.
func classify(err error) error {
	if err == nil {
		return nil
	}
	switch code := errorCode(err); {
	case code == "":
		return shortened{err}
	case slices.Contains(refusalsOfClients, code):
		return fmt.Errorf("%w: %w", errClient, shortened{err})
	}
	return fmt.Errorf("%w: %w", ErrRefused, shortened{err})
}

// shortened is an error of the library, whose text can include the whole page of a web server.
type shortened struct{ cause error }

func (s shortened) Error() string { return fmt.Sprintf("%.300s", s.cause) }

func (s shortened) Unwrap() error { return s.cause }

func (p *Provider) noteCredentials(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.credentialsErr = err
}

// CredentialsErr returns why the pool's own credentials have failed at their last use, or nil.
func (p *Provider) CredentialsErr() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.credentialsErr
}

// RenewalErr returns why the provider has not answered this node's last renewal, if that was lately. Otherwise nil.
func (p *Provider) RenewalErr() error {
	const lately = 10 * time.Minute
	p.mu.Lock()
	defer p.mu.Unlock()
	if errors.Is(p.renewalErr, ErrRefused) || errors.Is(p.renewalErr, errClient) || time.Since(p.renewedAt) > lately {
		return nil
	}
	return p.renewalErr
}

// retryCredentials learns whether failed credentials work again, on a node at which nobody signs in. It sends a code
// that the provider has never issued.
func (p *Provider) retryCredentials(ctx context.Context) {
	ctx, cancel := context.WithTimeout(oidc.ClientContext(ctx, p.cfg.Client), 2*within)
	defer cancel()
	_, err := p.askForToken(ctx, p.lastCallback(), func(c *oauth2.Config) (*oauth2.Token, error) {
		return c.Exchange(ctx, rand.Text(), oauth2.VerifierOption(oauth2.GenerateVerifier()))
	})
	if errors.Is(err, ErrRefused) {
		p.noteCredentials(nil)
	}
}

func (p *Provider) lastCallback() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.callback
}
