package compliance_test

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"parley/compliance/adaptertest"
	"parley/internal/rules/chatcmd"
	"parley/internal/testutil/oldlog"
	"parley/internal/text/roomxml"
	"parley/log/event"
	"parley/projections/chat"
)

// randomFirm is a pool with the real rules in which random things happen. The rules refuse many of them.
type randomFirm struct {
	*adaptertest.World
	random *rand.Rand
	names  int
	freed  []event.Principal // addresses that somebody has given up
	groups []event.GroupID
	// strays says that some read markers of SIP clients are ahead of their rooms. Those do not count.
	strays bool
}

func oneOf[T any](r *rand.Rand, list ...T) (one T) {
	if len(list) == 0 {
		return one
	}
	return list[r.IntN(len(list))]
}

// newRandomFirm takes some steps. With an odd seed the pool begins in the first format, and is upgraded on the way.
func newRandomFirm(t *testing.T, seed uint64, steps int) *randomFirm {
	t.Helper()
	format := event.NewestFormat
	if seed%2 == 1 {
		format = oldlog.Format02
	}
	f := &randomFirm{World: adaptertest.NewWorldIn(format), random: rand.New(rand.NewPCG(seed, 57))}
	f.strays = seed%3 == 0
	domain := adaptertest.Domain
	f.Must(trusted(&chat.FormPool{Domain: domain, PoolURI: "sip:parley@" + domain}))
	f.startNode("n1")
	f.startNode("n2")
	f.Must(trusted(&chat.CreateCategory{ID: adaptertest.General, Info: event.CategoryInfo{Name: "General",
		Allowed: []event.Principal{event.Everyone}, ChatHistory: true, FileUpload: true}}))
	for range 6 {
		f.Must(trusted(&chat.CreateUser{User: f.newAddress(), Info: f.newAccount()}))
	}
	for i := range 3 {
		f.groups = append(f.groups, event.GroupID(fmt.Sprintf("77777777-7777-4777-8777-%012d", i)))
		f.Must(trusted(&chat.CreateGroup{ID: f.groups[i], Info: event.GroupInfo{Name: f.newName()}}))
		f.createRoom()
	}
	for step := range steps {
		if step == steps/3 {
			nodes := []event.NodeID{"n1", "n2"}
			f.startNode("n1")
			f.startNode("n2")
			f.asNode(&chat.RaiseFormat{Members: nodes})
			f.administer(&chat.FinishUpgrade{Members: nodes, Format: chat.NewestFormat()})
		}
		f.Wait(oneOf(f.random, 0, 0, 0, time.Hour))
		oneOf(f.random, f.visit, f.visit, f.write, f.write, f.mark, f.mark, f.change, f.remove)()
	}
	if !f.State().Uses(event.NewestFormat) {
		t.Fatal("the pool was not upgraded")
	}
	return f
}

func (f *randomFirm) newName() string {
	f.names++
	return fmt.Sprint("name", f.names)
}

func (f *randomFirm) newAddress() event.Principal {
	return event.UserPrincipal(f.newName() + "@" + adaptertest.Domain)
}

func (f *randomFirm) newAccount() event.UserInfo {
	return event.UserInfo{Enabled: true, DisplayName: f.newName(), Email: f.newName() + "@mail.test"}
}

func (f *randomFirm) user() chat.User { return oneOf(f.random, slices.Collect(f.State().Users())...) }
func (f *randomFirm) room() chat.Room { return oneOf(f.random, slices.Collect(f.State().Rooms())...) }

func (f *randomFirm) principal() event.Principal {
	return oneOf(f.random, f.user().URI, f.user().URI, event.GroupPrincipal(oneOf(f.random, f.groups...)))
}

func (f *randomFirm) try(o chat.Origin, c chat.Command) (chat.Outcome, bool) {
	out, err := f.Do(chat.Request{Origin: o, Command: c})
	return out, err == nil
}

func (f *randomFirm) administer(c chat.Command) { f.try(trusted(c).Origin, c) }

func (f *randomFirm) asNode(c chat.Command) {
	f.try(chat.Origin{By: "node:n1", Node: "n1", Trusted: true}, c)
}

func (f *randomFirm) startNode(id event.NodeID) {
	node, _ := f.State().Node(id)
	origin := chat.Origin{By: event.NodePrincipal(id), Node: id, Incarnation: node.Incarnation + 1, Trusted: true}
	f.try(origin, &chat.StartNode{Version: "test"})
}

func (f *randomFirm) device() chat.Origin {
	node, _ := f.State().Node(oneOf[event.NodeID](f.random, "n1", "n2"))
	return chat.Origin{By: f.user().URI, Endpoint: "device", Node: node.ID, Incarnation: node.Incarnation}
}

