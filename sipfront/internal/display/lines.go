package display

import (
	"cmp"
	"strconv"
	"strings"

	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/xccos"
	"parley/sipfront/xccos/content"
)

// Further is at the start of each line of a message but the first, so that none can pass for a line of another author
// or of the server. It is not only blanks, because clients trim them.
const Further = "  | "

// Name returns the name of a person or room as a part of a line. It is quoted if it could be read as more than a name.
func Name(name string) string {
	if strings.ContainsAny(name, `:;,[]|"`) || strings.HasPrefix(name, "(") ||
		strings.ContainsFunc(name, plain.Steers) {
		return plain.Quote(name)
	}
	return name
}

// Line is a post as softphones show it in a room or group: the author's name before its Text.
func Line(p *xccos.Post) string {
	return Name(cmp.Or(p.Display, event.Principal(p.Author).Address())) + ": " + Text(p)
}

// Text is a post as plain text, for a conversation in which the sender's address says who wrote it.
func Text(p *xccos.Post) string { return Lines(spelledOut(p)) }

// Own goes before a user's own message in a conversation whose window belongs to the other side.
const Own = "[You, on another device] "

// spelledOut returns the text of a post for a client that knows neither stories nor high importance.
func spelledOut(p *xccos.Post) string {
	text := p.Text
	if title, body := content.Split(text); title != "" && body != "" {
		text = title + "\n" + body
	}
	if p.Alert {
		text = important + text
	}
	return text
}

// Lines marks the further lines of a text, and escapes characters that steer a terminal or the direction of text.
func Lines(text string) string { return plain.Indent(text, "\n"+Further) }

// Help is the answer of a room to the word "help".
const Help = "What you write here is posted in the room, and what others write comes to you. " +
	`A message that is one of these words is for the room itself:
join - come in without saying anything
leave - go out; nothing more comes to you
who - who is here
last 20 - the last messages, as many as you say
help - this text`

// defaultLast is the number of messages that "last" shows without a number.
const defaultLast = 20

// Command returns the word of Help that a message consists of, in lower case and with its number. It returns "" if the
// message is a normal post.
func Command(text string) (word string, n int) {
	f := strings.Fields(strings.ToLower(strings.TrimPrefix(text, "/")))
	switch {
	case len(f) == 1 && f[0] == "last":
		return "last", defaultLast
	case len(f) == 1 && strings.Contains(Help, "\n"+f[0]+" - "):
		return f[0], 0
	case len(f) == 2 && f[0] == "last":
		if n, err := strconv.Atoi(f[1]); err == nil && n > 0 {
			return "last", min(n, chat.MaxHistory)
		}
	}
	return "", 0
}

// Who lists the users in a room.
func Who(d *xccos.Data) string {
	var names []string
	for i := range d.Users {
		names = append(names, Name(cmp.Or(d.Users[i].Display, strings.TrimPrefix(d.Users[i].URI, "sip:"))))
	}
	if len(names) == 0 {
		return "Nobody is here."
	}
	return "Here: " + strings.Join(names, ", ")
}

// Last lists messages of a room, oldest first, with their times.
func Last(d *xccos.Data) string {
	var lines []string
	for i := range d.Chans {
		for j := range d.Chans[i].Posts {
			lines = append(lines, Dated(&d.Chans[i].Posts[j]))
		}
		if d.Chans[i].Exceeded {
			lines = append(lines, "Older messages do not fit into this answer.")
		}
	}
	if len(lines) == 0 {
		return "There are no messages here that you may read."
	}
	return strings.Join(lines, "\n")
}

// Dated is Line with the time of the post, in UTC.
func Dated(p *xccos.Post) string {
	at, _, _ := strings.Cut(strings.Replace(p.TS, "T", " ", 1), ".")
	return "[" + at + "] " + Line(p)
}

// Missed is Dated for a message that a softphone gets late. repeat says that it may have got the message before.
func Missed(p *xccos.Post, repeat bool) string {
	if !repeat {
		return Dated(p)
	}
	marked := *p
	marked.Text, marked.Alert = PossibleRepeat+spelledOut(p), false
	return Dated(&marked)
}

// Rooms lists rooms with their addresses.
func Rooms(st *chat.State, d *xccos.Data) string {
	lines := []string{"Write to the address of a room to take part:"}
	for i := range d.Chans {
		if _, id, err := chat.ParseRoomURI(d.Chans[i].URI); err == nil {
			lines = append(lines, Name(d.Chans[i].Name)+" - "+chat.RoomAddress(st.Domain(), id))
		}
	}
	if d.Search != nil && d.Search.More {
		lines = append(lines, "There are more rooms than this list can show.")
	}
	return strings.Join(lines, "\n")
}
