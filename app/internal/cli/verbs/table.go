package verbs

import (
	"net/http"
	"slices"
	"sync"

	"parley/internal/admin/objects"
	"parley/projections/chat/roles"
)

// Group is a group of verbs that start with the same words.
type Group struct{ Words, Short string }

// Groups returns the groups, in the order of the help.
func Groups() []Group {
	return []Group{
		{"room", "Chat rooms"}, {"message", "Messages: find, read, remove or replace them"}, {"category", "Categories: sets of rooms with common settings and allowed users"},
		{"retention", "Minimum and maximum retention of messages"},
		{"hold", "Legal holds: messages that nobody can remove"},
		{"content-policy", "Content policies: words and patterns that flag, warn or block"},
		{"wall", "Information barriers: groups of people who must not share rooms"},
		{"supervision", "Supervisions: whose messages are sampled, and who reviews them"},
		{"review", "The review queue: sampled, flagged and reported messages"},
		{"approval", "Four-eyes approval: changes that wait for a second person"},
		{"notice", "The notice of monitoring, which people accept before they chat"},
		{"device-password", "Passwords of single SIP devices: require them"},
		{"second-factor", "Multi-factor authentication (2FA): passkeys and one-time codes"},
		{"addin", "Add-ins: web pages that a room shows beside the conversation"}, {"user", "Accounts of users"}, {"group", "Groups, whose members are users and other groups"},
		{"bot", "Bots and incoming webhooks"},
		{"token", "Your own short-lived tokens, for compliance officers and reviewers"},
		{"directory", "Directory sync with Active Directory or another LDAP server"},
		{"ou", "Organisational units, which contain accounts and groups"}, {"policy", "Policies: which users may use chat rooms"},
		{"config", "Limits of the pool, and configuration files of nodes"}, {"compliance", "Archive all rooms as XML, with the settings of Microsoft's Persistent Chat Server"},
		{"endpoint", "Additional SIP addresses of the pool, for older clients"}, {"admin", "Administrators and their roles"},
		{"admin token", "Tokens with which administrators sign in"}, {"pool servers", "Which nodes take new connections"},
		{"pool file-reading", "Whether the pool reads the contents of files, for search and content policies"},
	}
}

// Options that many verbs have.
var (
	poolOption = Option{Name: "persistent-chat-pool-fqdn", Value: "DOMAIN", Field: "pool", Query: true, Help: "fail unless the pool's SIP domain is DOMAIN; keeps a script from using the wrong pool"}
	resultSize = Option{Name: "result-size", Kind: Number, Value: "N", Max: 1<<31 - 1, Query: true, Help: "maximum number of results", Default: "all"}
	skip       = Option{Name: "skip", Kind: Number, Value: "N", Max: 1<<31 - 1, Query: true, Help: "leave out the first N results"}
	listSize   = Option{Name: "list-size", Kind: Number, Value: "N", Max: 1<<31 - 1, Query: true, Both: true, Help: "show at most N entries of each list, such as that of members", Default: "all"}
	asObject   = Option{Name: "as-object", Kind: Switch, Query: true, Help: "show principals with name, kind and distinguished name, not only their address"}
	newName    = Option{Name: "name", Value: "NAME", Help: "new name"}
	force      = Option{Name: "force", Kind: Switch, Help: ForceHelp}
)

// Who describes what a list of principals accepts.
const Who = "addresses, names of users and groups, distinguished names of groups and units, " +
	"domain:NAME, or \"*\" for everyone"

const (
	principals = "ADDRESSES"
	// CopiesStay ends the answer to a removal.
	CopiesStay = "\nbackups, exports and archives that were made before still have the texts\n" +
		"so do new backups until all feeds have delivered the removal and the nodes have erased the texts; " +
		"`backup create` says so"
	archivingHelp   = "A compliance configuration archives all rooms as XML files, as Microsoft's Persistent Chat Server does. Archiving begins once you set the\nadapter type to lyncxml and give an output directory. `parley feed list` then shows the configuration as a feed named \"compliance-configuration\".\nFor other formats, or only some rooms, use `parley feed set`."
	scopeHelp       = "IDENTITY says where the settings apply: global, site:NAME or pool:DOMAIN (Microsoft's form service:PersistentChatServer:FQDN works too)"
	policyScopeHelp = scopeHelp + ".\nA policy called user:NAME (or tag:NAME, or just NAME) applies to " +
		"the users, groups and units to which you assign it with `parley policy grant`."
)

// revision is the option of set and of holds that notices changes by others. what is changed.
func revision(what string) Option {
	return Option{Name: "revision", Kind: Number, Value: "N",
		Help: "fail if somebody has changed the " + what + " since revision N; " +
			"to see the current revision, run the command 'get' with --json"}
}

func description(of string) Option {
	return Option{Name: "description", Value: "TEXT", Help: "what the " + of + " is for"}
}

// globs is the filter of a list by what identifies its objects.
func globs(which string) Option {
	return Option{Name: "filter", Value: "PATTERN", Query: true, Help: "only " + which + " this pattern; * and ? are wildcards"}
}

func fileQuota(files string) Option {
	return Option{Name: "file-quota", Value: "SIZE", Help: "maximum total size of " + files + ", such as 500MB or 10GB; 0: no limit"}
}

func filter(help string) Option {
	return Option{Name: "filter", Value: "WORDS", Query: true, Help: help}
}

// query makes the options parameters of the request.
func query(os ...Option) []Option {
	out := slices.Clone(os)
	for i := range out {
		out[i].Query, out[i].Default, out[i].Required = true, "", false
	}
	return out
}

// endDate is Microsoft's form of --until. It is no second name, because it reads a date differently.
var endDate = Option{Name: "end-date", Kind: Time, Value: "TIME",
	Help: "as --until, but a date alone means the start of that day, so the messages of that day are left out"}

var (
	roomType    = Option{Name: "type", Value: "TYPE", Values: []string{"normal", "auditorium"}, Default: "normal", Help: "normal, or auditorium, where only presenters post"}
	roomPrivacy = Option{Name: "privacy", Value: "PRIVACY", Values: []string{"open", "closed", "secret"}, Default: "closed",
		Synonyms: map[string]string{"public": "open", "private": "closed"},
		Help: "public or open: everybody whom the category allows may join; private or closed: " +
			"only members may join; secret: only members may join or see the room"}
	roomInvitations = Option{Name: "invitations", Value: "CHOICE", Values: []string{"inherit", "false"}, Default: "inherit", Help: "inherit: the category decides whether new members are invited; false: they are not"}
	roomDisabled    = Option{Name: "disabled", Kind: Flag, Default: "false", Help: "close the room: nobody can enter it, and its messages are kept"}
	matching        = []Option{
		{Name: "filter", Value: "WORDS", Help: "only messages with these words, separated by spaces, in their text, title, links or names of files; accents do not count, and punctuation only for a removal", Default: "all messages"},
		{Name: "match-clause", Value: "CLAUSE", Values: []string{"all", "or", "exact"}, Default: "all", Help: "what --filter looks for: every word (all), any of the words (or), or the words as one phrase (exact)"},
		{Name: "case-sensitive", Kind: Flag, Default: "false", Help: "make --filter look for the words as they are written: case, accents and punctuation count"},
		{Name: "since", Also: "start-date", Field: "start_date", Kind: Time, Value: "TIME",
			Help: "only messages posted at this time or later"},
		{Name: "until", Field: "end_date", Kind: End, Value: "TIME",
			Help: "only messages posted at this time or earlier; a date alone includes that day"},
		endDate,
		{Name: "user", Also: "user-uri", Field: "user_uri", Kind: Words, Value: "AUTHORS",
			Help: "only messages by these authors, separated by commas: alice@example.com, alice, or a display name"},
		{Name: "id", Kind: Numbers, Fields: "ids", Value: "IDS", Min: 1,
			Help: "only the messages with these ids, which are the first column of 'message get'"},
	}
)

