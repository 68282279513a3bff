package page

import (
	"parley/internal/export/verdict"
	"parley/log/event"
)

// Facts is what the verifier has found out about a case as a whole.
type Facts struct {
	Key     string // name and hash of the key that signed
	Size    int64  // of the checkpoint
	Root    string
	Adapter string

	Rooms        []event.RoomID
	People       []event.Principal
	During       event.Tenures
	Since, Until event.Time
	ByPosting    bool

	Selection bool // it has only the selected events
	Vouched   int  // of these, only the signature of the case vouches for
	Unsalted  int  // events from before format 0.3
	Unshown   int  // events that the format cannot have
	Withheld  int  // searches without their words
	Unheld    int  // erased messages that may have been under a hold

	Earlier, CorrectedLater, ImportedLater int // messages
	FilesRemoved, FilesLacking             int

	// Only in Format2.
	Groups               []Group
	EarlierOwners        []EarlierOwner
	WithConversations    bool
	Conversations        int // direct conversations that the case has
	UnknownConversations int // that it lacks, and of which the log does not name every member

	// Only in Format3.
	WithheldRooms   []WithheldRoom
	WithheldOutside int // events outside of rooms
	FilesElsewhere  int // that were uploaded in other rooms; not among FilesLacking

	WithRooms             bool
	ReceivedInRooms       int // messages by others, outside of direct conversations
	ImportedConversations int // among the Conversations

	Indexed     bool // it is a Selection, and the pool's index shows that no selected event is missing
	WithoutPath int  // messages that only the index shows to be in the log

	Needs06 bool            // its events need a newer verifier than the format of the page does
	Needs07 bool            // the same for version 0.7
	Verdict verdict.Verdict // from Format4 on
	Culled  Culled          // from Format5 on
}
