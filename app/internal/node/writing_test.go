package node

import (
	"encoding/base64"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
	"parley/webfront/browser"
	"parley/webfront/provider"
)

// writingRequests are the requests with a text that others get to read, as "ROUTE BODY". A route of bots stands for
// its form with a room too. A new route belongs here or in withoutTexts.
var writingRequests = []string{
	`POST /chat/v1/rooms/{room}/posts {"key":"{key}","text":"{text}"}`,
	`POST /chat/v1/rooms/{room}/posts {"key":"{key}","text":"@{writer} {text}","reply_to":2}`,
	`POST /chat/v1/rooms/{room}/posts {"key":"{key}","text":"a","story":true,"title":"{text}"}`,
	`POST /chat/v1/rooms/{room}/posts {"key":"{key}","text":"[a](https://example.com/{escaped})"}`,
	`POST /chat/v1/rooms/{room}/posts {"key":"{key}","files":[{"id":"{own_file}","name":"{text}.txt"}]}`,
	`PUT /chat/v1/rooms/{room}/posts/{message} {"key":"{key}","text":"{text}"}`,
	`PUT /chat/v1/rooms/{room}/posts/{message}/reactions/{emoji}`,
	`POST /chat/v1/rooms {"category":"{category}","name":"{text}"}`,
	`POST /chat/v1/rooms {"category":"{category}","name":"room {key}","description":"{text}"}`,
	`PATCH /chat/v1/rooms/{room} {"name":"{text}"}`,
	`PATCH /chat/v1/rooms/{room} {"topic":"{text}"}`,
	`PATCH /chat/v1/rooms/{room} {"description":"{text}"}`,
	`PATCH /chat/v1/me/profile {"title":"{text}"}`,
	`PATCH /chat/v1/me/profile {"status":"{text}"}`,
	`POST /bots/v1/messages {"text":"{text}"}`,
	`PUT /bots/v1/messages/{message} {"text":"{text}"}`,
	`PUT /bots/v1/messages/{message}/reactions/{emoji}`,
	`POST /hooks/{token} {"text":"{text}"}`,
	`POST /hooks/{token} {"attachments":[{"fields":[{"title":"a","value":"{text}"}]}]}`,
	`POST /api/v1/rooms {"category":"{category}","name":"{text}"}`,
	`PATCH /api/v1/rooms/{room} {"topic":"{text}"}`,
	`POST /api/v1/rooms/{room}/messages/remove {"id":{message},"replace_message":"{text}"}`,
}

// withoutTexts are the routes, SIP methods and XCCOS commands that put no text before other users. So are all with GET
// and DELETE. The name of an uploaded file is a part of the post that links to it.
var withoutTexts = slices.Concat(
	prefixed("POST /chat/v1", `/session /session/factor /session/forgot /session/kerberos /session/link
		/provider/logout /me/device-passwords /me/factors /me/factors/begin /me/factors/recovery-codes /direct /read
		/catch-up /catch-up/undo
		/rooms/{room}/enter /rooms/{room}/leave /rooms/{room}/members /rooms/{room}/files/{key}
		/reports`),
	prefixed("PUT /chat/v1", `/me/password /me/picture /me/presence /me/push /presence /rooms/{room}/follow
		/rooms/{room}/mark /rooms/{room}/read /rooms/{room}/pins/{message} /rooms/{room}/posts/{message}/thread`),
	prefixed("PATCH /chat/v1", `/me/preferences /me/sections/{id} /me/topic-feeds/{id}`),
	prefixed("PUT /chat/v1/me", `/sections/{id} /topic-feeds/{id}`),
	prefixed("POST /chat/v1/me", `/topic-feeds/{id}/seen /topic-matches`),
	prefixed("POST /bots/v1", `/token /direct /files`),
	prefixed("PUT /bots/v1", `/pins/{message}`),
	prefixed("POST /api/v1/rooms/{room}", `/clear /crossings /crossings/approve /crossings/end`),
	// INFO carries XCCOS. The notes in PUBLISH and SERVICE are not stored.
	prefixed("SIP ", `ACK BYE CANCEL INFO OPTIONS PUBLISH REGISTER SERVICE SUBSCRIBE UPDATE`),
	[]string{
		xccos.CmdReqURI, xccos.CmdGetServerInfo, xccos.CmdGetAssociations, xccos.CmdChanSrch, xccos.CmdGetInv,
		xccos.CmdSetPref, xccos.CmdGetPref, xccos.CmdNodes, xccos.CmdChanInfo, xccos.CmdChanEffQuery, xccos.CmdGetPL,
		xccos.CmdGetRoomPerms, xccos.CmdGetUsers, xccos.CmdGetPrincipals, xccos.CmdUsrSrch, xccos.CmdQeulMem,
		xccos.CmdQeulMgr, xccos.CmdQeulVoiced, xccos.CmdSaceMem, xccos.CmdSaceMgr, xccos.CmdSaceVoiced, xccos.CmdPart,
		xccos.CmdGetAddIns, xccos.CmdGetFUTok, xccos.CmdGetFDTok, xccos.CmdChanDelete, xccos.CmdChanDisable,
		xccos.CmdJoin, xccos.CmdBJoin, xccos.CmdBCContext, xccos.CmdBCByMsg, xccos.CmdBCByDate, xccos.CmdBCSearch,
	},
)

