package xccos

import (
	"slices"
	"strings"

	"parley/log/event"
	"parley/sipfront/xccos/xmlcode"
)

// This file, query.go and record.go define all elements and attributes, each with the source of its name.

// Data is the content of the data element of a command, reply or notice.
type Data struct {
	Users       []UIB
	Rooms       []ChanID
	Chans       []ChanIB
	Failed      []FIB
	Server      *SIB
	Association *Association
	Search      *QIB
	Context     *BCQ
	Invites     []Inv
	Pref        *Pref
	File        *FTDB
	Token       *Token
	Categories  []NodeIB
	AddIns      []AddIn
	Count       *Shown // in the reply to a query for messages
}

func (d *Data) code(c *xmlcode.Coder) {
	xmlcode.Many(c, "chanid", sipeChanID, &d.Rooms, (*ChanID).code)
	if c.Reading() {
		d.splitRooms(c)
	}
	xmlcode.Many(c, "chanib", sipeJoin, &d.Chans, (*ChanIB).code)
	xmlcode.Many(c, "uib", sipeURI, &d.Users, (*UIB).code)
	xmlcode.One(c, "sib", sipeNotes, &d.Server, (*SIB).code)
	xmlcode.One(c, "association", published, &d.Association, (*Association).code)
	if !c.Plain { // the reply to a command in the published form does not repeat the query
		xmlcode.One(c, "qib", sipeQuery, &d.Search, (*QIB).code)
		xmlcode.One(c, "bcq", sipeJoin, &d.Context, (*BCQ).code)
	}
	xmlcode.Many(c, "inv", sipeInvite, &d.Invites, (*Inv).code)
	xmlcode.One(c, "pref", sipeNotes, &d.Pref, (*Pref).code)
	xmlcode.One(c, "ftdb", capture, &d.File, (*FTDB).code)
	xmlcode.One(c, "token", capture, &d.Token, (*Token).code)
	xmlcode.Many(c, "nodeib", recalled, &d.Categories, (*NodeIB).code, "catib")
	xmlcode.Many(c, "siop", ours, &d.AddIns, (*AddIn).code)
	xmlcode.One(c, "cnt", published, &d.Count, (*Shown).code)
	xmlcode.Many(c, "fib", interceptor, &d.Failed, (*FIB).code)
	if c.Reading() && c.Item == CmdGetAssociations && d.Association == nil {
		d.Association = new(Association)
		d.Association.code(c)
	}
}

// splitRooms turns a chanid with several rooms into one chanid for each. Microsoft's clients name all rooms in one
// value, separated by commas; others send a chanid for each room.
func (d *Data) splitRooms(c *xmlcode.Coder) {
	more := 0
	for i := range d.Rooms {
		more += strings.Count(d.Rooms[i].Value, ",")
	}
	if more == 0 || !c.Spend(more, "chanid") {
		return
	}
	all := make([]ChanID, 0, len(d.Rooms)+more)
	for _, r := range d.Rooms {
		for value := range strings.SplitSeq(r.Value, ",") {
			if r.Value = strings.TrimSpace(value); r.Value != "" {
				all = append(all, r)
			}
		}
	}
	d.Rooms = all
}

// Shown says how many messages a reply has, and whether more of them match.
type Shown struct {
	N    uint64
	Over bool
}

func (n *Shown) code(c *xmlcode.Coder) {
	if xmlcode.Uint(c, "value", published, &n.N); n.N == 0 {
		c.Default("value", published, new(string), "0")
	}
	c.Bool("over", published, &n.Over, true)
}

// UIB is a block about a user or another principal. ID is the number with which the AIBs of a reply refer to it.
type UIB struct {
	ID             string
	URI            string
	GUID           string
	Type           string // 5 or missing: user, 8: domain, 9: group, 10: organisational unit
	Name           string // name of the user, the same as Display
	Display        string
	Disabled       string // "true", "false" or missing
	Email, Company string
	Rooms          []AIB  // in ntc:join, ntc:bjoin and ntc:usermodify
	Allowed        *Perms // in rpl:getroomperms
}

