// Package signin authenticates the user of a SIP connection with Digest, NTLM or Kerberos. After a sign-in with NTLM or
// Kerberos, both client and server sign every SIP message. The package tells its caller how to answer a request, and
// knows nothing about rooms or dialogs.
package signin

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"errors"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"time"

	"parley/log/event"
	"parley/projections/chat/passwords"
	"parley/sipfront/digest"
	"parley/sipfront/flow"
	"parley/sipfront/kerberos"
	"parley/sipfront/ntlm"
	"parley/sipfront/sipae"
)

// The schemes of Config.Schemes.
const (
	Digest   = "digest"
	NTLM     = "ntlm"
	Kerberos = "kerberos"
)

// Config says how users sign in.
type Config struct {
	Schemes []string           // schemes that are offered to clients, the best first
	Host    string             // full name of this node, the target of sign-ins with signatures
	Vault   *passwords.Vault   // decrypts the stored secrets of passwords
	MD5     bool               // also accept Digest with MD5
	Tickets *kerberos.Acceptor // nil: Kerberos is not offered
	Guard   *passwords.Guard   // slows down the guessing of passwords; nil: the server creates its own
	Logger  *slog.Logger
}

// Server checks sign-ins.
type Server struct {
	Config
	digest *digest.Server
	old    oldClients
}

// New returns a server.
func New(c Config) (*Server, error) {
	if c.Guard == nil {
		c.Guard = new(passwords.Guard)
	}
	d, err := digest.NewServer(c.MD5)
	return &Server{Config: c, digest: d}, err
}

// associationLife is how long a client may use the keys of one sign-in. Clients sign in again by themselves a little
// earlier (seen of pidgin-sipe).
const associationLife = 8 * time.Hour

// Flow is the state of the sign-in of one device on a connection. Only one goroutine may use it.
type Flow struct {
	Digest    digest.State
	Datagrams bool   // the flow is only an address (UDP), so only Digest is offered
	Loopback  bool   // the peer is on this host
	Source    string // host of the peer
	Crowded   bool   // Source is a proxy that does not say whom it speaks for, so each account is a source of its own

	association *sipae.Association // nil: messages are not signed
	user        event.Principal    // the user of the association
	until       time.Time
	proof       string // stored secret of the account's password at the sign-in; if it changes, the association ends
	scheme      string // of the last proof
	md5         bool   // the last proof was Digest with MD5
	signer      *newestKeys
	renewal     renewal

	devicePassword event.SignInID // of the last proof; empty: that was another credential
	kerberosToken  string         // the TokenID of the last ticket

	question *ntlm.Challenge // challenge that waits for its response
	opaque   string          // opaque parameter of the challenge
}

// Request is a request whose sender must be authenticated.
type Request struct {
	Message *flow.Message
	User    event.Principal // user that the request names
	Secret  *event.Secret   // of that account; empty if there is none
	Origin  event.Origin    // of that account
	Domain  string          // domain of the pool
	Realm   string          // realm for Digest; valid in a quoted string
	Now     time.Time
	Tag     func() string // returns random names

	DevicePasswords     []DevicePassword // of that account
	OnlyDevicePasswords bool             // neither the account's password nor Kerberos counts

	// These are the same for all accounts, even unknown ones, so an answer to a stranger may depend on them.
	PoolNeedsDevicePasswords bool // a policy demands device passwords of people
	HasDirectory             bool // the pool syncs accounts from a directory
	HasSingleSignOn          bool // it has bound accounts, which take no password of their own
}

// Answer is the answer to a request. The zero value means that the user is authenticated.
type Answer struct {
	Status  int
	Reason  string
	Cause   string // metric label, one of a few constant words; empty for a normal challenge of the handshake
	Headers string // complete lines
	Code    int    // code of the reason; clients show it with Text
	Text    string
	Wrong   bool // the password is wrong; after several of these the client is disconnected
	Busy    bool // the client should try again later
}

// Proven reports whether the user is authenticated.
func (a *Answer) Proven() bool { return a.Status == 0 }

// Refusal returns why credentials were refused, for the log. It is "" for a challenge or a step of a handshake.
func (a *Answer) Refusal() event.Cause {
	switch {
	case a.Cause == "too_many_failures":
		return event.CausePaused
	case a.Cause == "device_suspended":
		return event.CauseSuspended
	case a.Wrong, a.Status == 403 && a.Cause != "datagram":
		return event.CauseWrong
	}
	return ""
}

