package event

// TraceStarted says that administrator Meta.By began a trace of the SIP messages of one user or one network address.
// A trace has no texts and no names, but it shows when the user does what.
//
//wiregen:kind 187
type TraceStarted struct {
	User    Principal `wire:"1" json:",omitempty" siem:"send"`                // empty: the trace is of Address
	Address string    `wire:"2" json:",omitempty" hidden:"label" siem:"send"` // an IP address
	Seconds uint64    `wire:"3" siem:"send"`                                  // the trace lasts at most so long
}

func (*TraceStarted) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByAdmin, Topics: TopicLooks, Content: NoContent, Body: NoBody,
		About: about(func(e *TraceStarted) Principal { return e.User }),
		Reads: No, Writes: No, Erases: No, ChangesState: No, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing,
		Sentence: "Traced the SIP messages of {{if .User}}{{name .User}}{{else}}{{.Address}}{{end}} " +
			`for up to {{counted .Seconds "second"}}`,
	}
}
