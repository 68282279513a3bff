// Package roles defines what each kind of administrator may do, in one table that maps each action to the roles that
// may perform it. Both the rules for commands and the admin API use this table.
package roles

import (
	"fmt"
	"slices"
	"strings"
)

// Role is a kind of administrator.
type Role string

// The roles. An administrator may do everything. An auditor reads everything, including content, and changes nothing.
// An operator runs the pool and sees no content. A user administrator manages users, groups, and who may use persistent
// chat. A compliance officer reads what an auditor reads, and manages legal holds, information
// barriers, content policies and supervisions. A reviewer reads and decides only the review items assigned to them.
const (
	Administrator     Role = "administrator"
	Auditor           Role = "auditor"
	Operator          Role = "operator"
	UserAdministrator Role = "user-administrator"
	ComplianceOfficer Role = "compliance-officer"
	Reviewer          Role = "reviewer"
)

// all is in the order of the bits of a Set. New roles are added at the end.
var all = []Role{Administrator, Auditor, Operator, UserAdministrator, ComplianceOfficer, Reviewer}

// All returns every role.
func All() []Role { return slices.Clone(all) }

// Set is a set of roles, one bit each. It travels between nodes.
type Set uint32

// None is a set without a role that is not zero. Between nodes, zero stands for the pool itself.
const None Set = 1 << 31

// Of returns the set of these roles. The error names the first unknown one.
func Of(names ...string) (Set, error) {
	var s Set
	for _, n := range names {
		i := slices.Index(all, Role(n))
		if i < 0 {
			return 0, fmt.Errorf("there is no role %q; use %s", n, list(all))
		}
		s |= 1 << i
	}
	return s, nil
}

// Roles returns the roles of the set.
func (s Set) Roles() (out []Role) {
	for i, r := range all {
		if s&(1<<i) != 0 {
			out = append(out, r)
		}
	}
	return out
}

// Names returns the names of the roles of the set.
func (s Set) Names() (out []string) {
	for _, r := range s.Roles() {
		out = append(out, string(r))
	}
	return out
}

// Has reports whether the set has a role.
func (s Set) Has(r Role) bool {
	i := slices.Index(all, r)
	return i >= 0 && s&(1<<i) != 0
}

// Action is something that an administrator does, such as "room.create".
type Action string

// The actions.
const (
	PoolRead    Action = "pool.read"    // nodes, sessions, health
	PoolChange  Action = "pool.change"  // add, remove, promote, transfer, drain, recover; active servers, site
	PoolResume  Action = "pool.resume"  // end the pause of automatic deletion, and open a closed pool
	KeyRotate   Action = "key.rotate"   // the key that signs checkpoints, which auditors trust
	PoolItself  Action = "pool.itself"  // commands that only nodes give
	BackupRun   Action = "backup.run"   // create; a backup has all content, even who has reported a message
	BackupApply Action = "backup.apply" // restore
	DrillRun    Action = "drill.run"
	TestRun     Action = "test.run"  // the synthetic transaction
	SIPTrace    Action = "sip.trace" // the SIP messages of a user or an address, without texts and names

	RoomRead       Action = "room.read" // fields and roles, no messages
	RoomCreate     Action = "room.create"
	RoomChange     Action = "room.change"
	RoomRemove     Action = "room.remove"
	CategoryRead   Action = "category.read"
	CategoryChange Action = "category.change"
	AddInRead      Action = "addin.read"
	AddInChange    Action = "addin.change"
	EligibleRead   Action = "eligible.read"

	MessageRead   Action = "message.read"
	MessageRemove Action = "message.remove" // single messages, and a room up to a date
	MessageHide   Action = "message.hide"   // the message of a review item
	ActAsUser     Action = "user.act"       // join, post and read in the name of a user

	UserRead   Action = "user.read"
	UserChange Action = "user.change" // users, groups, organisational units, import

	DirectoryChange Action = "directory.change" // set and rm: whoever names the directory decides who signs in as whom

	PolicyRead          Action = "policy.read"
	PolicyChange        Action = "policy.change"
	PolicyGrant         Action = "policy.grant"
	ConfigurationRead   Action = "configuration.read"
	ConfigurationChange Action = "configuration.change"
	ComplianceRead      Action = "compliance.read"
	ComplianceChange    Action = "compliance.change"
	EndpointRead        Action = "endpoint.read"
	EndpointChange      Action = "endpoint.change"

	AdminRead   Action = "admin.read"
	AdminChange Action = "admin.change" // the roles of administrators
	OwnToken    Action = "token.own"    // issue, list and revoke the caller's own tokens

	ApprovalDecide Action = "approval.decide" // ask, approve, decline, withdraw; with the right to the change itself

	LogRead           Action = "log.read" // events and the state at any time, content included
	LogVerify         Action = "log.verify"
	FeedRead          Action = "feed.read"
	FeedChange        Action = "feed.change" // set and rm: this right is enough to send all messages anywhere
	FeedPause         Action = "feed.pause"  // pause and resume
	FeedProve         Action = "feed.prove"
	ProjectionRead    Action = "projection.read"
	ProjectionRebuild Action = "projection.rebuild"
	HoldRead          Action = "hold.read"
	HoldChange        Action = "hold.change"
	WallRead          Action = "wall.read"
	WallChange        Action = "wall.change" // walls, the sides of frozen rooms, and crossings
	DataExport        Action = "data.export"
	DataImport        Action = "data.import"

	SupervisionRead   Action = "supervision.read" // content policies, supervisions and their reports
	SupervisionChange Action = "supervision.change"
	Review            Action = "review.decide" // read and decide the items that are assigned to the caller
)

