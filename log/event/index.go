package event

// IndexMarked makes every node compute the root of the verifiable index over all events up to and including this one.
//
//wiregen:kind 188
type IndexMarked struct {
	Version uint64 `wire:"1"` // of the index's format
}

func (*IndexMarked) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByNode, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: No, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: "Asked for a root of the verifiable index",
	}
}

// IndexCommitted records the root that the node Meta.Node has computed at an IndexMarked. Every node compares it with
// its own.
//
//wiregen:kind 189
type IndexCommitted struct {
	Marker  Offset `wire:"1"` // of the IndexMarked
	Root    []byte `wire:"2"` // 32 bytes
	Version uint64 `wire:"3"` // of the index's format
}

func (*IndexCommitted) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByNode, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: No, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing,
		Sentence: "Recorded the root of the verifiable index up to event {{.Marker}}",
	}
}
