package node

import (
	"testing"

	"parley/webfront/browser"
)

// hiding visits all doors before and after the messages of a room are hidden under a hold and a shortest retention. Users get nothing
// of them, and auditors all.
func (h *doorHouse) hiding(t *testing.T) {
	s := h.scene(t, "hiding", "")
	s.joinThread()
	v := s.visitor("old", 1, firstPassword)
	for _, d := range doors() {
		s.visit("before", v, d, true, true)
	}
	writer := func(method, path, body string) {
		if r := s.request(s.nodes[0], s.writer, "", method, browser.Prefix+"/rooms/{room}"+path, body); r.status >= 300 {
			t.Fatal(r.text)
		}
	}
	writer("PUT", "/pins/2", "{}")
	writer("POST", "/posts", `{"key":"reply","text":"this stays, and quotes","reply_to":2}`)
	page := v.stream("web-", "/chat/v1/events?room={room}", "")
	s.must(`PATCH /categories/{category} {"keep_at_least_days":1}`, `PUT /holds/{name} {"rooms":["{name}"]}`,
		`POST /rooms/{room}/messages/remove {"hide":true,"filter":"news"}`)
	if !page.await(`"removed"`) || len(s.nodes[0].views.State().Pins(s.room)) > 0 {
		t.Error("an open page is not told, or the pin stays")
	}
	for _, d := range doors() {
		s.visit("hidden", v, d, false, true)
	}
	for _, d := range adminDoors() {
		s.visit("hidden", v, d, true, true)
	}
}
