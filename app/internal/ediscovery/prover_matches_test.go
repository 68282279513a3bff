package ediscovery

import (
	"testing"

	"parley/log/event"
)

func TestRequestsThatRevealAPolicy(t *testing.T) {
	for request, want := range map[event.Event]bool{
		&event.ApprovalAsked{What: []string{`weaken content policy "Deals"`}}: true,
		&event.ApprovalAsked{What: []string{`remove room "Deals"`}}:           false,
		&event.AdminRefused{Request: "PUT /content-policies/Deals"}:           true,
		&event.AdminRead{Filter: "policy=Deals"}:                              true,
		&event.AdminRead{Filter: "room=Deals"}:                                false,
	} {
		if got := revealsPolicy(&event.Envelope{Event: request}); got != want {
			t.Errorf("%+v: %t", request, got)
		}
	}
}
