package browser

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/ecdh"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"math/big"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
	"parley/webfront/browser/view"
	"parley/webfront/internal/notify"
)

// says posts in a room, and returns the id of the message.
func (b *tab) says(room event.RoomID, text string) uint64 {
	b.t.Helper()
	var out Committed
	b.ask("POST", "/rooms/"+string(room)+"/posts", Post{Key: rand.Text(), Text: text}, &out, 200)
	return out.ID
}

// notified returns the reasons of the notifications since the last call. Texts may come only as the messages of a session.
func (b *tab) notified(heard bool) string {
	b.t.Helper()
	b.h.front.tick(time.Now())
	isLast := b.flushStream()
	var reasons []string
	for t := range b.events {
		switch {
		case isLast(t):
			return strings.Join(reasons, " ")
		case !heard && (t.Message != nil || t.Text != ""):
			b.t.Errorf("a text without a record: %+v", t)
		case t.Type == "notify":
			reasons = append(reasons, t.Reason)
		}
	}
	return "the stream has ended"
}

func TestNotifications(t *testing.T) {
	for _, heard := range []bool{false, true} {
		h := newHouse(t)
		lobby, other := h.rooms["Lobby"], h.open(t, "Other")[0]
		alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
		bob.ask("PATCH", "/me/preferences", body{"words": []string{"outage", "Grüne Welle", "障害"}}, nil, 200)
		bob.listen()
		if heard {
			bob.ask("POST", "/rooms/"+string(lobby)+"/enter", nil, nil, 200)
		}
		for _, c := range []struct {
			by                *tab
			room              event.RoomID
			level, text, want string
		}{
			{alice, lobby, "", "We have an **OUTAGE**.", "word"}, {alice, lobby, "", "die grune Welle", "word"}, {alice, lobby, "", "障害が発生", "word"},
			{alice, lobby, "", "no outages", ""}, {bob, lobby, "", "my outage", ""}, {alice, other, "", "an outage elsewhere", ""},
			{alice, other, "", "@bob", "mention"}, {alice, lobby, "", "@here", "mention"},
			{alice, lobby, "all", "hello", "all"}, {alice, lobby, "none", "an outage, @bob", ""},
		} {
			if c.by == bob && !heard {
				continue // he would be in the room
			}
			bob.ask("PUT", "/rooms/"+string(lobby)+"/mark", body{"notify": c.level}, nil, 200)
			c.by.says(c.room, c.text)
			if got := bob.notified(heard); got != c.want {
				t.Errorf("in the room: %t; level %q, %q: told for %q, want %q", heard, c.level, c.text, got, c.want)
			}
		}

		g, _ := h.State().CategoryByName("General")
		g.Info.Direct = true
		h.Must(t, root, &chat.ChangeCategory{ID: g.ID, Info: g.Info})
		var direct view.Room
		alice.ask("POST", "/direct", body{"with": []string{"bob"}}, &direct, 200)
		alice.says(direct.ID, "the first one")
		if got := bob.notified(heard); got != "all" {
			t.Errorf("told of a new direct conversation for %q", got)
		}
	}
}

func sure[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

var base64URL = base64.RawURLEncoding

// pushService is a push service, and the browser behind it.
type pushService struct {
	*httptest.Server
	key    *ecdh.PrivateKey
	auth   []byte
	pool   string // the key that may send
	status atomic.Int32
	moved  string

	mu  sync.Mutex
	got []string
}

func newPushService(t *testing.T) *pushService {
	s := &pushService{key: sure(ecdh.P256().GenerateKey(rand.Reader)), auth: []byte(rand.Text()[:16])}
	s.status.Store(http.StatusCreated)
	s.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		defer s.mu.Unlock()
		if !s.signed(r.Header.Get("Authorization")) || r.Header.Get("TTL") == "" || r.Header.Get("Content-Encoding") != "aes128gcm" {
			t.Errorf("a push has the headers %v", r.Header)
		}
		s.got = append(s.got, r.URL.Path+" "+s.decrypt(sure(io.ReadAll(r.Body))))
		w.Header().Set("Location", s.moved)
		w.WriteHeader(int(s.status.Load()))
	}))
	t.Cleanup(s.Close)
	return s
}

