package adminapi

import (
	"bytes"
	"encoding/hex"
	"io"
	"iter"
	"maps"
	"slices"
	"time"

	"parley/log/event"
)

// ReplayedCut is one cut of a replay.
type ReplayedCut struct {
	First, Last event.Offset
	Name        string
	Bytes       uint64
	SHA256      []byte
	Files       map[string][]byte
	// Contents has further files, which need not be in memory. They are valid while the cut is passed on.
	Contents map[string]*io.SectionReader
}

// All yields the files and the contents, by name.
func (c *ReplayedCut) All() iter.Seq2[string, io.Reader] {
	all := map[string]io.Reader{}
	for name, b := range c.Files {
		all[name] = bytes.NewReader(b)
	}
	for name, content := range c.Contents {
		all[name] = content
	}
	return func(yield func(string, io.Reader) bool) {
		for _, name := range slices.Sorted(maps.Keys(all)) {
			if !yield(name, all[name]) {
				return
			}
		}
	}
}

// The option of the adapters eml, smtp and actiance that says whom their files name, and its value for the form that
// names all recipients.
const (
	OptionParticipants = "participants"
	ByRecipients       = "recipients"
)

// RecipientOptions returns the options that give an adapter the form with recipients and shared files, or nil if it
// has no such form.
func RecipientOptions(adapter string) map[string]string {
	switch adapter {
	case "eml", "smtp":
		return map[string]string{OptionParticipants: ByRecipients}
	case "actiance": // the format refers to files beside the document
		return map[string]string{OptionParticipants: ByRecipients, "files": "true"}
	}
	return nil
}

// Feed is a feed with its configuration.
type Feed struct {
	FeedStatus
	Options    map[string]string  `json:"options" doc:"options of the adapter"`
	Rooms      []event.RoomID     `json:"rooms" doc:"only events in these rooms or categories; both empty: all"`
	Categories []event.CategoryID `json:"categories"`
	Kinds      []string           `json:"kinds" doc:"only these kinds of events; empty: all"`
	Every      string             `json:"every" doc:"time between two deliveries; 0s: deliver as events come"`
	MaxEvents  uint64             `json:"max_events" doc:"maximum number of events in a cut; 0: the default"`
	Template   string             `json:"template" doc:"template for the adapter's output; empty: the default format"`
	CutFirst   event.Offset       `json:"cut_first" doc:"first event of the cut that is being delivered; 0: none"`
	CutLast    event.Offset       `json:"cut_last"`
	LastFile   string             `json:"last_file" doc:"file name of the last receipt; empty: there was nothing to write"`
	LastAt     string             `json:"last_at" doc:"time of the last receipt; empty: none yet"`
	Configured string             `json:"configured" doc:"where the feed is configured: log, or file (the nodes' configuration files)"`
	Revision   event.Offset       `json:"revision"`

	RetiredUpTo event.Offset `json:"retired_up_to,omitempty" doc:"deliveries up to this event may be deleted"`

	// Only if the last delivery is in a locked bucket.
	Folder      string `json:"folder,omitempty" doc:"of the last delivery in a locked bucket, as s3://BUCKET/FOLDER"`
	LastVersion string `json:"last_version,omitempty" doc:"of last_file there"`
	LockedUntil string `json:"locked_until,omitempty" doc:"nobody can delete the last delivery before then"`
}