// signs reports whether a client may support NTLM and Kerberos in SIP. Microsoft's clients and pidgin-sipe name
// Microsoft's extensions. Other clients are not offered these schemes, because some stop at a challenge that
// they cannot parse.
func signs(m *flow.Message) bool {
	for i := range m.Headers {
		if h := &m.Headers[i]; h.ID == flow.Supported {
			v := strings.ToLower(string(h.Value))
			if strings.Contains(v, "gruu-10") || strings.Contains(v, "msrtc-event-categories") || strings.Contains(v, "ms-benotify") {
				return true
			}
		}
	}
	return false
}

func wireName(scheme string) string {
	if scheme == Kerberos {
		return "Kerberos"
	}
	return "NTLM"
}

// target returns the name of this node in the form of a scheme.
func (s *Server) target(scheme string) string {
	if scheme == Kerberos {
		return s.Tickets.Target()
	}
	return s.Host
}

func (s *Server) offers(scheme string) bool { return slices.Contains(s.Schemes, scheme) }

// Challenge returns a request for credentials, with the schemes in their order.
func (s *Server) Challenge(f *Flow, r *Request, stale bool) Answer {
	lines := ""
	signing := !f.Datagrams && (signs(r.Message) || !s.offers(Digest))
	for _, scheme := range s.Schemes {
		switch {
		case scheme == Digest:
			lines += s.digest.Challenge(&f.Digest, r.Realm, stale, s.MD5 && (f.md5 || s.old.only(f, r)), r.Now)
		case signing && (scheme != Kerberos || s.Tickets != nil && !r.refusedByPolicy()):
			lines += sipae.Challenge(wireName(scheme), s.target(scheme), "")
		}
	}
	if lines == "" && r.refusedByPolicy() && !f.Datagrams {
		return Answer{
			Status: 403, Reason: "A Device Password Is Needed", Cause: "device_password", Code: 4016,
			Text: "This pool requires device passwords, but sip.authentication has neither digest nor ntlm",
		}
	}
	if lines == "" {
		return Answer{Status: 403, Reason: "Sign In over TCP or TLS", Cause: "datagram", Code: 4010, Text: "Sign in over TCP or TLS, not UDP"}
	}
	return Answer{Status: 401, Reason: "Unauthorized", Headers: lines + dateLine(r.Now)}
}

// dateLine returns the Date header of challenges, with which clients compare their clock ([MS-SIP] section 2.2.1).
func dateLine(now time.Time) string {
	return "Date: " + now.UTC().Format("Mon, 02 Jan 2006 15:04:05") + " GMT\r\n"
}

// Asked reports whether a challenge waits for its response on this connection.
func (f *Flow) Asked() bool { return f.question != nil }

// Signed checks the signature of a message on a connection whose client signs. A REGISTER that starts a new sign-in
// has no signature, and neither have the answers of pidgin-sipe until that sign-in is complete.
func (f *Flow) Signed(m *flow.Message) bool {
	if f.association == nil {
		return true
	}
	cred, ok := sipae.Parse(m, "NTLM", "Kerberos")
	unsigned := !ok || cred.Handshake
	switch {
	case unsigned && m.Is("REGISTER"):
		return true // Authenticate decides
	case unsigned && !m.Request() && f.renewal.underWay(time.Now()):
		return true
	case !ok:
		return false
	case f.association.VerifyWith(m, &cred):
		return true
	}
	previous := f.renewal.previousKeys(time.Now())
	return previous != nil && previous.VerifyWith(m, &cred)
}

// Holds reports whether a message names the keys of this sign-in. It does not check the signature.
func (f *Flow) Holds(m *flow.Message) bool {
	if f.association == nil {
		return false
	}
	cred, ok := sipae.Parse(m, "NTLM", "Kerberos")
	previous := f.renewal.previousKeys(time.Now())
	return ok && (f.association.Is(&cred) || previous != nil && previous.Is(&cred))
}

// Scheme returns the scheme of the last proof, or "" if there was none.
func (f *Flow) Scheme() string { return f.scheme }

// KerberosToken identifies the token of the last proof. It is "" if that proof was no Kerberos ticket.
func (f *Flow) KerberosToken() string {
	if f.scheme != Kerberos {
		return ""
	}
	return f.kerberosToken
}

// Until returns when the keys of the sign-in end. ok is false if it has none.
func (f *Flow) Until() (end time.Time, ok bool) { return f.until, f.association != nil }

// End makes the keys and all nonces so far worthless as a proof. The keys still sign, because the client reads no refusal
// without a signature. number is the new, unused value of Digest.Flow.
func (f *Flow) End(number uint64) {
	f.Digest, f.until = digest.State{Flow: number, Remote: f.Digest.Remote}, time.Time{}
	f.renewal, f.kerberosToken = renewal{}, ""
}

