package access

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/app/e2e/whole/internal/pooltest"
)

func (g *guestTest) expectWords(what, text string, words ...string) {
	g.t.Helper()
	for _, word := range words {
		if !strings.Contains(text, word) {
			g.t.Errorf("%s lacks %q: %s", what, word, text)
		}
	}
}

func (g *guestTest) endDate() string {
	account := pooltest.Decode[struct {
		Until time.Time `json:"guest_until"`
	}](g.t, g.admin.Must("GET /users/%s", guestAddress))
	return account.Until.UTC().Format(time.RFC3339)
}

func TestAGuestsEndDateChangesOnlyAsTold(t *testing.T) {
	t.Parallel()
	g := newGuestTest(t)
	g.pool.ConfirmsLoss = func() bool { return false }
	first, export := g.endDate(), filepath.Join(t.TempDir(), "all.jsonl")
	g.pool.MustRun("data", "export", export)
	invite := func(more ...string) pooltest.Result {
		return g.pool.Run(append([]string{"user", "invite", "--guest", "--room", g.rivalRoom}, more...)...)
	}
	const later = "2200-01-01"
	g.expectWords("the refusal", invite("--until", later, guestAddress, "new@client.test").String(),
		"exit code 1", first, `"Deal"`)
	g.expectWords("the preview", invite("--until", later, "--what-if", guestAddress).String(), first, `"Deal"`)
	g.expectWords("the API", g.admin.Do(`POST /invitations {"list":%q,"guest":true,"rooms":["Deal"],`+
		`"until":"2200-01-01T00:00:00Z"}`, guestAddress).Text, "needs_force", first)
	g.expectWords("a new guest without a date", invite("new@client.test").String(), "needs an end date")
	g.expectWords("a past invitation", invite("--until", "2001-01-01", "--force", guestAddress).String(), "future")
	for _, more := range [][]string{nil, {"--disabled"}} {
		past := append([]string{"user", "set", guestAddress, "--guest-until", "2001-01-01", "--force"}, more...)
		g.expectWords("a past date", g.pool.Run(past...).String(), "has passed", "parley user disable")
	}
	g.expectWords("a past date for Slack's guests", g.pool.Exec(g.pool.Program, "data", "convert", "--from", "slack",
		"--domain", pooltest.Domain, "--out", "-", "--guests-until", "2001-01-01", export).String(), "has passed")
	g.host.Must(`POST /rooms/%s/posts {"key":"1","text":"earlier"}`, g.rivalRoom)
	g.expectWords("the advice to force", invite("--until", later, guestAddress).String(), "earlier messages", first)

	g.expectWords("an invitation without a date", invite("--force", guestAddress).String(), "exit code 0")
	g.guest.Must("POST /rooms/%s/enter", g.rivalRoom)
	if end := g.endDate(); end != first || g.admin.Do("GET /users/new@client.test").OK() {
		t.Fatalf("the end is %s instead of %s, or a refused list has invited somebody", end, first)
	}

	g.expectWords("the confirmed invitation", invite("--until", later, "--force", guestAddress).String(),
		"exit code 0", first)
	g.expectWords("an import with the old date", g.pool.Run("data", "import", export).String(),
		"exit code 1", "from "+later)
	g.expectWords("the confirmed date", g.endDate(), later)
}

func TestARemovedGuestIsAddedAgainOrMustBeInvited(t *testing.T) {
	t.Parallel()
	const change = `PATCH /rooms/%s {"members":{%q:["` + guestAddress + `"]}}`
	g := newGuestTest(t)
	g.admin = g.pool.Admin()
	g.host.Must(change, g.rivalRoom, "add")
	for _, who := range []*pooltest.Client{g.host, g.admin} {
		who.Must(change, g.rivalRoom, "remove")
		who.Must(change, g.rivalRoom, "add")
		g.guest.Must("POST /rooms/%s/enter", g.rivalRoom)
	}
	g.host.Must(change, g.rivalRoom, "remove")

	for _, c := range []struct {
		how    string
		remove func()
	}{
		{"from the last room", func() { g.host.Must(change, g.deal, "remove") }},
		{"disabled", func() { g.pool.MustRun("user", "disable", guestAddress, "--force") }},
		{"expired", func() {
			g.pool.PassDays(3)
			pooltest.Until(t, "the end of the account", func() bool {
				return strings.Contains(g.admin.Must("GET /users/%s", guestAddress).Text, `"may_chat":false`)
			})
			g.host = g.pool.SignedIn("host")
			refusal := g.pool.Browser(g.pool.Nodes[0]).SignIn(guestAddress, guestPassword)
			g.expectWords("the guest's sign-in", refusal.Text, "has ended")
		}},
		{"without an account", func() { g.pool.MustRun("user", "rm", guestAddress, "--force") }},
	} {
		c.remove()
		for _, who := range []*pooltest.Client{g.host, g.admin} {
			for _, room := range []string{g.deal, g.rivalRoom} {
				g.expectWords(c.how, who.Do(change, room, "add").Text, `"rule":"G9"`, "an administrator must invite")
			}
		}
		g.host.Must(`PATCH /rooms/%s {"topic":%q,"members":{"add":["hannah"]}}`, g.deal, c.how)
		guest := g.pool.Browser(g.pool.Nodes[0])
		guest.Must(`POST /session/link {"link":%q,"password":%q}`, g.invite(guestAddress, g.deal), guestPassword)
		guest.Must("POST /rooms/%s/enter", g.deal)
	}
}
