package whole

import (
	"fmt"
	"image"
	"image/png"
	"net/url"
	"strings"
	"time"

	"parley/app/e2e/whole/internal/pooltest"
)

// committed is the answer to a post.
type committed struct{ ID uint64 }

// postIn posts a new text. fields are further fields of the request.
func (w *world) postIn(r *room, author *person, fields string) *message {
	text := w.newWord(messageText, r)
	reply := w.web(author)(`POST /rooms/%s/posts {"key":%q,"text":%q,"alert":%t%s}`,
		r.id, text, w.textWith(text), w.dice.oneIn(8), fields)
	if !reply.OK() {
		return nil
	}
	return w.addMessage(text, r, author, pooltest.Decode[committed](w.t, reply).ID)
}

func post(w *world) {
	r := w.someRoom()
	w.postIn(r, w.somebodyIn(r), "")
}

func reply(w *world, m *message) {
	author := w.somebodyIn(m.room)
	fields := fmt.Sprintf(`,"reply_to":%d,"thread_only":%t`, m.id, w.dice.oneIn(2))
	if posted := w.postIn(m.room, author, fields); posted != nil {
		posted.isReply = true
	}
}

func correct(w *world, m *message) {
	text := w.newWord(messageText, m.room)
	reply := w.web(m.author)(`PUT /rooms/%s/posts/%d {"key":%q,"text":%q}`, m.room.id, m.latest, text, w.textWith(text))
	if reply.OK() {
		w.addVersion(m, text, pooltest.Decode[committed](w.t, reply).ID)
	}
}

func withdraw(w *world, m *message) {
	if w.web(m.author)("DELETE /rooms/%s/posts/%d?key=%d", m.room.id, m.latest, w.step.number).OK() {
		m.withdrawn = true
	}
}

func shareFile(w *world) {
	r := w.someRoom()
	author, content := w.somebodyIn(r), w.newWord(fileContent, r)
	var reply pooltest.Reply
	if w.step.number%3 == 0 { // not by the dice, so that the seeds keep their plans
		reply = w.uploadFormAsBot(author, r.id, content.text)
	} else {
		reply = w.web(author)("POST /rooms/%s/files/%d?name=report.txt&size=%d %s",
			r.id, w.step.number, len(content.text), content)
	}
	if !reply.OK() {
		return
	}
	file := pooltest.Decode[struct{ File *sharedFile }](w.t, reply).File
	if m := w.postIn(r, author, `,"files":[`+toJSON(file)+`]`); m != nil {
		m.file, file.content, content.message = file, content, m
	}
}

func download(w *world, m *message) {
	w.web(w.somebodyIn(m.room))("GET /files/%s/%s", m.file.ID, m.file.Name)
}

func react(w *world, m *message) {
	method, emoji := pick(w.dice, "PUT", "PUT", "PUT", "DELETE"), url.PathEscape(pick(w.dice, "👍", "🎉"))
	w.web(w.somebodyIn(m.room))("%s /rooms/%s/posts/%d/reactions/%s", method, m.room.id, m.id, emoji)
}

func pin(w *world, m *message) {
	w.web(w.somebodyIn(m.room))("%s /rooms/%s/pins/%d", pick(w.dice, "PUT", "PUT", "DELETE"), m.room.id, m.id)
}

func enterOrLeave(w *world) {
	r := w.someRoom()
	w.web(w.somebody())("POST /rooms/%s/%s {}", r.id, pick(w.dice, "enter", "enter", "leave"))
}

func browse(w *world, m *message) {
	path := pick(w.dice, "/rooms/ROOM/history?limit=3", "/rooms/ROOM/history?limit=2&before=ID",
		"/rooms/ROOM/posts?ids=ID", "/rooms/ROOM/posts/ID/thread", "/rooms/ROOM/members", "/mentions", "/threads")
	path = strings.NewReplacer("ROOM", m.room.id, "ID", fmt.Sprint(m.id)).Replace(path)
	w.web(w.somebodyIn(m.room))("GET %s", path)
}

