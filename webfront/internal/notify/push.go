package notify

import (
	"cmp"
	"context"
	"crypto/ecdh"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	webpush "github.com/SherClockHolmes/webpush-go"

	"parley/log/event"
	"parley/projections/chat"
)

const (
	sendWithin = 15 * time.Second
	keepFor    = 24 * time.Hour // at the service, for a device that is off
	recordSize = 256            // bytes of each message, so that its length tells nothing
	topicBytes = 24             // 32 characters, the most that a topic may have
	maxReason  = 512            // bytes of a refusal that go to the server log
)

// Config configures Web Push (RFC 8030).
type Config struct {
	Services  []string                 // as https://HOST or https://*.DOMAIN; nothing is sent anywhere else
	Contact   string                   // for the services: an e-mail address or an https address
	Seeds     func() ([][]byte, error) // secrets that all nodes have; the key of the pool follows from the first
	Leads     func() bool              // only the leader sends
	Transport http.RoundTripper
}

// Key returns the keys by which services know the pool (RFC 8292), in base64url.
func (c *Config) Key() (private, public string, err error) {
	seeds, err := c.Seeds()
	if err != nil || len(seeds) == 0 {
		return "", "", errors.Join(errors.New("there is no key for Web Push"), err)
	}
	for try := 0; ; try++ { // one number in four billion is no key
		b, err := hkdf.Key(sha256.New, seeds[0], nil, fmt.Sprint("parley web push ", try), 32)
		if err != nil {
			return "", "", err
		}
		if k, err := ecdh.P256().NewPrivateKey(b); err == nil {
			return base64.RawURLEncoding.EncodeToString(b), base64.RawURLEncoding.EncodeToString(k.PublicKey().Bytes()), nil
		}
	}
}

// place is all that a push says. It is encrypted for the device (RFC 8291).
type place struct {
	Room    event.RoomID `json:"room"`
	Message uint64       `json:"message"`
	Urgent  bool         `json:"urgent,omitempty"` // no later push may replace it

	Reminder int64 `json:"reminder,omitempty"` // in place of a message: when a reminder was due, in Unix milliseconds

	Approval event.Offset `json:"approval,omitempty"` // in place of a message: a request that the user can approve

	Reports bool `json:"reports,omitempty"` // in place of a message: reported messages wait for the user

	SignedOut bool `json:"signed_out,omitempty"` // in place of a message: the device gets no more pushes
}

// push is for one device.
type push struct {
	to     chat.PushSubscription
	device Subscription // the content of to
	stored bool         // of a last push: the state still has the subscription
	place
}

// topic lets a push replace the one of the same room that still waits at the service (RFC 8030, section 5.4). The hash
// is keyed with the device's secret, so the service can neither name the room nor see which devices share it.
func (m *push) topic() string {
	mac := hmac.New(sha256.New, []byte(m.device.Keys.Auth))
	mac.Write([]byte("parley push topic " + m.Room))
	if m.Urgent {
		mac.Write(fmt.Append(nil, "urgent ", m.Message))
	}
	if m.SignedOut {
		mac.Write([]byte("signed out"))
	}
	if m.Reminder != 0 {
		mac.Write([]byte("reminder"))
	}
	if m.Reports {
		mac.Write([]byte("reports"))
	}
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil)[:topicBytes])
}

// send sends a push, or drops its subscription if that has ended.
func (p *Pusher) send(ctx context.Context, m *push) error {
	st, now := p.State(), p.Now()
	switch in, exists := st.SignIn(m.to.User, m.to.SignIn); {
	case m.SignedOut:
		return p.sendLast(ctx, m)
	case !exists || p.Check(&m.device) != nil: // the configuration may have changed
		return p.dropAfter(ctx, m)
	case !st.CredentialWorks(&in, now): // a last push follows
		return nil
	}
	return p.deliver(ctx, m)
}

func isStored(st *chat.State, s chat.PushSubscription) bool {
	return slices.Contains(slices.Collect(st.PushSubscriptions(s.User)), s)
}

// deliver hands a push to its service.
func (p *Pusher) deliver(ctx context.Context, m *push) error {
	private, public, err := p.Key()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, sendWithin)
	defer cancel()
	body, _ := json.Marshal(m.place) // plain fields
	resp, err := webpush.SendNotificationWithContext(ctx, body, &m.device, &webpush.Options{
		HTTPClient:      serviceClient{p.Transport, &p.tokens, public},
		RecordSize:      recordSize,
		Urgency:         webpush.UrgencyHigh,
		Topic:           m.topic(),
		TTL:             int(keepFor.Seconds()),
		Subscriber:      strings.TrimPrefix(p.Contact, "mailto:"),
		VAPIDPrivateKey: private,
		VAPIDPublicKey:  public,
	})
	if failed := new(*url.Error); errors.As(err, failed) {
		return (*failed).Err // without the address of the device
	} else if err != nil {
		return err
	}
	defer func() { _ = resp.Body.Close() }() // read only
	switch {
	case resp.StatusCode == http.StatusNotFound || resp.StatusCode == http.StatusGone:
		return p.dropAfter(ctx, m)
	case resp.StatusCode >= http.StatusMultipleChoices:
		return refusal(resp)
	}
	p.noteSuccess(p.serviceOf(m.device.Endpoint))
	return nil
}

// reasonHeaders are where Microsoft's push service (WNS) gives its reason. Its answers have no body.
var reasonHeaders = []string{"X-WNS-Error-Description", "X-WNS-Status"}

// refusal describes a push service's answer with its reason, but without the address of the device.
func refusal(resp *http.Response) error {
	endpoint := resp.Request.URL
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxReason))
	if err != nil {
		return fmt.Errorf("%s answers %s: %w", endpoint.Host, resp.Status, err)
	}
	reason := strings.Join(strings.Fields(string(body)), " ")
	for _, name := range reasonHeaders {
		reason = cmp.Or(reason, resp.Header.Get(name))
	}
	if device := endpoint.RequestURI(); device != "/" {
		reason = strings.ReplaceAll(reason, device, "/...")
	}
	return fmt.Errorf("%s answers %s: %.*q", endpoint.Host, resp.Status, maxReason, reason)
}

// dropAfter drops the subscription that a push could not use. After a report, the event would show who was told.
func (p *Pusher) dropAfter(ctx context.Context, m *push) error {
	if m.Reports {
		return nil
	}
	return p.drop(ctx, m.to)
}

// drop removes a subscription, unless the browser has got another one meanwhile.
func (p *Pusher) drop(ctx context.Context, s chat.PushSubscription) error {
	if !isStored(p.State(), s) {
		return nil
	}
	if err := p.Give(ctx, s.User, unsubscribe(s)); err != nil && !errors.Is(err, chat.ErrNotFound) {
		return fmt.Errorf("drop a subscription: %w", err)
	}
	return nil
}
