package rooms

import (
	"slices"
	"strings"
	"unicode/utf8"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/policy"
)

// Limits of messages and searches. Those that a configuration sets are in policy.DefaultConfiguration.
const (
	MaxHistory        = 500   // messages in one answer: the highest DefaultChatHistory of Microsoft's server
	MaxRTFBytes       = 64000 // UTF-8 bytes of the RTF form of a message
	MaxLinks          = 100   // of one message
	MaxQueryBytes     = 1024
	MaxAuthors        = 100  // in one query
	MaxImportMessages = 2000 // in one command
)

// fileLink marks a link to a file in the text of a message.
const fileLink = "ma-filelink:"

// Post sends a message to a room. Line ends are LF. A story has a title and its own size limit. Links are the links in Text,
// as the wire codec found them: a file link needs a category that allows files.
type Post struct {
	Room event.RoomID
	Text string
	RTF  string
	event.Traits
	Alert bool
	Story bool
	Title string
	Links []event.Link

	Followers []event.Principal // of a reply: who follows its thread from now on

	Originals []chatcmd.OriginalLookup // of its links to messages; the node that submits the command sets them
}

func (m *Post) Code(c *wire.Coder) {
	wire.Str(c, 1, &m.Room)
	wire.Str(c, 2, &m.Text)
	wire.Str(c, 3, &m.RTF)
	c.Bool(4, &m.Alert)
	c.Bool(5, &m.Story)
	wire.Str(c, 6, &m.Title)
	wire.Subs(c, 7, &m.Links, (*event.Link).Code)
	wire.Strs(c, 8, &m.Followers)
	wire.Subs(c, 9, &m.Originals, (*chatcmd.OriginalLookup).Code)
	m.CodeTraits(c)
}

// ReadHistory asks for messages of a room. Without UpTo it asks for the last ones: Last of them, or the configured number
// if Last is 0. With UpTo it asks for the ids From to UpTo, at most Last of them. To read by time, the caller finds the ids
// in the history first. Result.First and Result.Last are the ids to show.
type ReadHistory struct {
	Room event.RoomID `wire:"1"`
	Last uint64       `wire:"2"`
	From uint64       `wire:"3"`
	UpTo uint64       `wire:"4"`

	// Counted says that the caller has limited the number of messages from From to UpTo, so that the range is not shortened,
	// however many ids it has.
	Counted bool `wire:"5"`
}

// ReadMessages asks for at most MaxHistory messages of a room that need not follow each other, such as pinned ones. Each run of ids
// is a read. Result.Last is the highest id to show.
type ReadMessages struct {
	Room event.RoomID `wire:"1"`
	IDs  []uint64     `wire:"2"`
}

// SearchMessages records that By searched rooms and was shown Found messages. By must have the right to read every room: the
// caller checks State.Rights and State.ShowsHistory before it searches. Nothing is shown of the rooms in Result.Refused.
type SearchMessages struct {
	Rooms []event.RoomID `wire:"1"`
	Query event.Query    `wire:"2"`
	Limit uint64         `wire:"3"`
	Found uint64         `wire:"4"`

	Shown      []event.Hit `wire:"5"` // in Rooms
	Everywhere bool        `wire:"6"` // as in the event; Rooms may be empty then
	HasFile    bool        `wire:"7"` // as in the event
	Important  bool        `wire:"8"` // as in the event

	Contents bool            `wire:"9"`  // as in the event
	Excerpts []event.FileHit `wire:"10"` // the same
}

// Post decides a message (rules R6 and R14).
func (d Decider) Post(c *Post) (rules.Decision, error) {
	decision, err := d.postAs(c, event.Replaced{})
	if err != nil || c.ReplyTo == 0 {
		return decision, err
	}
	if followers := d.newFollowers(c.Room, c.Followers); len(followers) > 0 {
		marked := &event.ThreadMarked{ForRoom: c.Room, Root: c.ReplyTo, Change: event.ThreadMention,
			Mentioned: followers, Reply: decision.Result.MessageID}
		// It comes first, so that the reply is unread for the new followers.
		decision.Events = slices.Insert(decision.Events, 0, d.Draft("", marked))
	}
	return decision, nil
}

