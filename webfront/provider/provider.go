// Package provider lets users sign in through another service with OpenID Connect. It uses the authorization code flow
// with PKCE and the parameters state and nonce. The package obtains the user's address from that service, and says
// whether the service vouches for it; the caller checks whether there is an account with this address.
//
// A node keeps nothing between the beginning and the end of a sign-in: the browser keeps the state of the sign-in (the
// type Attempt) in a cookie. So any node can finish a sign-in that another node has begun.
package provider

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"parley/internal/base/jobs"
	"parley/internal/base/panics"
	"parley/internal/front/answer"
	"parley/projections/chat"
)

// Config of a provider.
type Config struct {
	Name     string // for users
	Issuer   string
	ClientID string
	Secret   func() (string, error) // returns the present secret of the client, empty if it has none
	Claim    string                 // that has the address of the user
	Trusted  bool                   // the claim counts although the service does not say that it has verified it
	Scopes   []string
	Client   *http.Client
	Logger   *slog.Logger

	SecondFactorACR []string // values of the claim acr that mean a second factor

	ACRValues  []string // that each sign-in asks for
	AskConsent bool     // some providers give a refresh token only after they have asked the user
	Lifetimes  Lifetimes

	GroupsClaim string // the claim with a person's groups; empty: groups do not come from the provider
}

const (
	within   = 10 * time.Second // for each answer of the provider
	discover = time.Hour        // between two looks at the provider's settings
	calm     = time.Minute      // between two probes of a provider whose state has lasted

	credentialsRetry = 5 // probes between two tries of credentials that have failed
)

// Provider is a service through which users sign in.
type Provider struct {
	cfg Config

	mu    panics.Mutex
	found *oidc.Provider
	until time.Time
	err   error // of the last probe
	asked bool  // a probe has ended

	credentialsErr error  // of the last use of the client's secret
	callback       string // of the last sign-in
	renewalErr     error  // of the last renewal
	renewedAt      time.Time
	acceptedStyle  atomic.Int64 // the oauth2.AuthStyle in which the provider has last accepted the client's secret

	withholdsAuthTime atomic.Bool
	groupsFailures    groupsFailures
}

// New returns a provider, without contacting it.
func New(c Config) *Provider { return &Provider{cfg: c} }

// Name returns what users call the provider.
func (p *Provider) Name() string { return p.cfg.Name }

// Issuer returns the provider's address.
func (p *Provider) Issuer() string { return p.cfg.Issuer }

// Claim returns the name of the claim that has the address of an account.
func (p *Provider) Claim() string { return p.cfg.Claim }

// Attempt is a sign-in that has begun. Only the browser has it.
type Attempt struct {
	State    string `json:"s"`
	Nonce    string `json:"n"`
	Verifier string `json:"v"`           // of PKCE
	Fresh    bool   `json:"f,omitempty"` // it comes from BeginFresh
}

// Begin returns the address of the provider's page. The provider sends the user back to callback.
func (p *Provider) Begin(ctx context.Context, callback string) (to string, a Attempt, err error) {
	return p.begin(ctx, callback, false)
}

// BeginFresh is Begin, and asks the provider to authenticate the user even if they have a session there. With max_age,
// the provider must also say when it did (OpenID Connect Core, section 3.1.2.1).
func (p *Provider) BeginFresh(ctx context.Context, callback string) (to string, a Attempt, err error) {
	return p.begin(ctx, callback, true)
}

func (p *Provider) begin(ctx context.Context, callback string, fresh bool) (to string, a Attempt, err error) {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	found, err := p.discover(ctx)
	if err != nil {
		return "", a, p.failed(err, "%s does not answer: try again later", p.cfg.Name)
	}
	a = Attempt{State: rand.Text(), Nonce: rand.Text(), Verifier: oauth2.GenerateVerifier(), Fresh: fresh}
	options := []oauth2.AuthCodeOption{oidc.Nonce(a.Nonce), oauth2.S256ChallengeOption(a.Verifier)}
	for name, values := range p.parameters(fresh) {
		options = append(options, oauth2.SetAuthURLParam(name, strings.Join(values, " ")))
	}
	return p.client(found, callback, "").AuthCodeURL(a.State, options...), a, nil
}

