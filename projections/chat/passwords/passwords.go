// Package passwords hashes passwords for the pool, and checks sign-ins against the hashes.
//
// Digest and NTLM authentication need only the hash of a password, so a stolen hash is enough to sign in. The hashes
// are therefore encrypted ("sealed") with a key that only the nodes have. The log, the views and the commands between
// nodes contain only the encrypted form.
package passwords

import (
	"bytes"
	"cmp"
	"crypto/hmac"
	"crypto/md5" //nolint:gosec // RFC 8760: for clients that know nothing better
	"crypto/sha256"
	"crypto/subtle"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	//nolint:staticcheck // NTLM is made of it
	"golang.org/x/crypto/md4"
	"golang.org/x/text/unicode/norm"

	"parley/log/event"
	"parley/log/wire"
)

// Hashes has the hashes of a password for the sign-in methods. Clients hash what their users type, so there is one hash for
// each accepted spelling of the name and the password. The first is for the address and the composed password (NFC).
type Hashes struct {
	Realm  string
	User   event.Principal // the address in the hashes for Digest, if the account was renamed since
	SHA256 [][]byte        // Digest: H(name:realm:password), RFC 7616 section 3.4.2
	MD5    [][]byte        // the same for old clients; empty if that is switched off
	NT     [][]byte        // NTLM: MD4 of the password in UTF-16 ([MS-NLMP] section 3.3.2); empty: NTLM does not work for the account
}

func (h *Hashes) code(c *wire.Coder) {
	list := func(all *[][]byte, size int, visit func(first, others *[]byte)) {
		var first, others []byte
		if len(*all) > 0 {
			first, others = (*all)[0], bytes.Join((*all)[1:], nil)
		}
		if visit(&first, &others); c.Reading() && len(first) > 0 {
			*all = append([][]byte{first}, slices.Collect(slices.Chunk(others, size))...)
		}
	}
	list(&h.SHA256, sha256.Size, func(first, others *[]byte) { c.Bytes(1, first); c.Bytes(4, others) })
	list(&h.MD5, md5.Size, func(first, others *[]byte) { c.Bytes(2, first); c.Bytes(5, others) })
	list(&h.NT, md4.Size, func(first, others *[]byte) { c.Bytes(3, first); c.Bytes(6, others) })
}

// Names returns the user names that an account can use with Digest, the address first. The name is hashed together with the
// password, so only these spellings work: with and without the domain, in small letters or with a capital first letter (as
// telephones write it), and with letters outside ASCII escaped or decomposed (as some clients send them).
func Names(user event.Principal) (names []string) {
	whole := user.Address()
	short, _, _ := strings.Cut(whole, "@")
	for _, n := range []string{whole, short} {
		r, size := utf8.DecodeRuneInString(n)
		for _, n := range []string{n, string(unicode.ToUpper(r)) + n[size:], escaped(n), norm.NFD.String(n)} {
			if n != "" && !slices.Contains(names, n) {
				names = append(names, n)
			}
		}
	}
	return names
}

// escaped returns a name with the escapes of a SIP URI.
func escaped(name string) string {
	var b strings.Builder
	for i := range len(name) {
		if c := name[i]; c < utf8.RuneSelf {
			b.WriteByte(c)
		} else {
			fmt.Fprintf(&b, "%%%02X", c)
		}
	}
	return b.String()
}

// ErrText is returned for a password that no client can send.
var ErrText = errors.New("it has line ends, or characters that were lost in a conversion; save it as one line of UTF-8")

// Check returns an error for a password that no client can send.
func Check(password string) error {
	if !utf8.ValidString(password) || strings.ContainsAny(password, "\x00\r\n\ufffd") {
		return ErrText
	}
	return nil
}

// Hash returns the hashes of a password. Clients send letters outside ASCII composed or decomposed, depending on their system,
// so both forms are hashed.
func Hash(user event.Principal, realm, password string, withMD5 bool) Hashes {
	h := Hashes{Realm: realm}
	typed := []string{norm.NFC.String(password), norm.NFD.String(password), password}
	names := Names(user)
	for i, password := range typed {
		if slices.Contains(typed[:i], password) {
			continue
		}
		for _, name := range names {
			a1 := []byte(name + ":" + realm + ":" + password)
			sum := sha256.Sum256(a1)
			h.SHA256 = append(h.SHA256, sum[:])
			if withMD5 {
				old := md5.Sum(a1) //nolint:gosec // see the import
				h.MD5 = append(h.MD5, old[:])
			}
		}
		nt := md4.New()
		for _, u := range utf16.Encode([]rune(password)) {
			nt.Write(binary.LittleEndian.AppendUint16(nil, u))
		}
		h.NT = append(h.NT, nt.Sum(nil))
	}
	return h
}

