package pooltest

import (
	"os"
	"strings"
	"testing"

	"parley/internal/testutil/binaries"
	"parley/sipfront/siptest"
)

//suite:slow it starts processes
//suite:norace the nodes are processes of their own

func TestMain(m *testing.M) { os.Exit(binaries.Run(m)) }

func TestClientsClockAndCrashes(t *testing.T) {
	p := New(t, Options{})
	admin := p.Admin()
	admin.Must(`POST /users {"user":"ann","password":%q}`, Password)
	admin.Must(`POST /categories {"name":"All","allowed_members":{"set":["*"]}}`)
	created := admin.Must(`POST /rooms {"name":"Hall","category":"All","privacy":"open"}`)
	room := Decode[struct{ ID string }](t, created).ID
	stream := p.SignedIn("ann").Listen("/events?room=" + room)
	device := p.Device(p.Nodes[0], siptest.Options{User: "ann"})
	device.OpenChat()
	device.Join(RoomURI(room))

	before := p.Now()
	p.PassDays(2)
	bot, _ := p.Bot(nil, "ann", Password, room)
	bot.Must(`POST /messages {"text":"two days later"}`)
	if !stream.Await("two days later") || !device.Received.Await("two days later") {
		t.Errorf("the browser has %q, and the SIP client %q", stream.Text(), device.Received.Text())
	}
	if posted := p.Events(1, "kind=posted")[0]; posted.At.Before(before.Add(2 * Day)) {
		t.Errorf("two days after %v, a post has the time %v", before, posted.At)
	}
	p.MustRun("message", "rm", "Hall", "--id", "1", "--remove", "--force")
	p.AwaitErasure()
	if posted := p.Events(1, "kind=posted")[0]; strings.Contains(posted.Line, "two days") {
		t.Errorf("the text is not erased: %s", posted.Line)
	}

	node := p.Nodes[0]
	if err := node.process.Kill(); err != nil {
		t.Fatal(err)
	}
	Until(t, "the report of the crash", func() bool { return node.Crash() != "" })
	node.Kill()
}
