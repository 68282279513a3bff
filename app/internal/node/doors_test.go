package node

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/xccos"
)

//suite:slow it starts whole nodes

// A door is a way to ask for stored content.
type door struct {
	route string // as the product's tables name it
	gives string // the mark that a user with the right gets
	ask   func(v *visitor) (sent string)
}

// The marks of a room. The first message is corrected by the third.
const (
	aMessage    = "message"
	aCorrection = "correction"
	aFile       = "file"
	aPicture    = "picture"
	archived    = "archived" // in a room of its own, which a feed has delivered
)

// doors returns the doors of users.
func doors() (all []door) {
	for _, device := range xccosDevices {
		for _, c := range []struct {
			id string
			q  xccos.BCQ
		}{
			{xccos.CmdBCContext, xccos.BCQ{Last: &xccos.Count{N: 20}}},
			{xccos.CmdBCByMsg, xccos.BCQ{MsgID: &xccos.MsgID{ID: 2}}},
			{xccos.CmdBCByDate, xccos.BCQ{Date: &xccos.DateRange{From: "2020-01-01"}}},
			{xccos.CmdBCSearch, xccos.BCQ{Text: &xccos.TextQuery{Words: "news"}}},
		} {
			// The envelope is the same each time, so a device that stays repeats its command.
			all = append(all, door{c.id + " by " + device, aMessage, func(v *visitor) string {
				return v.sip[device].command(7, c.id, &xccos.Data{Chans: []xccos.ChanIB{{URI: v.uri}}, Context: &c.q})
			}})
		}
	}
	page := func(route, gives, path string, header ...string) door {
		return door{route, gives, func(v *visitor) string { return v.page("GET", path, "", header...).text }}
	}
	const history, file = "GET /chat/v1/rooms/{room}/history", "GET /chat/v1/files/{file}/{name}"
	return append(all,
		door{"typed last", aMessage, func(v *visitor) string { return v.phone.say(v.address, "last 20") }},
		page(history, aMessage, "/rooms/{room}/history"),
		page(history+" by id", aMessage, "/rooms/{room}/history?after=1&limit=1"),
		page(history+" by a corrected message", aCorrection, "/rooms/{room}/history?before=2"),
		page("GET /chat/v1/rooms/{room}/posts", aMessage, "/rooms/{room}/posts?ids=2"),
		page("GET /chat/v1/rooms/{room}/posts by a corrected message", aCorrection, "/rooms/{room}/posts?ids=1"),
		page("GET /chat/v1/rooms/{room}/posts by a date", aCorrection, "/rooms/{room}/posts?at=2020-01-01T00:00:00Z"),
		page("GET /chat/v1/rooms/{room}/posts/{message}/thread", aMessage, "/rooms/{room}/posts/2/thread"),
		page("GET /chat/v1/threads", aMessage, "/threads"),
		page("GET /chat/v1/messages", aMessage, "/messages?text=news"),
		page("GET /chat/v1/messages by room", aMessage, "/messages?text=news&room={room}"),
		door{"POST /chat/v1/me/topic-matches", aMessage, func(v *visitor) string {
			return v.page("POST", "/me/topic-matches", `{"matches":[{"room":"{room}","message":2}]}`).text
		}},
		page("GET /chat/v1/mentions", aMention, "/mentions"),
		page(file, aFile, "/files/{file}/a.txt"),
		page(file+" by a range from the end", aFile, "/files/{file}/a.txt", "Range", "bytes=-1000000"),
		page(file+" by an old range", aFile, "/files/{file}/a.txt", "Range", "bytes=9-", "If-Range", `"old"`),
		page(file+" by a picture", aPicture, "/files/{picture}/a.png?show"),
		door{"GET /bots/v1/search", aMessage, func(v *visitor) string {
			return v.request(v.node, nil, v.botAccount, "GET", "/bots/v1/search?text=news", "").text
		}},
		door{"GET /bots/v1/files/{file}/{name}", aFile, func(v *visitor) string {
			return v.request(v.node, nil, v.botAccount, "GET", "/bots/v1/files/{file}/a.txt", "").text
		}},
		door{"GET /bots/v1/history", aMessage, func(v *visitor) string {
			return v.request(v.node, nil, v.bot, "GET", "/bots/v1/history?ids=2", "").text
		}},
		door{"GET /bots/v1/messages/{message}/thread", aMessage, func(v *visitor) string {
			return v.request(v.node, nil, v.bot, "GET", "/bots/v1/messages/2/thread", "").text
		}},
		door{"GET /bots/v1/messages", aMessage, (*visitor).catchUp})
}

