// Package contacts reads the requests with which Microsoft's clients change a contact list, and writes the documents
// of the list ([MS-SIP] section 3.7). It does no input or output.
package contacts

import (
	"encoding/xml"
	"slices"
	"strconv"
	"strings"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/internal/fault"
)

// TypeSOAP is the content type of requests, and of the answer to addGroup.
const TypeSOAP = "application/SOAP+xml"

// ErrUnsupported refuses a service that the server lacks, such as setACE or directorySearch.
var ErrUnsupported = fault.New(501, "Not Implemented", "service", "This server does not offer that service")

type operation struct {
	XMLName     xml.Name
	URI         string `xml:"URI"`
	DisplayName string `xml:"displayName"`
	Groups      string `xml:"groups"`
	Subscribed  string `xml:"subscribed"`
	ExternalURI string `xml:"externalURI"`
	GroupID     uint64 `xml:"groupID"`
	Name        string `xml:"name"`
}

// Parse returns the change that a SOAP request asks for. The deltaNum of the request is ignored: each operation sets
// one entry, so it cannot undo a change of another entry, and pidgin-sipe does not repeat a refused request.
func Parse(body []byte) (event.ContactChange, error) {
	var envelope struct {
		Body struct {
			Operations []operation `xml:",any"`
		}
	}
	if xml.Unmarshal(body, &envelope) != nil || len(envelope.Body.Operations) == 0 {
		return event.ContactChange{}, fault.ErrMalformed
	}
	if len(envelope.Body.Operations) > 1 {
		return event.ContactChange{}, ErrUnsupported
	}
	return envelope.Body.Operations[0].change()
}

func (o *operation) change() (change event.ContactChange, err error) {
	group := event.ContactGroup{Name: o.Name, ExternalURI: o.ExternalURI}
	switch name := o.XMLName.Local; name {
	case "setContact":
		var c event.Contact
		c, err = o.contact()
		change.Contacts = []event.Contact{c}
	case "deleteContact":
		change.Removed = []event.Principal{event.UserPrincipal(o.URI)}
	case "addGroup":
		change.Groups = []event.ContactGroup{group}
	case "modifyGroup", "deleteGroup":
		if group.ID = o.GroupID; group.ID == 0 {
			err = fault.ErrMalformed
		} else if name == "modifyGroup" {
			change.Groups = []event.ContactGroup{group}
		} else {
			change.RemovedGroups = []uint64{group.ID}
		}
	default:
		err = ErrUnsupported
	}
	return change, err
}

func (o *operation) contact() (event.Contact, error) {
	subscribed := strings.TrimSpace(o.Subscribed)
	c := event.Contact{Address: event.UserPrincipal(o.URI), Name: o.DisplayName, ExternalURI: o.ExternalURI,
		Unsubscribed: subscribed == "false" || subscribed == "0"}
	for field := range strings.FieldsSeq(o.Groups) {
		id, err := strconv.ParseUint(field, 10, 64)
		if err != nil {
			return c, fault.ErrMalformed
		}
		c.Groups = append(c.Groups, id)
	}
	slices.Sort(c.Groups)
	c.Groups = slices.Compact(c.Groups)
	return c, nil
}

// Answer returns the body of the answer to a change, given the list after it. Only addGroup has one, with the new id.
func Answer(change *event.ContactChange, after chat.ContactList) (contentType string, body []byte) {
	if len(change.Groups) == 0 || change.Groups[0].ID != 0 {
		return "", nil
	}
	for _, g := range after.Groups() {
		if g.Name == change.Groups[0].Name {
			return TypeSOAP, []byte(`<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Body>` +
				`<m:addGroup xmlns:m="http://schemas.microsoft.com/winrtc/2002/11/sip"><m:groupID>` +
				strconv.FormatUint(g.ID, 10) + `</m:groupID></m:addGroup></s:Body></s:Envelope>`)
		}
	}
	return "", nil // another device has removed it already
}
