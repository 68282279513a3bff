package realbrowser

import (
	"fmt"
	"slices"
	"strings"
)

// This file has the steps of readModel for folded threads, idle time and a slow network.

// threadOf returns the path of the thread of a room's first message.
func threadOf(room string) string { return "/rooms/" + room + "/posts/1/thread" }

func (m *readModel) postFolded(room string, replies int) {
	for range replies {
		text := fmt.Sprintf("%s reply %d", m.names[room], len(m.folded[room]))
		fields := map[string]any{"key": text, "text": text, "reply_to": 1, "thread_only": true}
		var posted struct{ ID int }
		m.bob("POST", "/rooms/"+room+"/posts", fields, &posted)
		m.folded[room] = append(m.folded[room], posted.ID)
	}
}

// readReplies returns the folded replies that the server takes as read by Alice.
func (m *readModel) readReplies(room string) []int {
	var thread struct{ Followed struct{ From int } }
	m.alice("GET", threadOf(room), nil, &thread)
	from := thread.Followed.From
	return slices.DeleteFunc(slices.Clone(m.folded[room]), func(id int) bool { return from != 0 && id >= from })
}

// newReplies must not move the room.
func (m *readModel) newReplies(d *modelDevice, before screen) {
	m.postFolded(d.room, 15)
	m.awaitPosts()
	d.keepsPlace(before)
}

// visitThread opens the followed thread from the list of threads, and reads a part of it.
func (m *readModel) visitThread(d *modelDevice, _ screen) {
	d.activate(threadsLink)
	d.activate(fmt.Sprintf(`//ul[@class="threads"]//a[@data-room=%q][@data-thread="1"]`, d.room))
	d.find(threadPanel + `//article[2]`)
	d.atRest()
	d.run(nil, `const list = document.querySelector(".thread > .messages");
		list.scrollTop += arguments[0] * list.clientHeight`, 0.3+0.6*m.random.Float64())
	d.atRest()
	d.activate(closePanel)
	d.showing(d.room)
}

// reply answers a message on the screen in its thread. The room stays where it is, and does not show the answer.
func (m *readModel) reply(d *modelDevice, before screen) {
	text := fmt.Sprint("answer ", m.random.Uint32())
	d.activate(numbered(before.first().ID) + openThreadButton)
	d.enter(threadBox, text)
	d.activate(threadPanel + send)
	d.lacks(`//article[@aria-busy="true"]`)
	d.atRest()
	d.activate(closePanel)
	d.keepsPlace(before)
	d.lacks(article(text))
}

// writeEarly types at once after choosing the other room. The text may stay a draft, but must not go to the old room.
func (m *readModel) writeEarly(d *modelDevice, _ screen) {
	left, text := d.room, fmt.Sprint("early ", m.random.Uint32())
	d.room = m.otherRoom(d)
	d.activate(m.link(d.room))
	d.press(text + enterKey)
	d.showing(d.room)
	_, number, _ := strings.Cut(text, " ")
	if slices.ContainsFunc(m.textsIn(left), func(posted string) bool { return strings.Contains(posted, number) }) {
		d.t.Fatalf("%q was posted to the room that Alice had left", text)
	}
}

// idle lets Bob write while Alice is at neither device. Nothing becomes read, although one of them shows it.
func (m *readModel) idle(d *modelDevice, _ screen) {
	room := m.room(fmt.Sprint("quiet ", len(m.names)), 1)
	m.alice("PUT", threadOf(room), map[string]bool{"following": true}, &struct{}{})
	d.activate(m.link(room))
	d.showing(room)
	d.activate(numbered(1) + openThreadButton)
	d.find(threadBox)
	d.atRest()
	devices := []*browser{m.laptop, m.phone}
	for _, b := range devices {
		b.run(nil, `window.realNow = Date.now; Date.now = () => realNow() + 6 * 60_000`)
	}
	id := m.post(room)
	m.postFolded(room, 1)
	d.find(threadPanel + `//article[2]`)
	d.activate(closePanel)
	d.showingMessage(room, id)
	m.enter(d, d.room) // who leaves a room tells the server at once what is read
	if marker := m.readMarker(room); marker >= id || len(m.readReplies(room)) > 0 {
		d.t.Fatalf("while Alice was away, message %d or the reply after it became read (marker %d)", id, marker)
	}
	for _, b := range devices {
		b.run(nil, `Date.now = realNow`)
		b.press(shiftKey)
	}
}
