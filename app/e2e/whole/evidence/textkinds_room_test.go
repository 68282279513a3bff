package evidence

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/admin/adminapi"
	"parley/webfront/browser"
)

// A textRoom is the room Desk, in which the tests of kinds of text write. Alice manages it, and Bob is a member.
type textRoom struct {
	t    *testing.T
	pool *pooltest.Pool
	id   string
	path string // in both APIs

	officer    *pooltest.Client // admin:boss, who is an administrator too
	alice, bob *pooltest.Client
}

func newTextRoom(t *testing.T, nodes int) *textRoom {
	pool := pooltest.New(t, pooltest.Options{Nodes: nodes, Demo: true, Config: quickErasure})
	officer := pool.NewAdmin("admin:boss", "administrator", "compliance-officer")
	officer.Must(`POST /categories {"name":"Texts","file_upload":true,"allowed_members":{"set":["*"]},` +
		`"creators":{"set":["alice"]}}`)
	created := officer.Must(`POST /rooms {"name":"Desk","category":"Texts","managers":{"set":["alice"]},` +
		`"members":{"set":["alice","bob"]}}`)
	id := pooltest.Decode[struct{ ID string }](t, created).ID
	for _, user := range []string{"alice", "bob"} {
		officer.Must(`PATCH /users/%s {"password":%q}`, user, pooltest.Password)
	}
	return &textRoom{
		t: t, pool: pool, id: id, path: "/rooms/" + id,
		officer: officer, alice: pool.SignedIn("alice"), bob: pool.SignedIn("bob"),
	}
}

// as is Client.Must for a user, whose rate limit it waits for.
func (r *textRoom) as(user *pooltest.Client, format string, args ...any) (reply pooltest.Reply) {
	r.t.Helper()
	request := fmt.Sprintf(format, args...)
	pooltest.Until(r.t, "the rate limit", func() bool {
		reply = user.Send(request)
		return reply.Status != http.StatusTooManyRequests
	})
	if !reply.OK() {
		r.t.Fatalf("%s: %v", request, reply)
	}
	return reply
}

func (r *textRoom) asAlice(format string, args ...any) pooltest.Reply {
	r.t.Helper()
	return r.as(r.alice, format, args...)
}

func (r *textRoom) post(user *pooltest.Client, text string, files ...string) (id uint64) {
	const request = `POST %s/posts {"key":%q,"text":%q,"files":[%s]}`
	posted := r.as(user, request, r.path, rand.Text(), text, strings.Join(files, ","))
	return pooltest.Decode[browser.Committed](r.t, posted).ID
}

// upload stores a file of Alice that contains its name, and returns it as a post has it.
func (r *textRoom) upload(name string) string {
	stored := r.asAlice("POST %s/files/%s?name=%s&size=%d %[3]s", r.path, rand.Text(), name, len(name))
	return fmt.Sprintf(`{"id":%q,"name":%q}`, pooltest.Decode[browser.Upload](r.t, stored).File.ID, name)
}

// warningsOf returns the warnings in an answer of the admin API, one a line.
func warningsOf(reply pooltest.Reply) string {
	return strings.Join(reply.Header.Values(adminapi.WarningHeader), "\n")
}