// granted lists the roles that may do an action, besides Administrator and ComplianceOfficer.
var granted = map[Action][]Role{
	PoolRead: {Auditor, Operator}, PoolChange: {Operator}, KeyRotate: nil, PoolItself: nil,
	BackupRun: nil, BackupApply: nil,
	DrillRun: {Operator}, TestRun: {Operator}, PoolResume: nil, SIPTrace: {Operator},

	RoomRead: {Auditor, UserAdministrator}, RoomCreate: nil, RoomChange: nil, RoomRemove: nil,
	CategoryRead: {Auditor, UserAdministrator}, CategoryChange: nil, AddInRead: {Auditor}, AddInChange: nil,
	EligibleRead: {Auditor, UserAdministrator},

	MessageRead: {Auditor}, MessageRemove: nil, MessageHide: nil, ActAsUser: nil,

	UserRead: {Auditor, UserAdministrator}, UserChange: {UserAdministrator}, DirectoryChange: nil,

	PolicyRead: {Auditor, UserAdministrator}, PolicyChange: nil, PolicyGrant: {UserAdministrator},
	ConfigurationRead: {Auditor, Operator}, ConfigurationChange: nil,
	ComplianceRead: {Auditor, Operator}, ComplianceChange: nil,
	EndpointRead: {Auditor, Operator}, EndpointChange: {Operator},

	AdminRead: {Auditor}, AdminChange: nil, ApprovalDecide: nil, OwnToken: {Reviewer},

	LogRead: {Auditor}, LogVerify: {Auditor, Operator}, FeedRead: {Auditor, Operator}, FeedChange: nil, FeedPause: {Operator},
	FeedProve: {Auditor}, ProjectionRead: {Auditor, Operator}, ProjectionRebuild: {Operator},
	HoldRead: {Auditor}, HoldChange: nil, DataExport: {Auditor}, DataImport: nil,
	WallRead: {Auditor}, WallChange: nil,

	SupervisionRead: {Auditor}, SupervisionChange: nil, Review: {Reviewer},
}

// ofOfficer reports whether a compliance officer may do an action.
func ofOfficer(a Action) bool {
	changes := a == HoldChange || a == WallChange || a == ApprovalDecide || a == SupervisionChange || a == Review
	return changes || a == MessageHide || a == OwnToken || slices.Contains(granted[a], Auditor)
}

// Actions returns every action, by name.
func Actions() (out []Action) {
	for a := range granted {
		out = append(out, a)
	}
	slices.Sort(out)
	return out
}

// Known reports whether an action is in the table.
func (a Action) Known() bool {
	_, ok := granted[a]
	return ok
}

// Erases reports whether an action can erase messages, at once or by a retention.
func Erases(a Action) bool { return a == MessageRemove || a == RoomRemove || a == CategoryChange }

