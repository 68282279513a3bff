package cli

import "strings"

// cmdlet is a cmdlet of Microsoft's server, with the verb that replaces it.
type cmdlet struct {
	Name   string
	Verb   string            // empty: there is none
	Params string            // all its parameters, except those of the shell
	Notes  map[string]string // replacements for parameters without an option of the same name
	Note   string            // about the cmdlet
}

// commonParams has replacements for parameters of many cmdlets, for verbs without an option of that name.
var commonParams = map[string]string{
	"Identity":               "the argument",
	"Instance":               "none: name the object in the argument",
	"Confirm":                "on a terminal the command asks before it removes something; --force skips the question",
	"WhatIf":                 "--what-if",
	"Force":                  "--force",
	"InMemory":               "none: write the commands into a script",
	"LocalStore":             "--server: the node that is named answers from its own copy",
	"Tenant":                 "none: there are no tenants",
	"PassThru":               "not needed: the command always prints the result",
	"PersistentChatPoolFqdn": "--server or --dir name the pool",
	"DomainController":       "none: the directory is in the pool",
	"Report":                 "--report",
}

const archivingNote = "only the adapter for XML archives, and a stylesheet is not applied; `parley feed set` has other formats and templates"

const scopeNote = "the argument: global, site:NAME, pool:DOMAIN or service:PersistentChatServer:FQDN"

