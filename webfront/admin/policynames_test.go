package admin_test

import (
	"fmt"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

func TestNameOfAMentionedPersonCancelsNoLineOfAPolicy(t *testing.T) {
	const line = "guarantee NOT legal"
	s := newSupervised(t)
	want[objects.User](s.fixture, 201, "POST", "/users", `{"user":"ldesk","display_name":"Legal Desk"}`)
	info := event.ContentPolicyInfo{Action: event.ActionFlag, Terms: []string{line}, Operators: true}
	s.pool.Must(t, chat.Origin{By: "admin:boss"}.AsPool(), &chatcmd.SetContentPolicy{Name: "Promises", Info: info})
	s.write("alice", chat.Post{Text: "@ldesk I guarantee 20%"})
	s.write("alice", chat.Post{Text: "@ldesk is this guarantee legal?"})
	items := s.listed("", s.carol)
	if len(items) != 1 {
		t.Fatalf("%d messages are flagged", len(items))
	}
	s.same("review", textUnderReview(s.display(items[0], s.carol)),
		"@Legal Desk I guarantee 20%@ldesk I [guarantee] 20%")
	trial := want[adminapi.ContentPolicyTrial](s.fixture, 200, "PUT",
		"/content-policies/Trial?what_if=true&since=2001-01-01T00:00:00Z",
		fmt.Sprintf(`{"action":"flag","operators":true,"terms":[%q]}`, line))
	s.same("matched in a trial", fmt.Sprint(trial.Matched), "1")
}
