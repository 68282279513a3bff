package chat

import (
	"cmp"
	"fmt"
	"slices"
	"unicode/utf8"

	"parley/log/event"
	"parley/log/wire"
)

const (
	maxImportedText = 64_000  // bytes: the largest limit that a configuration may set for a story
	maxKeptID       = 1 << 28 // a message with a larger id gets another one, because some readers go through all ids of a room
	maxImportRuns   = 100     // see Room.Imports
)

// RuleImport is the rule that a message is imported once.
const RuleImport = "R17"

// ImportMessages puts messages of an export file into a room, at most MaxImportMessages. If one message is invalid none is
// imported, and Refusal.Rows lists the invalid ones. Result.Changed is the number of messages added, and Result.Last the After of the
// room's next command.
//
// The state does not know which messages a room has, so the caller leaves these out with history.Timeline.Sift. A message
// then keeps its id if that is above the room's newest, and gets the next one otherwise. A command that is not sifted, and any
// in a pool before format 0.3, must ascend by id; it skips the messages whose id is not above the room's newest.
type ImportMessages struct {
	Room     event.RoomID      `wire:"1"`
	Source   string            `wire:"2"` // the pool they come from
	Messages []ImportedMessage `wire:"3"`

	Renumber bool   `wire:"4"` // no message keeps its id: those of the file have wide gaps
	Sifted   bool   `wire:"5"` // the room had none of the messages,
	After    uint64 `wire:"6"` // when this was the id of its newest imported one
}

// ImportedMessage is a message of an export file.
type ImportedMessage struct {
	ID       uint64
	Author   event.Principal // needs no account in this pool
	PostedAt event.Time
	Alert    bool
	Story    bool
	Text     string
	RTF      string
	Title    string
	Links    []event.Link
	event.Traits
	Replaces event.Replaced // without an offset, which only the other pool has
	ByAdmin  bool           // the text is an administrator's

	Earlier, First uint64 // the ids that Replaces.MessageID and Replaces.First have in the room, if Sift has found them

	// ReplyTo is an id of the file here. AnsweredAt is the time of that message, and Answered its id in the room, if Sift has found it.
	AnsweredAt event.Time
	Answered   uint64

	Pinned    bool
	Reactions []event.Reaction
	Hidden    bool // from users
}

func (m *ImportedMessage) code(c *wire.Coder) {
	wire.Uint(c, 1, &m.ID)
	wire.Str(c, 2, &m.Author)
	wire.Int(c, 3, &m.PostedAt)
	c.Bool(4, &m.Alert)
	c.Bool(5, &m.Story)
	wire.Str(c, 6, &m.Text)
	wire.Str(c, 7, &m.RTF)
	wire.Str(c, 8, &m.Title)
	wire.Subs(c, 9, &m.Links, (*event.Link).Code)
	c.Sub(10, m.Replaces.Code)
	c.Bool(11, &m.ByAdmin)
	wire.Uint(c, 12, &m.Earlier)
	wire.Uint(c, 13, &m.First)
	wire.Int(c, 14, &m.AnsweredAt)
	wire.Uint(c, 15, &m.Answered)
	m.CodeTraits(c)
	c.Bool(64, &m.Pinned)
	wire.Subs(c, 65, &m.Reactions, (*event.Reaction).Code)
	c.Bool(66, &m.Hidden)
}