// Associated reports whether a correctly signed request is from a user whose sign-in is still valid.
func (f *Flow) Associated(r *Request) bool {
	if f.association == nil || f.user != r.User || r.Now.After(f.until) || f.proof != proofOf(r.Secret) {
		return false
	}
	if !r.allows(f.devicePassword) {
		return false
	}
	cred, ok := sipae.Parse(r.Message, "NTLM", "Kerberos")
	return ok && !cred.Handshake
}

// proofOf returns a value that changes with the password of an account.
func proofOf(s *event.Secret) string { return string(s.Sealed) + string(s.HA1SHA256) }

// Signer returns the signer for messages to the client, or nil if they are not signed. It stays the same when the
// keys are renewed.
func (f *Flow) Signer() flow.Signer {
	if f.association == nil {
		return nil
	}
	return f.signer
}

// Authenticate checks the credentials of a request.
func (s *Server) Authenticate(f *Flow, r *Request) Answer {
	if !f.Datagrams && s.offers(NTLM) {
		if cred, ok := sipae.Parse(r.Message, "NTLM"); ok && cred.Handshake {
			return s.answerNTLM(f, r, &cred)
		}
	}
	if !f.Datagrams && s.offers(Kerberos) && s.Tickets != nil {
		if cred, ok := sipae.Parse(r.Message, "Kerberos"); ok && len(cred.GSSAPI) > 0 {
			return s.answerKerberos(f, r, &cred)
		}
	}
	if f.Holds(r.Message) && !r.Message.Is("REGISTER") { // after a challenge it would repeat the request for ever (seen of pidgin-sipe)
		return Answer{Status: 403, Reason: "Forbidden", Cause: "signed_out", Code: 4013, Text: "This sign-in has ended. Sign in again"}
	}
	if s.offers(Digest) {
		for i := range r.Message.Headers {
			if id := r.Message.Headers[i].ID; id == flow.Authorization || id == flow.ProxyAuthorization {
				if p := digest.Parse(r.Message.Headers[i].Value); p != nil && p.Realm == r.Realm {
					return s.checkDigest(f, r, p)
				}
			}
		}
	}
	return s.Challenge(f, r, false)
}

func (s *Server) checkDigest(f *Flow, r *Request, p *digest.Credentials) Answer {
	if pause := s.Guard.Pause(r.User, f.source(r.User), r.Now); pause > 0 {
		return tooMany(pause)
	}
	s.old.answered(f, r, p.Old())
	switch device, verdict := s.digestOfDevice(f, r, p); {
	case device != nil && device.Suspended && verdict == digest.Good: // credentials that are replayed prove nothing
		return Suspended()
	case device != nil:
		return s.answerRightDigest(f, r, p, verdict, device.ID)
	case r.refusedByPolicy():
		return s.refuseOtherPassword(f, r)
	}
	hashes, err := s.Vault.Open(r.User, r.Secret)
	if err != nil {
		return s.unreadable(r, err)
	}
	verdict := s.verify(f, r, p, &hashes)
	if verdict == digest.Good && r.OnlyDevicePasswords {
		return needsDevicePassword()
	}
	if verdict != digest.Bad && verdict != digest.BadAlgorithm {
		return s.answerRightDigest(f, r, p, verdict, "")
	}
	if hashes.User != "" && !slices.Contains(passwords.Names(hashes.User), p.Username) {
		return Answer{Status: 403, Reason: "Forbidden", Cause: "user_name", Code: 4012, Wrong: true,
			Text: "The address has changed. Change your password in the web client, " +
				"or keep the earlier address as the user name"}
	}
	if names := passwords.Names(cmp.Or(hashes.User, r.User)); !slices.Contains(names, p.Username) || len(hashes.SHA256) == 1 && p.Username != names[0] {
		// The name is part of the hash, and there is no stored hash for this spelling.
		return Answer{Status: 403, Reason: "The User Name Is " + names[0], Cause: "user_name", Code: 4012,
			Text: "Write the user name as " + names[0], Wrong: true}
	}
	s.Guard.Wrong(r.User, f.source(r.User), r.Now)
	return wrongPassword(r, string(verdict))
}

