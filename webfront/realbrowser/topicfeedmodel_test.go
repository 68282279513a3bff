package realbrowser

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/suite"
)

var (
	topicSeed   = flag.Uint64("topicfeeds.seed", 1, "seed of TestTopicFeedsAreTrue")
	topicRounds = flag.Int("topicfeeds.rounds", 2, "how often TestTopicFeedsAreTrue makes each kind of change")
)

const topicQuery = "(coupon OR yield) NOT rumour"

// topicMessage is what the test knows of one of Alice's messages.
type topicMessage struct {
	room, text string
	id         uint64
	edits      int
}

// topicModel changes messages and rights, and knows what Bob's topic feed must show.
type topicModel struct {
	*office
	bob      *browser
	rng      *rand.Rand
	rooms    map[string]string // ids by name
	barred   map[string]bool   // names of the rooms that Bob cannot read now
	messages []topicMessage    // in the order of their newest versions

	checked map[string]bool // texts whose readers were checked; since then, the other device has found them too
}

// Bob has entered the first room, has the next two in his list, and has not joined the last one.
var topicRooms = []string{"entered", "private", "walled", "public"}

// After each seeded change, a topic feed that stays open shows what the model has, and what a new search finds.
// "Who saw this?" names its reader.
func TestTopicFeedsAreTrue(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	t.Logf("-topicfeeds.seed %d", *topicSeed)
	m := newTopicModel(t)
	changes := []struct {
		name string
		run  func()
	}{
		{"posts", m.postEverywhere}, {"edits", m.editSome}, {"folded replies", m.replyFolded},
		{"a withdrawal", m.withdraw}, {"an erasure", m.erase}, {"membership", m.toggleMembership},
		{"a barrier", m.toggleBarrier}, {"sleep", m.sleep}, {"killed nodes", m.killNodes},
	}
	m.write("public", false, 0)
	m.postEverywhere()
	m.check()
	if m.bobSaw(m.messages[0]) {
		t.Error("Bob is on record for a message that does not match")
	}
	for range *topicRounds {
		for _, i := range m.rng.Perm(len(changes)) {
			t.Log(changes[i].name)
			changes[i].run()
			m.check()
		}
	}
}

func newTopicModel(t *testing.T) *topicModel {
	m := &topicModel{office: newOffice(t), rng: rand.New(rand.NewPCG(*topicSeed, 0)),
		rooms: map[string]string{}, barred: map[string]bool{}, checked: map[string]bool{}}
	m.bob = m.devices[0]
	// The other device only searches. A search on the first one would make its stream follow the hits.
	m.devices[1].find(lobby)
	m.devices[1].call("POST", "/url", map[string]string{"url": m.page + "assets/none"}, nil)
	m.rooms["public"] = m.room("public", "alice")
	for _, name := range topicRooms[:3] {
		m.rooms[name] = fmt.Sprint(m.ask("POST", "/rooms", map[string]any{"name": name, "category": "General",
			"privacy": "closed", "members": map[string]any{"add": []string{"alice", "bob"}}}))
	}
	m.admin("room", "set", "walled", "--members-add", "erin")
	m.bob.click(`//nav//a[@aria-label="entered"]`)
	m.bob.find(`//h1[.="entered"]`)
	m.bob.request("PUT", "/me/topic-feeds/bonds", map[string]any{"name": "Bonds", "query": topicQuery})
	m.bob.click(topicFeedLink("Bonds", 0))
	m.bob.find(`//h2[.="No matches yet"]`)
	return m
}

// text returns a new text that matches, or one that does not.
func (m *topicModel) text(matches bool) string {
	words := []string{"other lunch", "other coupon rumour"}
	if matches {
		words = []string{"match coupon", "match Coupons", "match YIELD"}
	}
	return words[m.rng.IntN(len(words))] + " " + m.key()
}

func (m *topicModel) isShown(message topicMessage) bool {
	return strings.HasPrefix(message.text, "match") && !m.barred[message.room]
}

// isFrozen reports whether the barrier stops all writing in a room.
func (m *topicModel) isFrozen(room string) bool { return room == "walled" && m.barred[room] }

func (m *topicModel) write(room string, matches bool, replyTo uint64) {
	text := m.text(matches)
	id, _ := m.ask("POST", "/rooms/"+m.rooms[room]+"/posts",
		map[string]any{"key": m.key(), "text": text, "reply_to": replyTo, "thread_only": replyTo != 0}).(float64)
	m.messages = append(m.messages, topicMessage{room, text, uint64(id), 0})
}

// pick returns the index of a message that the topic feed shows, or of one that it does not show.
func (m *topicModel) pick(shown bool) int {
	for _, i := range m.rng.Perm(len(m.messages)) {
		if m.isShown(m.messages[i]) == shown && !m.isFrozen(m.messages[i].room) {
			return i
		}
	}
	m.write("public", shown, 0)
	return len(m.messages) - 1
}

// takeOut removes such a message from the model, and returns it with its path.
func (m *topicModel) takeOut(shown bool) (topicMessage, string) {
	i := m.pick(shown)
	message := m.messages[i]
	m.messages = slices.Delete(m.messages, i, i+1)
	return message, fmt.Sprintf("/rooms/%s/posts/%d", m.rooms[message.room], message.id)
}

