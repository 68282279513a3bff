package cli

import (
	"encoding/json"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
)

func TestInviteAfterSlackImport(t *testing.T) {
	t.Parallel()
	m := newSlackMove(t)
	m.export = map[string]string{
		"users.json": `[{"id":"U1","name":"ida","profile":{"email":"ida@contoso.test"}},
			{"id":"U2","name":"nomail","profile":{}},
			{"id":"U3","name":"guest","is_restricted":true,"profile":{"email":"guest@contoso.test"}},
			{"id":"U4","name":"roomless","is_ultra_restricted":true,"profile":{"email":"roomless@contoso.test"}},
			{"id":"U5","name":"helper","is_bot":true,"profile":{"email":"helper@contoso.test"}},
			{"id":"U6","name":"left","deleted":true,"profile":{"email":"left@contoso.test"}}]`,
		"channels.json": `[{"id":"C1","name":"desk","members":["U1","U2"]},
			{"id":"C2","name":"client","members":["U1","U3"]}]`,
		"desk/2024-03-01.json": `[{"user":"U5","ts":"1709283600.000100","text":"built"},
			{"user":"U6","ts":"1709283601.000100","text":"bye"}]`,
	}
	m.move()
	if table := m.run("user", "invite", "--without-password", "--what-if"); !strings.Contains(table, " existing ") {
		t.Errorf("somebody who was never invited is shown as:\n%s", table)
	}
	m.run("user", "enable", "guest")
	m.run("user", "enable", "roomless")
	for _, change := range [][]string{
		{"category", "get", "Slack"},
		{"room", "set", "client", "--privacy", "open", "--force"},
		{"room", "set", "client", "--privacy", "secret", "--force"},
		{"category", "set", "Slack", "--name", "Staff", "--allowed-members-add", "*", "--force"},
		{"category", "set", "Slack with guests", "--name", "Projects"},
	} {
		m.run(change...)
		var invited, skipped []string
		for line := range strings.Lines(m.run("user", "invite", "--without-password", "--what-if", "--json")) {
			var person adminapi.Invitee
			if err := json.Unmarshal([]byte(line), &person); err != nil {
				t.Fatal(err, line)
			}
			if name, _, _ := strings.Cut(person.Address, "@"); person.IsInvited() {
				invited = append(invited, name)
			} else {
				skipped = append(skipped, name)
			}
		}
		if strings.Join(invited, " ") != "ida" || strings.Join(skipped, " ") != "guest nomail.u2 roomless" {
			t.Errorf("after %q: invited %q, skipped %q", change, invited, skipped)
		}
	}
}