// wrongPassword is the same for an unknown account, a wrong password, and a password that only a directory has. A
// directory cannot check the hash that a client sends.
func wrongPassword(r *Request, cause string) Answer {
	a := Answer{Status: 403, Reason: "Forbidden", Cause: cause, Code: 4004, Text: "Authentication failed", Wrong: true}
	if r.HasDirectory {
		a.Reason = "Wrong Password, or That of the Directory"
		a.Text += ". The password of the directory does not work with this client. " +
			"Sign in with Kerberos, or make a device password in the web client"
	}
	if r.HasSingleSignOn {
		a.Text += ". If you use single sign-on, make a device password in the web client"
	}
	return a
}

func (s *Server) verify(f *Flow, r *Request, p *digest.Credentials, hashes *passwords.Hashes) digest.Verdict {
	secret := digest.Secret{Realm: hashes.Realm, SHA256: hashes.SHA256, MD5: hashes.MD5}
	return s.digest.Verify(&f.Digest, p, &secret, string(r.Message.Method), string(r.Message.URI), r.Now)
}

// answerRightDigest answers credentials that were made with the account's password, or with a device password.
func (s *Server) answerRightDigest(
	f *Flow, r *Request, p *digest.Credentials, verdict digest.Verdict, devicePassword event.SignInID,
) Answer {
	switch verdict {
	case digest.Good:
		s.Guard.Right(r.User, f.source(r.User), r.Now)
		f.association, f.scheme, f.md5, f.devicePassword = nil, Digest, p.Old(), devicePassword
		return Answer{}
	case digest.BadURI:
		return Answer{Status: 400, Reason: "Digest URI Differs", Cause: string(verdict)}
	}
	a := s.Challenge(f, r, true) // the nonce is stale, or was used
	a.Cause = string(verdict)
	return a
}

// answerNTLM handles one of the two steps of a sign-in with NTLM.
func (s *Server) answerNTLM(f *Flow, r *Request, cred *sipae.Credentials) Answer {
	message, err := base64.StdEncoding.DecodeString(string(cred.GSSAPI))
	if err != nil {
		return malformed("it is not base64")
	}
	if len(message) == 0 || f.question == nil || string(cred.Opaque) != f.opaque {
		f.question, f.opaque = ntlm.NewChallenge(s.Host, r.Domain, filetime(r.Now)), r.Tag()
		return Answer{Status: 401, Reason: "Unauthorized", Headers: sipae.Challenge("NTLM", s.Host,
			`opaque="`+f.opaque+`", gssapi-data="`+base64.StdEncoding.EncodeToString(f.question.Message())+`", `) + dateLine(r.Now)}
	}
	question := f.question
	f.question = nil // each challenge can be answered only once
	if pause := s.Guard.Pause(r.User, f.source(r.User), r.Now); pause > 0 {
		return tooMany(pause)
	}
	switch device, keys := s.ntlmOfDevice(r, question, message); {
	case device != nil && device.Suspended:
		return Suspended()
	case device != nil:
		return s.answerRightNTLM(f, r, cred, keys, device.ID)
	case r.refusedByPolicy():
		return s.refuseOtherPassword(f, r)
	}
	hashes, err := s.Vault.Open(r.User, r.Secret)
	if err != nil {
		return s.unreadable(r, err)
	}
	if len(hashes.NT) == 0 && len(hashes.SHA256) > 0 {
		s.Logger.Warn("an account has no password for NTLM; set the password again", slog.String("user", string(r.User)))
		return Answer{Status: 403, Reason: "Forbidden", Cause: "no_ntlm_password", Code: 4008,
			Text: "This account has no password for NTLM yet. Ask an administrator to set the password again"}
	}
	keys, err := question.Accept(message, hashes.NT)
	switch {
	case errors.Is(err, ntlm.ErrPassword):
		s.Guard.Wrong(r.User, f.source(r.User), r.Now)
		a := wrongPassword(r, "bad_credentials")
		if !r.HasDirectory && !r.HasSingleSignOn { // otherwise the user must read the text of a refusal
			again := s.Challenge(f, r, false) // the client asks the user again
			a.Status, a.Reason, a.Headers = again.Status, again.Reason, again.Headers
		}
		if bytes.Contains(r.Message.Get(flow.UserAgent), []byte("Sipe/")) { // seen of Debian's: it truncates the password at such a letter
			a.Text += ". If the password has other letters than a to z, this client cannot send it"
		}
		return a
	case err != nil:
		return malformed(err.Error())
	case r.OnlyDevicePasswords:
		return needsDevicePassword()
	}
	return s.answerRightNTLM(f, r, cred, keys, "")
}

