package objects

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"parley/internal/front/access/apart"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// Room is a room in the API.
type Room struct {
	Room         string            `json:"room" doc:"ma-chan URI"`
	SIP          string            `json:"sip" doc:"SIP address for ordinary SIP clients"`
	ID           event.RoomID      `json:"id"`
	Name         string            `json:"name"`
	Description  string            `json:"description"`
	Topic        string            `json:"topic"`
	Category     string            `json:"category" doc:"name"`
	CategoryID   event.CategoryID  `json:"category_id"`
	Type         event.RoomType    `json:"type" doc:"normal or auditorium"`
	Privacy      event.Privacy     `json:"privacy" doc:"open, closed or secret"`
	Invitations  event.Invitations `json:"invitations" doc:"inherit or false"`
	AddIn        string            `json:"add_in"`
	Disabled     bool              `json:"disabled"`
	Members      []Who             `json:"members"`
	Managers     []Who             `json:"managers"`
	Presenters   []Who             `json:"presenters"`
	Participants int               `json:"participants" doc:"number of users in it now"`
	LastMessage  uint64            `json:"last_message_id"`
	MessageCount uint64            `json:"message_count" doc:"posted or imported so far, removed ones too"`
	FileQuota    string            `json:"file_quota" doc:"maximum total size of its files; empty: no limit"`
	FileBytes    uint64            `json:"file_bytes" doc:"size of its files"`
	CreatedBy    event.Principal   `json:"created_by"`
	CreatedAt    string            `json:"created_at"`
	UpdatedBy    event.Principal   `json:"updated_by"`
	UpdatedAt    string            `json:"updated_at"`
	Revision     event.Offset      `json:"revision"`
	ForGuests    bool              `json:"for_guests,omitempty" doc:"it is in a guest category"`
	Direct       bool              `json:"direct,omitempty" doc:"it is a direct conversation of its members"`
	Managed      bool              `json:"managed" doc:"some user can manage it"`

	GroupMentions bool `json:"group_mentions" doc:"@here and the names of groups mention the people of the room"`

	ReadOnly bool `json:"read_only,omitempty" doc:"it is archived: nobody writes in it, and it can still be read"`

	Walls  string `json:"walls,omitempty" doc:"for people: the side of each barrier that it belongs to"`
	Frozen bool   `json:"frozen,omitempty" doc:"it has had both sides of a barrier: closed to both, and read-only"`
}

// RoomChange is the body of POST and PATCH. Missing fields stay as they are, or get Microsoft's defaults.
type RoomChange struct {
	Name        *string     `json:"name,omitempty" doc:"unique in the pool, at most 256 characters; required in a new room"`
	Description *string     `json:"description,omitempty" doc:"what the room is for, at most 256 characters"`
	Topic       *string     `json:"topic,omitempty" doc:"current topic, at most 250 characters; empty: none"`
	Category    *string     `json:"category,omitempty" doc:"name or GUID; required in a new room"`
	Type        *string     `json:"type,omitempty" doc:"normal (default) or auditorium"`
	Privacy     *string     `json:"privacy,omitempty" doc:"open, closed (default) or secret"`
	Invitations *string     `json:"invitations,omitempty" doc:"inherit (default) or false"`
	AddIn       *string     `json:"add_in,omitempty" doc:"name of a registered add-in; empty: none"`
	Disabled    *bool       `json:"disabled,omitempty"`
	FileQuota   *string     `json:"file_quota,omitempty" doc:"maximum total size of its files, such as 500 MB or 10GB; 0: no limit"`
	Members     *ListChange `json:"members,omitempty"`
	Managers    *ListChange `json:"managers,omitempty"`
	Presenters  *ListChange `json:"presenters,omitempty"`
	Seen

	GroupMentions *bool `json:"group_mentions,omitempty" doc:"@here and the names of groups mention the people of the room; default: true"`

	ReadOnly *bool `json:"read_only,omitempty" doc:"archive the room: nobody writes in it, and it can still be read"`
}

