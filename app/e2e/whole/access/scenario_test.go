package access

import (
	"bytes"
	"cmp"
	"fmt"
	"image"
	"image/png"
	"maps"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"parley/app/e2e/whole/internal/pooltest"
)

// The fields of a room that let the user in.
const (
	closedRoom  = `"members":{"add":["{user}","{writer}"]}`
	openRoom    = `"privacy":"open","members":{"add":["{writer}"]}`
	managedRoom = closedRoom + `,"managers":{"add":["{user}"]}`
)

const (
	createUser  = `POST /users {"user":"{user}","password":"{password}"}`
	makeAuditor = `PATCH /admins/{user}@{domain} {"roles":{"set":["auditor"]}}`
)

// A scenario is a room in a category of its own, a writer who fills it with markers, and a user who asks for them. The
// user is an auditor too. Requests have placeholders in braces, such as {room}, for the values of their scenario.
type scenario struct {
	*fixture
	t    *testing.T
	pool *pooltest.Pool // the fixture's, for t

	name    string // of the room, and of the user
	room    string // its GUID
	start   uint64 // the end of the audit log before the scenario
	values  map[string]string
	planted map[string]*marker // by what contains them, such as aFile
	writer  *pooltest.Client
	proxy   *pooltest.Proxy // nil until a client needs it

	isUndisturbed bool // nothing happens to the nodes, so only a busy machine excuses status 503

	readings map[uint64]bool // offsets of the events that say that the room's markers were read
}

// newScenario creates a room with a message, its correction and two files. access is closedRoom or one like it.
func (f *fixture) newScenario(t *testing.T, name, access string) *scenario {
	t.Helper()
	s := &scenario{
		fixture: f, t: t, pool: f.pool.For(t), name: name,
		planted: map[string]*marker{}, readings: map[uint64]bool{},
	}
	s.start = s.pool.Head()
	s.values = map[string]string{
		"name": name, "user": name, "writer": name + "writer", "rival": name + "rival",
		"category": name + "category", "group": name + "group", "rivals": name + "rivals",
		"feed": "archive", "domain": pooltest.Domain, "password": pooltest.Password,
		"start": fmt.Sprint(s.start),
		"began": timestamp(time.Now()), "tomorrow": timestamp(time.Now().Add(pooltest.Day)),
	}
	if f.archive != nil {
		s.planted[anArchivedMessage] = f.archive.planted[anArchivedMessage]
		s.set("proven", f.archive.fill("{proven}"))
	}

	s.setRoom(s.idOf(s.must(
		createUser,
		makeAuditor,
		`POST /users {"user":"{writer}","display_name":"Writer","password":"{password}"}`,
		`POST /groups {"name":"{group}","members":{"add":["{user}"]}}`,
		`POST /categories {"name":"{category}","file_upload":true,"direct_conversations":true,`+
			`"allowed_members":{"add":["{user}","{writer}","{group}"]},"creators":{"add":["{user}"]}}`,
		`POST /rooms {"name":"{name}","category":"{category}",`+access+`}`,
	)))
	s.writer = s.pool.SignedIn(s.fill("{writer}"))

	var picture bytes.Buffer
	if err := png.Encode(&picture, image.NewGray(image.Rect(0, 0, 2, 2))); err != nil {
		t.Fatal(err)
	}
	s.post("first")
	file := s.upload(aFile, "a.txt", fileBeginning)
	s.planted[aMessage] = s.postFiles(aMessage, file, s.upload(aPicture, "a.png", picture.String()))
	s.planted[aCorrection] = s.correct(aCorrection, 1)
	s.set("posted", s.planted[aCorrection].offset)
	s.set("then", timestamp(time.Now()))
	return s
}

func timestamp(at time.Time) string { return at.UTC().Format(time.RFC3339Nano) }

// set gives a placeholder a value.
func (s *scenario) set(name string, value any) { s.values[name] = fmt.Sprint(value) }

var placeholder = regexp.MustCompile(`\{[a-z_]+\}`)

// fill replaces the placeholders that have a value.
func (s *scenario) fill(text string) string {
	return placeholder.ReplaceAllStringFunc(text, func(found string) string {
		return cmp.Or(s.values[strings.Trim(found, "{}")], found)
	})
}

func (s *scenario) setRoom(room string) {
	s.room = room
	s.set("room", room)
}

// inRoom returns a copy of the scenario that is about another room.
func (s *scenario) inRoom(room string) *scenario {
	other := *s
	other.values = maps.Clone(s.values)
	other.setRoom(room)
	return &other
}

func (s *scenario) roomURI() string     { return pooltest.RoomURI(s.room) }
func (s *scenario) roomAddress() string { return pooltest.RoomAddress(s.room) }

// categoryURI returns how a chat client names the scenario's category.
func (s *scenario) categoryURI() string {
	return "ma-cat://" + pooltest.Domain + "/" + s.idOf(s.try("GET /categories/{category}"))
}

// idOf returns the GUID of the room or category in an answer.
func (s *scenario) idOf(reply pooltest.Reply) string {
	s.t.Helper()
	return pooltest.Decode[struct{ ID string }](s.t, reply).ID
}

// try sends a request to the admin API.
func (s *scenario) try(request string) pooltest.Reply {
	admin := s.officer
	if _, path, _ := pooltest.SplitRequest(request); strings.HasSuffix(path, "/approve") {
		admin = s.approver
	}
	return s.watched(admin).Send(s.fill(request))
}

// must sends requests to the admin API, waits until all nodes know the changes, and returns the last answer.
func (s *scenario) must(requests ...string) (reply pooltest.Reply) {
	s.t.Helper()
	for _, request := range requests {
		reply = s.try(request)
		if !reply.OK() {
			s.t.Fatalf("%s: %v", s.fill(request), reply)
		}
	}
	s.pool.Settle()
	return reply
}

// asWriter sends a request from the writer's browser, which must succeed.
func (s *scenario) asWriter(request string) pooltest.Reply {
	s.t.Helper()
	return s.writer.Must("%s", s.fill(request))
}

// roomState is what an administrator is told of a room.
type roomState struct {
	Disabled, Frozen bool
	LastMessage      uint64 `json:"last_message_id"`
	removed          bool
}

func (s *scenario) roomState() roomState {
	s.t.Helper()
	reply := s.try("GET /rooms/{room}")
	if reply.Status == http.StatusNotFound {
		return roomState{removed: true}
	}
	return pooltest.Decode[roomState](s.t, reply)
}

// joinThread lets the user reply to aMessage.
func (s *scenario) joinThread() {
	s.t.Helper()
	browser := s.pool.SignedIn(s.name)
	browser.Do(`PUT /rooms/%s/mark {"joined":true}`, s.room) // as the web client does
	browser.Must(`POST /rooms/%s/posts {"key":"thread%d","text":"a reply","reply_to":%d}`,
		s.room, s.pool.Head(), s.planted[aMessage].id)
	s.pool.Settle()
}
