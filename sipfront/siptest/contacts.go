package siptest

import (
	"fmt"
	"html"
	"strings"
)

// ChangeContacts sends an operation on the contact list, such as addGroup, and returns the answer. fields has the names
// and the values of its elements in turn.
func (c *Client) ChangeContacts(operation string, fields ...string) *Message {
	var b strings.Builder
	for i := 0; i+1 < len(fields); i += 2 {
		fmt.Fprintf(&b, "<m:%s>%s</m:%[1]s>", fields[i], html.EscapeString(fields[i+1]))
	}
	body := fmt.Appendf(nil, `<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/" `+
		`xmlns:m="http://schemas.microsoft.com/winrtc/2002/11/sip"><s:Body><m:%s>%s`+
		`<m:deltaNum>1</m:deltaNum></m:%[1]s></s:Body></s:Envelope>`, operation, b.String())
	return c.DoWithCredentials(Request{Method: "SERVICE", URI: "sip:" + c.o.User, Body: body,
		Headers: []string{"Content-Type: application/SOAP+xml"}})
}

// Subscribe subscribes as Microsoft's clients do, and returns the answer, which has the first document.
func (c *Client) Subscribe(event string, body []byte, headers ...string) *Message {
	m := c.DoWithCredentials(Request{Method: "SUBSCRIBE", URI: "sip:" + c.o.User, Body: body, Headers: append([]string{
		"Event: " + event, "Supported: ms-benotify", "Supported: ms-piggyback-first-notify"}, headers...)})
	c.want(m, 200)
	return m
}

// Watch subscribes to the presence of some user@domain in one batch, and returns the answer. Changes come as BENOTIFY.
func (c *Client) Watch(users ...string) *Message {
	return c.Subscribe("presence", BatchSub("subscribe", users...), "Require: adhoclist, categoryList",
		"Supported: eventlist", "Content-Type: application/msrtc-adrl-categorylist+xml",
		"Accept: application/msrtc-event-categories+xml, application/rlmi+xml, multipart/related")
}

// BatchSub returns the body of a SUBSCRIBE with the action subscribe or unsubscribe for some user@domain.
func BatchSub(action string, users ...string) []byte {
	b := []byte(`<batchSub xmlns="http://schemas.microsoft.com/2006/01/sip/batch-subscribe" name="">` +
		`<action name="` + action + `" id="1"><adhocList>`)
	for _, user := range users {
		b = append(b, `<resource uri="sip:`+html.EscapeString(user)+`"/>`...)
	}
	return append(b, `</adhocList><categoryList xmlns="http://schemas.microsoft.com/2006/09/sip/categorylist">`+
		`<category name="state"/><category name="contactCard"/></categoryList></action></batchSub>`...)
}

// Availabilities returns the availability numbers in an answer or a notification, by user@domain.
func Availabilities(m *Message) map[string]string {
	all := map[string]string{}
	if m == nil {
		return all
	}
	for _, categories := range strings.Split(string(m.Body), "<categories ")[1:] {
		if number := textBetween(categories, "<availability>", "<"); number != "" {
			all[strings.Clone(textBetween(categories, `uri="sip:`, `"`))] = strings.Clone(number)
		}
	}
	return all
}

func textBetween(text, start, end string) string {
	_, text, _ = strings.Cut(text, start)
	text, _, _ = strings.Cut(text, end)
	return text
}
