package containment

import (
	"crypto/rand"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/base/panics"
	"parley/internal/testutil/suite"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

//suite:slow it builds the program again, and starts processes
//suite:norace the nodes are processes of their own
//suite:cost long=240

func TestPlantedPanics(t *testing.T) {
	suite.Long(t)
	pool := pooltest.New(t, pooltest.Options{Nodes: 3, Program: buildWithBugs(t), ExpectsPanics: true})
	admin := pool.Admin()
	admin.Must(`POST /users {"user":"ann","password":%q}`, pooltest.Password)
	admin.Must(`POST /categories {"name":"All","allowed_members":{"set":["*"]},"chat_history":true}`)
	created := admin.Must(`POST /rooms {"name":"Hall","category":"All","privacy":"open"}`)
	room := pooltest.Decode[struct{ ID string }](t, created).ID
	pool.Settle()
	browser := pool.SignedIn("ann")

	for _, c := range []struct {
		name string
		run  func(*trial)
	}{
		{"request", (*trial).request},
		{"goroutine of a request", (*trial).goroutineOfRequest},
		{"job", (*trial).job},
		{"SIP request", (*trial).sipRequest},
		{"read of a SIP command", (*trial).sipRead},
		{"reply to a SIP command", (*trial).sipReply},
		{"feed", (*trial).feed},
		{"fold below a request", (*trial).foldBelowRequest},
		{"lock of the hub", (*trial).lockOfHub},
		{"lock without defer", (*trial).lockWithoutDefer},
	} {
		t.Run(c.name, func(t *testing.T) {
			tr := &trial{T: t, pool: pool.For(t), room: room, browser: browser}
			c.run(tr)
			tr.chatGoesOn()
			for _, node := range pool.Nodes {
				if strings.Contains(node.ServerLog(), secret) {
					t.Errorf("the server log of %s has the user's text", node.ID)
				}
			}
		})
	}
}

// A trial is the test of one bug.
type trial struct {
	*testing.T
	pool    *pooltest.Pool
	room    string
	browser *pooltest.Client
}

func (t *trial) post(node *pooltest.Node, text string) {
	t.Helper()
	bot, _ := t.pool.Bot(node, "ann", pooltest.Password, t.room)
	bot.Must(`POST /messages {"text":%q}`, text)
}

func (t *trial) joinedDevice(node *pooltest.Node) *pooltest.Device {
	t.Helper()
	device := t.pool.Device(node, siptest.Options{User: "ann"})
	device.OpenChat()
	device.Join(pooltest.RoomURI(t.room))
	if device.Err() != nil {
		t.Fatal(device.Err())
	}
	return device
}

// chatGoesOn posts on each node, for a SIP client on the next one.
func (t *trial) chatGoesOn() {
	t.Helper()
	if running := len(t.pool.Running()); running != len(t.pool.Nodes) {
		t.Fatalf("only %d nodes run", running)
	}
	for i, node := range t.pool.Nodes {
		device, text := t.joinedDevice(t.pool.Nodes[(i+1)%len(t.pool.Nodes)]), rand.Text()
		t.post(node, text)
		if !device.Received.Await(text) {
			t.Fatalf("a post on %s has not arrived", node.ID)
		}
	}
}

// wantReport waits until doctor and `pool status` name a place, and checks the node's metric and server log.
func (t *trial) wantReport(node *pooltest.Node, place panics.Place, function string) {
	t.Helper()
	for _, command := range [][]string{{"doctor"}, {"pool", "status"}} {
		var output string
		warning := regexp.MustCompile(node.ID + `[n\d, ]*: panics: .*` + place.String() + ` \(count`)
		pooltest.Until(t, command[0]+" to name "+place.String(), func() bool {
			result := t.pool.Run(command...)
			output = result.Stdout + result.Stderr
			return warning.MatchString(output)
		})
		if strings.Contains(output, secret) {
			t.Errorf("%s shows the user's text", command[0])
		}
	}
	if node.Metric(`parley_panics_total{place="`+string(place.Kind)) == 0 {
		t.Errorf("%s has not counted the panic", node.ID)
	}
	hasStack := func(line string) bool {
		return strings.Contains(line, panics.LogMessage) && strings.Contains(line, function) &&
			strings.Contains(line, "planted.go:")
	}
	if !slices.ContainsFunc(strings.Split(node.ServerLog(), "\n"), hasStack) {
		t.Errorf("the server log of %s has no stack with %s", node.ID, function)
	}
}

func (t *trial) wantInternalError(reply pooltest.Reply) {
	t.Helper()
	if reply.Status != http.StatusInternalServerError || !strings.Contains(reply.Text, `"code":"internal"`) ||
		strings.Contains(reply.Text, secret) {
		t.Fatalf("the answer is %v", reply)
	}
}

func (t *trial) request() {
	node := t.pool.Nodes[0]
	disarm := arm(t.T, "request", "", node)
	for range 100 { // more than the node reads at once
		t.wantInternalError(t.browser.On(node).Do("GET /rooms/%s/history", t.room))
	}
	t.wantReport(node, panics.Place{Kind: panics.Request}, "readHistory")
	if others := t.pool.Nodes[1].Metric("parley_panics_total"); others != 0 {
		t.Errorf("another node has counted %v panics", others)
	}
	disarm()
	t.browser.On(node).Must("GET /rooms/%s/history", t.room)
}

func (t *trial) goroutineOfRequest() {
	node := t.pool.Nodes[1]
	arm(t.T, "goroutine", "", node)
	t.wantInternalError(t.browser.On(node).Do(`POST /me/topic-matches {"matches":[{"room":%q,"message":1}]}`, t.room))
	t.wantReport(node, panics.Place{Kind: panics.Request}, "readInRooms")
}

func (t *trial) job() {
	disarm := arm(t.T, "job", "", t.pool.Nodes...)
	const failing = `parley_job_failing{name="clock-leaps"`
	for _, node := range t.pool.Nodes {
		pooltest.Until(t, "the job to fail", func() bool { return node.Metric(failing) == 1 })
	}
	t.wantReport(t.pool.Nodes[2], panics.Place{Kind: panics.Job, Name: "clock-leaps"}, "RecordClockLeaps")
	t.chatGoesOn()
	disarm()
	pooltest.Until(t, "the job to work again", func() bool { return t.pool.Nodes[2].Metric(failing) == 0 })
}

// wantClosed waits until a device's connection is closed, and its session has left the room.
func (t *trial) wantClosed(device *pooltest.Device, since uint64) {
	t.Helper()
	pooltest.Until(t, "the end of the connection", device.Received.Ended)
	pooltest.Until(t, "the end of the session", func() bool {
		return slices.ContainsFunc(t.pool.Events(since+1, "kind=parted"), func(e pooltest.Event) bool {
			return strings.Contains(e.Line, doomedDevice)
		})
	})
}

const doomedDevice = "d00d00d00d"

func (t *trial) doomedDevice(node *pooltest.Node) *pooltest.Device {
	device := t.pool.Device(node, siptest.Options{User: "ann", Epid: doomedDevice})
	device.OpenChat()
	device.Join(pooltest.RoomURI(t.room))
	return device
}

func (t *trial) sipRequest() {
	node := t.pool.Nodes[0]
	device, bystander, since := t.doomedDevice(node), t.joinedDevice(node), t.pool.Head()
	arm(t.T, "sip", "", node)
	device.Do(siptest.Request{Method: "OPTIONS", URI: pooltest.UserAddress("parley")})
	t.wantClosed(device, since)
	t.wantReport(node, panics.Place{Kind: panics.SIP}, "(*client).options")
	t.post(node, "still connected")
	if !bystander.Received.Await("still connected") {
		t.Error("another connection has ended too")
	}
}

func (t *trial) sipRead() {
	node := t.pool.Nodes[1]
	device, since := t.doomedDevice(node), t.pool.Head()
	arm(t.T, "sip-read", "", node)
	device.History(pooltest.RoomURI(t.room), 5)
	t.wantClosed(device, since)
	t.wantReport(node, panics.Place{Kind: panics.SIP}, "(*Desk).load")
}

func (t *trial) sipReply() {
	node := t.pool.Nodes[2]
	device, since := t.doomedDevice(node), t.pool.Head()
	arm(t.T, "sip-reply", "", node)
	device.Try(xccos.CmdGetAssociations, &xccos.Data{Association: &xccos.Association{Type: "MEMBER"}})
	t.wantClosed(device, since)
	t.wantReport(node, panics.Place{Kind: panics.SIP}, "blocks.Associations")
}

// archived returns the content of all files in a directory.
func archived(dir string) string {
	var all strings.Builder
	files, _ := filepath.Glob(filepath.Join(dir, "[^.]*")) // the pattern is valid
	for _, file := range files {
		content, _ := os.ReadFile(file) // a temporary file may be gone
		all.Write(content)
	}
	return all.String()
}

func (t *trial) feed() {
	const poison = "indigestible"
	vault, other := filepath.Join(t.pool.Dir, "vault"), filepath.Join(t.pool.Dir, "other")
	if err := errors.Join(os.Mkdir(vault, 0o700), os.Mkdir(other, 0o700)); err != nil {
		t.Fatal(err)
	}
	t.pool.MustRun("feed", "set", "vault", "--adapter", "jsonl", "--option", "dir="+vault, "--every", "0")
	t.pool.MustRun("feed", "set", "other", "--adapter", "csv", "--option", "dir="+other, "--every", "0")
	awaitArchived := func(dir, text string) {
		pooltest.Until(t, text+" in "+dir, func() bool { return strings.Contains(archived(dir), text) })
	}
	disarm := arm(t.T, "feed", poison, t.pool.Nodes...)
	t.post(nil, "before the bug")
	awaitArchived(vault, "before the bug")
	t.pool.MustRun("feed", "pause", "vault", "--reason", "so that the next posts are in one batch")
	t.post(nil, "in the same batch")
	t.post(nil, poison+": "+secret)
	t.post(nil, "after the bug")
	t.pool.MustRun("feed", "resume", "vault")

	var owner *pooltest.Node
	awaitFailingOwner := func() {
		pooltest.Until(t, "the feed to fail", func() bool {
			for _, owner = range t.pool.Running() {
				if owner.Metric(`parley_panics_total{place="feed"`) >= 2 {
					return true
				}
			}
			return false
		})
		t.wantReport(owner, panics.Place{Kind: panics.Feed, Name: "vault"}, "jsonl.(*Adapter).Deliver")
		if list := t.pool.Run("feed", "list").String(); !strings.Contains(list, "a panic in parley/compliance/jsonl") {
			t.Errorf("feed list does not show the cause: %s", list)
		}
	}
	awaitFailingOwner()
	owner.Kill()
	awaitFailingOwner() // another node has taken over
	t.pool.Kill()
	t.pool.Start()
	awaitFailingOwner()
	t.chatGoesOn()
	awaitArchived(other, "after the bug")
	t.pool.MustRun("feed", "set", "vault", "--max-events", "1")
	t.pool.MustRun("feed", "cut", "vault", "--max-events", "1")
	awaitArchived(vault, "in the same batch")
	if files := archived(vault); strings.Contains(files, poison) || strings.Contains(files, "after the bug") {
		t.Fatalf("the feed has not stopped: %s", files)
	}

	disarm()
	awaitArchived(vault, "after the bug")
	if count := strings.Count(archived(vault), poison); count != 1 {
		t.Errorf("the archive has the message %d times", count)
	}
	arm(t.T, "feed", poison, t.pool.Nodes...)
	pooltest.Until(t, "a replay that includes the message", func() bool {
		return !t.pool.Run("feed", "replay", "vault", "--out", t.TempDir(), "--server", t.pool.Nodes[0].HTTPS).OK()
	})
	t.wantReport(t.pool.Nodes[0], panics.Place{Kind: panics.Request}, "jsonl.(*Adapter).Deliver")
}

// wantEnd waits until a node has ended itself, and starts it again.
func (t *trial) wantEnd(node *pooltest.Node, reason string, disarm func()) {
	t.Helper()
	pooltest.Until(t, "the end of "+node.ID, func() bool { return !node.Running() })
	if !strings.Contains(node.ServerLog(), "the node ends after "+reason) {
		t.Errorf("%s has ended for another reason than %s", node.ID, reason)
	}
	disarm()
	t.pool.Start()
}

func (t *trial) foldBelowRequest() {
	node := t.pool.Nodes[0]
	disarm := arm(t.T, "fold", "net/http.", node)
	t.Log(t.pool.Run("feed", "replay", "other", "--out", t.TempDir(), "--server", node.HTTPS))
	t.wantEnd(node, "a panic in a fold", disarm)
}

func (t *trial) lockOfHub() {
	node := t.pool.Nodes[1]
	disarm := arm(t.T, "hub", "", node)
	t.browser.On(node).Do("GET /events")
	t.wantEnd(node, "a panic while shared data was locked", disarm)
}

func (t *trial) lockWithoutDefer() {
	node := t.pool.Nodes[2]
	device := t.joinedDevice(node)
	disarm := arm(t.T, "left-locked", "", node)
	device.Try(xccos.CmdGetServerInfo, &xccos.Data{})
	t.wantEnd(node, "a panic that has left shared data locked", disarm)
}
