package access

import (
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/admin/adminapi"
	"parley/sipfront/siptest"
)

// requestsOfGuests has a request for each route of the web client, also for those that refuse guests. {room} is the
// guest's room or another, {who} a stranger's address, and {name} its part before the @.
var requestsOfGuests = []string{
	`GET /session`,
	`GET /me`,
	`GET /me/notice`,
	`PUT /me/notice {}`,
	`GET /add-ins`,
	`GET /categories`,
	`GET /people?groups=true&find={name}`,
	`GET /people?groups=true&find=canary`,
	`GET /people/{who}`,
	`GET /people/{who}/picture`,
	`GET /directory`,
	`GET /directory?find={name}`,
	`GET /rooms`,
	`GET /rooms?suggest=true`,
	`GET /rooms?find=canary`,
	`GET /rooms/{room}`,
	`POST /rooms {"name":"New","category":"{category}","members":{"add":["{who}"]}}`,
	`PATCH /rooms/{room} {"members":{"add":["{who}"]}}`,
	`POST /rooms/{room}/members {"people":["{who}"]}`,
	`POST /rooms/{room}/enter`,
	`PUT /rooms/{room}/follow {"follow":true}`,
	`PUT /rooms/{room}/mark {"favourite":true}`,
	`PUT /rooms/{room}/read {"id":1}`,
	`GET /rooms/{room}/members`,
	`GET /rooms/{room}/members?find={name}`,
	`GET /rooms/{room}/names`,
	`GET /rooms/{room}/names?find={name}`,
	`GET /rooms/{room}/names?find=canary`,
	`GET /rooms/{room}/names?written=@{name}+@{who}+@Hannah+Smith+@hannah+smith`,
	`POST /rooms/{room}/posts {"key":"{key}","text":"@{name} and *@{who}* #{name}"}`,
	`POST /rooms/{room}/posts {"key":"{key}b","text":"a bribe"}`,
	`PUT /rooms/{room}/posts/{message} {"key":"{key}c","text":"@{name}"}`,
	`DELETE /rooms/{room}/posts/{message}?key={key}d`,
	`GET /rooms/{room}/history`,
	`GET /rooms/{room}/posts?ids=1,2,3`,
	`GET /rooms/{room}/posts/{message}/thread`,
	`PUT /rooms/{room}/posts/{message}/thread {"following":true}`,
	`PUT /rooms/{room}/posts/{message}/reactions/{emoji}`,
	`DELETE /rooms/{room}/posts/{message}/reactions/{emoji}`,
	`PUT /rooms/{room}/pins/{message}`,
	`DELETE /rooms/{room}/pins/{message}`,
	`POST /rooms/{room}/files/{key}?name=a.txt&size=0`,
	`GET /files/{file}/{name}`,
	`POST /reports {"room":"{room}","message":1,"reason":"other"}`,
	`POST /direct {"with":["{who}"]}`,
	`POST /direct {"with":["host","{who}"]}`,
	`POST /direct {"notes":true,"with":["{who}"]}`,
	`PATCH /me/preferences {"remind":{"room":"{room}","message":1,"at":"{tomorrow}"}}`,
	`GET /files/{file}/{name}?show=viewer`,
	`GET /messages?text=news&file_contents=true`,
	`GET /messages?text=news&room={room}`,
	`GET /messages?text=from:{name}`,
	`GET /messages?text=from:%22Hannah+Smith%22`,
	`GET /messages?text=in:{room}`,
	`GET /messages?text=in:@{name}`,
	`GET /messages?text=smith`,
	`GET /messages?topic_feed=all`,
	`GET /mentions`,
	`GET /threads`,
	`POST /catch-up {"rooms":{"{room}":1}}`,
	`POST /catch-up/undo {"rooms":[{"room":"{room}"}]}`,
	`PUT /presence?tab=1&person={who}`,
	`PUT /me/presence {"away":false}`,
	`PATCH /me/preferences {"save":{"room":"{room}","message":1}}`,
	`PATCH /me/profile {"name":"Hannah Smith"}`,
	`PUT /me/picture x`,
	`DELETE /me/picture`,
	`PUT /me/sections/{id} {"name":"a"}`,
	`PATCH /me/sections/{id} {"add":["{room}"]}`,
	`DELETE /me/sections/{id}`,
	`PUT /me/topic-feeds/{id} {"name":"a","query":"news from:{who}"}`,
	`PATCH /me/topic-feeds/{id} {"query":"news in:{room}"}`,
	`POST /me/topic-feeds/{id}/seen {"up_to":1}`,
	`POST /me/topic-matches {"matches":[{"room":"{room}","message":1}]}`,
	`DELETE /me/topic-feeds/{id}`,
	`GET /me/sign-ins`,
	`DELETE /me/sign-ins/{id}`,
	`GET /me/push`,
	`PUT /me/push {}`,
	`DELETE /me/push`,
	`GET /me/factors`,
	`POST /me/factors/begin {"type":"totp"}`,
	`POST /me/factors {}`,
	`DELETE /me/factors/{id}`,
	`POST /me/factors/recovery-codes`,
	`POST /me/device-passwords {"name":"Phone"}`,
	`PUT /me/password {"old":"` + pooltest.Password + `","new":"x"}`,
	`POST /rooms/{room}/leave`,
}

