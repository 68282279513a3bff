package node

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"testing"
	"time"

	"parley/log/event"
	"parley/webfront/browser"
	"parley/webfront/transfer"
)

// An office is a node on which people, groups and rooms change at random. It keeps its own books of who belongs where,
// from the answers to its requests, and never asks the node for recipients.
type office struct {
	*scene
	clock  *misdated
	node   *Node
	random *rand.Rand

	people  []*employee
	freed   []string // names that somebody has given up
	teams   []*team
	rooms   []*officeRoom
	barrier bool
	memos   []*memo
	byWord  map[string]*memo
	serial  int
}

type team struct {
	name    string
	members map[*employee]bool
}

type officeRoom struct {
	id           event.RoomID
	open, direct bool
	members      map[*employee]bool
	teams        map[*team]bool
	followers    map[*employee]bool
	side         event.Side // that has written here since the barrier was set
}

// A memo is a version of a message. Its word is in no other.
type memo struct {
	word      string
	room      *officeRoom
	id        uint64
	author    *employee          // nil: it was imported
	original  *memo              // the first version
	couldRead map[*employee]bool // at some time since it was posted
}

func newOffice(t *testing.T, seed uint64) *office {
	clock := newMisdated(t)
	transport, ok := clock.alice.web.Transport.(*http.Transport)
	if !ok {
		t.Fatalf("the web client has a %T", clock.alice.web.Transport)
	}
	house := &doorHouse{trio: clock.trio, boss: clock.token, https: map[*Node]*http.Transport{clock.n: transport}}
	o := &office{
		scene: &scene{doorHouse: house, t: t}, clock: clock, node: clock.n, random: rand.New(rand.NewPCG(seed, 0)),
		byWord: map[string]*memo{},
	}
	for i, name := range []string{"ann", "anton", "bea", "cem", "dora"} {
		p := &employee{name: name, hold: fmt.Sprint("hold", i), received: map[*memo]string{}}
		o.people = append(o.people, p)
		o.must(fmt.Sprintf(`POST /users {"user":%q,"password":%q}`, name, firstPassword))
		t.Cleanup(func() { o.goOffline(p) })
	}
	o.people[0].side, o.people[1].side, o.people[2].side = event.SideA, event.SideA, event.SideB
	o.must(`POST /groups {"name":"east","members":{"add":["ann","anton"]}}`,
		`POST /groups {"name":"west","members":{"add":["bea"]}}`,
		`POST /categories {"name":"Office","allowed_members":{"set":["*"]},"direct_conversations":true}`)
	for _, name := range []string{"sales", "legal"} {
		o.teams = append(o.teams, &team{name: name, members: map[*employee]bool{}})
		o.must(fmt.Sprintf(`POST /groups {"name":%q}`, name))
	}
	return o
}

func (o *office) next() int {
	o.serial++
	return o.serial
}

func (o *office) createRoom(privacy string, members ...*employee) *officeRoom {
	var created struct{ ID event.RoomID }
	request := fmt.Sprintf(`POST /rooms {"name":"room%d","category":"Office","privacy":%q}`, o.next(), privacy)
	o.decode(o.must(request), &created)
	room := o.addRoom(created.ID)
	room.open = privacy == "open"
	for _, p := range members {
		o.toggleMember(room, p)
	}
	return room
}

func (o *office) addRoom(id event.RoomID) *officeRoom {
	room := &officeRoom{
		id: id, members: map[*employee]bool{}, teams: map[*team]bool{}, followers: map[*employee]bool{},
	}
	o.rooms = append(o.rooms, room)
	return room
}

func (o *office) lastID(room *officeRoom) uint64 {
	o.await(o.t, o.head())
	stored, _ := o.node.views.State().Room(room.id)
	return stored.LastMessage
}

func (r *officeRoom) hasMember(p *employee) bool {
	for t, given := range r.teams {
		if given && t.members[p] {
			return true
		}
	}
	return r.members[p]
}

// barred reports whether the barrier surely keeps a person out of a room.
func (o *office) barred(p *employee, room *officeRoom) bool {
	return o.barrier && p.side != 0 && room.side != 0 && p.side != room.side
}

// admitted reports whether a person can surely read a room.
func (o *office) admitted(p *employee, room *officeRoom) bool {
	passes := !o.barrier || p.side == 0 || p.side == room.side
	return passes && !p.disabled && (room.open || room.hasMember(p))
}

