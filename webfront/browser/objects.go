package browser

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"time"

	"parley/internal/access/gate"
	"parley/internal/answer"
	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

// Person is a user.
type Person struct {
	Address string `json:"address"`
	Name    string `json:"name"` // the address if there is no display name
}

func personOf(st *chat.State, p event.Principal) Person {
	u, _ := st.User(p)
	return person(p, u.Info.DisplayName)
}

// authorOf returns who had an address at a time.
func authorOf(st *chat.State, p event.Principal, at event.Time) Person {
	return person(st.Author(p, at))
}

func person(p event.Principal, name string) Person {
	return Person{p.Address(), cmp.Or(name, strings.TrimPrefix(p.Address(), "admin:"))} // administrators have no accounts
}

// Me is the user who has signed in, with the limits that matter to clients.
type Me struct {
	Person
	Domain       string `json:"domain"`
	MessageBytes uint64 `json:"message_bytes"`
	FileBytes    uint64 `json:"file_bytes"`

	Direct      bool         `json:"direct,omitempty"` // the user may begin direct conversations
	Preferences *Preferences `json:"preferences,omitempty"`
	StoryBytes  uint64       `json:"story_bytes"`

	Password  bool   `json:"password,omitempty"`  // the pool has one of the user
	Directory string `json:"directory,omitempty"` // name of the one that has the user's password
	Archived  bool   `json:"archived,omitempty"`  // all rooms are
}

func meOf(st *chat.State, p event.Principal) Me {
	l := st.Limits()
	own, kept := passwordsOf(st, p)
	return Me{personOf(st, p), st.Domain(), l.MessageSizeLimit, l.MaxFileSizeKB << 10, st.MayOpenDirect(p),
		preferencesOf(st, p), l.StorySizeLimit, own, kept, archived(st, nil)}
}

func (c *call) me() error {
	return answer.JSON(c.w, http.StatusOK, meOf(c.front.cfg.Pool.State(), c.ticket.User))
}

// Room is a room as one user sees it.
type Room struct {
	ID          event.RoomID `json:"id"`
	Name        string       `json:"name"`
	Description string       `json:"description,omitempty"`
	Topic       string       `json:"topic,omitempty"`
	Category    string       `json:"category"`
	Privacy     string       `json:"privacy"`
	Auditorium  bool         `json:"auditorium,omitempty"`
	People      int          `json:"people"`
	Last        uint64       `json:"last"`              // id of the newest message
	LastNew     uint64       `json:"last_new"`          // id of the newest one that is neither a correction nor a withdrawal
	Read        uint64       `json:"read"`              // id of the last message that the user has read
	Skipped     []uint64     `json:"skipped,omitempty"` // ids up to it of messages that mention the user and were not in view
	Aside       []uint64     `json:"aside,omitempty"`   // ids after it that are not unread: corrections, and messages that their authors have deleted
	Imports     [][2]uint64  `json:"imports,omitempty"` // ranges of later ids that were imported or skipped
	ByTime      bool         `json:"by_time,omitempty"` // its history is paged by time, not by ids
	Invited     bool         `json:"invited,omitempty"` // the user has become a member and has not opened it yet
	Followed    bool         `json:"followed"`
	History     bool         `json:"history"` // messages can be read later
	MayPost     bool         `json:"may_post"`
	MayEnter    bool         `json:"may_enter"`
	Files       bool         `json:"files,omitempty"`       // the user may share files
	Corrections bool         `json:"corrections,omitempty"` // the user may correct and delete own messages
	Manager     bool         `json:"manager,omitempty"`
	AddIn       string       `json:"add_in,omitempty"` // name of the page that is shown beside the conversation, for those who may enter
	AddInURL    string       `json:"add_in_url,omitempty"`

	Pins     []uint64 `json:"pins,omitempty"` // ids of messages, the oldest pin first
	MayPin   bool     `json:"may_pin,omitempty"`
	MayReact bool     `json:"may_react,omitempty"`

	Visitor  bool         `json:"visitor,omitempty"` // it is not one of the user's rooms, so nothing in it is unread
	Removed  [][2]uint64  `json:"removed,omitempty"` // as Imports, for messages that were removed
	Rewinds  uint32       `json:"rewinds,omitempty"` // Read goes back only when this grows
	Notify   event.Notify `json:"notify,omitempty"`  // the user's level for this room
	Disabled bool         `json:"disabled,omitempty"`
	Direct   bool         `json:"direct,omitempty"`   // it is a direct conversation,
	With     []Person     `json:"with,omitempty"`     // with these other people
	Revision event.Offset `json:"revision,omitempty"` // of the last change of its properties or roles
	Offset   event.Offset `json:"offset,omitempty"`   // of the state that says all this: answers can overtake each other

	NoGroupMentions bool `json:"no_group_mentions,omitempty"` // spans of groups mention nobody here
	Archived        bool `json:"archived,omitempty"`          // a compliance feed takes its messages
	Frozen          bool `json:"frozen,omitempty"`            // by a wall: nobody writes in it
	InvitedByName   bool `json:"invited_by_name,omitempty"`   // Invited, and not through a group

	Left []Person `json:"left,omitempty"` // those of With whose accounts are disabled or removed
	Seen []uint64 `json:"seen,omitempty"` // ids after Read that are not unread, because they were in view
}