// routesWithoutGuest are open to anybody, and answer the same to a guest, or the test uses them in another way.
var routesWithoutGuest = []string{
	"GET /events", "DELETE /session", "POST /session", "POST /session/link", "POST /session/forgot",
	"POST /session/kerberos", "POST /session/factor", "DELETE /session/factor",
	"GET /provider", "GET /provider/done", "POST /provider/logout",
}

const (
	guestAddress  = "gina@client.test"
	guestPassword = "correct horse of a client"
	missingRoom   = "00000000-0000-4000-8000-000000000000"
)

// guestTest has a guest in the room deal with the colleague host. Whatever else has a name has a canary in it.
type guestTest struct {
	t                      *testing.T
	pool                   *pooltest.Pool
	admin, host, guest     *pooltest.Client
	deal, lobby, rivalRoom string
	category, file         string
}

func newGuestTest(t *testing.T) *guestTest {
	g := &guestTest{t: t, pool: pooltest.New(t, pooltest.Options{
		Config: pooltest.Config{"sip.loopback_without_challenge": false},
	})}
	g.admin = g.pool.NewAdmin("canary-admin", "administrator")
	idOf := func(request string) string {
		return pooltest.Decode[struct{ ID string }](t, g.admin.Must("%s", request)).ID
	}
	staff := map[string]string{"host": "Host", "hannah": "Hannah Smith", "canary-address": "Tom Baker"}
	for name, shown := range staff {
		g.admin.Must(`POST /users {"user":%q,"display_name":%q,"password":%q}`, name, shown, pooltest.Password)
	}
	g.admin.Must(`PATCH /users/hannah {"title":"canary-title","email":"canary-mail@contoso.test"}`)
	g.admin.Must(`POST /groups {"name":"canary-group","members":{"add":["host"]}}`)
	g.admin.Must(`POST /groups {"name":"traders","members":{"add":["hannah"]}}`)
	g.admin.Must(`POST /groups {"name":"canary-side"}`)
	g.admin.Must(`POST /walls {"name":"canary-barrier","between":"canary-group","and":"canary-side"}`)
	g.admin.Must(`PUT /content-policies/canary-policy {"action":"block","terms":["bribe"]}`)
	g.admin.Must(`POST /add-ins {"name":"canary-addin","url":"https://canary-url.test/"}`)
	const open = `"allowed_members":{"add":["*"]},"creators":{"add":["*"]},` +
		`"file_upload":true,"direct_conversations":true`
	g.category = idOf(`POST /categories {"name":"canary-clients","guests":true,` + open + `}`)
	g.admin.Must(`POST /categories {"name":"canary-staff",` + open + `}`)
	g.deal = idOf(`POST /rooms {"name":"Deal","category":"canary-clients","add_in":"canary-addin",` +
		`"members":{"add":["canary-group"]},"managers":{"add":["host"]}}`)
	g.rivalRoom = idOf(`POST /rooms {"name":"canary-rival","category":"canary-clients",` +
		`"members":{"add":["host","hannah"]},"managers":{"add":["host"]}}`)
	g.lobby = idOf(`POST /rooms {"name":"hannah","topic":"canary-topic","category":"canary-staff","privacy":"open",` +
		`"members":{"add":["*"]}}`)
	g.invite("canary-guest <rita@rival.test>", g.rivalRoom)
	g.guest = g.pool.Browser(g.pool.Nodes[0])
	link := g.invite("Gina <"+guestAddress+">", g.deal)
	g.guest.Must(`POST /session/link {"link":%q,"password":%q}`, link, guestPassword)
	g.host = g.pool.SignedIn("host")
	return g
}

