package recipients_test

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	"parley/internal/past/logreplay"
	"parley/internal/past/recipients"
	"parley/internal/testutil/released"
	"parley/internal/text/roomxml"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat"
)

// In the log of each release, the sparse replay finds the messages of which a full replay makes a person a recipient.
func TestFindInTheLogsOfReleases(t *testing.T) {
	for _, version := range released.Versions {
		t.Run(version, func(t *testing.T) {
			dir := filepath.Join(released.UnpackAll(t, version), "data", "log")
			stored, err := log.Open(dir, log.Options{ReadOnly: true})
			if err != nil {
				t.Fatal(err)
			}
			defer stored.Close()
			s, received := replayInFull(t, stored)
			if len(received) < 2 {
				t.Fatalf("only %d people have received messages", len(received))
			}
			for id, messages := range received {
				q := recipients.Query{People: s.People().Tenures(id), Last: s.Offset()}
				found, err := recipients.Finder{Log: stored}.Find(t.Context(), q)
				if err != nil {
					t.Fatal(err)
				}
				for _, e := range messages {
					if !found.Has(e.Room, e.Offset) {
						t.Errorf("event %d is not found for %v", e.Offset, q.People)
					}
				}
			}
		})
	}
}

// replayInFull returns the last state of a log, and the messages of each recipient.
func replayInFull(t *testing.T, stored *log.Log) (*chat.State, map[event.UserID][]event.Envelope) {
	t.Helper()
	s, received := chat.NewStateToRead(), map[event.UserID][]event.Envelope{}
	for e, err := range logreplay.Events(t.Context(), stored, 1, stored.Head().Offset) {
		if err != nil {
			t.Fatal(err)
		}
		if _, isMessage := event.MessageOf(&e); isMessage {
			for _, user := range s.Recipients(&e) {
				id := s.People().ID(user)
				received[id] = append(received[id], e)
			}
		}
		if err := logreplay.Apply(s, &e); err != nil {
			t.Fatal(err)
		}
	}
	return s, received
}

// eventList is a log in memory.
type eventList []event.Envelope

func (l eventList) Read(from event.Offset, maxEvents int) ([]event.Envelope, error) {
	rest := l[min(int(from-1), len(l)):]
	return rest[:min(maxEvents, len(rest))], nil
}

// If somebody else gets an address later, the events under a clock that was ahead count as the new owner's. A room that
// the former owner joined then is theirs again once the clock is corrected.
func TestFindAfterAClockCorrection(t *testing.T) {
	f := newFirm(t, newPool(t), 1)
	ann, bea := f.people[0], f.people[2]
	room := f.closedRoom(bea)
	leap := f.pool.State().Offset()
	f.admit(room, ann)
	f.post(bea, room, "under the wrong clock")
	correction := f.pool.Must(t, f.device(bea), &chat.Join{Rooms: []event.RoomID{room}}).Offset // replaced below
	after := f.pool.Must(t, f.device(bea), &chat.Post{Room: room, Text: "after the correction"})

	var events eventList
	for e, err := range logreplay.Events(t.Context(), f.pool.Log, 1, after.Offset) {
		if err != nil {
			t.Fatal(err)
		}
		if leap < e.Offset && e.Offset < correction {
			e.At += event.Time(1000 * time.Hour)
		} else if e.Offset == correction {
			e.Meta, e.Event = event.Meta{Node: "n1"}, &event.ClockCorrected{From: events[len(events)-1].At}
		}
		events = append(events, e)
	}
	q := recipients.Query{People: event.Tenures{{Address: ann, To: events[len(events)-1].At + 1}}, Last: after.Offset}
	found, err := recipients.Finder{Log: events}.Find(t.Context(), q)
	if err != nil || !found.Has(room, after.Offset) {
		t.Errorf("event %d is not in %v: %v", after.Offset, found, err)
	}
}

