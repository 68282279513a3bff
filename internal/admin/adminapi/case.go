package adminapi

import (
	"parley/log/event"
)

// CaseQuery selects what some people did in some rooms, for an auditor.
type CaseQuery struct {
	Rooms, People []string // empty: all
	Since, Until  event.Time
	Format        string // an adapter
	Options       map[string]string
	Earlier       int64 // size of an earlier checkpoint, to prove that the log continues it; 0: none
	SelectedOnly  bool  // tell nothing of other events
	Page          bool  // with a page, as the zip file has it. The pieces of each file then follow each other

	WithConversations bool        // also what others wrote in the direct conversations of People
	WithRooms         bool        // also what they received or read in any room; it includes WithConversations
	Groups            []CaseGroup // whose members are among People
	EarlierOwners     []CaseEarlierOwner

	Withhold []string // rooms that are left out and counted
	// WithoutMatches leaves out what can reveal a content policy or its matches.
	WithoutMatches bool
	// WithoutAdministration leaves out what People did as administrators, and the records of information barriers.
	WithoutAdministration bool
	// Hold, unless nil, says that the export is of what a legal hold covers.
	Hold *HoldBounds

	// Filter has terms as in the compliance search. The export produces the hits, their threads, and Around messages on
	// either side, and only lists the other messages. Empty: it produces all.
	Filter           string
	Around           int
	ProduceMessages  []CaseMessage // are produced even if they are no hits
	WithholdMessages []CaseMessage // are withheld with all versions, files and quotations, even if they are hits
	// Marked has the messages that active legal holds mark to withhold, sorted by room. The export withholds them and
	// their quotations with a reason that names no hold, unless WithholdMessages gives another.
	Marked []CaseMark

	// The server sets these.
	Notes  []string          // for the caller: who is left out
	Limits *event.Disclosure // see SetLimits
	Terms  CaseTerms         // the compiled Filter
	// AsRead returns a stored text as its readers saw it. WithholdMessages and Marked need it.
	AsRead func(text string, by event.Principal, offset event.Offset, at event.Time) string
	// Warn, unless nil, gets what a Prover finds after it has begun, but before the first piece. See Tell.
	Warn func(warning string)
}

// HoldBounds says which events a legal hold covers, where its rooms, people and period cannot say that.
type HoldBounds struct {
	From  event.Offset                        // the first event; 0: there is no limit
	Rooms map[event.RoomID]event.OffsetRanges // that have left its categories: when they were in one
}

// Covers reports whether an event of a room is within the bounds. b may be nil.
func (b *HoldBounds) Covers(room event.RoomID, offset event.Offset) bool {
	return b == nil || offset >= b.From && (b.Rooms[room] == nil || b.Rooms[room].Has(offset))
}

// CaseMark names a message that an eDiscovery export withholds.
type CaseMark struct {
	Hold      string       `json:"hold,omitempty" doc:"the legal hold that marks it"`
	Room      event.RoomID `json:"room_id"`
	RoomName  string       `json:"room_name"`
	MessageID uint64       `json:"message_id"`
}

// NeutralReason is the reason of a withheld message whose mark must not show.
const NeutralReason = "Marked to be withheld"

// Tell passes a warning on to the API.
func (q *CaseQuery) Tell(warning string) {
	if q.Warn != nil {
		q.Warn(warning)
	}
}

// CaseTerms finds the hits of one export.
type CaseTerms interface {
	// Finds reports whether a message or one of its files has the terms.
	Finds(message *event.Envelope) bool
	// SearchesFiles reports whether Finds looks into the contents of files.
	SearchesFiles() bool
	// WhyUnsearched says why the file of a link was not wholly searched, or returns "" if it was.
	WhyUnsearched(file event.Link) string
	// Err returns the first failure to read a file, after which Finds may have missed hits.
	Err() error
	// Unused returns the words and phrases that no hit has had so far, apart from those after NOT.
	Unused() []string
}