// parameters returns what a sign-in asks of the provider, besides the code flow itself.
func (p *Provider) parameters(fresh bool) url.Values {
	parameters, isGoogle := url.Values{}, p.cfg.Issuer == googleIssuer
	if fresh && !isGoogle { // Google never authenticates a user again
		parameters.Add("prompt", "login")
	}
	if fresh {
		parameters.Set("max_age", "0")
	}
	if offline := slices.Index(p.cfg.Scopes, oidc.ScopeOfflineAccess); isGoogle && offline >= 0 {
		parameters["scope"] = slices.Delete(slices.Clone(p.cfg.Scopes), offline, offline+1)
		parameters.Set("access_type", "offline") // Google's word for that scope
		parameters.Add("prompt", "consent")
	} else if p.cfg.AskConsent {
		parameters.Add("prompt", "consent")
	}
	if len(p.cfg.ACRValues) > 0 {
		parameters["acr_values"] = p.cfg.ACRValues
	}
	return parameters
}

// Finish returns who has signed in. got is the query with which the provider has sent the user back to callback.
func (p *Provider) Finish(ctx context.Context, a Attempt, callback string, got url.Values) (who Person, err error) {
	if a.State == "" || subtle.ConstantTimeCompare([]byte(a.State), []byte(got.Get("state"))) != 1 {
		return who, refuse("this sign-in began in another browser, or too long ago: sign in again")
	}
	if got.Get("error") != "" {
		return who, p.explainRefusal(got.Get("error"), got.Get("error_description"))
	}
	ctx, cancel := context.WithTimeout(oidc.ClientContext(ctx, p.cfg.Client), 3*within)
	defer cancel()
	found, err := p.discover(ctx)
	if err != nil {
		return who, p.failed(err, "%s does not answer: try again later", p.cfg.Name)
	}
	token, err := p.exchange(ctx, callback, got.Get("code"), a.Verifier)
	if err != nil {
		return who, err
	}
	claims, sent, err := p.claims(ctx, found, token, a.Nonce)
	if err != nil {
		return who, p.failed(err, "the answer of %s is not valid: ask an administrator", p.cfg.Name)
	}
	who = p.person(claims)
	who.SecondFactor = claims.secondFactor(p.cfg.SecondFactorACR)
	who.Fresh = claims.fresh(time.Now())
	who.NeverFresh = claims["auth_time"] == nil && !promisesAuthTime(found)
	p.withholdsAuthTime.Store(claims["auth_time"] == nil && !who.NeverFresh && (a.Fresh || p.withholdsAuthTime.Load()))
	who.Session, who.RefreshToken = sessionHash(claims.text("sid")), refreshTokenOf(token)
	if p.cfg.Claim == "email" && claims.deny() {
		return who, p.Unverified(who)
	}
	if who.Address == "" {
		return who, p.failed(fmt.Errorf("the answer has no claim %q (oidc.claim)", p.cfg.Claim), "%s does not send your address: ask an administrator", p.cfg.Name)
	}
	if who.Groups, err = p.groupsOf(ctx, found, token, who.Subject, sent); err != nil {
		return Person{}, p.failed(err, "%s does not answer the request for your groups: try again later", p.cfg.Name)
	}
	return who, nil
}

// explainRefusal returns what a user is told whom the provider has sent back with an error. Providers also answer
// access_denied to somebody who is not assigned to the application, and say so only in the description.
func (p *Provider) explainRefusal(code, description string) error {
	cause := fmt.Errorf("%.100s: %.500s", code, description)
	switch {
	case code != "access_denied":
		return p.failed(cause, "%s refuses the sign-in (%.100s): ask an administrator", p.cfg.Name, code)
	case description == "":
		return p.failed(cause, "the sign-in was cancelled")
	}
	return p.failed(cause, "%s has not signed you in: %.300s", p.cfg.Name, description)
}

