package event

// Delivered says that a SIP device of Meta.By has acknowledged the instant messages of a direct conversation up to one,
// so that they are not offered to it again. It does not say that the user has read them, and it is not the record of
// the content: a HistoryRead precedes each delivery. As for Marked, Meta.Room is empty. From Format06 on, Received
// takes its place.
//
//wiregen:kind 180
type Delivered struct {
	Endpoint Endpoint `wire:"1" hidden:"label"`
	ForRoom  RoomID   `wire:"2" hidden:"label"`
	UpTo     uint64   `wire:"3" hidden:"label"` // id of a message
}

func (*Delivered) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: "Received instant messages on a SIP device",
	}
}
