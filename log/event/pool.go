package event

// PoolFormed is the first event of a pool.
//
//wiregen:kind 1
type PoolFormed struct {
	Domain  string `wire:"1"` // SIP domain, the authority of room URIs
	PoolURI string `wire:"2"` // SIP URI of the pool, with "sip:"
	// that the pool writes; empty: that of 0.2, until FormatRaised
	Format string `wire:"3" json:",omitempty" since:"v0.3"`
}

func (*PoolFormed) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByNode, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// NodeStarted opens an incarnation of a node. Sessions of earlier incarnations have ended.
//
//wiregen:kind 2
type NodeStarted struct {
	Incarnation Incarnation `wire:"1"`
	Version     string      `wire:"2" siem:"send"`

	// IDFloor is as in PoolRecovered, but a precaution: the node could not rule out that its disk is an old copy.
	IDFloor uint64 `wire:"3" json:",omitempty" since:"v0.5"`
}

func (*NodeStarted) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByNode, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// NodeLost ends all sessions of an incarnation of the node Meta.Node.
//
//wiregen:kind 3
type NodeLost struct {
	Incarnation Incarnation `wire:"1"`
	Reason      string      `wire:"2"`
}

func (*NodeLost) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByNode, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// VotersChosen names the voters that operators chose, before the pool moves the vote of a silent one. An empty list says that all
// votes are back.
//
//wiregen:kind 88
type VotersChosen struct {
	Nodes []NodeID `wire:"1" siem:"send"`
}

func (*VotersChosen) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByAdmin, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}
