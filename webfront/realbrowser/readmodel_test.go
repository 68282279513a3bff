package realbrowser

import (
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
)

var (
	readSeed  = flag.Uint64("read.seed", 1, "the seed of the model in TestReadState")
	readSteps = flag.Int("read.steps", 48, "how many steps the model in TestReadState takes")
)

// namedMatches is how many new matches of a topic feed the stream names. A jump in a room keeps only those new.
const namedMatches = 120

// readModel lets Alice act at random on two devices. A message of Bob may become read only if it was on one of the
// screens, or if she has asked for it. Steps that are no move of hers must keep her place.
type readModel struct {
	*readScene
	random  *rand.Rand
	rooms   []string
	seen    map[string]bool  // by ROOM/ID
	skipped map[string]int   // by room: Alice has asked that all messages up to this id count as read
	folded  map[string][]int // by room: the replies of Bob in the thread of its first message, which Alice follows

	devices   []*modelDevice
	important []modelMessage          // Bob's messages with high importance, folded or not, the oldest first
	passed    map[string]modelMessage // the answers of lastPassed
}

// modelDevice is a browser with the sizes that its window can have.
type modelDevice struct {
	*browser
	name  string
	touch bool
	sizes [][2]int
	size  int
	room  string
}

type modelStep struct {
	name string
	take func(d *modelDevice, before screen)
}

func (s *readScene) model() {
	earlier := map[string]int{}
	for room := range s.names {
		earlier[room] = math.MaxInt32
	}
	s.alice("POST", "/catch-up", map[string]any{"rooms": earlier}, &struct{}{}) // the title counts their mentions too
	for feed, query := range map[string]string{"long": "long", "short": "short gateway"} {
		s.alice("PUT", "/me/topic-feeds/"+feed, map[string]string{"name": feed, "query": query}, &struct{}{})
	}
	for i := range 30 {
		s.room(fmt.Sprint("empty ", i), 0) // so that the list of rooms scrolls
	}
	m := &readModel{
		readScene: s,
		random:    rand.New(rand.NewPCG(*readSeed, 0)),
		rooms:     []string{s.room("long", 330), s.room("short", 60)}, // a page does not load all of the first
		seen:      map[string]bool{},
		skipped:   map[string]int{},
		folded:    map[string][]int{},
		passed:    map[string]modelMessage{},
	}
	for _, room := range m.rooms {
		m.alice("PUT", threadOf(room), map[string]bool{"following": true}, &struct{}{})
		m.postFolded(room, 25)
	}
	devices := []*modelDevice{
		{browser: s.laptop, name: "laptop", sizes: [][2]int{{1280, 800}, {900, 500}, {1440, 1000}}},
		{browser: s.phone, name: "phone", touch: true, sizes: [][2]int{{390, 844}, {844, 390}}},
	}
	m.devices = devices
	for _, d := range devices {
		d.device(d.sizes[0][0], d.sizes[0][1], d.touch)
		d.run(nil, `sessionStorage.setItem("slow", arguments[0])`, 1+m.random.IntN(1<<30))
		d.press(shiftKey)
		m.enter(d, m.rooms[0])
	}
	var deck []modelStep
	for i := range *readSteps {
		if len(deck) == 0 {
			deck = m.shuffledSteps()
		}
		step, d := deck[0], devices[m.random.IntN(len(devices))]
		deck = deck[1:]
		for _, device := range devices {
			device.press(shiftKey) // a slow run must not make Alice idle, because her view would move on
		}
		before := d.showing(d.room)
		d.t.Logf("seed %d, step %d: %s on the %s, at message %d", *readSeed, i, step.name, d.name, before.first().ID)
		step.take(d, before)
		m.check()
		m.checkCounts()
	}
	for _, d := range devices {
		d.activate(mentionsLink) // who leaves a room tells the server at once what is read
		d.atRest()
	}
	m.check()
	if s.readMarker(m.rooms[0]) == 0 {
		s.laptop.t.Error("nothing was read")
	}
}

