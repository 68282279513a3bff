package realclient

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// sender is a program in which somebody writes. It need not wait for the server's answer.
type sender interface {
	post(c conversation, text string)
}

// richSender can send more than texts. It has posted message.text before the methods that need it.
type richSender interface {
	postImportant(m message)
	postStory(m message, title string)
	postFile(m message, name, content string)
	reply(m message)
	edit(m message)
	withdraw(m message)
	react(m message, emoji string, add bool)
	pin(m message, add bool)
}

// webSender uses the keyboard and the mouse.
type webSender struct{ *page }

func (w *webSender) visit(c conversation) {
	if w.current == c.id() {
		return
	}
	if c.place == inDirect || c.place == inGroup {
		w.beginConversation(c.users()...)
		w.find(`/html[not(//dialog[@open])]`)
		w.current = ""
	}
	w.open(c.id())
}

func (w *webSender) post(c conversation, text string) {
	w.visit(c)
	w.submit(text)
}

func (w *webSender) submit(text string) {
	w.paste(text)
	w.enter(messageBox, controlKey+enterKey)
}

func (w *webSender) add(item string) {
	w.click(`//button[@aria-label="Add to the message"]`)
	w.choose(item)
}

func (w *webSender) postImportant(m message) {
	w.add("High importance")
	w.submit(m.text)
}

func (w *webSender) postStory(m message, title string) {
	w.add("Write a story")
	w.enter(`//input[@aria-label="Title of the story"]`, title)
	w.submit(m.text)
}

func (w *webSender) postFile(m message, name, content string) {
	dir := w.t.TempDir()
	write(w.t, dir, name, content)
	w.enter(`//input[@type="file"]`, filepath.Join(dir, name))
	w.find(`//form//*[@aria-label="Files"]/li`)
	w.submit(m.text)
}

func (w *webSender) reply(m message) {
	w.press(m.text, "Reply")
	if m.conversation.place != inRoom {
		w.submit(m.new)
		return
	}
	w.enter(`//textarea[@aria-label="Reply in the thread"]`, m.new+enterKey)
	w.click(`//aside/header/button[@aria-label="Close"]`)
}

func (w *webSender) edit(m message) {
	w.press(m.text, "Edit")
	w.enter(messageBox, selectAllKey+m.new+enterKey)
}

func (w *webSender) withdraw(m message) {
	w.press(m.text, "Delete")
	w.click(dialog + `//footer/button[.="Delete"]`)
}

func (w *webSender) react(m message, emoji string, add bool) {
	w.find(fmt.Sprintf(`%s//button[@aria-label="%s"][@aria-pressed="%t"]`, sent(m.text), emoji, !add))
	w.press(m.text, emoji)
}

func (w *webSender) pin(m message, add bool) {
	item := "Pin"
	if !add {
		item = "Unpin"
		w.find(sent(m.text) + `/small[.="Pinned"]`)
	}
	w.press(m.text, "More actions")
	w.choose(item)
}

// invite creates a room that has the readers as members.
func (w *webSender) invite(m message) {
	w.click(`//button[.="Create room"]`)
	w.enter(field("Name"), m.name)
	for _, r := range m.readers {
		w.enter(`//input[@aria-label="Add to members"]`, r.user+enterKey)
		w.find(`//fieldset[legend="Members"]//li[.="` + r.name + `"]`)
	}
	w.click(dialog + `//button[.="Create"]`)
	w.find(`//h1[.="` + m.name + `"]`)
	w.current = ""
}

// botSender uses the bot API.
type botSender struct {
	t      *testing.T
	api    *tab // of the bot's user
	user   string
	tokens map[string]string // by room
	ids    map[string]uint64 // of its messages, by text
}

// botAnswer has the fields of all answers.
type botAnswer struct {
	Token string
	ID    uint64
	File  json.RawMessage
}

// send sends a request. Without a token, it sends the user's password.
func (b *botSender) send(token, method, path, body string) (answer botAnswer) {
	b.t.Helper()
	r, err := http.NewRequestWithContext(b.t.Context(), method, b.api.url+"/bots/v1"+path, strings.NewReader(body))
	check(b.t, err)
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Idempotency-Key", rand.Text())
	r.Header.Set("Authorization", "Bearer "+token)
	if token == "" {
		r.SetBasicAuth(b.user, secret)
	}
	resp, err := b.api.client.Transport.RoundTrip(r)
	check(b.t, err)
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	check(b.t, err)
	if resp.StatusCode >= 300 {
		b.t.Fatalf("%s %s: %s: %s", method, path, resp.Status, text)
	}
	if len(text) > 0 {
		check(b.t, json.Unmarshal(text, &answer))
	}
	return answer
}

