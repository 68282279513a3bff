package evidence

import (
	"bytes"
	"fmt"
	"slices"
	"time"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/log/event"
	"parley/webfront/transfer"
)

// act lets somebody do one random thing.
func (m *recipientModel) act() {
	p, room := pick(m.random, m.people), pick(m.random, m.rooms)
	earlier := pick(m.random, m.messages).original
	switch m.random.IntN(16) {
	case 0, 1:
		m.connect(p, pick(m.random, clientTypes), room, m.random.IntN(2) == 0)
	case 2:
		m.goOffline(p)
	case 3, 4, 5:
		m.browse(p, room)
	case 6:
		m.follow(p, room, !room.followers[p])
	case 7:
		m.openDirect(p, pick(m.random, m.people))
	case 8:
		m.importMessage(room)
	case 9:
		m.edit(earlier, pick(m.random, m.people))
	case 10:
		m.replyTo(earlier, m.writerOf(earlier.room))
	case 11:
		path := pick(m.random, []string{"pins/%d", "posts/%d/reactions/👍"})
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
	var file bytes.Buffer
	w := transfer.NewWriter(func(line []byte) error {
		_, err := fmt.Fprintf(&file, "%s\n", line)
		return err
	})
	posted := time.Date(2010+m.random.IntN(10), 3, 2, 10, 0, m.nextSerial(), 0, time.UTC)
	row := transfer.Message{
		Room: event.RoomID(room.id), MessageID: before + 1, Author: "sip:zoe@old.test",
		PostedAt: posted.Format(time.RFC3339), Text: "news " + msg.word,
	}
	must(m.t, w.Put(&transfer.Header{Domain: "old.test", Level: transfer.All}), w.Put(&row), w.End())
	m.tryChange("POST /data/import %s", &file)
	if m.lastID(room) > before {
		m.noteAddressees(msg, nil)
	}
}
