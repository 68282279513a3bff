package admin_test

import (
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin"
)

// newDealFirm returns a firm in which the barrier keeps Rita out of Oak, where she has a role from before it.
func newDealFirm(t *testing.T) firm {
	f := newFirm(t, "ann", "rita", "uma", "nick")
	f.group("Banking", "ann")
	f.group("Equities", "rita")
	f.group("Research", "Equities", "uma")
	f.room("Oak", "Banking", "rita")
	f.room("Elm", "Banking")
	f.must("POST", "/walls", deals)
	f.must("POST", "/walls/deals/choose", `{"side":"Banking","all":true}`)
	return f
}

func TestEveryChangeThatOpensRoomsSaysSo(t *testing.T) {
	const (
		leaves = `"rita@contoso.test" leaves the side "Research" of information barrier "deals", and `
		gets   = `gets rooms that a barrier has kept them out of, with their history: `
	)
	byUnit := func(f firm) {
		f.must("POST", "/units", `{"name":"Analysts"}`)
		f.must("POST", "/units", `{"name":"Juniors","parent":"OU=Analysts"}`)
		f.must("PATCH", "/users/rita", `{"unit":"OU=Juniors,OU=Analysts"}`)
		f.must("POST", "/walls", `{"name":"units","between":"Banking","and":"Analysts"}`)
		f.must("DELETE", "/walls/deals", "")
	}
	const leavesUnit = `"rita@contoso.test" leaves the side "Analysts" of information barrier "units", and `
	for name, c := range map[string]struct {
		prepare                  func(firm)
		method, path, body, want string
	}{
		"a member goes": {nil, "PATCH", "/groups/Equities", `{"members":{"set":[]}}`, leaves + gets + `"Oak"`},
		"a group goes": {
			nil, "PATCH", "/groups/Research", `{"members":{"set":["uma"]}}`, leaves + gets + `"Oak"`,
		},
		"a group is removed": {nil, "DELETE", "/groups/Equities", "", leaves + gets + `"Oak"`},
		"another unit":       {byUnit, "PATCH", "/users/rita", `{"unit":""}`, leavesUnit + gets + `"Oak"`},
		"a unit moves": {
			byUnit, "PATCH", "/units/OU=Juniors,OU=Analysts", `{"parent":""}`, leavesUnit + gets + `"Oak"`,
		},
		"from both sides to one": {
			func(f firm) { f.members("/groups/Banking", "add", "rita") },
			"DELETE", "/groups/Equities", "", leaves + gets + `"Elm", "Oak"`,
		},
		"while disabled": {
			func(f firm) { f.must("PATCH", "/users/rita", `{"enable_persistent_chat":false}`) },
			"DELETE", "/groups/Equities", "", leaves + "once the account is enabled " + gets + `"Oak"`,
		},
		"without a role": {
			func(f firm) { f.members("/rooms/Oak", "remove", "rita") },
			"DELETE", "/groups/Equities", "", leaves + "gets no room by that now",
		},
		"another barrier stays": {
			func(f firm) { f.must("POST", "/walls", `{"name":"own","between":"Banking","and":"rita"}`) },
			"DELETE", "/groups/Equities", "", leaves + "gets no room by that now",
		},
		"an exemption": {nil, "PATCH", "/walls/deals", `{"exempt":{"add":["Oak"]}}`, `.test" ` + gets + `"Oak"`},
		"no barrier":   {nil, "DELETE", "/walls/deals", "", `"rita@contoso.test" ` + gets + `"Oak"`},
	} {
		t.Run(name, func(t *testing.T) {
			f := newDealFirm(t)
			if c.prepare != nil {
				c.prepare(f)
			}
			opening := want[adminapi.WhatIf](f.fixture, 200, c.method, c.path+"?what_if=true", c.body).Opening
			if opening == nil || len(opening.People) != 1 || opening.People[0].Name != "Rita" {
				t.Errorf("the preview has %+v", opening)
			}
			for _, query := range []string{"?what_if=true", ""} {
				warnings := f.do(c.method, c.path+query, c.body).Header().Values(adminapi.WarningHeader)
				if !strings.Contains(strings.Join(warnings, "\n"), c.want) {
					t.Errorf("%q warns %q, want %s", query, warnings, c.want)
				}
			}
		})
	}
	t.Run("an approval", func(t *testing.T) {
		f := newDealFirm(t)
		second := as(f.issue("second", "administrator"))
		f.must("POST", "/approval-rule", "{}")
		request := f.asks("DELETE", "/walls/deals?reason=announced", "")
		warnings := f.do("POST", approval(request), "{}", second...).Header().Values(adminapi.WarningHeader)
		hasAll(t, strings.Join(warnings, "\n"), gets+`"Oak"`)
	})
	t.Run("an import", func(t *testing.T) {
		f := newDealFirm(t)
		for _, query := range []string{"?what_if=true", ""} {
			answer := f.do("POST", "/directory/import"+query, emptyEquities).Body.String()
			if !strings.Contains(answer, gets+`\"Oak\"`) {
				t.Errorf("%q answers %s", query, answer)
			}
		}
	})
	t.Run("nobody leaves", func(t *testing.T) {
		f := newDealFirm(t)
		answer := f.do("PATCH", "/groups/Research", `{"members":{"add":["nick"]}}`)
		f.is("warnings", answer.Header().Values(adminapi.WarningHeader), "[]")
	})
}