// queryIn returns a query for the messages of a room. The query also has a word of its own.
func (w *world) queryIn(r *room, kind textKind, owner *person) string {
	own := w.newWord(kind, r)
	own.owner = owner
	return fmt.Sprintf("(%s OR %s) in:%q", commonWord, own, r.name)
}

func searchRoom(w *world) {
	r := w.someNamedRoom()
	p := w.somebodyIn(r)
	w.web(p)("GET /messages?text=%s", url.QueryEscape(w.queryIn(r, searchWord, p)))
}

func markRead(w *world, m *message) {
	p := w.somebodyIn(m.room)
	request := pick(w.dice, `PUT /rooms/%s/read {"id":%d}`, `POST /catch-up {"rooms":{"%s":%d}}`,
		`POST /catch-up {"rooms":{"%s":%d},"keep_urgent":true}`)
	w.allowReadingUpTo(p, m)
	reply := w.web(p)(request, m.room.id, m.latest)
	if strings.Contains(request, "catch-up") && reply.OK() && w.dice.oneIn(2) {
		w.web(p)("POST /catch-up/undo %s", reply.Text)
	}
}

// allowReadingUpTo notes that a person asks to mark a room as read up to a message.
func (w *world) allowReadingUpTo(p *person, m *message) {
	for _, earlier := range w.messages {
		if earlier.room == m.room && earlier.id <= m.latest {
			p.mayBeRead[earlier.versions[0]] = true
		}
	}
}

// catchUp is Mark all as read for one room and the person's own topic feeds.
func catchUp(w *world, m *message) {
	p := w.somebodyIn(m.room)
	w.allowReadingUpTo(p, m)
	w.pool.AwaitProjections() // it is refused while the search index is behind
	reply := w.web(p)(`POST /catch-up {"rooms":{%q:%d},"keep_urgent":true,"topic_feeds":{"a":%d,"b":%[3]d}}`,
		m.room.id, m.latest, w.pool.Head())
	if reply.OK() && w.dice.oneIn(2) {
		w.web(p)("POST /catch-up/undo %s", reply.Text)
	}
}

func seeTopicFeed(w *world) {
	id := pick(w.dice, "a", "b", "words", "important")
	w.web(w.somebody())(`POST /me/topic-feeds/%s/seen {"up_to":%d}`, id, w.pool.Head())
}

func markRoom(w *world) {
	r := w.someRoom()
	p := w.somebodyIn(r)
	w.web(p)("PUT /rooms/%s/%s", r.id, pick(w.dice, `mark {"joined":true}`, `mark {"joined":false}`,
		`mark {"favourite":true}`, `mark {"notify":"all"}`, `follow {"follow":true}`, `follow {"follow":false}`))
	p.unread = nil // only the rooms of the person's list have unread messages
}

func followThread(w *world, m *message) {
	w.web(w.somebodyIn(m.room))(`PUT /rooms/%s/posts/%d/thread {"following":%t}`, m.room.id, m.id, !w.dice.oneIn(3))
}

func saveTopicFeed(w *world) {
	r := w.someNamedRoom()
	p, id := w.somebodyIn(r), pick(w.dice, "a", "b")
	query := w.queryIn(r, topicFeedWord, p)
	if w.dice.oneIn(2) {
		query = pick(w.dice, commonWord, commonWord+" has:file", "is:important", "from:"+w.somebody().name)
	}
	// The web client proposes the query as the name.
	saved := w.web(p)(`PUT /me/topic-feeds/%s {"name":%q,"query":%[2]q,"notify":true}`, id, query)
	if saved.OK() && w.dice.oneIn(2) {
		w.web(p)(`POST /me/topic-feeds/%s/seen {"up_to":%d}`, id, w.pool.Head())
	}
}

