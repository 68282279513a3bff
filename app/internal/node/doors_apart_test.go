package node

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
	"parley/webfront/browser"
)

// A wall stands between the user's group and the rivals. The writer is on no side.
const (
	newWall    = `POST /walls {"name":"{name}","between":"{group}","and":"{rivals}"}`
	removeWall = `DELETE /walls/{name}`
	forUser    = `POST /walls/{name}/choose {"side":"{group}","all":true}`
	forRivals  = `POST /walls/{name}/choose {"side":"{rivals}","all":true}`
	letRivalIn = `PATCH /rooms/{room} {"members":{"add":["{rival}"]}}`
)

var (
	newRivals = []string{`POST /users {"user":"{rival}","display_name":"Writer","password":"` + firstPassword + `"}`,
		`POST /groups {"name":"{rivals}","members":{"add":["{rival}"]}}`, `PATCH /categories/{category} {"allowed_members":{"add":["{rivals}"]}}`}
	crossing = []string{`POST /rooms/{room}/crossings {"user":"{user}","reason":"a deal","until":"{tomorrow}"}`, `POST /rooms/{room}/crossings/approve {"user":"{user}"}`}
)

// A wallChange is a change in a scene that has rivals.
type wallChange struct {
	first []string
	change
}

// Walls do not limit the roles of administrators.
func wallChanges() []wallChange {
	one := func(requests ...string) []string { return requests }
	move := func(from, to string) []string {
		return one(`PATCH /groups/`+from+` {"members":{"remove":["{user}"]}}`, `PATCH /groups/`+to+` {"members":{"add":["{user}"]}}`)
	}
	return []wallChange{
		{newRivals, change{"frozen by a new wall", openRoom, one(newWall), one(forUser), whileItLasts, unaffected}},
		{newRivals, change{"the other side chosen", "", one(letRivalIn, newWall, forRivals), one(removeWall), whileItLasts, unaffected}},
		{slices.Concat(newRivals, one(newWall)), change{"sides changed", "", move("{group}", "{rivals}"), move("{rivals}", "{group}"), whileItLasts, unaffected}},
		{slices.Concat(newRivals, one(letRivalIn, newWall, forRivals), crossing),
			change{"crossing ended", "", one(`POST /rooms/{room}/crossings/end {"user":"{user}"}`), crossing, whileItLasts, unaffected}},
	}
}

// Canaries are what is no message: names and texts of a room, of people and groups, and of files.
var (
	canary      = regexp.MustCompile(`canary-[a-z]+`)
	allCanaries = []string{"canary-description", "canary-file", "canary-group", "canary-name", "canary-person", "canary-topic"}
)

