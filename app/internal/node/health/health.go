// Package health judges what a node finds on its machine and in its parts, and says what to do about it. Package node lists
// the checks, and package ops runs them.
package health

import (
	"errors"
	"fmt"
	"time"

	"parley/app/internal/datadir/disk"
	"parley/internal/admin/secrets"
	"parley/internal/base/panics"
	"parley/internal/base/shortage"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/sipfront"
	"parley/webfront/ops"
	"parley/webfront/provider"
)

// Projection adds what to do to the reason why a projection does not get on.
func Projection(err error) error {
	switch {
	case err == nil:
		return nil
	case disk.Full(err):
		return fmt.Errorf("%w. The disk is full: free space on it", err)
	case shortage.Is(err) && errors.As(err, new(*projections.RetryError)):
		return fmt.Errorf("%w. The node goes on by itself when the shortage is over", err)
	case errors.As(err, new(*projections.RetryError)):
		return fmt.Errorf("%w. The node tries again by itself; if that does not help, look at its disk", err)
	}
	return fmt.Errorf("%w. Restart the node, with the version of the other nodes if that is newer", err)
}

// searchLag is how many events a search index that keeps up may be behind: two of its batches.
const searchLag = 10_000

// Search warns while a search index is far behind the log.
func Search(lag uint64) error {
	if lag <= searchLag {
		return nil
	}
	return errors.New("the search index is behind, so searches on this node miss newer messages and rooms. It catches up by itself; parley_search_lag_events says how far it is")
}

// Connections warns when nine tenths of the SIP connections are in use, and fails when all are. f is nil while the node accepts none.
func Connections(f *sipfront.Front) error {
	if f == nil {
		return ops.Unchecked("the node accepts no SIP clients now")
	}
	open, limit := f.Connections()
	const advice = "spread the clients with `parley pool balance`, add a node, or raise sip.max_connections"
	switch {
	case open >= limit:
		return fmt.Errorf("this node refuses new SIP clients, because it has its maximum of %d connections: %s", limit, advice)
	case open*10 >= limit*9:
		return ops.Warning(fmt.Errorf("this node has nearly its maximum of %d SIP connections: %s", limit, advice))
	}
	return nil
}

// Secrets reports a key file that does not decrypt the stored secrets.
type Secrets struct {
	mu      panics.Mutex
	checked time.Time
	problem error
}

// secretsPause is the time between two looks at all secrets of a large pool. The checks run every few seconds.
const (
	secretsPause = time.Minute
	largePool    = 1000 // accounts
)

// Problem returns what the last look has found.
func (c *Secrets) Problem(s *chat.State, vault *passwords.Vault) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if accounts, _, _ := s.Directory().Counts(); accounts >= largePool && time.Since(c.checked) < secretsPause {
		return c.problem
	}
	c.checked, c.problem = time.Now(), vault.CheckSealing()
	if missing := secrets.Unreadable(s, vault); len(missing) > 0 {
		c.problem = fmt.Errorf("some users cannot sign in here, because the file in signing_key does not decrypt "+
			"these secrets: %s. Copy the pool's pool.key to it. If that key is lost, see `parley pool key secrets`",
			secrets.Summary(missing))
	}
	return c.problem
}

// Provider reports a sign-in service that does not answer, or that refuses the pool's own credentials.
func Provider(p *provider.Provider) error {
	const signedIn = "users who are signed in go on for oidc.outage_grace"
	if !p.Asked() {
		return ops.Unchecked("the first question has no answer yet")
	}
	if err := p.Err(); err != nil {
		return fmt.Errorf("nobody can sign in with %s; %s. Check the service at oidc.issuer: %w",
			p.Name(), signedIn, err)
	}
	if err := p.CredentialsErr(); err != nil {
		return fmt.Errorf("nobody can sign in with %s; %s. The client secret may have expired: put a new one into "+
			"oidc.client_secret_file: %w", p.Name(), signedIn, err)
	}
	if err := p.RenewalErr(); err != nil {
		return fmt.Errorf("%s does not renew sign-ins; %s: %w", p.Name(), signedIn, err)
	}
	return nil
}

// Pulse tells whether the room state gets on.
type Pulse struct {
	mu                 panics.Mutex
	applied, committed event.Offset // at the last call
}

// Beats reports whether the room state has moved since the last call, or has all that was committed then.
func (p *Pulse) Beats(applied, committed event.Offset) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	beats := applied > p.applied || applied >= p.committed
	p.applied, p.committed = applied, committed
	return beats
}
