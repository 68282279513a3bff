package event

// Contact is an entry of a user's contact list. It is an address, which need not be that of an account.
type Contact struct {
	Address      Principal `wire:"1"`
	Name         string    `wire:"2"` // what the owner of the list calls the contact; may be empty
	Groups       []uint64  `wire:"3"` // ascending
	Unsubscribed bool      `wire:"4"` // the owner's clients do not ask for its presence
	ExternalURI  string    `wire:"5"` // only clients read it
}

// ContactGroup is a group in a user's contact list.
type ContactGroup struct {
	ID          uint64 `wire:"1"`
	Name        string `wire:"2"`
	ExternalURI string `wire:"3"` // only clients read it
}

// ContactChange is a change of a contact list. Removals come first. Groups and Contacts are then added, or replace
// those with the same id or address.
type ContactChange struct {
	Clear         bool           `wire:"1" hidden:"label"` // removes all groups and contacts
	RemovedGroups []uint64       `wire:"2" hidden:"label"` // their contacts stay in the list
	Removed       []Principal    `wire:"3" hidden:"label"`
	Groups        []ContactGroup `wire:"4" hidden:"label"`
	Contacts      []Contact      `wire:"5" hidden:"label"`
}

// ContactsChanged changes the contact list of Meta.By. Proofs do not show the fields.
//
//wiregen:kind 183
type ContactsChanged struct {
	Change ContactChange `wire:"1"`
}

func (*ContactsChanged) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// Availability is what a SIP device says about its user. Empty: the user is available.
type Availability string

// The availabilities.
const (
	AvailabilityAway         Availability = "away"
	AvailabilityBusy         Availability = "busy"
	AvailabilityDoNotDisturb Availability = "do_not_disturb"
	AvailabilityOffline      Availability = "offline"
)

// DeviceStatus is the status that a device has published.
type DeviceStatus struct {
	Chosen   Availability `wire:"1" hidden:"label"` // by the user
	Detected Availability `wire:"2" hidden:"label"` // by the device, for example because it is idle
}

// StatusPublished replaces the status of a SIP device or a browser of Meta.By. The status ends with the sign-in.
//
//wiregen:kind 184
type StatusPublished struct {
	SignIn SignInID     `wire:"1"`
	Status DeviceStatus `wire:"2"`

	// StreamNode has an open stream of the browser. With it, a browser that is in no room shows as connected.
	StreamNode NodeID `wire:"3" json:",omitempty" since:"v0.7"`
}

func (*StatusPublished) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}