// updateBooks follows a change of rights, or a new message.
func (o *office) updateBooks() {
	for _, p := range o.people {
		for _, m := range o.memos {
			mayRead := (m.room.open || m.room.hasMember(p)) && !o.barred(p, m.room)
			// An import also goes to disabled members, and a direct conversation counts as a whole.
			if mayRead && (!p.disabled || m.author == nil) || m.room.direct && m.room.members[p] {
				m.couldRead[p] = true
			}
		}
	}
}

// change gives a request to the admin API, and reports whether it was carried out.
func (o *office) change(format string, args ...any) bool {
	answer := o.try(fmt.Sprintf(format, args...))
	if answer.status >= http.StatusInternalServerError {
		o.t.Fatalf("%s: %s", fmt.Sprintf(format, args...), answer.text)
	}
	o.await(o.t, o.head())
	return answer.ok()
}

// toggle adds a member to a room or group, or removes one. It returns whether the name is a member afterwards.
func (o *office) toggle(path, name string, isMember bool) bool {
	verb := map[bool]string{false: "add", true: "remove"}[isMember]
	return isMember != o.change(`PATCH %s {"members":{%q:[%q]}}`, path, verb, name)
}

func (o *office) toggleMember(room *officeRoom, p *employee) {
	room.members[p] = o.toggle("/rooms/"+string(room.id), p.name, room.members[p])
}

func (o *office) toggleTeam(room *officeRoom, t *team) {
	room.teams[t] = o.toggle("/rooms/"+string(room.id), t.name, room.teams[t])
}

func (o *office) toggleTeamMember(t *team, p *employee) {
	t.members[p] = o.toggle("/groups/"+t.name, p.name, t.members[p])
}

// rename gives a person a new address, or one that somebody else had.
func (o *office) rename(p *employee) {
	name := pick(o.random, append(slices.Clip(o.freed), fmt.Sprint("renamed", o.next())))
	if o.change(`PATCH /users/%s {"address":"%s@%s"}`, p.name, name, doorsDomain) {
		o.freed = append(slices.DeleteFunc(o.freed, func(free string) bool { return free == name }), p.name)
		p.name, p.cookies = name, nil
	}
}

func (o *office) toggleBarrier() {
	if !o.barrier {
		o.must(`POST /walls {"name":"Deals","between":"east","and":"west"}`)
		o.change(`POST /walls/Deals/choose {"side":%q,"all":true}`, pick(o.random, []string{"east", "west"}))
	} else {
		o.must(`DELETE /walls/Deals`)
	}
	o.barrier = !o.barrier
	for _, room := range o.rooms {
		room.side = 0
	}
}

// administer makes one random change of rights.
func (o *office) administer() {
	p, t := pick(o.random, o.people), pick(o.random, o.teams)
	room := pick(o.random, slices.DeleteFunc(slices.Clone(o.rooms), func(r *officeRoom) bool { return r.direct }))
	switch o.random.IntN(12) {
	case 0, 1, 2:
		o.toggleTeamMember(t, p)
	case 3, 4, 5:
		o.toggleMember(room, p)
	case 6:
		o.toggleTeam(room, t)
	case 7:
		privacy := pick(o.random, []string{"open", "closed", "secret"})
		if o.change(`PATCH /rooms/%s {"privacy":%q}`, room.id, privacy) {
			room.open = privacy == "open"
		}
	case 8:
		o.rename(p)
	case 9:
		o.toggleBarrier()
	default:
		disabled := slices.IndexFunc(o.people, func(p *employee) bool { return p.disabled })
		if disabled >= 0 { // one at a time
			p = o.people[disabled]
		}
		o.must(fmt.Sprintf(`PATCH /users/%s {"enable_persistent_chat":%t}`, p.name, p.disabled))
		p.disabled, p.cookies = !p.disabled, nil
	}
}

// act lets somebody do one random thing.
func (o *office) act() {
	p, room := pick(o.random, o.people), pick(o.random, o.rooms)
	earlier := pick(o.random, o.memos).original
	switch o.random.IntN(16) {
	case 0, 1:
		o.connect(p, pick(o.random, clientTypes), room, o.random.IntN(2) == 0)
	case 2:
		o.goOffline(p)
	case 3, 4, 5:
		o.browse(p, room)
	case 6:
		o.follow(p, room, !room.followers[p])
	case 7:
		o.openDirect(p, pick(o.random, o.people))
	case 8:
		o.importMemo(room)
	case 9:
		o.edit(earlier, pick(o.random, o.people))
	case 10:
		o.write(o.writerOf(earlier.room), earlier.room, nil, fmt.Sprintf(`,"reply_to":%d`, earlier.id))
	case 11:
		act := pick(o.random, []string{"pins/%d", "posts/%d/reactions/👍"})
		o.page(o.writerOf(earlier.room), "PUT", fmt.Sprintf("/rooms/%s/"+act, earlier.room.id, earlier.id), "")
	case 12:
		o.write(o.writerOf(room), room, p, "")
	default:
		o.write(o.writerOf(room), room, nil, "")
	}
}

