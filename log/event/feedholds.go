package event

import "parley/log/wire"

// FeedHoldStep says what a FeedHoldChanged records.
type FeedHoldStep string

// The steps. S3 has one legal hold for each object and does not say who set it. So the log records the intent before
// the bucket is changed, and the result afterwards.
const (
	FeedHoldSetting   FeedHoldStep = "setting"   // the pool is about to set the legal hold of the objects
	FeedHoldSet       FeedHoldStep = "set"       // the objects have it
	FeedHoldReleasing FeedHoldStep = "releasing" // the pool is about to remove it
	FeedHoldReleased  FeedHoldStep = "released"  // the objects no longer have a legal hold of the pool
	FeedHoldFailed    FeedHoldStep = "failed"    // the pool cannot go on; it tries again
	FeedHoldRecovered FeedHoldStep = "recovered" // nothing fails any longer
)

// FeedHoldChanged records a step by which legal holds reach the objects of a feed in a bucket with Object Lock.
//
//wiregen:method Code
//wiregen:kind 240
type FeedHoldChanged struct {
	Feed string       `wire:"1"`
	Step FeedHoldStep `wire:"2"`
	// The objects are those of the deliveries whose receipts are among the events First..Last. The proof of a delivery
	// counts for the event after its receipt.
	First Offset `wire:"3" json:",omitempty" hidden:"label"`
	Last  Offset `wire:"4" json:",omitempty" hidden:"label"`
	// the step is about the copies of shared files; otherwise it is about all other objects
	Shared bool `wire:"5" json:",omitempty" hidden:"label"`
	// how many files the receipts name, without proofs; after a failure, those that still wait
	Files      uint64              `wire:"6" json:",omitempty" hidden:"label"`
	Exceptions []FeedHoldException `wire:"7" json:",omitempty" hidden:"label"`
	Failure    string              `wire:"8" json:",omitempty" hidden:"label"` // for people
}

// FeedHoldException lists the objects of one delivery whose legal hold the pool has not set.
type FeedHoldException struct {
	Position Offset   `wire:"1"`                   // between First and Last of the step
	Missing  uint64   `wire:"2" json:",omitempty"` // objects that the bucket no longer has
	Foreign  []string `wire:"3" json:",omitempty"` // names of objects that had a legal hold already
	// all objects count as Foreign, which lists none
	AllForeign bool `wire:"4" json:",omitempty"`
}

func (*FeedHoldChanged) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByNode, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsHolds, Sentence: SentenceFromName,
	}
}

func (e *FeedHoldChanged) code(c *wire.Coder) { e.Code(c) }
