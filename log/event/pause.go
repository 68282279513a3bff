package event

// PauseCause says why automatic deletion is paused.
type PauseCause string

// The causes of a pause.
const (
	PausedByRestore  PauseCause = "restore"  // the pool was made from a backup
	PausedByRecovery PauseCause = "recovery" // the pool continued after a majority of its disks was lost
	PausedByRollback PauseCause = "rollback" // the pool runs on an old copy of its data
	PausedByClock    PauseCause = "clock"    // the clock has leapt
)

// DeletionPaused says that the pool deletes nothing by itself until PoolResumed. A PoolRecovered with a Timeline has
// the same effect.
//
//wiregen:kind 220
type DeletionPaused struct {
	Cause  PauseCause `wire:"1" siem:"send"`
	Detail string     `wire:"2" hidden:"label"` // what the node has found, for people
}

func (*DeletionPaused) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByNode, About: nobody, Topics: TopicRemovals, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing,
		Sentence: "Paused automatic deletion ({{.Cause}})", Reason: "{{.Detail}}",
	}
}

// PoolResumed says that an administrator has ended the pause of automatic deletion, opened a closed pool, or confirmed
// a clock that went back.
//
//wiregen:kind 221
type PoolResumed struct {
	Ended  []PauseCause `wire:"1" siem:"send"` // all causes of the pause; empty: the pause goes on
	Opened bool         `wire:"2" siem:"send"` // the pool was closed, and admits all users again
	// Clock was confirmed as the true time, although it is before the time of this event. 0: nothing was confirmed.
	Clock Time `wire:"3" json:",omitempty" siem:"send"`
}

func (*PoolResumed) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByAdmin, About: nobody, Topics: TopicRemovals, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing,
		Sentence: "{{if .Ended}}Resumed automatic deletion{{if .Opened}}, and opened the pool{{end}}" +
			"{{else if or .Opened (not .Clock)}}Opened the pool{{else}}Resumed the time of events{{end}}" +
			"{{if .Clock}}, and confirmed the clock at {{.Clock}}{{end}}",
	}
}
