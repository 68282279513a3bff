package contents

import (
	"cmp"
	"fmt"
	"maps"
	"net/mail"
	"regexp"
	"slices"
	"strings"

	"parley/log/event"
)

// mail returns the message of the adapters eml and smtp for a conversation: the header, and the lines of the transcript. If
// it was split into parts, the headers of all parts come first.
func (c *Cut) mail(t *conversation, parts int) []item {
	out := []item{c.header(t, 0, 0)}
	for k := range parts {
		out = append(out[:k], c.header(t, k+1, parts))
	}
	out = append(out, heading(t)...)
	people := slices.Sorted(maps.Keys(t.people))
	line := func(format string, args ...any) { out = append(out, lineOf(nil, format, args...)) }
	address := func(p event.Principal) string { return c.inLine(p.Address()) }
	line("")
	line("Participants:")
	posts := map[event.Principal]int{}
	for _, x := range t.acts {
		if x.what == chat {
			posts[x.by.by]++
		}
	}
	for _, by := range people {
		was := ""
		if t.present[by] > 0 {
			was = ", present at the start"
		}
		line("  %s <%s>, %d messages%s", oneLine(t.people[by].name), address(by), posts[by], was)
	}
	line("")
	return append(out, c.transcript(t)...)
}

// lineOf returns a line of a mail that is about an act, or about none.
func lineOf(a *act, format string, args ...any) item {
	i := item{name: "line", of: a}
	if a != nil {
		i.e = a.event
	}
	i.add("text", fmt.Sprintf(format, args...))
	return i
}

// heading returns the first lines of the mail of a conversation.
func heading(t *conversation) []item {
	out := []item{lineOf(nil, "Room: %s", oneLine(t.where.name)), lineOf(nil, "Address: %s", t.where.uri)}
	if t.where.category != "" {
		out = append(out, lineOf(nil, "Category: %s", oneLine(t.where.category)))
	}
	return append(out, lineOf(nil, "From: %s", t.start()), lineOf(nil, "To: %s", t.end()))
}

// mailFile returns the file of a mail without its content. there has the files that exist.
func (c *Cut) mailFile(name string, there map[string]bool) file {
	f := file{name: c.name(name, "eml")}
	for { // a mail server that takes no long messages gets numbered parts
		part := c.name(fmt.Sprintf("%s.%04d", name, len(f.parts)+1), "eml")
		if !there[part] {
			return f
		}
		f.parts = append(f.parts, part)
	}
}

