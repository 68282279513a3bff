package node

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
	"parley/webfront/browser"
	"parley/webfront/provider"
)

// The tables of this file have the blanks: all that gives no content, even to somebody who may read it. A new route or command belongs here,
// or in doors_test.go.

// pageBlanks are requests that succeed in this order, as "ROUTE [QUERY-OR-BODY]".
var pageBlanks = []string{
	`GET /chat/v1/add-ins`,
	`GET /chat/v1/session`, `GET /chat/v1/me`, `GET /chat/v1/people ?find=w`, `GET /chat/v1/categories`, `GET /chat/v1/rooms`, `GET /chat/v1/rooms/{room}`,
	`POST /chat/v1/rooms {"name":"{name}new","category":"{category}"}`, `PATCH /chat/v1/rooms/{room} {"topic":"new"}`,
	`POST /chat/v1/rooms/{room}/enter`, `PUT /chat/v1/rooms/{room}/follow {"follow":true}`, `PUT /chat/v1/rooms/{room}/read {"id":2}`,
	`POST /chat/v1/catch-up {"rooms":{"{room}":2}}`, `POST /chat/v1/catch-up/undo {"rooms":[{"room":"{room}"}]}`,
	`PUT /chat/v1/rooms/{room}/mark {"unread_from":1}`, `POST /chat/v1/read {"rooms":{"{room}":2}}`, `GET /chat/v1/rooms/{room}/members`,
	`PUT /chat/v1/presence ?tab=1&person=somebody@example.com`,
	`GET /chat/v1/directory`, `PATCH /chat/v1/me/profile {"status":"here"}`, `DELETE /chat/v1/me/picture`,
	`PUT /chat/v1/me/presence {"away":false}`, `PUT /chat/v1/rooms/{room}/posts/{message}/thread {"read":1}`,
	`GET /chat/v1/me/sign-ins`, `DELETE /chat/v1/me/sign-ins/{id}`, `GET /chat/v1/me/push`, `DELETE /chat/v1/me/push`,
	`PUT /chat/v1/me/sections/{id} {"name":"a"}`, `PATCH /chat/v1/me/sections/{id} {"add":["{room}"]}`,
	`DELETE /chat/v1/me/sections/{id}`, `PUT /chat/v1/me/topic-feeds/{id} {"name":"a","query":"news"}`,
	`PATCH /chat/v1/me/topic-feeds/{id} {"query":"news","room":"{room}"}`,
	`POST /chat/v1/me/topic-feeds/{id}/seen {"up_to":1}`, `DELETE /chat/v1/me/topic-feeds/{id}`,
	`PATCH /chat/v1/me/preferences {"theme":"dark"}`, `POST /chat/v1/direct {"with":["{writer}"]}`,
	`POST /chat/v1/rooms/{room}/files/{key} ?name=empty.txt&size=0`, `POST /bots/v1/files ?name=empty.txt`, `GET /chat/v1/rooms/{room}/names ?find=w`,
	`POST /chat/v1/rooms/{room}/posts {"key":"1","text":"mine"}`, `PUT /chat/v1/rooms/{room}/posts/{message} {"key":"2","text":"still mine"}`,
	`PUT /chat/v1/rooms/{room}/posts/{message}/reactions/{emoji}`, `DELETE /chat/v1/rooms/{room}/posts/{message}/reactions/{emoji}`,
	`PUT /bots/v1/messages/{message}/reactions/{emoji}`, `DELETE /bots/v1/messages/{message}/reactions/{emoji}`,
	`PUT /chat/v1/rooms/{room}/pins/{message}`, `GET /bots/v1/pins`, `DELETE /chat/v1/rooms/{room}/pins/{message}`,
	`POST /chat/v1/reports {"room":"{room}","message":{message},"reason":"other"}`,
	`PUT /bots/v1/pins/{message}`, `DELETE /bots/v1/pins/{message}`,
	`PUT /bots/v1/messages/{message} {"text":"mine too"}`, `DELETE /chat/v1/rooms/{room}/posts/{message} ?key=3`,
	`POST /bots/v1/messages {"text":"a bot's"}`, `DELETE /bots/v1/messages/{message}`,
	`POST /hooks/{token} {"text":"a webhook's"}`,
	`POST /chat/v1/rooms/{room}/leave`, `DELETE /bots/v1/token`, `DELETE /chat/v1/session`,
	`POST /chat/v1/session {"address":"{user}","password":"` + firstPassword + `"}`, `POST /bots/v1/rooms/{room}/token`,
}

