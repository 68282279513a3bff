// Package eml writes compliance files as e-mail messages (RFC 5322), which archives such as Global Relay import. The
// package writes the mails to a directory or sends them by SMTP (smtp.go), and splits those that are too long.
//
// There are two forms. With the option participants=recipients, each conversation is a mail to its recipients with
// the shared files attached, and one more mail has all other acts (addressed.go). In the earlier form, each room in
// which something happened has one mail, addressed to the people who were in the room or acted there.
// By SMTP, each shared file is a mail of its own (filemails.go).
//
// Archives keep and find mail by its date. So chat messages that were imported from another pool go into separate
// mails: one for each room and each day (UTC) on which they were posted. These mails carry the times of the original
// posts.
//
// The bytes of a mail depend only on the configuration and the cut (the events of one delivery). The Message-ID depends
// only on the feed, the range of offsets, the room and the day. So a mail that is sent again is identical, and an
// archive that checks Message-IDs keeps only one copy.
//
// When it writes to a directory, the package adds one file per cut, which lists the mails of that cut
// (compliance.Archive.PutAll).
package eml

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"iter"
	"mime"
	"net/mail"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"parley/compliance"
	"parley/compliance/internal/journal"
	"parley/compliance/render"
	"parley/internal/text/plain"
	"parley/log/event"
)

// Name is what the adapter is called in a configuration.
const Name = "eml"

// Config of the adapter.
type Config struct {
	Dir    string        // where the files go
	FS     compliance.FS // nil: the operating system's
	Node   event.NodeID
	Format Format
}

// Format has the settings for the messages.
type Format struct {
	From    string // sender address of all messages; empty: that of the pool, or with Recipients an author's
	MsgType string // value of X-GlobalRelay-MsgType; empty: no such header
	// Recipients addresses conversations to their recipients, attaches Files, and puts all other acts into one mail.
	Recipients bool
	Files      compliance.SharedFiles
}

// Kind describes the adapter. Options: dir; from; msg_type; participants.
var Kind = compliance.Kind{Name: Name, Targets: []string{"dir"}, New: func(env compliance.Env, o *compliance.Options) (compliance.Adapter, error) {
	return New(Config{Dir: o.Dir(env), FS: env.FS, Node: env.Node, Format: formatOf(env, o)}), o.Err()
}}

func formatOf(env compliance.Env, o *compliance.Options) Format {
	f := Format{From: o.Text("from", ""), MsgType: o.Text("msg_type", "")}
	f.Recipients, f.Files = journal.Wanted(o), env.Files
	if f.From != "" {
		if a, err := mail.ParseAddress(f.From); err != nil || a.Address != f.From {
			o.Fail("option from is %q; use an address such as archive@contoso.test", f.From)
		}
	}
	if strings.ContainsFunc(f.MsgType, func(r rune) bool { return r < 0x21 || r > 0x7e }) {
		o.Fail("option msg_type is %q; use printable ASCII", f.MsgType)
	}
	return f
}

// Adapter implements compliance.Adapter.
type Adapter struct {
	cfg     Config
	archive *compliance.Archive
}

// New returns an Adapter.
func New(cfg Config) *Adapter {
	return &Adapter{cfg, compliance.NewArchive(cfg.FS, cfg.Dir, cfg.Node)}
}

// Name implements compliance.Adapter.
func (a *Adapter) Name() string { return Name }

// Tidy implements compliance.Tidier.
func (a *Adapter) Tidy(feed string, nodes []event.NodeID) error { return a.archive.Tidy(feed, nodes) }

// Deliver implements compliance.Adapter. It keeps the acts of one cut in memory, because it groups them by conversation.
func (a *Adapter) Deliver(ctx context.Context, cut compliance.Cut, run iter.Seq2[event.Envelope, error]) (compliance.Receipt, error) {
	drafts, err := a.cfg.Format.drafts(ctx, cut, run)
	if err != nil {
		return compliance.Receipt{}, err
	}
	var out []compliance.Output
	for _, m := range messages(drafts, cut.Limit()) {
		out = append(out, compliance.Output{Name: m.name, Write: func(w io.Writer) error { return m.write(ctx, w) }})
	}
	return a.archive.PutAll(ctx, cut.WithSaltInFiles(), out)
}

