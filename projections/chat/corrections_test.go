package chat

import (
	"strings"
	"testing"

	"parley/log/event"
)

// versions finds the newest version of each message, as the history of a node does.
type versions map[event.RoomID]map[uint64]Version

func (v versions) learn(e *event.Envelope) {
	m, ok := event.MessageOf(e)
	if !ok {
		return
	}
	if v[e.Room] == nil {
		v[e.Room] = map[uint64]Version{}
	}
	is := Version{MessageRef: event.MessageRef{MessageID: m.ID, Offset: e.Offset}, By: m.By, At: m.At, First: m.At, Imported: m.Importer != "",
		Replaces: m.Replaces}
	if m.Replaces.Any() {
		is.First = v[e.Room][m.Replaces.MessageID].First
		for id, old := range v[e.Room] {
			if old.MessageID == m.Replaces.MessageID {
				v[e.Room][id] = is
			}
		}
	}
	v[e.Room][m.ID] = is
}

// correctionCommand reads "correct ROOM ID [text]" and "withdraw ROOM ID"; nil for others. "seen=OFFSET" is how far the history was
// read, by default everything.
func (x *transcript) correctionCommand(w *words) Command {
	verb := w.arg(0)
	if verb != "correct" && verb != "withdraw" {
		return nil
	}
	room := event.RoomID(x.id(w.arg(1)))
	c := &Correct{New: Post{Room: room, Text: strings.Join(w.plain[3:], " ")}, Withdraw: verb == "withdraw"}
	c.Old = x.versions[room][(&words{t: w.t, named: map[string]string{"id": w.arg(2)}, used: map[string]bool{}}).num("id", 0)]
	c.Old.Seen = event.Offset(w.num("seen", uint64(x.s.Offset())))
	return c
}

// A message that is corrected, withdrawn or removed between the reading of its newest version and the decision is not corrected
// again: the order of the log decides between two devices.
func TestCorrectionsAtTheSameTime(t *testing.T) {
	p, g := demoPool(t, "alice", "bob", "carol")
	s := &scene{p, t, g}
	room := s.make(event.RoomInfo{Name: "Desk", Privacy: event.PrivacyOpen})
	s.must(as("alice"), join(room))
	found := versions{}
	post := func(c Command) {
		t.Helper()
		envelopes, _, err := s.do(as("alice"), c)
		if err != nil {
			t.Fatal(err)
		}
		for i := range envelopes {
			found.learn(&envelopes[i])
		}
	}
	read := func(id uint64) Version {
		v := found[room][id]
		v.Seen = s.s.Offset()
		return v
	}
	for name, meanwhile := range map[string]func(id uint64){
		"corrected": func(id uint64) { post(&Correct{New: Post{Room: room, Text: "on the phone"}, Old: read(id)}) },
		"withdrawn": func(id uint64) { post(&Correct{New: Post{Room: room}, Withdraw: true, Old: read(id)}) },
		"removed": func(id uint64) {
			s.must(admin, &RemoveMessages{Room: room, Messages: []event.MessageRef{read(id).MessageRef}})
		},
		"cleared": func(uint64) { s.must(admin, &ClearRoom{Room: room, Until: 1 << 60}) },
	} {
		post(&Post{Room: room, Text: "first"})
		id := s.s.state.LastMessage(room)
		old := read(id)
		meanwhile(id)
		_, _, err := s.do(as("alice"), &Correct{New: Post{Room: room, Text: "on the desk"}, Old: old})
		wantCode(t, err, CodeUnavailable)
		if f := AsRefusal(err); !strings.Contains(f.Text, "at the same time") {
			t.Errorf("%s: %s", name, f.Text)
		}
	}
}