func prefixed(prefix, words string) (out []string) {
	for word := range strings.FieldsSeq(words) {
		out = append(out, prefix+word)
	}
	return out
}

// A writing is one text that a client sends.
type writing struct {
	text, emoji string
	request     uint64 // the same for a retry
	anyway      bool   // the user has pressed "Send anyway"
}

// A wayToWrite is a route with one of its fields.
type wayToWrite struct {
	route, field string
	warns        bool // otherwise a warning only flags
	retries      bool // a repeated request is recognised
	send         func(writing) (accepted bool, answer string)
}

func (v *visitor) httpWayToWrite(request string) wayToWrite {
	method, route, body := split(request)
	ofPage, reaction := strings.HasPrefix(route, browser.Prefix), strings.HasSuffix(route, "{emoji}")
	way := wayToWrite{route: method + " " + route, field: body, warns: ofPage && !reaction,
		retries: strings.Contains(body, `"key"`) || !ofPage && !reaction}
	way.send = func(w writing) (bool, string) {
		key, path, token := fmt.Sprint(w.request), strings.Replace(route, "{token}", v.bot, 1), v.bot
		v.names["{key}"], v.names["{text}"] = key, w.text
		v.names["{escaped}"], v.names["{emoji}"] = url.PathEscape(w.text), url.PathEscape(w.emoji)
		if strings.Contains(request, "{message}") {
			var own browser.Committed
			v.decode(v.page("POST", "/rooms/{room}/posts", `{"key":"before {key}","text":"harmless"}`), &own)
			v.names["{message}"] = fmt.Sprint(own.ID)
		}
		if strings.HasPrefix(route, adminapi.Prefix) {
			token = v.boss
		} else if strings.HasPrefix(route, "/bots/v1/rooms/") {
			token = v.names["{account_token}"]
		}
		if w.anyway {
			path += "?send_anyway=true"
		}
		r := v.request(v.node, v.cookies, token, method, path, body, "Idempotency-Key", key)
		return r.status < 300, r.text
	}
	return way
}

func (v *visitor) xccosWaysToWrite() []wayToWrite {
	device := v.sip["NTLM"]
	device.Join(v.uri)
	device.replies.take()
	post := func(field string, build func(text string) xccos.Post) wayToWrite {
		return wayToWrite{xccos.IDGrpChat, field, true, true, func(w writing) (bool, string) {
			p := build(w.text)
			p.ChanURI, p.Author, p.TS = v.uri, string(v.user), "2026-01-02T03:04:05Z"
			body := xccos.AppendClient(nil, w.request, xccos.Item{Kind: xccos.GrpChat, ID: xccos.IDGrpChat, Post: &p})
			m := device.InDialog("INFO", []string{"Content-Type: text/plain"}, body)
			return m != nil && m.Status() == 200, fmt.Sprint(m)
		}}
	}
	change := func(id, field string, build func(text string) xccos.ChanIB) wayToWrite {
		return wayToWrite{id, field, true, true, func(w writing) (bool, string) {
			answer := device.command(w.request, id, &xccos.Data{Chans: []xccos.ChanIB{build(w.text)}})
			return strings.Contains(answer, xccos.Success), answer
		}}
	}
	room, _ := v.node.views.State().Room(v.room)
	category := "ma-cat://" + doorsDomain + "/" + string(room.Info.Category)
	return []wayToWrite{
		change(xccos.CmdChanModify, "description", func(text string) xccos.ChanIB {
			return xccos.ChanIB{URI: v.uri, Description: text}
		}),
		change(xccos.CmdChanCreate, "name", func(text string) xccos.ChanIB {
			return xccos.ChanIB{Parent: category, Name: text}
		}),
		post("text", func(text string) xccos.Post { return xccos.Post{Text: text} }),
		post("title", func(text string) xccos.Post { return xccos.Post{Text: "[STORY]" + text + "\na"} }),
		post("RTF", func(text string) xccos.Post {
			return xccos.Post{Text: "a", RTF: `{\rtf1 ` + escapeEach(`{\b\u%d?}`, text) + `}`}
		}),
		post("link", func(text string) xccos.Post {
			return xccos.Post{Text: `<a href="https://example.com/">` + escapeEach("&#%d;", text) + `</a>`}
		}),
	}
}

