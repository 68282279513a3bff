package cli

import (
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/internal/testutil/freeport"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/admintest"
	"parley/webfront/browser"
	"parley/webfront/provider"
)

// description is what the pages need of openapi.yaml, which is generated from the routes.
type description struct {
	Paths map[string]map[string]operation
	mux   *http.ServeMux
}

type operation struct {
	Roles []string `yaml:"x-roles"`
}

func readDescription(t *testing.T) *description {
	b, err := os.ReadFile("../../../webfront/admin/openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	d := &description{mux: http.NewServeMux()}
	if err := yaml.Unmarshal(b, d); err != nil {
		t.Fatal(err)
	}
	for route, methods := range d.Paths {
		if strings.HasPrefix(route, browser.BotPrefix+"/") {
			delete(d.Paths, route)
			continue
		}
		for method := range methods {
			d.mux.Handle(strings.ToUpper(method)+" "+route, http.NotFoundHandler())
		}
	}
	return d
}

// roles returns the roles that may send a request such as "GET /rooms/Lobby".
func (d *description) roles(t *testing.T, request string) (who []string) {
	method, target, _ := strings.Cut(request, " ")
	_, pattern := d.mux.Handler(httptest.NewRequest(method, target, nil))
	_, route, ok := strings.Cut(pattern, " ")
	if !ok {
		t.Errorf("the admin API has no route for %s", request)
	}
	allowed := d.Paths[route][strings.ToLower(method)].Roles
	for _, r := range roles.All() {
		if allowed == nil || slices.Contains(allowed, string(r)) {
			who = append(who, string(r))
		}
	}
	return who
}

// example is a request to a route. Those of the APIs without a description are sent to a node, in their order.
type example struct {
	route, purpose, query, body string

	shown  bool // as a command of curl, too
	unsent bool // it needs another service, or takes long
}

func (e example) cell() string { return strings.TrimSpace(literal(e.query) + " " + literal(e.body)) }

var adminExamples = []example{
	{route: "POST /api/v1/rooms", body: `{"name":"Builds","category":"General","privacy":"open"}`, shown: true},
	{route: "GET /api/v1/rooms/{name}", shown: true},
	{route: "GET /api/v1/openapi.yaml", shown: true},
}

// webRoutesPage lists the routes that only the web client uses. Its path is relative to docs/reference.
const webRoutesPage = "../develop/web-client-routes.md"

var pageExamples = []example{
	{route: "GET /chat/v1/session", purpose: "How one can sign in, and who has"},
	{route: "POST /chat/v1/session", purpose: "Sign in; the answer sets the cookie", body: `{"address":"alice","password":"parley"}`, shown: true},
	{route: "POST /chat/v1/session/link", purpose: "Set a password with the `link` of `parley user password-link` (what follows `#password=`) and `password`, and sign in", unsent: true},
	{route: "POST /chat/v1/session/forgot", body: `{"address":"alice"}`, unsent: true,
		purpose: "Ask for a [password link by mail](../administer/sign-in.md#forgotten-passwords)"},
	{route: "POST /chat/v1/session/kerberos",
		purpose: "Sign in with [a Kerberos ticket](../administer/sign-in.md#set-up-kerberos), " +
			"as `curl --negotiate -u :` sends it", unsent: true},
	{route: "POST /chat/v1/session/factor", body: `{"code":"123456"}`, unsent: true,
		purpose: "Finish a sign-in that rule I3 has refused, " +
			"with a [`code` or a `passkey`](../administer/second-factor.md)"},
	{route: "DELETE /chat/v1/session/factor", purpose: "Give that sign-in up"},
	{route: "GET /chat/v1/provider", purpose: "Begin a sign-in through OpenID Connect", unsent: true},
	{route: "GET /chat/v1/provider/done", purpose: "Where that service sends the user back to", unsent: true},
	{route: "POST /chat/v1/provider/logout", purpose: "Where that service sends a back-channel logout", unsent: true},
	{route: "GET /chat/v1/me", purpose: "The user"},
	{route: "PATCH /chat/v1/me/preferences", body: `{"theme":"dark"}`,
		purpose: "Change `words`, `theme`, `language`, `client_language`, `notify`, `no_mail`, " +
			"`do_not_disturb_until` (a time, or empty) or " +
			"`quiet_hours` (`from`, `to` and `zone`, or `{}`), for all devices. " +
			"`save`, `unsave` and `unremind` take the `room` and `message` of a saved message, " +
			"and `remind` also a time `at`. " +
			"`compact` sets the style; `collapse` and `expand` take the id of a section"},
	{route: "PUT /chat/v1/me/sections/{id}", unsent: true,
		purpose: "Create a section with a `name`. The client chooses the id: up to 40 of `a-z`, `0-9` and `-`"},
	{route: "PATCH /chat/v1/me/sections/{id}", unsent: true,
		purpose: "Change its `name`, `add` or `remove` rooms, or move it `before` another (empty: to the end)"},
	{route: "DELETE /chat/v1/me/sections/{id}", purpose: "Remove it", unsent: true},
	{route: "PUT /chat/v1/me/topic-feeds/{id}", unsent: true,
		purpose: "Create a topic feed with `name`, `query`, `time_zone` and `notify`. " +
			"`/messages?topic_feed=ID` has its pages, `before` or `after` an offset. " +
			"With `seen=OFFSET`, `new_after` says where the new matches after that offset begin. " +
			"`/events?topic_feeds=1` has its counts and matches"},
	{route: "PATCH /chat/v1/me/topic-feeds/{id}", unsent: true,
		purpose: "Change these, or move it `before` another. The built-in `words` and `important` take only `notify`"},
	{route: "DELETE /chat/v1/me/topic-feeds/{id}", purpose: "Remove it", unsent: true},
	{route: "POST /chat/v1/me/topic-feeds/{id}/seen", purpose: "Mark matches `up_to` an offset as seen", unsent: true},
	{route: "POST /chat/v1/me/topic-matches", unsent: true,
		purpose: "Read up to 50 `matches` that the stream has named, each by `room` and `message`. " +
			"Ask again for those of `failed_rooms`"},
	{route: "GET /chat/v1/people", purpose: "Users, by a part of their name or address; with `groups=true` also groups", query: "?find=bo"},
	{route: "GET /chat/v1/directory", query: "?find=bo",
		purpose: "Profiles, by a part of a name or address: 50, after the first `skip`"},
	{route: "GET /chat/v1/people/{address}", purpose: "The profile of a person"},
	{route: "GET /chat/v1/people/{address}/picture", purpose: "The person's picture, as JPEG", unsent: true},
	{route: "PATCH /chat/v1/me/profile", body: `{"status":"In Lisbon"}`,
		purpose: "Change the `title` or the `status`, or enter a first `name`"},
	{route: "PUT /chat/v1/me/picture", purpose: "Set the picture to the JPEG, PNG or GIF in the body", unsent: true},
	{route: "DELETE /chat/v1/me/picture", purpose: "Remove the picture"},
	{route: "PUT /chat/v1/me/presence", purpose: "Say whether the user is idle", body: `{"away":true}`},
	{route: "GET /chat/v1/categories", purpose: "Categories in which the user may create rooms"},
	{route: "GET /chat/v1/add-ins", purpose: "Names of the add-ins that managers can choose"},
	{route: "POST /chat/v1/rooms", purpose: "Create a room", body: `{"name":"Plans","category":"General","privacy":"open"}`},
	{route: "GET /chat/v1/rooms", purpose: "Rooms, by a part of their name or description: 100, after the first `skip`", query: "?find=lobby", shown: true},
	{route: "GET /chat/v1/rooms/{room}", purpose: "Settings of a room, for its managers"},
	{route: "PATCH /chat/v1/rooms/{room}", purpose: "Change a room", body: `{"description":"Next year"}`},
	{route: "GET /chat/v1/events", purpose: "Server-sent events of the followed rooms, and of those in `room`. With " +
		"`tab=NAME`, events `people` list who is in the room last entered with that `tab`, " +
		"instead of `joined` and `left`"},
	{route: "PUT /chat/v1/presence", query: "?tab=1&person=bob@contoso.test",
		purpose: "Name up to 100 people for the stream with that `tab`. Its events `presence` then have their " +
			"[status](../use/web-client.md#presence): `connected`, `away`, `busy`, `do_not_disturb`, " +
			"`offline`, or empty if it is not known"},
	{route: "POST /chat/v1/rooms/{room}/enter", purpose: "Enter a room"},
	{route: "PUT /chat/v1/rooms/{room}/follow", purpose: "Follow a room, or stop that", body: `{"follow":true}`},
	{route: "PUT /chat/v1/rooms/{room}/mark",
		purpose: "Change the room in one's [list](../use/web-client.md#arrange-many-rooms): `joined`, " +
			"`favourite`, `notify` (`all`, `mentions`, `none`), or `unread_from` a message", body: `{"joined":true}`},
	{route: "GET /chat/v1/rooms/{room}/members", query: "?find=a",
		purpose: "Who has a role in a room or has joined it; with `count=true` only their number"},
	{route: "POST /chat/v1/rooms/{room}/members", body: `{"people":["bob"]}`,
		purpose: "Add colleagues to an open room"},
	{route: "GET /chat/v1/rooms/{room}/names", query: "?find=b",
		purpose: "Suggest whom to mention. With `written` in the place of `find`, say whom that text would mention"},
	{route: "POST /chat/v1/rooms/{room}/posts", body: `{"key":"k1","text":"Hello"}`,
		purpose: "Post; a request with the same key posts once. " +
			"With `reply_to` and `thread_only`, the message is shown only in its thread, " +
			"where [replies fold](../use/web-client.md#threads)"},
	{route: "PUT /chat/v1/rooms/{room}/posts/{message}", purpose: "Correct a message", body: `{"key":"k2","text":"Hello, all"}`},
	{route: "GET /chat/v1/rooms/{room}/history", query: "?before=3&limit=50",
		purpose: "Messages: the newest, or those `before` or `after` one. With `fold=true`, replies with `in_thread` " +
			"do not count towards `limit`, and some of them are left out"},
	{route: "GET /chat/v1/rooms/{room}/posts", query: "?ids=1,2",
		purpose: "Some messages, such as those that `reply_to` and `pins` name. " +
			"With `at=TIME` in the place of `ids`, the first message from that time on, or else the last one"},
	{route: "GET /chat/v1/rooms/{room}/posts/{message}/thread",
		purpose: "The thread of a message: its first message and 100 replies, or those `before` one. " +
			"`outline=true` adds the ids of earlier replies by others"},
	{route: "PUT /chat/v1/rooms/{room}/posts/{message}/thread", body: `{"following":true}`,
		purpose: "Follow a thread or stop that, or mark its replies up to the id `read` as read, " +
			"or as `unread_from` an id"},
	{route: "GET /chat/v1/threads", purpose: "The threads that the user follows, those with unread replies first"},
	{route: "PUT /chat/v1/rooms/{room}/posts/{message}/reactions/{emoji}", purpose: "React"},
	{route: "DELETE /chat/v1/rooms/{room}/posts/{message}/reactions/{emoji}", purpose: "Take a reaction back"},
	{route: "POST /chat/v1/reports", purpose: "Report a message to the compliance officers. " +
		"The header `Parley-Warning` says if nobody can receive the report",
		body: `{"room":"{room}","message":1,"reason":"misconduct"}`},
	{route: "PUT /chat/v1/rooms/{room}/pins/{message}", purpose: "Pin a message"},
	{route: "DELETE /chat/v1/rooms/{room}/pins/{message}", purpose: "Unpin it"},
	{route: "GET /chat/v1/messages", query: "?text=hello&utc_offset=60",
		purpose: "[Search](../use/search.md) all rooms, or one `room`. " +
			"Days are those of `time_zone`, such as `Europe/Berlin`, or else of `utc_offset`, in minutes"},
	{route: "PUT /chat/v1/rooms/{room}/read", body: `{"id":1}`,
		purpose: "Mark messages as read: all up to `id`, and the later ones in `seen`. " +
			"That joins the room, unless `visit` is true. `unshown_from` [keeps urgent matches](unread.md)"},
	{route: "POST /chat/v1/catch-up", body: `{"rooms":{},"keep_urgent":true}`,
		purpose: "The same for `rooms` and their threads. `keep_urgent` keeps mentions and " +
			"[urgent matches](unread.md), and `topic_feeds` has new positions by id. The answer says what was unread"},
	{route: "POST /chat/v1/catch-up/undo", purpose: "Make unread again what that answer names", body: `{}`},
	{route: "GET /chat/v1/mentions", purpose: "The unread and the newest messages that mention the user"},
	{route: "DELETE /chat/v1/rooms/{room}/posts/{message}", purpose: "Withdraw a message", query: "?key=k3"},
	{route: "POST /chat/v1/rooms/{room}/files/{key}", purpose: "Upload a file, or its part from `offset` on", query: "?name=a.txt&size=5&offset=0", body: "Hello"},
	{route: "GET /chat/v1/files/{file}/{name}",
		purpose: "Download a file; with `show=viewer`, [open it](../use/web-client.md#share-a-file)"},
	{route: "GET /chat/v1/me/sign-ins", purpose: "The user's browsers, SIP devices and bots"},
	{route: "DELETE /chat/v1/me/sign-ins/{id}", purpose: "End one of them", unsent: true},
	{route: "PUT /chat/v1/me/password", purpose: "Change the password; the answer sets a new cookie", body: `{"old":"parley","new":"a longer one"}`, unsent: true},
	{route: "GET /chat/v1/me/factors", purpose: "The user's second factors"},
	{route: "POST /chat/v1/me/factors/begin", purpose: "Begin to enrol a `passkey` or a `totp` app",
		body: `{"type":"totp"}`, unsent: true},
	{route: "POST /chat/v1/me/factors", purpose: "Finish that, with its `token` and a `code` or a `passkey`",
		unsent: true},
	{route: "DELETE /chat/v1/me/factors/{id}", purpose: "Remove a second factor", unsent: true},
	{route: "POST /chat/v1/me/factors/recovery-codes", purpose: "Replace the recovery codes", unsent: true},
	{route: "POST /chat/v1/me/device-passwords", purpose: "Make a password for one SIP device",
		body: `{"name":"Desk phone"}`, unsent: true},
	{route: "GET /chat/v1/me/notice", purpose: "The notice of monitoring: its `text` and `version`"},
	{route: "PUT /chat/v1/me/notice", purpose: "Accept that `version`", unsent: true},
	{route: "GET /chat/v1/me/push",
		purpose: "The pool's `key` for [Web Push](../administer/notifications.md); empty if that is off"},
	{route: "PUT /chat/v1/me/push", purpose: "Give this sign-in a subscription, with its `endpoint` and `keys`", unsent: true},
	{route: "DELETE /chat/v1/me/push", purpose: "Take the subscription away"},
	{route: "POST /chat/v1/rooms/{room}/leave", purpose: "End this browser's session in a room; it stays in the list"},
	{route: "POST /chat/v1/direct", body: `{"with":["bob"]}`,
		purpose: "Find or begin a [direct conversation](../reference/rules.md#direct-conversations), " +
			"or with `notes` the notes to oneself"},
	{route: "DELETE /chat/v1/session", purpose: "Sign out"},
}

var botExamples = []example{
	{route: "POST /bots/v1/rooms/{room}/token", purpose: "Get a token for a room, with the user's password", shown: true},
	{route: "POST /bots/v1/messages", purpose: "Post a text, or JSON", body: "Build 42 is green", shown: true},
	{route: "GET /bots/v1/messages", purpose: "Listen: a line of JSON for each message", query: "?after=0", shown: true},
	{route: "PUT /bots/v1/messages/{message}", purpose: "Correct a message", query: "?version=1", body: "Build 42 is red"},
	{route: "PUT /bots/v1/messages/{message}/reactions/{emoji}", purpose: "React"},
	{route: "DELETE /bots/v1/messages/{message}/reactions/{emoji}", purpose: "Take a reaction back"},
	{route: "PUT /bots/v1/pins/{message}", purpose: "Pin a message"},
	{route: "GET /bots/v1/pins", purpose: "Ids of the pinned messages"},
	{route: "GET /bots/v1/messages/{message}/thread", purpose: "The thread of a message"},
	{route: "GET /bots/v1/history", purpose: "Some messages, by their ids", query: "?ids=1,2"},
	{route: "DELETE /bots/v1/pins/{message}", purpose: "Unpin a message"},
	{route: "DELETE /bots/v1/messages/{message}", purpose: "Withdraw a message"},
	{route: "POST /hooks/{token}", purpose: "An [incoming webhook]" +
		"(../administer/bots.md#connect-a-system-that-posts-to-slack-or-teams), as in Slack",
		body: `{"text":"*Disk* is full"}`},
	{route: "POST /bots/v1/files", purpose: "Upload a file for a message", query: "?name=build.log", body: "all green"},
	{route: "DELETE /bots/v1/token", purpose: "Revoke the token"},
}

// botAccountExamples are for the token of an account. It names the room in each route that works in one.
func botAccountExamples() []example {
	examples := []example{
		{route: "POST /bots/v1/token", purpose: "Get a token for all rooms, with the account's password", shown: true},
		{route: "GET /bots/v1/rooms", purpose: "The account's rooms and direct conversations"},
		{route: "GET /bots/v1/events", purpose: "Listen to all of them, `after` a cursor", shown: true},
		{route: "POST /bots/v1/direct", purpose: "Find or begin a direct conversation", body: `{"with":["bob"]}`},
	}
	for _, e := range botExamples {
		isInRoom := !strings.Contains(e.route, "token") && e.route != "GET /bots/v1/messages"
		if isInRoom {
			e.route = strings.Replace(e.route, "/bots/v1", "/bots/v1/rooms/{room}", 1)
			examples = append(examples, e)
		}
	}
	return append(examples,
		example{route: "GET /bots/v1/search", purpose: "Search for messages", query: "?text=build"},
		example{route: "GET /bots/v1/files/{file}/{name}", purpose: "Download a file"},
		example{route: "GET /bots/v1/rooms/{room}/members", purpose: "The members of a room"})
}

var opsExamples = []example{
	{route: "GET /readyz", purpose: "200 if people can chat on the node, otherwise 503", query: "?verbose&exclude=connections", shown: true},
	{route: "GET /livez", purpose: "503 if only a restart can help", query: "?verbose"},
	{route: "GET /metrics", purpose: "Metrics for Prometheus"},
	{route: "GET /debug/pprof/", purpose: "Go's profiles; `heap`, `goroutine` and others are below it"},
	{route: "GET /debug/pprof/cmdline", purpose: "Command line of the node"},
	{route: "GET /debug/pprof/profile", purpose: "Profile of the processor time", query: "?seconds=30", unsent: true},
	{route: "GET /debug/pprof/trace", purpose: "Trace of the runtime", query: "?seconds=5", unsent: true},
	{route: "GET /debug/pprof/symbol", purpose: "Functions at addresses, for `go tool pprof`"},
	{route: "POST /debug/pprof/symbol", purpose: "The same, with the addresses in the body"},
}

// idlePool is enough for a front that only lists its routes.
type idlePool struct {
	browser.Pool
	state *chat.State
}

func (p idlePool) State() *chat.State { return p.state }

// Each route has an example, and there are no others.
func TestOtherRoutesPage(t *testing.T) {
	routes := browser.New(browser.Config{Pool: idlePool{state: admintest.New(t, "").State()}, Provider: new(provider.Provider)}).Routes()
	source, err := os.ReadFile("../../../webfront/ops/ops.go") // a ServeMux does not tell its patterns
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range regexp.MustCompile(`\.Handle(?:Func)?\("([^"]+)"`).FindAllSubmatch(source, -1) {
		routes = append(routes, string(m[1]))
	}
	for name, examples := range map[string][]example{
		"the page": pageExamples, "bots": botExamples, "bot accounts": botAccountExamples(), "operations": opsExamples,
	} {
		text := tableHead("Route", "Purpose", "Example of query and body")
		for _, e := range examples {
			if !slices.Contains(routes, e.route) {
				t.Errorf("there is no route %s", e.route)
			}
			routes = slices.DeleteFunc(routes, func(r string) bool { return r == e.route })
			text += tableRow(literal(e.route), e.purpose, e.cell())
		}
		page := "api.md"
		if name == "the page" {
			page = webRoutesPage
		}
		generated(t, page, "routes of "+name, text)
	}
	if len(routes) > 0 {
		t.Errorf("add examples of these routes, and run make update: %q", routes)
	}
}

// apiUser sends examples, and writes them as commands of curl.
type apiUser struct {
	t      *testing.T
	client *http.Client
	names  map[string]string // values of the wildcards in paths, and of the variables in commands
}

// run sends the examples to the address in the variable at. options are those of curl for the credential.
func (u *apiUser) run(examples []example, at, options string) (commands string) {
	for _, e := range examples {
		if e.unsent {
			continue
		}
		method, target, _ := strings.Cut(e.route+e.query, " ")
		for name, value := range u.names {
			target = strings.ReplaceAll(target, name, value)
		}
		body := strings.ReplaceAll(e.body, "{room}", u.names["{room}"])
		r, err := http.NewRequestWithContext(u.t.Context(), method, u.names[at]+target, strings.NewReader(body))
		if err != nil {
			u.t.Fatal(err)
		}
		command := "curl " + options
		if method == http.MethodPost && strings.HasSuffix(e.route, "/token") {
			r.SetBasicAuth("alice", "parley")
			command = "curl --cacert ca.pem -u alice:parley"
		} else if strings.Contains(options, "$TOKEN") {
			r.Header.Set("Authorization", "Bearer "+u.names["$TOKEN"])
		}
		switch {
		case strings.HasPrefix(e.body, "{"):
			r.Header.Set("Content-Type", "application/json")
			command += " --json '" + e.body + "'"
		case e.body != "":
			command += " -d '" + e.body + "'"
		case method != http.MethodGet:
			command += " -X " + method
		case e.route == "GET /bots/v1/messages" || e.route == "GET /bots/v1/events":
			command += " -N"
		}
		u.send(r, e.route)
		if e.shown {
			commands += strings.TrimSpace(command) + ` "` + at + target + "\"\n"
		}
	}
	return "```\n" + commands + "```\n"
}

// send expects a success, and keeps what later requests need of the answer. A stream stays open until the test ends.
func (u *apiUser) send(r *http.Request, route string) {
	resp, err := u.client.Do(r)
	if err != nil {
		u.t.Fatal(err)
	}
	u.t.Cleanup(func() { _ = resp.Body.Close() })
	if resp.StatusCode >= 300 {
		body, _ := io.ReadAll(resp.Body)
		u.t.Fatalf("%s: %s %s", route, resp.Status, body)
	}
	var answer struct {
		ID, Token string
		File      struct{ ID string }
	}
	keep := func(name string, value *string) {
		if err := json.NewDecoder(resp.Body).Decode(&answer); err != nil || *value == "" {
			u.t.Fatalf("%s: the answer has no %s: %v", route, name, err)
		}
		u.names[name] = *value
	}
	switch route {
	case "POST /chat/v1/rooms":
		keep("{room}", &answer.ID)
	case "POST /chat/v1/rooms/{room}/files/{key}", "POST /bots/v1/rooms/{room}/files":
		keep("{file}", &answer.File.ID)
	case "POST /bots/v1/rooms/{room}/token", "POST /bots/v1/token":
		keep("$TOKEN", &answer.Token)
		u.names["{token}"] = answer.Token
	}
}

// The examples of docs/reference/api.md work in a sandbox.
func TestExamplesPage(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "box")
	b := startBox(t, "--dir", dir, "--nodes", "1", "--base-port", fmt.Sprint(freeport.Program.Ports(t, 10)-10), "--no-chatter")
	t.Cleanup(b.end)
	parley(t, 0, "category", "set", "General", "--creators-add", "alice", "--dir", dir)
	roots, err := pki.LoadPool(filepath.Join(dir, pooldir.CAFile))
	if err != nil {
		t.Fatal(err)
	}
	token, err := os.ReadFile(filepath.Join(dir, pooldir.TokenFile))
	if err != nil {
		t.Fatal(err)
	}
	jar, _ := cookiejar.New(nil) // it never fails
	u := &apiUser{t, &http.Client{Jar: jar, Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, DisableKeepAlives: true}},
		map[string]string{"$NODE": "https://" + b.nodes[0].HTTPS, "$OPS": "http://" + b.nodes[0].Ops, "$TOKEN": strings.TrimSpace(string(token)),
			"{name}": "Builds", "{room}": "Lobby", "{message}": "1", "{key}": "k4", "{emoji}": "%F0%9F%91%8D"}}
	until(t, "the node is ready", func() bool {
		resp, err := u.client.Get(u.names["$OPS"] + "/readyz")
		return err == nil && resp.Body.Close() == nil && resp.StatusCode == http.StatusOK
	})
	const bearer = `--cacert ca.pem -H "Authorization: Bearer $TOKEN"`
	generated(t, "api.md", "examples of operations", u.run(opsExamples, "$OPS", ""))
	generated(t, "api.md", "examples of administrators", u.run(adminExamples, "$NODE", bearer))
	generated(t, "api.md", "examples of bots", u.run(botExamples, "$NODE", bearer))
	u.names["{room}"], u.names["{address}"] = "Builds", "bob@contoso.test"
	generated(t, "api.md", "examples of bot accounts", u.run(botAccountExamples(), "$NODE", bearer))
	const cookies = "--cacert ca.pem -b cookies -c cookies"
	generated(t, webRoutesPage, "examples of the page", u.run(pageExamples, "$NODE", cookies))
}
