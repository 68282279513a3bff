package node

import (
	"crypto/sha256"
	"crypto/tls"
	"encoding/base64"
	"net/http"
	"net/http/cookiejar"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"parley/app/internal/config"
	"parley/internal/admin/adminapi"
	"parley/internal/testutil/oidcmock"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/sipfront/siptest"
	"parley/webfront/browser"
)

// signOnPool has three nodes that renew single sign-ons every second.
type signOnPool struct {
	*trio
	idp *oidcmock.Provider
}

func newSignOnPool(t *testing.T) *signOnPool {
	idp, secret := oidcmock.Start(t), filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte(oidcmock.Secret), 0o600); err != nil {
		t.Fatal(err)
	}
	return &signOnPool{idp: idp, trio: newTrio(t, func(c *config.Config) {
		c.OIDC.Issuer, c.OIDC.ClientID, c.OIDC.ClientSecretFile = idp.URL, oidcmock.ClientID, secret
		c.OIDC.RenewEvery, c.SIP.LoopbackWithoutChallenge = time.Second, false
	})}
}

func (p *signOnPool) follower() int {
	return slices.IndexFunc(p.nodes[:2], func(n *Node) bool { return !n.agent.IsLeader() })
}

// at returns the same browser at another node.
func (p *signOnPool) at(node int, h *holder) *holder {
	n := p.nodes[node]
	secure := n.identity.PeerClient(n.cfg.Node).Clone()
	secure.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		return new(tls.Certificate), nil // it is no node
	}
	web := &http.Client{Jar: h.web.Jar, Transport: &http.Transport{TLSClientConfig: secure}}
	return &holder{accessPool: &accessPool{Node: n, t: p.t, idp: p.idp}, name: h.name, web: web}
}

// newAccount makes an account with a password and a bot's token, and a browser at a node that does not lead.
func (p *signOnPool) newAccount(name string, isBot bool) *holder {
	jar, err := cookiejar.New(nil)
	h := p.at(p.follower(), &holder{name: name, web: &http.Client{Jar: jar}})
	h.must(err)
	secret := h.vault.Secret(h.account(), "contoso.test", holderPassword, false)
	h.do(&chat.CreateUser{User: h.account(), Info: event.UserInfo{Enabled: true, Bot: isBot}, Secret: secret})
	var issued struct{ Token string }
	until(p.t, "the account", func() bool { return h.views.State().Enabled(h.account()) })
	h.mustSend("POST", browser.BotPrefix+"/token", nil, &issued, h.basic()...)
	h.botToken = issued.Token
	return h
}

func (h *holder) account() event.Principal { return event.UserPrincipal(h.name + "@contoso.test") }

func (h *holder) basic() []string {
	return []string{"Authorization", "Basic " + base64.StdEncoding.EncodeToString([]byte(h.name+":"+holderPassword))}
}

func (h *holder) signOn() *holder {
	h.idp.Next(h.name, h.account().Address(), "auth_time", time.Now().Unix())
	h.send("GET", browser.Prefix+"/provider", nil, nil)
	return h
}

// want repeats a request while the pool is busy, and compares its status.
func (h *holder) want(status int, method, path string, body any, header ...string) {
	h.t.Helper()
	var got int
	until(h.t, "an answer", func() bool {
		got = h.send(method, path, body, nil, header...)
		return got != http.StatusServiceUnavailable
	})
	if got != status {
		h.t.Errorf("%s %s by %s: %d, want %d", method, path, h.name, got, status)
	}
}

// wantSIP registers a device, and returns what says that it was closed.
func (h *holder) wantSIP(status int, password string) *atomic.Bool {
	h.t.Helper()
	closed := new(atomic.Bool)
	phone := siptest.Dial(siptest.Options{Addr: h.Addresses().SIP, User: h.account().Address(), Password: password,
		Timeout: time.Minute, OnEnd: func() { closed.Store(true) }})
	h.t.Cleanup(phone.Close)
	if answer := phone.Register(); answer == nil || answer.Status() != status {
		h.t.Errorf("REGISTER by %s: %v, want %d", h.name, answer, status)
	}
	return closed
}

func (h *holder) issueDevicePassword() string {
	var issued struct{ Password string }
	until(h.t, "a device password", func() bool {
		return h.send("POST", browser.Prefix+"/me/device-passwords", map[string]string{"name": "Phone"}, &issued) == 200
	})
	return issued.Password
}

