package sipfront_test

import (
	"slices"
	"testing"
	"time"

	"parley/internal/front/access/gate"
	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/mentions"
)

// NewestMentions stands for the index of mentions.
func (p *pool) NewestMentions(user event.Principal, q mentions.Query) (mentions.Found, error) {
	st := p.State()
	leftOut := func(s spans.Span) bool {
		return s.Type == spans.Group && (q.ByName || q.Personal && s.Address == string(spans.Here))
	}
	return q.Filter(func(visit func(event.RoomID, uint64) bool) error {
		for room := range st.Rooms() {
			for _, m := range p.messagesOf(chat.RoomURI(domain, room.ID)) {
				if st.Mentions(slices.DeleteFunc(st.Spans(m.Text, m.By, m.Offset), leftOut), room.ID, user) {
					visit(room.ID, m.ID)
				}
			}
		}
		return nil
	})
}

const (
	toEveryone = `[parley] Alice wrote to everyone in the room "Operations"`
	toCrew     = `[parley] Alice wrote to one of your groups in the room "Operations"`
	toBob      = `[parley] Alice mentioned you in the room "Operations"`
)

// serveCrew returns a server on which Bob is in the group crew, and has followed his invitation to Operations.
func serveCrew(t *testing.T) *server {
	s := serveDirect(t, true)
	s.must(&chat.CreateGroup{Info: event.GroupInfo{Name: "crew"}, Members: []event.Principal{principal("bob")}})
	s.byWeb("bob", &chat.ChangeMark{Room: s.id(ops), Change: chat.MarkVisit})
	return s
}

func TestHintsSayWhoIsMeant(t *testing.T) {
	s := serveCrew(t)
	phone := s.messenger("bob", "phone", "")
	s.writeByWeb("alice", s.id(ops), "@all lunch", "@all now", "@crew you too", "@all and @bob", "@bob!", "@all!")
	phone.expect(poolURI, toEveryone+".…", toCrew+".…", toBob+".…")
	phone.expectNothing()
}

func TestHintAtSignInIsTheMostPersonal(t *testing.T) {
	for want, texts := range map[string][]string{
		toEveryone + ", after 1 earlier such message.…": {"@all one", "@all two"},
		toCrew + ".…":                         {"@crew one", "@all two"},
		toBob + ", after 1 earlier mention.…": {"@bob one", "@bob two", "@crew three", "@all four"},
	} {
		t.Run(texts[0], func(t *testing.T) {
			t.Parallel()
			s := serveCrew(t)
			s.writeByWeb("alice", s.id(ops), texts...)
			phone := s.messenger("bob", "phone", "")
			phone.expect(poolURI, want)
			phone.expectNothing()
		})
	}
}

func TestHintForEveryoneHidesNoEarlierMention(t *testing.T) {
	t.Parallel()
	s := serveCrew(t)
	phone := s.messenger("bob", "phone", "")
	doNotDisturb := func(until event.Time) {
		s.byWeb("bob", &chat.SetPreferences{Fields: []string{"do_not_disturb_until"},
			To: event.Preferences{DoNotDisturbUntil: until}})
	}
	doNotDisturb(s.State().At() + event.Time(time.Hour))
	s.writeByWeb("alice", s.id(ops), "@bob cancel the order")
	if err := s.front.WaitFor(t.Context(), s.State().Offset()); err != nil {
		t.Fatal(err)
	}
	phone.write("sip:room-none@"+domain, "hello") // its explanation waits behind the hint, which is dropped
	phone.expect("sip:room-none@"+domain, "[parley] Not delivered…")
	doNotDisturb(0)
	s.writeByWeb("alice", s.id(ops), "@all lunch")
	phone.expect(poolURI, toEveryone+".…")
	phone.expectNothing()
	phone.conn.Close()
	s.messenger("bob", "phone", "").expect(poolURI, toBob+".…")
}

func TestGapCountsOnlyMentionsByName(t *testing.T) {
	s := serveCrew(t)
	s.writeByWeb("alice", s.id(ops), "@all one", "@bob two", "@crew three")
	_, got, err := gate.For(s.pool, chat.Origin{By: principal("bob")}).Outline(t.Context(), s.id(ops), 1, 3)
	if err != nil || !slices.Equal(got, []uint64{2}) {
		t.Errorf("the mentions are %v: %v", got, err)
	}
}