// signed checks a header as RFC 8292 says.
func (s *pushService) signed(header string) bool {
	token, key, _ := strings.Cut(strings.TrimPrefix(header, "vapid t="), ", k=")
	parts := strings.Split(token, ".")
	var claims struct{ Aud, Sub string }
	if key != s.pool || len(parts) != 3 || json.Unmarshal(sure(base64URL.DecodeString(parts[1])), &claims) != nil {
		return false
	}
	sum, signature := sha256.Sum256([]byte(parts[0]+"."+parts[1])), sure(base64URL.DecodeString(parts[2]))
	public := sure(ecdsa.ParseUncompressedPublicKey(elliptic.P256(), sure(base64URL.DecodeString(key))))
	return claims.Aud == s.URL && claims.Sub == "mailto:chat@contoso.test" &&
		ecdsa.Verify(public, sum[:], new(big.Int).SetBytes(signature[:32]), new(big.Int).SetBytes(signature[32:]))
}

// decrypt does what RFC 8291 says.
func (s *pushService) decrypt(b []byte) string {
	salt, sender, sealed := b[:16], b[21:86], b[86:]
	shared := sure(s.key.ECDH(sure(ecdh.P256().NewPublicKey(sender))))
	secret := sure(hkdf.Key(sha256.New, shared, s.auth, "WebPush: info\x00"+string(s.key.PublicKey().Bytes())+string(sender), 32))
	key := sure(hkdf.Key(sha256.New, secret, salt, "Content-Encoding: aes128gcm\x00", 16))
	nonce := sure(hkdf.Key(sha256.New, secret, salt, "Content-Encoding: nonce\x00", 12))
	return strings.TrimRight(string(sure(sure(cipher.NewGCM(sure(aes.NewCipher(key)))).Open(nil, nonce, sealed, nil))), "\x00\x02")
}

func (s *pushService) subscription(path string) (out notify.Subscription) {
	out.Endpoint, out.Keys.Auth, out.Keys.P256dh = s.URL+path, base64URL.EncodeToString(s.auth), base64URL.EncodeToString(s.key.PublicKey().Bytes())
	return out
}

func (s *pushService) take() (got []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	got, s.got = s.got, nil
	return slices.Sorted(slices.Values(got))
}