func (m *topicModel) postEverywhere() {
	for _, i := range m.rng.Perm(2 * len(topicRooms)) {
		if room := topicRooms[i/2]; !m.isFrozen(room) {
			m.write(room, i%2 == 0, 0)
		}
	}
}

func (m *topicModel) editSome() {
	for _, edit := range []struct{ matched, matches bool }{{true, true}, {true, false}, {false, true}} {
		message, path := m.takeOut(edit.matched)
		message.text = m.text(edit.matches)
		message.edits++
		m.ask("PUT", path, map[string]any{"key": m.key(), "text": message.text})
		m.messages = append(m.messages, message)
	}
}

func (m *topicModel) replyFolded() {
	for _, shown := range []bool{true, false} {
		i := m.pick(shown)
		m.write(m.messages[i].room, true, m.messages[i].id)
	}
}

func (m *topicModel) withdraw() {
	_, path := m.takeOut(true)
	m.ask("DELETE", path+"?key="+m.key(), nil)
}

func (m *topicModel) erase() {
	message, _ := m.takeOut(true)
	m.admin("message", "rm", message.room, "--id", fmt.Sprint(message.id), "--remove", "--force")
}

func (m *topicModel) toggleMembership() {
	option := "--members-remove"
	if m.barred["private"] {
		option = "--members-add"
	}
	m.write("private", true, 0)
	m.admin("room", "set", "private", option, "bob")
	m.barred["private"] = !m.barred["private"]
	m.postEverywhere()
}

func (m *topicModel) toggleBarrier() {
	if m.barred["walled"] {
		m.admin("wall", "rm", "deals", "--force")
	} else {
		m.write("walled", true, 0)
		m.admin("wall", "new", "deals", "--between", "bob", "--and", "erin", "--exempt", "public", "--force")
	}
	m.barred["walled"] = !m.barred["walled"]
	m.postEverywhere()
}

// sleep changes messages while the laptop hears nothing. It wakes an hour later.
func (m *topicModel) sleep() {
	m.bob.offline(true)
	m.bob.find(`//*[@role="status"][contains(., "connection is lost")]`)
	m.postEverywhere()
	m.editSome()
	m.erase()
	m.bob.run(nil, `const { now } = Date; Date.now = () => now() + 3600_000`)
	m.bob.offline(false)
}

// killNodes kills each node in turn, because the test does not know which one has Bob's stream.
func (m *topicModel) killNodes() {
	for _, node := range m.rng.Perm(len(m.cmd)) {
		m.kill(node)
		m.write("public", true, 0)
		m.editSome()
		m.start(node)
	}
}

// The scripts return "ROOM: TEXT" for all matches, the oldest first.
const (
	// It asks for earlier matches as long as there are any.
	shownMatches = `document.querySelector(".topic-feed .start > button:not([hidden])")?.click();
		return [...document.querySelectorAll(".topic-feed .hits > li")].map((row) =>
			row.querySelector(".head bdi").textContent + ": " + row.querySelector(".written").textContent)`
	searchedMatches = `const page = async (before) => {
			const query = new URLSearchParams({ text: arguments[0], before });
			const found = await (await fetch("/chat/v1/messages?" + query)).json();
			return [...found.hits, ...(found.before ? await page(found.before) : [])];
		};
		return page(0).then((hits) => hits.map((hit) => hit.name + ": " + hit.message.text).reverse(), () => [])`
)

func (m *topicModel) check() {
	m.t.Helper()
	var want []string
	for _, message := range m.messages {
		if m.isShown(message) {
			want = append(want, message.room+": "+message.text)
		}
	}
	m.awaitMatches(m.bob, "the topic feed", shownMatches, want)
	// This comes before the search, which would make Bob a reader too.
	for _, message := range m.messages {
		if m.isShown(message) && !m.checked[message.text] {
			m.bob.wait(fmt.Sprintf("Bob among the readers of %+v", message), func() bool { return m.bobSaw(message) })
			m.checked[message.text] = true
		}
	}
	m.awaitMatches(m.devices[1], "a new search", searchedMatches, want)
}

// bobSaw reports whether Bob is on record for the newest version of a message.
func (m *topicModel) bobSaw(message topicMessage) bool {
	printed := m.admin("message", "readers", message.room, "--id", fmt.Sprint(message.id), "--purpose", "Test")
	for line := range bytes.Lines(printed) {
		var reader struct {
			By       string
			Versions []int
		}
		if err := json.Unmarshal(line, &reader); err != nil {
			m.t.Fatalf("%v: %s", err, printed)
		}
		hasVersion := message.edits == 0 || slices.Contains(reader.Versions, message.edits+1)
		if hasVersion && strings.Contains(reader.By, "bob@contoso.test") {
			return true
		}
	}
	return false
}

func (m *topicModel) awaitMatches(b *browser, where, script string, want []string) {
	m.t.Helper()
	b.wait(fmt.Sprintf("%s to have %q", where, want), func() bool {
		var got []string
		b.run(&got, script, topicQuery)
		return slices.Equal(got, want)
	})
}
