package realclient

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

const (
	writePause = 3 * time.Second // between two rounds of messages, and so the precision of the printed times
	returnTime = 4 * time.Minute // after which a client counts as lost
)

// floor has the writer Wendy and the computers of her readers.
type floor struct {
	t                 *testing.T
	pool              *balancedPool
	wendy             *tab
	hall              string // the id of the room
	laptops, desktops []*computer
	posts, directs    int // how many messages Wendy has written in the room, and in each direct conversation
}

// computer runs the client of a reader.
type computer struct {
	program
	member
	host   string
	direct string // the id of the conversation with Wendy
}

func (c *computer) String() string { return c.product + " on the " + c.host }

// openFloor returns when all clients show Wendy's first messages.
func openFloor(t *testing.T, members ...member) *floor {
	p := startBehindHAProxy(t)
	// The clients always have only one node to go to, so that each interruption hits all of them.
	p.activate(t, "n1")
	p.admin(t, "category", "new", "Work", "--allowed-members-add", "*", "--creators-add", "*", "--direct-conversations")
	p.admin(t, "user", "new", "wendy", "--password", secret)
	f := &floor{t: t, pool: p, wendy: p.nodes[2].signInByAPI(t, "wendy")}
	f.hall = idIn(t, p.tells(t, "room", "new", "Hall", "--category", "Work", "--privacy", "closed", "--json",
		"--members-set", "wendy"))
	for _, m := range members {
		p.admin(t, "user", "new", m.user, "--password", secret)
		p.admin(t, "room", "set", "Hall", "--members-add", m.user)
		answer := f.wendy.ask("POST", "/chat/v1/direct", map[string]any{"with": []string{m.user}})
		_, direct, _ := strings.Cut(answer, " ")
		on := func(host string) *computer {
			return &computer{program: m.join(f, m.user, host), member: m, host: host, direct: idIn(t, direct)}
		}
		f.laptops = append(f.laptops, on("laptop"))
		if m.hasDesktop {
			f.desktops = append(f.desktops, on("desktop"))
		}
	}
	f.awaitReturn("the start", time.Now())
	return f
}

func idIn(t *testing.T, object string) string {
	t.Helper()
	var room struct{ ID string }
	if err := json.Unmarshal([]byte(object), &room); err != nil || room.ID == "" {
		t.Fatalf("no id in %s: %v", object, err)
	}
	return room.ID
}

func (f *floor) signalLaptops(s os.Signal) {
	for _, c := range f.laptops {
		check(f.t, c.signal(s))
	}
}

// post tries again during an election, with the same key, as the web client does.
func (f *floor) post(room, text string) {
	body := map[string]string{"key": rand.Text(), "text": text}
	var answer string
	await(f.t, "the pool takes "+text, func() bool {
		answer = f.wendy.ask("POST", "/chat/v1/rooms/"+room+"/posts", body)
		return !strings.HasPrefix(answer, "5")
	})
	if !strings.HasPrefix(answer, "2") {
		f.t.Fatalf("%s: %s", text, answer)
	}
}

// write lets Wendy post in the room, and send direct messages to each reader.
func (f *floor) write(posts, directs int) {
	for range posts {
		f.posts++
		f.post(f.hall, fmt.Sprintf("Post %d.", f.posts))
	}
	for range directs {
		f.directs++
		for _, c := range f.laptops {
			f.post(c.direct, fmt.Sprintf("Direct %d.", f.directs))
		}
	}
}

func (f *floor) isPosted(room, text string) bool {
	posts := f.pool.audited(f.t, "--room", room, "--kind", "posted")
	return len(posts.Where(func(line string) bool { return strings.Contains(line, text) }).Now()) > 0
}

// awaitReturn writes until each client shows the newest post and direct message, and then checks the whole screens.
func (f *floor) awaitReturn(after string, since time.Time) {
	all := slices.Concat(f.laptops, f.desktops)
	for deaf := slices.Clone(all); len(deaf) > 0; {
		if time.Since(since) > returnTime {
			f.t.Fatalf("after %s, %s does not come back", after, deaf[0])
		}
		f.write(1, 1)
		time.Sleep(writePause)
		deaf = slices.DeleteFunc(deaf, func(c *computer) bool {
			shown := f.read(c).shown
			hears := shown[numbered{f.hall, f.posts}] && shown[numbered{c.direct, f.directs}]
			if hears {
				f.t.Logf("after %s, %s was deaf for at most %.0f s", after, c, time.Since(since).Seconds())
			}
			return hears
		})
	}
	for _, c := range all {
		f.checkScreen(after, c)
	}
}

