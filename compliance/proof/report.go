package proof

import (
	"bufio"
	"errors"
	"io/fs"
	"strings"

	"parley/internal/export/verdict"
	"parley/log/event"
)

// Report is the result of a verification.
type Report struct {
	Feed        string
	Checkpoint  Checkpoint
	First, Last event.Offset // range of the files
	From, To    event.Time   // times of these events
	Files       int
	Bytes       uint64
	Rooms       []Room     // with events in the range, by id
	Removals    []Removal  // in the entries, and later ones of texts in the files, in log order
	Rotations   []Rotated  // of the pool's key, up to the checkpoint, in log order
	Followed    bool       // another key than the given one has signed; Rotations lead to it
	Findings    []Finding  // empty: proven
	TooOld      bool       // a later version has written the directory; the only finding says so
	Said        Said       // what the files say
	Case        *Case      // nil: the proof is of a feed
	Selection   *Selection // not nil: the case has only the selected events, and may not show that they are all
	Unsalted    int        // events in the directory from before format 0.3, whose stored bytes give texts away
	Refused     []Refused  // what the target never took, although the feed delivered it
	Retired     Retirement // the last one of the feed that the proof shows; zero: none

	// Unreplayed has the deliveries whose mails the proof lacks, in order. Files and Said.Lost do not count them.
	Unreplayed []Unreplayed

	// Times of the events next to the range, to show that a period is covered: 0: there is none, or it is not known.
	Before, After event.Time
	// SureUntil, unless 0, says that the clock was or may be ahead. Events from this time on can follow the proof.
	SureUntil event.Time

	// OtherKey says that the cause of the findings is a signature by another key than the given one.
	OtherKey bool

	Ignored int // files that are Litter

	Proofs      int        // in a copy of the folder in a locked bucket; 0: the directory is one proof
	LockedUntil event.Time // the first end of a lock that a receipt names; 0: none does

	// Only for the proof of a wall, and if its events are those of the log: what they say. First to To are then of its period.
	Wall       *Wall
	WallReport string
	WallGaps   []event.Period // of which a restore or a recovery may have lost events
	// WallNotInForce are the parts of the requested period before the wall was set, and after it was removed.
	WallNotInForce []event.Period
	// WallIndirect counts the cases of indirect access that the report asks to review.
	WallIndirect int
	// WallOmitsIndirect is set for a report of version 1 or 2, which does not look for indirect access.
	WallOmitsIndirect bool

	// Supervision is set for the report of a supervision that says what the events say, even if that is INCOMPLETE.
	Supervision *SupervisionResult

	// For the verdict.
	signer         string // name and id of the key
	subject        string // name of the barrier or the supervision, in quotation marks
	trial          bool
	viaRevokedKey  bool // the given key, or one between it and the signer, is revoked
	shortWall      bool
	losses         []verdict.Loss
	lossesUnstated bool // an export that can be of release 0.5 or earlier, and then need not show a loss
	looksRestored  bool // a selection of such a release has the trace of a restore

	vouchesForErasures bool // a selection says who erased its messages

	hasSignedCover    bool
	hasGroupsOfPeriod bool // the groups of an export stand for all who were members in its period

	needs07 needs07

	forwards      forwardCounts
	withVersions  int // messages with further texts
	listsSearches bool
}

// IsIndexed reports whether a case of only the selected events shows by the pool's index that they are all.
func (r *Report) IsIndexed() bool { return r.Selection != nil && r.Selection.Indexed }

// Selection counts the events of a case that tells nothing of other events.
type Selection struct {
	Events  int
	Vouched int // of them: only the signature of the case shows that they are in the log

	// Indexed says that the pool's index of its log shows that no selected event is missing. The following fields
	// need it.
	Indexed bool
	// Committed is the event with the root of that index, and Marker is the last event that the index has.
	Committed, Marker event.Offset
	// WithoutPath counts the messages that only the index shows to be in the log. Vouched is then the number of events
	// from before format 0.3, whose content the index does not cover.
	WithoutPath int
}

// Room is a room with events in the range.
type Room struct {
	ID     event.RoomID
	Name   string // its last name in the entries; empty if there is none
	Events int
	Posts  int
}

// Removal is a removal of posts. The texts of these posts are erased from the log, but not from files that were
// delivered before.
type Removal struct {
	Offset   event.Offset
	At       event.Time
	By       event.Principal
	Room     event.RoomID
	Messages []event.MessageRef // listed posts; empty: all up to Until
	Until    event.Time
	Purged   *event.MessagesPurged // not nil: only those in its range, except what legal holds keep
	Sealed   bool                  // the proof does not say what holds keep
}

// Refused is a message that a mail server has refused for good, so that its archive lacks it.
type Refused struct {
	event.RefusedFile
	Receipt event.Offset // that says so
}

// Retirement is an administrator's decision that the oldest files of a feed may be deleted.
type Retirement struct {
	event.FeedRetired
	At event.Time
	By event.Principal
}

// Finding is a part that is not proven.
type Finding struct {
	Where string // a file in the directory
	What  string
}

// String returns the finding on one line.
func (f Finding) String() string { return f.Where + ": " + f.What }

// Findings that callers can tell from others.
const (
	uncovered   = "the proof does not cover it"
	onlyPageDir = "is missing: this is only the folder " + PageDir + " of an export. " +
		"Give the zip file, or the folder that has this one"
	notContinued = "does not prove that the checkpoint continues the earlier one"
)

// IsMissingFile reports whether the finding is that the file Where is not there.
func (f Finding) IsMissingFile() bool { return strings.HasPrefix(f.What, incomplete) }

// IsAddedFile reports whether the finding is that the file Where does not belong to the proof.
func (f Finding) IsAddedFile() bool { return f.What == uncovered }

// IsOfEarlierCheckpoint reports whether the finding is about the checkpoint that the proof was to continue.
func (f Finding) IsOfEarlierCheckpoint() bool {
	return f.Where == earlierCheckpoint || strings.HasPrefix(f.What, notContinued)
}

// TimeOf returns the time of an event in the entries of a proof that was verified; 0: it is not there.
func TimeOf(dir fs.FS, r *Report, o event.Offset) (at event.Time, err error) {
	if r.Proofs > 0 {
		return 0, nil
	}
	dir, _ = proofIn(dir)
	f, err := dir.Open(FileEntries)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	p := &Proof{First: r.First, Last: r.Last}
	if r.Selection != nil {
		p = numberedEvents(r.First, r.Last)
	}
	for e, err := range p.records(bufio.NewReaderSize(f, 1<<20)) {
		if err != nil || e.Offset == o {
			return e.At, err
		}
	}
	return 0, nil
}
