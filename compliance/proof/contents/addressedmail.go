package contents

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"io"
	"maps"
	"mime"
	"net/mail"
	"path"
	"slices"
	"strings"

	"golang.org/x/net/idna"
	"golang.org/x/text/unicode/norm"

	"parley/log/event"
)

// maxListed is the most people in a header field.
const maxListed = 500

// The two types that a mail can have. The reader gives every mail the first.
const (
	textType  = "text/plain; charset=utf-8"
	boundary  = "=_parley"
	mixedType = `multipart/mixed; boundary="` + boundary + `"`
)

// addressedMails returns the mails of the adapters eml and smtp. names has the files that exist.
func (c *Cut) addressedMails(names []string) (out []file) {
	there := set(names)
	exists := func(name string) bool { return there[c.name(name, "eml")] || there[c.name(name+".0001", "eml")] }
	for _, t := range c.addressedTalks(exists) {
		f := c.mailFile(t.id(), there)
		body := c.conversationBody(t)
		f.items = append(headers(len(f.parts), func(part, parts int) item {
			return c.conversationHeader(t, part, parts)
		}), body...)
		f.stream = readAddressedMail
		if t.lost {
			f.stream = func(r io.Reader) ([]item, error) {
				items, err := readAddressedMail(r)
				return withoutLost(items, body), err
			}
		}
		out = append(out, f)
	}
	if len(c.activity) > 0 {
		out = append(out, c.activityMail(there))
	}
	return out
}

// headers returns the header of a mail, or those of its parts.
func headers(parts int, header func(part, parts int) item) (out []item) {
	if parts == 0 {
		return []item{header(0, 0)}
	}
	for part := range parts {
		out = append(out, header(part+1, parts))
	}
	return out
}

func (c *Cut) activityMail(there map[string]bool) file {
	t := &conversation{name: activityName, where: place{name: "Activity"}, acts: c.activity}
	f := c.mailFile(activityName, there)
	f.stream = readAddressedMail
	f.items = headers(len(f.parts), func(part, parts int) item {
		h := c.commonHeader(t, part, parts)
		h.mailbox("From", "", c.sender())
		h.mailbox("To", "", c.sender())
		h.add("X-Parley-Record", "activity")
		byName(h.fields)
		return h
	})
	for _, a := range c.activity {
		what := oneLine(a.done())
		if a.lost {
			what = ""
		}
		line := lineOf(a, "[%s] %s <%s> in %s (%s): %s", a.at(), oneLine(a.by.name), oneLine(a.by.by.Address()),
			oneLine(a.place.name), a.place.uri, what)
		line.begins = a.lost
		f.items = append(f.items, line)
	}
	return f
}

// sender returns the address that mails come from if no author does.
func (c *Cut) sender() string {
	return cmp.Or(c.option("from"), strings.TrimPrefix(c.scene.pool, "sip:"))
}

// commonHeader returns the fields that conversations and the activity record have.
func (c *Cut) commonHeader(t *conversation, part, parts int) item {
	h := item{name: "header"}
	id, title := t.id(), ""
	if parts > 0 {
		id, title = fmt.Sprintf("%s.%d", id, part), fmt.Sprintf(", part %d of %d", part, parts)
		h.add("X-Parley-Part", fmt.Sprintf("%d/%d", part, parts))
	}
	h.add("Content-Transfer-Encoding", "base64")
	h.add("Content-Type", textType)
	h.add("Date", t.end().UTC().Format("Mon, 02 Jan 2006 15:04:05 +0000"))
	timeline := event.TimelineTag(c.Timeline)
	h.add("Message-Id", fmt.Sprintf("<%s.%d.%d%s.%s@%s>", c.Feed, c.First, c.Last, timeline, id, c.scene.domain))
	h.add("Mime-Version", "1.0")
	const second = "2006-01-02 15:04:05"
	h.add("Subject", fmt.Sprintf("%s, %s to %s UTC%s", oneLine(t.where.name), t.start().UTC().Format(second),
		t.end().UTC().Format(second), title))
	h.some("X-Globalrelay-Msgtype", c.option("msg_type"))
	h.add("X-Parley-Feed", c.Feed)
	h.add("X-Parley-Range", fmt.Sprintf("%d-%d", c.First, c.Last))
	return h
}

func (c *Cut) conversationHeader(t *addressedTalk, part, parts int) item {
	h := c.commonHeader(&t.conversation, part, parts)
	first := slices.IndexFunc(t.acts, func(a *act) bool { return strings.HasPrefix(string(a.by.by), "sip:") })
	if c.option("from") != "" || first < 0 {
		h.mailbox("From", "", c.sender())
	} else {
		h.person("From", t.acts[first].by)
	}
	to := t.participants
	if len(to) > maxListed {
		to = t.people
	}
	if !h.people("To", to) {
		h.add("To", "undisclosed-recipients:;")
	}
	if !t.lost {
		h.people("Cc", t.mentioned)
	}
	h.add("X-Parley-Participants", fmt.Sprint(len(t.participants)))
	h.add("X-Parley-Room", t.where.uri)
	byName(h.fields)
	return h
}

