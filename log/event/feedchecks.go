package event

// FeedChecked records that a check of a feed's stored files has found damage, or that the damage is repaired.
//
//wiregen:kind 121
type FeedChecked struct {
	Feed   string     `wire:"1" siem:"send"`
	Damage FeedDamage `wire:"2" json:",omitzero" hidden:"label" siem:"send"` // zero: the archive is whole again
}

func (*FeedChecked) traits() KindTraits {
	return KindTraits{
		Since: "v0.8", CausedBy: ByNode, About: nobody, Topics: TopicArchiving, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing,
		Sentence: "Found the archive of the feed “{{.Feed}}” {{if .Damage.Files}}damaged{{else}}whole again{{end}}",
	}
}

// FeedDamage is what checks have found in an archive. Only a check of all deliveries with the events First..Last can
// show that it is repaired.
type FeedDamage struct {
	First    Offset `wire:"1" json:",omitempty" siem:"send"`
	Last     Offset `wire:"2" json:",omitempty" siem:"send"`
	Files    uint64 `wire:"3" json:",omitempty" siem:"send"` // that are missing, altered or foreign
	Findings string `wire:"4" json:",omitempty"`             // the first of them, for people
	InBucket bool   `wire:"5" json:",omitempty" siem:"send"` // some of them are objects in a locked bucket
}
