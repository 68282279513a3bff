package recipients_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"parley/internal/past/recipients"
	"parley/internal/rules/chatcmd"
	"parley/internal/text/roomxml"
	"parley/log/event"
	"parley/projections/chat"
)

const (
	category = event.CategoryID("99999999-9999-4999-8999-999999999999")
	wall     = event.WallID("88888888-8888-4888-8888-888888888888")
)

var administrator = chat.Origin{By: "admin:test", Trusted: true}

// firm is a pool in which random things happen. It notes who received or read each message, one event at a time.
type firm struct {
	t      *testing.T
	pool   *pool
	random *rand.Rand

	people   []event.Principal // their present addresses
	freed    []event.Principal // addresses that somebody has given up
	groups   []event.GroupID
	rooms    []event.RoomID
	messages []*message
	named    int
	created  map[event.RoomID]event.Offset // an import can create a removed room again

	audiences recipients.Audiences
}

type message struct {
	room   event.RoomID
	id     uint64
	offset event.Offset
	by     event.Principal
	at     event.Time
	got    map[int]bool // by the place of the person in firm.people
}

func pick[T any](f *firm, list []T) T { return list[f.random.IntN(len(list))] }

func newFirm(t *testing.T, pool *pool, seed uint64) *firm {
	f := &firm{t: t, pool: pool, random: rand.New(rand.NewPCG(seed, 55)), created: map[event.RoomID]event.Offset{}}
	pool.OnApplied = f.observe
	for _, name := range []string{"ann", "anton", "bea", "c", "émile", "zoe"} {
		user := event.UserPrincipal(name + "@" + domain)
		f.people = append(f.people, user)
		pool.Must(t, administrator, &chat.CreateUser{User: user, Info: event.UserInfo{Enabled: true}})
	}
	info := event.CategoryInfo{Name: "All", Allowed: []event.Principal{event.Everyone}, ChatHistory: true}
	pool.Must(t, administrator, &chat.CreateCategory{ID: category, Info: info})
	for range 4 {
		id := event.GroupID(pool.NewID())
		f.groups = append(f.groups, id)
		pool.Must(t, administrator, &chat.CreateGroup{ID: id, Info: event.GroupInfo{Name: f.newName()}})
		f.createRoom()
	}
	return f
}

func (f *firm) newName() string {
	f.named++
	return fmt.Sprint("name", f.named)
}

// observe asks the state for the recipients of each message. It also checks that Audiences agrees.
func (f *firm) observe(run []event.Envelope, before, _ *chat.State) {
	s := before.Clone()
	for i := range run {
		e := &run[i]
		if m, ok := event.MessageOf(e); ok {
			all := s.Recipients(e)
			cached := slices.Concat(f.audiences.Of(s, e), s.MentionedOutsiders(e))
			if slices.Sort(cached); !slices.Equal(cached, all) {
				f.t.Fatalf("event %d: Audiences gives %v, the state %v", e.Offset, cached, all)
			}
			noted := &message{room: e.Room, id: m.ID, offset: e.Offset, by: m.By, at: m.At, got: map[int]bool{}}
			for _, user := range all {
				noted.got[slices.Index(f.people, user)] = true
			}
			f.messages = append(f.messages, noted)
		}
		switch v := e.Event.(type) {
		case *event.RoomCreated:
			f.created[e.Room] = e.Offset
		case *event.HistoryRead:
			f.noteRead(e.By, e.Room, v.First, v.Last)
		case *event.MessageSearched:
			for _, hit := range v.Shown {
				f.noteRead(e.By, hit.Room, hit.MessageID, hit.MessageID)
			}
		case *event.UserRenamed:
			f.people[slices.Index(f.people, v.User)] = v.To
			f.freed = append(f.freed, v.User)
		}
		f.audiences.Follow(s, e)
		if err := s.Fold(*e, nil); err != nil {
			f.t.Fatal(err)
		}
	}
}

func (f *firm) noteRead(by event.Principal, room event.RoomID, first, last uint64) {
	for _, m := range f.messages {
		if m.room == room && m.offset > f.created[room] && first <= m.id && m.id <= last {
			m.got[slices.Index(f.people, by)] = true
		}
	}
}

