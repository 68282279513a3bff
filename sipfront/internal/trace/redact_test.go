package trace

import (
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var testKey = []byte("0123456789abcdef0123456789abcdef")

func message(start, contentType, body string, headers ...string) string {
	if contentType != "" {
		headers = append(headers, "Content-Type: "+contentType)
	}
	return strings.Join(append([]string{start}, headers...), "\r\n") + "\r\n\r\n" + body
}

func start(method string) string { return method + " sip:chat@example.com SIP/2.0" }

func envelope(items string) string {
	return `<xccos ver="1" envid="7" xmlns="urn:parlano:xml:ns:xccos">` + items + `</xccos>`
}

func received(text string) (string, []string) {
	return Redact(testKey, Message{Raw: []byte(text), Received: true})
}

// planted returns what users write, in the encodings that SIP and its bodies have.
func planted() (all []string) {
	for word := range strings.FieldsSeq("Zanzibar hunter2 Müller 4111111111111111 198.51.100.23 2001:db8::77") {
		var percent, entities string
		for _, b := range []byte(word) {
			percent += fmt.Sprintf("%%%02X", b)
		}
		for _, r := range word {
			entities += fmt.Sprintf("&#%d;", r)
		}
		all = append(all, word, percent, entities, base64.StdEncoding.EncodeToString([]byte(word)),
			base64.RawURLEncoding.EncodeToString([]byte(word)), hex.EncodeToString([]byte(word)))
	}
	return all
}

// valueForms are the forms of a header's value, with § for what is planted.
var valueForms = []string{`§`, `"§"`, `§ §`, `§, §`, `§/§`, `§;§=§`, `§=§`, `a;§`, `200 § "§"`, `1 §`, "a\r\n §: §",
	`"§" <sip:§:§@§:5061;§=§;opaque=user:epid:§;maddr=§?subject=§>;tag=§;epid=§;+sip.instance="<urn:uuid:§>"`,
	`§ <tel:§;phone-context=§>`, `<sip:§>;gruu="sip:§@§;opaque=§"`, `<https://§/§?§>`, `sip:[§]:5060`, `<§`, `"§`,
	`SIP/2.0/TLS §:5061;branch=§;received=§;ms-received-cid=§;rport=§`, `SIP/2.0/§ §`, `Basic §`, `NTLM §`, `Digest §`,
	`Digest username="§", realm="§", nonce="§", uri="sip:§", response="§", cnonce="§", qop=§, opaque="§"`,
	`NTLM qop="auth", gssapi-data="§", targetname="§", crand="§", cnum="§", response="§"`,
	`text/plain; charset=§;msgr=§;ms-body=§`, `multipart/mixed; boundary="§"; start="<§>"; name=§`,
	`4004;reason="§";source="§";component="§"`, `UCCAPI/16.0.1 OC/§ (§) §/1.0`, `terminated;reason=§`}

// bodyForms are bodies by type.
var bodyForms = map[string][]string{
	"text/plain": {`§`, `<§/>`, `<xccos><§/>`, "§: §\r\n\r\n§",
		envelope(`<grpchat id="grpchat" chanUri="ma-chan://§/§" author="sip:§@§" authdisp="§" ts="§" chatId="§">` +
			`<chat>§</chat><rtf>{\rtf1 §}</rtf><story>§</story></grpchat>`),
		envelope(`<grpchat><chat><§ §="§"/></chat></grpchat>`),
		envelope(`<grpchat><chat>a <§>b</§></chat><formatted><§/></formatted></grpchat>`),
		envelope(`<grpchat><chat><![CDATA[<§>]]><!-- § --><?§ §?></chat></grpchat>`),
		envelope(`<cmd id="cmd:chancreate" seqid="§"><data><chanib name="§" topic="§" description="§" new="§">` +
			`<prop id="§">§</prop><uib uri="sip:§" uname="§" email="§" id="§" type="§"/></chanib>` +
			`<qib criteria="§" qtype="§"/><pref label="§" content="§"/><ftdb fileUrl="ma-filelink://§/§"/>` +
			`<token token="§"/><new>§</new></data></cmd>`),
		envelope(`<cmd id="§"><data><bcq><text><§/></text></bcq><new>a <§/></new></data></cmd>`),
		envelope(`<cmd id="cmd:setpref"><data><pref><§ §="1"/></pref></data></cmd>`),
		envelope(`<rpl><resp code="§">§</resp></rpl>`)},
	"text/html":             {`<html><§ §="§">§</§></html>`, `<§/>`},
	"application/xhtml+xml": {`<§/>`},
	"text/rtf":              {`{\rtf1 §}`},
	"application/sdp": {"v=§\r\no=§ 0 0 IN IP4 §\r\ns=§\r\nc=IN IP4 §\r\nm=message § sip sip:§@§\r\n" +
		"a=accept-types:§\r\na=§\r\na=§:§\r\na=crypto:1 §\r\nk=§\r\n§=§\r\n§"},
	"message/cpim": {"From: § <im:§@§>\r\nSubject: §\r\nX-§: §\r\n\r\nContent-Type: text/plain\r\n\r\n§", "§\r\n\r\n§"},
	"multipart/alternative; boundary=b": {"§\r\n--b\r\nContent-Type: text/plain\r\nms-§: §\r\nContent-ID: §\r\n\r\n§" +
		"\r\n--b\r\nContent-Type: application/xml\r\n\r\n<§/>\r\n--b\r\n\r\n§\r\n--b\r\n§\r\n--b--\r\n§"},
	"application/SOAP+xml": {`<s:Envelope xmlns:s="§" xmlns:m="http://§/"><s:Body><m:setContact><m:displayName>§` +
		`</m:displayName><m:URI>sip:§@§</m:URI><m:groups>§</m:groups><m:name>§</m:name></m:setContact></s:Body>` +
		`</s:Envelope>`, `<!DOCTYPE § [<!ENTITY § "§">]><a/>`, `<?xml version="1.0" encoding="§"?><a/>`},
	"application/pidf+xml": {`<presence entity="pres:§@§"><tuple id="§"><status><basic>§</basic><§/></status>` +
		`<contact>§</contact><note>§</note></tuple></presence>`},
	"application/msrtc-category-publish+xml": {`<publish><publications uri="sip:§"><publication categoryName="§">` +
		`<§ §="§"><§>§</§></§></publication></publications></publish>`,
		`<publish><publication><state><availability>§</availability><activity token="§"><custom>§</custom></activity>` +
			`</state></publication></publish>`},
	"application/vnd-microsoft-roaming-contacts+xml": {`<contactList><group id="§" name="§"/>` +
		`<contact uri="§@§" name="§" groups="§"/></contactList>`},
	"application/vnd-microsoft-roaming-self+xml": {`<roamingData><categories uri="sip:§@§"><category name="§">` +
		`<contactCard><identity><name><displayName>§</displayName></name><email>§</email></identity></contactCard>` +
		`<note><body type="§">§</body></note></category></categories></roamingData>`},
	"application/octet-stream": {"\x1f\x8b\x08\x00§\x00"},
}

// templates returns messages with § in every header and in every type of body.
func templates() []string {
	all := []string{"§", "§ § SIP/2.0\r\n\r\n", "SIP/2.0 486 §\r\n\r\n", "SIP/2.0 400 Malformed XCCOS: §\r\n\r\n",
		"MESSAGE sip:§@§;§=§ SIP/2.0\r\n\r\n", message(start("MESSAGE"), "", "", "Subject: a", "§: §", "§")}
	names := set(`via cseq warning user-agent server subject organization date ms-new x-mms-im-format s f t i`)
	for _, some := range []map[string]bool{addressHeaders, authHeaders, numberHeaders, wordHeaders, idHeaders} {
		maps.Copy(names, some)
	}
	for _, name := range slices.Sorted(maps.Keys(names)) {
		var lines []string
		for _, form := range valueForms {
			lines = append(lines, name+": "+form)
		}
		all = append(all, message(start("REGISTER"), "", "", lines...))
	}
	for _, contentType := range slices.Sorted(maps.Keys(bodyForms)) {
		for _, body := range bodyForms[contentType] {
			for _, first := range []string{start("INFO"), start("MESSAGE"), start("SERVICE"), "SIP/2.0 200 OK"} {
				all = append(all, message(first, contentType, body))
			}
		}
	}
	return all
}

func TestNothingPlantedIsInATrace(t *testing.T) {
	secrets := planted()
	for _, template := range templates() {
		for i, secret := range secrets {
			if testing.Short() && i >= 6 && i%6 != 0 { // all encodings of the first word, and the others as they are
				continue
			}
			raw := []byte(strings.ReplaceAll(template, "§", secret))
			decoded := secrets[i-i%6]
			for _, m := range []Message{{raw, true, false}, {raw, true, true}, {raw, false, false}} {
				text, ignored := Redact(testKey, m)
				text = strings.ToLower(text + strings.Join(ignored, "\n"))
				for _, form := range []string{secret, decoded} {
					if strings.Contains(text, strings.ToLower(form)) {
						t.Fatalf("%q of\n%s\nis in\n%s", form, raw, text)
					}
				}
			}
		}
	}
}

// A user can write protocol words and short numbers too. They are only kept where the grammar has them.
func TestKnownWordsOfUsersAreHidden(t *testing.T) {
	for _, word := range []string{"urgent", "true", "4711"} {
		for _, template := range []string{
			message(start("MESSAGE"), "text/plain", "§", "Subject: §", `To: "§" <sip:§@§>`, "Call-ID: §", "ms-new: §"),
			message(start("INFO"), "text/plain", envelope(`<grpchat authdisp="§"><chat>§</chat></grpchat>`)),
			message(start("INFO"), "text/plain", envelope(`<cmd><data><chanib name="§" topic="§" description="§"/>`+
				`<qib criteria="§"/><bcq><text>§</text></bcq><new>§</new></data></cmd>`)),
			message(start("SERVICE"), "application/SOAP+xml", `<addGroup><name>§</name><group name="§"/></addGroup>`),
		} {
			if text, _ := received(strings.ReplaceAll(template, "§", word)); strings.Contains(text, word) {
				t.Errorf("%q is in\n%s", word, text)
			}
		}
	}
}

var anyPseudonym = regexp.MustCompile(`-[0-9a-f]{8}\b`)

func TestProtocolStaysReadable(t *testing.T) {
	text, ignored := received(message("INFO sip:chat@example.com;transport=tls SIP/2.0", "text/plain",
		envelope(`<cmd id="cmd:bcbydate" seqid="1"><data><bcq newest="true">`+
			`<daterange from="2026-01-02T03:04:05Z"/><last cnt="25"/></bcq></data></cmd><cmd id="cmd:getfoo"/>`),
		"Via: SIP/2.0/TLS 192.0.2.7:49152;branch=z9hG4bK1",
		`From: "Alice" <sip:alice@example.com>;tag=1;epid=2`,
		"CSeq: 12 INFO",
		"Supported: gruu-10, adhoclist,com.microsoft.msrtc.presence",
		"User-Agent: UCCAPI/16.0.4266.1001 OC/16.0.4266.1001 (Skype for Business)",
		`Authorization: NTLM qop="auth", cnum="3", response="0100"`,
		"ms-brand-new: 1"))
	want := `INFO sip:user@host;transport=tls SIP/2.0
Via: SIP/2.0/TLS host:49152;branch=id
From: "name" <sip:user@host>;tag=number;epid=number
CSeq: 12 INFO
Supported: gruu-10, adhoclist,com.microsoft.msrtc.presence
User-Agent: UCCAPI/16.0.4266.1001 OC/16.0.4266.1001
Authorization: NTLM qop="auth", cnum="3", response="[secret]"
ms-brand-new: [text]
Content-Type: text/plain

<xccos ver="1" envid="7" xmlns="urn:parlano:xml:ns:xccos">
 <cmd id="cmd:bcbydate" seqid="1">
  <data>
   <bcq newest="true">
    <daterange from="0000-00-00T00:00:00Z"/>
    <last cnt="25"/>
   </bcq>
  </data>
 </cmd>
 <cmd id="cmd:getfoo"/>
</xccos>
`
	if got := anyPseudonym.ReplaceAllString(text, ""); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	wantIgnored := []string{"header ms-brand-new", "attribute xccos/cmd/data/bcq@newest",
		"element xccos/cmd/data/bcq/daterange", "command cmd:getfoo"}
	if !slices.Equal(ignored, wantIgnored) {
		t.Errorf("ignored: %q", ignored)
	}
	_, ignored = received(message(start("SERVICE"), "application/ms-location-profile-definition+xml", "<a/>"))
	if !slices.Equal(ignored, []string{"body"}) {
		t.Errorf("a body that is not read: %q", ignored)
	}
}

func TestPseudonymsFollowValueAndKey(t *testing.T) {
	from := func(key []byte, address string) string {
		text, _ := Redact(key, Message{Raw: []byte(message("SIP/2.0 200 OK", "", "", "From: "+address))})
		return text
	}
	alice := from(testKey, "<sip:alice@example.com>")
	if alice != from(testKey, "<sip:Alice@EXAMPLE.com>") {
		t.Error("one user has two pseudonyms")
	}
	if alice == from(testKey, "<sip:bob@example.com>") || alice == from([]byte("other"), "<sip:alice@example.com>") {
		t.Error("another user or another key gives the same pseudonym")
	}
}

// newNamePlaces matches the places at which a received message may keep an unknown name.
var newNamePlaces = regexp.MustCompile(
	`(?m)^(?i:ms|x|p)-[\w-]+: |^ *</?[\w:.+/'-]+|</[\w:.+/'-]+>$| [\w:.+/'-]+="|"(?:cmd|rpl|ntc):\w+"`)

// Wherever a word is put into whatever bytes, it gets into a trace at most as a name in a well-formed request.
func FuzzRedact(f *testing.F) {
	const secret = "Zanzibar"
	for _, template := range templates() {
		f.Add(template[:min(len(template), 1500)], uint16(len(template)/2))
	}
	f.Fuzz(func(t *testing.T, template string, at uint16) {
		cut := int(at) % (len(template) + 1)
		raw := []byte(strings.ReplaceAll(template[:cut]+secret+template[cut:], "§", secret))
		for _, m := range []Message{{raw, true, false}, {raw, true, true}, {raw, false, false}} {
			text, ignored := Redact(testKey, m)
			all := text + strings.Join(ignored, "\n")
			if strings.ContainsFunc(all, func(r rune) bool { return r != '\n' && (r < ' ' || r > '~') }) {
				t.Fatalf("not plain ASCII: %q", all)
			}
			if m.Received && !m.Malformed {
				all = newNamePlaces.ReplaceAllString(text, "")
			}
			if strings.Contains(strings.ToLower(all), strings.ToLower(secret)) {
				t.Fatalf("%q gives\n%s", raw, text)
			}
		}
	})
}