// adminDoors returns the doors of administrators.
func adminDoors() (all []door) {
	for _, d := range []struct{ route, gives, query string }{
		{"/rooms/{room}/messages", aMessage, ""},
		{"/messages", aMessage, "?filter=mark&room={room}"},
		{"/messages/page", aMessage, "?filter=mark&room={room}"},
		{"/rooms/{room}/conversation", aMessage, ""},
		{"/rooms/{room}/file", aFile, "?file={file}"},
		{"/log/events", aMessage, "?from={start}&kind=posted"},
		{"/log/state", aMessage, "?at={posted}&room={room}"},
		{"/data/export", aFile, "?scope={category}&files=true"},
		{"/case", aMessage, "?format=jsonl&room={room}&since={began}&until={then}"},
		{"/case/zip", aMessage, "?room={room}&since={began}&until={then}"},
		{"/backup", aFile, "?files={start}"},
		{"/feeds/{feed}/replay", archived, ""},
		{"/feeds/{feed}/replay/zip", archived, ""},
		{"/feeds/{feed}/proof/zip", archived, ""},
		{"/feeds/{feed}/bucket", archived, ""},
		{"/feeds/{feed}/texts", archived, "?{proven}"},
	} {
		all = append(all, door{"GET /api/v1" + d.route, d.gives, func(v *visitor) string { return v.inspect(d.route + d.query) }})
	}
	return all
}

// An ear is a way to hear messages as they are posted.
type ear struct {
	route  string
	listen func(v *visitor) *inbox
}

const tail = "GET /api/v1/log/events by following"

func ears() (all []ear) {
	for i, device := range xccosDevices {
		id := []string{xccos.CmdJoin, xccos.CmdBJoin}[i%2]
		all = append(all, ear{id + " by " + device, func(v *visitor) *inbox {
			s := v.sip[device]
			s.command(s.NextEnv(), id, &xccos.Data{Rooms: []xccos.ChanID{{Domain: doorsDomain, Value: string(v.room)}}})
			return &s.live
		}})
	}
	return append(all,
		ear{"typed join", func(v *visitor) *inbox { v.phone.say(v.address, "join"); return &v.phone.live }},
		ear{"GET /chat/v1/events", func(v *visitor) *inbox { return v.stream("web-", "/chat/v1/events?room={room}", "") }},
		ear{"GET /bots/v1/messages by listening", func(v *visitor) *inbox { return v.stream("bot-", "/bots/v1/messages", v.bot) }},
		ear{tail, func(v *visitor) *inbox { return v.stream("", "/api/v1/log/events?follow=true&room={room}", v.token) }})
}

// An outcome says who gets content: while a change lasts, and after it was undone. Devices either have signed in before the change, or
// sign in now.
type outcome struct{ newDuring, oldDuring, newAfter, oldAfter bool }

var (
	unaffected   = &outcome{true, true, true, true}
	whileItLasts = &outcome{false, false, true, true}
	forGood      = &outcome{}
	signedOut    = &outcome{true, false, true, false}
	lockedOut    = &outcome{false, false, true, false}
)

// A change of access is made, and undone, by requests to the admin API. The user is an auditor too, with an account. An auditor need not be
// enabled for chat, so a token that is issued while the user is not gives content.
type change struct {
	name        string
	room        string // how the user gets into the room; empty: as a member of a closed one
	do, undo    []string
	user, admin *outcome // nil: what is sent depends on how far an erasure is
}

const member, openRoom = `"members":{"add":["{user}","{writer}"]}`, `"privacy":"open","members":{"add":["{writer}"]}`