// writerOf returns somebody who can probably post in a room.
func (o *office) writerOf(room *officeRoom) *employee {
	for _, i := range o.random.Perm(len(o.people)) {
		if p := o.people[i]; !p.disabled && !o.barred(p, room) && (room.open || room.hasMember(p)) {
			return p
		}
	}
	return o.people[0]
}

func (o *office) follow(p *employee, room *officeRoom, follow bool) {
	if o.page(p, "PUT", "/rooms/"+string(room.id)+"/follow", fmt.Sprintf(`{"follow":%t}`, follow)).ok() {
		room.followers[p] = follow
	}
}

func (o *office) openDirect(p, with *employee) {
	answer := o.page(p, "POST", "/direct", fmt.Sprintf(`{"with":[%q]}`, with.name))
	if !answer.ok() {
		return
	}
	var opened browser.Room
	o.decode(answer, &opened)
	if !slices.ContainsFunc(o.rooms, func(r *officeRoom) bool { return r.id == opened.ID }) {
		room := o.addRoom(opened.ID)
		room.direct, room.members[p], room.members[with] = true, true, true
		o.write(p, room, nil, "")
	}
}

func (o *office) newMemo(author *employee, room *officeRoom) *memo {
	m := &memo{word: fmt.Sprintf("memo%dx", o.next()), room: room, author: author, couldRead: map[*employee]bool{}}
	m.original, o.byWord[m.word] = m, m
	return m
}

// write posts a message, and returns nil if the node refuses it. mentioned may be nil. fields are more of its JSON.
func (o *office) write(author *employee, room *officeRoom, mentioned *employee, fields string) *memo {
	return o.submit(o.newMemo(author, room), "POST", "", mentioned, fields)
}

func (o *office) edit(original *memo, mentioned *employee) {
	if original.author != nil {
		m := o.newMemo(original.author, original.room)
		m.original = original
		o.submit(m, "PUT", fmt.Sprint("/", original.id), mentioned, "")
	}
}

func (o *office) submit(m *memo, method, which string, mentioned *employee, fields string) *memo {
	text := "news " + m.word
	if mentioned != nil {
		text += " for @" + mentioned.name
	}
	path := browser.Prefix + "/rooms/" + string(m.room.id) + "/posts" + which
	body := fmt.Sprintf(`{"key":%q,"text":%q%s}`, fmt.Sprint(o.next()), text, fields)
	answer := o.request(o.node, o.cookiesOf(m.author), "", method, path, body)
	if !answer.ok() {
		return nil
	}
	if o.barrier && m.author.side != 0 {
		m.room.side = m.author.side
	}
	o.address(m, mentioned)
	return m
}

// importMemo imports a message that is older than those of the room.
func (o *office) importMemo(room *officeRoom) {
	m, before := o.newMemo(nil, room), o.lastID(room)
	var file bytes.Buffer
	w := transfer.NewWriter(func(line []byte) error {
		_, err := fmt.Fprintf(&file, "%s\n", line)
		return err
	})
	posted := time.Date(2010+o.random.IntN(10), 3, 2, 10, 0, o.next(), 0, time.UTC).Format(time.RFC3339)
	message := transfer.Message{
		Room: room.id, MessageID: before + 1, Author: "sip:zoe@old.test", PostedAt: posted, Text: "news " + m.word,
	}
	header := transfer.Header{Domain: "old.test", Level: transfer.All}
	if err := errors.Join(w.Put(&header), w.Put(&message), w.End()); err != nil {
		o.t.Fatal(err)
	}
	if o.change("POST /data/import %s", &file); o.lastID(room) > before {
		o.address(m, nil)
	}
}

// address notes the newest message of a room, and to whom it is addressed.
func (o *office) address(m *memo, mentioned *employee) {
	m.id = o.lastID(m.room)
	o.memos = append(o.memos, m)
	for _, p := range o.people {
		switch {
		case !o.admitted(p, m.room):
		case m.room.hasMember(p):
			p.received[m] = "addressed as a member"
		case m.room.followers[p]:
			p.received[m] = "addressed as a follower"
		case p == mentioned:
			p.received[m] = "addressed by a mention"
		}
	}
	o.updateBooks()
}
