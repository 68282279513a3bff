package event

// AddInID is the GUID of an add-in, same form as RoomID.
type AddInID string

// AddInInfo has the settable fields of an add-in, a web page that clients show next to a room.
type AddInInfo struct {
	Name string `wire:"1" hidden:"label"` // unique in the pool, ignoring case
	URL  string `wire:"2" hidden:"label"` // http or https
}

// AddInCreated registers an add-in.
type AddInCreated struct {
	AddIn AddInID   `wire:"1"`
	Info  AddInInfo `wire:"2"`
}

// AddInChanged replaces the fields of an add-in.
type AddInChanged struct {
	AddIn AddInID   `wire:"1"`
	Info  AddInInfo `wire:"2"`
}

// AddInRemoved removes an add-in that no room uses.
type AddInRemoved struct {
	AddIn AddInID `wire:"1"`
	Name  string  `wire:"2" hidden:"label"`
}

// Scope says where a policy or a configuration applies: "global", "site:NAME", "pool:DOMAIN", and for a policy also
// "user:TAG", which is granted to users. See package projections/chat/policy.
type Scope string

// PolicyInfo has the settable fields of a policy.
type PolicyInfo struct {
	Enabled     bool   `wire:"1"` // EnablePersistentChat
	Description string `wire:"2" hidden:"body"`
}

// PolicySet creates or replaces the policy of a scope.
type PolicySet struct {
	Scope Scope      `wire:"1" hidden:"label"`
	Info  PolicyInfo `wire:"2"`
}

// PolicyRemoved removes the policy of a scope and its grants.
type PolicyRemoved struct {
	Scope Scope `wire:"1" hidden:"label"`
}

// PolicyGranted grants a policy to users. An empty scope revokes their grants.
type PolicyGranted struct {
	Users []Principal `wire:"1"`
	Scope Scope       `wire:"2" hidden:"label"`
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
}

// ConfigurationSet creates or replaces the configuration of a scope.
type ConfigurationSet struct {
	Scope Scope             `wire:"1" hidden:"label"`
	Info  ConfigurationInfo `wire:"2"`
}

// ConfigurationRemoved removes the configuration of a scope. The global one then has its defaults.
type ConfigurationRemoved struct {
	Scope Scope `wire:"1" hidden:"label"`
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
type ComplianceSet struct {
	Scope Scope          `wire:"1" hidden:"label"`
	Info  ComplianceInfo `wire:"2"`
}

// ComplianceRemoved removes the compliance configuration of a scope.
type ComplianceRemoved struct {
	Scope Scope `wire:"1" hidden:"label"`
}

// AdminChanged sets the roles of an administrator. An empty list removes all.
type AdminChanged struct {
	Admin Principal `wire:"1"` // "admin:NAME", or the account of a user
	Roles []string  `wire:"2"` // names of package projections/chat/roles
}

// EndpointSet adds another SIP address of the pool, for older clients.
type EndpointSet struct {
	Address     Principal `wire:"1"` // "sip:name@domain"
	DisplayName string    `wire:"2" hidden:"label"`
}

// EndpointRemoved removes an additional SIP address of the pool.
type EndpointRemoved struct {
	Address Principal `wire:"1"`
}

// ActiveServersSet sets the nodes that accept new connections; an empty list means all. The others keep the connections
// that they have.
type ActiveServersSet struct {
	Nodes []NodeID `wire:"1"`
}

// PoolPlaced sets the site of the pool.
type PoolPlaced struct {
	Site string `wire:"1" hidden:"label"`
}

func (*AddInCreated) Kind() Kind         { return KindAddInCreated }
func (*AddInChanged) Kind() Kind         { return KindAddInChanged }
func (*AddInRemoved) Kind() Kind         { return KindAddInRemoved }
func (*PolicySet) Kind() Kind            { return KindPolicySet }
func (*PolicyRemoved) Kind() Kind        { return KindPolicyRemoved }
func (*PolicyGranted) Kind() Kind        { return KindPolicyGranted }
func (*ConfigurationSet) Kind() Kind     { return KindConfigurationSet }
func (*ConfigurationRemoved) Kind() Kind { return KindConfigurationRemoved }
func (*ComplianceSet) Kind() Kind        { return KindComplianceSet }
func (*ComplianceRemoved) Kind() Kind    { return KindComplianceRemoved }
func (*AdminChanged) Kind() Kind         { return KindAdminChanged }
func (*EndpointSet) Kind() Kind          { return KindEndpointSet }
func (*EndpointRemoved) Kind() Kind      { return KindEndpointRemoved }
func (*ActiveServersSet) Kind() Kind     { return KindActiveServersSet }
func (*PoolPlaced) Kind() Kind           { return KindPoolPlaced }
