// Package lyncxml writes compliance files in the form of the XML adapter of Lync Server 2013 and Skype for Business
// Server 2015 Persistent Chat ("Customizing the XSLT definition file", schema Conversations), so that existing programs
// for that adapter can read them.
//
// One file holds one cut (the events of one delivery). The file contains a Conversation element for every room that has
// events in the cut, ordered by each room's first event. The text of a post is its content attribute, exactly as
// posted: characters that XML would change in an attribute are written as character references. Where the original
// format leaves a point open or is too narrow, this package does the following:
//
//   - Message/@id and Sender/@id are 64 bits wide (the published schema says xs:int). A post's id is its number in the
//     room. Accounts have no number in parley, so Sender/@id is derived from the sender's address and is the same in
//     all files.
//   - Characters that XML 1.0 does not allow become U+FFFD in the content attribute. The content64 attribute then holds
//     the exact text in base64.
//   - A post whose text was erased before it was delivered has erased="true" and no content.
//   - When a node fails, its users leave their rooms, so each of them gets a PART.
//   - The RTF form of a post is written only if Config.RTF is set or it differs from the text, because the original format
//     has no place for it.
//   - What a room saw and the format has no type for is a BACKCHAT too, whose id is 0: the words of such an RTF form, names
//     of files, links, topics, reactions, pins, and the text that has replaced messages. So a CHAT is always a message.
//   - A search is written as a BACKCHAT, the format's type for a read of the history,
//     in every room that was searched. For a story (a post with a title), the content attribute
//     holds the text and another attribute holds the title.
//   - Microsoft does not document what its options UserDetails and RoomDetails write. Here they add attributes to
//     Sender and Channel. If Config.RoomPerFile or Config.Attachments is set, a cut is written as several files and a
//     list of those files (compliance.Archive.PutAll).
//   - An imported message is a CHAT that shows the original author and time. Its "imported" attribute holds the time of
//     the import. The start and end of the Conversation are computed from the time of the import.
//   - A correction is a CHAT with replaces="ID", the id of the message that it replaces. A withdrawal has
//     withdraws="ID" and no content.
//   - The schema has no type for the removal of messages, so other removals are not written. The adapters jsonl, csv and eml
//     write them.
//
// A cut that is delivered again must give the same file. So the golden files in testdata never change; only new ones
// are added. If the format must change, the change begins with a new cut, and needs a form (compliance.Cut.In).
package lyncxml

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"iter"
	"slices"
	"strconv"
	"strings"
	"time"

	"parley/compliance"
	"parley/compliance/render"
	"parley/log/event"
)

// Config of the adapter.
type Config struct {
	Dir string        // where the files go
	FS  compliance.FS // nil: the operating system's
	// Node is the writing node, for the names of temporary files.
	Node event.NodeID
	// RTF adds the RTF form of posts, as attribute rtf.
	RTF         bool
	RoomPerFile bool // OneChatRoomPerOutputFile: one file for each room, with its GUID in the name
	UserDetails bool // AddUserDetails: attributes givenName, surname and company of Sender, if the account has them
	RoomDetails bool // AddChatRoomDetails: attributes description, category, type and privacy of Channel
	Attachments bool // CreateFileAttachmentsManifest: one more file with the extension attach.json for each
	// Transform, if not nil, converts each document. Its output is written instead, with the extension.
	Transform *render.Transform
	Extension string
}

// Kind describes the adapter. Options: dir; rtf, one_room_per_file, user_details, room_details, attachments_manifest (true
// or false); with a template extension.
var Kind = compliance.Kind{Name: Name, Targets: []string{"dir"}, New: func(env compliance.Env, o *compliance.Options) (compliance.Adapter, error) {
	c := Config{Dir: o.Dir(env), FS: env.FS, Node: env.Node, RTF: o.Bool("rtf"), RoomPerFile: o.Bool("one_room_per_file"),
		UserDetails: o.Bool("user_details"), RoomDetails: o.Bool("room_details"), Attachments: o.Bool("attachments_manifest")}
	c.Transform, c.Extension = transform(env, o)
	return New(c), o.Err()
}}

// Adapter implements compliance.Adapter.
type Adapter struct {
	cfg     Config
	archive *compliance.Archive
}

// New returns an Adapter.
func New(cfg Config) *Adapter {
	return &Adapter{cfg: cfg, archive: compliance.NewArchive(cfg.FS, cfg.Dir, cfg.Node)}
}

// Name is the adapter's name in a configuration.
const Name = "lyncxml"

// Name implements compliance.Adapter.
func (a *Adapter) Name() string { return Name }

// Tidy implements compliance.Tidier.
func (a *Adapter) Tidy(feed string, nodes []event.NodeID) error { return a.archive.Tidy(feed, nodes) }

