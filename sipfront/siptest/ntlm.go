package siptest

import (
	"bytes"
	"crypto/hmac"
	"crypto/md5" //nolint:gosec // NTLM is made of it
	"crypto/rand"
	"crypto/rc4" //nolint:gosec // as above
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf16"

	//nolint:staticcheck // NTLM is made of it
	"golang.org/x/crypto/md4"
)

// signature is the client side of a sign-in with NTLM or Kerberos, after which both sides sign ([MS-NLMP], [MS-SIPAE]).
type signature struct {
	scheme, target, opaque string
	keys                   Keys
	number                 int
}

// Keys make the client's signatures and check those of the server. Signatures are in hexadecimal digits.
type Keys interface {
	Sign(text string) string
	Check(text, signature string) bool
}

type ntlmKeys struct{ out, in mac }

func (k ntlmKeys) Sign(text string) string           { return k.out.of(text) }
func (k ntlmKeys) Check(text, signature string) bool { return k.in.of(text) == signature }

const msRealm = "SIP Communications Service"

// mac has the keys for one direction.
type mac struct{ sign, seal []byte }

func hmacMD5(key []byte, parts ...[]byte) []byte {
	h := hmac.New(md5.New, key)
	for _, p := range parts {
		h.Write(p)
	}
	return h.Sum(nil)
}

func wide(s string) (b []byte) {
	for _, u := range utf16.Encode([]rune(s)) {
		b = binary.LittleEndian.AppendUint16(b, u)
	}
	return b
}

func directed(session []byte, direction string) mac {
	key := func(kind string) []byte {
		sum := md5.Sum(append(bytes.Clone(session), "session key to "+direction+" "+kind+" key magic constant\x00"...)) //nolint:gosec // see the import
		return sum[:]
	}
	return mac{sign: key("signing"), seal: key("sealing")}
}

func (m mac) of(text string) string {
	no := []byte{100, 0, 0, 0}
	sum := hmacMD5(m.sign, no, []byte(text))[:8]
	key := md5.Sum(append(bytes.Clone(m.seal), no...)) //nolint:gosec // see the import
	c, err := rc4.NewCipher(key[:])
	if err != nil {
		panic(err) // cannot happen: the key has 16 bytes
	}
	c.XORKeyStream(sum, sum)
	return "01000000" + hex.EncodeToString(sum) + "64000000"
}

// parameter returns the value of a parameter in quotes.
func parameter(header, name string) string {
	_, rest, _ := strings.Cut(header, " "+name+`="`)
	v, _, _ := strings.Cut(rest, `"`)
	return v
}

// ntlm signs in with NTLM: it repeats r until the server has the response to its challenge.
func (c *Client) ntlm(r Request) *Message {
	with := func(more string) *Message {
		again := r
		again.Headers = append(append([]string(nil), r.Headers...), `Authorization: NTLM qop="auth", realm="`+msRealm+`", `+more+", version=3")
		return c.Do(again)
	}
	m := with(`gssapi-data=""`)
	if m == nil || m.Status() != 401 {
		return m
	}
	var asked string
	for _, h := range m.Headers("WWW-Authenticate") {
		if strings.HasPrefix(h, "NTLM ") {
			asked = h
		}
	}
	question, err := base64.StdEncoding.DecodeString(parameter(asked, "gssapi-data"))
	if err != nil || len(question) < 48 {
		c.fail("no NTLM challenge in %q", asked)
		return m
	}
	answer, s := c.answerNTLM(question)
	s.target, s.opaque = parameter(asked, "targetname"), parameter(asked, "opaque")
	if m = with(`opaque="` + s.opaque + `", targetname="` + s.target + `", gssapi-data="` + base64.StdEncoding.EncodeToString(answer) + `"`); m != nil && m.Status() == 200 {
		c.signature.Store(s)
	}
	return m
}

