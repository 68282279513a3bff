package access

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/app/internal/importer/ldapread/ldaptest"
	"parley/sipfront/xccos"
)

// A noContentTest sends the requests of nocontent_test.go.
type noContentTest struct {
	*clients
	listed map[string]bool // the routes that have a row in some table
}

// testNoContent asks all that is listed as showing no content, as a manager of the room and as an administrator. Then
// it compares the tables with what the product offers.
func (f *fixture) testNoContent(t *testing.T) {
	s := f.newScenario(t, "nocontent", managedRoom)
	n := noContentTest{clients: s.connect("only", s.pool.Nodes[0]), listed: map[string]bool{}}
	adminRoutes := s.offeredAdminRoutes()
	n.askAdminAPI(adminRoutes)
	n.askUserAPIs()
	offered := slices.Concat(
		offeredUserRoutes(), offeredChatCommands(), n.offeredTypedCommands(), n.offeredSIPMethods(),
	)
	n.askTypedCommands()
	n.askChatCommands()
	n.askSIPMethods()

	for route := range adminRoutes {
		offered = append(offered, withAdminPrefix(route))
	}
	for _, path := range unlistedPaths {
		offered = append(offered, "GET "+path)
	}
	n.compareTablesWith(offered)
}

func (n noContentTest) compareTablesWith(offered []string) {
	withContent := slices.Clone(routesTestedElsewhere)
	for _, e := range slices.Concat(userEndpoints(), adminEndpoints()) {
		withContent = append(withContent, e.route)
	}
	for _, l := range listeners() {
		withContent = append(withContent, l.route)
	}
	for _, variant := range withContent {
		route, _, _ := strings.Cut(variant, " by ")
		n.listed[route] = true
	}

	for _, route := range offered {
		if !n.listed[route] && !n.listed[sharedBotRoute(route)] {
			n.t.Errorf("%s is in no table. If it can show messages or files, add it to endpoints_test.go, "+
				"else to nocontent_test.go", route)
		}
	}
	for route := range n.listed {
		if !slices.Contains(offered, route) {
			n.t.Errorf("%s is in a table, and the product does not have it", route)
		}
	}
}

func (n noContentTest) expectNoContent(route, answer string) {
	n.t.Helper()
	n.listed[route] = true
	if len(n.markersIn(answer)) > 0 {
		n.t.Errorf("%s is listed as showing no content, and answers %.300q", route, answer)
	}
}

// setUserPlaceholders gives values to the placeholders of userRequestsWithoutContent, except {message}.
func (s *scenario) setUserPlaceholders() {
	s.set("key", "key")
	s.set("id", 0)
	s.set("emoji", url.PathEscape("👍"))
}

// routeOf returns a request without its query and body.
func routeOf(request string) string {
	method, target, _ := pooltest.SplitRequest(request)
	path, _, _ := strings.Cut(target, "?")
	return method + " " + path
}

// askOnce sends a request that may be refused. Status 503 is such a refusal, by a feature that this pool cannot offer.
func (n noContentTest) askOnce(client *pooltest.Client, request string) pooltest.Reply {
	reply := client.SendOnce(request)
	if reply.Status != http.StatusServiceUnavailable {
		n.expectAnswer(request, reply)
	}
	return reply
}

func (n noContentTest) askUserAPIs() {
	n.setUserPlaceholders()
	for _, request := range userRequestsWithoutContent {
		n.set("message", n.roomState().LastMessage)
		reply := n.sendTo(request)
		n.expectNoContent(routeOf(request), reply.Text)
		if !reply.OK() {
			n.t.Errorf("%s: %v", request, reply)
		}
	}

	anywhere := n.browser.On(n.node)
	anywhere.Prefix = ""
	ask := func(route string) {
		n.expectNoContent(route, n.askOnce(anywhere, n.fill(route)).Text)
	}
	for _, route := range refusedRoutes {
		ask(route)
	}
	anywhere.Authorization = n.officer.Authorization
	n.set("sum", fmt.Sprintf("%x", sha256.Sum256([]byte(fileBeginning+n.planted[aFile].word))))
	for _, path := range unlistedPaths {
		ask("GET " + path)
	}
}

