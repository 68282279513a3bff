package event

// ApprovalsSet turns the rule on or off that some changes need a second administrator.
//
//wiregen:kind 175
type ApprovalsSet struct {
	On bool `wire:"1" siem:"send"`
	// with On: who has a credential in the configuration, which the pool does not know otherwise
	Configured []Principal `wire:"2"`
}

func (*ApprovalsSet) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByAdmin, About: nobody, Topics: TopicApprovals, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing,
		Sentence: "Turned approvals by a second administrator {{if .On}}on{{else}}off{{end}}",
	}
}

// Plan has the commands that wait for an approval, as package projections/chat writes them. It may have the hash of a password,
// so no proof, feed or dump shows it.
type Plan []byte

// ApprovalAsked says that administrator Meta.By asks for a change that needs a second one. Its offset is the number of the request.
//
//wiregen:kind 176
type ApprovalAsked struct {
	What    []string `wire:"1" hidden:"label"` // what needs the approval, in words
	Reason  string   `wire:"2" hidden:"label"`
	Expires Time     `wire:"3" siem:"send"`
	SHA256  []byte   `wire:"4" hidden:"label"` // of what the plan does, and of a salt in it
	Plan    Plan     `wire:"5" hidden:"body"`  // it is erased when the request ends

	Reach  string `wire:"6" json:",omitempty" hidden:"label" since:"v0.4"` // the rooms, people and revisions, in words
	Effect []byte `wire:"7" json:",omitempty" hidden:"label" since:"v0.4"` // the hash of all that it reaches
	// that an approver needs, such as hold.change
	Right string `wire:"8" json:",omitempty" hidden:"label" since:"v0.4" siem:"send"`
	// what is asked for, as the name of its right, such as message.remove
	Action string `wire:"9" json:",omitempty" hidden:"label" since:"v0.5" siem:"send"`
	// what needs the approval, as data
	Effects []EffectFingerprint `wire:"10" json:",omitempty" hidden:"label" since:"v0.5"`
	// the people with a role whom it names, and who therefore cannot approve it
	Named []Principal `wire:"11" json:",omitempty" hidden:"label" since:"v0.5"`
}

// EffectFingerprint identifies one effect of a change, whatever its wording.
type EffectFingerprint struct {
	Kind   string `wire:"1"` // such as release_hold
	SHA256 []byte `wire:"2"` // of its kind, object, people and values
}

func (*ApprovalAsked) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByAdmin, About: nobody, Topics: TopicApprovals, Content: NoContent,
		Body:  ErasableSecret,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsAnyRoom | RevealsHolds | RevealsSupervision, Sentence: SentenceInCode,
	}
}

// ApprovalGiven says that administrator Meta.By approves a request. The events of the change follow, in the applicant's name.
//
//wiregen:kind 177
type ApprovalGiven struct {
	Approval  Offset      `wire:"1" siem:"send"`
	Applicant Principal   `wire:"2" siem:"send"`
	What      []string    `wire:"3" hidden:"label"`
	Reason    string      `wire:"4" hidden:"label"` // the applicant's
	Vouched   []Principal `wire:"5" siem:"send"`    // administrators who get their role or a credential by the change
}

func (*ApprovalGiven) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByAdmin, About: nobody, Topics: TopicApprovals, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsAnyRoom | RevealsHolds | RevealsSupervision,
		Sentence: "Approved request {{.Approval}} of {{name .Applicant}} to {{join .What `; `}}",
		Reason:   "{{.Reason}}",
	}
}

// ApprovalDropped ends a request without its change.
//
//wiregen:kind 178
type ApprovalDropped struct {
	Approval  Offset    `wire:"1" siem:"send"`
	Applicant Principal `wire:"2" siem:"send"`
	What      []string  `wire:"3" hidden:"label"`
	// declined, withdrawn, replaced by the same request, expired, or needless because the rule is off
	Outcome string `wire:"4" hidden:"label"`
}

func (*ApprovalDropped) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByAdmin, About: nobody, Topics: TopicApprovals, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsAnyRoom | RevealsHolds | RevealsSupervision,
		Sentence: "Ended request {{.Approval}} of {{name .Applicant}}, as {{.Outcome}}, to {{join .What `; `}}",
	}
}
