package eml

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"iter"
	"strings"

	"parley/compliance"
	"parley/compliance/internal/journal"
	"parley/compliance/render"
	"parley/internal/text/mailaddr"
	"parley/log/event"
)

// Limits of the form with recipients.
const (
	// maxListed is the most addresses in a header field. Mail servers refuse or cut off much longer headers.
	maxListed = 500
	// maxMail is the size above which a mail is split, if its target has no smaller limit.
	maxMail = 100 << 20
	// maxAttachments is the most files in a mail. Exchange Online takes 250.
	maxAttachments = 200
)

// addressed is a mail of the form with recipients, before it is split: a conversation or the activity record.
type addressed struct {
	draft
	name    string // within the cut
	people  string // header fields
	subject string
	about   string // further header fields
	files   []attachment
}

// addressedDrafts returns a mail for each conversation, and one for the activity of the cut.
func (f Format) addressedDrafts(
	ctx context.Context, cut compliance.Cut, run iter.Seq2[event.Envelope, error],
) (out []unsplit, err error) {
	batch, err := journal.Collect(ctx, cut, run, func(e *event.Envelope) ([]compliance.Attachment, error) {
		return cut.Attachments(ctx, f.Files, e)
	})
	if err != nil {
		return nil, err
	}
	common := draft{format: f, cut: cut, domain: cut.State().Domain(), pool: poolAddress(cut)}
	for _, c := range batch.Conversations {
		out = append(out, conversationMail(common, c))
	}
	if len(batch.Activity) > 0 {
		out = append(out, activityMail(common, batch.Activity))
	}
	return out, nil
}

func conversationMail(common draft, c *journal.Conversation) *addressed {
	m := &addressed{draft: common, name: c.Name, subject: c.Place.Name}
	m.talk, m.text = &c.Conversation, conversationText(c, common.cut.Full())
	c.AddSalts(&m.salt)
	to := c.Participants
	if len(to) > maxListed { // the text has them all
		to = nil
		for _, author := range people(m.talk) {
			to = append(to, *c.People[author])
		}
	}
	m.people = "From: " + m.author() + "\r\nTo: " + cmp.Or(m.addresses(to), "undisclosed-recipients:;") + "\r\n"
	if mentioned := m.addresses(c.Mentioned); mentioned != "" {
		m.people += "Cc: " + mentioned + "\r\n"
	}
	m.about = fmt.Sprintf("X-Parley-Participants: %d\r\nX-Parley-Room: %s\r\n", len(c.Participants), c.Place.URI)
	for i := range c.Files {
		if c.Files[i].State == compliance.Attached {
			m.files = append(m.files, newAttachment(&c.Files[i]))
		}
	}
	return m
}

func activityMail(common draft, acts []journal.Activity) *addressed {
	m := &addressed{draft: common, name: journal.ActivityName, subject: "Activity"}
	first, last := acts[0].Done, acts[0].Done
	for i := range acts {
		a := &acts[i]
		m.salt.Add(a.Salt)
		first.At, last.At = min(first.At, a.At), max(last.At, a.At)
		m.text = fmt.Appendf(m.text, "[%s] %s <%s> in %s (%s): %s\r\n", a.At, oneLine(a.Person.DisplayName),
			oneLine(a.By.Address()), oneLine(a.RoomName), a.RoomURI, oneLine(a.Words()))
	}
	m.talk = &render.Conversation{Acts: []render.Done{first, last}} // for its period
	m.people = "From: " + m.sender() + "\r\nTo: " + m.sender() + "\r\n"
	m.about = "X-Parley-Record: activity\r\n"
	return m
}

// author returns the value of From: the option, or else the first author who is a user.
func (m *addressed) author() string {
	for i := 0; i < len(m.talk.Acts) && m.format.From == ""; i++ {
		if p := m.talk.Acts[i].Person; strings.HasPrefix(string(p.Principal), "sip:") {
			return m.mailbox(p)
		}
	}
	return m.sender()
}

// addresses returns the value of a header field with the first maxListed people.
func (m *addressed) addresses(all []compliance.Person) string {
	var list []string
	for i := range all[:min(len(all), maxListed)] {
		list = append(list, m.mailbox(&all[i]))
	}
	return strings.Join(list, ",\r\n ")
}

// mailbox returns a person for a header field. It spares the usual names and addresses the parser, because a mail has
// hundreds of them.
func (m *addressed) mailbox(p *compliance.Person) string {
	local, domain, _ := strings.Cut(p.Email, "@")
	if isWords(p.DisplayName, ' ') && isWords(local, '.') && isWords(domain, '.') {
		return `"` + p.DisplayName + `" <` + p.Email + ">"
	}
	mailbox, _ := address(mailable(*p), m.cut.In(event.Format03)) // the address is valid
	return mailbox
}

