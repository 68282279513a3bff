package whole

// This file chooses who and what a step is about. A choice returns nil if there is no candidate.

import (
	"fmt"
	"slices"
	"strings"
)

// somebody returns a person who is signed in. Operations never disable or remove the first two people.
func (w *world) somebody() *person { return pick(w.dice, w.online()...) }

func (w *world) somebodyElse(than *person) *person {
	return pick(w.dice, slices.DeleteFunc(w.present(), func(p *person) bool { return p == than })...)
}

// somebodyDispensable returns a person whom an operation may disable or remove.
func (w *world) somebodyDispensable() *person {
	return pick(w.dice, w.present()[2:]...)
}

// somebodyOrGroup returns the name of a person or of a group, for a safeguard.
func (w *world) somebodyOrGroup() string {
	return pick(w.dice, pick(w.dice, w.present()...).name, "group:"+pick(w.dice, groups...))
}

// someFormerName returns a name that a guest, or one of the staff, has given up.
func (w *world) someFormerName(ofGuest bool) string {
	isOfOther := func(name string) bool { return strings.Contains(name, "@") != ofGuest }
	return pick(w.dice, slices.DeleteFunc(slices.Clone(w.formerNames), isOfOther)...)
}

// somebodyIn usually returns a person who may read a room, and sometimes anybody.
func (w *world) somebodyIn(r *room) *person {
	anybody, tries := w.somebody(), w.dice.oneIn(8)
	admitted := pick(w.dice, slices.DeleteFunc(w.online(), func(p *person) bool { return !w.mayRead(p, r) })...)
	if tries || admitted == nil {
		return anybody
	}
	return admitted
}

// someRoom returns a room or a direct conversation. Operations never remove the first room.
func (w *world) someRoom() *room { return pick(w.dice, w.existingRooms()...) }

func (w *world) someNamedRoom() *room {
	return pick(w.dice, slices.DeleteFunc(w.existingRooms(), func(r *room) bool { return r.direct })...)
}

// someMessage returns one of the newest messages that meet all conditions.
func (w *world) someMessage(conditions ...func(*message) bool) *message {
	const newest = 10
	candidates := slices.DeleteFunc(slices.Clone(w.messages), func(m *message) bool {
		isUnmet := func(meets func(*message) bool) bool { return !meets(m) }
		return m.room.removed || slices.ContainsFunc(conditions, isUnmet)
	})
	return pick(w.dice, candidates[max(0, len(candidates)-newest):]...)
}

func hasAuthorOnline(m *message) bool { return m.author != nil && m.author.browser != nil }
func hasFile(m *message) bool         { return m.file != nil }
func isReply(m *message) bool         { return m.isReply }

// withMessage makes an operation on a message, which does nothing while there is no such message.
func withMessage(run func(*world, *message), conditions ...func(*message) bool) func(*world) {
	return func(w *world) {
		if m := w.someMessage(conditions...); m != nil {
			run(w, m)
		} else {
			w.result.counts["steps without a message"]++
		}
	}
}

// flaggedTerm is what content policies look for.
const flaggedTerm = "bribe"

// policyTerm is how they spell it. The search of users does not find flaggedTerm by it.
const policyTerm = "bri-be"

// textWith returns the text of a message.
func (w *world) textWith(unique *word) string {
	mentioned := pick(w.dice, w.present()...)
	long := strings.Repeat("very ", 30) + "long"
	ending := pick(w.dice, "", "", "mention", "mention", "mention", "@all", flaggedTerm,
		"**bold** `code` [label](https://dms.example.com/d/7) end", "日本語 é <b>&", "a\nb", long)
	if ending == "mention" {
		ending = "@" + mentioned.name
	}
	return fmt.Sprint(commonWord, " ", unique, " ", ending)
}

// addMessage notes a message that the pool has accepted.
func (w *world) addMessage(text *word, r *room, author *person, id uint64) *message {
	m := &message{room: r, author: author, id: id, posted: w.pool.Now()}
	w.messages = append(w.messages, m)
	w.addVersion(m, text, id)
	return m
}

func (w *world) addVersion(m *message, text *word, id uint64) {
	text.room, text.message = m.room, m
	m.versions, m.latest = append(m.versions, text), id
	w.pool.Settle()
	for _, p := range w.present() {
		text.admitted[p] = w.mayRead(p, m.room)
	}
}

// addMessageFromLog notes a message whose sender is not told its room and id, if the audit log has it.
func (w *world) addMessageFromLog(text *word, author *person, since uint64) *message {
	for _, e := range w.pool.Events(since, "kind=posted&kind=message_imported") {
		if w.wordsIn(e.Line)[text] {
			return w.addMessage(text, w.roomWithID(idOfRoom(e.Room)), author, e.MessageID)
		}
	}
	return nil
}