func (f *randomFirm) privacy() event.Privacy {
	return oneOf(f.random, event.PrivacyOpen, event.PrivacyOpen, event.PrivacyClosed)
}

func (f *randomFirm) createRoom() {
	info := event.RoomInfo{Name: f.newName(), Description: f.newName(), Category: adaptertest.General,
		Type: event.RoomNormal, Privacy: f.privacy(), Invitations: event.InvitationsInherit}
	if f.random.IntN(5) == 0 { // for imported direct messages
		info.Name, info.Privacy = "Direct: "+info.Name, event.PrivacySecret
	}
	member := event.Access{Principal: f.principal(), Role: event.RoleMember}
	f.administer(&chat.CreateRoom{Info: info, Access: []event.Access{member}})
}

// earlier returns an event of some kinds. It has no offset if there is none.
func (f *randomFirm) earlier(kinds ...event.Kind) event.Envelope {
	other := func(e event.Envelope) bool { return !slices.Contains(kinds, e.Kind()) }
	return oneOf(f.random, slices.DeleteFunc(slices.Clone(f.Events()), other)...)
}

func (f *randomFirm) visit() {
	room := f.room()
	rooms, query := []event.RoomID{room.ID}, event.Query{Text: f.newName(), Match: event.MatchAll}
	f.try(f.device(), oneOf[chat.Command](f.random,
		&chat.Join{Rooms: rooms}, &chat.Join{Rooms: []event.RoomID{room.ID, f.room().ID}, Batch: true},
		&chat.Part{Rooms: rooms, Reason: event.PartAsked}, &chat.Part{Rooms: rooms, Reason: event.PartAsked},
		&chat.ReadHistory{Room: room.ID, Last: 2},
		&chat.SearchMessages{Rooms: oneOf(f.random, rooms, append(rooms, f.room().ID)), Query: query, Limit: 1}))
}

func (f *randomFirm) write() {
	device, room := f.device(), f.room()
	f.try(device, &chat.Join{Rooms: []event.RoomID{room.ID}})
	post := &chat.Post{Room: room.ID, Text: oneOf(f.random, f.newName(), "hello @"+f.user().URI.Address())}
	switch f.random.IntN(10) {
	case 0:
		sum := sha256.Sum256([]byte("txt")) // the content of a file is its extension
		if out, ok := f.try(device, &chat.UploadFile{Room: room.ID, Size: 3, SHA256: sum[:], Extension: "txt"}); ok {
			uri := chat.FileURI(adaptertest.Domain, room.ID, out.Result.File, "txt")
			post.Links = []event.Link{{Kind: event.LinkFile, URI: uri, Name: "plan.txt", Size: 3}}
		}
	case 1, 2:
		if e := f.earlier(event.KindPosted); e.Offset != 0 {
			to := event.Subject{MessageID: e.Event.(*event.Posted).MessageID, MessageOffset: e.Offset, PostedAt: e.At}
			f.try(device, &chat.Join{Rooms: []event.RoomID{e.Room}})
			f.try(device, &chat.React{Room: e.Room, Emoji: "👍", To: chat.Target{Subject: to, Seen: f.Head()}})
		}
	case 3:
		author := oneOf(f.random, f.user().URI, f.user().URI, "sip:old@old.test")
		postedAt := oneOf(f.random, f.Events()...).At
		old := chat.ImportedMessage{ID: room.LastMessage + 2, Author: author, PostedAt: postedAt, Text: f.newName()}
		f.administer(&chat.ImportMessages{Room: room.ID, Source: "old.test", Messages: []chat.ImportedMessage{old}})
	case 4:
		partner := f.user().URI
		f.try(device, &chat.OpenDirect{With: []event.Principal{partner}, Notes: partner == device.By})
	}
	f.try(device, post)
	if f.random.IntN(3) > 0 {
		f.try(device, &chat.Part{Rooms: []event.RoomID{room.ID}, Reason: event.PartAsked})
	}
}

// mark follows, reads or leaves a room, as the web client does or as a SIP client does.
func (f *randomFirm) mark() {
	device, room := f.device(), f.room()
	category, instance := oneOf(f.random, roomxml.Follow, roomxml.Read), f.random.Uint64N(2)
	switch f.random.IntN(6) {
	case 0, 1, 2:
		change := oneOf(f.random, chat.MarkFollow, chat.MarkUnfollow, chat.MarkRead, chat.MarkLeave, chat.MarkForget)
		f.try(device, &chat.ChangeMark{Room: room.ID, Change: change})
	case 3:
		f.try(device, &chat.RemoveSetting{Category: category, Instance: instance})
	default:
		url := oneOf(f.random, chat.RoomURI(adaptertest.Domain, room.ID), chat.RoomURI(adaptertest.Domain, room.ID), "")
		read := room.LastMessage
		if f.strays && url != "" {
			read += oneOf[uint64](f.random, 0, 0, 1, 1000)
		} else if url == "" { // its room is that of another setting
			read = 0
		}
		old, _ := f.State().Setting(device.By, category, instance)
		f.try(device, &chat.PublishSetting{Setting: event.Setting{Category: category, Instance: instance,
			Version: old.Version, Content: roomxml.New(category, url, "room", read, nil)}})
	}
}