// providerBlanks are about ways to sign in that this pool has not, such as a link or a second factor, or are refused.
var providerBlanks = []string{"GET /chat/v1/provider", "GET /chat/v1/provider/done", "POST /chat/v1/session/kerberos", "POST /chat/v1/session/link",
	"POST /chat/v1/session/factor", "DELETE /chat/v1/session/factor", "GET /chat/v1/me/factors",
	"POST /chat/v1/me/factors", "POST /chat/v1/me/factors/begin", "POST /chat/v1/me/factors/recovery-codes",
	"DELETE /chat/v1/me/factors/{id}", "POST /chat/v1/me/device-passwords", "POST /chat/v1/provider/logout",
	"PUT /chat/v1/me/push", "PUT /chat/v1/me/password",
	"POST /chat/v1/session/forgot", "PUT /chat/v1/me/picture", "POST /chat/v1/rooms/{room}/members",
	"GET /chat/v1/people/{address}", "GET /chat/v1/people/{address}/picture",
	"POST /bots/v1/token", "GET /bots/v1/rooms", "GET /bots/v1/rooms/{room}/members", "POST /bots/v1/direct"}

// accountStream needs the token of a bot account. TestBotAccountGetsOnlyWhatItMayRead in webfront/browser tries it.
const accountStream = "GET /bots/v1/events"

// reviewDoors depend on an assignment, and not on access to a room. TestReviewerReadsOnlyAssignedItems in
// webfront/admin and TestEveryReadIsDisclosed try them.
var reviewDoors = []string{"GET /api/v1/review/context", "GET /api/v1/review/items/{item}/file"}

// otherBlanks are in no table of the product. Those with v1 are only for other nodes.
var otherBlanks = []string{"/", "/rooms", "/worker.js", "/files/v1/{sum}", "/search/v1/messages",
	"/views/v1/offer", "/views/v1/rows/history", "/views/v1/snapshots/1"}

// adminBlanks has the methods of each path. GET must succeed. Changes are only foreseen, or are about something that does not exist.
var adminBlanks = `
	/self/tokens GET POST; /self/tokens/{token} DELETE;
	/active-servers GET PATCH; /add-ins GET POST; /add-ins/{add_in} GET PATCH DELETE; /admin-tokens GET POST; /admin-tokens/{token} GET DELETE;
	/admins GET; /admins/{admin} GET PATCH; /categories GET POST; /categories/{category} GET PATCH DELETE; /categories/{category}/purge POST;
	/case/count GET; /checkpoint GET; /compliance GET POST; /compliance/{scope} GET PATCH DELETE; /configurations GET POST; /configurations/{scope} GET PATCH DELETE;
	/data/import POST; /directory/import POST; /eligible GET; /endpoints GET POST; /endpoints/{endpoint} GET DELETE;
	/feeds GET; /feeds/{feed} GET PUT DELETE; /feeds/{feed}/cut POST; /feeds/{feed}/pause POST; /feeds/{feed}/proof GET; /feeds/{feed}/resume POST;
	/feeds/{feed}/retire POST; /node/feeds/{feed}/files GET; /downloads/{download} GET;
	/feeds/{feed}/release POST; /feeds/{feed}/deliveries GET; /locked-buckets GET; /activity GET; /rooms/{room}/past GET; /rooms/{room}/readers GET;
	/groups GET POST; /groups/{group} GET PATCH DELETE; /holds GET; /holds/{hold} GET PUT DELETE; /keys GET POST; /leader POST;
	/jobs GET;
	/bots GET POST; /bots/{user} DELETE; /bots/{user}/token POST;
	/log/records GET; /log/verify GET; /machines GET; /members POST; /members/{member} DELETE; /members/{member}/demote POST;
	/members/{member}/drain POST DELETE; /members/{member}/promote POST; /members/{member}/restart POST; /members/{member}/shed POST;
	/directories GET; /directories/{directory} GET PUT DELETE; /directories/{directory}/sync POST; /node/directories GET;
	/node/attempts GET; /node/adapters GET; /names GET;
	/node GET; /node/digest GET; /node/feeds GET; /node/guesses GET; /node/keys GET; /node/machine GET; /openapi.yaml GET;
	/content-policies GET; /content-policies/{policy} GET PUT DELETE;
	/sip/trace POST; /node/sip-trace POST;
	/policies GET POST; /policies/{scope} GET PATCH DELETE; /policies/grant POST; /pool GET PATCH; /projections GET; /projections/{projection}/rebuild POST;
	/rooms GET POST; /rooms/{room} GET PATCH DELETE; /rooms/{room}/clear POST; /rooms/{room}/messages/remove POST; /self GET; /status GET;
	/units GET POST; /units/{unit} GET PATCH DELETE; /users GET POST; /users/{user} GET PATCH DELETE; /users/{user}/sign-ins GET DELETE;
	/walls GET POST; /walls/{wall} GET PATCH DELETE; /walls/{wall}/choose POST; /walls/{wall}/proof GET; /crossings GET; /rooms/{room}/insiders GET;
	/rooms/{room}/crossings POST; /rooms/{room}/crossings/approve POST; /rooms/{room}/crossings/end POST;
	/compliance-overview GET;
	/supervisions GET; /supervisions/{supervision} GET PUT DELETE; /supervisions/{supervision}/proof GET;
	/review/queues GET; /review/items GET; /review/close POST; /review/items/{item}/escalate POST;
	/review/items/{item}/hide POST; /review/items/{item}/hold POST;
	/bot-tokens GET; /findings GET; /openapi.json GET; /pulse GET; /rooms/{room}/why GET; /upkeep GET; /users/{user}/password-link POST;
	/invitations POST; /duplicate-accounts GET;
	/sign-ins DELETE; /backup/last GET; /backup/now POST; /upgrade GET; /upgrade/finish POST;
	/deletion GET; /resume POST;
	/approval-rule GET POST DELETE; /approvals GET; /approvals/{approval} DELETE; /approvals/{approval}/approve POST;
	/second-factor GET POST DELETE; /users/{user}/second-factors DELETE; /users/{user}/second-factor-link POST;
	/device-passwords GET POST DELETE; /keys/secrets GET; /single-sign-on GET;
	/users/{user}/accept-groups POST; /users/{user}/binding DELETE; /users/{user}/profile DELETE; /searches/erase POST;
	/users/{user}/erase POST`

