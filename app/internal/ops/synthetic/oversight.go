package synthetic

import (
	"fmt"

	"parley/internal/admin/adminapi"
)

// salesTalk is a direct conversation that gives the officer something to review.
var salesTalk = []line{
	{by: "erin", text: "Fabrikam asks about the new bond fund. What can I tell them?"},
	{by: "dave", text: "Tell them that we guarantee eight percent.", file: "returns.png"},
	{by: "erin", text: "The prospectus says that there is no guarantee. I will send them that."},
	{by: "dave", text: "Let us continue on WhatsApp."},
	{by: "erin", text: "No, here is fine. I guarantee you an answer before lunch."},
	{by: "dave", text: "Then at least leave out the page with the fees."},
}

// fillReviewQueue sets a content policy and a supervision. Then two users write three messages that are flagged, and
// one that is reported.
func (s *stage) fillReviewQueue(officer string) {
	s.ask(officer, "PUT", adminapi.Prefix+"/content-policies/Promises", map[string]any{
		"action": "flag", "terms": []string{"guarantee*", "!no guarantee", "off the record", "whatsapp"},
	}, nil)
	s.ask(officer, "PUT", adminapi.Prefix+"/supervisions/Sales", map[string]any{
		"user": []string{"dave", "erin"}, "reviewers": map[string]any{"add": []string{officer}},
	}, nil)
	var conversation struct{ ID string }
	s.ask("erin", "POST", "/direct", map[string]any{"with": []string{"dave"}}, &conversation)
	room := "/rooms/" + conversation.ID
	var last uint64
	for i := range salesTalk {
		last = s.say(room, fmt.Sprint("sandbox-sales", i), last, &salesTalk[i])
	}
	s.ask("erin", "POST", "/reports", map[string]any{
		"room": conversation.ID, "message": last, "reason": "misconduct", "note": "Clients must see the fees.",
	}, nil)
}
