package contents

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"parley/log/event"
)

// actiance returns the document of the adapter actiance. An importer sees one document at a time, so everybody who acts has
// entered before and leaves in the end.
func (c *Cut) actiance(talks []*conversation, v version) []item {
	const root, one = "FileDump", "FileDump/Conversation"
	out := []item{{name: root}}
	for _, t := range talks {
		id := fmt.Sprintf("%s-%d-%d%s", t.id(), c.First, c.Last, event.TimelineTag(c.Timeline))
		leaf := func(name, text string) item {
			i := item{name: one + "/" + name}
			i.some(inside, carried(text))
			return i
		}
		element := func(name string, a *act, p person, at event.Time, own ...[2]string) {
			from := len(out)
			out = append(out, item{name: one + "/" + name}, leaf(name+"/LoginName", p.by.Address()), leaf(name+"/DateTimeUTC", fmt.Sprint(at.UTC().UnixMilli())))
			for _, o := range own {
				out = append(out, leaf(name+"/"+o[0], o[1]))
				if a != nil && a.lost && o[0] == "Content" {
					out[len(out)-1].text = func(f string) bool { return f == inside }
				}
			}
			out = append(out, leaf(name+"/ConversationID", id), leaf(name+"/CorporateEmailID", p.email()))
			for k := from; a != nil && k < len(out); k++ {
				out[k].of, out[k].e = a, a.event
			}
		}
		entered := func(a *act, p person, at event.Time) {
			element("ParticipantEntered", a, p, at, [2]string{"InternalFlag", fmt.Sprint(p.internal)})
		}
		left := func(a *act, p person, at event.Time) {
			element("ParticipantLeft", a, p, at, [2]string{"InternalFlag", fmt.Sprint(p.internal)})
		}
		head := item{name: one}
		head.add("Perspective", carried(t.where.name+cmp.Or(c.option("perspective"), "_group_channel")))
		start, end := t.start(), t.end()
		out = append(out, head, leaf("RoomID", t.where.uri), leaf("StartTimeUTC", fmt.Sprint(start.UTC().UnixMilli())))
		in := maps.Clone(t.present)
		for _, p := range slices.Sorted(maps.Keys(in)) {
			entered(nil, t.people[p], start)
		}
		for k := range t.acts {
			a := t.acts[k]
			who := a.by.by
			// In the first version a part without its join, which a selection of kinds leaves out, counted down.
			guest := a.what != join && a.what != part && (in[who] == 0 || in[who] < 0 && v != first)
			if guest {
				entered(a, a.by, t.at(a))
			}
			switch a.what {
			case join:
				if in[who]++; in[who] == 1 {
					entered(a, a.by, t.at(a))
				}
			case part:
				if in[who] > 0 || v == first {
					if in[who]--; in[who] == 0 {
						left(a, a.by, t.at(a))
					}
				}
			case chat:
				text := c.content(t, a)
				for _, n := range c.notes(a, noteFile) {
					text += "\n[" + n.kind + ": " + bracket.ReplaceAllString(n.text, `$1\$2`) + "]"
				}
				element("Message", a, a.by, t.at(a), [2]string{"Content", text})
				if a.lost {
					out = append(out, item{of: a, e: a.event, many: func(i *item) bool { return strings.HasPrefix(i.name, one+"/FileTransfer") }})
				}
				for _, l := range a.files() {
					names := [][2]string{{"UserFileName", l.Name}, {"FileName", path.Base(strings.TrimPrefix(l.URI, "ma-filelink:"))}}
					element("FileTransferStarted", a, a.by, t.at(a), names...)
					element("FileTransferEnded", a, a.by, t.at(a), append(names, [2]string{"Status", "Completed"})...)
				}
			case upload, download:
				element("Message", a, a.by, t.at(a), [2]string{"Content", "[file " + string(a.what) + "ed: " + a.text + "]"})
			case read:
				element("Message", a, a.by, t.at(a), [2]string{"Content", "[history read: " + a.text + "]"})
			case reaction, pin, roomText:
				element("Message", a, a.by, t.at(a), [2]string{"Content", "[history: " + a.text + "]"})
			default:
				element("Message", a, a.by, t.at(a), [2]string{"Content", "[" + a.told() + "]"})
			}
			if guest {
				left(a, a.by, t.at(a))
			}
		}
		for _, p := range slices.Sorted(maps.Keys(in)) {
			if in[p] > 0 {
				left(nil, t.people[p], end)
			}
		}
		out = append(out, leaf("EndTimeUTC", fmt.Sprint(end.UTC().UnixMilli())))
	}
	return out
}

// bracket matches a line of a user that gets a backslash, so that it cannot pass for a mark.
var bracket = regexp.MustCompile(`(^|[\n-\r\x{85}\x{2028}\x{2029}])([\\\t\pZ\p{Cf}]*\[(?:erased|withdraws|replaces|imported|file|history|search|messages|all messages|name of|topic|description|Replaced|Trait|RTF|Link)\b)`)

// content returns the text of a message.
func (c *Cut) content(t *conversation, a *act) string {
	text := a.text
	switch {
	case a.erased:
		text = "[erased]"
	case a.title != "":
		text = a.title + "\n" + text
	}
	if c.full() && !a.erased {
		text = bracket.ReplaceAllString(text, `$1\$2`)
	}
	if r := a.replacing("["); r != "" {
		if text != "" {
			text = " " + text
		}
		text = r + "]" + text
	}
	switch {
	case t.day != "":
		text = fmt.Sprintf("[imported from %s by %s at %s] %s", a.source, a.importer.Address(), a.at(), text)
	case a.importer != "":
		text = fmt.Sprintf("[imported, posted at %s] %s", a.posted, text)
	}
	return text
}