// mailable returns a person with an address that a header can carry: the mail address, or else the SIP address, or else
// a placeholder.
func mailable(p compliance.Person) *compliance.Person {
	for _, candidate := range []string{p.Email, p.Principal.Address()} {
		if ascii, ok := mailaddr.ASCII(candidate); ok {
			p.Email = ascii
			return &p
		}
	}
	sum := sha256.Sum256([]byte(p.Principal))
	// Without the principal, a name that is the person's address stays in the field.
	return &compliance.Person{DisplayName: p.DisplayName, Email: fmt.Sprintf("no-address-%x@parley.invalid", sum[:4])}
}

// isWords reports whether a text has only words of ASCII letters, digits and hyphens, with one separator between two.
func isWords(text string, separator byte) bool {
	inWord := false
	for _, c := range []byte(text) {
		letter := c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '-'
		if !letter && (c != separator || !inWord) {
			return false
		}
		inWord = letter
	}
	return inWord
}

// conversationText is the transcript with the files and the recipients below it. Only the lines of acts begin with a
// bracket, and what people wrote is indented.
func conversationText(c *journal.Conversation, full bool) []byte {
	b := appendActs(append(heading(&c.Conversation), "\r\n"...), c.Acts, full)
	b = append(b, "\r\n"...)
	for _, f := range c.Files {
		b = fmt.Appendf(b, "File: %s (%s): %s\r\n", oneLine(f.Link.Name), oneLine(f.Link.URI), fileStates[f.State])
	}
	b = appendPeople(b, "Participant: ", c.Participants)
	return appendPeople(b, "Mentioned: ", c.Mentioned)
}

var fileStates = map[compliance.AttachmentState]string{
	compliance.Attached:          "attached",
	compliance.AttachmentRemoved: "not attached, because it was removed",
	compliance.AttachmentForeign: "not attached, because it was not uploaded in this room",
	compliance.AttachmentMissing: "not attached, because the pool does not have its content",
}

// appendPeople appends a line for each person: the name, the address, and the mail address if that is another one.
func appendPeople(b []byte, label string, all []compliance.Person) []byte {
	for i := range all {
		p := &all[i]
		b = append(append(b, label...), oneLine(p.DisplayName)...)
		b = append(append(append(b, " <"...), oneLine(p.Principal.Address())...), '>')
		if p.Email != "" && p.Email != p.Principal.Address() {
			b = append(append(b, ", mail "...), oneLine(p.Email)...)
		}
		b = append(b, "\r\n"...)
	}
	return b
}

// part is the content of one of the mails into which a mail is split.
type part struct {
	text  []byte
	files []attachment
	size  uint64 // encoded
}

// split implements unsplit. The transcript is split at its lines, and the files follow it. A line or a file that is too
// long for any mail gets a part of its own, which exceeds the limit. If the cut has its files apart, every file
// gets a part of its own.
func (m *addressed) split(limit uint64) []message {
	limit = min(cmp.Or(limit, maxMail), maxMail)
	const mostParts = 999999
	overhead := uint64(len(m.header(mostParts, mostParts)) + len(multipartStart) + len(textStart) + len(multipartEnd))
	space := limit - min(overhead, limit/2)
	var parts []part
	for _, text := range splitLines(m.text, space) {
		parts = append(parts, part{text: text, size: encodedSize(uint64(len(text)))})
	}
	for _, file := range m.files {
		last := &parts[len(parts)-1]
		if m.cut.FilesApart() || last.size+file.size() > space || len(last.files) == maxAttachments {
			parts = append(parts, part{})
			last = &parts[len(parts)-1]
		}
		last.files, last.size = append(last.files, file), last.size+file.size()
	}
	if len(parts) == 1 {
		return []message{m.partMessage(m.name, m.header(0, 0), parts[0])}
	}
	var out []message
	for i, p := range parts {
		out = append(out, m.partMessage(fmt.Sprintf("%s.%04d", m.name, i+1), m.header(i+1, len(parts)), p))
	}
	return out
}

func (m *addressed) partMessage(name, header string, p part) message {
	out := newMessage(m.cut.PartName(name, "eml"), header, p.text, p.files)
	switch {
	case m.name == journal.ActivityName:
		out.role = activity
	case len(p.text) == 0 && len(p.files) == 1:
		out.role = sharedFile
	}
	return out
}

// header returns the header without the fields of MIME. part and parts are 0 if the mail is not split.
func (m *addressed) header(part, parts int) string {
	id := m.name
	if parts > 0 {
		id = fmt.Sprintf("%s.%d", id, part)
	}
	return "Message-ID: " + m.messageID(id) + "\r\nDate: " + m.talk.End().UTC().Format(second) + "\r\n" + m.people +
		m.description(m.cut.In(event.Format03), m.subject, part, parts) + m.about
}