func roomOf(st *chat.State, r *chat.Room, user event.Principal) Room {
	cat, _ := st.Category(r.Info.Category)
	rights := st.Rights(r.ID, user)
	m := st.Mark(user, r.ID)
	read := st.ReadUpTo(r, user)
	var addIn event.AddInInfo
	if a, ok := st.AddIn(event.AddInID(r.Info.AddIn)); ok && rights.Join {
		addIn = a.Info
	}
	frozen := st.Frozen(r.ID)
	annotated := cat.Info.ChatHistory && st.Uses(event.Format03) && !frozen
	invited := !m.Opened && rights.Member && r.Info.Direct == 0 && st.Invited(r.ID, user)
	with, left := others(st, r, user)
	return Room{ID: r.ID, Name: gate.RoomName(st, r, user), Description: r.Info.Description, Topic: r.Info.Topic, Category: cat.Info.Name, Privacy: string(r.Info.Privacy),
		Auditorium: r.Info.Type == event.RoomAuditorium, People: r.Participants, Last: r.LastMessage,
		LastNew: cmp.Or(r.LastNew, r.LastMessage), Read: read, Skipped: m.Skipped, Aside: r.Aside(read),
		Seen: m.Seen, Imports: r.Unposted(read), ByTime: byTime(st, r),
		Invited: invited, InvitedByName: invited && st.Role(r.ID, user)&event.RoleMember != 0,
		Followed: m.Followed, History: cat.Info.ChatHistory, MayPost: rights.Post, MayEnter: rights.Join,
		Files:       rights.Post && cat.Info.FileUpload,
		Corrections: rights.Post && cat.Info.ChatHistory && !cat.Info.NoCorrections, Manager: rights.Manager,
		Pins: pinsOf(st, r.ID, rights), MayPin: annotated && rights.MayPin(), MayReact: annotated && rights.ReadHistory,
		Visitor: !st.Listed(r, user), Removed: r.Removed(read), Rewinds: m.Rewinds, Notify: m.Notify,
		Disabled: r.Info.Disabled, Direct: r.Info.Direct != 0, With: with, Left: left,
		Revision: r.Revision, Offset: st.Offset(), AddIn: addIn.Name, AddInURL: addIn.URL, NoGroupMentions: r.Info.NoGroupMentions, Archived: archived(st, r), Frozen: frozen}
}

// sortByName sorts rooms by their folded names. Folding is costly, so each name is folded once.
func sortByName(rooms []Room) {
	folded := make(map[event.RoomID]string, len(rooms))
	for i := range rooms {
		folded[rooms[i].ID] = event.FoldName(rooms[i].Name)
	}
	slices.SortFunc(rooms, func(a, b Room) int {
		return cmp.Or(cmp.Compare(folded[a.ID], folded[b.ID]), cmp.Compare(a.ID, b.ID))
	})
}

// Message is a message of a room.
type Message struct {
	ID     uint64    `json:"id"`
	At     time.Time `json:"at"`
	By     Person    `json:"by"`
	Title  string    `json:"title,omitempty"` // of a story
	Text   string    `json:"text"`
	Alert  bool      `json:"alert,omitempty"`
	Erased bool      `json:"erased,omitempty"` // the text was removed
	Files  []File    `json:"files,omitempty"`
	event.Traits

	Spans []spans.Span `json:"spans,omitempty"` // the text in parts, if it has markup, links or mentions

	Importer *Person `json:"importer,omitempty"` // who imported it; nil: the author posted it
	ByAdmin  bool    `json:"by_admin,omitempty"` // an administrator has replaced the author's text by this one

	Replaces  uint64 `json:"replaces,omitempty"`  // in a correction or a withdrawal: id of the first version
	Withdrawn bool   `json:"withdrawn,omitempty"` // by its author: there is no text

	// In the history of the page, the newest version is in the place of the first one.
	Edited  *time.Time `json:"edited,omitempty"`  // when it was posted
	Version uint64     `json:"version,omitempty"` // its id
	Hidden  bool       `json:"hidden,omitempty"`  // nothing is shown in this place

	// Only in the history.
	Reactions *Reactions `json:"reactions,omitempty"`
	Pinned    bool       `json:"pinned,omitempty"`
	Replies   *Replies   `json:"replies,omitempty"` // of the thread that begins here

	Thread uint64 `json:"thread,omitempty"` // in a reply: id of the first message of its thread
}

func posted(st *chat.State, e *event.Envelope, p *event.Posted) Message {
	return Message{ID: p.MessageID, At: e.At.UTC(), By: authorOf(st, e.By, e.At), Title: p.Title, Text: p.Text, Alert: p.Alert, Files: filesOf(p.Links),
		Replaces: p.Replaces.Original(), Withdrawn: p.Replaces.Withdrawn, Traits: p.Traits, Spans: newSpans(st, e.Room, p.Text, e.By, e.Offset, e.At)}
}

func (f *Front) kept(st *chat.State, room event.RoomID, m *history.Message) Message {
	out := Message{ID: m.ID, At: m.At.UTC(), By: authorOf(st, m.By, m.At), Title: m.Title, Text: m.Text, Alert: m.Alert, Erased: m.Erased, ByAdmin: m.ByAdmin, Files: filesOf(m.Links),
		Replaces: m.Replaces.Original(), Withdrawn: m.Replaces.Withdrawn, Traits: m.Traits, Spans: f.spansOf(st, room, m)}
	if m.Importer != "" {
		p := personOf(st, m.Importer)
		out.Importer = &p
	}
	return out
}