func rooms() []Verb {
	out := object{word: "room", noun: "room", arg: "ROOM", find: "name, ma-chan URI or GUID", path: "/rooms", nameKey: "name", nameFlag: "name",
		read: roles.RoomRead, create: roles.RoomCreate, change: roles.RoomChange, remove: roles.RoomRemove,
		makes: "Make a room in a category", shows: "Show a room (by name, ma-chan URI or GUID), or all that match the filters", alters: "Change a room (by name, ma-chan URI or GUID)",
		drops:    "Remove a room: its users leave it, and its messages, files and topics are erased",
		question: "Remove room %s with " + Count + " and all other content, for good?",
		gone: "room {removed} is removed (event {offset})\nevery node erases its messages and files, " +
			"and its topics once no legal hold or minimum retention covers them" + CopiesStay,
		long: map[string]string{
			"new": "Members, managers and presenters must be allowed by the category. Only members can join a room that is not open.",
			"set": "Users who lose access to the room leave it at once. --category moves the room to another category; members, managers and presenters\nthat the new category does not allow are removed from the lists, as in Microsoft's server.",
			"rm": "Every node erases the messages and files of the room for good, " +
				"and with them its topics and descriptions, replacement texts, and the words\nof searches in it. " +
				"The audit log keeps the events without these texts, and the name of the room.\n" +
				"To close a room and keep its messages, use `parley room set ROOM --disabled`.",
		},
		body: objects.RoomChange{},
		fields: []Option{
			{Name: "category", Value: "CATEGORY", Help: "category of the room, by name or GUID"},
			roomType, roomPrivacy, roomInvitations, fileQuota("the room's files"),
			{Name: "addin", Field: "add_in", Value: "ADDIN", Help: "registered add-in that the room shows beside the conversation; \"\" for none"}, roomDisabled,
			{Name: "members", Kind: List, Value: principals, Help: "members"},
			{Name: "managers", Kind: List, Value: principals, Help: "managers"},
			{Name: "presenters", Kind: List, Value: principals, Help: "presenters of an auditorium (each must be a member)"}, asObject,
		},
		onSet: []Option{newName},
		onGet: slices.Concat([]Option{filter("only rooms whose name contains these words")},
			query(Option{Name: "search-description", Kind: Switch, Help: "let --filter search the descriptions of rooms too"},
				Option{Name: "category", Value: "CATEGORIES"}.only("rooms of these categories"),
				Option{Name: "addin", Field: "add_in", Value: "ADDINS"}.only("rooms with one of these add-ins"),
				Option{Name: "manager", Value: "PRINCIPALS"}.only("rooms with one of these managers"),
				Option{Name: "member", Value: "PRINCIPALS"}.only("rooms with one of these members"),
				roomPrivacy.only("rooms with this privacy"), roomType.only("rooms of this type"),
				roomInvitations.only("rooms with this setting for invitations: inherit (as in the category) or false (none are sent)"),
				Option{Name: "disabled", Kind: Flag, Help: "only disabled rooms; --disabled=false: only enabled ones"},
				Option{Name: "managed", Kind: Flag, Help: "only rooms that some user can manage; --managed=false: only those that none can"},
				Option{Name: "direct", Kind: Flag, Help: "only direct conversations; --direct=false: only other rooms"},
				Option{Name: "chat-content-exceeds-mb", Slow: true, Kind: Number, Value: "N", Max: 1<<31 - 1, Help: "only rooms with more than N MiB of messages; this reads all messages"},
				both(asObject), listSize)),
		columns: []Column{{"NAME", "name"}, {"CATEGORY", "category"}, {"TYPE", "type"}, {"PRIVACY", "privacy"}, {"DISABLED", "disabled"}, {"MEMBERS", "members"},
			{"PRESENT", "participants"}, {"MESSAGES", "message_count"}, {"ROOM", "room"}},
	}.verbs()
	for i := range out[0].Options {
		if o := &out[0].Options[i]; o.Name == "category" {
			o.Required = true
		}
	}
	out[slices.IndexFunc(out, func(v Verb) bool { return v.Words == "room rm" })].Slow = true
	out = append(out, Verb{Words: "room why", Arg: One, ArgWord: "ROOM", ArgFlag: "identity", Short: "Say why a user can, or cannot, enter a room",
		Long:   "Each line is one condition, with the groups through which the user is allowed, denied or a member. The last line is the answer.",
		Method: http.MethodGet, Path: "/rooms/{}/why", Right: roles.EligibleRead,
		Options: []Option{{Name: "user", Value: "ADDRESS", Query: true, Required: true, Help: "the user, by address or display name"}},
		Columns: []Column{{"CHECK", "check"}, {"OK", "ok"}, {"WHY", "text"}}})
	return append(out, Verb{Words: "room clear", Arg: One, ArgWord: "ROOM", ArgFlag: "identity", Short: "Remove all messages of a room up to a time",
		Long: "Every node erases the messages with all their versions and files, " +
			"and the words of searches and reads that found them.\n" +
			"The audit log still records that there were messages, and can still be verified.\n" +
			"--what-if prints the event that would be written; `parley message get ROOM --until TIME` " +
			"shows the messages that would be removed.",
		Method: http.MethodPost, Path: "/rooms/{}/clear", Right: roles.MessageRemove, Slow: true,
		Question: "Remove " + Count + " of room %s up to that time, for good?",
		Options: []Option{endDate, {Name: "until", Field: "end_date", Kind: End, Value: "TIME",
			Help: "remove everything posted at this time or earlier; a date alone includes that day"}},
		OneOf: [][]string{{"until", "end-date"}},
		Done:  "{messages} messages of room {room} are removed" + CopiesStay})
}

