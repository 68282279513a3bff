package admin_test

import (
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/webfront/admin/core"
)

func newBotFixture(t *testing.T) *fixture {
	f := newFixture(t, func(o *core.Options) { o.PageURL = func() string { return "https://chat.contoso.test" } })
	f.town()
	want[objects.Room](f, 201, "POST", "/rooms", `{"name":"Lobby","category":"General"}`)
	return f
}

func TestBotOfAWebhookStaysInItsRoom(t *testing.T) {
	f := newBotFixture(t)
	made := want[adminapi.BotSecret](f, 200, "POST", "/bots", `{"name":"Disk alerts","room":"Lobby","webhook":true}`)
	if made.Webhook != "https://chat.contoso.test/hooks/"+made.Token || !strings.Contains(made.Try, made.Webhook) {
		t.Errorf("the answer is %+v", made)
	}
	renamed := want[objects.User](f, 200, "PATCH", "/users/disk-alerts", `{"address":"disks"}`)
	if !renamed.BotAccount || renamed.PasswordSet {
		t.Errorf("the account is %+v", renamed)
	}
	want[adminapi.BotSecret](f, 200, "POST", "/bots/disks/token", `{}`)
	all := want[[]adminapi.Bot](f, 200, "GET", "/bots", "")
	if len(all) != 1 || all[0].Kind != "webhook" || all[0].Room != "Lobby" || all[0].Name != "Disk alerts" {
		t.Errorf("the bots are %+v", all)
	}
	want[adminapi.SignedOut](f, 200, "DELETE", "/users/disks/sign-ins", "")
	want[adminapi.Problem](f, 400, "POST", "/bots/disks/token", `{}`)
	want[adminapi.BotRemoved](f, 200, "DELETE", "/bots/disks", "")
}

func TestRefusedBotChangesNothing(t *testing.T) {
	f := newBotFixture(t)
	want[objects.User](f, 200, "PATCH", "/users/bob",
		`{"address":"robert","email":"rb@contoso.test","display_name":"Robert Brown"}`)
	before := f.last().Offset
	for body, status := range map[string]int{
		`{"name":"Robert"}`: 409, `{"name":"bob"}`: 409, `{"name":"rb"}`: 409, `{"name":"robert  brown"}`: 409,
		`{"name":" "}`: 400, `{"name":"<ci>"}`: 400, `{"name":"ci","webhook":true}`: 400,
		`{"name":"ci","room":"Nowhere"}`: 404,
	} {
		want[adminapi.Problem](f, status, "POST", "/bots", body)
	}
	want[adminapi.Problem](f, 404, "POST", "/bots/alice/token", `{"all_rooms":true}`)
	want[adminapi.Problem](f, 404, "DELETE", "/bots/alice", "")
	if last := f.last(); last.Offset != before {
		t.Errorf("a refusal has written %s", last.Kind())
	}
}

func TestPreviewNamesTheBotTokensThatEndOrOutlastTheirIssuer(t *testing.T) {
	f := newBotFixture(t)
	want[adminapi.Admin](f, 200, "PATCH", "/admins/sip:bob@contoso.test", `{"roles":{"add":["user-administrator"]}}`)
	const secret = "a token of Bob's that is long enough"
	f.do("POST", "/admin-tokens", `{"admin":"sip:bob@contoso.test","sha256":"`+hashOf(secret)+`"}`)
	want[adminapi.BotSecret](f, 200, "POST", "/bots", `{"name":"reader"}`, "Authorization", "Bearer "+secret)
	want[adminapi.BotSecret](f, 200, "POST", "/bots", `{"name":"alerts","room":"Lobby","webhook":true}`)
	want[adminapi.BotSecret](f, 200, "POST", "/bots", `{"name":"prices","room":"Lobby","webhook":true}`)
	want[adminapi.BotSecret](f, 200, "POST", "/bots/prices/token", `{}`, "Authorization", "Bearer "+secret)
	want[objects.User](f, 200, "PATCH", "/users/bob", `{"address":"robert"}`)
	for _, bot := range want[[]adminapi.Bot](f, 200, "GET", "/bots", "") {
		if (bot.IssuedBy == "sip:robert@contoso.test") != (bot.Name != "alerts") {
			t.Errorf("%s has the issuer %q", bot.Name, bot.IssuedBy)
		}
	}
	for user, effect := range map[string]string{
		"robert": `can still use them: "prices@contoso.test", "reader@contoso.test".`,
		"alerts": `revokes the bot tokens and webhook URLs of "alerts@contoso.test";`,
		"carol":  "",
	} {
		preview := f.do("PATCH", "/users/"+user+"?what_if=true", `{"enable_persistent_chat":false}`)
		warnings := strings.Join(preview.Header().Values(adminapi.WarningHeader), "\n")
		if !strings.Contains(warnings, effect) || strings.Contains(warnings, "bot") != (effect != "") {
			t.Errorf("disabling %s warns %q, want %q", user, warnings, effect)
		}
	}
}
