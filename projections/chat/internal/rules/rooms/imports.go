package rooms

import (
	"cmp"
	"fmt"
	"slices"
	"unicode/utf8"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// RuleImport is the rule for repeated imports.
const RuleImport = "R17"

// ImportMessages puts messages of an export file into a room, at most MaxImportMessages. If one message is invalid none is
// imported, and Refusal.Rows lists the invalid ones. Result.Changed is the number of messages added, and Result.Last the After of the
// room's next command.
//
// The state does not know which messages a room has, so the caller leaves these out with history.Timeline.Sift. A message
// then keeps its id if that is above the room's newest, and gets the next one otherwise. A command that is not sifted
// must ascend by id; it skips the messages whose id is not above the room's newest.
type ImportMessages struct {
	Room     event.RoomID      `wire:"1"`
	Source   string            `wire:"2"` // the pool they come from
	Messages []ImportedMessage `wire:"3"`

	Renumber bool   `wire:"4"` // no message keeps its id: those of the file have wide gaps
	Sifted   bool   `wire:"5"` // the room had none of the messages,
	After    uint64 `wire:"6"` // when this was the id of its newest imported one

	Restores bool `wire:"7"` // the messages were posted before the category turned its history off (R14)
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
	LacksEarlier   bool   // Sift has found that the room has never had the replaced version

	// ReplyTo is an id of the file here. AnsweredAt is the time of that message, and Answered its id in the room, if Sift has found it.
	AnsweredAt event.Time
	Answered   uint64

	Pinned    bool
	Reactions []event.Reaction
	Hidden    bool // from users
	Bot       bool // it was sent with a token

	VersionOf uint64 // with Hidden: as in the event, an id of the room

	// VersionOfInFile is VersionOf with the id and the time of the file. Sift or the numbering find the id in the room.
	VersionOfInFile event.Answered

	// Judged says that the other pool has recorded which links count: those to Originals, of which only the rooms and
	// ids matter. Otherwise the rights at the import decide.
	Judged    bool
	Originals []event.Original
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
	c.Bool(67, &m.LacksEarlier)
	c.Bool(68, &m.Bot)
	wire.Uint(c, 69, &m.VersionOf)
	c.Bool(70, &m.Judged)
	wire.Subs(c, 71, &m.Originals, (*event.Original).Code)
	c.Sub(72, m.VersionOfInFile.Code)
}

// ImportMessages decides one step of an import. If another import has changed the room since the caller compared the
// messages with its history, the step is refused and the caller compares again.
//
// Rule R17: A message is imported only once, even if it was later removed or purged.
func (d Decider) ImportMessages(c *ImportMessages) (rules.Decision, error) {
	r := d.State.RoomTable.Get(c.Room)
	if r == nil {
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeNotFound, "cannot import the messages: there is no room %s", c.Room)
	}
	if len(c.Messages) > MaxImportMessages {
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeTooLarge, "cannot import %d messages into room %q in one command; the maximum is %d", len(c.Messages), r.Info.Name, MaxImportMessages)
	}
	if err := rules.CheckLine("the name of the source", c.Source, rules.MaxNameBytes); err != nil {
		return rules.Decision{}, err
	}
	if g := d.State.CategoryTable.Get(r.Info.Category); g != nil && !g.Info.ChatHistory && len(c.Messages) > 0 {
		f := refusal.InRoom(c.Room, refusal.CodeConflict, "cannot import messages into room %q: its category turns the history off", r.Info.Name)
		f.Rule = "R14"
		if d.UnlessRestoring(c.Restores, f) != nil {
			return rules.Decision{}, f
		}
	}
	t := d.State.Tally(c.Room)
	if c.Sifted && c.After != t.Imported {
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeConflict, "cannot import the messages: room %q has got others since they were compared with it; try again", r.Info.Name).Breaks(RuleImport, "")
	}
	if !c.Sifted && len(c.Messages) > 0 && d.State.IDFloor() != 0 { // such a command keeps the ids of its file
		const text = "cannot import into room %q with the ids of the file: the pool was restored or recovered"
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeConflict, text, r.Info.Name).Breaks(RuleImport, "")
	}
	var bad refusal.Faults
	var hidden []event.Posting
	out, before := rules.Decision{Result: rules.Result{Room: c.Room, Last: t.Imported}}, uint64(0)
	taken := d.State.LastTakenID(t)
	ids := numbering{before: taken, last: taken, renumber: c.Renumber}
	ids.given = make(map[version]*event.MessageImported, len(c.Messages))
	for i := range c.Messages {
		m := &c.Messages[i]
		switch f := checkImported(m, d.Env.At); {
		case f != nil:
			f.Room = c.Room
			bad.Add(i, f)
		case m.VersionOf > t.LastMessage,
			(m.VersionOf != 0 || m.VersionOfInFile.MessageID != 0) && (!m.Hidden || m.Replaces.Any()):
			const text = "message %d: an older version must be hidden, replace nothing, and name a message of the room"
			bad.Add(i, refusal.InRoom(c.Room, refusal.CodeInvalid, text, m.ID))
		case !c.Sifted && m.ID <= before:
			bad.Add(i, refusal.InRoom(c.Room, refusal.CodeInvalid, "message %d comes after message %d; sort the messages by id", m.ID, before))
		case ids.given[version{m.ID, m.PostedAt}] != nil:
			bad.Add(i, refusal.InRoom(c.Room, refusal.CodeInvalid, "message %d is there twice; give each message of a room another id", m.ID))
		case c.Sifted || m.ID > t.LastMessage:
			e := &event.MessageImported{MessageID: m.ID, Author: m.Author, PostedAt: m.PostedAt, Alert: m.Alert, Traits: m.Traits,
				Story: m.Story, Source: c.Source, Text: m.Text, RTF: m.RTF, Title: m.Title, Links: m.Links, Replaces: m.Replaces, ByAdmin: m.ByAdmin,
				Former: d.State.Former(m.Author, m.PostedAt), Pinned: m.Pinned, Reactions: m.Reactions, Bot: m.Bot,
				VersionOf: m.VersionOf}
			if e.Former || d.State.Dir.User(m.Author) == nil {
				_, e.AuthorName = d.State.Author(m.Author, m.PostedAt)
			}
			if c.Sifted {
				ids.answer(e, m)
				ids.number(e, m)
			}
			out.Events, out.Result.Last = append(out.Events, d.Draft(c.Room, e)), e.MessageID
			if m.Hidden {
				ref := event.MessageRef{MessageID: e.MessageID, Offset: d.State.Offset() + event.Offset(len(out.Events))}
				hidden = append(hidden, event.Posting{MessageRef: ref, By: m.Author, At: m.PostedAt})
			}
		}
		before = max(before, m.ID)
	}
	out.Result.Changed = uint64(len(out.Events))
	if err := bad.Refusal(fmt.Sprintf("import the messages into room %q", r.Info.Name)); err != nil {
		return rules.Decision{}, err
	}
	if len(hidden) > 0 { // in the same decision, so that no read of a user comes between
		out.Events = append(out.Events, d.Draft(c.Room, &event.MessagesHidden{Messages: hidden}))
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
	keeps := func() bool { return !n.renumber && m.ID > n.last && m.ID <= state.MaxKeptID }
	if first := n.given[version{m.VersionOfInFile.MessageID, m.VersionOfInFile.At}]; first != nil {
		e.VersionOf = first.MessageID
	}
	r := &e.Replaces
	earlier := n.given[version{r.MessageID, r.At}]
	if earlier == nil && m.LacksEarlier {
		e.Awaits = m.Replaces
	}
	switch {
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
func checkImported(m *ImportedMessage, now event.Time) *refusal.Refusal {
	switch {
	case m.ID == 0:
		return refusal.Refuse(refusal.CodeInvalid, "a message has no id")
	case m.ID >= 1<<62:
		return refusal.Refuse(refusal.CodeInvalid, "message %d: the id is too large", m.ID)
	case !state.IsUser(m.Author) || rules.CheckLine("author", string(m.Author), rules.MaxPrincipalBytes) != nil:
		return refusal.Refuse(refusal.CodeInvalid, "message %d: the author %q is not an address; use \"sip:user@domain\" in lower case", m.ID, m.Author).About(m.Author)
	case m.PostedAt > now:
		return refusal.Refuse(refusal.CodeInvalid, "message %d: its time %s is in the future", m.ID, m.PostedAt)
	case m.Replaces.MessageID >= m.ID || m.Replaces.First >= m.ID || m.Replaces.Offset != 0 || !m.Replaces.Any() && m.Replaces != (event.Replaced{}):
		return refusal.Refuse(refusal.CodeInvalid, "message %d replaces a message that is not an earlier one of the room", m.ID)
	case m.Replaces.Withdrawn && (m.Text != "" || len(m.Links) > 0):
		return refusal.Refuse(refusal.CodeInvalid, "message %d withdraws a message, and must not have a text or links", m.ID)
	case m.Text == "" && !hasFile(m.Links) && !m.Replaces.Withdrawn || !utf8.ValidString(m.Text) || !utf8.ValidString(m.RTF):
		return refusal.Refuse(refusal.CodeInvalid, "message %d has no text, or the text is not UTF-8", m.ID)
	case len(m.Text) > state.MaxImportedText:
		return refusal.Refuse(refusal.CodeTooLarge, "message %d: the text has %d bytes; the maximum is %d", m.ID, len(m.Text), state.MaxImportedText)
	case len(m.RTF) > MaxRTFBytes:
		return refusal.Refuse(refusal.CodeTooLarge, "message %d: the RTF form of the text has %d bytes; the maximum is %d", m.ID, len(m.RTF), MaxRTFBytes)
	case len(m.Links) > MaxLinks:
		return refusal.Refuse(refusal.CodeTooLarge, "message %d has %d links; the maximum is %d", m.ID, len(m.Links), MaxLinks)
	case (m.Title != "") != m.Story || rules.CheckText("title", m.Title, rules.MaxNameCharacters) != nil:
		return refusal.Refuse(refusal.CodeInvalid, "message %d: a story needs a title of one line, and other messages must not have a title", m.ID)
	}
	for _, l := range m.Links {
		if l.URI == "" || rules.CheckLine("link", l.URI, state.MaxImportedText) != nil || rules.CheckLine("link", l.Name, state.MaxImportedText) != nil {
			return refusal.Refuse(refusal.CodeInvalid, "message %d has a link whose address is missing, or whose address or name is not one line", m.ID)
		}
	}
	return cmp.Or(checkAnnotations(m), checkTraits(&m.Traits, m.ID))
}
