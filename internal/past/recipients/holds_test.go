package recipients_test

import (
	"fmt"
	"slices"
	"testing"

	"parley/internal/past/recipients"
	"parley/internal/rules/chatcmd"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
)

const matter = "Matter"

// At every moment a hold with rooms keeps all that its custodians received or read. Once it is resolved, it keeps no
// other message of other people.
func TestHoldKeepsWhatItsCustodiansGot(t *testing.T) {
	for seed := range uint64(suite.Size(4, 24)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			f := newFirm(t, newPool(t), seed)
			for step := range 300 {
				f.step()
				if step%100 == 50 {
					info := event.HoldInfo{Authors: []event.Principal{f.principal()}, WithRooms: true}
					info.AsOf = f.pool.State().At()
					f.pool.Must(t, administrator, &chat.SetHold{Hold: matter, Info: info})
				}
				f.checkHold(f.pool.State(), false)
				if step%10 == 0 {
					f.resolve(f.pool.State())
					f.checkHold(f.pool.State(), true)
				}
			}
			loaded := chat.NewStateToRead()
			if err := loaded.Load(f.pool.State().RowsToRead()); err != nil {
				t.Fatal(err)
			}
			for _, room := range f.rooms {
				if was, is := f.pool.State().Keeps(room), loaded.Keeps(room); fmt.Sprint(was) != fmt.Sprint(is) {
					t.Errorf("the state keeps %v, and after loading %v", was, is)
				}
			}
		})
	}
}

func (f *firm) resolve(s *chat.State) {
	names := recipients.HoldsWithRooms(s, func(holds.Resolution) bool { return true })
	submit := func(c *chatcmd.ResolveHold) (event.Offset, error) {
		out, err := f.pool.Submit(f.t.Context(), chat.Request{Origin: administrator, Command: c})
		return out.Offset, err
	}
	if err := f.finder().ResolveHolds(f.t.Context(), s, names, s.Offset(), submit); err != nil {
		f.t.Fatal(err)
	}
}

func keeps(s *chat.State, m *message) bool {
	return slices.ContainsFunc(s.Keeps(m.room), func(k event.Keep) bool { return k.Covers(m.offset, m.by, m.at) })
}

func (f *firm) checkHold(s *chat.State, exact bool) {
	hold, _ := s.Holds().Hold(matter)
	custodians := s.Custodians(&hold)
	for _, m := range f.messages {
		author, _ := s.Author(m.by, m.at)
		theirs := slices.ContainsFunc(custodians, func(custodian event.Principal) bool {
			return custodian == author || m.got[slices.Index(f.people, custodian)]
		})
		_, exists := s.Room(m.room)
		exists = exists && m.offset > f.created[m.room] // the messages of a removed room have gone with it
		if kept := keeps(s, m); exists && kept != theirs && (theirs || exact) {
			f.t.Fatalf("at event %d, the hold on %v keeps event %d: %t", s.Offset(), custodians, m.offset, kept)
		}
	}
}

// What happens while a hold is looked up is not lost: a read, and a new custodian.
func TestOutdatedResolutionReleasesNothing(t *testing.T) {
	for _, meanwhile := range []string{"read", "new custodian"} {
		f := newFirm(t, newPool(t), 1)
		ann, bea := f.people[0], f.people[2]
		room, held := f.closedRoom(ann), f.pool.State().Directory().Group(f.groups[0])
		f.post(ann, room, "before bea")
		f.admit(room, bea)
		info := event.HoldInfo{Authors: []event.Principal{bea, event.GroupPrincipal(held.ID)}, WithRooms: true}
		f.pool.Must(t, administrator, &chat.SetHold{Hold: matter, Info: info})
		other := &message{room: room, offset: f.messages[0].offset, by: "sip:other@old.test", at: f.messages[0].at}
		f.resolve(f.pool.State())
		if keeps(f.pool.State(), other) {
			t.Fatal("the hold keeps a message that nobody of its custodians got")
		}
		outdated := f.pool.State()
		if meanwhile == "read" {
			f.pool.Must(t, f.device(bea), &chat.Join{Rooms: []event.RoomID{room}})
			f.pool.Must(t, f.device(bea), &chat.ReadHistory{Room: room, Last: 10})
		} else {
			f.pool.Must(t, administrator, &chat.ChangeGroup{ID: held.ID, Info: held.Info, Add: []event.Principal{ann}})
		}
		f.resolve(outdated)
		if !keeps(f.pool.State(), other) {
			t.Errorf("after a %s, the hold does not keep the message", meanwhile)
		}
	}
}

func TestHoldWithMoreRoomsThanOneEventTakes(t *testing.T) {
	f := newFirm(t, newPool(t), 1)
	ann := f.people[0]
	info := event.HoldInfo{Authors: []event.Principal{ann}, WithRooms: true}
	f.pool.Must(t, administrator, &chat.SetHold{Hold: matter, Info: info})
	f.post(ann, f.closedRoom(ann), "first")
	f.resolve(f.pool.State())
	before := len(f.pool.State().Holds().HeldRooms(matter))
	for range chat.MaxHeldRooms {
		f.closedRoom(ann)
	}
	f.post(ann, f.closedRoom(ann), "last")
	head := f.pool.State().Offset()
	f.resolve(f.pool.State())
	s := f.pool.State()
	resolution, _ := s.Holds().Resolution(matter)
	added := len(s.Holds().HeldRooms(matter)) - before
	if added != chat.MaxHeldRooms+1 || resolution.UpTo != head || s.Offset() != head+2 {
		t.Errorf("%d events added %d rooms, up to event %d of %d", s.Offset()-head, added, resolution.UpTo, head)
	}
}

func TestTooManyRangesLoseTheirSmallestGaps(t *testing.T) {
	ranges := []event.OffsetRange{
		{First: 1, Last: 2}, {First: 10, Last: 11}, {First: 13, Last: 14}, {First: 30, Last: 30},
	}
	if got := fmt.Sprint(recipients.CloseSmallestGaps(ranges, 2)); got != "[{1 14} {30 30}]" {
		t.Error(got)
	}
}
