package node

import (
	"bytes"
	"crypto/ecdh"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/importer/ldapread/ldaptest"
	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
	"parley/internal/admin/secrets"
	"parley/internal/testutil/freeport"
	"parley/internal/testutil/oidcmock"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/sipfront/siptest"
	"parley/webfront/browser"
)

const holderPassword = "a long password"

const sipByPassword = "SIP with parley's password"

var operator = chat.Origin{By: "admin:test", Trusted: true}

// accessPool is a node with single sign-on, a directory and Web Push.
type accessPool struct {
	*Node
	t         *testing.T
	dir       *pooldir.Pool
	idp       *oidcmock.Provider
	directory *ldaptest.Server
	pushURL   string
	pushes    sync.Map // true, by the path of an endpoint that has got one
	lobby     event.RoomID
}

func (p *accessPool) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

func newAccessPool(t *testing.T, changes ...func(*config.Config)) *accessPool {
	p := &accessPool{t: t, idp: oidcmock.Start(t)}
	mac := hmac.New(sha256.New, []byte(base64.RawURLEncoding.EncodeToString(make([]byte, 16))))
	mac.Write([]byte("parley push topic signed out"))
	topicOfLastPush := base64.RawURLEncoding.EncodeToString(mac.Sum(nil)[:24])
	push := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Topic") != topicOfLastPush {
			p.pushes.Store(r.URL.Path, true)
		}
		w.WriteHeader(http.StatusCreated)
	}))
	t.Cleanup(push.Close)
	p.pushURL = push.URL
	var err error
	options := pooldir.Options{Nodes: 1, Domain: "contoso.test", BasePort: freeport.Node.Ports(t, 10) - 10, Demo: true}
	p.dir, err = pooldir.Init(t.TempDir(), options, time.Now())
	p.must(err)
	cfg, err := p.dir.Nodes[0].Load(nil)
	p.must(err)
	cfg.Feeds, cfg.Push = nil, config.Push{Services: []string{push.URL}, Contact: "chat@contoso.test"}
	cfg.OIDC.Issuer, cfg.OIDC.ClientID, cfg.OIDC.RenewEvery = p.idp.URL, oidcmock.ClientID, time.Second
	cfg.SIP.LoopbackWithoutChallenge = false
	cfg.OIDC.ClientSecretFile = filepath.Join(t.TempDir(), "secret")
	p.must(os.WriteFile(cfg.OIDC.ClientSecretFile, []byte(oidcmock.Secret), 0o600))
	for _, change := range changes {
		change(&cfg)
	}
	x := &trio{t: t, cfg: []config.Config{cfg}, log: slog.New(slog.DiscardHandler)}
	p.Node = x.open(0)
	x.nodes = []*Node{p.Node}
	t.Cleanup(func() { x.stop(0) })
	x.ready(0)
	lobby, _ := p.views.State().RoomByName("Lobby")
	p.lobby = lobby.ID

	p.directory, err = ldaptest.Start()
	p.must(err)
	t.Cleanup(p.directory.Close)
	info := event.DirectoryInfo{URL: p.directory.URL, CA: p.directory.CA, BindDN: ldaptest.BindDN, Base: ldaptest.Base}
	p.do(&chat.SetDirectory{Directory: "corp", Info: info, Secret: p.vault.Conceal(info.Account(), ldaptest.Password)})
	return p
}

func (p *accessPool) do(command chat.Command) {
	p.t.Helper()
	_, err := p.Do(p.t.Context(), chat.Request{Origin: operator, Command: command})
	p.must(err)
}

func (p *accessPool) changeDirectory(change func(*ldaptest.Content)) {
	p.t.Helper()
	p.directory.Change(change)
	_, err := p.directories.Sync(p.t.Context(), "corp", operator, adminapi.SyncDirectory{Force: true}, false,
		func(string, int) {})
	p.must(err)
}

func (p *accessPool) setPassword(name, password string) {
	p.t.Helper()
	account, _ := p.views.State().User(event.UserPrincipal(name + "@contoso.test"))
	secret := p.vault.Secret(account.URI, "contoso.test", password, false)
	p.do(&chat.ChangeUser{User: account.URI, Info: account.Info, Secret: secret})
}

