package event

// ThreadMarked changes who follows a thread, or how far Meta.By has read it. As with Marked, that is the users' own
// business and no event of the room, so Meta.Room is empty and proofs do not show the fields.
//
//wiregen:kind 131
type ThreadMarked struct {
	ForRoom RoomID       `wire:"1" hidden:"label"`
	Root    uint64       `wire:"2" hidden:"label"` // id of the first message; with Reply, of the answered one
	Change  ThreadChange `wire:"3" hidden:"label"`
	// with ThreadRead: id of the last reply that the user has read
	Read uint64 `wire:"4" json:",omitempty" hidden:"label"`
	// with ThreadMention: who follows the thread from now on
	Mentioned []Principal `wire:"5" json:",omitempty" hidden:"label"`
	// with ThreadMention: id of the new reply, which is the next event; 0 after a correction
	Reply uint64 `wire:"6" json:",omitempty" hidden:"label"`
}

func (*ThreadMarked) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: No, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// ThreadChange is what a ThreadMarked does.
type ThreadChange string

// The changes.
const (
	ThreadFollow   ThreadChange = "follow"
	ThreadUnfollow ThreadChange = "unfollow"
	ThreadRead     ThreadChange = "read"
	ThreadMention  ThreadChange = "mention" // Meta.By replies in a thread that mentions people who do not follow it yet
)
