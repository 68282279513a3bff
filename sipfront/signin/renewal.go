package signin

import (
	"sync/atomic"
	"time"

	"parley/sipfront/flow"
	"parley/sipfront/sipae"
)

// renewalTime is how long a renewal of the keys may take, and how long the previous keys count after it. It is the
// time for which clients keep them ([MS-SIPAE] section 3.2.6).
const renewalTime = 32 * time.Second

// newestKeys signs with the newest association of a flow, so that a device has one signer through all its renewals.
type newestKeys struct {
	atomic.Pointer[sipae.Association]
}

// Sign implements flow.Signer.
func (k *newestKeys) Sign(dst []byte, p *flow.Parts) []byte { return k.Load().Sign(dst, p) }

// renewal is the state of a change of keys.
type renewal struct {
	began         time.Time          // of one that has not succeeded yet
	previous      *sipae.Association // the keys before the last one that has
	previousUntil time.Time
}

// BeginRenewal is for a request that Associated has not accepted. It reports whether the request begins a renewal of
// the keys. Such a request proves nothing, so one that does not succeed is followed by a pause as long as itself.
func (f *Flow) BeginRenewal(r *Request) bool {
	if f.association == nil || !r.Message.Is("REGISTER") || r.Now.Before(f.renewal.began.Add(2*renewalTime)) {
		return false
	}
	f.renewal.began = r.Now
	return true
}

// Renews reports whether a request is a step of a renewal of the keys. It proves nothing.
func (f *Flow) Renews(m *flow.Message) bool {
	if f.association == nil || !m.Is("REGISTER") {
		return false
	}
	cred, ok := sipae.Parse(m, "NTLM", "Kerberos")
	return !ok || cred.Handshake
}

// RenewingFor reports whether a renewal has begun less than limit ago, and has not succeeded yet.
func (f *Flow) RenewingFor(limit time.Duration, now time.Time) bool {
	return f.association != nil && now.Before(f.renewal.began.Add(limit))
}

// underWay reports whether a renewal has begun and may still succeed.
func (r *renewal) underWay(now time.Time) bool { return now.Before(r.began.Add(renewalTime)) }

// previousKeys returns the keys before the last renewal while they count, or nil.
func (r *renewal) previousKeys(now time.Time) *sipae.Association {
	if now.After(r.previousUntil) {
		return nil
	}
	return r.previous
}

// keepPreviousKeys is called before a flow gets new keys. The present ones count no longer than they would have, and
// not at all for another user or after a change of the password.
func (f *Flow) keepPreviousKeys(r *Request) {
	f.renewal = renewal{}
	if f.user != r.User || f.proof != proofOf(r.Secret) {
		return
	}
	f.renewal.previous, f.renewal.previousUntil = f.association, r.Now.Add(renewalTime)
	if f.until.Before(f.renewal.previousUntil) {
		f.renewal.previousUntil = f.until
	}
}