// unsplit is a mail before its target's limit is known.
type unsplit interface {
	// split returns the messages to send, each of at most limit bytes if that is possible; 0: any length.
	split(limit uint64) []message
	// probe returns a message without anything that users wrote, to find out whether a server takes mail.
	probe() message
}

// draft is the mail of one conversation before it is split.
type draft struct {
	format       Format
	cut          compliance.Cut
	talk         *render.Conversation
	domain, pool string
	text         []byte // the transcript
	salt         compliance.Salt
}

// messages returns the messages to send. One that is longer than limit bytes (0: any length) is split.
func messages(drafts []unsplit, limit uint64) (out []message) {
	for _, d := range drafts {
		out = append(out, d.split(limit)...)
	}
	return out
}

// maxParts is the maximum number of parts of a message.
const maxParts = 9999

// split implements unsplit.
func (d *draft) split(limit uint64) []message {
	whole := []message{d.message(d.text, 0, 0)}
	head := uint64(len(d.message(nil, maxParts, maxParts).data)) // no part has a longer header
	if limit == 0 || whole[0].size() <= limit || head > limit/2 {
		return whole
	}
	texts := splitLines(d.text, limit-head)
	if len(texts) == 1 || len(texts) > maxParts {
		return whole // a single long line, or a limit that is no use
	}
	var out []message
	for i, t := range texts {
		out = append(out, d.message(t, i+1, len(texts)))
	}
	return out
}

// splitLines splits a text at its lines into pieces that have at most size bytes in base64, unless a line is longer.
func splitLines(text []byte, size uint64) (texts [][]byte) {
	space := int(size) / (lineOfText + len("\r\n")) * bytesInLine
	if len(text) <= space {
		return [][]byte{text}
	}
	start, end := 0, 0
	for line := range bytes.Lines(text) {
		if end > start && end+len(line)-start > space {
			texts, start = append(texts, text[start:end]), end
		}
		end += len(line)
	}
	return append(texts, text[start:])
}

func (f Format) drafts(
	ctx context.Context, cut compliance.Cut, run iter.Seq2[event.Envelope, error],
) (out []unsplit, err error) {
	if f.Recipients {
		return f.addressedDrafts(ctx, cut, run)
	}
	all, err := render.Converse(ctx, cut, run)
	if err != nil {
		return nil, err
	}
	for _, c := range all {
		d := &draft{format: f, cut: cut, talk: c, domain: cut.State().Domain(), pool: poolAddress(cut)}
		d.text = body(c, cut.Full())
		c.AddSalts(&d.salt)
		out = append(out, d)
	}
	return out, nil
}

func poolAddress(cut compliance.Cut) string { return strings.TrimPrefix(cut.State().PoolURI(), "sip:") }

// second returns a time in seconds, as in mail.
const second = "Mon, 02 Jan 2006 15:04:05 +0000"

// message returns a message with a text. part and parts are 0 if it is not split.
func (d *draft) message(text []byte, part, parts int) message {
	cut, c := d.cut, d.talk
	id, name := c.ID(), c.ID()
	if parts > 0 {
		id, name = fmt.Sprintf("%s.%d", id, part), fmt.Sprintf("%s.%04d", id, part)
	}
	var b strings.Builder
	header := func(name, value string) { fmt.Fprintf(&b, "%s: %s\r\n", name, value) }
	header("Message-ID", d.messageID(id))
	header("Date", c.End().UTC().Format(second))
	header("From", d.sender())
	var to []string
	for _, p := range people(c) {
		if a, ok := address(c.People[p], cut); ok {
			to = append(to, a)
		}
	}
	if len(to) == 0 {
		to = []string{"undisclosed-recipients:;"}
	}
	header("To", strings.Join(to, ",\r\n "))
	b.WriteString(d.description(cut, c.Place.Name, part, parts))
	header("X-Parley-Room", c.Place.URI)
	return newMessage(cut.PartName(name, "eml"), b.String(), text, nil)
}

// sender returns the address of the option from, or else that of the pool, for a header.
func (d *draft) sender() string {
	return (&mail.Address{Address: cmp.Or(d.format.From, d.pool)}).String()
}