func (p *accessPool) revokeKey() {
	p.t.Helper()
	file := pki.KeyFile(p.cfg.SigningKey)
	old, err := file.Signing(p.id, p.views.State().SigningKeys().Active())
	p.must(err)
	next, _, err := p.dir.NewSigningKey()
	p.must(err)
	rotation := event.SigningKeyRotated{Old: old.Public, New: next, RevokedFrom: p.views.State().Offset()}
	rotation, err = file.Vouch(rotation)
	p.must(err)
	p.do(&chat.RotateSigningKey{Rotation: rotation})
}

// holder is a person with one credential of each kind.
type holder struct {
	*accessPool
	name     string
	password string
	web      *http.Client
	botToken string
	closed   map[string]*atomic.Bool // the stream and the SIP connections, by their column in the manual
}

// send returns the status of a request, and decodes its answer.
func (h *holder) send(method, path string, body, into any, header ...string) int {
	h.t.Helper()
	content, err := json.Marshal(body)
	h.must(err)
	address := "https://" + h.Addresses().HTTPS + path
	r, err := http.NewRequestWithContext(h.t.Context(), method, address, bytes.NewReader(content))
	h.must(err)
	r.Header.Set("Content-Type", "application/json")
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	answer, err := h.web.Do(r)
	if errors.Is(err, io.EOF) && method == "GET" { // the server aborts an answer whose sign-in ends meanwhile
		r.Body = io.NopCloser(bytes.NewReader(content))
		answer, err = h.web.Do(r)
	}
	h.must(err)
	defer answer.Body.Close()
	if into != nil {
		h.must(json.NewDecoder(answer.Body).Decode(into))
	}
	return answer.StatusCode
}

func windowsTime(t time.Time) string {
	const from1601 = 116444736000000000 // the start of Unix time, in units of 100 ns
	return fmt.Sprint(t.UnixNano()/100 + from1601)
}

// mustSend is send for a request that must succeed.
func (h *holder) mustSend(method, path string, body, into any, header ...string) {
	h.t.Helper()
	var answer json.RawMessage
	if status := h.send(method, path, body, &answer, header...); status/100 != 2 {
		h.t.Fatalf("%s %s by %s: %d %s", method, path, h.name, status, answer)
	}
	if into != nil {
		h.must(json.Unmarshal(answer, into))
	}
}

// newBrowser adds a person to the directory, who signs in through the provider and subscribes to Web Push.
func (p *accessPool) newBrowser(name string) *holder {
	lastYear := windowsTime(time.Now().AddDate(-1, 0, 0))
	p.changeDirectory(func(c *ldaptest.Content) { c.User(name, ldaptest.Base, "pwdLastSet", lastYear) })
	h := p.openBrowser(name, ldaptest.UserPassword)
	p.idp.Next(name, name+"@contoso.test", "auth_time", time.Now().Unix())
	h.send("GET", browser.Prefix+"/provider", nil, nil)
	return h.subscribe()
}

// newLocalBrowser is newBrowser for an account that only parley knows.
func (p *accessPool) newLocalBrowser(name string) *holder {
	h := p.openBrowser(name, holderPassword)
	p.do(&chat.CreateUser{User: h.account(), Info: event.UserInfo{Enabled: true}})
	p.setPassword(name, holderPassword)
	h.mustSend("POST", browser.Prefix+"/session", browser.Credentials{Address: name, Password: holderPassword}, nil)
	return h.subscribe()
}

func (p *accessPool) openBrowser(name, password string) *holder {
	jar, err := cookiejar.New(nil)
	p.must(err)
	transport := &http.Transport{TLSClientConfig: p.identity.PeerClient(p.cfg.Node)}
	return &holder{accessPool: p, name: name, password: password, web: &http.Client{Jar: jar, Transport: transport}}
}

func (h *holder) subscribe() *holder {
	p, name := h.accessPool, h.name
	key, err := ecdh.P256().GenerateKey(rand.Reader)
	p.must(err)
	encode := base64.RawURLEncoding.EncodeToString
	keys := map[string]string{"p256dh": encode(key.PublicKey().Bytes()), "auth": encode(make([]byte, 16))}
	subscription := map[string]any{"endpoint": p.pushURL + "/" + name, "keys": keys}
	if status := h.send("PUT", browser.Prefix+"/me/push", subscription, nil); status != http.StatusNoContent {
		p.t.Fatalf("%s cannot subscribe: %d", name, status)
	}
	return h
}

