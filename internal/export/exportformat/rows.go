package exportformat

import (
	"parley/internal/export/wordcheck"
	"parley/log/event"
)

// The rows. Principals and ids are those of the exported pool. Groups and units keep their GUIDs. If a file lacks a field that is
// a pointer, the importing pool keeps its own value. The tag doc is for docs/spec/export-format.md.
type (
	// Header is the first row.
	Header struct {
		Row     string       `json:"row"`
		Format  string       `json:"format"`
		Version int          `json:"version"`
		Domain  string       `json:"domain" doc:"of the pool"`
		PoolURI string       `json:"pool_uri"`
		Offset  event.Offset `json:"offset" doc:"of the log, as of which the directory is exported"`
		At      string       `json:"at" doc:"time of that event"`
		Level   Level        `json:"level"`
		Scope   []string     `json:"scope" doc:"names of the categories; empty: all"`
		Since   string       `json:"start_date" doc:"only messages posted at this time or later; empty: all"`

		ConvertedFrom string `json:"converted_from,omitempty" doc:"the other product, if a converter has written the file"`
		Renumber      bool   `json:"renumber,omitempty" doc:"the ids of messages have large gaps, and the pool is to give its own"`
		NoRights      bool   `json:"no_rights,omitempty" doc:"the source knows neither settings nor roles, so nothing is ever overwritten"`

		Walls []string `json:"walls,omitempty" doc:"names of the pool's walls, which the file does not carry"`

		Omitted Omitted `json:"omitted,omitzero" doc:"counts what else the file does not carry"`
	}
	// Unit is an organisational unit.
	Unit struct {
		Row         string       `json:"row"`
		ID          event.UnitID `json:"id"`
		Name        string       `json:"name"`
		Description string       `json:"description,omitempty"`
		Parent      event.UnitID `json:"parent,omitempty" doc:"an id"`
	}
	// User is an account. Passwords are not exported.
	User struct {
		Row         string          `json:"row"`
		User        event.Principal `json:"user" doc:"SIP address"`
		DisplayName string          `json:"display_name,omitempty"`
		Email       string          `json:"email,omitempty"`
		Enabled     bool            `json:"enabled"`
		Unit        event.UnitID    `json:"unit,omitempty" doc:"an id"`
		Name        string          `json:"name,omitempty"`
		GivenName   string          `json:"given_name,omitempty"`
		Surname     string          `json:"surname,omitempty"`
		Company     string          `json:"company,omitempty"`
		Title       string          `json:"title,omitempty"`
		Bot         bool            `json:"bot,omitempty" doc:"a bot account"`
		ID          event.UserID    `json:"id,omitempty" doc:"lasting id; that of a directory, or one that begins with 7061726c-"`

		GuestUntil string `json:"guest_until,omitempty" doc:"only of a guest: the end of the access, RFC 3339"`

		FirstPosted string `json:"first_posted,omitempty" doc:"only from converters: time of the first message in the file"`
		LastPosted  string `json:"last_posted,omitempty" doc:"the same, of the last"`
		Given       bool   `json:"given,omitempty" doc:"the operator has said that this is the address in the pool"`
	}
	// Group is a group with its direct members.
	Group struct {
		Row         string            `json:"row"`
		ID          event.GroupID     `json:"id"`
		Name        string            `json:"name"`
		Description string            `json:"description,omitempty"`
		Email       string            `json:"email,omitempty"`
		Unit        event.UnitID      `json:"unit,omitempty" doc:"an id"`
		Members     []event.Principal `json:"members" doc:"direct users and groups; a group may come later"`

		ClaimValue string `json:"claim_value,omitempty" doc:"in the provider's groups claim; missing: it stays"`
	}
	// Policy is the policy of a scope.
	Policy struct {
		Row         string      `json:"row"`
		Scope       event.Scope `json:"scope"`
		Enabled     bool        `json:"enabled"`
		Description string      `json:"description,omitempty"`
	}
	// Grant is a policy that is granted to a user, a group or an organisational unit.
	Grant struct {
		Row   string          `json:"row"`
		User  event.Principal `json:"user"`
		Scope event.Scope     `json:"scope"`
	}
	// Configuration is the configuration of a scope.
	Configuration struct {
		Row                    string      `json:"row"`
		Scope                  event.Scope `json:"scope"`
		DefaultChatHistory     uint64      `json:"default_chat_history"`
		MaxFileSizeKB          uint64      `json:"max_file_size_kb"`
		ParticipantUpdateLimit uint64      `json:"participant_update_limit"`
		RoomManagementURL      string      `json:"room_management_url,omitempty"`
		MessageSizeLimit       uint64      `json:"message_size_limit"`
		StorySizeLimit         uint64      `json:"story_size_limit"`
		SearchLimit            uint64      `json:"search_limit"`
		FileQuota              *uint64     `json:"file_quota,omitempty" doc:"bytes; 0: no limit"`

		DefaultKeepDays uint64 `json:"default_keep_at_least_days,omitempty" doc:"missing or 0: it stays"`
	}
	// Compliance is the compliance configuration of a scope.
	Compliance struct {
		Row                 string      `json:"row"`
		Scope               event.Scope `json:"scope"`
		AdapterName         string      `json:"adapter_name,omitempty"`
		AdapterType         string      `json:"adapter_type,omitempty"`
		OutputDirectory     string      `json:"adapter_output_directory,omitempty"`
		RunIntervalSeconds  int64       `json:"run_interval_seconds"`
		OneRoomPerFile      bool        `json:"one_chat_room_per_output_file,omitempty"`
		AddRoomDetails      bool        `json:"add_chat_room_details,omitempty"`
		AddUserDetails      bool        `json:"add_user_details,omitempty"`
		AttachmentsManifest bool        `json:"create_file_attachments_manifest,omitempty"`
		CustomConfiguration string      `json:"custom_configuration,omitempty"`
	}
	// Endpoint is an additional SIP address of the pool.
	Endpoint struct {
		Row         string          `json:"row"`
		Address     event.Principal `json:"address"`
		DisplayName string          `json:"display_name,omitempty"`
	}
	// Notice is the notice of monitoring. Who has accepted it is only in the audit log.
	Notice struct {
		Row  string `json:"row"`
		Text string `json:"text"`
	}
	// AddIn is an add-in.
	AddIn struct {
		Row  string        `json:"row"`
		ID   event.AddInID `json:"id"`
		Name string        `json:"name"`
		URL  string        `json:"url"`

		Trusted bool `json:"trusted,omitempty"`
	}
	// File is a piece of a file that users share. The pieces of a file follow one another.
	File struct {
		Row       string       `json:"row"`
		ID        event.FileID `json:"id"`
		Room      event.RoomID `json:"room" doc:"an id"`
		Extension string       `json:"extension,omitempty"`
		Size      uint64       `json:"size" doc:"of the whole file"`
		SHA256    string       `json:"sha256" doc:"hexadecimal, of the whole file"`
		Offset    uint64       `json:"offset" doc:"where the piece begins"`
		Content   []byte       `json:"content" doc:"Base64, at most 4 MiB"`
	}
	// Message is a message in the history.
	Message struct {
		Row       string          `json:"row"`
		Room      event.RoomID    `json:"room" doc:"an id"`
		MessageID uint64          `json:"message_id"`
		Author    event.Principal `json:"author"`
		PostedAt  string          `json:"posted_at" doc:"RFC 3339, nanoseconds"`
		Alert     bool            `json:"alert,omitempty"`
		Story     bool            `json:"story,omitempty"`
		Title     string          `json:"title,omitempty" doc:"only of a story"`
		Text      string          `json:"text"`
		RTF       string          `json:"rtf,omitempty"`
		Links     []Link          `json:"links,omitempty"`
		event.Traits
		Replaces *Replaced `json:"replaces,omitempty" doc:"in a correction or a withdrawal"`
		Bot      bool      `json:"bot,omitempty" doc:"it was sent with a token"`
		ByAdmin  bool      `json:"by_admin,omitempty" doc:"an administrator has put this text in the place of the author's"`

		ReplyPostedAt string           `json:"reply_posted_at,omitempty" doc:"with reply_to: posted_at of that message"`
		Pinned        bool             `json:"pinned,omitempty" doc:"only of a first version"`
		Reactions     []event.Reaction `json:"reactions,omitempty" doc:"the same"`

		Hidden bool `json:"hidden,omitempty" doc:"from users; it stays so"`

		VersionOf *FirstVersion `json:"version_of,omitempty" doc:"in a hidden older version of a message"`

		// Forwards is nil if the importing pool is to judge the links to messages, and empty if none counts.
		Forwards []Original `json:"forwards,omitzero" doc:"the links that count; missing: rights at the import decide"`
	}
	// FirstVersion is the first version of a message.
	FirstVersion struct {
		MessageID uint64 `json:"message_id"`
		PostedAt  string `json:"posted_at" doc:"RFC 3339, nanoseconds"`
	}
	// Original is a message that a forward links to, by its first version.
	Original struct {
		Room      event.RoomID `json:"room"`
		MessageID uint64       `json:"message_id"`
	}
	// Replaced is the message that a correction replaces, or that its author has withdrawn.
	Replaced struct {
		MessageID uint64 `json:"message_id"`
		PostedAt  string `json:"posted_at" doc:"RFC 3339, nanoseconds"`
		First     uint64 `json:"first,omitempty" doc:"message_id of the first version, if that is another one"`
		Withdrawn bool   `json:"withdrawn,omitempty" doc:"there is no new text"`
	}
	// Link is a link in a message.
	Link struct {
		Kind   event.LinkKind `json:"kind" doc:"url, room or file"`
		URI    string         `json:"uri"`
		Name   string         `json:"name,omitempty"`
		Size   uint64         `json:"size,omitempty"`
		Type   string         `json:"type,omitempty" doc:"only with --files"`
		Width  uint64         `json:"width,omitempty" doc:"the same"`
		Height uint64         `json:"height,omitempty" doc:"the same"`
	}
	// Source is what a converter has found of a room in its source.
	Source struct {
		Row      string        `json:"row"`
		Room     event.RoomID  `json:"room" doc:"an id"`
		Messages int           `json:"messages" doc:"how many the source has: those of the file and those left out"`
		Expected *ExpectedSums `json:"expected,omitempty" doc:"the sums of its rows of the kind expected"`
	}
	// Note counts things that were left out or changed, for one reason.
	Note struct {
		Row      string       `json:"row,omitempty"`
		Room     event.RoomID `json:"room,omitempty" doc:"an id; empty: of no room of the file"`
		What     string       `json:"what" doc:"a noun in the singular, such as message, file or role"`
		Reason   string       `json:"reason"`
		Count    int          `json:"count"`
		LeftOut  bool         `json:"left_out" doc:"false: they came in, but not as they were"`
		Examples []string     `json:"examples,omitempty" doc:"ids or names of some"`
		Missing  bool         `json:"missing,omitempty" doc:"the proof has found no reason" only:"result"`
	}
	// End is the last row.
	End struct {
		Row    string         `json:"row"`
		Counts map[string]int `json:"counts" doc:"by kind of row"`
		SHA256 string         `json:"sha256" doc:"hexadecimal, of all bytes before this line"`
		Totals []Total        `json:"totals,omitempty" doc:"only from converters"`
	}
)

