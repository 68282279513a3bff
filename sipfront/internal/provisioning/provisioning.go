// Package provisioning reads the request for in-band provisioning and writes its answer ([MS-SIPREGE] section 2.2.2).
// The answer tells a client where persistent chat is, and turns off the services that parley does not have.
package provisioning

import (
	"bytes"
	"encoding/xml"
	"slices"
	"strings"
)

// Chat is what a user is told about persistent chat.
type Chat struct {
	Enabled    bool
	PoolURI    string
	OtherPools []string // SIP URIs
	RoomPages  string   // URL of the pages where users manage rooms; may be empty
}

type property struct{ name, value string }

// group is a provisioning group.
type group struct {
	name       string
	list       string // the element around the properties; empty: each property is an element of its own name
	properties []property
}

const (
	entryList = "propertyEntryList"
	instance  = "instance" // of a policy
)

func off(names ...string) (all []property) {
	for _, name := range names {
		all = append(all, property{name, "false"})
	}
	return all
}

// fixed has the groups that are the same for all users. None has an address, because clients would call it.
//
// The two publication grammars are left out. They would make a client offer privacy levels and blocked contacts, which
// the server does not enforce.
var fixed = []group{
	{"ServerConfiguration", "", []property{{"dlxEnabled", "false"}, {"ucPC2PCAVEncryption", "RequireEncryption"},
		{"ucPortRangeEnabled", "false"}, {"enableBWPolicyCheck", "false"}}},
	{"meetingPolicy", instance, off("AllowIPAudio", "AllowIPVideo", "EnableAppDesktopSharing",
		"EnableDataCollaboration", "AllowAnonymousParticipants", "AllowRecording", "AllowFileTransfer",
		"EnableP2PFileTransfer", "EnableP2PVideo")},
	{"ucPolicy", instance, off("AllowSimultaneousRinging", "AllowCallForwarding", "EnableCallPark",
		"EnableCallTransfer", "EnableDelegation", "EnableMaliciousCallTrace", "EnableTeamCall")},
	{"userSetting", "", []property{{"disableFileTransfer", "true"}}},
	{"endpointConfiguration", entryList, []property{{"DisableCalendarPresence", "true"},
		{"DisableFreeBusyInfo", "true"}, {"EnableServerConversationHistory", "false"}, {"PhotoUsage", "NoPhoto"}}},
	{"locationPolicy", entryList, []property{{"EnhancedEmergencyServicesEnabled", "false"},
		{"LocationRequired", "no"}}},
	{"mediaConfiguration", entryList, off("bypassEnabled")},
	{"presencePolicyV2", entryList, append(off("EnablePrivacyMode", "AutoInitiateContacts",
		"PublishLocationDataDefault", "DisplayPublishedPhotoDefault"), property{"PersonalNoteHistoryDepth", "0"})},
	{"publicProviders", "", nil},
}

// group returns the group of section 2.2.2.5.11. pidgin-sipe needs the value of EnablePersistentChat in lower case.
func (c *Chat) group() group {
	g := group{"persistentChatConfiguration", entryList, off("EnablePersistentChat")}
	if !c.Enabled {
		return g
	}
	g.properties = []property{{"EnablePersistentChat", "true"}, {"DefaultPersistentChatPoolUri", c.PoolURI},
		{"PersistentChatPoolUris", strings.Join(append([]string{c.PoolURI}, c.OtherPools...), " ")}}
	if c.RoomPages != "" {
		g.properties = append(g.properties, property{"PersistentChatWebManagerUriInt", c.RoomPages},
			property{"PersistentChatWebManagerUriExt", c.RoomPages})
	}
	return g
}

// Document returns the answer to the body of a request: each known group that it names, once, and always the group
// for persistent chat.
func Document(request []byte, chat Chat) []byte {
	var b bytes.Buffer
	b.WriteString(`<provisionGroupList ` +
		`xmlns="http://schemas.microsoft.com/2006/09/sip/provisiongrouplist-notification">`)
	names := requested(request)
	for _, g := range fixed {
		if slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, g.name) }) {
			g.write(&b)
		}
	}
	chat.group().write(&b)
	b.WriteString(`</provisionGroupList>`)
	return b.Bytes()
}

// maxTokens limits the work for a request. One for all groups has about 40 tokens.
const maxTokens = 1000

// requested returns the names of the groups in a request, as far as it can be read.
func requested(body []byte) (names []string) {
	d := xml.NewDecoder(bytes.NewReader(body))
	for range maxTokens {
		token, err := d.Token()
		if err != nil {
			break
		}
		element, ok := token.(xml.StartElement)
		if !ok || element.Name.Local != "provisioningGroup" {
			continue
		}
		for _, a := range element.Attr {
			if a.Name.Local == "name" {
				names = append(names, a.Value)
			}
		}
	}
	return names
}

func (g group) write(b *bytes.Buffer) {
	b.WriteString(`<provisionGroup name="` + g.name + `">`)
	if g.list != "" {
		b.WriteString("<" + g.list + ">")
	}
	for _, p := range g.properties {
		start, end := `property name="`+p.name+`"`, "property"
		if g.list == "" {
			start, end = p.name, p.name
		}
		b.WriteString("<" + start + ">")
		xml.Escape(b, []byte(p.value))
		b.WriteString("</" + end + ">")
	}
	if g.list != "" {
		b.WriteString("</" + g.list + ">")
	}
	b.WriteString(`</provisionGroup>`)
}
