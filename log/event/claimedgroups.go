package event

import "slices"

// GroupsClaimed says that the single sign-on provider's groups claim differs from the groups of User. The changes that
// apply at once follow as GroupChanged. The event lists all that waits for an administrator from now on.
//
//wiregen:kind 115
type GroupsClaimed struct {
	User     Principal      `wire:"1" siem:"send"`
	AtSignIn bool           `wire:"2" siem:"send"` // false: at a renewal
	Waiting  WaitingChanges `wire:"3" hidden:"label"`
	// Missing says that the provider has left the claim out, which counts as an empty list: see GroupsClaimSeen.
	Missing bool `wire:"4" json:",omitempty" since:"v0.7" siem:"send"`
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

// GroupsClaimSeen says how the provider sends the groups claim of User. It is recorded only if that has changed.
//
//wiregen:kind 117
type GroupsClaimSeen struct {
	User Principal `wire:"1"`
	Form ClaimForm `wire:"2" hidden:"label"`
}

// ClaimForm is what the pool remembers of a person's groups claim, besides the memberships.
type ClaimForm struct {
	Name string `wire:"1"` // of the claim
	// The kinds of answer that have carried the claim. Providers omit the claim of somebody without a group, so a claim
	// that is missing from such an answer counts as an empty list.
	InIDToken  bool `wire:"2" json:",omitempty"`
	InUserInfo bool `wire:"3" json:",omitempty"`
	// Unmatched has a few of the values that no group of the pool has, for `parley doctor`.
	Unmatched []string `wire:"4" json:",omitempty"`
}

// Equal reports whether two forms are the same.
func (f ClaimForm) Equal(other ClaimForm) bool {
	return f.Name == other.Name && f.InIDToken == other.InIDToken && f.InUserInfo == other.InUserInfo &&
		slices.Equal(f.Unmatched, other.Unmatched)
}

func (*GroupsClaimSeen) traits() KindTraits {
	return KindTraits{
		Since: "v0.7", CausedBy: ByNode, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing,
		Sentence: "Noted how the single sign-on provider sends the groups of {{.User.Address}}",
		About:    about(func(e *GroupsClaimSeen) Principal { return e.User }),
	}
}