func messages() []Verb {
	return []Verb{
		{Words: "message get", Arg: One, ArgWord: "ROOM", ArgFlag: "identity", Short: "Show messages of a room, oldest first", Lines: true,
			Long: "Before any message is shown, the audit log records which administrator is reading the " +
				"messages.\nAll versions of a message are shown, " +
				"and also messages that were posted while the history was off.",
			Method: http.MethodGet, Path: "/rooms/{}/messages", Right: roles.MessageRead,
			Options: append(query(matching...), withTheirConversations, withRoomsOnRequest, resultSize)},
		{Words: "message search", Arg: Several, ArgWord: "WORDS", ArgFlag: "filter", ArgKey: "filter", Short: "Find messages in all rooms", Lines: true, Slow: true,
			Long: "A message is found if it has all the words. Combine words and phrases with AND, OR, NOT and\n" +
				"brackets, as in '(merger OR \"next year\") NOT lunch'. Operators are written in capitals, and are\n" +
				"words in quotes, or beside --match-clause or --case-sensitive. NOT excludes only whole words.\n" +
				"C++ and go are just that. The search looks room by room, also inside of longer words, in links\n" +
				"and in earlier versions of messages. The audit log records the search before any message is shown.",
			Method: http.MethodGet, Path: "/messages", Right: roles.MessageRead,
			Options: append(query(Option{Name: "room", Value: "ROOMS"}.only("in these rooms"),
				postedBy, withTheirConversations, WithRooms, AllTexts, FileContents, inHold,
				Option{Name: "since", Field: "start_date", Kind: Time, Value: "TIME", Help: "only messages posted at this time or later"},
				Option{Name: "until", Field: "end_date", Kind: End, Value: "TIME", Help: "only messages posted at this time or earlier; a date alone includes that day"},
				matchClause,
				Option{Name: "case-sensitive", Kind: Flag, Help: "look for the words as they are written: case, accents and punctuation count"}), resultSize)},
		{Words: "message rm", Arg: One, ArgWord: "ROOM", ArgFlag: "identity", Short: "Remove, replace or hide messages of a room",
			Long: "Without --remove, the command replaces each message with the text given by --replace-message.\nEvery node erases all versions and files of the messages, and the words of searches and reads that found or quote them;\n" +
				"the audit log still records that there were messages, and can still be verified. " +
				"Check your selection first: `parley message get` takes the same options, and\n" +
				"--what-if lists the messages that would be removed or replaced. Check the result with --id: " +
				"a later filter writes its words into the audit log again.\n" +
				"--filter ignores the contents of files. Find such messages with " +
				"`parley message find`, and remove them by --id.",
			Method: http.MethodPost, Path: "/rooms/{}/messages/remove", Right: roles.MessageRemove, Slow: true,
			Question: "Remove or replace " + Count + " of room %s, for good?",
			Options: slices.Concat([]Option{{Name: "remove", Kind: Switch, Help: "remove the messages without a replacement text"},
				{Name: "all", Kind: Switch, Help: "take all messages of the room; needed if no option selects any"},
				{Name: "hide", Kind: Switch,
					Help: "only hide the messages and their files from users; auditors still get them. " +
						"Neither a legal hold nor a minimum retention refuses this",
					Question: "Hide " + Count + " of room %s from users, for good?",
					Done: "{messages} messages of room {room} are hidden from users\nnothing is erased: " +
						"auditors, exports and feeds still get them"},
				{Name: "replace-message", Value: "TEXT", Help: "text that replaces the messages; \"\" for the default",
					Default: "This message was replaced by the Persistent Chat administrator."}}, matching),
			Done: "{messages} messages of room {room} are removed or replaced" + CopiesStay},
		{Words: "message erase-search", Short: "Erase the words of searches from the audit log",
			Long: "Use it for a search that reveals a removed text. The audit log keeps who searched, and when.\n" +
				"An administrator's search also loses its purpose, network address and the people that it named.\n" +
				"The command is refused if a legal hold or a minimum retention covers one of the searches.",
			Method: http.MethodPost, Path: "/searches/erase", Right: roles.MessageRemove, Slow: true,
			Question: "Erase the words of these searches, for good?",
			Options: []Option{{Name: "offset", Fields: "offsets", Kind: Numbers, Value: "OFFSETS",
				Min: 1, Required: true, Help: "the events of the searches, as in the first column of 'log dump'"}},
			Done: "the words of {searches} searches will be erased once all feeds have delivered event {offset}\n" +
				"archives keep them, and so do backups and exports that are made until then"},
		{Words: "eligible", Short: "Show who can be added to a category or a room", Method: http.MethodGet, Path: "/eligible", Right: roles.EligibleRead,
			OneOf: [][]string{{"category", "room"}},
			Options: query(Option{Name: "category", Value: "CATEGORY",
				Help: "show the users who may use rooms of this category"},
				Option{Name: "room", Value: "ROOM",
					Help: "show the users who can be members of this room; " +
						"it leaves out whom an information barrier keeps out"},
				Option{Name: "presenters", Kind: Switch, Help: "with --room: show the users who can be presenters of the room, which must be an auditorium"}, Option{Name: "filter", Value: "PATTERN", Help: "only users whose address or name matches this pattern; * and ? are wildcards"},
				Option{Name: "search", Value: "WORDS", Help: "only those with these words in their name or address"},
				Option{Name: "new-room", Kind: Switch,
					Help: "with --category: only those whom information barriers allow in a new room"},
				Option{Name: "with", Kind: Words, Value: "USERS", Help: "with --new-room: the members chosen so far"},
				resultSize, poolOption),
			Columns: []Column{{"PRINCIPAL", "principal"}, {"KIND", "kind"}, {"NAME", "name"}, {"DISTINGUISHED-NAME", "distinguished_name"}}},
	}
}

func categories() []Verb {
	return append(object{word: "category", noun: "category", arg: "CATEGORY", find: "name or GUID", path: "/categories", nameKey: "name", nameFlag: "name",
		read: roles.CategoryRead, create: roles.CategoryChange,
		makes: "Make a category; nobody may use its rooms until you add allowed members", shows: "Show a category, or all", alters: "Change a category", drops: "Remove a category that has no rooms",
		question: "Remove category %s?",
		long: map[string]string{"set": "Users who lose access to a room of the category leave it at once. A user who is both allowed and denied is denied.",
			"new": "A user can use the category's rooms if the user is among the allowed members, and not among the denied members."},
		body: objects.CategoryChange{},
		fields: []Option{
			{Name: "allowed-members", Kind: List, Value: principals, Help: "allowed members"},
			{Name: "denied-members", Kind: List, Value: principals, Help: "denied members (they override the allowed members)"},
			{Name: "creators", Kind: List, Value: principals, Help: "users who may create rooms"},
			{Name: "retention", Field: "retention_days", Kind: Number, Days: true, Value: "DAYS",
				Max: 36_525, Default: "0", Help: "maximum retention: days for which messages are kept; 0: for ever. " +
					"Older messages are removed for good within minutes; count them first with " +
					"'parley category purge CATEGORY --retention DAYS --what-if'"}, asObject,
			{Name: "keep-at-least", Field: "keep_at_least_days", Kind: Number, Days: true, Value: "DAYS",
				Max: 36_525, Default: "the pool's",
				Help: "minimum retention: days before which nothing erases a message or file; 0: none. " +
					"This cannot be taken back: a lower number applies only to later messages",
				Question: "Let nobody erase a message of category %s for that many days? For the messages that it covers, this cannot be taken back."},
			{Name: "archive-lag", Value: "DURATION",
				Help: "block posts while an archive feed is further behind than this, 1s to 30d; 0s: never"},
			fileQuota("the files in the category's rooms"),
			{Name: "archive-feeds", Kind: Words, Value: "FEEDS",
				Help: "the archive feeds that --archive-lag watches; " +
					"\"\" for every feed that archives the room being posted to"},
			{Name: "direct-conversations", Kind: Flag, Help: "let the allowed members write to each other directly, in secret rooms of this category"},
			{Name: "guests", Kind: Flag, Help: "let guests be members of its rooms, which must all be secret"},
		},
		onNew: []Option{
			{Name: "invitations", Also: "enable-invitations", Kind: Switch,
				Help: "send an invitation to users who become members of the category's rooms"},
			{Name: "file-upload", Also: "enable-file-upload", Kind: Switch,
				Help: "let users share files in the category's rooms"},
			{Name: "remove-chat-history", Field: "chat_history", Kind: Switch, Inverse: true, Help: "turn the history off: users see only what is posted while they are in the room. Nothing is removed, and feeds get all messages"},
		},
		onSet: []Option{newName,
			{Name: "invitations", Also: "enable-invitations", Kind: Flag, Help: "send an invitation to users who become members of the category's rooms"},
			{Name: "file-upload", Also: "enable-file-upload", Kind: Flag, Help: "let users share files in the category's rooms"},
			{Name: "chat-history", Kind: Flag,
				Help: "let users read earlier messages; archive feeds get all messages in any case"}},
		onGet: []Option{both(asObject), listSize},
		columns: []Column{{"NAME", "category"}, {"ROOMS", "rooms"}, {"ALLOWED", "allowed_members"}, {"DENIED", "denied_members"}, {"CREATORS", "creators"},
			{"INVITATIONS", "invitations"}, {"FILES", "file_upload"}, {"HISTORY", "chat_history"}, {"DAYS", "retention_days"}},
	}.verbs(), Verb{Words: "category purge", Arg: One, ArgWord: "CATEGORY", ArgFlag: "identity", ArgFind: "name or GUID", Short: "Purge expired messages of the category now",
		Long: "The pool also purges expired messages automatically.\n" +
			"--what-if prints how many messages would be purged, " +
			"how many a legal hold or an earlier minimum retention keeps, and how many an\n" +
			"archive feed has yet to deliver; add --retention to try another retention. " +
			"The texts are erased from every node's audit log, history and search\n" +
			"index once every feed has delivered the purge. The audit log still records that there were messages, " +
			"and can still be verified.",
		Method: http.MethodPost, Path: "/categories/{}/purge", Right: roles.MessageRemove, Slow: true,
		Question: "Purge " + Count + " of category %s, for good?",
		Options: []Option{{Name: "retention", Field: "retention_days", Kind: Number, Days: true, Value: "DAYS",
			Min: 1, Max: 36_525,
			Help: "with --what-if: the retention to assume, in days"}},
		Done: "category {category}, up to {until}: {messages} messages in {rooms} rooms; " +
			"a legal hold or a minimum retention keeps {held}, {waiting} wait for a feed (event {offset})",
		Foreseen: "what if: category {category}, up to {until}: {messages} messages in {rooms} rooms " +
			"would be purged; a legal hold or a minimum retention keeps {held}, {waiting} wait for a feed"})
}