// adminQuestions has the query or body of the requests that need one.
var adminQuestions = map[string]string{
	"GET /eligible":                      "?room={room}",
	"GET /rooms/{room}/why":              "?user={user}",
	"GET /node/digest":                   "?at={soon}",
	"POST /leader":                       `{"to":"nobody"}`,
	"POST /rooms/{room}/messages/remove": `{"filter":"news"}`,
	"POST /rooms/{room}/clear":           `{"end_date":"{then}"}`,
}

var xccosBlanks = []string{xccos.CmdReqURI, xccos.CmdGetServerInfo, xccos.CmdGetAssociations, xccos.CmdChanSrch, xccos.CmdGetInv, xccos.CmdSetPref, xccos.CmdGetPref,
	xccos.CmdNodes, xccos.CmdChanInfo, xccos.CmdChanEffQuery, xccos.CmdGetRoomPerms, xccos.CmdGetPL, xccos.CmdGetUsers, xccos.CmdGetPrincipals, xccos.CmdUsrSrch,
	xccos.CmdQeulMem, xccos.CmdQeulMgr, xccos.CmdQeulVoiced, xccos.CmdSaceMem, xccos.CmdSaceMgr, xccos.CmdSaceVoiced, xccos.CmdGetAddIns, xccos.CmdChanCreate,
	xccos.CmdChanModify, xccos.CmdGetFUTok, xccos.CmdGetFDTok, xccos.CmdChanDelete, xccos.CmdPart, xccos.CmdChanDisable}

var typedBlanks = []string{"help", "who", "leave"}

// sipBlanks are sent to the address of a room. INFO and MESSAGE carry the commands of doors too.
var sipBlanks = []string{"OPTIONS", "SUBSCRIBE", "SERVICE", "INVITE", "INFO", "UPDATE", "CANCEL", "BYE",
	"REGISTER", "MESSAGE", "ACK", "PUBLISH"}

