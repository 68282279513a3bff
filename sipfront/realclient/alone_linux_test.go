package realclient

import (
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"parley/internal/testutil/auditlog"
)

const (
	sleepTime     = 45 * time.Second // the server waits 30 seconds for an answer
	pidginHistory = 25               // how many posts pidgin-sipe asks for when it enters a room
)

// Wendy keeps writing in a room and to each of its members. They use real clients behind HAProxy: on a laptop, and on a
// desktop that acknowledges everything while nobody looks at it. Each computer is judged by itself.
func TestLeftAlone(t *testing.T) {
	if !*peers {
		t.Skip("only with -peers: make peers STEP=interruptions")
	}
	t.Run("interruptions", testInterruptions)
	t.Run("restarts", testRestarts)
	t.Run("rename", testRename)
}

// The laptops sleep, and then the node of all clients is drained and the next one killed. Nobody touches a client after
// it has joined. The test prints how long each was deaf.
func testInterruptions(t *testing.T) {
	f := openFloor(t, pidginUser, baresipUser, linphoneUser, twinkleUser)

	f.signalLaptops(syscall.SIGSTOP)
	for end := time.Now().Add(sleepTime); time.Now().Before(end); time.Sleep(writePause) {
		f.write(3, 1) // so that pidgin-sipe misses more than its history
	}
	f.signalLaptops(syscall.SIGCONT)
	f.awaitReturn("a sleep", time.Now())

	f.pool.activate(t, "n1,n2")
	f.write(1, 1)
	drained := time.Now()
	f.pool.admin(t, "pool", "drain", "n1")
	f.awaitReturn("a drain", drained)

	f.pool.activate(t, "n2,n3")
	f.write(1, 1)
	f.pool.nodes[1].kill()
	f.awaitReturn("a kill", time.Now())
}

// The users quit the clients on their laptops twice. They miss a few messages, and then too many to be shown.
func testRestarts(t *testing.T) {
	f := openFloor(t, pidginUser, baresipUser, linphoneUser)
	f.restartLaptops(3, 3)
	for _, c := range f.laptops {
		if counted := f.read(c).counted; len(counted) > 0 {
			t.Errorf("%s only counts %v", c, counted)
		}
	}
	f.restartLaptops(pidginHistory+15, 12)
	f.awaitReturn("the restarts", time.Now())
	for _, c := range f.laptops {
		f.checkUnreadAfterAnswer(c, numbered{f.hall, f.posts})
		f.checkUnreadAfterAnswer(c, numbered{c.direct, f.directs})
	}
}

// restartLaptops quits their clients, and starts them again when the desktops have got some more messages.
func (f *floor) restartLaptops(posts, directs int) {
	for _, c := range f.laptops {
		f.quit(c)
	}
	f.write(posts, directs)
	for _, c := range f.desktops {
		f.checkScreen("the laptops have quit", c)
	}
	for _, c := range f.laptops {
		readsBefore := len(f.recordedReads(c))
		linesBefore := len(c.lines())
		c.start()
		f.checkScreen("a restart", c)
		f.checkPostsAfterRestart(c, posts, c.lines()[linesBefore:], f.recordedReads(c)[readsBefore:])
	}
}

// quit ends a client, and waits until the audit log says that it has left the room.
func (f *floor) quit(c *computer) {
	departures := f.pool.audited(f.t, "--user", c.user, "--room", f.hall, "--kind", "parted")
	before := len(departures.Now())
	c.quit()
	has(f.t, departures.Await(before + 1)[before], `"reason":"`+c.quitReason+`"`)
}

// recordedReads returns the ids of the posts that the audit log names as read by a user, in the order of the events.
func (f *floor) recordedReads(c *computer) (ids []int) {
	type historyRead struct{ First, Last int }
	lines := f.pool.audited(f.t, "--user", c.user, "--room", f.hall, "--kind", "history_read")
	for _, read := range auditlog.Decode[historyRead](lines).Now() {
		ids = append(ids, numbers(max(read.First, 1), read.Last)...)
	}
	return ids
}

