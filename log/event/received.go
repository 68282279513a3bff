package event

// Received says what the SIP devices of some users have acknowledged in the room Meta.Room. It does not say that the
// users have read it. The record of what was sent is a Joined or a HistoryRead.
//
//wiregen:kind 181
type Received struct {
	Receipt Receipt     `wire:"1" hidden:"label"`
	Users   []Principal `wire:"2" json:",omitempty" hidden:"label"` // ascending
	// Present adds all SIP sessions in the room on Meta.Node, apart from those of the users in Except. So the size
	// of the event does not grow with the room.
	Present bool        `wire:"3" json:",omitempty" hidden:"label"`
	Except  []Principal `wire:"4" json:",omitempty" hidden:"label"` // ascending
	// Devices has the device of each entry of Users: the 32-bit FNV-1a hash of its endpoint, or 0 if that is not known.
	// So Users can name a user more than once.
	Devices []uint64 `wire:"5" json:",omitempty" since:"v0.7" hidden:"label"`
}

func (*Received) traits() KindTraits {
	return KindTraits{
		Since: "v0.6", CausedBy: ByNode, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: "Recorded what SIP devices have acknowledged",
	}
}

// Receipt is what a SIP device has acknowledged in one room. A field with 0 says nothing.
type Receipt struct {
	Shown      []MessageRange `wire:"1" json:",omitempty"` // the messages whose texts have arrived, ascending
	Next       uint64         `wire:"2" json:",omitempty"` // each earlier message was shown, or counted in a notice
	Counted    uint64         `wire:"3" json:",omitempty"` // the newest message that was only counted
	Failed     uint64         `wire:"4" json:",omitempty"` // a message that got no answer when it was sent again
	Mention    uint64         `wire:"5" json:",omitempty"` // the newest message whose mention was announced
	Invitation uint64         `wire:"6" json:",omitempty"` // the id of the invitation that was announced
}

// MessageRange is a range of message ids, both ends included.
type MessageRange struct {
	First uint64 `wire:"1"`
	Last  uint64 `wire:"2"`
}
