// Package blocks writes the XML blocks of XCCOS messages (rooms, users, rosters, lists and pages of history) from the
// state of the pool. Each block is for one user, and leaves out what that user may not see. The package does not change
// the state and sends nothing.
package blocks

import (
	"cmp"
	"strconv"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/internal/display"
	"parley/sipfront/xccos"
)

// displayName is how a user is shown, empty if only the address is known.
func displayName(st *chat.State, p event.Principal) string {
	if u := st.Directory().User(p); u != nil {
		return display.Marked(st, p, u.Info.DisplayName)
	}
	return ""
}

// user is the block of a user, with the permissions that a notice tells.
func user(st *chat.State, p event.Principal, rooms ...xccos.AIB) xccos.UIB {
	name := displayName(st, p)
	return xccos.UIB{URI: string(p), Type: typeUser, Name: name, Display: name, Rooms: rooms}
}

// exactMask is what a user may do in a room, bit by bit, inside it or not.
func exactMask(r chat.Rights) (m xccos.Mask) {
	for _, b := range []struct {
		has bool
		bit xccos.Mask
	}{{r.Manage, 4}, {r.Join, 128}, {r.Post, 256}, {r.ReadHistory, 1024}, {r.See, 2048}, {r.Presenter, 4096}} {
		if b.has {
			m |= b.bit
		}
	}
	return m
}

var onlyMember = []xccos.Mask{xccos.MaskMember}

// masks are the permission masks under which a join lists a user: everybody as a member, managers and presenters once more.
// pidgin-sipe would list such a user twice, and knows operators by one number only (docs/spec/protocol.md,
// Elements).
func masks(manager, presenter, sipe bool) []xccos.Mask {
	switch {
	case sipe && manager:
		return []xccos.Mask{xccos.MaskManagerOpen}
	case sipe, !manager && !presenter:
		return onlyMember
	}
	all := []xccos.Mask{xccos.MaskMember}
	if presenter {
		all = append(all, xccos.MaskPresenter)
	}
	if manager {
		all = append(all, xccos.MaskManager)
	}
	return all
}

// mask is all that a user may do in a room, as one mask: for notices.
func mask(st *chat.State, room event.RoomID, p event.Principal, sipe bool) (m xccos.Mask) {
	r := st.Participant(room, p)
	for _, one := range masks(r.Manager, r.Presenter, sipe) {
		m |= one
	}
	return m
}

func categoryURI(domain string, id event.CategoryID) string {
	return "ma-cat://" + domain + "/" + string(id)
}

// block is what clients are told about a room. Both spellings of the visibility id are sent: pidgin-sipe reads
// only the wrong one (seen of pidgin-sipe).
func block(st *chat.State, r *chat.Room) xccos.ChanIB {
	visibility := xccos.VisibilityScoped
	switch r.Info.Privacy {
	case event.PrivacyOpen:
		visibility = xccos.VisibilityOpen
	case event.PrivacySecret:
		visibility = xccos.VisibilityPrivate
	}
	behavior := xccos.BehaviorNormal
	if r.Info.Type == event.RoomAuditorium {
		behavior = xccos.BehaviorAuditorium
	}
	cat, _ := st.Category(r.Info.Category)
	addIn, _ := st.AddIn(event.AddInID(r.Info.AddIn))
	return xccos.ChanIB{URI: chat.RoomURI(st.Domain(), r.ID), Name: r.Info.Name,
		Description: display.Description(st, r), Parent: categoryURI(st.Domain(), r.Info.Category), Behavior: behavior,
		AddIn: r.Info.AddIn, AddInName: addIn.Info.Name, AddInURL: addIn.Info.URL,
		Info: []xccos.Prop{{ID: xccos.InfoUsers, Value: strconv.Itoa(r.Participants)},
			{ID: xccos.InfoVisibility, Value: visibility}, {ID: xccos.InfoVisibilityMiss, Value: visibility}},
		Props: []xccos.Prop{{ID: xccos.PropFilePost, Value: flag(cat.Info.FileUpload)},
			{ID: xccos.PropInvite, Value: flag(cat.Info.Invitations && r.Info.Invitations != event.InvitationsFalse)},
			{ID: xccos.PropLogged, Value: flag(cat.Info.ChatHistory)}}}
}

// listBytes is how long a list of rooms may get, in bytes: it must fit an INFO.
const listBytes = 200 << 10

// flag is a Boolean as prop elements have it (docs/spec/protocol.md, Elements).
func flag(b bool) string {
	if b {
		return "True"
	}
	return "False"
}

// Join is the reply to a join: the rooms with who is in them, the joiner included. Quiet rooms show nobody
// (docs/reference/rules.md, Presence in rooms).
func Join(st *chat.State, sipe bool, rooms []event.RoomID, failed []xccos.FIB) *xccos.Data {
	found, users := make([]chat.Room, 0, len(rooms)), 0
	for _, id := range rooms {
		if r, ok := st.Room(id); ok {
			if found = append(found, r); !r.Quiet {
				users += r.Participants
			}
		}
	}
	var roster xccos.Roster
	roster.Expect(users)
	for _, r := range found {
		var in []xccos.Occupant
		if !r.Quiet {
			in = occupants(st, st.Roster(r.ID), sipe)
		}
		about := block(st, &r)
		if sipe { // Pidgin's window shows no description
			about.Topic = display.GuestReaders(st, r.ID)
		}
		roster.Add(about, in)
	}
	roster.Data.Failed = failed
	return &roster.Data
}

