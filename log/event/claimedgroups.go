package event

// GroupsClaimed says that the single sign-on provider's groups claim differs from the groups of User. The changes that
// apply at once follow as GroupChanged. The event lists all that waits for an administrator from now on.
//
//wiregen:kind 115
type GroupsClaimed struct {
	User     Principal      `wire:"1" siem:"send"`
	AtSignIn bool           `wire:"2" siem:"send"` // false: at a renewal
	Waiting  WaitingChanges `wire:"3" hidden:"label"`
}

// WaitingChanges is what a person would leave according to the provider, and stays in until an administrator accepts.
type WaitingChanges struct {
	Groups []GroupID `wire:"1" json:",omitempty"`
	// These list the person's address, in place of a group that the person had to leave to change sides.
	Supervisions    []string `wire:"2" json:",omitempty"`
	ContentPolicies []string `wire:"3" json:",omitempty"`
}

// Any reports whether something waits.
func (w WaitingChanges) Any() bool {
	return len(w.Groups)+len(w.Supervisions)+len(w.ContentPolicies) > 0
}

func (*GroupsClaimed) traits() KindTraits {
	return KindTraits{
		Since: "v0.6", CausedBy: ByNode, Topics: TopicPeople, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsSupervision,
		Sentence: "Received new groups for {{.User.Address}} from the single sign-on provider",
		About:    about(func(e *GroupsClaimed) Principal { return e.User }),
	}
}

// GroupsAccepted says that an administrator has accepted the WaitingChanges of User. The changes follow.
//
//wiregen:kind 116
type GroupsAccepted struct {
	User Principal `wire:"1" siem:"send"`
}

func (*GroupsAccepted) traits() KindTraits {
	return KindTraits{
		Since: "v0.6", CausedBy: ByAdmin, Topics: TopicPeople, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing,
		Sentence: "Accepted the single sign-on provider's groups for {{.User.Address}}",
		About:    about(func(e *GroupsAccepted) Principal { return e.User }),
	}
}