func escapeEach(format, text string) (escaped string) {
	for _, r := range text {
		escaped += fmt.Sprintf(format, r)
	}
	return escaped
}

func (v *visitor) phoneWaysToWrite() []wayToWrite {
	const offer = "v=0\r\no=- 0 0 IN IP4 127.0.0.1\r\ns=-\r\nt=0 0\r\nm=message 5060 sip null\r\n"
	way := func(method, to string) wayToWrite {
		return wayToWrite{"SIP " + method, to, true, false, func(w writing) (bool, string) {
			r := siptest.Request{Method: method, URI: to, To: to, Body: []byte(w.text),
				Headers: []string{"Content-Type: text/plain"}}
			if method == "INVITE" {
				first := "ms-text-format: text/plain;ms-body=" + base64.StdEncoding.EncodeToString(r.Body)
				r.Headers, r.Body = []string{"Content-Type: application/sdp", "Contact: <sip:pc>", first}, []byte(offer)
			}
			m := v.phone.Do(r)
			return m != nil && m.Status() == 200, fmt.Sprint(m)
		}}
	}
	colleague := v.fill("sip:{writer}@" + doorsDomain)
	return []wayToWrite{way("MESSAGE", v.address), way("MESSAGE", colleague), way("INVITE", colleague)}
}

// waysToWrite returns all ways, and fails for a route of the product that is in neither table.
func (v *visitor) waysToWrite() []wayToWrite {
	const inRoom = "/bots/v1/rooms/{room}/"
	ways := slices.Concat(v.xccosWaysToWrite(), v.phoneWaysToWrite())
	for _, request := range writingRequests {
		for _, form := range slices.Compact([]string{request, strings.Replace(request, "/bots/v1/", inRoom, 1)}) {
			ways = append(ways, v.httpWayToWrite(form))
		}
	}

	front := browser.New(browser.Config{Pool: webBackend{v.node.backend()}, Provider: new(provider.Provider)})
	offered, path := front.Routes(), ""
	for _, m := range described.FindAllStringSubmatch(v.must("GET /openapi.yaml").text, -1) {
		if m[1] != "" {
			path = m[1]
		} else if m[2] != "" && strings.HasPrefix(path, "/rooms") {
			offered = append(offered, strings.ToUpper(m[2])+" "+adminapi.Prefix+path)
		}
	}
	for _, entry := range xccos.Entries() {
		if entry.Right != "" {
			offered = append(offered, entry.ID)
		}
	}
	allowed := v.phone.Do(siptest.Request{Method: "OPTIONS", URI: v.address}).Header("Allow")
	for _, route := range append(offered, prefixed("SIP ", strings.ReplaceAll(allowed, ",", ""))...) {
		switch {
		case strings.HasPrefix(route, "GET "), strings.HasPrefix(route, "DELETE "):
		case slices.Contains(withoutTexts, strings.Replace(route, inRoom, "/bots/v1/", 1)):
		case !slices.ContainsFunc(ways, func(way wayToWrite) bool { return way.route == route }):
			v.t.Errorf("%s has no row. Add a way to write, or add it to withoutTexts", route)
		}
	}
	return ways
}