func changes() []change {
	one := func(requests ...string) []string { return requests }
	return []change{
		{"member removed", "", one(`PATCH /rooms/{room} {"members":{"remove":["{user}"]}}`), one(`PATCH /rooms/{room} {` + member + `}`), whileItLasts, unaffected},
		{"removed from a group", `"members":{"add":["{group}","{writer}"]}`, one(`PATCH /groups/{group} {"members":{"remove":["{user}"]}}`),
			one(`PATCH /groups/{group} {"members":{"add":["{user}"]}}`), whileItLasts, unaffected},
		{"denied by the category", openRoom, one(`PATCH /categories/{category} {"denied_members":{"add":["{user}"]}}`),
			one(`PATCH /categories/{category} {"denied_members":{"remove":["{user}"]}}`), whileItLasts, unaffected},
		{"room closed", openRoom, one(`PATCH /rooms/{room} {"privacy":"closed"}`), one(`PATCH /rooms/{room} {"privacy":"open"}`), whileItLasts, unaffected},
		{"room made secret", openRoom, one(`PATCH /rooms/{room} {"privacy":"secret"}`), one(`PATCH /rooms/{room} {"privacy":"open"}`), whileItLasts, unaffected},
		{"room disabled", "", one(`PATCH /rooms/{room} {"disabled":true}`), one(`PATCH /rooms/{room} {"disabled":false}`), whileItLasts, unaffected},
		{"room removed", "", one(`DELETE /rooms/{room}`), one(`POST /rooms {"name":"{name}","category":"{category}",` + member + `}`), forGood, nil},
		{"account disabled", "", one(`PATCH /users/{user} {"enable_persistent_chat":false}`), one(`PATCH /users/{user} {"enable_persistent_chat":true}`), lockedOut, signedOut},
		{"policy", "", one(`POST /policies/grant {"users":["{user}"],"policy":"off"}`), one(`POST /policies/grant {"users":["{user}"],"policy":null}`), lockedOut, signedOut},
		{"account removed", "", one(`DELETE /users/{user}`), one(newUser, makeAuditor, `PATCH /categories/{category} {"allowed_members":{"add":["{user}"]}}`,
			`PATCH /rooms/{room} {`+member+`}`), lockedOut, lockedOut},
		{"new password", "", one(`PATCH /users/{user} {"password":"` + otherPassword + `"}`), one(`PATCH /users/{user} {"password":"` + firstPassword + `"}`), signedOut, signedOut},
		{"signed out", "", one(`DELETE /users/{user}/sign-ins`), nil, signedOut, signedOut},
		{"role taken", "", one(`PATCH /admins/{user}@` + doorsDomain + ` {"roles":{"set":["operator"]}}`), one(makeAuditor), unaffected, whileItLasts},
		{"token revoked", "", one(`DELETE /admin-tokens/{token}`), nil, unaffected, signedOut},
	}
}

// Every door, with every change of access. Whoever has the right gets the marked texts, nobody else does, and the log has each of them
// as read.
func TestEveryDoor(t *testing.T) {
	suite.SlowWithRace(t)
	t.Parallel()
	h := newDoorHouse(t, 3)
	var wg sync.WaitGroup
	slots := make(chan struct{}, 8) // with all scenes at once, the pool is overloaded on a busy machine
	start := func(name string, scene func(*testing.T)) {
		slots <- struct{}{}
		wg.Go(func() {
			defer func() { <-slots }()
			t.Run(name, scene)
		})
	}
	start("no content", h.blanks)
	start("messages hidden", h.hiding)
	start("across a wall", h.acrossAWall)
	start("random walls", h.randomWalls)
	shortForm := []string{"member removed", "account disabled", "role taken", "token revoked"}
	for i, c := range changes() {
		if testing.Short() && !slices.Contains(shortForm, c.name) {
			continue
		}
		start(c.name, func(t *testing.T) { h.cross(t, i, &c) })
	}
	for i, c := range wallChanges()[:suite.Size(1, len(wallChanges()))] {
		start(c.name, func(t *testing.T) { h.cross(t, len(changes())+i, &c.change, c.first...) })
	}
	wg.Wait()
}

// cross visits all doors before a change, while it lasts, and after it was undone. The requests first prepare the scene.
func (h *doorHouse) cross(t *testing.T, row int, c *change, first ...string) {
	s := h.scene(t, fmt.Sprint("row", row), c.room)
	s.must(first...)
	s.joinThread()
	old := s.visitor("old", row%3, firstPassword)
	s.names["{token}"] = old.tokenID
	s.round("before", turn{old, true, true, true})

	for _, step := range []struct {
		name     string
		requests []string
		may      func(*outcome) (fresh, old bool)
	}{
		{"during", c.do, func(o *outcome) (bool, bool) { return o.newDuring, o.oldDuring }},
		{"after", c.undo, func(o *outcome) (bool, bool) { return o.newAfter, o.oldAfter }},
	} {
		s.must(step.requests...)
		if slices.Contains(step.requests, newUser) { // a new owner of the address has no threads
			s.joinThread()
		}
		password := firstPassword
		if strings.Contains(strings.Join(step.requests, ""), otherPassword) {
			password = otherPassword
		}
		turns := []turn{{visitor: s.visitor(step.name, (row+1)%3, password)}, {visitor: old}}
		turns[0].user, turns[1].user = step.may(c.user)
		if c.admin != nil {
			turns[0].admin, turns[1].admin = step.may(c.admin)
			turns[0].sure, turns[1].sure = true, true
		}
		s.round(step.name, turns...)
		turns[0].close()
	}
	s.listed()
}

// A turn is a visitor with the rights that it has now.
type turn struct {
	*visitor
	user, admin bool
	sure        bool // of admin
}

