// Package display puts a conversation into the words that SIP users read. SIP clients know no edits, deletions,
// replies, reactions or pins, so these become marks in the text. The package also writes the lines and lists for
// softphones, and divides long texts into parts. It does no input or output.
//
// A message goes through up to three steps:
//
//	post := context.Post(state, room, message) // what an XCCOS client gets
//	text := Line(&post)                        // for a softphone; Text leaves out the author's name
//	parts := Parts(text, PartSize(…))          // one for each MESSAGE
package display

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"parley/internal/front/access/gate"
	"parley/internal/text/filename"
	"parley/internal/text/plain"
	"parley/internal/text/rtf"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/sipfront/xccos"
	"parley/sipfront/xccos/content"
)

// Reference is an earlier message, as far as the reader may know it. By is empty if the message is not kept.
type Reference struct {
	By       event.Principal
	At       event.Time
	Rank     int    // from 1, among several messages of its author in that second; otherwise 0
	Quote    string // its text, if the reader has received that
	Previous string // for a live edit: the text that the edit replaces, if the reader has received that
}

// References are the messages of one room that other messages or notices refer to, by id.
type References map[uint64]Reference

// Context is what the words of a room's messages depend on, apart from the state. Each field may be empty.
type Context struct {
	Site       string // address of the web client, for links to files
	References References

	// With Annotate, a message gets a last line for its pin and its Reactions. That is for the history.
	Annotate  bool
	Reactions map[uint64]history.Reactions

	ExpiredUpTo event.Time // an edit does not have the pin of a first version up to this time
}

// Post returns a message as XCCOS clients get it. history.Of makes the message of a live event.
func (c *Context) Post(st *chat.State, room event.RoomID, m *history.Message) xccos.Post {
	author, name := st.Author(m.By, m.At)
	name = Marked(st, author, name)
	p := xccos.Post{ChanURI: chat.RoomURI(st.Domain(), room), Author: string(author), Display: name, Alert: m.Alert,
		ChatID: m.ID, TS: xccos.FormatTime(m.At)}
	if m.Replaces.Withdrawn {
		original := c.original(m)
		p.Text, p.Alert = "[Deleted "+original.named(st)+"]", false
		return p
	}
	title, text := c.marked(st, m)
	// A client that shows the RTF instead of the text would hide our marks, and would show a forged one.
	if title == m.Title && text == m.Text && !mayHaveMark(m.RTF) {
		p.RTF = m.RTF
	}
	text = WithFiles(c.Site, text, m.Links, room, m.ID)
	if c.Annotate {
		first := cmp.Or(m.Replaces.Original(), m.ID)
		text = Annotated(text, gate.IsPinned(st, room, first, c.ExpiredUpTo), c.Reactions[first].Counts)
	}
	if p.Text = text; m.Story {
		p.Text = content.Join(title, text)
	}
	return p
}

// mayHaveMark reports whether an RTF form could show something like a mark. Its words tell that only if it has nothing
// else: no picture, no hidden text, and no letters of another size or colour, which may be too faint to see.
func mayHaveMark(form string) bool {
	if form == "" {
		return false
	}
	words := rtf.Words(form)
	_, moreThanWords := rtf.Other(form, words)
	return moreThanWords || Disarm(words) != words
}

// marked returns the title and text of a message with their marks. Clients may show only the title of a story, so the
// mark of an edit goes there.
func (c *Context) marked(st *chat.State, m *history.Message) (title, text string) {
	title, text = Disarm(m.Title), Disarm(m.Text)
	original := c.original(m)
	switch {
	case m.ByAdmin && m.Replaces.Any():
		text = replacement(original.named(st), m.Text)
	case m.ByAdmin:
		text = Replaced(m.Text)
	}
	if m.ReplyTo != 0 {
		text = Reply(c.References[m.ReplyTo].Quoted(st), text)
	}
	if !m.Replaces.Any() || m.ByAdmin {
		return title, text
	}
	mark := "[Edited " + strings.TrimSpace(original.named(st)+" "+excerpt(original.Previous)) + "]"
	if m.Story {
		return mark + " " + title, text
	}
	return title, strings.TrimSuffix(mark+"\n"+text, "\n")
}

// original returns the first version of an edited or deleted message. If that is not known, it returns the version
// that m replaces.
func (c *Context) original(m *history.Message) Reference {
	if r := c.References[m.Replaces.Original()]; r.By != "" {
		return r
	}
	return Reference{By: m.By, At: m.Replaces.At}
}