// Rooms is a type of object.
func Rooms(env *Env) *Resource[chat.Room, Room, RoomChange, *RoomChange] {
	return &Resource[chat.Room, Room, RoomChange, *RoomChange]{
		Path: "/rooms", Key: "room", Noun: "room", Identity: "ma-chan URI, GUID or name",
		Read: roles.RoomRead, Create: roles.RoomCreate, Change: roles.RoomChange, Remove: roles.RoomRemove,
		Lists: "Rooms, by name", Makes: "Create a room", Alters: "Change a room; a new category moves it",
		Drops: "Remove a room with its messages; the log still has its events without the text", AsObjects: true,
		ListParams: roomParams,
		Find:       FindRoom,
		FindAs:     FindRoomAs,
		ListAs:     env.matchingRooms,
		List: func(ctx context.Context, s *chat.State, q url.Values) ([]chat.Room, error) {
			return env.matchingRooms(ctx, s, apart.Viewer{}, q)
		},
		Order:    func(r Room) string { return r.Name },
		Place:    func(_ *chat.State, r *chat.Room) string { return r.Info.Name },
		ID:       func(r chat.Room) string { return string(r.ID) },
		Name:     func(r chat.Room) string { return r.Info.Name },
		Revision: func(r chat.Room) event.Offset { return r.Revision },
		Show:     showRoom,
		Make: func(s *chat.State, c *RoomChange) (chat.Command, error) {
			if c.Name == nil || c.Category == nil {
				return nil, chat.Refuse(chat.CodeInvalid, "a new room needs a name and a category")
			}
			info, err := c.apply(s, event.RoomInfo{Type: event.RoomNormal, Privacy: event.PrivacyClosed, Invitations: event.InvitationsInherit})
			if err != nil {
				return nil, err
			}
			if category, _ := s.Category(info.Category); category.Info.Guests && c.Privacy == nil {
				info.Privacy = event.PrivacySecret
			}
			access, err := c.access(s, "", info.Category)
			return &chat.CreateRoom{Info: info, Access: access}, err
		},
		Made: func(_ *chat.State, _ *RoomChange, out chat.Result) string { return string(out.Room) },
		Alter: func(s *chat.State, r chat.Room, c *RoomChange, revision event.Offset) (chat.Command, error) {
			info, err := c.apply(s, r.Info)
			if err != nil {
				return nil, err
			}
			access, err := c.access(s, r.ID, info.Category)
			return &chat.ChangeRoom{ID: r.ID, Info: info, Access: access, Revision: revision}, err
		},
		Drop: func(r chat.Room, _ url.Values) (chat.Command, error) { return &chat.RemoveRoom{ID: r.ID}, nil },
	}
}

func showRoom(v View, r chat.Room) Room {
	s := v.State
	out := Room{
		Room: chat.RoomURI(s.Domain(), r.ID), SIP: chat.RoomAddress(s.Domain(), r.ID), ID: r.ID, Name: r.Info.Name, Description: r.Info.Description, Topic: r.Info.Topic,
		CategoryID: r.Info.Category, Type: r.Info.Type, Privacy: r.Info.Privacy, Invitations: r.Info.Invitations,
		AddIn: r.Info.AddIn, Disabled: r.Info.Disabled, Participants: r.Participants, LastMessage: r.LastMessage,
		MessageCount: r.MessageCount(),
		FileQuota:    ShowSize(r.Info.FileQuota), FileBytes: r.FileBytes,
		CreatedBy: r.CreatedBy, CreatedAt: r.CreatedAt.String(), UpdatedBy: r.UpdatedBy, UpdatedAt: r.UpdatedAt.String(),
		Revision: r.Revision, Direct: r.Info.Direct != 0, Managed: managed(s, r.ID), GroupMentions: !r.Info.NoGroupMentions,
		ReadOnly: r.Info.ReadOnly, ForGuests: s.IsGuestRoom(r.ID),
		Walls: wallsOf(s, r.ID), Frozen: s.Frozen(r.ID),
	}
	if c, ok := s.Category(r.Info.Category); ok {
		out.Category = c.Info.Name
	}
	if x, ok := s.AddIn(event.AddInID(r.Info.AddIn)); ok {
		out.AddIn = x.Info.Name
	}
	lists := map[event.Role][]event.Principal{}
	for a := range s.Access(r.ID) {
		for _, role := range []event.Role{event.RoleMember, event.RoleManager, event.RolePresenter} {
			if a.Role&role != 0 {
				lists[role] = append(lists[role], a.Principal)
			}
		}
	}
	out.Members, out.Managers, out.Presenters = v.list(lists[event.RoleMember]), v.list(lists[event.RoleManager]), v.list(lists[event.RolePresenter])
	return out
}

