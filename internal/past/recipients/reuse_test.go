package recipients_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"parley/internal/past/logreplay"
	"parley/internal/past/recipients"
	"parley/internal/text/roomxml"
	"parley/log/event"
	"parley/projections/chat"
)

// These tests use the id of a removed room, or the address of a person, a second time.

// createAgain removes a room, and creates it with the same id, as an import does. The new room is closed.
func (f *firm) createAgain(id event.RoomID, member event.Principal) {
	room, _ := f.pool.State().Room(id)
	room.Info.Privacy = event.PrivacyClosed
	f.pool.Must(f.t, administrator, &chat.RemoveRoom{ID: id})
	f.pool.Must(f.t, administrator, &chat.CreateRoom{ID: id, Info: room.Info})
	f.admit(id, member)
}

// expectFound checks which of the firm's messages, counted from 0, are found for a person.
func (f *firm) expectFound(person event.Principal, want ...int) {
	f.t.Helper()
	s := f.pool.State()
	for _, finder := range []recipients.Finder{f.finder(), {Log: f.pool.Log}} {
		found, err := finder.Find(f.t.Context(), recipients.Query{People: s.People().Find(person), Last: s.Offset()})
		var got []int
		for i, m := range f.messages {
			if found.Has(m.room, m.offset) {
				got = append(got, i)
			}
		}
		if err != nil || !slices.Equal(got, want) {
			f.t.Errorf("found the messages %v, want %v: %v", got, want, err)
		}
	}
}

func TestReadsInARoomThatIsCreatedAgain(t *testing.T) {
	f := newFirm(t, newPool(t), 1)
	ann, bea := f.people[0], f.people[2]
	room := f.closedRoom(ann)
	postAndRead := func(messages int, id uint64) {
		for range messages {
			f.post(ann, room, "before bea is a member")
		}
		f.admit(room, bea)
		f.pool.Must(t, f.device(bea), &chat.Join{Rooms: []event.RoomID{room}})
		f.pool.Must(t, f.device(bea), &chat.ReadHistory{Room: room, Last: 1, From: id, UpTo: id})
	}
	postAndRead(6, 5)
	f.createAgain(room, ann)
	postAndRead(3, 2)
	f.expectFound(bea, 4, 7)
}

func TestThreadsInARoomThatIsCreatedAgain(t *testing.T) {
	f := newFirm(t, newPool(t), 1)
	ann, bea := f.people[0], f.people[2]
	room := f.joinedOpenRoom(ann)
	f.replyAndLeave(bea, room, 0) // message 1
	f.reply(ann, room, 1)         // message 2, in her thread

	f.createAgain(room, ann)
	f.open(room)
	f.replyAndLeave(ann, room, 0) // message 1 again
	f.replyAndLeave(ann, room, 1) // not in a thread of bea's
	f.replyAndLeave(bea, room, 0) // message 3
	f.replyAndLeave(ann, room, 3)
	f.expectFound(bea, 0, 1, 4, 5)
}

// A read marker that is ahead of its room does not count, even if the removed room had such a message.
func TestMarkerInARoomThatIsCreatedAgain(t *testing.T) {
	f := newFirm(t, newPool(t), 1)
	ann, bea := f.people[0], f.people[2]
	room := f.closedRoom(ann)
	f.post(ann, room, "the removed room's message 1")
	f.createAgain(room, ann)
	f.open(room)
	content := roomxml.New(roomxml.Read, chat.RoomURI(domain, room), "room", 1, nil)
	marker := event.Setting{Category: roomxml.Read, Instance: 1, Content: content}
	f.pool.Must(t, f.device(bea), &chat.PublishSetting{Setting: marker})
	if got := f.post(ann, room, "the new room's message 1"); slices.Contains(got, bea) {
		t.Fatal("the marker has made bea a recipient")
	}
	f.expectFound(bea)
}

// correctedLog returns the pool's events with a clock that is ahead from one event on, until it is corrected. The
// correction takes the place of an event that the caller has added for that purpose.
func (f *firm) correctedLog(leap, correction event.Offset) (events eventList) {
	const step = event.Time(1000 * time.Hour)
	for e, err := range logreplay.Events(f.t.Context(), f.pool.Log, 1, f.pool.State().Offset()) {
		if err != nil {
			f.t.Fatal(err)
		}
		if e.Offset == correction {
			e.Meta, e.Event = event.Meta{Node: "n1"}, &event.ClockCorrected{From: events[len(events)-1].At}
		}
		if e.Offset >= correction {
			e.Ahead = step
		} else if e.Offset >= leap {
			e.At += step
		}
		events = append(events, e)
	}
	return events
}

func stateAfter(t *testing.T, events eventList) *chat.State {
	t.Helper()
	s := chat.NewStateToRead()
	for i := range events {
		if err := logreplay.Apply(s, &events[i]); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

// After a clock correction, the time of a rename still belongs to the former owner of the new address.
func TestRenameToAnAddressAfterAClockCorrection(t *testing.T) {
	const former = "sip:former@" + domain
	f := newFirm(t, newPool(t), 1)
	ann, bea, zoe := f.people[0], f.people[2], f.people[5]
	room, enabled := f.closedRoom(ann, zoe), event.UserInfo{Enabled: true}
	leap := f.pool.Must(t, administrator, &chat.ChangeUser{User: bea, To: former, Info: enabled}).Offset
	correction := f.pool.Must(t, f.device(ann), &chat.ChangeMark{Room: room, Change: chat.MarkFollow}).Offset
	f.pool.Advance(time.Hour)
	rename := f.pool.Must(t, administrator, &chat.ChangeUser{User: zoe, To: bea, Info: enabled}).Offset
	f.post(ann, room, "to zoe at her new address")
	later := f.pool.State().Offset() + 1
	f.pool.Advance(time.Hour)
	for range 4 { // events after the last full block of the index are always read
		f.post(ann, room, "an hour later")
	}

	events, message := f.correctedLog(leap, correction), f.messages[1].offset
	for offset := rename + 1; offset < later; offset++ { // so the trackers first check at the time of the rename
		events[offset-1].At = events[rename-1].At
	}
	s := stateAfter(t, events)
	atRename := func(context.Context, event.Offset) (*chat.State, error) { return stateAfter(t, events[:rename]), nil }
	finders := map[string]recipients.Finder{
		"without the index": {Log: events},
		"with the index":    {Log: events, Index: f.finder().Index},
		"from a snapshot":   {Log: events, Base: atRename},
		"with both":         {Log: events, Base: atRename, Index: f.finder().Index},
	}
	for way, finder := range finders {
		for person, want := range map[event.Principal]bool{bea: true, former: false} {
			q := recipients.Query{People: s.People().Find(person), First: rename + 1, Last: message}
			if found, err := finder.Find(t.Context(), q); err != nil || found.Has(room, message) != want {
				t.Errorf("%s, %s has %v, and event %d should be there: %t; %v", way, person, found, message, want, err)
			}
		}
	}
}
