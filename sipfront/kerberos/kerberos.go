// Package kerberos is the server side of a sign-in with a Kerberos ticket (RFC 4121, without mutual authentication). It
// needs only a keytab: it sends no requests to domain controllers and needs no machine account.
package kerberos

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"time"

	"github.com/jcmturner/gokrb5/v8/keytab"
	"github.com/jcmturner/gokrb5/v8/messages"
	"github.com/jcmturner/gokrb5/v8/types"

	"parley/internal/base/panics"
)

// Skew is the allowed error of a client's clock (RFC 4120 section 3.2.3).
const Skew = 5 * time.Minute

// maxToken limits the token of a client. Windows allows 48,000 bytes.
const maxToken = 48 << 10

// Acceptor checks tickets.
type Acceptor struct {
	file string
	web  bool // it takes tickets for each service HTTP/HOST in the file

	mu     panics.Mutex
	keys   *keytab.Keytab
	name   types.PrincipalName
	stamp  time.Time // modification time of the file
	looked time.Time
	seen   [2]map[[16]byte]struct{} // authenticators of the current and the previous period
	since  time.Time

	failures int // of the tickets since the last one that a key has decrypted
	failedAt time.Time
}

// Load reads a keytab. If it has several services, it uses the one of this host, otherwise the first one with the name sip.
func Load(file, host string) (*Acceptor, error) {
	a := &Acceptor{file: file}
	if err := a.read(); err != nil {
		return nil, err
	}
	var found bool
	if a.name, found = principalOf(a.keys, "sip", host); !found {
		return nil, fmt.Errorf("%s has no key for a service sip/HOST, where HOST is the full name of this machine "+
			"('parley manual administer/sign-in'): export one", file)
	}
	return a, nil
}

// principalOf returns the name class/host in a keytab, otherwise the first one of the class.
func principalOf(k *keytab.Keytab, class, host string) (name types.PrincipalName, found bool) {
	for _, e := range k.Entries {
		p := e.Principal
		if len(p.Components) != 2 || !strings.EqualFold(p.Components[0], class) {
			continue
		}
		mine := strings.EqualFold(p.Components[1], host)
		if !found || mine {
			name = types.PrincipalName{NameType: p.NameType, NameString: p.Components}
		}
		if found = true; mine {
			break
		}
	}
	return name, found
}

func (a *Acceptor) read() error {
	st, err := os.Stat(a.file)
	if err != nil {
		return err
	}
	content, err := os.ReadFile(a.file)
	if err != nil {
		return err
	}
	k := keytab.New()
	if k.Unmarshal(content) != nil { // the library's error quotes the file, with its keys
		return fmt.Errorf("%s is not a keytab, or is incomplete: export or copy it again", a.file)
	}
	a.keys, a.stamp = k, st.ModTime()
	return nil
}

// Target returns the service for which clients need a ticket.
func (a *Acceptor) Target() string { return strings.Join(a.name.NameString, "/") }

// User is the user of a ticket.
type User struct {
	Names []string  // addresses: the principal, and the address of the user in the domain's directory
	SID   string    // of the user in Active Directory; empty: the ticket has none
	Until time.Time // end of the ticket
	Keys  *Keys

	Authenticated time.Time // when the user has shown the password; renewing a ticket does not change that
	TokenID       string    // the same for each copy of the token, so that other servers can recognise a replay
}

// Errors of Accept. Their texts are shown to users, and say what to do.
var (
	ErrMalformed = errors.New("the client has sent no valid Kerberos ticket")
	ErrReplay    = errors.New("this ticket was already used; sign in again")
	ErrExpired   = errors.New("the Kerberos ticket has expired; sign in to the computer again, or run kinit")
	ErrKeytab    = errors.New("the server has no key for this Kerberos ticket; its administrator must renew the keytab")
)

// Accept checks the token of a client: a ticket for this service, and the proof that the client may use it.
func (a *Acceptor) Accept(token []byte, now time.Time) (*User, error) {
	request, ok := initial(token)
	if !ok {
		return nil, ErrMalformed
	}
	var q messages.APReq
	if err := unmarshal(&q, request); err != nil {
		return nil, ErrMalformed
	}
	keys, err := a.decrypt(&q.Ticket, now)
	a.noteDecryption(err, now)
	if err != nil {
		return nil, err
	}
	t := &q.Ticket.DecryptedEncPart
	if err := q.DecryptAuthenticator(t.Key); err != nil || !q.Authenticator.CName.Equal(t.CName) || q.Authenticator.CRealm != t.CRealm {
		return nil, ErrMalformed
	}
	sent := q.Authenticator.CTime.Add(time.Duration(q.Authenticator.Cusec) * time.Microsecond)
	if off := sent.Sub(now); off.Abs() > Skew {
		return nil, &SkewError{Off: off}
	}
	if now.After(t.EndTime.Add(Skew)) {
		return nil, ErrExpired
	}
	if t.StartTime.After(now.Add(Skew)) {
		return nil, &SkewError{Off: t.StartTime.Sub(now)}
	}
	sum := sha256.Sum256(q.EncryptedAuthenticator.Cipher) // the only part that others cannot change
	if !a.first([16]byte(sum[:16]), now) {
		return nil, ErrReplay
	}
	key := t.Key
	if q.Authenticator.SubKey.KeyType != 0 {
		key = q.Authenticator.SubKey
	}
	u := &User{Until: t.EndTime, Names: []string{strings.Join(t.CName.NameString, "/") + "@" + t.CRealm}}
	u.Authenticated, u.TokenID = t.AuthTime, string(sum[:])
	if u.Keys, err = newKeys(key, uint64(q.Authenticator.SeqNumber)); err != nil {
		return nil, err
	}
	var upn string
	if upn, u.SID = identity(&q.Ticket, keys, a.nameFor(&q.Ticket, keys)); upn != "" {
		u.Names = append(u.Names, upn)
	}
	return u, nil
}

