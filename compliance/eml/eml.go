// Package eml writes compliance files as e-mail messages (RFC 5322), which archives such as Global Relay import. Each
// delivery produces one mail for each room in which something happened. The mail's text is the transcript, and its
// recipients are the participants. The package writes the mails to a directory or sends them by SMTP (smtp.go). It
// splits mails that are too long for the SMTP server.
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
	From    string // sender address of all messages; empty: that of the pool
	MsgType string // value of X-GlobalRelay-MsgType; empty: no such header
}

// Kind describes the adapter. Options: dir; from; msg_type.
var Kind = compliance.Kind{Name: Name, Targets: []string{"dir"}, New: func(env compliance.Env, o *compliance.Options) (compliance.Adapter, error) {
	return New(Config{Dir: o.Dir(env), FS: env.FS, Node: env.Node, Format: formatOf(o)}), o.Err()
}}

func formatOf(o *compliance.Options) Format {
	f := Format{From: o.Text("from", ""), MsgType: o.Text("msg_type", "")}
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
		out = append(out, compliance.Output{Name: m.name, Write: func(w io.Writer) error {
			_, err := w.Write(m.data)
			return err
		}})
	}
	return a.archive.PutAll(ctx, cut, out)
}

// message is the mail of one conversation, or a part of it.
type message struct {
	name string // of the file
	data []byte // with CRLF line ends
}

// draft is the mail of one conversation before it is split.
type draft struct {
	format       Format
	cut          compliance.Cut
	talk         *render.Conversation
	domain, pool string
	text         []byte // the transcript
}

// messages returns the messages to send. One that is longer than limit bytes (0: any length) is split at its lines.
func messages(drafts []draft, limit uint64) (out []message) {
	for i := range drafts {
		out = append(out, drafts[i].split(limit)...)
	}
	return out
}

// maxParts is the maximum number of parts of a message.
const maxParts = 9999

func (d *draft) split(limit uint64) []message {
	id := d.talk.ID()
	whole := []message{{d.cut.PartName(id, "eml"), d.message(d.text, 0, 0)}}
	head := uint64(len(d.message(nil, maxParts, maxParts))) // no part has a longer header
	if limit == 0 || uint64(len(whole[0].data)) <= limit || head > limit/2 {
		return whole
	}
	space := int(limit-head) / (lineOfText + len("\r\n")) * (lineOfText / 4 * 3)
	var texts [][]byte
	start, end := 0, 0
	for line := range bytes.Lines(d.text) {
		if end > start && end+len(line)-start > space {
			texts, start = append(texts, d.text[start:end]), end
		}
		end += len(line)
	}
	if texts = append(texts, d.text[start:]); len(texts) == 1 || len(texts) > maxParts {
		return whole // a single long line, or a limit that is no use
	}
	var out []message
	for i, t := range texts {
		out = append(out, message{d.cut.PartName(fmt.Sprintf("%s.%04d", id, i+1), "eml"), d.message(t, i+1, len(texts))})
	}
	return out
}

func (f Format) drafts(ctx context.Context, cut compliance.Cut, run iter.Seq2[event.Envelope, error]) ([]draft, error) {
	all, err := render.Converse(ctx, cut, run)
	if err != nil {
		return nil, err
	}
	domain, pool := cut.State().Domain(), strings.TrimPrefix(cut.State().PoolURI(), "sip:")
	var out []draft
	for _, c := range all {
		out = append(out, draft{f, cut, c, domain, pool, body(c, cut.Full())})
	}
	return out, nil
}

// second returns a time in seconds, as in mail.
const second = "Mon, 02 Jan 2006 15:04:05 +0000"

// lineOfText is the length of a line in base64: at most 76 characters (RFC 2045 section 6.8).
const lineOfText = 76