func holds() []Verb {
	columns := []Column{{"HOLD", "hold"}, {"ROOMS", "rooms"}, {"CATEGORIES", "categories"}, {"AUTHORS", "user_uri"}, {"FROM", "start_date"}, {"TO", "end_date"},
		{"SET-BY", "set_by"}, {"SET-AT", "set_at"}, {"RELEASED", "released"}, {"REASON", "reason"}}
	all := [][]string{{"rooms", "categories"}, {"user_uri"}}
	released := Option{Name: "released", Kind: Switch, Query: true, Help: "include released holds"}
	ofUser := Option{Name: "user", Kind: Names, Value: "PEOPLE", Query: true,
		Help: "only the active holds that name one of these people, also through a group"}
	return append([]Verb{
		{Words: "hold set", Arg: One, ArgWord: "HOLD", ArgFlag: "identity", Short: "Set a legal hold, or change it",
			Long: "Nobody can remove or replace messages under a hold, and they do not expire. HOLD is a name of your choice.\n\n" +
				"A hold keeps all messages of all rooms, unless options limit it to some rooms, categories, authors or dates. If you give both\n" +
				"--room and --category, the hold covers the rooms that match either option.\n" +
				"If a room has moved to another category, a hold on the old category still keeps the messages from before the move.",
			Method: http.MethodPut, Path: "/holds/{}", Right: roles.HoldChange, NoteIf: []string{"rooms", "categories", "user_uri", "start_date", "end_date", "from_offset"},
			Note: "NOTE: the hold {hold} keeps all messages of all rooms, also those that are posted later. If that is too much, limit it with the options of `parley hold set`",
			Options: []Option{{Name: "reason", Value: "TEXT", Help: "the reason, such as the name of the case"},
				{Name: "room", Also: "rooms", Field: "rooms", Kind: Words, Value: "ROOMS",
					Help: "keep the messages of these rooms, separated by commas; \"\" empties the list"},
				{Name: "category", Also: "categories", Field: "categories", Kind: Words, Value: "CATEGORIES",
					Help: "keep the messages of all rooms in these categories, separated by commas; " +
						"\"\" empties the list"},
				{Name: "user", Also: "user-uri", Field: "user_uri", Kind: Words, Value: "CUSTODIANS",
					Help: "keep only what these people wrote or received, separated by commas: alice@example.com, " +
						"alice, a display name, or group:NAME for whoever was, is or becomes a member"},
				{Name: "with-rooms", Kind: Flag,
					Help: "also keep what these people received or read; on in a new hold, " +
						"unless you give --with-rooms=false or --with-conversations"},
				{Name: "with-conversations", Kind: Flag,
					Help: "in a new hold: of what these people received, keep only their direct conversations"},
				{Name: "remark", Value: "TEXT", Help: "why you change the hold; its reason stays"},
				{Name: "since", Also: "start-date", Field: "start_date", Kind: Time, Value: "TIME",
					Help: "keep only messages posted at this time or later"},
				{Name: "until", Also: "end-date", Field: "end_date", Kind: End, Value: "TIME",
					Help: "keep only messages posted at this time or earlier; " +
						"a date alone includes the whole day (UTC)"},
				{Name: "from-offset", Kind: Number, Value: "N", Help: "keep only messages whose event has the offset N or a higher one"},
				{Name: "create", Kind: Switch, Help: "make a new hold; fail if a hold with this name already exists"}, revision("hold")}},
		{Words: "hold get", Arg: OneOrAll, ArgWord: "HOLD", ArgFlag: "identity", Short: "Show a legal hold, or all", Method: http.MethodGet, Path: "/holds", Right: roles.HoldRead,
			Options: []Option{released, ofUser, resultSize}, Columns: columns, All: all},
		{Words: "hold list", Short: "List the legal holds", Method: http.MethodGet, Path: "/holds",
			Right: roles.HoldRead, Options: []Option{released, ofUser, resultSize}, Columns: columns, All: all},
		{Words: "hold rm", Arg: One, ArgWord: "HOLD", ArgFlag: "identity", Short: "Release a legal hold", Long: "The hold no longer protects its messages: they can be removed, and the pool purges any that have expired.",
			Method: http.MethodDelete, Path: "/holds/{}", Right: roles.HoldChange, Question: "Release legal hold %s?", Done: "hold {removed} is released (event {offset})",
			Options: []Option{{Name: "reason", Value: "TEXT", Query: true, Help: "the reason for the release"}}},
	}, matters()...)
}

func addIns() []Verb {
	url := Option{Name: "url", Value: "URL", Help: "http or https address of the page"}
	trusted := Option{Name: "trusted", Kind: Flag, Default: "false",
		Help: "tell the page the room and the user, and let it add text to drafts; a URL of another origin ends this"}
	out := object{word: "addin", noun: "add-in", arg: "ADDIN", find: "name or GUID", path: "/add-ins", nameKey: "name", nameFlag: "name", read: roles.AddInRead, create: roles.AddInChange,
		makes: "Register an add-in", shows: "Show an add-in, or all", alters: "Change an add-in", drops: "Remove an add-in that no room uses", question: "Remove add-in %s?",
		fields: []Option{url, trusted}, onSet: []Option{newName},
		columns: []Column{{"NAME", "add_in"}, {"URL", "url"}, {"ROOMS", "rooms"}, {"ID", "id"}}}.verbs()
	out[0].Options[0].Required = true
	return out
}