// SkewError says that the clocks differ too much.
type SkewError struct{ Off time.Duration } // error of the client's clock; positive: it is fast

func (e *SkewError) Error() string {
	how := "slow"
	if e.Off > 0 {
		how = "fast"
	}
	return fmt.Sprintf("the clock of this computer is %v %s compared with the server, but Kerberos allows only %v; correct the clock", e.Off.Abs().Round(time.Second), how, Skew)
}

// initial unwraps the first token of a GSS mechanism (RFC 2743 section 3.1) and returns its AP-REQ.
func initial(b []byte) ([]byte, bool) {
	if len(b) < 2 || len(b) > maxToken || b[0] != 0x60 {
		return nil, false
	}
	head := 2
	if b[1] >= 0x80 {
		head += int(b[1] & 0x7f)
	}
	if len(b) < head {
		return nil, false
	}
	// The identifier of Kerberos 5 and of an AP-REQ (RFC 4121 section 4.1).
	return bytes.CutPrefix(b[head:], []byte{6, 9, 0x2a, 0x86, 0x48, 0x86, 0xf7, 0x12, 1, 2, 2, 1, 0})
}

// unmarshal returns an error if the library's decoder panics, because the input comes from unknown clients.
func unmarshal(q *messages.APReq, b []byte) (err error) {
	defer func() {
		if recover() != nil {
			err = ErrMalformed
		}
	}()
	return q.Unmarshal(b)
}

// decrypt decrypts a ticket. If no key fits and the keytab has changed, it reads the file again.
func (a *Acceptor) decrypt(t *messages.Ticket, now time.Time) (*keytab.Keytab, error) {
	a.mu.Lock()
	keys := a.keys
	a.mu.Unlock()
	err := open(t, keys, a.nameFor(t, keys))
	if err == nil {
		return keys, nil
	}
	a.mu.Lock()
	if st, serr := os.Stat(a.file); now.Sub(a.looked) >= time.Second && serr == nil && !st.ModTime().Equal(a.stamp) {
		a.looked = now
		if rerr := a.read(); rerr != nil {
			err = rerr
		}
	}
	fresh := a.keys
	a.mu.Unlock()
	if fresh != keys {
		if err = open(t, fresh, a.nameFor(t, fresh)); err == nil {
			return fresh, nil
		}
	}
	return nil, fmt.Errorf("%w (%w)", ErrKeytab, err)
}

func open(t *messages.Ticket, k *keytab.Keytab, name *types.PrincipalName) (err error) {
	defer func() {
		if r := recover(); r != nil { // see unmarshal
			err = ErrMalformed
		}
	}()
	if err = t.DecryptEncPart(k, name); err != nil && t.EncPart.KVNO != 0 {
		// ktpass can write the right key with another version number. Version 0 selects the newest key.
		t.EncPart.KVNO = 0
		if t.DecryptEncPart(k, name) == nil {
			return nil
		}
	}
	return err
}

// identity returns the user's address and SID in Active Directory, from the privilege attribute certificate (PAC) of the ticket.
func identity(t *messages.Ticket, k *keytab.Keytab, name *types.PrincipalName) (upn, sid string) {
	defer func() {
		if recover() != nil { // see unmarshal
			upn, sid = "", ""
		}
	}()
	is, p, err := t.GetPACType(k, name, slog.NewLogLogger(slog.DiscardHandler, slog.LevelInfo)) // it logs parts that it cannot read, such as compressed claims
	if !is || err != nil {
		return "", ""
	}
	if p.UPNDNSInfo != nil {
		upn = p.UPNDNSInfo.UPN
	}
	if v := p.KerbValidationInfo; v != nil {
		sid = fmt.Sprint(v.LogonDomainID.String(), "-", v.UserID)
	}
	return upn, sid
}

// maxSeen limits the stored authenticators of a period. With more of them the previous period is forgotten early.
const maxSeen = 100_000

// first stores an authenticator and reports whether it is new. Authenticators older than Skew are refused because of
// their time.
func (a *Acceptor) first(id [16]byte, now time.Time) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if now.Sub(a.since) > 2*Skew || len(a.seen[0]) >= maxSeen {
		a.seen[0], a.seen[1], a.since = map[[16]byte]struct{}{}, a.seen[0], now
	}
	for _, m := range a.seen {
		if _, ok := m[id]; ok {
			return false
		}
	}
	a.seen[0][id] = struct{}{}
	return true
}