// createAdminObjects creates one object for each placeholder of adminRoutesWithoutContent.
func (n noContentTest) createAdminObjects() {
	for _, name := range []string{"add_in", "directory", "download", "hold", "policy", "supervision", "wall"} {
		n.set(name, n.name)
	}
	n.set("admin", "boss")
	n.set("endpoint", n.fill("chat@{domain}"))
	n.set("scope", "global")
	n.set("token", n.auditorToken)
	n.set("unit", "OU=nocontent,DC=contoso,DC=test")

	directory, err := ldaptest.Start()
	if err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(directory.Close)
	n.must(
		`POST /add-ins {"name":"{add_in}","url":"https://contoso.test/"}`,
		`POST /units {"name":"{unit}"}`,
		`POST /endpoints {"sip_address":"sip:{endpoint}"}`,
		`PUT /holds/{hold} {"rooms":["vault"]}`,
		`POST /walls {"name":"{wall}","between":"domain:left.test","and":"domain:right.test"}`,
		`PUT /supervisions/{supervision} {"user":["{writer}"]}`,
		fmt.Sprintf(`PUT /directories/{directory} {"url":%q,"ca":%q,"bind_dn":%q,"password":%q,"base":%q,"every":"0"}`,
			directory.URL, directory.CA, ldaptest.BindDN, ldaptest.Password, ldaptest.Base),
		`PUT /content-policies/{policy} {"action":"flag","terms":["unwritten"]}`,
	)
}

// askAdminAPI gets the query parameters of each route.
func (n noContentTest) askAdminAPI(parameters map[string][]string) {
	n.createAdminObjects()
	for entry := range strings.SplitSeq(adminRoutesWithoutContent, ";") {
		words := strings.Fields(entry)
		for _, method := range words[1:] {
			route := method + " " + words[0]
			n.askAdminRoute(route, slices.Contains(parameters[route], "what_if"))
		}
	}
}

func (n noContentTest) askAdminRoute(route string, hasPreview bool) {
	method, path, body := pooltest.SplitRequest(route + adminArguments[route])
	if hasPreview {
		path += "?what_if=true"
	} else if method != "GET" {
		path = placeholder.ReplaceAllString(path, "nothing")
	}
	if method != "GET" {
		body = cmp.Or(body, "{}")
	}
	n.set("soon", n.pool.Head()+1)
	request := n.fill(method + " " + path + " " + body)

	mustSucceed := method == "GET" || strings.Contains(route, "{room}/") && !strings.Contains(route, "/crossings")
	mustSucceed = mustSucceed && !strings.HasSuffix(route, "/stock") // only nodes may ask for it
	var reply pooltest.Reply
	if mustSucceed {
		reply = n.watched(n.officer).Send(request)
	} else {
		reply = n.askOnce(n.officer, request)
	}
	n.expectNoContent(withAdminPrefix(route), n.unpack(reply.Text))
	if mustSucceed && reply.Status != http.StatusOK {
		n.t.Errorf("%s: %v", route, reply)
	}
}

func (n noContentTest) askTypedCommands() {
	for _, command := range typedCommandsWithoutContent {
		n.expectNoContent("typed "+command, n.softphone.Type(n.roomAddress(), command)+n.softphone.Pushed.Take())
	}
}

// chatCommandData returns data that suits each of chatCommandsWithoutContent. It is about the room and a person.
func (s *scenario) chatCommandData(person string) *xccos.Data {
	return &xccos.Data{
		Chans:  []xccos.ChanIB{{URI: s.roomURI()}},
		Users:  []xccos.UIB{{URI: s.fill("sip:" + person + "@{domain}")}},
		Search: &xccos.QIB{Type: xccos.SearchByName},
		Pref:   &xccos.Pref{Label: "a"},
		File:   &xccos.FTDB{ChannelURI: s.roomURI(), FileURL: s.fill("{file}.txt")},
	}
}

func (n noContentTest) askChatCommands() {
	// Whoever repeats a post gets a copy again. That copy must not have what an administrator has made of the post.
	const envelope = 9
	client, room := n.chat["Digest"], n.roomURI()
	client.Join(room)
	client.PostAs(envelope, room, "regretted")
	client.Part(room)
	replacement := n.newPlainMarker("replacement")
	n.must(`POST /rooms/{room}/messages/remove {"filter":"regretted","replace_message":"` + replacement.word + `"}`)
	if client.PostAs(envelope, room, "regretted") != 200 || client.Join(room) == nil {
		n.t.Errorf("a repeated post: %v", client.Err())
	}

	for _, command := range chatCommandsWithoutContent {
		data := n.chatCommandData("{user}")
		if command == xccos.CmdChanCreate {
			data.Chans[0] = xccos.ChanIB{Name: "newer", Parent: n.categoryURI()}
		}
		answer := client.Ask(command, data)
		n.expectNoContent(command, answer)
		if !strings.Contains(answer, "<rpl ") {
			n.t.Errorf("%s: %s", command, answer)
		}
	}
	n.expectNoContent(xccos.IDGrpChat, client.Pushed.Take())
}

func (n noContentTest) askSIPMethods() {
	for _, method := range sipMethodsWithoutContent {
		if method == "ACK" { // it has no answer, and each chat client has sent one
			n.listed["SIP ACK"] = true
			continue
		}
		n.expectNoContent("SIP "+method, n.sendSIP(method).String()+n.softphone.Pushed.Take())
	}
}