// FeedChange is the body of PUT /feeds/{feed}. Missing fields stay as they are.
type FeedChange struct {
	Adapter    *string            `json:"adapter,omitempty" doc:"adapter of a new feed; it cannot be changed later"`
	Options    *map[string]string `json:"options,omitempty" doc:"options to change; an empty value removes an option"`
	Rooms      *[]string          `json:"rooms,omitempty" doc:"names, addresses or GUIDs; empty: all"`
	Categories *[]string          `json:"categories,omitempty" doc:"names or GUIDs; empty: all"`
	Kinds      *[]string          `json:"kinds,omitempty" doc:"names of kinds; empty: all"`
	Every      *string            `json:"every,omitempty" doc:"15m, 24h or 00:15:00, from 1 minute (in a demo pool 1 s) to 30 days; 0s: deliver as events come"`
	MaxEvents  *uint64            `json:"max_events,omitempty"`
	Template   *string            `json:"template,omitempty" doc:"at most 64 KiB; empty: none"`
	From       *string            `json:"from,omitempty" doc:"first event of a new feed: first (default), now, or an offset"`
	Create     bool               `json:"create,omitempty" doc:"make a new feed: fail if it exists"`
	Revision   *event.Offset      `json:"revision,omitempty" doc:"fail if the feed has changed since this revision"`
}

// FeedPause is the body of POST /feeds/{feed}/pause.
type FeedPause struct {
	Reason string `json:"reason,omitempty"`
}

// FeedRelease is the body of POST /feeds/{feed}/release.
type FeedRelease struct {
	Mails  uint64 `json:"mails" doc:"how many the server has refused, as the status of the feed says"`
	Reason string `json:"reason" doc:"where they are archived, or why they are given up"`
}

// FeedRetire is the body of POST /feeds/{feed}/retire.
type FeedRetire struct {
	Until string `json:"until" doc:"a past time, RFC 3339; deliveries whose receipts are not later are retired"`
}

// FeedRetirement says which deliveries of a feed may be deleted.
type FeedRetirement struct {
	Feed       string       `json:"feed"`
	Deliveries int          `json:"deliveries" doc:"up to the date, including those that were retired before"`
	Last       event.Offset `json:"last" doc:"the last event in them"`
	LastAt     string       `json:"last_at" doc:"time of their last receipt"`
	LastFile   string       `json:"last_file" doc:"the last file that their receipts name; empty: they have none"`
}

// FeedCut is the body of POST /feeds/{feed}/cut.
type FeedCut struct {
	MaxEvents uint64 `json:"max_events" doc:"events in the open delivery then, fewer than it has"`
}

// FeedFile is a line of a replay: a part of a file, or the end of a cut.
type FeedFile struct {
	File   string       `json:"file,omitempty" doc:"name of the file; its parts come in order"`
	Data   string       `json:"data,omitempty" doc:"part of the file in base64"`
	First  event.Offset `json:"first,omitempty" doc:"of the cut that has ended"`
	Last   event.Offset `json:"last,omitempty"`
	Name   string       `json:"name,omitempty" doc:"name in the receipt; empty: the range had nothing to write"`
	Bytes  uint64       `json:"bytes,omitempty"`
	SHA256 string       `json:"sha256,omitempty"`
	Ended  bool         `json:"ended,omitempty" doc:"true in the last line: the answer is complete"`
	// Only in the last line of an eDiscovery export.
	Later   *ImportedLater  `json:"imported_later,omitempty" doc:"missing messages of the period, imported after it"`
	Newer   *CorrectedLater `json:"corrected_later,omitempty" doc:"messages edited or withdrawn after the period"`
	Unshown map[string]int  `json:"not_in_format,omitempty" doc:"events that the format omits; csv omits none"`
	Vouched int             `json:"only_signed,omitempty" doc:"events that only the signature vouches for"`
}

