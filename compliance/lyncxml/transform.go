package lyncxml

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"time"

	"parley/compliance"
	"parley/compliance/render"
	"parley/log/event"
)

// The document as a template sees it. The names are those of the XML where Go allows it, and the data of all options of
// Microsoft's server is always there. It has no pointers and no maps, so that it prints the same everywhere.
type (
	// Conversations is the document of one file.
	Conversations struct {
		Feed         string
		First, Last  uint64 // offsets of the cut
		Timeline     uint64 // of the cut
		Conversation []Conversation
	}
	// Conversation has the events of one room.
	Conversation struct {
		Channel                  Channel
		FirstMessage             Message
		Messages                 []Message
		StartTimeUTC, EndTimeUTC Instant
	}
	// Channel is the room as it was at the first message.
	Channel struct {
		URI, Name, ID, Description, Category, Type, Privacy string
		IsLogged                                            bool
	}
	// Message is an act in the room. Type is JOIN, PART, CHAT or BACKCHAT.
	Message struct {
		Type, Content, Title, RTF string
		ID, Offset                uint64
		Erased, Alert             bool
		Imported                  bool // DateTimeUTC is the time when it was posted
		Sender                    Sender
		DateTimeUTC               Instant
		Files                     []File
		Replaces                  uint64 // ID of the message that this one replaces
		Withdrawn                 bool   // the author has withdrawn that message, so this one has no text
	}
	// Sender is the author, with the data of the directory at that time.
	Sender struct {
		UserName, Email, URI, GivenName, Surname, Company string
		ID                                                int64
		Internal                                          bool
	}
	// File is a file that a message links to.
	File struct {
		Name, URI string
		Size      uint64 // bytes
	}
	// Instant is a time in the three forms of the XML.
	Instant struct {
		Since1970, Long int64
		String          string
	}
)

// Format writes the time in UTC in a layout of Go's package time.
func (i Instant) Format(layout string) string {
	return time.UnixMilli(i.Since1970).UTC().Format(layout)
}

func instantOf(t event.Time) Instant {
	return Instant{Since1970: floor(int64(t), 1e6), Long: floor(int64(t), 100) + ticksAt1970, String: t.UTC().Format(instantLayout)}
}

// entry is a message for a template.
func (d *document) entry(c *conversation, a render.Act, typ string, t text, p *compliance.Person) {
	at := a.At
	if a.Imported() {
		at = a.PostedAt
	}
	m := Message{Type: typ, Content: t.content, Title: t.title, RTF: a.RTF, ID: a.MessageID, Offset: uint64(a.Offset), Erased: t.erased, Alert: a.Alert, Imported: a.Imported(), DateTimeUTC: instantOf(at), Replaces: a.Replaces.MessageID, Withdrawn: a.Replaces.Withdrawn,
		Sender: Sender{UserName: p.DisplayName, Email: p.Email, URI: a.By.Address(), GivenName: p.GivenName, Surname: p.Surname, Company: p.Company, ID: senderID(a.By), Internal: p.Internal}}
	for _, l := range a.Links {
		if l.Kind == event.LinkFile {
			m.Files = append(m.Files, File{l.Name, l.URI, l.Size})
		}
	}
	c.entries = append(c.entries, m)
}

// view returns the document of some rooms for a template.
func (d *document) view(rooms []*conversation) Conversations {
	out := Conversations{Feed: d.cut.Feed, First: uint64(d.cut.First), Last: uint64(d.cut.Last)}
	out.Timeline = d.cut.Timeline
	for _, c := range rooms {
		r := &c.room
		out.Conversation = append(out.Conversation, Conversation{
			Channel:      Channel{URI: r.URI, Name: r.Name, ID: string(r.ID), Description: r.Description, Category: r.Category, Type: string(r.Type), Privacy: string(r.Privacy), IsLogged: r.Logged},
			FirstMessage: c.entries[0], Messages: c.entries, StartTimeUTC: instantOf(c.start), EndTimeUTC: instantOf(c.end)})
	}
	return out
}

// Untransformed is the extension of a document whose template failed.
const Untransformed = "untransformed.xml"

