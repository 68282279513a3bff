package browser

import (
	"encoding/base64"
	"errors"
	"net/http"
	"slices"
	"testing"
	"time"

	"parley/internal/front/access/logins"
	"parley/internal/testutil/auditlog"
	"parley/log/event"
	"parley/projections/chat"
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
	if in := auditlog.Of[*event.SignedIn](t, h.Log).Await(1); len(in) != 1 || in[0].Scheme != "kerberos" {
		t.Errorf("the log has %+v", in)
	}
	if all := h.refused(t); len(all) != 3 || !slices.ContainsFunc(all, func(a event.Attempts) bool { return a.User == aliceURI && a.Cause == event.CauseNotEnabled }) {
		t.Errorf("refused: %+v", all)
	}
}

func TestReplayedAndOutdatedTickets(t *testing.T) {
	changed := time.Unix(1_800_000_000, 0)
	authenticated := map[string]time.Time{"first": changed, "second": changed, "old": changed.Add(-time.Second)}
	h := newHouse(t, func(c *Config) {
		c.Vault = vaultOf(t, "key")
		c.Tickets = func(token []byte) (*logins.Ticket, error) { // like a node that has not seen the token
			id, names := string(token), []string{"alice@contoso.test"}
			return &logins.Ticket{Names: names, TokenID: id, Authenticated: authenticated[id]}, nil
		}
	})
	h.Advance(time.Since(h.Now().UTC())) // enrolling needs a fresh sign-in
	info := event.UserInfo{Enabled: true, Origin: event.Origin{PasswordChanged: event.Time(changed.UnixNano())}}
	h.Must(t, root, &chat.ChangeUser{User: aliceURI, Info: info})
	show := func(token string, want int) *tab {
		t.Helper()
		b := h.tab(t)
		r := sure(http.NewRequestWithContext(t.Context(), "POST", h.server.URL+Prefix+"/session/kerberos", nil))
		r.Header.Set("Authorization", "Negotiate "+base64.StdEncoding.EncodeToString([]byte(token)))
		answer := sure(b.client.Do(r))
		defer answer.Body.Close()
		if answer.StatusCode != want {
			t.Fatalf("the %s token gets %s, want %d", token, answer.Status, want)
		}
		return b
	}
	show("old", 403).wantSignedIn(false)
	alice := show("first", 200)
	show("first", 403).wantSignedIn(false)

	app := alice.enrolApp()
	show("second", 403).showCode(app.recovery[0], 200)
	if offer := show("second", 403).wantSignedIn(false); offer.Challenge != nil {
		t.Error("a replayed token passes the first step")
	}
}
