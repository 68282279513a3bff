package realclient

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// line is a message on a reader's screen.
type line struct{ window, text string }

// screen is a program in which somebody reads.
type screen interface {
	// unread returns what has appeared since markRead. A SIP client returns that of all its windows.
	unread(c conversation) []line
	markRead()
}

// further begins each line of a plain message but the first.
const further = "  | "

// frame returns in which window, and with which names, a reader must see a text of an author.
func (r *reader) frame(c conversation, by *author, text string) line {
	plain := strings.ReplaceAll(text, "\n", "\n"+further)
	switch {
	case r.kind == fromWeb && c.place&notJoined != 0:
		return line{text: text}
	case r.kind == fromWeb:
		return line{text: by.nameInPage() + ": " + text}
	case c.place == inDirect:
		return line{sipURI(by.user), plain}
	case c.place == inGroup:
		return line{c.address(), "[Group: " + r.others(c, by) + " and you] " + by.name + ": " + plain}
	case r.kind == fromPidgin && c.place == inRoom:
		return line{c.name, sipURI(by.user) + ": " + text}
	case r.kind == fromPidgin:
		return line{serviceURI + ";opaque=app:notices", plain}
	case c.place == inRoom:
		return line{c.address(), by.name + ": " + plain}
	}
	return line{serviceURI, plain}
}

// nameInPage returns the name of an author with the label that the web client adds.
func (a *author) nameInPage() string {
	if a.kind == fromBot {
		return a.name + " Bot"
	}
	return a.name
}

// others lists the other people of a conversation.
func (r *reader) others(c conversation, by *author) string {
	names := []string{by.name}
	for _, other := range c.readers {
		if other != r {
			names = append(names, other.name)
		}
	}
	slices.Sort(names)
	return strings.Join(names, ", ")
}

// sees waits until a reader's screen has exactly some texts as its new messages.
func (o *office) sees(r *reader, by *author, c conversation, texts []string) error {
	var want []line
	for _, text := range texts {
		want = append(want, r.frame(c, by, text))
	}
	patience := waitTime
	if o.t.Failed() { // or a fault in all cells would take hours
		patience = time.Second
	}
	for deadline := time.Now().Add(patience); ; time.Sleep(25 * time.Millisecond) {
		got := r.unread(c)
		if slices.EqualFunc(got, want, line.matches) {
			return nil
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("\n got %.300q\nwant %.300q", got, want)
		}
	}
}

// matches reports whether a line is as expected. * stands for any text within one line.
func (l line) matches(want line) bool {
	pattern := strings.ReplaceAll(regexp.QuoteMeta(want.text), `\*`, `.*`)
	return l.window == want.window && regexp.MustCompile("^"+pattern+"$").MatchString(l.text)
}

// transcript is the screen of a SIP client, which only grows.
type transcript struct {
	all         func() []line
	read, shown int
}

func (s *transcript) unread(conversation) []line {
	all := s.all()
	s.shown = len(all)
	return slices.Clone(all[s.read:])
}

func (s *transcript) markRead() { s.read = s.shown }

// pidginScreen has a window for each room, in which an address is before each message, and one for each other sender.
func pidginScreen(c *Client) *transcript {
	return &transcript{all: func() (all []line) {
		for _, f := range c.fields(0, "msg", "im") {
			window, from, text := f[0], f[1], f[3]
			if from != window {
				text = from + ": " + text
			}
			all = append(all, line{window, text})
		}
		return all
	}}
}

// What softphones print before a message, with the sender's address, and after it.
var (
	baresipMessage  = printed{regexp.MustCompile(`\r(sip:\S+): "`), "\"\n"}
	linphoneMessage = printed{regexp.MustCompile(`Message received from (sip:\S+): `), "\n"}
)

type printed struct {
	before *regexp.Regexp
	after  string
}

func (p printed) parse(terminal string) (all []line) {
	texts := p.before.Split(terminal, -1)[1:]
	for i, sender := range p.before.FindAllStringSubmatch(terminal, -1) {
		text, _, _ := strings.Cut(texts[i], "linphonec> ")
		if end := strings.LastIndex(text, p.after); end >= 0 {
			all = append(all, line{window: sender[1], text: text[:end]})
		}
	}
	return all
}

// phoneScreen is the terminal of a softphone.
func phoneScreen(p *peer, message printed) *transcript {
	return &transcript{all: func() []line { return joinParts(message.parse(p.out.String())) }}
}

// joinParts reads "(1/2) one" and "(2/2)   | two" as "one two". Parts that are missing or out of order stay apart.
func joinParts(lines []line) (joined []line) {
	for len(lines) > 0 {
		whole, used := lines[0], 1
		var parts int
		if _, err := fmt.Sscanf(whole.text, "(1/%d) ", &parts); err == nil && parts <= len(lines) {
			var texts []string
			for i, part := range lines[:parts] {
				text, numbered := strings.CutPrefix(part.text, fmt.Sprintf("(%d/%d) ", i+1, parts))
				if numbered && part.window == whole.window {
					texts = append(texts, strings.TrimPrefix(text, further))
				}
			}
			if len(texts) == parts {
				whole.text, used = strings.Join(texts, " "), parts
			}
		}
		joined, lines = append(joined, whole), lines[used:]
	}
	return joined
}

// pageScreen opens a conversation from the list of rooms, so it must appear there.
type pageScreen struct {
	*page
	read  map[string]int // the id of the last message that is read, by room
	shown int
}

func (p *pageScreen) unread(c conversation) (all []line) {
	if c.place&notJoined != 0 {
		return []line{{text: p.listed(c.name)}}
	}
	p.open(c.id())
	p.shown = p.read[p.current]
	for _, a := range p.articles() {
		if a.ID > p.read[p.current] {
			all = append(all, line{text: a.Author + ": " + a.Text})
			p.shown = a.ID
		}
	}
	return all
}

func (p *pageScreen) markRead() { p.read[p.current] = p.shown }
