package event

// CategoryInfo has the settable fields of a category. Principals are SIP URIs, or "*" for everyone.
type CategoryInfo struct {
	Name        string      `wire:"1" hidden:"label" siem:"send"`
	Description string      `wire:"2" hidden:"body"`
	Allowed     []Principal `wire:"3" siem:"send"`
	Denied      []Principal `wire:"4" siem:"send"`
	Creators    []Principal `wire:"5" siem:"send"`
	Invitations bool        `wire:"6"`
	FileUpload  bool        `wire:"7"`
	ChatHistory bool        `wire:"8" siem:"send"`

	// how long messages in its rooms are kept; 0: for ever
	RetentionDays uint64 `wire:"9" json:",omitempty" siem:"send"`
	// posts are blocked when an archive is this many nanoseconds behind; 0: never
	ArchiveLag int64 `wire:"12" json:",omitempty" siem:"send"`
	// feeds that count for it; empty: all that archive the room
	ArchiveFeeds []string `wire:"13" json:",omitempty" siem:"send"`
	// bytes that the files of its rooms may have together; 0: no limit
	FileQuota uint64 `wire:"14" json:",omitempty" since:"v0.2"`
	// authors cannot correct or delete messages in its rooms; negative, because earlier events lack it
	NoCorrections bool `wire:"15" json:",omitempty" since:"v0.2" siem:"send"`
	// the people whom it admits can have direct conversations in it
	Direct bool `wire:"16" json:",omitempty" since:"v0.3" siem:"send"`
	// the shortest retention: nothing younger in its rooms is erased; 0: none
	KeepDays uint64 `wire:"17" json:",omitempty" since:"v0.3" siem:"send"`
	// guests can be members of its rooms; every other category denies them
	Guests bool `wire:"18" json:",omitempty" since:"v0.7" siem:"send"`
}

// CategoryCreated creates a category.
//
//wiregen:kind 20
type CategoryCreated struct {
	Category CategoryID   `wire:"1" siem:"send"`
	Info     CategoryInfo `wire:"2" siem:"send"`
}

func (*CategoryCreated) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicRooms, Content: NoContent, Body: ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceInCode,
	}
}

// CategoryChanged replaces the fields of a category.
//
//wiregen:kind 21
type CategoryChanged struct {
	Category CategoryID   `wire:"1" siem:"send"`
	Info     CategoryInfo `wire:"2" siem:"send"`
}

func (*CategoryChanged) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicRooms, Content: NoContent, Body: ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceInCode,
	}
}

// CategoryRemoved removes an empty category.
//
//wiregen:kind 22
type CategoryRemoved struct {
	Category CategoryID `wire:"1" siem:"send"`
}

func (*CategoryRemoved) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicRooms, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceInCode,
	}
}

// RoomType says who may post.
type RoomType string

// The types.
const (
	RoomNormal     RoomType = "normal"
	RoomAuditorium RoomType = "auditorium" // presenters post, all read
)

// Privacy says who sees and joins a room.
type Privacy string

// The levels. Closed is the default.
const (
	PrivacyOpen   Privacy = "open"
	PrivacyClosed Privacy = "closed"
	PrivacySecret Privacy = "secret"
)

// Invitations says whether new members get an invitation.
type Invitations string

// The settings. Inherit is the default.
const (
	InvitationsInherit Invitations = "inherit"
	InvitationsFalse   Invitations = "false"
)

// RoomInfo has the settable fields of a room, without its roles.
type RoomInfo struct {
	Name        string      `wire:"1" hidden:"label"`
	Description string      `wire:"2" hidden:"body"`
	Category    CategoryID  `wire:"3" siem:"send"`
	Type        RoomType    `wire:"4" siem:"send"`
	Privacy     Privacy     `wire:"5" siem:"send"`
	Invitations Invitations `wire:"6"`
	AddIn       string      `wire:"7"`
	Disabled    bool        `wire:"8" siem:"send"`
	Topic       string      `wire:"9" json:",omitempty" since:"v0.2" hidden:"body"`
	// bytes that its files may have together; 0: no limit
	FileQuota uint64 `wire:"10" json:",omitempty" since:"v0.2"`
	// it is a direct conversation, begun with this number of people; 0: it is none
	Direct uint64 `wire:"13" json:",omitempty" since:"v0.3"`

	NoGroupMentions bool `wire:"11" json:",omitempty" since:"v0.3"` // @here and the names of groups mention nobody

	ReadOnly bool `wire:"15" json:",omitempty" since:"v0.5" siem:"send"` // it is archived: nobody writes in it

	// ImportedID is the id in a converted file of the room whose messages an import has added to this room.
	ImportedID RoomID `wire:"16" json:",omitempty" since:"v0.6"`
}

// Role is a set of roles of a principal in a room.
type Role uint8

// The roles.
const (
	RoleMember Role = 1 << iota
	RoleManager
	RolePresenter
)

// Access gives a principal exactly these roles in a room; zero removes all.
type Access struct {
	Principal Principal `wire:"1" siem:"send"`
	Role      Role      `wire:"2" siem:"send"`
}

// RoomCreated creates the room Meta.Room.
//
//wiregen:kind 23
type RoomCreated struct {
	Info   RoomInfo `wire:"1" siem:"send"`
	Access []Access `wire:"2" siem:"send"`

	// The event gives the room another topic or description. Only events of format 0.3 say so.
	NewTopic       bool `wire:"3" json:",omitempty" since:"v0.3"`
	NewDescription bool `wire:"4" json:",omitempty" since:"v0.3"`

	// FormerMembers took part in an imported direct conversation, and get no role, for example for lack of an account.
	FormerMembers []Party `wire:"5" json:",omitempty" since:"v0.5"`
}

// Party is the person who had an address at a time.
type Party struct {
	User Principal `wire:"1"`
	At   Time      `wire:"2"`
}

func (*RoomCreated) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicRooms, Content: ContentRoom | ContentRoomText,
		Body:  ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceInCode,
	}
}

// RoomChanged replaces the fields of the room Meta.Room and sets the roles of the listed principals.
//
//wiregen:kind 24
type RoomChanged struct {
	Info   RoomInfo `wire:"1" siem:"send"`
	Access []Access `wire:"2" siem:"send"`

	// The event gives the room another topic or description. Only events of format 0.3 say so.
	NewTopic       bool `wire:"3" json:",omitempty" since:"v0.3"`
	NewDescription bool `wire:"4" json:",omitempty" since:"v0.3"`
}

func (*RoomChanged) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicRooms, Content: ContentRoom | ContentRoomText,
		Body:  ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceInCode,
	}
}

// RoomRemoved removes the room Meta.Room. Its messages stay in the log.
//
//wiregen:kind 25
type RoomRemoved struct {
	Name string `wire:"1" hidden:"label"`
}

func (*RoomRemoved) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicRemovals | TopicRooms, Content: ContentRoom,
		Body:  NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Removed the room “{{.Name}}” with all its messages",
	}
}
