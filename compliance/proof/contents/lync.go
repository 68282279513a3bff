package contents

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"parley/log/event"
)

// lync returns the files of the adapter lyncxml, in the form of Microsoft's XML adapter.
func (c *Cut) lync(talks []*conversation) (out []file) {
	talks = only(talks, c.inLync)
	if len(talks) == 0 {
		return nil
	}
	add := func(part string, talks []*conversation) {
		out = append(out, file{name: c.name(part, "xml"), read: readXML, items: sorted(c.conversationsXML(talks))})
		if c.option("attachments_manifest") == "true" {
			out = append(out, file{name: c.name(part, "attach.json"), read: readManifest, items: sorted(manifest(talks))})
		}
	}
	if c.option("one_room_per_file") != "true" {
		add("", talks)
		return out
	}
	for _, t := range talks {
		add(string(t.where.id), []*conversation{t})
	}
	return out
}

// inLync reports whether the files of the adapter lyncxml have an act.
func (c *Cut) inLync(a *act) bool {
	return types[a.what] != "" && (a.what != removal || a.replaced && c.full())
}

// types are the types of messages. Of removals there are only those with a replacement, and only since format 0.3.
var types = map[what]string{join: "JOIN", part: "PART", chat: "CHAT", read: "BACKCHAT", search: "BACKCHAT", upload: "FILEUPLOAD", download: "FILEDOWNLOAD",
	renamed: "BACKCHAT", topic: "BACKCHAT", description: "BACKCHAT", removal: "BACKCHAT",
	reaction: "BACKCHAT", pin: "BACKCHAT", roomText: "BACKCHAT"}

func (c *Cut) conversationsXML(talks []*conversation) []item {
	const root, one = "Conversations", "Conversations/Conversation"
	out := []item{{name: root}}
	for _, t := range talks {
		channel := item{name: one + "/Channel"}
		channel.add("uri", t.where.uri)
		channel.add("name", carried(t.where.name))
		channel.add("islogged", fmt.Sprint(t.where.logged))
		if c.option("room_details") == "true" {
			channel.some("description", carried(t.where.Description))
			channel.some("category", carried(t.where.category))
			channel.some("type", string(t.where.Type))
			channel.some("privacy", string(t.where.Privacy))
			if c.undescribed[t.where.id] {
				channel.text = func(f string) bool { return f == "description" }
			}
		}
		out = append(out, item{name: one}, channel)
		out = append(out, c.message(one+"/FirstMessage", t.acts[0])...)
		out = append(out, item{name: one + "/Messages"})
		for k := range t.acts {
			out = append(out, c.message(one+"/Messages/Message", t.acts[k])...)
			out = append(out, c.notesXML(one+"/Messages/Message", t.acts[k])...)
		}
		out = append(out, instant(one+"/StartTimeUTC", t.start()), instant(one+"/EndTimeUTC", t.end()))
	}
	return out
}

// notesXML returns the elements that follow a message for its notes.
func (c *Cut) notesXML(name string, a *act) (out []item) {
	of := fmt.Sprintf(" of message %d: ", a.id)
	for _, n := range c.notes(a, noteRTF) {
		out = append(out, c.message(name, &act{what: read, event: a.event, room: a.room, by: a.by, text: n.kind + of + n.text, posted: a.posted, importer: a.importer})...)
	}
	for k := range out {
		out[k].of = a
	}
	if a.lost && a.what == chat && c.full() {
		out = append(out, item{of: a, e: a.event, many: func(i *item) bool {
			kind, _, _ := strings.Cut(i.get("content"), of)
			return strings.HasPrefix(i.name, name+"/") || i.name == name && i.get("type") == "BACKCHAT" && slices.Contains([]string{noteWords, noteTrait, noteFile, noteLink}, kind)
		}})
	}
	return out
}

func (c *Cut) message(name string, a *act) []item {
	m := item{name: name}
	m.add("type", types[a.what])
	text := a.told()
	m.add("content", carried(text))
	if a.what == chat {
		m.add("id", fmt.Sprint(a.id))
	} else {
		m.add("id", "0")
	}
	if carried(text) != text {
		m.add("content64", base64.StdEncoding.EncodeToString([]byte(text)))
	}
	if a.erased && a.what == chat {
		m.add("erased", "true")
	}
	if id := fmt.Sprint(a.replaces.MessageID); a.replaces.Withdrawn {
		m.add("withdraws", id)
	} else if id != "0" {
		m.add("replaces", id)
	}
	m.some("title", carried(a.title))
	if c.option("rtf") == "true" || a.otherRTF && c.full() {
		m.some("rtf", carried(a.rtf))
	}
	if a.importer != "" {
		m.add("imported", a.at().String())
	}
	if a.lost {
		m.text = func(f string) bool { return f == "content" || f == "content64" || f == "title" || f == "rtf" }
	}
	from := item{name: name + "/Sender"}
	sum := sha256.Sum256([]byte(a.by.by))
	from.add("UserName", carried(a.by.name))
	from.add("id", fmt.Sprint(binary.BigEndian.Uint64(sum[:8])>>1))
	from.add("email", carried(a.by.Email))
	from.add("internal", fmt.Sprint(a.by.internal))
	from.add("uri", carried(a.by.by.Address()))
	if c.option("user_details") == "true" {
		from.some("givenName", carried(a.by.GivenName))
		from.some("surname", carried(a.by.Surname))
		from.some("company", carried(a.by.Company))
	}
	out := []item{m, from, instant(name+"/DateTimeUTC", a.said())}
	for k := range out {
		out[k].of, out[k].e = a, a.event
	}
	return out
}

// instant is a time in milliseconds since 1970, as text, and in ticks of 100 ns since year 1.
func instant(name string, t event.Time) item {
	i, ticks := item{name: name}, t.UTC().Unix()*1e7+int64(t.UTC().Nanosecond()/100)
	i.add("since1970", fmt.Sprint(t.UTC().UnixMilli()))
	i.add("string", t.UTC().Format("2006-01-02T15:04:05.0000000Z"))
	i.add("long", fmt.Sprint(ticks+621355968000000000))
	return i
}

// manifest returns the files that messages link to.
func manifest(talks []*conversation) (out []item) {
	for _, t := range talks {
		for k := range t.acts {
			a := t.acts[k]
			if a.lost && a.what == chat {
				out = append(out, item{of: a, e: a.event, many: func(i *item) bool { return i.get("offset") == fmt.Sprint(a.event.Offset) }})
			}
			for _, l := range a.files() {
				i := item{name: "file", of: a, e: a.event}
				i.put("offset", fmt.Sprint(a.event.Offset), number)
				i.add("at", a.at().String())
				i.add("room", t.where.uri)
				i.add("by", a.by.by.Address())
				i.put("message_id", fmt.Sprint(a.id), number)
				i.add("name", l.Name)
				i.add("uri", l.URI)
				i.put("bytes", fmt.Sprint(l.Size), number)
				out = append(out, i)
			}
		}
	}
	return out
}

// carried returns a text as XML can carry it: some characters become U+FFFD (XML 1.0 section 2.2).
func carried(s string) string {
	return strings.Map(func(r rune) rune {
		if r < 0x20 && r != '\t' && r != '\n' && r != '\r' || r == 0xFFFE || r == 0xFFFF {
			return 0xFFFD
		}
		return r
	}, s)
}
