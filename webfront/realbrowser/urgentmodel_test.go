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
	text := fmt.Sprintf("STOP %s %d", m.names[room], len(m.important[room]))
	fields, kind := map[string]any{"key": text, "text": text, "alert": true}, m.posts
	if isFolded {
		fields["reply_to"], fields["thread_only"], kind = 1, true, m.folded
	}
	var posted struct{ ID int }
	m.bob("POST", "/rooms/"+room+"/posts", fields, &posted)
	kind[room], m.important[room] = append(kind[room], posted.ID), append(m.important[room], posted.ID)
	return posted.ID
}

func (m *readModel) importantMessages(_ *modelDevice, _ screen) {
	for _, room := range m.rooms {
		m.postImportant(room, false)
		m.postImportant(room, true)
	}
	m.awaitPosts()
}

// markAllAndUndo keeps what is urgent, and leaves the rest as it was.
func (m *readModel) markAllAndUndo(d *modelDevice, _ screen) {
	room := m.rooms[0]
	d.activate(allUnread)
	m.postImportant(room, false)
	last := m.post(room)
	m.awaitPosts()
	d.activate(`//main//button[.="Mark all as read"][not(@hidden)]`)
	d.find(`//main//button[.="Mark urgent messages as read"][not(@hidden)]`)
	if m.readMarker(room) < last {
		d.t.Fatalf("%s is not read up to %d", m.names[room], last)
	}
	m.checkUrgent()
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
	m.laptop.wait("the message on the SIP device", func() bool {
		for _, post := range phone.Take() {
			m.seen[fmt.Sprintf("%s/%d", room, post.ChatID)] = true
		}
		return m.seen[fmt.Sprintf("%s/%d", room, id)]
	})
	if status := phone.Post(room, "understood"); status != 200 {
		m.laptop.t.Fatalf("the SIP device cannot post: %d, %v", status, phone.Err())
	}
	m.awaitPosts()
}

// unseenOf returns those of some messages of a room that the server takes for unseen.
func (m *readModel) unseenOf(room string, ids []int) []int {
	var about struct {
		Room struct {
			Read          int
			Skipped, Seen []int
		}
	}
	m.alice("GET", "/rooms/"+room+"/members", nil, &about)
	mark := about.Room
	return slices.DeleteFunc(slices.Clone(ids), func(id int) bool {
		return slices.Contains(mark.Seen, id) || id <= mark.Read && !slices.Contains(mark.Skipped, id)
	})
}

// urgentSigns returns the numbers of High importance and of the title, and whether a sign is in view however the
// list of rooms is scrolled: that entry, or on a phone the back arrow, unless the open room has its own sign.
const urgentSigns = `const entry = document.querySelector('nav a[href="#/topicfeed/important"]');
	const isInView = (e) => {
		const { x, y, width, height } = e.getBoundingClientRect();
		return height > 0 && e.contains(document.elementFromPoint(x + width / 2, y + height / 2));
	};
	const signs = [entry, ...document.querySelectorAll(".back[data-unread], main :is(.above, .below) > a")];
	const list = document.querySelector("nav .roomlist"), { scrollTop } = list;
	const inView = [0, list.scrollHeight].every((top) => {
		list.scrollTop = top;
		return signs.some(isInView);
	});
	list.scrollTop = scrollTop;
	return { inView, count: Number(entry.querySelector(".count:not([hidden])")?.dataset.count ?? 0),
		title: Number(/^\((\d+)\)/.exec(document.title)?.[1] ?? 0) }`

func (m *readModel) checkUrgent() {
	m.laptop.t.Helper()
	for _, b := range []*browser{m.laptop, m.phone} {
		var unseen map[string][]int
		b.wait("the signs of urgent messages to agree with the server", func() bool {
			unseen = map[string][]int{}
			count, mentions := 0, 0
			for _, room := range m.rooms {
				unseen[room] = m.unseenOf(room, m.important[room])
				count += len(unseen[room])
				mentions += len(m.unseenOf(room, m.mentions[room]))
			}
			var signs struct {
				InView       bool
				Count, Title int
			}
			b.run(&signs, urgentSigns)
			return signs.Count == count && signs.Title >= count+mentions && (signs.InView || count == 0)
		})
		m.checkShown(unseen)
	}
}

// checkShown fails if an important message has stopped being urgent without having been on a screen.
func (m *readModel) checkShown(unseen map[string][]int) {
	for _, b := range []*browser{m.laptop, m.phone} {
		for _, key := range b.atRest().Seen {
			m.seen[key] = true
		}
	}
	for room, ids := range m.important {
		for _, id := range ids {
			if !slices.Contains(unseen[room], id) && !m.seen[fmt.Sprintf("%s/%d", room, id)] {
				m.laptop.t.Fatalf("the important message %d in %s was never on a screen", id, m.names[room])
			}
		}
	}
}
