package evidence

import (
	"fmt"
	"slices"
	"time"

	"parley/app/e2e/whole/internal/pooltest"
)

// act lets somebody do one random thing.
func (m *recipientModel) act() {
	p, room := pooltest.Pick(m.random, m.people), pooltest.Pick(m.random, m.rooms)
	earlier := pooltest.Pick(m.random, m.messages).original
	switch m.random.IntN(16) {
	case 0, 1:
		m.connect(p, pooltest.Pick(m.random, clientTypes), room, m.random.IntN(2) == 0)
	case 2:
		m.goOffline(p)
	case 3, 4, 5:
		m.browse(p, room)
	case 6:
		m.follow(p, room, !room.followers[p])
	case 7:
		m.openDirect(p, pooltest.Pick(m.random, m.people))
	case 8:
		m.importMessage(room)
	case 9:
		m.edit(earlier, pooltest.Pick(m.random, m.people))
	case 10:
		m.replyTo(earlier, m.writerOf(earlier.room))
	case 11:
		path := pooltest.Pick(m.random, []string{"pins/%d", "posts/%d/reactions/👍"})
		m.inBrowser(m.writerOf(earlier.room), "PUT /rooms/%s/"+path, earlier.room.id, earlier.id)
	case 12:
		m.post(m.writerOf(room), room, p)
	default:
		m.post(m.writerOf(room), room, nil)
	}
}

// writerOf returns somebody who can probably post in a room.
func (m *recipientModel) writerOf(room *chatRoom) *person {
	for _, i := range m.random.Perm(len(m.people)) {
		if p := m.people[i]; !p.disabled && !m.isBarred(p, room) && (room.open || room.hasMember(p)) {
			return p
		}
	}
	return m.people[0]
}

func (m *recipientModel) follow(p *person, room *chatRoom, follows bool) {
	if m.inBrowser(p, `PUT /rooms/%s/follow {"follow":%t}`, room.id, follows).OK() {
		room.followers[p] = follows
	}
}

func (m *recipientModel) openDirect(p, with *person) {
	reply := m.inBrowser(p, `POST /direct {"with":[%q]}`, with.name)
	if !reply.OK() {
		return
	}
	id := pooltest.Decode[struct{ ID string }](m.t, reply).ID
	if !slices.ContainsFunc(m.rooms, func(r *chatRoom) bool { return r.id == id }) {
		room := m.addRoom(id)
		room.direct, room.members[p], room.members[with] = true, true, true
		m.post(p, room, nil)
	}
}

func (m *recipientModel) newMessage(author *person, room *chatRoom) *message {
	word := fmt.Sprintf("word%dx", m.nextSerial())
	msg := &message{word: word, room: room, author: author, couldRead: map[*person]bool{}}
	msg.original, m.byWord[word] = msg, msg
	return msg
}

// post posts a message, and returns nil if the pool refuses it. mentioned may be nil.
func (m *recipientModel) post(author *person, room *chatRoom, mentioned *person) *message {
	return m.submit(m.newMessage(author, room), "POST /rooms/"+room.id+"/posts", mentioned, "")
}

func (m *recipientModel) replyTo(root *message, author *person) {
	fields := fmt.Sprintf(`,"reply_to":%d`, root.id)
	m.submit(m.newMessage(author, root.room), "POST /rooms/"+root.room.id+"/posts", nil, fields)
}

func (m *recipientModel) edit(original *message, mentioned *person) {
	if original.author != nil {
		msg := m.newMessage(original.author, original.room)
		msg.original = original
		m.submit(msg, fmt.Sprintf("PUT /rooms/%s/posts/%d", original.room.id, original.id), mentioned, "")
	}
}

// submit sends a message to a route of the web client. fields are more of its JSON.
func (m *recipientModel) submit(msg *message, route string, mentioned *person, fields string) *message {
	text := "news " + msg.word
	if mentioned != nil {
		text += " for @" + mentioned.name
	}
	if !m.browserOf(msg.author).Do(`%s {"key":"%d","text":%q%s}`, route, m.nextSerial(), text, fields).OK() {
		return nil
	}
	if m.hasBarrier && msg.author.side != 0 {
		msg.room.side = msg.author.side
	}
	m.noteAddressees(msg, mentioned)
	return msg
}

// importMessage imports a message that is older than those of the room.
func (m *recipientModel) importMessage(room *chatRoom) {
	msg, before := m.newMessage(nil, room), m.lastID(room)
	posted := time.Date(2010+m.random.IntN(10), 3, 2, 10, 0, m.nextSerial(), 0, time.UTC)
	m.tryChange("POST /data/import %s", pooltest.ImportFile(
		`{"row":"header","format":"parley-data","version":1,"domain":"old.test","level":"all"}`,
		fmt.Sprintf(`{"row":"message","room":%q,"message_id":%d,"author":"sip:zoe@old.test","posted_at":%q,"text":%q}`,
			room.id, before+1, posted.Format(time.RFC3339), "news "+msg.word),
	))
	if m.lastID(room) > before {
		m.noteAddressees(msg, nil)
	}
}