func (u *UIB) code(c *xmlcode.Coder) {
	c.Str("uri", sipeJoin, &u.URI)
	c.Default("type", published, &u.Type, "5")
	c.Default("uname", published, &u.Name, "")
	c.Default("dispname", published, &u.Display, "")
	c.Str("id", sipeJoin, &u.ID)
	c.Str("guid", ours, &u.GUID)
	c.Str("disabled", ours, &u.Disabled)
	c.Str("email", ours, &u.Email)
	c.Str("company", ours, &u.Company)
	xmlcode.Many(c, "aib", sipeNotice, &u.Rooms, (*AIB).code)
	xmlcode.One(c, "chperms", published, &u.Allowed, (*Perms).code)
}

// Perms says what a user may do in a room, as masks: from the room itself, and inherited.
type Perms struct{ Defined, Inherited, Inheriting string }

func (p *Perms) code(c *xmlcode.Coder) {
	c.Str("defined", published, &p.Defined)
	c.Str("inherited", published, &p.Inherited)
	c.Str("inheriting", published, &p.Inheriting)
}

// AIB connects a permission mask with users of a reply (Value: their ids, separated by commas), or with a room in a
// notice (Value: its GUID).
type AIB struct {
	Key    string // mask, decimal
	Domain string
	Value  string
}

func (a *AIB) code(c *xmlcode.Coder) {
	c.Str("key", sipeJoin, &a.Key)
	c.Str("value", sipeJoin, &a.Value)
	c.Str("domain", sipeNotice, &a.Domain)
}

// ChanID names a room by domain and GUID.
type ChanID struct {
	Key    string // index in the list, from 0
	Domain string
	Value  string // GUID, as received
}

func (r *ChanID) code(c *xmlcode.Coder) {
	c.Str("key", sipeChanID, &r.Key)
	c.Str("domain", sipeChanID, &r.Domain)
	c.Str("value", sipeChanID, &r.Value)
}

// Room returns the GUID in the canonical lower case.
func (r *ChanID) Room() event.RoomID { return event.RoomID(strings.ToLower(r.Value)) }

// FIB is a room of a batch that could not be joined. Key is FailedKey.
type FIB struct {
	Key    string
	Value  string // GUID
	Domain string
}

// FailedKey is the only known key of a FIB (SfBServerEnforcer CSIPParser.cs).
const FailedKey = "OPERATION_FAILED"

func (f *FIB) code(c *xmlcode.Coder) {
	c.Str("key", interceptor, &f.Key)
	c.Str("value", interceptor, &f.Value)
	c.Str("domain", interceptor, &f.Domain)
}

// ChanIB is a block with information about a room. Commands about an existing room set URI. cmd:chancreate sets the
// fields of the new room, and cmd:chanmodify sets URI and the changed fields.
type ChanIB struct {
	URI                 string
	Name                string
	Description         string
	Topic               string // only for the first generation and pidgin-sipe
	Override            string // overridemembers: "false" or missing; its purpose is not known
	Parent              string // category URI
	Behavior            string // BehaviorNormal, BehaviorAuditorium
	Disabled            string // "true", "false" or missing
	FileStore           string
	AddIn               string // GUID
	AddInName, AddInURL string
	Permissions         string // the user's mask in this room, decimal; in rpl:getnode
	Revision            uint64 // increases with every change; in cmd:chanmodify the revision on which the change is based, 0: any
	Total               uint64 // number of messages that match a history query; Posts may have fewer
	Exceeded            bool   // Posts was cut at the server's limit
	Incomplete          string // why a search may have missed messages: index_behind, time_over
	// ClearDescription and ClearAddIn say that cmd:chanmodify clears the field. A missing attribute does not change it.
	ClearDescription, ClearAddIn bool
	Access                       []AIB
	Users                        []UIB // users who have left (ntc:part), were removed (ntc:kick), or are in the room (rpl:getusers)
	Audit                        *Audit
	Posts                        []Post // history; in ntc:chatmodify the replacements of messages
	Info                         []Prop
	Props                        []Prop
	Roles                        []Role
}