func (d *decider) importMessages(c *ImportMessages) (Decision, error) {
	r := d.s.rooms.Get(c.Room)
	if r == nil {
		return Decision{}, inRoom(c.Room, CodeNotFound, "cannot import the messages: there is no room %s", c.Room)
	}
	if len(c.Messages) > MaxImportMessages {
		return Decision{}, inRoom(c.Room, CodeTooLarge, "cannot import %d messages into room %q in one command; the maximum is %d", len(c.Messages), r.Info.Name, MaxImportMessages)
	}
	if err := checkLine("the name of the source", c.Source, MaxNameBytes); err != nil {
		return Decision{}, err
	}
	if g := d.s.categories.Get(r.Info.Category); g != nil && !g.Info.ChatHistory && len(c.Messages) > 0 {
		f := inRoom(c.Room, CodeConflict, "cannot import messages into room %q: its category turns the history off", r.Info.Name)
		f.Rule = "R14"
		return Decision{}, f
	}
	t, anyOrder := d.s.tally(c.Room), c.Sifted && d.s.Uses(event.Format03)
	if c.Sifted && (c.After != t.imported || !anyOrder && len(c.Messages) > 0 && c.Messages[0].ID <= t.lastMessage) {
		return Decision{}, inRoom(c.Room, CodeConflict, "cannot import the messages: room %q has got others since they were compared with it; try again", r.Info.Name).Breaks(RuleImport, "")
	}
	if !anyOrder && len(c.Messages) > 0 && d.s.IDFloor() != 0 { // such a command keeps the ids of its file
		const refusal = "cannot import into room %q with the ids of the file: the pool was restored or recovered"
		return Decision{}, inRoom(c.Room, CodeConflict, refusal, r.Info.Name).Breaks(RuleImport, "")
	}
	var bad faults
	var hidden []event.Posting
	out, before := Decision{Result: Result{Room: c.Room, Last: t.imported}}, uint64(0)
	taken := d.s.lastTakenID(t)
	ids := numbering{before: taken, last: taken, renumber: c.Renumber}
	ids.given = make(map[version]*event.MessageImported, len(c.Messages))
	for i := range c.Messages {
		m := &c.Messages[i]
		switch f := checkImported(m, d.env.At); {
		case f != nil:
			f.Room = c.Room
			bad.add(i, f)
		case !anyOrder && m.ID <= before:
			bad.add(i, inRoom(c.Room, CodeInvalid, "message %d comes after message %d; sort the messages by id", m.ID, before))
		case ids.given[version{m.ID, m.PostedAt}] != nil:
			bad.add(i, inRoom(c.Room, CodeInvalid, "message %d is there twice; give each message of a room another id", m.ID))
		case anyOrder || m.ID > t.lastMessage:
			e := &event.MessageImported{MessageID: m.ID, Author: m.Author, PostedAt: m.PostedAt, Alert: m.Alert, Traits: m.Traits,
				Story: m.Story, Source: c.Source, Text: m.Text, RTF: m.RTF, Title: m.Title, Links: m.Links, Replaces: m.Replaces, ByAdmin: m.ByAdmin,
				Former: d.s.former(m.Author, m.PostedAt), Pinned: m.Pinned, Reactions: m.Reactions}
			if anyOrder {
				ids.answer(e, m)
				ids.number(e, m)
			}
			out.Events, out.Result.Last = append(out.Events, d.draft(c.Room, e)), e.MessageID
			if m.Hidden {
				ref := event.MessageRef{MessageID: e.MessageID, Offset: d.s.Offset() + event.Offset(len(out.Events))}
				hidden = append(hidden, event.Posting{MessageRef: ref, By: m.Author, At: m.PostedAt})
			}
		}
		before = max(before, m.ID)
	}
	out.Result.Changed = uint64(len(out.Events))
	if err := bad.refusal(fmt.Sprintf("import the messages into room %q", r.Info.Name)); err != nil {
		return Decision{}, err
	}
	if len(hidden) > 0 { // in the same decision, so that no read of a user comes between
		out.Events = append(out.Events, d.draft(c.Room, &event.MessagesHidden{Messages: hidden}))
	}
	return out, nil
}

// version names a message in a file, as its corrections do.
type version struct {
	id uint64
	at event.Time
}

// numbering gives the messages of one command their ids in the room.
type numbering struct {
	before, last uint64 // the room's newest id before the command, and now
	renumber     bool
	given        map[version]*event.MessageImported
	used         []uint64 // ids, ascending
}

// number turns the ids of the file in an event into those of the room.
func (n *numbering) number(e *event.MessageImported, m *ImportedMessage) {
	keeps := func() bool { return !n.renumber && m.ID > n.last && m.ID <= maxKeptID }
	r := &e.Replaces
	switch earlier := n.given[version{r.MessageID, r.At}]; {
	case !r.Any():
	case earlier != nil:
		r.MessageID, r.First = earlier.MessageID, earlier.Replaces.Original()
	case m.Earlier != 0 && m.Earlier <= n.before && m.First < m.Earlier:
		r.MessageID, r.First = m.Earlier, m.First
	case keeps() && n.free(r.MessageID) && n.free(r.Original()):
	default: // the room lacks that version, and its id may be that of another message, which must not be hidden
		r.MessageID, r.First = n.use(n.last+1), 0
	}
	if !keeps() {
		e.MessageID = n.last + 1
	}
	if n.use(e.MessageID) != m.ID {
		e.SourceID = m.ID
	}
	n.given[version{m.ID, m.PostedAt}] = e
}

// answer does the same for the message that a reply answers. If the room lacks that one, the event names it as the file does, and
// the history finds it when it has come.
func (n *numbering) answer(e *event.MessageImported, m *ImportedMessage) {
	if m.ReplyTo == 0 {
		return
	}
	switch given := n.given[version{m.ReplyTo, m.AnsweredAt}]; {
	case given != nil:
		e.ReplyTo = given.MessageID
	case m.Answered != 0 && m.Answered <= n.before:
		e.ReplyTo = m.Answered
	default:
		e.ReplyTo, e.Answers = 0, event.Answered{MessageID: m.ReplyTo, At: m.AnsweredAt}
	}
}

func (n *numbering) use(id uint64) uint64 {
	n.last, n.used = id, append(n.used, id)
	return id
}

// free reports whether the room is known to have no message with an id.
func (n *numbering) free(id uint64) bool {
	_, used := slices.BinarySearch(n.used, id)
	return id > n.before && !used
}