// expectWriting sends a text, and compares the answer and the new records with an outcome. "" stands for a refusal
// without a record.
func (v *visitor) expectWriting(way wayToWrite, w writing, want event.MatchOutcome) {
	v.t.Helper()
	from := v.head() + 1
	accepted, answer := way.send(w)
	v.await(v.t, v.head())
	var got event.MatchOutcome
	written := false
	events := append(v.eventsOf(v.user, from), v.eventsOf("admin:boss", from)...)
	for i, e := range events {
		if matched, ok := e.Event.(*event.ContentMatched); ok {
			got += matched.Outcome
			written = i > 0 && events[i-1].Command == e.Command
		}
	}
	passes := want == event.OutcomeFlagged || want == event.OutcomeOverridden
	explained := strings.Contains(answer, "Ask Compliance") || strings.Contains(answer, "ERROR_CONTENT_")
	if got != want || accepted != passes || written != passes || explained == passes {
		v.t.Errorf("%s %s, %+v: recorded %q, want %q; written: %t; the answer is %.600s",
			way.route, way.field, w, got, want, written, answer)
	}
}

// Every way to write meets a planted term under each action, and in disguises.
func TestEveryWayToWrite(t *testing.T) {
	suite.SlowWithRace(t)
	t.Parallel()
	s := newDoorHouse(t, 3).scene(t, "writing", member+`,"managers":{"add":["{user}"]}`)
	s.must(`PATCH /categories/vaultcategory {"direct_conversations":false}`,
		`PUT /content-policies/f {"action":"flag","terms":["project oak","🌳"],"notice":"Ask Compliance"}`,
		`PUT /content-policies/w {"action":"warn","terms":["guarant*","🚀"],"notice":"Ask Compliance"}`,
		`PUT /content-policies/b {"action":"block","terms":["off the record","🤫"],"notice":"Ask Compliance"}`)
	follower := slices.IndexFunc(s.nodes, func(n *Node) bool { return !n.raft.IsLeader() })
	v := s.visitor("only", follower, firstPassword)
	var upload browser.Upload
	v.decode(v.page("POST", "/rooms/{room}/files/own?name=a.txt&size=1", "a"), &upload)
	v.names["{own_file}"] = string(upload.File.ID)
	var account browser.Token
	issued := v.request(v.node, nil, "", "POST", "/bots/v1/token", "", "Authorization", v.basic(firstPassword))
	v.decode(issued, &account)
	v.names["{account_token}"] = account.Token
	go func() {
		for line := range v.phone.answers {
			fmt.Fprintln(&v.phone.live, line)
		}
	}()

	ways, requests := v.waysToWrite(), uint64(1000)
	next := func(text, emoji string) writing {
		requests++
		return writing{text: fmt.Sprint(text, " ", requests), emoji: emoji, request: requests}
	}
	for _, way := range ways {
		for _, text := range []string{"off the record", "o\u200bff the re\u00adc\u2060ord", "ΟFF thе rесórd"} {
			w := next(text, "🤫")
			if !strings.HasSuffix(way.route, "/remove") { // the node refuses a removal before its first step
				v.expectWriting(way, w, event.OutcomeBlocked)
			}
			if way.retries {
				v.expectWriting(way, w, "")
			}
		}
		v.expectWriting(way, next("prоj\u200dect oak", "🌳"), event.OutcomeFlagged)
		if !way.warns {
			v.expectWriting(way, next("guaranteed", "🚀"), event.OutcomeFlagged)
		}
	}

	ways = slices.DeleteFunc(ways, func(way wayToWrite) bool { return !way.warns })
	var warned []writing
	for i, way := range ways {
		warned = append(warned, next("guаran\u200bteed", ""))
		v.expectWriting(way, warned[i], "")
	}
	const toRead = time.Second // a SIP client that repeats a text sooner overrides nothing
	time.Sleep(toRead)
	for i, way := range ways {
		if way.retries {
			v.expectWriting(way, warned[i], "")
		}
	}
	time.Sleep(toRead)
	for i, way := range ways {
		again := writing{text: warned[i].text, request: next("", "").request, anyway: true}
		v.expectWriting(way, again, event.OutcomeOverridden)
	}
	for client, box := range map[string]*inbox{"a phone": &v.phone.live, "XCCOS": &v.sip["NTLM"].live} {
		if !box.await("Ask Compliance (to send it anyway, send the same text again)") {
			t.Errorf("the user of %s is not told how to override a warning", client)
		}
	}
}