// FormerAddress says who had an address up to a time: what was written under it until then is by that person.
type FormerAddress struct {
	Row         string          `json:"row"`
	User        event.Principal `json:"user" doc:"SIP address"`
	Until       string          `json:"until" doc:"time, included"`
	ID          event.UserID    `json:"id,omitempty" doc:"of the person, who may have an account; empty: it follows from the address and the name"`
	DisplayName string          `json:"display_name,omitempty" doc:"of a person without an account"`
}

// Status says that somebody is no full member of the source. The import warns if the person has more access in the
// pool than that suggests, and creates the account of such a guest disabled.
type Status struct {
	Row         string          `json:"row"`
	User        event.Principal `json:"user" doc:"SIP address"`
	ID          event.UserID    `json:"id,omitempty" doc:"as in the row user"`
	Guest       bool            `json:"guest,omitempty" doc:"a guest, or somebody of another organisation"`
	Deactivated bool            `json:"deactivated,omitempty" doc:"the source has deactivated the person"`
}

// Total accounts for all things of one kind that a converter has found in its source.
type Total struct {
	What     string `json:"what" doc:"as in notes"`
	Source   int    `json:"source" doc:"counted where the source is read"`
	Imported int    `json:"imported"`
	Skipped  int    `json:"skipped" doc:"notes give the reasons"`
}

// Expected is what a message has in the source, found without the converter's code. It comes before its message,
// which the file may lack.
type Expected struct {
	Row       string           `json:"row"`
	Room      event.RoomID     `json:"room" doc:"an id"`
	MessageID uint64           `json:"message_id" doc:"of the first version"`
	Edited    bool             `json:"edited,omitempty" doc:"later versions may have its content too"`
	Parts     []wordcheck.Part `json:"parts"`
}

// ExpectedSums is what the rows of the kind expected have for a room.
type ExpectedSums struct {
	Words int `json:"words"`
	Code  int `json:"code"`
	Files int `json:"files"`
}

// Add counts a row.
func (c *ExpectedSums) Add(o *Expected) {
	for _, p := range o.Parts {
		c.Words += p.CountWords()
		c.Code += len(p.Code)
		c.Files += len(p.Files)
	}
}