// acrossAWall asks everything while the user is a member of a room, and again when a wall has given it to the rivals. It also follows
// what open pages and SIP clients are told.
func (h *doorHouse) acrossAWall(t *testing.T) {
	s := h.scene(t, "apart", member+`,"managers":{"add":["{writer}"]}`)
	s.names["{sum}"], s.names["{key}"], s.names["{message}"], s.names["{emoji}"], s.names["{id}"] = "0", "key", "2", "%F0%9F%91%8D", "0"
	s.must(newRivals...)
	s.must(`PATCH /users/{rival} {"display_name":"Writer canary-person"}`, `POST /groups {"name":"writers canary-group"}`,
		`PATCH /groups/{rivals} {"members":{"add":["writers canary-group"]}}`, `PATCH /categories/{category} {"creators":{"add":["{rival}"]}}`, letRivalIn,
		`PATCH /rooms/{room} {"name":"canary-name","topic":"canary-topic","description":"canary-description"}`)
	s.write("named", "POST", "", `,"files":[`+s.upload("named", "canary-file.txt", "")+`]`)
	var hall struct{ ID event.RoomID }
	s.decode(s.must(`POST /rooms {"name":"aparthall","category":"{category}","members":{"add":["{user}","{writer}"]}}`), &hall)
	s.names["{hall}"] = string(hall.ID)
	v := s.visitor("only", 1, firstPassword)
	if got := v.canariesSeen(nil); !slices.Equal(got, allCanaries) {
		t.Fatalf("without a wall the user sees only %v", got)
	}
	neutral := s.visitorAs("{writer}")
	page, own := neutral.stream("web-", "/chat/v1/events?room={room}", ""), v.stream("web-", "/chat/v1/events?room={room}", "")
	neutral.phone.say(s.address, "join")
	v.page("PUT", "/rooms/{room}/follow", `{"follow":true}`)
	v.page("PUT", "/rooms/{room}/mark", `{"unread_from":1}`)
	told := func(what string, box *inbox, text string) {
		t.Helper()
		if text = s.fill(text); !box.await(text) {
			t.Fatalf("%s: %s is not among %s", what, text, box.take())
		}
	}
	has := func(what, answer, text string) {
		t.Helper()
		if text = s.fill(text); !strings.Contains(answer, text) {
			t.Errorf("%s: %s is not in %s", what, text, answer)
		}
	}

	s.must(strings.Replace(newWall, `"and"`, `"exempt":["{hall}"],"and"`, 1))
	told("a freeze, on a side", own, `"gone":["{room}"`)
	told("a freeze, on no side", page, `"frozen":true`)
	told("a freeze, on a phone", &neutral.phone.live, "has frozen this room")
	has("a post", neutral.page("POST", "/rooms/{room}/posts", `{"key":"k","text":"t"}`).text, `"rule":"W2"`)
	has("a post on a phone", neutral.phone.say(s.address, "hello"), "frozen")
	neutral.page("PATCH", "/rooms/{room}", `{"members":{"set":["{writer}"]}}`) // the form as the manager sees it
	page.take()
	s.must(forRivals)
	told("a choice, on no side", page, `"may_post":true`)
	told("a choice, on a phone", &neutral.phone.live, "no longer frozen")
	if got := neutral.page("GET", "/rooms/{room}", "").text; strings.Contains(got, `"walls"`) {
		t.Errorf("a manager learns the name of a wall: %s", got)
	}
	has("the members", neutral.page("GET", "/rooms/{room}", "").text, "{rival}@")
	for _, path := range []string{"/rooms/{room}", "/rooms/{room}/members"} {
		if got := neutral.page("GET", path, "").text; strings.Contains(got, s.user.Address()) {
			t.Errorf("%s shows somebody who is kept out: %s", path, got)
		}
	}
	holders := &xccos.Data{Chans: []xccos.ChanIB{{URI: s.uri, Roles: []xccos.Role{{Type: xccos.RoleMember}}}}}
	if d := neutral.sip["Digest"]; strings.Contains(d.command(d.NextEnv(), xccos.CmdGetUsers, holders), s.user.Address()) {
		t.Error("getusers shows somebody who is kept out")
	}
	has("a new manager", neutral.page("PATCH", "/rooms/{room}", `{"managers":{"add":["{user}"]}}`).text, `"rule":"W3"`)
	has("a direct conversation", v.page("POST", "/direct", `{"with":["{rival}"]}`).text, `"rule":"W3"`)
	if got := neutral.page("POST", "/rooms/{hall}/posts", `{"key":"k","text":"see #aparthall, not #canary-name"}`).text; strings.Contains(got, string(s.room)) {
		t.Errorf("an exempt room links to one of a side: %s", got)
	} else {
		has("a link", got, "{hall}")
	}
	s.must(`POST /rooms/{hall}/messages/remove {"filter":"see"}`)

	v.heard()
	news := s.post("walled")
	for _, change := range []string{`"privacy":"closed"`, `"disabled":true`, `"privacy":"secret","disabled":false`} {
		s.must(`PATCH /rooms/{room} {` + change + `}`)
		v.canariesSeen(func(route, answer string) {
			t.Errorf("with %s, %s shows something of the other side: %.600s", change, route, answer)
		})
	}
	secret := v.snoop()
	s.enter("00000000-0000-4000-8000-000000000000")
	for route, answer := range v.snoop() {
		if want := resultOf(answer); resultOf(secret[route]) != want {
			t.Errorf("%s tells a secret room from none: %q, not %q", route, resultOf(secret[route]), want)
		}
	}
	s.enter(news.room)

	own.take()
	s.must(crossing...)
	told("a crossing", own, "canary-name")
	told("the mentions", own, fmt.Sprintf(`%d]}`, news.id))
	own.take()
	s.must(`POST /rooms/{room}/crossings/end {"user":"{user}"}`)
	told("its end", own, `"gone":["{room}"`)
	s.must(`PATCH /groups/{group} {"members":{"remove":["{user}"]}}`, `PATCH /groups/{rivals} {"members":{"add":["{user}"]}}`)
	told("a change of sides", own, "canary-name")
}

var (
	guids   = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)
	results = regexp.MustCompile(`<resp .*</resp>|^SIP/2.0 \d+|^[45]\d\d .*|^\d+`)
)