// try gives a command that the rules may refuse.
func (f *firm) try(o chat.Origin, c chat.Command) {
	if c != nil {
		_, _ = f.pool.Submit(f.t.Context(), chat.Request{Origin: o, Command: c})
	}
}

// markAsSetting returns the command with which release 0.2 changed a mark, or nil if it lacked that change.
func markAsSetting(s *chat.State, user event.Principal, mark *chat.ChangeMark) chat.Command {
	category, instance := roomxml.Read, roomxml.Instance(string(mark.Room))
	if mark.Change == chat.MarkFollow || mark.Change == chat.MarkUnfollow {
		category = roomxml.Follow
	}
	switch mark.Change {
	case chat.MarkUnfollow, chat.MarkForget:
		return &chat.RemoveSetting{Category: category, Instance: instance}
	case chat.MarkFollow, chat.MarkRead:
		old, _ := s.Setting(user, category, instance)
		content := roomxml.New(category, chat.RoomURI(s.Domain(), mark.Room), "room", mark.Read, nil)
		return &chat.PublishSetting{
			Setting: event.Setting{Category: category, Instance: instance, Version: old.Version, Content: content}}
	}
	return nil
}

func (f *firm) device(user event.Principal) chat.Origin {
	node, _ := f.pool.State().Node("n1")
	return chat.Origin{By: user, Endpoint: "device", Node: "n1", Incarnation: node.Incarnation}
}

func (f *firm) principal() event.Principal {
	if f.random.IntN(2) == 0 {
		return event.GroupPrincipal(pick(f, f.groups))
	}
	return pick(f, f.people)
}

func (f *firm) privacy() event.Privacy {
	return pick(f, []event.Privacy{event.PrivacyOpen, event.PrivacyOpen, event.PrivacyClosed, event.PrivacySecret})
}

func (f *firm) createRoom() {
	id := event.RoomID(f.pool.NewID())
	f.rooms = append(f.rooms, id)
	f.createRoomWithID(id)
}

func (f *firm) createRoomWithID(id event.RoomID) {
	info := event.RoomInfo{
		Name: f.newName(), Category: category, Type: event.RoomNormal, Privacy: f.privacy(),
		Invitations: event.InvitationsInherit,
	}
	member := []event.Access{{Principal: f.principal(), Role: event.RoleMember}}
	f.try(administrator, &chat.CreateRoom{ID: id, Info: info, Access: member})
}

func (f *firm) step() {
	f.pool.Advance(time.Duration(f.random.IntN(2)) * time.Second)
	if f.random.IntN(4) == 0 {
		f.administer()
	} else {
		f.chat()
	}
}

func (f *firm) chat() {
	s, room, user := f.pool.State(), pick(f, f.rooms), pick(f, f.people)
	device, rooms := f.device(user), []event.RoomID{room}
	known, _ := s.Room(room)
	someID := 1 + f.random.Uint64N(known.LastMessage+1)
	switch f.random.IntN(12) {
	case 0:
		f.try(device, &chat.Join{Rooms: rooms})
	case 1:
		f.try(device, &chat.Part{Rooms: rooms, Reason: event.PartAsked})
	case 2, 3:
		changes := []chat.MarkChange{
			chat.MarkFollow, chat.MarkUnfollow, chat.MarkRead, chat.MarkVisit, chat.MarkLeave, chat.MarkForget,
		}
		mark := &chat.ChangeMark{Room: room, Change: pick(f, changes), Read: known.LastMessage}
		switch {
		case s.Outdated():
			f.try(device, markAsSetting(s, user, mark))
		case mark.Change == chat.MarkVisit && s.Offset()%2 == 0:
			f.try(device, &chatcmd.MoveReadMarkers{Rooms: []event.RoomMarker{{Room: room, Read: mark.Read}}})
		default:
			f.try(device, mark)
		}
	case 4:
		f.try(device, &chat.Join{Rooms: rooms})
		f.try(device, &chat.ReadHistory{Room: room, Last: 2, From: someID, UpTo: someID + 1})
		f.try(device, &chat.Part{Rooms: rooms, Reason: event.PartAsked})
	case 5:
		search := &chat.SearchMessages{Rooms: rooms, Query: event.Query{Text: "hello", Match: event.MatchAll}, Limit: 1}
		if someID <= known.LastMessage && !s.Outdated() {
			search.Found, search.Shown = 1, []event.Hit{{Room: room, MessageID: someID}}
		}
		f.try(device, search)
	default:
		text := pick(f, []string{"hello", "hello", "hello @" + pick(f, f.people).Address(), "＠Émile, @c and @here"})
		f.try(device, &chat.Join{Rooms: rooms})
		f.try(device, &chat.Post{Room: room, Text: text})
		if f.random.IntN(4) > 0 {
			f.try(device, &chat.Part{Rooms: rooms, Reason: event.PartAsked})
		}
	}
}

