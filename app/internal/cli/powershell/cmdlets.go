package powershell

// Cmdlet is a cmdlet of Microsoft's server. Its lists of parameters are separated by spaces.
type Cmdlet struct {
	Name    string
	Command string // the command of parley that does the same

	synopsis   string         // if that of the command does not fit
	params     string         // without -WhatIf and -Confirm, which every change has
	required   string         // besides those that the command requires
	positional string         // besides -Identity and -Instance, which come first
	piped      string         // takes values from the pipeline, as -Instance always does
	sets       []set          // the first is the default; a parameter that is in none is in all
	uses       map[string]use // in the place of an option of the command, or of an entry in commonUses
	run        string         // the function of the runtime, if one request is not enough
	asks       bool           // it asks for confirmation by default
	returns    bool           // it returns the new object without -PassThru
	lacks      string         // why it always fails
}

// set is a parameter set.
type set struct{ name, params string }

const (
	room          = "-CsPersistentChatRoom"
	category      = "-CsPersistentChatCategory"
	addIn         = "-CsPersistentChatAddin"
	endpoint      = "-CsPersistentChatEndpoint"
	configuration = "-CsPersistentChatConfiguration"
	compliance    = "-CsPersistentChatComplianceConfiguration"
	policy        = "-CsPersistentChatPolicy"
	state         = "-CsPersistentChatState"

	roomParams  = "Category Description Type Privacy Invitations Addin Disabled "
	roomFilters = "Filter SearchDescription Category Addin Manager Member Privacy Type Invitations Disabled " +
		"ChatContentExceedsMB ResultSize PersistentChatPoolFqdn"
	configurationParams = "DefaultChatHistory MaxFileSizeKB ParticipantUpdateLimit RoomManagementUrl Force"
	complianceParams    = "AdapterName AdapterType AdapterOutputDirectory RunInterval OneChatRoomPerOutputFile " +
		"AddChatRoomDetails AddUserDetails CreateFileAttachmentsManifest CustomConfiguration Force"
	policyParams = "EnablePersistentChat Description Tenant Force"
)

var (
	identityOrInstance = []set{{"Identity", "Identity"}, {"Instance", "Instance"}}
	identityOrFilter   = []set{{"Identity", "Identity"}, {"Filter", "Filter"}}
	poolOrIdentity     = []set{{"Pool", "PersistentChatPoolFqdn"}, {"Identity", "Identity"}}

	filtersIdentities = map[string]use{
		"Filter": handled("string", "only objects whose identity matches this pattern, such as site:*")}
)

