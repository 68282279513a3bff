package signin

import (
	"fmt"
	"testing"
	"time"

	"parley/log/event"
	"parley/sipfront/flow"
	"parley/sipfront/sipae"
)

// byteKey is a key whose signature is its value.
type byteKey byte

func (k byteKey) Append(dst, _ []byte) []byte { return append(dst, byte(k)) }
func (k byteKey) Check(_, mic []byte) bool    { return len(mic) == 1 && mic[0] == byte(k) }

const (
	register = "REGISTER sip:a.test SIP/2.0\r\nCSeq: 1 REGISTER"
	info     = "INFO sip:a.test SIP/2.0\r\nCSeq: 1 INFO"
	ok       = "SIP/2.0 200 OK\r\nCSeq: 1 INFO"

	noKey, firstKey, secondKey, thirdKey byteKey = 0, 1, 2, 3
)

// device is a flow, and the client that signs its messages.
type device struct {
	Flow
	t    *testing.T
	sent int
}

func (d *device) message(start string, key byteKey) *flow.Message {
	d.t.Helper()
	text := start + "\r\nVia: SIP/2.0/TLS h\r\nFrom: <sip:a@a.test>;tag=1\r\nTo: <sip:a@a.test>\r\nCall-ID: c\r\n"
	if d.sent++; key != noKey {
		text += fmt.Sprintf(`Authorization: NTLM realm="%s", opaque="%d", cnum="%d", response="%02x"`+"\r\n",
			sipae.Realm, key, d.sent, byte(key))
	}
	m := new(flow.Message)
	if m.ScanFirst([]byte(text+"Content-Length: 0\r\n\r\n")) == 0 {
		d.t.Fatalf("not a message: %q", text)
	}
	return m
}

// registerAgo returns a REGISTER without a signature that has arrived some time ago.
func (d *device) registerAgo(ago time.Duration) *Request {
	return &Request{Message: d.message(register, noKey), User: "sip:a@a.test", Secret: new(event.Secret),
		Now: time.Now().Add(-ago)}
}

func (d *device) getKey(key byteKey, r *Request) {
	d.associate(sipae.New("NTLM", "host", fmt.Sprint(key), key), NTLM, r)
}

func (d *device) accepts(start string, key byteKey) bool { return d.Signed(d.message(start, key)) }

func signedIn(t *testing.T, ago time.Duration) *device {
	d := &device{t: t}
	d.getKey(firstKey, d.registerAgo(ago))
	return d
}

func TestUnsignedAnswersCountOnlyDuringARenewal(t *testing.T) {
	d := signedIn(t, time.Hour)
	if d.accepts(ok, noKey) {
		t.Error("an unsigned answer counts before a renewal")
	}
	if !d.BeginRenewal(d.registerAgo(2*renewalTime)) || d.accepts(ok, noKey) {
		t.Error("an unsigned answer counts after a renewal that was given up")
	}
	if d.BeginRenewal(d.registerAgo(renewalTime / 2)) {
		t.Error("requests without a proof can make a renewal last for ever")
	}
	if !d.BeginRenewal(d.registerAgo(0)) || !d.accepts(ok, noKey) {
		t.Error("an unsigned answer does not count during a renewal")
	}
	if d.accepts(info, noKey) || d.accepts(ok, thirdKey) {
		t.Error("an unsigned request or a wrong signature counts during a renewal")
	}
	signer := d.Signer()
	d.getKey(secondKey, d.registerAgo(0))
	if d.accepts(ok, noKey) {
		t.Error("an unsigned answer counts after a renewal")
	}
	if d.Signer() != signer {
		t.Error("the signer has changed, so messages would pass those that are held")
	}
}

func TestPreviousKeys(t *testing.T) {
	for name, c := range map[string]struct {
		signedInAgo, renewedAgo time.Duration
		before                  func(*device, *Request)
		want                    bool
	}{
		"just renewed":    {signedInAgo: time.Hour, want: true},
		"renewed earlier": {signedInAgo: time.Hour, renewedAgo: renewalTime + time.Second},
		"expired":         {signedInAgo: associationLife + time.Second},
		"signed out":      {before: func(d *device, _ *Request) { d.End(1) }},
		"another user":    {before: func(_ *device, r *Request) { r.User = "sip:b@a.test" }},
		"new password":    {before: func(_ *device, r *Request) { r.Secret.HA1SHA256 = []byte{1} }},
		"renewed twice":   {before: func(d *device, r *Request) { d.getKey(thirdKey, r) }},
	} {
		d := signedIn(t, c.signedInAgo)
		r := d.registerAgo(c.renewedAgo)
		if c.before != nil {
			c.before(d, r)
		}
		d.getKey(secondKey, r)
		m := d.message(info, firstKey)
		if d.Holds(m) != c.want || d.Signed(m) != c.want {
			t.Errorf("%s: the previous keys count: %v", name, !c.want)
		}
		if d.Signed(m) || !d.accepts(info, secondKey) {
			t.Errorf("%s: a replay counts, or the new keys do not", name)
		}
	}
}
