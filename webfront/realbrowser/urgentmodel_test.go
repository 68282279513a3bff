package realbrowser

import (
	"fmt"
	"slices"
	"time"

	"parley/sipfront/siptest"
)

// This file adds urgent messages to readModel. Each stays unseen until it was on a screen, whatever Alice skips or
// marks as read, and until then both devices show a sign of it.

// postImportant lets Bob write with high importance, in the room or in the thread of its first message.
func (m *readModel) postImportant(room string, isFolded bool) int {
	text := fmt.Sprintf("STOP %s %d", m.names[room], len(m.important))
	fields, kind := map[string]any{"key": text, "text": text, "alert": true}, m.posts
	if isFolded {
		fields["reply_to"], fields["thread_only"], kind = 1, true, m.folded
	}
	var posted struct{ ID int }
	m.bob("POST", "/rooms/"+room+"/posts", fields, &posted)
	kind[room] = append(kind[room], posted.ID)
	m.important = append(m.important, modelMessage{room, posted.ID})
	return posted.ID
}

func (m *readModel) importantMessages(_ *modelDevice, _ screen) {
	for _, room := range m.rooms {
		m.postImportant(room, false)
		m.postImportant(room, true)
	}
	m.awaitPosts()
}

// importantBehindPanel lets Bob write to the open room while a panel is open, which on a phone covers the room.
func (m *readModel) importantBehindPanel(d *modelDevice, _ screen) {
	d.activate(`//main/header//button[@data-tab="about"]`)
	d.find(closePanel)
	m.postImportant(d.room, false)
	m.awaitPosts()
	m.checkCounts()
	d.activate(closePanel)
	d.showing(d.room)
}

// visitImportant opens High importance, which must begin at its first new match, and mark the new ones.
func (m *readModel) visitImportant(d *modelDevice, _ screen) {
	m.postImportant(m.otherRoom(d), true)
	m.awaitPosts()
	want := m.stored().newMatches("important")
	d.activate(`//nav//a[@href="#/topicfeed/important"]`)
	for _, message := range want {
		d.find(fmt.Sprintf(`%s//a[@href="#%s"]/span[.="New"]`, matchList, message.key()))
	}
	d.waitUntilTrue(`return document.querySelectorAll("[aria-label=Matches] .fresh").length === arguments[0]`,
		len(want))
	d.waitUntilTrue(`return matchesOnScreen().includes(arguments[0])`, want[0].key())
	d.atRest()
	d.goBack()
	d.showing(d.room)
}

// markAllAndUndo keeps what is urgent, and leaves the rest as it was.
func (m *readModel) markAllAndUndo(d *modelDevice, _ screen) {
	room := m.rooms[0]
	d.activate(allUnread)
	m.postImportant(room, false)
	m.postImportant(room, true)
	last := m.post(room)
	m.awaitPosts()
	m.awaitCounts(d.browser, m.wantedLines)
	d.activate(`//main//button[.="Mark all as read"][not(@hidden)]`)
	d.find(`//main//button[.="Mark urgent messages as read"][not(@hidden)]`)
	if m.readMarker(room) < last {
		d.t.Fatalf("%s is not read up to %d", m.names[room], last)
	}
	if s := m.awaitCounts(d.browser, m.wantedLines); len(s.newMatches("long"))+len(s.newMatches("short")) > 0 {
		d.t.Fatal("Mark all as read has left matches that are not urgent")
	}
	m.checkCounts()
	d.activate(`//main//button[.="Undo"][not(@hidden)]`)
	d.find(`//main//button[.="Mark all as read"][not(@hidden)]`)
	d.lacks(`//main//button[.="Undo"][not(@hidden)]`)
	d.wait("the undo", func() bool { return m.readMarker(room) < last })
	m.enter(d, d.room)
}

// answerBySIP lets Alice write on a SIP device, which reads only what that device has received.
func (m *readModel) answerBySIP(_ *modelDevice, _ screen) {
	room := m.rooms[1]
	phone := siptest.Dial(siptest.Options{Addr: m.sipAddress, User: "alice@contoso.test", Password: "parley",
		Epid: "00000000a11c", Timeout: time.Minute}).SignIn()
	defer phone.Close()
	phone.Join(room)
	id := m.postImportant(room, false)
	var roomURI string
	m.laptop.wait("the message on the SIP device", func() bool {
		for _, post := range phone.Take() {
			m.seen[fmt.Sprintf("%s/%d", room, post.ChatID)] = true
			roomURI = post.ChanURI
		}
		return m.seen[fmt.Sprintf("%s/%d", room, id)]
	})
	if status := phone.Post(roomURI, "understood"); status != 200 {
		m.laptop.t.Fatalf("the SIP device cannot post: %d, %v", status, phone.Err())
	}
	m.awaitPosts()
}

// urgentSignIsInView reports whether a red number is in view at each position of the list of rooms: that of All unread,
// or on a phone that of the button which leads back.
const urgentSignIsInView = `const isInView = (e) => {
		const { x, y, width, height } = e.getBoundingClientRect();
		return height > 0 && e.contains(document.elementFromPoint(x + width / 2, y + height / 2));
	};
	const signs = document.querySelectorAll(
		'nav a[href="#/unread"]:has(.count:not(.quiet, [hidden])), button[data-unread]:not([data-unread=""])');
	const list = document.querySelector("nav .roomlist"), { scrollTop } = list;
	const isAlwaysInView = [0, 0.25, 0.5, 0.75, 1].every((part) => {
		list.scrollTop = part * list.scrollHeight;
		return [...signs].some(isInView);
	});
	list.scrollTop = scrollTop;
	return isAlwaysInView`

// checkUrgent fails if a message has stopped being urgent without having been on a screen, or if a device shows no sign
// of the others.
func (m *readModel) checkUrgent(d *modelDevice, s storedReading) {
	d.t.Helper()
	var mentions []modelMessage
	for _, room := range m.rooms {
		mentions = append(mentions, messagesIn(room, m.mentions[room])...)
	}
	urgent := slices.Concat(s.unseen(mentions), s.newMatches("important"))
	for _, message := range slices.Concat(mentions, m.important) {
		if !slices.Contains(urgent, message) && !m.wasShown(message) {
			d.t.Fatalf("the urgent message %d in %s was never on a screen", message.id, m.names[message.room])
		}
	}
	if len(urgent) > 0 {
		d.waitUntilTrue(urgentSignIsInView)
	}
}

// wasShown reports whether a screen has had a message, in its room or in a topic feed.
func (m *readModel) wasShown(message modelMessage) bool {
	isKnown := func() bool { return m.seen[message.key()] || m.seen["match "+message.key()] }
	if !isKnown() {
		m.askScreens()
	}
	return isKnown()
}
