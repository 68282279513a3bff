package realbrowser

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// This file checks the numbers of readModel. Each must be the length of a list, which the model makes from Bob's
// messages and from the read markers and positions that the server has stored.

type modelMessage struct {
	room string
	id   int
}

func (m modelMessage) key() string { return fmt.Sprintf("%s/%d", m.room, m.id) }

func messagesIn(room string, ids []int) (all []modelMessage) {
	for _, id := range slices.Sorted(slices.Values(ids)) {
		all = append(all, modelMessage{room, id})
	}
	return all
}

// matches returns the messages of each topic feed, the oldest first.
func (m *readModel) matches() map[string][]modelMessage {
	long, short := m.rooms[0], m.rooms[1]
	isImportant := func(message modelMessage) bool { return slices.Contains(m.important, message) }
	return map[string][]modelMessage{
		"important": m.important,
		"long":      messagesIn(long, slices.Concat(m.posts[long], m.folded[long])),
		"short":     slices.DeleteFunc(messagesIn(short, m.posts[short]), isImportant),
	}
}

// storedMark is how far the server takes a room as read by Alice.
type storedMark struct {
	Read          int
	Skipped, Seen []int
}

// storedReading is what the server keeps of Alice's reading.
type storedReading struct {
	marks         map[string]storedMark     // by room
	afterPosition map[string][]modelMessage // by topic feed: the matches that its position has not passed
}

func (m *readModel) stored() storedReading {
	s := storedReading{marks: map[string]storedMark{}, afterPosition: m.matches()}
	for _, room := range m.rooms {
		var about struct{ Room storedMark }
		m.alice("GET", "/rooms/"+room+"/members", nil, &about)
		s.marks[room] = about.Room
	}
	for feed, all := range s.afterPosition {
		s.afterPosition[feed] = all[slices.Index(all, m.lastPassed(feed))+1:]
	}
	return s
}

// lastPassed returns the newest match up to the position of a topic feed, if there is one.
func (m *readModel) lastPassed(feed string) modelMessage {
	var page struct {
		Seen int
		Hits []struct {
			Room    string
			Message struct{ ID int }
		}
	}
	m.alice("GET", "/messages?before=1&topic_feed="+feed, nil, &page)
	position := fmt.Sprintf("/messages?before=%d&topic_feed=%s", page.Seen+1, feed)
	if _, isKnown := m.passed[position]; !isKnown { // each search is recorded
		m.alice("GET", position, nil, &page)
		m.passed[position] = modelMessage{}
		if len(page.Hits) > 0 {
			m.passed[position] = modelMessage{page.Hits[0].Room, page.Hits[0].Message.ID}
		}
	}
	return m.passed[position]
}

// unseen returns those of some messages that were not seen in their rooms.
func (s storedReading) unseen(messages []modelMessage) []modelMessage {
	return slices.DeleteFunc(slices.Clone(messages), func(m modelMessage) bool {
		mark := s.marks[m.room]
		return slices.Contains(mark.Seen, m.id) || m.id <= mark.Read && !slices.Contains(mark.Skipped, m.id)
	})
}

func (s storedReading) newMatches(feed string) []modelMessage { return s.unseen(s.afterPosition[feed]) }

// unread returns how many of Bob's messages after a room's read marker were not seen.
func (m *readModel) unread(s storedReading, room string) int {
	isPassed := func(message modelMessage) bool { return message.id <= s.marks[room].Read }
	return len(slices.DeleteFunc(s.unseen(messagesIn(room, m.posts[room])), isPassed))
}

// urgent returns the number of a room's unseen mentions, and of its new important messages.
func (m *readModel) urgent(s storedReading, room string) (mentions, important int) {
	isElsewhere := func(message modelMessage) bool { return message.room != room }
	mentions = len(s.unseen(messagesIn(room, m.mentions[room])))
	return mentions, len(slices.DeleteFunc(s.newMatches("important"), isElsewhere))
}

