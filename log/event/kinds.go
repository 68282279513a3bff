package event

import "fmt"

// Kind is the number of a kind of event. Numbers are stored: they never change and are never reused.
type Kind uint16

// The kinds. Gaps are for related kinds.
const (
	KindPoolFormed  Kind = 1
	KindNodeStarted Kind = 2
	KindNodeLost    Kind = 3

	KindJoined      Kind = 10
	KindParted      Kind = 11
	KindPosted      Kind = 12
	KindHistoryRead Kind = 13

	KindMessageSearched Kind = 14
	KindMessagesRemoved Kind = 15
	KindFileUploaded    Kind = 16
	KindFileDownloaded  Kind = 17
	KindInvited         Kind = 18
	KindInvitationsRead Kind = 19

	KindCategoryCreated Kind = 20
	KindCategoryChanged Kind = 21
	KindCategoryRemoved Kind = 22
	KindRoomCreated     Kind = 23
	KindRoomChanged     Kind = 24
	KindRoomRemoved     Kind = 25
	KindAddInCreated    Kind = 26
	KindAddInChanged    Kind = 27
	KindAddInRemoved    Kind = 28

	KindUserCreated Kind = 30
	KindUserChanged Kind = 31
	KindUserRemoved Kind = 32
	KindUserRenamed Kind = 39

	KindFormerAddressImported Kind = 48

	KindGroupCreated Kind = 33
	KindGroupChanged Kind = 34
	KindGroupRemoved Kind = 35
	KindUnitCreated  Kind = 36
	KindUnitChanged  Kind = 37
	KindUnitRemoved  Kind = 38

	KindSettingPublished Kind = 40
	KindSettingRemoved   Kind = 41

	KindAdminRead       Kind = 42
	KindTokenIssued     Kind = 43
	KindTokenRevoked    Kind = 44
	KindMessageImported Kind = 45
	KindAdminRefused    Kind = 46
	KindFilesRemoved    Kind = 47
	KindReasonGiven     Kind = 158
	KindMessagesShown   Kind = 159

	KindFeedClaimed  Kind = 50
	KindFeedCut      Kind = 51
	KindFeedReceipt  Kind = 52
	KindFeedSet      Kind = 53
	KindFeedRemoved  Kind = 54
	KindFeedPaused   Kind = 55
	KindFeedReleased Kind = 120
	KindFeedResumed  Kind = 56

	KindPolicySet            Kind = 60
	KindPolicyRemoved        Kind = 61
	KindPolicyGranted        Kind = 62
	KindConfigurationSet     Kind = 63
	KindConfigurationRemoved Kind = 64
	KindComplianceSet        Kind = 65
	KindComplianceRemoved    Kind = 66
	KindAdminChanged         Kind = 67
	KindEndpointSet          Kind = 68
	KindEndpointRemoved      Kind = 69
	KindActiveServersSet     Kind = 70
	KindPoolPlaced           Kind = 71

	KindHoldSet           Kind = 72
	KindHoldReleased      Kind = 73
	KindMessagesPurged    Kind = 74
	KindTextsErased       Kind = 75
	KindMessagesHidden    Kind = 170
	KindSigningKeyRotated Kind = 84
	KindPoolRecovered     Kind = 85
	KindFormatRaised      Kind = 86
	KindCommandKeySet     Kind = 87
	KindVotersChosen      Kind = 88

	KindSignedIn       Kind = 100
	KindSignedOut      Kind = 101
	KindSignInsRefused Kind = 102
	KindAccountBound   Kind = 103
	KindAccountUnbound Kind = 104

	KindFactorAdded   Kind = 205
	KindFactorRemoved Kind = 206
	KindFactorUsed    Kind = 207
	KindFactorRefused Kind = 208
	KindFactorsReset  Kind = 209
	KindFactorRuleSet Kind = 210

	KindPushSubscribed Kind = 211

	KindMarked             Kind = 130
	KindPreferencesSet     Kind = 148
	KindPasswordLinkIssued Kind = 153

	KindDirectorySet     Kind = 140
	KindDirectoryRemoved Kind = 141
	KindDirectorySynced  Kind = 142

	KindReacted Kind = 143
	KindPinned  Kind = 144

	KindApprovalsSet    Kind = 175
	KindApprovalAsked   Kind = 176
	KindApprovalGiven   Kind = 177
	KindApprovalDropped Kind = 178

	KindWallSet          Kind = 160
	KindWallRemoved      Kind = 161
	KindRoomsSided       Kind = 162
	KindCrossingAsked    Kind = 163
	KindCrossingApproved Kind = 164
	KindCrossingEnded    Kind = 165
)