// wallsOf says what the walls say about a room.
func wallsOf(s *chat.State, room event.RoomID) string {
	var all []string
	for w := range s.Walls() {
		_, exempt := slices.BinarySearch(w.Info.Exempt, room)
		switch side := s.RoomSide(w.ID, room); {
		case exempt:
			all = append(all, w.Info.Name+": exempt")
		case side == event.SideBoth:
			all = append(all, w.Info.Name+": frozen")
		case side != 0:
			p := map[event.Side]event.Principal{event.SideA: w.Info.A, event.SideB: w.Info.B}[side]
			all = append(all, w.Info.Name+": belongs to "+cmp.Or(WhoIs(s, p).Name, p.Address()))
		}
	}
	slices.Sort(all)
	return strings.Join(all, "; ")
}

// FindRoom finds a room by URI, GUID or name.
func FindRoom(s *chat.State, identity string) (chat.Room, error) {
	return FindRoomAs(s, apart.Viewer{}, identity)
}

// FindRoomAs is FindRoom among the rooms that a viewer sees. A hidden room is refused like one that does not exist.
func FindRoomAs(s *chat.State, viewer apart.Viewer, identity string) (chat.Room, error) {
	byID := func(id event.RoomID) (chat.Room, bool) { return viewer.Room(s, id) }
	byName := func(name string) (chat.Room, bool) {
		room, _ := s.RoomByName(name)
		return byID(room.ID)
	}
	if strings.Contains(identity, "://") {
		domain, id, err := chat.ParseRoomURI(identity)
		isURI := err == nil
		if named, ok := byName(identity); ok && !isURI { // a name can be a web address
			return named, nil
		}
		if !isURI || domain != s.Domain() {
			return chat.Room{}, chat.Refuse(chat.CodeNotFound, "there is no room %s in this pool", identity)
		}
		if r, ok := byID(id); ok {
			return r, nil
		}
	}
	if r, err := find("room", identity, byID, byName); err == nil {
		return r, nil
	}
	// Pages show several spaces as one.
	plain := func(name string) string { return strings.Join(strings.Fields(event.FoldName(name)), " ") }
	var like []chat.Room
	var names []string
	for r := range s.Rooms() {
		if plain(r.Info.Name) != plain(identity) {
			continue
		}
		if seen, ok := byID(r.ID); ok {
			like, names = append(like, seen), append(names, r.Info.Name)
		}
	}
	switch len(like) {
	case 0:
		return chat.Room{}, chat.Refuse(chat.CodeNotFound, "there is no room %q", identity)
	case 1:
		return like[0], nil
	}
	return chat.Room{}, chat.Refuse(chat.CodeNotFound, "there is no room %q; did you mean one of %q?", identity, names)
}

// roomParams are the filters of Microsoft's Get-CsPersistentChatRoom.
var roomParams = []Param{
	{Name: "filter", Doc: "words in the name"},
	{Name: "search_description", Kind: "boolean", Doc: "search for the words in the description too"},
	{Name: "category", Doc: "only rooms of these categories", Many: true, Exists: FoundBy(FindCategory)},
	{Name: "add_in", Doc: "only rooms with one of these add-ins", Many: true, Exists: FoundBy(findAddIn)},
	{Name: "manager", Doc: "only rooms with one of these as manager", Many: true, Exists: FoundBy(Principal)},
	{Name: "member", Doc: "only rooms with one of these as member", Many: true, Exists: FoundBy(Principal)},
	{Name: "privacy", Many: true, Values: []string{"open", "closed", "secret"}},
	{Name: "type", Many: true, Values: []string{"normal", "auditorium"}},
	{Name: "invitations", Many: true, Values: []string{"inherit", "false"}},
	{Name: "disabled", Kind: "boolean", Doc: "only disabled rooms, or only enabled ones"},
	{Name: "managed", Kind: "boolean", Doc: "only rooms that some user can manage, or only those that none can"},
	{Name: "direct", Kind: "boolean", Doc: "only direct conversations, or only other rooms"},
	{Name: "chat_content_exceeds_mb", Kind: "integer", Doc: "only rooms whose messages have more than this number of megabytes (1,048,576 bytes); it reads all messages"},
}

