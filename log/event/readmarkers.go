package event

// ReadMarkersMoved moves read markers of Meta.By in many rooms and threads at once. It does not say that the user was
// shown any message. As with Marked, Meta.Room is empty and proofs do not show the fields.
//
//wiregen:kind 129
type ReadMarkersMoved struct {
	Rooms   []RoomMarker   `wire:"1" json:",omitempty" hidden:"label"`
	Threads []ThreadMarker `wire:"2" json:",omitempty" hidden:"label"`
	// The markers move back, so messages are unread again. The user follows the threads from now on.
	Back bool `wire:"3" json:",omitempty" hidden:"label"`
}

func (*ReadMarkersMoved) traits() KindTraits {
	return KindTraits{
		Since: "v0.6", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// RoomIDs returns the rooms whose own markers have moved.
func (e *ReadMarkersMoved) RoomIDs() (ids []RoomID) {
	for _, marker := range e.Rooms {
		ids = append(ids, marker.Room)
	}
	return ids
}

// RoomMarker replaces the fields of the same names in Marked.
type RoomMarker struct {
	Room     RoomID   `wire:"1"`
	Read     uint64   `wire:"2"`
	Skipped  []uint64 `wire:"3" json:",omitempty"`
	Seen     []uint64 `wire:"4" json:",omitempty"`
	Standing Standing `wire:"5" json:",omitempty"`
}

// ThreadMarker says up to which id the folded replies of a thread are read.
type ThreadMarker struct {
	Room  RoomID `wire:"1"`
	Root  uint64 `wire:"2"` // 0: each thread of the room whose unread replies all come after After
	Read  uint64 `wire:"3"`
	After uint64 `wire:"4" json:",omitempty"`
}