// makeAuditor gives a role, and a token that is the account's name.
func (h *holder) makeAuditor() {
	auditor, err := roles.Of("auditor")
	h.must(err)
	sum := sha256.Sum256([]byte(h.name))
	h.do(&chat.ChangeAdmin{Admin: h.account(), Roles: auditor})
	h.do(&chat.IssueToken{Admin: h.account(), SHA256: sum[:]})
}

func (h *holder) leave() { waysToLoseAccess["Disabled at the provider"](h) }

// awaitDormancy returns when no sign-in was renewed for two periods.
func (p *signOnPool) awaitDormancy() {
	until(p.t, "the end of the renewals", func() bool {
		before := p.idp.Seen().Refreshes
		time.Sleep(2 * time.Second)
		return p.idp.Seen().Refreshes == before
	})
}

func TestDormantSignOnIsCheckedOnEveryNode(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := newSignOnPool(t)
	stayer, inChat := p.newAccount("stayer", false).signOn(), p.newAccount("inchat", false).signOn()
	inConsole, onPhone := p.newAccount("inconsole", false).signOn(), p.newAccount("onphone", false).signOn()
	console := []string{"Parley-User", inConsole.account().Address()}
	inConsole.makeAuditor()
	inConsole.want(200, "GET", adminapi.Prefix+"/rooms", nil, console...)
	password := onPhone.issueDevicePassword()
	p.awaitDormancy()
	for _, h := range []*holder{inChat, inConsole, onPhone} {
		h.leave()
	}
	inChat.want(401, "GET", browser.Prefix+"/rooms", nil)
	inConsole.want(401, "GET", adminapi.Prefix+"/rooms", nil, console...)
	onPhone.wantSIP(503, password)
	stayer.want(403, "POST", browser.SignOnPath, nil)

	var tabs sync.WaitGroup
	for i := range 9 {
		tabs.Go(func() { p.at(i%3, stayer).want(200, "GET", browser.Prefix+"/me", nil) })
	}
	tabs.Wait()
	var leader int
	until(t, "a leader", func() bool {
		leader = slices.IndexFunc(p.nodes, func(n *Node) bool { return n.agent.IsLeader() })
		return leader >= 0
	})
	stayer = p.at((leader+1)%3, stayer) // its first node may have been elected meanwhile
	until(t, "an open stream", func() bool {
		stream, err := stayer.web.Get("https://" + stayer.Addresses().HTTPS + browser.Prefix + "/events")
		stayer.must(err)
		t.Cleanup(func() { _ = stream.Body.Close() })
		return stream.StatusCode == http.StatusOK
	})
	p.stop(leader)
	before := p.idp.Seen().Refreshes
	until(t, "renewals for an open stream", func() bool { return p.idp.Seen().Refreshes > before+3 })
	if reused := p.idp.Seen().Reuse; reused > 0 {
		t.Errorf("%d tokens were presented twice", reused)
	}
}

func TestPhoneOnAnotherNodeIsToldOfTheEndOfItsSignOn(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := newSignOnPool(t)
	ann := p.newAccount("ann", false).signOn()
	password := ann.issueDevicePassword()
	other := p.nodes[2]
	until(t, "the device password", func() bool { return len(other.views.State().DevicePasswords(ann.account())) > 0 })
	var offer browser.Offer
	ann.mustSend("GET", browser.Prefix+"/session", nil, &offer)
	ends, warnFrom := other.signOnEnd(&other.views.State().DevicePasswords(ann.account())[0])
	if !ends.UTC().Equal(*offer.SignInEnds) || !warnFrom.UTC().Equal(*offer.WarnFrom) {
		t.Errorf("the phone is warned from %v of %v, and the browser from %v of %v",
			warnFrom.UTC(), ends.UTC(), offer.WarnFrom, offer.SignInEnds)
	}

	phone := siptest.Dial(siptest.Options{Addr: other.Addresses().SIP, User: ann.account().Address(),
		Password: password, Timeout: time.Minute})
	t.Cleanup(phone.Close)
	phone.Register()
	ann.want(204, "DELETE", browser.Prefix+"/session", nil)
	if line := phone.ExpectRequest("MESSAGE"); line == nil || !strings.Contains(string(line.Body), "client: https://") {
		t.Errorf("the last line is %v", line)
	}
	phone.ExpectClosed()
	ann.must(phone.Err())
}

