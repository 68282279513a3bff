package recipients_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"parley/internal/past/logreplay"
	"parley/internal/past/recipients"
	"parley/internal/testutil/suite"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// Every way to replay the log finds exactly the messages that each person received or read.
func TestFindAgreesWithTheRecipientsOfEachMessage(t *testing.T) {
	got, missed := 0, 0
	for seed := range uint64(suite.Size(4, 32)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			f := newFirm(t, newPoolIn(t, formatOf(seed)), seed)
			for range 300 {
				f.step()
			}
			for person := range f.people {
				f.checkFind(person)
				for _, m := range f.messages {
					if m.got[person] {
						got++
					} else {
						missed++
					}
				}
			}
		})
	}
	if got < 200 || missed < 200 {
		t.Errorf("the model shows little: people got %d messages, and did not get %d", got, missed)
	}
}

func (f *firm) checkFind(person int) {
	ctx, s := f.t.Context(), f.pool.State()
	whole := recipients.Query{People: s.People().Find(f.people[person]), Last: s.Offset()}
	check := func(way string, q recipients.Query, found recipients.Received, err error) {
		if err != nil {
			f.t.Fatal(err)
		}
		for _, m := range f.messages {
			asked := m.offset >= q.First && (len(q.Rooms) == 0 || slices.Contains(q.Rooms, m.room))
			if has := found.Has(m.room, m.offset); asked && has != m.got[person] {
				f.t.Fatalf("%s: event %d is found for %s: %t", way, m.offset, f.people[person], has)
			}
		}
	}
	found, err := f.finder().Find(ctx, whole)
	check("with the index", whole, found, err)
	found, err = recipients.Finder{Log: f.pool.Log}.Find(ctx, whole)
	check("without the index", whole, found, err)

	part := whole
	part.First, part.Rooms = s.Offset()/2, f.rooms[:3]
	found, err = f.finder().Find(ctx, part)
	check("in a part", part, found, err)
	base := chat.NewStateToRead()
	if err := logreplay.Advance(ctx, f.pool.Log, base, s.Offset()/3, nil); err != nil {
		f.t.Fatal(err)
	}
	found, err = f.finderFrom(base).Find(ctx, part)
	check("from a snapshot", part, found, err)
}

// A person's reads count although they come after the period in which the person is asked to have received messages.
func TestLaterReadsCount(t *testing.T) {
	f := newFirm(t, newPool(t), 1)
	room, ann, bea := f.closedRoom(f.people[0]), f.people[0], f.people[2]
	f.post(ann, room, "before bea")
	period := recipients.Query{People: f.pool.State().People().Find(bea), Last: f.pool.State().Offset()}
	f.admit(room, bea)
	f.pool.Must(t, f.device(bea), &chat.Join{Rooms: []event.RoomID{room}})
	f.pool.Must(t, f.device(bea), &chat.ReadHistory{Room: room, Last: 10})
	for _, readsUntil := range []event.Offset{0, f.pool.State().Offset()} {
		period.ReadsUntil = readsUntil
		found, err := f.finder().Find(t.Context(), period)
		if has := found.Has(room, f.messages[0].offset); err != nil || has != (readsUntil != 0) {
			t.Errorf("with reads until %d, the message is found: %t, %v", readsUntil, has, err)
		}
	}
}

func (f *firm) closedRoom(members ...event.Principal) event.RoomID {
	id := event.RoomID(f.pool.NewID())
	info := event.RoomInfo{
		Name: f.newName(), Category: category, Type: event.RoomNormal, Privacy: event.PrivacyClosed,
		Invitations: event.InvitationsInherit,
	}
	f.pool.Must(f.t, administrator, &chat.CreateRoom{ID: id, Info: info})
	f.admit(id, members...)
	return id
}

func (f *firm) admit(id event.RoomID, members ...event.Principal) {
	room, _ := f.pool.State().Room(id)
	for _, member := range members {
		access := []event.Access{{Principal: member, Role: event.RoleMember}}
		f.pool.Must(f.t, administrator, &chat.ChangeRoom{ID: id, Info: room.Info, Access: access})
	}
}