// round lets visitors listen while a message is posted, and then ask at each door.
func (s *scene) round(step string, turns ...turn) {
	for _, v := range turns {
		for _, e := range ears() {
			v.hears[e.route] = e.listen(v.visitor)
		}
	}
	news := s.post(step)
	for _, v := range turns {
		for route, box := range v.hears {
			switch may := v.user && route != tail || v.admin && route == tail; {
			case news == nil:
			case !may:
				v.deaf = append(v.deaf, [2]string{route, news.text})
			case !s.t.Failed() && !box.await(news.text):
				s.t.Errorf("%s, %s device, %s: the new message has not come", step, v.name, route)
			}
		}
		for _, d := range doors() {
			s.visit(step, v.visitor, d, v.user, true)
		}
		for _, d := range adminDoors() {
			s.visit(step, v.visitor, d, v.admin, v.sure)
		}
		if got := s.impostor.say(s.address, "last 20") + s.impostor.live.take(); len(s.marksIn(got)) > 0 {
			s.t.Errorf("%s: a device without the password, on the proxy's connection, got %q", step, got)
		}
		for route, box := range v.hears {
			for _, m := range s.marksIn(box.take()) {
				if slices.Contains(v.deaf, [2]string{route, m.text}) {
					s.t.Errorf("%s, %s device, %s: %s was sent without the right", step, v.name, route, m.text)
				}
				if !s.heard(box, m) {
					s.t.Errorf("%s, %s device, %s: %s was sent, and the log does not say so", step, v.name, route, m.text)
				}
			}
		}
	}
}

// aMention is any message: a new owner of an address is not mentioned by the old ones.
const aMention = "mention"

// visit asks at a door, and compares the answer with the right and with what the log has got meanwhile.
func (s *scene) visit(step string, v *visitor, d door, may, sure bool) {
	from := s.head() + 1
	answer := d.ask(v)
	sent, records := s.marksIn(answer), s.eventsOf(s.user, from)
	fail := func(format string, args ...any) {
		s.t.Errorf("%s, %s device, %s: %s", step, v.name, d.route, fmt.Sprintf(format, args...))
	}
	switch {
	case may && d.gives == aMention && len(sent) > 0:
	case may && !slices.Contains(sent, s.marks[d.gives]):
		fail("the %s is missing in %.400q", d.gives, answer)
	case !may && sure && len(sent) > 0:
		fail("%s was sent without the right", sent[0].text)
	}
	path, admin := strings.CutPrefix(s.fill(d.route), "GET /api/v1")
	for _, m := range sent {
		i := slices.IndexFunc(records, func(e event.Envelope) bool {
			if r, ok := e.Event.(*event.AdminRead); ok {
				return admin && strings.HasPrefix(r.Filter, path) && !strings.Contains(r.Filter, "follow") && e.Offset > m.offset
			}
			return !admin && m.readBy(&e)
		})
		if i < 0 {
			fail("%s was sent, and the log does not say so", m.text)
		} else if m.room == s.room {
			s.records[records[i].Offset] = true
		}
	}
}

// readBy reports whether an event says that a user has read a mark.
func (m *mark) readBy(e *event.Envelope) bool {
	switch r := e.Event.(type) {
	case *event.HistoryRead:
		return e.Room == m.room && m.id != 0 && r.First <= m.id && m.id <= r.Last
	case *event.MessageSearched:
		return slices.Contains(r.Shown, event.Hit{Room: m.room, MessageID: m.id})
	case *event.FileDownloaded:
		return r.File == m.file
	}
	return false
}

// heard reports whether the log says that a device could hear a message: it was in the room, or it follows the log and is recorded
// after the message.
func (s *scene) heard(box *inbox, m *mark) bool {
	in := map[event.Endpoint]bool{}
	for _, e := range s.eventsOf(s.user, s.start) {
		mine := e.Offset < m.offset && e.Room == m.room && e.Node == box.node
		switch r := e.Event.(type) {
		case *event.AdminRead:
			if box.endpoint == "" && e.Offset > m.offset && e.Node == box.node && strings.Contains(r.Filter, "follow") {
				return true
			}
		case *event.Joined:
			if mine && box.endpoint != "" && strings.HasPrefix(string(r.Endpoint), box.endpoint) {
				in[r.Endpoint] = true
			}
		case *event.Parted:
			if mine {
				delete(in, r.Endpoint)
			}
		}
	}
	return len(in) > 0
}

// listed checks that `log dump --reads` of the room has all records that were found.
func (s *scene) listed() {
	lines := s.request(s.nodes[0], nil, s.boss, "GET", "/api/v1/log/events?reads=true&room="+chat.RoomURI(doorsDomain, s.room), "").text
	for at := range s.records {
		if !strings.Contains(lines, fmt.Sprintf(`{"offset":%d,`, at)) {
			s.t.Errorf("the readers of the room lack event %d", at)
		}
	}
}
