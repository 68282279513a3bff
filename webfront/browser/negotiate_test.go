package browser

import (
	"encoding/base64"
	"errors"
	"net/http"
	"slices"
	"testing"

	"parley/internal/access/logins"
	"parley/log/event"
)

// Only a request without a token is challenged, so no browser asks its user or tries for ever. Tests with a real directory, also of
// passwords, are in sipfront/realclient.
func TestNegotiate(t *testing.T) {
	h := newHouse(t, func(c *Config) {
		c.Tickets = func(token []byte) (*logins.Ticket, error) {
			switch name := string(token); name {
			case "ntlm":
				return nil, nil
			case "expired":
				return nil, errors.New("the ticket has expired")
			default:
				return &logins.Ticket{Names: []string{"login@CONTOSO.TEST", name + "@contoso.test"}, SID: "S-1-5-21-1"}, nil
			}
		}
	})
	h.enable(t, false)
	for token, status := range map[string]int{"": 401, "ntlm": 401, "expired": 403, "nobody": 403, "alice": 403, "bob": 200} {
		r, _ := http.NewRequestWithContext(t.Context(), "POST", h.server.URL+Prefix+"/session/kerberos", nil)
		if token != "" {
			r.Header.Set("Authorization", "Negotiate "+base64.StdEncoding.EncodeToString([]byte(token)))
		}
		resp, err := h.server.Client().Do(r)
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
		if resp.StatusCode != status || (resp.Header.Get("WWW-Authenticate") == "Negotiate") != (token == "") || (len(resp.Cookies()) > 0) != (status == 200) {
			t.Errorf("%q: %s %v", token, resp.Status, resp.Header)
		}
	}
	if in := logged[*event.SignedIn](t, h); len(in) != 1 || in[0].Scheme != "kerberos" {
		t.Errorf("the log has %+v", in)
	}
	if all := h.refused(t); len(all) != 3 || !slices.ContainsFunc(all, func(a event.Attempts) bool { return a.User == aliceURI && a.Cause == event.CauseNotEnabled }) {
		t.Errorf("refused: %+v", all)
	}
}
