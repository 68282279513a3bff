package trace

import (
	"regexp"
	"strings"
	"sync"

	"parley/sipfront/xccos"
)

func set(words string) map[string]bool {
	all := map[string]bool{}
	for word := range strings.FieldsSeq(words) {
		all[word] = true
	}
	return all
}

var (
	// compound is the form of a name or value that consists of words, such as application/msrtc-fault+xml.
	compound = regexp.MustCompile(`^[A-Za-z0-9+][A-Za-z0-9+./:_'-]{0,119}$`)
	piece    = regexp.MustCompile(`[A-Za-z0-9]+`)
)

// known reports whether a value consists of protocol words and punctuation. Only where the grammar has a name or an
// enumerated value may it be asked: a user can write these words too.
func known(value string) bool {
	if !compound.MatchString(value) {
		return false
	}
	hasWord := false
	for _, word := range piece.FindAllString(strings.ToLower(value), -1) {
		switch {
		case vocabulary()[word]:
			hasWord = true
		case !versionNumbers[word]:
			return false
		}
	}
	return hasWord
}

// versionNumbers are the numbers in names such as gruu-10, SHA-256, and those of namespaces.
var versionNumbers = set(`0 1 2 3 4 5 8 10 16 64 256 512 01 02 03 04 05 06 07 08 09 11 12 1999 2001 2002 2003 2004 2005
	2006 2007 2008 2009 2010 2011 2012 2013`)

// vocabulary returns the protocol words in lower case. Those of XCCOS come from its codec.
var vocabulary = sync.OnceValue(func() map[string]bool {
	all := sipWords + mediaWords + documentWords + phraseWords + strings.Join(xccos.Words(), " ")
	return set(strings.ToLower(strings.Join(piece.FindAllString(all, -1), " ")))
})

// sipWords are in methods, headers, parameters and option tags.
const sipWords = `
ACK BENOTIFY BYE CANCEL INFO INVITE MESSAGE NEGOTIATE NOTIFY OPTIONS PRACK PUBLISH REFER REGISTER SERVICE SUBSCRIBE
UPDATE a b c d e f i k l m o p q r s t u v x SIP sips TCP TLS UDP WS WSS tel Accept Encoding Language Alert Allow Events
Authentication Authorization Call ID Compression Contact Content Disposition Length Transfer Type Conversation CSeq Date
EndPoints Error Event Expires From In Reply To Max Forwards MIME Version Min SE Organization Asserted Preferred Identity
Path Priority Privacy Proxy Authenticate Require RAck RSeq Reason Record Route Referred By Replaces Retry After Roster
Manager Server Session ETag If Match Subject Subscription State Supported Timestamp TriggeredInvite Unsupported User
Agent Via Warning WWW MMS IM Format ms diagnostics public client keep alive text logon data RemoteUser source subnet
piggyback edge trust received port cid opaque sender forking dialog set safe delayed early media first conf bypass
cluster failover survivable mode userservices notification role rs fe telemetry correlation application aor verified
asserted verification level tag epid branch rport maddr ttl lr transport gruu instance methods replace reg ob outbound
alias refresher UAC UAS hop end timeout yes no duration handling optional required render charset boundary start msgr
body component app locationprofile get groupchat chat phone ip Basic Bearer Digest NTLM Kerberos DSK realm nonce cnonce
nextnonce nc qop auth int algorithm MD5 SHA sess stale username uri response rspauth targetname gssapi crand cnum srand
snum sts userhash timer eventlist adhoclist categorylist histinfo 100rel norefersub tdialog com microsoft autoextend
msrtc rtc multiparty categories vnd roaming provisioning v2 contacts self ACL presence wpending winfo registration
summary ucs conference active pending terminated normal urgent emergency non LZ77 8K 64K gzip deflate identity true
false register action added refreshed
`

// mediaWords are in content types and session descriptions.
const mediaWords = `
plain html xhtml rtf enriched xml multipart alternative mixed related cpim sdp sipfrag image gif png jpeg ink isf octet
stream pidf xpidf rlmi SOAP iscomposing imdn category publish adrl fault setcontainermembers setsubscriber location
profile definition resource lists UTF us ascii binary base64 quoted printable 7bit 8bit audio video applicationsharing
null RTP AVP SAVP MSRP types wrapped setup connection new existing passive actpass sendrecv sendonly recvonly inactive
rtpmap fmtp ptime rtcp crypto candidate ice ufrag pwd label
`