// shownCounts returns the numbers of the title, of the side bar by the address of each line, and of All unread.
// Those of the side bar begin with "!" if they are red.
const shownCounts = `const counts = { title: /^\((\d+)\)/.exec(document.title)?.[1] ?? "0" };
	for (const link of document.querySelectorAll("nav a")) {
		const count = link.querySelector(".count:not([hidden])");
		counts[link.hash] = count ? (count.matches(".quiet") ? "" : "!") + count.dataset.count : "0";
	}
	for (const { dataset, firstChild } of document.querySelectorAll(".all-unread li")) {
		const facts = [...firstChild.querySelectorAll(".badge:not(.main), small")].map((fact) => fact.textContent);
		counts["All unread " + (dataset.room ?? dataset.topicFeed)] = facts.join(", ");
	}
	return counts`

func countText(n int) string {
	if n > 99 {
		return "99+"
	}
	return strconv.Itoa(n)
}

// badgeText is a number of the side bar, as shownCounts has it.
func badgeText(unread, urgent int) string {
	if urgent > 0 {
		return "!" + countText(urgent)
	}
	return countText(unread)
}

// wantedCounts returns the numbers that a device must show, given its open room.
func (m *readModel) wantedCounts(s storedReading, open string) map[string]string {
	want := map[string]string{}
	allMentions, allUrgent := 0, 0
	for _, room := range m.rooms {
		mentions, important := m.urgent(s, room)
		allMentions, allUrgent = allMentions+mentions, allUrgent+mentions+important
		if room != open || mentions+important > 0 { // the open room has a grey number only while Alice is away
			want["#"+room] = badgeText(m.unread(s, room), mentions+important)
		}
	}
	replies := 0
	for room, folded := range m.folded {
		replies += len(folded) - len(m.readReplies(room))
	}
	want["title"] = strconv.Itoa(allUrgent)
	want["#/mentions"] = badgeText(0, allMentions)
	want["#/threads"] = badgeText(replies, 0)
	want["#/topicfeed/important"] = badgeText(0, len(s.newMatches("important")))
	want["#/topicfeed/long"] = badgeText(len(s.newMatches("long")), 0)
	want["#/topicfeed/short"] = badgeText(len(s.newMatches("short")), 0)
	if allUrgent > 0 {
		want["#/unread"] = badgeText(0, allUrgent)
	}
	return want
}

// awaitCounts waits until a device shows the wanted numbers, and returns what the server had stored then.
func (m *readModel) awaitCounts(b *browser, wanted func(storedReading) map[string]string) (s storedReading) {
	b.t.Helper()
	var wrong []string
	defer func() {
		if len(wrong) > 0 {
			b.t.Logf("wrong counts: %q; the read markers: %+v", wrong, s.marks)
		}
	}()
	b.wait("every count to equal its list", func() bool {
		s, wrong = m.stored(), nil
		want, shown := wanted(s), map[string]string{}
		b.run(&shown, shownCounts)
		for _, place := range slices.Sorted(maps.Keys(want)) {
			if shown[place] != want[place] {
				wrong = append(wrong, fmt.Sprintf("%s shows %s instead of %s", place, shown[place], want[place]))
			}
		}
		return len(wrong) == 0
	})
	return s
}

// checkCounts fails if a number of a device is wrong, or if it hides that something is urgent.
func (m *readModel) checkCounts() {
	for _, d := range m.devices {
		s := m.awaitCounts(d.browser, func(s storedReading) map[string]string { return m.wantedCounts(s, d.room) })
		m.checkUrgent(d, s)
	}
}

// wantedLines returns what All unread must say of the rooms and topic feeds, as shownCounts has it.
func (m *readModel) wantedLines(s storedReading) map[string]string {
	want := map[string]string{}
	for _, room := range m.rooms {
		mentions, important := m.urgent(s, room)
		var facts []string
		formats := []string{"Urgent: %d", "To you: %d", "%d unread"}
		for i, n := range []int{important, mentions, m.unread(s, room)} {
			if n > 0 {
				facts = append(facts, fmt.Sprintf(formats[i], n))
			}
		}
		want["All unread "+room] = strings.Join(facts, ", ")
	}
	kinds := map[string]string{"important": "Urgent: ", "long": "New matches: ", "short": "New matches: "}
	for feed, kind := range kinds {
		want["All unread "+feed] = ""
		if n := len(s.newMatches(feed)); n > 0 {
			want["All unread "+feed] = kind + countText(n)
		}
	}
	return want
}
