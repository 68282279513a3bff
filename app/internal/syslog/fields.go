package syslog

import (
	"reflect"
	"regexp"
	"strings"

	"parley/log/event"
)

// isSecurityEvent reports whether a SIEM gets an event. It gets all kinds but those of ordinary chat and of the
// pool's own bookkeeping, so a new kind is sent. Its fields are not, until sentFields lists them.
func isSecurityEvent(e event.Event) bool {
	switch v := e.(type) {
	case *event.Joined, *event.Parted, *event.Posted, *event.MessageImported, *event.Reacted, *event.Pinned,
		*event.HistoryRead, *event.MessageSearched, *event.FileUploaded, *event.FileDownloaded, *event.Invited,
		*event.InvitationsRead, *event.Marked, *event.PreferencesSet, *event.SettingPublished, *event.SettingRemoved,
		*event.FeedClaimed, *event.FeedCut, *event.FeedReceipt, *event.CommandKeySet, *event.PushSubscribed:
		return false
	case *event.RoomCreated:
		return v.Info.Direct == 0 // who talks to whom is ordinary chat
	}
	return true
}

// sentFields lists the fields that a record has, by the name of their Go type. Every other field stays out. List only
// identifiers, numbers, fixed words, and the names that administrators give to their objects. Never list what can
// quote a message (reasons, purposes, descriptions, queries), what users write (names and topics of rooms, names of
// files), or a secret or its hash.
var sentFields = map[string]string{
	// Sign-ins
	"SignedIn":           "SignIn Door Scheme ForRoom Expires Address",
	"SignedOut":          "User SignIn Reason",
	"SignInsRefused":     "Count First Last Attempts",
	"Attempts":           "User Door Cause Address Count",
	"AccountBound":       "User",
	"AccountUnbound":     "User",
	"PasswordLinkIssued": "User Expires",
	"FactorAdded":        "Factor Type",
	"FactorRemoved":      "Factor Type",
	"FactorUsed":         "SignIn Factor Type",
	"FactorRefused":      "Door Cause Address",
	"FactorsReset":       "User",
	"FactorRuleSet":      "Required",

	// Privileged reads and refusals
	"AdminRead": "What OnlyRoom Listed Disclosed",
	"Disclosure": "Route Messages Files Details SearchWords Rooms First Last Since Until MessageID File People " +
		"Conversations",
	"Tenure":        "Address From To",
	"MessagesShown": "Shown",
	"Hit":           "Room MessageID",
	"AdminRefused":  "What Rule",

	// Administrators and approvals
	"AdminChanged":    "Admin Roles",
	"TokenIssued":     "Token Admin Expires",
	"TokenRevoked":    "Token",
	"ApprovalsSet":    "On",
	"ApprovalAsked":   "Expires Right",
	"ApprovalGiven":   "Approval Applicant Vouched",
	"ApprovalDropped": "Approval Applicant",

	// People
	"UserCreated":           "User Info",
	"UserChanged":           "User Info",
	"UserRenamed":           "User To",
	"UserRemoved":           "User",
	"UserInfo":              "Enabled Unit",
	"FormerAddressImported": "User Until",
	"GroupCreated":          "Group Info Members",
	"GroupChanged":          "Group Info Added Removed",
	"GroupRemoved":          "Group Name",
	"GroupInfo":             "Name Unit",
	"UnitCreated":           "Unit Info",
	"UnitChanged":           "Unit Info",
	"UnitRemoved":           "Unit Name",
	"UnitInfo":              "Name Parent",
	"DirectorySet":          "Directory",
	"DirectoryRemoved":      "Directory",
	"DirectorySynced":       "Directory Confirmed",

	// Rooms and categories
	"RoomCreated":     "Info Access",
	"RoomChanged":     "Info Access",
	"RoomInfo":        "Category Type Privacy Disabled",
	"Access":          "Principal Role",
	"CategoryCreated": "Category Info",
	"CategoryChanged": "Category Info",
	"CategoryRemoved": "Category",
	"CategoryInfo": "Name Allowed Denied Creators ChatHistory RetentionDays KeepDays ArchiveFeeds ArchiveLag " +
		"NoCorrections Direct",
	"AddInCreated": "AddIn",
	"AddInChanged": "AddIn",
	"AddInRemoved": "AddIn",

	// Keeping and erasing
	"HoldSet":         "Hold Info",
	"HoldReleased":    "Hold",
	"HoldInfo":        "Rooms Categories Authors From To WithConversations Conversations",
	"MessagesRemoved": "Messages Until Replaced",
	"MessagesHidden":  "Messages",
	"MessagesPurged":  "First Last Until Days",
	"MessageRef":      "MessageID",
	"Posting":         "MessageRef",
	"TextsErased":     "Events",
	"FilesRemoved":    "Files",
	"FileRef":         "File",

	// Feeds
	"FeedSet":           "Feed Info From",
	"FeedInfo":          "Adapter Options Rooms Categories Kinds",
	"FeedOption":        "Name", // a value can be a secret
	"FeedRemoved":       "Feed",
	"FeedPaused":        "Feed",
	"FeedResumed":       "Feed",
	"FeedReleased":      "Feed Mails",
	"ComplianceSet":     "Scope",
	"ComplianceRemoved": "Scope",

	// Information barriers
	"WallSet":          "Wall Info",
	"WallInfo":         "Name A B Exempt",
	"WallRemoved":      "Wall Name",
	"RoomsSided":       "Claims Chosen",
	"Claim":            "Wall Side Rooms",
	"CrossingAsked":    "User Walls Until",
	"CrossingApproved": "User GivesRole",
	"CrossingEnded":    "User Expired",

	// The pool
	"PolicySet":            "Scope Info",
	"PolicyInfo":           "Enabled",
	"PolicyRemoved":        "Scope",
	"PolicyGranted":        "Users Scope",
	"ConfigurationSet":     "Scope",
	"ConfigurationRemoved": "Scope",
	"EndpointSet":          "Address",
	"EndpointRemoved":      "Address",
	"ActiveServersSet":     "Nodes",
	"VotersChosen":         "Nodes",
	"NodeStarted":          "Version",
	"FormatRaised":         "Format",
	"PoolRecovered":        "Kept Lost Missing",
	"SigningKeyRotated":    "RevokedFrom",
}