// documentWords are in the XML of provisioning, contact lists, presence and instant messages.
const documentWords = `
http https schemas org w3 www xmlsoap XMLSchema xsi xsd xmlns lang urn ietf params ns winrtc parlano ma chan cat
filelink provisionGroupList provisionGroup provisioningGroupList provisioningGroup propertyEntryList property
persistentChatConfiguration ServerConfiguration meetingPolicy ucPolicy publicationGrammar userSetting
endpointConfiguration locationPolicy mediaConfiguration presencePolicyV2 privacyPublicationGrammar ucPhoneSettings
EnablePersistentChat DefaultPersistentChatPoolUri PersistentChatPoolUris PersistentChatWebManagerUriInt
PersistentChatWebManagerUriExt dlxEnabled ucPC2PCAVEncryption RequireEncryption ucPortRangeEnabled enableBWPolicyCheck
AllowIPAudio AllowIPVideo EnableAppDesktopSharing EnableDataCollaboration AllowAnonymousParticipants AllowRecording
AllowFileTransfer EnableP2PFileTransfer EnableP2PVideo AllowSimultaneousRinging AllowCallForwarding EnableCallPark
EnableCallTransfer EnableDelegation EnableMaliciousCallTrace EnableTeamCall disableFileTransfer DisableCalendarPresence
DisableFreeBusyInfo EnableServerConversationHistory PhotoUsage NoPhoto EnhancedEmergencyServicesEnabled LocationRequired
bypassEnabled EnablePrivacyMode AutoInitiateContacts PublishLocationDataDefault DisplayPublishedPhotoDefault
PersonalNoteHistoryDepth publicProviders None contactList contactDelta deltaNum prevDeltaNum group groups groupID
externalURI subscribed addedContact modifiedContact deletedContact addedGroup modifiedGroup deletedGroup setContact
deleteContact addGroup modifyGroup deleteGroup contactExtension Envelope ENV Header displayName email roamingData
roamingList roamingEx containers container management member members subscribers subscriber acknowledged delegates
setSubscribers sameEnterprise federated publicCloud everyone domain add delete publications publication categoryName
expireType static endpoint endpointId time publishTime batch batchSub unsubscribe list fullState context resubscribe
contactCard userProperties userInformation note device services calendarData legacyInterop otherOptions alerts routing
rccOptions workingHours dndState mwi linkedPICContacts roomSetting roomUpdate roomInvitation gcFilterSetting
availability activity token custom manual machineState userState aggregateState phoneState calendarState
endpointLocation timeZoneBias lastActive minAvailability maxAvailability startTime endTime capabilities
preferredEndpointId capture machineName timezone personal OOF lines line telephonyMode company title office delimiter
entity tuple status open closed person activities rpid cipid dm model away busy display parley Faultcode BadCall
WrongDelta details operation index curVersion KeyboardActivity idle contenttype refresh rich create remove on working
looking meeting appointment presentation performance steering other unknown vacation meal gifInk isfInk voice
contentPowerPoint msmsgsinvite
`

// phraseWords are in the reason phrases of responses.
const phraseWords = `
Acceptable Accepted Address Allowed Ambiguous Another Anywhere Archive Bad Bare Behind Being Blocking Brief Bytes
Character Conditional Conflict Conflicting Control Decline Detected Devices Differs Directory's Disabled Does Empty
Everywhere Exist Extension Failed for Forbidden Found Gateway Gone Head Headers Here Hops Implemented Incomplete
Internal Interval Is Joined Kept Large LF Long Longer Loop Malformed Many Method Missing More Moved Name Not of Offered
OK Only or Order Out over Party Password Permanently Progress Repeated Request Requests Ringing Room Scheme Sessions
Setting Settings Shorter Sign Small Subscriptions Such Temporarily Than the Third This Too Transaction Trying
Unauthorized Unavailable Work
ERROR_CONTENT_BLOCKED ERROR_CONTENT_WARNING_REPEAT_TO_CONFIRM
`