func TestPush(t *testing.T) {
	service, stranger := newPushService(t), newPushService(t)
	service.moved = stranger.URL
	h := newHouse(t)
	h.Advance(time.Since(h.Now().UTC()))
	lobby := h.rooms["Lobby"]
	alice, phone, laptop := h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), h.tab(t).signIn("bob")
	phone.ask("PUT", "/me/push", service.subscription("/phone"), nil, 404) // it is off

	// Two nodes see all events.
	var leader atomic.Int32
	var nodes [2]*Front
	for i := range nodes {
		h.restart(func(c *Config) {
			c.Push = &Push{Services: []string{service.URL}, Contact: "chat@contoso.test", Leads: func() bool { return int(leader.Load()) == i },
				Seeds: func() ([][]byte, error) { return [][]byte{[]byte("seed")}, nil }}
		})
		nodes[i] = h.front
	}
	h.OnApplied = func(run []event.Envelope, before, after *chat.State) {
		nodes[0].Applied(run, before, after)
		nodes[1].Applied(run, before, after)
	}
	want := func(what string, message uint64, devices ...string) {
		t.Helper()
		for _, n := range nodes {
			n.pusher.Round(t.Context(), time.Now().Add(notify.Delay))
			n.pusher.Wait()
		}
		for i, d := range devices {
			devices[i] = fmt.Sprintf(`/%s {"room":"%s","message":%d,"urgent":true}`, d, lobby, message)
		}
		if got := append(service.take(), stranger.take()...); !slices.Equal(got, devices) {
			t.Errorf("%s: pushed %q, want %q", what, got, devices)
		}
	}
	stored := func(want int) {
		t.Helper()
		bob := event.UserPrincipal("bob@" + h.State().Domain())
		if got := slices.Collect(h.State().PushSubscriptions(bob)); len(got) != want {
			t.Errorf("bob has %v, want %d subscriptions", got, want)
		}
	}

	var offer struct{ Key string }
	phone.ask("GET", "/me/push", nil, &offer, 200)
	service.pool = offer.Key
	keyless := service.subscription("/phone")
	keyless.Keys.P256dh = keyless.Keys.Auth
	phone.ask("PUT", "/me/push", keyless, nil, 400)
	phone.ask("PUT", "/me/push", stranger.subscription("/phone"), nil, 403)
	phone.ask("PUT", "/me/push", service.subscription("/phone"), nil, 204)
	stored(1)
	for kept := range h.State().PushSubscriptions(event.UserPrincipal("bob@" + h.State().Domain())) {
		secret := service.subscription("/phone").Keys.Auth
		if strings.Contains(kept.Content, secret) || strings.Contains(kept.Content, service.URL) {
			t.Errorf("the log has the subscription in plain text: %s", kept.Content)
		}
	}
	if again := h.during(t, func() { phone.ask("PUT", "/me/push", service.subscription("/phone"), nil, 204) }); len(again) > 0 {
		t.Errorf("the same subscription again leads to %v", again)
	}
	phone.ask("PATCH", "/me/preferences", body{"words": []string{"outage"}}, nil, 200)

	want("nothing special", alice.says(lobby, "hello"))
	want("a mention", alice.says(lobby, "@bob, look"), "phone")
	laptop.ask("PUT", "/me/push", service.subscription("/laptop"), nil, 204)
	want("a word", alice.says(lobby, "an outage"), "laptop", "phone")
	phone.ask("PUT", "/rooms/"+string(lobby)+"/mark", body{"notify": "all"}, nil, 200)
	alice.says(lobby, "hello")
	stop, thanks := alice.alerts(lobby, "stop all orders"), alice.says(lobby, "thanks")
	nodes[0].pusher.Round(t.Context(), time.Now().Add(notify.Delay))
	nodes[0].pusher.Wait()
	both := []string{fmt.Sprintf(`/phone {"room":"%s","message":%d,"urgent":true}`, lobby, stop),
		fmt.Sprintf(`/phone {"room":"%s","message":%d}`, lobby, thanks)}
	if got := service.take(); len(got) != 4 || !slices.Equal(got[2:], both) {
		t.Errorf("a later message has displaced an important one: pushed %q", got)
	}
	phone.ask("PUT", "/rooms/"+string(lobby)+"/mark", body{"notify": ""}, nil, 200)
	phone.ask("PUT", "/me/topic-feeds/a", body{"name": "Bonds", "query": "bond", "notify": true}, nil, 200)
	want("a topic feed", alice.says(lobby, "two bonds"), "laptop", "phone")
	want("his own", laptop.says(lobby, "what outage?"))
	laptop.ask("PUT", "/rooms/"+string(lobby)+"/read", Read{ID: alice.says(lobby, "this outage")}, nil, 204)
	want("read meanwhile", 0)
	alice.ask("DELETE", fmt.Sprintf("/rooms/%s/posts/%d?key=gone", lobby, alice.says(lobby, "no outage")), nil, nil, 200)
	want("deleted meanwhile", 0)
	h.Must(t, root, &chat.ChangeRoom{ID: h.rooms["Board"], Info: room(h, "Board"), Access: []event.Access{{Principal: aliceURI, Role: event.RoleMember}}})
	want("in a secret room", alice.says(h.rooms["Board"], "an outage, @bob"))

	phone.ask("PATCH", "/me/preferences", body{"do_not_disturb_until": time.Now().Add(time.Hour)}, nil, 200)
	want("do not disturb", alice.says(lobby, "@bob, an outage"))
	phone.ask("PATCH", "/me/preferences", body{"do_not_disturb_until": ""}, nil, 200)

	leader.Store(1)
	want("another leader", alice.says(lobby, "@here"), "laptop", "phone")
	laptop.ask("DELETE", "/session", nil, nil, 204)
	want("signed out", alice.says(lobby, "@bob"), "phone")
	stored(1)
	service.status.Store(http.StatusTemporaryRedirect)
	want("redirected", alice.says(lobby, "@bob"), "phone")
	stored(1)
	problem := nodes[1].pusher.Job().Problem
	if _, remark := nodes[1].pusher.Job().Remark(); problem() != nil || remark == nil {
		t.Errorf("after one refusal the problem is %v, and the remark %v", problem(), remark)
	}
	want("redirected again", alice.says(lobby, "@bob"), "phone")
	want("redirected a third time", alice.says(lobby, "@bob"), "phone")
	if err := problem(); err == nil || !strings.Contains(err.Error(), "307") {
		t.Errorf("after three refusals the problem is %v", err)
	}
	service.status.Store(http.StatusCreated)
	want("repaired", alice.says(lobby, "@bob"), "phone")
	if err := problem(); err != nil {
		t.Errorf("after a success the problem is %v", err)
	}
	service.status.Store(http.StatusGone)
	want("gone", alice.says(lobby, "@bob"), "phone")
	stored(0)
	phone.ask("PUT", "/me/push", service.subscription("/phone"), nil, 204)
	phone.ask("DELETE", "/me/push", nil, nil, 204)
	want("turned off", alice.says(lobby, "@bob"))
}