// Explained reports whether an administrator can give a reason for an action: it erases, or may need an approval. Holds have
// reasons of their own.
func Explained(a Action) bool {
	return Erases(a) || slices.Contains([]Action{RoomChange, UserChange, DirectoryChange, AdminChange, ApprovalDecide,
		ConfigurationChange, ComplianceChange, FeedChange, WallChange, PoolResume, SupervisionChange}, a)
}

// For returns the roles that may do an action. Nobody may do an unknown action.
func For(a Action) []Role {
	more, ok := granted[a]
	if !ok || a == PoolItself || a == ActAsUser {
		return nil
	}
	allowed := append([]Role{Administrator}, more...)
	if ofOfficer(a) {
		allowed = append(allowed, ComplianceOfficer)
	}
	return allowed
}

// May reports whether somebody with these roles may do an action.
func (s Set) May(a Action) bool { return slices.ContainsFunc(For(a), s.Has) }

// words has what somebody does with an action, for texts after "may not".
var words = map[Action]string{
	PoolRead: "see the state of the pool", PoolChange: "change the pool and its nodes", KeyRotate: "replace the key that signs the log",
	PoolItself: "do this", BackupRun: "make backups", BackupApply: "restore backups",
	DrillRun: "run drills", TestRun: "test the pool with simulated users",
	PoolResume: "resume automatic deletion or open a closed pool", SIPTrace: "trace SIP messages",

	RoomRead: "see the settings of rooms", RoomCreate: "create rooms", RoomChange: "change rooms", RoomRemove: "remove rooms",
	CategoryRead: "see categories", CategoryChange: "create, change or remove categories",
	AddInRead: "see add-ins", AddInChange: "create, change or remove add-ins", EligibleRead: "see who can be added to rooms",

	MessageRead: "read messages", MessageRemove: "remove messages of others", ActAsUser: "join, post or read as a user",
	MessageHide: "hide messages of others",

	UserRead: "see users, groups and units", UserChange: "create, change or remove users, groups and units",
	DirectoryChange: "set or remove the directories that users come from",

	PolicyRead: "see policies", PolicyChange: "create, change or remove policies", PolicyGrant: "grant policies to users",
	ConfigurationRead: "see the limits of the pool", ConfigurationChange: "change the limits of the pool",
	ComplianceRead: "see compliance configurations", ComplianceChange: "change compliance configurations",
	EndpointRead: "see the additional addresses of the pool", EndpointChange: "change the additional addresses of the pool",

	AdminRead: "see administrators and their tokens", AdminChange: "change administrators and their tokens",
	ApprovalDecide: "ask for, approve or decline requests", OwnToken: "manage their own tokens",

	LogRead: "read the log", LogVerify: "verify the log",
	FeedRead: "see archive feeds", FeedChange: "create, change or remove archive feeds",
	FeedPause: "pause or resume archive feeds",
	FeedProve: "export proofs of the log and of feeds", ProjectionRead: "see projections", ProjectionRebuild: "rebuild projections",
	HoldRead: "see legal holds", HoldChange: "set or release legal holds", DataExport: "export data", DataImport: "import data",
	WallRead:   "see information barriers and crossings",
	WallChange: "change information barriers, or apply for or approve crossings",

	SupervisionRead: "see content policies and supervisions", Review: "review messages",
	SupervisionChange: "set or remove content policies and supervisions",
}

// Denial says what somebody may not do, and who can, in one line for people.
func Denial(who string, a Action) string {
	return fmt.Sprintf("%s may not %s: %s", who, words[a], Needs(a))
}

// Needs says who may do an action, in a few words for people.
func Needs(a Action) string {
	switch a {
	case PoolItself:
		return "only nodes of the pool can"
	case ActAsUser:
		return "only users of the pool can"
	}
	return "this needs " + Required(a)
}

// Required names the role that an administrator needs for an action.
func Required(a Action) string { return "the role " + list(For(a)) }

// list joins roles with commas and an "or".
func list(roles []Role) string {
	var b strings.Builder
	for i, r := range roles {
		switch {
		case i == 0:
		case i == len(roles)-1:
			b.WriteString(" or ")
		default:
			b.WriteString(", ")
		}
		b.WriteString(string(r))
	}
	return b.String()
}
