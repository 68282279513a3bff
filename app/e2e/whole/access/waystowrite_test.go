package access

import (
	"encoding/base64"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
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
	prefixed("PUT /chat/v1/me", `/notice /sections/{id} /topic-feeds/{id}`),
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

func prefixed(prefix, words string) (all []string) {
	for word := range strings.FieldsSeq(words) {
		all = append(all, prefix+word)
	}
	return all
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

// writingChatClient is the kind of chat client that writes.
const writingChatClient = "NTLM"

func (c *clients) waysToWrite() []wayToWrite {
	ways := slices.Concat(c.chatWaysToWrite(), c.softphoneWaysToWrite())
	for _, request := range writingRequests {
		ways = append(ways, c.httpWayToWrite(request))
		if strings.Contains(request, pooltest.BotAPI) {
			withRoom := strings.Replace(request, pooltest.BotAPI, pooltest.BotAPI+"/rooms/{room}", 1)
			ways = append(ways, c.httpWayToWrite(withRoom))
		}
	}
	return ways
}

func (c *clients) httpWayToWrite(request string) wayToWrite {
	method, path, body := pooltest.SplitRequest(request)
	isWeb, isReaction := strings.HasPrefix(path, pooltest.WebAPI), strings.HasSuffix(path, "{emoji}")
	send := func(w writing) (bool, string) {
		c.set("key", w.request)
		c.set("text", w.text)
		c.set("escaped", url.PathEscape(w.text))
		c.set("emoji", url.PathEscape(w.emoji))
		if strings.Contains(request, "{message}") {
			own := c.web(`POST /rooms/{room}/posts {"key":"before {key}","text":"harmless"}`)
			c.set("message", pooltest.Decode[struct{ ID uint64 }](c.t, own).ID)
		}
		query := ""
		if w.anyway {
			query = "?send_anyway=true"
		}
		reply := c.sendTo(method+" "+path+query+" "+body, "Idempotency-Key", fmt.Sprint(w.request))
		return reply.OK(), reply.Text
	}
	return wayToWrite{
		route: method + " " + path, field: body, send: send,
		warns: isWeb && !isReaction, retries: strings.Contains(body, `"key"`) || !isWeb && !isReaction,
	}
}

// acceptedBySIP is the result of wayToWrite.send for the answer to a SIP request.
func acceptedBySIP(answer *siptest.Message) (bool, string) {
	return answer != nil && answer.Status() == 200, fmt.Sprint(answer)
}

func (c *clients) chatWaysToWrite() []wayToWrite {
	client := c.chat[writingChatClient]
	c.join(writingChatClient, xccos.CmdJoin)
	post := func(field string, build func(text string) xccos.Post) wayToWrite {
		send := func(w writing) (bool, string) {
			p := build(w.text)
			p.ChanURI, p.Author, p.TS = c.roomURI(), c.principal(), "2026-01-02T03:04:05Z"
			item := xccos.Item{Kind: xccos.GrpChat, ID: xccos.IDGrpChat, Post: &p}
			return acceptedBySIP(client.SendItem(w.request, item))
		}
		return wayToWrite{route: xccos.IDGrpChat, field: field, warns: true, retries: true, send: send}
	}
	change := func(command, field string, build func(text string) xccos.ChanIB) wayToWrite {
		send := func(w writing) (bool, string) {
			answer := client.AskAs(w.request, command, &xccos.Data{Chans: []xccos.ChanIB{build(w.text)}})
			return strings.Contains(answer, xccos.Success), answer
		}
		return wayToWrite{route: command, field: field, warns: true, retries: true, send: send}
	}
	category := c.categoryURI()
	return []wayToWrite{
		change(xccos.CmdChanModify, "description", func(text string) xccos.ChanIB {
			return xccos.ChanIB{URI: c.roomURI(), Description: text}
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

func (c *clients) softphoneWaysToWrite() []wayToWrite {
	const offer = "v=0\r\no=- 0 0 IN IP4 127.0.0.1\r\ns=-\r\nt=0 0\r\nm=message 5060 sip null\r\n"
	way := func(method, to string) wayToWrite {
		send := func(w writing) (bool, string) {
			r := siptest.Request{
				Method: method, URI: to, To: to, Headers: []string{"Content-Type: text/plain"}, Body: []byte(w.text),
			}
			if method == "INVITE" {
				firstMessage := "ms-text-format: text/plain;ms-body=" + base64.StdEncoding.EncodeToString(r.Body)
				r.Headers = []string{"Content-Type: application/sdp", "Contact: <sip:pc>", firstMessage}
				r.Body = []byte(offer)
			}
			return acceptedBySIP(c.softphone.DoWithCredentials(r))
		}
		return wayToWrite{route: "SIP " + method, field: to, warns: true, send: send}
	}
	colleague := pooltest.UserAddress(c.fill("{writer}"))
	return []wayToWrite{way("MESSAGE", c.roomAddress()), way("MESSAGE", colleague), way("INVITE", colleague)}
}