// invite returns the secret of the guest's link.
func (g *guestTest) invite(person, room string) string {
	until := g.pool.Now().Add(48 * time.Hour).Format(time.RFC3339)
	reply := g.admin.Must(`POST /invitations {"list":%q,"guest":true,"rooms":[%q],"until":%q,"no_mail":true,`+
		`"domains":["client.test"]}`, person, room, until)
	_, secret, found := strings.Cut(pooltest.Decode[adminapi.Invitations](g.t, reply).People[0].Link, "#password=")
	if !found {
		g.t.Fatalf("no link in %v", reply)
	}
	return secret
}

// writeAsStaff posts in all rooms, and mentions the guest and what the guest must not know.
func (g *guestTest) writeAsStaff(key string) {
	for i, room := range []string{g.lobby, g.rivalRoom} {
		key := fmt.Sprint(key, i)
		upload := g.host.Must("POST /rooms/%s/files/f%s?name=canary-file.txt&size=16 news canary-text", room, key)
		g.file = pooltest.Decode[struct{ File struct{ ID string } }](g.t, upload).File.ID
		g.host.Must(`POST /rooms/%s/posts {"key":%q,"text":"news canary-text @%s @here",`+
			`"files":[{"id":%q,"name":"a.txt"}]}`, room, key, guestAddress, g.file)
	}
	const text = "news for @" + guestAddress + ", ask @hannah, @Tom Baker or @traders in #hannah"
	g.host.Must(`POST /rooms/%s/posts {"key":%q,"text":%q}`, g.deal, key, text)
	g.host.Must(`POST /rooms/%s/posts {"key":"link%s","text":"see https://%s/#%s/1"}`,
		g.deal, key, g.pool.Nodes[0].HTTPS, g.rivalRoom)
}

// revealing matches what the guest has neither typed nor been told.
var revealing = regexp.MustCompile(`(?i)canary|Hannah Smith|group:|"address":"(hannah|rita)`)

func (g *guestTest) expectNothingElse(what, answer string) {
	g.t.Helper()
	if found := revealing.FindString(answer); found != "" {
		g.t.Errorf("%s reveals %s: %.900s", what, found, answer)
	}
}

// askAll sends all requests about a room and a person, and returns the answers without the names that were sent.
func (g *guestTest) askAll(room, who string) map[string]string {
	name, _, _ := strings.Cut(who, "@")
	fill := strings.NewReplacer("{room}", room, "{who}", who, "{name}", name, "{key}", name+room[:8], "{message}", "1",
		"{id}", "0", "{emoji}", url.PathEscape("👍"), "{file}", g.file, "{category}", g.category,
		"{tomorrow}", g.pool.Now().Add(pooltest.Day).Format(time.RFC3339))
	blank := strings.NewReplacer(room, "ROOM", who, "WHO", name, "NAME")
	answers := map[string]string{}
	for _, request := range requestsOfGuests {
		reply := g.guest.SendOnce(fill.Replace(request))
		if reply.Failed() && reply.Status != http.StatusServiceUnavailable {
			g.t.Errorf("%s: %v", request, reply)
		}
		g.expectNothingElse(fill.Replace(request), reply.Text)
		if room != g.lobby && strings.Contains(reply.Text, g.lobby) && !strings.Contains(request, "/me") &&
			request != "GET /session" {
			g.t.Errorf("%s reveals the id of another room: %v", request, reply)
		}
		answers[request] = fmt.Sprint(reply.Status)
		if !reply.OK() {
			answers[request] += " " + blank.Replace(reply.Text)
		}
	}
	return answers
}