// ImportOptions are the options for importing a directory. The program handles them, not the API.
var ImportOptions = []Option{
	{Name: "format", Value: "FORMAT", Values: []string{"csv", "ldif"}, Default: "inferred from the file name", Help: "format of the file"},
	{Name: "lenient", Kind: Switch, Help: "skip group members that match no account or group, instead of refusing the file"},
	{Name: "all-people", Kind: Switch,
		Help: "the LDIF file has all people: a posixGroup loses the others even if a memberUid names no account"},
	{Name: "encoding", Value: "CODE PAGE", Help: "code page of the file, if it is neither UTF-8 nor UTF-16: for example windows-1252 or cp850"},
	{Name: "address-from", Kind: Words, Value: "ATTRIBUTES", Help: "attributes that may contain the SIP address; the first one that has a value is used", Default: "msRTCSIP-PrimaryUserAddress, proxyAddresses, mail"},
	{Name: "dry-run", Kind: Switch, Help: "the same as --what-if"},
}

func directory() []Verb {
	unit := func(what string) Option {
		return Option{Name: "unit", Value: "DN", Help: "put the " + what + " into this organisational unit; \"\" for none"}
	}
	out := object{word: "user", noun: "user", arg: "ADDRESS", find: "address, a name in the pool's domain, or id",
		path: "/users", nameKey: "user", nameFlag: "identity",
		read: roles.UserRead, create: roles.UserChange,
		makes: "Make an account", shows: "Show an account, or all that match the filters", alters: "Change an account", drops: "Remove an account with its sessions and roles", question: "Remove user %s, with all roles?",
		long: map[string]string{"set": "A password, even the same one again, ends all sign-ins, " +
			"tokens and connections of the user at once. So does disabling the account.\n\n" +
			"With --address the person keeps roles, groups, read markers, holds, tokens and messages, " +
			"and signs in again. SIP Digest needs the earlier\n" +
			"address as its user name until the password is set again.",
			"new": "An account without a password cannot sign in with Digest or NTLM. An address without a domain gets the pool's domain."},
		body: objects.UserChange{},
		fields: []Option{
			{Name: "display-name", Value: "NAME", Help: "name that other users see", Default: "the address without its domain"}, {Name: "email", Value: "ADDRESS", Help: "e-mail address"},
			{Name: "enable-persistent-chat", Kind: Flag, Default: "true", Help: "allow this user to use chat rooms, unless a policy forbids it"},
			{Name: "disabled", Field: "enable_persistent_chat", Kind: Flag, Inverse: true,
				Help: "disable the account; the opposite of --enable-persistent-chat"},
			{Name: "password", Kind: Password, Help: "password of at least 8 characters"},
			{Name: "common-name", Field: "name", Value: "NAME", Help: "name of the account in its organisational unit (the CN of its distinguished name)"}, {Name: "given-name", Value: "NAME", Help: "given name"},
			{Name: "surname", Value: "NAME", Help: "surname"}, {Name: "company", Value: "NAME", Help: "company"}, unit("account"), asObject,
		},
		onSet: []Option{{Name: "address", Value: "ADDRESS", Help: "new address of the same person"},
			{Name: "guest-until", Kind: End, Value: "TIME",
				Help: "only for a guest: when the access ends; a date alone includes that day (UTC)"}},
		onGet: append(query(filter("only users with these words in their address or display name"),
			Option{Name: "member-of", Value: "PRINCIPALS"}.only("direct and indirect members of these groups "+
				"(their names), units (their distinguished names) or domains (domain:NAME)"),
			Option{Name: "policy", Value: "NAMES"}.only("users with these policies; \"\" for none"),
			Option{Name: "guests", Kind: Flag, Help: "only guests; --guests=false: only the others",
				Columns: []Column{{"USER", "user"}, {"NAME", "display_name"}, {"EMAIL", "email"}, {"CHAT", "may_chat"},
					{"PASSWORD", "password_set"}, {"UNTIL", "guest_until"}}},
			Option{Name: "enabled", Kind: Flag,
				Help: "only users who may use chat rooms; --enabled=false: only users who may not"}),
			both(asObject), listSize),
		columns: []Column{{"USER", "user"}, {"NAME", "display_name"}, {"EMAIL", "email"}, {"CHAT", "may_chat"}, {"POLICY", "policy"}, {"PASSWORD", "password_set"}},
	}.verbs()
	out = append(out,
		Verb{Words: "user sign-ins", Arg: One, ArgWord: "ADDRESS", ArgFlag: "identity", Short: "Show the sign-ins, tokens and connections of a user",
			Long: "TYPE is one of:\n\n  page      a browser that has signed in with a password\n" +
				"  provider  a browser that has signed in through single sign-on\n" +
				"  bot       a token for a room\n" +
				"  sip       a SIP device that is connected\n" +
				"  admin     a token for the admin API\n" +
				"  link      a link to set the password\n" +
				"  device    a device password\n\n" +
				"`parley log dump --user ADDRESS` also has those that have ended or were refused.",
			Method: http.MethodGet, Path: "/users/{}/sign-ins", Right: roles.UserRead, Options: []Option{poolOption},
			Columns: []Column{{"ID", "id"}, {"TYPE", "door"}, {"ADDRESS", "address"}, {"SINCE", "since"},
				{"EXPIRES", "expires"}, {"ROOM", "room"}, {"CLIENT", "client"}}},
		Verb{Words: "user sign-out", Arg: One, ArgWord: "ADDRESS", ArgFlag: "identity", Short: "End all sign-ins, tokens and connections of a user, or one",
			Long: "They end on all nodes and for good, and the user leaves the rooms. Whoever knows the password can sign in again, and SIP clients do so by\n" +
				"themselves. To keep somebody out, use `parley user passwd` or `parley user disable`.",
			Method: http.MethodDelete, Path: "/users/{}/sign-ins", Right: roles.UserChange, Done: "ended for {user}: {ended} (event {offset})",
			Options: query(Option{Name: "id", Kind: Names, Split: true, Value: "IDS",
				Help: "end only these; 'parley user sign-ins' shows the ids"})},
		Verb{Words: "user sign-out-all", Short: "End the sign-ins, tokens and connections of all users",
			Long: "Use it after a restore or a recovery, which brings back sign-ins and tokens that had been ended.\n" +
				"Everybody must sign in again, and bots need new tokens. Passwords do not change. The tokens of\n" +
				"administrators who have no account stay valid: `parley admin token rm` revokes those.",
			Method: http.MethodDelete, Path: "/sign-ins", Right: roles.AdminChange, Slow: true,
			Question: "Sign out all users, and revoke the tokens of all bots?",
			Done:     "signed out {users} accounts (event {offset})"},
		Verb{Words: "user password-link", Arg: One, ArgWord: "ADDRESS", ArgFlag: "identity", Short: "Make a link with which a user sets a password",
			Long:   "Hand the link to the user. It works once, for 7 days, and replaces an earlier link. A password that the user has stays valid until\nthe link is used. `parley user sign-out` revokes it.",
			Method: http.MethodPost, Path: "/users/{}/password-link", Right: roles.UserChange, Done: "{link}",
			Options: []Option{{Name: "mail", Kind: Flag, Query: true, Help: "also send the link by mail"}}},
		Verb{Words: "user clear-profile", Arg: One, ArgWord: "ADDRESS", ArgFlag: "identity",
			Short: "Empty the profile of a user, and erase its earlier versions",
			Long: "Open tabs can show the profile until they are reloaded. The pool erases all its versions from\n" +
				"the audit log once no legal hold and no minimum retention covers them. The account may be gone.",
			Method: http.MethodDelete, Path: "/users/{}/profile", Right: roles.MessageRemove,
			Question: "Erase the profile of %s?", Done: "the profile of {user} is empty (event {offset})"},
		Verb{Words: "user bot-tokens", Short: "Show the tokens of bots, of all users", Long: "`parley user sign-out ADDRESS --id ID` revokes one.",
			Method: http.MethodGet, Path: "/bot-tokens", Right: roles.UserRead,
			Options: []Option{filter("only tokens whose user or room contains these words"), resultSize, skip},
			Columns: []Column{{"USER", "user"}, {"ID", "id"}, {"ROOM", "room"}, {"SINCE", "since"}, {"CLIENT", "client"}}},
		Verb{Words: "user invitations", Short: "Show the mailed invitations of people who cannot sign in yet",
			Long: "A queued invitation waits for the mail server for up to 7 days. `parley pool jobs` shows the\n" +
				"server's last answer at the job mail. `parley user sign-out` withdraws the invitation.",
			Method: http.MethodGet, Path: "/invitations", Right: roles.UserRead,
			Options: []Option{{Name: "status", Value: "STATUS", Values: []string{"queued", "sent", "failed"},
				Query: true, Help: "only invitations that are queued, sent or failed"}, resultSize, skip},
			Columns: []Column{{"USER", "user"}, {"MAIL", "mail_to"}, {"STATUS", "status"}, {"SINCE", "since"},
				{"WHY", "detail"}}},
		Verb{Words: "user duplicates", Short: "Show accounts that may belong to one person",
			Long:   "Two accounts are listed if they share a present, former or mail address, and one is enabled.",
			Method: http.MethodGet, Path: "/duplicate-accounts", Right: roles.UserRead,
			Columns: []Column{{"USER", "user"}, {"OTHER", "other"}, {"WHY", "why"}}},
		Verb{Words: "user accept-groups", Arg: One, ArgWord: "ADDRESS", ArgFlag: "identity",
			Short: "Accept the waiting changes of a user's groups from the single sign-on provider",
			Long: "A change waits if it would end an information barrier, a supervision or a similar rule for the\n" +
				"user, or if the provider has stopped sending the groups of more than ten people in an hour.\n" +
				"The health check provider-groups names such users, and --what-if shows what would follow.",
			Method: http.MethodPost, Path: "/users/{}/accept-groups", Right: roles.UserChange,
			Done: "{user} now has the provider's groups (event {offset})"},
		Verb{Words: "user unbind", Arg: One, ArgWord: "ADDRESS", ArgFlag: "identity",
			Short: "Undo the binding of an account to a user of the single sign-on (OIDC) provider",
			Long: "The first single sign-on binds an account to that user of the provider; " +
				"`parley user get` shows to whom. This command\n" +
				"ends the account's sign-ins, tokens and earlier password. Before `parley pool upgrade finish`, it\n" +
				"ends only the single sign-ons.",
			Method: http.MethodDelete, Path: "/users/{}/binding", Right: roles.UserChange, Done: "{user} is no longer bound (event {offset})"})
	out = append(out, object{word: "group", noun: "group", arg: "GROUP", find: "name, GUID, group:GUID or distinguished name", path: "/groups", nameKey: "name", nameFlag: "name",
		read: roles.UserRead, create: roles.UserChange,
		makes: "Make a group", shows: "Show a group, or all that match the filters", alters: "Change a group", drops: "Remove a group; refused while a category lists it", question: "Remove group %s?",
		long: map[string]string{"set": "Users who lose access to a room because of the change leave it at once."},
		body: objects.GroupChange{},
		fields: []Option{{Name: "email", Value: "ADDRESS", Help: "e-mail address"}, unit("group"),
			{Name: "members", Kind: List, Value: principals, Help: "members (users and groups)"},
			{Name: "claim-value", Value: "VALUE",
				Help: `whoever has this value in the claim oidc.groups_claim is a member; "": none`},
			asObject},
		onSet: []Option{newName},
		onGet: append(query(Option{Name: "filter", Value: "WORDS", Help: "only groups with these words in their name or description"},
			Option{Name: "member", Value: "PRINCIPALS"}.only("groups that contain one of these, directly or not")),
			both(asObject), listSize),
		columns: []Column{{"NAME", "name"}, {"MEMBERS", "members"}, {"USERS", "users"}, {"UNIT", "unit"}, {"GROUP", "group"}},
	}.verbs()...)
	return append(out, object{word: "ou", noun: "organisational unit", arg: "DN", find: "distinguished name, GUID or ou:GUID", path: "/units", nameKey: "name", nameFlag: "name",
		read: roles.UserRead, create: roles.UserChange,
		makes: "Make an organisational unit", shows: "Show an organisational unit, or all that match the filters", alters: "Change or move an organisational unit",
		drops: "Remove an empty organisational unit; refused while a category lists it", question: "Remove organisational unit %s?",
		long:   map[string]string{"new": "DN is the name of the unit, or its distinguished name, which also names the parent unit: `parley ou new OU=Ulm,OU=Europe`."},
		body:   objects.UnitChange{},
		fields: []Option{{Name: "parent", Value: "DN", Help: "put the unit into this parent unit; \"\" for none"}}, onSet: []Option{newName},
		onGet:   []Option{filter("only units with these words in their distinguished name or description")},
		columns: []Column{{"DN", "distinguished_name"}, {"DESCRIPTION", "description"}, {"USERS", "users"}, {"UNIT", "unit"}},
	}.verbs()...)
}