func (r *ChanIB) code(c *xmlcode.Coder) {
	c.Str("name", sipeJoin, &r.Name)
	if !c.Client && !c.Reading() && r.Name != "" { // SfBServerEnforcer CSIPParser.cs fails without a description
		c.Default("description", sipeSearch, &r.Description, "")
	} else {
		clearable(c, "description", sipeSearch, &r.Description, &r.ClearDescription)
	}
	c.Str("parent", published, &r.Parent)
	c.Str("uri", sipeJoin, &r.URI)
	c.Default("overridemembers", published, &r.Override, "false")
	if c.Default("behavior", published, &r.Behavior, behaviorUnset); r.Behavior == behaviorUnset {
		r.Behavior = ""
	}
	c.Default("topic", sipeJoin, &r.Topic, "")
	c.Default("disabled", published, &r.Disabled, "false")
	clearable(c, "siopid", recalled, &r.AddIn, &r.ClearAddIn)
	c.Str("siopname", recalled, &r.AddInName)
	c.Str("siopurl", recalled, &r.AddInURL)
	c.Str("filestoreuri", recalled, &r.FileStore)
	c.Str("permissions", ours, &r.Permissions)
	xmlcode.Uint(c, "revision", ours, &r.Revision)
	xmlcode.Uint(c, "total", ours, &r.Total)
	c.Bool("exceeded", ours, &r.Exceeded, false)
	c.Str("incomplete", ours, &r.Incomplete)
	xmlcode.Many(c, "aib", sipeJoin, &r.Access, (*AIB).code)
	xmlcode.Many(c, "uib", sipeParted, &r.Users, (*UIB).code)
	xmlcode.One(c, "audit", ours, &r.Audit, (*Audit).code)
	xmlcode.Many(c, "msg", sipeHistory, &r.Posts, (*Post).codeRecord)
	xmlcode.Many(c, "info", sipeSearch, &r.Info, (*Prop).code)
	xmlcode.Many(c, "prop", sipeSearch, &r.Props, (*Prop).code)
	xmlcode.Many(c, "role", ours, &r.Roles, (*Role).code)
}

// clearable visits an attribute that cmd:chanmodify clears if it is there but empty.
func clearable(c *xmlcode.Coder, name string, src xmlcode.Source, p *string, clear *bool) {
	if c.Item == CmdChanModify && c.Reading() {
		*clear = c.Full(name, src, p) && *p == ""
	} else if *clear {
		c.Full(name, src, p)
	} else {
		c.Str(name, src, p)
	}
}

// Get returns the value of an info or prop element of the room, or "". It ignores the case of ids, and finds the
// visibility under both spellings.
func (r *ChanIB) Get(id string) string {
	for _, list := range [...][]Prop{r.Info, r.Props} {
		for i := range list {
			if strings.EqualFold(list[i].ID, id) || id == InfoVisibility && strings.EqualFold(list[i].ID, InfoVisibilityMiss) {
				return list[i].Value
			}
		}
	}
	return ""
}

// Audit says who created and last changed a room, and when (UTC, in the form of FormatTime).
type Audit struct{ CreatedBy, CreatedOn, UpdatedBy, UpdatedOn string }

func (a *Audit) code(c *xmlcode.Coder) {
	c.Str("createdby", recalled, &a.CreatedBy)
	c.Str("createdon", recalled, &a.CreatedOn)
	c.Str("updatedby", recalled, &a.UpdatedBy)
	c.Str("updatedon", recalled, &a.UpdatedOn)
}