func (m *readModel) shuffledSteps() []modelStep {
	steps := []modelStep{
		{"scrolling", m.scroll},
		{"scrolling", m.scroll},
		{"a link", m.followLink},
		{"a quote and Back", m.quoteAndBack},
		{"a mention and Back", m.mentionAndBack},
		{"another room", func(d *modelDevice, _ screen) { m.enter(d, m.otherRoom(d)) }},
		{"another room and Back", m.roomAndBack},
		{"writing", m.write},
		{"writing while another room opens", m.writeEarly},
		{"a reply", m.reply},
		{"a followed thread", m.visitThread},
		{"a topic feed and Back", m.visitTopicFeed},
		{"folded replies", m.newReplies},
		{"idle time", m.idle},
		{"a panel", m.panel},
		{"a resize", m.resize},
		{"a reload", m.reload},
		{"new messages", m.newMessages},
		{"a jump to the newest", m.toNewest},
		{"important messages", m.importantMessages},
		{"an important message behind a panel", m.importantBehindPanel},
		{"High importance and Back", m.visitImportant},
		{"Mark all as read and Undo", m.markAllAndUndo},
		{"an answer on a SIP device", m.answerBySIP},
	}
	m.random.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })
	return steps
}

// check fails if the server takes a message as read that Alice has neither seen nor skipped.
func (m *readModel) check() {
	markers, readReplies := map[string]int{}, map[string][]int{}
	for _, room := range m.rooms {
		markers[room] = m.readMarker(room) // before the screens are asked, which may show more meanwhile
		readReplies[room] = m.readReplies(room)
	}
	s := m.stored()
	m.askScreens()
	for feed, all := range m.matches() {
		isNew := s.newMatches(feed)
		for _, match := range all {
			mayBeSkipped := len(all) > namedMatches && match.id <= m.skipped[match.room]
			if !slices.Contains(isNew, match) && !mayBeSkipped && !m.wasShown(match) {
				m.laptop.t.Fatalf("match %d of the topic feed %s is not new, but was never on a screen", match.id, feed)
			}
		}
	}
	for room, marker := range markers {
		if unseen := m.unseen(room); len(unseen) > 0 && unseen[0] <= marker {
			m.laptop.t.Fatalf("%s is read up to %d, but %d was never on a screen", m.names[room], marker, unseen[0])
		}
		for _, id := range readReplies[room] {
			if !m.seen[fmt.Sprintf("%s/%d", room, id)] {
				m.laptop.t.Fatalf("reply %d in %s is read, but was never on a screen", id, m.names[room])
			}
		}
	}
}

// askScreens notes what the devices have shown.
func (m *readModel) askScreens() {
	for _, d := range m.devices {
		for _, key := range d.atRest().Seen {
			m.seen[key] = true
		}
	}
}

// unseen returns the messages of Bob that must be unread.
func (m *readModel) unseen(room string) []int {
	return slices.DeleteFunc(slices.Clone(m.posts[room]), func(id int) bool {
		return id <= m.skipped[room] || m.seen[fmt.Sprintf("%s/%d", room, id)]
	})
}

func (m *readModel) otherRoom(d *modelDevice) string {
	return m.rooms[1-slices.Index(m.rooms, d.room)]
}

func (m *readModel) enter(d *modelDevice, room string) {
	d.room = room
	d.activate(m.link(room))
	d.showing(room)
}

func (m *readModel) scroll(d *modelDevice, _ screen) {
	direction := []float64{1, 1, 1, -1}[m.random.IntN(4)]
	for range 1 + m.random.IntN(3) {
		d.scrollScreens(direction * (0.3 + 0.6*m.random.Float64()))
		d.showing(d.room)
	}
}

// followLink leads to any message, or to one of the last.
func (m *readModel) followLink(d *modelDevice, _ screen) {
	posts := m.posts[d.room]
	among := []int{len(posts), 5}[m.random.IntN(2)]
	id := posts[len(posts)-1-m.random.IntN(among)]
	d.run(nil, `const link = Object.assign(document.createElement("a"), { href: arguments[0] });
		document.querySelector("main").append(link);
		link.click();
		link.remove()`, fmt.Sprintf("#%s/%d", d.room, id))
	d.showingMessage(d.room, id)
}

