package notify

import (
	"crypto/ecdh"
	"encoding/base64"
	"encoding/json"
	"net/url"
	"strings"

	webpush "github.com/SherClockHolmes/webpush-go"

	"parley/projections/chat"
)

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

// Subscribe returns the commands that give a sign-in a subscription, or with nil none. They also remove those of ended
// sign-ins, and the same one of another sign-in. Without a subscription, p may be nil.
func (p *Pusher) Subscribe(st *chat.State, in *chat.SignedIn, s *Subscription) (all []chat.Command, err error) {
	wanted := &chat.SubscribePush{SignIn: in.SignIn}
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
		wanted.Sealed = keys.seal(plain)
		isSame = func(stored string) bool {
			other, ok := keys.open(stored)
			return ok && other == *s
		}
	}
	var present string
	for old := range st.PushSubscriptions(in.User) {
		if old.SignIn == in.SignIn {
			present = old.Content
		} else if !signedIn(st, old) || isSame(old.Content) {
			all = append(all, unsubscribe(old))
		}
	}
	if wanted.Sealed != present {
		all = append(all, wanted)
	}
	return all, nil
}

// unsubscribe returns the command with which its user removes a subscription.
func unsubscribe(s chat.PushSubscription) chat.Command { return &chat.SubscribePush{SignIn: s.SignIn} }

// signedIn is also true of a sign-in that has expired, because its device is still to get a last push.
func signedIn(st *chat.State, s chat.PushSubscription) bool {
	_, ok := st.SignIn(s.User, s.SignIn)
	return ok
}