// A snapshot has a read marker that was ahead of its room. It counts once the room has caught up and is followed.
func TestFindWithAMarkerThatWaitsInTheSnapshot(t *testing.T) {
	f := newFirm(t, newPool(t), 1)
	ann, bea := f.people[0], f.people[2]
	id := f.closedRoom(bea)
	room, _ := f.pool.State().Room(id)
	room.Info.Privacy = event.PrivacyOpen
	f.pool.Must(t, administrator, &chat.ChangeRoom{ID: room.ID, Info: room.Info})
	publish := func(category string) {
		content := roomxml.New(category, chat.RoomURI(domain, room.ID), "room", 1, nil)
		setting := event.Setting{Category: category, Instance: 1, Content: content}
		f.pool.Must(t, f.device(ann), &chat.PublishSetting{Setting: setting})
	}
	publish(roomxml.Read)
	snapshot := f.pool.State()
	f.post(bea, room.ID, "the room catches up")
	publish(roomxml.Follow)
	f.pool.Must(t, f.device(ann), &chat.RemoveSetting{Category: roomxml.Follow, Instance: 1})
	f.post(bea, room.ID, "for all who have opened the room")

	s, last := f.pool.State(), f.messages[len(f.messages)-1]
	q := recipients.Query{People: s.People().Find(ann), First: snapshot.Offset() + 1, Last: s.Offset()}
	found, err := f.finderFrom(snapshot).Find(t.Context(), q)
	if err != nil || !last.got[0] || !found.Has(room.ID, last.offset) {
		t.Errorf("event %d is not in %v: %v", last.offset, found, err)
	}
}

// A read marker that is ahead of its room does not count. So it opens no room, and its removal closes none.
func TestFindIgnoresAMarkerAheadOfItsRoom(t *testing.T) {
	for _, openedInBrowser := range []bool{true, false} {
		f := newFirm(t, newPool(t), 1)
		ann, bea := f.people[0], f.people[2]
		id := f.closedRoom(bea)
		room, _ := f.pool.State().Room(id)
		room.Info.Privacy = event.PrivacyOpen
		f.pool.Must(t, administrator, &chat.ChangeRoom{ID: room.ID, Info: room.Info})
		snapshot := f.pool.State()
		f.post(bea, room.ID, "the only message")
		if openedInBrowser {
			f.pool.Must(t, f.device(ann), &chat.ChangeMark{Room: room.ID, Change: chat.MarkRead, Read: 1})
		}
		content := roomxml.New(roomxml.Read, chat.RoomURI(domain, room.ID), "room", 2, nil)
		marker := event.Setting{Category: roomxml.Read, Instance: 1, Content: content}
		f.pool.Must(t, f.device(ann), &chat.PublishSetting{Setting: marker})
		f.post(bea, room.ID, "while the marker is there")
		f.pool.Must(t, f.device(ann), &chat.RemoveSetting{Category: roomxml.Read, Instance: 1})
		f.post(bea, room.ID, "after its removal")

		s := f.pool.State()
		q := recipients.Query{People: s.People().Find(ann), First: snapshot.Offset() + 1, Last: s.Offset()}
		for _, finder := range []recipients.Finder{{Log: f.pool.Log}, f.finder(), f.finderFrom(snapshot)} {
			found, err := finder.Find(t.Context(), q)
			for _, m := range f.messages[len(f.messages)-2:] {
				if err != nil || m.got[0] != openedInBrowser || found.Has(room.ID, m.offset) != openedInBrowser {
					t.Errorf("opened: %t; event %d was received: %t; found %v, %v",
						openedInBrowser, m.offset, m.got[0], found, err)
				}
			}
		}
	}
}

// A read marker without a room belongs to the followed room with its instance. So it matters for an open room whether
// a browser has removed the setting of a closed room that had the same instance.
func TestFindWithSettingsThatShareAnInstance(t *testing.T) {
	f := newFirm(t, newPool(t), 1)
	ann, bea := f.people[0], f.people[2]
	closed, open := f.closedRoom(ann, bea), f.closedRoom(ann)
	f.open(open)
	instanceOfOpen := roomxml.Instance(string(open))
	publish := func(category, room string, instance uint64) {
		content := roomxml.New(category, room, "room", 0, nil)
		setting := event.Setting{Category: category, Instance: instance, Content: content}
		f.pool.Must(t, f.device(bea), &chat.PublishSetting{Setting: setting})
	}
	for range 20 { // so that it pays to look for the open rooms
		f.replyAndLeave(bea, closed, 0)
	}
	publish(roomxml.Follow, chat.RoomURI(domain, closed), instanceOfOpen)
	f.pool.Must(t, f.device(bea), &chat.ChangeMark{Room: closed, Change: chat.MarkUnfollow})
	publish(roomxml.Follow, chat.RoomURI(domain, open), 1)
	publish(roomxml.Read, "", instanceOfOpen)
	f.pool.Must(t, f.device(bea), &chat.RemoveSetting{Category: roomxml.Follow, Instance: 1})
	if got := f.post(ann, open, "for all who have opened the room"); !slices.Contains(got, bea) {
		t.Fatal("the marker has not made bea a recipient")
	}
	f.checkFind(2)
}
