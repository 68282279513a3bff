package access

// This file obtains and tries the credentials of everyWayIn.

import (
	"crypto/ecdh"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/app/internal/importer/ldapread/ldaptest"
	"parley/internal/admin/adminapi"
	"parley/sipfront/siptest"
)

const (
	ownPassword       = pooltest.Password
	directoryPassword = ldaptest.UserPassword
)

// A leaver is an account with its credentials. They are kept as secrets and not as clients, to outlast a restore.
type leaver struct {
	*firm
	name, address string
	authority     authority
	browser       *pooltest.Client
	token         string // for all rooms
	cells         []cell
}

// createAccount gives everybody but a bot parley's password, and a place in the hall.
func (l *leaver) createAccount() {
	admin := l.pool.Admin()
	switch l.authority {
	case declaredBot:
		l.token = l.tokenIn(admin.Must(`POST /bots {"name":%q,"room":"Hall"}`, l.name))
	case invitedGuest:
		l.address = l.name + "@client.test"
		invited := admin.Must(`POST /invitations {"list":%q,"guest":true,"rooms":["Hall"],"until":%q,"no_mail":true,`+
			`"domains":["client.test"]}`, l.address, timestamp(l.pool.Now().Add(pooltest.Day)))
		_, link, _ := strings.Cut(pooltest.Decode[adminapi.Invitations](l.t, invited).People[0].Link, "=")
		l.pool.Browser(nil).Must(`POST /session/link {"link":%q,"password":%q}`, link, ownPassword)
	default:
		admin.Must(`POST /users {"user":%q,"password":%q}`, l.name, ownPassword)
		admin.Must(`PATCH /rooms/Hall {"members":{"add":[%q]}}`, l.name)
		l.token = l.tokenIn(l.pool.WithPassword(l.address, ownPassword).Must("POST /token"))
	}
}

func (l *leaver) tokenIn(reply pooltest.Reply) string {
	return pooltest.Decode[struct{ Token string }](l.t, reply).Token
}

func (l *leaver) change(fields string) pooltest.Reply {
	return l.pool.Admin().Must("PATCH /users/%s %s", l.address, fields)
}

// accepts reports whether a request succeeds. Neither login throttling nor a failure counts as a refusal.
func (l *leaver) accepts(client *pooltest.Client, request string, headers ...string) bool {
	client.RepeatsOnlyWhenBusy = l.isClosed
	var reply pooltest.Reply
	pooltest.Until(l.t, "the end of login throttling", func() bool {
		reply = client.Send(request, headers...)
		return reply.Status != http.StatusTooManyRequests
	})
	if reply.Failed() && reply.Status != http.StatusServiceUnavailable {
		l.t.Errorf("%.100s of %s has failed: %v", request, l.name, reply)
	}
	return reply.OK()
}

// again returns a browser of the present pool with the cookies of another.
func (l *leaver) again(browser *pooltest.Client) *pooltest.Client {
	same := l.pool.Browser(nil)
	same.Cookies = browser.Cookies
	return same
}

// signIn signs a new browser in, the way that the account's authority offers.
func (l *leaver) signIn() (browser *pooltest.Client, ok bool) {
	browser = l.pool.Browser(nil)
	switch l.authority {
	case byProvider, byBoth:
		l.provider.Next(l.name, l.address, "auth_time", time.Now().Unix())
		browser.RepeatsOnlyWhenBusy = l.isClosed
		return browser, browser.SignOn(l.provider).OK()
	case byDirectory:
		return browser, l.accepts(browser, l.signInRequest(directoryPassword))
	}
	return browser, l.accepts(browser, l.signInRequest(ownPassword))
}

func (l *leaver) signInRequest(password string) string {
	return fmt.Sprintf(`POST /session {"address":%q,"password":%q}`, l.address, password)
}

func (l *leaver) singleSignOn() func() bool {
	return func() bool {
		browser, ok := l.signIn()
		browser.Do("DELETE /session") // or it would keep the tokens from suspension until its own renewal
		return ok
	}
}

func (l *leaver) cookieOf(browser *pooltest.Client) func() bool {
	return func() bool { return l.accepts(l.again(browser), "GET /me") }
}

func (l *leaver) cookie() func() bool { return l.cookieOf(l.browser) }

func (l *leaver) cookieFromPassword() func() bool { return l.cookieOf(l.pool.SignedIn(l.address)) }

func (l *leaver) cookieFromKerberos() func() bool {
	browser := l.pool.Browser(nil)
	l.negotiate(browser)
	return l.cookieOf(browser)
}