// FeedStatus is the status of a compliance feed, a line of `feed list --json`.
type FeedStatus struct {
	Feed             string       `json:"feed"`
	Adapter          string       `json:"adapter"`
	State            string       `json:"state" doc:"standby (the owner did not answer), starting, catching_up, waiting, delivering, damaged (it delivers, but its archive has wrong files), failing, paused"` //nolint:lll // a tag has one line
	Owner            event.NodeID `json:"owner"`
	Epoch            uint64       `json:"epoch"`
	Offset           event.Offset `json:"offset" doc:"of the last receipt"`
	Backlog          uint64       `json:"backlog" doc:"events after the last receipt"`
	OldestAgeSeconds float64      `json:"oldest_age_seconds"`
	LastError        string       `json:"last_error" doc:"error of the last attempt; empty after a success"`
	FilesError       string       `json:"files_error,omitempty" doc:"missing, altered or foreign files, with advice"`
	WrongFiles       int          `json:"wrong_files,omitempty" doc:"the number of these files"`
	Refused          string       `json:"refused,omitempty" doc:"what the target has refused for good and nobody has released, and what to do"`
	Failures         int          `json:"failures" doc:"attempts that failed since the last success"`
	Reason           string       `json:"reason" doc:"reason of a pause"`
	Untried          bool         `json:"untried,omitempty" doc:"it has delivered nothing since it was last set or resumed, so its target may not work"`
	OffDataDisk      bool         `json:"off_data_disk,omitempty" doc:"its owner delivers to another disk or machine"`

	// Only for a feed that delivers to a locked bucket, or once did.
	LegalHolds       string `json:"legal_holds,omitempty" doc:"in its bucket: setting, set, releasing, release_waits"`
	HeldFiles        uint64 `json:"held_files,omitempty" doc:"files in the deliveries under legal hold, without proofs"`
	MissingHeldFiles uint64 `json:"missing_held_files,omitempty" doc:"files and proofs gone before their hold"`
	HoldsError       string `json:"holds_error,omitempty" doc:"why legal holds do not reach all files in its bucket"`
	HoldsChecked     string `json:"holds_checked,omitempty" doc:"when held files without a lock were last all checked"`
	ShortLock        string `json:"short_lock,omitempty" doc:"says that the lock is shorter than a retention"`
}

// FeedDamaged is the state of a feed that would work, but whose archive has missing, altered or foreign files.
const FeedDamaged = "damaged"

// NoteWrongFiles adds what a node has found in the archive.
func (f *FeedStatus) NoteWrongFiles(count int, text string) {
	f.WrongFiles, f.FilesError = count, text
	if count > 0 && f.State != "paused" && f.State != "failing" {
		f.State = FeedDamaged
	}
}

// FeedDelivery is a receipt of a feed.
type FeedDelivery struct {
	First       event.Offset `json:"first"`
	Last        event.Offset `json:"last"`
	At          string       `json:"at" doc:"time of the receipt"`
	Name        string       `json:"name" doc:"of the file, or of the list of several; empty: there was nothing to write"`
	Bytes       uint64       `json:"bytes" doc:"of the file with that name"`
	ListedBytes uint64       `json:"listed_bytes,omitempty" doc:"of the files in that list, rounded up to KiB"`
	SHA256      string       `json:"sha256"`
	Folder      string       `json:"folder,omitempty" doc:"in a locked bucket, as s3://BUCKET/FOLDER; absent: the feed had another target"`
	Version     string       `json:"version,omitempty" doc:"of the object with that name"`
	LockMode    string       `json:"lock_mode,omitempty" doc:"compliance or governance"`
	LockedUntil string       `json:"locked_until,omitempty" doc:"each object of the delivery is locked at least until then"`
}

// ShowDelivery returns a receipt as the API has it.
func ShowDelivery(r *event.FeedReceipt, at event.Time) *FeedDelivery {
	out := &FeedDelivery{First: r.First, Last: r.Last, At: at.String(), Name: r.Name, Bytes: r.Bytes,
		ListedBytes: r.ListedBytes, SHA256: hex.EncodeToString(r.SHA256)}
	if l := r.Lock; l.Bucket != "" {
		out.Folder, out.Version, out.LockMode = "s3://"+l.Bucket+"/"+l.Folder, l.Version, l.Mode
		out.LockedUntil = l.Until.UTC().Format(time.RFC3339)
	}
	return out
}

// StoredReader asks for the stored files of a feed's deliveries, and gets them.
type StoredReader struct {
	From, To    event.Offset // 0: the first event that is not retired, and the last delivered one
	Whole       bool         // also look at the rest of the feed's folders in buckets
	OnlyBuckets bool
	File        func(name string, content io.Reader) error // nil: the files are only compared
	Line        func(BucketLine) error                     // gets all else; may be nil
}