type roomFilter struct {
	words           string
	description     bool
	category        event.CategoryID
	addIn           string
	manager, member event.Principal
	privacy         event.Privacy
	typ             event.RoomType
	invitations     event.Invitations
	disabled        string
	managed, direct string
}

func newRoomFilter(s *chat.State, q url.Values) (*roomFilter, error) {
	f := &roomFilter{
		words: q.Get("filter"), description: q.Get("search_description") == "true",
		privacy: event.Privacy(Lower(q.Get("privacy"))), typ: event.RoomType(Lower(q.Get("type"))),
		invitations: event.Invitations(Lower(q.Get("invitations"))), disabled: q.Get("disabled"), managed: q.Get("managed"), direct: q.Get("direct"),
	}
	if v := q.Get("category"); v != "" {
		c, err := FindCategory(s, v)
		if err != nil {
			return nil, err
		}
		f.category = c.ID
	}
	if v := q.Get("add_in"); v != "" {
		x, err := findAddIn(s, v)
		if err != nil {
			return nil, err
		}
		f.addIn = string(x.ID)
	}
	for name, to := range map[string]*event.Principal{"manager": &f.manager, "member": &f.member} {
		if v := q.Get(name); v != "" {
			var err error
			if *to, err = Principal(s, v); err != nil {
				return nil, err
			}
		}
	}
	return f, nil
}

func (f *roomFilter) match(s *chat.State, r chat.Room) bool {
	text := r.Info.Name
	if f.description {
		text += "\n" + r.Info.Description
	}
	return HasWords(f.words, text) &&
		(f.category == "" || f.category == r.Info.Category) &&
		(f.addIn == "" || f.addIn == r.Info.AddIn) &&
		(f.privacy == "" || f.privacy == r.Info.Privacy) &&
		(f.typ == "" || f.typ == r.Info.Type) &&
		(f.invitations == "" || f.invitations == r.Info.Invitations) &&
		(f.disabled == "" || f.disabled == strconv.FormatBool(r.Info.Disabled)) &&
		(f.manager == "" || s.Role(r.ID, f.manager)&event.RoleManager != 0) &&
		(f.member == "" || s.Role(r.ID, f.member)&event.RoleMember != 0) &&
		(f.direct == "" || f.direct == strconv.FormatBool(r.Info.Direct != 0)) &&
		(f.managed == "" || r.Info.Direct == 0 && f.managed == strconv.FormatBool(managed(s, r.ID)))
}

// managed reports whether some user can manage a room. Its managers may have left, be disabled, or be shut out of its category.
func managed(s *chat.State, room event.RoomID) bool { return HasManagerBesides(s, room, "") }

// HasManagerBesides reports whether a user other than the given one can manage a room.
func HasManagerBesides(s *chat.State, room event.RoomID, user event.Principal) bool {
	for a := range s.Access(room) {
		if a.Role&event.RoleManager == 0 {
			continue
		}
		for u := range s.Directory().UsersIn(a.Principal) {
			if u.URI != user && s.Rights(room, u.URI).Manage {
				return true
			}
		}
	}
	return false
}

func (e *Env) matchingRooms(
	ctx context.Context, s *chat.State, viewer apart.Viewer, q url.Values,
) ([]chat.Room, error) {
	f, err := newRoomFilter(s, q)
	if err != nil {
		return nil, err
	}
	var exceeds uint64
	size := q.Get("chat_content_exceeds_mb")
	if size != "" {
		mb, err := strconv.ParseUint(size, 10, 31)
		if err != nil {
			return nil, chat.Refuse(chat.CodeInvalid,
				"chat_content_exceeds_mb=%q is not a number from 0 to 2147483647",
				size).InField("chat_content_exceeds_mb")
		}
		exceeds = mb << 20
	}
	var out []chat.Room
	for room := range s.Rooms() {
		if !viewer.Redact(s, &room) || !f.match(s, room) {
			continue
		}
		if size != "" {
			if large, err := e.exceeds(ctx, room, exceeds); err != nil || !large {
				if err != nil {
					return nil, err
				}
				continue
			}
		}
		out = append(out, room)
	}
	return out, nil
}

