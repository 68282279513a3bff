// Package actiance writes compliance files in the XML that Actiance Vantage (today Smarsh) imports: a FileDump element
// that contains one Conversation for each room in which something happened. The elements are those of the sample
// transform in the documentation of Microsoft's server. The sample leaves LoginName empty by mistake; this package
// fills it in.
//
// With the option participants=recipients, the conversations are those of package journal instead (addressed.go).
//
// An importer sees one cut (the events of one delivery) at a time, so each Conversation is complete in itself. Users
// who are already in the room when the Conversation begins are shown as entering at its start time, and users who are
// still there when it ends are shown as leaving at its end time. A user with several devices enters with the first and
// leaves with the last. A user who acts without being in the room enters and leaves at the time of the act. Where the
// sample leaves a point open, this package does the following:
//
//   - LoginName is the SIP address. CorporateEmailID is the account's e-mail address, or the SIP address if there is
//     none.
//   - If a message links to a file, the elements FileTransferStarted and FileTransferEnded follow the message. Both
//     give the name under which the pool stores the file, and the Status of FileTransferEnded is Completed.
//   - The format has no elements for reads of the history, searches, removals, topics, reactions and pins. The package writes
//     these acts as messages, with a description in square brackets as Content.
//   - A message that was imported from another pool is not in the Conversation of its room. For each room and each day
//     (UTC) on which imported messages were posted, there is a separate Conversation with the times of the posts. The
//     Content of such a message begins with its origin in square brackets: the other pool, who imported the message,
//     and when.
//   - The Content of a correction begins with a note in square brackets that says which message it replaces. The
//     Content of a withdrawal is only such a note.
//   - An RTF form that differs from the text, and links, follow the text in square brackets (render.Note).
//   - An erased text is written as "[erased]". Characters that XML 1.0 cannot represent are replaced with U+FFFD.
package actiance

import (
	"context"
	"fmt"
	"io"
	"iter"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"parley/compliance"
	"parley/compliance/internal/journal"
	"parley/compliance/render"
	"parley/log/event"
)

// Name is what the adapter is called in a configuration.
const Name = "actiance"

// Config of the adapter.
type Config struct {
	Dir         string        // where the files go
	FS          compliance.FS // nil: the operating system's
	Node        event.NodeID
	Perspective string // follows the room's name in @Perspective; empty: _group_channel, as in Microsoft's sample
	// Recipients makes the participants those to whom a conversation is addressed, and moves all other acts into one
	// activity record.
	Recipients bool
}

// Kind describes the adapter. Options: dir; perspective; participants.
var Kind = compliance.Kind{Name: Name, Targets: []string{"dir"}, New: func(env compliance.Env, o *compliance.Options) (compliance.Adapter, error) {
	c := Config{Dir: o.Dir(env), FS: env.FS, Node: env.Node, Perspective: o.Text("perspective", "")}
	c.Recipients = journal.Wanted(o)
	return New(c), o.Err()
}}

// Adapter implements compliance.Adapter.
type Adapter struct {
	cfg     Config
	archive *compliance.Archive
}

// New returns an Adapter.
func New(cfg Config) *Adapter {
	if cfg.Perspective == "" {
		cfg.Perspective = "_group_channel"
	}
	return &Adapter{cfg, compliance.NewArchive(cfg.FS, cfg.Dir, cfg.Node)}
}

// Name implements compliance.Adapter.
func (a *Adapter) Name() string { return Name }

// Tidy implements compliance.Tidier.
func (a *Adapter) Tidy(feed string, nodes []event.NodeID) error { return a.archive.Tidy(feed, nodes) }

// Deliver implements compliance.Adapter. It keeps the acts of one cut in memory, because the format groups them by
// room.
func (a *Adapter) Deliver(ctx context.Context, cut compliance.Cut, run iter.Seq2[event.Envelope, error]) (compliance.Receipt, error) {
	all, err := a.conversations(ctx, cut, run)
	if err != nil || len(all) == 0 {
		return compliance.Receipt{}, err
	}
	return a.archive.Put(ctx, cut.WithSaltInFiles(), "xml", func(w io.Writer) error {
		if _, err := io.WriteString(w, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<FileDump xmlns:xsi=\"http://www.w3.org/2001/XMLSchema-instance\">\n"); err != nil {
			return err
		}
		var b []byte
		var salt compliance.Salt
		for _, c := range all {
			c.AddSalts(&salt)
			b = a.conversation(b[:0], cut, c)
			if _, err := w.Write(b); err != nil {
				return err
			}
		}
		_, err := io.WriteString(w, "</FileDump>\n"+render.SaltComment(cut, salt))
		return err
	})
}

// writer appends elements.
type writer struct {
	b  []byte
	id string // of the conversation
}

func (w *writer) leaf(indent, name, text string) {
	b := append(w.b, indent...)
	b = append(append(append(b, '<'), name...), '>')
	b = render.AppendXML(b, text)
	w.b = append(append(append(b, "</"...), name...), ">\n"...)
}

// act writes an element about a person: time, own attributes, and ids.
func (w *writer) act(name string, p *compliance.Person, at event.Time, own ...[2]string) {
	w.b = append(append(append(w.b, "    <"...), name...), ">\n"...)
	w.leaf("      ", "LoginName", p.Principal.Address())
	w.leaf("      ", "DateTimeUTC", stamp(at))
	for _, o := range own {
		w.leaf("      ", o[0], o[1])
	}
	w.leaf("      ", "ConversationID", w.id)
	email := p.Email
	if email == "" {
		email = p.Principal.Address()
	}
	w.leaf("      ", "CorporateEmailID", email)
	w.b = append(append(append(w.b, "    </"...), name...), ">\n"...)
}