// Cmdlets are all cmdlets of Microsoft's server for persistent chat.
var Cmdlets = []Cmdlet{
	{Name: "New" + room, Command: "room new", params: "Name PersistentChatPoolFqdn " + roomParams, returns: true},
	{Name: "Set" + room, Command: "room set", sets: identityOrInstance, piped: "Identity",
		params: "Identity Instance Name " + roomParams + "Managers Members Presenters AsObject Force"},
	{Name: "Get" + room, Command: "room get", params: "Identity AsObject " + roomFilters, piped: "Identity",
		sets: []set{{"All", roomFilters}, {"Identity", "Identity"}}},
	{Name: "Remove" + room, Command: "room rm", params: "Identity Instance Force", sets: identityOrInstance},
	{Name: "Clear" + room, Command: "room clear", params: "Identity Instance EndDate Force", required: "EndDate",
		sets: identityOrInstance, asks: true},
	{Name: "Remove-CsPersistentChatMessage", Command: "message rm", required: "Remove", run: "Remove-Messages",
		synopsis: "Replace or remove messages of a room",
		params:   "Identity Remove ReplaceMessage Filter MatchClause CaseSensitive StartDate EndDate UserUri Force",
		sets:     []set{{"Replace", "ReplaceMessage"}, {"Remove", "Remove"}}},
	{Name: "Test-CsPersistentChatMessage", Command: "test message", positional: "TargetFqdn",
		params: "TargetFqdn SenderSipAddress ReceiverSipAddress SenderCredential ReceiverCredential Authentication " +
			"ChatRoomUri RegistrarPort Setup TestUser1SipAddress TestUser2SipAddress OutLoggerVariable " +
			"OutVerboseVariable Force",
		lacks: "The module has no SIP client. Run this test with `parley test message`."},

	{Name: "New" + category, Command: "category new", returns: true,
		params: "Name PersistentChatPoolFqdn Description EnableInvitations EnableFileUpload RemoveChatHistory Force"},
	{Name: "Set" + category, Command: "category set", sets: identityOrInstance, piped: "Identity",
		params: "Identity Instance AllowedMembers DeniedMembers Creators ChatHistory FileUpload Invitations Name " +
			"Description AsObject Force"},
	{Name: "Get" + category, Command: "category get", params: "Identity PersistentChatPoolFqdn AsObject",
		sets: poolOrIdentity, piped: "Identity"},
	{Name: "Remove" + category, Command: "category rm", params: "Identity Instance", sets: identityOrInstance},
	{Name: "Get-CsPersistentChatEligiblePrincipal", Command: "eligible", required: "Category Room",
		params: "Category Room Presenters Filter ResultSize PersistentChatPoolFqdn",
		sets:   []set{{"Category", "Category"}, {"Room", "Room Presenters"}}},

	{Name: "New" + addIn, Command: "addin new", params: "Name Url PersistentChatPoolFqdn", returns: true},
	{Name: "Set" + addIn, Command: "addin set", params: "Identity Instance Name Url", piped: "Identity",
		sets: identityOrInstance},
	{Name: "Get" + addIn, Command: "addin get", params: "Identity PersistentChatPoolFqdn", sets: poolOrIdentity,
		piped: "Identity"},
	{Name: "Remove" + addIn, Command: "addin rm", params: "Identity Instance Force", sets: identityOrInstance},

	{Name: "New" + endpoint, Command: "endpoint new",
		params: "PersistentChatPoolFqdn SipAddress DisplayName PassThru Force"},
	{Name: "Get" + endpoint, Command: "endpoint get", piped: "Identity",
		params: "Identity PersistentChatPoolFqdn Filter LdapFilter OU DomainController Credential ResultSize",
		uses: map[string]use{
			"LdapFilter": refused("string", "endpoints are not in a directory; use -Filter"),
			"OU":         refused("string", "endpoints are not in a directory"),
			"Credential": ignored("pscredential", "the token of Connect-Parley is used")}},
	{Name: "Remove" + endpoint, Command: "endpoint rm", params: "Identity Force", piped: "Identity"},

	{Name: "New" + configuration, Command: "config new", params: "Identity InMemory " + configurationParams,
		returns: true},
	{Name: "Set" + configuration, Command: "config set", params: "Identity Instance " + configurationParams,
		sets: identityOrInstance},
	{Name: "Get" + configuration, Command: "config get", params: "Identity Filter LocalStore",
		sets: identityOrFilter, uses: filtersIdentities, piped: "Identity"},
	{Name: "Remove" + configuration, Command: "config rm", params: "Identity Force", piped: "Identity"},

	{Name: "New" + compliance, Command: "compliance new", params: "Identity InMemory " + complianceParams,
		returns: true},
	{Name: "Set" + compliance, Command: "compliance set", params: "Identity Instance " + complianceParams,
		sets: identityOrInstance},
	{Name: "Get" + compliance, Command: "compliance get", params: "Identity Filter LocalStore",
		sets: identityOrFilter, uses: filtersIdentities, piped: "Identity"},
	{Name: "Remove" + compliance, Command: "compliance rm", params: "Identity Force", piped: "Identity"},

	{Name: "New" + policy, Command: "policy new", params: "Identity InMemory " + policyParams, returns: true},
	{Name: "Set" + policy, Command: "policy set", params: "Identity Instance " + policyParams,
		sets: identityOrInstance},
	{Name: "Get" + policy, Command: "policy get", params: "Identity Filter LocalStore Tenant",
		sets: identityOrFilter, uses: filtersIdentities, piped: "Identity"},
	{Name: "Remove" + policy, Command: "policy rm", params: "Identity Force Tenant", piped: "Identity"},
	{Name: "Grant" + policy, Command: "policy grant", params: "Identity PolicyName DomainController PassThru Force",
		required: "Identity", positional: "PolicyName", piped: "Identity", run: "Grant-Policy",
		uses: map[string]use{"Identity": handled("object", "a user's SIP address; a display name, in which * is a "+
			"wildcard (* alone is all users); the distinguished name of a user, group or organisational unit; "+
			"group:NAME; or an object with a SipAddress, DistinguishedName or Identity")}},

	{Name: "Get" + state, Command: "pool get", params: "Identity Filter LocalStore", sets: identityOrFilter,
		synopsis: "Show the state of the pool, which is Normal if it answers",
		uses:     map[string]use{"Identity": poolName, "Filter": filtersIdentities["Filter"]}},
	{Name: "Set" + state, Command: "pool transfer", params: "Identity Instance PoolState Force",
		sets: identityOrInstance, run: "Set-State",
		uses: map[string]use{"Identity": poolName, "PoolState": handled("string", "only Normal is possible")}},
	{Name: "Set-CsPersistentChatActiveServer", Command: "pool servers set", required: "ActiveServers Swap",
		params: "Identity ActiveServers Swap Force", sets: []set{{"Explicit", "ActiveServers"}, {"Swap", "Swap"}},
		uses: map[string]use{"Identity": poolName}},

	{Name: "Export-CsPersistentChatData", Command: "data export", required: "DBInstance FileName AsBytes",
		params: "DBInstance DBName FileName AsBytes Level Scope StartDate DisableExportedNodes Report",
		sets:   []set{{"FileName", "FileName"}, {"AsBytes", "AsBytes"}}, run: "Export-Data",
		uses: map[string]use{
			"DBName":               ignored("string", "a pool has one audit log"),
			"FileName":             handled("string", "the file to write, in parley's format for exports"),
			"AsBytes":              handled("switch", "return the export as an array of bytes"),
			"DisableExportedNodes": handled("switch", "disable the exported chat rooms when the export is complete")}},
	{Name: "Import-CsPersistentChatData", Command: "data import", required: "DBInstance FileName ByteInput",
		params: "DBInstance FileName ByteInput Report Force", piped: "ByteInput", run: "Import-Data",
		sets: []set{{"FileName", "FileName"}, {"ByteInput", "ByteInput"}},
		uses: map[string]use{
			"FileName":  handled("string", "a file in parley's format for exports"),
			"ByteInput": handled("byte[]", "the bytes of such a file")}},
}
