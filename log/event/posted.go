package event

import "parley/log/wire"

// Posted is a message in a room. Its text is the body.
//
//wiregen:kind 12
type Posted struct {
	Endpoint  Endpoint
	MessageID uint64 // per room, from 1; rises by one, but jumps after an event with an IDFloor
	Alert     bool   // high importance
	Unlogged  bool   // chat history is off: the message is delivered and archived, but not kept for reading
	Text      string // body: plain text, LF line ends
	RTF       string // body: the same message as RTF, may be empty
	Traits

	Story bool   `json:",omitempty"` // a long message that is shown by its title
	Title string `json:",omitempty"` // body: of a story
	Links []Link `json:",omitempty"` // body

	Replaces Replaced `json:",omitzero" since:"v0.2"` // in a correction or a withdrawal

	// Supervisions cover the author, so the message is in the population of their samples. A withdrawal has none.
	Supervisions []SupervisionID `json:",omitempty" since:"v0.5"`

	// OtherSender says that either this version or the first one was sent with a token, but not both.
	OtherSender bool `json:",omitempty" since:"v0.6"`

	// FileToReview says that the message has a file, and that one of Supervisions queues such messages. Unlike Links,
	// it outlasts an erasure, and the report of a supervision shows it.
	FileToReview bool `json:",omitempty" since:"v0.6"`

	// Match is set if a content policy has flagged the message. Before Format08 a ContentMatched followed instead.
	// MatchOf reads both forms.
	Match *PostedMatch `json:",omitempty" since:"v0.8"`

	// Files has the uploaded files among the Links. Unlike Links, it outlasts an erasure.
	Files []FileID `json:",omitempty" since:"v0.8"`
}

func (*Posted) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: ContentMessage, Body: KeptBody,
		Reads: No, Writes: Yes, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsSupervision, Sentence: SentenceFromName,
	}
}

// Replaced names the message that a correction replaces, or that its author has withdrawn. The message stays in the log. Users see
// the newest version only.
type Replaced struct {
	MessageID uint64 `wire:"1"`
	Offset    Offset `wire:"2" json:",omitempty"` // 0: in the pool that it was imported from
	At        Time   `wire:"3"`                   // when it was posted
	Withdrawn bool   `wire:"4" json:",omitempty"` // there is no new version, so there is no text
	First     uint64 `wire:"5" json:",omitempty"` // id of the first version, if MessageID is a correction itself
}

// Any reports whether a message is replaced.
func (r *Replaced) Any() bool { return r.MessageID != 0 }

// Original returns the id of the first version, 0 if no message is replaced.
func (r *Replaced) Original() uint64 {
	if r.First != 0 {
		return r.First
	}
	return r.MessageID
}

func (e *Posted) code(c *wire.Coder) {
	wire.Str(c, 1, &e.Endpoint)
	wire.Uint(c, 2, &e.MessageID)
	c.Bool(3, &e.Alert)
	c.Bool(4, &e.Unlogged)
	c.Bool(5, &e.Story)
	if e.Replaces != (Replaced{}) || c.Raw(6) != nil { // few messages have it, and Sub needs memory
		c.Sub(6, e.Replaces.Code)
	}
	wire.Uints(c, 8, &e.Supervisions)
	c.Bool(9, &e.OtherSender)
	c.Bool(10, &e.FileToReview)
	wire.Optional(c, 11, &e.Match, (*PostedMatch).code)
	wire.Strs(c, 12, &e.Files)
	e.Traits.code(c)
}
func (e *Posted) codeBody(c *wire.Coder) {
	wire.Str(c, 1, &e.Text)
	wire.Str(c, 2, &e.RTF)
	wire.Str(c, 3, &e.Title)
	wire.Subs(c, 4, &e.Links, (*Link).Code)
	wire.Optional(c, 6, &e.Match, (*PostedMatch).codeBody)
	e.BodyTraits.codeBody(c)
}

