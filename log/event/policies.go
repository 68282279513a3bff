package event

import "slices"

// AddInID is the GUID of an add-in, same form as RoomID.
type AddInID string

// AddInInfo has the settable fields of an add-in, a web page that clients show next to a room.
type AddInInfo struct {
	Name string `wire:"1" hidden:"label"` // unique in the pool, ignoring case
	URL  string `wire:"2" hidden:"label"` // http or https
	// Trusted lets the page learn the room, the user and the theme from the web client, and add text to the draft.
	Trusted bool `wire:"3" json:",omitempty" since:"v0.6" siem:"send"`
}

// AddInCreated registers an add-in.
//
//wiregen:kind 26
type AddInCreated struct {
	AddIn AddInID   `wire:"1" siem:"send"`
	Info  AddInInfo `wire:"2"`
}

func (*AddInCreated) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Created the add-in “{{.Info.Name}}” for {{.Info.URL}}",
	}
}

// AddInChanged replaces the fields of an add-in.
//
//wiregen:kind 27
type AddInChanged struct {
	AddIn AddInID   `wire:"1" siem:"send"`
	Info  AddInInfo `wire:"2"`
}

func (*AddInChanged) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Changed the add-in “{{.Info.Name}}” for {{.Info.URL}}",
	}
}

// AddInRemoved removes an add-in that no room uses.
//
//wiregen:kind 28
type AddInRemoved struct {
	AddIn AddInID `wire:"1" siem:"send"`
	Name  string  `wire:"2" hidden:"label"`
}

func (*AddInRemoved) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Removed the add-in “{{.Name}}”",
	}
}

// Scope says where a policy or a configuration applies: "global", "site:NAME", "pool:DOMAIN", and for a policy also
// "user:TAG", which is granted to users, groups and units. See package projections/chat/policy.
type Scope string

// PolicyInfo has the settable fields of a policy.
type PolicyInfo struct {
	Enabled     bool   `wire:"1" siem:"send"` // EnablePersistentChat
	Description string `wire:"2" hidden:"body"`
}

// PolicySet creates or replaces the policy of a scope.
//
//wiregen:kind 60
type PolicySet struct {
	Scope Scope      `wire:"1" hidden:"label" siem:"send"`
	Info  PolicyInfo `wire:"2" siem:"send"`
}

func (*PolicySet) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: NoTopic, Content: NoContent, Body: ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing,
		Sentence: "Set the policy “{{.Scope}}”, which {{if .Info.Enabled}}allows{{else}}forbids{{end}} chat",
	}
}

// PolicyRemoved removes the policy of a scope and its grants.
//
//wiregen:kind 61
type PolicyRemoved struct {
	Scope Scope `wire:"1" hidden:"label" siem:"send"`
}

func (*PolicyRemoved) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Removed the policy “{{.Scope}}”",
	}
}

// PolicyGranted grants a policy to users, groups and organisational units. An empty scope revokes their grants.
//
//wiregen:kind 62
type PolicyGranted struct {
	Users []Principal `wire:"1" siem:"send"`
	Scope Scope       `wire:"2" hidden:"label" siem:"send"`

	GroupsAndUnits []Principal `wire:"3" json:",omitempty" since:"v0.7" siem:"send"`
}

// Grantees returns the users, groups and units.
func (e *PolicyGranted) Grantees() []Principal { return slices.Concat(e.Users, e.GroupsAndUnits) }

func (*PolicyGranted) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicPeople, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing,
		Sentence: "{{if .Scope}}Granted the policy “{{.Scope}}” to{{else}}Took their own policy from{{end}} " +
			"{{name .Grantees}}",
	}
}

// ChatForbidden ends the access of users to whom a policy forbids chat since the same command has changed their groups
// or units. The changes themselves cannot end it: somebody who moves between two groups is in neither for one event.
//
//wiregen:kind 109
type ChatForbidden struct {
	Users []Principal `wire:"1" siem:"send"`
}

func (*ChatForbidden) traits() KindTraits {
	return KindTraits{
		Since: "v0.7", CausedBy: ByOtherEvent, About: nobody, Topics: TopicPeople, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing,
		Sentence: "Signed out {{name .Users}}, because a policy forbids chat with their new groups or unit",
	}
}