// UnsearchedFile is a file that the pool has not wholly read, so that a search can miss its words.
type UnsearchedFile struct {
	Name   string       `json:"name" doc:"empty if an export withholds its message"`
	File   event.FileID `json:"file" doc:"its id; also empty if it is not in this pool"`
	Size   uint64       `json:"size"`
	Reason string       `json:"reason" doc:"for people, such as: picture or scan"`

	Room      event.RoomID    `json:"room_id"`
	RoomName  string          `json:"room_name"`
	MessageID uint64          `json:"message_id" doc:"of the first message with the file; 0: it was never posted"`
	By        event.Principal `json:"by"`
	At        string          `json:"at"`
}

// CaseAround is the default of CaseQuery.Around.
const CaseAround = 10

// CaseMessage names a message of an eDiscovery export by any of its versions.
type CaseMessage struct {
	Room   string // as in CaseQuery.Rooms, but a name must mean one room
	ID     uint64
	Reason string // why it is withheld
	// Optional says that the message may be outside the export, like one that a legal hold has marked. It then gets a
	// warning, and no refusal.
	Optional bool
}

// Culls reports whether the export leaves out the texts of single messages.
func (q *CaseQuery) Culls() bool { return q.Filter != "" || len(q.WithholdMessages) > 0 }

// SetLimits tells the API to which rooms, people and times a Prover has resolved the query. A Prover calls it before
// it begins, and again before the first piece if they have grown. Otherwise the read is recorded as one of everything.
func (q *CaseQuery) SetLimits(limits event.Disclosure) {
	if q.Limits != nil {
		*q.Limits = limits
	}
}

// CaseCount says how much a case has.
type CaseCount struct {
	Messages  int    `json:"messages" doc:"each correction and withdrawal counts"`
	Rooms     int    `json:"rooms" doc:"with these messages"`
	People    int    `json:"people" doc:"who wrote them"`
	Files     int    `json:"files" doc:"that were shared, and that the pool still has"`
	FileBytes uint64 `json:"file_bytes"`
	Withheld  int    `json:"withheld,omitempty" doc:"messages in withheld rooms, which the other numbers leave out"`
	Notes     string `json:"notes,omitempty" doc:"who is left out, such as earlier owners; one note a line"`

	Hits             int `json:"hits,omitempty" doc:"versions of messages that have the terms, also withheld ones"`
	Listed           int `json:"listed,omitempty" doc:"messages that are only listed; messages leaves them out"`
	WithheldMessages int `json:"withheld_messages,omitempty" doc:"single messages, with versions and quotations"`

	Unsearched []UnsearchedFile `json:"unsearched,omitempty" doc:"with filter: the rows of unsearched.csv"`
	Marked     []CaseMark       `json:"marked,omitempty" doc:"the first 1000 that are withheld for a legal hold's mark"`
	Quotations []CaseMark       `json:"quotations,omitempty" doc:"the first 1000 that are withheld as quotations"`
}

// ImportedLater counts messages of a case that were posted in its time, and imported after it.
type ImportedLater struct {
	Messages int    `json:"messages"`
	First    string `json:"first" doc:"when the first was imported"`
	Last     string `json:"last"`
}

// CorrectedLater counts messages of a case that their authors corrected or withdrew after its time.
type CorrectedLater struct {
	Messages int    `json:"messages"`
	First    string `json:"first" doc:"when the first was corrected or withdrawn"`
	Last     string `json:"last"`
}

// CaseLacks says what a case does not have, although one may expect it there.
type CaseLacks struct {
	Later   *ImportedLater
	Newer   *CorrectedLater
	Unshown map[string]int // events by kind that the format cannot have
	Vouched int            // with SelectedOnly: events that only the signature of the case vouches for
}

// CaseFormatRSMF is the format for review tools. Only cases have it, and no feeds.
const CaseFormatRSMF = "rsmf"

// CaseGroup is a group whose members in the period are among the people of a case.
type CaseGroup struct {
	Name    string
	Members int
}

// CaseEarlierOwner is somebody who had the address or the name of one of the people of a case, and is left out.
type CaseEarlierOwner struct {
	Had     string     // the address, or the display name
	Until   event.Time // 0: it is not known
	Name    string
	Address event.Principal // that selects this person
}
