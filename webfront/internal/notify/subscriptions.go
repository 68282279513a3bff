package notify

import (
	"crypto/ecdh"
	"encoding/base64"
	"encoding/json"
	"net/url"
	"strconv"
	"strings"

	webpush "github.com/SherClockHolmes/webpush-go"

	"parley/log/event"
	"parley/projections/chat"
)

// category is that of the settings which hold subscriptions. Their instance is the id of the sign-in, without which they count for nothing.
const category = event.PushSetting

const maxEndpoint = 2000 // bytes

// Subscription is what a browser has got from its push service.
type Subscription = webpush.Subscription

// Check refuses a subscription to which nothing can or may be sent.
func (c *Config) Check(s *Subscription) error {
	u, err := url.Parse(s.Endpoint)
	if err != nil || u.Host == "" || u.User != nil || len(s.Endpoint) > maxEndpoint {
		return chat.Refuse(chat.CodeInvalid, "the endpoint must be an address of at most %d bytes, without a user", maxEndpoint)
	}
	if c.serviceOf(s.Endpoint) == "" {
		return chat.Refuse(chat.CodeForbidden, "the push service %s://%s is not allowed: ask an administrator", u.Scheme, u.Host)
	}
	auth, badAuth := base64.RawURLEncoding.DecodeString(strings.TrimRight(s.Keys.Auth, "="))
	point, badPoint := base64.RawURLEncoding.DecodeString(strings.TrimRight(s.Keys.P256dh, "="))
	if _, err := ecdh.P256().NewPublicKey(point); err != nil || badAuth != nil || badPoint != nil || len(auth) != 16 {
		return chat.Refuse(chat.CodeInvalid, "the keys are not those of a subscription (RFC 8291)")
	}
	return nil
}

// serviceOf returns the service that allows an address, "" if none does.
func (c *Config) serviceOf(address string) string {
	u, err := url.Parse(address)
	for _, service := range c.Services {
		if err == nil && serves(service, u) {
			return service
		}
	}
	return ""
}

// serves reports whether an address has the scheme, host and port of a service.
func serves(service string, u *url.URL) bool {
	scheme, host, _ := strings.Cut(strings.ToLower(strings.TrimSuffix(service, "/")), "://")
	if domain, ok := strings.CutPrefix(host, "*."); ok {
		return u.Scheme == scheme && !strings.HasPrefix(u.Host, "[") && strings.HasSuffix(u.Host, "."+domain)
	}
	return u.Scheme == scheme && u.Host == host
}

// Subscribe returns the commands that give a sign-in a subscription, or with nil none. They also remove those of ended sign-ins, and
// the same one of another sign-in. Without a subscription, p may be nil.
func (p *Pusher) Subscribe(st *chat.State, in *chat.SignedIn, s *Subscription) (all []chat.Command, err error) {
	var content string
	isSame := func(string) bool { return false }
	if s != nil {
		keys, err := p.sealer()
		if err != nil {
			return nil, err
		}
		plain, err := json.Marshal(s)
		if err != nil {
			return nil, err
		}
		if content = string(plain); st.Uses(event.Format04) {
			content = keys.seal(plain)
		}
		isSame = func(stored string) bool {
			other, ok := keys.open(stored)
			return ok && other == *s
		}
	}
	instance, _ := strconv.ParseUint(string(in.SignIn), 16, 64)
	for _, old := range subscriptions(st, in.User) {
		own := old.Instance == instance
		if own && s == nil || !own && (!signedIn(st, &old) || isSame(old.Content)) {
			all = append(all, &chat.RemoveSetting{Category: category, Instance: old.Instance})
		}
	}
	if old, _ := st.Setting(in.User, category, instance); s != nil && old.Content != content {
		setting := event.Setting{Category: category, Instance: instance, Version: old.Version, Content: content}
		all = append(all, &chat.PublishSetting{Setting: setting})
	}
	return all, nil
}

func subscriptions(st *chat.State, user event.Principal) (all []chat.PublishedSetting) {
	for p := range st.Settings(user) {
		if p.Category == category {
			all = append(all, p)
		}
	}
	return all
}

func signedIn(st *chat.State, p *chat.PublishedSetting) bool {
	in, ok := st.SignIn(p.User, chat.SignInIDOf(p.Instance))
	return ok && !in.Expired(st.At())
}