// resultOf returns how a question has ended, without ids.
func resultOf(answer string) string { return guids.ReplaceAllString(results.FindString(answer), "") }

// enter makes the scene be about another room.
func (s *scene) enter(room event.RoomID) {
	s.room, s.uri, s.address, s.names["{room}"] = room, chat.RoomURI(doorsDomain, room), chat.RoomAddress(doorsDomain, room), string(room)
}

// visitorAs is visitor for another person of the scene.
func (s *scene) visitorAs(name string) *visitor {
	other := *s
	other.user = event.UserPrincipal(s.fill(name) + "@" + doorsDomain)
	return other.visitor(name, 0, firstPassword)
}

// heard returns what the devices have been sent since the last call.
func (v *visitor) heard() string {
	all := v.phone.live.take()
	for _, d := range v.sip {
		all += d.live.take()
	}
	for _, box := range v.streams {
		all += box.take()
	}
	return all
}

// canariesSeen asks everywhere. It passes the answers with canaries or marks to found, which may be nil.
func (v *visitor) canariesSeen(found func(route, answer string)) (seen []string) {
	answers := v.snoop()
	for _, d := range doors() {
		answers[d.route] = d.ask(v)
	}
	answers["the streams"] = v.heard()
	for route, answer := range answers {
		some := canary.FindAllString(answer, -1)
		if seen = append(seen, some...); found != nil && len(some)+len(v.marksIn(answer)) > 0 {
			found(route, answer)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(seen)))
}

// snoop asks all blanks of users about the scene's room and about people, whether they answer or refuse. It stays signed in.
func (v *visitor) snoop() (answers map[string]string) {
	answers = map[string]string{}
	for _, request := range append(slices.Clone(pageBlanks), `GET /chat/v1/people ?find=canary&groups=true`, `GET /chat/v1/rooms/{hall}/names ?find=canary`) {
		method, route, more := split(request)
		if strings.HasSuffix(route, "/session") || route == browser.BotPrefix+"/token" || strings.Contains(route, "/me/sign-ins/") {
			continue
		}
		path, body := question(route, more)
		credentials := "Bearer " + v.bot
		if strings.HasSuffix(route, "{room}/token") {
			credentials = v.basic(firstPassword)
		}
		r := v.request(v.node, v.cookies, "", method, path, body, "Authorization", credentials)
		answers[request] = fmt.Sprint(r.status, " ", r.text)
	}
	d := v.sip["Digest"]
	category, _ := v.node.views.State().CategoryByName(v.names["{category}"])
	in := "ma-cat://" + doorsDomain + "/" + string(category.ID)
	answers["a category"] = d.command(d.NextEnv(), xccos.CmdChanInfo, &xccos.Data{Categories: []xccos.NodeIB{{URI: in}}})
	answers["its candidates"] = d.command(d.NextEnv(), xccos.CmdQeulMem, &xccos.Data{Categories: []xccos.NodeIB{{URI: in}}})
	answers["all people"] = d.command(d.NextEnv(), xccos.CmdUsrSrch, &xccos.Data{Search: &xccos.QIB{Type: xccos.SearchByName, Criteria: "writer"}})
	answers["a join"] = d.command(d.NextEnv(), xccos.CmdJoin, &xccos.Data{Rooms: []xccos.ChanID{{Domain: doorsDomain, Value: string(v.room)}}})
	for _, id := range xccosBlanks {
		answers[id] = d.command(d.NextEnv(), id, &xccos.Data{Chans: []xccos.ChanIB{{URI: v.uri}}, Users: []xccos.UIB{{URI: v.fill("sip:{rival}@" + doorsDomain)}},
			Search: &xccos.QIB{Type: xccos.SearchByName}, Pref: &xccos.Pref{Label: "a"}, File: &xccos.FTDB{ChannelURI: v.uri, FileURL: v.names["{file}"] + ".txt"}})
	}
	for _, word := range typedBlanks {
		answers["typed "+word] = v.phone.say(v.address, word)
	}
	answers["the list of rooms"] = v.phone.say("sip:parley@"+doorsDomain, "rooms")
	answers["the marks"] = fmt.Sprint(v.phone.Do(siptest.Request{Method: "SUBSCRIBE", URI: string(v.user),
		Headers: []string{"Event: vnd-microsoft-roaming-self", "Supported: ms-piggyback-first-notify"}}))
	return answers
}
