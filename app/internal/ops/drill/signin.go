package drill

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"parley/webfront/browser"
)

// useProvider starts an OpenID Connect service, and restarts the nodes with its settings.
func (r *run) useProvider() (err error) {
	box := r.pool.sandbox
	if box.provider != nil {
		return nil
	}
	// A single sign-on ends the account's password, which the crowd needs in this drill and in later ones.
	user := r.pool.name + "-visitor@" + r.pool.domain
	if err := r.pool.makeAccounts(r.ctx, []string{user}); err != nil {
		return err
	}
	if box.provider, err = startProvider(box.host(), user, r.pool.password); err != nil {
		return err
	}
	ca := filepath.Join(box.Dir(), "provider.pem")
	if err := os.WriteFile(ca, box.provider.ca, 0o600); err != nil {
		return err
	}
	box.env = append(box.env, "PARLEY_OIDC_ISSUER="+box.provider.issuer, "PARLEY_OIDC_NAME=Drill Login", "PARLEY_OIDC_CLIENT_ID="+providerClient, "PARLEY_OIDC_CA_FILE="+ca)
	for _, id := range r.pool.nodes {
		if err := errors.Join(box.signal(id, syscall.SIGTERM), box.start(id), r.pool.whole(r.ctx)); err != nil {
			return err
		}
	}
	return nil
}

// signInDown lets the provider fail. A user who has signed in with it must stay signed in, and a new one must be told why that fails.
func (r *run) signInDown() error {
	id, service := r.pool.nodes[0], r.pool.sandbox.provider
	early, err := r.newVisitor()
	if err != nil {
		return err
	}
	late, err := r.newVisitor()
	if err != nil {
		return err
	}
	if err := early.signIn(r.ctx); err != nil {
		return err
	}
	r.note("", "a user has signed in through the service; then it fails")
	service.down.Store(true)
	defer service.down.Store(false)
	if err := r.told(id, id, "^sign-in-service"); err != nil {
		return err
	}
	if err := early.get(r.ctx, "/rooms", nil); err != nil {
		return fmt.Errorf("the user who was signed in cannot list the rooms any more: %w", err)
	}
	refusal := late.signIn(r.ctx)
	if refusal == nil || !strings.Contains(refusal.Error(), "does not answer") {
		return errors.Join(errors.New("a new user is not told that the service does not answer"), refusal)
	}
	r.note("", "that user stays signed in; to a new one, %v", refusal)
	service.down.Store(false)
	if err := late.signIn(r.ctx); err != nil {
		return err
	}
	r.note("", "the service is back, and the new user has signed in")
	return r.flows(time.Now())
}

// visitor is a browser at the chat page of the first node.
type visitor struct {
	client        *http.Client
	api, password string
}

func (r *run) newVisitor() (*visitor, error) {
	trust := r.crowd.tls.Clone()
	trust.RootCAs = trust.RootCAs.Clone()
	trust.RootCAs.AppendCertsFromPEM(r.pool.sandbox.provider.ca)
	jar, err := cookiejar.New(nil)
	return &visitor{api: "https://" + r.pool.hosts[0].HTTPS + browser.Prefix, password: r.pool.password,
		client: &http.Client{Jar: jar, Timeout: r.pool.o.Within, Transport: &http.Transport{TLSClientConfig: trust, DisableKeepAlives: true}}}, err
}

// signIn follows the link to the provider. The error has the reason that the page shows.
func (v *visitor) signIn(ctx context.Context) error {
	if err := v.get(ctx, "/provider", nil); err != nil {
		return err
	}
	var page browser.Offer
	if err := v.get(ctx, "/session", &page); err != nil {
		return err
	}
	if page.Me == nil {
		return fmt.Errorf("the sign-in page says: %s", page.Said)
	}
	return nil
}

// get decodes the answer to a request into out, unless that is nil.
func (v *visitor) get(ctx context.Context, path string, out any) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, v.api+path, nil)
	if err != nil {
		return err
	}
	req.Header.Set(passwordHeader, v.password)
	resp, err := v.client.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close() //nolint:errcheck // it was only read
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("the page %s answers %s", resp.Request.URL.Path, resp.Status)
	}
	if out == nil {
		return nil
	}
	return json.NewDecoder(resp.Body).Decode(out)
}