// people adds the first maxListed people to a field, and reports whether there are any.
func (i *item) people(field string, all map[event.Principal]person) bool {
	addresses := slices.Sorted(maps.Keys(all))
	for _, p := range addresses[:min(len(addresses), maxListed)] {
		i.person(field, all[p])
	}
	return len(all) > 0
}

// person adds a person to a field: with the mail address, or else the SIP address, or else a placeholder.
func (i *item) person(field string, p person) {
	address := cmp.Or(headerAddress(p.Email), headerAddress(p.by.Address()))
	if address == "" {
		sum := sha256.Sum256([]byte(p.by))
		address = fmt.Sprintf("no-address-%x@parley.invalid", sum[:4])
	} else if p.name == p.by.Address() {
		p.name = ""
	}
	i.mailbox(field, oneLine(p.name), address)
}

// headerAddress returns an address in ASCII, with its domain in Punycode; "" if it has no such form.
func headerAddress(address string) string {
	unprintable := func(r rune) bool { return r <= ' ' || r > '~' }
	if local, domain, _ := strings.Cut(address, "@"); strings.ContainsFunc(domain, unprintable) {
		encoded, err := idna.Punycode.ToASCII(norm.NFC.String(strings.ToLower(domain)))
		if err != nil {
			return ""
		}
		address = local + "@" + encoded
	}
	parsed, err := mail.ParseAddress(address)
	if err != nil || parsed.Address != address || strings.ContainsFunc(address, unprintable) ||
		strings.Contains(address, "[") {
		return ""
	}
	return address
}

func (i *item) mailbox(field, name, address string) {
	i.add(field, fmt.Sprintf("%q <%s>", name, address))
}

var fileStates = map[string]string{
	FileAttached: "attached",
	FileRemoved:  "not attached, because it was removed",
	FileForeign:  "not attached, because it was not uploaded in this room",
	FileMissing:  "not attached, because the pool does not have its content",
}

// conversationBody returns the lines of a conversation, and then its attachments.
func (c *Cut) conversationBody(t *addressedTalk) []item {
	blank := []item{lineOf(nil, "")}
	out := slices.Concat(heading(&t.conversation), blank, c.transcript(&t.conversation), blank)
	for _, f := range t.files {
		name, uri := oneLine(f.link.Name), oneLine(f.link.URI)
		out = append(out, lineOf(f.of, "File: %s (%s): %s", name, uri, fileStates[f.State]))
	}
	out = slices.Concat(out, peopleLines("Participant", t.participants), peopleLines("Mentioned", t.mentioned))
	for _, f := range t.files {
		if f.State == FileAttached {
			out = append(out, f.attachment())
		}
	}
	return out
}

func peopleLines(label string, all map[event.Principal]person) (out []item) {
	for _, address := range slices.Sorted(maps.Keys(all)) {
		p, other := all[address], ""
		if p.email() != address.Address() {
			other = ", mail " + oneLine(p.Email)
		}
		line := lineOf(nil, "%s: %s <%s>%s", label, oneLine(p.name), oneLine(address.Address()), other)
		line.subject = "the line of the recipient " + address.Address()
		out = append(out, line)
	}
	return out
}

func (f *sharedFile) attachment() item {
	base := path.Base(strings.TrimPrefix(f.link.URI, "ma-filelink:"))
	id := event.FileID(strings.ToLower(strings.TrimSuffix(base, path.Ext(base))))
	name := strings.NewReplacer("/", "_", `\`, "_").Replace(oneLine(strings.ToValidUTF8(f.link.Name, "\ufffd")))
	if strings.Trim(name, " .") == "" {
		name = stored(id, f.Extension)
	}
	media, _, err := mime.ParseMediaType(f.Type)
	if kind, _, ok := strings.Cut(media, "/"); err != nil || !ok || kind == "message" || kind == "multipart" {
		media = "application/octet-stream"
	}
	i := mailAttachment(string(id), name, media, int64(f.Size), f.SHA256)
	i.of, i.e = f.of, f.of.event
	return i
}

func mailAttachment(id, name, media string, size int64, sum []byte) item {
	i := item{name: "attachment"}
	i.add("file", id)
	i.add("name", name)
	i.add("type", media)
	i.add("size", fmt.Sprint(size))
	i.add("SHA-256", fmt.Sprintf("%x", sum))
	return i
}

// withoutLost drops what a lost text may have added to a mail: Cc, and the mentions and files that want does not have.
func withoutLost(items, want []item) []item {
	if len(items) == 0 {
		return nil
	}
	items[0].fields = slices.DeleteFunc(items[0].fields, func(f field) bool { return f.name == "Cc" })
	return slices.DeleteFunc(items, func(got item) bool {
		text := got.get("text")
		fromText := got.name == "attachment" ||
			strings.HasPrefix(text, "File: ") || strings.HasPrefix(text, "Mentioned: ")
		return fromText && !slices.ContainsFunc(want, func(w item) bool { return same(&w, &got) })
	})
}