func (g *guestTest) expectSame(what, placeholders string, got, want map[string]string) {
	g.t.Helper()
	for _, request := range requestsOfGuests {
		if regexp.MustCompile(placeholders).MatchString(request) && got[request] != want[request] {
			g.t.Errorf("%s tells %s from none: %s, not %s", request, what, got[request], want[request])
		}
	}
}

func TestEveryRouteIsAskedByAGuest(t *testing.T) {
	listed := slices.Clone(routesWithoutGuest)
	for _, request := range requestsOfGuests {
		listed = append(listed, strings.ReplaceAll(routeOf(request), "{who}", "{address}"))
	}
	for _, route := range offeredUserRoutes() {
		method, path, _ := strings.Cut(route, " ")
		if path, isWeb := strings.CutPrefix(path, pooltest.WebAPI); isWeb && !slices.Contains(listed, method+" "+path) {
			t.Errorf("%s needs a row in requestsOfGuests", route)
		}
	}
}

func TestAGuestKnowsNothingElse(t *testing.T) {
	t.Parallel()
	g := newGuestTest(t)
	g.writeAsStaff("before")
	g.guest.Must(`PUT /me/topic-feeds/all {"name":"All","query":"news"}`)
	stream := g.guest.Listen("/events?tab=1&topic_feeds=1&room=" + g.deal)

	aboutNobody := g.askAll(g.deal, "nobody@contoso.test")
	g.expectSame("a colleague", `\{(who|name)\}`, g.askAll(g.deal, "hannah@contoso.test"), aboutNobody)
	g.expectSame("a rival", `\{who\}`, g.askAll(g.deal, "rita@rival.test"), aboutNobody)
	g.expectSame("a group", `\{name\}`, g.askAll(g.deal, "traders@contoso.test"), aboutNobody)
	aboutNoRoom := g.askAll(missingRoom, "nobody@contoso.test")
	for _, room := range []string{g.lobby, g.rivalRoom} {
		g.expectSame("another room", `\{room\}`, g.askAll(room, "nobody@contoso.test"), aboutNoRoom)
	}
	for _, request := range []string{"GET /people/host@contoso.test", "GET /rooms/" + g.deal + "/members"} {
		if answer := g.guest.Must("%s", request).Text; !strings.Contains(answer, `"name":"Host"`) {
			t.Errorf("%s lacks the colleague in the guest's room: %s", request, answer)
		}
	}

	g.guest.Must("POST /rooms/%s/enter?tab=1", g.deal)
	hannah := g.pool.SignedIn("hannah")
	hannah.Must("POST /rooms/%s/enter", g.lobby)
	hannah.Must(`PATCH /me/profile {"status":"canary-status"}`)
	g.guest.Must("PUT /presence?tab=1&person=hannah@contoso.test&person=host@contoso.test")
	g.writeAsStaff("after")
	g.host.Must(`POST /rooms/%s/posts {"key":"last","text":"the last word"}`, g.deal)
	if !stream.Await("the last word") || !stream.Await(`"hannah@contoso.test":"","host@contoso.test":"`) {
		t.Errorf("the stream lacks the last message, or has a stranger's presence: %s", stream.Text())
	}
	g.expectNothingElse("the stream", stream.Text())
	g.expectNoOtherWayIn()
}

// A colleague who has left the guest's room stays the author of messages, and is otherwise a stranger.
func TestAGuestForgetsWhoHasLeft(t *testing.T) {
	t.Parallel()
	g := newGuestTest(t)
	g.admin.Must(`PATCH /rooms/%s {"members":{"add":["hannah"]}}`, g.deal)
	hannah := g.pool.SignedIn("hannah")
	hannah.Must(`POST /rooms/%s/posts {"key":"1","text":"news"}`, g.deal)
	g.guest.Must(`POST /direct {"with":["hannah"]}`)
	g.admin.Must(`PATCH /rooms/%s {"members":{"remove":["hannah"]}}`, g.deal)
	stream := g.guest.Listen("/events?tab=1&room=" + g.deal)
	hannah.Must(`PATCH /me/profile {"status":"canary-status"}`)
	if history := g.guest.Must("GET /rooms/%s/history", g.deal).Text; !strings.Contains(history, "Hannah Smith") {
		t.Errorf("her message has no author: %s", history)
	}
	g.guest.Must("PUT /presence?tab=1&person=hannah@contoso.test")
	if !stream.Await(`"hannah@contoso.test":""`) || strings.Contains(stream.Text(), "canary") {
		t.Errorf("the stream has her presence or her profile: %s", stream.Text())
	}
	for _, request := range []string{
		"GET /directory", "GET /people?find=hannah", "GET /people/hannah@contoso.test",
		"GET /rooms/" + g.deal + "/members", "GET /rooms/" + g.deal + "/names", `POST /direct {"with":["hannah"]}`,
	} {
		g.expectNothingElse(request, g.guest.Send(request).Text)
	}
}

