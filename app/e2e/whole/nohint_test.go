package whole

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

// hintScene is a pool in whose room Research Ann and Cat have written, and Bob reads.
type hintScene struct {
	*forwardScene
	name     string
	file     *sharedFile
	reported uint64
	newest   uint64
}

// newHintScene has messages of two days ago, whose words are birds, and of yesterday, whose words are trees.
func newHintScene(t *testing.T, name string) *hintScene {
	s := &hintScene{forwardScene: newForwardScene(t, ""), name: name}
	s.pool.Stop()
	s.pool.Nodes[0].Configure(pooltest.Config{"retention.every": "1h"})
	s.pool.Start()
	s.pool.Admin().Must(`PATCH /rooms/Research {"members":{"add":["cat"]}}`)
	ann, bob, cat, room := s.browsers["ann"], s.browsers["bob"], s.browsers["cat"], s.research
	post := func(key, fields string, args ...any) uint64 {
		reply := ann.Must(`POST /rooms/%s/posts {"key":%q,%s}`, room, key, fmt.Sprintf(fields, args...))
		return pooltest.Decode[committed](t, reply).ID
	}
	passHours := func(hours int) {
		s.pool.MoveClock(time.Duration(hours) * time.Hour)
		s.pool.AwaitClock()
	}
	bob.Must(`PUT /me/topic-feeds/notes {"name":"Notes","query":"note"}`)
	passHours((24 + 18 - s.pool.Now().Hour()) % 24) // until the evening
	root := s.post("bob", room, "note heron")
	s.reported = s.post("ann", room, "note falcon @bob")
	stored := ann.Must("POST /rooms/%s/files/1?name=note.txt&size=6 osprey", room)
	s.file = pooltest.Decode[struct{ File *sharedFile }](t, stored).File
	post("file", `"text":"note kestrel","files":[%s]`, toJSON(s.file))
	post("old-reply", `"text":"note wren","reply_to":%d,"thread_only":true`, root)
	editedReply := post("edited-reply", `"text":"note robin","reply_to":%d`, root)
	edited := s.post("ann", room, "note finch")
	for _, id := range []uint64{s.reported, edited} {
		ann.Must("PUT /rooms/%s/pins/%d", room, id)
		ann.Must("PUT /rooms/%s/posts/%d/reactions/🎉", room, id)
	}
	passHours(12) // a message can be edited for a day
	ann.Must(`PUT /rooms/%s/posts/%d {"key":"edit","text":"note birch"}`, room, edited)
	ann.Must(`PUT /rooms/%s/posts/%d {"key":"edit-reply","text":"note alder"}`, room, editedReply)
	post("new-reply", `"text":"note maple","reply_to":%d,"thread_only":true`, root)
	s.post("bob", s.sales, "look "+linkTo(room, s.reported))
	s.newest = s.post("ann", room, "note cedar @bob")
	for _, reactor := range []*pooltest.Client{cat, ann, bob} {
		reactor.Must("POST /rooms/%s/enter {}", room)
		reactor.Must("PUT /rooms/%s/posts/%d/reactions/👍", room, s.newest)
	}
	cat.Must("PUT /rooms/%s/posts/%d/reactions/🦉", room, s.newest)
	s.pool.PassDays(1)
	return s
}

// ofThePool matches what differs between any two pools: positions in the log, times and random ids.
var ofThePool = regexp.MustCompile(`"(offset|revision|as_of|seen)":\d+|\d{4}-\d\d-\d\dT[\d:.]+Z`)

