// Package acme gets the certificate for browsers and SIP clients from an ACME authority (RFC 8555), and renews it.
//
// A pool has one account and one certificate, however many nodes it has. Only the leader orders. The nodes exchange their state: the
// certificate, the answers to open challenges, which may reach any of them, and when the next order may begin. They store it, so
// that neither a restart nor a new leader causes an order. It is not in the log, because auditors and backups get that.
package acme

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/pki"
	"parley/internal/base/jobs"
	"parley/internal/base/panics"
)

// Config is what a Keeper needs.
type Config struct {
	config.ACME
	File      string            // has the state
	Transport http.RoundTripper // to the authority
	Leads     func() bool       // whether this node is the one that orders
	Others    func() []Other
	Logger    *slog.Logger
}

// Keeper has the certificate of one node.
type Keeper struct {
	cfg      Config
	settings string // the authority, the names and the generation

	firstRun, shared time.Time // only Keep uses them

	saving panics.PlainMutex // locked from a change of the state until it is stored; handshakes do not wait for it

	mu      panics.Mutex
	state   state
	shown   *tls.Certificate
	from    string // the text that shown was read from
	refused error  // why the certificate of the state is not shown
	unsaved error
}

// New returns a keeper with the state that it has stored before.
func New(cfg Config) *Keeper {
	k := &Keeper{cfg: cfg, settings: cfg.Directory + " " + strings.Join(slices.Sorted(slices.Values(cfg.Names)), " ")}
	if err := k.load(); err != nil {
		cfg.Logger.Warn("the stored certificate for clients cannot be read; this node gets it from the others, or a new one", "error", err)
	}
	if cfg.Generation != 0 {
		k.settings += fmt.Sprintf(" (generation %d)", cfg.Generation)
	}
	if k.state.Generation != cfg.Generation {
		k.state.Account, k.state.Generation = nil, cfg.Generation
	}
	k.show(time.Now())
	return k
}

// show takes the certificate of the state into use, if it passes the rule for tls.public_cert. The caller has locked mu.
func (k *Keeper) show(now time.Time) {
	text := k.state.Issued.PEM
	if text == k.from {
		return
	}
	cert, err := pki.ParsePublic("the certificate from the authority", []byte(text), now)
	if k.refused = err; err == nil {
		k.shown, k.from = cert, text
	}
}

// Public implements pki.Public.
func (k *Keeper) Public() (*tls.Certificate, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	switch a := k.state.Attempt; {
	case k.state.due(k.settings, time.Now()) && a.Settings == k.settings && a.Error != "":
		return k.shown, fmt.Errorf("the order at %s has failed, and is repeated at %s: %s", k.cfg.Directory, a.Next.UTC().Format(time.RFC3339), a.Error)
	case k.state.Issued.Settings != k.settings:
		return k.shown, fmt.Errorf(
			"there is none for %s yet. The leader orders it once all nodes have the same tls.acme",
			strings.Join(k.cfg.Names, ", "))
	case k.refused != nil:
		return k.shown, k.refused
	}
	return k.shown, k.unsaved
}

// answer returns the answer to an open challenge, or nothing.
func (k *Keeper) answer(to string) string {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.state.Attempt.Answers[to]
}

// Challenge returns the certificate that answers the challenge tls-alpn-01 for a name, or nil.
func (k *Keeper) Challenge(name string) *tls.Certificate {
	text := []byte(k.answer(strings.ToLower(name)))
	cert, err := tls.X509KeyPair(text, text)
	if err != nil {
		return nil
	}
	return &cert
}

// Plain answers the challenge http-01, and sends all other requests to the chat page.
func (k *Keeper) Plain(page string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.URL.Path, "/.well-known/") {
			http.Redirect(w, r, page, http.StatusFound)
		} else if text := k.answer(r.URL.Path); text != "" {
			_, _ = io.WriteString(w, text)
		} else {
			http.NotFound(w, r)
		}
	})
}

const (
	// shareEvery is how often nodes exchange their state while no certificate is due.
	shareEvery = time.Minute
	// patience is how long a leader without a certificate waits for nodes that do not answer: they may have one.
	patience = 30 * time.Second
)

// Keep exchanges the certificate with the other nodes when that is due. The leader then orders a new one if needed.
func (k *Keeper) Keep(ctx context.Context) error {
	if k.firstRun.IsZero() {
		k.firstRun = time.Now()
	}
	s := k.change(func(*state) {}) // a certificate may have become valid, or the disk have room again
	if !s.due(k.settings, time.Now()) && time.Since(k.shared) < shareEvery {
		return jobs.ErrNotDue
	}
	allAnswered := k.share(ctx)
	k.shared = time.Now()
	s = k.change(func(*state) {})
	awaitsOthers := !allAnswered && s.Issued.Settings != k.settings && k.shared.Sub(k.firstRun) <= patience
	if s.mayOrder(k.settings, k.shared) && k.cfg.Leads() && !awaitsOthers {
		k.renew(ctx)
	}
	return nil
}

// Problem returns why the certificate is missing or was not renewed.
func (k *Keeper) Problem() error {
	_, err := k.Public()
	return err
}

// orderWithin limits an order.
const orderWithin = 5 * time.Minute

// renew makes one attempt, and tells the others of its beginning and its end.
func (k *Keeper) renew(ctx context.Context) {
	s := k.change(func(s *state) { s.begin(k.settings, time.Now()) })
	k.share(ctx)
	limited, cancel := context.WithTimeout(ctx, orderWithin)
	defer cancel()
	got, err := k.order(limited, s)
	if err == nil {
		k.cfg.Logger.Info("the authority has issued a certificate for clients", "names", strings.Join(k.cfg.Names, " "), "renewal", got.Due)
	} else if errors.Is(err, context.Canceled) {
		err = errors.New("the leader was stopped")
	}
	k.change(func(s *state) { s.end(got, err, time.Now()) })
	k.share(context.WithoutCancel(ctx))
}