// description returns the subject and the header fields that say which delivery and part a message is.
func (d *draft) description(cut compliance.Cut, title string, part, parts int) string {
	const format = "2006-01-02 15:04:05"
	start, end := d.talk.Start().UTC(), d.talk.End().UTC()
	title = fmt.Sprintf("%s, %s to %s UTC", title, start.Format(format), end.Format(format))
	if parts > 0 {
		title += fmt.Sprintf(", part %d of %d", part, parts)
	}
	var b strings.Builder
	header := func(name, value string) { fmt.Fprintf(&b, "%s: %s\r\n", name, value) }
	header("Subject", subject(cut, title))
	if d.format.MsgType != "" {
		header("X-GlobalRelay-MsgType", d.format.MsgType)
	}
	header("X-Parley-Feed", cut.Feed)
	if parts > 0 {
		header("X-Parley-Part", fmt.Sprintf("%d/%d", part, parts))
	}
	header("X-Parley-Range", fmt.Sprintf("%d-%d", cut.First, cut.Last))
	if salt := cut.SaltText(d.salt); salt != "" {
		header("X-Parley-Salt", salt)
	}
	return b.String()
}

// messageID returns the Message-ID of one of the mails of the cut.
func (d *draft) messageID(part string) string {
	cut := d.cut
	return fmt.Sprintf("<%s.%d.%d%s.%s@%s>", cut.Feed, cut.First, cut.Last, event.TimelineTag(cut.Timeline), part,
		d.domain)
}

// probe implements unsplit.
func (d *draft) probe() message {
	var b strings.Builder
	header := func(name, value string) { fmt.Fprintf(&b, "%s: %s\r\n", name, value) }
	from := d.sender()
	header("Message-ID", d.messageID("probe"))
	header("Date", d.talk.End().UTC().Format(second))
	header("From", from)
	header("To", from)
	header("Subject", "Test of the feed "+d.cut.Feed)
	if d.format.MsgType != "" {
		header("X-GlobalRelay-MsgType", d.format.MsgType)
	}
	header("X-Parley-Feed", d.cut.Feed)
	const text = "The mail server has refused the transcript of the events %d to %d. " +
		"This mail tests whether it takes others.\r\n"
	return newMessage("probe", b.String(), fmt.Appendf(nil, text, d.cut.First, d.cut.Last), nil)
}

// subject encodes a subject in lines that are short enough for mail (RFC 2047 section 2).
func subject(cut compliance.Cut, s string) string {
	if cut.Full() {
		if s = oneLine(s); strings.Contains(s, "=?") {
			return folded(encoded(s))
		}
	}
	return folded(mime.QEncoding.Encode("utf-8", s))
}

func folded(words string) string { return strings.ReplaceAll(words, "?= =?", "?=\r\n =?") }

// encoded returns a text as encoded words. Package mime leaves ASCII as it is, even if readers would decode it to other text and
// to line ends.
func encoded(s string) string {
	var words []string
	for part := range slices.Chunk([]rune(s), 11) { // at most 75 characters in a word
		words = append(words, "=?utf-8?b?"+base64.StdEncoding.EncodeToString([]byte(string(part)))+"?=")
	}
	return strings.Join(words, " ")
}