// post posts a message, and returns who received it.
func (f *firm) post(by event.Principal, room event.RoomID, text string) []event.Principal {
	rooms := []event.RoomID{room}
	f.pool.Must(f.t, f.device(by), &chat.Join{Rooms: rooms})
	f.pool.Must(f.t, f.device(by), &chat.Post{Room: room, Text: text})
	f.pool.Must(f.t, f.device(by), &chat.Part{Rooms: rooms, Reason: event.PartAsked})
	return f.lastRecipients()
}

func (f *firm) lastRecipients() (got []event.Principal) {
	for person, address := range f.people {
		if f.messages[len(f.messages)-1].got[person] {
			got = append(got, address)
		}
	}
	return got
}

// The rule itself, by example.
func TestWhoIsARecipient(t *testing.T) {
	f := newFirm(t, newPool(t), 1)
	ann, anton, bea, c, emile := f.people[0], f.people[1], f.people[2], f.people[3], f.people[4]
	must := func(c chat.Command) { f.pool.Must(t, administrator, c) }
	expect := func(what string, got []event.Principal, want ...event.Principal) {
		t.Helper()
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", what, got, want)
		}
	}
	desk := f.pool.State().Directory().Group(f.groups[0])
	must(&chat.ChangeGroup{ID: desk.ID, Info: desk.Info, Add: []event.Principal{anton}})
	id := f.closedRoom(ann, event.GroupPrincipal(desk.ID))
	room, _ := f.pool.State().Room(id)
	must(&chat.ChangeRoom{ID: id, Info: room.Info, Access: []event.Access{{Principal: c, Role: event.RoleManager}}})
	expect("members, but no manager or mentioned outsider", f.post(ann, id, "@bea"), ann, anton)

	must(&chat.ChangeUser{User: anton})
	expect("a disabled member", f.post(ann, id, "hello"), ann)
	old := []chat.ImportedMessage{{ID: 9, Author: ann, PostedAt: 1e18, Text: "old"}}
	must(&chat.ImportMessages{Room: id, Source: "old.test", Messages: old})
	expect("an import for a disabled member", f.lastRecipients(), ann, anton)

	room.Info.Privacy = event.PrivacyOpen
	must(&chat.ChangeRoom{ID: id, Info: room.Info, Access: []event.Access{{Principal: c}}})
	expect("an open room is not for the whole category", f.post(ann, id, "@here"), ann)
	f.pool.Must(t, f.device(bea), &chat.ChangeMark{Room: id, Change: chat.MarkFollow})
	f.pool.Must(t, f.device(c), &chat.Join{Rooms: []event.RoomID{id}})
	expect("who follows, is present or is mentioned", f.post(ann, id, "@émile"), ann, bea, c, emile)

	all, _ := f.pool.State().Category(category)
	all.Info.Denied = []event.Principal{bea, emile}
	must(&chat.ChangeCategory{ID: category, Info: all.Info})
	expect("who cannot read the room", f.post(ann, id, "@émile"), ann, c)
}

// countingLog counts the events that are read.
type countingLog struct {
	auditindex.Source
	events int
}

func (l *countingLog) Read(from event.Offset, limit int) ([]event.Envelope, error) {
	run, err := l.Source.Read(from, limit)
	l.events += len(run)
	return run, err
}

// The cost of a question follows what the person did, and not how much the others wrote.
func TestTenTimesTheMessages(t *testing.T) {
	eventsRead := func(messages int) int {
		f := newFirm(t, newPool(t), 1)
		ann, bea := f.people[0], f.people[2]
		room := f.closedRoom(ann, bea)
		for range messages {
			f.post(ann, room, "hello @zoe")
		}
		f.pool.Must(t, f.device(bea), &chat.Join{Rooms: []event.RoomID{room}})
		f.pool.Must(t, f.device(bea), &chat.ReadHistory{Room: room, Last: 10})
		s, log := f.pool.State(), &countingLog{Source: f.pool.Log}
		finder := recipients.Finder{Log: log, Index: f.finder().Index}
		found, err := finder.Find(t.Context(), recipients.Query{People: s.People().Find(bea), Last: s.Offset()})
		if err != nil || !found.Has(room, f.messages[0].offset) {
			t.Fatalf("found %v: %v", found, err)
		}
		return log.events
	}
	if few, many := eventsRead(40), eventsRead(400); many > 2*few {
		t.Errorf("Find reads %d events with 40 messages, and %d with 400", few, many)
	}
}

