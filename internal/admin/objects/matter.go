package objects

import "parley/log/event"

// Matter is the answer to GET /holds/{hold}/matter.
type Matter struct {
	Hold        string         `json:"hold"`
	Terms       string         `json:"terms" doc:"they narrow its eDiscovery exports; empty: there are none"`
	TermsErased bool           `json:"terms_erased,omitempty" doc:"only a released hold can lose its terms"`
	Marks       []MarkInMatter `json:"marks" doc:"by room and message"`
	Exports     []MatterExport `json:"exports" doc:"newest first"`
}

// MarkInMatter is a marked message of a legal hold.
type MarkInMatter struct {
	Room      event.RoomID    `json:"room_id"`
	RoomName  string          `json:"room_name" doc:"empty if the room was removed"`
	MessageID uint64          `json:"message_id" doc:"of one version; the mark applies to all versions"`
	Mark      event.HoldMark  `json:"mark" doc:"produce or withhold"`
	Reason    string          `json:"reason" doc:"empty if there is none, or it was erased"`
	By        event.Principal `json:"by"`
	At        string          `json:"at"`
}

// MatterExport is an eDiscovery export of a legal hold that a node has sent.
type MatterExport struct {
	At      string          `json:"at"`
	By      event.Principal `json:"by"`
	Purpose string          `json:"purpose" doc:"empty if there is none, or it was erased"`
	Format  string          `json:"format"`
	Terms   string          `json:"terms" doc:"that narrowed it; empty if there were none, or they were erased"`
	Offset  event.Offset    `json:"offset" doc:"of the event that records the read"`
}

// TermsChange is the body of PUT /holds/{hold}/terms.
type TermsChange struct {
	Terms *string `json:"terms" doc:"as in the compliance search; a list has one on each line. Empty: none"`
}

// TermsSet is the answer to a TermsChange.
type TermsSet struct {
	Hold   string       `json:"hold"`
	Terms  string       `json:"terms"`
	Offset event.Offset `json:"offset"`
}

// MarksChange is the body of POST /holds/{hold}/marks.
type MarksChange struct {
	Room       string   `json:"room" doc:"name, address or GUID"`
	MessageID  *uint64  `json:"message_id,omitempty"`
	MessageIDs []uint64 `json:"message_ids,omitempty" doc:"further messages of the room; at most 1000 in all"`
	Mark       *string  `json:"mark" doc:"produce or withhold; empty: unmark"`
	Reason     string   `json:"reason,omitempty" doc:"withhold needs it for the privilege log; at most 1024 bytes"`
}

// MarksSet is the answer to a MarksChange.
type MarksSet struct {
	Hold     string       `json:"hold"`
	Messages int          `json:"messages" doc:"how many were marked or unmarked"`
	Offset   event.Offset `json:"offset"`
}
