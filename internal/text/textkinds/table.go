package textkinds

import "parley/log/event"

// table has the kinds in the order of their declarations.
var table []*Kind

// fieldsByEvent has the declared fields of each kind of event.
var fieldsByEvent = map[event.Kind][]field{}

// The usual values of Kind.Stays.
const (
	ofOrganisation = "they are records of the organisation"
	notErasable    = "they are in a part of the audit log that cannot be erased"
	ofReport       = "if there are any, erasing them would show in the audit log whom a report involves"
)

func isBlocked(e event.Event) bool { return !event.FollowsItsText(e) }

func isByReporter(e event.Event) bool {
	noted, ok := e.(*event.ReportNoted)
	return !ok || noted.ByReporter
}

// The kinds of text. A new kind also needs a planter in TestEveryKindOfText.
var (
	Messages = declare(Kind{
		Name:   "messages",
		Fields: Fields{event.KindPosted: "Text RTF Title", event.KindMessageImported: "Text RTF Title"},
		Owner:  Author, SeenBy: RoomReaders, Searched: AsMessage, InCulled: true,
		Held: true, Erased: WithMessage | ByRetention | WithRoom | WithPerson,
	})
	FileNames = declare(Kind{
		Name:   "file names and links",
		Fields: Fields{event.KindPosted: "Links.Name Links.URI", event.KindMessageImported: "Links.Name Links.URI"},
		Owner:  Author, SeenBy: RoomReaders, Searched: AsMessage, InCulled: true,
		Held: true, Erased: WithMessage | ByRetention | WithRoom | WithPerson,
	})
	FileExtensions = declare(Kind{
		Name:   "file extensions",
		Fields: Fields{event.KindFileUploaded: "Extension", event.KindFileDownloaded: "Extension"},
		Owner:  Author, SeenBy: RoomReaders, Searched: NotSearched, InCulled: true,
		Erased: Never, Stays: "proofs identify a file by its hash and extension",
	})
	FileContents = declare(Kind{
		Name:   "texts read from files",
		Fields: Fields{event.KindFileRead: "Text"},
		Owner:  Author, SeenBy: RoomReaders, Searched: AsMessage, Exported: NotExported,
		Held: true, Erased: WithMessage | ByRetention | WithRoom | WithPerson,
	})
	Reactions = declare(Kind{
		Name:   "reactions",
		Fields: Fields{event.KindReacted: "Emoji", event.KindMessageImported: "Reactions.Emoji"},
		Owner:  Author, SeenBy: RoomReaders, Searched: NotSearched, InCulled: true,
		Held: true, Erased: WithMessage | ByRetention | WithRoom | WithPerson,
	})
	Replacements = declare(Kind{
		Name:   "replacement texts",
		Fields: Fields{event.KindMessagesRemoved: "Text"},
		Owner:  Organisation, SeenBy: RoomReaders, Searched: AsMessage, InCulled: true,
		Held: true, Erased: WithMessage | ByRetention | WithRoom, Stays: ofOrganisation,
	})
	RoomNames = declare(Kind{
		Name: "room names",
		Fields: Fields{
			event.KindRoomCreated: "Info.Name", event.KindRoomChanged: "Info.Name", event.KindRoomRemoved: "Name",
		},
		Owner: Author, SeenBy: RoomReaders, Searched: AsOtherText, InCulled: true,
		Erased: Never, Stays: "archives and proofs identify rooms by them",
	})
	Topics = declare(Kind{
		Name: "topics and room descriptions",
		Fields: Fields{
			event.KindRoomCreated: "Info.Topic Info.Description",
			event.KindRoomChanged: "Info.Topic Info.Description",
		},
		Owner: Author, SeenBy: RoomReaders, Searched: AsOtherText,
		Held: true, Erased: WithRoom | WithPerson,
	})
	Profiles = declare(Kind{
		Name:   "profiles",
		Fields: Fields{event.KindProfileSet: "Title Status"},
		Owner:  Author, SeenBy: Colleagues, Searched: AsOtherText,
		Held: true, Erased: WithPerson, Command: "user clear-profile",
	})
	Identities = declare(Kind{
		Name: "names and addresses of people",
		Fields: Fields{
			event.KindUserCreated: "Info", event.KindUserChanged: "Info", event.KindUserRenamed: "Info",
			event.KindFormerAddressImported: "DisplayName", event.KindMessageImported: "AuthorName",
		},
		Owner: Account, SeenBy: Colleagues, Searched: NotSearched, InCulled: true,
		Erased: Never, Stays: "information barriers and proofs identify people by them",
	})
	SearchWords = declare(Kind{
		Name:   "search words",
		Fields: Fields{event.KindMessageSearched: "Query.Text", event.KindMessagesRemoved: "Query.Text"},
		Owner:  Author, SeenBy: Auditors, Searched: NotSearched,
		Held: true, Erased: WithMessage | WithRoom | WithPerson, Command: "message erase-search",
	})
	NotificationWords = declare(Kind{
		Name:   "notification words",
		Fields: Fields{event.KindPreferencesSet: "Words"},
		Owner:  Author, SeenBy: OwnerOnly, Searched: NotSearched,
		Held: true, Erased: WithPerson,
	})
	Sidebars = declare(Kind{
		Name:   "topic feeds and sections",
		Fields: Fields{event.KindSidebarSet: "TopicFeeds Sections"},
		Owner:  Author, SeenBy: OwnerOnly, Searched: NotSearched,
		Held: true, Erased: WithPerson,
	})
	Contacts = declare(Kind{
		Name:   "contact lists",
		Fields: Fields{event.KindContactsChanged: "Change"},
		Owner:  Author, SeenBy: OwnerOnly, Searched: NotSearched,
		Erased: Never, Stays: notErasable,
	})
	DeviceNames = declare(Kind{
		Name:   "names of devices and second factors",
		Fields: Fields{event.KindDevicePasswordIssued: "Name", event.KindFactorAdded: "Name"},
		Owner:  Author, SeenBy: Administrators, Searched: NotSearched,
		Erased: Never, Stays: notErasable,
	})
	ClientSettings = declare(Kind{
		Name:   "settings of SIP clients",
		Fields: Fields{event.KindSettingPublished: "Setting.Content"},
		Owner:  Author, SeenBy: OwnerOnly, Searched: NotSearched,
		Erased: Never, Stays: notErasable,
	})
	BlockedTexts = declare(Kind{
		Name:   "blocked texts",
		Fields: Fields{event.KindContentMatched: "Text"},
		Owner:  Author, SeenBy: Supervisors, Searched: AsOtherText,
		When: isBlocked,
		Held: true, Erased: WithMessage | ByRetention | WithRoom | WithPerson,
	})
	FlaggedCopies = declare(Kind{
		Name:   "copies of flagged texts other than messages",
		Fields: Fields{event.KindContentMatched: "Text"},
		Owner:  Author, SeenBy: Supervisors, Searched: NotSearched,
		When: event.FollowsItsText,
		Held: true, Erased: WithMessage | ByRetention | WithRoom | WithPerson,
	})
	Matches = declare(Kind{
		Name:   "policy matches",
		Fields: Fields{event.KindContentMatched: "Matches"},
		Owner:  Author, SeenBy: Supervisors, Searched: NotSearched,
		Held: true, Erased: WithMessage | ByRetention | WithRoom | WithPerson,
	})
	Policies = declare(Kind{
		Name:   "content policies",
		Fields: Fields{event.KindContentPolicySet: "Policy Info", event.KindContentPolicyRemoved: "Policy"},
		Owner:  Organisation, SeenBy: Auditors, Searched: NotSearched,
		Erased: Never, Stays: ofOrganisation,
	})
	Notes = declare(Kind{
		Name:   "review notes",
		Fields: Fields{event.KindMessageReviewed: "Note"},
		Owner:  Organisation, SeenBy: Supervisors, Searched: NotSearched,
		Held: true, Erased: WithMessage | WithRoom | WithPerson,
	})
	Reports = declare(Kind{
		Name:   "reporters' notes",
		Fields: Fields{event.KindMessageReported: "Report.Note", event.KindReportNoted: "Note"},
		When:   isByReporter,
		Owner:  Author, SeenBy: UninvolvedOfficers, Searched: NotSearched, Exported: NotExported,
		Held: true, Erased: WithMessage | WithRoom, Stays: ofReport,
	})
	ReportNotes = declare(Kind{
		Name:   "officers' notes on reports",
		Fields: Fields{event.KindReportNoted: "Note"},
		When:   func(e event.Event) bool { return !isByReporter(e) },
		Owner:  Organisation, SeenBy: UninvolvedOfficers, Searched: NotSearched, Exported: NotExported,
		Held: true, Erased: WithMessage | WithRoom, Stays: ofReport,
	})
	AdminQueries = declare(Kind{
		Name: "administrators' queries and purposes",
		Fields: Fields{
			event.KindAdminRead:    "Filter Purpose Disclosed.Words Disclosed.Name",
			event.KindAdminRefused: "Request Reason",
		},
		Owner: Organisation, SeenBy: Auditors, Searched: NotSearched,
		Held: true, Erased: WithMessage | WithRoom, Command: "message erase-search", Stays: ofOrganisation,
	})
	HoldTerms = declare(Kind{
		Name:   "terms of legal holds, and reasons of their marks",
		Fields: Fields{event.KindHoldTermsSet: "Terms", event.KindHoldMarksSet: "Reason"},
		Owner:  Organisation, SeenBy: Auditors, Searched: NotSearched, Exported: WithMatches,
		Held: true, Erased: WithMessage | WithRoom, Command: "message erase-search", Stays: ofOrganisation,
	})
	Reasons = declare(Kind{
		Name: "reasons, approval requests and legal holds",
		Fields: Fields{
			event.KindReasonGiven: "Reason", event.KindHoldSet: "Hold Info.Reason",
			event.KindHoldReleased: "Hold Reason", event.KindHoldResolved: "Hold",
			event.KindHoldTermsSet: "Hold", event.KindHoldMarksSet: "Hold", event.KindHoldExported: "Hold",
			event.KindApprovalAsked: "What Reason Reach", event.KindApprovalGiven: "What Reason",
			event.KindApprovalDropped: "What",
		},
		Owner: Organisation, SeenBy: Auditors, Searched: NotSearched,
		Erased: Never, Stays: ofOrganisation,
	})
	Configuration = declare(Kind{
		Name: "other names, descriptions and settings",
		Fields: Fields{
			event.KindCategoryCreated: "Info", event.KindCategoryChanged: "Info", event.KindAddInCreated: "Info",
			event.KindAddInChanged: "Info", event.KindGroupCreated: "Info", event.KindGroupChanged: "Info",
			event.KindUnitCreated: "Info", event.KindUnitChanged: "Info", event.KindPolicySet: "Info",
			event.KindConfigurationSet: "Info", event.KindComplianceSet: "Info", event.KindWallSet: "Info",
			event.KindAddInRemoved: "Name", event.KindGroupRemoved: "Name", event.KindUnitRemoved: "Name",
			event.KindWallRemoved: "Name", event.KindSupervisionSet: "Name", event.KindSupervisionRemoved: "Name",
			event.KindTokenIssued: "Description", event.KindFeedSet: "Feed Info",
			event.KindFeedPaused: "Feed Reason", event.KindFeedReleased: "Feed Reason",
			event.KindEndpointSet: "DisplayName", event.KindPoolPlaced: "Site",
			event.KindPoolFormed: "Domain PoolURI", event.KindSigningKeyRotated: "Reason",
			event.KindPoolRecovered: "Reason", event.KindCrossingAsked: "Reason",
			event.KindDirectorySet: "Directory Info", event.KindNodeSettingsChanged: "Changes",
			event.KindGroupsClaimSeen: "Form", event.KindMonitoringNoticeSet: "Text",
		},
		Owner: Organisation, SeenBy: Administrators, Searched: NotSearched,
		Erased: Never, Stays: ofOrganisation,
	})
)
