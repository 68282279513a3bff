package evidence

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/log/event"
)

// A recipientModel changes people, groups and rooms at random, and notes who must and who may have received each
// message. It learns that from the answers to its requests, and never asks the pool for recipients.
type recipientModel struct {
	t      *testing.T
	pool   *pooltest.Pool
	admin  *pooltest.Client
	random *rand.Rand

	people     []*person
	freedNames []string // that somebody has given up
	groups     []*userGroup
	rooms      []*chatRoom
	hasBarrier bool
	messages   []*message
	byWord     map[string]*message // including the messages that were refused
	serial     int
}

type person struct {
	name     string // the present one
	hold     string
	side     event.Side // of the information barrier; 0: none
	disabled bool

	browser   *pooltest.Client // nil: not signed in
	listeners []listener

	received map[*message]string // how a client got a message, or why it was addressed to the person
}

type userGroup struct {
	name    string
	members map[*person]bool
}

type chatRoom struct {
	id           string
	open, direct bool
	members      map[*person]bool
	groups       map[*userGroup]bool
	followers    map[*person]bool
	side         event.Side // that has written here since the barrier was set
}

// A message is a post, an edit or an imported message. Its word is in no other message.
type message struct {
	word      string
	room      *chatRoom
	id        uint64
	author    *person          // nil: it was imported
	original  *message         // the first version
	couldRead map[*person]bool // at some time since it was posted
}

func newRecipientModel(t *testing.T, seed uint64) *recipientModel {
	pool := pooltest.New(t, pooltest.Options{Demo: true, Config: quickErasure})
	m := &recipientModel{t: t, pool: pool, random: rand.New(rand.NewPCG(seed, 0)), byWord: map[string]*message{}}
	m.admin = m.watched(pool.Admin())
	for i, name := range []string{"ann", "anton", "bea", "cem", "dora"} {
		m.people = append(m.people, &person{name: name, hold: fmt.Sprint("hold", i), received: map[*message]string{}})
		m.admin.Must(`POST /users {"user":%q,"password":%q}`, name, pooltest.Password)
	}
	m.people[0].side, m.people[1].side, m.people[2].side = event.SideA, event.SideA, event.SideB
	m.admin.Must(`POST /groups {"name":"east","members":{"add":["ann","anton"]}}`)
	m.admin.Must(`POST /groups {"name":"west","members":{"add":["bea"]}}`)
	m.admin.Must(`POST /categories {"name":"Work","allowed_members":{"set":["*"]},"direct_conversations":true}`)
	for _, name := range []string{"sales", "legal"} {
		m.groups = append(m.groups, &userGroup{name: name, members: map[*person]bool{}})
		m.admin.Must(`POST /groups {"name":%q}`, name)
	}
	return m
}

// watched lets a client end the test after a broken connection or a server error, which must not pass as a refusal.
// Nothing disturbs the only node, so only a busy machine excuses status 503.
func (m *recipientModel) watched(client *pooltest.Client) *pooltest.Client {
	client.RepeatsOnlyWhenBusy, client.Observe = true, m.expectAnswer
	return client
}

func (m *recipientModel) expectAnswer(request string, reply pooltest.Reply) {
	if reply.Failed() {
		m.t.Fatalf("%.300s: %v", request, reply)
	}
}

func (m *recipientModel) nextSerial() int {
	m.serial++
	return m.serial
}

func (r *chatRoom) hasMember(p *person) bool {
	for group, isMember := range r.groups {
		if isMember && group.members[p] {
			return true
		}
	}
	return r.members[p]
}

// isBarred reports whether the barrier surely keeps a person out of a room.
func (m *recipientModel) isBarred(p *person, room *chatRoom) bool {
	return m.hasBarrier && p.side != 0 && room.side != 0 && p.side != room.side
}

// isAdmitted reports whether a person can surely read a room.
func (m *recipientModel) isAdmitted(p *person, room *chatRoom) bool {
	passes := !m.hasBarrier || p.side == 0 || p.side == room.side
	return passes && !p.disabled && (room.open || room.hasMember(p))
}

// noteReaders notes who can read which message, after a change of rights or a new message.
func (m *recipientModel) noteReaders() {
	for _, p := range m.people {
		for _, msg := range m.messages {
			mayRead := (msg.room.open || msg.room.hasMember(p)) && !m.isBarred(p, msg.room)
			// An import also goes to disabled members, and a direct conversation counts as a whole.
			if mayRead && (!p.disabled || msg.author == nil) || msg.room.direct && msg.room.members[p] {
				msg.couldRead[p] = true
			}
		}
	}
}

// noteAddressees notes the newest message of a room, and to whom it is addressed.
func (m *recipientModel) noteAddressees(msg *message, mentioned *person) {
	msg.id = m.lastID(msg.room)
	m.messages = append(m.messages, msg)
	for _, p := range m.people {
		switch {
		case !m.isAdmitted(p, msg.room):
		case msg.room.hasMember(p):
			p.received[msg] = "addressed as a member"
		case msg.room.followers[p]:
			p.received[msg] = "addressed as a follower"
		case p == mentioned:
			p.received[msg] = "addressed by a mention"
		}
	}
	m.noteReaders()
}