// stamp returns the time in milliseconds since 1970, which the importer reads.
func stamp(t event.Time) string { return strconv.FormatInt(t.UTC().UnixMilli(), 10) }

func internal(p *compliance.Person) [2]string {
	return [2]string{"InternalFlag", strconv.FormatBool(p.Internal)}
}

func (a *Adapter) conversation(b []byte, cut compliance.Cut, c named) []byte {
	w := &writer{b: b, id: fmt.Sprintf("%s-%d-%d%s", c.name, cut.First, cut.Last, event.TimelineTag(cut.Timeline))}
	w.b = append(w.b, "  <Conversation Perspective=\""...)
	w.b = render.AppendXML(w.b, c.Place.Name+a.cfg.Perspective)
	w.b = append(w.b, "\">\n"...)
	w.leaf("    ", "RoomID", c.Place.URI)
	start, end := c.Start(), c.End()
	w.leaf("    ", "StartTimeUTC", stamp(start))
	in := map[event.Principal]int{}
	for _, p := range sorted(c.Present) {
		in[p] = c.Present[p]
		w.act("ParticipantEntered", c.People[p], start, internal(c.People[p]))
	}
	for _, x := range c.Acts {
		p := x.Person
		// Somebody who acts without being in the room, such as an administrator or a reader, enters and leaves with the
		// act.
		guest := x.What != render.Join && x.What != render.Part && in[x.By] <= 0
		if cut.Early() {
			guest = guest && in[x.By] == 0
		}
		if guest {
			w.act("ParticipantEntered", p, x.At, internal(p))
		}
		switch x.What {
		case render.Join:
			if in[x.By]++; in[x.By] == 1 {
				w.act("ParticipantEntered", p, x.At, internal(p))
			}
		case render.Part:
			// A filter of kinds may have left out the join: then nobody entered who could leave.
			if in[x.By] > 0 || cut.Early() {
				in[x.By]--
				if in[x.By] == 0 {
					w.act("ParticipantLeft", p, x.At, internal(p))
				}
			}
		case render.Chat:
			text := x.Text
			if x.Title != "" {
				text = x.Title + "\n" + text
			}
			if cut.Full() {
				text = typed(text)
			}
			if x.Erased {
				text = "[erased]"
			}
			if r := x.Replacing(); r != "" && text == "" {
				text = "[" + r + "]"
			} else if r != "" {
				text = "[" + r + "] " + text
			}
			if x.ImportedAt != 0 {
				text = fmt.Sprintf("[imported from %s by %s at %s] %s", x.Source, x.Importer.Address(), x.ImportedAt, text)
			} else if x.Imported() {
				text = fmt.Sprintf("[imported, posted at %s] %s", x.PostedAt, text)
			}
			for _, n := range x.Notes {
				if n.Kind != render.NoteFile {
					text += fmt.Sprintf("\n[%s: %s]", n.Kind, typed(n.Text))
				}
			}
			w.act("Message", p, x.At, [2]string{"Content", text})
			for _, l := range x.Links {
				if l.Kind == event.LinkFile {
					name := path.Base(strings.TrimPrefix(l.URI, "ma-filelink:"))
					w.act("FileTransferStarted", p, x.At, [2]string{"UserFileName", l.Name}, [2]string{"FileName", name})
					w.act("FileTransferEnded", p, x.At, [2]string{"UserFileName", l.Name}, [2]string{"FileName", name}, [2]string{"Status", "Completed"})
				}
			}
		case render.Upload:
			w.act("Message", p, x.At, [2]string{"Content", "[file uploaded: " + x.Text + "]"})
		case render.Download:
			w.act("Message", p, x.At, [2]string{"Content", "[file downloaded: " + x.Text + "]"})
		case render.Read:
			w.act("Message", p, x.At, [2]string{"Content", "[history read: " + x.Text + "]"})
		case render.Reaction, render.Pin, render.RoomText: // with a word of likeMark, which delivered files have fixed
			w.act("Message", p, x.At, [2]string{"Content", "[history: " + x.Text + "]"})
		default:
			w.act("Message", p, x.At, [2]string{"Content", "[" + x.Told() + "]"})
		}
		if guest {
			w.act("ParticipantLeft", p, x.At, internal(p))
		}
	}
	for _, p := range sorted(in) {
		if in[p] > 0 {
			w.act("ParticipantLeft", c.People[p], end, internal(c.People[p]))
		}
	}
	w.leaf("    ", "EndTimeUTC", stamp(end))
	return append(w.b, "  </Conversation>\n"...)
}

// likeMark matches the start of a line that could pass for what this adapter writes in square brackets.
var likeMark = regexp.MustCompile(`(^|[\n-\r\x{85}\x{2028}\x{2029}])([\\\t\pZ\p{Cf}]*\[(?:erased|withdraws|replaces|imported|file|history|search|messages|all messages|name of|topic|description|Replaced|Trait|RTF|Link)\b)`)

// typed returns a user's text with a backslash before each such line.
func typed(text string) string {
	if !strings.Contains(text, "[") {
		return text
	}
	return likeMark.ReplaceAllString(text, `$1\$2`)
}

func sorted(m map[event.Principal]int) (out []event.Principal) {
	for p := range m {
		out = append(out, p)
	}
	slices.Sort(out)
	return out
}