// withAllCredentials adds the other credentials to a browser.
func (h *holder) withAllCredentials() *holder {
	p, name := h.accessPool, h.name
	h.closed = map[string]*atomic.Bool{"Open stream": {}, "SIP with a device password": {}, sipByPassword: {}}
	stream, err := h.web.Get("https://" + p.Addresses().HTTPS + browser.Prefix + "/events")
	p.must(err)
	p.t.Cleanup(func() { _ = stream.Body.Close() })
	go func() {
		_, _ = io.Copy(io.Discard, stream.Body)
		h.closed["Open stream"].Store(true)
	}()
	var issued struct{ Token, Password string }
	basic := "Basic " + base64.StdEncoding.EncodeToString([]byte(name+":"+h.password))
	h.mustSend("POST", browser.BotPrefix+"/token", nil, &issued, "Authorization", basic)
	h.botToken = issued.Token
	h.mustSend("POST", browser.Prefix+"/me/device-passwords", map[string]string{"name": "Phone"}, &issued)
	for column, password := range map[string]string{
		"SIP with a device password": issued.Password, sipByPassword: h.password,
	} {
		phone := siptest.Dial(siptest.Options{
			Addr: p.Addresses().SIP, User: name + "@contoso.test", Password: password, Epid: fmt.Sprint(len(column)),
			Timeout: time.Minute, OnEnd: func() { h.closed[column].Store(true) },
		})
		p.t.Cleanup(phone.Close)
		if answer := phone.Register(); answer == nil || answer.Status() != http.StatusOK {
			h.closed[column].Store(true)
		}
	}
	return h
}

// tryPushes mentions some holders, and then a newcomer. When the newcomer has two pushes, the others are sent.
func (p *accessPool) tryPushes(holders []*holder) {
	witness := p.newBrowser("witness" + strings.ToLower(rand.Text()[:8]))
	author := p.newBrowser("author" + strings.ToLower(rand.Text()[:8]))
	mention := func(h *holder) {
		p.pushes.Delete("/" + h.name)
		post := browser.Post{Key: rand.Text(), Text: "@" + h.name}
		author.mustSend("POST", browser.Prefix+"/rooms/"+string(p.lobby)+"/posts", post, nil)
	}
	for _, h := range holders {
		mention(h)
	}
	for range 2 {
		mention(witness)
		until(p.t, "a push", func() bool { return witness.works("Web Push") })
	}
}

// works reports whether the credential in a column of the manual's table still works.
func (h *holder) works(column string) bool {
	switch column {
	case "Cookie":
		return h.send("GET", browser.Prefix+"/me", nil, nil) == http.StatusOK
	case "Bot token":
		return h.send("GET", browser.BotPrefix+"/rooms", nil, nil, "Authorization", "Bearer "+h.botToken) == 200
	case "Web Push": // at the last tryPushes
		_, pushed := h.pushes.Load("/" + h.name)
		return pushed
	}
	return !h.closed[column].Load()
}

// waysToLoseAccess are the rows of the manual's table.
var waysToLoseAccess = map[string]func(*holder){
	"Disabled in parley": func(h *holder) {
		account, _ := h.views.State().User(event.UserPrincipal(h.name + "@contoso.test"))
		account.Info.Enabled = false
		h.do(&chat.ChangeUser{User: account.URI, Info: account.Info})
	},
	"Password changed in parley": func(h *holder) { h.setPassword(h.name, "another password") },
	"Disabled in the directory": func(h *holder) {
		h.changeDirectory(func(c *ldaptest.Content) {
			c.Entry("CN="+h.name+","+ldaptest.Base).Set("userAccountControl", "514")
		})
	},
	"Password changed in the directory": func(h *holder) {
		h.changeDirectory(func(c *ldaptest.Content) {
			c.Entry("CN="+h.name+","+ldaptest.Base).Set("pwdLastSet", windowsTime(time.Now()))
		})
	},
	"Disabled at the provider": func(h *holder) {
		h.idp.Change(func(b *oidcmock.Behaviour) { b.Disabled[h.name] = true })
	},
	"The pool's key is revoked": func(h *holder) { h.revokeKey() },
}

