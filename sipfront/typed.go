package sipfront

import (
	"strconv"
	"strings"
	"unicode/utf8"

	"parley/projections/chat"
	"parley/sipfront/blocks"
	"parley/sipfront/flow"
	"parley/sipfront/xccos"
)

// help is the answer of a room to the word "help".
const help = `What you write here is posted in the room, and what others write comes to you. A message that is one of these words is for the room itself:
join - come in without saying anything
leave - go out; nothing more comes to you
who - who is here
last 20 - the last messages, as many as you say
help - this text`

// defaultLast is the number of messages that "last" shows without a number.
const defaultLast = 20

// typed returns the command word of a message in lower case, with its number. It returns "" if the message is a normal post.
func typed(text string) (word string, n int) {
	f := strings.Fields(strings.ToLower(strings.TrimPrefix(text, "/")))
	switch {
	case len(f) == 1 && f[0] == "last":
		return "last", defaultLast
	case len(f) == 1 && strings.Contains(help, "\n"+f[0]+" - "): // only what help tells is a command
		return f[0], 0
	case len(f) == 2 && f[0] == "last":
		if n, err := strconv.Atoi(f[1]); err == nil && n > 0 {
			return "last", min(n, chat.MaxHistory)
		}
	}
	return "", 0
}

// whoText lists the users in a room.
func whoText(d *xccos.Data) string {
	var names []string
	for i := range d.Users {
		name := d.Users[i].Display
		if name == "" {
			name = strings.TrimPrefix(d.Users[i].URI, "sip:")
		}
		names = append(names, blocks.Name(name))
	}
	if len(names) == 0 {
		return "Nobody is here."
	}
	return "Here: " + strings.Join(names, ", ")
}

// lastText lists messages of a room, oldest first, with their times.
func lastText(d *xccos.Data) string {
	var b strings.Builder
	for i := range d.Chans {
		for j := range d.Chans[i].Posts {
			p := &d.Chans[i].Posts[j]
			at, _, _ := strings.Cut(strings.Replace(p.TS, "T", " ", 1), ".")
			b.WriteString("[" + at + "] " + blocks.Line(p) + "\n")
		}
	}
	if b.Len() == 0 {
		return "There are no messages here that you may read."
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// roomsText lists rooms with their addresses.
func roomsText(st *chat.State, d *xccos.Data) string {
	var b strings.Builder
	b.WriteString("Write to the address of a room to take part:\n")
	for i := range d.Chans {
		if _, id, err := chat.ParseRoomURI(d.Chans[i].URI); err == nil {
			b.WriteString(blocks.Name(d.Chans[i].Name) + " - " + chat.RoomAddress(st.Domain(), id) + "\n")
		}
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// maxPlain is the maximum size of the text in one message to an ordinary client, in bytes. Over UDP a request with
// its headers must fit into 1,300 bytes (RFC 3428 section 8); on other transports clients have their own limits.
const (
	maxPlain    = 16 << 10
	maxPlainUDP = 700
)

// say sends a text to an ordinary client, in several messages if it is too long for one.
func (s *shard) say(d *dialog, text string, send func(*dialog, *flow.Payload)) {
	most := maxPlain
	if d.udp {
		most = maxPlainUDP
	}
	for text != "" {
		var part string
		part, text = cutText(text, most)
		send(d, flow.NewMessage("MESSAGE", "text/plain;charset=UTF-8", []byte(part)))
	}
}

// cutText divides a text that is too long, if possible at a line end or a space in its second half. The rest of a line is
// marked as a further line, because it begins a message.
func cutText(text string, most int) (part, rest string) {
	if len(text) <= most {
		return text, ""
	}
	end := most
	for end > 0 && !utf8.RuneStart(text[end]) {
		end--
	}
	if i := strings.LastIndexByte(text[:end], '\n'); i > most/2 {
		return text[:i], text[i+1:]
	}
	if i := strings.LastIndexByte(text[:end], ' '); i > most/2 {
		return text[:i], blocks.Further + text[i+1:]
	}
	return text[:end], blocks.Further + text[end:]
}
