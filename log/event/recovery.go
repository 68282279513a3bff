package event

import "strings"

// PoolRecovered says that the pool continued after it had lost a majority of its voters. The log up to here is
// that of the kept nodes. What only the lost nodes had is missing. See also ExtendsLoss.
//
//wiregen:kind 85
type PoolRecovered struct {
	Kept, Lost []NodeID `wire:"1,2" siem:"send"` // voters with and without their disks
	// entries that the lost nodes are known to have had and the kept nodes do not have
	Missing uint64 `wire:"3" siem:"send"`
	// the time of the last event that was kept; later acknowledged commands may be missing too
	After  Time   `wire:"4"`
	Reason string `wire:"5" hidden:"body"`

	// IDFloor is above every message id of the missing events. Later messages get higher ids, in all rooms.
	IDFloor uint64 `wire:"6" json:",omitempty" since:"v0.4"`

	// Timeline is the number of the history that begins here. With it, automatic deletion is paused until PoolResumed.
	Timeline uint64 `wire:"7" json:",omitempty" since:"v0.5" siem:"send"`
	// Closed says that the pool admits only administrators until PoolResumed.
	Closed bool `wire:"8" json:",omitempty" since:"v0.5" siem:"send"`
	// RolledBack says that no node was lost, but the pool was on an old copy of its data.
	RolledBack bool `wire:"9" json:",omitempty" since:"v0.5" siem:"send"`
	// SignedOut says that a restore has ended the sign-ins, tokens, device passwords and links of all but bots.
	SignedOut bool `wire:"10" json:",omitempty" since:"v0.8" siem:"send"`
}

func (*PoolRecovered) traits() KindTraits {
	return KindTraits{
		Since: "v0.2", CausedBy: ByAdmin, About: nobody, Topics: NoTopic, Content: NoContent, Body: ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// nanosecondsPerID is the pace of IDFloorAt: 100,000 ids a second.
const nanosecondsPerID = 10_000

// IDFloorAt returns the IDFloor for a restore or a recovery at a time.
//
// Nobody knows how many messages are missing, or whether the same backup was restored before, so the floor follows the
// clock. It rises faster than a room can get messages. It has at most 15 digits, which JavaScript and spreadsheets keep
// exactly.
func IDFloorAt(t Time) uint64 { return uint64(max(t, 0)) / nanosecondsPerID }

// RestoredUpTo begins the reason of a pool that was made from a backup.
const RestoredUpTo = "restored from a backup up to event "

// IsRestore is NewPool for an event with a Timeline. It does not depend on the reason, which can be erased.
func (e *PoolRecovered) IsRestore() bool { return len(e.Lost) == 0 && !e.RolledBack }

// ExtendsLoss reports whether the event only says that nodes which an earlier recovery left out went on after it. It
// repeats that recovery's After and the present Timeline, and changes no state. It needs Format07.
func (e *PoolRecovered) ExtendsLoss() bool {
	return len(e.Kept) == 0 && len(e.Lost) > 0 && e.IDFloor == 0
}

// NewPool reports whether a new pool began here, with the log of another one from a backup.
func (e *PoolRecovered) NewPool() bool {
	return e.IsRestore() && strings.HasPrefix(e.Reason, RestoredUpTo)
}