// kinds has one row for each kind: its type and its name, and the first version that has it if that is not v0.1.
var kinds = map[Kind]row{
	KindPoolFormed:           of[PoolFormed]("pool_formed"),
	KindNodeStarted:          of[NodeStarted]("node_started"),
	KindNodeLost:             of[NodeLost]("node_lost"),
	KindJoined:               of[Joined]("joined"),
	KindParted:               of[Parted]("parted"),
	KindPosted:               of[Posted]("posted"),
	KindHistoryRead:          of[HistoryRead]("history_read"),
	KindCategoryCreated:      of[CategoryCreated]("category_created"),
	KindCategoryChanged:      of[CategoryChanged]("category_changed"),
	KindCategoryRemoved:      of[CategoryRemoved]("category_removed"),
	KindRoomCreated:          of[RoomCreated]("room_created"),
	KindRoomChanged:          of[RoomChanged]("room_changed"),
	KindRoomRemoved:          of[RoomRemoved]("room_removed"),
	KindUserCreated:          of[UserCreated]("user_created"),
	KindUserChanged:          of[UserChanged]("user_changed"),
	KindUserRemoved:          of[UserRemoved]("user_removed"),
	KindUserRenamed:          of[UserRenamed]("user_renamed").since("v0.3"),
	KindGroupCreated:         of[GroupCreated]("group_created"),
	KindGroupChanged:         of[GroupChanged]("group_changed"),
	KindGroupRemoved:         of[GroupRemoved]("group_removed"),
	KindUnitCreated:          of[UnitCreated]("unit_created"),
	KindUnitChanged:          of[UnitChanged]("unit_changed"),
	KindUnitRemoved:          of[UnitRemoved]("unit_removed"),
	KindSignedIn:             of[SignedIn]("signed_in").since("v0.3"),
	KindSignedOut:            of[SignedOut]("signed_out").since("v0.3"),
	KindSignInsRefused:       of[SignInsRefused]("sign_ins_refused").since("v0.3"),
	KindAccountBound:         of[AccountBound]("account_bound").since("v0.3"),
	KindAccountUnbound:       of[AccountUnbound]("account_unbound").since("v0.3"),
	KindReacted:              of[Reacted]("reacted").since("v0.3"),
	KindPinned:               of[Pinned]("pinned").since("v0.3"),
	KindMarked:               of[Marked]("marked").since("v0.3"),
	KindPreferencesSet:       of[PreferencesSet]("preferences_set").since("v0.3"),
	KindDirectorySet:         of[DirectorySet]("directory_set").since("v0.3"),
	KindDirectoryRemoved:     of[DirectoryRemoved]("directory_removed").since("v0.3"),
	KindDirectorySynced:      of[DirectorySynced]("directory_synced").since("v0.3"),
	KindSettingPublished:     of[SettingPublished]("setting_published"),
	KindSettingRemoved:       of[SettingRemoved]("setting_removed"),
	KindFeedClaimed:          of[FeedClaimed]("feed_claimed"),
	KindFeedCut:              of[FeedCut]("feed_cut"),
	KindFeedReceipt:          of[FeedReceipt]("feed_receipt"),
	KindFeedSet:              of[FeedSet]("feed_set"),
	KindFeedRemoved:          of[FeedRemoved]("feed_removed"),
	KindFeedPaused:           of[FeedPaused]("feed_paused"),
	KindFeedReleased:         of[FeedReleased]("feed_released").since("v0.3"),
	KindFeedResumed:          of[FeedResumed]("feed_resumed"),
	KindMessageSearched:      of[MessageSearched]("message_searched"),
	KindMessagesRemoved:      of[MessagesRemoved]("messages_removed"),
	KindFileUploaded:         of[FileUploaded]("file_uploaded").since("v0.2"),
	KindFileDownloaded:       of[FileDownloaded]("file_downloaded").since("v0.2"),
	KindFilesRemoved:         of[FilesRemoved]("files_removed").since("v0.2"),
	KindInvited:              of[Invited]("invited"),
	KindInvitationsRead:      of[InvitationsRead]("invitations_read"),
	KindAddInCreated:         of[AddInCreated]("add_in_created"),
	KindAddInChanged:         of[AddInChanged]("add_in_changed"),
	KindAddInRemoved:         of[AddInRemoved]("add_in_removed"),
	KindPolicySet:            of[PolicySet]("policy_set"),
	KindPolicyRemoved:        of[PolicyRemoved]("policy_removed"),
	KindPolicyGranted:        of[PolicyGranted]("policy_granted"),
	KindConfigurationSet:     of[ConfigurationSet]("configuration_set"),
	KindConfigurationRemoved: of[ConfigurationRemoved]("configuration_removed"),
	KindComplianceSet:        of[ComplianceSet]("compliance_set"),
	KindComplianceRemoved:    of[ComplianceRemoved]("compliance_removed"),
	KindAdminChanged:         of[AdminChanged]("admin_changed"),
	KindEndpointSet:          of[EndpointSet]("endpoint_set"),
	KindEndpointRemoved:      of[EndpointRemoved]("endpoint_removed"),
	KindActiveServersSet:     of[ActiveServersSet]("active_servers_set"),
	KindPoolPlaced:           of[PoolPlaced]("pool_placed"),
	KindHoldSet:              of[HoldSet]("hold_set"),
	KindHoldReleased:         of[HoldReleased]("hold_released"),
	KindMessagesPurged:       of[MessagesPurged]("messages_purged"),
	KindTextsErased:          of[TextsErased]("texts_erased").since("v0.3"),
	KindMessagesHidden:       of[MessagesHidden]("messages_hidden").since("v0.3"),
	KindWallSet:              of[WallSet]("wall_set").since("v0.3"),
	KindWallRemoved:          of[WallRemoved]("wall_removed").since("v0.3"),
	KindRoomsSided:           of[RoomsSided]("rooms_sided").since("v0.3"),
	KindCrossingAsked:        of[CrossingAsked]("crossing_asked").since("v0.3"),
	KindCrossingApproved:     of[CrossingApproved]("crossing_approved").since("v0.3"),
	KindCrossingEnded:        of[CrossingEnded]("crossing_ended").since("v0.3"),
	KindAdminRead:            of[AdminRead]("admin_read"),
	KindAdminRefused:         of[AdminRefused]("admin_refused").since("v0.2"),
	KindReasonGiven:          of[ReasonGiven]("reason_given").since("v0.3"),
	KindMessagesShown:        of[MessagesShown]("messages_shown").since("v0.3"),
	KindTokenIssued:          of[TokenIssued]("token_issued"),
	KindTokenRevoked:         of[TokenRevoked]("token_revoked"),
	KindMessageImported:      of[MessageImported]("message_imported"),
	KindSigningKeyRotated:    of[SigningKeyRotated]("signing_key_rotated"),
	KindPoolRecovered:        of[PoolRecovered]("pool_recovered").since("v0.2"),
	KindFormatRaised:         of[FormatRaised]("format_raised").since("v0.3"),
	KindCommandKeySet:        of[CommandKeySet]("command_key_set").since("v0.3"),
	KindVotersChosen:         of[VotersChosen]("voters_chosen").since("v0.3"),

	KindFactorAdded:   of[FactorAdded]("factor_added").since("v0.4"),
	KindFactorRemoved: of[FactorRemoved]("factor_removed").since("v0.4"),
	KindFactorUsed:    of[FactorUsed]("factor_used").since("v0.4"),
	KindFactorRefused: of[FactorRefused]("factor_refused").since("v0.4"),
	KindFactorsReset:  of[FactorsReset]("factors_reset").since("v0.4"),
	KindFactorRuleSet: of[FactorRuleSet]("factor_rule_set").since("v0.4"),

	KindPushSubscribed: of[PushSubscribed]("push_subscribed").since("v0.4"),

	KindApprovalsSet:    of[ApprovalsSet]("approvals_set").since("v0.3"),
	KindApprovalAsked:   of[ApprovalAsked]("approval_asked").since("v0.3"),
	KindApprovalGiven:   of[ApprovalGiven]("approval_given").since("v0.3"),
	KindApprovalDropped: of[ApprovalDropped]("approval_dropped").since("v0.3"),

	KindPasswordLinkIssued:    of[PasswordLinkIssued]("password_link_issued").since("v0.3"),
	KindFormerAddressImported: of[FormerAddressImported]("former_address_imported").since("v0.3"),
}

type row struct {
	name  string
	make  func() Event
	first string // version
}

func of[T any, P interface {
	*T
	Event
}](name string) row {
	return row{name: name, make: func() Event { return P(new(T)) }}
}

func (r row) since(version string) row {
	r.first = version
	return r
}

// String returns the name of the kind in lower snake case, as log dump prints it.
func (k Kind) String() string {
	if d, ok := kinds[k]; ok {
		return d.name
	}
	return fmt.Sprintf("kind_%d", uint16(k))
}

// New returns an empty event of a kind, nil if the kind is unknown.
func New(k Kind) Event {
	if d, ok := kinds[k]; ok {
		return d.make()
	}
	return nil
}

// ParseKind finds a kind by its name.
func ParseKind(name string) (Kind, bool) {
	for k, d := range kinds {
		if d.name == name {
			return k, true
		}
	}
	return 0, false
}
