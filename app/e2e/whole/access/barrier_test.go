package access

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
	"parley/webfront/browser"
)

// Canaries are the marker words of what is no message: the names and texts of a room, a person, a group and a file.
var (
	canary      = regexp.MustCompile(`canary-[a-z]+`)
	allCanaries = []string{
		"canary-description", "canary-file", "canary-group", "canary-name", "canary-person", "canary-topic",
	}
)

// A barrierTest has a room that a barrier takes from the user and gives to the rivals. The room {hall} is exempt.
type barrierTest struct {
	*scenario
	user, manager       *clients // the manager is the writer, who is on neither side
	userTab, managerTab *pooltest.Inbox
}

// testAcrossABarrier asks everything while the user is a member of a room, and again when a barrier has given the room
// to the rivals. It also follows what open web clients and softphones are told.
func (f *fixture) testAcrossABarrier(t *testing.T) {
	b := barrierTest{scenario: f.newScenario(t, "apart", closedRoom+`,"managers":{"add":["{writer}"]}`)}
	b.setUserPlaceholders()
	b.set("message", 2)
	b.plantCanaries()
	b.set("hall", b.idOf(b.must(`POST /rooms {"name":"aparthall","category":"{category}",`+closedRoom+`}`)))

	b.user = b.connect("user", b.pool.Nodes[1])
	var seen []string
	for _, answer := range b.user.askEverything() {
		seen = append(seen, canary.FindAllString(answer, -1)...)
	}
	seen = slices.Compact(slices.Sorted(slices.Values(seen)))
	if !slices.Equal(seen, allCanaries) {
		t.Fatalf("without a barrier the user sees only %v", seen)
	}

	pooltest.Until(t, "a hit in the contents of the file", func() bool { return len(b.searchInFile().Hits) == 1 })

	b.manager = b.connectAs("manager", b.fill("{writer}"), pooltest.Password, b.pool.Nodes[0])
	b.managerTab = b.manager.openRoomInBrowser()
	b.userTab = b.user.openRoomInBrowser()
	b.manager.softphone.Type(b.roomAddress(), "join")
	b.user.web(`PUT /rooms/{room}/follow {"follow":true}`)
	b.user.web(`PUT /rooms/{room}/mark {"unread_from":1}`)

	b.checkFreezeAndChoice()
	b.checkViewOfManager()
	b.checkRefusals()
	b.user.takePushed()
	news := b.post("walled")
	b.checkNothingIsShown()
	b.checkSecretRoomSeemsMissing()
	b.checkWaysBackIn(news)
}

func (b barrierTest) plantCanaries() {
	b.must(createRivals...)
	b.must(
		`PATCH /users/{rival} {"display_name":"Writer canary-person"}`,
		`POST /groups {"name":"writers canary-group"}`,
		`PATCH /groups/{rivals} {"members":{"add":["writers canary-group"]}}`,
		`PATCH /categories/{category} {"creators":{"add":["{rival}"]}}`,
		letRivalIn,
		`PATCH /rooms/{room} {"name":"canary-name","topic":"canary-topic","description":"canary-description"}`,
	)
	b.postFiles("named", b.upload("named", "canary-file.txt", "zqinside "))
}

// searchInFile lets the user search for a word that only the contents of a file have.
func (b barrierTest) searchInFile() browser.Found {
	return pooltest.Decode[browser.Found](b.t, b.user.web("GET /messages?file_contents=true&text=zqinside"))
}

func (b barrierTest) expectPush(what string, inbox *pooltest.Inbox, text string) {
	b.t.Helper()
	if !inbox.Await(b.fill(text)) {
		b.t.Fatalf("%s: %s is not among %s", what, b.fill(text), inbox.Text())
	}
}

func (b barrierTest) expectIn(what, answer, text string) {
	b.t.Helper()
	if !strings.Contains(answer, b.fill(text)) {
		b.t.Errorf("%s: %s is not in %s", what, b.fill(text), answer)
	}
}

func (b barrierTest) expectNotIn(what, answer, text string) {
	b.t.Helper()
	if strings.Contains(answer, b.fill(text)) {
		b.t.Errorf("%s: %s is in %s", what, b.fill(text), answer)
	}
}

func (b barrierTest) checkFreezeAndChoice() {
	softphone := b.manager.softphone
	b.must(`POST /walls {"name":"{name}","between":"{group}","and":"{rivals}","exempt":["{hall}"]}`)
	b.expectPush("a freeze, on a side", b.userTab, `"gone":["{room}"`)
	b.expectPush("a freeze, on no side", b.managerTab, `"frozen":true`)
	b.expectPush("a freeze, on a softphone", softphone.Pushed, "has frozen this room")
	b.expectIn("a post", b.manager.web(`POST /rooms/{room}/posts {"key":"k","text":"t"}`).Text, `"rule":"W2"`)
	b.expectIn("a post on a softphone", softphone.Type(b.roomAddress(), "hello"), "frozen")

	b.manager.web(`PATCH /rooms/{room} {"members":{"set":["{writer}"]}}`) // the form as the manager sees it
	b.managerTab.Take()
	b.must(chooseRivals)
	b.expectPush("a choice, on no side", b.managerTab, `"may_post":true`)
	b.expectPush("a choice, on a softphone", softphone.Pushed, "no longer frozen")
}

// checkViewOfManager checks that the manager learns neither the name of the barrier nor who is kept out.
func (b barrierTest) checkViewOfManager() {
	const keptOut = "{user}@{domain}"
	details := b.manager.web("GET /rooms/{room}").Text
	b.expectNotIn("the room's details", details, `"walls"`)
	b.expectIn("the room's details", details, "{rival}@")
	b.expectNotIn("the room's details", details, keptOut)
	b.expectNotIn("the members", b.manager.web("GET /rooms/{room}/members").Text, keptOut)
	members := &xccos.Data{Chans: []xccos.ChanIB{{URI: b.roomURI(), Roles: []xccos.Role{{Type: xccos.RoleMember}}}}}
	b.expectNotIn("getusers", b.manager.chat["Digest"].Ask(xccos.CmdGetUsers, members), keptOut)
}