// expectNoOtherWayIn tries the guest's cookie and password at the bot API and the admin API, and on a SIP device.
func (g *guestTest) expectNoOtherWayIn() {
	for _, route := range append(offeredUserRoutes(), "GET "+pooltest.AdminAPI+"/users") {
		if strings.Contains(route, pooltest.WebAPI) {
			continue
		}
		request := regexp.MustCompile(`\{\w+\}`).ReplaceAllString(strings.ReplaceAll(route, "{room}", g.deal), "1")
		withCookie, withPassword := g.guest.On(g.pool.Nodes[0]), g.pool.WithPassword(guestAddress, guestPassword)
		for _, client := range []*pooltest.Client{withCookie, withPassword} {
			client.Prefix = ""
			reply := client.SendOnce(request)
			if g.expectNothingElse(route, reply.Text); reply.OK() && !strings.Contains(route, "openapi") {
				g.t.Errorf("%s admits a guest: %v", route, reply)
			}
		}
	}
	if _, reply := g.pool.Bot(g.pool.Nodes[0], guestAddress, guestPassword, g.deal); reply.OK() {
		g.t.Error("a guest gets a token")
	}
	phone := g.pool.Device(g.pool.Nodes[0], siptest.Options{User: guestAddress, Password: guestPassword})
	if g.expectNothingElse("a SIP sign-in", phone.Received.Text()); phone.Registered {
		g.t.Error("a guest signs in on a SIP device")
	}
}

