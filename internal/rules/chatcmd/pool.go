package chatcmd

import (
	"crypto/sha256"

	"parley/log/event"
)

// RecordSettings records the pool-wide settings with which Origin.Node runs. It changes nothing if they are recorded.
type RecordSettings struct {
	Settings []event.SettingChange `wire:"1"` // all keys that are set, each with New
}

// StartTrace records that an administrator traces the SIP messages of one user or one IP address. The user needs no
// account, because a client may fail for a wrong address.
type StartTrace struct {
	User    event.Principal `wire:"1"`
	Address string          `wire:"2"`
	Seconds uint64          `wire:"3"`
}

// MarkIndex makes every node compute the root of the verifiable index. The marker is the last event of the decision.
type MarkIndex struct {
	Version uint64 `wire:"1"`
}

// CommitIndex records the root that Origin.Node has computed at a marker. The rules cannot check the root, because the
// index is not in the room state. Every node checks it when it reads the event.
type CommitIndex struct {
	Marker  event.Offset      `wire:"1"`
	Root    [sha256.Size]byte `wire:"2"`
	Version uint64            `wire:"3"`
}

// ChangeFeedHold records a step by which legal holds reach the bucket of a feed, also of a paused or removed one.
type ChangeFeedHold struct {
	Change event.FeedHoldChanged `wire:"1"`
	// After is the feed's last step that the caller knows. So two nodes never work from the same one.
	After event.Offset `wire:"2"`
	// HoldEpoch is that of the legal holds by which the caller has decided to release objects.
	HoldEpoch event.Offset `wire:"3"`
}

// RetireDeliveries allows the deletion of a feed's oldest files, even if the feed is removed. The caller takes Last and
// Until from the receipts, which the room state does not have; see event.FeedRetired.
type RetireDeliveries struct {
	Feed  string       `wire:"1"`
	Last  event.Offset `wire:"2"`
	Until event.Time   `wire:"3"`
}

// RecordFeedCheck reports a check of the stored files of a feed's deliveries with the events First..Last.
type RecordFeedCheck struct {
	Feed  string           `wire:"1"`
	First event.Offset     `wire:"2"`
	Last  event.Offset     `wire:"3"`
	Found event.FeedDamage `wire:"4"` // zero: nothing is wrong with these deliveries
}

// SetFileReading turns the reading of the contents of files off, or on again.
type SetFileReading struct {
	Off bool `wire:"1"`
}

// PauseDeletion pauses automatic deletion until ResumePool. It changes nothing while there is a pause with this cause.
type PauseDeletion struct {
	Cause  event.PauseCause `wire:"1"`
	Detail string           `wire:"2"`
}

// ResumePool ends the pause of automatic deletion, and opens a closed pool.
type ResumePool struct {
	// Seen is the offset of the newest pause that the caller knows. A later pause is a conflict.
	Seen event.Offset `wire:"1"`
	// KeepPaused only opens the pool.
	KeepPaused bool `wire:"2"`
	// Clock, unless 0, confirms a reading of the pool's clock that is before the last event. The next entry follows it.
	Clock event.Time `wire:"3"`
}

// RecordRollback begins a new timeline, because a destination knows events that the log lacks. It changes nothing if
// the pool has left that timeline already, so every node that notices the rollback may give it.
type RecordRollback struct {
	Timeline uint64 `wire:"1"` // that must end
	Above    uint64 `wire:"2"` // the highest timeline that the destination knows
	Evidence string `wire:"3"` // for people

	Now event.Time `wire:"4"` // by the clock of the node; the log may be ahead of it
}
