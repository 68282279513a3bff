package event

// UserInfo has the settable fields of an account.
type UserInfo struct {
	DisplayName string `wire:"1" hidden:"label"`
	Email       string `wire:"2" hidden:"label"`
	Enabled     bool   `wire:"3" siem:"send"` // policy EnablePersistentChat

	// Later fields are omitted from JSON when empty, so that older goldens stay valid.
	Unit UnitID `wire:"4" json:",omitempty" siem:"send"` // the unit that the account is in; empty: the top
	// relative name (cn), unique in its unit, for distinguished names; may be empty
	Name      string `wire:"5" json:",omitempty" hidden:"label"`
	GivenName string `wire:"6" json:",omitempty" hidden:"label"`
	Surname   string `wire:"7" json:",omitempty" hidden:"label"`
	Company   string `wire:"8" json:",omitempty" hidden:"label"`
	// from a directory or another pool; empty: the account keeps its id, and a new one gets one from its event
	ID UserID `wire:"9" json:",omitempty" since:"v0.3"`

	Origin Origin `wire:"12" json:",omitzero" since:"v0.3" hidden:"label"`

	Title string `wire:"13" json:",omitempty" since:"v0.5" hidden:"label"` // job title; the user cannot change it

	Bot bool `wire:"14" json:",omitempty" since:"v0.6" siem:"send"` // an administrator made the account for a program

	// GuestUntil is when the access of a guest ends; 0: the account is not a guest's.
	GuestUntil Time `wire:"15" json:",omitempty" since:"v0.7" siem:"send"`
}

// Active reports whether neither an administrator nor its directory has disabled the account.
func (i *UserInfo) Active() bool { return i.Enabled && !i.Origin.Off }

// Secret has the hashes to check a password, never the password. It is an erasable body. Sealed has all hashes, and
// only package passwords can open it. Pools without a sealing key, and events of version 1, have the hashes for SIP
// Digest (RFC 8760 section 2.2) in clear instead.
type Secret struct {
	Realm     string `wire:"1"`
	HA1SHA256 []byte `wire:"2"`
	HA1MD5    []byte `wire:"3"` // empty if MD5 is switched off
	Sealed    []byte `wire:"4" json:",omitempty"`
	// the address that the hashes were made with, if the account was renamed since
	User Principal `wire:"5" json:",omitempty" since:"v0.3"`
}

// UserCreated creates an account.
//
//wiregen:kind 30
type UserCreated struct {
	User   Principal `wire:"1" siem:"send"`
	Info   UserInfo  `wire:"2" siem:"send"`
	Secret Secret    `wirebody:"inline"` // body

	NewPassword bool `wire:"3" json:",omitempty" since:"v0.5"` // as in UserChanged
}

func (*UserCreated) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicPeople, Content: NoContent, Body: KeptSecret,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing,
		Sentence: "Created the {{if .Info.GuestUntil}}guest {{end}}account {{.User.Address}}",
	}
}

// UserChanged replaces the fields of an account. An empty Secret keeps the old one.
//
//wiregen:kind 31
type UserChanged struct {
	User   Principal `wire:"1" siem:"send"`
	Info   UserInfo  `wire:"2" siem:"send"`
	Secret Secret    `wirebody:"inline"` // body

	// These say what has changed about who can sign in, because proofs show neither secrets nor mail addresses.
	NewPassword bool `wire:"3" json:",omitempty" since:"v0.5"`
	NewEmail    bool `wire:"4" json:",omitempty" since:"v0.5"` // of an account that no directory manages
	NewID       bool `wire:"5" json:",omitempty" since:"v0.5"`
}

func (*UserChanged) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicPeople, Content: NoContent, Body: KeptSecret,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing,
		Sentence: "Changed the account {{.User.Address}}{{if .Secret.Realm}}, with a new password{{end}}" +
			"{{if .Info.Bot}}, as a bot account{{end}}{{if not .Info.Enabled}}, which is disabled{{end}}",
	}
}

// UserRemoved removes an account.
//
//wiregen:kind 32
type UserRemoved struct {
	User Principal `wire:"1" siem:"send"`
}

func (*UserRemoved) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicPeople, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Removed the account {{.User.Address}}",
	}
}