// checkScreen waits until a client shows or counts each of Wendy's messages. Each copy must have a mark.
func (f *floor) checkScreen(after string, c *computer) {
	patience := waitTime
	if f.t.Failed() { // or one fault would cost a minute at each check
		patience = writePause
	}
	r := f.read(c)
	for end := time.Now().Add(patience); len(f.lost(c, r)) > 0 && time.Now().Before(end); r = f.read(c) {
		time.Sleep(100 * time.Millisecond)
	}
	if lost := f.lost(c, r); len(lost) > 0 {
		f.t.Errorf("after %s, %s neither shows nor counts %v", after, c, lost)
	}
	if len(r.unmarked) > 0 {
		f.t.Errorf("after %s, %s shows %q again without a mark", after, c, r.unmarked)
	}
	f.t.Logf("after %s, %s shows %d and counts %d of %d messages; %d marked copies",
		after, c, len(r.shown), len(r.counted), f.posts+f.directs, r.copies)
}

// numbered is a message of Wendy. Its text contains its id, as long as nobody else has written in the room.
type numbered struct {
	room string
	id   int
}

// reading is what a screen says about Wendy's messages.
type reading struct {
	shown, counted map[numbered]bool
	copies         int      // with a mark
	unmarked       []string // the other copies
}

var (
	numberedText = regexp.MustCompile(`(Post|Direct) (\d+)\.`)
	// gapNotice captures the number of messages, their room and the id of the first.
	gapNotice = regexp.MustCompile(`\[parley\] (\d+) (?:direct )?messages? .*/#([^/]+)/(\d+)`)
)

func (f *floor) read(c *computer) reading {
	r := reading{shown: map[numbered]bool{}, counted: map[numbered]bool{}}
	lastRun := map[numbered]int{} // in which each message was shown
	for run, screen := range c.runs() {
		for _, l := range screen.all() {
			for _, m := range f.countedIn(l) {
				r.counted[m] = true
			}
			m, found := f.messageIn(c, l)
			if !found {
				continue
			}
			switch {
			case !r.shown[m], c.startsEmpty && m.room == f.hall && lastRun[m] < run:
			case strings.Contains(l.text, repeatMark):
				r.copies++
			default:
				r.unmarked = append(r.unmarked, l.text)
			}
			r.shown[m], lastRun[m] = true, run
		}
	}
	return r
}

// lines returns what a client has shown in all its runs.
func (c *computer) lines() (all []line) {
	for _, screen := range c.runs() {
		all = append(all, screen.all()...)
	}
	return all
}

// windowOf returns the window that has shown a message last.
func (f *floor) windowOf(c *computer, want numbered) string {
	for _, l := range slices.Backward(c.lines()) {
		if m, _ := f.messageIn(c, l); m == want {
			return l.window
		}
	}
	f.t.Fatalf("%s has no window with %v", c, want)
	return ""
}

func (f *floor) messageIn(c *computer, l line) (m numbered, found bool) {
	switch text := numberedText.FindStringSubmatch(l.text); {
	case text == nil:
		return numbered{}, false
	case text[1] == "Direct":
		return numbered{c.direct, f.integer(text[2])}, true
	default:
		return numbered{f.hall, f.integer(text[2])}, true
	}
}

// countedIn returns the messages that a notice stands for.
func (f *floor) countedIn(notice line) (all []numbered) {
	gap := gapNotice.FindStringSubmatch(notice.text)
	if gap == nil {
		return nil
	}
	for i := range f.integer(gap[1]) {
		all = append(all, numbered{gap[2], f.integer(gap[3]) + i})
	}
	return all
}

func (f *floor) integer(digits string) int {
	n, err := strconv.Atoi(digits)
	check(f.t, err)
	return n
}

// lost returns the messages that are neither shown nor counted.
func (f *floor) lost(c *computer, r reading) (all []numbered) {
	for i := range f.posts {
		all = append(all, numbered{f.hall, i + 1})
	}
	for i := range f.directs {
		all = append(all, numbered{c.direct, i + 1})
	}
	return slices.DeleteFunc(all, func(m numbered) bool { return r.shown[m] || r.counted[m] })
}