// A subscription gets pushes while it has the form of release 0.3, and after it has been encrypted.
func TestPushToASubscriptionOfRelease03(t *testing.T) {
	service := newPushService(t)
	h := houseOf(t, admintest.New(t, ""), func(c *Config) {
		c.Push = &Push{Services: []string{service.URL}, Contact: "chat@contoso.test",
			Leads: func() bool { return true },
			Seeds: func() ([][]byte, error) { return [][]byte{[]byte("seed")}, nil }}
	})
	h.Advance(time.Since(h.Now().UTC()))
	node := chat.Origin{By: "node:n1", Node: "n1"}.AsPool()
	alice, phone := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	var offer struct{ Key string }
	phone.ask("GET", "/me/push", nil, &offer, 200)
	service.pool = offer.Key
	wantPushes := func(when string, want int) {
		t.Helper()
		alice.says(h.rooms["Lobby"], "@bob, "+when)
		h.front.pusher.Round(t.Context(), time.Now().Add(notify.Delay))
		h.front.pusher.Wait()
		if got := service.take(); len(got) != want {
			t.Errorf("%s: pushed %q, want %d pushes", when, got, want)
		}
	}
	bob, subscription := event.UserPrincipal("bob@"+h.State().Domain()), service.subscription("/phone")

	asRelease03 := string(sure(json.Marshal(subscription)))
	for in := range h.State().SignIns(bob) {
		h.Must(t, chat.Origin{By: bob, Node: "n1"}, &chat.SubscribePush{SignIn: in.SignIn, Sealed: asRelease03})
	}
	wantPushes("not encrypted", 1)

	phone.ask("PUT", "/me/push", subscription, nil, 204)
	stored := slices.Collect(h.State().PushSubscriptions(bob))
	if len(stored) != 1 || strings.Contains(stored[0].Content, subscription.Keys.Auth) {
		t.Errorf("the repeated subscription is not encrypted: %+v", stored)
	}
	wantPushes("encrypted", 1)

	alice.says(h.rooms["Lobby"], "@bob, before the pool is closed")
	h.Must(t, node, &chat.RecordRecovery{Recovery: event.PoolRecovered{Closed: true}})
	h.front.pusher.Round(t.Context(), time.Now().Add(notify.Delay))
	h.front.pusher.Wait()
	if got := service.take(); len(got) > 0 {
		t.Errorf("a closed pool has pushed %q", got)
	}
	h.Must(t, node, &chatcmd.ResumePool{KeepPaused: true})
	wantPushes("opened again", 1)
	phone.ask("DELETE", "/me/push", nil, nil, 204)
	wantPushes("turned off", 0)
}