// colleagueSees returns what Bob gets, by request.
func (s *hintScene) colleagueSees() map[string]string {
	s.pool.AwaitProjections()
	ids := strings.NewReplacer(s.research, "RESEARCH", s.sales, "SALES", s.file.ID, "FILE")
	seen := map[string]string{}
	read := func(name string, client *pooltest.Client, paths ...string) {
		for _, path := range paths {
			reply := client.Do("GET %s", strings.NewReplacer("RESEARCH", s.research, "FILE", s.file.ID).Replace(path))
			seen[name+path] = fmt.Sprint(reply.Status, " ", ofThePool.ReplaceAllString(ids.Replace(reply.Text), ""))
		}
	}
	read("the web client's ", s.browsers["bob"],
		"/rooms/RESEARCH/history", "/rooms/RESEARCH/history?fold=true", "/rooms/RESEARCH/history?before=4&limit=2",
		"/rooms/RESEARCH/posts?ids=1,2,3,4,5,6,7,8,9,10", "/rooms/RESEARCH/posts?at=2000-01-01T00:00:00Z",
		"/rooms/RESEARCH/posts/1/thread", "/threads", "/mentions", "/messages?text=note",
		"/messages?text=falcon", "/messages?text=osprey", "/files/FILE/note.txt", "/messages?topic_feed=notes")
	bot, _ := s.pool.Bot(nil, "bob", pooltest.Password, "")
	read("a bot's ", bot, "/rooms/RESEARCH/history?ids=1,2,3,4,5,6,7,8,9,10",
		"/rooms/RESEARCH/messages/1/thread", "/rooms/RESEARCH/pins", "/files/FILE/note.txt")
	research := pooltest.Decode[struct {
		Room struct {
			readMarker
			Pins []uint64
		}
	}](s.t, s.browsers["bob"].Must("GET /rooms/%s/members", s.research)).Room
	seen["the room"] = ids.Replace(fmt.Sprintf("%+v", research))
	chatClient := s.pool.Device(s.pool.Nodes[0], siptest.Options{User: "bob"})
	defer chatClient.Received.Close()
	chatClient.OpenChat()
	chatClient.CatchUp(pooltest.RoomURI(s.research), 1)
	chatClient.History(pooltest.RoomURI(s.research), 20)
	search := xccos.BCQ{Text: &xccos.TextQuery{Words: "note"}}
	chatClient.Try(xccos.CmdBCSearch, historyOf(&room{id: s.research}, search))
	seen["SIP"] = fmt.Sprint(regexp.MustCompile(`note \w+|[🎉👍🦉]`).FindAllString(chatClient.Received.Text(), -1))
	return seen
}

func TestUsersGetNoHintOfHoldsOrReports(t *testing.T) {
	t.Parallel()
	plain, held, reported := newHintScene(t, "nothing"), newHintScene(t, "a hold"), newHintScene(t, "a report")
	held.pool.MustRun("hold", "set", "Inquiry", "--room", "Research", "--reason", "letter")
	reported.pool.NewAdmin("olivia", "compliance-officer")
	reported.browsers["cat"].Must(`POST /reports {"room":%q,"message":%d,"reason":"harassment"}`,
		reported.research, reported.reported)
	compareAfter := func(step string, do func(*hintScene), words ...string) map[string]string {
		t.Helper()
		do(plain)
		want := plain.colleagueSees()
		plain.expect("after "+step, slices.Collect(maps.Values(want)), words...)
		for _, s := range []*hintScene{held, reported} {
			do(s)
			for path, got := range s.colleagueSees() {
				if got != want[path] {
					t.Errorf("after %s, %s reveals %s:\n%.3000s\nwant\n%.3000s", step, path, s.name, got, want[path])
				}
			}
		}
		return want
	}
	first := compareAfter("the posts", func(*hintScene) {}, "heron", "falcon", "osprey", "wren", "🎉", "Pins:[2 6]")
	for path, got := range first {
		if strings.Contains(path, "/") && !strings.HasPrefix(got, "200 ") {
			t.Errorf("%s shows nothing that could differ: %s", path, got)
		}
	}

	unexpired := []string{"birch", "alder", "maple", "cedar", "🦉",
		"-heron", "-falcon", "-kestrel", "-osprey", "-wren", "-robin", "-finch", "-🎉", "Pins:[]", `-"pinned"`}
	compareAfter("expiry", func(s *hintScene) {
		s.pool.Admin().Must(`PATCH /categories/Office {"retention_days":1}`)
	}, unexpired...)
	compareAfter("a purge", func(s *hintScene) {
		s.pool.Admin().Must("POST /categories/Office/purge {}")
	}, unexpired...)
	compareAfter("a longer retention", func(s *hintScene) {
		s.pool.MoveClock(2 * time.Hour)
		s.pool.AwaitClock()
		s.pool.Admin().Must(`PATCH /categories/Office {"retention_days":0}`)
	}, unexpired...)
	plain.expect("the purged room", plain.pool.Admin().Must("GET /rooms/Research/messages"), "-falcon")

	compareAfter("an erasure", func(s *hintScene) {
		s.pool.MustRun("user", "erase", "cat", "--force")
		pooltest.Until(t, "the end of Cat's reactions", func() bool {
			return !strings.Contains(s.browsers["bob"].Must("GET /rooms/%s/history", s.research).Text, "🦉")
		})
	}, "👍", "-🦉")
	for _, s := range []*hintScene{held, reported} {
		s.expect("what an administrator finds with "+s.name, s.pool.Admin().Must("GET /rooms/Research/messages"),
			"falcon", "🦉")
	}
}