// blanks asks everything that is no door, as a manager of a room and as an administrator. Then it looks for what neither table has.
func (h *doorHouse) blanks(t *testing.T) {
	s := h.scene(t, "blanks", member+`,"managers":{"add":["{user}"]}`)
	v := s.visitor("only", 0, firstPassword)
	listed := map[string]bool{accountStream: true}
	for _, route := range reviewDoors {
		listed[route] = true
	}
	silent := func(route, answer string) {
		if listed[route] = true; len(s.marksIn(answer)) > 0 {
			t.Errorf("%s is listed as giving no content, and answers %.300q", route, answer)
		}
	}
	offered := slices.Concat(v.adminBlanks(silent), v.pageBlanks(silent), v.sipBlanks(silent))
	for _, d := range slices.Concat(doors(), adminDoors()) {
		route, _, _ := strings.Cut(d.route, " by ")
		listed[route] = true
	}
	for _, e := range ears() {
		route, _, _ := strings.Cut(e.route, " by ")
		listed[route] = true
	}
	for _, route := range offered {
		ofOneRoom := strings.Replace(route, "/bots/v1/rooms/{room}/", "/bots/v1/", 1) // has the same handler
		if !listed[route] && !listed[ofOneRoom] {
			t.Errorf("%s is in no table. If it can show messages or files, add it to doors_test.go, else to doors_blanks_test.go", route)
		}
	}
	for route := range listed {
		if !slices.Contains(offered, route) {
			t.Errorf("%s is in a table, and the product does not have it", route)
		}
	}
}

// question returns a path with a query, or with a body.
func question(path, more string) (withQuery, body string) {
	if strings.HasPrefix(more, "?") {
		return path + more, ""
	}
	return path, more
}

// pageBlanks asks the routes of the page and of bots, and returns all that there are. The next two functions do that for theirs.
func (v *visitor) pageBlanks(silent func(route, answer string)) (offered []string) {
	v.names["{key}"], v.names["{sum}"] = "key", fmt.Sprintf("%x", sha256.Sum256([]byte("the file has "+v.marks[aFile].text)))
	for _, request := range pageBlanks {
		method, route, more := split(request)
		path, body := question(route, more)
		room, _ := v.node.views.State().Room(v.room)
		v.names["{message}"] = fmt.Sprint(room.LastMessage)
		v.names["{emoji}"], v.names["{id}"] = "%F0%9F%91%8D", "0"
		path = strings.Replace(path, "/hooks/{token}", "/hooks/"+v.bot, 1)
		credentials := "Bearer " + v.bot
		if strings.HasSuffix(route, "{room}/token") {
			credentials = v.basic(firstPassword)
		}
		r := v.request(v.node, v.cookies, "", method, path, body, "Authorization", credentials)
		if silent(method+" "+route, r.text); r.status >= 300 {
			v.t.Errorf("%s: %s", request, r.text)
		}
	}
	for _, route := range providerBlanks {
		method, path, _ := split(route)
		silent(route, v.request(v.node, v.cookies, "", method, path, "").text)
	}
	for _, path := range otherBlanks {
		offered = append(offered, "GET "+path)
		silent("GET "+path, v.request(v.node, v.cookies, v.boss, "GET", path, "").text)
	}
	return append(offered, browser.New(browser.Config{Pool: webBackend{v.node.backend()}, Provider: new(provider.Provider)}).Routes()...)
}

var described = regexp.MustCompile(`(?m)^(?:  (/\S*):|    (get|head|put|post|patch|delete):| +(?:- )?name: (what_if))$`)

