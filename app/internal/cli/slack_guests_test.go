package cli

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"
)

// newSlackMoveWithGuest has the guest Gina in the channel desk, and in a direct conversation with Alice.
func newSlackMoveWithGuest(t *testing.T) *slackMove {
	m := newSlackMove(t)
	m.export["users.json"] = strings.Replace(m.export["users.json"], "[",
		`[{"id":"U6","name":"gina","is_restricted":true,"profile":{"email":"gina@client.test"}},`, 1)
	m.export["channels.json"] = strings.Replace(m.export["channels.json"],
		`"desk","members":["U1"]`, `"desk","members":["U1","U6"]`, 1)
	m.export["dms.json"] = strings.Replace(m.export["dms.json"], "[", `[{"id":"D4","members":["U1","U6"]},`, 1)
	m.export["D4/2024-03-01.json"] = `[{"user":"U6","ts":"1709283600.000100","text":"in D4"}]`
	return m
}

func TestSlackMakesNoGuestsWithoutTheOption(t *testing.T) {
	t.Parallel()
	m := newSlackMoveWithGuest(t)
	m.move()
	for _, noun := range []string{"user", "group", "category"} {
		all := m.run(noun, "get", "--json")
		if regexp.MustCompile(`guest_until|built-in|"guests":true`).MatchString(all) {
			t.Errorf("%s get: %s", noun, all)
		}
	}
	if account := m.run("user", "get", "gina@client.test", "--json"); !strings.Contains(account, `"may_chat":false`) {
		t.Errorf("an outsider whom a category of staff admits may chat: %s", account)
	}
}

func TestSlackMakesGuestsWithTheOption(t *testing.T) {
	t.Parallel()
	m := newSlackMoveWithGuest(t)
	file := m.convert("--guests-until", "2099-06-30")
	for range 2 {
		m.run("data", "import", file, "--force")
	}
	var guest struct {
		User    string `json:"user"`
		Until   string `json:"guest_until"`
		MayChat bool   `json:"may_chat"`
	}
	listed := strings.Trim(m.run("user", "get", "--guests", "--json"), "[]\n")
	err := json.Unmarshal([]byte(listed), &guest)
	hasEnd := strings.HasPrefix(guest.Until, "2099-06-30")
	if err != nil || guest.User != "sip:gina@client.test" || !hasEnd || !guest.MayChat {
		t.Fatalf("the guests are %s: %v", listed, err)
	}
	rooms := m.rooms("alice")
	readers := map[string]string{"Which?": "client.test", "in D4": "client.test", "in general": "", "in D1": ""}
	for text, want := range readers {
		if room, found := rooms[text]; !found || strings.Join(room.Guests, " ") != want {
			t.Errorf("the room with %q: found %t, guests of %q", text, found, room.Guests)
		}
	}
}
