package event

import "parley/log/wire"

// FeedOption is one setting of a feed's adapter, which defines its name and meaning.
type FeedOption struct {
	Name  string `wire:"1" siem:"send"`
	Value string `wire:"2"` // it can be a secret
}

// FeedInfo is the configuration of a compliance feed. The output of a feed depends only on it and on the log. An empty
// list selects everything.
type FeedInfo struct {
	Adapter    string       `wire:"1" siem:"send"`
	Options    []FeedOption `wire:"2" hidden:"label" siem:"send"` // ascending by name, without duplicates
	Rooms      []RoomID     `wire:"3" siem:"send"`
	Categories []CategoryID `wire:"4" siem:"send"`
	Kinds      []string     `wire:"5" siem:"send"` // names of kinds, as Kind.String returns them
	// nanoseconds between two cuts; 0: deliver as events come
	Every     int64  `wire:"6"`
	MaxEvents uint64 `wire:"7"` // in one cut; 0: the default
	// template for the adapter's output; empty: the default format
	Template string `wire:"8" json:",omitempty" hidden:"label"`
}

// FeedSet creates a feed or replaces its configuration. An open cut keeps the configuration that it was made under, but
// is written to the new target.
//
//wiregen:kind 53
type FeedSet struct {
	Feed string   `wire:"1" siem:"send"`
	Info FeedInfo `wire:"2" siem:"send"`
	From Offset   `wire:"3" siem:"send"` // the first event that a new feed delivers; 0: the feed continues where it was
}

func (*FeedSet) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicArchiving, Content: NoContent, Body: NoBody,
		Reads: Yes, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Set up or changed the feed “{{.Feed}}”",
	}
}

// FeedRemoved ends a feed. If it is set again it continues where it ended.
//
//wiregen:kind 54
type FeedRemoved struct {
	Feed string `wire:"1" siem:"send"`
}

func (*FeedRemoved) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicArchiving, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Removed the feed “{{.Feed}}”",
	}
}

// FeedPaused stops a feed until it is resumed. It skips nothing, and still delays purges.
//
//wiregen:kind 55
type FeedPaused struct {
	Feed   string `wire:"1" siem:"send"`
	Reason string `wire:"2" hidden:"body"`
}

func (*FeedPaused) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicArchiving, Content: NoContent, Body: ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Paused the feed “{{.Feed}}”",
		Reason: "{{.Reason}}",
	}
}

// FeedResumed ends a pause. Before format 0.3 it also does what FeedReleased does.
//
//wiregen:kind 56
type FeedResumed struct {
	Feed string `wire:"1" siem:"send"`
	// what the target has refused still waits for a FeedReleased
	StillRefused bool `wire:"2" json:",omitempty" since:"v0.3"`
}

func (*FeedResumed) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicArchiving, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Resumed the feed “{{.Feed}}”",
	}
}

// FeedReleased says that the pool need not keep any longer what the target of a feed has refused for good: an administrator has
// archived it in another way, or gives it up.
//
//wiregen:kind 120
type FeedReleased struct {
	Feed   string `wire:"1" siem:"send"`
	Mails  uint64 `wire:"2" siem:"send"`
	Reason string `wirebody:"1"`
}

func (*FeedReleased) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByAdmin, About: nobody, Topics: TopicArchiving, Content: NoContent, Body: ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing,
		Sentence: "Released {{counted .Mails `refused mail`}} of the feed “{{.Feed}}”",
		Reason:   "{{.Reason}}",
	}
}

// FeedRetired says that the files of a feed's deliveries up to an event may be deleted. The pool deletes none itself.
//
//wiregen:kind 241
type FeedRetired struct {
	Feed  string `wire:"1" siem:"send"`
	Last  Offset `wire:"2" siem:"send"` // the last event of the last retired delivery
	Until Time   `wire:"3" siem:"send"` // no retired delivery has a later receipt
}

func (*FeedRetired) traits() KindTraits {
	return KindTraits{
		Since: "v0.6", CausedBy: ByAdmin, About: nobody, Topics: TopicArchiving, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing,
		Sentence: "Retired the deliveries of the feed “{{.Feed}}” up to event {{.Last}}",
	}
}

// FeedClaimed makes Meta.Node the owner of a compliance feed under a new fencing epoch.
//
//wiregen:kind 50
type FeedClaimed struct {
	Feed  string `wire:"1"`
	Epoch uint64 `wire:"2"`
	// the feed was removed, and is back in the configuration files
	Again bool `wire:"3" json:",omitempty" since:"v0.5"`
}

func (*FeedClaimed) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByNode, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// FeedCut fixes the next range of a feed, or makes the range smaller that is not delivered yet.
//
//wiregen:kind 51
type FeedCut struct {
	Feed    string `wire:"1"`
	Epoch   uint64 `wire:"2"`
	First   Offset `wire:"3"`
	Last    Offset `wire:"4"`
	Smaller bool   `wire:"5" json:",omitempty" since:"v0.2"` // than the open cut, which it replaces
	// of the files, whoever writes them and when; empty: 0.2 or earlier
	Format string `wire:"6" json:",omitempty" since:"v0.3"`
}

func (*FeedCut) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByNode, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// FeedReceipt records that a feed has delivered the range up to Last.
//
//wiregen:method Code
//wiregen:kind 52
type FeedReceipt struct {
	Feed   string `wire:"1"`
	Epoch  uint64 `wire:"2"`
	First  Offset `wire:"3"`
	Last   Offset `wire:"4"`
	Name   string `wire:"5"` // of the file; empty if the range had nothing for this feed
	Bytes  uint64 `wire:"6" hidden:"label"`
	SHA256 []byte `wire:"7" hidden:"label"`

	// Only if a mail server did not take everything as it is.
	// bytes of its largest message, if longer ones were split
	Limit uint64 `wire:"8" json:",omitempty"`
	// what it will never take, so that it is not in the archive
	Refused []RefusedFile `wire:"9" json:",omitempty" hidden:"label"`

	Lock FeedLock `wire:"10" json:",omitzero" since:"v0.3" hidden:"label"` // only if the target is a locked bucket

	// The files have salts, so that Bytes and SHA256 confirm no guess of an erased text.
	Salted bool `wire:"11" json:",omitempty" since:"v0.8"`
	// If Name is a list: the size of the listed files, rounded up to a multiple of 1,024.
	ListedBytes uint64 `wire:"12" json:",omitempty" since:"v0.8" hidden:"label"`
}

func (*FeedReceipt) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByNode, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// FeedLock says where in a bucket with Object Lock a delivery is, and for how long nobody can delete it.
type FeedLock struct {
	Bucket  string `wire:"1"`
	Folder  string `wire:"2"` // of the feed, without a slash at its end
	Version string `wire:"3"` // of the object that the receipt names; empty if it names none
	Mode    string `wire:"4"` // compliance or governance
	Until   Time   `wire:"5"` // each object of the delivery is locked at least until then
	Files   uint64 `wire:"6"` // of the cut, with their list
	Shared  uint64 `wire:"7"` // copies of files that users shared
}

// RefusedFile is a file that the target of a feed has refused for good.
type RefusedFile struct {
	Name, Reason string `wire:"1,2"`
}

func (e *FeedReceipt) code(c *wire.Coder) { e.Code(c) }
