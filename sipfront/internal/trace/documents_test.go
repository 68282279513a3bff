package trace

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/front/presence"
	"parley/sipfront/internal/contacts"
	"parley/sipfront/internal/presdoc"
)

func soap(operation string) string {
	return `<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"` +
		` xmlns:m="http://schemas.microsoft.com/winrtc/2002/11/sip"><s:Body>` + operation + `</s:Body></s:Envelope>`
}

func publication(category, content string) string {
	return `<publication categoryName="` + category + `" instance="0" container="2" version="0" expireType="static">` +
		content + `</publication>`
}

// In each message, § is what a user has written. The rest stays readable, and what parley ignores is marked.
func TestContactsPresenceAndInstantMessages(t *testing.T) {
	view := presdoc.View{Person: "sip:§@§", Status: presence.Quiet, Name: "Placeholder"}
	named := strings.NewReplacer("Placeholder", "§")
	list := presdoc.List("sip:§@§", 1, true, []presdoc.View{view}, time.Unix(0, 0))
	for _, c := range []struct {
		method, contentType, body, header string
		sent                              bool
		shown, ignored                    []string
	}{
		{method: "NOTIFY", sent: true, contentType: presdoc.TypePIDF, body: named.Replace(view.PIDF()),
			shown: []string{"<basic>open<", "<rpid:busy/>", "<c:display-name>[text]<"}},
		{method: "BENOTIFY", sent: true, contentType: presdoc.TypeList, body: named.Replace(string(list)),
			shown: []string{"<availability>9500<", `xsi:type="aggregateState"`, `name="contactCard"`}},
		{method: "NOTIFY", sent: true, contentType: "application/vnd-microsoft-roaming-self+xml",
			body: contacts.Containers, shown: []string{`id="200"`, `type="sameEnterprise"`}},
		{method: "NOTIFY", sent: true, contentType: "application/vnd-microsoft-roaming-contacts+xml",
			body: `<contactDelta deltaNum="3" prevDeltaNum="2"><addedGroup id="5" name="§" externalURI="§"/>` +
				`<addedContact uri="sip:§@§" name="§" groups="1 5" subscribed="true"/><deletedGroup id="4"/>` +
				`</contactDelta>`,
			shown: []string{`prevDeltaNum="2"`, `<addedGroup id="5"`, `groups="1 5"`, `<deletedGroup id="4"`}},
		{method: "SERVICE", contentType: contacts.TypeSOAP, shown: []string{"<m:groups>1 5<", "<m:subscribed>true<"},
			body: soap(`<m:setContact><m:displayName>§</m:displayName><m:groups>1 5</m:groups>` +
				`<m:subscribed>true</m:subscribed><m:URI>sip:§@§</m:URI></m:setContact>`)},
		{method: "SERVICE", contentType: contacts.TypeSOAP, shown: []string{"<m:name>[text]<", "<m:groupID>5<"},
			body: soap(`<m:modifyGroup><m:groupID>5</m:groupID><m:name>§</m:name></m:modifyGroup>`)},
		{method: "SERVICE", contentType: typePublish, ignored: []string{"category note", "category contactCard"},
			body: `<publish xmlns="http://schemas.microsoft.com/2006/09/sip/rich-presence"><publications>` +
				publication("state", `<state><availability>6500</availability></state>`) +
				publication("note", `<note><body type="personal">§</body></note>`) +
				publication("contactCard", `<contactCard><address><state>§</state></address></contactCard>`) +
				`</publications></publish>`,
			shown: []string{"<availability>6500<"}},
		{method: "PUBLISH", contentType: presdoc.TypePIDF, shown: []string{"<on-the-phone/>", "<meeting/>"},
			body: `<presence><person><activities><on-the-phone/><meeting/></activities><note>§</note></person>` +
				`</presence>`},
		{method: "SUBSCRIBE", contentType: "application/adrl+xml", shown: []string{"<create>"},
			body: `<adhoclist uri="sip:§@§" name="§"><create><resource uri="sip:§@§"/></create></adhoclist>`},
		{method: "INVITE", header: "ms-text-format: text/plain; charset=UTF-8;msgr=§;ms-body=§",
			shown: []string{"text/plain; charset=UTF-8;msgr=[text];ms-body=[text]"}},
		{method: "INFO", contentType: "application/xml", ignored: []string{"body"}, shown: []string{`status="type"`},
			body: `<KeyboardActivity><status status="type"/></KeyboardActivity>`},
	} {
		for _, word := range []string{"Zanzibar", "urgent"} { // the second is a protocol word
			raw := message(start(c.method), c.contentType, c.body, slices.DeleteFunc([]string{c.header}, isEmpty)...)
			raw = strings.ReplaceAll(raw, "§", word)
			text, ignored := Redact(testKey, Message{Raw: []byte(raw), Received: !c.sent})
			missing := slices.ContainsFunc(c.shown, func(s string) bool { return !strings.Contains(text, s) })
			if missing || strings.Contains(text, word) || strings.Contains(text, "word-") {
				t.Errorf("want %q, and neither %q nor an unknown word, in\n%s", c.shown, word, text)
			}
			if !slices.Equal(ignored, c.ignored) {
				t.Errorf("ignored %q, want %q, of\n%s", ignored, c.ignored, raw)
			}
		}
	}
}

func isEmpty(s string) bool { return s == "" }

// A client may fail to escape the name of a group.
func TestMarkupInANameIsHidden(t *testing.T) {
	body := soap(`<m:addGroup><m:name><Zanzibar/></m:name></m:addGroup>`)
	if text, _ := received(message(start("SERVICE"), contacts.TypeSOAP, body)); strings.Contains(text, "Zanzibar") {
		t.Error(text)
	}
}

// The server log and a trace show a reason phrase only if all its words are known.
func TestOwnReasonPhrasesAreKnown(t *testing.T) {
	statusAndPhrase := regexp.MustCompile(`\b[1-6]\d\d, "([A-Z][^":]*)[":]`)
	sipfront, found := os.DirFS("../.."), 0
	err := fs.WalkDir(sipfront, ".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.Contains(path, "test") {
			return err
		}
		source, err := fs.ReadFile(sipfront, path)
		for _, match := range statusAndPhrase.FindAllSubmatch(source, -1) {
			found++
			if phrase := strings.TrimSpace(string(match[1])); Phrase(phrase) != phrase {
				t.Errorf("%s: add the words of %q to phraseWords", path, phrase)
			}
		}
		return err
	})
	if err != nil || found < 50 {
		t.Errorf("found %d phrases: %v", found, err)
	}
}