func (b barrierTest) checkRefusals() {
	const rule = `"rule":"W3"`
	b.expectIn("a new manager", b.manager.web(`PATCH /rooms/{room} {"managers":{"add":["{user}"]}}`).Text, rule)
	b.expectIn("a direct conversation", b.user.web(`POST /direct {"with":["{rival}"]}`).Text, rule)

	links := b.manager.web(`POST /rooms/{hall}/posts {"key":"k","text":"see #aparthall, not #canary-name"}`).Text
	b.expectNotIn("the links in an exempt room", links, "{room}")
	b.expectIn("the links in an exempt room", links, "{hall}")
	b.must(`POST /rooms/{hall}/messages/remove {"filter":"see"}`)
}

// checkNothingIsShown leaves the room secret.
func (b barrierTest) checkNothingIsShown() {
	for _, fields := range []string{`"privacy":"closed"`, `"disabled":true`, `"privacy":"secret","disabled":false`} {
		b.must(`PATCH /rooms/{room} {` + fields + `}`)
		if found := b.searchInFile(); len(found.Hits) > 0 || len(found.Files) > 0 || found.UnsearchedFiles > 0 {
			b.t.Errorf("with %s, a search finds or counts files of the other side: %+v", fields, found)
		}
		for request, answer := range b.user.askEverything() {
			if canary.MatchString(answer) || len(b.markersIn(answer)) > 0 {
				b.t.Errorf("with %s, %s shows something of the other side: %.600q", fields, request, answer)
			}
		}
	}
}

var (
	guid   = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)
	result = regexp.MustCompile(`<resp .*</resp>|^SIP/2.0 \d+|^[45]\d\d .*|^\d+`)
)

// resultOf returns how a request has ended, without ids.
func resultOf(answer string) string { return guid.ReplaceAllString(result.FindString(answer), "") }

func (b barrierTest) checkSecretRoomSeemsMissing() {
	aboutSecret := b.user.askWithoutContent()
	defer b.setRoom(b.room)
	b.setRoom("00000000-0000-4000-8000-000000000000")
	for request, aboutMissing := range b.user.askWithoutContent() {
		if got, want := resultOf(aboutSecret[request]), resultOf(aboutMissing); got != want {
			b.t.Errorf("%s tells a secret room from none: %q, not %q", request, got, want)
		}
	}
}

// checkWaysBackIn follows the user's open web client. news has mentioned the user behind the barrier.
func (b barrierTest) checkWaysBackIn(news *marker) {
	b.userTab.Take()
	b.must(beginCrossing...)
	b.expectPush("a crossing", b.userTab, "canary-name")
	b.expectPush("the mentions", b.userTab, fmt.Sprintf(`%d]}`, news.id))
	b.userTab.Take()
	b.must(endCrossing)
	b.expectPush("the end of the crossing", b.userTab, `"gone":["{room}"`)
	b.must(moveUser("{group}", "{rivals}")...)
	b.expectPush("a change of sides", b.userTab, "canary-name")
}

// askEverything returns the answers to all that users can ask, and what was pushed meanwhile.
func (c *clients) askEverything() map[string]string {
	answers := c.askWithoutContent()
	for _, e := range userEndpoints() {
		answers[e.route] = e.ask(c)
	}
	answers["the streams"] = c.takePushed()
	return answers
}

// askWithoutContent returns the answers and refusals of all that tells users about the room and about people. The
// clients stay signed in.
func (c *clients) askWithoutContent() map[string]string {
	answers := map[string]string{}
	searches := requests(`GET /chat/v1/people?find=canary&groups=true`, `GET /chat/v1/rooms/{hall}/names?find=canary`)
	for _, request := range slices.Concat(userRequestsWithoutContent, searches) {
		route := routeOf(request)
		if strings.HasSuffix(route, "/session") || strings.HasSuffix(route, pooltest.BotAPI+"/token") ||
			strings.Contains(route, "/me/sign-ins/") {
			continue
		}
		reply := c.sendTo(request)
		answers[request] = fmt.Sprint(reply.Status, " ", reply.Text)
	}

	client := c.chat["Digest"]
	category := &xccos.Data{Categories: []xccos.NodeIB{{URI: c.categoryURI()}}}
	answers["a category"] = client.Ask(xccos.CmdChanInfo, category)
	answers["its candidates"] = client.Ask(xccos.CmdQeulMem, category)
	writers := &xccos.Data{Search: &xccos.QIB{Type: xccos.SearchByName, Criteria: "writer"}}
	answers["all people"] = client.Ask(xccos.CmdUsrSrch, writers)
	answers["a join"] = c.join("Digest", xccos.CmdJoin)
	for _, command := range chatCommandsWithoutContent {
		answers[command] = client.Ask(command, c.chatCommandData("{rival}"))
	}

	for _, command := range typedCommandsWithoutContent {
		answers["typed "+command] = c.softphone.Type(c.roomAddress(), command)
	}
	answers["the list of rooms"] = c.softphone.Type(chatService, "rooms")
	answers["the read markers"] = fmt.Sprint(c.softphone.DoWithCredentials(siptest.Request{
		Method: "SUBSCRIBE", URI: c.principal(),
		Headers: []string{"Event: vnd-microsoft-roaming-self", "Supported: ms-piggyback-first-notify"},
	}))
	return answers
}