func (f *randomFirm) change() {
	s, room, user := f.State(), f.room(), f.user()
	group := s.Directory().Group(oneOf(f.random, f.groups...))
	switch f.random.IntN(12) {
	case 0, 1:
		f.administer(&chat.ChangeGroup{ID: group.ID, Info: group.Info, Add: []event.Principal{user.URI}})
	case 2:
		f.administer(&chat.ChangeGroup{ID: group.ID, Info: group.Info, Remove: []event.Principal{user.URI}})
	case 3, 4:
		role := oneOf(f.random, 0, event.RoleMember, event.RoleMember)
		access := []event.Access{{Principal: f.principal(), Role: role}}
		f.administer(&chat.ChangeRoom{ID: room.ID, Info: room.Info, Access: access})
	case 5:
		room.Info.Name, room.Info.Topic, room.Info.Privacy = f.newName(), f.newName(), f.privacy()
		f.administer(&chat.ChangeRoom{ID: room.ID, Info: room.Info})
	case 6:
		user.Info.DisplayName, user.Info.Enabled = f.newName(), f.random.IntN(6) > 0
		f.administer(&chat.ChangeUser{User: user.URI, Info: user.Info})
	case 7:
		to := oneOf(f.random, append(f.freed, f.newAddress(), f.newAddress())...)
		f.administer(&chat.ChangeUser{User: user.URI, Info: user.Info, To: to})
		f.freed = append(f.freed, user.URI)
	case 8:
		sides := event.WallInfo{Name: "Wall", A: event.GroupPrincipal(f.groups[0]),
			B: event.GroupPrincipal(f.groups[1])}
		const wall = "88888888-8888-4888-8888-888888888888"
		f.administer(oneOf[chat.Command](f.random, &chat.SetWall{ID: wall, Info: sides}, &chat.RemoveWall{ID: wall}))
	case 9:
		category, _ := s.Category(adaptertest.General)
		category.Info.Name, category.Info.Direct = f.newName(), s.Uses(event.Format03)
		f.administer(&chat.ChangeCategory{ID: category.ID, Info: category.Info})
	case 10:
		node, _ := s.Node("n2")
		f.administer(&chat.LoseNode{Node: node.ID, Incarnation: node.Incarnation, Reason: "silent"})
		f.startNode(oneOf[event.NodeID](f.random, "n1", "n2", "n2"))
	case 11:
		f.asNode(&chat.RecordRecovery{Recovery: event.PoolRecovered{Kept: []event.NodeID{"n1"}, Reason: "drill"}})
		f.administer(&chatcmd.ResumePool{Seen: f.State().Offset()}) // otherwise later removals would erase nothing
	}
}

func (f *randomFirm) remove() {
	switch f.random.IntN(16) {
	case 0:
		f.administer(&chat.RemoveRoom{ID: f.room().ID})
		f.createRoom()
	case 1:
		user := f.user().URI
		f.administer(&chat.RemoveUser{User: user})
		f.administer(&chat.CreateUser{User: oneOf(f.random, user, f.newAddress()), Info: f.newAccount()})
	case 2:
		f.administer(&chat.ClearRoom{Room: f.room().ID, Until: oneOf(f.random, f.Events()...).At})
	case 3, 4:
		if e := f.earlier(event.KindPosted); e.Offset != 0 {
			ref := event.MessageRef{MessageID: e.Event.(*event.Posted).MessageID, Offset: e.Offset}
			f.administer(&chat.RemoveMessages{Room: e.Room, Messages: []event.MessageRef{ref}})
		}
	case 5, 6, 7:
		e := f.earlier(event.KindMessageSearched, event.KindReacted, event.KindRoomCreated, event.KindRoomChanged)
		f.administer(&chat.EraseTexts{Room: f.room().ID, Events: []event.Offset{e.Offset},
			Holds: f.State().KeepEpoch()})
	case 8:
		if e := f.earlier(event.KindFileUploaded); e.Offset != 0 {
			ref := event.FileRef{File: e.Event.(*event.FileUploaded).File, Offset: e.Offset, Size: 3}
			f.administer(&chat.RemoveFiles{Room: e.Room, Files: []event.FileRef{ref}})
		}
	}
}