// exchange returns the tokens for the code with which a user has come back. Its errors are for that user.
func (p *Provider) exchange(ctx context.Context, callback, code, verifier string) (*oauth2.Token, error) {
	p.mu.Lock()
	p.callback = callback
	p.mu.Unlock()
	token, err := p.askForToken(ctx, callback, func(c *oauth2.Config) (*oauth2.Token, error) {
		return c.Exchange(ctx, code, oauth2.VerifierOption(verifier))
	})
	switch {
	case errors.Is(err, errClient):
		return nil, p.failed(err, "%s does not accept this server's client secret: ask an administrator", p.cfg.Name)
	case errors.Is(err, ErrRefused), isClientError(err):
		return nil, p.failed(err,
			"%s does not accept this sign-in: sign in again. If that does not help, ask an administrator", p.cfg.Name)
	case err != nil:
		return nil, p.failed(err, "%s does not answer: try again later", p.cfg.Name)
	}
	return token, nil
}

// Unverified returns the refusal for a person whose address the provider does not vouch for.
func (p *Provider) Unverified(who Person) error {
	return p.failed(fmt.Errorf("the service does not vouch for %q in the claim %q: the claim email needs email_verified or xms_edov, from Google also hd, and other claims do not count for guests. "+
		"If the service says nothing of it and users cannot change the claim, set oidc.trust_claim", who.Address, p.cfg.Claim), "%s has not verified your address", p.cfg.Name)
}

// answers are the claims about a person, by the kind of answer that has carried them. nil: there was no such answer.
type answers struct{ idToken, userInfo claims }

// claims returns what the provider says about the user, together and by answer. If the ID token lacks the address, or
// does not say whether it is verified, the provider is asked for more.
func (p *Provider) claims(ctx context.Context, found *oidc.Provider, token *oauth2.Token, nonce string,
) (all claims, sent answers, err error) {
	raw, ok := token.Extra("id_token").(string)
	if !ok {
		return nil, sent, errors.New("the answer has no ID token")
	}
	id, err := verify(ctx, p, found, raw, (*oidc.IDTokenVerifier).Verify)
	if err != nil {
		return nil, sent, err
	}
	if subtle.ConstantTimeCompare([]byte(id.Nonce), []byte(nonce)) != 1 {
		return nil, sent, errors.New("the ID token belongs to another sign-in")
	}
	if id.Subject == "" {
		return nil, sent, errors.New("the ID token has no subject")
	}
	if err := id.Claims(&sent.idToken); err != nil {
		return nil, sent, err
	}
	all = maps.Clone(sent.idToken)
	if all[p.cfg.Claim] != nil && (p.trusts(all) || all.confirm() || all.deny()) || found.UserInfoEndpoint() == "" {
		return all, sent, nil
	}
	if sent.userInfo, err = userInfo(ctx, found, token, id.Subject); err != nil {
		return nil, sent, err
	}
	all.add(maps.Clone(sent.userInfo))
	return all, sent, nil
}

// clockLeeway is how long after its expiry a token still counts. Clocks differ, and after max_age=0 Entra ID issues an
// ID token that expires at once.
const clockLeeway = 2 * time.Minute

// verify checks all tokens of the provider, each with the library's method for its type. The library has no leeway for
// exp, so an expired token is checked again at an earlier time. To begin with that time would shorten the leeway for
// nbf, which a provider with a fast clock needs.
func verify[Token any](ctx context.Context, p *Provider, found *oidc.Provider, raw string,
	method func(*oidc.IDTokenVerifier, context.Context, string) (Token, error),
) (Token, error) {
	token, err := method(found.Verifier(&oidc.Config{ClientID: p.cfg.ClientID}), ctx, raw)
	if _, expired := errors.AsType[*oidc.TokenExpiredError](err); !expired {
		return token, err
	}
	earlier := func() time.Time { return time.Now().Add(-clockLeeway) }
	return method(found.Verifier(&oidc.Config{ClientID: p.cfg.ClientID, Now: earlier}), ctx, raw)
}