// Joins and read markers of a closed room cost nothing, unless the room opens later.
func TestTenTimesTheJoins(t *testing.T) {
	eventsRead := func(joins int, fromSnapshot bool) int {
		f := newFirm(t, newPool(t), 1)
		ann, bea := f.people[0], f.people[2]
		closed, opening := f.closedRoom(ann, bea), f.closedRoom(ann, bea)
		snapshot := f.pool.State()
		f.pool.Must(t, f.device(bea), &chat.Join{Rooms: []event.RoomID{opening}})
		for range joins {
			f.pool.Must(t, f.device(bea), &chat.Join{Rooms: []event.RoomID{closed}})
			f.pool.Must(t, f.device(bea), &chat.ChangeMark{Room: closed, Change: chat.MarkFollow})
			f.pool.Must(t, f.device(bea), &chat.ChangeMark{Room: closed, Change: chat.MarkUnfollow})
			f.pool.Must(t, f.device(bea), &chat.Part{Rooms: []event.RoomID{closed}, Reason: event.PartAsked})
		}
		f.open(opening)
		room, _ := f.pool.State().Room(opening)
		noRole := []event.Access{{Principal: bea}}
		f.pool.Must(t, administrator, &chat.ChangeRoom{ID: opening, Info: room.Info, Access: noRole})
		f.post(ann, closed, "to a member")
		f.post(ann, opening, "to somebody who is still present")

		s, log := f.pool.State(), &countingLog{Source: f.pool.Log}
		finder, q := f.finder(), recipients.Query{People: s.People().Find(bea), Last: s.Offset()}
		if fromSnapshot {
			finder, q.First = f.finderFrom(snapshot), f.messages[0].offset
		}
		finder.Log = log
		found, err := finder.Find(t.Context(), q)
		if err != nil || !found.Has(closed, f.messages[0].offset) || !found.Has(opening, f.messages[1].offset) {
			t.Fatalf("found %v: %v", found, err)
		}
		return log.events
	}
	for _, fromSnapshot := range []bool{false, true} {
		if few, many := eventsRead(40, fromSnapshot), eventsRead(400, fromSnapshot); many > 2*few {
			t.Errorf("Find reads %d events with 40 joins, and %d with 400; snapshot: %t", few, many, fromSnapshot)
		}
	}
}

func (f *firm) open(id event.RoomID) {
	room, _ := f.pool.State().Room(id)
	room.Info.Privacy = event.PrivacyOpen
	f.pool.Must(f.t, administrator, &chat.ChangeRoom{ID: id, Info: room.Info})
}

// joinedOpenRoom returns a new open room that has one person in it.
func (f *firm) joinedOpenRoom(user event.Principal) event.RoomID {
	id := f.closedRoom(user)
	f.open(id)
	f.pool.Must(f.t, f.device(user), &chat.Join{Rooms: []event.RoomID{id}})
	return id
}

func (f *firm) reply(by event.Principal, room event.RoomID, to uint64) {
	f.pool.Must(f.t, f.device(by), &chat.Post{Room: room, Text: "text", Traits: event.Traits{ReplyTo: to}})
}

// replyAndLeave lets somebody enter a room only for one reply.
func (f *firm) replyAndLeave(by event.Principal, room event.RoomID, to uint64) {
	f.pool.Must(f.t, f.device(by), &chat.Join{Rooms: []event.RoomID{room}})
	f.reply(by, room, to)
	f.pool.Must(f.t, f.device(by), &chat.Part{Rooms: []event.RoomID{room}, Reason: event.PartAsked})
}