// answerRightNTLM answers a response that was made with the account's password, or with a device password.
func (s *Server) answerRightNTLM(
	f *Flow, r *Request, cred *sipae.Credentials, keys *ntlm.Keys, devicePassword event.SignInID,
) Answer {
	a := sipae.New("NTLM", s.Host, f.opaque, keys)
	if cred.Version >= 4 && !a.VerifyWith(r.Message, cred) { // version 3 signs only the later messages
		return refused("bad_signature", "the signature of the request is wrong")
	}
	s.Guard.Right(r.User, f.source(r.User), r.Now)
	f.associate(a, NTLM, r)
	f.devicePassword = devicePassword
	return Answer{}
}

// source returns the origin of a password for the guard.
func (f *Flow) source(u event.Principal) string {
	return passwords.Source(f.Source, f.Loopback || f.Crowded, u)
}

// tooMany refuses to check passwords for a while.
func tooMany(pause time.Duration) Answer {
	seconds := strconv.Itoa(int((pause + time.Second - 1) / time.Second))
	return Answer{Status: 503, Reason: "Service Unavailable", Cause: "too_many_failures", Headers: "Retry-After: " + seconds + "\r\n", Code: 4011,
		Text: "Too many wrong passwords. Try again in " + seconds + " s"}
}

// answerKerberos handles a ticket.
func (s *Server) answerKerberos(f *Flow, r *Request, cred *sipae.Credentials) Answer {
	token, err := base64.StdEncoding.DecodeString(string(cred.GSSAPI))
	if err != nil {
		return malformed("it is not base64")
	}
	u, err := s.Tickets.Accept(token, r.Now)
	if err != nil {
		if errors.Is(err, kerberos.ErrKeytab) {
			s.Logger.Error("a Kerberos ticket cannot be decrypted; check that the keytab is for the service's account and its current password",
				slog.String("service", s.Tickets.Target()), slog.String("error", err.Error()))
			err = kerberos.ErrKeytab
		}
		return refused("kerberos", err.Error())
	}
	mine := slices.ContainsFunc(u.Names, func(n string) bool { return event.UserPrincipal(n) == r.User })
	if r.Origin.SID != "" { // a login need not be like its user's address, and may be like somebody else's
		mine = u.SID == r.Origin.SID
	}
	if !mine {
		return refused("ticket_of_other", "the Kerberos ticket is for "+strings.Join(u.Names, " or ")+", not for this address")
	}
	if r.OnlyDevicePasswords { // the directory's password is enough for a ticket
		a := needsDevicePassword()
		a.Text = "Kerberos is not enough for this account. " +
			"Make a device password in the web client, under Device passwords, and sign in with NTLM"
		return a
	}
	if r.Origin.PasswordChangedAfter(u.Authenticated) {
		return refused("kerberos",
			"the Kerberos ticket is older than your password; sign in to the computer again, or run kinit")
	}
	a := sipae.New("Kerberos", s.Tickets.Target(), r.Tag(), u.Keys)
	if cred.Version >= 4 && !a.VerifyWith(r.Message, cred) {
		return refused("bad_signature", "the signature of the request is wrong")
	}
	f.associate(a, Kerberos, r)
	f.devicePassword, f.kerberosToken = "", u.TokenID
	if u.Until.Before(f.until) {
		f.until = u.Until
	}
	return Answer{}
}

// refused returns the reason for a failed sign-in. Clients show the text to the user.
func refused(cause, why string) Answer {
	return Answer{Status: 403, Reason: "Forbidden", Cause: cause, Code: 4009, Text: "Sign-in failed: " + why}
}

// associate makes further messages signed: those to the client, and those from it, which are verified.
func (f *Flow) associate(a *sipae.Association, scheme string, r *Request) {
	f.keepPreviousKeys(r)
	if f.signer == nil {
		f.signer = new(newestKeys)
	}
	f.signer.Store(a)
	f.scheme = scheme
	f.association, f.user, f.until, f.proof = a, r.User, r.Now.Add(associationLife), proofOf(r.Secret)
}

func malformed(why string) Answer {
	return refused("malformed_token", "the data of the client cannot be read: "+why)
}

// unreadable refuses a sign-in because this node cannot decrypt the stored secret of the password.
func (s *Server) unreadable(r *Request, err error) Answer {
	s.Logger.Error("a password cannot be checked", slog.String("user", string(r.User)), slog.String("error", err.Error()))
	return Answer{Status: 503, Busy: true, Cause: "no_password_key"}
}

// filetime returns a time in the form of Windows: units of 100 ns since 1601.
func filetime(t time.Time) uint64 { return uint64(t.UnixNano()/100) + 116444736000000000 }