func (c *Client) answerNTLM(question []byte) ([]byte, *signature) {
	at := binary.LittleEndian.Uint32(question[44:])
	info := question[at : at+uint32(binary.LittleEndian.Uint16(question[40:]))]
	name, _, _ := strings.Cut(c.o.User, "@")
	hash := md4.New()
	hash.Write(wide(c.o.Password))
	owner := hmacMD5(hash.Sum(nil), wide(strings.ToUpper(name)), wide("CONTOSO"))
	random := make([]byte, 24)
	rand.Read(random) //nolint:errcheck // never fails
	blob := append(append([]byte{1, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0}, random[:8]...), 0, 0, 0, 0)
	blob = append(append(blob, info...), 0, 0, 0, 0)
	proof := hmacMD5(owner, question[24:32], blob)
	session, key := random[8:], make([]byte, 16)
	cipher, err := rc4.NewCipher(hmacMD5(owner, proof))
	if err != nil {
		panic(err) // cannot happen: the key has 16 bytes
	}
	cipher.XORKeyStream(key, session)
	b := append([]byte("NTLMSSP\x00"), 3, 0, 0, 0)
	var payload []byte
	for _, f := range [][]byte{make([]byte, 24), append(proof, blob...), wide("CONTOSO"), wide(name), nil, key} {
		b = binary.LittleEndian.AppendUint16(b, uint16(len(f)))
		b = binary.LittleEndian.AppendUint16(b, uint16(len(f)))
		b = binary.LittleEndian.AppendUint32(b, uint32(64+len(payload)))
		payload = append(payload, f...)
	}
	b = binary.LittleEndian.AppendUint32(b, 0x62988255) // the flags of pidgin-sipe
	return append(b, payload...), &signature{scheme: "NTLM", keys: ntlmKeys{directed(session, "client-to-server"), directed(session, "server-to-client")}}
}

// text returns the signed text of a message.
func (s *signature) text(m *Message, random, number string) string {
	tag := func(v string) string {
		_, rest, _ := strings.Cut(v, ";tag=")
		t, _, _ := strings.Cut(rest, ";")
		return t
	}
	seq, method, _ := strings.Cut(m.Header("CSeq"), " ")
	from, to := m.Header("From"), m.Header("To")
	items := []string{s.scheme, random, number, msRealm, s.target, m.Header("Call-ID"), seq, method, uri(from), tag(from), uri(to), tag(to), "", "", m.Header("Expires")}
	if m.Status() != 0 {
		items = append(items, strconv.Itoa(m.Status()))
	}
	return "<" + strings.Join(items, "><") + ">"
}

// sign adds a signature to an outgoing message. Calls are not concurrent.
func (s *signature) sign(b []byte) []byte {
	head, body, ok := bytes.Cut(b, []byte("\r\n\r\n"))
	if !ok || len(head) == 0 {
		return b // a keep-alive
	}
	lines := strings.Split(string(head), "\r\n")
	m := &Message{Start: lines[0], Lines: lines[1:]}
	if strings.Contains(string(head), "\r\nAuthorization: ") {
		return b
	}
	s.number++
	number := strconv.Itoa(s.number)
	line := fmt.Sprintf(`Authorization: %s qop="auth", opaque="%s", realm="%s", targetname="%s", crand="0a0b0c0d", cnum="%s", response="%s"`,
		s.scheme, s.opaque, msRealm, s.target, number, s.keys.Sign(s.text(m, "0a0b0c0d", number)))
	return append([]byte(string(head)+"\r\n"+line+"\r\n\r\n"), body...)
}

// check returns an error if the signature of a received message is wrong.
func (s *signature) check(m *Message) error {
	if n := m.Status(); n == 401 || n > 0 && n < 200 {
		return nil
	}
	all := m.Headers("Authentication-Info")
	if len(all) != 1 {
		return fmt.Errorf("%d signatures in %q", len(all), m)
	}
	got := parameter(all[0], "rspauth")
	if got == "" { // it is the first parameter
		_, rest, _ := strings.Cut(all[0], `rspauth="`)
		got, _, _ = strings.Cut(rest, `"`)
	}
	if !s.keys.Check(s.text(m, parameter(all[0], "srand"), parameter(all[0], "snum")), got) {
		return errors.New("a wrong signature in " + m.String())
	}
	return nil
}