func (l *leaver) consoleSession() func() bool {
	return func() bool {
		console := l.again(l.browser)
		console.Prefix = pooltest.AdminAPI
		return l.accepts(console, "GET /users/host", "Parley-User", l.address)
	}
}

func staysOpen(connection *pooltest.Inbox) func() bool {
	return func() bool { return !connection.Ended() }
}

func (l *leaver) stream() func() bool { return staysOpen(l.browser.Listen("/events")) }

func inBrowser(password string) func(*leaver) func() bool {
	return func(l *leaver) func() bool {
		return func() bool { return l.accepts(l.pool.Browser(nil), l.signInRequest(password)) }
	}
}

func forToken(password string) func(*leaver) func() bool {
	return func(l *leaver) func() bool {
		return func() bool {
			client := l.pool.WithPassword(l.address, password)
			return l.accepts(client, "POST /token") || l.accepts(client, "POST /rooms/"+l.hall+"/token")
		}
	}
}

func (l *leaver) kerberosInBrowser() func() bool {
	return func() bool { return l.negotiate(l.pool.Browser(nil)) }
}

func (l *leaver) negotiate(browser *pooltest.Client) bool {
	ticket, _ := l.keytab.Tickets(l.t, l.name)(pooltest.HTTPService)
	header := "Negotiate " + base64.StdEncoding.EncodeToString(ticket)
	return l.accepts(browser, "POST /session/kerberos", "Authorization", header)
}

// A sipLogin obtains what a SIP client needs to sign in.
type sipLogin func(*leaver) siptest.Options

func byDigest(l *leaver) siptest.Options { return siptest.Options{User: l.address} }

func byNTLM(l *leaver) siptest.Options { return siptest.Options{User: l.address, NTLM: true} }

func byKerberos(l *leaver) siptest.Options {
	return siptest.Options{User: l.address, Kerberos: l.keytab.Tickets(l.t, l.name)}
}

func byDevicePassword(l *leaver) siptest.Options {
	issued := l.browser.Must(`POST /me/device-passwords {"name":%q}`, rand.Text())
	return siptest.Options{User: l.address, Password: pooltest.Decode[struct{ Password string }](l.t, issued).Password}
}

func byFrontEnd(l *leaver) siptest.Options {
	return siptest.Options{User: l.address, Password: "the proxy has checked it", TLS: l.frontEnd}
}

func (l *leaver) register(options siptest.Options) *pooltest.Device {
	return l.pool.Device(l.pool.Nodes[0], options)
}

func overSIP(login sipLogin) func(*leaver) func() bool {
	return func(l *leaver) func() bool {
		options := login(l)
		return func() bool {
			device := l.register(options)
			defer device.Close()
			return device.Registered
		}
	}
}

func sipConnection(login sipLogin) func(*leaver) func() bool {
	return func(l *leaver) func() bool {
		device := l.register(login(l))
		return func() bool { return device.Registered && !device.Received.Ended() }
	}
}

// botToken posts, because the leader checks a command once more.
func (l *leaver) botToken() func() bool {
	return func() bool {
		bot := l.pool.WithToken(pooltest.BotAPI, l.token)
		reads, posts := l.accepts(bot, "GET /rooms"), l.accepts(bot, `POST /rooms/Hall/messages {"text":"hello"}`)
		if reads != posts {
			l.t.Errorf("the token of %s reads: %t, and posts: %t", l.name, reads, posts)
		}
		return reads
	}
}

func (l *leaver) botStream() func() bool {
	return staysOpen(l.pool.WithToken(pooltest.BotAPI, l.token).Listen("/events"))
}

func (l *leaver) webhook() func() bool {
	token := l.tokenIn(l.pool.WithPassword(l.address, ownPassword).Must("POST /rooms/%s/token", l.hall))
	return func() bool {
		anonymous := l.pool.Browser(nil)
		anonymous.Prefix = webhooks
		return l.accepts(anonymous, "POST /"+token+` {"text":"hello"}`)
	}
}

func (l *leaver) adminToken() func() bool {
	token := tokenOf(l.pool.NewAdmin(l.address))
	return func() bool { // only unknown tokens are throttled, and all of them together, so that is a refusal
		return l.pool.WithToken(pooltest.AdminAPI, token).SendOnce("GET /users/host").OK()
	}
}

func (l *leaver) issuedBot() string { return "build" + strings.TrimPrefix(l.name, "leaver") }