// Deliver implements compliance.Adapter. It keeps the text of one cut in memory, because the document groups messages
// by room. The feed bounds a cut in events and bytes.
func (a *Adapter) Deliver(ctx context.Context, cut compliance.Cut, run iter.Seq2[event.Envelope, error]) (compliance.Receipt, error) {
	d := document{cut: cut, cfg: a.cfg, rooms: make(map[event.RoomID]*conversation)}
	if d.cfg.Transform != nil && cut.Full() {
		d.cfg.Transform = d.cfg.Transform.Guarded()
	}
	for e, err := range run {
		if err != nil {
			return compliance.Receipt{}, err
		}
		if err := ctx.Err(); err != nil {
			return compliance.Receipt{}, err
		}
		if err := d.add(e); err != nil {
			return compliance.Receipt{}, err
		}
	}
	if err := d.saltDescriptions(); err != nil {
		return compliance.Receipt{}, err
	}
	salt := render.SaltComment(cut, d.salt)
	if a.cfg.Transform == nil {
		cut = cut.WithSaltInFiles()
	} else { // a template can write any format
		cut = cut.WithSaltInList(&d.salt)
	}
	switch {
	case len(d.order) == 0:
		return compliance.Receipt{}, nil
	case !a.cfg.RoomPerFile && !a.cfg.Attachments && a.cfg.Transform == nil:
		return a.archive.Put(ctx, cut, "xml", func(w io.Writer) error { return write(w, d.order, salt) })
	}
	var out []compliance.Output
	file := func(name func(ext string) string, rooms []*conversation) error {
		if a.cfg.Transform == nil {
			document := func(w io.Writer) error { return write(w, rooms, salt) }
			out = append(out, compliance.Output{Name: name("xml"), Write: document})
		} else if made, err := d.transformed(ctx, rooms, name); err != nil {
			return err
		} else {
			out = append(out, made...)
		}
		if a.cfg.Attachments {
			out = append(out, compliance.Output{Name: name("attach.json"), Write: func(w io.Writer) error { return manifest(w, rooms) }})
		}
		return nil
	}
	if !a.cfg.RoomPerFile {
		if err := file(cut.FileName, d.order); err != nil {
			return compliance.Receipt{}, err
		}
		if !a.cfg.Attachments { // one file or none, and no list
			if len(out) == 0 {
				return compliance.Receipt{}, nil
			}
			return a.archive.Put(ctx, cut, strings.TrimPrefix(out[0].Name, cut.FileName("")), out[0].Write)
		}
	} else {
		for _, c := range d.order {
			if err := file(func(ext string) string { return cut.PartName(string(c.room.ID), ext) }, []*conversation{c}); err != nil {
				return compliance.Receipt{}, err
			}
		}
	}
	return a.archive.PutAll(ctx, cut, out)
}

// document is the document of a cut.
type document struct {
	cut   compliance.Cut
	cfg   Config
	rooms map[event.RoomID]*conversation
	order []*conversation // by first event
	salt  compliance.Salt

	scratch []byte // for one message
	page    []byte // has the latest messages of all rooms; a full one is replaced, so that no message is moved

	// Somebody who signs in joins many rooms at once.
	lastSender   event.Principal
	lastSenderID int64
}

// saltDescriptions adds the salts of the rooms' descriptions, if the files can show these.
func (d *document) saltDescriptions() error {
	if !d.cfg.RoomDetails && d.cfg.Transform == nil {
		return nil
	}
	for _, c := range d.order {
		salt, err := d.cut.DescriptionSalt(&c.room)
		if err != nil {
			return err
		}
		d.salt.Add(salt)
	}
	return nil
}

// pageSize is the size of the pieces in which a document is kept and written.
const pageSize = 64 << 10

// keep returns a copy of a message.
func (d *document) keep(message []byte) []byte {
	if len(message) > pageSize/8 {
		return slices.Clone(message)
	}
	if len(message) > cap(d.page)-len(d.page) {
		d.page = make([]byte, 0, pageSize)
	}
	d.page = append(d.page, message...)
	return d.page[len(d.page)-len(message):]
}

func (d *document) senderID(p event.Principal) int64 {
	if p != d.lastSender || d.lastSenderID == 0 {
		d.lastSender, d.lastSenderID = p, senderID(p)
	}
	return d.lastSenderID
}

// conversation has the messages of one room in the range.
type conversation struct {
	room        compliance.Place // as it was at the first event
	details     bool
	messages    [][]byte // the attributes and children of each
	start, end  event.Time
	attachments []attachment
	entries     []Message // for a template
}

