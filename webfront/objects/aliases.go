// Package objects defines the JSON form of a pool's objects (rooms, categories, add-ins, accounts, groups,
// organisational units, policies, configurations, addresses), finds objects by name, and turns changes into commands.
// Package webfront/admin implements the HTTP side.
//
// The code is in internal/objects. This package keeps the names for programs outside the module.
package objects

import (
	"iter"
	"time"

	"parley/internal/access/apart"
	"parley/internal/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
	"parley/projections/chat/holds"
	"parley/projections/chat/policy"
	"parley/projections/chat/registry"
)

// AddIn is an add-in in the API.
type AddIn = objects.AddIn

// AddInChange is the body of POST and PATCH. Missing fields stay as they are.
type AddInChange = objects.AddInChange

// AddIns is a type of object.
func AddIns() *Resource[registry.AddIn, AddIn, AddInChange, *AddInChange] {
	return objects.AddIns()
}

// NamesGroup reports whether a name in a list of authors means a group: group:NAME, or group:ID.
func NamesGroup(name string) bool { return objects.NamesGroup(name) }

// AuthorsAndGroups is Authors for a list that may also name groups. A group that is named by its id need not exist.
func AuthorsAndGroups(s *chat.State, names []string) ([]event.Principal, error) {
	return objects.AuthorsAndGroups(s, names)
}

// Category is a category in the API.
type Category = objects.Category

// CategoryChange is the body of POST and PATCH. Missing fields stay as they are, or get Microsoft's defaults: nobody
// allowed, no invitations, no files, with history and corrections.
type CategoryChange = objects.CategoryChange

// Categories is a type of object.
func Categories() *Resource[chat.Category, Category, CategoryChange, *CategoryChange] {
	return objects.Categories()
}

// FindCategory finds a category by GUID or name. It also accepts Microsoft's form POOL\NAME.
func FindCategory(s *chat.State, identity string) (chat.Category, error) {
	return objects.FindCategory(s, identity)
}

// Group is a group in the API.
type Group = objects.Group

// GroupChange is the body of POST and PATCH. Missing fields stay as they are.
type GroupChange = objects.GroupChange

// Groups is a type of object.
func Groups() *Resource[directory.Group, Group, GroupChange, *GroupChange] {
	return objects.Groups()
}

// Unit is an organisational unit in the API.
type Unit = objects.Unit

// UnitChange is the body of POST and PATCH. Missing fields stay as they are.
type UnitChange = objects.UnitChange

// Units is a type of object.
func Units() *Resource[directory.Unit, Unit, UnitChange, *UnitChange] { return objects.Units() }

// Hold is a legal hold.
type Hold = objects.Hold

// HeldGroup is a group that a legal hold names.
type HeldGroup = objects.HeldGroup

// HoldChange is the body of PUT /holds/{hold}. Missing fields stay as they are; in a new hold they do not restrict it.
type HoldChange = objects.HoldChange

// ShowHold converts a hold for the API.
func ShowHold(h holds.Hold) Hold { return objects.ShowHold(h) }

// ShowHoldIn is ShowHold with the addresses that the custodians have in a state, and with the hold's groups.
func ShowHoldIn(s *chat.State, h holds.Hold) Hold { return objects.ShowHoldIn(s, h) }

// HoldCommand applies a change to the definition of a hold, and returns the command.
func HoldCommand(s *chat.State, name string, c *HoldChange) (*chat.SetHold, error) {
	return objects.HoldCommand(s, name, c)
}

// ParseTime reads a time in a request; "" is 0.
func ParseTime(name, text string) (event.Time, error) { return objects.ParseTime(name, text) }

// PurgeCategory is the body of POST /categories/{category}/purge.
type PurgeCategory = objects.PurgeCategory

// Purged is the answer to POST /categories/{category}/purge.
type Purged = objects.Purged

// NodeKeys has the keys of a node.
type NodeKeys = objects.NodeKeys

// The states of a key.
const (
	KeySigns    = objects.KeySigns
	KeyReady    = objects.KeyReady // on a node, and never used
	KeyReplaced = objects.KeyReplaced
	KeyRevoked  = objects.KeyRevoked
)

// Key is a key of the pool, a line of `pool key list --json`.
type Key = objects.Key

// SigningKeys returns the keys of a pool in the order of their use. all has the keys of each node.
func SigningKeys(s *chat.State, all []NodeKeys) []Key { return objects.SigningKeys(s, all) }

// KeyHash returns the short hash in a public key.
func KeyHash(public string) string { return objects.KeyHash(public) }

// Env has what some objects need in addition to the state.
type Env = objects.Env

// Param is a query parameter.
type Param = objects.Param

// Seen is the field of each change with the revision that the caller has seen.
type Seen = objects.Seen

// Changer is implemented by the bodies of changes.
type Changer[C any] = objects.Changer[C]

// Resource is a type of object with the routes /path and /path/{key}: how to find, show, create, change and remove one.
// V is the object in the state, J the object in JSON, C the body of a change. Functions that are nil are not supported.
type Resource[V, J, C any, P Changer[C]] = objects.Resource[V, J, C, P]

// Set sets *to if the change has a value.
func Set[T any](to, from *T) { objects.Set[T](to, from) }

// SetLower is Set for values in lower case.
func SetLower[T ~string](to *T, from *string) { objects.SetLower[T](to, from) }

// Glob matches text against a pattern with * and ?, ignoring case. An empty pattern matches everything.
func Glob(pattern, text string) bool { return objects.Glob(pattern, text) }

// HasWords reports whether text has all words of a filter, ignoring case.
func HasWords(filter, text string) bool { return objects.HasWords(filter, text) }

