package kerberos

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jcmturner/gofork/encoding/asn1"
	"github.com/jcmturner/gokrb5/v8/asn1tools"
	"github.com/jcmturner/gokrb5/v8/crypto"
	"github.com/jcmturner/gokrb5/v8/gssapi"
	"github.com/jcmturner/gokrb5/v8/iana/adtype"
	"github.com/jcmturner/gokrb5/v8/iana/asnAppTag"
	"github.com/jcmturner/gokrb5/v8/iana/etypeID"
	"github.com/jcmturner/gokrb5/v8/iana/keyusage"
	"github.com/jcmturner/gokrb5/v8/iana/nametype"
	"github.com/jcmturner/gokrb5/v8/keytab"
	"github.com/jcmturner/gokrb5/v8/messages"
	"github.com/jcmturner/gokrb5/v8/test/testdata"
	"github.com/jcmturner/gokrb5/v8/types"
)

const realm, service = "CONTOSO.TEST", "sip/n1.contoso.test"

// keytabOf writes a keytab with the key for a password.
func keytabOf(t testing.TB, file, password string) *keytab.Keytab {
	k := keytab.New()
	for _, name := range []string{"host/n1.contoso.test", "sip/other.contoso.test", service} {
		if err := k.AddEntry(name, realm, password, time.Unix(1, 0), 2, etypeID.AES256_CTS_HMAC_SHA1_96); err != nil {
			t.Fatal(err)
		}
	}
	b, err := k.Marshal()
	if err == nil {
		err = os.WriteFile(file, b, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	return k
}

// ticket returns the token of a client with a ticket for alice at a given time.
func ticket(t testing.TB, k *keytab.Keytab, ends, at time.Time, change ...func(*messages.Ticket)) ([]byte, types.EncryptionKey) {
	alice := types.NewPrincipalName(nametype.KRB_NT_PRINCIPAL, "alice")
	tkt, session, err := messages.NewTicket(alice, realm, types.NewPrincipalName(nametype.KRB_NT_SRV_INST, service), realm,
		asn1.BitString{Bytes: make([]byte, 4), BitLength: 32}, k, etypeID.AES256_CTS_HMAC_SHA1_96, 2, ends.Add(-10*time.Hour), ends.Add(-10*time.Hour), ends, ends)
	if err != nil {
		t.Fatal(err)
	}
	for _, fn := range change {
		fn(&tkt)
	}
	auth, err := types.NewAuthenticator(realm, alice)
	if err != nil {
		t.Fatal(err)
	}
	auth.CTime = at.UTC().Truncate(time.Second)
	q, err := messages.NewAPReq(tkt, session, auth)
	if err != nil {
		t.Fatal(err)
	}
	b, err := q.Marshal()
	if err != nil {
		t.Fatal(err)
	}
	inner := append([]byte{6, 9, 0x2a, 0x86, 0x48, 0x86, 0xf7, 0x12, 1, 2, 2, 1, 0}, b...)
	return append([]byte{0x60, 0x82, byte(len(inner) >> 8), byte(len(inner))}, inner...), session
}

func TestAccept(t *testing.T) {
	file, now := filepath.Join(t.TempDir(), "keytab"), time.Now()
	k := keytabOf(t, file, "one")
	a, err := Load(file, "N1.contoso.test")
	if err != nil || a.Target() != service {
		t.Fatalf("%v, %v", a.Target(), err)
	}
	good, session := ticket(t, k, now.Add(time.Hour), now)
	u, err := a.Accept(good, now)
	if err != nil || len(u.Names) != 1 || u.Names[0] != "alice@CONTOSO.TEST" || !u.Until.Equal(now.Add(time.Hour).UTC().Truncate(time.Second)) {
		t.Fatalf("%+v, %v", u, err)
	}
	if _, err := a.Accept(good, now); !errors.Is(err, ErrReplay) {
		t.Errorf("a second time: %v", err)
	}

	// Another implementation creates the client's signatures and checks ours.
	text := []byte("<Kerberos><…>")
	token, err := gssapi.NewInitiatorMICToken(text, session)
	if err != nil {
		t.Fatal(err)
	}
	mic, err := token.Marshal()
	if err != nil {
		t.Fatal(err)
	}
	if !u.Keys.Check(text, mic) || u.Keys.Check(text[1:], mic) || u.Keys.Check(text, mic[:len(mic)-1]) {
		t.Error("a wrong signature was accepted")
	}
	var ours gssapi.MICToken
	if err := ours.Unmarshal(u.Keys.Append(nil, text), true); err != nil {
		t.Fatal(err)
	}
	ours.Payload = text
	if ok, err := ours.Verify(session, acceptorSign); !ok {
		t.Errorf("our signature: %v", err)
	}

	refuse := func(what string, token []byte, want string) {
		t.Helper()
		if _, err := a.Accept(token, now); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v; want %q", what, err, want)
		}
	}
	late, _ := ticket(t, k, now.Add(time.Hour), now.Add(-7*time.Minute))
	refuse("a slow clock", late, "s slow compared")
	early, _ := ticket(t, k, now.Add(time.Hour), now.Add(7*time.Minute+time.Second))
	refuse("a fast clock", early, "7m")
	old, _ := ticket(t, k, now.Add(-time.Hour), now)
	refuse("an old ticket", old, "expired")
	refuse("nothing", nil, "no valid Kerberos ticket")
	for i := 0; i < len(good); i += 11 {
		broken := bytes.Clone(good)
		broken[i] ^= 0x55
		if _, err := a.Accept(broken, now); err == nil {
			t.Errorf("byte %d was changed, but the signature was accepted", i)
		}
		if _, err := a.Accept(good[:i], now); err == nil {
			t.Errorf("%d bytes are a ticket", i)
		}
	}

	// The password of the service changes. The operator writes a new keytab, and no restart is needed.
	renewed := keytabOf(t, filepath.Join(t.TempDir(), "new"), "two")
	next, _ := ticket(t, renewed, now.Add(time.Hour), now)
	if _, err := a.Accept(next, now); !errors.Is(err, ErrKeytab) {
		t.Errorf("a ticket for another key: %v", err)
	}
	keytabOf(t, file, "two")
	if err := os.Chtimes(file, now, now.Add(time.Minute)); err != nil {
		t.Fatal(err)
	}
	if _, err := a.Accept(next, now.Add(2*time.Second)); err != nil {
		t.Errorf("after the keytab was renewed: %v", err)
	}
}

// A page takes tickets for each of its names, in SPNEGO or bare, and none for SIP.
func TestNegotiate(t *testing.T) {
	file, now := filepath.Join(t.TempDir(), "keytab"), time.Now()
	k := keytabOf(t, file, "one")
	if _, err := LoadHTTP(file); err == nil || !strings.Contains(err.Error(), "HTTP/HOST") {
		t.Errorf("a keytab for SIP: %v", err)
	}
	const sip, chat, n1 = 2, 3, 4
	for _, name := range []string{"HTTP/chat.contoso.test", "HTTP/n1.contoso.test"} {
		if err := k.AddEntry(name, realm, "two", time.Unix(1, 0), 2, etypeID.AES256_CTS_HMAC_SHA1_96); err != nil {
			t.Fatal(err)
		}
	}
	if b, err := k.Marshal(); err != nil || os.WriteFile(file, b, 0o600) != nil {
		t.Fatal("the keytab cannot be written: ", err)
	}
	a, err := LoadHTTP(file)
	if err != nil {
		t.Fatal(err)
	}
	token := func(entry int, host string) []byte { // with the key of an entry
		kdc := keytab.New()
		kdc.Entries = append(kdc.Entries, k.Entries[entry])
		kdc.Entries[0].Principal.Components = strings.Split(service, "/")
		b, _ := ticket(t, kdc, now.Add(time.Hour), now, func(tkt *messages.Ticket) { tkt.SName.NameString = []string{"HTTP", host} })
		return b
	}
	wrapped := func(inner []byte) []byte {
		der := func(tag byte, parts ...[]byte) []byte {
			b := bytes.Join(parts, nil)
			return slices.Concat([]byte{tag}, asn1tools.MarshalLengthBytes(len(b)), b)
		}
		microsoft := der(6, []byte{0x2a, 0x86, 0x48, 0x82, 0xf7, 0x12, 1, 2, 2})
		return der(0x60, der(6, []byte{0x2b, 6, 1, 5, 5, 2}), der(0xa0, der(0x30, der(0xa0, der(0x30, microsoft)), der(0xa2, der(4, inner)))))
	}
	good := wrapped(token(n1, "N1.contoso.test"))
	for i, c := range []struct {
		token []byte
		want  error
	}{
		{good[:len(good)-1], ErrMalformed}, {good, nil}, {good, ErrReplay}, {token(chat, "chat.contoso.test"), nil},
		{wrapped(token(sip, "n1.contoso.test")), ErrKeytab}, {wrapped([]byte("NTLMSSP\x00\x01")), ErrMalformed}, {nil, ErrMalformed},
	} {
		if _, err := a.Negotiate(c.token, now); !errors.Is(err, c.want) {
			t.Errorf("%d: %v, want %v", i, err, c.want)
		}
	}
}

func TestLoad(t *testing.T) {
	file := filepath.Join(t.TempDir(), "keytab")
	for _, content := range []string{"", "no keytab", "\x05\x02\x00\x00\xff\xff"} {
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := Load(file, "n1"); err == nil {
			t.Errorf("%q is a keytab", content)
		}
	}
}

// Some domains have tickets with only RC4.
func TestRC4(t *testing.T) {
	client, err := newKeys(types.EncryptionKey{KeyType: etypeID.RC4_HMAC, KeyValue: bytes.Repeat([]byte{7}, 16)}, 5)
	if err != nil {
		t.Fatal(err)
	}
	text := []byte("text")
	if token := client.appendRC4(nil, text, 9, 0); !client.Check(text, token) || client.Check([]byte("other"), token) {
		t.Errorf("%s", hex.EncodeToString(token))
	}
	if client.Check(text, client.Append(nil, text)) {
		t.Error("our own signature counts as the client's")
	}
}

// A ticket as large as Windows allows, with claims that the library cannot read, still has its user principal name.
func TestLargeTicketWithCompressedClaims(t *testing.T) {
	must := func(b []byte, err error) []byte {
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	file, now := filepath.Join(t.TempDir(), "keytab"), time.Now()
	k := keytabOf(t, file, "one")
	key, _, err := k.GetEncryptionKey(types.NewPrincipalName(nametype.KRB_NT_SRV_INST, service), realm, 2, etypeID.AES256_CTS_HMAC_SHA1_96)
	must(nil, err)
	signature := "10000000" + strings.Repeat("00", 12)
	parts := []struct {
		kind uint32 // [MS-PAC] section 2.4
		hex  string
	}{{1, testdata.MarshaledPAC_Kerb_Validation_Info}, {10, testdata.MarshaledPAC_Client_Info}, {13, testdata.MarshaledPAC_ClientClaimsInfo_XPRESS_HUFF},
		{12, testdata.MarshaledPAC_UPN_DNS_Info}, {99, strings.Repeat("00", 46_500)}, {7, signature}, {6, signature}}
	le := binary.LittleEndian
	pac, data := le.AppendUint64(nil, uint64(len(parts))), []byte(nil)
	for _, p := range parts {
		pac = le.AppendUint64(le.AppendUint32(le.AppendUint32(pac, p.kind), uint32(len(p.hex)/2)), uint64(8+16*len(parts)+len(data)))
		data = must(hex.AppendDecode(data, []byte(p.hex)))
	}
	pac = append(pac, data...)
	copy(pac[len(pac)-12:], must(crypto.Aes256CtsHmacSha96{}.GetChecksumHash(key.KeyValue, pac, keyusage.KERB_NON_KERB_CKSUM_SALT)))
	token, _ := ticket(t, k, now.Add(time.Hour), now, func(tkt *messages.Ticket) {
		must(nil, tkt.Decrypt(key))
		part := tkt.DecryptedEncPart
		part.AuthorizationData = types.AuthorizationData{{ADType: adtype.ADIfRelevant,
			ADData: must(asn1.Marshal(types.AuthorizationData{{ADType: adtype.ADWin2KPAC, ADData: pac}}))}}
		tkt.DecryptedEncPart = messages.EncTicketPart{}
		tkt.EncPart, err = crypto.GetEncryptedData(asn1tools.AddASNAppTag(must(asn1.Marshal(part)), asnAppTag.EncTicketPart), key, keyusage.KDC_REP_TICKET, 2)
		must(nil, err)
	})
	a, err := Load(file, "n1.contoso.test")
	must(nil, err)
	if u, err := a.Accept(token, now); len(token) < 48_000 || err != nil || u.Names[len(u.Names)-1] != "testuser1@test.gokrb5" ||
		u.SID != "S-1-5-21-3167651404-3865080224-2280184895-1105" {
		t.Errorf("%d bytes: %+v, %v", len(token), u, err)
	}
}
