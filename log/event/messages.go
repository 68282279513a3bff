package event

import (
	"cmp"
	"slices"

	"parley/log/wire"
)

// LinkKind says what a link in a message refers to.
type LinkKind string

// The kinds of links.
const (
	LinkURL  LinkKind = "url"
	LinkRoom LinkKind = "room" // another room, "ma-chan:" on the wire
	LinkFile LinkKind = "file" // a file in the pool's store, "ma-filelink:" on the wire
)

// Link is a link in a message. The text of the message contains it too, in the form that clients show.
type Link struct {
	Kind LinkKind `wire:"1"`
	URI  string   `wire:"2"`
	Name string   `wire:"3"` // the text that is shown; for a file its name
	Size uint64   `wire:"4"` // bytes of a file, according to the sender

	Type   string `wire:"5" json:",omitempty"` // media type of an uploaded file
	Width  uint64 `wire:"6" json:",omitempty"` // of a picture, in pixels
	Height uint64 `wire:"7" json:",omitempty"`
}

// Match says how the words of a query are matched.
type Match string

// The matches. MatchAll is the default.
const (
	MatchAll   Match = "all"   // every word
	MatchOr    Match = "or"    // any word
	MatchExact Match = "exact" // the words as one phrase

	// MatchBoolean says that the text has the operators AND, OR or NOT. Only searches have it, from Format05 on.
	MatchBoolean Match = "boolean"
)

// Query selects messages of a room. Empty fields do not restrict it.
type Query struct {
	Text          string // words separated by blanks
	Match         Match
	CaseSensitive bool
	From          Time        // posted at or after
	To            Time        // posted at or before
	Authors       []Principal `hidden:"body"`
}

// Code reads or writes all fields including the text, because a query also travels inside commands.
func (q *Query) Code(c *wire.Coder) {
	q.code(c)
	wire.Str(c, 6, &q.Text)
}

// code reads or writes the fields without Text, which events keep in their body.
func (q *Query) code(c *wire.Coder) {
	wire.Str(c, 1, &q.Match)
	c.Bool(2, &q.CaseSensitive)
	wire.Int(c, 3, &q.From)
	wire.Int(c, 4, &q.To)
	wire.Strs(c, 5, &q.Authors)
}

// MessageSearched says that Meta.By searched messages.
//
//wiregen:kind 14
type MessageSearched struct {
	Endpoint Endpoint
	Rooms    []RoomID // rooms that were searched
	Query    Query    // its text is the body
	Limit    uint64   // messages asked for
	Found    uint64   // messages shown

	Shown []Hit `json:",omitempty" since:"v0.3"` // these messages
	// Everywhere says that all rooms were searched that the user could read. They are too many to list, or none, so Rooms has only those
	// with hits.
	Everywhere bool `json:",omitempty" since:"v0.3"`
	HasFile    bool `json:",omitempty" since:"v0.5"` // only messages with a file were searched
	Important  bool `json:",omitempty" since:"v0.6"` // only messages with high importance were searched

	Contents bool      `json:",omitempty" since:"v0.7"`             // the contents of files were searched too
	Excerpts []FileHit `json:",omitempty" since:"v0.7" siem:"send"` // the files of which the user got an excerpt
}

func (*MessageSearched) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByUser, About: nobody, Topics: TopicReads, Content: ContentSearch, Body: ErasableBody,
		Reads: Yes, Writes: No, Erases: No, ChangesState: No, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: SentenceInCode,
	}
}

// Hit names a message that a search has shown.
type Hit struct {
	Room      RoomID `wire:"1" siem:"send"`
	MessageID uint64 `wire:"2" siem:"send"`
}

// MessageRef names a message by both its id in the room and the offset of its Posted.
type MessageRef struct {
	MessageID uint64 `wire:"1" siem:"send"`
	Offset    Offset `wire:"2"`
}

// MessagesRemoved says that administrator Meta.By removed messages of the room Meta.Room: either the listed ones, or,
// with Until, all messages posted at or before Until.
//
// The list was made by a reader of the history. Each reader that carries it out (history, search, erasure) checks that the event
// at each offset is the Posted of this room with this id; anything else is an error. Until needs no list, because times
// never decrease: it means the messages before this event with a time not after Until.
//
//wiregen:kind 15
type MessagesRemoved struct {
	Messages []MessageRef `siem:"send"` // in ascending order; empty with Until
	Until    Time         `siem:"send"` // 0: only the listed ones
	Replaced bool         `siem:"send"` // Text replaces each message
	Text     string       `hidden:"body"`
	Query    Query        // how the listed messages were found; its text is the body

	UpTo uint64 `json:",omitempty" since:"v0.3"` // with Until: id of the last message that goes and was not imported; 0: unknown
}

func (*MessagesRemoved) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicRemovals, Content: ContentMessage | ContentSearch,
		Body:  ErasableBody,
		Reads: No, Writes: No, Erases: Yes, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceInCode,
	}
}

// Invitation tells a user about the membership in a room. IDs count up for each user, from 1.
type Invitation struct {
	User Principal `wire:"1"`
	ID   uint64    `wire:"2"`
}

// Invited gives users an invitation to the room Meta.Room. It replaces an earlier one to the same room.
//
//wiregen:kind 18
type Invited struct {
	Invitations []Invitation `wire:"1"`
}

func (*Invited) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByOtherEvent, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// InvitationsRead says that Meta.By has seen the invitations up to an id.
//
//wiregen:kind 19
type InvitationsRead struct {
	UpTo uint64 `wire:"1"`
}

func (*InvitationsRead) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

func (e *MessageSearched) code(c *wire.Coder) {
	wire.Str(c, 1, &e.Endpoint)
	wire.Strs(c, 2, &e.Rooms)
	c.Sub(3, e.Query.code)
	wire.Uint(c, 4, &e.Limit)
	wire.Uint(c, 5, &e.Found)
	wire.Subs(c, 6, &e.Shown, (*Hit).Code)
	c.Bool(7, &e.Everywhere)
	c.Bool(8, &e.HasFile)
	c.Bool(9, &e.Important)
	c.Bool(10, &e.Contents)
	wire.Subs(c, 11, &e.Excerpts, (*FileHit).Code)
}
func (e *MessageSearched) codeBody(c *wire.Coder) { wire.Str(c, 1, &e.Query.Text) }
func (e *MessagesRemoved) code(c *wire.Coder) {
	wire.Subs(c, 1, &e.Messages, (*MessageRef).Code)
	wire.Int(c, 2, &e.Until)
	c.Bool(3, &e.Replaced)
	wire.Str(c, 4, &e.Text)
	c.Sub(5, e.Query.code)
	wire.Uint(c, 6, &e.UpTo)
}
func (e *MessagesRemoved) codeBody(c *wire.Coder) { wire.Str(c, 1, &e.Query.Text) }

// HistoryRead says that a user read the messages First..Last of a room (message ids; both 0: none).
//
//wiregen:kind 13
type HistoryRead struct {
	Endpoint Endpoint `wire:"1"`
	Asked    uint64   `wire:"2"` // how many the client asked for
	First    uint64   `wire:"3"`
	Last     uint64   `wire:"4"`
}

func (*HistoryRead) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByUser, About: nobody, Topics: TopicReads, Content: NoContent, Body: NoBody,
		Reads: Yes, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: SentenceInCode,
	}
}

// HasOffset reports whether one of some messages, which ascend, is the event at an offset.
func HasOffset(messages []MessageRef, offset Offset) bool {
	_, found := slices.BinarySearchFunc(messages, offset, func(m MessageRef, o Offset) int {
		return cmp.Compare(m.Offset, o)
	})
	return found
}