// checkImported refuses a message that is invalid under any configuration: other limits may have applied when it was posted.
func checkImported(m *ImportedMessage, now event.Time) *Refusal {
	switch {
	case m.ID == 0:
		return Refuse(CodeInvalid, "a message has no id")
	case m.ID >= 1<<62:
		return Refuse(CodeInvalid, "message %d: the id is too large", m.ID)
	case !isUser(m.Author) || checkLine("author", string(m.Author), MaxPrincipalBytes) != nil:
		return Refuse(CodeInvalid, "message %d: the author %q is not an address; use \"sip:user@domain\" in lower case", m.ID, m.Author).About(m.Author)
	case m.PostedAt > now:
		return Refuse(CodeInvalid, "message %d: its time %s is in the future", m.ID, m.PostedAt)
	case m.Replaces.MessageID >= m.ID || m.Replaces.First >= m.ID || m.Replaces.Offset != 0 || !m.Replaces.Any() && m.Replaces != (event.Replaced{}):
		return Refuse(CodeInvalid, "message %d replaces a message that is not an earlier one of the room", m.ID)
	case m.Replaces.Withdrawn && (m.Text != "" || len(m.Links) > 0):
		return Refuse(CodeInvalid, "message %d withdraws a message, and must not have a text or links", m.ID)
	case m.Text == "" && !hasFile(m.Links) && !m.Replaces.Withdrawn || !utf8.ValidString(m.Text) || !utf8.ValidString(m.RTF):
		return Refuse(CodeInvalid, "message %d has no text, or the text is not UTF-8", m.ID)
	case len(m.Text) > maxImportedText:
		return Refuse(CodeTooLarge, "message %d: the text has %d bytes; the maximum is %d", m.ID, len(m.Text), maxImportedText)
	case len(m.RTF) > MaxRTFBytes:
		return Refuse(CodeTooLarge, "message %d: the RTF form of the text has %d bytes; the maximum is %d", m.ID, len(m.RTF), MaxRTFBytes)
	case len(m.Links) > MaxLinks:
		return Refuse(CodeTooLarge, "message %d has %d links; the maximum is %d", m.ID, len(m.Links), MaxLinks)
	case (m.Title != "") != m.Story || len(m.Title) > MaxNameBytes || checkLine("title", m.Title, MaxNameBytes) != nil:
		return Refuse(CodeInvalid, "message %d: a story needs a title of one line, and other messages must not have a title", m.ID)
	}
	for _, l := range m.Links {
		if l.URI == "" || checkLine("link", l.URI, maxImportedText) != nil || checkLine("link", l.Name, maxImportedText) != nil {
			return Refuse(CodeInvalid, "message %d has a link whose address is missing, or whose address or name is not one line", m.ID)
		}
	}
	return cmp.Or(checkAnnotations(m), checkTraits(&m.Traits, m.ID))
}

func (s *State) messageImported(e *event.Envelope, v *event.MessageImported, save Saver) error {
	if s.rooms.Get(e.Room) == nil {
		return contradiction("there is no room %s", e.Room)
	}
	t := s.tally(e.Room)
	if taken := s.lastTakenID(t); v.MessageID <= taken {
		return contradiction("the imported message %d comes after message %d in room %s", v.MessageID, taken, e.Room)
	}
	if s.Uses(event.Format03) { // nodes of version 0.2 must get the same hash
		t.beginRun()
	}
	t.skipToFloor(s.IDFloor())
	t.came(e.Offset, v.MessageID, v.Replaces)
	t.imported = v.MessageID
	s.tallies.Put(save, t)
	s.holds.Came(save, e)
	return nil
}

// beginRun notes that the next id is imported. Nothing changes while a run goes on, because its end is t.imported.
func (t *tally) beginRun() {
	if len(t.runs) == 0 && t.imported != 0 { // before format 0.3, when everything up to an import counted as read
		t.runs = []uint64{1}
	}
	switch {
	case len(t.runs) == 0:
		t.runs = []uint64{t.lastMessage + 1}
	case t.imported != t.lastMessage:
		t.runs = slices.Concat(t.runs, []uint64{t.imported, t.lastMessage + 1})
	}
	if len(t.runs) > 2*maxImportRuns {
		t.runs = slices.Delete(t.runs, 1, 3)
	}
}

// Imports returns the ranges of ids that imports have taken, both ends included, as far as they end after an id. Nobody has posted
// anything new there. Of more than maxImportRuns ranges the oldest are joined, so only somebody with that many unread
// messages is told too few.
func (r *Room) Imports(after uint64) (out [][2]uint64) {
	for i := 0; i < len(r.runs); i += 2 {
		run := [2]uint64{r.runs[i], r.LastImported}
		if i+1 < len(r.runs) {
			run[1] = r.runs[i+1]
		}
		if run[1] > after {
			out = append(out, run)
		}
	}
	return out
}
