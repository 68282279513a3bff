package event

// The events in this file say what is done with the messages under a legal hold. They change neither what the hold
// keeps nor its revision, and the room state does not have them. They belong to the hold until it is set anew after a
// release.

// HoldTermsSet replaces the search terms that narrow the eDiscovery exports of a legal hold.
//
//wiregen:kind 77
type HoldTermsSet struct {
	Hold  string `wire:"1" hidden:"label" siem:"send"`
	Terms string `wire:"2" hidden:"body"` // as in the compliance search; empty: there are none
}

func (*HoldTermsSet) traits() KindTraits {
	return KindTraits{
		Since: "v0.7", CausedBy: ByAdmin, About: nobody, Topics: TopicHolds, Content: ContentSearch, Body: ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: No, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsAnyRoom | RevealsHolds,
		Sentence: "Set the search terms of the hold “{{.Hold}}”{{with .Terms}} to “{{.}}”{{end}}",
	}
}

// HoldMark says what the eDiscovery exports of a legal hold do with a message.
type HoldMark string

// The marks. Without one, the terms decide.
const (
	HoldMarkProduce  HoldMark = "produce"  // even if it lacks the terms
	HoldMarkWithhold HoldMark = "withhold" // even if it has them
)

// HoldMarksSet replaces the marks that some messages of a room have in a legal hold. Meta.Room is empty, so that no
// feed or export of the room reveals the hold.
//
//wiregen:kind 78
type HoldMarksSet struct {
	Hold     string   `wire:"1" hidden:"label" siem:"send"`
	InRoom   RoomID   `wire:"2" hidden:"label" siem:"send"`
	Messages []uint64 `wire:"3" hidden:"label" siem:"send"` // their ids, ascending
	Mark     HoldMark `wire:"4" hidden:"label" siem:"send"` // empty: they are no longer marked
	Reason   string   `wire:"5" hidden:"body"`
}

func (*HoldMarksSet) traits() KindTraits {
	return KindTraits{
		Since: "v0.7", CausedBy: ByAdmin, About: nobody, Topics: TopicHolds, Content: ContentSearch, Body: ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: No, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsAnyRoom | RevealsHolds, Reason: "{{.Reason}}",
		Sentence: `{{if .Mark}}Marked{{else}}Unmarked{{end}} {{counted (len .Messages) "message"}}` +
			"{{with .Mark}} to {{.}}{{end}} in the hold “{{.Hold}}”",
	}
}

// HoldExported says that a node has sent an eDiscovery export of a legal hold to Meta.By.
//
//wiregen:kind 79
type HoldExported struct {
	Hold   string `wire:"1" hidden:"label" siem:"send"`
	Read   Offset `wire:"2" hidden:"label" siem:"send"` // of the AdminRead with its scope, terms and purpose
	Format string `wire:"3" hidden:"label"`             // of its records, such as csv
}

func (*HoldExported) traits() KindTraits {
	return KindTraits{
		Since: "v0.7", CausedBy: ByAdmin, About: nobody, Topics: TopicHolds, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: No, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsAnyRoom | RevealsHolds, Sentence: "Exported the hold “{{.Hold}}”",
	}
}