// address returns a person as a recipient, if there is a valid address. Package mail leaves a backslash in an encoded word; without
// backslash such a name is in base64.
func address(p *compliance.Person, cut compliance.Cut) (string, bool) {
	a := p.Email
	if a == "" {
		a = p.Principal.Address()
	}
	parsed, err := mail.ParseAddress(a)
	if err != nil || parsed.Address != a || cut.Full() && oneLine(a) != a {
		return "", false
	}
	name := p.DisplayName
	if name == p.Principal.Address() {
		name = ""
	}
	if cut.Full() {
		if name = oneLine(name); strings.Contains(name, "=?") {
			return folded(encoded(name)) + " " + (&mail.Address{Address: a}).String(), true
		}
	}
	out := (&mail.Address{Name: name, Address: a}).String()
	if !cut.Backslash() && strings.HasPrefix(out, "=?") && strings.Contains(name, `\`) {
		out = mime.BEncoding.Encode("utf-8", name) + " " + (&mail.Address{Address: a}).String()
	}
	if cut.Full() {
		out = folded(out)
	}
	return out, true
}

func people(c *render.Conversation) (out []event.Principal) {
	for p := range c.People {
		out = append(out, p)
	}
	slices.Sort(out)
	return out
}

// heading returns the first lines of a transcript.
func heading(c *render.Conversation) []byte {
	b := fmt.Appendf(nil, "Room: %s\r\nAddress: %s\r\n", oneLine(c.Place.Name), c.Place.URI)
	if c.Place.Category != "" {
		b = fmt.Appendf(b, "Category: %s\r\n", oneLine(c.Place.Category))
	}
	return fmt.Appendf(b, "From: %s\r\nTo: %s\r\n", c.Start(), c.End())
}

// addressInText returns an address for a transcript.
func addressInText(p event.Principal, full bool) string {
	if full {
		return oneLine(p.Address())
	}
	return p.Address()
}

// body is the transcript: who was there, then all acts in order. Only the lines of acts begin with a bracket.
func body(c *render.Conversation, full bool) []byte {
	b := heading(c)
	line := func(format string, args ...any) { b = append(fmt.Appendf(b, format, args...), "\r\n"...) }
	line("")
	line("Participants:")
	posts := map[event.Principal]int{}
	for _, x := range c.Acts {
		if x.What == render.Chat {
			posts[x.By]++
		}
	}
	for _, p := range people(c) {
		was := ""
		if c.Present[p] > 0 {
			was = ", present at the start"
		}
		line("  %s <%s>, %d messages%s", oneLine(c.People[p].DisplayName), addressInText(p, full), posts[p], was)
	}
	line("")
	return appendActs(b, c.Acts, full)
}

// appendActs appends the lines of some acts to a transcript.
func appendActs(b []byte, acts []render.Done, full bool) []byte {
	line := func(format string, args ...any) { b = append(fmt.Appendf(b, format, args...), "\r\n"...) }
	address := func(p event.Principal) string { return addressInText(p, full) }
	for _, x := range acts {
		who := fmt.Sprintf("%s <%s>", oneLine(x.Person.DisplayName), address(x.By))
		switch x.What {
		case render.Join:
			line("[%s] %s joined", x.At, who)
		case render.Part:
			line("[%s] %s left", x.At, who)
		case render.Chat:
			mark := ""
			if x.Alert {
				mark = " (alert)"
			}
			if x.ImportedAt != 0 {
				mark += fmt.Sprintf(", imported from %s by %s at %s", oneLine(x.Source), address(x.Importer), x.ImportedAt)
			} else if x.Imported() {
				mark += fmt.Sprintf(", posted at %s, imported from %s by %s", x.PostedAt, oneLine(x.Source), x.Importer.Address())
			}
			if r := x.Replacing(); r != "" {
				mark += ", " + r
			}
			line("[%s] %s, message %d%s:", x.At, who, x.MessageID, mark)
			switch {
			case x.Erased:
				line("  (the text was lawfully erased)")
			default:
				if x.Title != "" {
					line("  Title: %s", oneLine(x.Title))
				}
				lines := strings.Split(clean(x.Text), "\n")
				if full {
					lines = plain.Split(clean(x.Text))
				}
				for _, l := range lines {
					if full && likeMark.MatchString(l) {
						l = `\` + l
					}
					line("  %s", strings.TrimSuffix(l, "\r"))
				}
			}
			for _, n := range x.Notes {
				line("  %s: %s", n.Kind, strings.Join(plain.Split(n.Text), "\r\n    "))
			}
			for _, l := range x.Links {
				if l.Kind == event.LinkFile && !full {
					line("  File: %s (%s, %d bytes)", oneLine(l.Name), oneLine(l.URI), l.Size)
				}
			}
		case render.Read:
			line("[%s] %s read the history: %s", x.At, who, x.Text)
		case render.Upload:
			line("[%s] %s uploaded the file %s", x.At, who, x.Text)
		case render.Download:
			line("[%s] %s downloaded the file %s", x.At, who, x.Text)
		default:
			line("[%s] %s: %s", x.At, who, oneLine(x.Told()))
		}
	}
	return b
}

// likeMark matches a line of a text that could pass for a title, a note or an erasure.
var likeMark = regexp.MustCompile(`^[\\\t\pZ\p{Cf}]*(?:\(the text was|(?:Title|Replaced|Trait|RTF text|RTF|File|Link):)`)

// oneLine replaces line ends in a name, so that it cannot look like lines of the transcript.
func oneLine(s string) string {
	return strings.Map(func(r rune) rune {
		if r < 0x20 || r == 0x7f || r == 0x85 || r == 0x2028 || r == 0x2029 {
			return ' '
		}
		return r
	}, s)
}

// clean replaces invalid UTF-8.
func clean(s string) string {
	if utf8.ValidString(s) {
		return s
	}
	return strings.ToValidUTF8(s, "\ufffd")
}
