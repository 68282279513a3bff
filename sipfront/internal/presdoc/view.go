// Package presdoc reads and writes presence documents: the categories and batch subscriptions of [MS-PRES], and PIDF
// (RFC 3863) with the activities of RFC 4480. It does no input or output.
package presdoc

import (
	"encoding/xml"
	"strconv"
	"strings"
	"time"

	"parley/internal/front/presence"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/internal/display"
)

// The content types of the documents.
const (
	TypeCategories = "application/msrtc-event-categories+xml"
	TypePIDF       = "application/pidf+xml"
	TypeList       = `multipart/related; type="application/rlmi+xml"; start="<list@parley>"; ` +
		`boundary="` + boundary + `"`
)

// boundary separates the parts of a list. Escaped text never has an apostrophe.
const boundary = "'parley'"

// endOfPart has a line break more than RFC 2046 needs, because libpurple cuts the last four bytes off each part.
const endOfPart = "\r\n\r\n"

// View is what a watcher is shown of a person. That of an unknown, disabled or barred person has only the address.
type View struct {
	Person event.Principal
	Status presence.Status
	Name   string
}

// ViewOf returns the view of a person for a watcher whom no information barrier keeps from it.
func ViewOf(st *chat.State, person event.Principal, now time.Time) View {
	v := View{Person: person, Status: presence.StatusOf(st, person, now)}
	if u, _ := st.User(person); v.Status != presence.Unknown {
		v.Name = display.Marked(st, person, u.Info.DisplayName)
	}
	return v
}

// forms has each status as the availability of [MS-PRES], and as the basic status and the activity of PIDF.
var forms = map[presence.Status]struct{ availability, basic, activity string }{
	presence.Unknown:   {"0", "closed", ""},
	presence.Connected: {"3500", "open", ""},
	presence.Busy:      {"6500", "open", "busy"},
	presence.Quiet:     {"9500", "open", "busy"},
	presence.Away:      {"15500", "open", "away"},
	presence.Offline:   {"18500", "closed", ""},
}

// Categories returns the view for Microsoft's clients.
func (v View) Categories(now time.Time) []byte { return v.appendCategories(nil, publishTime(now)) }

// publishTime is what clients order the versions of a category by. It is the time of rendering, because the time of the
// last change would tell more than the web client does.
func publishTime(now time.Time) string { return now.UTC().Format("2006-01-02T15:04:05.000") }

func (v View) appendCategories(b []byte, published string) []byte {
	b = appendAll(b, `<categories xmlns="http://schemas.microsoft.com/2006/09/sip/categories" uri="`,
		escape(string(v.Person)), `"><category name="state" instance="0" publishTime="`, published, `">`)
	b = v.appendAggregateState(b)
	if v.Status == presence.Unknown {
		return append(b, `</category><category name="contactCard"/></categories>`...)
	}
	b = appendAll(b, `</category><category name="contactCard" instance="0" publishTime="`, published, `">`)
	return append(v.appendCard(b), `</category></categories>`...)
}

func (v View) appendAggregateState(b []byte) []byte {
	return appendAll(b, `<state xmlns="http://schemas.microsoft.com/2006/09/sip/state" `+
		`xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:type="aggregateState"><availability>`,
		forms[v.Status].availability, `</availability></state>`)
}

func (v View) appendCard(b []byte) []byte {
	return appendAll(b, `<contactCard xmlns="http://schemas.microsoft.com/2006/09/sip/contactcard">`+
		`<identity><name><displayName>`, escape(v.Name), `</displayName></name></identity></contactCard>`)
}

// PIDF returns the view for other clients. baresip finds an activity only with the prefix rpid.
func (v View) PIDF() string {
	form, person := forms[v.Status], ""
	if form.activity != "" {
		person = `<rpid:activities><rpid:` + form.activity + `/></rpid:activities>`
	}
	if v.Name != "" {
		person += `<c:display-name>` + escape(v.Name) + `</c:display-name>`
	}
	if v.Status == presence.Quiet {
		person += `<dm:note>Do not disturb</dm:note>`
	}
	if person != "" {
		person = `<dm:person id="p">` + person + `</dm:person>`
	}
	address := escape(string(v.Person))
	return `<?xml version="1.0" encoding="UTF-8"?><presence xmlns="urn:ietf:params:xml:ns:pidf" ` +
		`xmlns:dm="urn:ietf:params:xml:ns:pidf:data-model" xmlns:rpid="urn:ietf:params:xml:ns:pidf:rpid" ` +
		`xmlns:c="urn:ietf:params:xml:ns:pidf:cipid" entity="` + address + `"><tuple id="parley"><status><basic>` +
		form.basic + `</basic></status><contact>` + address + `</contact></tuple>` + person + `</presence>`
}

// markupOfPerson is a little more than the bytes that a person takes in a list, without the address and the name.
const markupOfPerson = 800

// List returns a notification of a batch subscription (RFC 4662 section 5). full says that it has all its people.
func List(watcher event.Principal, version uint32, full bool, all []View, now time.Time) []byte {
	size := 400
	for _, v := range all {
		size += markupOfPerson + 2*len(v.Person) + len(v.Name)
	}
	b := appendAll(make([]byte, 0, size), "--"+boundary+"\r\nContent-ID: <list@parley>\r\n"+
		"Content-Type: application/rlmi+xml\r\n\r\n"+`<list xmlns="urn:ietf:params:xml:ns:rlmi" version="`,
		strconv.FormatUint(uint64(version), 10), `" fullState="`, strconv.FormatBool(full),
		`" uri="`, escape(string(watcher)), `">`)
	for i, v := range all {
		b = appendAll(b, `<resource uri="`, escape(string(v.Person)), `"><instance id="0" state="active" cid="r`,
			strconv.Itoa(i), `@parley"/></resource>`)
	}
	b = append(b, "</list>"+endOfPart...)
	published := publishTime(now)
	for i, v := range all {
		b = appendAll(b, "--"+boundary+"\r\nContent-ID: <r", strconv.Itoa(i),
			"@parley>\r\nContent-Type: "+TypeCategories+"\r\n\r\n")
		b = append(v.appendCategories(b, published), endOfPart...)
	}
	return append(b, "--"+boundary+"--\r\n"...)
}

func appendAll(b []byte, texts ...string) []byte {
	for _, text := range texts {
		b = append(b, text...)
	}
	return b
}

func escape(text string) string {
	special := func(r rune) bool {
		return r < ' ' || r > '~' || r == '<' || r == '>' || r == '&' || r == '"' || r == '\''
	}
	if !strings.ContainsFunc(text, special) {
		return text
	}
	var b strings.Builder
	_ = xml.EscapeText(&b, []byte(text)) // writing to a builder cannot fail
	return b.String()
}
