package event

// Subject names the message that a reaction or a pin belongs to: its first version.
type Subject struct {
	MessageID     uint64 `wire:"1"`
	MessageOffset Offset `wire:"2"`
	PostedAt      Time   `wire:"3"`
}

// RemovedBy reports whether a function of RemovalOf names the message. Its author is not known here, so the answer is also yes for
// an expired message that a hold on people keeps.
func (s *Subject) RemovedBy(removal func(MessageRef, Principal, Time) bool) bool {
	return removal(MessageRef{MessageID: s.MessageID, Offset: s.MessageOffset}, "", s.PostedAt)
}

// Reacted says that Meta.By has put an emoji below a message of the room Meta.Room, or has taken it back.
//
//wiregen:kind 143
type Reacted struct {
	Subject  `wire:"inline"`
	Endpoint Endpoint `wire:"4"`
	Emoji    string   `wire:"5" hidden:"body"`     // it is erased when the message is gone
	Undone   bool     `wire:"6" json:",omitempty"` // taken back
	// with Undone: the address that Meta.By had at the reaction, if that was another one
	Under Principal `wire:"7" json:",omitempty"`
	// tells the reaction from those with the same emoji by other owners of the address
	Ordinal uint64 `wire:"8" json:",omitempty" since:"v0.5"`
}

func (*Reacted) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: ContentAttachment, Body: ErasableBody,
		Reads: No, Writes: Yes, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// Pinned says that Meta.By has pinned a message of the room Meta.Room, or has unpinned it.
//
//wiregen:kind 144
type Pinned struct {
	Subject  `wire:"inline"`
	Endpoint Endpoint `wire:"4"`
	Undone   bool     `wire:"5" json:",omitempty"`
}

func (*Pinned) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: Yes, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// Reaction is an emoji below a message, with who has put it there.
type Reaction struct {
	Emoji string      `wire:"1" json:"emoji"`
	By    []Principal `wire:"2" json:"by" doc:"their addresses at that time"`

	Bots []Principal `wire:"3" json:"bots,omitempty" doc:"those of them who reacted with a token"` // see valueSince
}

// Answered names the message that an imported one answers, as its file does.
type Answered struct {
	MessageID uint64 `wire:"1"` // in the file
	At        Time   `wire:"2"`
}