func policies() []Verb {
	out := object{word: "policy", noun: "policy", arg: "IDENTITY", find: "global, site:NAME, pool:DOMAIN or user:NAME", path: "/policies", nameKey: "identity", nameFlag: "identity", setElse: "global",
		read: roles.PolicyRead, create: roles.PolicyChange,
		makes: "Make a policy for the pool, for a site, or for users to whom you grant it", shows: "Show a policy, or all", alters: "Change a policy; the global one if none is named",
		drops: "Remove a policy; removing the global one resets it to the defaults", question: "Remove policy %s?",
		dropForce: "remove the policy even if it is granted, and do not ask for confirmation",
		long: map[string]string{
			"new": policyScopeHelp,
			"set": policyScopeHelp + "\nOnly the most specific policy that applies to a user counts; the values of other policies are not mixed in.\nUsers who may no longer chat leave all rooms at once.",
			"rm": "To remove a policy that is granted, you must give --force. " +
				"Its users, groups and units then lose it."},
		fields: []Option{{Name: "enable-persistent-chat", Kind: Flag, Default: "false",
			Help: "allow the users of this policy to use chat rooms"}, description("policy")},
		onGet: []Option{globs("policies whose identity matches")},
		columns: []Column{{"IDENTITY", "identity"}, {"CHAT", "enable_persistent_chat"}, {"GRANTED", "granted"},
			{"GROUPS", "granted_groups"}, {"UNITS", "granted_units"}, {"DESCRIPTION", "description"}},
	}.verbs()
	out = append(out, Verb{Words: "policy grant", Arg: Several, ArgWord: "ADDRESS", ArgFlag: "identity",
		ArgKey: "users", ArgOr: []string{"group", "unit"},
		Short: "Assign a policy to users, groups or organisational units, or take it from them",
		Long: "A user's own policy applies first, then those of the user's groups and units, of which one that " +
			"forbids chat wins.\n" +
			"If the command fails for any of the named, it changes none of them. " +
			"With --policy \"\" they lose the policy that was assigned to them.",
		Method: http.MethodPost, Path: "/policies/grant", Right: roles.PolicyGrant,
		Options: []Option{{Name: "policy", Also: "policy-name", Value: "NAME", Required: true,
			Help: "name of a policy made with 'parley policy new user:NAME'; \"\" for none"},
			{Name: "group", Field: "groups", Kind: Words, Value: "GROUPS",
				Help: "assign it to these groups, which includes their nested groups"},
			{Name: "unit", Also: "ou", Field: "units", Kind: Words, Value: "DN",
				Help: "assign it to these organisational units, which includes the units below them"}}})
	out = append(out, object{word: "config", noun: "configuration", arg: "IDENTITY", path: "/configurations", nameKey: "identity", nameFlag: "identity", setElse: "global",
		read: roles.ConfigurationRead, create: roles.ConfigurationChange,
		makes: "Make a configuration (limits such as the size of messages) for a site or the pool", shows: "Show one or all configurations (limits such as the size of messages)", alters: "Change a configuration (limits such as the size of messages); the global one if none is named",
		drops: "Remove a configuration (limits such as the size of messages); removing the global one resets it to the defaults", question: "Remove configuration %s?",
		long: map[string]string{"new": scopeHelp + ".", "set": scopeHelp + ".\nOnly the most specific configuration counts: the pool's, otherwise the site's, otherwise the global one.\nValues from different configurations are not mixed."},
		fields: []Option{
			{Name: "default-chat-history", Kind: Number, Value: "N", Min: 1, Max: 500, Default: "30",
				Help: "number of earlier messages that a client gets if it does not ask for a number"},
			{Name: "max-file-size-kb", Kind: Number, Value: "N", Max: 1<<32 - 1, Default: "20000", Help: "maximum size of a file, in kilobytes"},
			{Name: "participant-update-limit", Kind: Number, Value: "N", Max: 1_000_000, Default: "75", Help: "number of users in a room above which clients do not get the list of participants"},
			{Name: "room-management-url", Value: "URL", Help: "address of your own web page for managing rooms", Default: "the pool's pages"},
			{Name: "message-size-limit", Kind: Number, Value: "N", Min: 128, Max: 64_000, Default: "8000", Help: "maximum size of a message, in bytes of text"},
			{Name: "story-size-limit", Kind: Number, Value: "N", Min: 128, Max: 64_000, Default: "64000", Help: "maximum size of a story, in bytes of text"},
			{Name: "search-limit", Kind: Number, Value: "N", Min: 1, Max: 10_000, Default: "999", Help: "maximum number of results of a search"},
			fileQuota("all files of the pool"),
			{Name: "default-keep-at-least", Field: "default_keep_at_least_days", Kind: Number, Days: true,
				Value: "DAYS", Max: 36_525, Default: "0",
				Help: "minimum retention of new and imported categories; 0: none. Only for the global configuration"},
		},
		onGet: []Option{globs("configurations whose identity matches")},
		columns: []Column{{"IDENTITY", "identity"}, {"HISTORY", "default_chat_history"}, {"FILE-KB", "max_file_size_kb"}, {"ROSTER", "participant_update_limit"},
			{"MESSAGE", "message_size_limit"}, {"STORY", "story_size_limit"}, {"SEARCH", "search_limit"},
			{"DEFAULT-KEEP", "default_keep_at_least_days"}, {"URL", "room_management_url"}, {"APPLIES", "effective"}},
	}.verbs()...)
	archiving := object{word: "compliance", noun: "compliance configuration", arg: "IDENTITY", path: "/compliance", nameKey: "identity", nameFlag: "identity", setElse: "global",
		read: roles.ComplianceRead, create: roles.ComplianceChange,
		makes: "Make a compliance configuration for a site or the pool", shows: "Show a compliance configuration, or all", alters: "Change a compliance configuration; the global one if none is named",
		drops: "Remove a compliance configuration; removing the global one resets it to the defaults", question: "Remove compliance configuration %s?",
		long: map[string]string{"get": archivingHelp, "new": archivingHelp + "\n" + scopeHelp + ".", "set": archivingHelp + "\n" + scopeHelp + "."},
		fields: []Option{
			{Name: "adapter-name", Value: "NAME", Help: "a label of your choice"},
			{Name: "adapter-type", Value: "TYPE", Default: "none",
				Help: "lyncxml, or the .NET type name of Microsoft's XML adapter"},
			{Name: "adapter-output-directory", Value: "DIR", Help: "directory on the nodes for the XML files; no other archive may use it"},
			{Name: "every", Also: "run-interval", Field: "run_interval", Value: "DURATION",
				Help: "time between two deliveries to the directory, 1 minute to 30 days: " +
					"15m, 1h30m or [days.]hh:mm:ss", Default: "00:15:00"},
			{Name: "one-chat-room-per-output-file", Kind: Flag, Default: "false", Help: "write one file for each room"},
			{Name: "add-chat-room-details", Kind: Flag, Default: "false", Help: "write the description, category, type and privacy of each room too"},
			{Name: "add-user-details", Kind: Flag, Default: "false", Help: "write the given name, surname and company of each user too; files can become much larger"},
			{Name: "create-file-attachments-manifest", Kind: Flag, Default: "false", Help: "write a list of the files that users shared, next to each output file"},
			{Name: "custom-configuration", Value: "XSLT", Help: "must be empty: parley applies no XSLT stylesheet"},
		},
		onGet: []Option{globs("configurations whose identity matches")},
		columns: []Column{{"IDENTITY", "identity"}, {"ADAPTER", "adapter_name"}, {"TYPE", "adapter_type"}, {"DIRECTORY", "adapter_output_directory"}, {"INTERVAL", "run_interval"},
			{"APPLIES", "effective"}, {"FEED", "feed"}},
	}.verbs()
	for i := range archiving {
		if v := &archiving[i]; v.Name() == "new" || v.Name() == "set" {
			v.NoteIf, v.Note = []string{"feed"}, "NOTE: the pool archives nothing for this configuration. That needs --adapter-type lyncxml, --adapter-output-directory, and an identity that applies to the pool (effective)"
		}
	}
	return append(out, archiving...)
}