// postAs decides a message that may replace another one.
func (d Decider) postAs(c *Post, replaces event.Replaced) (rules.Decision, error) {
	r, rights, err := d.Admit("post", c.Room)
	if err != nil {
		return rules.Decision{}, err
	}
	if !d.State.Joined(c.Room, d.By, d.Endpoint, d.Node) {
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeNotJoined, "cannot post: %s is not in room %s; join it first", d.By, c.Room)
	}
	cat := d.State.CategoryTable.Get(r.Info.Category)
	if !rights.Post && (!d.Trusted || r.Info.ReadOnly || state.StandingOf(r).Frozen().Any()) {
		return rules.Decision{}, d.silent("post", r)
	}
	if !replaces.Withdrawn {
		if err := checkPost(c, d.State.Limits(), cat.Info.FileUpload || d.Trusted); err != nil {
			return rules.Decision{}, err
		}
	}
	if d.unarchived(r, cat) {
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeNotArchived, "cannot post to room %s while its archive is behind; try again later", c.Room)
	}
	id := max(d.State.LastMessage(c.Room), d.State.IDFloor()) + 1
	if c.ReplyTo >= id || replaces.Any() && c.ReplyTo >= replaces.Original() {
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeInvalid, "cannot answer message %d: it is not an earlier message of the room", c.ReplyTo)
	}
	if f := checkTraits(&c.Traits, id); f != nil {
		f.Room = c.Room
		return rules.Decision{}, f
	}
	posted := &event.Posted{
		Endpoint: d.Endpoint, MessageID: id, Alert: c.Alert, Text: c.Text, RTF: c.RTF, Traits: c.Traits,
		Story: c.Story, Title: c.Title, Links: c.Links, Unlogged: !cat.Info.ChatHistory, Replaces: replaces,
	}
	if !replaces.Withdrawn {
		posted.Supervisions = d.State.Oversight.SupervisionsOf(d.State.Dir, d.By)
		posted.FileToReview = slices.ContainsFunc(posted.Supervisions, d.State.Oversight.QueuesFiles) &&
			(sharesFile(c) || linksToDownload(c))
	}
	if d.State.Uses(event.Format08) {
		posted.Files = UploadsIn(c.Links)
	}
	return d.One(c.Room, posted, rules.Result{Room: c.Room, MessageID: id})
}

// UploadsIn returns the uploaded file of each link that has one.
func UploadsIn(links []event.Link) (files []event.FileID) {
	for _, link := range links {
		if id, ok := ParseFileURI(link.URI); ok && link.Kind == event.LinkFile {
			files = append(files, id)
		}
	}
	return files
}

// unarchived reports whether nothing may be said in a room, because its archive is behind.
func (d Decider) unarchived(r *state.Room, cat *state.CategoryRow) bool {
	return cat.Info.ArchiveLag != 0 && d.State.FeedTable.Behind(r.ID, cat.ID, &cat.Info, d.State.Head.Awaited, d.Env.At) != ""
}

// hasFile reports whether a file is among the links of a message. Such a message needs no text.
func hasFile(links []event.Link) bool {
	return slices.ContainsFunc(links, func(l event.Link) bool { return l.Kind == event.LinkFile })
}

// sharesFile reports whether a message has a file, or the address of one in its text.
func sharesFile(c *Post) bool { return hasFile(c.Links) || strings.Contains(c.Text, fileLink) }

// linksToDownload reports whether a message has the address from which browsers or bots download a file.
func linksToDownload(c *Post) bool {
	has := func(text string) bool {
		return strings.Contains(text, "/chat/v1/files/") || strings.Contains(text, "/bots/v1/files/")
	}
	return has(c.Text) || has(c.Title) || has(c.RTF) ||
		slices.ContainsFunc(c.Links, func(l event.Link) bool { return has(l.URI) })
}

// silent refuses a caller who may read a room, but not post (R6).
func (d Decider) silent(what string, r *state.Room) *refusal.Refusal {
	if state.StandingOf(r).Frozen().Any() {
		return d.Frozen(what, r)
	}
	if r.Info.ReadOnly {
		return refuseReadOnly(what, r)
	}
	if d.State.LacksSharedRoom(r) {
		return refuseWithoutSharedRoom(what, r)
	}
	if r.Info.Direct != 0 {
		return refusal.InRoom(r.ID, refusal.CodeForbidden, "cannot %s: the category no longer allows direct conversations", what).Breaks(RuleDirect, d.By)
	}
	if r.Info.Type == event.RoomAuditorium {
		return refusal.InRoom(r.ID, refusal.CodeForbidden, "cannot %s: only presenters may post in room %s, and %s is not one; a manager of the room can add presenters", what, r.ID, d.By).Breaks("R6", d.By)
	}
	return refusal.InRoom(r.ID, refusal.CodeForbidden, "cannot %s: only members may post in room %s, and %s is not one; a manager of the room can add members", what, r.ID, d.By).Breaks("R6", d.By)
}

// RuleReadOnly is the rule for archived rooms.
const RuleReadOnly = "R23"

// refuseReadOnly returns the refusal of a write to an archived room.
//
// Rule R23: An archived room (`read_only`) accepts no messages, corrections, reactions or pins, not even from its
// managers. People can still enter, read and search it. Managers and administrators can archive and reopen a room.
// Retention, removals and imports work as before.
func refuseReadOnly(what string, r *state.Room) *refusal.Refusal {
	return refusal.InRoom(r.ID, refusal.CodeForbidden,
		"cannot %s: the room is archived, and so read-only; a manager can reopen it", what).Breaks(RuleReadOnly, "")
}