const emptyEquities = `{"rows":[{"line":1,"kind":"group","name":"Equities","members":[]}]}`

func TestGroupSaysThatItIsASide(t *testing.T) {
	f := newDealFirm(t)
	f.group("Others", "rita")
	for group, expected := range map[string]string{
		"Research": "deals: is a side", "Equities": "deals: is part of the side Research", "Others": "",
	} {
		f.is(group, want[objects.Group](f.fixture, 200, "GET", "/groups/"+group, "").Walls, expected)
	}
}

// secretFirm has a secret room of Banking, which everything refers to that can refer to a room.
type secretFirm struct {
	firm
	room     event.RoomID
	research []string // the header of a user administrator in Research
	neutral  []string // of one on no side
}

const secretRoom = "Canary  room"

func newSecretFirm(t *testing.T) secretFirm {
	f := newDealFirm(t)
	f.must("PATCH", "/rooms/Oak",
		`{"name":"`+secretRoom+`","privacy":"secret","topic":"canary","description":"canary"}`)
	f.must("PATCH", "/rooms/Elm", `{"topic":"canary","description":"canary"}`)
	f.say("ann", secretRoom)
	room, _ := f.pool.State().RoomByName(secretRoom)
	botToken := &chat.SignIn{ID: chat.SignInIDOf(1), Door: event.DoorBot, Room: room.ID, SHA256: make([]byte, 32)}
	f.pool.Must(t, userOrigin("ann"), botToken)
	return secretFirm{
		firm: f, room: room.ID,
		research: as(f.issue("uma@contoso.test", "user-administrator")),
		neutral:  as(f.issue("nick@contoso.test", "user-administrator")),
	}
}

// answer returns all of an answer as text.
func (f secretFirm) answer(method, path, body string, caller []string) string {
	w := f.do(method, path, body, caller...)
	return fmt.Sprint(w.Code, w.Header(), w.Body)
}

// requestsFor returns paths with queries that lead a route to the secret room in every way that its row declares.
func (f secretFirm) requestsFor(route admin.Route) (all []string) {
	placeholder := regexp.MustCompile(`\{\w+\}`)
	values := []string{"ann", "rita", "Banking", "Equities", "General", "Elm", "true", "secret", string(f.room)}
	queries := []string{""}
	for _, p := range route.Params {
		for _, value := range values {
			queries = append(queries, url.Values{p.Name: {value}}.Encode())
		}
	}
	if route.Method != "GET" {
		queries = []string{"what_if=true"}
	}
	if !placeholder.MatchString(route.Path) {
		values = values[:1]
	}
	for _, value := range values {
		for _, query := range queries {
			all = append(all, placeholder.ReplaceAllString(route.Path, value)+"?"+query)
		}
	}
	return all
}

// The test asks every route that a user administrator may use, so it covers new routes by itself.
func TestUserAdministratorSeesNoSecretRoomAcrossABarrier(t *testing.T) {
	f := newSecretFirm(t)
	role, err := roles.Of(string(roles.UserAdministrator))
	if err != nil {
		t.Fatal(err)
	}
	bodies := []string{`{}`, `{"members":{"set":[]}}`, `{"enable_persistent_chat":false}`, emptyEquities}
	reveals := func(path, answer string) bool {
		namesID := strings.Contains(answer, string(f.room)) && !strings.Contains(path, string(f.room))
		return namesID || strings.Contains(strings.ToLower(answer), "canary")
	}
	revealing := map[string]bool{} // routes that show the room to a user administrator on no side
	for _, route := range admin.Routes(f.api) {
		if route.Right != "" && !role.May(route.Right) || strings.HasPrefix(route.Path, "/openapi") {
			continue
		}
		tried := bodies
		if route.In == nil {
			tried = []string{""}
		}
		for _, path := range f.requestsFor(route) {
			for _, body := range tried {
				if answer := f.answer(route.Method, path, body, f.research); reveals(path, answer) {
					t.Errorf("%s %s %s: %s", route.Method, path, body, answer)
				}
				if reveals(path, f.answer(route.Method, path, body, f.neutral)) {
					revealing[route.Method+" "+route.Path] = true
				}
			}
		}
	}
	for _, route := range []string{
		"GET /rooms", "GET /rooms/{room}", "GET /rooms/{room}/why", "GET /bot-tokens", "GET /users/{user}/sign-ins",
		"PATCH /users/{user}", "PATCH /groups/{group}", "DELETE /groups/{group}", "POST /directory/import",
	} {
		if !revealing[route] {
			t.Errorf("the test does not lead %s to the room", route)
		}
	}
	warning := f.answer("DELETE", "/groups/Equities", "", f.research)
	if reveals("", warning) || !strings.Contains(warning, "1 secret room that is hidden from you") {
		t.Errorf("after the change: %s", warning)
	}
	for path, body := range map[string]string{"/groups/Equities": bodies[1], "/users/rita": bodies[2]} {
		f := newSecretFirm(t)
		answer := f.answer("PATCH", path, body, f.research)
		if !strings.HasPrefix(answer, "200") || reveals("", answer) || strings.Contains(answer, string(f.room)) {
			t.Errorf("after a change of %s: %s", path, answer)
		}
	}
}