// ConfigurationInfo has the settings of a pool. It is always complete: no field is inherited from another scope.
type ConfigurationInfo struct {
	DefaultChatHistory     uint64 `wire:"1"` // messages that a client gets if it does not ask for a number
	MaxFileSizeKB          uint64 `wire:"2"`
	ParticipantUpdateLimit uint64 `wire:"3"`                // users; a room with more is quiet
	RoomManagementURL      string `wire:"4" hidden:"label"` // empty: the pool's own pages
	MessageSizeLimit       uint64 `wire:"5"`                // bytes of UTF-8 text
	StorySizeLimit         uint64 `wire:"6"`                // bytes of UTF-8 text
	SearchLimit            uint64 `wire:"7"`                // results of one search
	// bytes that all files of the pool may have together; 0: no limit
	FileQuota uint64 `wire:"8" json:",omitempty" since:"v0.2"`
	// minimum retention of new and imported categories; 0: none. Only the global configuration has one.
	DefaultKeepDays uint64 `wire:"9" json:",omitempty" since:"v0.8"`
}

// ConfigurationSet creates or replaces the configuration of a scope.
//
//wiregen:kind 63
type ConfigurationSet struct {
	Scope Scope             `wire:"1" hidden:"label" siem:"send"`
	Info  ConfigurationInfo `wire:"2"`
}

func (*ConfigurationSet) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Set the limits for “{{.Scope}}”",
	}
}

// ConfigurationRemoved removes the configuration of a scope. The global one then has its defaults.
//
//wiregen:kind 64
type ConfigurationRemoved struct {
	Scope Scope `wire:"1" hidden:"label" siem:"send"`
}

func (*ConfigurationRemoved) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Removed the limits for “{{.Scope}}”",
	}
}

// ComplianceInfo has the settings for compliance.
type ComplianceInfo struct {
	AdapterName         string `wire:"1" hidden:"label"`
	AdapterType         string `wire:"2" hidden:"label"` // empty: nothing is archived
	OutputDirectory     string `wire:"3" hidden:"label"`
	RunInterval         int64  `wire:"4"` // nanoseconds between two runs
	OneRoomPerFile      bool   `wire:"5"`
	AddRoomDetails      bool   `wire:"6"`
	AddUserDetails      bool   `wire:"7"`
	AttachmentsManifest bool   `wire:"8"`
	CustomConfiguration string `wire:"9" hidden:"label"`
}

// ComplianceSet creates or replaces the compliance configuration of a scope.
//
//wiregen:kind 65
type ComplianceSet struct {
	Scope Scope          `wire:"1" hidden:"label" siem:"send"`
	Info  ComplianceInfo `wire:"2"`
}

func (*ComplianceSet) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicArchiving, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// ComplianceRemoved removes the compliance configuration of a scope.
//
//wiregen:kind 66
type ComplianceRemoved struct {
	Scope Scope `wire:"1" hidden:"label" siem:"send"`
}

func (*ComplianceRemoved) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicArchiving, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// AdminChanged sets the roles of an administrator. An empty list removes all.
//
//wiregen:kind 67
type AdminChanged struct {
	Admin Principal `wire:"1" siem:"send"` // "admin:NAME", or the account of a user
	Roles []string  `wire:"2" siem:"send"` // names of package projections/chat/roles
}

func (*AdminChanged) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicRoles, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing,
		Sentence: "{{if .Roles}}Gave {{name .Admin}} the role {{join .Roles ` and `}}" +
			"{{else}}Took all roles from {{name .Admin}}{{end}}",
	}
}

// EndpointSet adds another SIP address of the pool, for older clients.
//
//wiregen:kind 68
type EndpointSet struct {
	Address     Principal `wire:"1" siem:"send"` // "sip:name@domain"
	DisplayName string    `wire:"2" hidden:"label"`
}

func (*EndpointSet) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// EndpointRemoved removes an additional SIP address of the pool.
//
//wiregen:kind 69
type EndpointRemoved struct {
	Address Principal `wire:"1" siem:"send"`
}

func (*EndpointRemoved) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// ActiveServersSet sets the nodes that accept new connections; an empty list means all. The others keep the connections
// that they have.
//
//wiregen:kind 70
type ActiveServersSet struct {
	Nodes []NodeID `wire:"1" siem:"send"`
}

func (*ActiveServersSet) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// PoolPlaced sets the site of the pool.
//
//wiregen:kind 71
type PoolPlaced struct {
	Site string `wire:"1" hidden:"label"`
}

func (*PoolPlaced) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}