func (b *botSender) ask(c conversation, method, path, body string) botAnswer {
	b.t.Helper()
	if b.tokens[c.id()] == "" {
		b.tokens[c.id()] = b.send("", "POST", "/rooms/"+c.id()+"/token", "").Token
	}
	return b.send(b.tokens[c.id()], method, path, body)
}

// postWith posts a text with further fields of the JSON object.
func (b *botSender) postWith(c conversation, text, fields string) {
	b.ids[text] = b.ask(c, "POST", "/messages", fmt.Sprintf(`{"text":%q%s}`, text, fields)).ID
}

func (b *botSender) post(c conversation, text string) { b.postWith(c, text, "") }
func (b *botSender) postImportant(m message)          { b.postWith(m.conversation, m.text, `,"alert":true`) }

func (b *botSender) postStory(m message, title string) {
	b.postWith(m.conversation, m.text, fmt.Sprintf(`,"story":true,"title":%q`, title))
}

func (b *botSender) postFile(m message, name, content string) {
	file := b.ask(m.conversation, "POST", "/files?name="+name, content).File
	b.postWith(m.conversation, m.text, fmt.Sprintf(`,"files":[%s]`, file))
}

func (b *botSender) reply(m message) {
	b.postWith(m.conversation, m.new, fmt.Sprint(`,"thread_only":true,"reply_to":`, b.ids[m.text]))
}

func (b *botSender) edit(m message) {
	b.ask(m.conversation, "PUT", fmt.Sprint("/messages/", b.ids[m.text]), fmt.Sprintf(`{"text":%q}`, m.new))
}

func (b *botSender) withdraw(m message) {
	b.ask(m.conversation, "DELETE", fmt.Sprint("/messages/", b.ids[m.text]), "")
}

func putOrDelete(put bool) string {
	if put {
		return "PUT"
	}
	return "DELETE"
}

func (b *botSender) react(m message, emoji string, add bool) {
	path := fmt.Sprintf("/messages/%d/reactions/%s", b.ids[m.text], url.PathEscape(emoji))
	b.ask(m.conversation, putOrDelete(add), path, "")
}

func (b *botSender) pin(m message, add bool) {
	b.ask(m.conversation, putOrDelete(add), fmt.Sprint("/pins/", b.ids[m.text]), "")
}

// pidginSender writes in the window of a room, and otherwise sends instant messages.
type pidginSender struct {
	*Client
	joined map[string]bool
}

func (p *pidginSender) post(c conversation, text string) {
	if c.place == inDirect || c.place == inGroup {
		p.writeTo(c.address(), text)
		return
	}
	uri := "ma-chan://contoso.test/" + c.id()
	if !p.joined[uri] {
		p.rooms()
		p.Join(uri)
		p.joined[uri] = true
	}
	p.Send("use "+uri, "say "+text)
}

func (p *pidginSender) writeTo(address, text string) { p.Send("im " + address + " " + text) }

// baresipSender writes to its current contact.
type baresipSender struct {
	*peer
	control  int
	contacts []string
	current  int
}

func (b *baresipSender) post(c conversation, text string) { b.writeTo(c.address(), text) }

func (b *baresipSender) writeTo(address, text string) {
	contact := slices.Index(b.contacts, address)
	if contact < 0 {
		b.t.Fatalf("baresip has no contact %s", address)
	}
	for ; b.current < contact; b.current++ {
		baresipDoes(b.t, b.control, "contact_next", "")
	}
	for ; b.current > contact; b.current-- {
		baresipDoes(b.t, b.control, "contact_prev", "")
	}
	baresipDoes(b.t, b.control, "message", text)
}

type linphoneSender struct{ *peer }

func (l *linphoneSender) post(c conversation, text string) { l.writeTo(c.address(), text) }
func (l *linphoneSender) writeTo(address, text string)     { l.write("chat " + address + " " + text) }
