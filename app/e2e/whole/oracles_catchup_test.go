package whole

// These oracles look at what one machine shows over all its SIP sign-ins: nothing unread is missing, and nothing comes
// twice without a mark.

import (
	"bufio"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

const (
	unreadIsMissing = "a SIP device neither shows nor counts an unread message"
	unmarkedCopy    = "a SIP device gets an unmarked copy of a message"
)

// A screen is what a sign-in has put before its user.
type screen struct {
	parsed int // SIP messages
	texts  []screenText
	counts []countingLine

	judged    bool
	notUnread map[*message]bool // when it was judged
}

type screenText struct {
	word   *word
	line   string
	marked bool // as a possible repeat
	asked  bool // the client has asked for it, or compares ids itself
}

// A countingLine says how many messages are not shown.
type countingLine struct {
	count  int
	room   *room // nil: the line does not name it
	direct bool
	known  int // how many messages the world had when the line arrived
}

func (l *countingLine) mayCount(index int, m *message) bool {
	return l.count > 0 && index < l.known && l.direct == m.room.direct && (l.room == nil || l.room == m.room)
}

var (
	countPattern = regexp.MustCompile(`^\[parley\] (?:Older messages|(At least )?(\d+) (?:direct )?messages? ` +
		`(?:in \d+ conversations? )?(?:is not shown|are not shown|went to your other device))`)
	quotePattern = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)
	datedLine    = regexp.MustCompile(`^\[\d{4}-`)
)

// readScreens adds what has arrived to the screens of all sign-ins.
func (w *world) readScreens() {
	for _, d := range w.signIns {
		received := bufio.NewReader(strings.NewReader(d.Received.Text()))
		for i := 0; ; i++ {
			m, err := siptest.ReadMessage(received, new(int))
			if err != nil {
				break
			}
			if i == d.screen.parsed {
				d.screen.parsed++
				w.display(d, m)
			}
		}
	}
}

func (w *world) display(d *device, m *siptest.Message) {
	switch text, from := string(m.Body), m.Header("From"); m.Method() {
	case "MESSAGE":
		inRoom := strings.Contains(from, "sip:room-")
		w.displayText(d, from, !inRoom, text, inRoom && d.askedForLast && datedLine.MatchString(text))
	case "INFO":
		if text == "" {
			return
		}
		envelope, err := xccos.DecodeServer(m.Body)
		if err != nil {
			w.t.Fatalf("%s gets an INFO that it cannot read: %v", d, err)
		}
		for _, item := range envelope.Items {
			w.displayItem(d, &item)
		}
	}
}

func (w *world) displayItem(d *device, item *xccos.Item) {
	switch item.Kind {
	case xccos.GrpChat:
		w.displayText(d, item.Post.ChanURI, false, item.Post.Text, false)
	case xccos.Rpl:
		asked := d.program != pidgin || item.ID != "rpl:bccontext"
		for _, r := range item.Data.Chans {
			for _, post := range r.Posts {
				w.displayText(d, r.URI, false, post.Text, asked)
			}
		}
	default:
	}
}

// displayText adds a text to the screen. window is the address from which it has come.
func (w *world) displayText(d *device, window string, direct bool, text string, asked bool) {
	if match := countPattern.FindStringSubmatch(text); match != nil {
		line := countingLine{count: math.MaxInt, direct: direct, known: len(w.messages)}
		if count, err := strconv.Atoi(match[2]); err == nil && match[1] == "" {
			line.count = count
		}
		if i := slices.IndexFunc(w.rooms, func(r *room) bool { return strings.Contains(window+text, r.id) }); i >= 0 {
			line.room, line.direct = w.rooms[i], w.rooms[i].direct
		}
		d.screen.counts = append(d.screen.counts, line)
		return
	}
	marked := strings.Contains(text, "[Possible repeat]")
	for _, shown := range w.wordsIn(quotePattern.ReplaceAllString(text, ""), messageText).sorted() {
		d.screen.texts = append(d.screen.texts, screenText{word: shown, line: text, marked: marked, asked: asked})
	}
}

// signInsOn returns all sign-ins on the machine of a device, oldest first.
func (w *world) signInsOn(d *device) []*device {
	return slices.DeleteFunc(slices.Clone(w.signIns), func(other *device) bool {
		return other.owner != d.owner || other.place != d.place
	})
}

