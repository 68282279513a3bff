package contacts

import (
	"encoding/xml"
	"strings"
	"testing"

	"parley/projections/chat"
)

// FuzzRequests checks that whatever a request says, the documents of the list stay well-formed and have it.
func FuzzRequests(f *testing.F) {
	for _, operation := range []string{
		`<setContact><displayName>"B" &amp; C</displayName><groups>1 2</groups><URI>sip:b@a.test</URI></setContact>`,
		`<addGroup><name>&lt;x</name><externalURI/></addGroup>`, `<deleteGroup><groupID>2</groupID></deleteGroup>`,
		`<modifyGroup><groupID>99</groupID><name>x</name></modifyGroup>`, `<deleteContact><URI>x</URI></deleteContact>`,
	} {
		f.Add([]byte("<Envelope><Body>" + operation + "</Body></Envelope>"))
	}
	f.Add([]byte(`<setContainerMembers><container id="32000"><member action="add"/></container></setContainerMembers>`))
	f.Fuzz(func(t *testing.T, body []byte) {
		if CheckContainers(body) == nil && !strings.Contains(string(body), "setContainerMembers") {
			t.Error("accepted as a change of access levels")
		}
		change, err := Parse(body)
		if err != nil {
			return
		}
		var empty chat.ContactList
		after := empty.After(&change)
		var list struct {
			Contacts []struct {
				Name string `xml:"name,attr"`
			} `xml:"contact"`
		}
		if err := xml.Unmarshal(List(after), &list); err != nil || len(list.Contacts) != len(change.Contacts) {
			t.Fatalf("%s: %v", List(after), err)
		}
		if len(list.Contacts) > 0 && list.Contacts[0].Name != change.Contacts[0].Name {
			t.Errorf("the name %q became %q", change.Contacts[0].Name, list.Contacts[0].Name)
		}
		if err := xml.Unmarshal(Delta(empty, after), new(struct{})); err != nil {
			t.Errorf("%s: %v", Delta(empty, after), err)
		}
	})
}