// checkPost refuses an invalid message. files says whether the room allows files.
func checkPost(c *Post, limits event.ConfigurationInfo, files bool) error {
	refuse := func(code refusal.Code, format string, args ...any) error {
		return refusal.InRoom(c.Room, code, "cannot post to room "+string(c.Room)+": "+format, args...)
	}
	most := limits.MessageSizeLimit
	if c.Story {
		most = limits.StorySizeLimit
		if c.Title == "" {
			return refuse(refusal.CodeInvalid, "a story needs a title")
		}
		if err := rules.CheckText("the title of the story", c.Title, rules.MaxNameCharacters); err != nil {
			return err
		}
	} else if c.Title != "" {
		return refuse(refusal.CodeInvalid, "only a story can have a title")
	}
	switch {
	case c.Text == "" && !hasFile(c.Links):
		return refuse(refusal.CodeInvalid, "the message has no text")
	case uint64(len(c.Text)) > most:
		return refuse(refusal.CodeTooLarge, "the text has %d bytes; the maximum is %d", len(c.Text), most)
	case len(c.RTF) > MaxRTFBytes:
		return refuse(refusal.CodeTooLarge, "the RTF form of the text has %d bytes; the maximum is %d", len(c.RTF), MaxRTFBytes)
	case !utf8.ValidString(c.Text) || !utf8.ValidString(c.RTF):
		return refuse(refusal.CodeInvalid, "the text is not UTF-8")
	case len(c.Links) > MaxLinks:
		return refuse(refusal.CodeTooLarge, "the message has %d links; the maximum is %d", len(c.Links), MaxLinks)
	}
	for i := range c.Links {
		l := &c.Links[i]
		switch l.Kind {
		case event.LinkFile:
			if l.Size > limits.MaxFileSizeKB<<10 {
				return refuse(refusal.CodeTooLarge, "a file has %d bytes; the maximum is %d KB", l.Size, limits.MaxFileSizeKB)
			}
		case event.LinkURL, event.LinkRoom:
		default:
			return refuse(refusal.CodeInvalid, "there is no kind of link %q", l.Kind)
		}
		if l.URI == "" {
			return refuse(refusal.CodeInvalid, "a link has no address")
		}
		if err := rules.CheckLine("the address of a link", l.URI, policy.MaxURL); err != nil {
			return err
		}
		if err := rules.CheckLine("the name of a link", l.Name, policy.MaxURL); err != nil {
			return err
		}
	}
	if !files && sharesFile(c) {
		return refuse(refusal.CodeForbidden, "the category of the room does not allow files")
	}
	return nil
}

// checkTraits refuses invalid traits of the message with an id, whether it is posted or imported.
//
// Rule "Replies": A reply contains no copy of the message that it answers. The quote above a reply shows the original's
// current text, and only to people who may read it.
func checkTraits(t *event.Traits, id uint64) *refusal.Refusal {
	for _, trait := range t.Listed() {
		if name, value, _ := strings.Cut(trait, "="); rules.CheckLine(name, value, rules.MaxNameBytes) != nil {
			return refusal.Refuse(refusal.CodeInvalid, "message %d: %s must be one line of at most %d bytes", id, name, rules.MaxNameBytes)
		}
	}
	return nil
}

// checkQuery refuses an invalid search for messages.
func checkQuery(what string, q *event.Query) error {
	if len(q.Text) > MaxQueryBytes {
		return refusal.Refuse(refusal.CodeTooLarge, "cannot %s: the words to find have %d bytes; the maximum is %d", what, len(q.Text), MaxQueryBytes)
	}
	if len(q.Authors) > MaxAuthors {
		return refusal.Refuse(refusal.CodeTooLarge, "cannot %s: the search names %d authors; the maximum is %d", what, len(q.Authors), MaxAuthors)
	}
	if !utf8.ValidString(q.Text) {
		return refusal.Refuse(refusal.CodeInvalid, "cannot %s: the words to find are not UTF-8", what)
	}
	switch q.Match {
	case "", event.MatchAll, event.MatchOr, event.MatchExact:
	default:
		return refusal.Refuse(refusal.CodeInvalid, "cannot %s: match is %q; use \"all\", \"or\" or \"exact\"", what, q.Match)
	}
	for _, p := range q.Authors {
		if err := rules.CheckLine("cannot "+what+": the address of an author", string(p), rules.MaxPrincipalBytes); err != nil {
			return err
		}
	}
	return nil
}

