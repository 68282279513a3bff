package whole

import (
	"fmt"
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
)

// botOf gets a person a token for all rooms. The client has no token if the pool refuses that.
func (w *world) botOf(p *person) *pooltest.Client {
	client, _ := w.pool.Bot(w.nodeOf(p), p.name, pooltest.Password, "")
	return w.watched(client, p)
}

func postAsBot(w *world) {
	r := w.someRoom()
	author, text := w.somebodyIn(r), w.newWord(messageText, r)
	send := w.as(author, w.botOf(author))
	if reply := send(`POST /rooms/%s/messages {"text":%q}`, r.id, w.textWith(text)); reply.OK() {
		m := w.addMessage(text, r, author, pooltest.Decode[committed](w.t, reply).ID)
		send("PUT /rooms/%s/messages/%d/reactions/%%F0%%9F%%91%%8D", r.id, m.id)
	}
	send("DELETE /token")
}

// uploadFormAsBot uploads a file as curl -F does.
func (w *world) uploadFormAsBot(author *person, room, content string) pooltest.Reply {
	const form = "--b\r\nContent-Disposition: form-data; name=file; filename=report.txt\r\n\r\n%s\r\n--b--\r\n"
	client := w.botOf(author)
	send := w.as(author, client)
	request := fmt.Sprintf("POST /rooms/%s/files "+form, room, content)
	reply := client.Send(request, "Content-Type", "multipart/form-data; boundary=b")
	w.traceOutcome(author, "uploads a form to "+room, reply.OK(), reply)
	send("DELETE /token")
	return reply
}

func readAsBot(w *world, m *message) {
	p := w.somebodyIn(m.room)
	send := w.as(p, w.botOf(p))
	send("GET /rooms/%s/%s", m.room.id,
		pick(w.dice, fmt.Sprint("history?ids=", m.id), fmt.Sprintf("messages/%d/thread", m.id), "pins"))
	send("GET /rooms/%s/members", m.room.id)
	if m.file != nil {
		send("GET /files/%s/%s", m.file.ID, m.file.Name)
	}
	send("DELETE /token")
}

func listenAsBot(w *world) {
	r := w.someRoom()
	p := w.somebodyIn(r)
	client, reply := w.pool.Bot(w.nodeOf(p), p.name, pooltest.Password, r.id)
	w.traceOutcome(p, "a bot listens to "+r.id, reply.OK(), reply)
	if reply.OK() {
		w.listen(p, "a bot's stream", client.Listen(pick(w.dice, "/messages", "/messages?after=0")))
	}
}

// postByWebhook makes a bot account with an incoming webhook, which posts once.
func postByWebhook(w *world) {
	r, name := w.someNamedRoom(), fmt.Sprint("hook", w.step.number)
	created := w.run("bot", "new", name, "--room", r.id, "--webhook", "--json")
	if !created.OK() {
		return
	}
	webhook := pooltest.DecodeLines[struct{ Webhook string }](w.t, created.Stdout)[0].Webhook
	text, before := w.newWord(messageText, r), w.pool.Settle()
	w.rightsChanged()
	path := webhook[strings.Index(webhook, "/hooks/"):]
	reply := w.watched(w.pool.WithToken("", ""), nil).Do(`POST %s {"text":"%s %s"}`, path, commonWord, text)
	w.traceOutcome(name, "posts "+text.text, reply.OK(), reply)
	w.addMessageFromLog(text, nil, before)
	w.run("bot", "token", name, "--force")
	w.run("bot", "rm", name, "--force")
}