// transformed returns the outputs for some rooms. The template of a cut cannot change, so a template that fails for
// some messages would block the feed for ever. Instead the document itself is delivered with another extension, and
// with the reason in a comment. Like all output this depends only on the configuration and the range. If a template
// writes nothing there is no file.
func (d *document) transformed(ctx context.Context, rooms []*conversation, name func(ext string) string) ([]compliance.Output, error) {
	view := d.view(rooms)
	n, err := d.cfg.Transform.Length(ctx, view)
	var wrong *render.TemplateError
	switch {
	case errors.As(err, &wrong):
		return []compliance.Output{{Name: name(Untransformed), Write: func(w io.Writer) error {
			if err := write(w, rooms, ""); err != nil {
				return err
			}
			_, err := fmt.Fprintf(w, "<!-- The template of feed %s failed: %s -->\n", d.cut.Feed, dashes.ReplaceAllString(string(render.AppendXML(nil, wrong.Error())), "- "))
			return err
		}}}, nil
	case err != nil:
		return nil, err
	case n == 0:
		return nil, nil
	}
	return []compliance.Output{{Name: name(d.cfg.Extension), Write: func(w io.Writer) error { return d.cfg.Transform.Execute(ctx, w, view, render.MaxSteps) }}}, nil
}

// dashes matches what a comment cannot contain (XML 1.0 section 2.5).
var dashes = regexp.MustCompile(`-(?:-|$)`)

var extension = regexp.MustCompile(`^[a-z0-9]{1,16}$`)

// transform parses the template of a feed, and tries it if the configuration is only being checked.
func transform(env compliance.Env, o *compliance.Options) (t *render.Transform, ext string) {
	body := o.Template()
	if ext = o.Text("extension", "txt"); body == "" {
		if ext != "txt" {
			o.Fail("option extension needs a template")
		}
		return nil, ""
	}
	if !extension.MatchString(ext) || ext == compliance.ListExt {
		o.Fail("option extension is %q; use 1 to 16 lower case letters and digits, and not %s", ext, compliance.ListExt)
	}
	t, err := render.NewTransform(body)
	if err == nil && env.Check {
		_, err = t.Trial(Sample())
	}
	if err != nil {
		o.Fail("template: %w", err)
	}
	return t, ext
}

// Sample is the document on which a template is tried before it is set: two rooms, all types of messages, and text that
// needs escaping.
func Sample() Conversations {
	at := func(n int64) Instant { return instantOf(event.Time(1_700_000_000_000_000_000 + n*1_000_000_000)) }
	alice := Sender{UserName: "Alice \"A.\" <Adams>", Email: "alice@contoso.test", URI: "alice@contoso.test", GivenName: "Alice", Surname: "Adams", Company: "Contoso & Söhne", ID: 1, Internal: true}
	bob := Sender{UserName: "bob@fabrikam.test", URI: "bob@fabrikam.test", ID: 2}
	lobby := []Message{{Type: typeJoin, Offset: 11, Sender: alice, DateTimeUTC: at(0)}, {Type: typeJoin, Offset: 12, Sender: bob, DateTimeUTC: at(1)},
		{Type: typeChat, ID: 1, Offset: 13, Content: "a < b && c > \"d\" 'e'\nsecond line, \x07 bell", RTF: `{\rtf1 a}`, Alert: true, Sender: alice, DateTimeUTC: at(2), Files: []File{{Name: "plan.txt", URI: "ma-filelink:plan", Size: 4711}}},
		{Type: typeChat, ID: 2, Offset: 14, Title: "A story", Content: "=1+1", Sender: bob, DateTimeUTC: at(3)}, {Type: typeChat, ID: 3, Offset: 15, Erased: true, Sender: bob, DateTimeUTC: at(4)},
		{Type: typeBackchat, Offset: 16, Content: "the last 30 messages", Sender: alice, DateTimeUTC: at(5)},
		{Type: typeChat, ID: 4, Offset: 17, Content: "=1+2", Replaces: 2, Sender: bob, DateTimeUTC: at(6)}, {Type: typeChat, ID: 5, Offset: 18, Replaces: 4, Withdrawn: true, Sender: bob, DateTimeUTC: at(7)},
		{Type: typePart, Offset: 19, Sender: bob, DateTimeUTC: at(8)}}
	board := []Message{{Type: typePart, Offset: 20, Sender: alice, DateTimeUTC: at(9)}}
	return Conversations{Feed: "sample", First: 11, Last: 20, Conversation: []Conversation{
		{Channel: Channel{URI: "ma-chan://contoso.test/11111111-1111-4111-8111-111111111111", ID: "11111111-1111-4111-8111-111111111111", Name: "Lobby & <friends>", Category: "General", Type: "normal", Privacy: "open", IsLogged: true},
			FirstMessage: lobby[0], Messages: lobby, StartTimeUTC: at(0), EndTimeUTC: at(8)},
		{Channel: Channel{URI: "ma-chan://contoso.test/22222222-2222-4222-8222-222222222222", ID: "22222222-2222-4222-8222-222222222222", Name: "Board"},
			FirstMessage: board[0], Messages: board, StartTimeUTC: at(9), EndTimeUTC: at(9)}}}
}