// The key is only on a node that nobody uses.
func TestSingleSignOnOnly(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := newSignOnPool(t)
	setOnly := func(on bool) {
		p.stop(2)
		p.cfg[2].OIDC.Only = on
		p.nodes[2] = p.open(2)
		p.ready(2)
		for _, n := range p.nodes {
			until(t, "the policy", func() bool { return n.views.State().SingleSignOnOnly() == on })
		}
	}
	ann, bot, script := p.newAccount("ann", false), p.newAccount("bot", true), p.newAccount("script", false)
	credentials := browser.Credentials{Address: "ann", Password: holderPassword}
	ann.makeAuditor()
	ann.want(200, "POST", browser.Prefix+"/session", credentials)
	password, byAccount := ann.issueDevicePassword(), ann.wantSIP(200, holderPassword)
	wantTokens := func(status int) {
		t.Helper()
		ann.want(status, "GET", adminapi.Prefix+"/rooms", nil, "Authorization", "Bearer ann")
		ann.want(status, "GET", browser.BotPrefix+"/rooms", nil, "Authorization", "Bearer "+ann.botToken)
	}
	preview := adminapi.SingleSignOnOnlyOf(ann.views.State(), ann.raft.Now())
	if !slices.Contains(preview.Unbound, ann.account()) || !slices.Contains(preview.Suspended, ann.account()) ||
		slices.Contains(preview.Unbound, bot.account()) || !slices.Contains(preview.Suspended, script.account()) {
		t.Errorf("the preview is %+v", preview)
	}

	setOnly(true)
	until(t, "the end of the SIP sign-in", byAccount.Load)
	if err := p.nodes[2].signOnOnlyProblem(t.Context()); err != nil {
		t.Errorf("health says %v", err)
	}
	ann.want(401, "GET", browser.Prefix+"/me", nil)
	ann.want(401, "GET", adminapi.Prefix+"/rooms", nil, "Parley-User", ann.account().Address())
	for _, path := range []string{"/session", "/session/kerberos", "/session/link", "/session/forgot"} {
		ann.want(403, "POST", browser.Prefix+path, credentials)
	}
	for h, status := range map[*holder]int{ann: 403, script: 403, bot: 201} {
		h.want(status, "POST", browser.BotPrefix+"/token", nil, h.basic()...)
	}
	if !bot.works("Bot token") || script.works("Bot token") {
		t.Error("the token of the declared bot must work, and no other")
	}
	bot.wantSIP(200, holderPassword)
	ann.wantSIP(503, password)
	wantTokens(403)

	ann.signOn().wantSIP(403, holderPassword)
	wantTokens(200)
	p.awaitDormancy()
	byDevice, before := ann.wantSIP(200, password), p.idp.Seen().Refreshes
	until(t, "renewals for a device", func() bool { return p.idp.Seen().Refreshes > before+2 })
	ann.leave()
	until(t, "the end of the device's sign-in", byDevice.Load)
	wantTokens(403)

	setOnly(false)
	wantTokens(403) // the account is still bound
	ann.want(401, "POST", browser.Prefix+"/session", credentials)
	ann.do(&chat.UnbindAccount{User: ann.account()})
	until(t, "the end of the binding", func() bool { return !ann.views.State().DependsOnProvider(ann.account()) })
	if ann.works("Bot token") {
		t.Error("the end of the binding has revived a token")
	}
	ann.want(401, "POST", browser.Prefix+"/session", credentials)
}

func TestDormantSignOnShowsTheStatusWithoutALeader(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := newSignOnPool(t)
	ann := p.newAccount("ann", false).signOn()
	ann.makeAuditor()
	password := ann.issueDevicePassword()
	for i, n := range p.nodes {
		if n != ann.Node {
			p.stop(i)
		}
	}
	until(t, "the loss of the leader", func() bool {
		_, _, known := ann.raft.Leader()
		return !known
	})
	p.awaitDormancy()
	ann.want(200, "GET", adminapi.Prefix+"/status", nil, "Parley-User", ann.account().Address())
	if got := ann.send("GET", adminapi.Prefix+"/rooms", nil, nil, "Parley-User", ann.account().Address()); got != 503 {
		t.Errorf("the list of rooms has the status %d", got)
	}
	ann.wantSIP(200, password)
}
