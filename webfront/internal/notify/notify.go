// Package notify has the rule for which messages a user wants to be told of, and sends Web Push and mail for them. It
// tells where a message is, never what it says: devices read it through the gate, which records that.
package notify

import (
	"parley/internal/front/presence"
	"parley/internal/text/words"
	"parley/log/event"
	"parley/projections/chat"
)

// Reason says why a user is told of a message.
type Reason string

// The reasons.
const (
	Mention Reason = "mention"
	Reply   Reason = "reply" // in a thread that the user follows
	Word    Reason = "word"
	All     Reason = "all"
)

// Covers reports whether there is a reason, and it counts for a message. Somebody who wants all messages of a room does
// not want those that are shown only in their threads.
func (r Reason) Covers(p *event.Posted) bool { return r != "" && (r != All || !p.Folded()) }

// Wish is what a user wants to be told of in one room. The zero Wish is nothing.
type Wish struct {
	Mentions bool
	all      bool
	words    []string
	patterns []words.Pattern // of words, from their first use
}

// WishOf returns the wish of a user. heard says that the messages reach the device anyway; otherwise the user must be able to read them later.
func WishOf(st *chat.State, r *chat.Room, user event.Principal, heard bool) Wish {
	level := st.Notify(r, user)
	if level == event.NotifyNone || silenced(st, user) {
		return Wish{}
	}
	w := Wish{Mentions: true}
	own := st.Preferences(user).Words
	if (level == event.NotifyAll || len(own) > 0) && st.Listed(r, user) && (heard || st.Rights(r.ID, user).ReadHistory && st.ShowsHistory(r.ID)) {
		w.all, w.words = level == event.NotifyAll, own
	}
	return w
}

// silenced reports whether a user does not want to be disturbed at the time of the state's newest event.
func silenced(st *chat.State, user event.Principal) bool {
	return presence.DoNotDisturb(st.Preferences(user), st.At().UTC())
}

// Of returns why the user is told of a new message of somebody else that is no mention, "" if not. folded returns Fold of the message.
func (w *Wish) Of(folded func() []byte) Reason {
	for _, word := range w.words {
		w.patterns = append(w.patterns, words.Phrase(word)...)
	}
	w.words = nil
	switch {
	case len(w.patterns) > 0 && words.Finds(w.patterns, true, folded()):
		return Word
	case w.all:
		return All
	}
	return ""
}

// Fold returns the text in which words are looked for.
func Fold(p *event.Posted) []byte { return []byte(words.FoldText(p.Title + "\n" + p.Text)) }