// SetPlaces replaces lists of rooms and categories by those of a request. A missing list stays as it is.
func SetPlaces(
	s *chat.State, rooms *[]event.RoomID, roomNames *[]string, categories *[]event.CategoryID, categoryNames *[]string,
) error {
	return objects.SetPlaces(s, rooms, roomNames, categories, categoryNames)
}

// ScopeOf reads the scope in an identity.
func ScopeOf(identity string) (event.Scope, error) { return objects.ScopeOf(identity) }

// Policy is a policy in the API.
type Policy = objects.Policy

// PolicyChange is the body of POST and PATCH. Missing fields stay as they are, or get Microsoft's default: not
// enabled. The first PATCH of the global policy allows chat unless it says otherwise.
type PolicyChange = objects.PolicyChange

// Policies is a type of object.
func Policies() *Resource[policy.Policy, Policy, PolicyChange, *PolicyChange] {
	return objects.Policies()
}

// Configuration is a configuration in the API.
type Configuration = objects.Configuration

// ConfigurationChange is the body of POST and PATCH. Missing fields stay as they are, or get the default.
type ConfigurationChange = objects.ConfigurationChange

// Configurations is a type of object.
func Configurations() *Resource[policy.Configuration, Configuration, ConfigurationChange, *ConfigurationChange] {
	return objects.Configurations()
}

// Compliance is a compliance configuration in the API.
type Compliance = objects.Compliance

// ComplianceChange is the body of POST and PATCH. Missing fields stay as they are, or get the default.
type ComplianceChange = objects.ComplianceChange

// Compliances is a type of object.
func Compliances() *Resource[policy.Compliance, Compliance, ComplianceChange, *ComplianceChange] {
	return objects.Compliances()
}

// ParseSpan reads the duration of a parameter in the form of Go or of Microsoft's cmdlets.
func ParseSpan(name, s string) (time.Duration, error) { return objects.ParseSpan(name, s) }

// Endpoint is an additional SIP address of the pool.
type Endpoint = objects.Endpoint

// EndpointChange is the body of POST.
type EndpointChange = objects.EndpointChange

// Endpoints is a type of object.
func Endpoints() *Resource[Endpoint, Endpoint, EndpointChange, *EndpointChange] {
	return objects.Endpoints()
}

// ListChange changes a list like Microsoft's list parameters: Set replaces it, Add and Remove change it.
//
// A list of principals accepts SIP addresses, names of users of the pool's domain and of groups, "group:NAME",
// "group:GUID", "ou:GUID", distinguished names of units and groups, "domain:NAME" for all users of a domain, and "*"
// for everyone.
type ListChange = objects.ListChange

// ApplyTo returns the changed list, sorted and without duplicates. read converts the entries.
func ApplyTo[T ~string](c *ListChange, old []T, read func(string) (T, error)) ([]T, error) {
	return objects.ApplyTo[T](c, old, read)
}

// Principal reads a principal. A single word is a user of the pool's domain, or otherwise a group.
func Principal(s *chat.State, name string) (event.Principal, error) {
	return objects.Principal(s, name)
}

// Address reads the address of an account, which need not exist. A name without "@" is in the pool's domain.
func Address(s *chat.State, name string) (event.Principal, error) {
	return objects.Address(s, name)
}

// Author reads who wrote messages: what Address takes, or the id or display name of one person, who may have left.
func Author(s *chat.State, name string) (event.Principal, error) { return objects.Author(s, name) }

// Authors is Author for a list that was split at commas, which has also split a display name such as "Thomas, Martin".
func Authors(s *chat.State, names []string) (out []event.Principal, err error) {
	return objects.Authors(s, names)
}

// Known returns which of some names is meant: the same one, or else the only one that differs in nothing but capital
// letters. It returns the name itself if there is none.
func Known[T ~string](name T, all iter.Seq[T]) T { return objects.Known[T](name, all) }

// Lower returns the form in which words are compared.
func Lower(s string) string { return objects.Lower(s) }

// Who is a principal in a list: a string, or an object with details.
type Who = objects.Who

// WhoObject has the details of a principal.
type WhoObject = objects.WhoObject

// View says how objects are shown.
type View = objects.View

// WhoIs returns the details of a principal.
func WhoIs(s *chat.State, p event.Principal) WhoObject { return objects.WhoIs(s, p) }

// Room is a room in the API.
type Room = objects.Room

// RoomChange is the body of POST and PATCH. Missing fields stay as they are, or get Microsoft's defaults.
type RoomChange = objects.RoomChange

// Rooms is a type of object.
func Rooms(env *Env) *Resource[chat.Room, Room, RoomChange, *RoomChange] {
	return objects.Rooms(env)
}

// FindRoom finds a room by URI, GUID or name.
func FindRoom(s *chat.State, identity string) (chat.Room, error) {
	return objects.FindRoom(s, identity)
}

// FindRoomAs is FindRoom among the rooms that a viewer sees. A hidden room is refused like one that does not exist.
func FindRoomAs(s *chat.State, viewer apart.Viewer, identity string) (chat.Room, error) {
	return objects.FindRoomAs(s, viewer, identity)
}

// ShowRoom converts a room for the API.
func ShowRoom(s *chat.State, r chat.Room) Room { return objects.ShowRoom(s, r) }

// ShowSize returns a number of bytes so that setQuota reads the same, and "" for 0.
func ShowSize(n uint64) string { return objects.ShowSize(n) }

// User is an account in the API, without its password.
type User = objects.User

// UserChange is the body of POST and PATCH. Missing fields stay as they are. A new account is enabled by default, and
// cannot sign in with a password until it has one.
type UserChange = objects.UserChange

// MaxPassword is the maximum length of a password in bytes.
const MaxPassword = objects.MaxPassword

// Users is a type of object.
func Users(env *Env) *Resource[chat.User, User, UserChange, *UserChange] {
	return objects.Users(env)
}