// userInfo returns the claims of the userinfo endpoint, which must be about a subject.
func userInfo(ctx context.Context, found *oidc.Provider, token *oauth2.Token, subject string) (c claims, err error) {
	info, err := found.UserInfo(ctx, oauth2.StaticTokenSource(token))
	if err != nil {
		return nil, err
	}
	if info.Subject != subject {
		return nil, fmt.Errorf("the answer is about the user %q instead of %q", info.Subject, subject)
	}
	err = info.Claims(&c)
	return c, err
}

func (p *Provider) client(found *oidc.Provider, callback, secret string) *oauth2.Config {
	return &oauth2.Config{ClientID: p.cfg.ClientID, ClientSecret: secret, Endpoint: found.Endpoint(), RedirectURL: callback, Scopes: p.cfg.Scopes}
}

// Job asks the provider for its settings regularly; the longer it has answered, or has not, the less often. While it
// does not answer, Err says why, and Begin refuses users instead of sending them to a page that does not load.
func (p *Provider) Job(every time.Duration) jobs.Job {
	var retried, next time.Time
	changed := time.Now()
	run := func(ctx context.Context) error {
		if time.Now().Before(next) {
			return jobs.ErrNotDue
		}
		if p.CredentialsErr() != nil && time.Since(retried) >= credentialsRetry*every {
			p.retryCredentials(ctx)
			retried = time.Now()
		}
		if p.probe(ctx) || p.CredentialsErr() != nil {
			changed = time.Now()
		}
		next = time.Now().Add(min(time.Since(changed)/10, calm))
		return nil
	}
	return jobs.Job{Name: "sign-in-service", Does: "checks that the single sign-on provider answers",
		Every: every, Run: run, Problem: p.Err, Check: "sign-in-service"}
}

// probe asks the provider for its settings, and reports whether the provider has begun or ceased to answer.
func (p *Provider) probe(ctx context.Context) (changed bool) {
	limited, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	_, err := oidc.NewProvider(oidc.ClientContext(limited, p.cfg.Client), p.cfg.Issuer)
	if ctx.Err() != nil {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	changed = (err == nil) != (p.err == nil)
	p.asked, p.err = true, nil
	if err != nil {
		p.found, p.err = nil, fmt.Errorf("%.200s", err) // the library's text includes the whole page of a web server
	}
	return changed
}

// Asked reports whether the Job has a result.
func (p *Provider) Asked() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.asked
}

// Err returns why the provider did not answer when the Job asked last, or nil.
func (p *Provider) Err() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.err
}

// discover reads the provider's settings from time to time.
func (p *Provider) discover(ctx context.Context) (*oidc.Provider, error) {
	p.mu.Lock()
	found, now := p.found, time.Now()
	if now.After(p.until) {
		found = nil
	}
	p.mu.Unlock()
	if found != nil {
		return found, nil
	}
	found, err := oidc.NewProvider(oidc.ClientContext(ctx, p.cfg.Client), p.cfg.Issuer)
	if err != nil {
		return nil, err
	}
	p.mu.Lock()
	p.found, p.until = found, now.Add(discover)
	p.mu.Unlock()
	return found, nil
}

// failed tells the cause to the administrator, and the rest to the user.
func (p *Provider) failed(cause error, format string, args ...any) error {
	p.cfg.Logger.Warn("a user could not sign in through the OpenID Connect service", slog.String("issuer", p.cfg.Issuer), slog.String("error", cause.Error()))
	return refuse(format, args...)
}

func refuse(format string, args ...any) error {
	return chat.Refuse(answer.CodeUnauthenticated, format, args...)
}