func TestStaffSeeGuestsAndTheirEnd(t *testing.T) {
	t.Parallel()
	g := newGuestTest(t)
	expect := func(what, answer, text string) {
		t.Helper()
		if !strings.Contains(answer, text) {
			t.Errorf("%s lacks %s: %.900s", what, text, answer)
		}
	}
	phone := g.pool.Softphone(g.pool.Nodes[0], siptest.Options{User: "host", Password: pooltest.Password},
		regexp.MustCompile("the client writes|^.*read this room")) // the answer to "join" has that in a later line
	phone.Type(pooltest.RoomAddress(g.deal), "join")
	expect("the room", g.host.Must("POST /rooms/%s/enter", g.deal).Text, `"guests":["client.test"]`)
	g.guest.Must(`POST /rooms/%s/posts {"key":"1","text":"the client writes"}`, g.deal)
	expect("the history", g.host.Must("GET /rooms/%s/history", g.deal).Text, `"name":"Gina","guest":true`)
	phone.Pushed.Await("the client writes")
	expect("the softphone", phone.Pushed.Text(), "Gina (guest)")

	tab := g.host.Listen("/events?room=" + g.deal)
	const addRival = `PATCH /rooms/%s%s {"members":{"add":["rita@rival.test"]}}`
	expect("a new guest", g.host.Do(addRival, g.deal, "").Text, `"rule":"G7"`)
	g.host.Must(addRival, g.deal, "?share_history=true")
	tab.Await(`"guests":["client.test","rival.test"]`)
	expect("the open web client", tab.Text(), `"guests":["client.test","rival.test"]`)
	phone.Pushed.Await("read this room")
	expect("the softphone", phone.Pushed.Text(), "Guests of client.test, rival.test read this room.")
	guestOptions := []string{"user", "invite", "--guest", "--room", "Deal", "--until", "2200-01-01"}
	for arguments, words := range map[string]string{
		"new@client.test":          "all earlier messages",
		"hannah@contoso.test":      "a colleague's address",
		"canary-mail@contoso.test": "a colleague's address",
	} {
		expect(arguments, g.pool.Run(append(guestOptions, arguments)...).String(), words)
	}
	g.host.Must(`POST /rooms/%s/posts {"key":"2","text":"earlier"}`, g.rivalRoom)
	for _, preview := range []string{"--what-if", "--force"} {
		added := g.pool.MustRun("room", "set", g.rivalRoom, "--members-add", guestAddress, preview)
		expect("room set "+preview, added.Stdout+added.Stderr, "can read all earlier messages")
	}
	expect("a guest as staff", g.pool.Run("user", "invite", "--force", guestAddress).String(), "is a guest")

	lift := g.admin.Do(`PATCH /categories/canary-staff {"denied_members":{"remove":["Guests (built-in)"]}}`)
	expect("lifting the denial", lift.Text, `"rule":"G2"`)

	g.checkExports()
	g.admin.Must(`PUT /holds/lawsuit {"reason":"a lawsuit","user_uri":[%q]}`, guestAddress)
	upload := g.host.Must("POST /rooms/%s/files/1?name=a.txt&size=4 text", g.deal)
	file := pooltest.Decode[struct{ File struct{ ID string } }](t, upload).File.ID
	g.host.Must(`POST /rooms/%s/posts {"key":"file","files":[{"id":%q,"name":"a.txt"}]}`, g.deal, file)
	g.guest.Must("GET /files/%s/a.txt", file)
	link := g.invite(guestAddress, g.deal)
	stream := g.guest.Listen("/events?room=" + g.deal)
	g.pool.PassDays(3)
	pooltest.Until(t, "the end of the guest's stream", stream.Ended)
	pooltest.Until(t, "the end of the account", func() bool {
		return strings.Contains(g.admin.Must("GET /users/%s", guestAddress).Text, `"may_chat":false`)
	})
	if g.guest.Do("GET /me").OK() || g.pool.Browser(g.pool.Nodes[0]).SignIn(guestAddress, guestPassword).OK() {
		t.Error("the guest gets in after the end date")
	}
	if g.guest.Do("GET /files/%s/a.txt", file).OK() || g.guest.Do(`POST /session/link {"link":%q}`, link).OK() {
		t.Error("a link works after the end date")
	}
	expect("the history after the end", g.host.Must("GET /rooms/%s/history", g.deal).Text, "the client writes")
	expect("the legal hold", g.admin.Must("GET /holds/lawsuit").Text, guestAddress)
	g.admin.Do(`POST /rooms/%s/messages/remove?reason=asked {"id":1,"remove":true}`, g.deal)
	expect("the held message", g.admin.Must("GET /log/events?kind=posted").Text, "the client writes")
}

// checkExports checks the list of guests in eDiscovery exports, and that a data export keeps guests what they are.
func (g *guestTest) checkExports() {
	for _, options := range [][]string{{}, {"--selected-only=false"}} {
		dir := filepath.Join(g.t.TempDir(), "case")
		g.pool.MustRun(append([]string{"case", "export", "--room", "Deal", "--out", dir}, options...)...)
		list, err := fs.ReadFile(os.DirFS(dir), "guests.csv")
		if err != nil || !strings.Contains(string(list), guestAddress+",Gina,"+g.deal) {
			g.t.Fatalf("the list of guests: %q, %v", list, err)
		}
		if result := g.pool.Verify(dir); !result.OK() {
			g.t.Errorf("the export does not pass: %v", result)
		}
		if err := os.WriteFile(filepath.Join(dir, "guests.csv"), []byte("guest\r\n"), 0o600); err != nil {
			g.t.Fatal(err)
		}
		if result := g.pool.Verify(dir); result.OK() || !strings.Contains(result.String(), "guests.csv") {
			g.t.Errorf("an emptied list of guests passes: %v", result)
		}
	}
	file, other := filepath.Join(g.t.TempDir(), "all.jsonl"), pooltest.New(g.t, pooltest.Options{})
	g.pool.MustRun("data", "export", file)
	other.MustRun("data", "import", file, "--force")
	account := other.Admin().Must("GET /users/%s", guestAddress).Text
	denied := other.Admin().Must("GET /categories/canary-staff").Text
	if !strings.Contains(account, "guest_until") || !strings.Contains(denied, `"denied_members":["group:`) {
		g.t.Errorf("after a data import: %s %s", account, denied)
	}
}
