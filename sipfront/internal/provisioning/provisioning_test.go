package provisioning

import (
	"bytes"
	"encoding/xml"
	"slices"
	"strings"
	"testing"
)

func requestFor(groups ...string) []byte {
	text := `<provisioningGroupList xmlns="http://schemas.microsoft.com/2006/09/sip/provisioninggrouplist">`
	for _, name := range groups {
		text += ` <provisioningGroup name="` + name + `"/>`
	}
	return []byte(text + `</provisioningGroupList>`)
}

func groupsOf(t *testing.T, document []byte) (names []string) {
	t.Helper()
	var list struct {
		Groups []struct {
			Name string `xml:"name,attr"`
		} `xml:"provisionGroup"`
	}
	if err := xml.Unmarshal(document, &list); err != nil {
		t.Fatalf("%v in %s", err, document)
	}
	for _, g := range list.Groups {
		names = append(names, g.Name)
	}
	return names
}

const chatGroup = "persistentChatConfiguration"

var answered = []string{"ServerConfiguration", "meetingPolicy", "ucPolicy", "userSetting", "endpointConfiguration",
	"locationPolicy", "mediaConfiguration", "presencePolicyV2", "publicProviders", chatGroup}

func TestRequestedGroups(t *testing.T) {
	for name, c := range map[string]struct {
		request []byte
		want    []string
	}{
		"no body":   {nil, []string{chatGroup}},
		"all":       {requestFor(answered...), answered},
		"repeated":  {requestFor("ucPolicy", "UCPOLICY", chatGroup), []string{"ucPolicy", chatGroup}},
		"unknown":   {requestFor("publicationGrammar", "other"), []string{chatGroup}},
		"cut short": {[]byte(`<l><provisioningGroup name="ucPolicy"/><provis`), []string{"ucPolicy", chatGroup}},
	} {
		if got := groupsOf(t, Document(c.request, Chat{})); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

// Each group has the form that clients read, and only the one for persistent chat has addresses.
func TestValues(t *testing.T) {
	chat := Chat{Enabled: true, PoolURI: "sip:a@b", OtherPools: []string{"sip:c@d"}, RoomPages: "https://b/?x&y"}
	document := string(Document(requestFor(answered...), chat))
	for _, want := range []string{
		`<provisionGroup name="ServerConfiguration"><dlxEnabled>false</dlxEnabled>`,
		`<provisionGroup name="meetingPolicy"><instance><property name="AllowIPAudio">false</property>`,
		`<propertyEntryList><property name="EnablePersistentChat">true</property>`,
		`<property name="PersistentChatPoolUris">sip:a@b sip:c@d</property>`,
		`<property name="PersistentChatWebManagerUriInt">https://b/?x&amp;y</property>`,
	} {
		if !strings.Contains(document, want) {
			t.Errorf("%s is missing in %s", want, document)
		}
	}
	chat.Enabled = false
	document = strings.ToLower(string(Document(requestFor(answered...), chat)))
	if strings.Contains(document, "uri>") || strings.Contains(document, "url>") || strings.Contains(document, "sip:") {
		t.Errorf("an address in %s", document)
	}
}

func FuzzDocument(f *testing.F) {
	f.Add(requestFor(answered...))
	f.Add([]byte(`<!DOCTYPE l [<!ENTITY e "ucPolicy">]><l><provisioningGroup name="&e;"/></l>`))
	f.Add(bytes.Repeat([]byte(`<provisioningGroup name="ucPolicy">`), 2*maxTokens))
	f.Fuzz(func(t *testing.T, request []byte) {
		got := groupsOf(t, Document(request, Chat{}))
		if !slices.Contains(got, chatGroup) || len(got) > len(answered) {
			t.Errorf("groups %q", got)
		}
	})
}
