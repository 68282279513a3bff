package node

import (
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"time"

	"parley/app/internal/config"
	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/browser"
)

// textPool is a pool without feeds that erases quickly. Alice manages a room in which Bob is a member.
type textPool struct {
	*scene
	alice, bob http.CookieJar
	room       string // its path in both APIs
}

func newTextPool(t *testing.T, nodes int) *textPool {
	h := &doorHouse{https: map[*Node]*http.Transport{}, boss: rand.Text()}
	h.trio = configurePool(t, nodes, slog.New(slog.DiscardHandler), func(c *config.Config) {
		c.Retention.Every = time.Second
	})
	h.timing = &timing{clock: machineClock, eraseGather: 50 * time.Millisecond}
	h.start()
	for _, n := range h.nodes {
		trust := n.identity.PeerClient(n.cfg.Node).Clone()
		trust.Certificates, trust.GetClientCertificate = nil, nil
		h.https[n] = &http.Transport{TLSClientConfig: trust}
		t.Cleanup(h.https[n].CloseIdleConnections)
	}
	p := &textPool{scene: &scene{doorHouse: h, t: t, names: map[string]string{}}}
	officer, err := roles.Of(string(roles.Administrator), string(roles.ComplianceOfficer))
	if err != nil {
		t.Fatal(err)
	}
	sum := sha256.Sum256([]byte(h.boss))
	issue := &chat.IssueToken{Admin: "admin:boss", SHA256: sum[:], Roles: officer}
	p.do(chat.Origin{By: "admin:test", Trusted: true}, issue)
	p.admin(`POST /categories {"name":"Texts","file_upload":true,"allowed_members":{"set":["*"]},` +
		`"creators":{"set":["alice"]}}`)
	var room struct{ ID event.RoomID }
	p.decode(p.admin(`POST /rooms {"name":"Desk","category":"Texts","managers":{"set":["alice"]},`+
		`"members":{"set":["alice","bob"]}}`), &room)
	p.room, p.names["{room}"] = "/rooms/"+string(room.ID), string(room.ID)
	for _, user := range []string{"alice", "bob"} {
		p.admin(`PATCH /users/%s {"password":%q}`, user, firstPassword)
	}
	p.alice, p.bob = p.mustSignIn("alice"), p.mustSignIn("bob")
	return p
}

func (p *textPool) do(origin chat.Origin, c chat.Command) {
	out, err := p.nodes[0].Do(p.t.Context(), chat.Request{Origin: origin, Command: c})
	if err != nil {
		p.t.Fatalf("%T: %v", c, err)
	}
	p.await(p.t, out.Offset)
}

// admin sends "METHOD PATH BODY" to the admin API.
func (p *textPool) admin(format string, args ...any) reply {
	return p.must(fmt.Sprintf(format, args...))
}

// headerOf returns a header of the admin API's answer, one value a line.
func (p *textPool) headerOf(path, name string) string {
	answer := p.send(p.nodes[0], nil, p.boss, "GET", adminapi.Prefix+path, "")
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		p.t.Fatalf("%s: %s", path, answer.Status)
	}
	return strings.Join(answer.Header.Values(name), "\n")
}

// as sends "METHOD PATH BODY" as the web client does, and waits for the user's rate limit.
func (p *textPool) as(user http.CookieJar, format string, args ...any) (answer reply) {
	method, path, body := split(fmt.Sprintf(format, args...))
	until(p.t, "the rate limit", func() bool {
		answer = p.request(p.nodes[0], user, "", method, browser.Prefix+path, body)
		return answer.status != http.StatusTooManyRequests
	})
	if answer.status >= http.StatusMultipleChoices {
		p.t.Fatalf("%s %s: %v", method, path, answer)
	}
	p.await(p.t, p.head())
	return answer
}

func (p *textPool) asAlice(format string, args ...any) reply { return p.as(p.alice, format, args...) }

func (p *textPool) post(user http.CookieJar, text string, files ...string) (id uint64) {
	var posted browser.Committed
	const request = `POST %s/posts {"key":%q,"text":%q,"files":[%s]}`
	p.decode(p.as(user, request, p.room, rand.Text(), text, strings.Join(files, ",")), &posted)
	return posted.ID
}

// upload stores a file of Alice that contains its name, and returns it as a post has it.
func (p *textPool) upload(name string) string {
	var stored browser.Upload
	p.decode(p.asAlice("POST %s/files/%s?name=%s&size=%d %[3]s", p.room, rand.Text(), name, len(name)), &stored)
	return fmt.Sprintf(`{"id":%q,"name":%q}`, stored.File.ID, name)
}

// awaitSearchIndex waits until the first node can find all messages.
func (p *textPool) awaitSearchIndex() {
	if err := p.nodes[0].views.Search.WaitFor(p.t.Context(), p.head()); err != nil {
		p.t.Fatal(err)
	}
}
