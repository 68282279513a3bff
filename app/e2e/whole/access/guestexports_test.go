package access

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

// A narrowed export replays only a part of the log, which must show who is a guest.
func TestEachKindOfExportListsItsGuests(t *testing.T) {
	t.Parallel()
	g := newGuestTest(t)
	g.host.Must(`POST /rooms/%s/posts {"key":"1","text":"an offer"}`, g.deal)
	g.guest.Must(`POST /rooms/%s/posts {"key":"2","text":"a reply"}`, g.deal)
	g.host.Must(`POST /rooms/%s/posts {"key":"3","text":"among staff"}`, g.lobby)
	for options, want := range map[string]bool{
		"--user host":                       true,
		"--user host --selected-only=false": true,
		"--user " + guestAddress:            true,
		"--user host --with-rooms=false":    true,
		"--room Deal --format rsmf":         true,
		"--room Deal --format eml":          true,
		"--filter offer":                    true,
		"--filter staff":                    false,
		"--room hannah":                     false,
	} {
		dir := filepath.Join(t.TempDir(), "case")
		result := g.pool.Run(append([]string{"case", "export", "--out", dir}, strings.Fields(options)...)...)
		list, _ := fs.ReadFile(os.DirFS(dir), "guests.csv") // most rows expect one
		got := strings.Contains(string(list), guestAddress)
		if verdict := g.pool.Verify(dir); !result.OK() || !verdict.OK() || got != want {
			t.Errorf("%s lists the guest: %t, want %t\n%v\n%v", options, got, want, result, verdict)
		}
	}
}

func TestAnExportListsAGuestWhoReadItsMessagesLater(t *testing.T) {
	t.Parallel()
	const late = "tim@client.test"
	g := newGuestTest(t)
	g.host.Must(`POST /rooms/%s/posts {"key":"1","text":"an offer"}`, g.deal)
	beforeHim := g.pool.Now().Add(time.Minute).Format(time.RFC3339)
	g.pool.PassDays(1)
	refusal := g.pool.Run("user", "invite", "--guest", "--room", "Deal", "--until", "2200-01-01", late)
	if refusal.OK() || !strings.Contains(refusal.String(), "read the earlier messages, add --force") {
		t.Errorf("an invitation into a room with messages: %v", refusal)
	}
	g.admin = g.pool.Admin()
	tim := g.pool.Browser(g.pool.Nodes[0])
	tim.Must(`POST /session/link {"link":%q,"password":%q}`, g.invite(late, g.deal), guestPassword)
	tim.Must("POST /rooms/%s/enter", g.deal)
	tim.Must("GET /rooms/%s/history", g.deal)
	for options, want := range map[string]string{
		"--room Deal":                            ",later",
		"--room Deal --until " + beforeHim:       ",later",
		"--user host --selected-only=false":      ",later",
		"--user " + late:                         ",later",
		"--user " + late + " --with-rooms=false": g.deal + ",,,",
	} {
		dir := filepath.Join(t.TempDir(), "case")
		g.pool.MustRun(append([]string{"case", "export", "--out", dir}, strings.Fields(options)...)...)
		list, err := fs.ReadFile(os.DirFS(dir), "guests.csv")
		if verdict := g.pool.Verify(dir); !verdict.OK() || !regexp.MustCompile(late+".*"+want).Match(list) {
			t.Errorf("%s: %s, %v\n%v", options, list, err, verdict)
		}
	}
	if table := g.pool.MustRun("user", "get", "--guests").Stdout; !strings.Contains(table, "UNTIL") {
		t.Errorf("the table of guests has no end: %s", table)
	}
	g.pool.MustRun("user", "disable", late, "--force")
	g.pool.MustRun("user", "set", late, "--guest-until", "2200-01-01", "--disabled=false")
	if account := g.admin.Must("GET /users/%s", late).Text; !strings.Contains(account, `"may_chat":true`) {
		t.Errorf("the command that a refusal names does not restore the access: %s", account)
	}
}
