package pooltest

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"parley/internal/testutil/oidcmock"
)

// ProviderConfig returns the configuration for single sign-on through a provider.
func ProviderConfig(t testing.TB, provider *oidcmock.Provider) Config {
	t.Helper()
	return Config{
		"oidc.issuer": provider.URL, "oidc.client_id": oidcmock.ClientID,
		"oidc.client_secret_file": writeSecret(t, []byte(oidcmock.Secret)),
	}
}

// SignOn takes a browser to a provider and back, as the person whom Provider.Next has chosen. It returns the answer to
// GET /me, which is a refusal unless the node has admitted the person.
func (c *Client) SignOn(provider *oidcmock.Provider) Reply {
	t := c.pool.t
	t.Helper()
	begun := c.Send("GET /provider")
	if !strings.HasPrefix(begun.Header.Get("Location"), provider.URL) {
		t.Fatalf("a browser is not sent to the provider: %v, %v", begun, begun.Header)
	}
	client := http.Client{Transport: provider.Client().Transport, CheckRedirect: keepRedirect, Timeout: Patience}
	response, err := client.Get(begun.Header.Get("Location"))
	if err != nil {
		t.Fatal(err)
	}
	back, err := url.Parse(readReply(response).Header.Get("Location"))
	if err != nil {
		t.Fatal(err)
	}
	c.Send("GET /provider/done?" + back.RawQuery)
	return c.Send("GET /me")
}
