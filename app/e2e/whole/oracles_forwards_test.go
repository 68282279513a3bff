package whole

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
)

const (
	forwardOracle   = "forwards"
	forwardIsMissed = "a search by the original's words misses a forward"
	forwardReveals  = "a search finds a forward by words that the person may not read"
)

// A forwarding is a message whose first version links to another one.
type forwarding struct {
	forward, original *message
	couldRead         bool // the author of the forward
}

func linkTo(room string, id uint64) string { return fmt.Sprintf("https://chat.test/#%s/%d", room, id) }

// forwardTo posts a link to a message. It returns nil if the pool refuses that.
func (w *world) forwardTo(r *room, author *person, m *message) *forwarding {
	var shown struct{ Messages []shownMessage }
	w.aside(func() {
		if reply := w.web(author)("GET /rooms/%s/posts?ids=%d", m.room.id, m.id); reply.OK() {
			shown = pooltest.Decode[struct{ Messages []shownMessage }](w.t, reply)
		}
	})
	text := w.newWord(messageText, r)
	reply := w.web(author)(`POST /rooms/%s/posts {"key":%q,"text":"%s %s %s"}`,
		r.id, text, commonWord, text, linkTo(m.room.id, m.id))
	if !reply.OK() {
		return nil
	}
	f := &forwarding{original: m, forward: w.addMessage(text, r, author, pooltest.Decode[committed](w.t, reply).ID)}
	f.couldRead = slices.ContainsFunc(shown.Messages, func(s shownMessage) bool { return s.isShown() && !s.ByAdmin })
	w.forwardings = append(w.forwardings, f)
	return f
}

// otherRoomOf returns a room that a person may read beside some room, or else that room.
func (w *world) otherRoomOf(p *person, beside *room) *room {
	others := slices.DeleteFunc(w.existingRooms(), func(r *room) bool { return r == beside || !w.mayRead(p, r) })
	if len(others) == 0 {
		return beside
	}
	return pick(w.dice, others...)
}

func forward(w *world, m *message) {
	author := w.somebodyIn(m.room)
	w.forwardTo(w.otherRoomOf(author, m.room), author, m)
}

// holdForward puts a hold on the room of a new forward, and tries to remove the original. The oracle for legal holds
// then watches the original through all later steps.
func holdForward(w *world, m *message) {
	author := w.somebodyIn(m.room)
	f := w.forwardTo(w.otherRoomOf(author, m.room), author, m)
	if f == nil || !f.couldRead || w.isUpgrading() { // a leader of the previous release would erase the original
		return
	}
	name := fmt.Sprint("hold", w.step.number)
	if !w.sendWithPreview(`PUT /holds/%s {"reason":"a lawsuit","rooms":[%q]}`, name, f.forward.room.id).OK() {
		return
	}
	w.pool.AwaitErasure() // of what has expired before
	stored := w.storedMessages()
	w.holds[name] = nil
	if stored[f.forward.versions[0]] {
		w.holds[name] = slices.DeleteFunc(slices.Clone(m.versions), func(text *word) bool { return !stored[text] })
	}
	w.aside(func() {
		if w.sendWithPreview(`POST /rooms/%s/messages/remove {"id":%d,"remove":true}`, m.room.id, m.id).OK() {
			m.markErased()
		}
	})
}

// compareForwardsWithHistory checks that a search finds a forward by its original exactly for those who see both.
func compareForwardsWithHistory(w *world, complain complaint) {
	const newest = 4
	if w.isUpgrading() {
		return
	}
	for _, p := range w.online() {
		seen := w.wordsOfHistory(w.viewOf(p), anyMessage)
		for _, f := range w.forwardings[max(0, len(w.forwardings)-newest):] {
			link, text := f.forward.versions[0], f.original.versions[len(f.original.versions)-1]
			if i := slices.IndexFunc(f.original.versions, func(v *word) bool { return seen[v] }); i >= 0 {
				text = f.original.versions[i] // a recovery can lose the newest version
			}
			isFound := w.wordsOfHits(w.search(p.browser, textQuery(beginningOf(text))).Hits)[link]
			switch seesBoth := f.couldRead && seen[link] && seen[text]; {
			case seesBoth && !isFound:
				complain(forwardIsMissed, "%s does not find %s by %s", p, link, text)
			case isFound && !seesBoth:
				complain(forwardReveals, "%s finds %s by %s", p, link, text)
			}
		}
	}
}

// withoutForwards drops the words of forwards, which a search can find by other words than their own.
func (w *world) withoutForwards(words wordSet) wordSet {
	for _, f := range w.forwardings {
		delete(words, f.forward.versions[0])
	}
	return words
}

// isForwarded reports whether somebody who could read a message has forwarded it.
func (w *world) isForwarded(m *message) bool {
	return slices.ContainsFunc(w.forwardings, func(f *forwarding) bool { return f.original == m && f.couldRead })
}

// compareOriginals checks that a person's export has the original of each forward in it, if they see that original.
func (w *world) compareOriginals(p *person, exported, stored wordSet, complain complaint) {
	for _, f := range w.forwardings {
		text := f.original.versions[0]
		isOwed := f.couldRead && exported[f.forward.versions[0]] && stored[text] && w.mayRead(p, text.room)
		if isOwed && !exported[text] && !w.isUpgrading() {
			complain("a person's export lacks the original of a forward", "%s: %s", p, text)
		}
	}
}

// isOrWasForwardedIn reports whether a room has a message or a forward of it, also through further forwards.
func (w *world) isOrWasForwardedIn(m *message, r *room) bool {
	isThere := func(f *forwarding) bool { return f.original == m && w.isOrWasForwardedIn(f.forward, r) }
	return m.room == r || slices.ContainsFunc(w.forwardings, isThere)
}

// wordsOfOwnTexts returns the words of the hits of a compliance search, without the originals beside them.
func (w *world) wordsOfOwnTexts(answer pooltest.Reply) wordSet {
	return w.wordsIn(w.withoutOriginals(answer), messageText)
}

// withoutOriginals returns the hits of a compliance search as JSON.
func (w *world) withoutOriginals(answer pooltest.Reply) string {
	type hit map[string]json.RawMessage
	var hits []hit
	if strings.HasPrefix(answer.Text, "[") {
		hits = pooltest.Decode[[]hit](w.t, answer)
	} else if answer.OK() {
		hits = pooltest.DecodeLines[hit](w.t, answer.Text)
	}
	for _, found := range hits {
		delete(found, "originals")
	}
	return toJSON(hits)
}