// The message types of the schema that are supported.
const (
	typeJoin     = "JOIN"
	typePart     = "PART"
	typeChat     = "CHAT"
	typeBackchat = "BACKCHAT"
	typeUpload   = "FILEUPLOAD"
	typeDownload = "FILEDOWNLOAD"
)

func (d *document) add(e event.Envelope) error {
	return render.Acts(d.cut, e, func(a render.Act) {
		switch a.What {
		case render.Join:
			d.message(a, typeJoin, text{})
		case render.Part:
			d.message(a, typePart, text{})
		case render.Chat:
			t := text{content: a.Text, erased: a.Erased, title: a.Title}
			if a.Imported() {
				t.at, t.imported = a.PostedAt, a.At
			}
			if d.cfg.RTF || slices.ContainsFunc(a.Notes, func(n render.Note) bool { return n.Kind == render.NoteRTF }) {
				t.rtf = a.RTF
			}
			d.message(a, typeChat, t)
			for _, n := range a.Notes {
				if n.Kind != render.NoteRTF {
					d.message(render.Act{At: a.At, Offset: a.Offset, Room: a.Room, By: a.By, PostedAt: a.PostedAt, Importer: a.Importer}, typeBackchat,
						text{content: fmt.Sprintf("%s of message %d: %s", n.Kind, a.MessageID, n.Text), at: t.at, imported: t.imported})
				}
			}
		case render.Upload:
			d.message(a, typeUpload, text{content: a.Text})
		case render.Download:
			d.message(a, typeDownload, text{content: a.Text})
		case render.Read, render.Search, render.Name, render.Topic, render.Description:
			d.message(a, typeBackchat, text{content: a.Told()})
		case render.Reaction, render.Pin, render.RoomText:
			a.MessageID = 0 // only a CHAT has an id
			d.message(a, typeBackchat, text{content: a.Text})
		case render.Removal:
			if a.Replaced && d.cut.Full() {
				d.message(a, typeBackchat, text{content: a.Text})
			}
		}
	})
}

type text struct {
	content, rtf, title string
	erased              bool
	at, imported        event.Time // when it was posted and when it was imported; imported is 0 for a message posted here
}

func (d *document) message(a render.Act, typ string, t text) {
	c := d.rooms[a.Room]
	if c == nil {
		c = &conversation{room: a.Place(d.cut), start: a.At, end: a.At, details: d.cfg.RoomDetails}
		d.rooms[a.Room] = c
		d.order = append(d.order, c)
	}
	d.salt.Add(a.Salt)
	b := attr(d.scratch[:0], "type", typ)
	b = attr(b, "content", t.content)
	b = attr(b, "id", strconv.FormatUint(a.MessageID, 10))
	if !render.Carried(t.content) {
		b = attr(b, "content64", base64.StdEncoding.EncodeToString([]byte(t.content)))
	}
	if t.erased {
		b = attr(b, "erased", "true")
	}
	if r := &a.Replaces; r.Withdrawn {
		b = attr(b, "withdraws", strconv.FormatUint(r.MessageID, 10))
	} else if r.Any() {
		b = attr(b, "replaces", strconv.FormatUint(r.MessageID, 10))
	}
	if t.title != "" {
		b = attr(b, "title", t.title)
	}
	if t.rtf != "" {
		b = attr(b, "rtf", t.rtf)
	}
	said := a.At
	if t.imported != 0 {
		b, said = attr(b, "imported", t.imported.String()), t.at
	}
	p := a.Actor(d.cut)
	b = append(b, ">\n        <Sender"...)
	b = attr(b, "UserName", p.DisplayName)
	b = numberAttr(b, "id", d.senderID(a.By))
	b = attr(b, "email", p.Email)
	b = attr(b, "internal", strconv.FormatBool(p.Internal))
	b = attr(b, "uri", a.By.Address())
	if d.cfg.UserDetails {
		b = some(b, "givenName", p.GivenName)
		b = some(b, "surname", p.Surname)
		b = some(b, "company", p.Company)
	}
	b = append(b, " />\n        "...)
	b = instant(b, "DateTimeUTC", said)
	b = append(b, '\n')
	d.scratch = b
	c.messages = append(c.messages, d.keep(b))
	c.start, c.end = min(c.start, a.At), max(c.end, a.At) // a correction of the clock sets the time back
	if d.cfg.Transform != nil {
		d.entry(c, a, typ, t, &p)
	}
	for _, l := range a.Links {
		if l.Kind == event.LinkFile && d.cfg.Attachments {
			c.attachments = append(c.attachments, attachment{Offset: a.Offset, At: a.At.String(), Room: c.room.URI, By: a.By.Address(), Message: a.MessageID, Name: l.Name, URI: l.URI, Bytes: l.Size})
		}
	}
}