// Quoted names the message by its author and its first words, or without a quote by its author and time.
func (r Reference) Quoted(st *chat.State) string {
	if words := excerpt(r.Quote); words != "" && r.By != "" {
		return messageOf(st, r.By, r.At) + " " + words
	}
	return r.named(st)
}

// named names the message by its author and time.
func (r Reference) named(st *chat.State) string {
	if r.By == "" {
		return "an earlier message"
	}
	day, clock := r.At.UTC().Format(time.DateOnly), r.At.UTC().Format(time.TimeOnly)
	if r.Rank > 0 {
		day += ", the " + ordinal(r.Rank) + " at"
	}
	return messageOf(st, r.By, r.At) + " from " + day + " " + clock + " UTC"
}

func ordinal(n int) string {
	if last := n % 10; 1 <= last && last <= 3 && n%100/10 != 1 {
		return strconv.Itoa(n) + [...]string{"st", "nd", "rd"}[last-1]
	}
	return strconv.Itoa(n) + "th"
}

func messageOf(st *chat.State, by event.Principal, at event.Time) string {
	author, name := st.Author(by, at)
	return "the message of " + Name(Marked(st, author, cmp.Or(name, author.Address())))
}

// quoteLength is how many characters of a message a quote has.
const quoteLength = 80

// excerpt returns the first words of a text in quotation marks, which the words cannot close; "" if there are none.
func excerpt(text string) string {
	words := []rune(strings.Join(strings.Fields(text), " "))
	if len(words) == 0 {
		return ""
	}
	if len(words) > quoteLength {
		words = append(words[:quoteLength], '…')
	}
	return plain.Quote(string(words))
}

// Reply returns the text of a message that answers a quoted one.
func Reply(quoted, text string) string {
	return strings.TrimSuffix("Reply to "+quoted+":\n"+text, "\n")
}

// Replaced returns an administrator's text for the place of the message that it replaces. Clients show it under the
// name of that message's author.
func Replaced(text string) string {
	if text == chat.DefaultReplacement { // it says so itself
		return text
	}
	return "[Replaced by an administrator] " + text
}

// replacement returns an administrator's text for any other place, so it says what is replaced.
func replacement(original, text string) string {
	mark := "[Replaced by an administrator: " + original + "]"
	if text == chat.DefaultReplacement { // the mark says the same
		return mark
	}
	return mark + "\n" + Disarm(text)
}

// Annotated returns the text of a message in the history, with a last line for its pin and its reactions.
func Annotated(text string, pinned bool, reactions []history.Count) string {
	var all []string
	if pinned {
		all = append(all, "pinned")
	}
	for _, n := range reactions {
		all = append(all, fmt.Sprint(n.Emoji, " ", n.People))
	}
	if len(all) == 0 {
		return text
	}
	return strings.TrimPrefix(text+"\n["+strings.Join(all, ", ")+"]", "\n")
}

const important = "[High importance] "

// SpellOut rewrites a post for an XCCOS client that shows only its text, as it is: high importance becomes a mark, and
// the title of a story a first line. Line and Text do that by themselves.
func SpellOut(p *xccos.Post) { p.Text = spelledOut(p) }

// SpellOutAll is SpellOut for the posts of a reply, which may be nil.
func SpellOutAll(d *xccos.Data) {
	if d == nil {
		return
	}
	for i := range d.Chans {
		for j := range d.Chans[i].Posts {
			SpellOut(&d.Chans[i].Posts[j])
		}
	}
}

// WithFiles returns the text of a message with a line for each uploaded file. site may be empty.
func WithFiles(site, text string, links []event.Link, room event.RoomID, id uint64) string {
	for _, l := range links {
		if l.Kind != event.LinkFile || l.Type == "" { // the text has the links that SIP clients write
			continue
		}
		if text != "" {
			text += "\n"
		}
		text += Disarm(filename.Clean(l.Name)) + " (" + size(l.Size) + ")"
		if site != "" {
			text += ": " + site + "/#" + string(room) + "/" + strconv.FormatUint(id, 10)
		}
	}
	return text
}

// size returns a number of bytes for people.
func size(n uint64) string {
	for _, unit := range []string{"bytes", "KB", "MB"} {
		if n < 1000 {
			return strconv.FormatUint(n, 10) + " " + unit
		}
		n = (n + 500) / 1000
	}
	return strconv.FormatUint(n, 10) + " GB"
}