func reportMessage(w *world, m *message) {
	w.mayBeDelayed = true
	w.web(w.somebodyIn(m.room))(`POST /reports {"room":%q,"message":%d,"reason":"misconduct"}`, m.room.id, m.latest)
}

func setPreferences(w *world, m *message) {
	section := w.newWord(otherText, nil)
	section.owner = w.somebodyIn(m.room)
	send := w.web(section.owner)
	send(`PATCH /me/preferences {"words":[%q],"save":{"room":%q,"message":%d}}`, flaggedTerm, m.room.id, m.id)
	send(`PUT /me/sections/a {"name":%q}`, section)
	send(`PATCH /me/sections/a {"add":[%q]}`, m.room.id)
}

func setReminder(w *world, m *message) {
	send, at := w.web(w.somebodyIn(m.room)), w.pool.Now().Add(time.Hour).Format(time.RFC3339)
	send(`PATCH /me/preferences {"remind":{"room":%q,"message":%d,"at":%q}}`, m.room.id, m.id, at)
	if w.dice.oneIn(3) {
		send(`PATCH /me/preferences {%q:{"room":%q,"message":%d}}`, pick(w.dice, "unremind", "unsave"), m.room.id, m.id)
	}
}

// picture returns the bytes of a PNG file.
func (w *world) picture() string {
	var file strings.Builder
	if err := png.Encode(&file, image.NewGray(image.Rect(0, 0, 64, 64))); err != nil {
		w.t.Fatal(err)
	}
	return file.String()
}

func changeProfile(w *world) {
	p := w.somebody()
	w.web(p)(`PATCH /me/profile {"status":%q}`, w.newWord(otherText, nil))
	w.web(p)(`PUT /me/presence {"away":%t}`, w.dice.oneIn(2))
	reply := p.browser.Send("PUT /me/picture "+w.picture(), "Content-Type", "image/png")
	w.traceOutcome(p, "PUT /me/picture", reply.OK(), reply)
}

func signOut(w *world) {
	p := w.somebody()
	w.web(p)("DELETE /session")
	p.browser = nil
}

func writeDirectly(w *world) {
	author := w.somebody()
	partners := []string{w.somebodyElse(author).name}
	if third := w.somebodyElse(author); w.dice.oneIn(4) {
		partners = append(partners, third.name)
	}
	w.writeTo(author, partners...)
}

func writeNote(w *world) { w.writeTo(w.somebody()) }

// writeTo posts in a direct conversation. Without partners, that is the author's notes.
func (w *world) writeTo(author *person, partners ...string) {
	if reply := w.web(author)(`POST /direct {"with":%s,"notes":%t}`, toJSON(partners), len(partners) == 0); reply.OK() {
		w.pool.Settle()
		w.rightsChanged()
		w.postIn(w.roomWithID(pooltest.Decode[struct{ ID string }](w.t, reply).ID), author, "")
	}
}

func createOwnRoom(w *world) {
	creator, name, privacy := w.somebody(), w.newWord(roomName, nil), pick(w.dice, "open", "secret")
	reply := w.web(creator)(`POST /rooms {"name":"Room %s","category":%q,"privacy":%q}`,
		name, pick(w.dice, w.categories...), privacy)
	if reply.OK() {
		w.addRoom(pooltest.Decode[struct{ ID string }](w.t, reply).ID, name, privacy, creator)
	}
}

func manageRoom(w *world) {
	r := w.someNamedRoom()
	p := r.manager
	if p.browser == nil || w.dice.oneIn(4) {
		p = w.somebodyIn(r)
	}
	send, colleague := w.web(p), pick(w.dice, w.present()...)
	send(`PATCH /rooms/%s {"topic":%q}`, r.id, w.newWord(otherText, r))
	send(`PUT /rooms/%s/mark {"joined":true}`, r.id)
	send(`POST /rooms/%s/members {"people":[%q]}`, r.id, colleague.name)
	w.aside(func() { send(`PATCH /rooms/%s {"category":%q}`, r.id, pick(w.dice, w.categories...)) })
}