func (l *leaver) issuedToken() func() bool {
	token := l.tokenIn(l.pool.NewAdmin(l.address).Must(`POST /bots {"name":%q}`, l.issuedBot()))
	return func() bool { return l.accepts(l.pool.WithToken(pooltest.BotAPI, token), "GET /rooms") }
}

// newLink returns the secret of a link that an administrator makes.
func (l *leaver) newLink(kind string) string {
	made := l.pool.Admin().Must("POST /users/%s/%s {}", l.address, kind)
	_, secret, _ := strings.Cut(pooltest.Decode[struct{ Link string }](l.t, made).Link, "=")
	return secret
}

// passwordLink only asks whose link it is, which does not use it up.
func (l *leaver) passwordLink() func() bool {
	request := fmt.Sprintf(`POST /session/link {"link":%q}`, l.newLink("password-link"))
	return func() bool { return l.accepts(l.pool.Browser(nil), request) }
}

// enrolmentLink works only together with a sign-in.
func (l *leaver) enrolmentLink() func() bool {
	request := fmt.Sprintf(`POST /me/factors/begin {"type":"totp","link":%q}`, l.newLink("second-factor-link"))
	return func() bool {
		browser, signedIn := l.signIn()
		defer browser.Do("DELETE /session")
		return signedIn && l.accepts(browser, request)
	}
}

// firstStep enrols a factor, and gives the password in two browsers. The first one is used up before the user leaves.
func (l *leaver) firstStep() func() bool {
	browser, _ := l.signIn()
	begun := pooltest.Decode[struct {
		Token string
		App   struct{ Key string }
	}](l.t, browser.Must(`POST /me/factors/begin {"type":"totp"}`))
	code, err := totp.GenerateCode(begun.App.Key, time.Now())
	l.must(err)
	codes := pooltest.Decode[struct {
		Codes []string `json:"recovery_codes"`
	}](l.t, browser.Must(`POST /me/factors {"token":%q,"code":%q}`, begun.Token, code)).Codes

	var waiting [2]*pooltest.Client
	for i := range waiting {
		waiting[i], _ = l.signIn()
	}
	used := 0
	return func() bool {
		if !l.accepts(l.again(waiting[min(used, 1)]), fmt.Sprintf(`POST /session/factor {"code":%q}`, codes[used])) {
			return false
		}
		used++
		return true
	}
}

// A pushService notes the endpoints that get a notification, except the last one, which says that a sign-in has ended.
type pushService struct {
	*httptest.Server
	notified sync.Map // by path
}

// pushSecret is the authentication secret of all subscriptions.
var pushSecret = base64.RawURLEncoding.EncodeToString(make([]byte, 16))

func startPushService(t *testing.T) *pushService {
	mac := hmac.New(sha256.New, []byte(pushSecret))
	mac.Write([]byte("parley push topic signed out"))
	topicOfLastPush := base64.RawURLEncoding.EncodeToString(mac.Sum(nil)[:24])
	s := new(pushService)
	s.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Topic") != topicOfLastPush {
			s.notified.Store(r.URL.Path, true)
		}
		w.WriteHeader(http.StatusCreated)
	}))
	t.Cleanup(s.Close)
	return s
}

// subscribe returns a function that reports whether a browser was notified since the last mention.
func (f *firm) subscribe(browser *pooltest.Client) func() bool {
	key, err := ecdh.P256().GenerateKey(rand.Reader)
	f.must(err)
	path := "/" + rand.Text()
	browser.Must(`PUT /me/push {"endpoint":%q,"keys":{"p256dh":%q,"auth":%q}}`,
		f.pushes.URL+path, base64.RawURLEncoding.EncodeToString(key.PublicKey().Bytes()), pushSecret)
	return func() bool {
		_, notified := f.pushes.notified.Load(path)
		return notified
	}
}

func (l *leaver) webPush() func() bool { return l.subscribe(l.browser) }

// tryPushes mentions the leavers, and then a witness in two browsers one after the other. When the second browser is
// notified, the leavers' notifications have been sent.
func (f *firm) tryPushes() {
	f.pushes.notified.Clear()
	if f.isClosed { // nobody can post
		return
	}
	host := f.pool.SignedIn("host")
	mention := func(address string) {
		host.Must(`POST /rooms/%s/posts {"key":%q,"text":"@%s"}`, f.hall, rand.Text(), address)
	}
	for _, l := range f.leavers {
		mention(l.address)
	}
	for range 2 {
		witness := f.pool.SignedIn("witness")
		isNotified := f.subscribe(witness)
		mention("witness")
		pooltest.Until(f.t, "a notification", isNotified)
		witness.Must("DELETE /session")
	}
}
