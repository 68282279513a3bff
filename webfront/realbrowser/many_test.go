package realbrowser

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"parley/internal/testutil/suite"
)

var (
	manyRooms     = flag.Int("many.rooms", 60, "how many rooms TestManyRooms has")
	manyMessages  = flag.Int("many.messages", 600, "how many messages TestManyRooms has")
	threadReplies = flag.Int("many.replies", 200, "how many replies the thread of TestLongThread has")
)

// A user is a member of many rooms with many messages. The page shows all rooms, and in each room its newest messages. The
// test prints how long that takes.
func TestManyRooms(t *testing.T) {
	suite.Long(t)
	p := start(t)
	p.sandbox(t)
	p.fill(t, *manyRooms, *manyMessages)
	alice := open(t, p.driver, p.page(1), "en")
	alice.click(`//button[.="Alice"]`)
	alice.click(roomLink(1))
	alice.find(article(newest(1)))
	alice.wait("all rooms", func() bool {
		var n int
		alice.run(&n, `return document.querySelectorAll("nav[aria-label=Rooms] a[aria-label^='Berth ']").length`)
		return n == *manyRooms
	})

	var opened, switched []float64
	for range 21 {
		alice.call("POST", "/refresh", nil, nil)
		var ms float64
		alice.run(&ms, untilShown+`return shown(arguments[0]).then(() => performance.now())`, newest(1))
		opened = append(opened, ms)
	}
	for i := range 20 {
		room := 2 + i*(*manyRooms-2)/20
		link := alice.find(roomLink(room))
		var ms float64
		alice.run(&ms, untilShown+`const begin = performance.now(); arguments[0].click(); return shown(arguments[1]).then(() => performance.now() - begin)`,
			map[string]string{elementKey: link}, newest(room))
		switched = append(switched, ms)
	}
	slices.Sort(opened)
	slices.Sort(switched)
	t.Logf("%d rooms, %d messages: the page shows messages after %.0f ms (median of 21; worst %.0f), "+
		"another room after %.0f ms (median of 20; worst %.0f)",
		*manyRooms, *manyMessages, opened[10], opened[20], switched[10], switched[19])
}

// untilShown is a function of the page that waits for a message with a text.
const untilShown = `const shown = (text) => new Promise((done) => {
	const look = () => [...document.querySelectorAll("[aria-label=Messages] article > p:first-of-type")].some((p) => p.textContent === text)
		? done() : requestAnimationFrame(look);
	look();
});
`

func roomLink(i int) string {
	return fmt.Sprintf(`//nav[@aria-label="Rooms"]//a[@aria-label="Berth %d"]`, i)
}

// newest is the text of the last message of a room.
func newest(room int) string { return fmt.Sprintf("The last ship at berth %d", room) }

// fill imports rooms with alice as a member, and messages.
func (p *place) fill(t *testing.T, rooms, messages int) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "data.jsonl")
	tool := func(args ...string) {
		t.Helper()
		if out, err := exec.Command(p.parley, append(args, "--dir", p.dir)...).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%.2000s", err, out)
		}
	}
	tool("data", "export", file)
	old, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	add := func(row map[string]any) {
		b, err := json.Marshal(row)
		if err != nil {
			t.Fatal(err)
		}
		out.Write(append(b, '\n'))
	}
	category := ""
	for line := range bytes.Lines(old) {
		var r struct{ Row, ID string }
		if err := json.Unmarshal(line, &r); err != nil {
			t.Fatal(err)
		}
		if r.Row == "header" || r.Row == "category" {
			out.Write(line)
		}
		if r.Row == "category" {
			category = r.ID
		}
	}
	id := func(room int) string { return fmt.Sprintf("00000000-0000-4000-8000-%012d", room) }
	const alice = "sip:alice@contoso.test"
	for i := range rooms {
		add(map[string]any{"row": "room", "id": id(i + 1), "name": fmt.Sprintf("Berth %d", i+1), "category": category, "type": "normal", "privacy": "closed",
			"invitations": "inherit", "members": []string{alice}, "created_by": alice, "created_at": "2026-01-01T00:00:00Z"})
	}
	each := messages / rooms
	for i := range rooms {
		for k := range each {
			text := fmt.Sprintf("Ship %d is at berth %d, and waits for a pilot and two tugs", k+1, i+1)
			if k == each-1 {
				text = newest(i + 1)
			}
			add(map[string]any{"row": "message", "room": id(i + 1), "message_id": k + 1, "author": alice, "text": text,
				"posted_at": time.Date(2026, 1, 1+k/24, k%24, i%60, 0, 0, time.UTC).Format(time.RFC3339)})
		}
	}
	sum := sha256.Sum256(out.Bytes())
	add(map[string]any{"row": "end", "counts": map[string]int{"category": 1, "room": rooms, "message": each * rooms}, "sha256": hex.EncodeToString(sum[:])})
	if err := os.WriteFile(file, out.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	tool("data", "import", file, "--force")
}

// A room opens with its own messages, however long a thread in it is. The test prints how long that takes.
func TestLongThread(t *testing.T) {
	suite.Long(t)
	p := start(t)
	p.sandbox(t)
	write := p.writer(t, "bob")
	for i := range 50 {
		write(fmt.Sprint("line ", i))
	}
	alice := open(t, p.driver, p.page(1), "en")
	alice.click(`//button[.="Alice"]`)
	alice.click(lobby)
	room, root := alice.inRoom("Lobby", "POST", "/posts", map[string]any{"key": "root", "text": "Who comes?"})
	medianLoad := func() float64 {
		times := make([]float64, 9)
		for i := range times {
			alice.call("POST", "/refresh", nil, nil)
			alice.run(&times[i], untilShown+`return shown("line 49").then(() => performance.now())`)
		}
		slices.Sort(times)
		return times[len(times)/2]
	}
	before := medianLoad()
	writers := []func(method, path string, in, out any){p.apiClient(t, "bob"), p.apiClient(t, "carol")}
	for i := range *threadReplies {
		reply := map[string]any{"key": fmt.Sprint(i), "text": "I do", "reply_to": root, "thread_only": true}
		writers[i%len(writers)]("POST", "/rooms/"+room+"/posts", reply, &struct{}{})
	}
	after := medianLoad()
	alice.find(article("Who comes?") + fmt.Sprintf(`/button[@aria-label="%d replies"]`, *threadReplies))
	alice.lacks(article("I do"))
	t.Logf("messages show after %.0f ms, and with %d replies after %.0f ms", before, *threadReplies, after)
}