// Match reports whether a password is the user's.
func (h *Hashes) Match(user event.Principal, password string) bool {
	typed, match := Hash(cmp.Or(h.User, user), h.Realm, password, false), 0
	for _, stored := range h.SHA256 {
		match |= subtle.ConstantTimeCompare(stored, typed.SHA256[0])
	}
	return match == 1
}

// Secret returns the sealed hashes of a password.
func (v *Vault) Secret(user event.Principal, realm, password string, withMD5 bool) event.Secret {
	return v.SecretUnlessSame(new(event.Secret), user, realm, password, withMD5)
}

// SecretUnlessSame is Secret for an account that has the secret old. If the password is the same, it returns old. So
// an import that repeats the passwords changes nothing, and one that a revoked key has exposed still shows that.
func (v *Vault) SecretUnlessSame(
	old *event.Secret, user event.Principal, realm, password string, withMD5 bool,
) event.Secret {
	h := Hash(user, realm, password, withMD5)
	if v == nil {
		s := event.Secret{Realm: realm, HA1SHA256: h.SHA256[0]}
		if withMD5 {
			s.HA1MD5 = h.MD5[0]
		}
		return s
	}
	plain, err := new(wire.Coder).Write(h.code)
	if err != nil {
		panic(err) // cannot fail for a few short fields
	}
	bound := []byte(string(user) + "\n" + realm)
	if k := v.held(sealedWith(old.Sealed)); k != nil {
		if same := k.seal(bound, plain); bytes.Equal(same, old.Sealed) {
			return event.Secret{Realm: realm, Sealed: same}
		}
	}
	return event.Secret{Realm: realm, Sealed: v.sealingOrRandomKey().seal(bound, plain)}
}

// seal encrypts something that can be opened only for bound.
func (k *key) seal(bound, plain []byte) []byte {
	// The nonce is derived from the content, so that the same password of a user always gives the same secret, and a
	// repeated import changes nothing.
	mac := hmac.New(sha256.New, k.nonce)
	mac.Write(bound)
	mac.Write([]byte{0})
	mac.Write(plain)
	nonce := mac.Sum(nil)[:k.aead.NonceSize()]
	sealed := append(k.id[:len(k.id):len(k.id)], nonce...)
	return k.aead.Seal(sealed, nonce, plain, bound)
}

// Open returns the hashes of a secret. Unsealed secrets, from a pool without a key or from an older version, are
// returned as they are. An account without a password has none.
func (v *Vault) Open(user event.Principal, s *event.Secret) (Hashes, error) {
	if len(s.Sealed) == 0 {
		h := Hashes{Realm: s.Realm, User: s.User}
		if len(s.HA1SHA256) > 0 {
			h.SHA256 = [][]byte{s.HA1SHA256}
		}
		if len(s.HA1MD5) > 0 {
			h.MD5 = [][]byte{s.HA1MD5}
		}
		return h, nil
	}
	h := Hashes{Realm: s.Realm, User: s.User}
	plain, err := v.open(string(user), []byte(string(cmp.Or(s.User, user))+"\n"+s.Realm), s.Sealed)
	if err != nil {
		return Hashes{}, err
	}
	return h, new(wire.Coder).Read(plain, h.code)
}

// open undoes seal. whose is for messages.
func (v *Vault) open(whose string, bound, sealed []byte) ([]byte, error) {
	if v == nil {
		return nil, ErrNoKey
	}
	k, err := v.heldOrNew(sealedWith(sealed))
	if k == nil {
		return nil, cmp.Or(err, ErrNoKey)
	}
	if rest := sealed[len(k.id):]; len(rest) >= k.aead.NonceSize() {
		if plain, err := k.aead.Open(nil, rest[:k.aead.NonceSize()], rest[k.aead.NonceSize():], bound); err == nil {
			return plain, nil
		}
	}
	return nil, fmt.Errorf("the stored password of %s cannot be read: %w", whose, event.ErrCorrupt)
}

// Conceal seals a password that the pool itself sends to another server, for an account there. v must not be nil.
func (v *Vault) Conceal(account, password string) event.Secret {
	return event.Secret{Sealed: v.sealingOrRandomKey().seal([]byte("\x00"+account), []byte(password))}
}

// Reveal undoes Conceal.
func (v *Vault) Reveal(account string, s *event.Secret) (string, error) {
	plain, err := v.open("the directory", []byte("\x00"+account), s.Sealed)
	return string(plain), err
}