// attachment is a file that a message links to.
type attachment struct {
	Offset  event.Offset `json:"offset"`
	At      string       `json:"at"`
	Room    string       `json:"room"`
	By      string       `json:"by"`
	Message uint64       `json:"message_id"`
	Name    string       `json:"name"`
	URI     string       `json:"uri"`
	Bytes   uint64       `json:"bytes"`
}

// manifest writes the files that the messages of some rooms link to, as a JSON array with one on each line.
func manifest(w io.Writer, rooms []*conversation) error {
	b, sep := []byte("["), "\n"
	for _, c := range rooms {
		for _, a := range c.attachments {
			j, err := json.Marshal(a)
			if err != nil {
				return err
			}
			b = append(append(b, sep...), j...)
			sep = ",\n"
		}
	}
	_, err := w.Write(append(b, "\n]\n"...))
	return err
}

// write writes a document, and then end.
func write(w io.Writer, rooms []*conversation, end string) error {
	b := []byte("<?xml version=\"1.0\" encoding=\"utf-8\"?>\n" +
		"<Conversations xmlns:xsi=\"http://www.w3.org/2001/XMLSchema-instance\" xmlns:xsd=\"http://www.w3.org/2001/XMLSchema\">\n")
	for _, c := range rooms {
		b = append(b, "  <Conversation>\n    <Channel"...)
		b = attr(b, "uri", c.room.URI)
		b = attr(b, "name", c.room.Name)
		b = attr(b, "islogged", strconv.FormatBool(c.room.Logged))
		if c.details {
			b = some(b, "description", c.room.Description)
			b = some(b, "category", c.room.Category)
			b = some(b, "type", string(c.room.Type))
			b = some(b, "privacy", string(c.room.Privacy))
		}
		b = append(b, " />\n    <FirstMessage"...)
		b = append(b, c.messages[0]...)
		b = append(b, "    </FirstMessage>\n    <Messages>\n"...)
		for _, message := range c.messages {
			if len(b) >= pageSize {
				if _, err := w.Write(b); err != nil {
					return err
				}
				b = b[:0]
			}
			b = append(append(append(b, "      <Message"...), message...), "      </Message>\n"...)
		}
		b = append(b, "    </Messages>\n    "...)
		b = instant(b, "StartTimeUTC", c.start)
		b = append(b, "\n    "...)
		b = instant(b, "EndTimeUTC", c.end)
		b = append(b, "\n  </Conversation>\n"...)
	}
	_, err := w.Write(append(b, "</Conversations>\n"+end...))
	return err
}

// senderID returns a positive 63-bit number for an address.
func senderID(p event.Principal) int64 {
	sum := sha256.Sum256([]byte(p))
	return int64(binary.BigEndian.Uint64(sum[:8]) >> 1)
}

// ticksAt1970 is the number of 100 ns ticks of .NET's DateTime from year 1 to 1970.
const ticksAt1970 = 621355968000000000

const instantLayout = "2006-01-02T15:04:05.0000000Z"

// instant writes a time in three ways: milliseconds since 1970, text with 100 ns, and ticks of 100 ns since year 1. All
// are rounded down, so that they name the same time.
func instant(b []byte, element string, t event.Time) []byte {
	b = append(b, '<')
	b = append(b, element...)
	b = numberAttr(b, "since1970", floor(int64(t), 1e6))
	b = append(appendInstantText(append(b, ` string="`...), t), '"')
	b = numberAttr(b, "long", floor(int64(t), 100)+ticksAt1970)
	return append(b, " />"...)
}

// appendInstantText appends a time in instantLayout. Package time formats only RFC 3339 quickly.
func appendInstantText(b []byte, t event.Time) []byte {
	const leadingOne = 10_000_000 // keeps the zeros of the fraction, and is replaced by the point
	utc := t.UTC()
	b = utc.AppendFormat(b, time.RFC3339)
	point := len(b) - len("Z")
	b = strconv.AppendInt(b[:point], leadingOne+int64(utc.Nanosecond()/100), 10)
	b[point] = '.'
	return append(b, 'Z')
}

// numberAttr appends an attribute with a number.
func numberAttr(b []byte, name string, value int64) []byte {
	b = append(append(append(b, ' '), name...), '=', '"')
	return append(strconv.AppendInt(b, value, 10), '"')
}

// floor divides and rounds down, also before 1970.
func floor(n, by int64) int64 {
	q := n / by
	if n%by < 0 {
		q--
	}
	return q
}

// attr appends an attribute.
func attr(b []byte, name, value string) []byte {
	b = append(append(append(b, ' '), name...), '=', '"')
	return append(render.AppendXML(b, value), '"')
}

// some appends an attribute if it has a value.
func some(b []byte, name, value string) []byte {
	if value == "" {
		return b
	}
	return attr(b, name, value)
}