func (m *recipientModel) lastID(room *chatRoom) uint64 {
	type lastMessage struct {
		ID uint64 `json:"last_message_id"`
	}
	m.pool.Settle()
	return pooltest.Decode[lastMessage](m.t, m.admin.Do("GET /rooms/%s", room.id)).ID
}

// tryChange gives a request to the admin API, and reports whether it was carried out.
func (m *recipientModel) tryChange(format string, args ...any) bool {
	reply := m.admin.Do(format, args...)
	m.pool.Settle()
	return reply.OK()
}

func (m *recipientModel) createRoom(privacy string, members ...*person) *chatRoom {
	created := m.admin.Must(`POST /rooms {"name":"room%d","category":"Work","privacy":%q}`, m.nextSerial(), privacy)
	room := m.addRoom(pooltest.Decode[struct{ ID string }](m.t, created).ID)
	room.open = privacy == "open"
	for _, p := range members {
		m.toggleMember(room, p)
	}
	return room
}

func (m *recipientModel) addRoom(id string) *chatRoom {
	room := &chatRoom{
		id: id, members: map[*person]bool{}, groups: map[*userGroup]bool{}, followers: map[*person]bool{},
	}
	m.rooms = append(m.rooms, room)
	return room
}

// toggle adds a member to a room or group, or removes one. It returns whether the name is a member afterwards.
func (m *recipientModel) toggle(path, name string, isMember bool) bool {
	if isMember {
		return !m.tryChange(`PATCH %s {"members":{"remove":[%q]}}`, path, name)
	}
	return m.tryChange(`PATCH %s {"members":{"add":[%q]}}`, path, name)
}

func (m *recipientModel) toggleMember(room *chatRoom, p *person) {
	room.members[p] = m.toggle("/rooms/"+room.id, p.name, room.members[p])
}

func (m *recipientModel) toggleGroup(room *chatRoom, group *userGroup) {
	room.groups[group] = m.toggle("/rooms/"+room.id, group.name, room.groups[group])
}

func (m *recipientModel) toggleGroupMember(group *userGroup, p *person) {
	group.members[p] = m.toggle("/groups/"+group.name, p.name, group.members[p])
}

// rename gives a person a new address, or one that somebody else had.
func (m *recipientModel) rename(p *person) {
	name := pooltest.Pick(m.random, append(slices.Clip(m.freedNames), fmt.Sprint("renamed", m.nextSerial())))
	if m.tryChange(`PATCH /users/%s {"address":"%s@%s"}`, p.name, name, pooltest.Domain) {
		m.freedNames = append(slices.DeleteFunc(m.freedNames, func(freed string) bool { return freed == name }), p.name)
		p.name, p.browser = name, nil
	}
}

func (m *recipientModel) toggleBarrier() {
	if m.hasBarrier {
		m.admin.Must(`DELETE /walls/Deals`)
	} else {
		m.admin.Must(`POST /walls {"name":"Deals","between":"east","and":"west"}`)
		side := pooltest.Pick(m.random, []string{"east", "west"})
		m.tryChange(`POST /walls/Deals/choose {"side":%q,"all":true}`, side)
	}
	m.hasBarrier = !m.hasBarrier
	for _, room := range m.rooms {
		room.side = 0
	}
}

// changeRights makes one random change of rights.
func (m *recipientModel) changeRights() {
	p, group := pooltest.Pick(m.random, m.people), pooltest.Pick(m.random, m.groups)
	namedRooms := slices.DeleteFunc(slices.Clone(m.rooms), func(r *chatRoom) bool { return r.direct })
	room := pooltest.Pick(m.random, namedRooms)
	switch m.random.IntN(12) {
	case 0, 1, 2:
		m.toggleGroupMember(group, p)
	case 3, 4, 5:
		m.toggleMember(room, p)
	case 6:
		m.toggleGroup(room, group)
	case 7:
		privacy := pooltest.Pick(m.random, []string{"open", "closed", "secret"})
		if m.tryChange(`PATCH /rooms/%s {"privacy":%q}`, room.id, privacy) {
			room.open = privacy == "open"
		}
	case 8:
		m.rename(p)
	case 9:
		m.toggleBarrier()
	default:
		disabled := slices.IndexFunc(m.people, func(p *person) bool { return p.disabled })
		if disabled >= 0 { // one at a time
			p = m.people[disabled]
		}
		m.admin.Must(`PATCH /users/%s {"enable_persistent_chat":%t}`, p.name, p.disabled)
		p.disabled, p.browser = !p.disabled, nil
	}
	m.pool.Settle()
	m.noteReaders()
}