// compareUnreadWithScreens checks the devices that have signed in during this step. Their machine must have shown or
// counted each message that the web client counts as unread.
func compareUnreadWithScreens(w *world, complain complaint) {
	const settling = 20 * time.Second // each failure takes that long, also while shrinking
	w.readScreens()
	for _, d := range w.signIns {
		if d.screen.judged {
			continue
		}
		d.screen.judged = true
		if d.owner.browser == nil || d.Received.Ended() {
			w.result.counts["skipped: sign-ins that have ended in their own step"]++
			continue
		}
		unread := w.unreadFor(d)
		var missing []*message
		pooltest.Within(settling, func() bool {
			w.readScreens()
			missing = w.neitherShownNorCounted(d, unread)
			return len(missing) == 0
		})
		if len(missing) > 0 { // a job may have removed some just now
			missing = w.neitherShownNorCounted(d, w.unreadFor(d))
		}
		w.result.counts["unread messages compared with a sign-in"] += len(unread)
		if len(missing) > 0 {
			complain(unreadIsMissing, "%s lacks %v; the first is message %d in %s", d, missing, missing[0].id,
				missing[0].room)
		}
	}
}

// unreadFor returns the unread messages of a device's owner in direct conversations, and in the rooms that it is in.
func (w *world) unreadFor(d *device) map[*message]bool {
	state, _ := firstEvent[struct{ Rooms []readMarker }](w, d.owner, "", "state")
	entered, signIns, unread := w.roomsEnteredBy(d), w.signInsOn(d), map[*message]bool{}
	shown := wordsOnScreens(signIns)
	d.screen.notUnread = map[*message]bool{}
	for _, m := range w.messages {
		i := slices.IndexFunc(state.Rooms, func(marker readMarker) bool { return marker.ID == m.room.id })
		wasRead := func(earlier *device) bool { return earlier.screen.notUnread[m] }
		switch {
		case i < 0 || !state.Rooms[i].isUnread(m.id):
			d.screen.notUnread[m] = true
		case m.author == d.owner || m.withdrawn || !m.room.direct && !entered[m.room.id]:
		case m.isIn(shown):
			unread[m] = true
		case slices.ContainsFunc(signIns, wasRead):
			w.result.counts["skipped: messages that have become unread after the device had passed them"]++
		case !w.historyShows(d.owner, m):
			w.result.counts["skipped: unread messages that no history shows"]++
		default:
			unread[m] = true
		}
	}
	return unread
}

// roomsEnteredBy returns the ids of the rooms that a sign-in is in, by the audit log.
func (w *world) roomsEnteredBy(d *device) map[string]bool {
	entered := map[string]bool{}
	for _, e := range w.pool.Events(d.since+1, "kind=joined&kind=parted") {
		if strings.HasPrefix(e.Endpoint, d.endpoint()) {
			entered[idOfRoom(e.Room)] = e.Kind == "joined"
		}
	}
	return entered
}

func wordsOnScreens(signIns []*device) wordSet {
	shown := wordSet{}
	for _, d := range signIns {
		for _, text := range d.screen.texts {
			shown[text.word] = true
		}
	}
	return shown
}

// neitherShownNorCounted lets each line count as many messages as it says, among those that were posted before it.
func (w *world) neitherShownNorCounted(d *device, unread map[*message]bool) (missing []*message) {
	signIns := w.signInsOn(d)
	shown := wordsOnScreens(signIns)
	var lines []countingLine
	for _, signIn := range signIns {
		lines = append(lines, signIn.screen.counts...)
	}
	for index, m := range w.messages {
		if !unread[m] || m.isIn(shown) {
			continue
		}
		if i := slices.IndexFunc(lines, func(l countingLine) bool { return l.mayCount(index, m) }); i >= 0 {
			lines[i].count--
		} else {
			missing = append(missing, m)
		}
	}
	return missing
}

// searchScreensForCopies looks for a text that a machine gets twice while its window may be open. A sign-off closes
// all windows, and leaving a room closes that of a chat client.
func searchScreensForCopies(w *world, complain complaint) {
	w.readScreens()
	windows := map[string]wordSet{}
	for _, d := range w.signIns {
		if windows[d.endpoint()] == nil {
			windows[d.endpoint()] = wordSet{}
		}
		open := windows[d.endpoint()]
		for _, text := range d.screen.texts {
			if text.asked {
				continue
			}
			if open[text.word] && !text.marked {
				complain(unmarkedCopy, "%s, signed in after event %d, gets %s in %s again: %q", d, d.since, text.word,
					text.word.room, text.line)
			}
			open[text.word] = true
		}
		for shown := range open {
			if d.signedOff || slices.Contains(d.parted, shown.room) {
				delete(open, shown)
			}
		}
	}
}