// Prop is an info or prop element of a room or category: an id from the constants below and a value.
type Prop struct{ ID, Value string }

func (p *Prop) code(c *xmlcode.Coder) {
	c.Str("id", sipeSearch, &p.ID)
	c.Text(&p.Value, xmlcode.InText)
}

// The ids of info and prop elements, and the words for visibility and behavior. They are known from pidgin-sipe
// sipe-groupchat.c, chatserver_response_channel_search, except for those marked as recalled.
const (
	InfoUsers          = "urn:parlano:ma:info:ucnt"       // number of users joined
	InfoVisibility     = "urn:parlano:ma:info:visibility" // recalled
	InfoVisibilityMiss = "urn:parlano:ma:info:visibilty"  // misspelled in pidgin-sipe, so both are sent
	PropFilePost       = "urn:parlano:ma:prop:filepost"   // "True" or "False"
	PropInvite         = "urn:parlano:ma:prop:invite"
	PropLogged         = "urn:parlano:ma:prop:logged"

	VisibilityOpen    = "OPEN"    // recalled
	VisibilityScoped  = "SCOPED"  // recalled: closed
	VisibilityPrivate = "PRIVATE" // secret

	BehaviorNormal     = "NORMAL"     // published
	BehaviorAuditorium = "AUDITORIUM" // published
	behaviorUnset      = "UNSET"      // published: not set
)

// Role lists principals that have a role in a room or category, or that get or lose it.
type Role struct {
	Type  string // RoleMember, RoleManager, RolePresenter or RoleCreator
	Op    string // RoleAdd, RoleRemove or RoleSet in commands
	Users []UIB  // commands use only URI
}

// Roles, and the operations that commands apply to them.
const (
	RoleMember    = "MEMBER"    // recalled
	RoleManager   = "MANAGER"   // recalled
	RolePresenter = "PRESENTER" // ours; the content database has VOICED, which is accepted too
	RoleCreator   = "CREATOR"   // ours, of a category

	RoleAdd    = "ADD"    // ours; also if op is missing
	RoleRemove = "REMOVE" // ours
	RoleSet    = "SET"    // ours: replaces the whole list
)

func (r *Role) code(c *xmlcode.Coder) {
	c.Str("type", ours, &r.Type)
	c.Str("op", ours, &r.Op)
	xmlcode.Many(c, "uib", sipeParted, &r.Users, (*UIB).code)
	if c.Reading() {
		r.Op = strings.ToUpper(r.Op)
		if r.Type = strings.ToUpper(r.Type); r.Type == "VOICED" {
			r.Type = RolePresenter
		}
	}
}

func (r *Role) known() bool {
	return slices.Contains([]string{RoleMember, RoleManager, RolePresenter, RoleCreator}, r.Type) &&
		slices.Contains([]string{"", RoleAdd, RoleRemove, RoleSet}, r.Op) &&
		(r.Users == nil || all(r.Users, func(u *UIB) bool { return u.URI != "" }))
}

// NodeIB is a category.
type NodeIB struct {
	URI         string
	Name        string
	Description string
	Props       []Prop // PropInvite, PropFilePost, PropLogged
	Roles       []Role
}

func (n *NodeIB) code(c *xmlcode.Coder) {
	c.Str("uri", recalled, &n.URI)
	c.Str("name", recalled, &n.Name)
	c.Str("description", recalled, &n.Description)
	xmlcode.Many(c, "prop", ours, &n.Props, (*Prop).code)
	xmlcode.Many(c, "role", ours, &n.Roles, (*Role).code)
}

// AddIn is a registered add-in.
type AddIn struct{ ID, Name, URL string }

func (a *AddIn) code(c *xmlcode.Coder) {
	c.Str("siopid", recalled, &a.ID)
	c.Str("siopname", recalled, &a.Name)
	c.Str("siopurl", recalled, &a.URL)
}