// tableOfCredentials returns the rows of the manual's table, the heading first.
func tableOfCredentials(t *testing.T) (rows [][]string) {
	page, err := os.ReadFile("../../../docs/administer/sign-in.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "## When credentials end\n")
	section, _, _ = strings.Cut(section, "\n#")
	for line := range strings.Lines(section) {
		if strings.HasPrefix(line, "| ") {
			rows = append(rows, strings.Split(strings.Trim(line, "| \n"), " | "))
		}
	}
	if len(rows) != len(waysToLoseAccess)+1 {
		t.Fatalf("the manual's table has %d rows, and the test knows %d", len(rows)-1, len(waysToLoseAccess))
	}
	return rows
}

// Each cell of the manual's table is tried. A sync is made at once, and renewals are made every second.
func TestWhenCredentialsEnd(t *testing.T) {
	t.Parallel()
	p, table := newAccessPool(t), tableOfCredentials(t)
	columns, rows := table[0][1:], table[1:]
	var holders []*holder
	for i, row := range rows {
		newBrowser := p.newLocalBrowser
		if slices.Contains(row, "never works") {
			newBrowser = p.newBrowser
		}
		holders = append(holders, newBrowser(fmt.Sprint("holder", i)).withAllCredentials())
	}
	p.tryPushes(holders)
	for i, h := range holders {
		for j, column := range columns {
			if works := h.works(column); works == (rows[i][j+1] == "never works") {
				t.Fatalf("%s: %s works to begin with: %t", rows[i][0], column, works)
			}
		}
	}
	last := len(rows) - 1 // the revocation, which concerns everybody
	p.tryRows(columns, rows[:last], holders[:last])
	p.tryRows(columns, rows[last:], holders[last:])
}

// tryRows lets each holder lose access in the way of one row, and compares what still works with that row.
func (p *accessPool) tryRows(columns []string, rows [][]string, holders []*holder) {
	for i, row := range rows {
		waysToLoseAccess[row[0]](holders[i])
		for j, when := range row[1:] {
			isRequest := columns[j] == "Cookie" || columns[j] == "Bot token" // the others take a moment to close
			if when == "at once" && isRequest && holders[i].works(columns[j]) {
				p.t.Errorf("%s does not end at once: %s", row[0], columns[j])
			}
			if when != "stays" && columns[j] != "Web Push" {
				until(p.t, row[0]+" ends: "+columns[j], func() bool { return !holders[i].works(columns[j]) })
			}
		}
	}
	p.tryPushes(holders)
	for i, row := range rows {
		for j, when := range row[1:] {
			if works := holders[i].works(columns[j]); works != (when == "stays") {
				p.t.Errorf("%s, %s: the manual says %q, and it works: %v", row[0], columns[j], when, works)
			}
		}
	}
}

func TestRevokedKeyEncryptsNothingNew(t *testing.T) {
	t.Parallel()
	p := newAccessPool(t)
	stolen, err := pki.LoadSigningKeys(p.cfg.SigningKey)
	p.must(err)
	thief, err := passwords.NewVault(func() ([][]byte, error) { return pki.Seeds(stolen), nil })
	p.must(err)
	early := p.newLocalBrowser("early").withAllCredentials()
	p.newBrowser("renewed")
	p.revokeKey()
	p.newLocalBrowser("late").withAllCredentials()

	until(t, "the refresh token is encrypted again", func() bool {
		return !strings.Contains(secrets.Summary(secrets.Unsafe(p.views.State(), p.vault)), "refresh tokens")
	})
	st, owners := p.views.State(), map[string]string{}
	for _, group := range secrets.Unsafe(st, p.vault) {
		owners[group.Kind] = strings.Join(group.Owners, " ")
		if group.Key != adminapi.KeyRevoked || strings.Contains(owners[group.Kind], "late@") {
			t.Errorf("to be replaced: %+v", group)
		}
	}
	if !strings.Contains(owners["passwords"], "early@") || owners["device passwords"] != "early@contoso.test" ||
		owners["directory passwords"] != "corp" {
		t.Errorf("to be replaced are the secrets of %v", owners)
	}
	const ofLate = "passwords (1), device passwords (1)"
	if unreadable := secrets.Summary(secrets.Unreadable(st, thief)); unreadable != ofLate {
		t.Errorf("the stolen key cannot decrypt %q, want %q", unreadable, ofLate)
	}
	credentials := browser.Credentials{Address: "early", Password: holderPassword}
	if status := early.send("POST", browser.Prefix+"/session", credentials, nil); status != http.StatusOK {
		t.Errorf("a password from before the revocation gets %d", status)
	}
}