// exceeds reports whether the messages of a room have more bytes than a limit. It stops reading at the limit.
func (e *Env) exceeds(ctx context.Context, room chat.Room, bytes uint64) (bool, error) {
	var sum uint64
	for m, err := range e.Messages(ctx, room) {
		if err != nil {
			return false, err
		}
		if sum += uint64(len(m.Text) + len(m.RTF)); sum > bytes {
			return true, nil
		}
	}
	return false, nil
}

// apply applies a change to the fields of a room.
func (c *RoomChange) apply(s *chat.State, i event.RoomInfo) (event.RoomInfo, error) {
	Set(&i.Name, c.Name)
	Set(&i.Description, c.Description)
	Set(&i.Topic, c.Topic)
	Set(&i.Disabled, c.Disabled)
	Set(&i.ReadOnly, c.ReadOnly)
	if c.GroupMentions != nil {
		i.NoGroupMentions = !*c.GroupMentions
	}
	if err := setQuota(&i.FileQuota, c.FileQuota); err != nil {
		return i, err
	}
	SetLower(&i.Type, c.Type)
	SetLower(&i.Privacy, c.Privacy)
	SetLower(&i.Invitations, c.Invitations)
	if c.AddIn != nil && *c.AddIn == "" {
		i.AddIn = ""
	} else if c.AddIn != nil {
		x, err := findAddIn(s, *c.AddIn)
		if err != nil {
			return i, InField("add_in", err)
		}
		i.AddIn = string(x.ID)
	}
	if c.Category != nil {
		cat, err := FindCategory(s, *c.Category)
		if err != nil {
			return i, InField("category", err)
		}
		i.Category = cat.ID
	}
	return i, nil
}

// access returns the roles that a change alters. id is "" for a room that is about to be created.
func (c *RoomChange) access(s *chat.State, id event.RoomID, category event.CategoryID) ([]event.Access, error) {
	var edits []chat.RoleEdit
	for _, l := range []struct {
		field  string
		role   event.Role
		change *ListChange
	}{
		{"members", event.RoleMember, c.Members},
		{"managers", event.RoleManager, c.Managers},
		{"presenters", event.RolePresenter, c.Presenters},
	} {
		if l.change == nil {
			continue
		}
		var old []event.Principal
		for a := range s.Access(id) {
			if a.Role&l.role != 0 {
				old = append(old, a.Principal)
			}
		}
		list, err := l.change.principals(s, old)
		if err != nil {
			return nil, InField(l.field, askForInvitation(s, category, err))
		}
		added, err := (&ListChange{Add: l.change.Add}).principals(s, nil)
		if err != nil {
			return nil, InField(l.field, err)
		}
		added = slices.DeleteFunc(added, func(p event.Principal) bool { // a removal wins
			return !s.IsGuest(p) || !slices.Contains(list, p)
		})
		edits = append(edits,
			chat.RoleEdit{Role: l.role, All: true, Add: list}, chat.RoleEdit{Role: l.role, Add: added})
	}
	return s.EditRoles(id, edits), nil
}

// askForInvitation replaces the refusal of an unknown address in a guest category by one that says who can invite.
func askForInvitation(s *chat.State, id event.CategoryID, err error) error {
	category, _ := s.Category(id)
	if refusal := chat.AsRefusal(err); category.Info.Guests && refusal.Code == chat.CodeNotFound {
		return cmp.Or(s.CheckInvited(refusal.Principal, s.At()), err)
	}
	return err
}

// ShowRoom converts a room for the API.
func ShowRoom(s *chat.State, r chat.Room) Room { return showRoom(View{State: s}, r) }