// NodeArchive is what a node tells another one about its directories of a feed.
type NodeArchive struct {
	Stock ArchiveStock `json:"stock"`
	Chunk ArchiveChunk `json:"chunk"`
}

// ArchiveStock is what one node has in the directories of a feed.
type ArchiveStock struct {
	Dirs           []string       `json:"dirs,omitempty" doc:"the present directory first"`
	Foreign        []string       `json:"foreign,omitempty" doc:"files that no feed has delivered"`
	Skipped        []string       `json:"skipped,omitempty" doc:"directories and files that were not checked"`
	Deliverers     []event.NodeID `json:"deliverers,omitempty" doc:"the nodes whose files are here"`
	OtherTimelines int            `json:"other_timelines,omitempty" doc:"files of other timelines for these events"`
}

// ArchiveChunk is a part of a file in a feed's directory.
type ArchiveChunk struct {
	Exists bool   `json:"exists,omitempty"`
	Data   []byte `json:"data,omitempty"`
	More   bool   `json:"more,omitempty" doc:"the file may go on"`
}

// BucketFault is an object in a locked bucket that is not as the receipts say.
type BucketFault struct {
	Name string `json:"name" doc:"its address"`
	What string `json:"what" doc:"missing, altered, marker (deleted), version, lock (weak), hold, archived or foreign"`
	Text string `json:"text" doc:"what follows the name in a sentence"`
}

// BucketLine is a line of what is read back from the archive of a feed.
type BucketLine struct {
	File     string        `json:"file,omitempty" doc:"name of a file; its parts come in order"`
	Data     []byte        `json:"data,omitempty" doc:"part of the file"`
	Fault    *BucketFault  `json:"fault,omitempty"`
	Delivery *FeedDelivery `json:"delivery,omitempty" doc:"in a bucket, it follows its files and faults"`
	Note     string        `json:"note,omitempty" doc:"says what was not checked"`

	OtherTimelines int `json:"files_of_other_timelines,omitempty" doc:"for the same events; they are left out"`

	Ended bool `json:"ended,omitempty" doc:"true in the last line: the answer is complete"`
}

// ComplianceOverview says which controls are in force, and what waits for a decision.
type ComplianceOverview struct {
	ApprovalsOn      bool          `json:"approvals_on" doc:"risky changes need a second administrator"`
	OpenRequests     int           `json:"open_requests" doc:"requests that the caller can see, without lapsed ones"`
	WaitingCrossings int           `json:"waiting_crossings" doc:"wall crossings that wait for an approval"`
	Holds            int           `json:"holds" doc:"legal holds in force"`
	Barriers         int           `json:"barriers" doc:"information barriers"`
	Categories       int           `json:"categories" doc:"all categories"`
	Gaps             []CategoryGap `json:"gaps" doc:"categories without an archive or a minimum retention, by name"`

	SubjectProblems []Finding `json:"subject_problems" doc:"controls that no longer cover what they name"`
	WithoutFiles    []Finding `json:"without_files" doc:"policies and feeds that skip shared files; ok: on purpose"`

	ReviewSummary
}

// CategoryGap is a category that lacks an archive, a minimum retention, or both.
type CategoryGap struct {
	Category        string           `json:"category"`
	ID              event.CategoryID `json:"id"`
	Archive         string           `json:"archive" doc:"all_rooms; paused: only by paused feeds; some_rooms; none"`
	KeepAtLeastDays uint64           `json:"keep_at_least_days" doc:"the minimum retention; 0: none"`
}

// FeedAdapter is an archive adapter that feeds can use.
type FeedAdapter struct {
	Name    string `json:"name"`
	BuiltIn bool   `json:"built_in" doc:"false: a firm has added it to its own build of parley"`
	Files   bool   `json:"files" doc:"it writes files, into a directory or a locked bucket"`
}
