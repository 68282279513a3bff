package event

import "parley/log/wire"

// FeedOption is one setting of a feed's adapter, which defines its name and meaning.
type FeedOption struct {
	Name, Value string `wire:"1,2"`
}

// FeedInfo is the configuration of a compliance feed. The output of a feed depends only on it and on the log. An empty
// list selects everything.
type FeedInfo struct {
	Adapter    string       `wire:"1"`
	Options    []FeedOption `wire:"2" hidden:"label"` // ascending by name, without duplicates
	Rooms      []RoomID     `wire:"3"`
	Categories []CategoryID `wire:"4"`
	Kinds      []string     `wire:"5"` // names of kinds, as Kind.String returns them
	// nanoseconds between two cuts; 0: deliver as events come
	Every     int64  `wire:"6"`
	MaxEvents uint64 `wire:"7"` // in one cut; 0: the default
	// template for the adapter's output; empty: the default format
	Template string `wire:"8" json:",omitempty" hidden:"label"`
}

// FeedSet creates a feed or replaces its configuration. An open cut keeps the configuration that it was made under, but
// is written to the new target.
type FeedSet struct {
	Feed string   `wire:"1"`
	Info FeedInfo `wire:"2"`
	From Offset   `wire:"3"` // the first event that a new feed delivers; 0: the feed continues where it was
}

// FeedRemoved ends a feed. If it is set again it continues where it ended.
type FeedRemoved struct {
	Feed string `wire:"1"`
}

// FeedPaused stops a feed until it is resumed. It skips nothing, and still delays purges.
type FeedPaused struct {
	Feed   string `wire:"1"`
	Reason string `wire:"2" hidden:"body"`
}

// FeedResumed ends a pause. Before format 0.3 it also does what FeedReleased does.
type FeedResumed struct {
	Feed string `wire:"1"`
	// what the target has refused still waits for a FeedReleased
	StillRefused bool `wire:"2" json:",omitempty" since:"v0.3"`
}

// FeedReleased says that the pool need not keep any longer what the target of a feed has refused for good: an administrator has
// archived it in another way, or gives it up.
type FeedReleased struct {
	Feed   string `wire:"1"`
	Mails  uint64 `wire:"2"`
	Reason string `wirebody:"1"`
}

func (*FeedSet) Kind() Kind      { return KindFeedSet }
func (*FeedRemoved) Kind() Kind  { return KindFeedRemoved }
func (*FeedPaused) Kind() Kind   { return KindFeedPaused }
func (*FeedResumed) Kind() Kind  { return KindFeedResumed }
func (*FeedReleased) Kind() Kind { return KindFeedReleased }

// FeedClaimed makes Meta.Node the owner of a compliance feed under a new fencing epoch.
type FeedClaimed struct {
	Feed  string `wire:"1"`
	Epoch uint64 `wire:"2"`
}

// FeedCut fixes the next range of a feed, or makes the range smaller that is not delivered yet.
type FeedCut struct {
	Feed    string `wire:"1"`
	Epoch   uint64 `wire:"2"`
	First   Offset `wire:"3"`
	Last    Offset `wire:"4"`
	Smaller bool   `wire:"5" json:",omitempty" since:"v0.2"` // than the open cut, which it replaces
	// of the files, whoever writes them and when; empty: 0.2 or earlier
	Format string `wire:"6" json:",omitempty" since:"v0.3"`
}

// FeedReceipt records that a feed has delivered the range up to Last.
//
//wiregen:method Code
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

func (*FeedClaimed) Kind() Kind { return KindFeedClaimed }
func (*FeedCut) Kind() Kind     { return KindFeedCut }
func (*FeedReceipt) Kind() Kind { return KindFeedReceipt }

func (e *FeedReceipt) code(c *wire.Coder) { e.Code(c) }