func TestHiddenRoomIsRefusedLikeAMissingOne(t *testing.T) {
	f := newSecretFirm(t)
	var paths []string
	for _, identity := range []string{secretRoom, "canary room", string(f.room), chat.RoomURI("contoso.test", f.room)} {
		room := "/rooms/" + url.PathEscape(identity)
		paths = append(paths, room, room+"/why?user=ann", "/eligible?room="+url.QueryEscape(identity))
	}
	paths = append(paths, "/rooms?member=rita", "/rooms?filter=canary&search_description=true")
	answers := func() []string {
		return each(paths, func(path string) string { return f.answer("GET", path, "", f.research) })
	}
	hidden := answers()
	f.must("DELETE", "/rooms/"+string(f.room), "")
	f.must("PATCH", "/rooms/Elm", `{"description":""}`)
	for i, missing := range answers() {
		f.is(paths[i], hidden[i], missing)
	}
}

func TestCategoryDoesNotCountHiddenRooms(t *testing.T) {
	f := newSecretFirm(t)
	all := want[objects.Category](f.fixture, 200, "GET", "/categories/General", "").Rooms
	for _, path := range []string{"/categories/General", "/categories"} {
		for hidden, caller := range [][]string{f.neutral, f.research} {
			got := f.answer("GET", path, "", caller)
			if !strings.Contains(got, fmt.Sprintf(`"rooms":%d,`, all-hidden)) {
				t.Errorf("%s with %d of %d rooms hidden: %s", path, hidden, all, got)
			}
		}
	}
}

func TestWarningOfTheOnlyManagerDoesNotCountHiddenRooms(t *testing.T) {
	f := newSecretFirm(t)
	f.must("POST", "/users", `{"user":"max"}`)
	f.must("PATCH", "/rooms/"+string(f.room), `{"managers":{"set":["max"]}}`)
	warnings := func(caller []string) string {
		w := f.do("DELETE", "/users/max?what_if=true", "", caller...)
		if w.Code != 200 {
			t.Fatalf("%d %s", w.Code, w.Body)
		}
		return strings.Join(w.Header().Values(adminapi.WarningHeader), "\n")
	}
	if got := warnings(f.neutral); !strings.Contains(got, "only manager: 1.") {
		t.Errorf("on no side of the barrier: %q", got)
	}
	if got := warnings(f.research); strings.Contains(got, "only manager") {
		t.Errorf("across the barrier: %q", got)
	}
}

func TestWarningOfSuspendedBotTokens(t *testing.T) {
	f := newFirm(t, "ann", "ben", "rita")
	f.group("Banking", "ann")
	f.group("Research", "rita")
	administrator, err := roles.Of(string(roles.Administrator))
	if err != nil {
		t.Fatal(err)
	}
	for issuer, bot := range map[string]string{"ann": "build", "ben": "news"} {
		token := chatcmd.IssueBotToken{User: userOrigin(bot).By, SignIn: chat.SignInIDOf(1), SHA256: make([]byte, 32)}
		f.pool.Must(t, userOrigin(issuer).AsAdministrator(administrator), &chatcmd.CreateBot{Token: token, Name: bot})
	}
	f.wantSubjectProblems()
	for _, c := range []struct{ method, path, body, bot string }{
		{"POST", "/walls", `{"name":"deals","between":"Banking","and":"Research"}`, "build"},
		{"PATCH", "/groups/Research", `{"members":{"add":["ben"]}}`, "news"},
	} {
		for _, path := range []string{c.path + "?what_if=true", c.path} {
			got := f.do(c.method, path, c.body).Header().Values(adminapi.WarningHeader)
			if !strings.Contains(strings.Join(got, "\n"), `barrier: "`+c.bot+`@contoso.test";`) {
				t.Errorf("%s %s warns %q", c.method, path, got)
			}
		}
	}
	f.wantSubjectProblems("suspended bot tokens: build@contoso.test, news@contoso.test.")
}