// details returns the fields of an event that a SIEM gets, with at most maxEntries in each list, and the number of
// entries that it has omitted.
func details(e event.Event, maxEntries int) (fields map[string]any, omitted int) {
	c := copier{maxEntries: maxEntries}
	fields = c.object(reflect.ValueOf(e).Elem())
	switch v := e.(type) {
	case *event.UserCreated:
		fields["password_set"] = !reflect.ValueOf(v.Secret).IsZero()
	case *event.UserChanged:
		fields["password_set"] = !reflect.ValueOf(v.Secret).IsZero()
	case *event.ApprovalDropped:
		fields["outcome"] = firstWord.FindString(v.Outcome) // what follows can name rooms
	}
	return fields, c.omitted
}

var firstWord = regexp.MustCompile(`^[a-z]*`)

// copier copies the fields in sentFields to values for JSON.
type copier struct {
	maxEntries int
	omitted    int
}

// object omits empty texts, lists and times. It keeps false and 0.
func (c *copier) object(from reflect.Value) map[string]any {
	out := map[string]any{}
	for name := range strings.FieldsSeq(sentFields[from.Type().Name()]) {
		field := from.FieldByName(name)
		if isEmpty(field) {
			continue
		}
		out[snakeCase(name)] = c.value(field)
	}
	return out
}

func isEmpty(field reflect.Value) bool {
	switch field.Kind() {
	case reflect.String, reflect.Slice:
		return field.Len() == 0
	case reflect.Struct, reflect.Pointer:
		return field.IsZero()
	default:
		return field.Type() == reflect.TypeFor[event.Time]() && field.IsZero()
	}
}

func (c *copier) value(from reflect.Value) any {
	from = reflect.Indirect(from)
	if at, ok := from.Interface().(event.Time); ok {
		return at.String()
	}
	switch from.Kind() {
	case reflect.Struct:
		return c.object(from)
	case reflect.Slice:
		list := make([]any, min(from.Len(), c.maxEntries))
		for i := range list {
			list[i] = c.value(from.Index(i))
		}
		c.omitted += from.Len() - len(list)
		return list
	default:
		return from.Interface()
	}
}

var wordBoundary = regexp.MustCompile(`([a-z])([A-Z])`)

// snakeCase turns MessageID into message_id.
func snakeCase(name string) string {
	return strings.ToLower(wordBoundary.ReplaceAllString(name, "${1}_${2}"))
}