// transcript returns the lines for the acts of a conversation.
func (c *Cut) transcript(t *conversation) (out []item) {
	var a *act // that the lines are about
	line := func(format string, args ...any) { out = append(out, lineOf(a, format, args...)) }
	address := func(p event.Principal) string { return c.inLine(p.Address()) }
	for k := range t.acts {
		a = t.acts[k]
		who := fmt.Sprintf("%s <%s>", oneLine(a.by.name), address(a.by.by))
		switch a.what {
		case join:
			line("[%s] %s joined", t.at(a), who)
		case part:
			line("[%s] %s left", t.at(a), who)
		case read:
			line("[%s] %s read the history: %s", t.at(a), who, a.text)
		case upload:
			line("[%s] %s uploaded the file %s", t.at(a), who, a.text)
		case download:
			line("[%s] %s downloaded the file %s", t.at(a), who, a.text)
		case chat:
			mark := ""
			if a.alert {
				mark = " (alert)"
			}
			if t.day != "" {
				mark += fmt.Sprintf(", imported from %s by %s at %s", oneLine(a.source), address(a.importer), a.at())
			} else if a.importer != "" {
				mark += fmt.Sprintf(", posted at %s, imported from %s by %s", a.posted, oneLine(a.source), a.importer.Address())
			}
			line("[%s] %s, message %d%s%s:", t.at(a), who, a.id, mark, a.replacing(", "))
			switch {
			case a.lost:
				out = append(out, item{of: a, e: a.event, many: func(i *item) bool { return strings.HasPrefix(i.get("text"), "  ") }})
				continue
			case a.erased:
				line("  (the text was lawfully erased)")
			default:
				if a.title != "" {
					line("  Title: %s", oneLine(a.title))
				}
				lines := strings.Split(a.text, "\n")
				if c.full() {
					lines = lineEnd.Split(a.text, -1)
				}
				for _, l := range lines {
					if c.full() && marked.MatchString(l) {
						l = `\` + l
					}
					line("  %s", strings.TrimSuffix(l, "\r"))
				}
			}
			for _, n := range c.notes(a, "") {
				before := "  " + n.kind + ": "
				for _, l := range lineEnd.Split(n.text, -1) {
					line("%s%s", before, l)
					before = "    "
				}
			}
			for _, l := range a.files() {
				if !c.full() {
					line("  File: %s (%s, %d bytes)", oneLine(l.Name), oneLine(l.URI), l.Size)
				}
			}
		default:
			if a.lost {
				line("[%s] %s: ", t.at(a), who)
				out[len(out)-1].begins = true
				continue
			}
			line("[%s] %s: %s", t.at(a), who, oneLine(a.told()))
		}
	}
	return out
}

// marked matches a line of a text that gets a backslash, so that it cannot pass for a mark.
var marked = regexp.MustCompile(`^[\\\t\pZ\p{Cf}]*(?:\(the text was|(?:Title|Replaced|Trait|RTF text|RTF|File|Link):)`)

// lineEnd matches whatever ends a line for some program.
var lineEnd = regexp.MustCompile(`\r\n|[\n\v\f\r\x1c-\x1e\x{85}\x{2028}\x{2029}]`)

// inLine is oneLine for the places that have it only since format 0.3.
func (c *Cut) inLine(s string) string {
	if c.full() {
		return oneLine(s)
	}
	return s
}

// oneLine replaces characters that end a line.
func oneLine(s string) string {
	return strings.Map(func(r rune) rune {
		if r < 0x20 || r == 0x7f || r == 0x85 || r == 0x2028 || r == 0x2029 {
			return ' '
		}
		return r
	}, s)
}

// header returns the header of a message, or of a part of it.
func (c *Cut) header(t *conversation, part, parts int) item {
	pool, domain := strings.TrimPrefix(c.scene.pool, "sip:"), c.scene.domain
	id, title := t.id(), ""
	if parts > 0 {
		id, title = fmt.Sprintf("%s.%d", id, part), fmt.Sprintf(", part %d of %d", part, parts)
	}
	h := item{name: "header"}
	h.add("Content-Transfer-Encoding", "base64")
	h.add("Content-Type", "text/plain; charset=utf-8")
	h.add("Date", t.end().UTC().Format("Mon, 02 Jan 2006 15:04:05 +0000"))
	h.add("From", (&mail.Address{Address: cmp.Or(c.option("from"), pool)}).String())
	timeline := event.TimelineTag(c.Timeline)
	h.add("Message-Id", fmt.Sprintf("<%s.%d.%d%s.%s@%s>", c.Feed, c.First, c.Last, timeline, id, domain))
	h.add("Mime-Version", "1.0")
	h.add("Subject", fmt.Sprintf("%s, %s to %s%s", c.inLine(t.where.name), t.start().UTC().Format("2006-01-02 15:04:05"), t.end().UTC().Format("2006-01-02 15:04:05 UTC"), title))
	nobody := true
	for _, by := range slices.Sorted(maps.Keys(t.people)) {
		p := t.people[by]
		if a, err := mail.ParseAddress(p.email()); err == nil && a.Address == c.inLine(p.email()) {
			name := p.name
			if name == by.Address() {
				name = ""
			}
			h.to(c.inLine(name), a.Address)
			nobody = false
		}
	}
	if nobody {
		h.add("To", "undisclosed-recipients:;")
	}
	h.some("X-Globalrelay-Msgtype", c.option("msg_type"))
	h.add("X-Parley-Feed", c.Feed)
	if parts > 0 {
		h.add("X-Parley-Part", fmt.Sprintf("%d/%d", part, parts))
	}
	h.add("X-Parley-Range", fmt.Sprintf("%d-%d", c.First, c.Last))
	h.add("X-Parley-Room", t.where.uri)
	return h
}