func (m *readModel) quoteAndBack(d *modelDevice, before screen) {
	for _, shown := range before.Messages {
		quoted := m.quotes[d.room][shown.ID]
		var hash string
		d.run(&hash, `return location.hash`)
		if quoted == 0 || hash == fmt.Sprintf("#%s/%d", d.room, quoted) { // that would add nothing to the history
			continue
		}
		d.activate(numbered(shown.ID) + `//a[@class="quote"]`)
		d.showingMessage(d.room, quoted)
		d.goBack()
		d.keepsPlace(before)
		return
	}
}

func (m *readModel) mentionAndBack(d *modelDevice, before screen) {
	room := m.rooms[m.random.IntN(len(m.rooms))]
	id := m.mentions[room][len(m.mentions[room])-1]
	hit := fmt.Sprintf(`//main//ul[@class="hits"]//a[@href="#%s/%d"]`, room, id)
	d.activate(mentionsLink)
	d.activate(hit)
	d.showingMessage(room, id)
	d.goBack()
	d.find(hit)
	d.goBack()
	d.keepsPlace(before)
}

func (m *readModel) roomAndBack(d *modelDevice, before screen) {
	other := m.otherRoom(d)
	d.activate(m.link(other))
	d.showing(other)
	d.goBack()
	d.keepsPlace(before)
}

// visitTopicFeed reads a part of the matches, which are the messages of the long room, and may jump to the newest.
func (m *readModel) visitTopicFeed(d *modelDevice, before screen) {
	d.activate(`//nav//a[@href="#/topicfeed/long"]`)
	d.find(matchList + "//li")
	for range m.random.IntN(3) {
		d.atRest()
		d.scrollMatches(0.5 + m.random.Float64()) // more than a screen passes matches
	}
	d.atRest()
	if m.random.IntN(2) == 0 {
		d.activate(newestMatches)
		d.atRest()
	}
	d.goBack()
	d.keepsPlace(before)
}

// write posts a message. Only with nothing left to read may the page go there.
func (m *readModel) write(d *modelDevice, before screen) {
	d.enter(box, "agreed")
	before = d.keepsPlace(before)
	d.activate(send)
	d.lacks(`//article[@aria-busy="true"]`)
	d.waitForScreen("the same place", func(now screen) bool {
		return before.samePlace(now) || now.AtEnd && len(m.unseen(d.room)) == 0
	})
}

// panel opens a thread or the list of people. Meanwhile Bob writes.
func (m *readModel) panel(d *modelDevice, before screen) {
	openers := []string{numbered(before.first().ID) + openThreadButton, `//main/header//button[@data-tab="about"]`}
	d.activate(openers[m.random.IntN(len(openers))])
	d.find(closePanel)
	if beside := d.atRest(); len(beside.Messages) > 0 {
		before = d.keepsPlace(before)
	}
	if !before.AtEnd {
		m.post(d.room)
		m.awaitPosts()
	}
	d.activate(closePanel)
	d.keepsPlace(before)
}

func (m *readModel) resize(d *modelDevice, before screen) {
	d.size = (d.size + 1) % len(d.sizes)
	d.device(d.sizes[d.size][0], d.sizes[d.size][1], d.touch)
	d.keepsPlace(before)
}

func (m *readModel) reload(d *modelDevice, before screen) {
	d.call("POST", "/refresh", nil, nil)
	d.keepsPlace(before)
}

func (m *readModel) newMessages(d *modelDevice, before screen) {
	for range 30 {
		m.post(d.room)
	}
	m.awaitPosts()
	if !before.AtEnd {
		d.keepsPlace(before)
	}
}

// toNewest skips the rest of the short room. The long one keeps its unread messages for the other steps.
func (m *readModel) toNewest(d *modelDevice, _ screen) {
	room := m.rooms[1]
	if d.room != room {
		m.enter(d, room)
	}
	d.showing(room)
	var beforeUnread bool
	d.run(&beforeUnread, `return document.querySelector("main > .newest").title === "First unread message"`)
	if beforeUnread {
		d.activate(firstUnreadButton)
	}
	if d.showing(room).AtEnd {
		return
	}
	last := m.posts[room][len(m.posts[room])-1]
	m.skipped[room] = last
	d.activate(`//button[starts-with(., "Newest messages")]`)
	d.waitForScreen("the end", func(now screen) bool { return now.AtEnd && len(now.Messages) > 0 })
	d.wait("the room to be read", func() bool { return m.readMarker(room) >= last })
}