// checkPostsAfterRestart looks at the new lines of a client. pidgin-sipe must show the recent history without marks,
// and a softphone no post from before those that it has missed.
func (f *floor) checkPostsAfterRestart(c *computer, missed int, lines []line, recorded []int) {
	var shown []int
	for _, l := range lines {
		m, found := f.messageIn(c, l)
		if !found || m.room != f.hall {
			continue
		}
		shown = append(shown, m.id)
		if c.startsEmpty && strings.Contains(l.text, repeatMark) {
			f.t.Errorf("%s shows %q in a new window", c, l.text)
		}
	}
	if !slices.Equal(shown, recorded) {
		f.t.Errorf("%s shows the posts %v, but the audit log names %v", c, shown, recorded)
	}
	switch history := numbers(max(f.posts-pidginHistory+1, 1), f.posts); {
	case c.startsEmpty && !slices.Equal(shown, history):
		f.t.Errorf("%s shows the posts %v, want %v", c, shown, history)
	case !c.startsEmpty && len(shown) > missed:
		f.t.Errorf("%s shows the posts %v, but has missed only %d", c, shown, missed)
	}
}

// checkUnreadAfterAnswer answers Wendy's newest message on a laptop. That must mark this message as read, and none that
// only the desktop has shown.
func (f *floor) checkUnreadAfterAnswer(c *computer, newest numbered) {
	c.answer(f.windowOf(c, newest), "Done.")
	web := f.pool.nodes[2].signInByAPI(f.t, c.user)
	var marker readMarker
	await(f.t, c.user+" has read the answered message", func() bool {
		marker = web.marker(newest.room)
		return marker.hasRead(newest.id)
	})
	shown := f.read(c).shown
	missed := slices.DeleteFunc(numbers(1, newest.id), func(id int) bool { return shown[numbered{newest.room, id}] })
	if len(missed) == 0 || slices.ContainsFunc(missed, marker.hasRead) {
		f.t.Errorf("%s has not shown the messages %v of %s, and the web client has %+v", c, missed, newest.room, marker)
	}
}

// The closed room gets another name, and then an open room takes the old one. Each time, the users answer in the window
// that they have, and in that of Wendy's next post. They do so once more after a restart.
func testRename(t *testing.T) {
	f := openFloor(t, pidginUser, baresipUser, linphoneUser)
	f.pool.admin(t, "room", "set", "Hall", "--name", "Board")
	f.answerInHall("the rename", false)
	f.write(1, 0)
	f.answerInHall("the next post", false)

	successor := idIn(t, f.pool.tells(t, "room", "new", "Hall", "--category", "Work", "--privacy", "open", "--json"))
	f.answerInHall("the reuse of the name", true)
	f.write(1, 0)
	f.answerInHall("a further post", false)

	for _, c := range f.laptops {
		f.quit(c)
		c.start()
	}
	f.write(1, 0)
	f.answerInHall("a restart", false)
	if astray := f.pool.audited(t, "--room", successor, "--kind", "posted").Now(); len(astray) > 0 {
		t.Errorf("answers are in the room that has taken the name: %q", astray)
	}
}

// answerInHall lets each laptop answer Wendy's newest post. The answer must be posted in the same room, unless it may
// be refused and the window says where to write.
func (f *floor) answerInHall(after string, mayBeRefused bool) {
	for _, c := range f.laptops {
		f.checkScreen(after, c)
		window := f.windowOf(c, numbered{room: f.hall, id: f.posts})
		linesBefore := len(c.lines())
		answer := c.user + " answers after " + after
		isRefusal := func(l line) bool {
			return l.window == window && strings.Contains(l.text, "write to "+sipURI("room-"+f.hall))
		}
		refused := false
		c.answer(window, answer)
		await(f.t, answer+", and it is posted or refused", func() bool {
			refused = slices.ContainsFunc(c.lines()[linesBefore:], isRefusal)
			return refused || f.isPosted(f.hall, answer)
		})
		if refused && !mayBeRefused {
			f.t.Errorf("after %s, %s cannot answer in the window %s", after, c, window)
		}
		f.t.Logf("after %s, %s answers in the window %s; refused: %t", after, c, window, refused)
	}
}

// numbers returns the integers from first to last.
func numbers(first, last int) (all []int) {
	for n := first; n <= last; n++ {
		all = append(all, n)
	}
	return all
}
