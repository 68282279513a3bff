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

// newIssuerFixture has Robert, who has issued an admin token for a script and the tokens of two bots under his former
// address. The webhook "prices" has been renamed too. Somebody else has issued the webhook "alerts".
func newIssuerFixture(t *testing.T) *fixture {
	f := newBotFixture(t)
	want[adminapi.Admin](f, 200, "PATCH", "/admins/sip:bob@contoso.test", `{"roles":{"add":["administrator"]}}`)
	const secret = "a token of Bob's that is long enough"
	f.do("POST", "/admin-tokens", `{"admin":"sip:bob@contoso.test","sha256":"`+hashOf(secret)+`"}`)
	want[adminapi.BotSecret](f, 200, "POST", "/bots", `{"name":"reader"}`, "Authorization", "Bearer "+secret)
	want[adminapi.BotSecret](f, 200, "POST", "/bots", `{"name":"alerts","room":"Lobby","webhook":true}`)
	want[adminapi.BotSecret](f, 200, "POST", "/bots", `{"name":"rates","room":"Lobby","webhook":true}`)
	want[adminapi.BotSecret](f, 200, "POST", "/bots/rates/token", `{}`, "Authorization", "Bearer "+secret)
	want[objects.User](f, 200, "PATCH", "/users/rates", `{"address":"prices"}`)
	f.do("POST", "/admin-tokens", `{"admin":"script","roles":["operator"],"sha256":"`+hashOf("a script's")+`"}`,
		"Authorization", "Bearer "+secret)
	want[objects.User](f, 200, "PATCH", "/users/bob", `{"address":"robert"}`)
	f.do("POST", "/policies", `{"identity":"off","enable_persistent_chat":false}`)
	return f
}

func TestBotsNameTheIssuerOfTheirToken(t *testing.T) {
	f := newIssuerFixture(t)
	for _, bot := range want[[]adminapi.Bot](f, 200, "GET", "/bots", "") {
		if (bot.IssuedBy == "sip:robert@contoso.test") != (bot.Name != "alerts") {
			t.Errorf("%s has the issuer %q", bot.Name, bot.IssuedBy)
		}
	}
}

func TestShuttingSomebodyOutListsTheTokensThatTheyIssued(t *testing.T) {
	for request, lists := range map[string]bool{
		`PATCH /users/robert {"enable_persistent_chat":false}`:                 true,
		`PATCH /users/robert {"enable_persistent_chat":false,"address":"rob"}`: true,
		`DELETE /users/robert `: true,
		`POST /policies/grant {"users":["robert"],"policy":"off"}`:                             true,
		`POST /directory/import {"rows":[{"kind":"user","address":"robert","enabled":false}]}`: true,
		`POST /directory/import {"rows":[{"kind":"user","address":"robert","remove":true}]}`:   true,

		`PATCH /users/robert {"address":"rob"}`:               false,
		`PATCH /users/robert {"password":"correct horse"}`:    false,
		`PATCH /users/carol {"enable_persistent_chat":false}`: false,
	} {
		f, parts := newIssuerFixture(t), strings.SplitN(request, " ", 3)
		for _, query := range []string{"?what_if=true", "?force=true"} {
			answer := f.do(parts[0], parts[1]+query, parts[2])
			said := strings.Join(answer.Header().Values(adminapi.WarningHeader), "\n") +
				strings.ReplaceAll(answer.Body.String(), `\"`, `"`)
			hasBots := strings.Contains(said, `can still use them: "prices@contoso.test", "reader@contoso.test".`)
			hasScript := strings.Contains(said, `of "admin:script". Revoke`)
			if answer.Code != 200 || hasBots != lists || hasScript != lists {
				t.Errorf("%s, with %s: %d %s", request, query, answer.Code, said)
			}
		}
	}
}

func TestPreviewSaysWhetherBotTokensComeBack(t *testing.T) {
	f := newIssuerFixture(t)
	for effect, request := range map[string][3]string{
		"revokes":  {"PATCH", "/users/alerts", `{"enable_persistent_chat":false}`},
		"suspends": {"POST", "/policies/grant", `{"users":["alerts"],"policy":"off"}`},
	} {
		warnings := f.do(request[0], request[1]+"?what_if=true", request[2]).Header().Values(adminapi.WarningHeader)
		if len(warnings) != 1 || !strings.Contains(warnings[0], effect+` the bot tokens and webhook URLs of "alerts@`) {
			t.Errorf("%s warns %q, want that it %s the token", request, warnings, effect)
		}
	}
}