func poolVerbs() []Verb {
	out := object{word: "endpoint", noun: "endpoint", arg: "ADDRESS", find: "SIP address", path: "/endpoints", nameKey: "sip_address", nameFlag: "sip-address",
		read: roles.EndpointRead, create: roles.EndpointChange, makes: "Give the pool another SIP address", shows: "Show one or all of the pool's additional SIP addresses", drops: "Remove one of the pool's additional SIP addresses",
		question: "Remove the address %s from the pool?", fields: []Option{{Name: "display-name", Value: "NAME", Help: "name that contact lists show"}}, onGet: []Option{globs("addresses that match")},
		columns: []Column{{"ENDPOINT", "endpoint"}, {"NAME", "display_name"}}}.verbs()
	return append(out,
		Verb{Words: "admin get", Arg: OneOrAll, ArgWord: "ADMIN", ArgFlag: "identity", Short: "Show an administrator, or all", Method: http.MethodGet, Path: "/admins", Right: roles.AdminRead,
			Columns: []Column{{"ADMIN", "admin"}, {"ROLES", "roles[]"}, {"TOKENS", "tokens"}, {"CONFIGURED", "configured"}}},
		Verb{Words: "admin set", Arg: One, ArgWord: "ADMIN", ArgFlag: "identity", Short: "Change the roles of an administrator",
			Long:   rolesHelp,
			Method: http.MethodPatch, Path: "/admins/{}", Right: roles.AdminChange, Options: []Option{{Name: "roles", Kind: List, Value: "ROLES", Help: "roles"}}},
		Verb{Words: "admin self", Short: "Show who you are and what you may do", Method: http.MethodGet, Path: "/self"},
		Verb{Words: "admin token get", Arg: OneOrAll, ArgWord: "TOKEN", ArgFlag: "identity", Short: "Show a token (by GUID), or all that the pool has issued", Method: http.MethodGet, Path: "/admin-tokens",
			Right: roles.AdminRead,
			Options: append(query(
				Option{Name: "admin", Value: "ADMINS", Split: true}.only("tokens of these administrators")),
				resultSize, skip, both(poolOption)),
			Columns: []Column{{"TOKEN", "token"}, {"ADMIN", "admin"}, {"ROLES", "roles[]"}, {"ISSUED", "issued_at"}, {"EXPIRES", "expires"}, {"EXPIRED", "expired"}, {"DESCRIPTION", "description"}}},
		Verb{Words: "admin token rm", Arg: One, ArgWord: "TOKEN", ArgFlag: "identity", Short: "Revoke a token", Method: http.MethodDelete, Path: "/admin-tokens/{}", Right: roles.AdminChange,
			Question: "Revoke token %s?", Done: "token {removed} is revoked (event {offset})"},
		Verb{Words: "token get", Short: "Show the tokens that act as you, and who has issued them",
			Method: http.MethodGet, Path: "/self/tokens", Right: roles.OwnToken,
			Columns: []Column{{"TOKEN", "token"}, {"ISSUED", "issued_at"}, {"ISSUED-BY", "issued_by"},
				{"EXPIRES", "expires"}, {"EXPIRED", "expired"}, {"DESCRIPTION", "description"}}},
		Verb{Words: "token rm", Arg: One, ArgWord: "TOKEN", ArgFlag: "identity",
			Short:  "Revoke one of your tokens, and those that were issued with it",
			Method: http.MethodDelete, Path: "/self/tokens/{}", Right: roles.OwnToken,
			Question: "Revoke token %s?", Done: "token {removed} is revoked (event {offset})"},
		Verb{Words: "pool get", Short: "Show domain, address, site and leader of the pool", Method: http.MethodGet, Path: "/pool", Right: roles.PoolRead, Options: []Option{poolOption}},
		Verb{Words: "pool jobs", Short: "List the background jobs, with their last success and error",
			Long: "A job is listed for each node on which it fails, or else for one node that runs it.\n" +
				"On a terminal, failing and important jobs come first, and one line counts the housekeeping jobs.\n" +
				"A node forgets the results when it restarts.",
			Method: http.MethodGet, Path: "/jobs", Right: roles.PoolRead,
			Options: []Option{{Name: "all-nodes", Kind: Flag, Query: true, Help: "list each job for every node"}},
			Columns: []Column{{"JOB", "job"}, {"FOR", "subject"}, {"NODE", "node"}, {"STATE", "state"},
				{"SUCCEEDED", "last_success"}, {"FAILED", "last_failure"}, {"ERROR", "last_error"}}},
		Verb{Words: "pool set", Short: "Set the site of the pool", Method: http.MethodPatch, Path: "/pool", Right: roles.PoolChange,
			Options: []Option{{Name: "site", Value: "NAME", Help: "site that the pool belongs to: the policies and configurations of site:NAME then apply to the pool; \"\" for none"}}},
		Verb{Words: "pool servers get", Short: "Show which nodes are set to accept new connections", Method: http.MethodGet, Path: "/active-servers", Right: roles.PoolRead, Options: []Option{poolOption}},
		Verb{Words: "pool servers set", Short: "Set which nodes accept new connections", Long: "Nodes that accept new connections are called active servers. The other nodes are idle:\nthey keep their current SIP clients, but refuse new ones.",
			Method: http.MethodPatch, Path: "/active-servers", Right: roles.PoolChange,
			Options: []Option{{Name: "active-servers", Kind: List, Value: "NODES", Min: 1, Help: "nodes that accept new connections"}, {Name: "swap", Kind: Switch, Help: "make the active nodes idle, and the idle nodes active"}}},
	)
}