// MessageImported adds a message of an export file to the room Meta.Room. Author and PostedAt come from the file.
// Meta.By imported it, and the envelope has the time of the import.
//
//wiregen:kind 45
type MessageImported struct {
	MessageID uint64 // greater than the ids before it in this room, perhaps with a gap
	Author    Principal
	PostedAt  Time
	Alert     bool
	Story     bool
	Source    string // the pool it comes from
	Text      string // body: as in Posted
	RTF       string // body
	Title     string // body: of a story
	Links     []Link // body
	Traits

	Replaces Replaced `json:",omitzero" since:"v0.2"`  // in a correction or a withdrawal
	ByAdmin  bool     `json:",omitempty" since:"v0.3"` // an administrator of that pool has put this text in the place of the author's
	Former   bool     `json:",omitempty" since:"v0.3"` // the account that has the author's address now is another person's
	SourceID uint64   `json:",omitempty" since:"v0.3"` // its id in the file, if that is not MessageID

	// AuthorName is the display name of an author who has no account under the address Author.
	AuthorName string `json:",omitempty" since:"v0.5" hidden:"label"`

	Answers   Answered   `json:",omitzero" since:"v0.3"`  // in place of ReplyTo, if the room did not have that message yet
	Pinned    bool       `json:",omitempty" since:"v0.3"` // it was pinned there
	Reactions []Reaction `json:",omitempty" since:"v0.3"` // body: those that it had there

	// Awaits is Replaces with the ids of the file, if the room did not have that version yet.
	Awaits Replaced `json:",omitzero" since:"v0.5"`

	Bot bool `json:",omitempty" since:"v0.6"` // it was sent with a token

	// VersionOf is the id of the first version of a message that the room had already with a later text. This older
	// version replaces nothing, and is hidden.
	VersionOf uint64 `json:",omitempty" since:"v0.6"`
}

func (*MessageImported) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByImport, Topics: TopicImports, Content: ContentMessage, Body: KeptBody,
		Reads: No, Writes: Yes, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: "Imported a message",
		About: about(func(e *MessageImported) Principal { return e.Author }),
	}
}

func (e *MessageImported) code(c *wire.Coder) {
	wire.Uint(c, 1, &e.MessageID)
	wire.Str(c, 2, &e.Author)
	wire.Int(c, 3, &e.PostedAt)
	c.Bool(4, &e.Alert)
	c.Bool(5, &e.Story)
	wire.Str(c, 6, &e.Source)
	c.Sub(7, e.Replaces.Code)
	c.Bool(8, &e.ByAdmin)
	wire.Uint(c, 9, &e.SourceID)
	c.Sub(10, e.Answers.Code)
	c.Bool(11, &e.Pinned)
	c.Sub(14, e.Awaits.Code)
	wire.Str(c, 12, &e.AuthorName)
	c.Bool(15, &e.Former)
	c.Bool(13, &e.Bot)
	e.Traits.code(c)
	wire.Uint(c, 63, &e.VersionOf) // 1 to 15 are taken, and a verifier knows no field above 63
}
func (e *MessageImported) codeBody(c *wire.Coder) {
	wire.Str(c, 1, &e.Text)
	wire.Str(c, 2, &e.RTF)
	wire.Str(c, 3, &e.Title)
	wire.Subs(c, 4, &e.Links, (*Link).Code)
	wire.Subs(c, 5, &e.Reactions, (*Reaction).Code)
	e.BodyTraits.codeBody(c)
}

// ChatMessage is a message, whether it was posted or imported.
type ChatMessage struct {
	ID       uint64
	By       Principal
	Importer Principal // who imported it; empty: the author posted it
	At       Time
	Alert    bool
	Unlogged bool
	Story    bool
	Text     string
	RTF      string
	Title    string
	Links    []Link
	Traits
	Replaces Replaced
	ByAdmin  bool   // see MessageImported
	SourceID uint64 // the same
}

// MessageOf returns the message that an event added to a room. An imported message has the author and time of its
// export file.
func MessageOf(e *Envelope) (m ChatMessage, ok bool) {
	switch v := e.Event.(type) {
	case *Posted:
		return ChatMessage{ID: v.MessageID, By: e.By, At: e.At, Alert: v.Alert, Unlogged: v.Unlogged, Story: v.Story,
			Text: v.Text, RTF: v.RTF, Title: v.Title, Links: v.Links, Traits: v.Traits, Replaces: v.Replaces}, true
	case *MessageImported:
		return ChatMessage{ID: v.MessageID, By: v.Author, Importer: e.By, At: v.PostedAt, ByAdmin: v.ByAdmin, SourceID: v.SourceID, Alert: v.Alert, Story: v.Story,
			Text: v.Text, RTF: v.RTF, Title: v.Title, Links: v.Links, Traits: v.Traits, Replaces: v.Replaces}, true
	}
	return ChatMessage{}, false
}

// Period is the time of a case, both ends included. 0 is an open end.
type Period struct{ Since, Until Time }

// Has reports whether an event is of the period. An imported message is of the time of its posting, and for those who ask about its
// importer also of the time of its import.
func (p Period) Has(e *Envelope, importer bool) bool {
	has := func(t Time) bool { return t >= p.Since && (p.Until == 0 || t <= p.Until) }
	if m, ok := e.Event.(*MessageImported); ok {
		return has(m.PostedAt) || importer && has(e.At)
	}
	return has(e.At)
}
