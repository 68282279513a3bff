package event

// Joined opens a session. There is one for each user, endpoint, room and node.
//
//wiregen:kind 10
type Joined struct {
	Endpoint    Endpoint    `wire:"1"`
	Incarnation Incarnation `wire:"2"`
}

func (*Joined) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByUser, About: nobody, Topics: TopicReads, Content: NoContent, Body: NoBody,
		Reads: Yes, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: SentenceInCode,
	}
}

// Parted ends a session.
//
//wiregen:kind 11
type Parted struct {
	Endpoint    Endpoint    `wire:"1"`
	Incarnation Incarnation `wire:"2"`
	Reason      PartReason  `wire:"3"`
}

func (*Parted) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByUser, About: nobody, Topics: TopicReads, Content: NoContent, Body: NoBody,
		Reads: Yes, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: "Went out of the room",
	}
}

// PartReason says why a session ended.
type PartReason string

// The reasons.
const (
	PartAsked       PartReason = "part"     // cmd:part
	PartBye         PartReason = "bye"      // the dialog ended with BYE
	PartClosed      PartReason = "closed"   // the connection was closed or lost
	PartExpired     PartReason = "expired"  // the session timer or an unanswered INFO ended the dialog
	PartSlow        PartReason = "slow"     // the client did not read its messages
	PartKicked      PartReason = "kicked"   // the user lost the right to be in the room
	PartDisabled    PartReason = "disabled" // the room was disabled or removed
	PartNodeStopped PartReason = "node_stopped"
	PartSignedOut   PartReason = "signed_out" // the sign-in has ended
)