// ReadHistory fixes which messages an answer shows, so that the log says what was read. It needs no session in the room.
func (d Decider) ReadHistory(c *ReadHistory) (rules.Decision, error) {
	_, rights, err := d.Admit("read the history", c.Room)
	if err != nil {
		return rules.Decision{}, err
	}
	if !rights.ReadHistory && !d.Trusted {
		return rules.Decision{}, d.keptOut("read the history", c.Room)
	}
	e := &event.HistoryRead{Endpoint: d.Endpoint, Asked: c.Last}
	if last := d.State.LastMessage(c.Room); last > 0 && d.State.ShowsHistory(c.Room) {
		e.First, e.Last = d.historyRange(c, last)
	}
	return d.One(c.Room, e, rules.Result{Room: c.Room, First: e.First, Last: e.Last})
}

func (d Decider) ReadMessages(c *ReadMessages) (rules.Decision, error) {
	if len(c.IDs) > MaxHistory {
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeTooLarge, "cannot read %d messages at once; the maximum is %d", len(c.IDs), MaxHistory)
	}
	all, err := d.ReadHistory(&ReadHistory{Room: c.Room})
	if err != nil {
		return rules.Decision{}, err
	}
	out := rules.Decision{Result: rules.Result{Room: c.Room}}
	var run *event.HistoryRead
	for _, id := range slices.Compact(slices.Sorted(slices.Values(c.IDs))) {
		if id == 0 || id > all.Result.Last {
			continue
		}
		if run == nil || id != run.Last+1 {
			run = &event.HistoryRead{Endpoint: d.Endpoint, First: id}
			out.Events = append(out.Events, d.Draft(c.Room, run))
		}
		run.Asked, run.Last, out.Result.Last = run.Asked+1, id, id
	}
	return out, nil
}

func (d Decider) historyRange(c *ReadHistory, last uint64) (from, to uint64) {
	n := c.Last
	if n == 0 {
		n = d.State.Limits().DefaultChatHistory
	}
	n = min(n, MaxHistory)
	if c.UpTo == 0 {
		room, _ := d.State.Room(c.Room)
		return state.FirstOfNewest(&room, n), last
	}
	from, to = max(c.From, 1), min(c.UpTo, last)
	if from > to {
		return 0, 0
	}
	if c.Counted {
		return from, to
	}
	return from, min(to, from+n-1)
}

// SearchMessages records a search. It is refused if the user may not read one of the rooms. Rooms that show no history are
// left out and listed in the result (R14). The node that searched may not have known that yet, so the event may say that
// more was found than is shown, never less.
func (d Decider) SearchMessages(c *SearchMessages) (rules.Decision, error) {
	if c.Everywhere && len(c.Rooms) == 0 {
		if _, err := d.Actor(); err != nil {
			return rules.Decision{}, err
		}
	} else if err := checkRooms("search", c.Rooms); err != nil {
		return rules.Decision{}, err
	}
	query := c.Query
	if query.Match == event.MatchBoolean { // a removal never has operators
		query.Match = event.MatchAll
	}
	if err := checkQuery("search", &query); err != nil {
		return rules.Decision{}, err
	}
	rooms := state.Sorted(c.Rooms)
	var shown []event.RoomID
	var out rules.Result
	for _, id := range rooms {
		if d.Trusted {
			if d.State.RoomTable.Get(id) == nil {
				return rules.Decision{}, refusal.InRoom(id, refusal.CodeNotFound, "cannot search: there is no room %s", id)
			}
			shown = append(shown, id)
			continue
		}
		_, rights, err := d.Admit("search", id)
		if err != nil {
			return rules.Decision{}, err
		}
		if !rights.ReadHistory {
			return rules.Decision{}, d.keptOut("search", id)
		}
		if d.State.ShowsHistory(id) {
			shown = append(shown, id)
		} else {
			out.Refused = append(out.Refused, *refusal.InRoom(id, refusal.CodeForbidden, "room %s was not searched, because its category turns the history off", id).Breaks("R14", ""))
		}
	}
	found := c.Found
	var hits []event.Hit
	for _, h := range c.Shown {
		if _, ok := slices.BinarySearch(shown, h.Room); ok {
			hits = append(hits, h)
		}
	}
	if len(c.Shown) > 0 {
		found = uint64(len(hits))
	}
	if len(shown) == 0 { // the event still says which rooms were searched
		shown, found = rooms, 0
	}
	var room event.RoomID
	if len(shown) == 1 {
		room = shown[0]
	}
	return d.One(room, &event.MessageSearched{Endpoint: d.Endpoint, Rooms: shown, Query: c.Query, Limit: c.Limit, Found: found,
		Shown: hits, Everywhere: c.Everywhere, HasFile: c.HasFile,
		Important: c.Important, Contents: c.Contents, Excerpts: c.Excerpts}, out)
}
