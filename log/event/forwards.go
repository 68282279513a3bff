package event

// ForwardsRecorded says which messages some messages link to. It replaces what was recorded for these messages before.
// Meta.Room is empty and Meta.By is the pool, so no feed or export of a room or person selects it.
//
// Each post with a link to a message has this event before it, even if no link counts. So no offset tells the author
// whether the linked message exists.
//
//wiregen:kind 96
type ForwardsRecorded struct {
	Forwards []Forward `wire:"1" hidden:"label"`
	// Scanned is the last event up to which the pool has searched the messages from before Format08 for links; 0: this
	// event is no result of that search.
	Scanned Offset `wire:"2" json:",omitempty" hidden:"label"`
}

func (*ForwardsRecorded) traits() KindTraits {
	return KindTraits{
		Since: "v0.8", CausedBy: ByOtherEvent, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsAnyRoom, Sentence: "Recorded the links between messages",
	}
}

// Forward is one version of a message, with the messages that it links to and that its author could read.
type Forward struct {
	Room      RoomID     `wire:"1"`
	Message   Posting    `wire:"2"`
	Imported  bool       `wire:"3" json:",omitempty"`
	Originals []Original `wire:"4" json:",omitempty"`
}

// Original is a message that a Forward links to.
type Original struct {
	Room      RoomID `wire:"1"`
	MessageID uint64 `wire:"2"` // of its first version; without Versions, the id in the link
	// Versions ascend, and include a withdrawal. Without any, the message is Unresolved, or an import may still add it.
	Versions []Posting `wire:"3" json:",omitempty"`
	// Unresolved says that the message has yet to be looked up. Another event follows with the result.
	Unresolved bool `wire:"4" json:",omitempty"`
}