// message returns a message with a text. part and parts are 0 if it is not split.
func (d *draft) message(text []byte, part, parts int) []byte {
	f, cut, c := d.format, d.cut, d.talk
	from := cmp.Or(f.From, d.pool)
	id, title := c.ID(), ""
	if parts > 0 {
		id, title = fmt.Sprintf("%s.%d", id, part), fmt.Sprintf(", part %d of %d", part, parts)
	}
	var b strings.Builder
	header := func(name, value string) { fmt.Fprintf(&b, "%s: %s\r\n", name, value) }
	header("Message-ID", d.messageID(id))
	header("Date", c.End().UTC().Format(second))
	header("From", (&mail.Address{Address: from}).String())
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
	header("Subject", subject(cut, fmt.Sprintf("%s, %s to %s", c.Place.Name, c.Start().UTC().Format("2006-01-02 15:04:05"), c.End().UTC().Format("2006-01-02 15:04:05 UTC"))+title))
	if f.MsgType != "" {
		header("X-GlobalRelay-MsgType", f.MsgType)
	}
	header("X-Parley-Feed", cut.Feed)
	if parts > 0 {
		header("X-Parley-Part", fmt.Sprintf("%d/%d", part, parts))
	}
	header("X-Parley-Range", fmt.Sprintf("%d-%d", cut.First, cut.Last))
	header("X-Parley-Room", c.Place.URI)
	return withText(&b, text)
}

// messageID returns the Message-ID of one of the mails of the cut.
func (d *draft) messageID(part string) string {
	cut := d.cut
	return fmt.Sprintf("<%s.%d.%d%s.%s@%s>", cut.Feed, cut.First, cut.Last, event.TimelineTag(cut.Timeline), part,
		d.domain)
}

// probe returns a message without anything that users wrote, to find out whether a server takes mail.
func (d *draft) probe() []byte {
	var b strings.Builder
	header := func(name, value string) { fmt.Fprintf(&b, "%s: %s\r\n", name, value) }
	from := (&mail.Address{Address: cmp.Or(d.format.From, d.pool)}).String()
	header("Message-ID", d.messageID("probe"))
	header("Date", d.talk.End().UTC().Format(second))
	header("From", from)
	header("To", from)
	header("Subject", "Test of the feed "+d.cut.Feed)
	if d.format.MsgType != "" {
		header("X-GlobalRelay-MsgType", d.format.MsgType)
	}
	header("X-Parley-Feed", d.cut.Feed)
	return withText(&b, fmt.Appendf(nil, "The mail server has refused the transcript of the events %d to %d. This mail tests whether it takes others.\r\n", d.cut.First, d.cut.Last))
}

// withText ends a header, and adds a text.
func withText(b *strings.Builder, text []byte) []byte {
	b.WriteString("MIME-Version: 1.0\r\nContent-Type: text/plain; charset=utf-8\r\nContent-Transfer-Encoding: base64\r\n\r\n")
	for encoded := base64.StdEncoding.EncodeToString(text); len(encoded) > 0; {
		n := min(lineOfText, len(encoded))
		b.WriteString(encoded[:n])
		b.WriteString("\r\n")
		encoded = encoded[n:]
	}
	return []byte(b.String())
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

// body is the transcript: who was there, then all acts in order. Only the lines of acts begin with a bracket.
func body(c *render.Conversation, full bool) []byte {
	var b []byte
	line := func(format string, args ...any) { b = append(fmt.Appendf(b, format, args...), "\r\n"...) }
	address := func(p event.Principal) string {
		if full {
			return oneLine(p.Address())
		}
		return p.Address()
	}
	line("Room: %s", oneLine(c.Place.Name))
	line("Address: %s", c.Place.URI)
	if c.Place.Category != "" {
		line("Category: %s", oneLine(c.Place.Category))
	}
	line("From: %s", c.Start())
	line("To: %s", c.End())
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
		line("  %s <%s>, %d messages%s", oneLine(c.People[p].DisplayName), address(p), posts[p], was)
	}
	line("")
	for _, x := range c.Acts {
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
