package access

import (
	"slices"
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/sipfront/xccos"
)

// The tables of this file have all that can show messages or files. The rest is in nocontent_test.go.

// An endpoint is a way to ask for stored content.
type endpoint struct {
	route string // as the product's tables name it; " by " may add how it is asked
	gives string // the marker that a user with the right gets
	ask   func(c *clients) (answer string)
}

// userEndpoints returns the endpoints of chat clients, softphones, the web client and bots.
func userEndpoints() []endpoint { return slices.Concat(clientEndpoints(), botEndpoints()) }

// clientEndpoints returns those that people use.
func clientEndpoints() []endpoint {
	softphone := endpoint{"typed last", aMessage, func(c *clients) string {
		return c.softphone.Type(c.roomAddress(), "last 20")
	}}
	return slices.Concat(chatEndpoints(), []endpoint{softphone}, webEndpoints())
}

func chatEndpoints() (all []endpoint) {
	// The envelope is the same each time, so a client that stays connected repeats its command.
	const envelope = 7
	queries := []struct {
		command string
		query   xccos.BCQ
	}{
		{xccos.CmdBCContext, xccos.BCQ{Last: &xccos.Count{N: 20}}},
		{xccos.CmdBCByMsg, xccos.BCQ{MsgID: &xccos.MsgID{ID: 2}}},
		{xccos.CmdBCByDate, xccos.BCQ{Date: &xccos.DateRange{From: "2020-01-01"}}},
		{xccos.CmdBCSearch, xccos.BCQ{Text: &xccos.TextQuery{Words: "news"}}},
	}
	for _, kind := range chatClientKinds {
		for _, q := range queries {
			all = append(all, endpoint{q.command + " by " + kind, aMessage, func(c *clients) string {
				data := &xccos.Data{Chans: []xccos.ChanIB{{URI: c.roomURI()}}, Context: &q.query}
				return c.chat[kind].AskAs(envelope, q.command, data)
			}})
		}
	}
	return all
}

func webEndpoints() []endpoint {
	get := func(route, gives, path string, headers ...string) endpoint {
		ask := func(c *clients) string { return c.web("GET "+path, headers...).Text }
		return endpoint{"GET " + pooltest.WebAPI + route, gives, ask}
	}
	const history, posts, file = "/rooms/{room}/history", "/rooms/{room}/posts", "/files/{file}/{name}"
	return []endpoint{
		get(history, aMessage, history),
		get(history+" by id", aMessage, history+"?after=1&limit=1"),
		get(history+" by a corrected message", aCorrection, history+"?before=2"),
		get(posts, aMessage, posts+"?ids=2"),
		get(posts+" by a corrected message", aCorrection, posts+"?ids=1"),
		get(posts+" by a date", aCorrection, posts+"?at=2020-01-01T00:00:00Z"),
		get(posts+"/{message}/thread", aMessage, posts+"/2/thread"),
		get("/threads", aMessage, "/threads"),
		get("/messages", aMessage, "/messages?text=news"),
		get("/messages by room", aMessage, "/messages?text=news&room={room}"),
		{"POST /chat/v1/me/topic-matches", aMessage, func(c *clients) string {
			return c.web(`POST /me/topic-matches {"matches":[{"room":"{room}","message":2}]}`).Text
		}},
		get("/mentions", anyMessage, "/mentions"),
		get(file, aFile, "/files/{file}/a.txt"),
		get(file+" by a range from the end", aFile, "/files/{file}/a.txt", "Range", "bytes=-1000000"),
		get(file+" by an old range", aFile, "/files/{file}/a.txt", "Range", "bytes=9-", "If-Range", `"old"`),
		get(file+" by a picture", aPicture, "/files/{picture}/a.png?show"),
	}
}

func botEndpoints() []endpoint {
	ofAccount := func(path string) func(*clients) string {
		return func(c *clients) string { return c.accountBot.Send(c.fill("GET " + path)).Text }
	}
	ofRoom := func(path string) func(*clients) string {
		return func(c *clients) string { return c.roomBot.Send(c.fill("GET " + path)).Text }
	}
	return []endpoint{
		{"GET /bots/v1/search", aMessage, ofAccount("/search?text=news")},
		{"GET /bots/v1/files/{file}/{name}", aFile, ofAccount("/files/{file}/a.txt")},
		{"GET /bots/v1/history", aMessage, ofRoom("/history?ids=2")},
		{"GET /bots/v1/messages/{message}/thread", aMessage, ofRoom("/messages/2/thread")},
		{"GET /bots/v1/messages", aMessage, (*clients).catchUp},
	}
}

// adminEndpoints returns the endpoints of the admin API.
func adminEndpoints() []endpoint {
	get := func(route, gives, query string) endpoint {
		ask := func(c *clients) string { return c.unpack(c.auditor.Send(c.fill("GET " + route + query)).Text) }
		return endpoint{"GET " + pooltest.AdminAPI + route, gives, ask}
	}
	return []endpoint{
		get("/rooms/{room}/messages", aMessage, ""),
		get("/messages", aMessage, "?filter=mark&room={room}"),
		get("/messages/page", aMessage, "?filter=mark&room={room}"),
		get("/rooms/{room}/conversation", aMessage, ""),
		get("/rooms/{room}/file", aFile, "?file={file}"),
		get("/log/events", aMessage, "?from={start}&kind=posted"),
		get("/log/state", aMessage, "?at={posted}&room={room}"),
		get("/data/export", aFile, "?scope={category}&files=true"),
		get("/case", aMessage, "?format=jsonl&room={room}&since={began}&until={then}"),
		get("/case/zip", aMessage, "?room={room}&since={began}&until={then}"),
		get("/feeds/{feed}/replay", anArchivedMessage, ""),
		get("/feeds/{feed}/replay/zip", anArchivedMessage, ""),
		get("/feeds/{feed}/proof/zip", anArchivedMessage, ""),
		get("/feeds/{feed}/stored", anArchivedMessage, ""),
		get("/feeds/{feed}/bucket", anArchivedMessage, ""),
		get("/feeds/{feed}/texts", anArchivedMessage, "?{proven}"),
	}
}

// A listener is a way to get messages as they are posted.
type listener struct {
	route  string // as that of an endpoint
	listen func(c *clients) *pooltest.Inbox
}

func listeners() (all []listener) {
	joinCommands := []string{xccos.CmdJoin, xccos.CmdBJoin}
	for i, kind := range chatClientKinds {
		command := joinCommands[i%len(joinCommands)]
		all = append(all, listener{command + " by " + kind, func(c *clients) *pooltest.Inbox {
			c.join(kind, command)
			return c.chat[kind].Pushed
		}})
	}
	return append(all,
		listener{"typed join", func(c *clients) *pooltest.Inbox {
			c.softphone.Type(c.roomAddress(), "join")
			return c.softphone.Pushed
		}},
		listener{"GET /chat/v1/events", (*clients).openRoomInBrowser},
		listener{"GET /bots/v1/messages by listening", func(c *clients) *pooltest.Inbox {
			return c.openStream(c.roomBot, "/messages", "bot-")
		}},
		listener{"GET /api/v1/log/events by following", func(c *clients) *pooltest.Inbox {
			return c.openStream(c.auditor, "/log/events?follow=true&room={room}", "")
		}},
	)
}

// adminPath returns the path of an endpoint or listener within the admin API, if it belongs to that.
func adminPath(route string) (path string, isAdmin bool) {
	return strings.CutPrefix(route, "GET "+pooltest.AdminAPI)
}
