package realclient

import (
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/oidcmock"
	"parley/internal/testutil/suite"
)

// The server awaits no answer to its last line, so a client must show it although the connection closes at once.
func TestClientsShowTheEndOfTheSingleSignOn(t *testing.T) {
	suite.Long(t)
	idp, dir := oidcmock.Start(t), t.TempDir()
	write(t, dir, "secret", oidcmock.Secret)
	oidc := fmt.Sprintf("oidc:\n  issuer: %s\n  client_id: %s\n  client_secret_file: %s\n",
		idp.URL, oidcmock.ClientID, filepath.Join(dir, "secret"))
	p := foundedWith(t, 1, "", filepath.Join(dir, "pool"), oidc, nil)
	p.furnish(t, func(string) string { return "" })
	at := p.nodes[0]
	jar, err := cookiejar.New(nil)
	check(t, err)
	via := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}
	t.Cleanup(via.CloseIdleConnections)
	browser := &tab{t: t, client: &http.Client{Jar: jar, Transport: via}, url: at.HTTPS}
	signOn := func() {
		idp.Next("7", "alice@contoso.test", "auth_time", time.Now().Unix())
		browser.ask("GET", "/chat/v1/provider", nil)
	}
	signOn()
	var issued struct{ Password string }
	answer := browser.ask("POST", "/chat/v1/me/device-passwords", map[string]string{"name": "Desk"})
	check(t, json.Unmarshal([]byte(strings.TrimPrefix(answer, "200 ")), &issued))

	pidgin := p.signIn(t, "alice", at, "tcp", "-p", issued.Password)
	pidgin.rooms()
	pidgin.Join("Hall")
	var softphones []*peer
	if *peers {
		baresip, _ := launchBaresip(t, "alice", issued.Password, at.SIP, sipURI("bob"))
		softphones = []*peer{baresip, awaitLinphone(t, startLinphone(t, "alice", issued.Password, at.SIP))}
	}

	const line = "your single sign-on has ended. To use it again, sign in to the web client"
	has(t, browser.ask("DELETE", "/chat/v1/session", nil), "204")
	pidgin.Do("wait-msg "+line, "wait-error network")
	for _, phone := range softphones {
		phone.expect(line)
	}
	pidgin.mark()
	pidgin.Send("connect")
	pidgin.Expect(`^error\tconnection\tnetwork\t.*single sign-on`) // only after such an error Pidgin tries again
	signOn()
	pidgin.connectAgain()
}