func occupants(st *chat.State, all []chat.Participant, sipe bool) []xccos.Occupant {
	in := make([]xccos.Occupant, len(all))
	for i, p := range all {
		in[i] = xccos.Occupant{URI: string(p.User), Display: displayName(st, p.User), Masks: masks(p.Manager, p.Presenter, sipe)}
	}
	return in
}

// Failed lists the rooms of a batch that could not be joined.
func Failed(st *chat.State, refused []event.RoomID, foreign []xccos.ChanID) []xccos.FIB {
	var all []xccos.FIB
	for _, r := range refused {
		all = append(all, xccos.FIB{Key: xccos.FailedKey, Value: string(r), Domain: st.Domain()})
	}
	for _, r := range foreign {
		all = append(all, xccos.FIB{Key: xccos.FailedKey, Value: r.Value, Domain: r.Domain})
	}
	return all
}

// Found is the reply to chansrch: limit rooms at most, and whether there are more. Rights are asked for again: they may
// have changed since the search.
func Found(st *chat.State, user event.Principal, rooms []event.RoomID, limit int) *xccos.Data {
	data, size := new(xccos.Data), 0
	for _, id := range rooms {
		r, ok := st.Room(id)
		if !ok || !st.Rights(id, user).See {
			continue
		}
		size += 700 + len(r.Info.Name) + len(display.Description(st, &r))
		if len(data.Chans) == limit || size > listBytes {
			data.Search = &xccos.QIB{More: true}
			break
		}
		b := block(st, &r)
		b.Parent, b.Behavior, b.AddIn, b.AddInName, b.AddInURL = "", "", "", "", "" // as in the captured reply, vector V24b
		if r.Info.Disabled {
			b.Disabled = "true"
		}
		data.Chans = append(data.Chans, b)
	}
	return data
}

// defaultAssociations is how many rooms a client gets that does not say how many it wants ([MS-XCCOSIP] 3.1.11.3).
const defaultAssociations = 100

// Associations lists the rooms in which the user has a role, limit at most (docs/spec/protocol.md, Commands).
func Associations(st *chat.State, user event.Principal, a *xccos.Association) *xccos.Data {
	role, limit := event.RoleMember, uint32(defaultAssociations)
	if a != nil {
		if a.Type == xccos.AssociationManager {
			role = event.RoleManager
		}
		if a.MaxResults > 0 {
			limit = a.MaxResults
		}
	}
	limit = min(limit, uint32(st.Limits().SearchLimit))
	data, size := new(xccos.Data), 0
	for r := range st.RoomsOf(user, role) {
		if r.Info.Disabled {
			continue
		}
		size += 300 + len(r.Info.Name) + len(display.Description(st, &r))
		if len(data.Chans) == int(limit) || size > listBytes {
			break
		}
		data.Chans = append(data.Chans, xccos.ChanIB{URI: chat.RoomURI(st.Domain(), r.ID), Name: r.Info.Name,
			Description: display.Description(st, &r), Parent: categoryURI(st.Domain(), r.Info.Category)})
	}
	return data
}

// RootCategory is the root category: it has a fixed id, holds no rooms and cannot be changed
// (docs/spec/protocol.md, Elements).
const RootCategory event.CategoryID = "00000000-0000-0000-0000-000000000001"

// Info is the reply to getserverinfo: the limits of the pool's configuration, and the server's clock. roomPages is used if the
// configuration names no pages.
func Info(st *chat.State, displayName, roomPages string, now event.Time) *xccos.Data {
	l := st.Limits()
	s := &xccos.SIB{ServerTime: xccos.FormatTime(now), SearchLimit: uint32(l.SearchLimit),
		MessageSizeLimit: uint32(l.MessageSizeLimit), StorySizeLimit: uint32(l.StorySizeLimit), RootURI: categoryURI(st.Domain(), RootCategory),
		DisplayName: displayName, RoomManagementURL: cmp.Or(l.RoomManagementURL, roomPages)}
	s.InfoType = s.Mask()
	return &xccos.Data{Server: s}
}

// Came tells that a user came into a room.
func Came(st *chat.State, room event.RoomID, p event.Principal, sipe bool) *xccos.Data {
	m := mask(st, room, p, sipe)
	return &xccos.Data{Users: []xccos.UIB{user(st, p, xccos.AIB{Key: m.String(), Domain: st.Domain(), Value: string(room)})}}
}

// Left tells that users left a room.
func Left(st *chat.State, room event.RoomID, users ...event.Principal) *xccos.Data {
	c := xccos.ChanIB{URI: chat.RoomURI(st.Domain(), room)}
	for _, u := range users {
		c.Users = append(c.Users, user(st, u))
	}
	return &xccos.Data{Chans: []xccos.ChanIB{c}}
}