// cmdlets are all cmdlets of Microsoft's server for persistent chat.
var cmdlets = []cmdlet{
	{Name: "New-CsPersistentChatRoom", Verb: "room new", Params: "Name Category PersistentChatPoolFqdn Description Type Privacy Invitations Addin Disabled"},
	{Name: "Set-CsPersistentChatRoom", Verb: "room set", Params: "Identity Instance Name Description Category Privacy Type Invitations Addin Disabled Managers Members Presenters AsObject Force Confirm WhatIf"},
	{Name: "Get-CsPersistentChatRoom", Verb: "room get", Params: "Identity Filter SearchDescription Category Addin Manager Member Privacy Type Invitations Disabled ChatContentExceedsMB ResultSize PersistentChatPoolFqdn AsObject"},
	{Name: "Remove-CsPersistentChatRoom", Verb: "room rm", Params: "Identity Instance Force Confirm WhatIf"},
	{Name: "Clear-CsPersistentChatRoom", Verb: "room clear", Params: "Identity Instance EndDate Confirm WhatIf"},
	{Name: "Remove-CsPersistentChatMessage", Verb: "message rm", Params: "Identity Remove ReplaceMessage Filter MatchClause CaseSensitive StartDate EndDate UserUri Confirm WhatIf"},
	{Name: "Test-CsPersistentChatMessage", Verb: "test message", Params: "TargetFqdn SenderSipAddress ReceiverSipAddress SenderCredential ReceiverCredential Authentication ChatRoomUri RegistrarPort Setup TestUser1SipAddress TestUser2SipAddress OutLoggerVariable OutVerboseVariable Force",
		Notes: map[string]string{"TargetFqdn": "--target, --server or --dir", "SenderCredential": "--sender-password-file", "ReceiverCredential": "--receiver-password-file",
			"Authentication": "as the pool asks: digest, or none on loopback", "RegistrarPort": "none: --target has the port", "Setup": "not needed: the test needs nothing but the pool's address",
			"TestUser1SipAddress": "--sender-sip-address", "TestUser2SipAddress": "--receiver-sip-address", "OutLoggerVariable": "--json", "OutVerboseVariable": "--json", "Force": "not needed: the command asks no questions"}},
	{Name: "New-CsPersistentChatCategory", Verb: "category new", Params: "Name PersistentChatPoolFqdn Description EnableInvitations EnableFileUpload RemoveChatHistory"},
	{Name: "Set-CsPersistentChatCategory", Verb: "category set", Params: "Identity Instance AllowedMembers DeniedMembers Creators ChatHistory FileUpload Invitations Name Description AsObject Confirm WhatIf"},
	{Name: "Get-CsPersistentChatCategory", Verb: "category get", Params: "Identity PersistentChatPoolFqdn AsObject"},
	{Name: "Remove-CsPersistentChatCategory", Verb: "category rm", Params: "Identity Instance Confirm WhatIf"},
	{Name: "Get-CsPersistentChatEligiblePrincipal", Verb: "eligible", Params: "Category Room Presenters Filter ResultSize PersistentChatPoolFqdn"},
	{Name: "New-CsPersistentChatAddin", Verb: "addin new", Params: "Name Url PersistentChatPoolFqdn"},
	{Name: "Set-CsPersistentChatAddin", Verb: "addin set", Params: "Identity Instance Name Url Confirm WhatIf"},
	{Name: "Get-CsPersistentChatAddin", Verb: "addin get", Params: "Identity PersistentChatPoolFqdn"},
	{Name: "Remove-CsPersistentChatAddin", Verb: "addin rm", Params: "Identity Instance Force Confirm WhatIf"},
	{Name: "New-CsPersistentChatEndpoint", Verb: "endpoint new", Params: "PersistentChatPoolFqdn SipAddress DisplayName PassThru Confirm WhatIf"},
	{Name: "Get-CsPersistentChatEndpoint", Verb: "endpoint get", Params: "Identity PersistentChatPoolFqdn Filter LdapFilter OU DomainController Credential ResultSize",
		Notes: map[string]string{"LdapFilter": "--filter", "OU": "none: an endpoint is an address of the pool, not an object of a directory", "Credential": "--credentials"}},
	{Name: "Remove-CsPersistentChatEndpoint", Verb: "endpoint rm", Params: "Identity Force Confirm WhatIf"},
	{Name: "New-CsPersistentChatConfiguration", Verb: "config new", Params: "Identity DefaultChatHistory MaxFileSizeKB ParticipantUpdateLimit RoomManagementUrl Force Confirm WhatIf InMemory", Notes: map[string]string{"Identity": scopeNote}},
	{Name: "Set-CsPersistentChatConfiguration", Verb: "config set", Params: "Identity DefaultChatHistory MaxFileSizeKB ParticipantUpdateLimit RoomManagementUrl Force Confirm WhatIf Instance", Notes: map[string]string{"Identity": scopeNote}},
	{Name: "Get-CsPersistentChatConfiguration", Verb: "config get", Params: "Identity Filter LocalStore", Notes: map[string]string{"Identity": scopeNote}},
	{Name: "Remove-CsPersistentChatConfiguration", Verb: "config rm", Params: "Identity Force Confirm WhatIf", Notes: map[string]string{"Identity": scopeNote}},
	{Name: "New-CsPersistentChatComplianceConfiguration", Verb: "compliance new", Note: archivingNote, Notes: map[string]string{"Identity": scopeNote},
		Params: "Identity AdapterName AdapterType AdapterOutputDirectory RunInterval OneChatRoomPerOutputFile AddChatRoomDetails AddUserDetails CreateFileAttachmentsManifest CustomConfiguration Force Confirm WhatIf InMemory"},
	{Name: "Set-CsPersistentChatComplianceConfiguration", Verb: "compliance set", Note: archivingNote, Notes: map[string]string{"Identity": scopeNote},
		Params: "Identity AdapterName AdapterType AdapterOutputDirectory RunInterval OneChatRoomPerOutputFile AddChatRoomDetails AddUserDetails CreateFileAttachmentsManifest CustomConfiguration Force Confirm WhatIf Instance"},
	{Name: "Get-CsPersistentChatComplianceConfiguration", Verb: "compliance get", Params: "Identity Filter LocalStore", Notes: map[string]string{"Identity": scopeNote}},
	{Name: "Remove-CsPersistentChatComplianceConfiguration", Verb: "compliance rm", Params: "Identity Force Confirm WhatIf", Notes: map[string]string{"Identity": scopeNote}},
	{Name: "New-CsPersistentChatPolicy", Verb: "policy new", Params: "Identity EnablePersistentChat Description Tenant Force Confirm WhatIf InMemory", Notes: map[string]string{"Identity": scopeNote + "; for users user:NAME, tag:NAME or NAME"}},
	{Name: "Set-CsPersistentChatPolicy", Verb: "policy set", Params: "Identity EnablePersistentChat Description Tenant Force Confirm WhatIf Instance", Notes: map[string]string{"Identity": scopeNote + "; for users user:NAME, tag:NAME or NAME"}},
	{Name: "Get-CsPersistentChatPolicy", Verb: "policy get", Params: "Identity Filter LocalStore Tenant", Notes: map[string]string{"Identity": scopeNote + "; for users user:NAME, tag:NAME or NAME"}},
	{Name: "Remove-CsPersistentChatPolicy", Verb: "policy rm", Params: "Identity Force Tenant Confirm WhatIf", Notes: map[string]string{"Identity": scopeNote + "; for users user:NAME, tag:NAME or NAME"}},
	{Name: "Grant-CsPersistentChatPolicy", Verb: "policy grant", Params: "Identity PolicyName DomainController PassThru Confirm WhatIf", Notes: map[string]string{"Identity": "the arguments: one or more users"}},
	{Name: "Get-CsPersistentChatState", Verb: "pool status", Params: "Identity Filter LocalStore", Notes: map[string]string{"Identity": "--server or --dir name the pool", "Filter": "none: there is one pool"},
		Note: "there is no separate standby database; if the leader fails, another node takes over"},
	{Name: "Set-CsPersistentChatState", Verb: "pool transfer", Params: "Identity Instance PoolState Force Confirm WhatIf", Notes: map[string]string{"Identity": "--server or --dir name the pool", "PoolState": "the argument: the node that becomes the leader"},
		Note: "the pool fails over automatically; use this command to change the leader before planned work"},
	{Name: "Set-CsPersistentChatActiveServer", Verb: "pool servers set", Params: "Identity ActiveServers Swap Force Confirm WhatIf", Notes: map[string]string{"Identity": "--server or --dir name the pool"}},
	{Name: "Export-CsPersistentChatData", Verb: "data export", Params: "DBInstance DBName FileName AsBytes Level Scope StartDate DisableExportedNodes Report",
		Notes: map[string]string{"DBInstance": "--server or --dir name the pool", "DBName": "none: a pool has one log", "AsBytes": "use - as FILE to write to standard output"}},
	{Name: "Import-CsPersistentChatData", Verb: "data import", Params: "DBInstance FileName ByteInput Report Confirm WhatIf",
		Notes: map[string]string{"DBInstance": "--server or --dir name the pool", "ByteInput": "use - as FILE to read from standard input", "Confirm": "none: the command asks no questions; check with --what-if first"}},
}

// kebab returns the option for a parameter: chat-content-exceeds-mb for ChatContentExceedsMB.
func kebab(param string) string {
	var b strings.Builder
	upper := func(i int) bool { return i >= 0 && i < len(param) && param[i] >= 'A' && param[i] <= 'Z' }
	for i := range len(param) {
		// A capital starts a word, except inside a group of capitals, like the B of MB.
		if upper(i) && i > 0 && (!upper(i-1) || i+1 < len(param) && !upper(i+1)) {
			b.WriteByte('-')
		}
		b.WriteByte(param[i])
	}
	return strings.ToLower(b.String())
}
