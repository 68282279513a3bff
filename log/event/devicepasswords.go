package event

// DevicePasswordIssued gives Meta.By a password for one SIP device. The pool keeps it as a sign-in with DoorDevice, so
// it is listed and ended like one.
//
//wiregen:kind 107
type DevicePasswordIssued struct {
	SignIn SignInID `wire:"1" siem:"send"`
	Name   string   `wire:"2" hidden:"label"` // of the device
	// NeedsProvider says that it was issued after a single sign-on, and works only while the user has one.
	NeedsProvider bool   `wire:"3" siem:"send"`
	Secret        Secret `wirebody:"inline"` // body: the encrypted hashes
}

func (*DevicePasswordIssued) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: NoContent, Body: KeptSecret,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Made a password for a SIP device",
	}
}

// DeviceRuleSet says whether SIP devices can sign in only with device passwords.
//
//wiregen:kind 108
type DeviceRuleSet struct {
	Required bool `wire:"1" siem:"send"`
}

func (*DeviceRuleSet) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByAdmin, About: nobody, Topics: TopicPeople, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing,
		Sentence: "{{if .Required}}Required{{else}}Stopped requiring{{end}} device passwords for SIP clients",
	}
}