func (f *firm) administer() {
	s := f.pool.State()
	room, _ := s.Room(pick(f, f.rooms))
	account, _ := s.User(pick(f, f.people))
	group := s.Directory().Group(pick(f, f.groups))
	var c chat.Command
	switch f.random.IntN(18) {
	case 0, 1, 2:
		c = &chat.ChangeGroup{ID: group.ID, Info: group.Info, Add: []event.Principal{f.principal()}}
	case 3, 4:
		c = &chat.ChangeGroup{ID: group.ID, Info: group.Info, Remove: []event.Principal{f.principal()}}
	case 5, 6:
		role := pick(f, []event.Role{0, event.RoleMember, event.RoleMember, event.RoleManager})
		access := []event.Access{{Principal: f.principal(), Role: role}}
		c = &chat.ChangeRoom{ID: room.ID, Info: room.Info, Access: access}
	case 7:
		room.Info.Privacy, room.Info.Disabled = f.privacy(), f.random.IntN(4) == 0
		c = &chat.ChangeRoom{ID: room.ID, Info: room.Info}
	case 8:
		account.Info.Enabled = f.random.IntN(3) > 0
		c = &chat.ChangeUser{User: account.URI, Info: account.Info}
	case 9:
		to := pick(f, append(f.freed, event.UserPrincipal(f.newName()+"@"+domain)))
		c = &chat.ChangeUser{User: account.URI, Info: account.Info, To: to}
	case 10:
		a, b := event.GroupPrincipal(f.groups[0]), event.GroupPrincipal(f.groups[1])
		sides := event.WallInfo{Name: "Wall", A: a, B: b}
		c = pick(f, []chat.Command{&chat.SetWall{ID: wall, Info: sides}, &chat.RemoveWall{ID: wall}})
	case 11, 12:
		old := chat.ImportedMessage{ID: room.LastMessage + 2, Author: "sip:old@old.test", PostedAt: 1e18, Text: "old"}
		c = &chat.ImportMessages{Room: room.ID, Source: "old.test", Messages: []chat.ImportedMessage{old}}
	case 13:
		all, _ := s.Category(category)
		all.Info.Denied = pick(f, [][]event.Principal{nil, nil, {f.principal()}})
		c = &chat.ChangeCategory{ID: category, Info: all.Info}
	case 14:
		f.createRoom()
		c = pick(f, []chat.Command{nil, &chat.RemoveRoom{ID: room.ID}})
	case 15:
		node, _ := s.Node("n1")
		restarted := chat.Origin{By: "node:n1", Node: "n1", Incarnation: node.Incarnation + 1, Trusted: true}
		f.try(restarted, &chat.StartNode{Version: "test"})
	case 16:
		id := pick(f, f.rooms)
		f.try(administrator, &chat.RemoveRoom{ID: id})
		f.createRoomWithID(id)
	case 17:
		f.try(administrator, &chat.SetPolicy{Scope: "user:off", Create: true})
		groups := []event.Principal{event.GroupPrincipal(group.ID)}
		c = &chat.GrantPolicy{GroupsAndUnits: groups, Scope: pick(f, []event.Scope{"user:off", "", ""})}
	}
	f.try(administrator, c)
}

func (f *firm) finder() recipients.Finder {
	f.pool.Indexed(f.t)
	return recipients.Finder{Log: f.pool.Log, Index: f.pool.Index}
}

// finderFrom returns a finder that has one snapshot.
func (f *firm) finderFrom(snapshot *chat.State) recipients.Finder {
	finder := f.finder()
	finder.Base = func(context.Context, event.Offset) (*chat.State, error) { return snapshot.Clone(), nil }
	return finder
}