// A reply notifies those who have written in its thread, even if they have left the open room.
func TestRepliesInOwnThreadsCount(t *testing.T) {
	f := newFirm(t, newPool(t), 1)
	ann, bea := f.people[0], f.people[2]
	id := f.joinedOpenRoom(ann)
	reply := func(by event.Principal, to uint64) { f.reply(by, id, to) }
	reply(ann, 0) // 1: begins the thread
	reply(ann, 1) // 2: before bea takes part
	f.pool.Must(t, f.device(bea), &chat.Join{Rooms: []event.RoomID{id}})
	reply(bea, 2) // 3
	f.pool.Must(t, f.device(bea), &chat.Part{Rooms: []event.RoomID{id}, Reason: event.PartAsked})
	account, _ := f.pool.State().User(bea)
	f.pool.Must(t, administrator, &chat.ChangeUser{User: bea, Info: account.Info, To: "sip:beatrix@" + domain})
	reply(ann, 1) // 4: in her thread
	reply(ann, 0) // 5: begins another thread
	reply(ann, 5) // 6
	f.pool.Must(t, administrator, &chat.ChangeUser{User: f.people[2]})
	reply(ann, 3) // 7: she cannot read the room any more

	s := f.pool.State()
	for _, finder := range []recipients.Finder{f.finder(), {Log: f.pool.Log}} {
		for first, want := range map[event.Offset]string{0: "[3 4]", f.messages[3].offset: "[4]"} {
			q := recipients.Query{People: s.People().Find(f.people[2]), First: first, Last: s.Offset()}
			found, err := finder.Find(t.Context(), q)
			var ids []uint64
			for _, m := range f.messages {
				if found.Has(id, m.offset) {
					ids = append(ids, m.id)
				}
			}
			if err != nil || fmt.Sprint(ids) != want {
				t.Errorf("from event %d on: got %v, want %s: %v", first, ids, want, err)
			}
		}
	}
}

// Two of the people have written in a thread under the same address, and only the second can still read the room.
func TestReplyToTheSecondOwnerOfAnAddress(t *testing.T) {
	const former = "sip:former@" + domain
	f := newFirm(t, newPool(t), 1)
	ann, bea, zoe := f.people[0], f.people[2], f.people[5]
	room := f.joinedOpenRoom(ann)
	f.reply(ann, room, 0)
	f.replyAndLeave(bea, room, 1)
	f.pool.Advance(time.Hour)
	f.pool.Must(t, administrator, &chat.ChangeUser{User: bea, To: former})
	f.pool.Advance(time.Hour)
	f.pool.Must(t, administrator, &chat.ChangeUser{User: zoe, To: bea, Info: event.UserInfo{Enabled: true}})
	f.pool.Advance(time.Hour)
	f.replyAndLeave(bea, room, 1)
	f.reply(ann, room, 1)

	s := f.pool.State()
	found, err := f.finder().Find(t.Context(), recipients.Query{People: s.People().Find(former, bea), Last: s.Offset()})
	if err != nil || !found.Has(room, s.Offset()) {
		t.Errorf("the last reply, event %d, is not in %v: %v", s.Offset(), found, err)
	}
}

// A hold asks about the new events again and again. That reads no old replies of a room without new ones.
func TestOldRepliesAreNotReadAgain(t *testing.T) {
	eventsRead := func(oldReplies int) int {
		f := newFirm(t, newPool(t), 1)
		ann, bea := f.people[0], f.people[2]
		quiet, busy := f.joinedOpenRoom(ann), f.joinedOpenRoom(ann)
		f.replyAndLeave(bea, quiet, 0)
		for range oldReplies {
			f.reply(ann, quiet, 1)
		}
		first := f.pool.State().Offset() + 1
		f.reply(ann, busy, 0)
		for range 20 {
			f.reply(ann, busy, 1)
		}
		s, log := f.pool.State(), &countingLog{Source: f.pool.Log}
		finder := recipients.Finder{Log: log, Index: f.finder().Index}
		q := recipients.Query{People: s.People().Find(bea), First: first, Last: s.Offset()}
		if found, err := finder.Find(t.Context(), q); err != nil || len(found) > 0 {
			t.Fatalf("found %v: %v", found, err)
		}
		return log.events
	}
	if few, many := eventsRead(40), eventsRead(400); many > 2*few {
		t.Errorf("Find reads %d events with 40 old replies, and %d with 400", few, many)
	}
}
