package view

import (
	"cmp"
	"slices"

	"parley/internal/front/access/apart"
	"parley/internal/front/access/gate"
	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
)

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

	AddInTrusted bool     `json:"add_in_trusted,omitempty"` // see event.AddInInfo
	Everybody    bool     `json:"everybody,omitempty"`      // all whom the category admits are members
	Partner      *Profile `json:"partner,omitempty"`        // the only one of With, if they have a title or a status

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
	Seen []uint64 `json:"seen,omitempty"` // ids after Read that are not unread, because they were in view or are own

	Folds    bool        `json:"folds,omitempty"`     // new replies can be shown only in their threads
	Folded   [][2]uint64 `json:"folded,omitempty"`    // as Imports, for such replies
	ReadOnly bool        `json:"read_only,omitempty"` // a manager has archived the room
	MayAdd   bool        `json:"may_add,omitempty"`   // the user may add colleagues

	TopicSpans []spans.Span `json:"topic_spans,omitempty"` // the topic in parts, if it has markup or links

	Guests []string `json:"guests,omitempty"` // the domains of the guests who can read it
	Member bool     `json:"member,omitempty"` // the user has the role, which leaving the room does not end

	Notes bool `json:"notes,omitempty"` // these are the user's notes, and With has only the user
}

// RoomOf returns a room as a user sees it.
func RoomOf(st *chat.State, r *chat.Room, user event.Principal) Room {
	cat, _ := st.Category(r.Info.Category)
	rights := st.Rights(r.ID, user)
	m := st.Mark(user, r.ID)
	read := st.ReadUpTo(r, user)
	var addIn event.AddInInfo
	if a, ok := st.AddIn(event.AddInID(r.Info.AddIn)); ok && rights.Join {
		addIn = a.Info
	}
	if st.IsGuest(user) {
		addIn, cat.Info.Name = event.AddInInfo{}, ""
	}
	frozen := st.Frozen(r.ID)
	annotated := cat.Info.ChatHistory && !frozen && !r.Info.ReadOnly && !st.LacksSharedRoom(r)
	invited := !m.Opened && rights.Member && r.Info.Direct == 0 && st.Invited(r.ID, user)
	with, left := Others(st, r, user)
	return Room{ID: r.ID, Name: gate.RoomName(st, r, user), Description: r.Info.Description, Topic: r.Info.Topic, Category: cat.Info.Name, Privacy: string(r.Info.Privacy),
		Auditorium: r.Info.Type == event.RoomAuditorium, People: r.Participants, Last: r.LastMessage,
		LastNew: cmp.Or(r.LastNew, r.LastMessage), Read: read, Skipped: m.Skipped, Aside: r.Aside(read),
		Folds: Folds(st, r), Folded: r.Folded(read), ReadOnly: r.Info.ReadOnly,
		TopicSpans: spans.Parse(r.Info.Topic, nil), Guests: apart.GuestDomains(st, r.ID),
		Everybody: rights.Join && isForEverybody(st, r), Partner: partnerOf(st, user, with, left),
		AddInTrusted: addIn.Trusted,
		Member:       rights.Member,
		Notes:        r.Info.Direct == 1,
		MayAdd:       st.MayAddColleagues(r, user),
		Seen:         m.Seen, Imports: r.Unposted(read), ByTime: ByTime(st, r),
		Invited: invited, InvitedByName: invited && st.Role(r.ID, user)&event.RoleMember != 0,
		Followed: m.Followed, History: cat.Info.ChatHistory, MayPost: rights.Post, MayEnter: rights.Join,
		Files:       rights.Post && cat.Info.FileUpload,
		Corrections: rights.Post && cat.Info.ChatHistory && !cat.Info.NoCorrections, Manager: rights.Manager,
		Pins: pinsOf(st, r.ID, rights), MayPin: annotated && rights.MayPin(), MayReact: annotated && rights.ReadHistory,
		Visitor: !st.Listed(r, user), Removed: r.Removed(read), Rewinds: m.Rewinds, Notify: m.Notify,
		Disabled: r.Info.Disabled, Direct: r.Info.Direct != 0, With: with, Left: left,
		Revision: r.Revision, Offset: st.Offset(), AddIn: addIn.Name, AddInURL: addIn.URL, NoGroupMentions: r.Info.NoGroupMentions, Archived: archived(st, r), Frozen: frozen}
}

// isForEverybody reports whether all users, or all of the pool's domain, are members of a room.
func isForEverybody(st *chat.State, r *chat.Room) bool {
	roles := st.Role(r.ID, chat.Everyone) | st.Role(r.ID, event.DomainPrincipal(st.Domain()))
	return roles&event.RoleMember != 0
}

// partnerOf returns the profile of the other person in a conversation of two. It is nil if the profile is empty, if
// that person has left, and across an information barrier.
func partnerOf(st *chat.State, user event.Principal, with, left []Person) *Profile {
	if len(with) != 1 || len(left) != 0 {
		return nil
	}
	partner := event.UserPrincipal(with[0].Address)
	profile := ProfileOf(st, partner)
	if profile.Title+profile.Status == "" || !apart.Nameable(st, user)(partner) {
		return nil
	}
	return &profile
}

// SortByName sorts rooms by their folded names. Folding is costly, so each name is folded once.
func SortByName(rooms []Room) {
	folded := make(map[event.RoomID]string, len(rooms))
	for i := range rooms {
		folded[rooms[i].ID] = event.FoldName(rooms[i].Name)
	}
	slices.SortFunc(rooms, func(a, b Room) int {
		return cmp.Or(cmp.Compare(folded[a.ID], folded[b.ID]), cmp.Compare(a.ID, b.ID))
	})
}

// archived reports whether a feed takes the messages of a room. For the zero Room, it reports that for all rooms.
func archived(st *chat.State, r *chat.Room) bool {
	for f := range st.Feeds() {
		if f.Archives(r.ID, r.Info.Category) {
			return true
		}
	}
	return false
}

// Others returns the other people of a direct conversation, and those of them who have left, as far as information
// barriers let the user know. A room has none.
func Others(st *chat.State, r *chat.Room, user event.Principal) (all, left []Person) {
	for _, partner := range gate.Partners(st, r, user) {
		p := NamedPerson(st, partner.User, partner.Name)
		all = append(all, p)
		if partner.Left && apart.Nameable(st, user)(partner.User) {
			left = append(left, p)
		}
	}
	return all, left
}

// ByTime reports whether the history of a room is read by its timeline.
func ByTime(st *chat.State, r *chat.Room) bool {
	return (r.LastImported != 0 || r.HasGaps()) && st.ShowsHistory(r.ID)
}

// pinsOf returns the ids of the pinned messages of a room, the oldest pin first, if the user may read them.
func pinsOf(st *chat.State, room event.RoomID, rights chat.Rights) (ids []uint64) {
	if pins := st.Pins(room); len(pins) > 0 && rights.ReadHistory && st.ShowsHistory(room) {
		for _, p := range pins {
			ids = append(ids, p.MessageID)
		}
	}
	return ids
}