func (v *visitor) adminBlanks(silent func(route, answer string)) (offered []string) {
	foreseen, path := map[string]bool{}, ""
	for _, m := range described.FindAllStringSubmatch(v.must("GET /openapi.yaml").text, -1) {
		switch {
		case m[1] != "":
			path = m[1]
		case strings.HasPrefix(path, browser.BotPrefix+"/"):
		case m[2] != "":
			offered = append(offered, strings.ToUpper(m[2])+" "+adminapi.Prefix+path)
		default:
			foreseen[offered[len(offered)-1]] = true
		}
	}
	for name, value := range map[string]string{"{add_in}": "blanks", "{unit}": "OU=blanks,DC=contoso,DC=test", "{hold}": "blanks", "{endpoint}": "chat@" + doorsDomain, "{admin}": "boss",
		"{scope}": "global", "{token}": v.tokenID, "{directory}": "blanks", "{wall}": "blanks"} {
		v.names[name] = value
	}
	v.must(`POST /add-ins {"name":"{add_in}","url":"https://contoso.test/"}`, `POST /units {"name":"{unit}"}`, `POST /endpoints {"sip_address":"sip:{endpoint}"}`,
		`PUT /holds/{hold} {"rooms":["vault"]}`, `POST /walls {"name":"{wall}","between":"domain:left.test","and":"domain:right.test"}`)
	v.names["{supervision}"] = "blanks"
	v.must(`PUT /supervisions/{supervision} {"user":["{writer}"]}`)
	directory := &chat.SetDirectory{Directory: "blanks", Secret: event.Secret{Sealed: make([]byte, 32)}, // its route would ask the server
		Info: event.DirectoryInfo{URL: "ldaps://ldap.contoso.test", BindDN: "CN=blanks", Base: "DC=contoso,DC=test"}}
	if _, err := v.node.Do(v.t.Context(), chat.Request{Origin: chat.Origin{By: "admin:boss", Trusted: true}, Command: directory}); err != nil {
		v.t.Fatal(err)
	}
	v.names["{download}"] = "blanks"
	v.names["{policy}"] = "blanks"
	v.must(`PUT /content-policies/{policy} {"action":"flag","terms":["unwritten"]}`)
	for entry := range strings.SplitSeq(adminBlanks, ";") {
		words := strings.Fields(entry)
		for _, method := range words[1:] {
			route := method + " " + adminapi.Prefix + words[0]
			v.names["{soon}"] = fmt.Sprint(v.head() + 1)
			path, body := question(words[0], adminQuestions[method+" "+words[0]])
			switch {
			case foreseen[route]:
				path, body = path+"?what_if=true", cmp.Or(body, "{}")
			case method != "GET":
				path, body = braces.ReplaceAllString(path, "nothing"), cmp.Or(body, "{}")
			}
			r := v.request(v.node, nil, v.boss, method, adminapi.Prefix+path, body)
			if silent(route, decoded(r.text)); r.status != 200 && (method == "GET" || strings.Contains(route, "{room}/") && !strings.Contains(route, "/crossings")) {
				v.t.Errorf("%s: %s", route, r.text)
			}
		}
	}
	return offered
}

func (v *visitor) sipBlanks(silent func(route, answer string)) (offered []string) {
	for line := range strings.Lines(v.phone.say(v.address, "help")) {
		if command, _, ok := strings.Cut(line, " - "); ok {
			offered = append(offered, "typed "+strings.Fields(command)[0])
		}
	}
	for _, word := range typedBlanks {
		silent("typed "+word, v.phone.say(v.address, word)+v.phone.live.take())
	}

	for _, e := range xccos.Entries() {
		if e.Right != "" {
			offered = append(offered, e.ID)
		}
	}
	// Whoever repeats a post gets a copy again. It must not have what an administrator has made of it.
	d := v.sip["Digest"]
	d.Join(v.uri)
	d.PostAs(9, v.uri, "regretted")
	d.Part(v.uri)
	replacement := v.newMark("replacement")
	close(replacement.stored)
	v.must(`POST /rooms/{room}/messages/remove {"filter":"regretted","replace_message":"` + replacement.text + `"}`)
	if d.PostAs(9, v.uri, "regretted") != 200 || d.Join(v.uri) == nil {
		v.t.Errorf("a repeated post: %v", d.Err())
	}
	room, _ := v.node.views.State().Room(v.room)
	for _, id := range xccosBlanks {
		data := &xccos.Data{Chans: []xccos.ChanIB{{URI: v.uri}}, Users: []xccos.UIB{{URI: string(v.user)}}, Search: &xccos.QIB{Type: xccos.SearchByName},
			Pref: &xccos.Pref{Label: "a"}, File: &xccos.FTDB{ChannelURI: v.uri, FileURL: v.names["{file}"] + ".txt"}}
		if id == xccos.CmdChanCreate {
			data.Chans[0] = xccos.ChanIB{Name: "newer", Parent: "ma-cat://" + doorsDomain + "/" + string(room.Info.Category)}
		}
		answer := d.command(d.NextEnv(), id, data)
		if silent(id, answer); !strings.Contains(answer, "<rpl ") {
			v.t.Errorf("%s: %s", id, answer)
		}
	}
	silent(xccos.IDGrpChat, d.live.take())

	for _, method := range sipBlanks {
		if method == "ACK" { // it has no answer; each device has sent one
			silent("SIP ACK", "")
			continue
		}
		m := v.phone.Do(siptest.Request{Method: method, URI: v.address})
		if m == nil {
			v.t.Fatalf("%s: %v", method, v.phone.Err())
		}
		if silent("SIP "+method, m.String()+v.phone.live.take()); method == "OPTIONS" {
			for allowed := range strings.SplitSeq(m.Header("Allow"), ", ") {
				offered = append(offered, "SIP "+allowed)
			}
		}
	}
	return offered
}