// Levels are the levels of an export.
var Levels = []string{"all", "user", "category", "roomdirectory", "content"}

// TokenOptions are the options of `admin token new`, which creates the token itself and sends only its hash.
var TokenOptions = []Option{
	{Name: "roles", Kind: Words, Value: "ROLES", Help: "roles to add, such as auditor or compliance-officer"},
	{Name: "expires", Kind: Time, Value: "TIME", Help: "time at which the token expires; a date alone means the start of that day", Default: "never"},
	description("token"),
	{Name: "token-file", Value: "FILE", Help: "write the token to this new file, which only you can read, instead of printing it"},
}

// ExportOptions are the options of `data export`.
var ExportOptions = []Option{
	{Name: "file-name", Value: "FILE", Help: "file to write, as an alternative to the argument; - is standard output"},
	{Name: "level", Value: "LEVEL", Values: Levels, Default: "all", Help: "what to export: all; user: accounts, groups and units; category: categories; roomdirectory: rooms and add-ins; content: messages"},
	{Name: "category", Also: "scope", Kind: Words, Value: "CATEGORIES",
		Help: "only these categories, their rooms and messages", Default: "all"},
	{Name: "since", Also: "start-date", Field: "start_date", Kind: Time, Value: "TIME",
		Help: "only messages posted at this time or later"},
	{Name: "files", Kind: Flag, Help: "also export the files that the exported messages link to"},
	{Name: "disable-exported-nodes", Kind: Switch, Help: "disable the exported rooms when the file is complete"},
	{Name: "report", Value: "FILE", Help: "write a report about the export into this file, as an HTML page"},
	force,
}

// DataImportOptions are the options of `data import`.
var DataImportOptions = []Option{
	{Name: "file-name", Value: "FILE", Help: "file to read, as an alternative to the argument; - is standard input"},
	{Name: "report", Value: "FILE", Help: "write a report about the import into this file, as an HTML page"},
	{Name: "dry-run", Kind: Switch, Help: "the same as --what-if"},
	{Name: "overwrite", Kind: Switch, Help: "let the add-ins, categories and rooms of a converted file replace those of the pool that have their id or name"},
	{Name: "recreate-removed", Kind: Switch,
		Help: "also import the rooms, groups and exported accounts that were removed in this pool"},
}

// All returns all verbs that only send a request.
// Callers must not change the table.
func All() []Verb { return sharedTable() }

var sharedTable = sync.OnceValue(buildTable)

func buildTable() []Verb {
	all := slices.Concat(rooms(), messages(), desk(), categories(), holds(), walls(), approvals(), addIns(), directory(), sources(), policies(), poolVerbs())
	all = slices.Concat(all, contentPolicies(), bots())
	all = slices.Concat(all, supervisions(), reviews(), userShortcuts(), retentions())
	all = append(all, secondFactors()...)
	all = append(all, devicePasswords()...)
	all = append(all, fileReading()...)
	all = append(all, monitoringNotice()...)
	return explained(all)
}

// Flags returns the names of the options with the values true and false, so that both --x true and --x=true are accepted.
func Flags() (out []string) {
	for _, v := range All() {
		for _, o := range v.Options {
			if o.Kind == Flag && !slices.Contains(out, "--"+o.Name) {
				out = append(out, "--"+o.Name)
			}
		}
	}
	return out
}

const rolesHelp = `ADMIN is an account, such as bob or bob@example.com, or admin:NAME for an administrator
without an account.
A bare NAME means admin:NAME if that administrator exists, or if there is no such account. The roles are:

  administrator       may do everything
  auditor             may read everything, but change nothing
  compliance-officer  searches and exports, and manages legal holds, information barriers and supervision
  operator            keeps the pool running, but sees no content
  reviewer            reads and decides only the review items that are assigned to them
  user-administrator  manages accounts and groups, and decides who may chat`
